# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster open-rmf`: let the tools of Open-RMF work with a team."""

from __future__ import annotations

import click

from muster.cli.terminal.output import echo


@click.command()
@click.option(
    '--fleet',
    default='',
    metavar='NAME',
    help="The fleet's name in RMF; the team's name by default.",
)
@click.option(
    '--level',
    default='L1',
    show_default=True,
    metavar='NAME',
    help="The level of RMF's building map on which the robots are.",
)
@click.option(
    '--server',
    default='',
    metavar='URI',
    help="RMF's api-server, such as ws://localhost:8000/_internal: its dashboard then shows tasks "
    'and robots.',
)
@click.option(
    '--beside-dispatcher',
    is_flag=True,
    help="Accept only requests that name this fleet or its tasks. Use this if RMF's "
    'dispatcher or other fleets are running too.',
)
def open_rmf(fleet: str, level: str, server: str, beside_dispatcher: bool) -> None:
    """Connect a team to Open-RMF's dispatch scripts, API server and dashboard.

    The adapter can run on any computer that can reach the team, and can start before or after the
    robots. It needs the ROS package rmf_task_msgs.
    """
    from muster.extensions.open_rmf.adapter.interfaces import task_messages

    messages = task_messages()

    from muster.client.ros.team_link import team_environment
    from muster.extensions.open_rmf.adapter.adapter import Terms
    from muster.extensions.open_rmf.adapter.service import serve

    terms = Terms(fleet=fleet, level=level, is_alone=not beside_dispatcher)
    environment = team_environment()
    echo("Open-RMF's requests are taken; Ctrl-C ends that, not the team")
    serve(environment, messages, terms, server, lambda text: echo(text, err=True))
