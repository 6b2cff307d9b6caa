# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that meet at an aisle with room for one: as skills, gate and a queue see it, with bodies
that have no physics."""

from __future__ import annotations

from muster.core.coordinator.base.effects import ClearZone
from muster.core.types import Outcome
from muster.runtime.files.world_file import World
from muster.skills.go_to import GoTo

from .crew import Crew
from .tasks import task

WORLD = World.model_validate(
    {
        'name': 'two_halls',
        'bounds': (-9.0, -4.0, 9.0, 4.0),
        'boxes': [
            {'name': 'north', 'center': (0.0, 2.4), 'size': (6.0, 3.2, 1.6)},
            {'name': 'south', 'center': (0.0, -2.4), 'size': (6.0, 3.2, 1.6)},
        ],
        'places': {
            'west': {'x': -7.0, 'y': 0.0},
            'west_door': {'x': -4.2, 'y': 0.0},
            'east_door': {'x': 4.2, 'y': 0.0},
            'east': {'x': 7.0, 'y': 0.0},
        },
        'lanes': [('west', 'west_door'), ('west_door', 'east_door'), ('east_door', 'east')],
        'zones': {'aisle': {'lanes': [('west_door', 'east_door')]}},
    }
)
"""Two halls, and 1.6 m between two racks."""


class Queueing(Crew):
    """Gives the aisle to whoever asked first and has not left."""

    def __init__(self, starts) -> None:
        super().__init__(starts, zones=WORLD.one_at_a_time())
        self.asked: list[str] = []
        self.most_inside = 0

    def clearance(self, name: str) -> ClearZone:
        seen = {one: body.executor.whereabouts for one, body in self.bodies.items()}
        for one, at in seen.items():
            if at.zone and one not in self.asked:
                self.asked.append(one)
            elif not at.zone and one in self.asked:
                self.asked.remove(one)
        self.most_inside = max(self.most_inside, sum(at.is_inside for at in seen.values()))
        return ClearZone('aisle' if self.asked[:1] == [name] else '', 0)


def test_four_robots_that_meet_at_an_aisle_pass_it_one_after_the_other() -> None:
    starts = {
        'a': (-7.0, 0.0, 0.0),
        'b': (7.0, 0.0, 3.14),
        'c': (-7.0, 2.0, 0.0),
        'd': (7.0, -2.0, 3.14),
    }
    crew = Queueing(starts)
    goals = {'a': (6.0, 2.5), 'b': (-6.0, -2.5), 'c': (7.5, 2.5), 'd': (-7.5, -2.5)}
    for name, goal in goals.items():
        crew.perform(name, GoTo(task('go_to', goal), WORLD))
    assert crew.run(240.0), {name: one.step.activity for name, one in crew.bodies.items()}
    ends = {name: one.step for name, one in crew.bodies.items()}
    assert {end.outcome for end in ends.values()} == {Outcome.SUCCEEDED}, ends
    assert crew.most_inside == 1
    assert crew.closest_m > 0.5


def test_a_robot_that_waits_in_vain_takes_another_way_once_that_is_worth_it() -> None:
    """Somebody has fallen in the aisle; north of the racks there is room for everybody."""
    document = WORLD.model_dump() | {'bounds': (-9.0, -4.0, 9.0, 7.0)}
    document['places'] |= {
        'north_west': {'x': -4.2, 'y': 5.4},
        'north_east': {'x': 4.2, 'y': 5.4},
    }
    document['lanes'] += (
        ('west_door', 'north_west'),
        ('north_west', 'north_east'),
        ('north_east', 'east_door'),
    )
    world = World.model_validate(document)
    crew = Queueing({'fallen': (0.0, 0.0, 0.0), 'a': (-7.0, 0.0, 0.0)})
    crew.perform('a', GoTo(task('go_to', (7.0, 0.0)), world))
    crew.run(9.0)
    assert crew['a'].pose.x < -4.0, 'it waits'
    assert crew.run(90.0)
    assert crew['a'].step.outcome is Outcome.SUCCEEDED
    assert max(pose.y for pose in crew['a'].trail) > 4.5
