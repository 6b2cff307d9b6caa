# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps a restored team apart from the team that it replaces, and from other restores.

Each restore gives the team a higher generation, which every envelope names after the team. Robots
of different generations exchange nothing else, since their logs have different histories. One that
hears of a higher generation stops for good, unless its logs are empty: then it takes that one.

A restore meets these cases:

- A robot of the team still runs, or a robot's folder is not empty: The restore refuses.
- A robot comes back with its old disk: It ends as soon as it hears a restored robot, and refuses
  to start on that data again. Give it its restored folder.
- The restore was run twice: The later one counts, and the robots of the earlier one end likewise.
- A robot starts on an empty disk: It catches up, and has no vote until then. A majority of each
  squad needs its restored folders.
- The old team runs out of reach: The restored team does not walk until you have accounted for
  every robot. The old one ends on first contact.
"""

from __future__ import annotations

import re
from pathlib import Path
from typing import Annotated

import msgspec

from muster.core.formats import GENERATION, version_of
from muster.core.types import UNREADABLE, ConfigurationError, RobotId
from muster.runtime.whole_file import replacing

FILE_NAME, SUPERSEDED = 'generation.json', 'superseded'
_NUMBER = re.compile(r'[1-9][0-9]{0,14}')


class _Stored(msgspec.Struct):
    generation: Annotated[int, msgspec.Meta(ge=0, lt=10**15)]
    format_version: int = GENERATION.version


def team_label(team: str, generation: int) -> str:
    """Return the team's name in envelopes. Releases without restores see another team in it."""
    return f'{team}@{generation}' if generation else team


def generation_in(label: str, team: str) -> int | None:
    """Return the generation that a label names; None if it is of another team."""
    if label == team:
        return 0
    name, _, number = label.rpartition('@')
    return int(number) if name == team and _NUMBER.fullmatch(number) else None


def read_generation(folder: Path) -> int:
    """Return the generation of a robot's data; 0 if its team was never restored.

    Raises
    ------
    ConfigurationError
        the robot must not start: a restore has superseded its data, or the file is unreadable.
    """
    path = folder / FILE_NAME
    try:
        if (folder / SUPERSEDED).exists():
            raise ConfigurationError(superseded_text(folder))
        data = path.read_bytes()
        GENERATION.check(version_of(data), path)
        return msgspec.json.decode(data.decode('utf-8-sig'), type=_Stored).generation
    except FileNotFoundError:
        return 0
    except (OSError, *UNREADABLE) as error:
        raise ConfigurationError(
            f'{path} cannot be read ({error}): move {folder} away, and the robot will catch up '
            'with its team'
        ) from error


def write_generation(folder: Path, generation: int) -> None:
    """Store it durably; or StorageError."""
    with replacing(folder / FILE_NAME, 0o644) as file:
        file.write(msgspec.json.encode(_Stored(generation)))


def supersede(folder: Path, generation: int, heard_from: RobotId) -> None:
    """Keep a robot from starting on this data again; or StorageError."""
    with replacing(folder / SUPERSEDED, 0o644) as file:
        file.write(f'by generation {generation}, heard from {heard_from}\n'.encode())


def superseded_text(folder: Path) -> str:
    """Say why a robot does not run, and the remedy."""
    return (
        f'{folder} is superseded: the team has been restored from a backup since this data was '
        'made. Move the folder away, put in its place the one that the newest `muster restore` '
        'made for this robot, if there is one, and start the robot again'
    )
