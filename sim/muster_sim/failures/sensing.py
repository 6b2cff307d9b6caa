# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""sensor_dropout, _freeze, _bias, _drift, _noise, _nan, and camera_blackout: senses that fail.

What a broken sensor shows instead of the truth is computed in `muster_sim.sensors.faulty`.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import ClassVar

import numpy as np
from numpy.typing import NDArray

from muster.core.health.handicaps import Handicap
from muster.runtime.faults.failures import SENSORS, Failure
from muster_sim.failures.injuries import Injuries
from muster_sim.failures.injury import Bodies, Injury, Motion
from muster_sim.sensors.fault import CAMERA, SensorFault, Shows
from muster_sim.sensors.faulty import MAIN

Array = NDArray[np.float64]


class SensorFailure(Injury):
    """Has bitten when readings are missing, or farther from the truth than is usual."""

    needs_balance = False
    shows: ClassVar[Shows]

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self._sensor = wanted.sensor or SENSORS[0]
        self.fault = SensorFault(robot, self._sensor, self.shows, self.severity)
        self._off = 0.0
        self._missing = 0

    def impair(self, injuries: Injuries) -> None:
        injuries.sensor_faults += (self.fault,)

    def compare(self, truth: Mapping[str, Array], shown: Mapping[str, Array]) -> None:
        """Look at one reading of all robots."""
        main = MAIN[self._sensor]
        self._missing += self.shows in (Shows.NOTHING, Shows.NO_NUMBERS)
        off = np.abs(shown[main.field][self.robot] - truth[main.field][self.robot]).max()
        if np.isfinite(off):
            self._off = max(self._off, float(off))

    def look(self, motion: Motion) -> None:
        self.has_bitten = bool(self._missing) or self._off > 2.0 * MAIN[self._sensor].usual

    def proof(self) -> tuple[str, Mapping[str, float]]:
        if self._missing:
            what = 'missing' if self.shows is Shows.NOTHING else 'no numbers'
            detail = f'{self._missing} readings of {self._sensor} are {what}'
            return detail, {'missing': self._missing}
        main = MAIN[self._sensor]
        unit = f' {main.unit}'.rstrip()
        return f'{self._sensor} was off by up to {self._off:.3f}{unit}', {'off': self._off}


class SensorDropout(SensorFailure):
    """Whoever goes by the sensor keeps the last reading, or notices the silence."""

    shows = Shows.NOTHING


class SensorFreeze(SensorFailure):
    """Nobody can tell it from a body that stands still."""

    shows = Shows.THE_SAME


class SensorBias(SensorFailure):
    """By the same amount along every axis."""

    shows = Shows.SHIFTED


class SensorDrift(SensorFailure):
    """Too slowly for a jump, so only the end of the failure shows as one."""

    shows = Shows.DRIFTING


class SensorNoise(SensorFailure):
    """White, and anew in every reading."""

    shows = Shows.SCATTERED


class SensorNan(SensorFailure):
    """As from a driver that has divided by zero."""

    shows = Shows.NO_NUMBERS


class CameraBlackout(Injury):
    """Has bitten when there is something that the robot would have recognised."""

    needs_balance = False
    handicap = Handicap(lost_capabilities=frozenset({'camera'}), reason='a black camera')

    def __init__(self, robot: int, wanted: Failure, bodies: Bodies) -> None:
        super().__init__(robot, wanted, bodies)
        self.fault = SensorFault(robot, CAMERA, Shows.NOTHING)

    def impair(self, injuries: Injuries) -> None:
        injuries.sensor_faults += (self.fault,)

    def look(self, motion: Motion) -> None:
        self.has_bitten = self.bodies.things > 0

    def proof(self) -> tuple[str, Mapping[str, float]]:
        things = self.bodies.things
        told = f'recognises {things} parcels no more' if things else 'there was nothing to see'
        return f'pictures are black; {told}', {'lost_sight_of': things}
