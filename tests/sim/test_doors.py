# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Doors that robots open, and doors that jam."""

from __future__ import annotations

from typing import Literal

import pytest

from muster.core.types import ConfigurationError, Outcome, Pose2D
from muster.execution.skills import Trouble
from muster.runtime.files.world_file import Door, Place, Wall, World
from muster.skills.go_to import GoTo
from muster.skills.open_door import OpenDoor
from muster_sim.requests import Obstruct

from .stage import Stage
from .tasks import task

pytestmark = pytest.mark.physics
TIERS = pytest.mark.parametrize('tier', ['dynamic', 'kinematic'])
Tier = Literal['dynamic', 'kinematic']

FLOOR = World(
    name='store',
    bounds=(-5, -3, 5, 3),
    walls=(
        Wall(start=(0, -3), end=(0, -2.1)),
        Wall(start=(0, -0.9), end=(0, 0.9)),
        Wall(start=(0, 2.1), end=(0, 3)),
    ),
    places={
        'hall_north': Place(x=-1.2, y=1.5),
        'store_north': Place(x=1.2, y=1.5),
        'hall_south': Place(x=-1.2, y=-1.5),
        'store_south': Place(x=1.2, y=-1.5),
        'rack': Place(x=3.5, y=0.0),
    },
    lanes=(
        ('hall_north', 'store_north'),
        ('hall_south', 'store_south'),
        ('hall_north', 'hall_south'),
        ('store_north', 'rack'),
        ('store_south', 'rack'),
    ),
    doors=(
        Door(name='north_door', lane=('hall_north', 'store_north')),
        Door(name='south_door', lane=('store_south', 'hall_south')),
    ),
)
JAMMED = Obstruct('jammed_door', Pose2D(0.0, 1.5))


@TIERS
def test_a_robot_opens_a_door_and_walks_through(tier: Tier) -> None:
    stage = Stage(FLOOR, {'a': (-3.0, 0.0, 0.0)}, tier)
    stage.perform('a', GoTo(task('go_to', 'rack'), FLOOR))
    assert stage.run(5.0)
    end = stage.ends['a']
    assert (end.outcome, end.trouble) == (Outcome.TASK_FAILED, Trouble.NO_WAY)
    assert 'while north_door, south_door is shut' in end.detail
    for kind, skill in (('open_door', OpenDoor), ('go_to', GoTo)):
        place = {'open_door': 'hall_south', 'go_to': 'rack'}[kind]
        stage.perform('a', skill(task(kind, place), FLOOR))
        assert stage.run(60.0)
        assert stage.ends['a'].outcome is Outcome.SUCCEEDED, stage.ends['a'].detail
    assert not stage.touched
    assert [event.kind for event in stage.world.events()] == ['opens']


@TIERS
def test_a_jammed_door_fails_with_its_number_and_the_other_is_taken(tier: Tier) -> None:
    stage = Stage(FLOOR, {'a': (-3.0, 1.5, 0.0)}, tier)
    stage.world.submit(1, JAMMED)
    stage.perform('a', OpenDoor(task('open_door', 'hall_north'), FLOOR))
    assert stage.run(40.0)
    end = stage.ends['a']
    assert (end.outcome, end.trouble) == (Outcome.TASK_FAILED, Trouble.DOOR_JAMMED)
    assert end.detail == 'north_door is jammed'
    stage.perform('a', OpenDoor(task('open_door', 'hall_south'), FLOOR))
    assert stage.run(40.0)
    stage.perform('a', GoTo(task('go_to', 'rack'), FLOOR))
    assert stage.run(60.0)
    assert stage.ends['a'].outcome is Outcome.SUCCEEDED, stage.ends['a'].detail


def test_a_door_that_jams_ahead_of_a_robot_sends_it_another_way() -> None:
    doors = tuple(door.model_copy(update={'is_open': True}) for door in FLOOR.doors)
    floor = FLOOR.model_copy(update={'doors': doors})
    stage = Stage(floor, {'a': (-3.0, 1.5, 0.0)}, 'kinematic')
    stage.perform('a', GoTo(task('go_to', 'rack'), floor))
    assert not stage.run(1.0)
    saved = stage.world.save()
    stage.world.submit(1, JAMMED)
    assert stage.run(60.0)
    assert stage.ends['a'].outcome is Outcome.SUCCEEDED
    assert stage.snapshot.doors.tolist() == [0.0, 1.0]
    stage.world.submit(2, Obstruct('jammed_door', None))
    stage.run(2.0, until=lambda: False)
    assert stage.snapshot.doors.tolist() == [1.0, 1.0], 'a mended door is as it was'
    stage.world.restore(saved)
    assert stage.snapshot.doors.tolist() == [1.0, 1.0]


def test_a_place_without_a_door_is_refused() -> None:
    with pytest.raises(ConfigurationError, match='no door is at rack; there are doors at hall_n'):
        OpenDoor(task('open_door', 'rack'), FLOOR)


def test_a_door_must_be_in_a_lane() -> None:
    door = {'name': 'hatch', 'lane': ('hall_north', 'rack')}
    with pytest.raises(ValueError, match=r'doors\[0\].lane: there is no lane between hall_north'):
        World.model_validate({**FLOOR.model_dump(), 'doors': (door,)})
