# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's side of moving without radio: its longer lease, and the bounds on its body.

Before a robot enters a marked area, it gets a longer lease, and all the floor up to a spot beyond
the area or to its goal inside. If it is the leader, it first hands that role to a teammate. If it
votes, it waits until the other voters are a majority without it, and it raises `robot_stuck` if
too few of them are switched on. A team or squad of two voters has no leader while one of them is
inside, so give it a witness.

A robot that has worked inside walks out the way it came, and reports then. It also does so if it
is blocked, if a mission's next step is due, or if `max_silence_s` is about to run out. It begins
no task inside. One that stays silent loses its tasks when that time is over.

A skill stays within 0.2 m of the planned route there.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Iterator, Mapping

from muster.core.coordinator.base.effects import GrantFloor, OfflinePermit
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.machine import Coordinator
from muster.core.floor.config import LAPSE_S
from muster.core.floor.messages import FloorGrant
from muster.core.ledger.ledger import Ledger
from muster.core.radio import CROSSING_M, NO_ATTEMPT, MotionBound, Quorum, RadioReport
from muster.core.types import Crossing, GroupId, RobotId


class OwnCrossing:
    """Lasts as long as the robot's process. `groups` gives its squad and the groups above that,
    each with the robot's replica if it has one."""

    def __init__(self, life: int, groups: Callable[[], Mapping[GroupId, Replica | None]]) -> None:
        self._life, self._groups = life, groups
        self._active: Crossing | None = None
        self._contact_at = -math.inf
        self._ended: float | None = None

    def follow(self, coordinator: Coordinator, grant: FloorGrant | None, now: float) -> None:
        """Take the longer lease that the squad's ledger records, or give it up."""
        if grant is not None and grant.ends_crossing is not None:
            self._ended = max(x for x in (self._ended, grant.ends_crossing) if x is not None)
        record = coordinator.ledger.duty.crossings.get(coordinator.config.me)
        if self._active is not None and (record is None or not self._is_own(self._active)):
            self._active = None
            coordinator.lease.end_extension()
        if record is None or not self._is_own(record):
            return
        if coordinator.lease.extend(
            record.since + record.seconds, now, lambda: _covers(record, coordinator)
        ):
            self._active = record

    def report(self, coordinator: Coordinator, now: float) -> RadioReport | None:
        """Return what the team's leader is to know; None on a site where nothing is to tell."""
        config, restarts = coordinator.config, coordinator.floor.restarts
        if not (config.roadmap.rules.local.without_radio or restarts):
            return None
        is_ready = self._active is not None and not self._hands_over(coordinator, now)
        is_ready &= self._active is not None and _covers(self._active, coordinator)
        return RadioReport(
            coordinator.incarnation,
            tuple(self._groups()),
            tuple(self._quorums(coordinator)),
            self._active.since if self._active is not None and is_ready else None,
            self._ended,
            restarts,
            work=coordinator.floor.attempt,
        )

    def permit(
        self, grant: FloorGrant, contact_at: float, beat_s: float, retreat_m: float
    ) -> GrantFloor:
        """Return a grant with the bounds that hold if no further answer comes. A leader is in
        contact only every `beat_s`, when a majority answers its heartbeat."""
        contact_at = self._contact_at = max(self._contact_at, contact_at)
        lapses_at = min(grant.heard_at, contact_at + beat_s) + LAPSE_S
        if (one := self._active) is not None:
            until = one.since + one.seconds
            offline = OfflinePermit(contact_at, until, CROSSING_M, one.speed, is_crossing=True)
            return GrantFloor(grant, max(until, lapses_at), offline)
        if not grant.may_retreat:
            return GrantFloor(grant, lapses_at)
        bound = MotionBound.of_retreat(retreat_m)
        offline = OfflinePermit(
            contact_at,
            contact_at + bound.seconds,
            retreat_m,
            bound.speed,
            is_new_leader=grant.is_new_leader,
        )
        return GrantFloor(grant, contact_at + LAPSE_S, offline)

    def _is_own(self, record: Crossing) -> bool:
        is_open = self._ended is None or record.since > self._ended
        return is_open and record.life == self._life and record.groups == tuple(self._groups())

    def _hands_over(self, coordinator: Coordinator, now: float) -> bool:
        """Pass on the leadership of each group that can keep a leader without this robot."""
        config, away = coordinator.config, coordinator.ledger.duty.crossings
        replicas = filter(None, self._groups().values())
        led = [x.raft for x in replicas if x.is_leader and len(x.raft.membership.voters) > 2]
        for raft in led:
            others = [one for one in raft.membership.voters if one not in away]
            robots = [one for one in others if one in config.starts]  # A witness would hand on.
            if not raft.hand_over(robots, now):
                raft.hand_over(others, now)
        return bool(led)

    def _quorums(self, coordinator: Coordinator) -> Iterator[Quorum]:
        """A group of two voters can never spare one, so only one of them goes at a time."""
        me = coordinator.config.me
        for replica in filter(None, self._groups().values()):
            members = replica.raft.membership
            if members.is_voter(me):
                others = [one for one in members.voters if one != me]
                is_squad = replica is coordinator.replica
                heard = (x for x in others if not is_squad or replica.ledger.is_present(x))
                yield Quorum(min(members.quorum, len(others)), tuple(heard))


def _covers(record: Crossing, coordinator: Coordinator) -> bool:
    return record.work is None or coordinator.floor.attempt in (NO_ATTEMPT, record.work)


def motion_bounds(ledger: Ledger) -> dict[RobotId, MotionBound]:
    """Return how each robot may move if it has no radio, by the team's ledger."""
    holds, crossings = ledger.floor.items(), ledger.duty.crossings.items()
    return {name: MotionBound.of_retreat(x.retreat_m) for name, x in holds if x.retreat_m} | {
        name: MotionBound(2 * CROSSING_M, x.speed, x.seconds, x.area) for name, x in crossings
    }
