# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster locate`: tell a robot where it stands."""

from __future__ import annotations

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.arguments.quantities import read_angle
from muster.cli.arguments.stops import StopType
from muster.cli.client.body_operation import operate_body
from muster.cli.client.connection import url_option
from muster.cli.terminal.output import json_option
from muster.core.types import Stop


@click.command(context_settings={'ignore_unknown_options': True})
@click.argument('robot')
@click.argument('where', type=StopType(), required=False, default=None)
@click.option('--yaw', metavar='ANGLE', help="The robot's heading, such as 1.57 or 90deg.")
@click.option('--confirm', is_flag=True, help='Accept the pose that the robot reports.')
@timeout_option('How long to look for the robot.')
@url_option
@json_option
def locate(
    robot: str, where: Stop | None, yaw: str | None, confirm: bool, timeout: float, as_json: bool
) -> None:
    """Tell ROBOT where it stands.

    WHERE is a place or x,y,yaw in the map. Without --yaw, a robot at a place faces that place's
    heading. A robot with a localiser passes the pose on to it, and any other counts its odometry
    from there. The command needs no leader.

    A robot whose pose has jumped stands until you locate it, or confirm its new pose.

    \b
    Examples:
      muster locate g1_1 dock_1
      muster locate g1_1 2.5,-1,90deg
      muster locate g1_1 --confirm
    """
    if confirm == (where is not None):
        raise click.UsageError('say where the robot stands, or give --confirm')
    try:
        heading = None if yaw is None else read_angle(yaw)
    except ValueError as error:
        raise click.BadParameter(f'is {yaw!r}, but {error}', param_hint='--yaw') from None
    operate_body(robot, 'confirm' if confirm else 'locate', timeout, as_json, where, heading)
