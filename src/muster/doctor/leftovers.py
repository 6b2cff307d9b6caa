# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What dead processes have left in shared memory, through which DDS talks within a machine.

Ports there that belong to another account, and to nobody who lives, keep robots from being heard.
"""

from __future__ import annotations

import os
import shutil
import sys
from collections.abc import Iterable
from pathlib import Path

from muster.doctor.findings import Finding

NAME = 'shared memory'
FOLDER = Path('/dev/shm')
LOCKS = Path('/proc/locks')
LOCK = '_el'
"""Ends the name of the file that a living owner keeps locked."""


def check_leftovers(folder: Path = FOLDER, locks: Path = LOCKS) -> Finding:
    """Count what nobody holds any more."""
    try:
        left = list(_abandoned(folder, locks))
        free_mb = shutil.disk_usage(folder).free / 1e6
    except OSError as error:
        remedy = 'mount a tmpfs there that everybody may write to'
        return Finding(NAME, False, f'{folder} cannot be used ({error.strerror})', remedy)
    if not left:
        return Finding(NAME, True, f'{free_mb:.0f} MB are free, and nothing is left of the dead')
    own = Path(sys.executable).parent
    tool = shutil.which('fastdds') or shutil.which('fastdds', path=str(own))
    mend = (tool, 'shm', 'clean') if tool else ()
    detail = f'{len(left)} of its parts are left over from processes that have died'
    foreign = [one for one in left if not os.access(one, os.W_OK)]
    if foreign:
        remedy = 'run `sudo fastdds shm clean`: they belong to another account'
        return Finding(NAME, False, f'{detail}, which may keep robots from being heard', remedy)
    return Finding(NAME, True, f'{detail}; they only take room', mend=mend)


def _abandoned(folder: Path, locks: Path) -> Iterable[Path]:
    """Lock files that no process holds, asked for without touching them."""
    held = {line.split()[5].rpartition(':')[2] for line in locks.read_text().splitlines()}
    for path in sorted(folder.glob(f'fastdds_*{LOCK}')):
        try:
            if str(path.stat().st_ino) not in held:
                yield path
        except FileNotFoundError:
            continue  # its owner has just ended
