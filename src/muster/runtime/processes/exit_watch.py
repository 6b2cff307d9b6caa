# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells a teammate whose process has ended from one that is out of radio range.

A member invites each peer to open a TCP connection to it. The peer sends the invitation's token
and its incarnation, and nothing more. However its process ends, its kernel closes the connection
in good order. Only that counts: a reset or a timeout leads to a new invitation. A process that
lives on therefore always resets a connection that it gives up. No call blocks.
"""

from __future__ import annotations

import contextlib
import math
import os
import selectors
import socket
import struct
from collections.abc import Callable, Collection
from dataclasses import dataclass, field
from typing import Annotated

import msgspec

from muster.core.types import RobotId
from muster.runtime.processes.addresses import LOOPBACK

FIRST_PAUSE_S, LAST_PAUSE_S = 0.5, 30.0
"""[s] between invitations to one peer. The pause doubles: older releases never connect."""
GREETING_S = 5.0
"""[s] in which a connection must be made and identified."""
KEEPALIVE_S = 60
"""[s] of silence after which the kernel checks that the other end still exists."""
MOST_ADDRESSES, MOST_UNIDENTIFIED = 8, 128
TOKEN_BYTES = 16
GREETING = struct.Struct(f'!{TOKEN_BYTES}sQ')
"""The token and the incarnation."""


class Invitation(msgspec.Struct, frozen=True):
    addresses: tuple[str, ...]
    port: Annotated[int, msgspec.Meta(gt=0, lt=2**16)]
    token: bytes


@dataclass
class _Peer:
    token: bytes = field(default_factory=lambda: os.urandom(TOKEN_BYTES))
    incarnation: int = 0
    invited_at: float = -math.inf
    pause_s: float = FIRST_PAUSE_S
    watched: socket.socket | None = None
    """Closes when the peer ends."""
    held: list[socket.socket] = field(default_factory=list)
    """Close when this process ends."""


class ExitWatch:
    """Both ends of these connections, for one member.

    Parameters
    ----------
    addresses : of this computer. With only the loopback address, no other computer is contacted.
    invite : sends bytes to a peer's `accept`; they may be lost.
    """

    def __init__(
        self, addresses: tuple[str, ...], invite: Callable[[RobotId, bytes], None]
    ) -> None:
        self.ended: dict[RobotId, int] = {}
        """The incarnations that have ended. The caller removes those that it has dealt with."""
        self._addresses = addresses
        self._invite = invite
        self._incarnation = 0
        self._peers: dict[RobotId, _Peer] = {}
        self._served: frozenset[RobotId] = frozenset()
        self._deadlines: dict[socket.socket, float] = {}
        self._selector = selectors.DefaultSelector()
        self._is_local = addresses == (LOOPBACK,)
        self._listener = socket.create_server((LOOPBACK if self._is_local else '', 0))
        self._listener.setblocking(False)
        self._selector.register(self._listener, selectors.EVENT_READ)

    def close(self) -> None:
        """Peers take this for the end of the process."""
        for peer in self._peers.values():
            self._unwatch(peer)
            for one in peer.held:
                one.close()
        for one in (*self._deadlines, self._listener):
            one.close()
        self._selector.close()

    def begin_life(self, incarnation: int) -> None:
        self._incarnation = incarnation
        for peer in self._peers.values():
            self._release(peer)

    def serve(self, robots: Collection[RobotId]) -> None:
        """Invite these members. Connections with earlier ones stay."""
        self._peers |= {robot: _Peer() for robot in robots if robot not in self._peers}
        self._served = frozenset(robots)

    def heard(self, robot: RobotId, incarnation: int) -> None:
        """A message has come. What is known of an earlier incarnation is void."""
        peer = self._peers.get(robot)
        if peer is not None and incarnation > peer.incarnation:
            peer.incarnation = incarnation
            self.ended.pop(robot, None)
            self._unwatch(peer)

    def accept(self, robot: RobotId, payload: bytes, now: float) -> None:
        """Follow a member's invitation. A malformed one is ignored."""
        try:
            invitation = msgspec.msgpack.decode(payload, type=Invitation)
        except (msgspec.DecodeError, UnicodeDecodeError):
            return
        if (peer := self._peers.get(robot)) is None:
            return
        self._release(peer)
        greeting = GREETING.pack(invitation.token, self._incarnation)
        for address in (LOOPBACK,) if self._is_local else invitation.addresses[:MOST_ADDRESSES]:
            with contextlib.suppress(OSError, ValueError):
                socket.inet_pton(socket.AF_INET, address)  # Looking up a name would block.
                peer.held.append(one := socket.socket())
                self._await(one, selectors.EVENT_WRITE, greeting, now)
                one.connect_ex((address, invitation.port))

    def tick(self, now: float) -> None:
        """Call it several times a second, with the steady time."""
        for key, _ in self._selector.select(0):
            one = key.fileobj
            assert isinstance(one, socket.socket)
            if one is self._listener:
                self._admit(now)
            elif one.fileno() < 0:
                continue
            elif isinstance(key.data, bytes):
                self._greet(one, key.data)
            elif key.data is None:
                self._identify(one)
            else:
                self._on_closed(one, key.data, now)
        for one in [one for one, due in self._deadlines.items() if due < now]:
            self._reset(one)
        for robot in self._served:
            peer = self._peers[robot]
            if peer.watched is None and now >= peer.invited_at + peer.pause_s:
                peer.invited_at = now
                peer.pause_s = min(2 * peer.pause_s, LAST_PAUSE_S)
                invitation = Invitation(
                    self._addresses, self._listener.getsockname()[1], peer.token
                )
                self._invite(robot, msgspec.msgpack.encode(invitation))

    def _await(self, one: socket.socket, event: int, greeting: bytes | None, now: float) -> None:
        one.setblocking(False)
        one.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        one.setsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPIDLE, KEEPALIVE_S)
        self._deadlines[one] = now + GREETING_S
        self._selector.register(one, event, greeting)

    def _admit(self, now: float) -> None:
        with contextlib.suppress(OSError):
            while len(self._deadlines) < MOST_UNIDENTIFIED:
                self._await(self._listener.accept()[0], selectors.EVENT_READ, None, now)

    def _greet(self, one: socket.socket, greeting: bytes) -> None:
        del self._deadlines[one]
        self._selector.unregister(one)
        try:
            one.send(greeting)
        except OSError:
            self._reset(one)

    def _identify(self, one: socket.socket) -> None:
        with contextlib.suppress(OSError, struct.error):
            token, incarnation = GREETING.unpack(one.recv(GREETING.size))
            for robot, peer in self._peers.items():
                if peer.token == token and incarnation >= peer.incarnation:
                    self._unwatch(peer)
                    peer.watched, peer.incarnation = one, incarnation
                    self.ended.pop(robot, None)
                    del self._deadlines[one]
                    self._selector.modify(one, selectors.EVENT_READ, robot)
                    return
        self._reset(one)

    def _on_closed(self, one: socket.socket, robot: RobotId, now: float) -> None:
        peer = self._peers[robot]
        with contextlib.suppress(OSError):
            if not one.recv(1):
                self.ended[robot] = peer.incarnation
        self._unwatch(peer)
        peer.invited_at = now  # A newer connection may be on its way.

    def _unwatch(self, peer: _Peer) -> None:
        if peer.watched is not None:
            self._reset(peer.watched)
        peer.watched, peer.pause_s = None, FIRST_PAUSE_S

    def _release(self, peer: _Peer) -> None:
        while peer.held:
            self._reset(peer.held.pop())

    def _reset(self, one: socket.socket) -> None:
        self._deadlines.pop(one, None)
        if one.fileno() >= 0:
            with contextlib.suppress(KeyError):
                self._selector.unregister(one)
            one.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack('ii', 1, 0))
            one.close()
