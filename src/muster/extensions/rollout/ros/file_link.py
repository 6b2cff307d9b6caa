# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries the messages of file transfer, on topics apart from those of coordination."""

from __future__ import annotations

from array import array
from collections.abc import Callable, Iterable
from typing import Any

import msgspec
from muster_msgs.msg import Envelope
from rclpy.node import Node
from rclpy.publisher import Publisher

from muster.core.transfer.messages import Message, Outgoing, decode_file_message
from muster.core.types import ProtocolError
from muster.ros.base import names, qos

KIND = 'file'
MAX_PEERS = 12
"""To which publishers are kept."""


class FileLink:
    """Of a robot, or of an operator who serves a version. Messages may be lost.

    Parameters
    ----------
    on_message : gets the sender and a message, and returns the replies.
    carry : delivers a message of a peer and a size, now, later or never: a simulated radio.
    """

    def __init__(
        self,
        node: Node,
        team: str,
        me: str,
        on_message: Callable[[str, Message], Iterable[Outgoing]],
        carry: Callable[[str, int, Callable[[], None]], None] = lambda _, size, call: call(),
    ) -> None:
        self._node = node
        self._team = team
        self._me = me
        self._on_message = on_message
        self._carry = carry
        self._publishers: dict[str, Publisher[Any]] = {}
        """By recipient, the one used longest ago first."""
        self._to_all = node.create_publisher(Envelope, self._topic(''), qos.SQUAD)
        self._subscriptions = [
            node.create_subscription(Envelope, self._topic(recipient), self._hear, qos.INBOX)
            for recipient in ('', me)
        ]

    def destroy(self) -> None:
        """Remove its topics from a node that lives on."""
        for subscription in self._subscriptions:
            self._node.destroy_subscription(subscription)
        for publisher in (self._to_all, *self._publishers.values()):
            self._node.destroy_publisher(publisher)

    def send(self, messages: Iterable[Outgoing]) -> None:
        for recipient, message in messages:
            payload = array('B', msgspec.msgpack.encode(message))
            envelope = Envelope(team=self._team, sender=self._me, kind=KIND, payload=payload)
            qos.try_publish(self._to(recipient) if recipient else self._to_all, envelope)

    def _to(self, recipient: str) -> Publisher[Any]:
        publisher = self._publishers.pop(recipient, None)
        if publisher is None:
            if len(self._publishers) >= MAX_PEERS:
                self._node.destroy_publisher(self._publishers.pop(next(iter(self._publishers))))
            publisher = self._node.create_publisher(Envelope, self._topic(recipient), qos.INBOX)
        self._publishers[recipient] = publisher
        return publisher

    def _topic(self, recipient: str) -> str:
        name = f'/{recipient}/{names.FILES}' if recipient else names.TEAM_FILES
        return names.of_team(self._node, name)

    def _hear(self, envelope: Envelope) -> None:
        sender = envelope.sender
        if (
            envelope.team != self._team
            or sender == self._me
            or not names.ROBOT_NAME.fullmatch(sender)
        ):
            return
        try:
            message = decode_file_message(memoryview(envelope.payload))
        except ProtocolError:
            return
        size = len(envelope.payload)
        self._carry(sender, size, lambda: self.send(self._on_message(sender, message)))
