# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Roadmaps derived from free space."""

from __future__ import annotations

import math

import numpy as np
import pytest

from muster.core.types import ConfigurationError
from muster.runtime.files.floor import floor_of
from muster.runtime.files.site_entries import Level, Lift
from muster.runtime.files.world_file import Box, Door, Place, Wall, World
from muster.sites import connected_places
from muster.sites.derivation import derive_roadmap
from muster.sites.world_checks import check_world

SIDES = {'west': Place(x=-2.5, y=0), 'east': Place(x=2.5, y=0)}


def test_lanes_follow_the_middle_of_a_corridor() -> None:
    world = derive_roadmap(World(name='corridor', bounds=(0, 0, 20, 2.2), places={}))
    assert {place.y for place in world.places.values()} == {1.1}
    gaps = np.diff(sorted(place.x for place in world.places.values()))
    assert 2.5 <= gaps.min() <= gaps.max() <= 3.0
    assert len(world.lanes) == len(gaps) >= 5


@pytest.mark.parametrize('turn', [0.0, 0.3, 0.7])
@pytest.mark.parametrize('offset', [0.0, 0.05, 0.17])
def test_the_only_door_is_found_wherever_it_lies_on_the_grid(turn: float, offset: float) -> None:
    def along(metres: float) -> tuple[float, float]:
        return offset + metres * math.sin(turn), offset + metres * math.cos(turn)

    walls = tuple(Wall(start=along(side * 0.48), end=along(side * 9)) for side in (1, -1))
    world = derive_roadmap(World(name='door', bounds=(-4, -4, 4, 4), walls=walls, places=SIDES))
    assert check_world(world) == []


def test_a_tight_gap_is_no_shortcut() -> None:
    boxes = tuple(Box(name='rack', center=(0, y), size=(1, 1, 1)) for y in (-0.95, 0.95))
    world = derive_roadmap(World(name='gap', bounds=(-4, -4, 4, 4), boxes=boxes, places=SIDES))
    ends = np.array([[(world.places[n].x, world.places[n].y) for n in one] for one in world.lanes])
    assert floor_of(world).line_clearance(ends[:, 0], ends[:, 1]).min() > 0.5


def test_each_level_gets_its_own_roadmap() -> None:
    levels = {'down': Level(), 'up': Level(elevation=3)}
    wall = Wall(start=(0, -4), end=(0, 2), level='up')
    places = SIDES | {'attic': Place(x=-2.5, y=0, level='up')}
    world = derive_roadmap(
        World(name='house', bounds=(-4, -4, 4, 4), levels=levels, walls=(wall,), places=places)
    )
    assert {finding.rule for finding in check_world(world)} == {'unreachable'}
    assert any(at.level == 'up' and at.x > 0 for at in world.places.values())


def test_deriving_again_keeps_places_and_doors() -> None:
    places = {'way_1': Place(x=-3, y=0), 'far': Place(x=3, y=0)}
    lane = ('way_1', 'far')
    door = Door(name='door', lane=lane)
    before = World(name='hall', bounds=(-5, -2, 5, 2), places=places, lanes=(lane,), doors=(door,))
    world = World.model_validate(derive_roadmap(before).model_dump())
    assert world.places['way_1'] == places['way_1']
    assert set(connected_places(world)) == set(world.places)
    assert world.leaf(world.doors[0]).center == (0, 0)
    assert world.doors[0].lane in world.lanes


def test_a_door_that_no_new_lane_leads_through_is_refused() -> None:
    places = {'a': Place(x=-6, y=1.5), 'b': Place(x=6, y=1.5)}
    door = Door(name='gate', lane=('a', 'b'), width=0.9)
    world = World(
        name='hall', bounds=(-7, -2, 7, 2), places=places, lanes=(door.lane,), doors=(door,)
    )
    with pytest.raises(ConfigurationError, match='gate'):
        derive_roadmap(world)


def test_no_new_lane_leads_through_the_shaft_of_a_lift() -> None:
    places = {level: Place(x=0, y=1.2, level=level) for level in ('down', 'up')}
    places |= {'west': Place(x=-0.9, y=0), 'east': Place(x=0.9, y=0)}
    world = World(
        name='house',
        bounds=(-4, -1, 4, 2),
        levels={'down': Level(), 'up': Level(elevation=3)},
        places=places | {'top': Place(x=3, y=0, level='up')},
        lanes=(('down', 'west'), ('up', 'top')),
        lifts={'lift': Lift(places=('down', 'up'), width=2.6)},
    )
    with pytest.raises(ConfigurationError, match='shaft'):
        derive_roadmap(world)
