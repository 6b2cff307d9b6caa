# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

import math

import pytest

from muster.invariants.single_execution import check_single_execution, executions

from .story import Story


def test_one_robot_after_the_other_is_fine():
    story = Story().began(1, 't1', 'a').ended(5, 't1', 'a').began(5, 't1', 'b', attempt=2)
    verdict = check_single_execution(story.history)
    assert verdict.holds
    assert verdict.checked == 2
    assert 'shortest gap 0.00 s (t1)' in verdict.evidence


def test_a_suspended_attempt_may_be_taken_over_but_must_not_resume_then():
    story = Story().began(1, 't1', 'a')
    story.event(3, 'execution_suspended', 'a', task_id='t1', attempt=1)
    assert check_single_execution(story.began(4, 't1', 'b', attempt=2).history).holds
    story.event(5, 'execution_resumed', 'a', task_id='t1', attempt=1)
    assert not check_single_execution(story.history).holds


def test_two_at_once_are_caught_with_their_records():
    story = Story().began(1, 't1', 'a').began(4, 't1', 'b', attempt=2).ended(5, 't1', 'a')
    verdict = check_single_execution(story.history)
    assert not verdict.holds
    (offence,) = verdict.offences
    assert (
        offence.text
        == 'b began t1 (attempt 2) at 4.00 s while a was at it (attempt 1) until 5.00 s'
    )
    assert [record.robot for record in offence.records] == ['a', 'a', 'b']


@pytest.mark.parametrize('errand', ['go_ahead@1', 'go_home@1', 'make_way@aisle'])
def test_errands_of_two_robots_are_different_tasks_under_one_id(errand):
    story = Story().began(1, errand, 'a').began(2, errand, 'b')
    assert check_single_execution(story.history).holds
    assert not check_single_execution(story.began(3, errand, 'a', attempt=2).history).holds


def test_two_robots_that_charge_at_one_dock_are_caught():
    story = Story().began(1, 'charge@dock', 'a').began(2, 'charge@dock', 'b')
    assert not check_single_execution(story.history).holds


def test_the_same_attempt_twice_on_one_robot_in_two_lives_is_caught():
    story = Story().began(1, 't1', 'a').began(3, 't1', 'a', life=2)
    assert not check_single_execution(story.history).holds


def test_an_execution_inside_a_longer_one_does_not_hide_a_third():
    story = Story()
    story.began(1, 't1', 'a').began(2, 't1', 'b', attempt=2).ended(3, 't1', 'b', attempt=2)
    story.began(4, 't1', 'c', attempt=3).ended(9, 't1', 'a')
    assert len(check_single_execution(story.history).offences) == 2


def test_a_killed_robot_is_at_it_until_its_command_times_out():
    story = Story().began(1, 't1', 'a').exited(5, 'a').began(5.4, 't1', 'b', attempt=2)
    assert not check_single_execution(story.history, command_timeout_s=0.5).holds
    assert check_single_execution(story.history, command_timeout_s=0.3).holds


def test_a_task_never_ended_goes_on_for_ever():
    story = Story().began(1, 't1', 'a').began(1000, 't1', 'b', attempt=2)
    verdict = check_single_execution(story.history)
    assert 'and never ended' in verdict.offences[0].text
    assert all(math.isinf(one.end) for one in executions(story.history, 0.5))


def test_what_a_robot_does_in_its_next_life_is_not_ended_by_its_last_death():
    # The exit is recorded late, after the first event of the next life.
    story = Story().began(1, 't1', 'a').began(6, 't2', 'a', life=2).exited(4, 'a')
    by_task = {one.task_id: one for one in executions(story.history, 0.5)}
    assert by_task['t1'].end == 4.5
    assert by_task['t1'].was_cut
    assert math.isinf(by_task['t2'].end)


def test_tasks_that_are_not_exclusive_may_be_done_twice():
    story = Story().began(1, 't1', 'a').began(2, 't1', 'b', attempt=2)
    story.ledger(9, 't1', 'r1', 'DONE', exclusive=False)
    verdict = check_single_execution(story.history)
    assert verdict.holds
    assert verdict.checked == 0


def test_the_robots_of_a_coalition_work_together() -> None:
    story = Story().began(1.0, 't1', 'a').began(1.2, 't1', 'b').ended(5.0, 't1', 'a')
    story = story.ended(6.0, 't1', 'b')
    assert not check_single_execution(story.history).holds
    story.ledger(9.0, 't1', 'q1', 'DONE', robots_needed=2)
    assert check_single_execution(story.history).holds


def test_a_coalition_does_not_begin_an_attempt_while_another_is_at_an_earlier_one() -> None:
    story = Story().began(1.0, 't1', 'a').began(1.2, 't1', 'b').ended(2.0, 't1', 'a')
    story = story.began(3.0, 't1', 'c', attempt=2).ended(4.0, 't1', 'b')
    story = story.ended(5.0, 't1', 'c', attempt=2)
    story.ledger(9.0, 't1', 'q', 'DONE', robots_needed=2)
    verdict = check_single_execution(story.history)
    assert 'attempt 2' in verdict.offences[0].text


@pytest.mark.parametrize(('taken_over_at', 'holds'), [(9, True), (5.4, False)])
def test_a_start_that_is_heard_after_the_death_ends_with_that_death(taken_over_at, holds):
    story = (
        Story().exited(5, 'a').began(4.99, 't1', 'a').began(taken_over_at, 't1', 'b', attempt=2)
    )
    assert check_single_execution(story.history).holds == holds
