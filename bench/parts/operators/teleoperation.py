# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How soon a driven robot is told to stop when its driver's commands cease."""

from __future__ import annotations

import contextlib
import random
import tempfile
import time
from pathlib import Path

from geometry_msgs.msg import Twist
from tests.api.served_team import ASKS_FOR_HELP, ServedTeam, wait_for

from muster import Client
from muster.client import RefusedError
from muster.client.ros.ros_session import RosSession
from muster.ros.base import qos

DOMAIN = 88
ROBOT, SPEED = 'r2', 0.3
PERIOD_S, PATIENCE_S = 0.05, 30.0


def teleoperation_figures(cuts: int) -> dict[str, float]:
    """The longest time from the last command sent over HTTP to a zero on `cmd_vel`.

    The cut is silent: the connection stays open, and nothing says that the driver has gone.
    """
    rng, heard = random.Random(1), list[tuple[float, float]]()
    with (
        tempfile.TemporaryDirectory() as folder,
        ServedTeam(Path(folder), DOMAIN, served=1, prelude=ASKS_FOR_HELP) as served,
        Client(served.urls, token=served.token) as team,
        RosSession('muster_bench', {'ROS_DOMAIN_ID': str(DOMAIN)}) as session,
    ):
        session.node.create_subscription(
            Twist,
            f'/{ROBOT}/cmd_vel',
            lambda one: heard.append((time.monotonic(), abs(one.linear.y))),
            qos.COMMANDS,
        )
        team.submit('inspect', ['middle'], robot=ROBOT)
        wait_for(team.help_requests, 'a request for help')
        team.answer_help(ROBOT, 'take')
        times = []
        for number in range(cuts):
            ticket, began = '', time.monotonic()
            sent_at, until = began, began + rng.uniform(1.0, 1.5)
            while sent_at < until or not heard or heard[-1][1] < SPEED / 2:
                if sent_at > began + PATIENCE_S:
                    raise TimeoutError(f'{ROBOT} does not obey')
                session.spin_until(lambda: False, PERIOD_S)
                sent_at = time.monotonic()
                with contextlib.suppress(RefusedError):
                    ticket = team.drive(ROBOT, vy=SPEED * (-1) ** number, ticket=ticket).ticket
            if not session.spin_until(lambda: not heard[-1][1], PATIENCE_S):
                raise TimeoutError(f'{ROBOT} does not stop')
            times.append(heard[-1][0] - sent_at)
        return {'teleop_stop_s': max(times)}
