# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares a new version with the old one on the same requests, and judges the gates.

A fallback rung that has changed must pass the gates of bad outputs and disagreement too. Changed
preprocessing, or a changed decoder, changes every rung. A rung with a new name is compared with
the old version's outputs.
"""

from __future__ import annotations

import statistics
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

from numpy.typing import NDArray

from muster.core.model_versions import Gates, Phase
from muster.extensions.rollout.rules.comparison import Comparison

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


@dataclass
class _Pair:
    """What an old and a new rung have done with the same requests."""

    comparison: Comparison
    calls: int = 0
    warm_calls: int = 0
    served: int = 0
    """Those of the warm calls that the new rung has served."""
    old: _Tally = field(default_factory=_Tally)
    new: _Tally = field(default_factory=_Tally)

    def add(self, old: Call, new: Call, deadline_s: float, is_warm: bool) -> None:
        self.calls += 1
        self.old.add(old, deadline_s)
        self.new.add(new, deadline_s)
        self.warm_calls += is_warm
        if is_warm and new.outputs and new.is_best_rung:
            self.served += 1
            if old.outputs:
                self.comparison.add(old.outputs, new.outputs)

    def bad_outputs(self, gates: Gates) -> str:
        is_bad = self.new.bad - self.old.bad > gates.max_bad_outputs
        return f'bad outputs: {self.new.bad} in {self.calls} requests; {self.new.flaw}' * is_bad

    def disagreement(self, gates: Gates) -> str:
        if self.comparison.requests < max(gates.min_calls, 1):
            return ''
        size, example = self.comparison.worst()
        if size <= gates.max_disagreement:
            return ''
        return f'disagreement: {size:.3g}, above {gates.max_disagreement:g}, in {example}'


class Trial:
    """One step of a roll-out on one robot. Times are [s] on its steady clock.

    Parameters
    ----------
    compare : makes the comparison of two rungs.
    fallbacks : the names of the fallback rungs that must pass too.
    """

    def __init__(
        self,
        gates: Gates,
        deadline_s: float,
        now: float,
        compare: Callable[[], Comparison] = Comparison,
        fallbacks: Iterable[str] = (),
    ) -> None:
        self._gates = gates
        self._deadline_s = deadline_s
        self._ends_at = now + gates.stage_s
        self._recovered_at = now + RECOVERY_S
        self._best = _Pair(compare())
        self._fallbacks = {name: _Pair(compare()) for name in fallbacks}

    @property
    def calls(self) -> int:
        """The requests that both versions have served."""
        return self._best.calls

    def add(self, old: Call, new: Call, is_warm: bool = True) -> None:
        """Both versions have served the same request. Outputs are not compared until recurrent
        networks are warm."""
        if not old.is_refusal:  # the caller's fault, unless only the new version refuses
            self._best.add(old, new, self._deadline_s, is_warm)

    def add_fallback(self, rung: str, old: Call, new: Call, is_warm: bool = True) -> None:
        """The same for a fallback rung and the one that it replaces."""
        self._fallbacks[rung].add(old, new, self._deadline_s, is_warm)

    @property
    def disagreement(self) -> float:
        """Of the output that differs most."""
        return self._best.comparison.worst().size

    def verdict(self, now: float) -> tuple[Phase, str]:
        """The phase, and for a failure the gate with its measured value."""
        gates, best = self._gates, self._best
        if failure := best.bad_outputs(gates):
            return Phase.FAILED, failure
        if self.calls >= max(gates.min_calls, 1) and (failure := self._failure(now)):
            return Phase.FAILED, failure
        for name, pair in self._fallbacks.items():
            failure = pair.bad_outputs(gates) or pair.disagreement(gates)
            if not failure and pair.calls >= RECOVERY_CALLS and not pair.new.best:
                failure = f'missed deadlines: no output in {pair.calls} requests'
            if failure:
                return Phase.FAILED, f'fallback rung {name}: {failure}'
        if now < self._ends_at:
            return Phase.TRYING, ''
        if all(one.served >= gates.min_calls for one in (best, *self._fallbacks.values())):
            return Phase.PASSED, ''
        return (Phase.IDLE if best.warm_calls < gates.min_calls else Phase.TRYING), ''

    def _failure(self, now: float) -> str:
        gates, old, new = self._gates, self._best.old, self._best.new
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
        if failure := self._best.disagreement(gates):
            return failure
        if old.latencies and is_over:
            before, after = map(statistics.median, (old.latencies, new.latencies))
            if after > max(gates.max_slowdown * before, before + NOISE * self._deadline_s):
                return f'latency: {1e3 * after:.3g} ms, against {1e3 * before:.3g} ms before'
        return ''
