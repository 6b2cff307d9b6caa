# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that meet at an aisle with room for one: as skills, gate and a queue see it, with bodies
that have no physics."""

from __future__ import annotations

from dataclasses import replace

from muster.core.coordinator.base.effects import ClearZone
from muster.core.types import Outcome, Pose2D
from muster.execution.gate import Gate
from muster.execution.skills import BodyView, Skill, SkillStep
from muster.runtime.files.world_file import World
from muster.skills.go_to import GoTo

from .puppets import Puppets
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


class Queue:
    """Gives the aisle to whoever asked first and has not left."""

    def __init__(self) -> None:
        self.gates: dict[str, Gate] = {}
        self.asked: list[str] = []
        self.most_inside = 0

    def word(self, name: str) -> ClearZone:
        for one, gate in self.gates.items():
            wants = bool(gate.whereabouts.zone)
            if wants and one not in self.asked:
                self.asked.append(one)
            elif not wants and one in self.asked:
                self.asked.remove(one)
        inside = [gate.whereabouts.is_inside for gate in self.gates.values()]
        self.most_inside = max(self.most_inside, sum(inside))
        return ClearZone('aisle' if self.asked[:1] == [name] else '', 0)


class Gated:
    """A skill as a skill server performs it."""

    def __init__(self, name: str, skill: Skill, queue: Queue) -> None:
        self._name, self._skill, self._queue = name, skill, queue
        self._gate = queue.gates[name] = Gate(WORLD.one_at_a_time())

    def step(self, body: BodyView) -> SkillStep:
        wanted = self._skill.step(replace(body, wait_at=self._gate.wait_at))
        step = self._gate.let(wanted, body.pose, self._queue.word(self._name))
        if step.outcome is not None:
            self._gate.stand(body.pose, ClearZone('', 0))
        return step


def test_four_robots_that_meet_at_an_aisle_pass_it_one_after_the_other() -> None:
    starts = {
        'a': (-7.0, 0.0, 0.0),
        'b': (7.0, 0.0, 3.14),
        'c': (-7.0, 2.0, 0.0),
        'd': (7.0, -2.0, 3.14),
    }
    puppets, queue = Puppets(starts), Queue()
    goals = {'a': (6.0, 2.5), 'b': (-6.0, -2.5), 'c': (7.5, 2.5), 'd': (-7.5, -2.5)}
    for name, goal in goals.items():
        puppets.perform(name, Gated(name, GoTo(task('go_to', goal), WORLD), queue))
    assert puppets.run(240.0), {name: one.step.activity for name, one in puppets.bodies.items()}
    ends = {name: one.step for name, one in puppets.bodies.items()}
    assert {end.outcome for end in ends.values()} == {Outcome.SUCCEEDED}, ends
    assert queue.most_inside == 1
    assert puppets.closest_m > 0.5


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
    puppets, queue = Puppets({'a': (-7.0, 0.0, 0.0)}), Queue()
    queue.gates['fallen'] = Gate(world.one_at_a_time())
    queue.gates['fallen'].stand(Pose2D(0.0, 0.0), ClearZone('', 0))
    puppets.perform('a', Gated('a', GoTo(task('go_to', (7.0, 0.0)), world), queue))
    puppets.run(9.0)
    assert puppets['a'].pose.x < -4.0, 'it waits'
    assert puppets.run(90.0)
    assert puppets['a'].step.outcome is Outcome.SUCCEEDED
    assert max(pose.y for pose in puppets['a'].trail) > 4.5
