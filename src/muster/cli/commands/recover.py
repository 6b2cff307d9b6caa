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
from muster.runtime.files.path_option import UserPath

ACCEPT = '--i-accept-data-loss'


@click.command()
@click.argument(
    'folder', metavar='DIR', type=UserPath(exists=True, file_okay=False, path_type=Path)
)
@click.option(
    '--survivors',
    required=True,
    metavar='NAME,NAME',
    help='All robots that remain.',
)
@click.option(
    '--because', default='', metavar='TEXT', help='The reason, which is recorded in the ledger.'
)
@click.option(
    ACCEPT,
    'is_accepted',
    is_flag=True,
    help='Carry out the recovery. Without this, only show its consequences.',
)
@json_option
def recover(folder: Path, survivors: str, because: str, is_accepted: bool, as_json: bool) -> None:
    """Force a team to continue after it has permanently lost its majority.

    Stop all survivors first. DIR is the data folder of the survivor with the newest log: the
    highest last term, then the highest last index, as `muster storage verify` shows them. The
    other survivors adopt that log. Entries that only the lost robots held are gone.

    With several squads, some robots also keep the parent group's log, in groups/. If that group
    has lost its majority, DIR is that log's folder, and the survivors are the robots that have
    one.

    A team never does this by itself, because the missing robots may hold committed entries that
    the survivors lack, and only a person can know that they will not return. The ledger records
    who decided, when and why, and the next leader reports it as `team_recovered`.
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
            f'{loss_text(survivor, names)}\nNothing was changed. To recover, add {ACCEPT}.'
        )
