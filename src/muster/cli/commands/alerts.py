# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster alerts`: show the incidents, list their alerts, and remedy or acknowledge one."""

from __future__ import annotations

import shlex
from collections.abc import Sequence
from typing import TYPE_CHECKING, Any

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.client.order import order_options, perform
from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.errors import NotFoundError

if TYPE_CHECKING:
    from muster.client import Client
    from muster.client.incidents import Incident
    from muster.client.transport import Alert


@click.group(invoke_without_command=True)
@url_option
@json_option
@click.pass_context
def alerts(context: click.Context, as_json: bool) -> None:
    """Show the incidents, most urgent first: each cause with its place and its next step."""
    if context.invoked_subcommand is not None:
        if as_json:
            raise click.UsageError(f'put --json after `{context.invoked_subcommand}`')
        return
    with connect() as team:
        found = team.incidents()
    if as_json:
        print_json(found)
        return
    for one in found:
        _show(one)
    if not found:
        echo('no incidents')


def _show(incident: Incident) -> None:
    place = incident.place and f', {incident.place}'
    view = incident.view_of and f' (the view of {incident.view_of}, which is cut off)'
    seen = ' (acknowledged)' * incident.is_acknowledged
    echo(f'{incident.priority}  {incident.title}{place}{view}{seen}')
    if incident.detail:
        echo(f'  {incident.detail}')
    echo(f'  Next: {incident.next_step}')
    command = f'muster alerts remedy {shlex.quote(incident.subject)} {incident.cause}'
    for number, offered in enumerate(incident.remedies, 1):
        which = '' if len(incident.remedies) == 1 else f' {number}'
        echo(f'  {offered.label}: {command}{which}{" --incident" * _is_alert(incident)}')
    if incident.alerts:
        echo(f'  Alerts: {", ".join(one.id for one in incident.alerts)}')


def _is_alert(incident: Incident) -> bool:
    """An alert has the same subject and code, and keeps its first remedy."""
    return any(x.id == incident.id and x.remedies != incident.remedies for x in incident.alerts)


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
    new acknowledgement. The robot that raised alerts may stand for all their subjects, and the
    cause of an incident for all its alerts.
    """
    from muster.client.incidents import Incident

    with connect() as team:
        first, *others = _find(team, robot, code)
    if isinstance(first, Incident):
        if not first.alerts:
            raise NotFoundError(f'{first.id} has no alert yet that could be acknowledged')
        for one in first.alerts:
            perform('acknowledge', {'robot': one.robot, 'code': one.id}, **how)
        return
    which = code if others else first.id or code
    perform('acknowledge', {'robot': first.robot, 'code': which}, **how)


@alerts.command()
@click.argument('robot', metavar='SUBJECT')
@click.argument('code')
@click.argument('number', type=click.IntRange(min=1), required=False)
@click.option('--where', metavar='STOP', help='Where the robot stands, if the remedy locates it.')
@click.option('--incident', is_flag=True, help="Take the incident's remedy, not the alert's.")
@url_option
@json_option
def remedy(
    robot: str, code: str, number: int | None, where: str | None, incident: bool, as_json: bool
) -> None:
    """Carry out a remedy of the alert or the incident CODE about SUBJECT.

    `muster alerts list` shows the remedies. Give the NUMBER of one if the alert has several.
    """
    with connect() as team:
        offered = [x for one in _find(team, robot, code, incident) for x in one.remedies]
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


def _find(
    team: Client, name: str, code: str, is_incident: bool = False
) -> Sequence[Alert | Incident]:
    """The alert about a subject, or else those that a robot has raised, or else the incident."""
    active = [] if is_incident else [one for one in team.alerts() if one.code == code]
    if found := [x for x in active if x.subject == name] or [x for x in active if x.robot == name]:
        return found
    if incidents := [x for x in team.incidents() if (x.subject, x.cause) == (name, code)]:
        return incidents
    raise NotFoundError(f'{name} has no alert {code!r}; `muster alerts list` shows them')
