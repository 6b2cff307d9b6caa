# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The leader's part of a roll-out: from the robots' reports, when to go on or back.

A robot that has had no leader for 30 s stops acting on a version that is on trial, and the leader
ends a roll-out whose canary has been silent for as long.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import NamedTuple

from muster.core.model_versions import ModelReport, Phase, Rollout, Stage

SETTLE_S = 3.0
"""[s] after a step or an election within which the reports of all robots have arrived."""
SILENCE_S = 30.0
"""[s] without a report after which the robots of a step are given up. A robot that is cut off for
so long has gone back to the old version by itself."""


class Transition(NamedTuple):
    """The next step of a roll-out."""

    stage: Stage
    joining: tuple[str, ...] = ()
    """Robots that begin to act on the new version."""
    reason: str = ''


class StagePlanner:
    """Of one leader in one term. All that must outlast it is in the `Rollout`."""

    def __init__(self) -> None:
        self._seen: dict[str, tuple[tuple[int, int], float, float]] = {}
        """By ladder: run and step, when they were first seen, and when their robots last were."""

    def next(
        self, rollout: Rollout, all_reports: Iterable[ModelReport], now: float
    ) -> Transition | None:
        """What is due at steady time `now`, given the reports of the robots that are heard."""
        if rollout.stage.is_final:
            return None
        ladder, key = rollout.plan.ladder, (rollout.run, rollout.step)
        reports = sorted(
            (one for one in all_reports if (one.ladder, one.run) == (ladder, rollout.run)),
            key=lambda one: one.robot,
        )
        for one in reports:
            if one.phase is Phase.FAILED:
                return Transition(Stage.ROLLED_BACK, reason=f'{one.robot}: {one.reason}')
        tried = [one for one in reports if one.robot in rollout.acting or not rollout.acting]
        known, began_at, heard_at = self._seen.get(ladder, (None, now, now))
        if known != key:
            began_at = heard_at = now
        self._seen[ladder] = key, began_at, now if tried else heard_at
        if not tried and now - heard_at > SILENCE_S:
            return Transition(Stage.ROLLED_BACK, reason=_silence(rollout))
        if not tried or now - began_at < SETTLE_S:
            return None
        if rollout.is_promoted or (not rollout.is_paused and _has_passed(rollout, tried)):
            return _following(rollout, reports)
        return None


def _silence(rollout: Rollout) -> str:
    if rollout.acting:
        return f'nothing was heard of {", ".join(rollout.acting[:8])} for {SILENCE_S:g} s'
    return f'no robot runs the ladder {rollout.plan.ladder}; see `ladders` in the team file'


def _has_passed(rollout: Rollout, tried: Sequence[ModelReport]) -> bool:
    phases = [one.phase if one.step == rollout.step else Phase.TRYING for one in tried]
    if rollout.stage is Stage.TRANSFER:
        return all(phase is Phase.READY for phase in phases)
    if rollout.stage is Stage.WAVE:  # an idle squad cannot show anything, and need not
        return all(phase in (Phase.PASSED, Phase.IDLE) for phase in phases)
    return Phase.PASSED in phases and Phase.TRYING not in phases


def _following(rollout: Rollout, reports: Sequence[ModelReport]) -> Transition | None:
    if rollout.stage is Stage.TRANSFER:
        return Transition(Stage.SHADOW)
    if rollout.stage is Stage.SHADOW:
        loaded = [one for one in reports if one.phase not in (Phase.FETCHING, Phase.LOADING)]
        wanted = [one for one in loaded if rollout.plan.canary in ('', one.robot)]
        canary = min(wanted, key=lambda one: one.phase is not Phase.PASSED, default=None)
        return None if canary is None else Transition(Stage.CANARY, (canary.robot,))
    waiting = [one for one in reports if one.robot not in rollout.acting]
    if not waiting:
        return Transition(Stage.ALL)
    begun = {one.squad for one in reports if one.robot in rollout.acting}
    squad = min((one.squad for one in waiting), key=lambda name: (name not in begun, name))
    return Transition(Stage.WAVE, tuple(one.robot for one in waiting if one.squad == squad))
