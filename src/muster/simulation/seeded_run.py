# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a run of a team and a run of a Raft group have in common: a seed, a time and a trace."""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable

from muster.core.types import MusterError
from muster.simulation.agenda import Agenda
from muster.simulation.referees.referee import InvariantViolationError


def stream_of(seed: int, name: str) -> random.Random:
    """Random numbers for one purpose: leaving out a fault must not change the rest of a run."""
    return random.Random(f'{seed}/{name}')


class SeededRun:
    """A run that is a pure function of its seed. Use it once."""

    def __init__(self, seed: int) -> None:
        self.seed = seed
        self.agenda = Agenda()
        self.trace: list[str] = []
        self.bites: Counter[str] = Counter()
        """What the faults did."""

    def note(self, text: str) -> None:
        """Add a line to the trace."""
        self.trace.append(f'{self.agenda.now:9.4f} {text}')

    def stream(self, name: str) -> random.Random:
        return stream_of(self.seed, name)

    def _violation_in(self, play: Callable[[], None]) -> str:
        """Play to the end, or to the first violation, and return that."""
        try:
            play()
        except InvariantViolationError as error:
            return str(error)
        except (MusterError, AssertionError) as error:
            return f'{type(error).__name__} at {self.agenda.now:.3f} s: {error}'
        return ''
