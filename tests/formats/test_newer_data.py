# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whatever a newer release has stored is refused, and every byte and file stays as it was."""

import json
import os
import shutil
import sqlite3
import time
from contextlib import closing
from unittest import mock

import msgspec
import pytest
from click.testing import CliRunner
from mcap.writer import Writer

from muster.cli.main import cli
from muster.core import formats
from muster.core.coordinator.base.replica import Boot, encode_records
from muster.core.ledger.commands import EnableFeatures
from muster.core.ledger.ledger import Ledger
from muster.core.raft.messages import Entry, Membership, Snapshot
from muster.core.transfer.pacing import TokenBucket
from muster.core.types import ConfigurationError, StorageError
from muster.dashboard.recording import mcap_file
from muster.dashboard.recording.folder import Limits, Recording
from muster.invariants import read_history
from muster.models.rollout.file_shelf import FileShelf
from muster.models.rollout.folder import ModelFolder
from muster.ros.robot import Robot
from muster.runtime.access.operators import OperatorsFile, Right
from muster.runtime.access.signing_key import KEY_VARIABLE, own_key
from muster.runtime.access.webhooks import WebhooksFile
from muster.runtime.files.team_file import read_team
from muster.runtime.storage.archive import ArchiveFile, archived_files
from muster.runtime.storage.system_calls import SystemCalls
from muster.runtime.storage.wal import WriteAheadLog
from muster.runtime.storage.wal_format import SegmentHeader
from muster.runtime.storage.wal_recover import recover
from muster.runtime.storage.wal_repair import repair
from muster.scenarios.campaigns.store import open_store

OWNER, NEW_FEATURE = 'trio/g1_1', 1 << 60


def text(path):
    path.write_text(json.dumps({'team': [], formats.FIELD: 99}) + '\n')
    path.chmod(0o600)


def segment(path):
    path.mkdir()
    (path / '00000001.wal').write_bytes(
        SegmentHeader(1, 1, OWNER, formats.LOG.version + 1).encode()
    )


def log_with(record):
    def write(path):
        with WriteAheadLog(path, OWNER) as log:
            log.append(encode_records([Boot(1), record]))
        (path / '00000002.new').write_bytes(b'an opening would delete this')

    return write


def snapshot(**fields):
    data = msgspec.msgpack.encode(msgspec.msgpack.decode(Ledger().encode()) | fields)
    return log_with(Snapshot(1, 1, Membership(('g1_1',)), data))


def entry(command):
    return log_with(Entry(1, 1, msgspec.msgpack.encode(command)))


def database(path):
    with closing(sqlite3.connect(path)) as db:
        db.executescript('PRAGMA journal_mode = WAL; PRAGMA user_version = 99')


def killed_database(path):
    """The new version is only in the journal."""
    with closing(sqlite3.connect('live')) as db:
        db.executescript('PRAGMA journal_mode = WAL; PRAGMA user_version = 99; CREATE TABLE t (a)')
        for suffix in ('', '-wal', '-shm'):
            shutil.copy(f'live{suffix}', f'{path}{suffix}')


def recording(path):
    with path.open('wb') as file:
        writer = Writer(file)
        writer.start()
        writer.add_metadata(mcap_file.METADATA, {formats.FIELD: '99'})
        writer.finish()


def start_robot(path):
    with mock.patch('muster.ros.robot.robot_environment', side_effect=AssertionError('it starts')):
        Robot('trio', 'g1_1', path.cwd() / 'data', ['muster_robot'])


def open_shelf(path):
    FileShelf(ModelFolder(path.parents[2], 'g1_1', path.parent.name), (TokenBucket(1),) * 2)


def claim_ladder(path):
    ModelFolder(path.cwd() / 'data', 'g1_1').claim('walk')


def open_archive(path):
    assert not list(archived_files(path))
    ArchiveFile(path, 100.0)


def open_campaign(path):
    open_store(path.parent, None).__enter__()


def muster(*words):
    result = CliRunner().invoke(cli, [*map(str, words)])
    if result.exit_code:
        raise ConfigurationError(' '.join(result.output.split()))


def distribute(place):
    """`ssh` is a script that runs the command here."""
    with open('ssh', 'w') as script:  # noqa: PTH123
        script.write('#!/bin/sh\nwhile [ "$1" != -- ]; do shift; done\nexec sh -c "$3"\n')
        os.fchmod(script.fileno(), 0o755)
    muster('keys', 'create', 'own.keys', '--team', 'trio')
    muster('keys', 'distribute', 'own.keys', place)


ON_LOGS = (
    start_robot,
    lambda path: repair(SystemCalls(), path, time.time() + 10),
    lambda path: recover(SystemCalls(), path, ('g1_1',), time.time() + 10),
)
KINDS = {
    'log': ('log', segment, *ON_LOGS, lambda path: WriteAheadLog(path, OWNER)),
    'log of a group': ('groups/team', segment, *ON_LOGS),
    'snapshot': ('log', snapshot(format_version=99), *ON_LOGS),
    'feature in a snapshot': ('log', snapshot(enabled=NEW_FEATURE), *ON_LOGS),
    'feature in an entry': ('log', entry(EnableFeatures(NEW_FEATURE, 0.0)), *ON_LOGS),
    'command': ('log', entry({'type': 'teleport'}), *ON_LOGS),
    'archive': ('archive.sqlite3', database, open_archive),
    'archive after a kill': ('archive.sqlite3', killed_database, open_archive),
    'model orders': ('models/orders.json', text, start_robot, claim_ladder),
    'model status': ('models/status/walk.json', text, start_robot, claim_ladder),
    'sites': ('sites/format.json', text, start_robot, open_shelf),
    'results': ('results/format.json', text, start_robot, open_shelf),
    'learning records': ('learning/records.json', text, start_robot),
    'unreadable marker': ('results/format.json', lambda path: path.touch(), start_robot),
    'generation': ('generation.json', text, start_robot),
    'location': ('located.json', text, start_robot),
    'operators': ('a.json', text, lambda path: OperatorsFile(path).add('b', Right.OBSERVER, 1.0)),
    'webhooks': ('a.json', text, lambda path: WebhooksFile(path).remove('wms')),
    'keys': ('keys', text, lambda path: muster('keys', 'rotate', path), distribute),
    'keys over ssh': ('keys', text, lambda path: distribute(f'localhost:{path}')),
    'signers': (
        'a',
        text,
        lambda path: muster('operators', 'grant', path, 'bob', 'a' * 64, '--role', 'admin'),
    ),
    'signing key': ('own.key', text, lambda _: own_key()),
    'campaign': ('results.sqlite', database, open_campaign),
    'campaign after a kill': ('results.sqlite', killed_database, open_campaign),
    'recording': (
        '000001.mcap',
        recording,
        mcap_file.mend,
        lambda path: list(mcap_file.read(path)),
        lambda path: Recording(path.parent, Limits()).__enter__(),
    ),
    'event log': ('events.jsonl', text, read_history),
    'team file': ('team.yaml', text, read_team),
}
"""Where each kind lies, what writes a newer one, and everything that uses it."""


def contents(folder):
    return {
        path: (path.stat().st_mtime_ns, path.is_file() and path.read_bytes())
        for path in folder.rglob('*')
    }


@pytest.mark.parametrize('kind', KINDS)
def test_newer_data_is_refused_and_nothing_is_written(kind, tmp_path, monkeypatch):
    name, write, *uses = KINDS[kind]
    data = tmp_path / 'data'
    path = data / 'g1_1' / name
    path.parent.mkdir(parents=True)
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv('PATH', str(tmp_path), prepend=os.pathsep)
    monkeypatch.setenv(KEY_VARIABLE, str(data / 'g1_1/own.key'))
    write(path)
    for one in data.rglob('*'):
        os.utime(one, (1.7e9, 1.7e9))
    before = contents(data)
    is_storage = name.startswith(('log', 'groups', 'archive'))
    for use in uses:
        with pytest.raises(
            StorageError if is_storage else ConfigurationError, match='newer release'
        ):
            use(path)
        assert contents(data) == before
