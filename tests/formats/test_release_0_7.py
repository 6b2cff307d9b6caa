# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What release 0.7.0 stored opens whole.

`samples/0.7.0` holds data folders, a backup, users' files and webhooks as that release wrote them.
`logs_0.7.0.msgpack.gz` holds its logs, each with the state to which that release replayed it.
"""

import gzip
import math
import subprocess
from contextlib import closing
from pathlib import Path

import pytest
from click.testing import CliRunner
from msgspec.msgpack import decode

from muster.cli.main import cli
from muster.core.ledger.commands import decode_command
from muster.core.ledger.ledger import Ledger
from muster.runtime.access.webhooks import WebhooksFile
from muster.runtime.backup.file import reading
from muster.runtime.storage.archive import ArchiveFile, Query

HERE = Path(__file__).parent
LOGS = decode(gzip.decompress((HERE / 'logs_0.7.0.msgpack.gz').read_bytes()))


@pytest.fixture(scope='module')
def stored(tmp_path_factory):
    folder = tmp_path_factory.mktemp('stored')
    for archive in (HERE / 'samples' / '0.7.0').glob('*.tar.gz'):
        subprocess.run(['tar', '-xf', archive, '-C', folder, '--no-same-owner'], check=True)
    return folder


def replayed(log):
    ledger = Ledger(log['is_of_units'])
    ledger.restore(log['first'])
    for command in log['commands']:
        ledger.apply(decode_command(command))
    return ledger


def known_part(found, known):
    """Leave out the fields that later releases have added."""
    if isinstance(found, dict) and isinstance(known, dict):
        return {key: known_part(found[key], one) for key, one in known.items() if key in found}
    if isinstance(found, list) and isinstance(known, list) and len(found) == len(known):
        return list(map(known_part, found, known))
    return found


@pytest.mark.parametrize('name', LOGS)
def test_a_log_replays_to_the_state_that_it_had(name):
    log = LOGS[name]
    snapshot = Ledger(log['is_of_units'])
    snapshot.restore(log['last'])
    assert replayed(log).contents() == snapshot.contents()
    assert known_part(decode(snapshot.encode()), decode(log['last'])) == decode(log['last'])


@pytest.mark.parametrize('name', ['left_without_floor', 'left_a_squad_without_floor'])
def test_floor_that_was_freed_stays_free(name):
    floor = replayed(LOGS[name]).floor
    assert 'r2' in floor and 'r1' not in floor


def test_the_data_folders_are_sound(stored):
    folders = [str(stored / one / 'data') for one in ('plant', 'older', 'squads', 'home')]
    result = CliRunner().invoke(cli, ['storage', 'verify', *folders])
    assert result.exit_code == 0, result.output


@pytest.mark.parametrize('folder', ['plant', 'older', 'squads', 'files/project', 'files/fields'])
def test_team_files_pass_the_check(stored, folder):
    result = CliRunner().invoke(cli, ['check', str(stored / folder / 'team.yaml')])
    assert result.exit_code == 0, result.output


def test_the_backup_and_the_archive_hold_the_same_ended_tasks(stored):
    with closing(ArchiveFile(stored / 'plant/later/r1/archive.sqlite3', math.inf)) as archive:
        ended = {task.id for task in archive.find(Query()).tasks}
    with reading(stored / 'plant/plant.backup') as backup:
        assert ended and ended <= backup.ledger().tasks.keys()


def test_the_webhook_for_incidents_opens(stored):
    (hook,) = WebhooksFile(stored / 'config/muster/webhooks.json').all().values()
    assert 'incident_opened' in hook.kinds
