# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The account of a shift through the command line, the client, the API and CSV."""

import contextlib
import csv
import io
import json
import math
import sqlite3

import msgspec
import pytest
import requests
from click.testing import CliRunner
from tests.api.api_server import Server
from tests.virtual_hall import write_hall

from muster.cli.main import cli
from muster.client import Client
from muster.client.errors import InvalidRequestError
from muster.client.jobs import shift_account
from muster.client.orders.export import account_csv
from muster.core.ledger import sheet
from muster.core.ledger.history import Archive
from muster.core.ledger.sheet import Entry, Sheet
from muster.core.ledger.task import Task
from muster.core.shift.account import account_of
from muster.core.shift.tally import Brief, Tally
from muster.core.types import TaskSpec, TaskState
from muster.runtime.files.table import Table
from muster.runtime.storage.archive import MIGRATIONS, ArchiveFile, Query
from muster.scenarios.virtual.link import VirtualLink
from muster.testing import VirtualTeam

START = 1.8e9


@pytest.fixture
def team(tmp_path):
    """It has done three tasks, the last of them too late."""
    with VirtualTeam(write_hall(tmp_path, 'a'), start=START) as team:
        for options in ({}, {}, {'deadline': '1s', 'deadline_is_soft': True}):
            goal = 'west' if options else '-4,-2'
            team.client.submit('go_to', [goal], **options).wait(60)
        team.run(8.0)
        yield team


def muster(team, *arguments):
    return CliRunner().invoke(cli, ('account', *arguments), obj=team.transport())


def ended(number, **fields):
    fields = {'spec': TaskSpec(kind='go_to'), 'submitted_at': 100.0, 'ended_at': 160.0} | fields
    return Task(id=f'task_{number:04d}', request_id='q', state=TaskState.DONE, **fields)


def test_every_interface_gives_the_same_account(team, tmp_path):
    until = math.floor(team.now) - 4.0
    found = team.client.account(until=until)
    assert (found.done, [one.id for one in found.late]) == (3, ['task_0003'])
    assert json.loads(muster(team, '--until', f'{until:.0f}', '--json').stdout) == json.loads(
        msgspec.json.encode(found)
    )
    written = muster(team, '--until', f'{until:.0f}', '--csv').stdout_bytes
    assert written.decode() == account_csv(found)
    printed = muster(team, '--last', '8h').stdout
    assert all(part in printed for part in ('3 done', 'task_0003', found.late[0].why, 'r1'))
    with contextlib.closing(Server(team, tmp_path)) as server:
        with Client(server.url, token=server.owner_token) as client:
            assert client.account(until=until) == found
            assert client.account(until=until, last='2s').since == until - 2.0
        headers = {'Authorization': f'Bearer {server.owner_token}'}
        url = f'{server.url}/api/v1/account/csv?until={until}'
        assert requests.get(url, headers=headers, timeout=30).content == written


@pytest.mark.parametrize(
    'period',
    [{'since': START, 'last': '1h'}, {'since': START + 1e6}, {'since': 'soon'}, {'last': '-1h'}],
    ids=['both', 'future', 'no date', 'negative'],
)
def test_a_period_that_is_none_is_refused(tmp_path, period):
    team = VirtualTeam(write_hall(tmp_path, 'a'), start=START)
    with team, pytest.raises(InvalidRequestError, match=next(iter(period))):
        team.client.account(**period)


def test_tasks_are_read_page_by_page(team, monkeypatch):
    monkeypatch.setattr(shift_account, 'MOST_BRIEFS', 2)
    assert team.client.account().done == 3


def test_archives_with_different_gaps_complete_each_other(tmp_path):
    with VirtualTeam(write_hall(tmp_path), start=START) as team:
        link = team.transport()._link
        for robot, numbers in {'r1': (1, 2), 'r2': (2, 3), 'r3': (4,)}.items():
            link.publish(robot, Archive(tuple(ended(n, ended_at=START) for n in numbers)))
        assert team.client.account().done == 4


def test_a_robot_of_an_earlier_release_gives_its_tasks_and_no_time(team, monkeypatch):
    ask = VirtualLink.ask_archive
    monkeypatch.setattr(
        VirtualLink,
        'ask_archive',
        lambda link, robot, query: ask(link, robot, msgspec.structs.replace(query, tally=None)),
    )
    found = team.client.account()
    assert (found.done, found.time[-1].share, found.limit, found.help) == (3, 1.0, None, None)
    assert [*found.unread] == ['r1']


def test_an_archive_of_release_0_7_has_tasks_and_unknown_time(tmp_path):
    task = ended(1, spec=TaskSpec(kind='go_to', deadline_s=130.0), started_at=110.0)
    with contextlib.closing(sqlite3.connect(tmp_path / 'archive')) as db, db:
        db.executescript(f'{MIGRATIONS[0]}{MIGRATIONS[1]} PRAGMA user_version = 2')
        row = task.id, 1, 'DONE', 'go_to', 'r1', 160.0, msgspec.json.encode(task).decode()
        db.execute('INSERT INTO tasks VALUES (?, ?, ?, ?, ?, ?, ?)', row)
    with contextlib.closing(ArchiveFile(tmp_path / 'archive', math.inf)) as archive:
        tally = archive.find(Query(tally=(0.0, 200.0))).tally
    found = account_of((0.0, 200.0), tally.tasks, {'r1': tally}, {'r1': ''})
    assert (found.since, found.done, found.limit) == (100.0, 1, None)
    assert {x.activity: x.seconds for x in found.time if x.seconds} == {'unknown': 100.0}
    late = {one.activity: one.seconds for one in found.late[0].time}
    assert (found.late[0].late_s, late) == (30.0, {'unknown': 50.0, 'not_started': 10.0})


def test_sheets_are_replaced_cut_at_the_period_and_expire(tmp_path):
    def idle(since, until):
        return Archive(sheet=Sheet(since, until, ((Entry(sheet.IDLE), until - since),)))

    def recorded(*period):
        return [seconds for _, seconds in archive.find(Query(tally=period)).tally.seconds]

    with contextlib.closing(ArchiveFile(tmp_path / 'archive', 1000.0)) as archive:
        for batch in (idle(100.0, 103.0), idle(100.0, 160.0), idle(160.0, 220.0)):
            archive.add([batch])
        assert (recorded(0.0, 300.0), recorded(130.0, 175.0)) == ([120.0], [45.0])
        archive.add([idle(1100.0, 1110.0)])
        assert recorded(0.0, 2000.0) == [70.0]


def test_sheets_that_overlap_after_a_correction_of_the_clock_still_add_up():
    tally = Tally(((Entry(sheet.IDLE), 90.0), (Entry(sheet.EMPTY), 30.0)), first_at=0.0)
    found = account_of((0.0, 100.0), (), {'r1': tally}, {'r1': ''})
    assert [one.seconds for one in found.time if one.seconds] == [25.0, 75.0]


@pytest.mark.parametrize(
    'name', ['00123', '1.10', '1e5', '3-4', 'MAR1', 'true', '=1+1', '@A1', '-x', 'Süd, "a"', 'g1']
)
def test_exported_names_stay_text_and_read_back_as_they_were(name):
    tally = Tally(((Entry(sheet.WAITING, 'station', name), 50.0),), first_at=0.0)
    task = Brief.of(ended(1, spec=TaskSpec(kind=name, deadline_s=130.0)))
    written = account_csv(account_of((0.0, 200.0), [task], {name: tally}, {name: ''}))
    cells = {cell for row in csv.reader(io.StringIO(written)) for cell in row}
    assert (name in cells) == name.startswith(('Süd', 'g1'))
    assert {x for x in cells if x.startswith(tuple('=+-@'))} <= {f'="{name}"'}
    rows = {x.cells[0]: x.cells for x in Table(written, lambda cells: 'share' in cells).rows}
    assert {rows['done'][2], rows['limit'][3], rows['robot'][1], rows['late'][3]} == {name}
