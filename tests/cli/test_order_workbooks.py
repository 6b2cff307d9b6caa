# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Order lists in Excel workbooks, and lists that are too long."""

import re
import tracemalloc
import zipfile
from datetime import date, datetime, time, timedelta

import openpyxl
import pytest

from muster.client.orders.reading import read_orders
from muster.core.types import ConfigurationError
from muster.runtime.files.limits import MAX_BYTES, MAX_ITEMS

NOW = 1.8e9


def workbook(path, *sheets, prepare=lambda sheet: None):
    book = openpyxl.Workbook()
    for number, rows in enumerate(sheets):
        sheet = book.create_sheet() if number else book.active
        for row in rows:
            sheet.append(row)
    prepare(sheet)
    book.save(path / 'orders.xlsx')
    return path / 'orders.xlsx'


def test_a_workbook_gives_the_orders_of_its_csv(tmp_path):
    def prepare(sheet):
        sheet['A4'].number_format = '000'
        sheet.merge_cells('D4:D5')

    header = 'id,kind,place,priority,duration,deadline,needs.kg,critical,label.note'
    rows = [
        ['Orders of Monday'],
        [],
        header.split(','),
        [7, 'go_to', 101, 200, time(0, 5), date(2040, 3, 1), 1.125, True, "'a"],
        ['B', 'go_to', 'b', None, timedelta(hours=25), datetime(2040, 3, 1), None, False, 'ü'],
    ]
    path = workbook(tmp_path, [['Notes']], rows, prepare=prepare)
    (tmp_path / 'orders.csv').write_text(
        f"{header}\n007,go_to,101,200,5m,2040-03-01,1.125,yes,'a\n"
        'B,go_to,b,200,25h,2040-03-01 00:00,,no,ü\n'
    )
    orders = read_orders(path)
    expected = read_orders(tmp_path / 'orders.csv')
    assert [one.spec(NOW) for one in orders] == [one.spec(NOW) for one in expected]
    assert [(one.line, one.key) for one in orders] == [(4, '007'), (5, 'B')]


def test_a_formula_counts_by_its_saved_result(tmp_path):
    path = workbook(tmp_path, [['kind', 'priority'], ['go_to', 1], ['go_to', '=B2+1']])
    with pytest.raises(ConfigurationError, match='B3 has a formula without a saved result'):
        read_orders(path)
    saved = tmp_path / 'saved.xlsx'
    with zipfile.ZipFile(path) as old, zipfile.ZipFile(saved, 'w') as new:
        for name in old.namelist():
            new.writestr(name, re.sub(rb'</f><v ?(/>|></v>)', b'</f><v>2</v>', old.read(name)))
    assert [one.work.priority for one in read_orders(saved)] == [1, 2]


@pytest.mark.parametrize(
    ('sheets', 'words'),
    [
        ([[['kind', 'robot'], ['go_to', '#N/A']]], 'B2 shows #N/A'),
        ([[['kind'], ['go_to']]] * 2, 'all hold orders'),
        ([[['what'], ['go_to']]], 'a column `kind`'),
        ([[['kind', 'deadline'], ['go_to', 51196]]], 'line 2: deadline'),
    ],
)
def test_a_mistake_in_a_workbook_is_named(tmp_path, sheets, words):
    with pytest.raises(ConfigurationError, match=words):
        read_orders(workbook(tmp_path, *sheets))


@pytest.mark.parametrize('name', ['orders.xlsx', 'orders.xls'])
def test_another_file_is_no_workbook(tmp_path, name):
    (tmp_path / name).write_text('kind\ngo_to\n')
    with pytest.raises(ConfigurationError, match=r'save it as \.xlsx'):
        read_orders(tmp_path / name)


def test_columns_may_have_the_names_of_the_api(tmp_path):
    (tmp_path / 'a.csv').write_text(
        'kind,deadline_in_s,earliest_start_in_s,deadline_is_soft,late_cost,exclusive,is_critical\n'
        'go_to,600,5m,yes,3,no,yes\n'
    )
    spec = read_orders(tmp_path / 'a.csv')[0].spec(100.0)
    assert (spec.deadline_s, spec.earliest_start_s, spec.late_cost) == (700, 400, 3)
    assert (spec.deadline_is_soft, spec.exclusive, spec.is_critical) == (True, False, True)


@pytest.mark.parametrize(
    ('name', 'head', 'row'), [('a.csv', 'kind,place\n', 'go_to,a\n'), ('a.jsonl', '', '{"a":1}\n')]
)
def test_a_list_past_its_limit_is_refused_before_it_is_parsed(
    tmp_path, monkeypatch, name, head, row
):
    monkeypatch.setitem(MAX_ITEMS, 'tasks', 1000)
    (tmp_path / name).write_text(head + row * 400_000)
    tracemalloc.start()
    try:
        with pytest.raises(ConfigurationError, match='more than 1,000'):
            read_orders(tmp_path / name)
        peak = tracemalloc.get_traced_memory()[1]
    finally:
        tracemalloc.stop()
    assert peak < MAX_BYTES + 10_000_000, 'the buffer for the file, and its text'


@pytest.mark.parametrize('rows', [11, 100])
def test_a_workbook_past_its_limit_is_refused(tmp_path, monkeypatch, rows):
    monkeypatch.setitem(MAX_ITEMS, 'tasks', 10)
    with pytest.raises(ConfigurationError, match='more than 10 rows'):
        read_orders(workbook(tmp_path, [['kind'], *[['go_to']] * rows]))
