# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Order lists as spreadsheets and programs save them, and the export."""

import csv
import io
import time
from datetime import datetime

import pytest

from muster.client.orders.export import tasks_csv
from muster.client.orders.reading import read_orders
from muster.core.ledger.task import Task
from muster.core.types import ConfigurationError, Pose2D, Stop, TaskSpec
from muster.runtime.files.table import Table
from muster.runtime.files.text_file import InputWarning

PLAIN = 'id,kind,stops,priority,duration,label.order\n007,go_to,a > b,200,1.5,00123\n'
GERMAN = """Orders of Monday;;
;;
ID;Skill;Stops;PRIORITY;Duration;Label: Order
007;go_to;"a; b";200,00;1,5;00123
;;;
"""
PADDED = """id, kind, stop 2, stop 1, priority, duration, label.order,,
007, go_to, b, a, 200, 0:00:01.5, "00123",,
"""


@pytest.fixture
def read(tmp_path):
    def read(text, name='orders.csv', encoding='utf-8', ignored=()):
        (tmp_path / name).write_bytes(text.encode(encoding))
        return read_orders(tmp_path / name, ignored)

    return read


@pytest.mark.parametrize(
    ('text', 'encoding'),
    [
        (PLAIN, 'utf-8-sig'),
        (PLAIN.replace(',', '\t').replace('\n', '\r\n'), 'utf-16'),
        (GERMAN, 'cp1252'),
        (
            'sep=|\nid|kind|to|from|priority|duration|label.order\n007|go_to|b|a|200|1,5s|00123',
            'utf-8',
        ),
        (PADDED, 'utf-8'),
    ],
)
def test_all_dialects_give_the_same_task(read, text, encoding):
    (order,) = read(text, encoding=encoding)
    assert order.key == '007'
    assert order.spec(0.0) == TaskSpec(
        kind='go_to',
        stops=(Stop('a'), Stop('b')),
        priority=200,
        duration_s=1.5,
        labels={'id': '007', 'order': '00123'},
        requester='muster submit-all',
    )


@pytest.mark.parametrize(
    ('text', 'stops'),
    [
        ('kind;x;y;yaw\ngo_to;1,5;-2,25;0\n', [Stop(pose=Pose2D(1.5, -2.25))]),
        ('kind,stops\ngo_to,"1.5, -2 a"\n', [Stop(pose=Pose2D(1.5, -2.0)), Stop('a')]),
        ('kind,stops\ngo_to,"dock_1, dock_2"\n', [Stop('dock_1'), Stop('dock_2')]),
        ('kind,stops\ngo_to,"a1, 2b"\n', [Stop('a1'), Stop('2b')]),
        ('kind,place\ngo_to,Ward 3\n', [Stop('Ward 3')]),
        ('kind,stops\ngo_to,"\'-1.0,2.0@L2"\n', [Stop(pose=Pose2D(-1.0, 2.0, 0.0, 'L2'))]),
    ],
)
def test_stops(read, text, stops):
    assert list(read(text)[0].spec(0.0).stops) == stops


@pytest.mark.parametrize(
    ('cell', 'other', 'number'),
    [('1.234,5', '', 1234.5), ('1,234.5', '', 1234.5), ('1 234', '', 1234.0), ('0,125', '', 0.125),
     ('1.500', '2,5', 1500.0), ('1,500', '2,5', 1.5), ('1.500', '2.5', 1.5)],
)  # fmt: skip
def test_numbers(cell, other, number):
    assert Table(f'a;b\n{cell};{other}\n', lambda cells: 'a' in cells).number(cell) == number


@pytest.mark.parametrize(
    ('cell', 'other'),
    [('01.02.2040 17:00', ''), ('2040-02-01 17:00', ''), ('2/1/2040 5:00 PM', '2/13/2040'),
     ('01/02/40 17:00:00', '13/02/40')],
)  # fmt: skip
def test_a_deadline_is_a_local_moment_whatever_the_teams_clock_shows(read, cell, other):
    spec = read(f'kind,deadline\ngo_to,{cell}\ngo_to,{other}\n')[0].spec(100.0)
    left_s = datetime(2040, 2, 1, 17).timestamp() - time.time()
    assert spec.deadline_s == pytest.approx(100.0 + left_s, abs=30.0)


@pytest.mark.parametrize(
    ('text', 'parts'),
    [
        ('', ['kind']),
        ('kind,stops\n', ['no orders']),
        ('kind,priorty\ngo_to,1\n', ['line 1', 'priority']),
        ('kind,duration (min)\ngo_to,1\n', ['line 1', 'duration']),
        ('kind,skill\ngo_to,go_to\n', ['line 1', 'twice']),
        ('kind,priority\ngo_to,high\ngo_to,1\ngo_to,300\n', ['line 2', 'line 4']),
        ('kind,priority\ngo_to,1.5\n', ['line 2', 'priority']),
        ('kind,stops\ngo_to,1.5,2\n', ['line 2', 'quotes']),
        ('kind,stops\ngo_to,"a\ngo_to,b\n', ['line 2', 'quotes']),
        ('kind;stops\ngo_to;1,5,2\n', ['line 2', 'x and y']),
        ('kind;duration\ngo_to;1.500\n', ['line 2', 'thousands']),
        ('kind,x\ngo_to,1\n', ['line 2', 'y']),
        ('kind,deadline\ngo_to,01/02/2040\n', ['line 2', 'month']),
        ('kind,deadline\ngo_to,17:00\n', ['line 2', 'date']),
        ('kind,deadline\ngo_to,51196.7\n', ['line 2', 'date']),
        ('kind,stops\n,a\n', ['line 2', 'kind']),
        ('id,kind\n1,go_to\n1,go_to\n', ['line 3', 'line 2']),
        ('id,kind,after\n1,go_to,2\n2,go_to,\n', ['line 2', 'earlier row']),
    ],
)
def test_every_mistake_is_named_with_its_line(read, text, parts):
    with pytest.raises(ConfigurationError) as error:
        read(text)
    assert all(part in str(error.value) for part in parts), error.value


def test_other_columns_become_labels_unless_they_are_ignored(read):
    with pytest.warns(InputWarning, match='Customer'):
        (order,) = read('kind,Customer,Notes\ngo_to,=1+1,long\n', ignored=['notes'])
    assert order.spec(0.0).labels == {'customer': '=1+1'}


def test_parameters_keep_their_text(read):
    (order,) = read('kind;parameter.a;parameter.b;parameters\nk;007;1,5;"{""c"": ""12""}"\n')
    assert order.work.parameters == {'a': '007', 'b': 1.5, 'c': '12'}


@pytest.mark.parametrize('cell', ['1,250.25', '1.250,25', '1\u00a0250,25', "1'250.25"])
def test_a_parameter_among_numbers_may_have_separators_of_thousands(read, cell):
    orders = read(f'kind;parameter.litres\nwater;2\nwater;{cell}\n')
    assert [one.work.parameters for one in orders] == [{'litres': 2}, {'litres': 1250.25}]


@pytest.mark.parametrize(('other', 'cell'), [('2', 'n/a'), ('2', 'about 3'), ('', '3,100.5')])
def test_a_parameter_that_may_be_meant_as_a_number_is_text_only_with_a_warning(read, other, cell):
    with pytest.warns(InputWarning, match='line 3: parameter.litres'):
        orders = read(f'kind;parameter.litres\nwater;{other}\nwater;{cell}\n')
    assert orders[1].work.parameters == {'litres': cell}


def test_codes_may_stand_among_numbers(read):
    orders = read('kind;parameter.bin\nk;12\nk;007\nk;A-12\n')
    assert [one.work.parameters['bin'] for one in orders] == [12, '007', 'A-12']


def test_a_unit_may_follow_a_no_break_space(read):
    (order,) = read('kind;deadline;duration\nk;20\u00a0min;5\u202fs\n')
    assert (order.spec(0.0).deadline_s, order.spec(0.0).duration_s) == (1200, 5)


def test_a_row_without_a_skill_is_refused(read):
    with pytest.raises(ConfigurationError, match=r'line 3: kind'):
        read('id;kind;priority\nA;k;200\nB;;400\n')


def test_rows_without_an_id_keep_their_keys_when_the_file_is_sorted_or_saved_anew(read):
    first = read('kind,stops,duration\ngo_to,a,1.5\ngo_to,b,\ngo_to,a,1.5\n')
    again = read('Duration;Kind;Stops\n;go_to;c\n;GO_TO;b\n1,5;go_to;a\n1,50;go_to;a\n')
    assert len({one.key for one in first}) == 3
    assert {one.key for one in first} == {one.key for one in again[1:]}


def test_json_lines_hold_tasks_and_missions(read):
    text = '\ufeff{"id": 1, "kind": "go_to", "stops": ["a"], "deadline_in_s": 5}\r\n\r\n'
    text += '{"steps": [{"kind": "confirm"}], "predecessors": ["1"]}\r\n'
    task, mission = read(text, 'orders.jsonl')
    assert (task.key, task.spec(10.0).deadline_s) == ('1', 15.0)
    assert (mission.line, mission.spec(0.0).kind) == (3, 'mission')


def test_wrong_json_lines_are_all_named(read):
    text = (
        '{"kind": "a"\n[1]\n{"kind": "a", "kind": "b"}\n{"kind": "a", "priorty": 1}\n{"kind": "a"}'
    )
    with pytest.raises(ConfigurationError) as error:
        read(text, 'orders.jsonl')
    assert [f'line {n}:' in str(error.value) for n in range(1, 6)] == [True] * 4 + [False]


@pytest.mark.parametrize('text', ['=1+1', '+49 30', '-x', '@SUM(A1)', "'=1", ' =1', 'Größe, "a"'])
def test_exported_text_is_no_formula_and_reads_back_as_it_was(text):
    spec = TaskSpec(kind='go_to', stops=(Stop(pose=Pose2D(-1.0, 2.0)),), labels={'note': text})
    written = tasks_csv([Task(id='task_0001', request_id='q', spec=spec, detail=text)])
    _, row = csv.reader(io.StringIO(written))
    assert not any(cell.lstrip().startswith(tuple('=+-@')) for cell in row)
    assert Table(written, lambda cells: 'kind' in cells).rows[0].cells[-1] == text


@pytest.mark.parametrize(('opening', 'closing'), [('```csv', '```'), ('~~~', '~~~')])
def test_the_fences_of_markdown_are_no_rows(read, opening, closing):
    assert read(f'{opening}\n{PLAIN}{closing}\n') == read(f'\n{PLAIN}')


def full_width(text):
    return ''.join(chr(ord(one) + 0xFEE0) for one in text)


@pytest.mark.parametrize(
    ('column', 'cell'),
    [
        ('priority', '200'),
        ('duration', '1,500'),
        ('duration', '0:05:00'),
        ('deadline', '90'),
        ('parameter.count', '12'),
        ('parameter.height', '-1.5'),
    ],
)
def test_full_width_digits_are_read_as_plain_ones(read, column, cell):
    def spec(value):
        return read(f'id,kind,stops,{column}\n1,go_to,a,"{value}"\n')[0].spec(0.0)

    digits_only = ''.join(full_width(one) if one.isdigit() else one for one in cell)
    assert spec(full_width(cell)) == spec(digits_only) == spec(cell)


def test_full_width_digits_in_text_stay_as_they_are(read):
    code = full_width('007')
    (order,) = read(f'id,kind,stops,parameter.code\n{code},go_to,a,{code}\n')
    assert order.key == order.work.parameters['code'] == code


@pytest.mark.parametrize('date', ['4 Mar 2027', '04-MAR-2027', 'March 4, 2027', 'Mar. 4 2027'])
def test_a_month_may_have_its_english_name(read, date):
    named, plain = (
        read(f'kind,stops,deadline\ngo_to,a,"{one} 15:30"\n')[0] for one in (date, '2027-03-04')
    )
    assert named.times == plain.times != {}
