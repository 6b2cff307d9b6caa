# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Small floors with aisles, and teams on them in virtual time."""

import itertools
import random

import yaml

from muster.core.types import Stop, Submit, TaskSpec, TaskState
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import read_team
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun


def shelves(rows=2, width=1.2, **more):
    """Aisles from x = 5 to 13, with a hall at either end."""
    places, lanes, pitch = {}, [], width + 1.2
    for row in range(rows):
        y = 1.2 + width / 2 + row * pitch
        xs = {'dock_w': 1, 'w': 3.5, 'a': 6, 'b': 8, 'c': 10, 'd': 12, 'e': 14.5, 'dock_e': 17}
        places |= {f'{name}{row}': {'x': x, 'y': y} for name, x in xs.items()}
        lanes += itertools.pairwise(f'{name}{row}' for name in xs)
        lanes += [(f'{hall}{row - 1}', f'{hall}{row}') for hall in 'we' if row]
    boxes = [
        {'name': f's{row}', 'center': [9, 0.6 + row * pitch], 'size': [8, 1.2, 1.6]}
        for row in range(rows + 1)
    ]
    bounds = [0, 0, 18, 1.2 + rows * pitch]
    lanes = [list(ends) for ends in lanes]
    return {'name': 'w', 'bounds': bounds, 'boxes': boxes, 'places': places, 'lanes': lanes} | more


def two_rooms():
    """Joined at x = 4 by a doorway for one."""
    xs = {'west': 1, 'before': 3, 'behind': 5, 'east': 7}
    return {
        'name': 'w',
        'bounds': [0, 0, 8, 6],
        'walls': [{'start': [4, 0], 'end': [4, 2.45]}, {'start': [4, 3.55], 'end': [4, 6]}],
        'places': {name: {'x': x, 'y': 3} for name, x in xs.items()},
        'lanes': [list(ends) for ends in itertools.pairwise(xs)],
    }


def closet():
    """The same, but the room in the east is 1.5 m deep and 2 m wide."""
    world = two_rooms()
    corners = [[4, 2], [5.5, 2], [5.5, 4], [4, 4]]
    world['walls'] += [{'start': a, 'end': b} for a, b in itertools.pairwise(corners)]
    del world['places']['behind']
    world['places']['east']['x'] = 4.8
    return world | {'lanes': [['west', 'before'], ['before', 'east']]}


def dead_end(metres=9):
    """Two halls with a one-lane corridor between them. A one-lane spur of some length leads from
    the eastern hall to `end`."""
    top = 6 + metres
    solids = [(6, 0, 12, 2.4), (6, 3.6, 12, 6), (0, 6, 13.4, top), (14.6, 6, 18, top)]
    boxes = [
        {'name': f'b{n}', 'center': [(x + u) / 2, (y + v) / 2], 'size': [u - x, v - y, 1.6]}
        for n, (x, y, u, v) in enumerate(solids)
    ]
    places = {'west': (1, 3), 'middle': (9, 3), 'fork': (14, 3), 'east': (17, 3)}
    places['end'] = (14, top - 1)
    return {
        'name': 'w',
        'bounds': [0, 0, 18, top],
        'boxes': boxes,
        'places': {name: {'x': x, 'y': y} for name, (x, y) in places.items()},
        'lanes': [['west', 'middle'], ['middle', 'fork'], ['fork', 'east'], ['fork', 'end']],
    }


def hall(columns, rows):
    """Open floor with places `pX_Y`, 2 m apart."""
    cells = list(itertools.product(range(columns), range(rows)))
    return {
        'name': 'w',
        'bounds': [-3, -3, 2 * columns + 1, 2 * rows + 1],
        'places': {f'p{x}_{y}': {'x': 2 * x, 'y': 2 * y} for x, y in cells},
        'lanes': [
            [f'p{x}_{y}', f'p{x + dx}_{y + dy}']
            for x, y in cells
            for dx, dy in ((1, 0), (0, 1))
            if (x + dx, y + dy) in cells
        ],
    }


def in_aisles(run):
    """The robots that stand where nobody can pass them."""
    return [x for x, one in run.robots.items() if one.config.spots.is_in_aisle(one.body.pose)]


class Site:
    """A team that is ready for work."""

    def __init__(
        self,
        folder,
        world,
        starts,
        seed=0,
        squads=1,
        batteries=None,
        is_kinematic=True,
        has_neighbours=True,
        pose_error_m=0.0,
        faults=(),
        programs=REAL_SKILLS,
        entries=(),
        **more,
    ):
        robots = [
            {'name': f'r{n}', 'start': [*at, 0], 'squad': f's{n % squads}'}
            for n, at in enumerate(starts)
        ]
        for robot, entry in zip(robots, entries, strict=False):
            robot |= entry
        skills = {'go_to': {'stops': [1, 8]}, 'charge': {}, 'inspect': {}}
        team = {'team': 't', 'world': 'w.yaml', 'robots': robots, 'skills': skills} | more
        team['motion'] = {'charge_w': 1000.0}
        (folder / 'w.yaml').write_text(yaml.safe_dump(world))
        (folder / 't.yaml').write_text(yaml.safe_dump(team))
        team, self.world = read_team(folder / 't.yaml')
        configs = {one.name: coordinator_config(team, self.world, one.name) for one in team.robots}
        poses = {name: team.start_pose(name) for name in configs}
        real = {'world': self.world, 'skills': programs} if is_kinematic else {}
        real['has_neighbours'] = has_neighbours
        real |= {'pose_error_m': pose_error_m, 'pose_lag_s': 0.1 if pose_error_m else 0.0}
        given = GivenTeam(configs, upper_groups(team), poses, batteries or {}, **real)
        self.run = run = SimulatedRun(given, seed, 1e9, faults)
        self.rng, self.asked = random.Random(seed), 0
        run.begin()
        run.agenda.run(5.0)

    def submit(self, *places, robots=1, kind='go_to', **more):
        self.asked += 1
        stops = tuple(Stop(place=one) for one in places)
        spec = TaskSpec(kind=kind, stops=stops, robots_needed=robots, **more)
        self.run.operators.ask(Submit(f'q{self.asked}', spec))

    def in_aisles(self):
        return in_aisles(self.run)

    def pose(self, robot):
        return self.run.robots[robot].body.pose

    def ended(self, state=TaskState.DONE):
        return self.run.ledger.count_tasks()[state]

    def until(self, condition, seconds):
        agenda = self.run.agenda
        deadline = agenda.now + seconds
        while not condition():
            assert agenda.now < deadline, {name: self.pose(name) for name in self.run.robots}
            agenda.run(agenda.now + 0.25)

    def until_all_done(self, seconds):
        self.until(lambda: self.ended() == self.asked, seconds)
