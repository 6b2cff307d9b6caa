# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An order list means what its author saw in the spreadsheet."""

import json
import math
import time
from datetime import datetime, timezone

import openpyxl
import pytest

from muster.client.orders.reading import read_orders
from muster.client.orders.sending import Sender
from muster.core.types import ConfigurationError, Stop, Submit, TaskSpec
from muster.runtime.files.share import find_config
from muster.runtime.files.text_file import InputWarning
from muster.testing import VirtualTeam


@pytest.fixture
def read(tmp_path):
    def read(text):
        (tmp_path / 'orders.csv').write_text(text)
        return read_orders(tmp_path / 'orders.csv')

    return read


def parameters(order):
    return json.loads(order.spec(0.0).parameters)


@pytest.mark.parametrize('name', ['parcel', 'tote_id', 'name'])
@pytest.mark.parametrize('text', ['1.10', '17', '2E+3', 'true', '007'])
def test_names_are_text(read, name, text):
    (order,) = read(f'kind,parameter.{name}\nk,{text}\n')
    assert parameters(order) == {name: text}


def test_a_protected_cell_is_text(read):
    (order,) = read('id,kind,parameter.code,label.a\n="00123",k,"=""45""",="x ""y"""\n')
    assert (order.key, parameters(order)) == ('00123', {'code': '45'})
    assert order.spec(0.0).labels['a'] == 'x "y"'


@pytest.mark.parametrize(
    'column', ['id', 'parameter.code', 'parameter.parcel', 'label.a', 'place']
)
@pytest.mark.parametrize('text', ['2.02701E+11', '4,00638E+12', '1E+12'])
def test_a_number_without_its_last_digits_is_refused(read, column, text):
    with pytest.raises(ConfigurationError, match='line 2'):
        read(f'kind;{column}\nk;{text}\n')


def test_a_number_with_all_its_digits_is_read(read):
    (order,) = read('kind,parameter.a,parameter.b\nk,4.006381333931E+12,2.5E+03\n')
    assert parameters(order) == {'a': 4006381333931, 'b': 2500}


@pytest.mark.parametrize('total', ['Total;;;;;3', ';Summe:;;;;3', '合计;;;;;3'])
def test_a_row_of_units_applies_and_a_total_is_no_order(read, total):
    (order,) = read(f'id;kind;x;y;yaw;duration\n;;[mm];cm;°;(min)\n1;k;1500;20;90;1,5\n{total}\n')
    spec = order.spec(0.0)
    at = spec.stops[0].pose
    assert (at.x, at.y, at.yaw, spec.duration_s) == pytest.approx((1.5, 0.2, math.pi / 2, 90))


def test_a_row_of_dashes_states_no_unit(read):
    assert read('kind,duration\n-,-\nk,5\n')[0].spec(0.0).duration_s == 5


def test_an_unknown_unit_is_refused(read):
    with pytest.raises(ConfigurationError, match='ft'):
        read('kind,x,y\n,[ft],[ft]\nk,1,2\n')


def test_rows_that_a_filter_hides_are_not_read(tmp_path):
    book = openpyxl.Workbook()
    for row in (['id', 'kind'], ['done', 'k'], ['open', 'k'], ['broken', '=1/0'], ['new', 'k']):
        book.active.append(row)
    book.active.row_dimensions[2].hidden = book.active.row_dimensions[4].hidden = True
    book.save(tmp_path / 'orders.xlsx')
    with pytest.warns(InputWarning):
        assert [one.key for one in read_orders(tmp_path / 'orders.xlsx')] == ['open', 'new']


def test_an_hour_that_the_clocks_skip_is_not_read_as_an_earlier_one(read, monkeypatch):
    with monkeypatch.context() as patch:
        patch.setenv('TZ', 'Europe/Berlin')
        time.tzset()
        (order,) = read('kind;not_before\nk;28.03.2027 02:30\n')
    time.tzset()
    assert order.times['earliest_start_s'] == datetime(2027, 3, 28, 1, 30, tzinfo=timezone.utc)


@pytest.mark.parametrize(
    ('text', 'moment'),
    [
        ('4-Mar-37', '23:59:59'),
        ('04-Mar-37 17:30', '17:30:00'),
        ('4.3.2037 17.00', '17:00:00'),
        ('2037年3月4日', '23:59:59'),
        ('2037年3月4日 17時30分', '17:30:00'),
        ('2037년 3월 4일', '23:59:59'),
        ('2037. 3. 4.', '23:59:59'),
        ('4. März 2037, 17:30', '17:30:00'),
        ('4 mars 2037 17h30', '17:30:00'),
        ('Wednesday, March 4, 2037 5:00 PM', '17:00:00'),
        ('March 4th, 2037 00:00', '00:00:00'),
    ],
)
def test_a_date_with_one_meaning_is_read_in_any_spelling(read, text, moment):
    (order,) = read(f'kind;deadline\nk;{text}\n')
    assert order.times['deadline_s'] == datetime.fromisoformat(f'2037-03-04 {moment}').astimezone()


@pytest.mark.parametrize(
    'text',
    [
        *(
            '04/03/2037 17.00',
            'Wed 04/03/2037',
            'March 2037',
            '4 March',
            '4 March 21.30',
            'Mar-37',
        ),
        *('4 March 2037 17:00 CST', '31 February 2037', 'tomorrow 2037', '2037-13-04 17.00'),
    ],
)
def test_a_date_with_several_meanings_or_none_is_refused(read, text):
    with pytest.raises(ConfigurationError, match='line 2'):
        read(f'kind;deadline\nk;{text}\n')


def test_a_file_may_name_its_neighbour_with_backslashes(tmp_path):
    (tmp_path / 'maps').mkdir()
    (tmp_path / 'maps' / 'hall.yaml').touch()
    assert find_config('.\\maps\\hall.yaml', 'worlds', tmp_path) == tmp_path / 'maps' / 'hall.yaml'


SENT_BY_0_7 = {
    '7ba4f09a2d2ff179d037.1': '{"parcel": 7, "weight": 2.0}',
    'cb9e19ab044c0726534b.1': '{"parcel": "A1", "weight": 12.0}',
    '3f85161efb8b083d014a.1': '{"parcel": 8, "weight": 2.5}',
    '0a2a864d44ef3d544565.1': '{"parcel": 9, "weight": 3}',
}
"""The keys and parameters that release 0.7.0 has given the rows of `FIRST`."""
FIRST = '2.00,7', '12.0,A1', '2.5E+00,8', '3,9'
RESAVED = '2,7', '12,A1', '2.5E+00,8', '3,9'


@pytest.mark.parametrize('is_by_0_7', [False, True])
def test_a_list_that_was_saved_again_sends_only_its_new_rows(read, is_by_0_7):
    def send(rows):
        lines = ''.join(f'inspect,shelf_a_north,{row}\n' for row in rows)
        orders = read(f'kind,place,parameter.weight,parameter.parcel\n{lines}')
        sender = Sender(team.client, orders, 'order')
        sender.check(lambda: None)
        assert not sender.outcome.refused
        sender.send(lambda: None)

    with VirtualTeam('warehouse') as team:
        team.client.pause()
        stops, by = (Stop('shelf_a_north'),), 'muster submit-all'
        for key, text in SENT_BY_0_7.items() if is_by_0_7 else ():
            spec = TaskSpec(kind='inspect', stops=stops, parameters=text, requester=by)
            team.client.request_all([Submit(f'order:{key}', spec)], lambda _: None, 10)
        send(FIRST)
        assert len(team.client.tasks()) == 4
        send([*RESAVED, '3.5,10'])
        assert len(team.client.tasks()) == 5
