# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster get-up`: have a fallen robot get up by its maker's routine."""

from __future__ import annotations

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.client.body_operation import operate_body
from muster.cli.client.connection import url_option
from muster.cli.terminal.output import json_option


@click.command('get-up')
@click.argument('robot')
@timeout_option('How long to look for the robot.')
@url_option
@json_option
def get_up(robot: str, timeout: float, as_json: bool) -> None:
    """Have the fallen ROBOT get up by its maker's routine.

    The robot moves at once, so see that nobody is near it. A G1 must lie on its back, on a hard
    and flat floor. No robot gets up by itself. The command needs no leader.
    """
    operate_body(robot, 'get_up', timeout, as_json)
