# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I1 by the commands that reached the bodies. Robot a begins at 20 s, and b at 32.6 s."""

import msgspec
import pytest

from muster.invariants.commands import Commands
from muster.invariants.record import COMMANDS_MEASURED, RUN_STARTED
from muster.invariants.single_execution import check_single_execution

from .story import Story

FROZEN, AWAKE = [(0, 29), (35, 60)], [(0, 60)]


def handed_over(end=None, admitted=None):
    story = Story().note(0, RUN_STARTED).began(20, 't', 'a').began(32.6, 't', 'b', attempt=2)
    if end:
        data = {'last_command_s': admitted}
        story.event(end, 'execution_ended', 'a', task_id='t', attempt=1, data=data)
    return story


def holds(story, received, moving, until_s=60, rate=1.0):
    commands = Commands(until_s, 0.5, {'a': received}, {'a': moving})
    story.note(60, COMMANDS_MEASURED, data=msgspec.to_builtins(commands))
    history = [msgspec.structs.replace(one, steady=one.at / rate) for one in story.history]
    return check_single_execution(history).holds


def test_a_frozen_robot_that_reports_its_end_late_has_not_worked():
    assert holds(handed_over(35.01, 28.96), FROZEN, [(20, 29)])
    assert holds(handed_over(29.1, 28.96).began(35.2, 'next', 'a'), FROZEN, [(20, 29), (35.3, 50)])


@pytest.mark.parametrize(
    ('end', 'admitted', 'received', 'moving'),
    [
        pytest.param(35, 29, AWAKE, [(20, 35)], id='walks on and denies it'),
        pytest.param(35, 29, AWAKE, [], id='works on the spot and denies it'),
        pytest.param(35.1, 29, FROZEN, [(20, 29), (35, 35)], id='one step on waking'),
        pytest.param(29.1, 29, FROZEN, [(20, 29), (35, 35)], id='the same, with a stale stamp'),
        pytest.param(37, 37, FROZEN, [(20, 29)], id='works on the spot after waking'),
        pytest.param(29, 29, AWAKE, [(20, 34)], id='reports an early end and walks on'),
        pytest.param(35, 32.4, [(0, 32.4)], [(20, 32.4)], id='the last command still acts'),
    ],
)
def test_a_true_double_execution_is_caught(end, admitted, received, moving):
    assert not holds(handed_over(end, admitted), received, moving)


@pytest.mark.parametrize(('robot', 'is_single'), [('a', True), ('b', False)])
def test_only_one_process_may_stamp_a_step_before_the_end_of_the_last(robot, is_single):
    story = Story().began(20, 't', 'a').event(30, 'execution_ended', 'a', task_id='t', attempt=1)
    assert check_single_execution(story.began(29.99, 't', robot).history).holds == is_single


def test_the_commands_of_the_next_task_do_not_count():
    assert holds(handed_over(29, 29).began(29.1, 'next', 'a'), AWAKE, [(20, 50)])


@pytest.mark.parametrize('rate', [1.0, 0.1])
@pytest.mark.parametrize(('steady_gap_s', 'is_safe'), [(3.0, True), (0.3, False)])
def test_the_verdict_on_a_killed_robot_is_the_same_at_any_rate(rate, steady_gap_s, is_safe):
    died = 32.6 - rate * steady_gap_s
    assert holds(handed_over().exited(died, 'a'), [(0, died)], [(20, died)], rate=rate) == is_safe


def test_where_no_commands_were_recorded_the_reports_count():
    assert not holds(handed_over(35, 29), [(0, 25)], [], until_s=25)
    assert not check_single_execution(handed_over(35, 29).history).holds
    story = handed_over(29, 29).note(60, COMMANDS_MEASURED, detail='no film')
    assert check_single_execution(story.history).evidence.endswith('reports only: no film')
