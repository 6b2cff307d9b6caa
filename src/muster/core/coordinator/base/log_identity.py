# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Detects that a member's log is not the one that its group has counted on.

Each start writes a random mark into the log, and the ledger records every member's newest
incarnation with its mark. Vote requests, appends and snapshots carry the sender's record of their
recipient, which checks it before it answers. docs/design/consensus.md has the safety argument.

If a robot's log lacks the recorded start, or the last index that it has acknowledged to the
leader, the robot answers nothing for 1 s. That gives the leader time to reveal whether a second
process is using the robot's name. The robot then raises `log_replaced`, takes a new incarnation
and marks its log as repaired, with a term that is further ahead than any election that its peers
can have missed. Like any repaired robot, it follows like a learner, and votes again once it has
caught up with a leader elected without it.

- A peer that holds the record gets no vote or acknowledgement from the robot with the replaced
  log.
- That robot gets no vote from such a peer either, because its log lacks the record and is
  therefore less up to date.
- With two voters, every commit needs both. The intact one holds everything, so the other may vote
  for it.
"""

from __future__ import annotations

import random
from collections.abc import Iterable
from contextlib import suppress
from typing import NamedTuple

from muster.core.ledger.commands import RecordLog, decode_command
from muster.core.ledger.ledger import Ledger
from muster.core.raft.messages import Entry, EntryKind, KnownLog
from muster.core.types import ProtocolError, RobotId

LIVES_SKIPPED = 100
"""By a member that has lost its log: more than it can have had unrecorded, and far fewer than an
admission skips."""
TERMS_SKIPPED = 10_000
"""More elections than the peer that reports the loss can have missed."""
DOUBT_S = 1.0
"""For which a member with another log answers nothing before it goes on. If its leader is answered
meanwhile, the log is not lost: this process is a second one of that name."""
_TAG = str(RecordLog.__struct_config__.tag).encode()


class Doubt(NamedTuple):
    """A peer has contradicted this member's log."""

    peer: RobotId
    incarnation: int
    term: int
    since: float
    """[s] steady."""


def draw_mark(rng: random.Random, now: float) -> int:
    """A mark for one start, never 0. Leaves `rng` as it is, for the election timeouts."""
    state = rng.getstate()
    bits = rng.getrandbits(32)
    rng.setstate(state)
    return (bits + int(now * 1e6)) % (2**32 - 1) + 1


class LogIdentities:
    """The marks in this member's log, and its records of the other members' logs."""

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        self._marks: dict[int, int] = {}
        self._logged: dict[RobotId, tuple[int, int]] = {}

    def booted(self, incarnation: int, mark: int) -> None:
        """Take a start of this member, oldest first. Skipped incarnations begin a new history."""
        if incarnation - 1 not in self._marks:
            self._marks.clear()
        self._marks[incarnation] = mark

    def contradicts(self, known: KnownLog) -> bool:
        """Whether a peer has recorded a start of this member that this log does not hold."""
        mark = self._marks.get(known.incarnation)
        if mark is None:
            return known.incarnation > max(self._marks)
        return bool(known.mark) and mark != known.mark

    def confirms(self, known: KnownLog | None) -> bool:
        """Whether a sender has recorded a start of this member, so that it has the group's log."""
        return known is not None and (known.mark or None) == self._marks.get(known.incarnation, 0)

    def scan(self, records: Iterable[object]) -> None:
        """Take records from entries that are not applied yet: a restarted member applies nothing
        until there is a leader. A record is true even if it is never committed."""
        for one in records:
            if isinstance(one, Entry) and one.kind is EntryKind.COMMAND and _TAG in one.data:
                with suppress(ProtocolError):  # reported if the entry is applied
                    if isinstance(command := decode_command(one.data), RecordLog):
                        life = (command.incarnation, command.mark)
                        self._logged[command.robot] = max(life, self.of(command.robot))

    def of(self, robot: RobotId) -> tuple[int, int]:
        """The newest known incarnation of a member, and its mark; 0 for what is not known."""
        ledger = self._ledger
        entry = None if ledger.is_of_units else ledger.roster.get(robot)
        return max(
            self._logged.get(robot, (0, 0)),
            ledger.logs.get(robot, (0, 0)),
            (entry.incarnation if entry else 0, 0),
        )
