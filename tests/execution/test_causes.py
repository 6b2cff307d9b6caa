# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The stage that stops a body gives the cause, and nothing else does."""

from types import SimpleNamespace

import numpy as np
import pytest
from tests.plane import pose
from tests.small_sites import STREET, TOWER

from muster.core.coordinator.base.effects import ClearZone
from muster.core.progress.recovery import DEFAULT_TABLE
from muster.core.waits import Wait, WaitKind
from muster.execution.pilot import Leg
from muster.execution.piloted import Piloting
from muster.execution.skills import Ranges, SkillStep, Twist2D
from muster.execution.values import Hindered, Trouble
from muster.skills.navigation import Navigator
from muster.skills.routing import Router

from .body import STANDS, WALKS, permit, walk
from .rig import Rig

OWN, OBSTACLE = Wait(WaitKind.SKILL, 'work'), Wait(WaitKind.OBSTACLE)


def stated(rig, seconds=4):
    rig.run(seconds)
    sensed = rig.executor.sensed(None)
    return sensed.wait, sensed.cause


def with_pilot(command=WALKS, screen=lambda command: command):
    def set_out(goal):
        return SimpleNamespace(goal=goal, step=lambda: Leg(command=command))

    return {'piloting': Piloting(SimpleNamespace(set_out=set_out, screen=screen), STREET)}


def navigate(rig, goal, follows):
    """A skill that copies a navigator's path, and perhaps its command."""
    navigator = Navigator(Router(STREET), pose(goal), must_arrive=True)

    def step(body):
        leg = navigator.step(body)
        return SkillStep(leg.command if follows else STANDS, path=leg.path)

    rig.skill.step = step
    return rig


@pytest.mark.parametrize(
    ('follows', 'waits'), [(True, (OBSTACLE, OBSTACLE)), (False, (None, OWN))]
)
def test_a_person_or_a_pilot_stops_only_a_skill_that_wants_to_walk(follows, waits):
    rig = navigate(Rig(walk()), 1.2, follows)
    rig.senses = {'neighbours': (pose(1.2),)}
    assert stated(rig) == waits
    assert stated(navigate(Rig(walk(), options=with_pilot(STANDS)), 8, follows)) == waits


def test_collision_monitoring_that_stops_a_command_shows_an_obstacle():
    rig = Rig(walk(9), options=with_pilot(screen=lambda command: STANDS))
    assert [stated(rig, 3), stated(rig, 0.25)] == [(None, OBSTACLE), (OBSTACLE, OBSTACLE)]


@pytest.mark.parametrize('speed', [0.01, 0.05])
def test_a_creeping_body_has_met_nothing_until_it_lags_behind_its_commands(speed):
    rig = Rig(walk(9, command=Twist2D(speed)))
    assert {stated(rig, 0.5) for _ in range(50)} == {(None, None)}
    rig.is_stuck = True
    assert stated(rig, 0.41 / speed) == (OBSTACLE, OBSTACLE)


def test_a_cause_ends_soon_after_the_skill_has_stopped_walking():
    rig = Rig(walk(9))
    rig.is_stuck = True
    assert stated(rig) == (OBSTACLE, OBSTACLE)
    rig.skill.wish = walk(9, command=STANDS)
    assert [stated(rig, 1.5), stated(rig, 0.125)] == [(OBSTACLE, OBSTACLE), (None, OWN)]
    rig.skill.wish = walk(9)
    assert stated(rig, 3) == (None, None)


def test_a_blocked_correction_of_drift_is_no_wait_of_the_task():
    rig = Rig(walk(9, command=STANDS))
    rig.run(2)
    rig.at, rig.senses = -0.15, {'ranges': Ranges(np.array([0.35 + 0j]))}
    assert stated(rig) == (None, OWN)
    assert rig.output.is_keeping_place and rig.output.step.command == STANDS


def test_a_body_without_floor_says_so_even_beside_a_person():
    rig = Rig(walk(9), permit(is_led=True))
    rig.senses = {'neighbours': (pose(1j),)}
    assert stated(rig) == (Wait(WaitKind.FLOOR),) * 2


def test_a_body_that_gets_no_route_away_from_an_obstacle_keeps_that_cause():
    rig = Rig(walk(9), permit([0, 4], is_led=True))
    rig.is_stuck = True
    assert stated(rig, 20) == (OBSTACLE, OBSTACLE) and rig.request.held.line == [0]
    rig.authority.grant_floor(permit(is_led=True, waits_for='other'))
    assert stated(rig)[0] == Wait(WaitKind.FLOOR, 'other')


def test_a_ride_names_its_lift_until_the_body_is_known_to_be_elsewhere():
    rig = Rig(SkillStep(path=(pose(10 + 3j, level='high'),)), at=10 + 3j, world=TOWER)
    rig.senses = {'level': 'low'}
    rig.authority.clear(ClearZone('lift', 1))
    rig.executor.building.lift_open_at['lift'] = 'low'
    assert stated(rig) == (None, Wait(WaitKind.LIFT, 'lift'))
    rig.at -= 3
    assert rig.run().outcome is None
    rig.at = 0j
    assert rig.run().trouble is Trouble.NOT_LOCALISED and rig.executor.whereabouts.is_riding
    rig.executor.pose_check.accept()
    rig.run()
    assert not rig.executor.whereabouts.is_riding


def test_skills_get_the_patience_of_the_table():
    rig = Rig(walk(9))
    rig.authority.recovery = DEFAULT_TABLE.changed({'obstacle': {'fail_s': 200}})
    rig.run()
    assert rig.seen.patience_s == 200


def test_a_hindered_command_equals_the_plain_one():
    assert Hindered() == STANDS == Hindered() != WALKS != Hindered()
    assert Hindered.of(WALKS) in {WALKS}
