# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A slice of the month: its counts, which depend on no clock."""

import math
from contextlib import ExitStack, closing

import month
from month_member import LocalLink
from msgspec.structs import replace

from muster.client.jobs.archive_reader import scan
from muster.core.ledger.history import Action, Archive
from muster.core.ledger.receipts import task_name
from muster.core.ledger.task import Task
from muster.core.types import TaskSpec, TaskState
from muster.runtime.storage.archive import IN_MEMORY, ArchiveFile, Query, row_key


def test_no_order_load_or_command_is_lost_in_a_month_of_upsets(tmp_path, monkeypatch):
    for name, value in (('KEPT', 10), ('WORTH', 5)):
        monkeypatch.setattr(f'muster.core.coordinator.leader.oblivion.{name}', value)
    monkeypatch.setattr('muster.runtime.storage.archive.MOST_ROWS', 7)
    monkeypatch.setattr('muster.client.jobs.archive_reader.MOST_ROWS', 7)
    figures = month.month_figures(tmp_path, 120)
    assert [figures[name] for name in (*month.COUNTS, 'orders')] == [0, 0, 0, 120]


def test_idle_stations_add_nothing_to_the_archive(tmp_path):
    assert month.idle_figures(tmp_path, 100.0) == {'idle_archive_mb_a_day': 0}


def test_archives_with_gaps_and_of_an_earlier_release_are_merged_page_by_page(monkeypatch):
    monkeypatch.setattr('muster.client.jobs.archive_reader.MOST_ROWS', 4)
    done = {'request_id': 'r', 'spec': TaskSpec(kind='go_to'), 'state': TaskState.DONE}
    tasks = [Task(id=task_name(n), **done) for n in range(1, 61)]
    asked = {'by': '', 'operation': 'submit', 'accepted': True}
    actions = [Action(request_id=str(n), at=n // 7, **asked) for n in range(60)]
    with ExitStack() as stack:
        files = [stack.enter_context(closing(ArchiveFile(IN_MEMORY, math.inf))) for _ in 'abc']
        for file, part in zip(files, (slice(0, 60, 2), slice(1, 60, 2), slice(20)), strict=True):
            file.add([Archive(tuple(tasks[part]), tuple(actions[part]))])
        finders = {'a': files[0].find, 'c': files[2].find}
        link = LocalLink(finders | {'old': lambda x: files[1].find(replace(x, follows=None))})
        for query, rows in ((Query(), tasks), (Query(of_actions=True), actions)):
            pages = []
            list(scan(link, [query], 1000, pages.append))
            assert [one for page in pages for one in page] == sorted(rows, key=row_key)
            assert max(map(len, pages)) <= 12
