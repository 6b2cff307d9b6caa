# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A demo tells who got what, what broke and who took over, in one screen."""

import io
from types import SimpleNamespace

from rich.console import Console

from muster.core.types import TaskSpec
from muster.dashboard.views import Board
from muster.invariants import Record
from muster.scenarios.play.plot import PlotView


def record(kind, subject, task_id='', attempt=1, **data):
    told = {'subject': subject, 'task_id': task_id, 'attempt': attempt, 'data': data}
    return Record(at=0.0, steady=0.0, kind=kind, **told)


def told(*records, later_tasks=()):
    output, board = io.StringIO(), Board('title', SimpleNamespace(tasks=()))
    with PlotView(board, Console(file=output)) as view:
        for one in records:
            view.hear(one)
        view.refresh()
        board.observer.tasks = later_tasks
    return output.getvalue().splitlines()[1:]


KILL = (
    record('fault_injected', 'a', failure='process_kill', was_leader=True, has_bitten=True),
    record('leader_elected', 'b'),
    record('robot_lost', 'a'),
    record('task_released', 'a', 'task_1'),
    record('task_awarded', 'b', 'task_1', 2, entry='9.0'),
    record('task_awarded', 'b', 'task_1', 2, entry='9.0'),
    record('robot_joined', 'a'),
)


def test_each_turning_point_is_one_line_and_routine_is_none():
    routine = [record(kind, 'a') for kind in ('leader_elected', 'robot_joined', 'lease_restored')]
    start = record('run_ready', 'a'), record('task_awarded', 'a', 'task_1')
    _, award, fault, election, _, takeover, back = map(str.split, told(*routine, *start, *KILL))
    assert {'a', 'task_1'} <= set(award)
    assert 'killed' in fault
    assert (election[2], takeover[2], back[2]) == ('b', 'b', 'a')
    assert {"a's", 'task_1'} <= set(takeover)


def test_an_award_waits_for_the_list_that_describes_its_task():
    task = SimpleNamespace(id='task_1', spec=TaskSpec(kind='[polish]'))
    (line,) = told(record('task_awarded', 'a', 'task_1'), later_tasks=[task])
    assert '[polish]' in line


def test_many_awards_do_not_push_a_takeover_off_the_screen():
    awards = [record('task_awarded', 'a', f'task_{number}') for number in range(200)]
    lines = told(record('run_ready', 'a'), *awards, *KILL)
    assert len(lines) <= 24
    assert 'task_1' in lines[-2]
