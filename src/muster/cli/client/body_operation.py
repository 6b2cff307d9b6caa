# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries out an operation on one robot's body for a command, and prints the answer."""

from __future__ import annotations

from muster.cli.arguments.options import account
from muster.cli.terminal.output import echo, print_json
from muster.core.types import Stop

SPIN_S = 0.02


def operate_body(
    robot: str,
    operation: str,
    timeout: float,
    as_json: bool,
    stop: Stop | None = None,
    yaw: float | None = None,
) -> None:
    from muster.client.ros.body_operations import operate
    from muster.client.ros.live_runs import team_environment
    from muster.client.ros.ros_session import RosSession

    with RosSession('muster_cli', team_environment()) as session:
        job = operate(session.node, robot, operation, account(), stop, yaw, timeout)
        try:
            while True:
                next(job)
                session.spin(SPIN_S)
        except StopIteration as end:
            detail = end.value
    if as_json:
        print_json({'robot': robot, 'operation': operation, 'detail': detail})
    else:
        echo(detail)
