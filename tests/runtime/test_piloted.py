# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`go_to` by a pilot: where it is sent, and what becomes of the attempt."""

from __future__ import annotations

from dataclasses import dataclass, field

import pytest

from muster.core.types import ConfigurationError, Outcome, Pose2D, Stop, TaskSpec
from muster.execution import piloted
from muster.execution.piloted import Getting, Leg, PilotedGoTo, piloted_skills
from muster.execution.skills import BodyView, SkillStep, Twist2D
from muster.runtime.files.world_file import Place, World

WORLD = World(
    name='hall',
    bounds=(0, 0, 9, 9),
    places={'a': Place(x=1, y=0), 'b': Place(x=2, y=0, yaw=1.5)},
    lanes=(('a', 'b'),),
)
A, B, ASIDE = Pose2D(1, 0), Pose2D(2, 0, 1.5), Pose2D(0, 1)
AHEAD = Twist2D(0.5)


@dataclass
class Journey:
    goal: Pose2D
    pilot: Pilot

    def step(self) -> Leg:
        return self.pilot.leg


@dataclass
class Pilot:
    """Goes wherever the test has it go."""

    leg: Leg = Leg(command=AHEAD)  # noqa: RUF009
    goals: list[Pose2D] = field(default_factory=list)

    def set_out(self, goal: Pose2D) -> Journey:
        self.goals.append(goal)
        return Journey(goal, self)


@pytest.fixture
def pilot() -> Pilot:
    return Pilot()


def skill(pilot: Pilot, *places: str) -> PilotedGoTo:
    stops = tuple(Stop(place=name) for name in places)
    return PilotedGoTo(pilot, TaskSpec(kind='go_to', stops=stops), WORLD)


def step(one: PilotedGoTo, wait_at: Pose2D | None = None) -> SkillStep:
    here = Pose2D(0.0, 0.0)
    return one.step(BodyView(0.0, here, Twist2D(), 1.0, is_fallen=False, wait_at=wait_at))


def test_stops_are_visited_in_order(pilot: Pilot) -> None:
    one = skill(pilot, 'a', 'b')
    assert step(one).command == AHEAD
    assert pilot.goals == [A]
    pilot.leg = Leg(Getting.THERE)
    assert step(one).outcome is None
    pilot.leg = Leg(command=AHEAD, remaining_m=1.0)
    assert step(one).activity == 'on the way to b'
    pilot.leg = Leg(command=AHEAD, remaining_m=0.5)
    assert step(one).progress == 0.75
    pilot.leg = Leg(Getting.THERE)
    assert step(one).outcome is Outcome.SUCCEEDED
    assert pilot.goals == [A, B]


def test_a_robot_waits_for_its_turn_where_it_is_told_to(pilot: Pilot) -> None:
    one = skill(pilot, 'b')
    pilot.leg = Leg(command=AHEAD, path=(Pose2D(-3, 0), Pose2D(0.1, 0), A, B))
    way = step(one).path
    assert way == (Pose2D(0.1, 0), A, B), 'what lies behind it is left out'
    for leg in (Leg(path=(ASIDE,)), Leg(Getting.THERE), Leg(Getting.NOWHERE)):
        pilot.leg = leg
        waiting = step(one, wait_at=ASIDE)
        assert waiting.outcome is None
        assert waiting.path == way, 'it still shows where it wants to go'
    pilot.leg = Leg(command=AHEAD)
    assert step(one).command == AHEAD
    assert pilot.goals == [B, ASIDE, B]


@pytest.mark.parametrize(
    ('getting', 'outcome'),
    [(Getting.NOWHERE, Outcome.TASK_FAILED), (Getting.ADRIFT, Outcome.ROBOT_FAILED)],
)
def test_others_may_get_there_if_the_pilot_itself_is_at_fault(
    pilot: Pilot, getting: Getting, outcome: Outcome
) -> None:
    pilot.leg = Leg(getting, detail='why')
    last = step(skill(pilot, 'a'))
    assert (last.outcome, last.detail) == (outcome, 'a: why')


def test_a_task_without_a_place_to_go_to_is_refused(pilot: Pilot) -> None:
    for places, says in (((), 'at least one stop'), (('moon',), "no place 'moon'")):
        with pytest.raises(ConfigurationError, match=says):
            skill(pilot, *places)


def test_skills_of_other_packages_get_the_pilot_too(
    pilot: Pilot, monkeypatch: pytest.MonkeyPatch
) -> None:
    given = {'listen': lambda pilot, spec, world: (pilot, spec.kind, world)}
    monkeypatch.setattr(piloted, 'load_skills', lambda group: given)
    skills = piloted_skills(pilot)
    assert set(skills) == {'go_to', 'listen'}
    assert skills['listen'](TaskSpec(kind='listen'), WORLD) == (pilot, 'listen', WORLD)
