# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Judges I22 in a physics simulation, by repeating the robots' sense of people on its film."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import PeopleConfig
from muster.core.types import Pose2D, RobotId
from muster.invariants.verdict import Offence, Verdict
from muster.runtime.files.world_file import World
from muster.simulation.bodies.people_sensor import PeopleSensor
from muster.simulation.referees.people import Encounters, Motion, area_separation_m

STRIDE_S = 0.8
"""[s] over which a velocity is measured, so that the sway of a gait does not count."""
STILL_SPEED = 0.08
"""[m/s] by which a gait may miss its command."""
BRAKES_S = 2.0
"""[s] after its last command to move, from which a body that moves is pushed or hoisted."""
PASSABLE = 0.95
"""[0..1] how far a door must be open not to hide anybody."""


def judge_encounters(
    film: tuple[Sequence[RobotId], NDArray[Any], NDArray[Any]],
    command_ages: NDArray[Any],
    world: World,
    bodies: Mapping[RobotId, FloorConfig],
    config: PeopleConfig,
) -> Verdict:
    """Judge some of the robots on a site with one level.

    Parameters
    ----------
    film : the robots, the times, and the true positions with people and states.
    command_ages : read after those, so there may be more frames of them.
    """
    robots, times, rows = film
    offences: list[Offence] = []

    def report(robot: str, text: str) -> None:
        offences.append(Offence(f'at {now:.1f} s, {text}'))

    judged = Encounters(bodies, config.speed, report, STILL_SPEED, config.field_m)
    sensor, level = PeopleSensor(world, config), world.level_of('')
    leaves, count = list(map(world.leaf, world.doors)), len(robots) + len(world.people)
    velocities = _velocities(times, rows[:, : len(robots), 0] + 1j * rows[:, : len(robots), 1])
    velocities[command_ages[: len(times), :, 1] > BRAKES_S] = 0.0
    for now, frame, speeds in zip(times.tolist(), rows.tolist(), velocities.tolist(), strict=True):
        poses = [Pose2D(x, y, yaw, level) for x, y, yaw in frame[:count]]
        people = {f'person_{n}': at for n, at in enumerate(poses[len(robots) :])}
        shut = [x for x, door in zip(leaves, frame[count:], strict=True) if door[2] < PASSABLE]
        sensor.look(now, dict(zip(robots, poses, strict=False)), people, shut)
        motions = {
            name: Motion(at, velocity, sensor.read(name, now)[1], separation_m)
            for name, at, velocity in zip(robots, poses, speeds, strict=False)
            if name in bodies
            for separation_m in [max(config.separation_m, area_separation_m(world, at))]
        }
        judged.see(now, motions, people)
    nearest = f'a walking robot came within {judged.nearest_m:.2f} m'
    exempt = sum(judged.exemptions.values())
    return Verdict(
        invariant='I22',
        promise='no robot walks into a person',
        checked=len(bodies) * len(world.people),
        evidence=f'{len(world.people)} people; {exempt} encounters exempt; '
        + (nearest if math.isfinite(judged.nearest_m) else 'no robot walked'),
        offences=tuple(offences),
    )


def _velocities(times: NDArray[Any], points: NDArray[Any]) -> NDArray[Any]:
    """The slower of the strides before and after each frame, so that none is blurred by a stop."""
    ends = (np.searchsorted(times[:-1], times + one) for one in (-STRIDE_S, STRIDE_S))
    before, after = (sign * (points[x] - points) for sign, x in zip((-1, 1), ends, strict=True))
    return np.where(np.abs(before) < np.abs(after), before, after) / STRIDE_S
