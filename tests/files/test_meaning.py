# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Values keep their types at any depth, and nothing is switched off in silence."""

import json
import subprocess
import sys

import pytest

from muster.client.models import MissionModel
from muster.client.orders.reading import read_orders
from muster.core.types import ConfigurationError
from muster.runtime.files.text_file import InputWarning
from muster.runtime.files.yaml_file import Strict, read_yaml

FOLLOW_UPS = """\
steps:
  - kind: follow_up
    task:
      priority: 200
      exclusive: false
      steps:
        - {kind: inspect, stops: [{x: 1, y: 2.5}], timeout_s: 2m, optional: true}
        - {kind: inspect, restart_from: 2E+00, parameters: {limit: 8, deep: [{on_hold: false}]}}
"""


def read_text(folder, text, model):
    (folder / 'file.yaml').write_text(text)
    return read_yaml(folder / 'file.yaml', model)


def test_follow_ups_keep_their_types_at_any_depth(tmp_path):
    outer = read_text(tmp_path, FOLLOW_UPS, MissionModel).steps[0].task
    assert (outer.priority, outer.exclusive) == (200, False)
    look, again = outer.steps
    assert (look.stops[0].y, look.timeout_s, look.optional) == (2.5, 120, True)
    assert again.restart_from == 2
    assert json.dumps(again.parameters) == '{"limit": 8, "deep": [{"on_hold": false}]}'


@pytest.mark.slow
def test_they_do_so_in_the_first_file_that_a_process_reads(tmp_path):
    """Only then has pydantic not resolved the models' references to each other."""
    (tmp_path / 'file.yaml').write_text(FOLLOW_UPS)
    code = (
        'from pathlib import Path; from muster.client.models import MissionModel as M\n'
        'from muster.runtime.files.yaml_file import read_yaml\n'
        "assert read_yaml(Path('file.yaml'), M).steps[0].task.priority == 200"
    )
    subprocess.run([sys.executable, '-c', code], cwd=tmp_path, check=True)


def test_a_misspelt_key_of_a_follow_up_is_the_only_mistake(tmp_path):
    with pytest.raises(ConfigurationError) as raised:
        read_text(tmp_path, FOLLOW_UPS.replace('exclusive', 'exclusiv'), MissionModel)
    assert ['exclusiv' in line for line in str(raised.value).splitlines()] == [True]


def test_every_member_of_a_union_keeps_its_type(tmp_path):
    class Choices(Strict):
        limit: float | dict[str, float]
        options: dict[str, bool | int | float | str]

    read = read_text(
        tmp_path, 'limit: {a: 0x10}\noptions: {a: 4, b: 0.5, c: off, d: "4", e: CPU}', Choices
    )
    assert read.limit == {'a': 16.0}
    assert json.dumps(list(read.options.values())) == '[4, 0.5, false, "4", "CPU"]'


BARE_KEYS = [
    ({'': 'people:\n  # separation_m: 1.0\n'}, r'people: .*\{\}.*line 1\d'),
    ({'': 'vda5050:\n'}, 'vda5050: '),
    ({'name: g1_2': 'name: g1_2, max_speed: '}, r'robots\[1\].max_speed: '),
    ({'go_to: {}': 'go_to: {ros}'}, r'skills.go_to.ros: '),
]


@pytest.mark.parametrize(('change', 'named'), BARE_KEYS)
def test_a_key_without_a_value_is_refused_in_a_team_file(read, change, named):
    with pytest.raises(ConfigurationError, match=named):
        read(team=change)


def test_a_key_without_a_value_warns_in_any_other_file(read):
    door = 'doors: [{name: gate, lane: [a, b], has_controller: }]\n'
    with pytest.warns(InputWarning, match=r'world.yaml: doors\[0\].has_controller'):
        read(world={'': door})


@pytest.mark.parametrize('null', ['null', '~'])
def test_a_stated_null_is_meant(read, null):
    assert read(team={'': f'people: {null}\n'}).team.people is None


def orders(folder, text):
    (folder / 'orders.csv').write_text(text, encoding='utf-8')
    return read_orders(folder / 'orders.csv')


@pytest.mark.parametrize(
    ('cell', 'value'),
    [('2.5E+00', 2.5), ('2,5E-01', 0.25), ('-1.00E+02', -100), ('1e-07', 1e-7), ('12E3', '12E3')],
)
def test_a_parameter_in_a_spreadsheets_scientific_format_is_a_number(tmp_path, cell, value):
    (order,) = orders(tmp_path, f'kind;place;parameter.limit\ninspect;a;{cell}\n')
    assert repr(order.work.parameters['limit']) == repr(value)


def test_such_a_row_is_known_by_its_id_of_release_0_7_and_a_load_keeps_its_name(tmp_path):
    text = 'kind,place,priority,parameter.limit,parameter.parcel\ngo_to,a,2.0E+02,2.5E+00,4E+03\n'
    (order,) = orders(tmp_path, text)
    assert (order.work.priority, order.work.parameters) == (200, {'limit': 2.5, 'parcel': '4E+03'})
    assert [one.key for one in order.earlier_forms] == ['42b1efeca0cd4c83b1be.1']


@pytest.mark.parametrize('error', ['#DIV/0!', '#N/A', '#WERT!', '#¿NOMBRE?', 'Err:502', '#####'])
@pytest.mark.parametrize('column', ['parameter.limit', 'priority', 'robot', 'stops', 'deadline'])
def test_a_spreadsheets_error_is_named(tmp_path, column, error):
    with pytest.raises(ConfigurationError) as raised:
        orders(tmp_path, f'kind,{column}\ninspect,{error}\n')
    assert f"line 2: {column}: is '{error}'" in str(raised.value)
    assert 'formula' in str(raised.value)


def test_a_row_that_is_only_an_error_is_no_comment(tmp_path):
    assert len(orders(tmp_path, 'kind,place\n######\n# later\ngo_to,a\n')) == 1
    with pytest.raises(ConfigurationError, match=r'line 3.*#REF!'):
        orders(tmp_path, 'kind,place\ngo_to,a\n#REF!,\n')


def test_an_error_in_a_label_warns_and_other_text_stays_text(tmp_path):
    with pytest.warns(InputWarning, match='line 2: label.note: #N/A'):
        (order,) = orders(tmp_path, 'kind,place,label.note,parameter.say\ngo_to,a,#N/A,#HELP!\n')
    assert (order.work.labels, order.work.parameters) == ({'note': '#N/A'}, {'say': '#HELP!'})
