# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the vehicles of a generated site, their work, and their faults."""

from __future__ import annotations

import itertools
import random
from collections.abc import Iterator, Sequence
from dataclasses import replace

from muster.core.services.vehicles.types.config import VEHICLE
from muster.core.types import MISSION, Pose2D, RobotId, Step, Stop, TaskSpec, separation
from muster.extensions.vehicles.simulation import faults
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.extensions.vehicles.simulation.habits import draw_habits
from muster.extensions.vehicles.simulation.vehicle import VehicleTraits
from muster.runtime.files.world_file import DOCK, World
from muster.selftest.floors.generator import CELL_M, HALL, Site, draw_site

STARTS_PER_CORNER, CORNERS_PER_HALL = 3, 2
LEVEL = 'ground'


def home_of(vehicle: RobotId) -> str:
    """The place where a vehicle starts and charges."""
    return f'{vehicle}_home'


def draw_mixed_site(rng: random.Random, robots: int, homes: Sequence[str]) -> Site:
    """A generated site with places of these names, each in a corner of a hall."""
    corners = -(-robots // STARTS_PER_CORNER) + len(homes)
    site = draw_site(rng, STARTS_PER_CORNER * CORNERS_PER_HALL * -(-corners // CORNERS_PER_HALL))
    document, starts = site.world.model_dump(exclude_unset=True), list(site.starts)
    document['lanes'] = list(document['lanes'])
    for home, (hall, at) in zip(
        homes, rng.sample(list(_corners(site.world)), len(homes)), strict=True
    ):
        document['places'][home] = {'x': at.x, 'y': at.y, 'level': LEVEL}
        document['lanes'].append((hall, home))
        starts = [one for one in starts if separation(one, at) > 1.5 * CELL_M]
    return replace(site, world=World.model_validate(document), starts=tuple(starts[:robots]))


def _corners(world: World) -> Iterator[tuple[str, Pose2D]]:
    """The free corners of the halls on the ground, each with the place in its hall's middle."""
    taken = list(map(world.pose_of, world.places))
    for hall, end in world.lanes:
        middle = world.pose_of(hall)
        if world.places[end].kind == DOCK and middle.level == LEVEL:
            for dx, dy in itertools.product((-HALL * CELL_M, HALL * CELL_M), repeat=2):
                corner = Pose2D(middle.x + dx, middle.y + dy, 0.0, LEVEL)
                if all(separation(corner, at) > CELL_M / 2 for at in taken):
                    yield hall, corner


def draw_setup(rng: random.Random) -> VehicleSetup:
    """A vehicle; some must charge at once, and some only report when they have to."""
    traits = VehicleTraits(
        speed=rng.choice((0.6, 1.0, 1.5)),
        radius_m=rng.choice((0.25, 0.35)),
        action_s=rng.choice((1.0, 6.0)),
        stops_at_once=rng.random() < 0.5,
        state_period_s=rng.choice((1.0, 30.0)),
    )
    return VehicleSetup(traits=traits, battery=rng.choice((0.2, 0.26, 1.0, 1.0)))


def with_habits(rng: random.Random, setup: VehicleSetup) -> tuple[VehicleSetup, str | None]:
    """A vehicle of some real make, and the dialect that its entry names."""
    habits, dialect = draw_habits(rng)
    traits = replace(setup.traits or VehicleTraits(), habits=habits)
    if not (habits.reports_events and habits.answers_state_requests):
        traits = replace(traits, state_period_s=5.0 if habits.answers_state_requests else 1.0)
    return replace(setup, traits=traits), dialect


def draw_order_troubles(
    rng: random.Random, vehicles: Sequence[RobotId], until_s: float
) -> Iterator[faults.VehicleTrouble]:
    """Times in which a vehicle ignores orders or is blocked, all over by `until_s`."""
    for kind in (one for one in faults.ORDER_TROUBLES if rng.random() < 0.3):
        at = round(rng.uniform(2.0, until_s / 2), 3)
        lasts_s = round(min(rng.choice((5.0, 30.0, 70.0)), until_s - at), 3)
        yield faults.VehicleTrouble(at, lasts_s, rng.choice(vehicles), kind)


def draw_work(rng: random.Random, site: Site, vehicles: Sequence[RobotId]) -> TaskSpec:
    """A task that only a vehicle can do: any of these, or one by name."""
    stations = [one for one in site.stations if site.world.pose_of(one).level == LEVEL]
    stops = tuple(Stop(place=one) for one in rng.sample(stations, 2))
    robot = rng.choice(vehicles)
    steps = Step(kind='pick', stops=stops[:1]), Step(kind='drop', stops=stops[1:])
    return rng.choice(
        (
            TaskSpec(kind='go_to', stops=stops[:1], robot=robot),
            TaskSpec(kind='go_to', stops=stops, capabilities=(VEHICLE,), exclusive=False),
            TaskSpec(kind='carry_parcel', stops=stops, capabilities=(VEHICLE,)),
            TaskSpec(kind=MISSION, steps=steps, capabilities=(VEHICLE,)),
            TaskSpec(kind=MISSION, steps=steps, robot=robot),
            TaskSpec(kind='charge', stops=(Stop(place=home_of(robot)),), robot=robot),
        )
    )


def draw_faults(
    rng: random.Random, members: Sequence[RobotId], vehicles: Sequence[RobotId], until_s: float
) -> Iterator[faults.VehicleFault]:
    """Faults of the broker and of commanded vehicles, all of which are over by `until_s`."""
    at, mean_gap_s = 2.0, rng.choice((4.0, 8.0, 16.0))
    while (at := round(at + rng.expovariate(1.0 / mean_gap_s), 3)) < until_s - 1.0:
        lasts_s = rng.choice((1.0, 4.0, 12.0, 40.0)) * rng.uniform(0.5, 1.5)
        span, vehicle = (at, round(min(lasts_s, until_s - at), 3)), rng.choice(vehicles)
        some = tuple(rng.sample(members, rng.randint(1, len(members))))
        choices: tuple[faults.VehicleFault, ...] = (
            faults.BrokerOutage(*span),
            faults.BrokerCut(*span, some),
            faults.BrokerCut(*span, (vehicle,)),
            faults.BrokerWeather(*span, rng.choice((0.1, 0.5)), rng.choice((0.0, 0.05, 0.5))),
            faults.VehicleTrouble(*span, vehicle, rng.choice(faults.TROUBLES)),
            faults.VehicleHalt(*span, vehicle, is_emergency=rng.random() < 0.5),
        )
        yield rng.choice(choices)
