# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots walk over steps, carry things onto them, and are helped up there."""

from __future__ import annotations

from typing import Literal

import pytest
from pydantic import ValidationError

from muster.core.types import Outcome, Pose2D
from muster.runtime.faults.failures import Failure
from muster.runtime.files.floor import Floor
from muster.runtime.files.world_file import Parcel, Place, Stairs, World
from muster.skills.carry_parcel import CarryParcel
from muster.skills.go_to import GoTo

from .stage import Stage
from .tasks import task

pytestmark = pytest.mark.physics
TIERS = pytest.mark.parametrize('tier', ['dynamic', 'kinematic'])
Tier = Literal['dynamic', 'kinematic']

TOP_M = 0.2
FLOOR = World(
    name='steps',
    bounds=(-5, -3, 5, 3),
    stairs=(Stairs(name='steps', center=(0.0, 0.0), size=(3.5, 1.6), steps=4, rise=0.05),),
    parcels=(Parcel(name='crate', place='west', mass_kg=1.0),),
    places={
        'west': Place(x=-3.0, y=0.0),
        'top': Place(x=0.0, y=0.0),
        'east': Place(x=3.0, y=0.0),
    },
    lanes=(('west', 'top'), ('top', 'east')),
)


@TIERS
def test_a_robot_walks_up_and_down(tier: Tier) -> None:
    stage = Stage(FLOOR, {'a': (-3.5, 0.0, 0.0)}, tier)
    start_m = stage.snapshot.position[0, 2]
    stage.perform('a', GoTo(task('go_to', 'east'), FLOOR))
    assert stage.run(15.0, until=lambda: stage.snapshot.position[0, 0] > 0.1)
    assert stage.snapshot.position[0, 2] - start_m == pytest.approx(TOP_M, abs=0.06)
    assert stage.run(20.0)
    assert stage.ends['a'].outcome is Outcome.SUCCEEDED
    assert stage.snapshot.position[0, 2] == pytest.approx(start_m, abs=0.06)


def test_a_parcel_is_set_down_on_the_landing() -> None:
    stage = Stage(FLOOR, {'a': (-4.0, 0.0, 0.0)})
    spec = task('carry_parcel', 'west', 'top', parameters='{"parcel": "crate"}')
    stage.perform('a', CarryParcel(spec, FLOOR))
    assert stage.run(40.0)
    assert stage.ends['a'].outcome is Outcome.SUCCEEDED
    stage.run(1.0, until=lambda: False)
    half_m = FLOOR.parcels[0].size[2] / 2
    assert stage.snapshot.parcel_position[0, 2] == pytest.approx(TOP_M + half_m, abs=0.02)


def test_who_falls_on_the_landing_is_helped_up_there() -> None:
    stage = Stage(FLOOR, {'a': (0.0, 0.0, 0.0)}, hoist_after_s=1.0)
    assert not stage.run(1.0, until=lambda: bool(stage.snapshot.is_fallen[0]))
    standing_m = stage.snapshot.position[0, 2]
    stage.world.submit(1, Failure('a', 'push', severity=150.0))
    assert stage.run(5.0, until=lambda: bool(stage.snapshot.is_fallen[0]))
    assert stage.run(10.0, until=lambda: not stage.snapshot.is_fallen[0])
    ground_m = stage.world.robots.ground[0]
    assert stage.snapshot.position[0, 2] == pytest.approx(standing_m - TOP_M + ground_m, abs=0.06)


def test_railings_keep_robots_from_the_edge() -> None:
    floor = Floor(FLOOR)
    assert floor.is_clear(Pose2D(-3.0, 0.0), Pose2D(3.0, 0.0))
    assert not floor.is_clear(Pose2D(0.0, -2.0), Pose2D(0.0, 2.0))


@pytest.mark.parametrize(
    ('wrong', 'said'),
    [
        ({'rise': 0.17}, 'less than or equal to 0.05'),
        ({'size': (1.0, 1.6)}, '4 steps up and down and a landing take 2.9'),
        ({'size': (3.5, 0.9)}, 'a robot needs 1.2 between the railings'),
    ],
)
def test_stairs_that_no_robot_could_use_are_refused(wrong: dict[str, object], said: str) -> None:
    good = FLOOR.stairs[0].model_dump()
    with pytest.raises(ValidationError, match=said):
        Stairs.model_validate({**good, **wrong})
