# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

import io

import pytest
from rich.table import Table

from muster.core.ledger.task import Task
from muster.core.types import Stop, TaskSpec, TaskState
from muster.dashboard.console import PlainConsole
from muster.dashboard.long_table import LongTable
from muster.dashboard.tables import tasks_table

REASONS = ('', 'no robot can reach 棚 [b] before its deadline, ' * 2 + 'at all', 'x' * 70)


def drawn(width: int, reasons=REASONS, **options: bool) -> str:
    spec = TaskSpec(kind='go_to', stops=(Stop('棚'),))
    tasks = [
        Task(id=f'task_{n}', request_id='', spec=spec, state=TaskState.FAILED, detail=reason)
        for n, reason in enumerate(reasons)
    ]
    console = PlainConsole(io.StringIO(), width)
    console.print(tasks_table(tasks, 12.0, **options))
    return console.file.getvalue()


@pytest.mark.parametrize('options', [{}, {'is_cut': True}, {'with_reason': False}])
@pytest.mark.parametrize('width', [40, 70, 72, 74, 80, 250])
def test_it_looks_like_a_table_of_rich(width, options, monkeypatch):
    cases = (REASONS, (), ('two\nlines', '\x1b[2J'))
    quickly = [drawn(width, reasons, **options) for reasons in cases]
    monkeypatch.delattr(LongTable, '__rich_console__')
    assert quickly == [drawn(width, reasons, **options) for reasons in cases]


def test_a_reason_that_wraps_needs_no_layout_by_rich(monkeypatch):
    monkeypatch.delattr(Table, '_render')
    assert 'at all' in drawn(120)
