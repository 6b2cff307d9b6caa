# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One voter's real replica, log and archive, to which a benchmark proposes commands."""

from __future__ import annotations

import itertools
import json
import random
import time
from concurrent.futures import Future
from pathlib import Path
from types import SimpleNamespace

from muster.cli.backup.restoring import Restoration
from muster.client.jobs.history_backup import save_history
from muster.client.jobs.link import until
from muster.core.coordinator.base.effects import Persist
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.leader.oblivion import Oblivion
from muster.core.coordinator.status.stations import due_review
from muster.core.ledger import commands
from muster.core.ledger.features import SUPPORTED
from muster.core.ledger.history import HistoryRecorder
from muster.core.ledger.ledger import outline_of
from muster.core.types import Instant
from muster.runtime.backup.file import LEDGER, reading, writing
from muster.runtime.configure import coordinator_config
from muster.runtime.files.team_file import read_team
from muster.runtime.storage.archive import FILE_NAME, ArchiveFile
from muster.runtime.storage.archive_writer import MOST_AT_ONCE
from muster.runtime.storage.wal import WriteAheadLog

TEAM, ROBOT, START = 'month', 'r1', 1.8e9
CONVEYORS = tuple(f'conveyor_{n}' for n in range(4))
OUTFEEDS = tuple(f'outfeed_{n}' for n in range(4))
STATIONS = {
    **{name: {'reported': True} for name in (*CONVEYORS, 'press')},
    **{name: {'reported': True, 'group': 'outfeed'} for name in OUTFEEDS},
    'store': {'capacity': 64},
}


def write_team(folder: Path) -> Path:
    names = ['yard', *STATIONS]
    world = {
        'name': TEAM,
        'bounds': [-3, -3, 3 * len(names), 3],
        'places': {name: {'x': 3 * n, 'y': 0} for n, name in enumerate(names)},
        'lanes': list(itertools.pairwise(names)),
    }
    team = {
        'team': TEAM,
        'world': './world.yaml',
        'robots': [{'name': ROBOT, 'start': [0, 0, 0]}],
        'skills': {'go_to': {}, 'carry_parcel': {'stops': [2, 2]}},
        'stations': STATIONS,
        'coordination': {'timing': 'wifi'},
    }
    (folder / 'world.yaml').write_text(json.dumps(world))
    (folder / 'team.yaml').write_text(json.dumps(team))
    return folder / 'team.yaml'


class Member:
    """Writes share their syncs, as on a busy robot, so a restart loses none of them."""

    def __init__(self, folder: Path) -> None:
        self._folder, self.data = folder, folder / 'first' / ROBOT
        self._team_file = write_team(folder)
        self.config = coordinator_config(*read_team(self._team_file), ROBOT)
        self.now, self._steady, self._ids = START, 0.0, itertools.count()
        self.open()
        self.commit(commands.EnableFeatures(SUPPORTED, self.now))
        self.wait(1.0)

    def open(self) -> None:
        self._log = WriteAheadLog(self.data / 'log', f'{TEAM}/{ROBOT}')
        self.archive = ArchiveFile(self.data / FILE_NAME, self.config.archive_s)
        self._outbox, self._history = Outbox(ROBOT), HistoryRecorder()
        self._records, self._batches, self._answers = [], [], []
        parts = self._log.read(), random.Random(self.now), self._steady, self._outbox
        self.replica = Replica(self.config.raft, *parts, self._applied)
        self.ledger = self.replica.ledger
        self._retention = Oblivion(self.ledger, self.config.request_memory_s)
        self.replica.boot()
        while not self.replica.is_settled:
            self._steady += 0.1
            self.replica.tick(self._steady)
            self._settle()
        self.commit(commands.JoinRobot(ROBOT, self.replica.incarnation, self.now))

    def close(self) -> None:
        self.write()
        self._log.close()
        self.archive.close()

    def new_id(self) -> str:
        return f'bench/{next(self._ids):032x}'

    def request(self, kind, *arguments, **options) -> commands.ApplyRequest:
        request = kind(self.new_id(), *arguments, **options)
        return commands.ApplyRequest(request.request_id, request, self.now)

    def commit(self, *proposals) -> list:
        """Return the answers to those that are requests."""
        self._answers = []
        for number, one in enumerate(proposals):
            self.replica.propose(str(number), one)
        self._settle()
        if len(self._batches) >= MOST_AT_ONCE:
            self.write()
        return self._answers

    def wait(self, seconds: float) -> None:
        """Let time pass, and do the leader's housekeeping."""
        self.now, self._steady = self.now + seconds, self._steady + seconds
        old = self._retention.due(Instant(self._steady, self.now))
        self.commit(*filter(None, (due_review(self.config, self.ledger, self.now), old)))

    def write(self) -> None:
        self._log.append(self._records)
        self.archive.add(self._batches)
        self._records, self._batches = [], []

    def back_up(self) -> Path:
        """Do what `muster backup` does, without its transport."""
        self.write()
        path, data = self._folder / 'backup.zip', self.ledger.encode()
        with writing(path) as backup:
            ledger = outline_of(data)
            backup.manifest.team, backup.manifest.index = TEAM, self.replica.applied_index
            backup.add(LEDGER, data)
            for _ in save_history(LocalLink({ROBOT: self.archive.find}), backup, ledger, 10.0):
                pass
        return path

    def restore(self, path: Path) -> None:
        self.close()
        self.data = self._folder / 'restored' / ROBOT
        with reading(path) as backup:
            Restoration(backup, self._team_file, self.now).write(self.data.parent)
        self.open()

    def _settle(self) -> None:
        while True:
            is_busy = self.replica.flush(self._steady)
            writes = [one for one in self._outbox.drain(self._steady) if isinstance(one, Persist)]
            for one in writes:
                if one.is_checkpoint:
                    self.write()
                    self._log.checkpoint(one.records)
                else:
                    self._records += one.records
                self.replica.persisted(one.sequence, self._steady)
            if not (is_busy or writes):
                return

    def _applied(self, result, is_news: bool) -> None:
        index = self.replica.applied_index
        self._batches.append(self._history.record(self.ledger, result, index, is_top=True))
        if result.response is not None:
            self._answers.append(result.response)


class LocalLink:
    """The part of a client's link that reads archives, given each robot's `find`."""

    monotonic, until = staticmethod(time.monotonic), staticmethod(until)
    event_source, observer = '', SimpleNamespace(team=None)

    def __init__(self, finders) -> None:
        self._finders = finders

    def archives(self, robots):
        yield
        return list(self._finders)

    def ask_archive(self, robot, query) -> Future:
        answer = Future()
        answer.set_result(self._finders[robot](query))
        return answer
