# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a long computation of the coordinator from causing an election.

One thread steps a robot's machines, and some steps grow with the ledger: a snapshot, an auction,
the list of tasks. On a loaded computer they outlast an election timeout, and the next leader would
have the same work to do. So a second thread sends a busy leader's heartbeats, or a busy
follower's answers, and a member does not count the time in which it read no messages as the
silence of others.

Both end after `MOST_BUSY_S`, so a coordinator that hangs is still replaced. Neither extends a
lease.
"""

from __future__ import annotations

import math
import threading
from collections.abc import Callable, Mapping

from muster.core.coordinator.base.effects import Send
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.wire import encode_message
from muster.core.raft.config import RaftConfig
from muster.core.types import GroupId
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now

MOST_BUSY_S = 1.0
"""[s] without a tick, after which a coordinator counts as hung."""


class KeepAlive:
    """Watches the ticks of one coordinator.

    Parameters
    ----------
    send : called on this object's own thread.
    """

    def __init__(self, config: RaftConfig, send: Callable[[Send], None], fuse: Fuse) -> None:
        self._period_s = config.election_min_s / 4
        self._send = send
        self._ticked_at = -math.inf
        self._heartbeats: tuple[Send, ...] = ()
        self._basis: list[object] = []
        """Of the heartbeats."""
        self._is_stopped = False
        self._change = threading.Condition()
        self._thread = threading.Thread(
            target=fuse.guard(self._run), name='keep_alive', daemon=True
        )
        self._thread.start()

    def stop(self) -> None:
        """Send nothing more."""
        with self._change:
            self._is_stopped = True
            self._change.notify()
        self._thread.join()

    def ticked(self, replicas: Mapping[GroupId, Replica], now: float) -> None:
        """Call it before each tick, with the robot's members of all groups."""
        gap_s, self._ticked_at = now - self._ticked_at, now
        if self._period_s < gap_s < MOST_BUSY_S:
            for replica in replicas.values():
                replica.raft.was_busy(gap_s - self._period_s, now)
        awake = {group: one.raft for group, one in replicas.items() if one.is_awake}
        basis: list[object] = [
            (group, one.term, one.leader, one.membership) for group, one in awake.items()
        ]
        if basis != self._basis:
            self._basis = basis
            with self._change:
                self._heartbeats = tuple(
                    Send(peer, *encode_message(message), group)
                    for group, raft in awake.items()
                    for peer, message in raft.keep_alives()
                )
                self._change.notify()

    def _run(self) -> None:
        with self._change:
            while not self._is_stopped:
                wait_s, busy_s = self._period_s, steady_now() - self._ticked_at
                if busy_s < self._period_s:
                    wait_s -= busy_s
                elif busy_s < MOST_BUSY_S:
                    for heartbeat in self._heartbeats:
                        self._send(heartbeat)
                self._change.wait(wait_s if self._heartbeats else None)
