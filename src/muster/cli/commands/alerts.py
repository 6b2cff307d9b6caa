# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster alerts`: list the active alerts, and acknowledge one."""

from __future__ import annotations

from typing import Any

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.client.order import order_options, perform
from muster.cli.terminal.output import echo, json_option, print_json


@click.group()
def alerts() -> None:
    """List the robots' active alerts, or acknowledge one."""


@alerts.command('list')
@url_option
@json_option
def list_(as_json: bool) -> None:
    """List the active alerts, and who has acknowledged each."""

    with connect() as team:
        found = team.alerts()
    if as_json:
        print_json(found)
        return
    for one in found:
        seen = f' (acknowledged by {one.acknowledged_by or "somebody"})' * one.is_acknowledged
        echo(f'{one.robot}  {one.code}{seen}: {one.text}')
    if not found:
        echo('no alerts')


@alerts.command()
@click.argument('robot')
@click.argument('code')
@order_options
def acknowledge(robot: str, code: str, **how: Any) -> None:
    """Tell the other operators that you have seen the alert CODE of ROBOT.

    The alert stays until its cause is gone. If it is raised again, or its text changes, it needs a
    new acknowledgement.
    """
    from muster.client.errors import NotFoundError

    with connect() as team:
        if (robot, code) not in {(one.robot, one.code) for one in team.alerts()}:
            raise NotFoundError(f'{robot} has no alert {code!r}; `muster alerts list` shows them')
    perform('acknowledge', {'robot': robot, 'code': code}, **how)
