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
    help='What RMF calls the team; its own name if not given.',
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
    help="RMF's own dispatcher and other fleets are there: take only what names this fleet or its "
    'tasks.',
)
def open_rmf(fleet: str, level: str, server: str, beside_dispatcher: bool) -> None:
    """Let the tools of Open-RMF work with a team: dispatch scripts, api-server, dashboard.

    It may run on any computer that hears the team, before the team does or after. Needs the ROS
    package rmf_task_msgs.
    """
    from muster.rmf_adapter.interfaces import task_messages

    messages = task_messages()

    from muster.client.ros.team_link import team_environment
    from muster.rmf_adapter.adapter import Terms
    from muster.rmf_adapter.service import serve

    terms = Terms(fleet=fleet, level=level, is_alone=not beside_dispatcher)
    environment = team_environment()
    echo("Open-RMF's requests are taken; Ctrl-C ends that, not the team")
    serve(environment, messages, terms, server, lambda text: echo(text, err=True))
