# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All failures of bodies by name, and the machine that lets them strike, watches them and ends
them."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Mapping

import numpy as np
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.faults.failures import FAILURES, MEND, Failure, Lasts, offences
from muster_sim.bodies.battery import Batteries
from muster_sim.bodies.computers import Computers
from muster_sim.bodies.humanoids import Humanoids
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.failures.bodywork import Bodywork
from muster_sim.failures.computer import FanFailure, ThermalThrottle
from muster_sim.failures.footing import PayloadShift, SlipperyFloor
from muster_sim.failures.injuries import Injuries
from muster_sim.failures.injury import MEMORY_S, Bodies, Injury, Motion
from muster_sim.failures.motors import LockedJoint, TorqueLoss
from muster_sim.failures.networks import MemoryPressure, ModelKill, PoisonedWeights
from muster_sim.failures.policy_process import OF_POLICY_PROCESSES, injury_for
from muster_sim.failures.power import BatteryFault, BrownOut
from muster_sim.failures.push import Push
from muster_sim.failures.sensing import (
    CameraBlackout,
    SensorBias,
    SensorDrift,
    SensorDropout,
    SensorFailure,
    SensorFreeze,
    SensorNan,
    SensorNoise,
)
from muster_sim.physics.engine import Engine
from muster_sim.sensors.faulty import FaultySensors
from muster_sim.verdict import NotYetError, Verdict, refusal

Array = NDArray[np.float64]

INJURIES: Mapping[str, type[Injury]] = {
    'push': Push,
    'torque_loss': TorqueLoss,
    'locked_joint': LockedJoint,
    'payload_shift': PayloadShift,
    'slippery_floor': SlipperyFloor,
    'battery_fault': BatteryFault,
    'brown_out': BrownOut,
    'thermal_throttle': ThermalThrottle,
    'fan_failure': FanFailure,
    'poisoned_weights': PoisonedWeights,
    'model_kill': ModelKill,
    'memory_pressure': MemoryPressure,
    'sensor_dropout': SensorDropout,
    'sensor_freeze': SensorFreeze,
    'sensor_bias': SensorBias,
    'sensor_drift': SensorDrift,
    'sensor_noise': SensorNoise,
    'sensor_nan': SensorNan,
    'camera_blackout': CameraBlackout,
}
LOAD_AT = np.array((-0.05, 0.15, 0.1))
"""[m] from the middle of the torso to where a load hangs: ahead, left, up."""


class Failures:
    """Those of a world, from the blow to the verdict, and on until they end.

    Parameters
    ----------
    things : parcels that robots could recognise.
    """

    def __init__(
        self,
        engine: Engine,
        names: tuple[str, ...],
        robots: Humanoids,
        batteries: Batteries,
        computers: Computers,
        things: int,
        seed: int,
    ) -> None:
        self._names = names
        past: deque[Motion] = deque(maxlen=round(MEMORY_S / TICK_S))
        self._bodies = Bodies(robots, batteries, computers, past, things)
        self._bodywork = Bodywork(engine, robots)
        self._sensors = FaultySensors(seed)
        self.injuries = Injuries(*robots.angles.shape)
        self._present: list[tuple[float, Injury]] = []
        """Each with the tick at which it ends."""
        self._watched: dict[int, Injury] = {}
        self._ticks = 0

    def begin(self, request: int, wanted: Failure, is_down: NDArray[np.bool_]) -> Verdict | None:
        """Let a failure strike; its verdict comes at once when there is nothing to watch,
        otherwise from `tick`."""
        reason = self._why_not(wanted, is_down)
        if reason:
            return refusal(reason)
        robot = self._names.index(wanted.robot)
        if wanted.failure == MEND:
            return self._mend(robot)
        try:
            has_process = robot in self._bodies.computers.policy_links
            usual = INJURIES.get(wanted.failure)
            kind = injury_for(wanted.failure, usual, has_process)
            injury = kind(robot, wanted, self._bodies)
        except ConfigurationError as error:
            return refusal(error)
        self._watched[request] = injury
        if FAILURES[wanted.failure].lasts is not Lasts.AN_INSTANT:
            self._present.append((self._end_of(injury), injury))
            self._add_up()
        return None

    def sense(self, elapsed_s: float = TICK_S) -> Mapping[str, Array]:
        """What the robots' sensors tell their walking policies, by field."""
        robots = self._bodies.robots
        truth = {
            'gravity': -robots.turn[:, 2],
            'rotation_rate': robots.rotation_rate,
            'angles': robots.angles,
            'speeds': robots.speeds,
            'position': robots.position,
            'charge': self._bodies.batteries.charge,
        }
        shown = self._sensors.show(truth, self.injuries.sensor_faults, elapsed_s)
        if shown is not truth:
            for injury in self._watched.values():
                if isinstance(injury, SensorFailure):
                    injury.compare(truth, shown)
        return shown

    def before_step(self, step_s: float) -> None:
        """To be called before every physics step."""
        for robot in np.flatnonzero(self.injuries.load_n).tolist():
            weight = np.array((0.0, 0.0, -self.injuries.load_n[robot]))
            self._bodies.robots.push(robot, weight, LOAD_AT)
        for injury in self._watched.values():
            injury.before_step(step_s)

    def tick(self, motion: Motion) -> list[tuple[int, Verdict]]:
        """Go on by one tick; returns the verdicts that are due, with their request numbers."""
        self._ticks += 1
        self._bodies.past.append(motion)
        verdicts = []
        for request, injury in list(self._watched.items()):
            verdict = injury.watch(motion)
            if verdict is not None:
                del self._watched[request]
                verdicts.append((request, verdict))
        return verdicts

    def end(self) -> list[Injury]:
        """End what is over; returns it. A failure that still waits for its effect is renewed."""
        self._present = [
            (self._end_of(injury) if end <= self._ticks and injury.is_waiting else end, injury)
            for end, injury in self._present
        ]
        over = [injury for end, injury in self._present if end <= self._ticks]
        if over:
            self._present = [one for one in self._present if one[1] not in over]
            self._add_up()
        return over

    def refit(self) -> None:
        """Make the engine what it should be, after a world was restored."""
        self._bodywork.follow(self.injuries)

    def _end_of(self, injury: Injury) -> float:
        """The tick at which a failure ends that begins now."""
        duration_s = injury.wanted.duration_s
        return self._ticks + math.ceil(duration_s / TICK_S) if duration_s else math.inf

    def _why_not(self, wanted: Failure, is_down: NDArray[np.bool_]) -> str | NotYetError:
        """Why a failure cannot strike; empty when it can."""
        if wanted.robot not in self._names:
            return f'no robot {wanted.robot!r}; there are {", ".join(self._names)}'
        wrong = '; '.join(f'{field} {why}' for field, why in offences(wanted))
        if wrong or wanted.failure == MEND:
            return wrong
        kind = INJURIES.get(wanted.failure) or OF_POLICY_PROCESSES.get(wanted.failure)
        if kind is None:
            return f'{wanted.failure} is no failure of bodies'
        if kind.needs_balance:
            robot = self._names.index(wanted.robot)
            if robot not in self._bodies.robots.dynamic:
                return 'the robot is kinematic: it has neither motors nor balance to lose'
            if is_down[robot]:
                return NotYetError('the robot lies on the floor')
        return ''

    def _mend(self, robot: int) -> Verdict:
        for injury in self._watched.values():
            injury.may_wait &= injury.robot != robot
        mended = [injury.name for _, injury in self._present if injury.robot == robot]
        self._present = [one for one in self._present if one[1].robot != robot]
        self._add_up()
        detail = f'ended: {", ".join(mended)}' if mended else 'nothing was wrong with its body'
        return Verdict(True, bool(mended), detail)

    def _add_up(self) -> None:
        """Work out what all present failures do together."""
        injuries = self.injuries
        injuries.heal()
        for _, injury in self._present:
            injury.impair(injuries)
            if injury.handicap.reason:
                injuries.handicaps += ((injury.robot, injury.handicap),)
        self._bodywork.follow(injuries)
