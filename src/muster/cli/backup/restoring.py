# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes the data folders of a team's robots from a backup."""

from __future__ import annotations

import math
import os
import shutil
import tempfile
from contextlib import closing
from itertools import chain
from pathlib import Path

from msgspec.structs import asdict

from muster.client.errors import RefusedError
from muster.core.coordinator.base.recovery import TERMS_PER_S
from muster.core.coordinator.status.result_copies import Keepers
from muster.core.hierarchy.restored_ledger import restored_ledger
from muster.core.hierarchy.restored_logs import restored_logs
from muster.core.ledger.features import common
from muster.core.ledger.history import Archive, Event
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import Change
from muster.core.time_steps import EARLIEST_DATE
from muster.core.transfer.pacing import TokenBucket
from muster.core.types import ConfigurationError, StorageError
from muster.models.rollout.file_shelf import FileShelf
from muster.models.rollout.folder import ModelFolder
from muster.runtime.access.key_file import read_keys
from muster.runtime.backup.file import RESULTS, SITES, Backup, named_files
from muster.runtime.backup.generation import write_generation
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.data_folder import resolve_data
from muster.runtime.files.team_file import Team, read_team
from muster.runtime.storage.afresh import place_of_log
from muster.runtime.storage.archive import FILE_NAME, ArchiveFile
from muster.runtime.storage.system_calls import SystemCalls
from muster.runtime.storage.wal import WriteAheadLog
from muster.runtime.storage.wal_files import make_folder
from muster.runtime.team_keys import path_of

CLOCK_SLACK_S = 60.0
"""[s] by which this computer's clock may be behind that of the one that made the backup."""


class Restoration:
    """One restore of a backup, for the robots of a team file. Only `write` changes anything.

    Parameters
    ----------
    now : [s] since 1970.
    verifies : a team with keys takes only a backup that one of them has signed.

    Raises
    ------
    ConfigurationError
        the backup, the team file and the clock do not fit each other.
    """

    def __init__(
        self, backup: Backup, team_file: Path, now: float, *, verifies: bool = True
    ) -> None:
        manifest, saved = backup.manifest, backup.ledger()
        self.team, world = read_team(team_file)
        require_fit(backup, saved, self.team, team_file, verifies=verifies)
        if now < max(manifest.made_at - CLOCK_SLACK_S, EARLIEST_DATE):
            raise ConfigurationError(
                'the clock of this computer is not set, or is behind the date of the backup: set '
                'it, because robots tell the newest restore by its time'
            )
        self.generation = max(int(now * TERMS_PER_S), manifest.term + 1, manifest.index + 1)
        self.members = coordinator_config(self.team, world, self.team.member_names[0]).founders
        walkers = [name for name, one in self.members.items() if not one.is_witness]
        self.ledger = restored_ledger(saved, walkers, now)
        self.unlisted = sorted(self.ledger.floor.keys() - {*walkers, *saved.vehicles})
        """Robots that held floor, and that the team file does not name."""
        self.lost_models = sorted({*saved.rollouts.by_ladder, *saved.learned.own})
        self._backup, self._groups = backup, upper_groups(self.team)
        change = Change(
            'team_restored',
            detail=f'the team was restored; what it did after entry {manifest.index} is lost',
            data={'last_index': manifest.index, 'made_at': manifest.made_at, 'at': now},
        )
        told = Event(id=f'{self.generation}.0', **asdict(change))
        # The skipped entries count as covered, so that any older cursor leads to this event.
        self._skipped = Archive(events=(told,), span=(manifest.index, self.generation))
        self._files = named_files(self.ledger, backup.batches())

    def require_empty(self, data: Path) -> None:
        """Raise RefusedError if any robot has data there."""
        for robot in self.members:
            folder = resolve_data(data, self.team.team, robot) / robot
            if folder.exists() and (not folder.is_dir() or any(folder.iterdir())):
                raise RefusedError(
                    f'{folder} is not empty, and a restore overwrites nothing: move it away, or '
                    'choose another --data'
                )

    def write(self, data: Path) -> None:
        """Make a folder for each robot. None appears until all are written; or StorageError."""
        calls = SystemCalls()
        try:
            self.require_empty(data)
            make_folder(calls, data)
            with tempfile.TemporaryDirectory(prefix='.restore-', dir=data) as name:
                draft = Path(name)
                self._write_records(draft)
                self._write_files(draft)
                for robot in self.members:
                    (draft / robot).rename(data / robot)
            calls.sync_folder(data)
        except OSError as error:
            raise StorageError(
                f'{data} cannot be written ({error.strerror}): make room, or choose another --data'
            ) from error

    def _write_records(self, data: Path) -> None:
        with closing(ArchiveFile(data / FILE_NAME, math.inf)) as archive:
            for batch in chain(self._backup.batches(), [self._skipped]):
                archive.add([batch])
        logs = restored_logs(self.ledger, self.members, self._groups, self.generation)
        for robot, by_group in logs.items():
            for group, records in by_group.items():
                place = place_of_log(data / robot / 'log', self.team.team, robot, group)
                with WriteAheadLog(*place) as log:
                    log.append(records)
            shutil.copyfile(data / FILE_NAME, data / robot / FILE_NAME)
            with (data / robot / FILE_NAME).open() as copy:
                os.fsync(copy.fileno())
            write_generation(data / robot, self.generation)

    def _write_files(self, data: Path) -> None:
        budgets = TokenBucket(1.0), TokenBucket(1.0)  # nothing is sent
        shelves = {
            (robot, store): FileShelf(ModelFolder(data, robot, store), budgets)
            for robot in self.members
            for store in (SITES, RESULTS)
        }
        keepers = Keepers(frozenset(self.members))
        for name, file in reversed(self._files.items()):
            if name in self._backup.manifest.sha256:
                store, content = name.partition('/')[0], self._backup.read(name)
                for robot in self.members if store == SITES else keepers.of(file, ''):
                    shelves[robot, store].add(file.name, content)


def require_fit(
    backup: Backup, saved: Ledger, team: Team, team_file: Path, *, verifies: bool
) -> None:
    """Raise ConfigurationError unless a backup is of this team, and this release can use it."""
    if team.team != backup.manifest.team:
        raise ConfigurationError(
            f'{backup.path} is of team {backup.manifest.team!r}, but {team_file} describes '
            f'{team.team!r}: name the team file of that team'
        )
    if verifies and team.keys:
        _require_signature(backup, path_of(team.keys, team_file))
    if saved.enabled != common([saved.enabled]):
        raise ConfigurationError(
            f'{backup.path} is of a team that used a newer release: install that release'
        )


def _require_signature(backup: Backup, key_file: Path) -> None:
    try:
        reason = backup.distrust(read_keys(key_file).keys)
    except ConfigurationError as error:
        reason = str(error)
    if reason:
        raise ConfigurationError(
            f'{backup.path} cannot be verified: {reason}. If you are sure that nobody has changed '
            'it, add --unverified'
        )
