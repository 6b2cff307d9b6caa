# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The protocol between the simulator and a robot's own policy process.

It stands in for a robot's joint bus: one local socket, on which the simulator sends a
`PolicyRequest` and the process returns one `PolicyReply`.
"""

from __future__ import annotations

import os
import socket
import struct

import msgspec

from muster.models.selection.governor import Change

PACKET_BYTES = 65536


class PolicyRequest(msgspec.Struct, frozen=True):
    """One observation."""

    observation: bytes
    """Its values as float32."""
    is_first: bool = False
    """The robot has just been stood up, so a recurrent policy starts from zeros."""


class PolicyReply(msgspec.Struct, frozen=True):
    """The result for one observation."""

    sent_at: float
    """[s] on the monotonic clock, which all processes of a computer share."""
    actions: tuple[float, ...] = ()
    """Empty if the ladder has no output that can be trusted."""
    rung: str = ''
    speed_factor: float = 0.0
    changes: tuple[Change, ...] = ()
    best_pid: int = 0
    """Of the process that runs the best rung; 0 if there is none."""
    error: str = ''
    """Why the ladder cannot take this observation."""


def policy_address(robot: str) -> str:
    """An abstract socket address, separate for each user and ROS domain."""
    domain = os.environ.get('ROS_DOMAIN_ID') or '0'
    return f'\0muster-policy/{os.getuid()}/{domain}/{robot}'


def peer_of(connection: socket.socket) -> int:
    """The process id at the other end. PermissionError if it belongs to another user."""
    layout = struct.Struct('iII')
    pid, user, _ = layout.unpack(
        connection.getsockopt(socket.SOL_SOCKET, socket.SO_PEERCRED, layout.size)
    )
    if user != os.getuid():
        raise PermissionError(f'process {pid} belongs to another user')
    return int(pid)
