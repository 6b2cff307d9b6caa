# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster site`: change the map of a working team, and go back."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.arguments.options import timeout_option
from muster.cli.client.connection import connect, url_option
from muster.cli.commands.site_move import move
from muster.cli.terminal.output import echo, json_option, print_json
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.client import Client
    from muster.client.sites import SiteChange

MOST_LISTED = 50


def _change_options(command: Callable[..., Any]) -> Callable[..., Any]:
    dry_run = click.option(
        '--dry-run', is_flag=True, help='Check and compare, but change nothing.'
    )
    return dry_run(
        timeout_option('How long to wait for each answer.')(url_option(json_option(command)))
    )


def _renames(_: click.Context, __: click.Parameter, given: tuple[str, ...]) -> dict[str, str]:
    pairs = [one.partition('=') for one in given]
    if not all(old and new for old, _, new in pairs):
        raise click.BadParameter('write the old name, "=" and the new name')
    return {old: new for old, _, new in pairs}


@click.group()
def site() -> None:
    """Change the site of a working team without a restart, or go back to an earlier version."""


site.add_command(move)


@site.command()
@click.argument('file', type=UserPath(path_type=Path))
@click.option(
    '--rename',
    'renames',
    multiple=True,
    metavar='OLD=NEW',
    callback=_renames,
    help='A place has a new name. It is needed only if the place has moved as well.',
)
@_change_options
def apply(file: Path, renames: dict[str, str], dry_run: bool, **how: Any) -> None:
    """Show how the world file FILE differs from the team's site, and switch the team to it.

    The change is refused if an open task, a schedule or a closed lane would not fit the new map,
    or a robot would stand in an obstacle. Tasks, schedules and closed lanes follow renamed places.
    """
    _change(lambda team: team.apply_site(file, renames=renames, dry_run=dry_run), **how)


@site.command()
@click.argument('version', type=click.IntRange(min=1), required=False)
@_change_options
def rollback(version: int | None, dry_run: bool, **how: Any) -> None:
    """Apply the file of an earlier VERSION again; by default, the one before the present."""
    _change(lambda team: team.roll_back_site(version, dry_run=dry_run), **how)


@site.command()
@url_option
@json_option
def versions(as_json: bool) -> None:
    """List the versions of the site that the team keeps. The last one is in use."""
    from datetime import datetime

    from muster.runtime.files.moments import YEAR_2001_S

    with connect() as team:
        found = team.site_versions()
    if as_json:
        print_json(found)
        return
    for one in found:
        when = f'at {one.at:.1f} s'
        if one.at > YEAR_2001_S:
            when = datetime.fromtimestamp(one.at).astimezone().isoformat(' ', 'seconds')
        origin = f'{when}  {one.by}' if one.at else 'from the start'
        echo(f'{one.version:3}  {one.sha256[:12]}  {one.name}  {origin}')


@site.command()
@click.argument('version', type=click.IntRange(min=1), required=False)
@url_option
@json_option
def get(version: int | None, as_json: bool) -> None:
    """Print the world file that the team works with, or that of an earlier VERSION."""

    with connect() as team:
        found = team.site(version)
    if as_json:
        print_json(found)
    else:
        click.echo(found.text.encode(), nl=False)


def _change(make: Callable[[Client], SiteChange], timeout: float, as_json: bool) -> None:
    from muster.client.errors import RefusedError

    with connect(timeout) as team:
        change = make(team)
    if as_json:
        print_json(change)
    else:
        for one in change.differences[:MOST_LISTED]:
            echo(str(one))
        if more := change.differences[MOST_LISTED:]:
            echo(f'and {len(more)} more differences; --json lists them all')
        for warning in change.warnings:
            echo(f'warning: {warning}', err=True)
        verb = 'now has' if change.is_applied else 'keeps'
        echo(f'the team {verb} version {change.version} of the site')
    if change.conflicts:
        raise RefusedError('it would be refused: ' + '\n'.join(change.conflicts))
