# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's heartbeat to its leader, the leader's grant of authority in return, and how a process
finds out that it is the only one of its name."""

from __future__ import annotations

import msgspec

from muster.core.types import Moment, Outlook, Pose2D, RobotReport, TaskId


class Heartbeat(msgspec.Struct, frozen=True, kw_only=True, array_like=True):
    """Sent every `report_s` to the leader that the robot follows."""

    sent_at: float
    """[s] the sender's steady clock, before sending; the grant carries it back."""
    report: RobotReport
    outlook: Outlook = Outlook()
    slowdown: float = 1.0
    """How much slower than usual the robot talks, because the network has too much to carry."""
    is_predictable: bool = False
    """The robot's bids follow from this and the ledger: it has no costs of its own, and no reason
    to refuse work that it does not tell here."""
    began_at: float = 0.0
    """[s] the sender's steady clock when its process started: no other process has the same."""
    features: int = 0
    """The ledger features that the sender's release has, as bits."""
    waits: dict[TaskId, float] = {}
    """[s] for which the sender is to keep these tasks if it falls silent."""
    follows_crash: bool = False
    """The process replaces one that crashed, so its start ends no shutdown."""


class Grant(msgspec.Struct, frozen=True, kw_only=True, array_like=True):
    """The leader's answer, given only while a quorum stands behind it."""

    term: int
    heard_at: float
    """`Heartbeat.sent_at`, carried back."""
    lease_s: float
    """For how long after it the robot may do exclusive work."""
    commit_index: int
    """The grant counts once the robot has applied the ledger up to here: a robot must not go on
    with work that the ledger has taken from it."""
    settled_trade: int = 0
    """Trades of this term up to this number are over; what came of them is in the ledger up to
    `commit_index`."""
    at: Moment | None = None
    """[s] the team's time: robots go by it, not by their own clocks."""
    leader_in_way_at: Pose2D | None = None
    """Where the leader stands, if it would block a lane should it die there."""


class Namesake(msgspec.Struct, frozen=True, array_like=True):
    """A process calls its own name, or answers such a call of another process."""

    began_at: float
    """As in `Heartbeat`."""
    heard: float | None = None
    """`began_at` of the process that it answers."""
