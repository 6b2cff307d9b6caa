# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Open-RMF building maps and navigation graphs."""

from __future__ import annotations

from pathlib import Path

import pytest
import yaml

from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.floor import floor_of
from muster.runtime.files.site_entries import SpeedLimit
from muster.sites import connected_places, load_site

from .sample_files import BUILDING, NAV_GRAPH, edited


def test_pixels_become_metres_and_vertices_keep_their_names() -> None:
    world = load_site(BUILDING).world
    assert world.pose_of('charger') == Pose2D(2.0, -5.0, 0.0, 'ground')
    kinds = {name: world.places[name].kind for name in ('charger', 'rest', '007', 'ground_7')}
    assert list(kinds.values()) == ['dock', 'parking', 'station', 'waypoint']


def test_fiducials_align_a_level_of_another_scale_and_origin() -> None:
    world = load_site(BUILDING).world
    assert world.pose_of('ward') == Pose2D(5.0, -5.0, 0.0, 'upper')
    assert world.levels['upper'].elevation == 3.5


def test_fiducials_align_a_level_that_is_drawn_upside_down(tmp_path: Path) -> None:
    swapped = (('100, 40, north_west', '500, 240, north_west'), ('500, 240, so', '100, 40, so'))
    cabin, lobby = ('460, 140', '140, 140'), ('360, 140', '240, 140')
    path = edited(BUILDING, tmp_path, *swapped, cabin, lobby, ('200, 140', '400, 160'))
    assert load_site(path).world.pose_of('ward') == Pose2D(5.0, -4.0, 0.0, 'upper')


def test_lanes_keep_direction_limit_and_mutex_group() -> None:
    world = load_site(BUILDING).world
    assert world.one_way == (('ground_7', 'rest'), ('rest', 'ground_11'), ('ground_11', '007'))
    assert world.speed_limits == (SpeedLimit(speed=0.25, lanes=(('ground_7', '007'),)),)
    assert world.zones['aisle'].lanes == (('rest', 'ground_11'),)


def test_a_door_is_automatic_and_as_wide_as_it_is_drawn() -> None:
    world = load_site(BUILDING).world
    (door,) = world.doors
    assert (door.name, door.lane, door.automatic) == ('front door', ('charger', 'ground_7'), True)
    assert floor_of(world).room_at(world.door_pose(door)) == pytest.approx(0.6)


def test_a_lift_joins_the_levels_and_has_walls_with_one_opening() -> None:
    world = load_site(BUILDING).world
    assert world.lifts['east'].places == ('ground_9', 'upper_0')
    assert set(connected_places(world)) == set(world.places)
    floor, cabin = floor_of(world, 'upper'), world.pose_of('upper_0')
    assert floor.is_clear(cabin, Pose2D(15, -5), margin=0.69)
    for outside in (Pose2D(21, -5), Pose2D(18, -2), Pose2D(18, -8)):
        assert not floor.is_clear(cabin, outside, margin=0.1)


def test_a_separate_graph_is_left_out_unless_it_is_asked_for() -> None:
    assert any('--graph 1 imports it' in line for line in load_site(BUILDING).left_out)
    assert set(load_site(BUILDING, graph=1).world.places) == {'mop_a', 'mop_b'}
    with pytest.raises(ConfigurationError, match='no lane is in graph 5; choose one of 0, 1'):
        load_site(BUILDING, graph=5)


def test_a_lane_that_grazes_a_door_post_is_bent_through_the_door(tmp_path: Path) -> None:
    site = load_site(edited(BUILDING, tmp_path, ('[20, 50,', '[20, 43,')))
    world, floor = site.world, floor_of(site.world)
    assert ('charger', 'charger_ground_7') in world.lanes
    assert floor.is_clear(world.pose_of('charger'), world.pose_of('charger_ground_7'))
    assert any('is bent around a wall' in note for note in site.notes)


@pytest.mark.parametrize(
    ('change', 'cause'),
    [
        (('[20, 50,', '[20, 90,'), 'runs through a wall'),
        (('[60, 56,', '[60, 51,'), 'needs 0.4 m on each side; widen the opening from'),
    ],
)
def test_an_unusable_lane_is_left_out_with_what_lies_behind_it(
    change: tuple[str, str], cause: str, tmp_path: Path
) -> None:
    site = load_site(edited(BUILDING, tmp_path, change))
    assert 'charger' not in site.world.places
    assert any('lane charger - ground_7' in line and cause in line for line in site.left_out)
    assert 'charger: cut off by the lanes and places left out' in site.left_out


def test_a_charger_in_a_mutex_group_of_its_own_is_a_dock(tmp_path: Path) -> None:
    site = load_site(edited(BUILDING, tmp_path, ('[6, 7, {', '[6, 7, {mutex: [1, bay], ')))
    assert site.world.places['charger'].kind == 'dock'
    assert 'bay' not in site.world.zones


@pytest.mark.parametrize(('charger', 'kind', 'zone_lanes'), [(5, 'dock', 3), (2, 'station', 4)])
def test_a_mutex_group_keeps_the_lanes_that_lead_past_a_charger(
    tmp_path: Path, charger: int, kind: str, zone_lanes: int
) -> None:
    """A side branch of two lanes leaves a corridor; the charger is at either end of it."""
    points = [(0, 0), (4, 0), (8, 0), (12, 0), (8, 3), (8, 6), (16, 0)]
    vertices = [
        [x, y, {'name': f'v{n}', 'is_charger': n == charger}] for n, (x, y) in enumerate(points)
    ]
    ends = {(0, 1): '', (1, 2): 'm', (2, 3): 'm', (2, 4): 'm', (4, 5): 'm', (3, 6): ''}
    lanes = [
        [*way, {'mutex': group}] for pair, group in ends.items() for way in (pair, pair[::-1])
    ]
    path = tmp_path / 'nav_graph.yaml'
    path.write_text(yaml.safe_dump({'levels': {'L1': {'vertices': vertices, 'lanes': lanes}}}))
    site = load_site(path)
    assert site.world.places[f'v{charger}'].kind == kind
    assert len(site.world.zones['m'].lanes) == zone_lanes
    assert any('charger' in line for line in site.left_out) == (kind == 'station')


def test_a_mutex_group_with_nowhere_to_wait_is_left_out(tmp_path: Path) -> None:
    path = edited(BUILDING, tmp_path, ('[12, 13, {', '[12, 13, {mutex: [1, all], '))
    site = load_site(path, graph=1)
    assert not site.world.zones
    assert any(line.startswith('zone all: it has no end') for line in site.left_out)


@pytest.mark.parametrize(
    ('system', 'parameters', 'vertices', 'expected'),
    [
        ('cartesian_meters', 'offset_x: [3, 100]', ((103, 4), (108, 4)), (3, 4)),
        # The equator meets the central meridian of a UTM zone at easting 500 km.
        ('wgs84', 'suggested_offset_x: [3, 499990]', ((3, 0), (3.0001, 0)), (10, 0)),
        (
            'web_mercator',
            'generate_origin_vertex: [1, b]',
            ((130, 128), (130, 128.0001)),
            (0, 15.5),
        ),
    ],
)
def test_other_coordinate_systems_give_metres_from_the_offset(
    system: str,
    parameters: str,
    vertices: tuple[tuple[float, float], ...],
    expected: tuple[float, float],
    tmp_path: Path,
) -> None:
    if system != 'cartesian_meters':
        pytest.importorskip('pyproj')
    (ax, ay), (bx, by) = vertices
    path = tmp_path / 'site.yaml'
    path.write_text(
        f'name: site\ncoordinate_system: {system}\n'
        f'parameters: {{generate_crs: [1, "EPSG:32631"], {parameters}}}\n'
        f'levels: {{L1: {{vertices: [[{ax}, {ay}, 0, a], [{bx}, {by}, 0, b]], lanes: [[0, 1]]}}}}'
    )
    place = load_site(path).world.places['a']
    assert (place.x, place.y) == pytest.approx(expected, abs=0.06)
    assert load_site(path, keep_offset=True).world.places['a'].x > 100


def test_a_navigation_graph_has_directed_limits_doors_and_lifts() -> None:
    world = load_site(NAV_GRAPH).world
    assert list(world.levels) == ['L1', 'L2']
    assert (world.places['charger'].x, world.docks()) == (0.123456789, ('charger',))
    assert world.speed_limits == (
        SpeedLimit(speed=0.3, lanes=(('charger', 'L1_1'),), directed=True),
    )
    assert not world.one_way
    assert world.doors[0].posts == ((3.0, -0.6), (3.0, 0.6))
    assert (world.lifts['east'].places, world.lifts['east'].width) == (('L1_2', 'L2_0'), 2.2)
