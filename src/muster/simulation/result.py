# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The result of a run in virtual time, and the figures that are added up over many."""

from __future__ import annotations

import msgspec

from muster.simulation.faults import Fault


class Totals(msgspec.Struct, frozen=True, kw_only=True):
    """The figures that are added up over many runs."""

    events: int
    executions: int
    handovers: int
    elections: int
    charges: int
    """Visits to docks."""
    dock_waits: int
    """Those for which a robot had to wait until others had left."""
    passages: int = 0
    """Ways through, or into, parts of the roadmap with room for one robot."""
    tasks: dict[str, int]
    """Number of tasks by state, at the end."""
    bites: dict[str, int]
    """What the faults did."""
    exemptions: dict[str, int] = {}
    """How often each `Exemption` applied."""
    situations: dict[str, int] = {}
    """The number of shifts that reached each `Situation`."""
    worst_wait_s: float
    """Longest that a task stood still while the team could have moved it."""
    unchecked: tuple[str, ...] = ()
    """The invariants that a run did not check, or only in part."""


class RunResult(Totals, frozen=True, kw_only=True):
    """What a run came to."""

    seed: int
    robots: int
    seconds: float
    faults: tuple[Fault, ...]
    violation: str
    """Empty when every promise held."""
    trace: tuple[str, ...]
    squads: int = 1
    sent_per_robot_s: float = 0.0
    """Envelopes, over the whole run."""
    has_jobs: bool = False
    """It had missions and a schedule."""
