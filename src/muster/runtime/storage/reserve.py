# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The free space that every other store in a robot's data folder leaves to its logs.

Stores stop at different shares of the reserve, so that bulk cannot crowd out what the robot needs
for its work. Results and models stop first, and then the archive, the sites and the learning
records.

- Results leave the whole reserve free. Those that were fetched make room, and also beyond 2 GB.
  Shortly before the reserve, the robot declines work that gives files and raises
  `files_unwritable`. An attempt whose files find no room fails.
- Models and learned weights are the versions in use or on trial, and one for a rollback. They
  leave the whole reserve free. Without room, the roll-out or the step of training fails.
- Sites take at most 1.5 GB, and leave half of the reserve. Without room, `files_unwritable` is
  raised.
- The archive leaves half, or a quarter while it reuses the space of expired records. Without room,
  `archive_failed` is raised, and the newest 20,000 batches of records wait in memory.
- Learning records leave half. Without room, a warning is logged and they stay in memory.
"""

from __future__ import annotations

import contextlib
import errno
import shutil
from pathlib import Path

from muster.runtime.storage.wal_files import SUFFIX

DISK_SHARE, LEAST_BYTES, MOST_BYTES = 0.05, 16_000_000, 256_000_000
"""The reserve is this share of the disk, within these limits."""
BULK, ESSENTIAL, CLEAN_UP = 1.0, 0.5, 0.25
"""The shares of the reserve. The last is for the journal that deleting from the archive needs."""


class NoRoomError(OSError):
    """A write was not made, because it would have used the reserve."""


def log_folders(robot_folder: Path) -> list[Path]:
    """Return where a robot has the log of its squad and those of its parent groups."""
    return [robot_folder / 'log', *sorted(robot_folder.glob('groups/*'))]


def spare_bytes(robot_folder: Path, share: float = BULK) -> int:
    """Return how much a store may still write; negative if the reserve is already in use.

    The size of the logs stays free too: a checkpoint is written before they are deleted.
    """
    folders = robot_folder, *robot_folder.parents
    disk = shutil.disk_usage(next(one for one in folders if one.exists()))
    logs = 0
    for folder in log_folders(robot_folder):
        for segment in folder.glob(f'*{SUFFIX}'):
            with contextlib.suppress(FileNotFoundError):
                logs += segment.stat().st_size
    # A client's scratch folder has no log that could grow.
    whole = min(max(DISK_SHARE * disk.total, LEAST_BYTES), MOST_BYTES) if logs else LEAST_BYTES
    return disk.free - int(share * whole) - logs


def require_room(robot_folder: Path, size: int, share: float = BULK) -> None:
    """Raise NoRoomError unless a store may write so many bytes."""
    if size > (spare := spare_bytes(robot_folder, share)):
        raise NoRoomError(
            errno.ENOSPC,
            f'the disk is full: {max(size - spare, 1e5) / 1e6:,.1f} MB more must be free, to '
            'leave the log its reserve',
        )
