# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A correction of team time, as the sections of the ledger follow it."""

from __future__ import annotations

from typing import NamedTuple

from muster.core.time_steps import Cause, TimeStep


class Correction(NamedTuple):
    """A correction of team time."""

    step: TimeStep
    wrong_since: float
    """[s] If the step adds the time for which the team was off, earlier waits include that."""
    is_complete: bool
    """The team has `Feature.SECTIONS`. Earlier releases moved only tasks and schedules."""

    @property
    def by_s(self) -> float:
        """The error of the clock. Time that has truly passed during a power cut is none."""
        return 0.0 if self.step.cause is Cause.POWER_OFF else self.step.after - self.step.before

    def shift(self, moment: float, began: float | None = None) -> float:
        """Return the corrected start of a wait, or the end of one that `began` earlier."""
        is_moved = self.is_complete and (moment if began is None else began) > self.wrong_since
        return max(moment + self.by_s, 1e-3) if moment and is_moved else moment  # 0 means never.

    def keep_order(self, stamp: float) -> float:
        """Return a past event's time, moved back if later events would seem to precede it."""
        return self.shift(stamp) if self.by_s < 0 else stamp
