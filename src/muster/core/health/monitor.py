# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Judges a robot by its fault tree: facts in, its mode and its reasons out.

A fault that is foreseen (`Limit.within_s`) counts like one that is there, so work and leadership
can be handed over before anything has failed. What nobody tells of is no fault, unless the tree
says so: a robot without a thermometer is not hot.

A leader hands over its role if it enters `LIMP` or `SAFE_HOLD`, or loses all its capabilities. A
prediction follows the last minute's trend. On `/diagnostics`, `<robot>: health` is at least a
warning while the robot is stopped, or unfit for any other reason.
"""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import dataclass

from muster.core.health.fault_tree import FaultTree, Mode
from muster.core.health.faults import Combination, Fault, Limit, Silence
from muster.core.health.handicaps import Handicap
from muster.core.health.trend import Trend

STALE_S = 10.0
"""[s] after which a number that nobody repeats neither raises nor clears a fault."""
RELIEF = 2.0
"""Times `Limit.within_s` from which on a fault is foreseen no more. Trends waver."""


@dataclass(frozen=True)
class Finding:
    """One fault, as it was judged."""

    is_there: bool
    words: str
    """What was seen."""


@dataclass(frozen=True)
class Condition:
    """How a robot is."""

    mode: Mode
    handicap: Handicap
    """What it means for its body."""
    findings: dict[str, Finding]
    """Of each fault, in the order of the tree."""


class _Latch:
    """Something is so once it was so for a while, and until it was not for as long."""

    def __init__(self) -> None:
        self.is_on = False
        self._changing_since = math.inf

    def update(self, is_on: bool, is_off: bool, for_s: float, now: float) -> bool:
        """Between on and off, it stays as it is."""
        if not (is_off if self.is_on else is_on):
            self._changing_since = math.inf
            return self.is_on
        self._changing_since = min(self._changing_since, now)
        if now - self._changing_since >= for_s:
            self.is_on = not self.is_on
            self._changing_since = math.inf
        return self.is_on


class Health:
    """Of one robot. All times are of one clock that never jumps [s]."""

    def __init__(self, tree: FaultTree) -> None:
        self._tree = tree
        self._order = tree.order()
        self._began_at = math.inf
        self._latches = {name: _Latch() for name in self._order}
        self._foreseen = {name: _Latch() for name in self._order}
        self._facts: dict[str, Trend] = {
            fault.fact: Trend()
            for fault in tree.faults.values()
            if not isinstance(fault, Combination)
        }

    @property
    def facts(self) -> frozenset[str]:
        """Names of the numbers that it asks for."""
        return frozenset(self._facts)

    def note(self, fact: str, value: float, now: float) -> None:
        """A number was told. One that nobody asks for, or that is none, is ignored."""
        if fact in self._facts and math.isfinite(value):
            self._facts[fact].add(value, now)

    def judge(self, now: float) -> Condition:
        """How the robot is. To be called about once a second."""
        self._began_at = min(self._began_at, now)
        judged: dict[str, Finding] = {}
        for name in self._order:
            judged[name] = self._find(name, self._tree.faults[name], judged, now)
        findings = {name: judged[name] for name in self._tree.faults}
        present = [
            one
            for one in self._tree.provisions
            if any(findings[name].is_there for name in one.when)
        ]
        causes = sorted(
            {
                words
                for one in present
                for name in one.when
                if findings[name].is_there
                for words in self._causes(name, findings)
            }
        )
        mode = max((one.mode for one in present), default=Mode.NOMINAL)
        speed_factor = min((one.speed_factor for one in present), default=1.0)
        handicap = Handicap(
            speed_factor=0.0 if mode is Mode.SAFE_HOLD else speed_factor,
            lost_capabilities=frozenset().union(*(one.loses for one in present)),
            reason='; '.join(causes),
            is_limping=mode is Mode.LIMP,
        )
        return Condition(mode, handicap, findings)

    def _find(self, name: str, fault: Fault, judged: dict[str, Finding], now: float) -> Finding:
        match fault:
            case Combination(of=parts, least=least):
                there = sum(judged[part].is_there for part in parts)
                words = f'{there} of {len(parts)} are there, and {least} are enough'
                return Finding(there >= least, words)
            case Silence(fact=fact, after_s=after_s):
                silent_s = now - max(self._facts[fact].heard_at, self._began_at)
                words = f'{fact} was last told {silent_s:.0f} s ago'
                return Finding(silent_s > after_s, words)
            case Limit(fact=fact):
                return self._measure(name, fault, self._facts[fact], now)

    def _measure(self, name: str, limit: Limit, fact: Trend, now: float) -> Finding:
        latch, foreseen = self._latches[name], self._foreseen[name]
        if now - fact.heard_at > STALE_S:
            if latch.update(False, False, 0.0, now) | foreseen.update(False, False, 0.0, now):
                return Finding(True, f'{limit.fact} was {fact.value:.4g}, and has fallen silent')
            return Finding(False, f'{limit.fact} is not told')
        left_s = fact.seconds_until(limit.bound) if limit.within_s else math.inf
        is_beyond = limit.is_beyond(fact.value, limit.bound)
        is_well = not limit.is_beyond(fact.value, limit.clears_at)
        is_far = is_well and limit.clears_at != limit.bound
        is_there = latch.update(is_beyond, is_well, limit.for_s, now)
        is_on = is_there | foreseen.update(
            not is_far and left_s <= limit.within_s,
            is_far or left_s > RELIEF * limit.within_s,
            limit.for_s,
            now,
        )
        side = 'above' if limit.is_above else 'below'
        words = f'{limit.fact} is {fact.value:.4g}'
        if is_on and not is_beyond and math.isfinite(left_s):
            words += f', and will be {side} {limit.bound:g} in {left_s:.0f} s'
        elif is_on:
            words += f', {side} {limit.bound if is_beyond else limit.clears_at:g}'
        return Finding(is_on, words)

    def _causes(self, name: str, findings: dict[str, Finding]) -> Iterator[str]:
        """What was measured beneath a fault that is there."""
        fault = self._tree.faults[name]
        if not isinstance(fault, Combination):
            yield findings[name].words
            return
        for part in fault.of:
            if findings[part].is_there:
                yield from self._causes(part, findings)
