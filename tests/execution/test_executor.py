# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The executor applies every safeguard to every skill."""

import math
from types import SimpleNamespace

import numpy as np
import pytest
from pytest import approx
from tests.plane import pose
from tests.small_sites import STREET, TOWER, ZONED, area, site, street, wall

from muster.core.coordinator.base.config import DRIVE
from muster.core.coordinator.base.effects import ClearZone, Reroute, SwitchSite
from muster.core.floor.config import FloorConfig
from muster.core.floor.messages import Carrying
from muster.core.site.local_rules import InForce
from muster.core.site.rules import RouteConditions
from muster.core.types import Outcome, Stop, TaskSpec
from muster.core.waits import Wait, WaitKind
from muster.execution.executor import NotHereError, refusal
from muster.execution.policy_link import JointCommand
from muster.execution.skills import Ranges, SharedLoad, SkillStep, Trouble, Twist2D

from .body import LIMITS, STANDS, WALKS, permit, velocity, walk
from .rig import Rig
from .test_attempt import ARMED

DOORED = street(
    doors=[{'name': 'door', 'lane': ('a', 'b'), 'automatic': True, 'has_controller': True}]
)


def test_an_attempt_is_admitted_once_and_only_while_the_body_is_free():
    rig = Rig(walk(9))
    assert not rig.executor.admit('next', 2)
    rig.executor.stop('cancelled')
    step = rig.run()
    assert (step.outcome, step.detail, rig.skill.views) == (Outcome.STOPPED, 'cancelled', [])
    tokens = (2,), (2, 0, 0), (1,), (2, 0, 1), (2, 1, 0)
    assert [rig.executor.admit('next', *x) for x in tokens] == [True, False, False, True, True]


def test_a_last_step_moves_neither_the_body_nor_a_joint():
    rig = Rig(walk(9, outcome=Outcome.SUCCEEDED, joints=JointCommand('arm', (0.0, 0.0))))
    rig.senses = {'policies': ARMED.policies}
    step = rig.run()
    assert (step.outcome, step.command, step.joints) == (Outcome.SUCCEEDED, STANDS, None)
    assert rig.executor.execution is None


def test_a_missing_skill_leaves_the_task_to_other_robots():
    with pytest.raises(NotHereError) as caught:
        Rig(None).executor.begin('task', 1, TaskSpec(kind='fly'), LIMITS)
    assert refusal(caught.value).trouble is Trouble.OTHER


@pytest.mark.parametrize(
    'wish', [walk(9), walk(), walk(load=SharedLoad(1.5, 0.4, False, 0.4, 0.3))]
)
def test_a_paused_body_stands_even_if_it_is_led(wish):
    rig = Rig(wish, permit([0, 4], is_led=True, carrying=Carrying.FOLLOWS))
    rig.senses = {'is_holding': True}
    assert rig.run().command.vx > 0
    rig.authority.clear(ClearZone('', 1, Wait(WaitKind.PAUSE)))
    assert rig.run().command == STANDS
    assert rig.seen.is_held and rig.executor.wait == Wait(WaitKind.PAUSE)


def test_no_command_exceeds_the_speed_of_the_robot():
    rig = Rig(SkillStep(Twist2D(0.3, -0.4, 0.7)), options={'max_speed': 0.25})
    assert rig.run().command == Twist2D(0.15, -0.2, 0.7)
    assert rig.seen.top_speed == 0.25


@pytest.mark.parametrize('end', [8, 8j])
@pytest.mark.parametrize(('side', 'speed'), [(1, 0.2), (-1, 0.5)])
def test_a_directed_speed_limit_goes_by_the_direction_of_travel(end, side, speed):
    world = site(
        {'a': 0, 'b': end}, speed_limits=[{'speed': 0.2, 'lanes': [('a', 'b')], 'directed': True}]
    )
    rig = Rig(SkillStep(Twist2D(0, 0.5 * side)), at=end / 2, world=world)
    rig.yaw = 0.0 if end.imag else -math.pi / 2
    assert abs(velocity(rig.run().command)) == approx(speed)


@pytest.mark.parametrize('is_remembered', [False, True])
def test_range_sensors_stop_the_body(is_remembered):
    rig, near, none = Rig(walk(9)), np.array([0.35 + 0j]), np.zeros(0, complex)
    rig.senses = {'ranges': Ranges(none, remembered=near) if is_remembered else Ranges(near)}
    assert rig.run().command == STANDS
    assert (rig.executor.wait.kind, rig.executor.waits_unseeing) == (
        WaitKind.OBSTACLE,
        is_remembered,
    )
    rig.senses = {}
    assert rig.run().command == WALKS and not rig.executor.waits_unseeing


def test_collision_monitoring_limits_every_skill():
    pilot = SimpleNamespace(screen=lambda command: Twist2D(command.vx / 2))
    assert (
        Rig(walk(9), options={'piloting': SimpleNamespace(pilot=pilot)}).run().command.vx == 0.25
    )


def test_a_large_body_stops_before_a_wall():
    rig = Rig(walk(), at=1j, world=street(walls=[wall(2 + 0.5j, 2 + 5j)]), body=FloorConfig(0.6))
    rig.run(8)
    assert rig.at.real == approx(1.95 - 0.7, abs=0.03) and rig.seen.radius_m == 0.6


def test_a_body_stops_before_a_keep_out_area():
    rig = Rig(walk(), world=street(areas={'wet': area(2 - 1j, 3 + 1j)}))
    rig.authority.reroute(Reroute(RouteConditions(rules=InForce(frozenset({'wet'})))))
    assert rig.run(8).wait.kind is WaitKind.AREA and 1.6 < rig.at.real < 1.7


@pytest.mark.parametrize(('goal', 'floor'), [(9, None), (-9, permit([0, 4], is_led=True))])
def test_a_body_waits_for_a_door_on_its_own_path_or_on_a_planned_route(goal, floor):
    rig = Rig(walk(goal), floor, world=DOORED)
    assert rig.run(2.5).wait.kind is WaitKind.DOOR and 0.9 <= rig.at.real < 1
    assert rig.output.needs.doors == rig.seen.shut_doors == {'door'} and rig.executor.is_held
    rig.executor.building.hear({'door': True}, {})
    step = rig.run()
    assert step.command.vx > 0 and step.path == (pose(goal),)


def test_a_body_enters_a_zone_only_with_a_clearance():
    rig, zones = Rig(walk(20), at=5, world=ZONED), ZONED.one_at_a_time()
    rig.run(12)
    assert not zones.at(pose(rig.at)) and rig.executor.wait == Wait(WaitKind.ZONE, 'narrows')
    assert rig.seen.wait_at is not None
    rig.authority.clear(ClearZone('narrows', 1))
    rig.run(3)
    assert zones.at(pose(rig.at)) and rig.executor.whereabouts.is_inside


def test_a_ride_ends_with_floor_on_the_new_level():
    rig = Rig(SkillStep(path=(pose(10 + 3j, level='high'),)), at=10 + 3j, world=TOWER)
    rig.senses = {'level': 'low'}
    rig.authority.clear(ClearZone('lift', 1))
    rig.executor.building.lift_open_at['lift'] = 'low'
    rig.run(5)
    assert rig.executor.whereabouts.is_riding and rig.executor.wait is None
    rig.executor.building.lift_open_at['lift'] = ''
    rig.run(5)
    rig.executor.building.lift_open_at['lift'] = 'high'
    rig.run()
    assert rig.output.level == rig.request.held.level == rig.seen.pose.level == 'high'


def test_a_jump_of_the_pose_ends_the_attempt_and_holds_both_places():
    rig = Rig(walk(9), permit([0, 4], 0.8))
    rig.run()
    rig.at = 7j
    assert rig.run().trouble is Trouble.NOT_LOCALISED
    assert (rig.request.held.line[0], rig.request.doubt.elsewhere[0].line) == (0, [7j])


def test_a_body_that_is_commanded_and_does_not_advance_states_an_obstacle():
    rig = Rig(walk(9))
    rig.run(5)
    rig.is_stuck = True
    rig.run(2.5)
    assert rig.executor.wait is None
    rig.run(1)
    assert rig.executor.wait.kind is WaitKind.OBSTACLE


@pytest.mark.parametrize(
    'senses',
    [
        {},
        {'is_fallen': True},
        {'fault': 'x'},
        {'is_sitting': True},
        {'is_localising': True},
        {'sensed_age_s': 0.5},
        {'pose_sigma_m': 1},
    ],
)
def test_only_a_fit_body_corrects_its_drift(senses):
    rig = Rig(None, options={'max_speed': 0.1})
    rig.run(2)
    rig.at, rig.senses = 0.15, senses
    assert rig.run().command.vx == approx(0 if senses else -0.1)
    assert rig.output.is_keeping_place == (not senses)
    rig.executor.keeps_place = False
    assert rig.run().command == STANDS


def test_a_driven_body_stops_when_the_commands_do():
    rig = Rig(walk(), world=DOORED, at=0.6, kind=DRIVE, parameters='{"by": "ann", "speed": 0.25}')
    rig.executor.dead_man.command(STANDS, '', 'one', rig.now)
    rig.executor.dead_man.command(WALKS, 'one', 'two', rig.now)
    assert rig.run(0.375).command == Twist2D(0.25) and rig.output.needs.doors == {'door'}
    assert rig.run().command == STANDS


def switch(rig, world, names=()):
    config = SimpleNamespace(zones=world.one_at_a_time(), spots=None)
    prepared = SimpleNamespace(world=world, routes=None, config=config)
    rig.authority.switch_site(SwitchSite(prepared, dict(names)))


@pytest.mark.parametrize(('y', 'outcome'), [(2.4j, Outcome.STOPPED), (2.7j, None)])
def test_an_attempt_stops_only_if_the_site_changes_near_its_path(y, outcome):
    rig = Rig(walk(8 + 2j, 9 + 2j), at=7 + 2j)
    rig.run()
    switch(rig, street(walls=[wall(9 + y, 19 + y)]))
    assert rig.run().outcome is outcome


def test_a_failure_on_an_outdated_site_uses_no_retry():
    rig = Rig(SkillStep(outcome=Outcome.TASK_FAILED))
    switch(rig, ZONED)
    assert rig.run().outcome is Outcome.STOPPED
    rig.executor.begin('task', 2, TaskSpec(kind='work'), LIMITS)
    assert rig.run().outcome is Outcome.TASK_FAILED


def test_a_new_zone_holds_the_body_that_is_in_it():
    rig = Rig(walk(), at=10)
    switch(rig, ZONED)
    assert (rig.run().command, rig.request.shut_in) == (STANDS, 'narrows')


@pytest.mark.parametrize(('at', 'outcome'), [(20, None), (22, Outcome.STOPPED)])
def test_an_attempt_outlasts_the_renaming_of_its_stop_but_not_a_move(at, outcome):
    rig = Rig(SkillStep(), stops=(Stop('f'),))
    switch(rig, site({x: STREET.places[x].x for x in 'abcde'} | {'g': at}), {'f': 'g'})
    rig.authority.reroute(Reroute(RouteConditions(frozenset({('e', 'g')}))))
    assert rig.run().outcome is outcome
    assert [x.conditions.closed for x in rig.skill.views] == ([] if outcome else [{('e', 'f')}])
