# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What an executor tells its coordinator, and what it concludes from its own commands."""

import pytest
from tests.plane import pose

from muster.core.coordinator.base.events import Load
from muster.core.types import RobotReport
from muster.core.waits import Wait, WaitKind
from muster.core.work_clock import RESERVE_S
from muster.execution.senses.detector_watch import QUEUE_MESSAGES, QUEUE_S, DetectorWatch
from muster.execution.skills import SkillStep

from .body import STANDS, permit, view, walk
from .rig import PERIOD_S, Rig


def sensed(rig):
    return rig.executor.sensed(RobotReport(pose=pose(rig.at), battery=1.0))


def test_a_new_executor_reports_empty_hands_and_no_wait():
    report = sensed(Rig(None))
    assert not (report.is_holding or report.interrupted_calls or report.wait)


def test_the_report_tells_of_the_load_and_of_interrupted_calls():
    rig = Rig(SkillStep(), at=2 + 5j)
    rig.senses = {'is_holding': True, 'has_own_hands': True}
    rig.executor.execution.interrupted_calls = 2
    rig.run()
    report = sensed(rig)
    assert (report.is_holding, report.interrupted_calls) == (True, 2)
    assert report.whereabouts.load == Load(needs_drop=True)


@pytest.mark.parametrize('senses_holding', [False, True])
def test_without_a_sensor_own_hands_hold_what_their_skill_has_taken_up(senses_holding):
    rig = Rig(SkillStep(carries='box'))
    rig.senses = {'has_own_hands': True, 'senses_holding': senses_holding}
    rig.run(2 * PERIOD_S)
    assert sensed(rig).is_holding != senses_holding


def test_a_wait_ends_with_its_attempt():
    rig = Rig(SkillStep().waiting(Wait(WaitKind.INPUT, 'the scale')))
    rig.run()
    assert sensed(rig).wait.blocked_by == 'the scale'
    rig.executor.stop('cancelled')
    rig.run(2)
    assert sensed(rig).wait is None


def test_an_idle_body_waits_for_nothing():
    rig = Rig(None)
    rig.run(12)
    assert sensed(rig).wait is None and sensed(rig).cause is None


@pytest.mark.parametrize('is_commanded', [False, True])
def test_only_commands_explain_a_move_during_a_gap_in_the_odometry(is_commanded):
    rig = Rig(walk(10) if is_commanded else SkillStep(), permit([0j, 10]))
    rig.run(1)
    assert (rig.output.step.command != STANDS) == is_commanded
    assert (rig.executor.pose_check.commanded_at == rig.now) == is_commanded


def test_floor_lapses_at_its_steady_time_although_the_simulator_lags():
    rig = Rig(walk(10), permit([0j, 10], until=102 + RESERVE_S))
    moves = []
    for tick in range(1, round((3 + RESERVE_S) / PERIOD_S)):
        now = 100 + tick * PERIOD_S
        rig.authority.renew(now, 1.0)
        output = rig.executor.step(view(now_s=100.0), now, 100.0)
        moves.append(output.step.command != STANDS)
    assert moves[round((1.5 + RESERVE_S) / PERIOD_S)] and not moves[-1]


@pytest.mark.parametrize(
    ('messages', 'seconds', 'is_queue'),
    [(QUEUE_MESSAGES, QUEUE_S, True), (QUEUE_MESSAGES - 1, QUEUE_S, False), (20, 0.5, False)],
)
def test_a_delay_that_grows_with_each_message_is_a_queue(messages, seconds, is_queue):
    watch = DetectorWatch(False)
    watch.hear('first', 100.0, 100.0, (100.0,))
    for number in range(messages):
        now = 104 + seconds * number / (messages - 1)
        watch.hear(number + 1, now, now - 2 - number / 64, (now,))
    assert (watch.failed_s(now, 1.0) > 0) == is_queue
