# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Moves a backup into the frame of a new map.

Robots must never work in two frames at once. A restore ensures that: it begins a new generation,
which robots with older data cannot join, and nobody walks until all are located.
"""

from __future__ import annotations

import tempfile
from collections.abc import Collection, Mapping
from pathlib import Path
from typing import Any

import msgspec
from msgspec.structs import replace

from muster.core.floor.messages import Strip
from muster.core.ledger.ledger import Ledger
from muster.core.transfer.messages import describe_bytes
from muster.core.trust.keys import Key
from muster.core.types import Pose2D, Stop
from muster.execution.safeguards.pose_check import Shift
from muster.runtime.backup.file import LEDGER, RESULTS, SITES, Backup
from muster.runtime.backup.signing import secrets_for
from muster.runtime.files.world_file import World, read_stored_world
from muster.sites.writing import world_text


def stored_sites(backup: Backup, ledger: Ledger) -> dict[int, World]:
    """The versions of the site that a backup has, by number; the present one is the last."""
    worlds = {}
    with tempfile.TemporaryDirectory() as folder:
        for version in ledger.duty.sites.versions if ledger.duty.sites else ():
            if (name := f'{SITES}/{version.file.sha256}') in backup.manifest.sha256:
                (path := Path(folder, 'site.yaml')).write_bytes(backup.read(name))
                worlds[version.number] = read_stored_world(path)
    return worlds


def move_backup(
    old: Backup, new: Backup, shift: Shift, sites: Mapping[int, World], keys: Collection[Key]
) -> None:
    """Fill a backup with the content of another. `sites` are its `stored_sites`, already moved."""
    ledger = old.ledger()
    ledger.become(moved(ledger.contents(), shift))
    new.manifest = replace(old.manifest, sha256={}, signatures={})
    if (history := ledger.duty.sites) is not None:
        versions = []
        for version in (one for one in history.versions if one.number in sites):
            data = world_text(sites[version.number]).encode()
            file = describe_bytes(version.file.name, data)[0]
            if (name := f'{SITES}/{file.sha256}') not in new.manifest.sha256:
                new.add(name, data)
            versions.append(replace(version, file=file))
        ledger.adjust_duty(sites=replace(history, versions=tuple(versions)))
    new.add(LEDGER, ledger.encode())
    with new.adding_history() as add:
        for batch in old.batches():
            add(moved(batch, shift))
    for name in old.manifest.sha256:
        if name.startswith(f'{RESULTS}/'):
            new.add(name, old.read(name))
    new.secrets = secrets_for(keys, new.manifest.nonce, new.manifest.sha256[LEDGER])


def moved(value: Any, shift: Shift) -> Any:
    """A record with every position in the new frame."""
    match value:
        case Pose2D():
            return shift.apply(value)
        case Stop(place=place, group=group) if place or group:
            return value
        case Strip():
            ends = (shift.apply(Pose2D(at.real, at.imag)) for at in value.line)
            return Strip.of(value.level, (complex(at.x, at.y) for at in ends), value.room_m)
        case msgspec.Struct():
            fields = value.__struct_fields__
            return replace(value, **{x: moved(getattr(value, x), shift) for x in fields})
        case dict():
            return {key: moved(one, shift) for key, one in value.items()}
        case tuple() | list():
            return type(value)(moved(one, shift) for one in value)
    return value
