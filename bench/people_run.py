# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One run of a team among people, in virtual time.

As a program it reads a JSON list of runs and prints a list of their results, so that another
version of muster can play them.
"""

from __future__ import annotations

import cmath
import gc
import json
import math
import sys
from collections.abc import Sequence
from contextlib import nullcontext
from pathlib import Path
from typing import Any
from unittest import mock

from floors import Floor
from parts.people.judge import Judge
from parts.people.walkers import STEP_S, Crowd, Mover, OrcaCrowd, RecordedCrowd
from traffic_run import START_S, TrafficRun

from muster.core.types import Pose2D, TaskState
from muster.runtime.files.floor import floor_of
from muster.runtime.files.team_file import Team

DEFAULT = {'field_m': 1.0}
"""The section `people` of a new project."""
CASES: dict[str, dict[str, float] | None] = {
    'empty': None,
    'default_empty': DEFAULT,
    'default': DEFAULT,
    'crowd': {},
    'separated_empty': {'separation_m': 1.0},
    'separated': {'separation_m': 1.0},
    'stop': {'separation_m': 1.0},
}
"""The section `people` in each. Nobody is on the floor in those whose names end with `empty`."""
ROBOT_SPEED = 0.6
"""[m/s] the top speed of the included skills."""
AGE_S = 0.25
"""[s] of the oldest detection of the simulated sensor."""
WARM_UP_S = 20.0
"""[s] before tasks count. People and their counts begin at once."""


class PeopleRun(TrafficRun):
    """The seed fixes the list of orders and the people's places."""

    def __init__(
        self, floor: Floor, case: str, seed: int, people: int, walks: str, warm_up_s: float
    ) -> None:
        knows_people, rule = 'people' in Team.model_fields, CASES[case]
        sections: dict[str, Any] = {'people': rule} if knows_people and rule is not None else {}
        super().__init__(
            floor['world'],
            floor['starts'],
            (floor['picks'], floor['drops']),
            seed,
            warm_up_s=warm_up_s,
            has_neighbours=True,
            sections=sections,
        )
        self.run.limit_waits(False)
        self.failed = 0
        self.breaches: list[str] = []
        self._floor, self._people = floor_of(self.world), dict[str, Pose2D]()
        self.judge = Judge(self._excuse)
        self.encounters: Any = self.run.checks.people.encounters if knows_people else None
        """The checker of I22, which releases up to 0.5.0 do not have."""
        self.lateness: list[float] = []
        """Of each task: its true duration over the one that was announced as it began."""
        self._ends: dict[str, float] = {}
        self._announced: dict[str, tuple[float, float]] = {}
        next(iter(self.run.robots.values())).shared.on_published = self._published
        self._new_crowd = lambda: OrcaCrowd(
            self.world, [*floor['picks'], *floor['drops']], people, seed
        )
        self.crowd: Crowd | None = None
        if not case.endswith('empty'):
            self.crowd = RecordedCrowd(Path(walks)) if walks else self._new_crowd()
            self.run.agenda.at(START_S, self._move_people)
        self.run.agenda.at(START_S, self._replace_failed)
        terrain: Any = self.run.terrain
        if knows_people:
            self._people = terrain.people
            # A breach of I22 is counted, and does not end the run.
            self.encounters._report = lambda _, text: self.breaches.append(
                f'{self.run.agenda.now:.1f} s: {text}'
            )
        elif self.crowd is not None:  # Releases up to 0.5.0 take no people from outside.
            terrain._person_poses, terrain._people_levels = self._people.values, ['']

    def walking_times(self) -> tuple[float, float]:
        """[s] of the people's walks, and of the same walks without robots. An unfinished walk
        counts once it has taken longer than it would."""
        if not isinstance(self.crowd, OrcaCrowd):
            return 0.0, 0.0
        alone = self._new_crowd()
        pairs = list(zip(self.crowd.people, alone.people, strict=True))
        for _ in range(round(2 * self.run.agenda.now / STEP_S)):
            if all(len(b.trips_s) > len(a.trips_s) for a, b in pairs):
                break
            alone.step(())
        trips = [x for a, b in pairs for x in zip(a.trips_s, b.trips_s, strict=False)]
        for a, b in pairs:
            trips += [(a.walked_s, x) for x in b.trips_s[len(a.trips_s) :][:1] if a.walked_s > x]
        return sum(a for a, _ in trips), sum(b for _, b in trips)

    def _published(self, robot: str, news: Any) -> None:
        kind, now = getattr(news, 'kind', ''), self.run.node_time
        if kind == 'ends_expected':
            self._ends |= news.data['ends']
        elif kind == 'task_started' and news.task_id in self._ends:
            self._announced[news.task_id] = now, self._ends[news.task_id]
        elif kind in ('task_done', 'task_released') and news.task_id in self._announced:
            began, end = self._announced.pop(news.task_id)
            self.lateness += [(now - began) / max(end - began, 1.0)] * (kind == 'task_done')

    def _excuse(self, number: int, person: str) -> str:
        if not hasattr(self.encounters, 'excuse'):
            return ''  # An older release is playing.
        found = self.encounters.excuse(list(self.run.robots)[number], person, 'walked_into')
        return found.name.lower() if found else ''

    def _move_people(self) -> None:
        assert self.crowd is not None
        self.run.agenda.after(STEP_S, self._move_people)
        robots = [_true_state(body) for body in self.bodies]
        people = self.crowd.step(robots)
        self._people.clear()
        for name, (at, velocity) in people.items():
            self._people[name] = Pose2D(at.real, at.imag, cmath.phase(velocity), self._floor.level)
        self.judge.look(self.run.agenda.now, robots, people)

    def _replace_failed(self) -> None:
        self.run.agenda.after(1.0, self._replace_failed)
        while self.failed < self.run.ledger.count_tasks()[TaskState.FAILED]:
            self.failed += 1
            self._submit()


def _true_state(body: Any) -> Mover:
    pose, twist = body.pose, body.legs.velocity
    return Mover(complex(pose.x, pose.y), complex(twist.vx, twist.vy) * cmath.rect(1.0, pose.yaw))


def stop_zone(walk: Any, tracks: Sequence[Any], age_s: float, body: Any, config: Any) -> float:
    """Replaces the executor's `speed_near_people`: no speed while somebody is in the zone where
    the formula forbids the top speed, and any speed otherwise."""
    from muster.core.floor.people import separating_speed

    for one in tracks:
        spare_m, towards = abs(one.at - walk.at) - config.separation_m, walk.towards(one.at)
        if separating_speed(spare_m, towards, AGE_S, body, config.speed) < ROBOT_SPEED:
            return 0.0
    return math.inf


def play(
    floor: Floor, case: str, seed: int, seconds: float, people: int, walks: str
) -> dict[str, Any]:
    """Return the figures and the events of one run."""
    gc.set_threshold(200_000)  # One process holds the objects of all robots.
    rule = 'muster.execution.people.keeper.speed_near_people'
    with mock.patch(rule, stop_zone) if case == 'stop' else nullcontext():
        run = PeopleRun(floor, case, seed, people, walks, min(WARM_UP_S, seconds / 4))
        result = run.play(seconds)
    walked_s, alone_s = run.walking_times()
    crowd = run.crowd.people if isinstance(run.crowd, OrcaCrowd) else []
    return {
        'tasks': result.done,
        'failed_tasks': run.failed,
        'failed_attempts': dict(result.failures),
        'robot_contacts': result.contacts,
        'longest_standstill_s': result.longest_standstill_s,
        'robot_seconds': dict(result.shares),
        **(run.encounters.counts if run.encounters else {}),
        'touched_while_walking': len(run.judge.touches),
        'nearest_m': run.judge.nearest_m if math.isfinite(run.judge.nearest_m) else None,
        'fast_and_near_s': round(run.judge.fast_and_near_s, 1),
        'walked_s': round(walked_s, 1),
        'walked_alone_s': round(alone_s, 1),
        'squeezes': sum(one.squeezes for one in crowd),
        'true_vs_announced': [round(one, 3) for one in run.lateness],
        'touches': run.judge.touches,
        'breaches_of_i22': run.breaches,
    }


if __name__ == '__main__':
    print(json.dumps([play(**one) for one in json.load(sys.stdin)]))
