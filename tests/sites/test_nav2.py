# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Nav2 maps and route graphs."""

from __future__ import annotations

import math
from pathlib import Path

import numpy as np
import pytest
from PIL import Image

from muster.core.types import Pose2D
from muster.runtime.files.floor import floor_of
from muster.runtime.files.occupancy import FREE, OCCUPIED, UNKNOWN, decode_map
from muster.runtime.files.site_entries import SpeedLimit
from muster.sites import connected_places, load_site

from .sample_files import MAP, ROUTE_GRAPH, SAMPLES, edited


def cells_of(path: Path) -> np.ndarray:
    return decode_map(load_site(path).world.maps[0])


def test_a_map_lies_at_its_origin_with_the_top_row_last() -> None:
    world = load_site(MAP).world
    assert world.bounds == (-1.0, 2.0, 6.0, 6.5)
    cells = decode_map(world.maps[0])
    assert (cells[7, 12], cells[1, 12], cells[1, 7]) == (UNKNOWN, FREE, OCCUPIED)
    assert floor_of(world).room_at(Pose2D(2.75, 4.25)) == pytest.approx(0.75)


def test_the_roadmap_reaches_both_rooms() -> None:
    world = load_site(MAP).world
    assert {world.places[name].x > 2.75 for name in connected_places(world)} == {False, True}


def test_the_yaw_of_the_origin_turns_the_map(tmp_path: Path) -> None:
    world = load_site(edited(MAP, tmp_path, ('0.0]', f'{math.pi / 2}]'))).world
    assert world.bounds == (-5.5, 2.0, -1.0, 9.0)
    assert floor_of(world).room_at(Pose2D(-3.25, 5.75)) == pytest.approx(0.75)


@pytest.mark.parametrize('form', ['negated', 'rgb', 'sixteen_bits', 'transparent', 'raw'])
def test_other_encodings_of_the_image_give_the_same_cells(form: str, tmp_path: Path) -> None:
    with Image.open(SAMPLES / 'rooms.pgm') as image:
        grey = np.asarray(image)
    alpha = np.where(grey == 205, 0, 255).astype(np.uint8)
    pixels, setting = {
        'negated': (255 - grey, 'negate: true'),
        'rgb': (np.dstack([grey] * 3), 'negate: 0'),
        'sixteen_bits': (grey.astype(np.uint16) * 257, 'negate: 0'),
        'transparent': (np.dstack([np.where(alpha, grey, 254), alpha]), 'mode: scale'),
        'raw': (np.select([grey == 0, grey == 254], [100, 0], 255).astype(np.uint8), 'mode: raw'),
    }[form]
    Image.fromarray(pixels).save(tmp_path / 'rooms.png')
    path = edited(MAP, tmp_path, ('rooms.pgm', 'rooms.png'), ('negate: 0', setting))
    assert (cells_of(path) == cells_of(MAP)).all()


def test_a_high_free_threshold_frees_unexplored_cells_but_no_lane_leads_there(
    tmp_path: Path,
) -> None:
    world = load_site(edited(MAP, tmp_path, ('0.196', '0.25'))).world
    assert decode_map(world.maps[0])[7, 12] == FREE
    assert world.places == load_site(MAP).world.places


def test_a_route_graph_is_directed_and_has_speed_limits() -> None:
    world = load_site(ROUTE_GRAPH).world
    assert world.pose_of('node_3') == Pose2D(4.0, 3.125)
    assert [place.kind for place in world.places.values()] == ['station', *['waypoint'] * 3]
    assert world.one_way == (('node_3', 'node_4'),)
    assert world.speed_limits == (
        SpeedLimit(speed=0.22, lanes=(('node_3', 'node_4'),)),
        SpeedLimit(speed=0.3, lanes=(('inbound', 'node_2'),), directed=True),
    )


def test_with_its_map_an_edge_through_an_obstacle_is_left_out() -> None:
    site = load_site(ROUTE_GRAPH, map_file=MAP)
    assert len(site.world.maps) == 1
    assert (len(site.world.places), len(site.world.lanes)) == (4, 3)
    assert site.left_out[0].startswith('lane node_3 - node_4: it runs through an obstacle')


def test_a_node_slightly_too_near_a_wall_is_moved(tmp_path: Path) -> None:
    site = load_site(edited(ROUTE_GRAPH, tmp_path, ('1.0, 3.125', '1.0, 2.8')), map_file=MAP)
    assert site.world.pose_of('node_4') == Pose2D(1.0, 3.0)
    assert site.notes[-1].startswith('place node_4 is moved 0.20 m')
