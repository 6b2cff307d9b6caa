# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's part in finding out who of its squad lives: it drives a member of the failure
detector (`membership.swim`), for which everything counts that the others say.

Robots and their leader hear from each other all the time. So while there is a leader it alone asks
around, and questions and answers leave with other messages: in quiet times this costs no envelope.
What it adds is the word of others. A robot that its leader does not hear may be dead, or only out
of that one robot's reach. Without a leader everybody asks.

Who may do or decide anything is not for this to say: that is for leases and the ledger.

If the leader cannot reach a robot that another can, it hands leadership to that other robot,
normally before the lease expires. To prevent oscillation it does so only after 30 s in office.
SWIM does not run between squads, where DDS would need a connection for every pair of robots.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable, Collection

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.membership.swim import (
    Noticed,
    Standing,
    SwimConfig,
    SwimEffect,
    SwimMessage,
    SwimNode,
)
from muster.core.membership.watch import FRESH_REPORTS, Watch
from muster.core.trust.keyring import MARK_BYTES
from muster.core.trust.keys import MOST_KEYS
from muster.core.types import RobotId

ROOM = 1.25
"""By how much to wait longer for something than it should take."""
ENVELOPE_BYTES = 512
"""An envelope that only tells who lives is not longer, all included."""
SQUAD_BYTES = 36
"""Of the longest name of a squad, which stands in the header where a robot was taken in by one."""


class Lookout:
    """From the start of a robot's process to its end.

    Parameters
    ----------
    peers : tells the other robots of the squad, as they are at present.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        outbox: Outbox,
        peers: Callable[[], Collection[RobotId]],
        rng: random.Random,
        now: float,
    ) -> None:
        self._config = config
        self._replica = replica
        self._outbox = outbox
        self._peers = peers
        self.revision = 0
        """Grows whenever it thinks otherwise of a robot."""
        self._led_at = now
        raft, report_s = config.raft, config.membership.report_s
        way_there_s = ROOM * raft.heartbeat_s
        way_back_s = max(raft.answer_patience_s, raft.heartbeat_s, report_s)
        swim = SwimConfig(
            period_s=report_s,
            ack_s=ROOM * (way_there_s + way_back_s),
            envelope_bytes=ENVELOPE_BYTES - SQUAD_BYTES - MOST_KEYS * MARK_BYTES,
        )
        life = replica.incarnation
        self._node = SwimNode(config.me, life, config.team, swim, peers(), rng, now)

    def witness(self, robot: RobotId) -> RobotId:
        """Who reaches a robot that this one does not hear; empty if nobody does."""
        return self._node.reached_by(robot)

    def answers(self, robot: RobotId) -> bool:
        """This robot, or somebody whom it hears; also one that has only just fallen silent."""
        member = self._node.contacts.find(robot)
        return member is not None and member.standing is Standing.ALIVE

    def heard(self, robot: RobotId, incarnation: int, now: float) -> None:
        """A robot has said something, whatever it was."""
        self._node.heard(robot, incarnation, now)

    def deliver(self, sender: RobotId, incarnation: int, message: SwimMessage, now: float) -> None:
        """It was about who lives."""
        self._perform(self._node.step(sender, incarnation, message, now))

    def tick(self, watch: Watch | None, slowdown: float, now: float) -> None:
        """Ask who has to be asked.

        Parameters
        ----------
        watch : a leader's.
        slowdown : how many times longer than usual to wait with whatever is said regularly.
        """
        if self._replica.has_parted:
            self._perform(self._node.leave(now))
        leader = self._replica.leader
        if leader:
            self._led_at = now
        if not self._replica.is_awake or now < self._node.next_tick():
            return
        if watch is not None:
            self._look_for_missing(watch, now)
            self._node.look_after(self._peers())
        elif leader:
            self._node.look_after((leader,))
        elif now - self._led_at < self._config.raft.election_max_s:
            self._node.look_after(())  # votes first: a thin network has enough to carry
        else:
            self._node.look_after(self._peers())
        self._node.slowdown = slowdown
        self._perform(self._node.tick(now))

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed. With a leader, heartbeats are often
        enough."""
        return math.inf if self._replica.leader else self._node.next_tick()

    def _look_for_missing(self, watch: Watch, now: float) -> None:
        for robot in sorted(self._peers()):
            is_late = watch.silence(robot, now) > FRESH_REPORTS * self._config.membership.report_s
            if is_late and not self.witness(robot):
                self._node.miss(robot)

    def _perform(self, effects: tuple[SwimEffect, ...]) -> None:
        for effect in effects:
            if isinstance(effect, Noticed):
                self.revision += 1
            elif effect.recipient in self._peers():
                patience_s = self._patience_with(effect.recipient)
                self._outbox.send(effect.recipient, effect.message, patience_s)

    def _patience_with(self, recipient: RobotId) -> float:
        """[s] within which something else leaves for the same robot."""
        raft = self._config.raft
        if self._replica.leader == self._config.me:
            return ROOM * raft.heartbeat_when(self._node.slowdown)
        patience_s = max(raft.answer_patience_s, raft.heartbeat_s)
        return patience_s if recipient == self._replica.leader else 0.0
