# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What each release stored still opens.

`samples/VERSION` holds files as that release wrote them. Their keys and tokens are throw-away.
"""

import json
import math
import re
import sqlite3
import subprocess
from contextlib import closing
from pathlib import Path

import msgspec
import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.core import formats
from muster.core.coordinator.base.replica import decode_records
from muster.core.ledger.ledger import Ledger
from muster.core.raft.messages import Snapshot
from muster.core.types import ProtocolError
from muster.dashboard.recording import mcap_file
from muster.invariants import Record, encode_line, read_history
from muster.models.rollout.folder import ModelFolder
from muster.models.serving.ladder_file import read_ladder
from muster.runtime.access.key_file import read_keys, write_keys
from muster.runtime.access.operators import OperatorsFile, Right
from muster.runtime.access.signers import read_signers
from muster.runtime.access.signing_key import KEY_VARIABLE, own_key
from muster.runtime.files.team_file import read_team
from muster.runtime.storage.archive import ArchiveFile, Query
from muster.runtime.storage.system_calls import SystemCalls
from muster.runtime.storage.wal import WriteAheadLog
from muster.runtime.storage.wal_format import read_header
from muster.runtime.storage.wal_recover import foresee
from muster.scenarios.campaigns import campaign_file
from muster.scenarios.campaigns.store import open_store

SAMPLES = Path(__file__).parent / 'samples'
ALICE = 'alice.ZmEIHMl0G_BrS47hDshnameN_mgzK6qPkD7zF0TnZaE'
LOG = 'trio_checkpoint/data/g1_1/log'
DATA = 'trio/data'
OWNER = 'trio/g1_1'
NEWER = 'newer release'


@pytest.fixture(params=['0.1.0', '0.2.0'])
def stored(request, tmp_path):
    for archive in (SAMPLES / request.param).glob('*.tar.gz'):
        subprocess.run(['tar', '-xf', archive, '-C', tmp_path, '--no-same-owner'], check=True)
    return tmp_path


def versions(folder):
    return [read_header(one.read_bytes()).version for one in sorted(folder.glob('*.wal'))]


def open_tasks(folder):
    return [one.id for one in foresee(SystemCalls(), folder, ('g1_1', 'g1_2')).open_tasks]


def test_a_log_goes_on_in_the_current_format_with_all_that_it_held(stored):
    assert open_tasks(stored / LOG) == ['task_0005', 'task_0006', 'task_0007']
    with WriteAheadLog(stored / LOG, OWNER) as log:
        records = log.read()
    assert versions(stored / LOG)[-1] == formats.LOG.version
    with WriteAheadLog(stored / LOG, OWNER) as log:
        assert log.read() == records
    assert open_tasks(stored / LOG) == ['task_0005', 'task_0006', 'task_0007']


def test_keys_survive_being_written_again(stored):
    path = stored / 'keys/trio.keys'
    keys = read_keys(path)
    assert [key.revoked for key in keys.keys] == [('g1_9',), ()]
    write_keys(path, keys)
    assert read_keys(path) == keys
    assert formats.FIELD in json.loads(path.read_text())


def test_operators_keep_their_tokens_when_the_file_is_changed(stored):
    path = stored / 'config/muster/operators.json'
    OperatorsFile(path).add('format_version', Right.OBSERVER, 1.0)
    assert formats.version_of(path.read_bytes()) == formats.OPERATORS.version
    assert list(OperatorsFile(path).all()) == ['alice', 'olga', 'format_version']
    assert OperatorsFile(path).holder(ALICE) == 'alice'


def test_event_logs_recordings_and_team_files_open(stored):
    events = stored / 'run/events.jsonl'
    assert len(read_history(events)) == len(events.read_bytes().splitlines()) > 50
    topics = {one.channel.topic for one in mcap_file.read(stored / 'recording/000001.mcap')}
    assert '/team/events' in topics
    team, world = read_team(stored / 'trio_checkpoint/team.yaml')
    assert (len(team.robots), len(world.places)) == (3, 24)


@pytest.mark.parametrize('stored', ['0.2.0'], indirect=True)
def test_signing_keys_and_the_archive_open(stored, monkeypatch):
    monkeypatch.setenv(KEY_VARIABLE, str(stored / 'added/alice.key'))
    assert read_signers(stored / 'added/signers.json')['alice'].public_key == own_key().public_key
    with closing(ArchiveFile(stored / 'added/archive.sqlite', keep_s=100.0)) as archive:
        assert [task.id for task in archive.find(Query()).tasks] == ['task_0001']


@pytest.mark.parametrize('stored', ['0.2.0'], indirect=True)
def test_the_samples_have_the_formats_that_their_release_wrote(stored):
    assert versions(stored / DATA / 'g1_1/log') == [3]
    with WriteAheadLog(stored / DATA / 'g1_1/log', OWNER) as log:
        (snapshot,) = (one for one in decode_records(log.read()) if isinstance(one, Snapshot))
    assert formats.version_of(snapshot.data, 'msgpack') == 2
    assert formats.version_of((stored / 'config/muster/operators.json').read_bytes()) == 2
    with closing(sqlite3.connect(stored / DATA / 'g1_1/archive.sqlite3')) as archive:
        assert archive.execute('PRAGMA user_version').fetchone() == (2,)


@pytest.mark.parametrize('stored', ['0.2.0'], indirect=True)
@pytest.mark.parametrize('robot', ['g1_1', 'g1_3'], ids=['stopped', 'killed'])
def test_the_data_folder_of_a_robot_opens(stored, robot):
    folder = stored / DATA / robot
    found = foresee(SystemCalls(), folder / 'log', (robot, 'g1_2'))
    assert [task.id for task in found.open_tasks] == ['task_0010', 'task_0011', 'task_0012']
    with closing(ArchiveFile(folder / 'archive.sqlite3', keep_s=math.inf)) as archive:
        assert len(archive.find(Query()).tasks) == 9
        labelled = archive.find(Query(labels={'order': '4712'})).tasks
        assert [task.id for task in labelled] == ['task_0002']
    models = ModelFolder(stored / DATA, robot)
    version = models.read_status('grasp').stable
    assert models.read_orders().by_ladder['grasp'].stable.id == version == 'a979e59044b5'
    assert read_ladder(models.ladder_file(version))[0].ladder == 'grasp'


@pytest.mark.parametrize('stored', ['0.2.0'], indirect=True)
def test_learning_records_and_a_list_of_several_signers_open(stored):
    records = ModelFolder(stored / DATA, 'g1_1', 'learning').read_records().records
    assert [(one.job.skill, round(one.seconds, 1)) for one in records] == [
        ('inspect', 9.0),
        ('inspect', 9.5),
    ]
    signers = read_signers(stored / 'trio/trio.operators')
    roles = {name: one.role.name for name, one in signers.items()}
    assert roles == {'alice': 'ADMIN', 'bob': 'DISPATCHER'}


@pytest.mark.parametrize('stored', ['0.2.0'], indirect=True)
def test_campaign_results_are_kept_but_not_counted_by_another_release(stored, monkeypatch):
    def counts():
        plan = campaign_file.read_campaign(stored / 'study/study.yaml')
        with open_store(stored / 'study/results', plan) as store:
            return store.counts()

    assert counts() == {}
    monkeypatch.setattr(campaign_file, '__version__', '0.2.0')
    assert counts() == {'ok': 4}


@pytest.mark.parametrize('stored', ['0.2.0'], indirect=True)
def test_campaign_results_of_an_earlier_release_are_still_reported(stored):
    folder = stored / 'study/results'
    command = ['campaign', str(stored / 'study/study.yaml'), '--out', str(folder)]
    told = json.loads(CliRunner().invoke(cli, [*command, '--report-only', '--json']).stdout)
    assert (told['statuses'], told['smallest_teams'][0]['team']) == ({'ok': 4}, {'robots': 2})
    assert '0.2.0' in told['warnings'][0]


@pytest.mark.parametrize(('release', 'runs'), [('0.3.0', 4), ('0.4.0', 2)])
def test_campaign_results_of_later_releases_are_still_reported(tmp_path, release, runs):
    subprocess.run(
        ['tar', '-xf', SAMPLES.parent / f'study_{release}.tar.gz'], cwd=tmp_path, check=True
    )
    study = tmp_path / 'study'
    command = ['campaign', str(study / 'study.yaml'), '--out', str(study / 'results')]
    told = json.loads(CliRunner().invoke(cli, [*command, '--report-only', '--json']).stdout)
    assert told['statuses'] == {'ok': runs}
    assert release in told['warnings'][0]


def test_campaigns_know_every_earlier_release_that_had_them():
    changelog = (Path(__file__).parents[2] / 'CHANGELOG.md').read_text()
    released = set(re.findall(r'^## (\d\S+)', changelog, re.MULTILINE))
    assert set(campaign_file.EARLIER_RELEASES) == released - {'0.1.0', campaign_file.__version__}


def test_a_newer_snapshot_is_refused():
    fields = msgspec.msgpack.decode(Ledger().encode())
    assert fields[formats.FIELD] == formats.SNAPSHOT.version
    fields[formats.FIELD] += 1
    with pytest.raises(ProtocolError, match=NEWER):
        Ledger().restore(msgspec.msgpack.encode(fields))


def test_each_line_of_an_event_log_states_its_version():
    line = json.loads(encode_line(Record(at=1.0, steady=2.0, kind='fall')))
    assert line == {'at': 1.0, 'steady': 2.0, 'kind': 'fall', 'format_version': 1}
