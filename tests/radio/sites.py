# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Small teams in virtual time, and what their bodies truly do without radio."""

import json
import math
from collections import defaultdict

from muster.core.types import TaskState
from muster.testing import VirtualTeam


def places(**points):
    return {name: dict(zip(('x', 'y', 'level'), at, strict=False)) for name, at in points.items()}


HALL = {
    'name': 'hall',
    'bounds': [-4, -7, 20, 7],
    'places': places(
        west=(0, 0), north=(0, 5), south=(0, -5), near=(3, 0), middle=(9, 0), east=(14, 0)
    ),
    'lanes': [
        *(['west', one] for one in ('north', 'south', 'near')),
        *(['middle', one] for one in ('near', 'east')),
    ],
}
HOUSE = {
    'name': 'house',
    'bounds': [-4, -7, 10, 7],
    'levels': {'ground': {'elevation': 0}, 'top': {'elevation': 4}},
    'places': places(
        **{name: (0, y, 'ground') for name, y in (('west', 0), ('north', 5), ('south', -5))},
        near=(3, 0, 'ground'),
        cabin=(7, 0, 'ground'),
        cabin_top=(7, 0, 'top'),
        lobby=(3, 0, 'top'),
        room=(0, 0, 'top'),
    ),
    'lanes': [*HALL['lanes'][:3], ['near', 'cabin'], ['cabin_top', 'lobby'], ['lobby', 'room']],
    'lifts': {'lift': {'places': ['cabin', 'cabin_top'], 'travel_s': 12, 'no_radio': True}},
}
STARTS = (2, 0), (0, 5), (0, -5), (-1.5, 3), (-1.5, -3), (-1.5, 0)
SKILLS = {
    'go_to': {'stops': [1, 8]},
    'hold': {},
    'carry_parcel': {'stops': [2, 2]},
    'carry_together': {'stops': [2, 2]},
}


def in_band(at):
    return 7 < at.x < 11


def in_cabin(at):
    return abs(at.x - 7) < 1 and abs(at.y) < 1


def marked(**bounds):
    polygon = [[7, -7], [11, -7], [11, 7], [7, 7]]
    return HALL | {'areas': {'store': {'kind': 'no_radio', 'polygon': polygon, **bounds}}}


class Site(VirtualTeam):
    """Robots r1, r2 and so on, one for each letter of `squads`, have no radio where `is_dead`."""

    def __init__(
        self,
        folder,
        world=HALL,
        is_dead=None,
        squads='aaa',
        senses=False,
        seed=1,
        members=(),
        options=(),
        **times,
    ):
        team = {
            'team': 'site',
            'world': 'world.yaml',
            'coordination': {'timing': 'wifi', **times},
            'skills': SKILLS,
            'robots': [
                {'name': f'r{n + 1}', 'squad': squad, 'start': [*STARTS[n], 0]}
                for n, squad in enumerate(squads)
            ],
            **dict(members),
        }
        scenario = {
            'title': 'site',
            'team': 'team.yaml',
            'time_limit_s': 9000,
            'sensors': {'only_odometry': not senses},
            'tasks': [{'name': 'never', 'at': 8000, 'kind': 'go_to', 'stops': ['west']}],
        }
        for name, content in ('world', world), ('team', team), ('scenario', scenario):
            (folder / f'{name}.yaml').write_text(json.dumps(content))
        super().__init__(
            scenario=folder / 'scenario.yaml', seed=seed, start=1.8e9, **dict(options)
        )
        self.is_dead, self.cut = is_dead or (lambda at: False), set()
        self.offline_s, self.leaderless_s, self.fastest = defaultdict(float), 0.0, 0.0
        self.simulation.shared.network.out_of_reach.append(
            lambda a, b: self.is_offline(a) or self.is_offline(b)
        )
        self._watch({})

    def is_offline(self, name):
        robot = self.simulation.robots.get(name)
        return robot is not None and (name in self.cut or self.is_dead(robot.body.pose))

    def gap(self, seconds, *robots):
        self.cut |= {*robots}
        self.run(seconds)
        self.cut -= {*robots}

    def task(self, order):
        return self.simulation.ledger.tasks[order.id]

    def finish(self, *orders, timeout=120):
        self.run_until(lambda: all(self.task(x).state.is_final for x in orders), timeout)
        assert [self.task(x).state for x in orders] == [TaskState.DONE] * len(orders)

    def count(self, event):
        return sum(f' {event} ' in line for line in self.trace)

    def alerts(self, code):
        return [one for one in self.client.alerts() if one.code == code]

    def _watch(self, before):
        poses = {x: self.pose(x) for x in self.simulation.robots if self.is_offline(x)}
        for name, at in poses.items():
            self.offline_s[name] += 0.5
            if name in before and self.offline_s[name] > 4:
                metres = math.hypot(at.x - before[name].x, at.y - before[name].y)
                self.fastest = max(self.fastest, metres / 0.5)
        self.leaderless_s += 0.5 * bool(poses and self.leader in ('', *poses))
        self.simulation.agenda.after(0.5, lambda: self._watch(poses))
