# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulator's connection to a robot's own policy process, and the real faults done to it."""

from __future__ import annotations

import contextlib
import socket
import time
from collections import deque
from collections.abc import Sequence

import msgspec
import numpy as np
import psutil
from numpy.typing import NDArray

from muster.models.selection.governor import Change
from muster_sim.simulation_setup import RobotStart
from muster_sim.walking.policy_messages import PACKET_BYTES, PolicyReply, PolicyRequest, peer_of
from muster_sim.walking.starvation import Starvation

REPLY_S = 0.5
"""[s] for which the physics waits for a reply. Afterwards it goes on, and looks in each tick."""
KEPT_LATENCIES = 100


class PolicyLink:
    """Connects on demand, and again after the process has ended. It is no part of a checkpoint."""

    def __init__(self, robot: str, address: str) -> None:
        self.robot = robot
        self.replies = 0
        self.latest = PolicyReply(0.0)
        self.changes: list[Change] = []
        """Of all replies, also those whose actions were not used. The reader clears them."""
        self.latencies: deque[float] = deque(maxlen=KEPT_LATENCIES)
        """[s] from sending an observation until its reply was sent, the newest last."""
        self.killed: list[psutil.Process] = []
        """The model processes that `impair` has killed."""
        self.starvation: Starvation | None = None
        self.process: psutil.Process | None = None
        self._address = address
        self._socket: socket.socket | None = None
        self._is_overdue = False

    def __deepcopy__(self, memo: object) -> PolicyLink:
        return self

    def exchange(
        self, observation: NDArray[np.float32], is_first: bool = False
    ) -> tuple[PolicyReply, float] | None:
        """The reply and its latency [s]; None while the process is absent or hangs."""
        request = msgspec.msgpack.encode(PolicyRequest(observation.tobytes(), is_first))
        try:
            connection = self._socket or self._connect()
            if self._is_overdue:
                connection.settimeout(0.0)
                self._receive(connection)  # the reply to an observation that is long past
            connection.settimeout(REPLY_S)
            began_at, self._is_overdue = time.monotonic(), True
            connection.send(request)
            reply = self._receive(connection)
        except (TimeoutError, BlockingIOError):
            return None
        except (OSError, msgspec.DecodeError, psutil.Error):
            self.close()
            return None
        self._is_overdue = False
        self.replies += 1
        self.latest = reply
        self.latencies.append(reply.sent_at - began_at)
        return reply, self.latencies[-1]

    def impair(self, starved_share: float, kills_best: bool) -> None:
        """Starve the process by this share of a core, and kill its best rung's process."""
        if self.starvation is not None and self.starvation.share != starved_share:
            self._end_starvation()
        if self.process is None:
            return
        with contextlib.suppress(psutil.NoSuchProcess):
            if starved_share and self.starvation is None:
                self.starvation = Starvation(self.process, starved_share)
            if kills_best and all(one.pid != self.latest.best_pid for one in self.killed[-1:]):
                for child in self.process.children():
                    if child.pid == self.latest.best_pid:
                        child.kill()
                        self.killed.append(child)

    def close(self) -> None:
        """Disconnect, and end any starvation."""
        self._end_starvation()
        if self._socket is not None:
            self._socket.close()
        self._socket, self.process, self._is_overdue = None, None, False

    def _end_starvation(self) -> None:
        if self.starvation is not None:
            self.starvation.end()
            self.starvation = None

    def _receive(self, connection: socket.socket) -> PolicyReply:
        reply = msgspec.msgpack.decode(connection.recv(PACKET_BYTES), type=PolicyReply)
        self.changes += reply.changes
        return reply

    def _connect(self) -> socket.socket:
        self._socket = socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET)
        self._socket.connect(self._address)
        self.process = psutil.Process(peer_of(self._socket))
        return self._socket


def policy_links(robots: Sequence[RobotStart]) -> dict[int, PolicyLink]:
    """A link for each robot that has its own policy process, by the robot's number."""
    return {
        number: PolicyLink(one.name, one.policy_address)
        for number, one in enumerate(robots)
        if one.policy_address
    }
