# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Envelopes to and from the other robots: addressed and counted on the way out, checked on the way
in.

Peers are not trusted. What is of another protocol, another team or too long is dropped, counted,
and told once per peer. In a team with keys, so is what nobody of the team has signed. Whether the
sender belongs to the team, and whether a payload makes sense, is for the coordinator to say.
"""

from __future__ import annotations

import threading
from array import array
from collections.abc import Callable, Collection

from muster_msgs.msg import Envelope
from rclpy.lifecycle import LifecycleNode
from rclpy.publisher import Publisher
from rclpy.qos import QoSProfile
from rclpy.subscription import Subscription

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Report, Send
from muster.core.coordinator.base.events import EnvelopeReceived, ProcessEnded
from muster.core.coordinator.base.wire import (
    NAMESAKE,
    VERSION,
    envelope_bytes,
    version_refusal,
)
from muster.core.coordinator.peers.doorkeeper import Doorkeeper
from muster.core.trust.keyring import Cover
from muster.core.types import GroupId, ProtocolError, RobotId, Severity
from muster.ros.base import names, qos
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.names import ROBOT_NAME
from muster.ros.base.steady import steady_now
from muster.ros.faults.simulated_radio import SimulatedRadio
from muster.runtime.backup.generation import generation_in, team_label
from muster.runtime.processes.addresses import LOOPBACK
from muster.runtime.processes.exit_watch import ExitWatch

NOTICE = 'generation'
"""The kind of an empty envelope that only tells an earlier generation of the team of this one.
With a payload it is an invitation of `ExitWatch`."""
NOTICE_S = 0.5
"""[s] between two of them to one robot."""
EXITS_S = 0.1
"""[s] between looks for teammates whose processes have ended."""
MOST_STRANGERS = 8
"""Robots outside the team that are answered at one time."""
MAX_PAYLOAD_BYTES = 256 * 1024
"""Several times the longest that a coordinator sends."""


class Mail:
    """One robot's post office.

    Parameters
    ----------
    node : owns publishers and subscriptions.
    on_envelope : called with every envelope that is addressed well; raises ProtocolError when its
        payload makes no sense.
    doorkeeper : signs envelopes, and knows who of the team has; None in a team without keys.
    addresses : of this computer, at which teammates reach it.
    """

    def __init__(
        self,
        node: LifecycleNode,
        config: CoordinatorConfig,
        fuse: Fuse,
        event_log: EventLog,
        on_envelope: Callable[[EnvelopeReceived], None],
        doorkeeper: Doorkeeper | None = None,
        addresses: tuple[str, ...] = (LOOPBACK,),
    ) -> None:
        self.doorkeeper = doorkeeper
        self.on_other_release: Callable[[RobotId, str], None] = lambda robot, reason: None
        """Called when a peer is refused for its protocol version."""
        self.generation = 0
        """Of the team; see `muster.runtime.backup.generation`."""
        self.on_later_generation: Callable[[int, RobotId], None] = lambda number, robot: None
        self._notice_due: dict[RobotId, float] = {}
        self._incarnation = 0
        self._sending = threading.Lock()
        """Guards the publishers, and keeps envelopes in the order of their numbers."""
        self.sent = 0
        self.received = 0
        self.dropped = 0
        self.sent_bytes = 0
        """Of envelopes as they are serialized."""
        self.received_bytes = 0
        self._node = node
        self._config = config
        self._event_log = event_log
        self._on_envelope = on_envelope
        self._fuse = fuse
        self._radio = SimulatedRadio(node, config.me, event_log.tell, fuse.guard)
        self._exits = ExitWatch(addresses, lambda to, what: self.send(Send(to, NOTICE, what)))
        self._exits_due = 0.0
        self._offenders: set[RobotId] = set()
        self._publishers: dict[RobotId, Publisher] = {}
        mine = config.profile.squad
        self.serve([robot for robot, has in config.founders.items() if has.squad == mine])
        self._inbox = self._listen(names.INBOX, qos.INBOX)
        self._tune_in(mine)

    def destroy(self) -> None:
        self._radio.destroy()
        self._exits.close()
        for publisher in self._publishers.values():
            self._node.destroy_publisher(publisher)
        self._node.destroy_subscription(self._inbox)
        self._tune_out()

    def begin_life(self, incarnation: int, squad: GroupId) -> None:
        """The robot says from now on who it is; call it before the first envelope is sent."""
        self._incarnation = incarnation
        self._exits.begin_life(incarnation)
        if squad != self._squad:
            self._tune_out()
            self._tune_in(squad)

    def _tune_in(self, squad: GroupId) -> None:
        topic = names.of_team(self._node, names.squad_topic(squad))
        self._squad = squad
        self._to_squad = self._node.create_publisher(Envelope, topic, qos.SQUAD)
        self._from_squad = self._listen(topic, qos.SQUAD)

    def _tune_out(self) -> None:
        self._node.destroy_publisher(self._to_squad)
        self._node.destroy_subscription(self._from_squad)

    def _listen(self, topic: str, profile: QoSProfile) -> Subscription:
        receive = self._fuse.guard(self._hear)
        return self._node.create_subscription(Envelope, topic, receive, profile)

    def serve(self, robots: Collection[RobotId]) -> None:
        """Keep ways to these robots open, and to no others."""
        # One to its own name, too, which nobody else should have.
        with self._sending:
            self._served = frozenset((*robots, self._config.me))
            for robot in self._publishers.keys() - self._served:
                self._close(robot)
            for robot in self._served:
                self._way_to(robot)
        self._exits.serve(self._served - {self._config.me})

    def ended_processes(self, now: float) -> list[ProcessEnded]:
        """Those of teammates, each once. Call it at every tick."""
        if now < self._exits_due:
            return []
        self._exits_due = now + EXITS_S
        self._exits.tick(now)
        reached = list(filter(self._radio.reaches, self._exits.ended))
        return [ProcessEnded(robot, self._exits.ended.pop(robot)) for robot in reached]

    def _way_to(self, robot: RobotId) -> Publisher:
        """One to a stranger is opened when it is first answered, and the oldest of these closed.
        Until the middleware has found the other end, envelopes are lost."""
        if robot not in self._publishers:
            strangers = [one for one in self._publishers if one not in self._served]
            if robot not in self._served and len(strangers) >= MOST_STRANGERS:
                self._close(strangers[0])
            topic = names.of_team(self._node, names.inbox_of(robot))
            self._publishers[robot] = self._node.create_publisher(Envelope, topic, qos.INBOX)
        return self._publishers[robot]

    def _close(self, robot: RobotId) -> None:
        self._node.destroy_publisher(self._publishers.pop(robot))

    def send(self, effect: Send) -> None:
        """Hand an envelope to the middleware; it may be lost. One for a robot that a peer has made
        up is, where no topic can have its name. Any thread."""
        if not effect.recipient or ROBOT_NAME.fullmatch(effect.recipient):
            with self._sending:
                self._publish(effect)

    def _publish(self, effect: Send) -> None:
        publisher = self._way_to(effect.recipient) if effect.recipient else self._to_squad
        self.sent += 1
        cover = Cover(
            version=VERSION,
            team=team_label(self._config.team, self.generation),
            sender=self._config.me,
            recipient=effect.recipient,
            kind=f'{effect.group}/{effect.kind}' if effect.group else effect.kind,
            incarnation=self._incarnation,
            sequence=self.sent,
        )
        message = Envelope(**cover._asdict(), payload=array('B', effect.payload))
        if self.doorkeeper is not None:
            message.tag = array('B', self.doorkeeper.keyring.sign(cover, effect.payload))
        self.sent_bytes += _size(message)
        qos.try_publish(publisher, message)

    def _hear(self, message: Envelope) -> None:
        if message.sender != self._config.me:
            size_bytes = len(message.payload) + len(message.tag)
            self._radio.carry(message.sender, size_bytes, lambda: self._receive(message))
        elif message.kind.rpartition('/')[2] == NAMESAKE:
            self._receive(message)

    def _receive(self, message: Envelope) -> None:
        self.received += 1
        self.received_bytes += _size(message)
        reason = self._why_not(message)
        if reason:
            self._drop(message.sender, reason)
            is_peer = self._generation_of(message) is not None and self._known(message.sender)
            if is_peer and version_refusal(message.version):
                self.on_other_release(message.sender, reason)
            return
        payload = bytes(message.payload)
        if self.doorkeeper is not None and not self._lets_in(self.doorkeeper, message, payload):
            return
        if (generation := self._generation_of(message) or 0) > self.generation:
            self.on_later_generation(generation, message.sender)
        elif generation < self.generation:
            self._turn_away(message)
        if generation != self.generation:
            return
        self._exits.heard(message.sender, message.incarnation)
        if message.kind == NOTICE:
            self._exits.accept(message.sender, payload, steady_now())
            return
        group, _, kind = message.kind.rpartition('/')
        event = EnvelopeReceived(
            message.sender, message.incarnation, message.sequence, kind, payload, group
        )
        try:
            self._on_envelope(event)
        except ProtocolError as error:
            self._drop(message.sender, str(error))

    def _generation_of(self, message: Envelope) -> int | None:
        return generation_in(message.team, self._config.team)

    def _turn_away(self, message: Envelope) -> None:
        """Answer a robot that does not know of the newest restore."""
        if message.incarnation:  # an applicant has no data
            self._drop(message.sender, 'its data is not of the newest restore of the team')
        known, now = self._known(message.sender), steady_now()
        self._notice_due = {one: due for one, due in self._notice_due.items() if due > now}
        if known not in self._notice_due:
            self._notice_due[known] = now + NOTICE_S
            self.send(Send(message.sender, NOTICE, b''))

    def _lets_in(self, doorkeeper: Doorkeeper, message: Envelope, payload: bytes) -> bool:
        cover = Cover(
            message.version,
            message.team,
            message.sender,
            message.recipient,
            message.kind,
            message.incarnation,
            message.sequence,
        )
        now = steady_now()
        # Two processes of one name, like two generations, number what they say independently.
        is_ours = self._generation_of(message) == self.generation
        may_repeat = message.sender == self._config.me or not is_ours
        refusal = doorkeeper.judge(cover, payload, bytes(message.tag), now, may_repeat)
        if refusal is None:
            return True
        self.dropped += 1
        complaint = doorkeeper.complaint(self._known(message.sender), refusal, now)
        if complaint is not None:
            self._node.get_logger().warning(complaint.detail)
            self._event_log.tell(complaint)
        return False

    def _known(self, sender: RobotId) -> RobotId:
        """The name of a robot that this one talks to; empty for all others."""
        return sender if sender in self._publishers else ''

    def _drop(self, sender: RobotId, reason: str) -> None:
        """Count an envelope that cannot be used, and tell of the first of its sender."""
        self.dropped += 1
        known = self._known(sender)
        if known in self._offenders:
            return
        self._offenders.add(known)
        detail = f'an envelope of {known or "a stranger"} was dropped: {reason}'
        self._node.get_logger().warning(detail)
        self._event_log.tell(
            Report('envelope_dropped', Severity.WARNING, subject=known, detail=detail)
        )

    def _why_not(self, message: Envelope) -> str:
        """Why an envelope is not for this robot; empty when it is."""
        if reason := version_refusal(message.version):
            return reason
        if self._generation_of(message) is None:
            return (
                f'it is of team {message.team[:64]!r}: several teams need a ROS domain or a '
                'namespace each'
            )
        if not ROBOT_NAME.fullmatch(message.sender):
            return f'{message.sender[:64]!r} is no name of a robot'
        if message.recipient not in (self._config.me, ''):
            return f'it is addressed to {message.recipient[:64]!r}'
        if len(message.payload) > MAX_PAYLOAD_BYTES:
            return f'its payload has {len(message.payload)} bytes'
        return ''


def _size(message: Envelope) -> int:
    """[bytes] as it is serialized."""
    return envelope_bytes(
        message.team,
        message.sender,
        message.recipient,
        message.kind,
        len(message.payload),
        len(message.tag),
    )
