# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Programs drive a team in virtual time."""

import asyncio
import gc
import subprocess
import sys
from datetime import datetime, timezone

import pytest
from tests.virtual_hall import write_hall

from muster import AsyncClient
from muster.client import (
    NoTeamError,
    NotFoundError,
    OutcomeUnknownError,
    RefusedError,
    WaitTimeoutError,
)
from muster.core.types import ConfigurationError, Outcome, TaskState
from muster.execution.results import Result
from muster.execution.skills import SkillStep
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam
from muster.testing.fixtures import virtual_team as virtual_team


class Photograph:
    def __init__(self, spec, world):
        pass

    def step(self, body):
        return SkillStep(outcome=Outcome.SUCCEEDED, result=Result({'n': 3}, {'a.jpg': b'jpeg'}))


@pytest.mark.slow
def test_it_needs_no_ros():
    program = 'import sys, muster.testing; assert not {"rclpy", "muster_msgs"} & {*sys.modules}'
    subprocess.run([sys.executable, '-c', program], check=True)


@pytest.mark.parametrize('squads', ['aaa', 'aaabbb'])
def test_a_result_outlives_its_robot(virtual_team, tmp_path, squads):
    team = virtual_team(write_hall(tmp_path, squads), skills={'ask': Photograph})
    task = team.client.submit('ask', ['a']).wait(30)
    team.run(2.0)
    team.switch_off(task.robot)
    team.run_until(lambda: team.leader)
    assert team.client.result(task.id).values == {'n': 3}
    assert team.client.result_file(task.id, 'a.jpg') == b'jpeg'
    assert team.client.explain(task.id).state is TaskState.DONE
    with pytest.raises(NotFoundError):
        team.client.explain('task_0009')


def test_timeouts_are_virtual_and_waiters_share_the_clock(virtual_team, tmp_path):
    team = virtual_team(write_hall(tmp_path, 'a'))

    async def program():
        async with AsyncClient(transport=team.transport()) as client:
            task = await client.submit('hold', ['a'], duration_s=100)
            return await asyncio.gather(task.wait(12), task.wait(5), return_exceptions=True)

    began = team.now
    assert [type(one) for one in asyncio.run(program())] == [WaitTimeoutError] * 2
    assert team.now - began == pytest.approx(12, abs=0.5)
    assert team.client.expected_ends()['task_0001'] > began + 100
    with pytest.raises(WaitTimeoutError):
        next(team.client.events(timeout=3, kinds='task_done'))
    assert team.now - began == pytest.approx(15, abs=1)


@pytest.mark.parametrize('is_handed_over', [False, True])
def test_ctrl_c_as_a_call_begins_leaves_nothing_behind(
    virtual_team, tmp_path, monkeypatch, recwarn, is_handed_over
):
    client = virtual_team(write_hall(tmp_path)).client
    hand_over = asyncio.BaseEventLoop.call_soon_threadsafe

    def interrupt(*arguments, **options):
        monkeypatch.undo()
        if is_handed_over:
            hand_over(*arguments, **options)
        raise KeyboardInterrupt

    monkeypatch.setattr(asyncio.BaseEventLoop, 'call_soon_threadsafe', interrupt)
    with pytest.raises(KeyboardInterrupt):
        client.tasks()
    assert not client.tasks()
    gc.collect()
    assert not [one for one in recwarn if one.category is RuntimeWarning]


def test_a_stop_needs_no_leader_and_outlives_a_restart(virtual_team, tmp_path):
    team = virtual_team(write_hall(tmp_path), off=['r3'])
    task, start = team.client.submit('go_to', ['b'], robot='r1'), team.pose('r1')
    team.run(3.0)
    team.switch_off('r2')
    with pytest.raises(OutcomeUnknownError, match='r3'):
        team.client.estop()
    stopped_at = team.pose('r1')
    team.inject('process_kill', 'r1')
    team.switch_on('r1')
    with pytest.raises(NoTeamError):
        team.client.status()
    team.switch_on('r2')
    team.run(10.0)
    assert start != stopped_at == team.pose('r1')
    team.client.release_estop('r1')
    assert task.wait(90).state is TaskState.DONE


def test_a_carried_robot_is_unfit_until_it_is_located(virtual_team, tmp_path):
    team = virtual_team(write_hall(tmp_path, 'a'))
    team.move('r1', 'c')
    team.run(2.0)
    assert not team.client.status().robots['r1'].is_fit
    with pytest.raises(RefusedError):
        team.client.locate('r1', 'nowhere')
    team.client.locate('r1', 'c')
    assert team.client.submit('go_to', ['b']).wait(30).state is TaskState.DONE
    assert team.pose('r1').x == pytest.approx(4, abs=0.3)


def test_a_schedule_goes_by_the_date(virtual_team, tmp_path):
    start = datetime(2031, 3, 1, 5, 59, 55, tzinfo=timezone.utc)
    client = virtual_team(write_hall(tmp_path, 'a'), start=start).client
    client.set_schedule('dawn', {'kind': 'go_to', 'stops': ['a']}, cron='0 6 1 3 *')
    event = next(client.events(timeout=10, kinds='task_submitted'))
    assert event.at == pytest.approx(start.timestamp() + 5, abs=1)


def test_a_broken_invariant_fails_the_test_even_if_the_program_catches_it(tmp_path):
    with pytest.raises(InvariantViolationError), VirtualTeam(write_hall(tmp_path, 'aa')) as team:
        run = team.simulation
        run.agenda.after(0.0, lambda: run.traffic.moved('r1', team.pose('r2')))
        with pytest.raises(InvariantViolationError):
            team.client.status()


def test_a_wait_that_the_client_has_asked_for_breaks_no_invariant(virtual_team, tmp_path):
    client = virtual_team(write_hall(tmp_path, 'a')).client
    with pytest.raises(WaitTimeoutError, match='PENDING'):
        client.submit('go_to', ['a'], earliest_start_in_s=5000).wait(15)


def test_mistakes_are_named(virtual_team, tmp_path):
    file = write_hall(tmp_path, 'a')
    team = virtual_team(file)
    for name, act in {
        'r9': lambda: team.inject('push', 'r9'),
        'shove': lambda: team.inject('shove'),
        'duration_s': lambda: team.inject('partition'),
        'moon': lambda: team.move('r1', 'moon'),
        'dance': lambda: virtual_team(file, skills={'dance': Photograph}),
    }.items():
        with pytest.raises(ConfigurationError, match=name):
            act()
