# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Doorways that SLAM has narrowed, and maps that are too large."""

import base64
import cmath
import json
import struct
import zlib

import numpy as np
import pytest
from click.testing import CliRunner
from PIL import Image

from muster.cli.main import cli
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.floor import floor_of
from muster.runtime.files.occupancy import decode_map
from muster.runtime.files.site_entries import OccupancyMap
from muster.sites import connected_places, load_site

from .sample_files import ROUTE_GRAPH

CELL_M = 0.05


def write_yaml(folder, origin=(0, 0, 0)):
    fields = {'image': 'map.png', 'resolution': CELL_M, 'origin': origin, 'negate': 0}
    (folder / 'map.yaml').write_text(
        json.dumps(fields | {'free_thresh': 0.19, 'occupied_thresh': 0.65})
    )
    return folder / 'map.yaml'


def two_rooms(folder, turn=0.0, wall_m=0.15, origin=(0, 0, 0)):
    """A ragged wall through (4, 4), at an angle, with an opening of 0.6 m there."""
    rows, columns = np.indices((160, 160))
    local = ((columns + 0.5 + 1j * (rows + 0.5)) * CELL_M - (4 + 4j)) / cmath.rect(1, turn)
    ragged = np.random.default_rng(0).uniform(0.0, 0.03, local.shape)
    is_wall = (np.abs(local.real) < wall_m / 2 + ragged) & (np.abs(local.imag) > 0.3)
    is_free = ~is_wall & (np.abs(local.real) < 3) & (np.abs(local.imag) < 2)
    Image.fromarray(np.where(is_free, 254, 0).astype(np.uint8)[::-1]).save(folder / 'map.png')
    return write_yaml(folder, origin)


def sides(world, turn=0.0):
    places = (world.places[name] for name in connected_places(world))
    return {((complex(at.x, at.y) - (4 + 4j)) / cmath.rect(1, turn)).real > 0 for at in places}


def test_the_report_says_how_to_state_the_width(tmp_path):
    file = two_rooms(tmp_path)
    site = load_site(file)
    assert len(sides(site.world)) == 1
    assert any('--doorway' in note for note in site.notes)
    result = CliRunner().invoke(cli, ('import', str(file), '--doorway', '4', '4', '0.9', '--json'))
    assert result.exit_code == 0, result.output
    assert json.loads(result.stdout)['left_out'] == []


@pytest.mark.parametrize('wall_m', [0.1, 0.5])
@pytest.mark.parametrize('turn', [0.0, 0.3, 0.8, 1.57])
def test_a_stated_doorway_joins_the_rooms_and_changes_nothing_else(tmp_path, turn, wall_m):
    file = two_rooms(tmp_path, turn, wall_m)
    world = load_site(file, doorways=[(4.1, 3.9, 0.9)]).world
    assert sides(world, turn) == {False, True}
    assert 2 * floor_of(world).room_at(Pose2D(4.0, 4.0)) == pytest.approx(0.9, abs=2 * CELL_M)
    before = np.asarray(Image.open(tmp_path / 'map.png'))[::-1] > 250
    cleared = (np.argwhere((decode_map(world.maps[0]) > 250) != before) + 0.5) * CELL_M
    assert np.hypot(*(cleared - 4).T).max() < np.hypot(0.5, wall_m / 2 + 0.1)


def test_a_doorway_is_given_in_the_map_frame(tmp_path):
    file = two_rooms(tmp_path, origin=(10, -3, np.pi / 2))
    world = load_site(file, doorways=[(6.0, 1.0, 1.0)]).world
    assert floor_of(world).room_at(Pose2D(6.0, 1.0)) == pytest.approx(0.5, abs=CELL_M)


def test_a_doorway_is_never_narrowed(tmp_path):
    file = two_rooms(tmp_path)
    assert load_site(file, doorways=[(4, 4, 0.5)]).world == load_site(file).world


def test_a_route_graph_keeps_its_lane_through_a_stated_doorway(tmp_path):
    nodes = [
        {'geometry': {'type': 'Point', 'coordinates': [x, 4]}, 'properties': {'id': number}}
        for number, x in enumerate((2, 3, 6))
    ]
    edges = [
        {'geometry': {'type': 'LineString'}, 'properties': {'startid': a, 'endid': b}}
        for a, b in ((0, 1), (1, 0), (1, 2), (2, 1))
    ]
    (graph := tmp_path / 'graph.geojson').write_text(json.dumps({'features': nodes + edges}))
    file = two_rooms(tmp_path)
    narrow = load_site(graph, map_file=file)
    assert len(narrow.world.lanes) == 1
    assert any('--doorway' in note for note in narrow.notes)
    assert len(load_site(graph, map_file=file, doorways=[(4, 4, 0.9)]).world.lanes) == 2
    with pytest.raises(ConfigurationError, match='--map'):
        load_site(ROUTE_GRAPH, doorways=[(4, 4, 0.9)])


@pytest.mark.parametrize(
    ('doorway', 'cause'),
    [
        ((4, 5.2, 0.9), 'no opening'),
        ((2.5, 4, 0.9), 'no opening'),
        ((400, -4, 0.9), 'no opening'),
        ((4, 4, 1.5), 'at most 0.6 m'),
        ((4, 4, 90), 'width of 0.5 to 4 m'),
        ((float('nan'), 4, 0.9), 'point of the map'),
    ],
)
def test_a_wrong_doorway_cuts_no_wall(tmp_path, doorway, cause):
    with pytest.raises(ConfigurationError, match=f'--doorway.*{cause}'):
        load_site(two_rooms(tmp_path), doorways=[doorway])


@pytest.mark.parametrize('side', [9_000, 14_000, 100_000])
def test_an_oversized_map_is_told_our_limit(tmp_path, side):
    def chunk(content):
        return (
            struct.pack('>I', len(content) - 4) + content + struct.pack('>I', zlib.crc32(content))
        )

    header = b'IHDR' + struct.pack('>IIBBBBB', side, side, 1, 0, 0, 0, 0)
    png = b'\x89PNG\r\n\x1a\n' + chunk(header) + chunk(b'IDAT') + chunk(b'IEND')
    (tmp_path / 'map.png').write_bytes(png)
    with pytest.raises(ConfigurationError, match=r'80,000,000.*coarser'):
        load_site(write_yaml(tmp_path))
    embedded = OccupancyMap(resolution=1, origin=(0, 0, 0), png=base64.b64encode(png).decode())
    with pytest.raises(ConfigurationError, match=r'80,000,000.*coarser'):
        decode_map(embedded)
