# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks a robot model on an empty floor, and measures what a team file must know about it."""

from __future__ import annotations

import math
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.files.team_file import TOP_OVER_MEAN, BodyBounds
from muster.runtime.files.world_file import World as Site
from muster_sim.bodies.battery import PowerModel
from muster_sim.bodies.robot_model import TICK_S, model_of
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.walking.policy_file import included_gait
from muster_sim.world import World

Array = NDArray[np.float64]

SETTLE_S, WALK_S, BRAKE_S, STAND_S = 3.0, 4.0, 2.0, 8.0
SIDEWAYS, TURNING = 0.25, 0.8
"""[m/s] and [rad/s] with which muster's skills step aside and turn."""
STOPS = 4
"""Stops at different moments of the gait's cycle, of which the longest counts."""
MARGIN = 0.8
"""Share of the measured deceleration that the team file may rely on."""


@dataclass(frozen=True)
class Walk:
    """What a robot has done."""

    speed: float
    """[m/s] forwards, at the commanded speed."""
    tracking: tuple[float, float, float]
    """For the gait file."""
    braking_m: float
    deceleration: float
    """[m/s^2] with which it would stop in that distance."""
    standing_drift: float
    """[m/s] while it is told to stand."""
    veer: float
    """[rad/m] by which it turns while it is told to walk straight."""
    idle_w: float
    walking_w: float

    def text(self) -> str:
        """The figures, and the lines that the files need."""
        tracking = ', '.join(f'{one:.2f}' for one in self.tracking)
        bound = math.floor(100 * MARGIN * self.deceleration) / 100
        return (
            f'# It walks at {self.speed:.2f} m/s, and veers by {math.degrees(self.veer):.1f} '
            'degrees a metre.\n'
            f'# It stops within {self.braking_m:.2f} m, and drifts by '
            f'{60 * self.standing_drift:.2f} m a minute while it stands.\n'
            '# In its gait file:\n'
            f'tracking: [{tracking}]\n'
            "# In the robot's entry of the team file:\n"
            f'motion: {{speed: {self.speed / TOP_OVER_MEAN:.2f}, idle_w: {self.idle_w:.0f}, '
            f'walking_w: {self.walking_w:.0f}}}\n'
            '# For the whole team, unless another robot needs a lower value:\n'
            f'body: {{deceleration: {min(max(bound, 0.05), BodyBounds().deceleration)}}}\n'
        )


def measure_walk(model: str, speed: float) -> Walk:
    """Raises ConfigurationError if the robot has no policy, falls or does not walk."""
    floor = Site(name='floor', bounds=(-100, -100, 100, 100), places={})
    world = World(Setup(floor, (RobotStart('the robot', (0.0, 0.0, 0.0), model=model),)))
    try:
        return _measure(world, speed, included_gait(model_of(model)).tracking)
    finally:
        world.close()


def _measure(world: World, speed: float, tracking: tuple[float, float, float]) -> Walk:
    _go(world, SETTLE_S, 'stands')
    began = world.robots.position[0, :2].copy()
    _, idle_w = _go(world, STAND_S, 'stands')
    drift = math.dist(began, world.robots.position[0, :2]) / STAND_S
    standing, reached, veer, walking_w = world.save(), [], 0.0, 0.0
    for axis, (wanted, doing) in enumerate(
        ((speed, 'walks'), (SIDEWAYS, 'steps aside'), (TURNING, 'turns'))
    ):
        world.restore(standing)
        _go(world, SETTLE_S, doing, wanted * np.eye(3)[axis])
        velocity, watts = _go(world, WALK_S, doing, wanted * np.eye(3)[axis])
        reached.append(float(velocity[axis]) / wanted)
        if reached[-1] < 0.1:
            raise ConfigurationError(
                f'the robot reaches {reached[-1]:.0%} of its command when it {doing}; compare the '
                "gait file's observations and scales with those of the policy's training"
            )
        if not axis:
            walking, veer, walking_w = world.save(), abs(velocity[2] / velocity[0]), watts
    braking_m = 0.0
    for stop in range(STOPS):
        world.restore(walking)
        _go(world, (stop + 1) / STOPS, 'walks', np.array([speed, 0.0, 0.0]))
        began = world.robots.position[0, :2].copy()
        for _ in range(round(BRAKE_S / 0.1)):
            _go(world, 0.1, 'stops')
            braking_m = max(braking_m, math.dist(began, world.robots.position[0, :2]))
    true_speed = speed * reached[0]
    forwards, sideways, turning = (a * b for a, b in zip(tracking, reached, strict=True))
    return Walk(
        true_speed,
        (forwards, sideways, turning),
        braking_m,
        true_speed**2 / (2 * braking_m),
        drift,
        veer,
        idle_w,
        walking_w,
    )


def _go(
    world: World, seconds: float, doing: str, command: Array | None = None
) -> tuple[Array, float]:
    """Returns the mean velocity (forwards, sideways, turning) and the mean power [W]."""
    robots, sums, ticks = world.robots, np.zeros(4), round(seconds / TICK_S)
    for _ in range(ticks):
        world.command_all([np.zeros(3) if command is None else command])
        world.step()
        if world.is_down[0]:
            raise ConfigurationError(
                f"the robot falls while it {doing}; compare the gait file's joints, gains and "
                "observations with those of the policy's training, and the model's `armature` "
                "with the robot's"
            )
        power = PowerModel().power(robots.torque, robots.speeds)[0]
        sums += (*robots.velocity[0, :2], robots.rotation_rate[0, 2], power)
    return sums[:3] / ticks, float(sums[3]) / ticks
