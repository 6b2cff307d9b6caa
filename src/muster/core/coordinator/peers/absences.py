# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes the work from a silent robot or squad: at once, or later where much would be lost.

Safety needs only the first wait, `release_wait_s`. The longer one may end early for any reason.
"""

from __future__ import annotations

from muster.core.coordinator.base.replica import Replica
from muster.core.ledger.commands import KeepWork, LoseRobot
from muster.core.ledger.robots import is_crossing, kept_tasks, resumable, uncovered_tasks
from muster.core.membership.watch import Watch
from muster.core.types import Instant, RobotId, TaskId


def lose_key(member: RobotId) -> str:
    """Return the key of the proposal during which a member gets no lease."""
    return f'lose {member}'


def record_waits(replica: Replica, member: RobotId, asked: dict[TaskId, float]) -> None:
    """Record the waits that a member asks for, so that later leaders know them."""
    ledger = replica.ledger
    if not (asked or member in ledger.kept_work):
        return
    waits = resumable(ledger, member, asked)
    if waits != kept_tasks(ledger, member) and ledger.is_present(member):
        replica.propose(f'keep {member}', KeepWork(member, waits), may_wait=True)


def release(
    replica: Replica, watch: Watch, member: RobotId, may_return: bool, now: Instant
) -> None:
    """Propose what is due about a member whose ordinary lease has certainly ended."""
    ledger, silent_s = replica.ledger, watch.silence(member, now.steady)
    entry, record = ledger.roster.get(member), ledger.kept_work.get(member)
    if entry is None or not (entry.is_present or record):
        return
    if record is not None and record.lost_at is not None:  # An earlier leader may have begun.
        silent_s = max(silent_s, now.node - record.lost_at)
    keeps = may_return and silent_s < max(kept_tasks(ledger, member).values(), default=0.0)
    if is_crossing(ledger, member) and not uncovered_tasks(ledger, member, keeps):
        return
    if entry.is_present or not keeps:
        reason = f'not heard for {silent_s:.1f} s'
        lose = LoseRobot(member, entry.incarnation, reason, now.node, keeps)
        replica.propose(lose_key(member), lose)
