# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Walks a robot model on an empty floor, and measures what a team file must know about it."""

from __future__ import annotations

import math
from dataclasses import dataclass

import numpy as np
from numpy.typing import NDArray

from muster.core.load_kinds import TOP_OVER_MEAN
from muster.core.types import ConfigurationError
from muster.runtime.files.gait_file import GaitFile
from muster.runtime.files.team_file import BodyBounds
from muster.runtime.files.world_file import World as Site
from muster_sim.bodies.battery import PowerModel
from muster_sim.bodies.robot_model import TICK_S, model_of
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.walking.policy_file import included_gait
from muster_sim.world import World

Array = NDArray[np.float64]

SETTLE_S, WALK_S, BRAKE_S, STAND_S = 2.0, 4.0, 2.0, 6.0
SIDEWAYS, TURNING = 0.25, 0.8
"""[m/s] and [rad/s] with which muster's skills step aside and turn."""
STOPS = 4
"""Stops at different moments of the gait's cycle, of which the longest counts."""
MARGIN = 0.8
"""Share of the measured deceleration that the team file may rely on."""
DIRECTIONS = (
    {1: 'walks', -1: 'walks backwards'},
    {1: 'steps to the left', -1: 'steps to the right'},
    {1: 'turns left', -1: 'turns right'},
)
SLOWEST, INCREMENT = (0.1, 0.1, 0.2), (0.05, 0.05, 0.2)
"""The first command that is tried for a dead band, which skills need, and the step to the next."""
START_S = 1.0
"""[s] within which a robot must follow a command outside its dead band."""
RESPONDS = 0.1
"""Share of a command below which a robot is taken to ignore it."""
LEAST_DRIFT = 0.02
"""[m/s] and [rad/s] below which drift is not worth compensating."""
STEPPING, SLOW_TURN = 0.2, 0.3
"""[m/s] at which a robot steps in order to turn, and [rad/s] below which turns hold up tasks."""
UNSHAPED = {
    'tracking': (1.0, 1.0, 1.0),
    'drift': (0.0, 0.0, 0.0),
    'dead_band': (0.0, 0.0, 0.0),
    'turns_on_spot': True,
}


@dataclass(frozen=True)
class Walk:
    """What a robot has done."""

    speed: float
    """[m/s] forwards, at the commanded speed."""
    gait: GaitFile
    """With the measured tracking, drift and dead bands."""
    findings: tuple[str, ...]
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
        gait = self.gait
        findings = ''.join(f'# {one}\n' for one in self.findings)
        fields = {'tracking': gait.tracking, 'drift': gait.drift, 'dead_band': gait.dead_band}
        lines = ''.join(f'{name}: {list(one)}\n' for name, one in fields.items() if any(one))
        lines += '' if gait.turns_on_spot else 'turns_on_spot: false\n'
        bound = math.floor(100 * MARGIN * self.deceleration) / 100
        return (
            f'# It walks at {self.speed:.2f} m/s, and veers by {math.degrees(self.veer):.1f} '
            'degrees a metre.\n'
            f'# It stops within {self.braking_m:.2f} m, and drifts by '
            f'{60 * self.standing_drift:.2f} m a minute while it stands.\n'
            f'{findings}# In its gait file:\n{lines}'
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
        return _measure(world, speed, included_gait(model_of(model)))
    finally:
        world.close()


class _Response:
    """Measures how a policy follows unshaped commands, each from standstill."""

    def __init__(self, world: World, gait: GaitFile) -> None:
        self.findings: list[str] = []
        self._world, self._gait = world, gait
        world.shape_commands(gait.model_copy(update=UNSHAPED))
        _go(world, SETTLE_S, 'stands')
        self._drift = _go(world, WALK_S, 'stands')[0]
        self._standing = world.save()

    def fitted_gait(self, speed: float) -> GaitFile:
        """Return the gait with the measured fields, and leave the robot standing."""
        forwards, sideways = self._axis(0, speed), self._axis(1, SIDEWAYS)
        rate = min(TURNING, self._gait.max_command[2])
        shares, stepping = self._shares(2, rate), 0.0
        if ignored := [name for name, share in shares.items() if share < RESPONDS]:
            stepping = min(max(forwards[1], STEPPING), self._gait.max_command[0])
            shares = self._shares(2, rate, stepping)
            if helped := [name for name in ignored if shares[name] >= RESPONDS]:
                self.findings.append(f'It {" or ".join(helped)} only while it walks.')
        turning = self._tracking(2, rate, shares)
        if turning * rate < SLOW_TURN:
            self.findings.append(
                f'A half turn takes {math.pi / (turning * rate):.0f} s, so tasks may fail as '
                f'blocked. Try a higher turning rate than {rate:g} in max_command.'
            )
        band = 0.0 if stepping else self._dead_band(2, rate, turning)
        drift = self._drift * (np.abs(self._drift).max() >= LEAST_DRIFT)
        self._world.restore(self._standing)
        fields = {
            'tracking': (forwards[0], sideways[0], turning),
            'drift': tuple(round(one, 2) + 0.0 for one in drift.tolist()),
            'dead_band': (stepping or forwards[1], sideways[1], band),
            'turns_on_spot': not stepping,
        }
        return self._gait.model_copy(update=fields)

    def _axis(self, axis: int, wanted: float) -> tuple[float, float]:
        """Return the tracking and the dead band, near the command that gives a velocity."""
        most = self._gait.max_command[axis]
        command = min(wanted / self._gait.tracking[axis], most)
        shares = self._shares(axis, command)
        if command < most and min(shares.values()) < max(RESPONDS, max(shares.values()) / 2):
            command = min(2 * command, most)  # the first may have been in the dead band
            shares = self._shares(axis, command)
        tracking = self._tracking(axis, command, shares)
        return tracking, self._dead_band(axis, command, min(shares.values()))

    def _tracking(self, axis: int, command: float, shares: dict[str, float]) -> float:
        (first, one), (second, other) = shares.items()
        limit = ' (max_command)' * (command == self._gait.max_command[axis])
        found = (
            f'reaches {abs(max(one, 0)):.0%} of {command:.2g} {"rad" if axis == 2 else "m"}/s'
            f'{limit} when it {first}, and {abs(max(other, 0)):.0%} when it {second}'
        )
        # Skills can do without walking backwards, which many policies have not learned.
        if (max(one, other) if axis else one) < RESPONDS:
            raise ConfigurationError(
                f"the robot {found}; compare the gait file's observations, scales and max_command "
                "with those of the policy's training"
            )
        self.findings.append(f'It {found}.')
        if axis and min(one, other) < RESPONDS:
            self.findings.append('It follows that command to one side only, so tasks may fail.')
            return round(max(one, other), 2)
        return round((one + other) / 2 if axis else one, 2)

    def _dead_band(self, axis: int, followed: float, share: float) -> float:
        """Return the least command that reaches half of this share both ways, or 0 if all do."""
        command = SLOWEST[axis]
        for sign in (1, -1) if share >= RESPONDS else (1,):
            least = max(RESPONDS, share / 2)
            while command < followed and self._share(axis, sign * command, 2 * START_S) < least:
                command = min(round(command + INCREMENT[axis], 2), followed)
        if command == SLOWEST[axis]:
            return 0.0
        # At the very edge, a robot starts from some stances and not from others.
        return min(round(command + INCREMENT[axis], 2), self._gait.max_command[axis])

    def _shares(self, axis: int, command: float, forwards: float = 0.0) -> dict[str, float]:
        return {
            doing: self._share(axis, sign * command, WALK_S, forwards)
            for sign, doing in DIRECTIONS[axis].items()
        }

    def _share(self, axis: int, value: float, seconds: float, forwards: float = 0.0) -> float:
        doing, command = DIRECTIONS[axis][1 if value > 0 else -1], np.array([forwards, 0.0, 0.0])
        command[axis] = value
        if clock := self._gait.phase:  # the sway cancels over whole cycles
            seconds = clock.cycle_s * max(1, round(seconds / clock.cycle_s))
        self._world.restore(self._standing)
        _go(self._world, START_S, doing, command)
        velocity, _ = _go(self._world, seconds, doing, command)
        return float(velocity[axis] - self._drift[axis]) / value


def _measure(world: World, speed: float, gait: GaitFile) -> Walk:
    """Fit the gait, and then measure the robot as it will walk in a team."""
    response = _Response(world, gait)
    gait = response.fitted_gait(speed)
    world.shape_commands(gait)
    _go(world, SETTLE_S, 'stands')
    began = world.robots.position[0, :2].copy()
    _, idle_w = _go(world, STAND_S, 'stands')
    drift = math.dist(began, world.robots.position[0, :2]) / STAND_S
    _go(world, SETTLE_S, 'walks', np.array([speed, 0.0, 0.0]))
    velocity, walking_w = _go(world, WALK_S, 'walks', np.array([speed, 0.0, 0.0]))
    walking = world.save()
    braking_m = 0.0
    for stop in range(STOPS):
        world.restore(walking)
        _go(world, (stop + 1) / STOPS, 'walks', np.array([speed, 0.0, 0.0]))
        began = world.robots.position[0, :2].copy()
        for _ in range(round(BRAKE_S / 0.1)):
            _go(world, 0.1, 'stops')
            braking_m = max(braking_m, math.dist(began, world.robots.position[0, :2]))
    return Walk(
        speed=velocity[0],
        gait=gait,
        findings=tuple(response.findings),
        braking_m=braking_m,
        deceleration=velocity[0] ** 2 / (2 * braking_m),
        standing_drift=drift,
        veer=abs(velocity[2] / velocity[0]),
        idle_w=idle_w,
        walking_w=walking_w,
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
