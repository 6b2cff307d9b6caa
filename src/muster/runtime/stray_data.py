# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the data that releases up to 0.6 stored in a folder literally named `~` or `$HOME`.

A robot whose own folder is empty adopts a copy of the newest. It honours a stop in any other
once, so that a release lasts. Nothing in a stray folder is changed.
"""

from __future__ import annotations

import contextlib
import json
import os
import shutil
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from muster.core.types import StorageError
from muster.runtime.brake import Brake
from muster.runtime.data_folder import STOP_FILES, holds_data, layouts_of
from muster.runtime.paths import user_path
from muster.runtime.stop_file import FILE_NAME, read_stops
from muster.runtime.storage.wal_files import SUFFIX
from muster.runtime.whole_file import replacing

RECORD = 'strays.json'
"""In the robot's folder: the time of the last change of each stray folder that was dealt with."""


@dataclass(frozen=True)
class Strays:
    """What was found. Each text is empty if there is nothing to say."""

    warning: str = ''
    stop: str = ''
    """Why the robot starts stopped."""


def take_strays(data: Path, team: str, robot: str) -> Strays:
    """Adopt or honour the stray folders of the robot whose data is in `data / robot`.

    Raises
    ------
    StorageError
        the copy or the stop cannot be written.
    """
    folder, owner = data / robot, f'{team}/{robot}'
    found = {x.resolve() for x in _candidates(data, team, robot) if holds_data(x, owner)}
    strays = {one: _changed_at(one) for one in found - {folder.resolve()}}
    if not strays:
        return Strays()
    known = _read_record(folder)
    new = sorted((x for x in strays if known.get(str(x)) != strays[x]), key=strays.__getitem__)
    names = ' and '.join(map(str, sorted(strays)))
    if not (holds_data(folder, owner) or any(folder.glob(f'log/*{SUFFIX}'))):
        new = sorted(strays, key=strays.__getitem__)
        _copy(new[-1], folder)
    stopped = ' and '.join(str(one) for one in new if _is_stopped(one, robot))
    if stopped and (flaw := Brake(folder / 'stopped').write_down()):
        raise StorageError(f'{stopped} holds a stop of {robot}, but {flaw}')
    if new:
        with replacing(folder / RECORD, 0o644) as file:
            file.write(json.dumps(known | {str(x): at for x, at in strays.items()}).encode())
    return Strays(
        f'{robot} uses its data in {folder}. An earlier release has stored some in {names}, '
        'which is no longer used: move that away',
        stopped and f'{robot} was stopped while its data was in {stopped}, not in {folder}',
    )


def _candidates(data: Path, team: str, robot: str) -> Iterator[Path]:
    """Earlier working folders are unknown, so those are searched in which robots are started."""
    home, here = user_path('~'), Path()
    with contextlib.suppress(OSError):
        here = Path.cwd()
    for working in dict.fromkeys((here, home, *_entries(home))):
        for literal in (one for one in _entries(working) if one.name.startswith(('~', '$'))):
            meant = user_path(f'{literal.name}/{robot}').parent
            for layout in layouts_of(data.absolute(), team):
                if meant.is_absolute() and layout.is_relative_to(meant):
                    yield literal / layout.relative_to(meant) / robot


def _entries(folder: Path) -> list[Path]:
    try:
        return sorted(folder.iterdir())
    except OSError:
        return []


def _changed_at(folder: Path) -> int:
    times = [0]
    for path in (*_entries(folder / 'log'), *(folder / name for name in STOP_FILES)):
        with contextlib.suppress(OSError):
            times.append(path.stat().st_mtime_ns)
    return max(times)


def _read_record(folder: Path) -> dict[str, int]:
    """Without a readable record, each stop is honoured again."""
    try:
        return dict(json.loads((folder / RECORD).read_bytes()))
    except (OSError, TypeError, ValueError):
        return {}


def _is_stopped(folder: Path, robot: str) -> bool:
    try:
        return os.path.lexists(folder / 'stopped') or read_stops(folder / FILE_NAME).holds(robot)
    except StorageError:
        return True


def _copy(stray: Path, folder: Path) -> None:
    """Whatever makes the folder count as used comes last, so an interrupted copy is repeated."""
    draft, last = folder / 'adopting', ('log', *STOP_FILES)
    try:
        shutil.rmtree(draft, ignore_errors=True)
        shutil.copytree(stray, draft, symlinks=True, copy_function=_copy_durably)
        for entry in sorted(
            _entries(draft), key=lambda x: x.name in last and 1 + last.index(x.name)
        ):
            if entry.is_dir() and entry.name != 'log' and (folder / entry.name).exists():
                # The inference node may have made its folder already.
                shutil.copytree(entry, folder / entry.name, dirs_exist_ok=True)
            else:
                entry.replace(folder / entry.name)
        shutil.rmtree(draft)
    except OSError as error:
        raise StorageError(
            f'{stray} cannot be copied to {folder} ({error}): move its content there'
        ) from error


def _copy_durably(source: str, target: str) -> None:
    shutil.copy2(source, target)
    with Path(target).open('rb') as file:
        os.fsync(file.fileno())
