# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The folders of a robot's logs. Each membership of a team has a folder of its own."""

from __future__ import annotations

from pathlib import Path

from muster.core.coordinator.base.replica import belongs
from muster.core.types import StorageError
from muster.runtime.storage.wal import WriteAheadLog


def place_of_log(folder: Path, team: str, robot: str, group: str) -> tuple[Path, str]:
    """Return the folder and the owner of a group's log, given the folder of the squad's log."""
    owner = f'{team}/{robot}'
    return (folder.parent / 'groups' / group, f'{owner}/{group}') if group else (folder, owner)


def open_afresh(folder: Path, owner: str) -> WriteAheadLog:
    """Open a robot's log; if the robot has left the team that it is of, set it aside and begin
    another.

    Raises
    ------
    StorageError
        as `WriteAheadLog`, or the old folder cannot be renamed.
    """
    with WriteAheadLog(folder, owner) as log:
        records = log.read()
    if records and not belongs(records):
        number = 1
        while (aside := folder.with_name(f'{folder.name}-left-{number}')).exists():
            number += 1
        try:
            folder.rename(aside)
        except OSError as error:
            raise StorageError(
                f'{folder} is of a team that this robot has left, and cannot be renamed '
                f'({error.strerror}): move it away'
            ) from error
    return WriteAheadLog(folder, owner)
