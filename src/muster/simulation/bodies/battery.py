# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a simulated body has left to go on."""

from __future__ import annotations

import math

from muster.core.types import Pose2D
from muster.simulation.agenda import Agenda

G1_BATTERY = (0.01, 0.8)
"""For `Battery.imitate`: a G1 reports whole percent. The taper is that of usual lithium cells."""


def in_steps(level: float, step: float) -> float:
    """[0..1] as a gauge of some resolution shows a charge; a step of 0 is exact."""
    return round(math.floor(level / step + 1e-9) * step, 9) if step else level


class Battery:
    """A charge that sinks or rises steadily until something else is drawn.

    Parameters
    ----------
    capacity_j : [J] when full.
    level : [0..1] charge at the start.
    idle_w : [W] drawn when nothing is done.
    """

    def __init__(self, agenda: Agenda, capacity_j: float, level: float, idle_w: float) -> None:
        self.capacity_j = capacity_j
        self.gauge_step, self.taper_above = 0.0, 1.0
        self.dead_docks: set[Pose2D] = set()
        self.false_reading: float | None = None
        """What a faulty gauge shows at present."""
        self._agenda = agenda
        self._level = level
        self._idle_w = idle_w
        self._watts = idle_w
        self._since = agenda.now

    @property
    def level(self) -> float:
        """[0..1] at this moment."""
        spent_j = self._watts * (self._agenda.now - self._since)
        return min(1.0, max(0.0, self._level - spent_j / self.capacity_j))

    @property
    def reading(self) -> float:
        """[0..1] as the gauge shows it."""
        if self.false_reading is not None:
            return self.false_reading
        return in_steps(self.level, self.gauge_step)

    def imitate(self, gauge_step: float, taper_above: float) -> None:
        """Show the charge in steps, and take less power above some charge, as real packs do."""
        self.gauge_step, self.taper_above = gauge_step, taper_above

    def misread(self, reading: float, seconds: float) -> None:
        """Show a wrong charge for a while."""
        self.false_reading = reading
        self._agenda.after(seconds, lambda: setattr(self, 'false_reading', None))

    def swap(self, level: float) -> None:
        """Become another battery with this charge."""
        self._level, self._since = level, self._agenda.now

    def draw(self, watts: float) -> None:
        """From now on, this much flows out; in, if negative."""
        self._level = self.level
        self._since = self._agenda.now
        self._watts = watts

    def lose(self, share: float) -> None:
        """Lose a share [0..1] of a full charge at once."""
        self.draw(self._watts)
        self._level = max(0.0, self._level - share)

    def rest(self) -> None:
        """From now on, the body stands."""
        self.draw(self._idle_w)

    def seconds_until(self, level: float, watts_in: float) -> float:
        """[s] of charging until a level is reached; 0 above it."""
        return max(0.0, level - self.level) * self.capacity_j / watts_in
