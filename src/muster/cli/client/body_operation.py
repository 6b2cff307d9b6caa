# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Carries out an operation on one robot's body for a command, and prints the answer."""

from __future__ import annotations

import os

from muster.cli.arguments.options import account
from muster.cli.client.connection import connect, uses_ros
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
    if uses_ros():
        detail = _over_ros(robot, operation, timeout, stop, yaw)
    else:
        with connect(timeout) as team:
            plain = {'get_up': team.get_up, 'lift_limits': team.lift_limits}.get(
                operation, team.confirm_pose
            )
            detail = plain(robot) if stop is None else team.locate(robot, stop, yaw)
    if as_json:
        print_json({'robot': robot, 'operation': operation, 'detail': detail})
    else:
        echo(detail)


def _over_ros(
    robot: str, operation: str, timeout: float, stop: Stop | None, yaw: float | None
) -> str:
    """It looks only for the robot, for as long as `--timeout` says."""
    from muster.client.ros.body_operations import operate
    from muster.client.ros.live_runs import team_environment
    from muster.client.ros.meant_team import MeantTeam
    from muster.client.ros.ros_session import RosSession

    environment = team_environment()
    meant = MeantTeam({**os.environ, **environment})
    with RosSession('muster_cli', environment) as session:
        job = operate(session.node, meant, robot, operation, account(), stop, yaw, timeout)
        try:
            while True:
                next(job)
                session.spin(SPIN_S)
        except StopIteration as end:
            return str(end.value)
