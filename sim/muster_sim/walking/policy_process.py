# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A simulated robot's own walking process: runs its `walks_by` ladder on each observation.

It is started with the robot's other processes, and knows nothing of the physics.
"""

from __future__ import annotations

import argparse
import contextlib
import select
import signal
import socket
import sys
import time
from pathlib import Path

import msgspec
import numpy as np

from muster.core.types import ConfigurationError
from muster.models.rollout.managed_ladder import ManagedLadder
from muster.models.selection.governor import Change
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.paths import user_path
from muster_sim.walking.policy_messages import (
    PACKET_BYTES,
    PolicyReply,
    PolicyRequest,
    peer_of,
    policy_address,
)

IDLE_S = 0.03
"""[s] without an observation after which the last one is used again: more than a tick."""


def run(team_file: Path, robot: str, data: Path) -> None:
    """Serve one simulator after another. The robot's data folder is `data / robot`."""
    team, _ = read_team(team_file)
    ladder_file = find_config(team.robot(robot).walks_by, 'ladders', beside=team_file.parent)
    changes: list[Change] = []
    with (
        ManagedLadder(ladder_file, data, robot, changes.append) as ladder,
        socket.socket(socket.AF_UNIX, socket.SOCK_SEQPACKET) as listener,
    ):
        try:
            listener.bind(policy_address(robot))
        except OSError as error:
            raise ConfigurationError(
                f'{robot} already has a policy process in this ROS domain ({error.strerror}); '
                'stop it, or set another ROS_DOMAIN_ID'
            ) from error
        listener.listen()
        changes += ladder.changes_at_load
        while True:
            connection, _ = listener.accept()
            with connection, contextlib.suppress(ConnectionError, PermissionError):
                peer_of(connection)
                _serve(connection, ladder, changes)


def _serve(connection: socket.socket, ladder: ManagedLadder, changes: list[Change]) -> None:
    """Reply to each observation, until the simulator disconnects.

    The ladder measures the age of its last good output in wall time. While the physics is slow or
    paused, the loop therefore goes on with the last observation, as it would on a real joint bus.
    A recurrent ladder waits instead, because every request advances its state.
    """
    while packet := connection.recv(PACKET_BYTES):
        request = msgspec.msgpack.decode(packet, type=PolicyRequest)
        if request.is_first:
            ladder.reset()
        connection.send(msgspec.msgpack.encode(_reply(ladder, request.observation, changes)))
        changes.clear()
        idle_s = None if ladder.file.state else max(IDLE_S, 1.5 * ladder.file.period_s)
        while not select.select([connection], [], [], idle_s)[0]:
            _reply(ladder, request.observation, changes)


def _reply(ladder: ManagedLadder, packet: bytes, changes: list[Change]) -> PolicyReply:
    try:
        answer = ladder.ask(np.frombuffer(packet, np.float32)[np.newaxis])
    except ValueError as error:
        return PolicyReply(time.monotonic(), error=str(error))
    return PolicyReply(
        actions=() if answer.is_safe else tuple(answer.values[0].ravel().tolist()),
        rung=answer.rung,
        speed_factor=answer.speed_factor,
        changes=tuple(changes),
        best_pid=ladder.processes.get(ladder.governor.ladder.rungs[0].name, 0),
        sent_at=time.monotonic(),
    )


def main() -> int:
    """Run until interrupted. A mistake in a file ends it with status 2."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('--team', type=user_path, required=True)
    parser.add_argument('--robot', required=True)
    parser.add_argument('--data', type=user_path, required=True)
    options, _ = parser.parse_known_args()  # `ros2 launch` adds arguments for nodes
    signal.signal(signal.SIGTERM, signal.default_int_handler)
    try:
        with contextlib.suppress(KeyboardInterrupt):
            run(options.team, options.robot, options.data)
    except ConfigurationError as error:
        sys.stderr.write(f'{options.robot}: walks_by: {error}\n')
        return 2
    return 0


if __name__ == '__main__':
    sys.exit(main())
