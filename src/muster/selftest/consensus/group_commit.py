# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writing as a driver does it: one sync at a time, and each for all that has come up meanwhile."""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, field

from muster.core.raft import Record
from muster.simulation.disk import Disk


@dataclass(frozen=True)
class Batch:
    """Records that go to the disk together."""

    sequence: int
    records: tuple[Record, ...]
    is_checkpoint: bool


@dataclass
class GroupCommit:
    """The writes of one process."""

    disk: Disk[Record]
    on_durable: Callable[[int], None]
    """Called with the sequence up to which all is durable; `go_on` is due then."""
    on_refused: Callable[[], None]
    _waiting: list[Batch] = field(default_factory=list)

    def write(self, batch: Batch) -> None:
        self._waiting.append(batch)
        self.go_on()

    def go_on(self) -> None:
        """Hand over what waits, if the disk is free. A checkpoint goes alone."""
        if self.disk.is_writing or not self._waiting:
            return
        count = 1
        if not self._waiting[0].is_checkpoint:
            while count < len(self._waiting) and not self._waiting[count].is_checkpoint:
                count += 1
        together, self._waiting = self._waiting[:count], self._waiting[count:]
        records = tuple(record for one in together for record in one.records)
        batch = Batch(together[-1].sequence, records, together[0].is_checkpoint)
        self.disk.write(batch, self.on_durable, self.on_refused)
