# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster storage`: look after robots' logs while the robots are stopped."""

from __future__ import annotations

import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

import click

from muster.cli.terminal.output import echo, json_option, print_json, print_rich
from muster.client.exits import ExitCode, FailedError, RefusedError
from muster.runtime.files.path_option import UserPath

ACCEPT = '--i-accept-data-loss'

_existing_folder = UserPath(exists=True, file_okay=False, path_type=Path)
_robot_folder = click.argument('folder', metavar='DIR', type=_existing_folder)


def _accept_option(help_text: str) -> Callable[[Any], Any]:
    return click.option(ACCEPT, 'is_accepted', is_flag=True, help=help_text)


@click.group()
def storage() -> None:
    """Verify and repair the logs of stopped robots.

    A robot's write-ahead log holds its votes and its copy of the ledger, on which the team relies.
    """


@storage.command()
@click.argument('folders', metavar='DIR...', type=_existing_folder, nargs=-1, required=True)
@json_option
def verify(folders: tuple[Path, ...], as_json: bool) -> None:
    """Check logs for damage, and show what they contain.

    DIR is the data folder of a robot, or a folder with one such folder for each robot. Nothing is
    changed, and the log of a running robot is skipped.

    The exit status is 1 if any log is unusable.
    """
    from muster.cli.terminal.storage_report import logs_table, notes
    from muster.runtime.storage import wal_report
    from muster.runtime.storage.system_calls import SystemCalls

    logs = [folder for place in folders for folder in wal_report.log_folders(place)]
    reports = [wal_report.verify(SystemCalls(), folder) for folder in logs]
    if as_json:
        print_json({'is_usable': all(one.is_usable for one in reports), 'logs': reports})
    else:
        print_rich(logs_table(reports), *notes(reports))
    if not all(one.is_usable for one in reports):
        raise SystemExit(ExitCode.FAILED)


@storage.command()
@_robot_folder
@_accept_option('Carry out the repair. Without this, only show what would be lost.')
@click.option(
    '--owner',
    default='',
    metavar='TEAM/ROBOT',
    help='The owner of the log, if no readable file names it.',
)
@click.option(
    '--only-robot',
    is_flag=True,
    help='The team has only this robot, so it continues from the truncated log by itself.',
)
@json_option
def repair(folder: Path, is_accepted: bool, owner: str, only_robot: bool, as_json: bool) -> None:
    """Truncate a damaged log, and keep everything before the damage.

    DIR is the data folder of one robot. The log's original files are first moved to a folder named
    damaged-N.

    The robot can then start and work. It has no vote until the others have elected a leader
    without it, and it has received the lost entries again.
    """
    from muster.cli.terminal.storage_report import loss_text, repaired_text
    from muster.runtime.storage import wal_repair, wal_report
    from muster.runtime.storage.system_calls import SystemCalls

    calls = SystemCalls()
    folder = wal_report.log_folder(folder)
    before = wal_report.verify(calls, folder)
    if before.state is wal_report.LogState.UNREADABLE:
        raise FailedError(before.detail)
    aside = None
    if before.loss is not None:
        if not is_accepted:
            raise RefusedError(
                f'{loss_text(before, only_robot)}\nNothing was changed. To give that up, add '
                f'{ACCEPT}.'
            )
        aside = wal_repair.repair(calls, folder, time.time(), owner, only_robot)
    if as_json:
        print_json({'is_repaired': aside is not None, 'before': before, 'set_aside': aside})
    elif aside is None:
        echo(f'{folder}: nothing is damaged, and nothing was changed')
    else:
        echo(repaired_text(before, aside, only_robot))
