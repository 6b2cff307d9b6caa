# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finding the few faults that matter in a failing run.

Delta debugging (Zeller and Hildebrandt, *Simplifying and Isolating Failure-Inducing Input*, 2002):
leave out ever smaller parts of the schedule for as long as the run still breaks the same promise.
"""

from __future__ import annotations

import logging
from collections.abc import Callable, Sequence
from typing import Any, Protocol, TypeVar

_LOGGER = logging.getLogger(__name__)

Fault = TypeVar('Fault')
AnyFault = TypeVar('AnyFault', covariant=True)


class Verdict(Protocol[AnyFault]):
    """What a run came to."""

    @property
    def faults(self) -> tuple[AnyFault, ...]: ...

    @property
    def violation(self) -> str:
        """Which promise was broken, at what time and how; empty when none was."""


Result = TypeVar('Result', bound=Verdict[object])


def promise_of(result: Verdict[object]) -> str:
    """Which promise was broken."""
    return result.violation.split(' at ')[0]


def shrink_failure(
    result: Result,
    run: Callable[[tuple[Any, ...]], Result | None],
    symptom: Callable[[Result], str] = promise_of,
) -> Result:
    """The same failure with as few faults as possible; the run itself if it does not repeat.

    `run` makes the run again with the faults that it is given, or returns None to give up.
    """

    def still_fails(faults: tuple[object, ...]) -> bool:
        nonlocal result
        if (again := run(faults)) is not None and symptom(again) == symptom(result):
            result = again
        return result is again

    shrink_schedule(result.faults, still_fails)
    return result


def shrink_schedule(
    faults: Sequence[Fault], still_fails: Callable[[tuple[Fault, ...]], bool]
) -> tuple[Fault, ...]:
    """A schedule from which no single fault can be left out without the failure going away.

    `still_fails` runs a schedule; it is called with at most about n^2 / 2 schedules for n faults.
    """
    kept = tuple(faults)
    parts = 2
    while kept:
        size = max(1, len(kept) // parts)
        for start in range(0, len(kept), size):
            fewer = kept[:start] + kept[start + size :]
            if _fails_again(still_fails, fewer):
                kept = fewer
                parts = max(parts - 1, 2)
                break
        else:
            if size == 1:
                return kept
            parts = min(len(kept), parts * 2)
    return kept


def _fails_again(
    still_fails: Callable[[tuple[Fault, ...]], bool], faults: tuple[Fault, ...]
) -> bool:
    """A crash of a smaller run is a second finding. It is shown, and the first is not lost."""
    try:
        return still_fails(faults)
    except Exception:
        _LOGGER.exception('A smaller run crashed, and shrinking goes on without it: %s', faults)
        return False
