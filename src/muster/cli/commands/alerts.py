# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster alerts`: list the active alerts, and remedy or acknowledge one."""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING, Any

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.client.order import order_options, perform
from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.errors import NotFoundError

if TYPE_CHECKING:
    from muster.client import Client
    from muster.client.transport import Alert


@click.group()
def alerts() -> None:
    """List the robots' active alerts, and remedy or acknowledge one."""


@alerts.command('list')
@url_option
@json_option
def list_(as_json: bool) -> None:
    """List the active alerts with their remedies, and who has acknowledged each."""

    with connect() as team:
        found = team.alerts()
    if as_json:
        print_json(found)
        return
    for one in found:
        seen = f' (acknowledged by {one.acknowledged_by or "somebody"})' * one.is_acknowledged
        name = shlex.quote(one.subject or one.robot)
        echo(f'{name}  {one.code}{seen}: {one.text}')
        for number, offered in enumerate(one.remedies, 1):
            echo(f'  {offered.label}: muster alerts remedy {name} {one.code} {number}')
    if not found:
        echo('no alerts')


@alerts.command()
@click.argument('robot', metavar='SUBJECT')
@click.argument('code')
@order_options
def acknowledge(robot: str, code: str, **how: Any) -> None:
    """Tell the other operators that you have seen the alert CODE about SUBJECT.

    The alert stays until its cause is gone. If it is raised again, or its text changes, it needs a
    new acknowledgement. The robot that raised alerts may stand for all their subjects.
    """
    with connect() as team:
        first, *others = _find(team, robot, code)
    which = code if others else first.id or code
    perform('acknowledge', {'robot': first.robot, 'code': which}, **how)


@alerts.command()
@click.argument('robot', metavar='SUBJECT')
@click.argument('code')
@click.argument('number', type=click.IntRange(min=1), required=False)
@click.option('--where', metavar='STOP', help='Where the robot stands, if the remedy locates it.')
@url_option
@json_option
def remedy(robot: str, code: str, number: int | None, where: str | None, as_json: bool) -> None:
    """Carry out a remedy of the alert CODE about SUBJECT.

    `muster alerts list` shows the remedies. Give the NUMBER of one if the alert has several.
    """
    with connect() as team:
        offered = [x for one in _find(team, robot, code) for x in one.remedies]
        if not offered:
            raise NotFoundError(f'no request ends the alert {code!r}; its text says what to do')
        if (number or 1) > len(offered) or (number is None and len(offered) > 1):
            listed = '; '.join(f'{n} for "{one.label}"' for n, one in enumerate(offered, 1))
            raise click.UsageError(f'give the number of a remedy: {listed}')
        chosen = offered[(number or 1) - 1]
        response = team.apply_remedy(chosen, **({'where': where} if where else {}))
    if as_json:
        print_json(response)
    else:
        echo(f'done: {chosen.label}')


def _find(team: Client, name: str, code: str) -> list[Alert]:
    """The alert about a subject, or else those that a robot has raised."""
    active = [one for one in team.alerts() if one.code == code]
    if found := [x for x in active if x.subject == name] or [x for x in active if x.robot == name]:
        return found
    raise NotFoundError(f'{name} has no alert {code!r}; `muster alerts list` shows them')
