# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Clearance with levels, many walls and occupancy maps."""

from __future__ import annotations

import numpy as np
import pytest

from muster.core import kernel
from muster.core.floor.kernels import solids
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.floor import MAP_OBSTACLE, Floor, floor_of
from muster.runtime.files.occupancy import (
    FREE,
    OCCUPIED,
    UNKNOWN,
    decode_map,
    encode_map,
    solid_boxes,
)
from muster.runtime.files.site_entries import Box, Level, OccupancyMap
from muster.runtime.files.world_file import Wall, World

BOUNDS = (-20.0, -20.0, 20.0, 20.0)


def room(yaw: float = 0.0) -> OccupancyMap:
    """6 m by 4 m, with a pillar and an unexplored corner."""
    cells = np.full((40, 60), FREE, dtype=np.uint8)
    cells[10:20, 20:30], cells[30:, 50:] = OCCUPIED, UNKNOWN
    return encode_map(cells, 0.1, (1.0, 2.0, yaw))


def test_a_wall_stands_only_on_its_level() -> None:
    world = World(
        name='house',
        bounds=BOUNDS,
        places={},
        levels={'down': Level(), 'up': Level(elevation=3)},
        walls=(Wall(start=(1, -1), end=(1, 1)), Wall(start=(3, -1), end=(3, 1), level='up')),
    )
    assert floor_of(world).room_at(Pose2D(0, 0)) == pytest.approx(0.95)
    assert floor_of(world, 'up').room_at(Pose2D(0, 0)) == pytest.approx(2.95)
    assert floor_of(world) is floor_of(world, 'down')
    assert floor_of(world.model_copy(update={'walls': ()})).room_at(Pose2D(0, 0)) == 20


def test_many_points_get_exactly_the_clearance_of_each_alone() -> None:
    rng = np.random.default_rng(1)
    starts, points = rng.uniform(-20, 20, (2, 500, 2))
    walls = tuple(Wall(start=tuple(at), end=tuple(at + rng.uniform(-2, 2, 2))) for at in starts)
    floor = Floor(World(name='maze', bounds=BOUNDS, places={}, walls=walls))
    assert floor.clearance(points).tolist() == [floor.room_at(Pose2D(*at)) for at in points]


def test_occupied_unknown_and_unmapped_cells_are_solid() -> None:
    floor = Floor(World(name='room', bounds=BOUNDS, places={}, maps=(room(),)))
    points = np.array([(4.7, 3.5), (3.2, 3.5), (5.5, 5.4), (-1.0, 4.0)])
    assert floor.clearance(points) == pytest.approx([0.7, -0.2, 0.5, -2.0], abs=1e-6)
    assert floor.obstacle_at(Pose2D(3.5, 3.5)) == MAP_OBSTACLE
    assert floor.between(np.array([2.0, 3.5]), np.array([5.0, 3.5])) == MAP_OBSTACLE


def test_a_few_boxes_stand_where_the_map_is_solid() -> None:
    grid = room(yaw=0.6)
    boxes = solid_boxes(grid)
    assert len(boxes) <= 8
    points = np.random.default_rng(1).uniform(-2, 9, (2000, 2))
    mapped = Floor(World(name='a', bounds=BOUNDS, places={}, maps=(grid,))).clearance(points)
    built = Floor(World(name='b', bounds=BOUNDS, places={}, boxes=boxes)).clearance(points)
    assert built[mapped > 0] == pytest.approx(mapped[mapped > 0], abs=0.05)


def test_a_damaged_image_is_explained() -> None:
    grid = room()
    with pytest.raises(ConfigurationError, match='not a complete PNG'):
        decode_map(grid.model_copy(update={'png': grid.png[:60]}))


def cluttered_floor(rng: np.random.Generator, walls: int) -> Floor:
    ends = rng.uniform(-15, 15, (walls, 2, 2)).round(1)
    some = tuple(Wall(start=tuple(a), end=tuple(b)) for a, b in ends.tolist())
    return Floor(World(name='hall', bounds=BOUNDS, places={}, walls=some))


@pytest.mark.parametrize('walls', [0, 1, 40])
def test_compiled_geometry_gives_the_same_bits(walls: int) -> None:
    pytest.importorskip('numba')
    rng = np.random.default_rng(walls)
    floor = cluttered_floor(rng, walls)
    starts, ends = rng.uniform(-21, 21, (2, 400, 2))
    starts[0, 0] = ends[1, 1] = np.nan
    box = Box(name='door', center=(0, 0), size=(4, 1, 2), yaw=0.3)

    def answers() -> list[object]:
        return [
            np.nan_to_num(floor.clearance(starts), nan=99.0).tobytes(),
            floor.hides(starts, ends).tolist(),
            floor.hides(starts, ends, [box]).tolist(),
            [floor.between(a, b) for a, b in zip(starts[2:40], ends[2:40], strict=True)],
        ]

    with kernel.running(compiled=False):
        expected = answers()
    with kernel.running(compiled=True):
        assert answers() == expected


def test_no_kind_of_array_makes_a_robot_compile_again() -> None:
    pytest.importorskip('numba')
    floor = cluttered_floor(np.random.default_rng(0), 3)
    lines = np.arange(8.0).reshape(2, 4)
    read_only = np.broadcast_to(lines[0, :2], (1, 2))
    with kernel.running(compiled=True):
        for points in (lines[:, :2], lines[:, :2].T, lines[:, 2:].astype(int), read_only):
            floor.clearance(points)
            floor.hides(points, points + 1, [Box(name='door', center=(0, 0), size=(1, 1, 1))])
    assert len(solids.clearances.compiled.signatures) == 1
    assert len(solids.mark_hidden.compiled.signatures) == 1
