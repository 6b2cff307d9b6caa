# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster operators`: who may steer the team from the dashboard."""

from __future__ import annotations

import contextlib
import re
import time
from collections import deque
from operator import itemgetter
from pathlib import Path
from typing import TYPE_CHECKING

import click

from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.core.types import ConfigurationError
from muster.runtime.files.path_option import UserPath

if TYPE_CHECKING:
    from muster.runtime.access.operators import OperatorsFile


@click.group()
def operators() -> None:
    """Manage who may control the team, with signing keys or dashboard tokens.

    If the team file names `operators`, the team accepts only signed requests: see keygen, grant
    and revoke. The user who serves the dashboard can control the team from it. Others sign in with
    a token: see add.
    """


@operators.command()
@click.argument('name')
@click.option('--observer', is_flag=True, help='Allow only viewing and emergency stops.')
@json_option
def add(name: str, observer: bool, as_json: bool) -> None:
    """Add the operator NAME, and print a token for the dashboard and the HTTP API.

    The token is shown only once, because only its hash is stored.
    """
    from muster.runtime.access.operators import Right

    token = _file().add(name, Right.OBSERVER if observer else Right.OPERATOR, time.time())
    if as_json:
        print_json({'name': name, 'token': token})
    else:
        echo(token)


@operators.command()
@click.argument('name')
@json_option
def remove(name: str, as_json: bool) -> None:
    """Remove the operator NAME. The token stops working at once."""
    _file().remove(name)
    if as_json:
        print_json({'name': name})


@operators.command(name='list')
@json_option
def list_operators(as_json: bool) -> None:
    """List the operators and their permissions."""
    from rich.table import Table

    file = _file()
    known = [
        {'name': name, 'may': operator.right.value, 'added_at': operator.added_at}
        for name, operator in sorted(file.all().items())
    ]
    if as_json:
        print_json(known)
        return
    if not known:
        echo(
            'No operators. Only the user who serves the dashboard has access; `muster operators '
            'add NAME` adds others.'
        )
        return
    table = Table('name', 'permissions', 'added', box=None)
    for one in known:
        what = 'steer' if one['may'] == 'operator' else 'view, and stop robots'
        since = time.strftime('%Y-%m-%d %H:%M', time.localtime(float(one['added_at'])))
        table.add_row(str(one['name']), what, since)
    print_rich(table)


@operators.command()
@click.option(
    '--last',
    type=click.IntRange(min=1),
    default=30,
    show_default=True,
    metavar='N',
    help='Number of accepted requests to show, and of refused ones.',
)
@json_option
def log(last: int, as_json: bool) -> None:
    """List the requests made through the dashboard, including refused ones."""
    import msgspec

    from muster.dashboard.server.own_folder import DEEDS, REFUSALS, own_folder

    lines = [line for name in (DEEDS, REFUSALS) for line in _newest(own_folder() / name, last)]
    deeds = sorted(map(msgspec.json.decode, lines), key=itemgetter('at'))
    if as_json:
        print_json(deeds)
        return
    for deed in deeds:
        at = time.strftime('%Y-%m-%d %H:%M:%S', time.localtime(deed['at']))
        who = deed['who'] or 'somebody'
        refusal = f'   refused: {deed["refusal"]}' if 'refusal' in deed else ''
        wanted = msgspec.json.encode(deed['wanted']).decode()
        echo(f'{at}  {who} at {deed["address"]}  {deed["kind"]} {wanted}{refusal}')


@operators.command()
@click.option(
    '--port', type=click.IntRange(1, 65535), help="The dashboard's port; 6878 by default."
)
@json_option
def link(port: int | None, as_json: bool) -> None:
    """Print the sign-in link of a dashboard that you serve on this computer."""
    from muster.dashboard.server.address import plain_address, signed_in
    from muster.runtime.processes.process_specs import DASHBOARD_PORT

    address = signed_in(plain_address(port or DASHBOARD_PORT))
    if as_json:
        print_json({'address': address})
    else:
        echo(address)


@operators.command()
@click.argument('name')
@json_option
def keygen(name: str, as_json: bool) -> None:
    """Create the key with which this account signs as NAME, and print its public key.

    The key is stored in ~/.config/muster/operator.key, or in the file that MUSTER_OPERATOR_KEY
    names. If a key for NAME already exists, the command only prints it. Once `muster operators
    grant` has added it to the team's list, commands, the dashboard and the Open-RMF adapter sign
    their requests with it.
    """
    from muster.runtime.access.signing_key import create_key, own_key, own_key_path

    _check_name(name)
    path = own_key_path()
    key = own_key() if path.exists() else create_key(path, name)
    if key.name != name:
        raise ConfigurationError(
            f'{path} is the key of {key.name}; set MUSTER_OPERATOR_KEY to another path'
        )
    if as_json:
        print_json({'name': name, 'public_key': key.public_key, 'file': path})
    else:
        echo(key.public_key)


@operators.command()
@click.argument('file', type=UserPath(dir_okay=False, path_type=Path))
@click.argument('name')
@click.argument('public_key')
@click.option(
    '--role',
    type=click.Choice(['dispatcher', 'operator', 'admin']),
    default='operator',
    show_default=True,
    help='A dispatcher manages tasks, an operator also pauses and releases, an admin may do all.',
)
@json_option
def grant(file: Path, name: str, public_key: str, role: str, as_json: bool) -> None:
    """Enter NAME's public key and role in FILE, the team's list of operators.

    Copy FILE to every robot, and name it as `operators` in the team file.
    """
    from muster.runtime.access.signers import Role, Signer, read_signers, write_signers

    _check_name(name)
    if not re.fullmatch(r'[0-9a-f]{64}', public_key):
        raise ConfigurationError(
            'PUBLIC_KEY must be the 64 hexadecimal digits that `muster operators keygen` prints'
        )
    signers = read_signers(file) if file.exists() else {}
    write_signers(file, {**signers, name: Signer(Role(role), public_key)})
    if as_json:
        print_json({'name': name, 'role': role})


@operators.command()
@click.argument('file', type=UserPath(dir_okay=False, path_type=Path))
@click.argument('name')
@json_option
def revoke(file: Path, name: str, as_json: bool) -> None:
    """Remove NAME from FILE, the team's list of operators; then copy it to every robot."""
    from muster.runtime.access.signers import read_signers, write_signers

    signers = read_signers(file)
    if signers.pop(name, None) is None:
        raise ConfigurationError(
            f'{file} has no operator {name!r}, only {", ".join(sorted(signers)) or "none"}'
        )
    write_signers(file, signers)
    if as_json:
        print_json({'name': name})


def _check_name(name: str) -> None:
    from muster.runtime.access.operators import NAME

    if not NAME.fullmatch(name):
        raise ConfigurationError(
            f'{name!r} is no name for an operator: use up to 32 lower-case letters, digits, - and '
            '_, with a letter first'
        )


def _newest(log: Path, count: int) -> deque[str]:
    """The last lines of a log, of which the older part may be in a file of its own."""
    lines: deque[str] = deque(maxlen=count)
    for path in (log.with_name(f'{log.name}.1'), log):
        with contextlib.suppress(FileNotFoundError), path.open(encoding='utf-8') as file:
            lines.extend(file)
    return lines


def _file() -> OperatorsFile:
    from muster.dashboard.server.own_folder import OPERATORS, own_folder
    from muster.runtime.access.operators import OperatorsFile

    return OperatorsFile(own_folder() / OPERATORS)
