# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A site that is imported again does not lose the rules that people have added to it."""

import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.client.sites import SiteEdit, SiteFile, compare
from muster.runtime.files.world_file import World, read_world
from muster.sites.dropped_rules import IMPORTED
from muster.sites.writing import world_text

from .sample_files import NAV_GRAPH


def rules(a, b):
    return {
        'areas': {'spill': {'kind': 'keep_out', 'polygon': [[3, 2], [4, 2], [4, 3]]}},
        'one_way': [[a, b]],
        'speed_limits': [{'speed': 0.2, 'lanes': [[a, b]]}],
        'zones': {'aisle': {'lanes': [[a, b]]}},
        'restrictions': {'staff': {'lanes': [[a, b]], 'requires': ['arms']}},
    }


def street(first, comment=IMPORTED, **more):
    """The source has lost its `first` waypoints, so the others are numbered anew."""
    places = {f'w{n}': {'x': 4 * x, 'y': 0} for n, x in enumerate(range(first, 6))}
    lanes = [[f'w{n}', f'w{n + 1}'] for n in range(len(places) - 1)]
    world = World(name='street', bounds=(-5, -5, 25, 5), places=places, lanes=lanes, **more)
    return world_text(world, comment)


def conflicts(old, new, is_known=False):
    present = SiteFile(version=2, name='world.yaml', sha256='', text=old)
    return compare(present, SiteEdit(text=new), {}, is_known).conflicts


@pytest.mark.parametrize('field', rules('a', 'b'))
def test_an_import_that_lacks_a_rule_is_refused(field):
    old = street(0, **{field: rules('w2', 'w3')[field]})
    assert len(conflicts(old, street(1))) == 1
    assert not conflicts(old, street(1, **{field: rules('w1', 'w2')[field]}))
    assert not conflicts(old, street(0)), 'a change of its own'
    assert not conflicts(old, street(1), is_known=True), 'a rollback'
    assert not conflicts(old, street(1, comment='')), 'an edit'


def test_a_rule_may_go_with_its_lane():
    assert not conflicts(street(0, speed_limits=rules('w0', 'w1')['speed_limits']), street(1))


def test_an_import_overwrites_a_world_file_only_if_it_keeps_its_rules(tmp_path):
    command = ['import', str(NAV_GRAPH), '-o', str(path := tmp_path / 'world.yaml')]
    assert [CliRunner().invoke(cli, command).exit_code for _ in range(2)] == [0, 0]
    x, y, *_ = read_world(path).bounds
    corners = [[x, y], [x + 1, y], [x, y + 1]]
    text = f'{path.read_text()}areas: {{spill: {{kind: keep_out, polygon: {corners}}}}}\n'
    path.write_text(text)
    result = CliRunner().invoke(cli, command)
    assert result.exit_code != 0 and 'spill' in result.output
    assert path.read_text() == text
