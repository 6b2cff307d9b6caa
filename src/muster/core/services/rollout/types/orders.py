# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot is told to run, and what its driver says of that."""

from __future__ import annotations

from typing import Literal, TypeAlias

import msgspec

from muster.core.model_versions import Gates, Phase, Version

Mode: TypeAlias = Literal['load', 'shadow', 'act']


class ModelOrder(msgspec.Struct, frozen=True, kw_only=True):
    """What a robot is to run for one ladder."""

    ladder: str
    stable: Version | None = None
    """None: its own ladder file."""
    candidate: Version | None = None
    kept: Version | None = None
    """Stays on disk, to go back to."""
    mode: Mode = 'load'
    """Of the candidate."""
    run: int = 0
    step: int = 0
    gates: Gates = Gates()
    bandwidth_mbit_s: float = 20.0

    def replaces(self, known: ModelOrder, is_current: bool) -> bool:
        """Whether to follow this order instead of one that the robot has stored. Its ledger is
        behind after a restart, or in a new squad; a lease and a first step mean a new team."""
        is_new_team = is_current and self.run < known.run and self.step == 0
        return (self.run, self.step) >= (known.run, known.step) or is_new_team


class LadderStatus(msgspec.Struct, frozen=True, kw_only=True):
    """How one ladder of a robot fares."""

    ladder: str
    version: str = ''
    """That it acts on; empty: its own ladder file."""
    rung: str = ''
    latency_s: float = 0.0
    """Median of its recent requests; 0 before the first."""
    energy_j: float = 0.0
    """Of a request; 0 unless the ladder file states it, or `processor_w`."""
    run: int = 0
    step: int = 0
    """Of the order that `phase` is about."""
    phase: Phase | None = None
    """None while it runs what it should, and nothing is on trial."""
    fetched: float = 1.0
    """[0..1] of the files that it needs."""
    reason: str = ''
    """Why it has failed."""


class ModelsSensed(msgspec.Struct, frozen=True):
    """How the ladders fare that the robot runs."""

    statuses: tuple[LadderStatus, ...]
