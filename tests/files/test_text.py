# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Names and figures come out as they went in: in files, options, tables and charts."""

import io
import math
import time
import xml.etree.ElementTree as Xml
from datetime import datetime, timezone

import click
import pytest
from click.testing import CliRunner
from hypothesis import given
from hypothesis import strategies as st
from rich.table import Table
from rich.text import Text

from muster.cli.arguments.quantities import Duration, Moment
from muster.cli.arguments.stops import PLACE_PREFIX, StopType
from muster.cli.main import cli
from muster.core.types import Pose2D, Stop
from muster.dashboard.console import PlainConsole
from muster.dashboard.paths import draw_paths
from muster.invariants.record import Record
from muster.runtime.files.world_file import Place, World

ODD = ['bay [north]', '[/x]', '$x^$', ':smile:', 'Hall 2, bay 3', '101, left', '仓库']


@given(st.text(min_size=1))
def test_any_place_can_be_named_on_the_command_line(name):
    assert StopType().convert(PLACE_PREFIX + name, None, None) == Stop(place=name)


@pytest.mark.parametrize('name', ODD)
def test_a_name_needs_no_prefix_unless_it_looks_like_coordinates(name):
    assert StopType().convert(name, None, None) == Stop(place=name)


def test_options_take_what_files_take():
    assert StopType().convert('-1,2,90deg@L2', None, None).pose == Pose2D(-1, 2, math.pi / 2, 'L2')
    assert Duration(min=0).convert('1h30m', None, None) == 5400
    soon = datetime.fromtimestamp(time.time() + 600, timezone.utc).strftime('%Y-%m-%dT%H:%M:%SZ')
    assert Moment().convert(soon, None, None) == pytest.approx(600, abs=60)
    for wrong in ('17:00', 'nan', '2001-01-01T00:00', '1,5'):
        with pytest.raises(click.BadParameter):
            Moment().convert(wrong, None, None)


@pytest.mark.parametrize('wrap', [str, Text])
def test_tables_show_text_as_it_is_and_escapes_as_symbols(wrap):
    table = Table('place', title='Shift [/x]', min_width=40)
    for name in (*ODD, 'a\x1b[2Jb\x9bc'):
        table.add_row(wrap(name))
    out = io.StringIO()
    PlainConsole(out, width=80).print(table)
    for name in (*ODD, 'Shift [/x]', 'a␛[2Jb\ufffdc'):
        assert name in out.getvalue()


def test_an_error_message_passes_no_escape_to_the_terminal(write):
    path = write(scenario={'': '    "\\e[2J": 1\n'})
    result = CliRunner().invoke(cli, ['rehearse', str(path)], color=True)
    assert result.exit_code == 2
    assert '␛[2J' in result.output


def test_a_warning_is_printed_once_and_the_command_goes_on(write, tmp_path):
    write(world={'yaw: 0': 'yaw: 90'})
    arguments = ['sim', 'gazebo', str(tmp_path / 'team.yaml'), '-o', str(tmp_path / 'out')]
    result = CliRunner().invoke(cli, arguments)
    assert (result.exit_code, result.stderr.count('90deg')) == (0, 1)


def test_charts_take_any_name(tmp_path):
    places = {name: Place(x=n, y=1, kind='station') for n, name in enumerate(ODD)}
    world = World(name='$x^$', bounds=(-1, 0, 9, 2), places=places)
    draw_paths([Record(at=0, steady=0, kind='run_started')], (), world, tmp_path / 'paths.png')
    assert (tmp_path / 'paths.png').read_bytes().startswith(b'\x89PNG')


def test_an_exported_world_keeps_its_digits(write, tmp_path):
    write(world={'[5, 3]': '[1012.45, 3.125]', '10, 6]': '2000, 6]'})
    arguments = ['sim', 'gazebo', str(tmp_path / 'team.yaml'), '-o', str(tmp_path / 'out')]
    assert CliRunner().invoke(cli, arguments).exit_code == 0
    pose = Xml.parse(next(tmp_path.glob('out/*.sdf'))).find('.//model[@name="shelf"]/pose')
    assert pose.text.split()[:2] == ['1012.45', '3.125']
