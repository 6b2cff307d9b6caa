# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot whose team has vehicles, and whose broker is away."""

from __future__ import annotations

import socket
from concurrent.futures import ThreadPoolExecutor

import pytest
from wire import PATIENCE_S, Body, RobotProcesses, Wire

from muster.client import Client, RefusedError
from muster.core.types import Pose2D, TaskState

pytestmark = [pytest.mark.ros, pytest.mark.slow]


def test_it_works_and_a_stop_does_not_wait_in_vain(robots: RobotProcesses, wire: Wire) -> None:
    Body(wire.node, 'r1', Pose2D(0.0, 0.0))
    robots.only('r1')
    with (
        socket.socket() as refusing,
        Client(timeout=PATIENCE_S) as client,
        ThreadPoolExecutor() as pool,
    ):
        refusing.bind(('127.0.0.1', 0))
        robots.team_file.write_text(
            f'{robots.team_file.read_text()}\nvda5050:\n'
            f'  broker: {{host: 127.0.0.1, port: {refusing.getsockname()[1]}}}\n'
            '  vehicles:\n'
            '    - {name: cart, manufacturer: acme, serial_number: 1}\n'
            '    - {name: tug, manufacturer: acme, serial_number: 2, control: watch}\n'
        )
        robots.start('r1')

        def call(function, *arguments):
            """The body needs this thread meanwhile."""
            future = pool.submit(function, *arguments)
            wire.until(future.done, 'an answer')
            return future.result()

        wire.until(lambda: 'broker_disconnected' in wire.warnings(), 'the alert')
        assert call(call(client.submit, 'go_to', ['middle']).wait).state is TaskState.DONE
        with pytest.raises(RefusedError, match=r'^cart: ') as refusal:
            call(client.estop)
        assert 'tug' not in str(refusal.value)
        with pytest.raises(RefusedError, match=r'^tug: '):
            call(client.estop, 'tug')
        assert call(client.release_estop).done == ('cart', 'r1')
        stops = ('robot_stopped', 'robot_released')
        wire.until(
            lambda: (
                tuple(x.kind for x in wire.events if x.kind in stops and x.subject == 'cart')
                == stops
            ),
            'the events',
        )
