# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares a new version with the old one on the same requests, and judges the gates."""

from __future__ import annotations

import math
import statistics
from collections import deque
from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Any

import numpy as np
from numpy.typing import NDArray

from muster.core.model_versions import Gates, Phase

GIVEN_UP = 0.7
"""Share of the deadline after which a ladder may give a call up, for the sake of its fallback."""
NOISE = 0.1
"""Share of the deadline by which latencies may differ, whatever their ratio."""
FEW_MISSES = 5
"""So few missed deadlines are put down to the scheduler."""
MOSTLY = 0.5
"""Share of the requests that a version's best rung may serve less often than the old one's."""
RECOVERY_CALLS, RECOVERY_S = 200, 10.0
"""After which a best rung that a stall has demoted is back."""
WINDOW = 1000


@dataclass(frozen=True)
class Call:
    """How one version served one request."""

    took_s: float
    outputs: Sequence[NDArray[Any]] = ()
    """None if it had no fresh result."""
    is_best_rung: bool = True
    flaw: str = ''
    """Why an output was rejected that came in time, or why the input was refused."""
    is_refusal: bool = False


@dataclass
class _Tally:
    best: int = 0
    missed: int = 0
    bad: int = 0
    flaw: str = ''
    latencies: deque[float] = field(default_factory=lambda: deque(maxlen=WINDOW))

    def add(self, call: Call, deadline_s: float) -> None:
        if call.outputs and call.is_best_rung:
            self.best += 1
            self.latencies.append(call.took_s)
        # After one stall a ladder may decline many requests at once; those are not counted.
        self.missed += call.took_s > (1.0 if call.outputs else GIVEN_UP) * deadline_s
        self.bad += bool(call.flaw)
        self.flaw = call.flaw or self.flaw


class Trial:
    """One step of a roll-out on one robot. Times are [s] on its steady clock."""

    def __init__(self, gates: Gates, deadline_s: float, now: float) -> None:
        self.calls = 0
        self._gates = gates
        self._deadline_s = deadline_s
        self._ends_at = now + gates.stage_s
        self._recovered_at = now + RECOVERY_S
        self._old, self._new = _Tally(), _Tally()
        self._differences: dict[int, tuple[float, float, bool]] = {}
        """By output: the sums of `_terms`, and whether they are squares."""

    def add(self, old: Call, new: Call) -> None:
        """Both versions have served the same request."""
        if old.is_refusal:  # the caller's fault, unless only the new version refuses
            return
        self.calls += 1
        self._old.add(old, self._deadline_s)
        self._new.add(new, self._deadline_s)
        if old.outputs and new.outputs and new.is_best_rung:
            for index, pair in enumerate(zip(old.outputs, new.outputs, strict=False)):
                difference, size = _terms(*pair)
                before = self._differences.get(index, (0.0, 0.0, False))
                is_float = pair[0].dtype.kind == 'f'
                self._differences[index] = before[0] + difference, before[1] + size, is_float

    @property
    def disagreement(self) -> float:
        """Of the output that differs most."""
        ratios = (
            (difference / max(size, 1e-30), is_float)
            for difference, size, is_float in self._differences.values()
        )
        return max((math.sqrt(one) if is_float else one for one, is_float in ratios), default=0.0)

    def verdict(self, now: float) -> tuple[Phase, str]:
        """The phase, and for a failure the gate with its measured value."""
        gates, old, new = self._gates, self._old, self._new
        if new.bad - old.bad > gates.max_bad_outputs:
            return Phase.FAILED, f'bad outputs: {new.bad} in {self.calls} requests; {new.flaw}'
        if self.calls >= max(gates.min_calls, 1) and (failure := self._failure(now)):
            return Phase.FAILED, failure
        if now < self._ends_at:
            return Phase.TRYING, ''
        if new.best >= gates.min_calls:
            return Phase.PASSED, ''
        return (Phase.IDLE if self.calls < gates.min_calls else Phase.TRYING), ''

    def _failure(self, now: float) -> str:
        gates, old, new = self._gates, self._old, self._new
        is_over = now >= self._ends_at
        more_missed = new.missed - old.missed
        if is_over and more_missed > max(FEW_MISSES, gates.max_missed * self.calls):
            return f'missed deadlines: {new.missed} of {self.calls}, against {old.missed} before'
        is_demoted = new.best < gates.min_calls and old.best - new.best > MOSTLY * self.calls
        if is_demoted and self.calls >= RECOVERY_CALLS and now >= self._recovered_at:
            why = new.flaw or 'it is too slow for the deadline'
            return f'missed deadlines: its best rung served {new.best} of {self.calls}; {why}'
        if new.best < max(gates.min_calls, 1):
            return ''
        if not self.disagreement <= gates.max_disagreement:
            return f'disagreement: {self.disagreement:.3g}, above {gates.max_disagreement:g}'
        if old.latencies and is_over:
            before, after = map(statistics.median, (old.latencies, new.latencies))
            if after > max(gates.max_slowdown * before, before + NOISE * self._deadline_s):
                return f'latency: {1e3 * after:.3g} ms, against {1e3 * before:.3g} ms before'
        return ''


def _terms(old: NDArray[Any], new: NDArray[Any]) -> tuple[float, float]:
    """The squared difference and the squared old values; for integers, a share and 1."""
    if old.dtype.kind != 'f':
        share = float(np.mean(old != new)) if old.shape == new.shape and old.size else 0.0
        return (share if old.shape == new.shape else 1.0), 1.0
    old64 = old.astype(np.float64).ravel()
    size = float(old64 @ old64)
    if old.shape != new.shape:  # such as another number of detections
        return size, size
    difference = new.ravel() - old64
    return float(difference @ difference), size
