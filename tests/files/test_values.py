# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Values mean what was typed."""

import codecs
import math
import re
import time
from datetime import datetime, timezone

import pytest
from hypothesis import given
from hypothesis import strategies as st

from muster.core.types import ConfigurationError
from muster.dashboard.recording.floor_plan import keep_plan
from muster.runtime.files.scenario_file import Arrival
from muster.runtime.files.team_file import read_team
from muster.runtime.files.text_file import InputWarning
from muster.runtime.files.world_file import World
from muster.runtime.files.yaml_document import parse_yaml
from muster.runtime.files.yaml_values import Notes, typed


@pytest.mark.parametrize(
    ('field', 'text', 'value'),
    [
        ('priority', '050', 50),
        ('priority', '0x10', 16),
        ('priority', '"7"', 7),
        ('late_cost', '1e-3', 0.001),
        ('late_cost', '1_000', 1000),
        ('is_critical', 'yes', True),
        ('exclusive', 'Off', False),
        ('deadline_s', '5m', 300),
        ('deadline_s', '1h30m', 5400),
        ('duration_s', '1 min 30 s', 90),
        ('duration_s', '250ms', 0.25),
        ('again_after_s', '[1m, 2]', (60, 2)),
        ('capabilities', '[NO, 007, 1.50, 2027-03-01]', ('NO', '007', '1.50', '2027-03-01')),
        ('parameters', '{bin: 0042, code: "0042"}', {'bin': 42, 'code': '0042'}),
        ('parameters', '{at: 17:00, on: 2027-03-01}', {'at': '17:00', 'on': '2027-03-01'}),
        ('parameters', '{a: [1e-3, true, ~, !!str 1]}', {'a': [0.001, True, None, '1']}),
    ],
)
def test_a_field_has_the_value_that_was_typed(task, field, text, value):
    assert getattr(task(f'{field}: {text}'), field) == value


@pytest.mark.parametrize(('text', 'value'), [('NO', 'NO'), ('yes', True), ('No', False)])
def test_a_switch_of_old_yaml_among_parameters_gets_a_warning(task, text, value):
    with pytest.warns(InputWarning, match=r'parameters\.x.*line 9'):
        assert task(f'parameters: {{x: {text}}}').parameters == {'x': value}


@given(
    st.from_regex(r'[-+]?[0-9]{1,5}(\.[0-9]{0,3})?([eE][-+]?[0-9])?', fullmatch=True)
    | st.from_regex(
        r'0x[0-9a-f]{1,4}|0o[0-7]{1,3}|[0-9]{1,2}:[0-5][0-9]|[a-m]{1,5}', fullmatch=True
    )
    | st.sampled_from(['true', 'False', 'TRUE', 'tRue', 'null', '~', '.inf', '-.Inf', 'NO', 'y'])
)
def test_parameters_are_read_by_the_core_schema_of_yaml_1_2(scalar):
    text = f'parameters:\n  x: {scalar}\n'
    ours = typed(parse_yaml(text).value, Arrival, Notes())['parameters']['x']
    expected = by_the_specification(scalar)
    assert (ours, type(ours)) == (expected, type(expected))


def by_the_specification(text):
    """Section 10.3.2 of YAML 1.2.2."""
    table = {
        'null|Null|NULL|~': lambda: None,
        'true|True|TRUE|false|False|FALSE': lambda: text[0] in 'tT',
        '[-+]?[0-9]+': lambda: int(text),
        '0o[0-7]+|0x[0-9a-fA-F]+': lambda: int(text, 0),
        r'[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?': lambda: float(text),
        r'[-+]?\.(inf|Inf|INF)': lambda: float(text.replace('.', '')),
    }
    return next((value() for form, value in table.items() if re.fullmatch(form, text)), text)


@pytest.mark.parametrize(
    'text', ['1_2', '-_', '0_', '2026-12-25', '=', '.', pytest.param('9' * 5000, id='long')]
)
def test_a_parameter_that_only_resembles_a_number_stays_text(text):
    read = typed(parse_yaml(f'parameters:\n  x: {text}\n').value, Arrival, Notes())
    assert read['parameters']['x'] == text


def test_a_floor_beyond_the_limit_is_refused_and_one_of_two_kilometres_is_read():
    def floor(metres):
        return World(name='w', bounds=(5e5, 4e6, 5e5 + metres, 4e6 + 10), places={})

    assert floor(2_000).bounds[2] == 502_000
    for metres in (20_001, 1e300, math.inf, math.nan):
        with pytest.raises(ValueError, match='20 km'):
            floor(metres)


def test_numbers_are_names_of_places(read):
    stage = read(world={'c: {': '007: {', 'b, c': 'b, 007'}, scenario={'[c]': '[007]'})
    assert stage.scenario.tasks[0].stops == ('007',)
    assert list(stage.world.places) == ['a', 'b', '007']


def test_angles_take_degrees_everywhere(read):
    stage = read(
        world={'yaw: 0': 'yaw: 90deg'},
        team={'[1, 1, 0]': '[1, 1, 90°]'},
        scenario={'[c]': '[[2, 2, 90 deg]]'},
    )
    yaws = (
        stage.world.boxes[0].yaw,
        stage.team.robots[1].start[2],
        stage.scenario.tasks[0].stops[0][2],
    )
    assert yaws == (math.pi / 2,) * 3


def test_an_angle_that_can_only_be_degrees_gets_a_warning(read):
    with pytest.warns(InputWarning, match=r'boxes\[0\]\.yaw.*90deg \(line 4\)'):
        read(world={'yaw: 0': 'yaw: 90'})


def test_a_lane_through_a_shelf_gets_a_warning(read):
    with pytest.warns(InputWarning, match=r'lanes\[2\].*shelf.*\(line 12\)'):
        read(world={'': '  - [a, c]\n'})


def test_a_dock_is_a_dock_in_any_case(read):
    assert read(world={'y: 1}': 'y: 1, kind: Dock}'}).world.docks() == ('b',)


def test_moments_count_from_the_reading_and_deadlines_from_the_arrival(read):
    def moment(seconds):
        return datetime.fromtimestamp(time.time() + seconds, timezone.utc).isoformat()

    changes = {'at: 0': f'at: {moment(3600)}', '': f'    deadline_s: {moment(5400)}\n'}
    (task,) = read(scenario=changes).scenario.tasks
    assert (task.at, task.deadline_s) == pytest.approx((3600, 1800), abs=60)
    with pytest.raises(ConfigurationError, match='deadline_s'):
        read(scenario={'': '    deadline_s: 2001-01-01T00:00Z\n'})


@pytest.mark.parametrize('line_end', ['\r\n', '\r'])
@pytest.mark.parametrize('encoding', ['utf-8-sig', 'utf-16', 'utf-16-be', 'utf-16-le', 'utf-32'])
def test_files_of_other_editors_are_read(read, encoding, line_end):
    assert read(lambda text: text.replace('\n', line_end).encode(encoding)) == read()


def test_a_file_in_the_windows_code_page_is_read_with_a_warning(read):
    with pytest.warns(InputWarning, match='UTF-8'):
        assert read(lambda text: text.encode('cp1252')).scenario.title == 'Früh'


def test_a_recording_keeps_the_team_as_it_was_typed(write, tmp_path):
    changes = {'go_to: {}': 'go_to: {requires: [NO, 050], duration_s: 050}'}
    write(lambda text: codecs.BOM_UTF16_LE + text.encode('utf-16-le'), team=changes)
    (tmp_path / 'recording').mkdir()
    keep_plan(tmp_path / 'team.yaml', tmp_path / 'recording')
    (team, world), (kept, kept_world) = map(
        read_team, (tmp_path / 'team.yaml', tmp_path / 'recording/team.yaml')
    )
    assert (kept.model_copy(update={'world': team.world}), kept_world) == (team, world)
    assert (kept.skills['go_to'].requires, kept.skills['go_to'].duration_s) == (('NO', '050'), 50)
