# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the members of a group and their leader tell each other about the time."""

from __future__ import annotations

from typing import Annotated

import msgspec

from muster.core.time_steps import TimeStep
from muster.core.types import Moment

TOLERANCE_S = 60.0
"""[s] within which two clocks count as agreeing."""

Reading = tuple[Moment, Annotated[int, msgspec.Meta(ge=1, le=10**6)]]
"""What wall clocks show [s], and on how many robots."""


class ClockReport(msgspec.Struct, frozen=True, array_like=True):
    """From a robot, or the leader of a unit, to its leader."""

    sent_at: float
    """[s] the sender's steady clock; the answer carries it back."""
    at: Moment
    """[s] what the sender takes to be team time."""
    epoch: int | None
    """How many corrections that includes; None if it is only a guess."""
    recorded: int
    """How many corrections the sender's ledger has."""
    readings: Annotated[tuple[Reading, ...], msgspec.Meta(max_length=64)]


class TimeTold(msgspec.Struct, frozen=True, array_like=True):
    """The answer to a report that is out of step, from a leader who knows the time."""

    heard_at: float
    at: Moment
    epoch: int
    steps: tuple[TimeStep, ...]
    """The corrections that the reporter's ledger lacks."""
