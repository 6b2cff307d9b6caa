# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster recover`: let a team go on that has lost the majority of its robots for good."""

from __future__ import annotations

import getpass
import platform
import time
from pathlib import Path

import click

from muster.cli.terminal.output import echo, json_option, print_json
from muster.client.exits import RefusedError

ACCEPT = '--i-accept-data-loss'


@click.command()
@click.argument(
    'folder', metavar='DIR', type=click.Path(exists=True, file_okay=False, path_type=Path)
)
@click.option(
    '--survivors',
    required=True,
    metavar='NAME,NAME',
    help='The robots that are left, all of them.',
)
@click.option('--because', default='', metavar='TEXT', help='Why, for those who ask later.')
@click.option(
    ACCEPT, 'is_accepted', is_flag=True, help='Do it. Otherwise only tell what it means.'
)
@json_option
def recover(folder: Path, survivors: str, because: str, is_accepted: bool, as_json: bool) -> None:
    """Let a team go on that has lost the majority of its robots for good.

    DIR is the data folder of the survivor that knows most (`muster storage verify`): the highest
    last term, then the highest last index. All survivors must be stopped. The others take over
    what it knows; what only the lost robots knew is gone.

    In a team of several squads, robots that keep the ledger above them have a log of it as well,
    in groups/: where the majority of those is lost, DIR is that one, and the survivors are those
    who have one.

    Without a majority a team does nothing, because the lost robots may have agreed on more than
    the survivors know. That they are lost for good only a person can say. Who said so, when and
    why stays in the ledger, and the next leader tells it (`team_recovered`).
    """
    from muster.cli.terminal.recovery_report import done_text, loss_text
    from muster.runtime.storage import wal_recover
    from muster.runtime.storage.system_calls import SystemCalls
    from muster.runtime.storage.wal_report import log_folder

    names = tuple(name.strip() for name in survivors.split(','))
    calls, folder = SystemCalls(), log_folder(folder)
    survivor = wal_recover.foresee(calls, folder, names)
    if is_accepted:
        decided_by = f'{getpass.getuser()}@{platform.node()}'
        wal_recover.recover(calls, folder, names, time.time(), decided_by, because)
    if as_json:
        print_json({'is_recovered': is_accepted, 'survivors': names, 'before': survivor})
    elif is_accepted:
        echo(done_text(survivor, names))
    if not is_accepted:
        raise RefusedError(
            f'{loss_text(survivor, names)}\nNothing was changed. To go on so, add {ACCEPT}.'
        )
