# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds a robot's data, whichever way the robot was started before.

The launch files begin a robot in `DATA/TEAM/ROBOT`. The service unit, `muster_robot` and
`muster restore` begin it in `DATA/ROBOT`. Each of them goes on wherever the data is.
"""

from __future__ import annotations

import contextlib
import os
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.storage.wal_files import SUFFIX
from muster.runtime.storage.wal_format import read_header

STOP_FILES = ('stopped', 'stops.json')
HEADER_BYTES = 4096


def resolve_data(data: Path, team: str, robot: str) -> Path:
    """Return the folder whose subfolder `robot` holds that robot's data. Nothing is changed.

    Parameters
    ----------
    data : `DATA` or `DATA/TEAM`. It is the result if the robot has no data in either.

    Raises
    ------
    ConfigurationError
        both hold data of this robot.
    """
    used: dict[str, Path] = {}
    for layout in layouts_of(data, team):
        if holds_data(layout / robot, f'{team}/{robot}'):
            used.setdefault(os.path.realpath(layout / robot), layout)
    if len(used) > 1:
        folders = ' and '.join(str(layout / robot) for layout in used.values())
        raise ConfigurationError(
            f'{folders} both hold data of {robot}, and nothing was changed. Keep the one that you '
            'have just restored, or else the one that the robot used last (`muster storage verify '
            'FOLDER` shows each log), and move the other out of the data folder. If the other has '
            'a file named `stopped`, copy that file over first, so that the robot stays stopped'
        )
    return next(iter(used.values()), data)


def layouts_of(data: Path, team: str) -> list[Path]:
    """Return the folders in which a robot that was given `data` may have its subfolder."""
    return [data, data / team, *([data.parent] if data.name == team else [])]


def holds_data(folder: Path, owner: str) -> bool:
    """A robot of the same name in another team does not count. A damaged log does."""
    segments = []
    with contextlib.suppress(OSError):
        segments = sorted(folder.glob(f'log/*{SUFFIX}'))
    for segment in segments:
        with contextlib.suppress(OSError), segment.open('rb') as file:
            if (header := read_header(file.read(HEADER_BYTES))) is not None and header.owner:
                return header.owner == owner
    return bool(segments) or any(os.path.lexists(folder / name) for name in STOP_FILES)
