# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the speed limits of loads that hands do not sense. Only the team's ledger knows them all:
one squad may pack a box that another carries."""

from __future__ import annotations

import math
from collections.abc import Iterable, Mapping

from muster.core.ledger.commands import SetHiddenLoads
from muster.core.ledger.loads.table import LoadRow, Location
from muster.core.ledger.state import LedgerState
from muster.core.load_kinds import LoadKinds, speed_with
from muster.core.types import HiddenLoads


def speed_of_row(kinds: LoadKinds, ledger: LedgerState, row: LoadRow) -> float:
    """[m/s] allowed with a load of the table, by its name and the task that has last moved it."""
    task = ledger.tasks.get(row.task_id)
    return speed_with(kinds, [row.name], task.spec.load_kind if task else '')


class HiddenLoadWatch:
    """Kept by the team's leader for one term."""

    def __init__(self, ledger: LedgerState, kinds: LoadKinds) -> None:
        self._ledger, self._kinds = ledger, kinds
        self._version, self._found = -1, HiddenLoads()

    def due(self) -> SetHiddenLoads | None:
        """Return what the leader is to propose, if the ledger has something else."""
        table, known = self._ledger.loads, self._ledger.duty.hidden_loads or HiddenLoads()
        if self._kinds and table.version != self._version:
            boxes = ((name, table.contents_of(name)) for name in sorted(table.filled))
            carriers = {x.holder for x in table.rows.values() if x.location == Location.ROBOT}
            robots = (
                (name, [x for x in table.held_by(Location.ROBOT, name) if x.report.at is None])
                for name in sorted(carriers)
            )
            self._version = table.version
            self._found = HiddenLoads(
                self._limits(boxes, known.packed), self._limits(robots, known.aboard)
            )
        return SetHiddenLoads(self._found) if self._found != known else None

    def _limits(
        self, holders: Iterable[tuple[str, list[LoadRow]]], before: Mapping[str, float]
    ) -> dict[str, float]:
        """A holder keeps its limit while it has a load whose task the ledger has forgotten."""
        found = {}
        for name, rows in holders:
            speeds = [speed_of_row(self._kinds, self._ledger, row) for row in rows]
            if any(row.task_id not in self._ledger.tasks for row in rows):
                speeds.append(before.get(name, math.inf))
            if (speed := min(speeds, default=math.inf)) < math.inf:
                found[name] = speed
        return found
