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

from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.client.exits import ExitCode, FailedError, RefusedError

if TYPE_CHECKING:
    from diagnostic_msgs.msg import DiagnosticArray

    from muster.core.trust.keys import TeamKeys
    from muster.core.types import RobotId

LISTEN_S = 2.5
"""Robots tell of their keys once a second; those that are gone never do."""

_file = click.argument(
    'file', metavar='FILE', type=click.Path(dir_okay=False, path_type=Path), required=True
)


@click.group()
def keys() -> None:
    """Make, change and hand out the keys by which robots of a team know each other.

    A team whose team file names a key file (`keys: FILE`) believes only what is signed with one of
    the keys in it. Robots notice a new file within a second or two, and need no restart.
    """


@keys.command()
@_file
@click.option('--team', required=True, help='Name of the team, as in its team file.')
@json_option
def create(file: Path, team: str, as_json: bool) -> None:
    """Make the first key of a team, in a new FILE."""
    from muster.core.trust.keys import Key, TeamKeys
    from muster.runtime.access.key_file import write_keys

    if file.exists():
        raise RefusedError(f'{file} exists; `muster keys rotate {file}` adds a key to it')
    made = TeamKeys(team, (Key(_secret(), time.time()),))
    write_keys(file, made)
    _tell(
        made,
        f'{file} has key {made.keys[-1].name}: bring it to every robot, name it in the team file '
        f'(`keys: {file.name}`), and restart them',
        as_json,
    )


@keys.command()
@_file
@json_option
def show(file: Path, as_json: bool) -> None:
    """Tell which keys there are, and for whom they no longer count; no secrets."""
    from rich.table import Table

    from muster.runtime.access.key_file import read_keys

    team = read_keys(file)
    if as_json:
        print_json(_described(team))
        return
    table = Table('key', 'made', 'revoked for', title=f'Keys of {team.team}')
    for row in _described(team)['keys']:
        table.add_row(row['key'], row['made'], ', '.join(row['revoked']))
    print_rich(table)


@keys.command()
@_file
@json_option
def rotate(file: Path, as_json: bool) -> None:
    """Add a new key to FILE, beside the old one.

    Robots with the old file and with the new one understand each other. When all have the new one
    (`muster keys check`), `muster keys retire` ends the old key.
    """
    changed = _change(file, lambda keys: keys.rotate(_secret(), time.time()))
    _tell(
        changed,
        f'{file} has key {changed.keys[-1].name}, too: bring it to every robot, and when '
        f'`muster keys check {file}` says that all have it, `muster keys retire {file}`',
        as_json,
    )


@keys.command()
@_file
@json_option
def check(file: Path, as_json: bool) -> None:
    """Tell which robots of the running team have the newest key of FILE.

    The exit status is 1 if there is one that has not: the old keys are still needed.
    """
    from diagnostic_msgs.msg import DiagnosticArray

    from muster.cli.terminal.key_census import census, census_table
    from muster.client.ros.team_link import TeamLink, team_environment
    from muster.ros.base import names, qos
    from muster.ros.base.diagnostics import keys_in
    from muster.runtime.access.key_file import read_keys

    wanted = read_keys(file)
    told: dict[RobotId, tuple[str, ...]] = {}

    def hear(message: DiagnosticArray) -> None:
        told.update(found for found in map(keys_in, message.status) if found is not None)

    with TeamLink(team_environment()) as link:
        node = link.session.node
        node.create_subscription(
            DiagnosticArray, names.of_team(node, names.DIAGNOSTICS), hear, qos.DIAGNOSTICS
        )
        team = link.find_team()
        link.session.spin_until(
            lambda: all(one.is_ready for one in census(wanted, team, told)), LISTEN_S
        )
    holders = census(wanted, team, told)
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
    """Take all keys but the newest out of FILE.

    Do this only when every robot has the newest (`muster keys check`): others are not heard then.
    """
    changed = _change(file, lambda keys: keys.retire())
    text = f'{file} has only key {changed.keys[-1].name} now: bring it to every robot'
    _tell(changed, text, as_json)


@keys.command()
@_file
@click.argument('robots', metavar='ROBOT...', nargs=-1, required=True)
@json_option
def revoke(file: Path, robots: tuple[str, ...], as_json: bool) -> None:
    """Have the team believe ROBOT no more, and add a new key that it does not know.

    Bring FILE to all other robots. ROBOT is not heard from then on, and its work goes to others.
    It still has the old key, and could pose as another robot until that is retired.
    """
    for robot in robots:
        if not robot.isidentifier():
            raise click.BadParameter(f'{robot!r} is no name of a robot', param_hint='ROBOT')
    changed = _change(file, lambda keys: keys.revoke(robots, _secret(), time.time()))
    _tell(
        changed,
        f'{file} revokes {", ".join(robots)} and has a new key, {changed.keys[-1].name}: bring it '
        f'to all others at once, then `muster keys retire {file}` and bring it to them again',
        as_json,
    )


@keys.command()
@_file
@click.argument('places', metavar='PLACE...', nargs=-1, required=True)
@json_option
def distribute(file: Path, places: tuple[str, ...], as_json: bool) -> None:
    """Bring FILE to every PLACE: a path, or HOST:PATH over ssh.

    Only the user who owns it there can read it: let that be the one who runs the robot.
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
