# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Generated worlds, and roadmaps found from the room in them."""

from __future__ import annotations

import random
from collections.abc import Callable
from pathlib import Path

import networkx as nx
import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.files.floor import BODY_M, Floor
from muster.runtime.files.world_file import Box, Place, Wall, World, read_world
from muster.runtime.site_traffic import spots_of
from muster.sites.derivation import derive_roadmap
from muster.skills.routing import gap
from muster_sim.worlds.disaster import disaster
from muster_sim.worlds.office import office
from muster_sim.worlds.warehouse import warehouse

GENERATORS = (warehouse, office, disaster)


def pose_of(world: World, name: str) -> Pose2D:
    place = world.places[name]
    return Pose2D(place.x, place.y)


@pytest.mark.parametrize('generate', GENERATORS)
@pytest.mark.parametrize('seed', [1, 2, 3])
def test_every_place_of_a_generated_world_can_be_walked_to(
    generate: Callable[[random.Random], World], seed: int
) -> None:
    world = derive_roadmap(generate(random.Random(seed)))
    floor = Floor(world)
    lanes = nx.Graph(world.lanes)
    assert set(lanes) == set(world.places)
    assert nx.is_connected(lanes)
    for a, b in world.lanes:
        assert floor.is_clear(pose_of(world, a), pose_of(world, b), BODY_M), (a, b)


@pytest.mark.parametrize('seed', range(4))
def test_the_only_ways_through_a_ruin_may_lead_over_steps(seed: int) -> None:
    world = derive_roadmap(disaster(random.Random(seed), stairs=4))
    assert nx.is_connected(nx.Graph(world.lanes))
    assert len(world.stairs) == 4


def test_the_same_seed_makes_the_same_world() -> None:
    one, same, other = (disaster(random.Random(seed)) for seed in (5, 5, 6))
    assert one == same != other


def test_a_fallen_robot_cuts_nothing_off_in_a_warehouse() -> None:
    world = derive_roadmap(warehouse(random.Random(1), narrow=0))
    lanes = nx.Graph(world.lanes)
    junctions = [name for name in lanes if lanes.degree(name) > 2]
    for name in junctions:
        without = lanes.subgraph(set(lanes) - {name})
        assert max(map(len, nx.connected_components(without))) >= len(lanes) - 2


@pytest.mark.parametrize('narrow', [0, 1, 2])
def test_a_warehouse_has_as_many_aisles_for_one_robot_as_asked(narrow: int) -> None:
    world = derive_roadmap(warehouse(random.Random(3), rows=5, narrow=narrow))
    inside = {name for name in world.places if spots_of(world).is_in_aisle(pose_of(world, name))}
    shelves = {name for name in inside if world.places[name].kind == 'shelf'}
    assert len(shelves) == 3 * narrow, 'those of the row before each such aisle'


def test_ways_over_the_lanes_are_not_much_longer_than_those_on_the_floor() -> None:
    """An empty hall, where every way on the floor is straight."""
    corners = {f'corner_{x}{y}': Place(x=4.0 * x, y=4.0 * y) for x in (-1, 1) for y in (-1, 1)}
    world = derive_roadmap(World(name='empty', bounds=(-6, -6, 6, 6), places=corners))
    lanes = nx.Graph()
    for a, b in world.lanes:
        lanes.add_edge(a, b, weight=gap(pose_of(world, a), pose_of(world, b)))
    for a in corners:
        for b in corners:
            walked = nx.dijkstra_path_length(lanes, a, b)
            assert walked <= 1.6 * gap(pose_of(world, a), pose_of(world, b))


def test_a_place_behind_walls_is_named() -> None:
    walls = (Wall(start=(0, -3), end=(0, -0.3)), Wall(start=(0, 0.3), end=(0, 3)))
    places = {'west': Place(x=-2, y=0), 'north': Place(x=-2, y=2), 'east': Place(x=2, y=0)}
    world = World(name='cut', bounds=(-3, -3, 3, 3), walls=walls, places=places)
    with pytest.raises(ConfigurationError, match=r'places east: no way leads there'):
        derive_roadmap(world)


def test_a_place_inside_a_shelf_is_named() -> None:
    box = Box(name='shelf', center=(0, 0), size=(1, 1, 1))
    world = World(name='full', bounds=(-3, -3, 3, 3), boxes=(box,), places={'in': Place(x=0, y=0)})
    with pytest.raises(ConfigurationError, match=r'places\.in: there is no room'):
        derive_roadmap(world)


@pytest.mark.parametrize('kind', ['warehouse', 'office', 'disaster'])
def test_the_command_writes_a_world_that_can_be_read(kind: str, tmp_path: Path) -> None:
    path = tmp_path / 'hall.yaml'
    result = CliRunner().invoke(cli, ['sim', 'world', kind, '--seed', '4', '-o', str(path)])
    assert result.exit_code == 0, result.output
    world = read_world(path)
    assert f'{len(world.places)} places, {len(world.lanes)} lanes' in result.output
    assert world.docks()


def test_a_world_of_ones_own_gets_lanes(tmp_path: Path) -> None:
    path = tmp_path / 'mine.yaml'
    path.write_text(
        'name: mine\nbounds: [-3, -2, 3, 2]\nplaces: {a: {x: -2, y: 0}, b: {x: 2, y: 0}}\n'
    )
    result = CliRunner().invoke(cli, ['sim', 'world', 'roadmap', str(path), '-o', str(path)])
    assert result.exit_code == 0, result.output
    assert nx.has_path(nx.Graph(read_world(path).lanes), 'a', 'b')
