# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot whose team has vehicles, and whose broker is away."""

from __future__ import annotations

import socket
from concurrent.futures import ThreadPoolExecutor

import pytest
from lone_body import Body
from wire import PATIENCE_S, RobotProcesses, Wire

from muster.client import Client, OutcomeUnknownError, RefusedError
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

        def troubles(request, *names: str) -> str:
            """On a busy computer an answer can be too late, and the operator repeats."""
            for _ in range(5):
                try:
                    return '; '.join(call(request, *names).troubles)
                except RefusedError as error:
                    return str(error)
                except OutcomeUnknownError:
                    continue
            pytest.fail('there was no answer')

        assert troubles(client.estop).startswith('cart: ')
        assert troubles(client.estop, 'tug').startswith('tug: ')
        assert not troubles(client.release_estop)
        wanted = {('robot_stopped', 'cart'), ('robot_released', 'cart')}
        wire.until(lambda: wanted <= {(x.kind, x.subject) for x in wire.events}, 'the events')

        troubles(client.estop, 'cart', 'r1')
        troubles(client.estop)
        report = call(client.release_estop)
        assert (report.done, report.still_stopped) == ((), ('cart', 'r1'))
        assert (robots.data / 'r1' / 'stopped').exists()
        assert not troubles(client.release_estop, 'cart', 'r1')
        assert not (robots.data / 'r1' / 'stopped').exists()
