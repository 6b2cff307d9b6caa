# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster robot lift-limits`: end the restrictions of a robot's silent sources."""

from __future__ import annotations

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.client.body_operation import operate_body
from muster.cli.client.connection import url_option
from muster.cli.terminal.output import json_option


@click.command('lift-limits')
@click.argument('robot')
@timeout_option('How long to look for the robot.')
@url_option
@json_option
def lift_limits(robot: str, timeout: float, as_json: bool) -> None:
    """End the restrictions that silent nodes have put on ROBOT.

    The robot may move at once, so make sure that their cause is gone. A node that still publishes
    on `limits` must lift its own restriction. The command needs no leader.
    """
    operate_body(robot, 'lift_limits', timeout, as_json)
