# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster import`: complete output or none, and errors that name the element."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result
from hypothesis import example, given, settings
from hypothesis import strategies as st
from PIL import Image

from muster.cli.main import cli
from muster.runtime.files.world_file import Place, World, read_world
from muster.sites import load_site
from muster.sites.world_checks import check_world
from muster.sites.writing import world_text

from .sample_files import (
    BUILDING,
    EVERY_FORMAT,
    LIF,
    MAP,
    NAV_GRAPH,
    PLANT_MODEL,
    ROUTE_GRAPH,
    edited,
)


def run(*words: object) -> Result:
    return CliRunner().invoke(cli, ['import', *map(str, words)])


@pytest.mark.parametrize('sample', EVERY_FORMAT, ids=lambda path: path.name)
def test_the_written_world_is_the_imported_one_and_has_no_findings(
    sample: Path, tmp_path: Path
) -> None:
    result = run(sample, '-o', tmp_path / 'world.yaml', '--json')
    assert result.exit_code == 0, result.output
    site = load_site(sample)
    assert json.loads(result.output)['found'] == site.found
    assert load_site(tmp_path / 'world.yaml').world == site.world
    assert check_world(site.world) == []


@pytest.mark.parametrize('encoding', ['utf-8-sig', 'utf-16'])
@pytest.mark.parametrize('sample', [BUILDING, LIF, PLANT_MODEL], ids=lambda path: path.name)
def test_the_format_is_detected_whatever_the_name_and_encoding(
    sample: Path, encoding: str, tmp_path: Path
) -> None:
    (tmp_path / 'site.txt').write_text(sample.read_text(), encoding=encoding, newline='\r\n')
    assert load_site(tmp_path / 'site.txt').world == load_site(sample).world


def test_names_stay_text_in_the_report_and_the_picture(tmp_path: Path) -> None:
    path = edited(BUILDING, tmp_path, ('ward', r"'$\oops$ 病房'"), ('mop_a', "'[/red]'"))
    result = run(path, '--picture', tmp_path / 'site.png')
    assert result.exit_code == 0, result.output
    assert 'levels: 2, places: 9' in result.output
    assert '[/red], mop_b of ground: on no imported lane' in result.output
    with Image.open(tmp_path / 'site.png') as picture:
        assert picture.format == 'PNG'


@pytest.mark.parametrize(
    ('sample', 'old', 'new', 'message'),
    [
        (BUILDING, '[6, 7,', '[6, 70,', 'levels.ground.lanes[0][1]: names vertex 70'),
        (BUILDING, '[20, 50,', '[.nan, 50,', "levels.ground.vertices[6][0]: is '.nan'"),
        (BUILDING, 'measurements', 'notes', 'the size of a pixel is unknown'),
        (BUILDING, '  upper:', '  ground:', 'levels.ground: is given twice, in lines 5 and 42'),
        (BUILDING, 'upper: [west', 'roof: [west', 'level_doors.roof: there is no such level'),
        (BUILDING, '  upper:', '\tupper:', 'replace tabs by spaces'),
        (NAV_GRAPH, '[1, 0,', '[-1, 0,', 'levels.L2.lanes[1][0]: names vertex -1'),
        (MAP, 'rooms.pgm', 'gone.pgm', 'gone.pgm does not exist'),
        (MAP, 'rooms.pgm', 'rooms.yaml', 'cannot be read as a PGM or PNG image'),
        (MAP, '0.5', '0,5', "resolution: is '0,5', but must be a number"),
        (MAP, 'negate: 0', 'negate: 1', 'no free area in which a robot can walk'),
        (ROUTE_GRAPH, '"endid": 2', '"endid": 9', 'features[4].properties.endid: is 9'),
        (ROUTE_GRAPH, '"id": 2}', '"id": 1}', 'features[1].properties.id: is 1, like'),
        (ROUTE_GRAPH, '"id": 2}', '"id": 2, "frame": "odom"}', 'different frames (map, odom)'),
        (LIF, '"endNodeId": "B"', '"endNodeId": "Z"', "layouts[0].edges[0].endNodeId: is 'Z'"),
        (LIF, '[0, 0, 0, 1,', '[0, 1,', 'knotVector: must have 6 rising values'),
        (LIF, '"layouts": [', '"layouts": [,', 'line 1, column'),
        (PLANT_MODEL, 'Point="P2"', 'Point="P9"', "path '12', destinationPoint: is 'P9'"),
        (PLANT_MODEL, '<model', '<!DOCTYPE m [<!ENTITY a "b">]><model', 'declares XML entities'),
        (PLANT_MODEL, '</model>', '', 'is not valid XML'),
    ],
)
def test_a_bad_file_is_explained_and_leaves_the_output_alone(
    sample: Path, old: str, new: str, message: str, tmp_path: Path
) -> None:
    output = tmp_path / 'world.yaml'
    output.write_text('before')
    result = run(edited(sample, tmp_path, (old, new)), '-o', output)
    assert result.exit_code == 2
    assert message in result.output
    assert output.read_text() == 'before'


def test_no_world_is_written_if_the_picture_cannot_be(tmp_path: Path) -> None:
    (tmp_path / 'file').touch()
    result = run(MAP, '-o', tmp_path / 'world.yaml', '--picture', tmp_path / 'file' / 'a.png')
    assert result.exit_code == 2
    assert [path.name for path in tmp_path.iterdir()] == ['file']


@pytest.mark.parametrize('name', ['rooms.yaml', 'rooms.pgm'])
def test_the_source_is_not_overwritten(name: str, tmp_path: Path) -> None:
    result = run(edited(MAP, tmp_path), '-o', tmp_path / name)
    assert result.exit_code == 2
    assert 'would overwrite' in result.output


def test_an_option_of_another_format_is_refused() -> None:
    assert '--graph does not apply' in run(MAP, '--graph', '0').output


@settings(max_examples=40, deadline=None)
@given(name=st.text(), x=st.floats(allow_nan=False))
@example(name='no', x=1e-07)
@example(name='1e3', x=1e22)
@example(name='a: b #c\n\x85', x=0.1 + 0.2)
@example(name='long ' * 300, x=0.0)
def test_every_name_and_digit_is_read_back(
    name: str, x: float, tmp_path_factory: pytest.TempPathFactory
) -> None:
    places = {name: Place(x=x, y=0, kind=name)}
    world = World(name=name, bounds=(0, 0, 1, 1), places=places, lanes=((name, name),))
    path = tmp_path_factory.getbasetemp() / 'round_trip.yaml'
    path.write_text(world_text(world, comment=name), encoding='utf-8')
    assert read_world(path) == world
