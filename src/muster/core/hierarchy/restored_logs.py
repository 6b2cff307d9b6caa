# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The logs with which the robots of a restored team begin."""

from __future__ import annotations

from collections.abc import Mapping, Sequence

from muster.core.coordinator.base.replica import Boot, encode_records
from muster.core.hierarchy.base.plan import UpperGroup, squads_of
from muster.core.hierarchy.restored_ledger import ledger_beneath
from muster.core.ledger.ledger import Ledger
from muster.core.raft.membership import Membership
from muster.core.raft.messages import HardState, Snapshot
from muster.core.types import GroupId, RobotId, RobotProfile


def restored_logs(
    top: Ledger,
    members: Mapping[RobotId, RobotProfile],
    groups: Sequence[UpperGroup],
    generation: int,
) -> dict[RobotId, dict[GroupId, tuple[bytes, ...]]]:
    """Return the records of each robot by group; those of its squad are under ''.

    Parameters
    ----------
    top : from `restored_ledger`. In a team of one squad, the members are entered into it.
    generation : also the first term, index and incarnation. As after a recovery, it is drawn from
        the clock, so that clients take nothing of the former team for newer.
    """

    def log(ledger: Ledger, voters: tuple[RobotId, ...]) -> tuple[bytes, ...]:
        ledger.duty = top.duty
        snapshot = Snapshot(generation, generation, Membership(voters), ledger.encode())
        return encode_records((Boot(generation), snapshot, HardState(generation)))

    logs = {}
    for robots in squads_of(members).values():
        ledger = ledger_beneath(top) if groups else top
        ledger.members = {robot: members[robot] for robot in robots}
        records = log(ledger, robots)
        logs.update({robot: {'': records} for robot in robots})
    for group in groups:
        records = log(top if group is groups[-1] else ledger_beneath(top), group.seats)
        for robot in group.seats:
            logs[robot][group.name] = records
    return logs
