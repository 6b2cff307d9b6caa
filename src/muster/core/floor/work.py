# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Counts the work of the traffic controller, so that it can stop in time for a heartbeat.

The core has no clock. Each piece of work instead adds the time that it takes on a core of about
2 GHz. The simulation charges the same sum, so a run is the same on every computer.
"""

from __future__ import annotations

from muster.core import kernel

SLICE_S = 0.02
"""[s] of work in one round, after which the controller begins nothing that can wait."""
SEARCH_S = 0.012
"""[s] of work after which one search is given up."""
UNIT_S = 4e-9
"""[s] for each unit of work that a compiled kernel counts."""
PLAIN_FACTOR = 2000.0
"""By which kernels are slower without numba."""


class SliceSpentError(Exception):
    """Planning must go on in the next round. What it has worked out so far is cached."""


class Work:
    """Of one traffic controller."""

    def __init__(self) -> None:
        self.seconds = 0.0
        """All that it has done."""
        self._began = 0.0

    @property
    def unit_s(self) -> float:
        """[s] for each unit of work that a kernel counts."""
        return UNIT_S if kernel.runs_compiled() else UNIT_S * PLAIN_FACTOR

    @property
    def slices(self) -> float:
        """The work of this round, in slices."""
        return (self.seconds - self._began) / SLICE_S

    @property
    def is_spent(self) -> bool:
        return self.seconds - self._began >= SLICE_S

    def slices_after(self, microseconds: float) -> float:
        """What `slices` would be after some more work."""
        return self.slices + 1e-6 * microseconds / SLICE_S

    def begin_round(self) -> None:
        self._began = self.seconds

    def add(self, microseconds: float) -> None:
        self.seconds += 1e-6 * microseconds

    def stop_if_spent(self) -> None:
        """Call this after work whose result is cached, so that each round gets further."""
        if self.is_spent:
            raise SliceSpentError
