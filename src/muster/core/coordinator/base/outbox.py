# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where the parts of a coordinator put what they want done, until the step is over.

The order in which effects leave matters to those outside: first what must become durable, then
what the body must do, then what people are told, and messages to peers last. So nobody can act on
a committed entry before the event that tells of it is out, and a process that dies between the two
leaves no gap in the record. A body may answer at once, which is a step of its own within this one:
were its records handed over before those of the step around it, the log would be out of order.
"""

from __future__ import annotations

from typing import Any

from muster.core.coordinator.base.effects import (
    Allocate,
    ClearZone,
    Effect,
    GrantFloor,
    Note,
    Persist,
    Reply,
    Report,
    Reroute,
    RuleHands,
    Search,
    StartTask,
    StopTask,
    SwitchSite,
    TellVehicle,
    Warn,
)
from muster.core.coordinator.base.post import Post
from muster.core.coordinator.base.talk import Talk
from muster.core.coordinator.base.wire import PeerMessage, encode_message
from muster.core.ledger.history import Archive
from muster.core.types import GroupId, Response, RobotId, Severity, TaskId


class Outbox:
    """Effects of the step under way. Messages to the robot itself come back by `take_own`.

    Parameters
    ----------
    group : of which the parts speak; empty for the robot's squad.
    """

    def __init__(self, me: RobotId, group: GroupId = '') -> None:
        self.group = group
        self.talk = Talk()
        self.slowdown = 1.0
        """Multiplies the wait before an unanswered message is repeated. On a congested network the
        answer is usually late rather than lost, and repetitions would delay it further."""
        self._me = me
        self._post = Post(self.talk, group)
        self._persists: list[Effect] = []
        self._body: list[Effect] = []
        self._people: list[Effect] = []
        self.own: list[PeerMessage] = []
        """What `take_own` has; to be read only."""
        self._sent: PeerMessage | None = None
        """The newest, often for several peers: it is encoded once."""
        self._encoded = self._replaceable = ('', b'')

    def persist(self, effect: Persist) -> None:
        self._persists.append(effect)

    def start(self, effect: StartTask) -> None:
        self._body.append(effect)

    def stop(self, effect: StopTask) -> None:
        self._body.append(effect)

    def clear(self, effect: ClearZone) -> None:
        self._body.append(effect)

    def grant_floor(self, effect: GrantFloor) -> None:
        self._body.append(effect)

    def tell_vehicle(self, effect: TellVehicle) -> None:
        self._body.append(effect)

    def reroute(self, effect: Reroute) -> None:
        self._body.append(effect)

    def rule_hands(self, effect: RuleHands) -> None:
        self._body.append(effect)

    def switch_site(self, effect: SwitchSite) -> None:
        self._body.append(effect)

    def report(
        self,
        kind: str,
        *,
        severity: Severity = Severity.INFO,
        task_id: TaskId = '',
        attempt: int = 0,
        subject: RobotId = '',
        detail: str = '',
        data: dict[str, Any] | None = None,
    ) -> None:
        self._people.append(
            Report(kind, severity, task_id, attempt, subject, detail, data if data else {})
        )

    def reply(self, response: Response) -> None:
        self._people.append(Reply(response))

    @property
    def robot(self) -> RobotId:
        """Whose effects these are."""
        return self._me

    def warn(self, effect: Warn) -> None:
        self._people.append(effect)

    def note(self, text: str) -> None:
        self._people.append(Note(text))

    def search(self, effect: Search | Allocate) -> None:
        self._people.append(effect)

    def archive(self, effect: Archive | None) -> None:
        if effect is not None:
            self._people.append(effect)

    def send(self, recipient: RobotId, message: PeerMessage, patience_s: float = 0.0) -> None:
        """Tell a peer. A message with patience waits so long for others to the same peer, and
        leaves with them."""
        if recipient == self._me:
            self.own.append(message)
            return
        if message is not self._sent:
            self._sent, self._encoded = message, encode_message(message)
        self._post.add(recipient, self._encoded, patience_s)

    def send_instead(self, recipient: RobotId, message: PeerMessage, patience_s: float) -> None:
        """As `send`, to a peer. It takes the place of the last message that was sent like this, if
        that still waits."""
        old, self._replaceable = self._replaceable, encode_message(message)
        if not self._post.exchange(recipient, old, self._replaceable):
            self._post.add(recipient, self._replaceable, patience_s)

    def call_name(self, message: PeerMessage) -> None:
        """Tell whoever else may have this robot's name."""
        self._post.add(self._me, encode_message(message), patience_s=0.0)

    def fall_silent(self) -> None:
        """Tell peers nothing of what was to be said."""
        self._post.discard()

    def take_own(self) -> list[PeerMessage]:
        """Messages that the robot sent to itself since the last call."""
        own, self.own = self.own, []
        return own

    def drain(self, now: float) -> tuple[Effect, ...]:
        """All effects that are due, in the order in which they must be performed."""
        if not (self._persists or self._body or self._people):
            return tuple(self._post.collect(now)) if now >= self._post.due else ()
        effects = (*self._persists, *self._body, *self._people, *self._post.collect(now))
        for pile in (self._persists, self._body, self._people):
            pile.clear()
        return effects

    def next_due(self) -> float:
        """Steady time at which something leaves that waits."""
        return self._post.due
