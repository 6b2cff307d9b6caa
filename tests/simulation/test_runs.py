# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whole runs: they are functions of their seeds, their faults bite, and the promises hold."""

from __future__ import annotations

import os
import subprocess
import sys
from collections import Counter

import msgspec
import pytest

from muster.core import kernel
from muster.selftest.teams.campaign import run_campaign, run_of, shrink_failure
from muster.selftest.teams.run import TeamRun
from muster.simulation.faults import Crash, Partition, Visit
from muster.simulation.result import RunResult

SHORT_S = 20.0
LONG_S = 35.0


def test_the_same_seed_gives_the_same_run() -> None:
    first, second = (TeamRun(4, 5, 30.0).run() for _ in range(2))
    assert first == second
    assert first.trace != TeamRun(5, 5, 30.0).run().trace


@pytest.mark.slow
def test_a_run_does_not_depend_on_the_process_it_is_made_in() -> None:
    """Nor on the order in which Python's sets happen to be."""
    program = (
        'import hashlib; from muster.selftest.teams.run import TeamRun\n'
        'for seed in range(3):\n'
        '    run = TeamRun(seed, 5, 20.0).run()\n'
        '    print(hashlib.sha256("\\n".join(run.trace).encode()).hexdigest(), run.events)\n'
    )
    outputs = {
        subprocess.run(
            [sys.executable, '-c', program],
            env=os.environ | {'PYTHONHASHSEED': seed},
            capture_output=True,
            text=True,
            check=True,
        ).stdout
        for seed in ('1', '2')
    }
    assert len(outputs) == 1
    assert len(outputs.pop().splitlines()) == 3


@pytest.mark.sweep('long runs')
@pytest.mark.slow
@pytest.mark.timeout(600)
def test_a_run_does_not_depend_on_whether_kernels_can_be_compiled(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    runs = [TeamRun(4, 5, SHORT_S).run()]
    monkeypatch.setattr(kernel, 'can_compile', lambda: False)
    runs.append(TeamRun(4, 5, SHORT_S).run())
    assert runs[0] == runs[1]


def test_leaving_out_a_fault_leaves_the_rest_of_the_run_as_it_was() -> None:
    """Until it would have happened: else schedules could not be shrunk."""
    whole = TeamRun(7, 5, SHORT_S)
    assert len(whole.faults) > 1
    last = max(whole.faults, key=lambda fault: fault.at)
    fewer = TeamRun(7, 5, SHORT_S, [fault for fault in whole.faults if fault is not last])
    before = [one.run().trace for one in (whole, fewer)]
    until = [[line for line in trace if float(line.split()[0]) < last.at] for trace in before]
    assert until[0] == until[1]
    assert len(until[0]) > 5


def test_what_only_a_guest_could_do_is_called_off_when_it_has_left() -> None:
    visits = (
        Visit(at=0.663, lasts_s=0.899, robot='guest_1'),
        Visit(at=1.42, lasts_s=1.792, robot='guest_0'),
    )
    result = TeamRun(11, 3, 10.0, visits).run()
    assert not result.violation
    assert any('answers give_up_' in line for line in result.trace)


@pytest.mark.slow
def test_faults_bite_and_the_promises_hold() -> None:
    bites: Counter[str] = Counter()
    elections = executions = charges = dock_waits = 0
    for seed in range(12):
        result = TeamRun(seed, 5, 30.0).run()
        assert result.violation == '', f'seed {seed}'
        bites.update(result.bites)
        elections += result.elections
        executions += result.executions
        charges += result.charges
        dock_waits += result.dock_waits
    assert set(+bites) >= {
        'crashes',
        'falls',
        'messages cut by a partition',
        'messages cut on a deaf link',
        'messages delayed',
        'messages doubled',
        'messages lost',
        'slow syncs',
        'stalls',
        'unsynced records lost',
        'writes refused',
    }
    assert elections > 12, 'no leader was ever replaced'
    assert executions > 100
    assert charges > 12
    assert dock_waits > 0


@pytest.mark.parametrize('robots', [1, 2, 3, 4, 7])
def test_teams_of_every_size_keep_the_promises(robots: int, sweep) -> None:
    for seed in sweep(range(2)):
        result = TeamRun(seed, robots, SHORT_S).run()
        assert result.violation == ''
        assert sum(result.tasks.values()) > 0


def test_without_faults_all_work_is_done_by_whom_it_was_given_to_first() -> None:
    result = TeamRun(3, 4, SHORT_S, faults=(), has_zones=False).run()
    assert result.violation == ''
    assert not result.bites
    assert result.elections == 1
    assert result.tasks['DONE'] >= 4


def test_a_team_that_loses_its_majority_for_a_while_goes_on_afterwards() -> None:
    faults = (
        Crash(4.0, 5.0, ('robot_1', 'robot_2')),
        Partition(10.0, 5.0, ('robot_1',)),
    )
    result = TeamRun(3, 3, 30.0, faults, has_zones=False).run()
    assert result.violation == ''
    assert result.bites['crashes'] == 2
    assert result.tasks.get('DONE', 0) >= 3


def test_a_campaign_adds_up_and_tells_its_progress() -> None:
    told: list[tuple[int, int]] = []

    def tell(done: int, result: RunResult) -> None:
        told.append((done, result.seed))

    total = run_campaign(range(2, 4), 3, SHORT_S, on_progress=tell)
    runs = [run_of(seed, 3, SHORT_S).run() for seed in (2, 3)]
    assert total.failure is None
    assert told == [(1, 2), (2, 3)]
    assert total.events == sum(run.events for run in runs)
    assert +Counter(total.bites) == sum((Counter(run.bites) for run in runs), Counter())
    assert total.worst_wait_s == max(run.worst_wait_s for run in runs)


@pytest.mark.timeout(600)
def test_runs_on_several_processes_come_to_the_same() -> None:
    """The first time on a machine, each process compiles the kernels."""
    one, two = (run_campaign(range(2), 3, 12.0, jobs=jobs) for jobs in (1, 2))
    assert one == two


def test_a_run_that_does_not_fail_again_is_returned_as_it_was() -> None:
    result = TeamRun(2, 3, 12.0).run()
    odd = msgspec.structs.replace(result, violation='I9 broken at 3.000 s: never seen again')
    assert shrink_failure(odd) == odd


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.timeout(1200)
@pytest.mark.parametrize(
    ('robots', 'runs'), [(1, 60), (2, 60), (3, 60), (4, 60), (5, 160), (7, 30)]
)
def test_many_runs_keep_the_promises(robots: int, runs: int, breadth, sweep) -> None:
    seeds, jobs = sweep(range(runs // 15), soak=range(runs)), breadth(1, soak=os.cpu_count() or 1)
    total = run_campaign(seeds, robots, LONG_S, jobs=jobs)
    assert total.failure is None, total.failure
    assert total.runs == len(seeds)


def test_a_body_that_answers_at_once_does_not_turn_the_log_around() -> None:
    """Its answer is a step within the step that stopped it; this run once lost an entry so."""
    assert TeamRun(209, 1, 60.0).run().violation == ''


def test_a_guest_whose_body_changes_when_it_is_no_member_goes_on() -> None:
    """This run once ended with a guest that looked for itself in the team."""
    assert TeamRun(284, 3, LONG_S).run().violation == ''


def test_a_task_may_begin_late_by_the_time_of_a_team_that_was_off() -> None:
    """This run once took that for a broken promise: the clock of who leads next is behind."""
    assert TeamRun(27, 2, LONG_S).run().violation == ''
