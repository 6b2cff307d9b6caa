# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster keys`: by what the robots of a team know each other."""

from __future__ import annotations

import secrets
import time
from datetime import datetime, timezone
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click

from muster.cli.client.connection import connect, url_option
from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.client.exits import ExitCode, FailedError, RefusedError
from muster.core.types import ConfigurationError
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.core.trust.keys import TeamKeys


_file = click.argument(
    'file', metavar='FILE', type=UserPath(dir_okay=False, path_type=Path), required=True
)


@click.group()
def keys() -> None:
    """Create, rotate and distribute the keys that authenticate a team's robots.

    If the team file names a key file (`keys: FILE`), robots accept only messages that are signed
    with one of its keys. They load a changed file within two seconds, without a restart.
    """


@keys.command()
@click.argument('team_name', metavar='TEAM')
@json_option
def setup(team_name: str, as_json: bool) -> None:
    """Create the missing key files of the team file TEAM.

    These are the files that `keys` and `operators` name, and the key of the equipment links. This
    account becomes the first operator, with the role admin. No file that exists is changed.
    """
    from muster.client.identity import account
    from muster.runtime.files.share import find_config
    from muster.runtime.files.team_file import Team
    from muster.runtime.files.yaml_file import read_yaml
    from muster.runtime.team_keys import account_key, create_missing

    team_file = find_config(team_name, 'teams')
    team = read_yaml(team_file, Team)
    if not team.keys:
        raise ConfigurationError(
            f'{team_file} names no keys: add the lines `keys: ./keys/team.keys` and '
            '`operators: ./keys/operators.json`'
        )
    written = create_missing(team, team_file, account_key(account()))
    if as_json:
        print_json({'team': team.team, 'files': written})
    elif written:
        echo(f'wrote {", ".join(one.name for one in written)}: copy them to every member')
    else:
        echo(f'the key files of team {team.team} exist already')
    if not team.operators:
        echo(
            'anybody can still give work and release a stop: add the line `operators: '
            f'./keys/operators.json` to {team_file}, and run this again',
            err=True,
        )


@keys.command()
@_file
@click.option('--team', required=True, help='Name of the team, as in its team file.')
@json_option
def create(file: Path, team: str, as_json: bool) -> None:
    """Create a team's first key in a new FILE."""
    from muster.core.trust.keys import Key, TeamKeys
    from muster.runtime.access.key_file import write_keys

    if file.exists():
        raise RefusedError(f'{file} exists; `muster keys rotate {file}` adds a key to it')
    made = TeamKeys(team, (Key(_secret(), time.time()),))
    write_keys(file, made)
    _tell(
        made,
        f'{file} has key {made.keys[-1].name}: copy it to every robot, name it in the team file '
        f'(`keys: {file.name}`), and restart them',
        as_json,
    )


@keys.command()
@_file
@json_option
def show(file: Path, as_json: bool) -> None:
    """List the keys in FILE and the robots that they are revoked for, without secrets."""
    from rich.table import Table

    from muster.runtime.access.key_file import read_keys

    team = read_keys(file)
    if as_json:
        print_json(_described(team))
        return
    table = Table('key', 'created', 'revoked for', title=f'Keys of {team.team}')
    for row in _described(team)['keys']:
        table.add_row(row['key'], row['made'], ', '.join(row['revoked']))
    print_rich(table)


@keys.command()
@_file
@json_option
def rotate(file: Path, as_json: bool) -> None:
    """Add a new key to FILE, and keep the old one.

    Robots with the old file and robots with the new one can still communicate. When `muster keys
    check` shows that all have the new key, remove the old one with `muster keys retire`.
    """
    changed = _change(file, lambda keys: keys.rotate(_secret(), time.time()))
    _tell(
        changed,
        f'{file} has key {changed.keys[-1].name}, too: copy it to every robot, and when '
        f'`muster keys check {file}` says that all have it, `muster keys retire {file}`',
        as_json,
    )


@keys.command()
@_file
@url_option
@json_option
def check(file: Path, as_json: bool) -> None:
    """Show which robots of the running team have the newest key of FILE.

    The exit status is 1 if any robot lacks it. The old keys are then still needed.
    """

    from muster.cli.terminal.key_census import census, census_table
    from muster.runtime.access.key_file import read_keys

    wanted = read_keys(file)
    with connect() as team:
        told = team.survey().keys
        holders = census(wanted, team.status().team, told)
    if as_json:
        print_json(holders)
    else:
        print_rich(census_table(holders))
    if not all(one.is_ready for one in holders):
        raise SystemExit(ExitCode.FAILED)


@keys.command()
@_file
@json_option
def retire(file: Path, as_json: bool) -> None:
    """Remove all keys but the newest from FILE.

    Do this only when `muster keys check` shows that every robot has the newest key. The team
    ignores a robot that lacks it.
    """
    changed = _change(file, lambda keys: keys.retire())
    text = f'{file} has only key {changed.keys[-1].name} now: copy it to every robot'
    _tell(changed, text, as_json)


@keys.command()
@_file
@click.argument('robots', metavar='ROBOT...', nargs=-1, required=True)
@json_option
def revoke(file: Path, robots: tuple[str, ...], as_json: bool) -> None:
    """Revoke ROBOT, and add a new key that it does not have.

    Distribute FILE to all other robots. They then ignore ROBOT and take over its work. ROBOT still
    has the old key, and could impersonate another robot until you retire that key.
    """
    for robot in robots:
        if not robot.isidentifier():
            raise click.BadParameter(f'{robot!r} is no name of a robot', param_hint='ROBOT')
    changed = _change(file, lambda keys: keys.revoke(robots, _secret(), time.time()))
    _tell(
        changed,
        f'{file} revokes {", ".join(robots)} and has a new key, {changed.keys[-1].name}: copy it '
        f'to all others at once, then `muster keys retire {file}` and copy it to them again',
        as_json,
    )


@keys.command()
@_file
@click.argument('places', metavar='PLACE...', nargs=-1, required=True)
@json_option
def distribute(file: Path, places: tuple[str, ...], as_json: bool) -> None:
    """Copy FILE to every PLACE, which is a path, or HOST:PATH over ssh.

    Only the owner of each copy can read it, so log in as the user that runs the robot.
    """
    from muster.runtime.access.key_delivery import deliver

    troubles = {}
    for place in places:
        troubles[place] = deliver(file, place)
        if not as_json:
            echo(f'{place}: {troubles[place] or "has it"}', err=bool(troubles[place]))
    if as_json:
        print_json({place: {'has_it': not why, 'why': why} for place, why in troubles.items()})
    failures = [place for place, trouble in troubles.items() if trouble]
    if failures:
        raise FailedError(
            f'{len(failures)} of {len(places)} do not have the keys: {", ".join(failures)}; mend '
            'that and do it again, which does no harm to the others'
        )


def _secret() -> bytes:
    from muster.core.trust.keys import SECRET_BYTES

    return secrets.token_bytes(SECRET_BYTES)


def _change(file: Path, change: Any) -> TeamKeys:
    from muster.runtime.access.key_file import read_keys, write_keys

    changed: TeamKeys = change(read_keys(file))
    write_keys(file, changed)
    return changed


def _tell(keys: TeamKeys, text: str, as_json: bool) -> None:
    """What a file has now, or what to do next with it."""
    if as_json:
        print_json(_described(keys))
    else:
        echo(text)


def _described(team: TeamKeys) -> dict[str, Any]:
    """Without its secrets."""
    rows = []
    for key in team.keys:
        made = datetime.fromtimestamp(key.made_at, timezone.utc).isoformat(timespec='seconds')
        rows.append({'key': key.name, 'made': made, 'revoked': key.revoked})
    return {'team': team.team, 'keys': rows}
