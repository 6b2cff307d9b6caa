# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rules of an emergency stop, an attempt's events, and a body that ignores its commands."""

import math

import pytest
from pytest import approx

from muster.core.health.handicaps import Handicap
from muster.core.types import Outcome
from muster.execution.skills import SkillStep, Trouble, Twist2D

from .body import STANDS, walk
from .robot import PERIOD_S, Robot


def grips(robot):
    return [one.grip for one in robot.steps if one.grip is not None]


def carrying():
    robot = Robot()
    robot.at = 2 + 5j  # Off the lanes, a load may be set down at once.
    robot.senses.hear_holding(True)
    assert robot.walks()
    robot.has_work = False
    return robot


def test_a_stopped_robot_keeps_its_load_until_it_is_released():
    robot = carrying()
    robot.controller.freeze('stop')
    assert robot.walked(30) == 0 and not grips(robot) and robot.flaw == 'stop'
    assert robot.events[-1].detail == 'stop'
    robot.controller.thaw()
    robot.walked(1)
    assert grips(robot) == [False] and not robot.flaw


def test_a_closed_controller_gives_its_load_up_at_once():
    robot = carrying()
    robot.controller.close('deactivated')
    assert robot.walked() == 0 and grips(robot) == [False]


def test_a_release_without_a_load_leaves_the_hands_alone():
    robot = Robot()
    robot.walked(1)
    robot.controller.freeze('stop')
    robot.walked(1)
    robot.controller.thaw()
    assert robot.walks() and not grips(robot)


def test_the_wish_of_new_work_outranks_the_grip_that_a_stop_has_put_off():
    robot = carrying()
    robot.controller.freeze('stop')
    robot.walked(1)
    robot.controller.thaw()
    robot.has_work, robot.skill.wish = True, SkillStep(grip=True)
    robot.walked(1)
    assert set(grips(robot)) == {True}


@pytest.mark.parametrize('is_frozen', [False, True])
@pytest.mark.parametrize('is_closed', [False, True])
def test_only_an_open_controller_without_a_stop_moves_the_body(is_frozen, is_closed):
    robot, may_work = Robot(), not (is_frozen or is_closed)
    robot.has_work = False
    robot.controller.freeze('stop')
    if is_closed:
        robot.controller.close('deactivated')
    if not is_frozen:
        robot.controller.thaw()
    robot.walked(2)
    robot.at += 0.15
    assert (robot.walked(1) > 0) == robot.controller.admit('task', 1) == may_work


def test_a_body_that_drifts_under_a_stop_says_where_it_is():
    robot = Robot(SkillStep())
    robot.walked(1)
    robot.controller.freeze('stop')
    for metres, is_told in ((0.0, False), (0.24, False), (0.02, True)):
        robot.at += metres
        robot.walked(1)
        assert ('drifted' in robot.alerts) == is_told
    first = robot.alerts['drifted']
    assert '(0.3, 0.0)' in first.text and first.remedies[0].arguments == {'robot': 'r1'}
    for is_new in (False, True):
        robot.at += 0.2
        robot.walked(1)
        assert (robot.alerts['drifted'] is not first) == is_new
    assert 'moved 0.7 m' in robot.alerts['drifted'].text
    robot.controller.thaw()
    robot.walked()
    assert not robot.alerts


def test_the_way_to_a_standstill_is_no_drift():
    robot = Robot()
    robot.walked(1)
    robot.controller.freeze('stop')
    for _ in range(8):
        robot.at += 0.06
        robot.walked()
    robot.walked(2)
    assert not robot.alerts


def test_events_enclose_the_commands_of_an_attempt():
    robot = Robot()
    robot.walked(1)
    robot.lease_s, robot.has_work = 0.0, False
    assert robot.walked(2) == 0 and robot.kinds == ['execution_started', 'execution_suspended']
    assert robot.events[-1].data == {'last_command_s': 101.0}
    robot.lease_s = 1.0
    assert robot.walked() > 0 and [x.kind for x in robot.commands.before] == ['execution_resumed']
    robot.skill.wish = walk(outcome=Outcome.TASK_FAILED, trouble=Trouble.NO_WAY, detail='shut')
    robot.walked()
    (ended,) = robot.commands.after
    assert (ended.kind, ended.task_id, ended.attempt) == ('execution_ended', 'task', 1)
    assert ended.data == {
        'outcome': 'TASK_FAILED',
        'trouble': 20,
        'skill': 'work',
        'last_command_s': 103.125,
    }
    robot.walked(1)
    assert len(robot.events) == 4


def test_an_attempt_after_a_suspended_one_is_not_resumed():
    robot = Robot()
    robot.walked(1)
    robot.lease_s = 0.0
    robot.walked(1)
    robot.executor.stop('cancelled')
    robot.walked()
    robot.lease_s = 1.0
    assert robot.walks() and robot.kinds[2:] == ['execution_ended', 'execution_started']


def test_commands_have_the_deadline_of_their_lease():
    robot = Robot()
    robot.walked()
    assert robot.commands.deadline == robot.now + 1.0
    robot.controller.close('deactivated')
    robot.walked(2 * PERIOD_S)
    assert robot.commands.deadline == math.inf


def test_a_skill_gets_a_picture_and_sightings_only_while_it_asks():
    robot = Robot(SkillStep(takes_picture=True, looks=True))
    assert not robot.controller.wants_picture
    robot.walked()
    assert robot.controller.wants_picture and robot.seen.is_looking
    robot.senses.picture, robot.skill.wish = b'jpeg', SkillStep()
    robot.seen.hear_sightings((), robot.now)
    robot.walked(2 * PERIOD_S)
    given = [(one.picture, one.sight is not None) for one in robot.skill.views]
    assert given == [(b'', False), (b'jpeg', True), (b'', False)]
    assert not (robot.controller.wants_picture or robot.seen.is_looking)


def test_a_handicap_slows_the_body_and_is_reported():
    robot = Robot()
    robot.drivers['limits'] = lambda: robot.senses.note('knee', Handicap(0.5, frozenset('a')))
    assert robot.walked(2) == approx(0.5)
    report = robot.senses.report('')
    assert (report.is_fit, report.speed_factor, report.lost_capabilities) == (True, 0.5, ('a',))


@pytest.mark.parametrize('remedy', ['retry', 'thaw', 'open'])
def test_a_body_that_ignores_its_commands_is_unfit_until_it_gets_another_try(remedy):
    robot = Robot()
    robot.is_stuck = True
    robot.walked(5)
    assert not (robot.flaw or robot.alerts)
    robot.walked(0.25)
    assert 'has not moved' in robot.flaw and robot.alerts['driver_fault'].text == robot.flaw
    robot.is_stuck = False
    getattr(robot.controller, remedy)()
    assert robot.walks() and not robot.alerts


@pytest.mark.parametrize('excuse', ['sits', 'has old odometry'])
def test_a_body_that_cannot_be_seen_to_follow_is_not_blamed(excuse):
    robot = Robot()
    robot.is_stuck, robot.senses.posture.is_sitting = True, excuse == 'sits'
    if excuse != 'sits':
        robot.drivers['odom'] = lambda: robot.now % 1 or robot.odometry()
    robot.walked(12)
    assert not robot.flaw and robot.steps[-1].command != STANDS


@pytest.mark.parametrize('has_odometry', [False, True])
def test_a_driver_that_does_not_listen_is_reported_once_the_body_is_there(has_odometry):
    robot = Robot(SkillStep(Twist2D(0.5)))
    robot.senses.output_problem = 'nobody listens'
    robot.drivers = robot.drivers if has_odometry else {}
    assert robot.walked(3) == 0 and not robot.alerts
    robot.walked(0.5)
    assert ('driver_fault' in robot.alerts) == (robot.flaw == 'nobody listens') == has_odometry


def test_a_pose_that_jumps_makes_the_robot_unfit():
    robot = Robot()
    robot.walked(1)
    robot.at += 5
    assert robot.stops(0) and 'jumped' in robot.flaw


def test_a_lost_robot_stands_and_asks_for_an_operator():
    robot = Robot()
    robot.walked(1)
    robot.senses.lost = 'not localised'
    assert robot.stops(0) and robot.flaw == robot.view.fault == 'not localised'
    assert robot.executor.floor_request.doubt.needs_operator
