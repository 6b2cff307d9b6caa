# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster restore` makes of a backup file, and what it refuses."""

import hashlib
import json
import tracemalloc
import zipfile

import msgspec
import pytest
from tests.core.ledger.stage import Stage, spec

from muster.cli.backup.restoring import Restoration
from muster.client.errors import RefusedError
from muster.core.floor.messages import UNKNOWN_LEVEL, Hold, Strip
from muster.core.ledger.commands import InterruptTask, SetSchedule, SubmitTask
from muster.core.ledger.history import Archive
from muster.core.ledger.ledger import Ledger
from muster.core.trust.keys import Key, TeamKeys
from muster.core.types import ConfigurationError, Schedule, StorageError, TaskState
from muster.runtime.access.key_file import write_keys
from muster.runtime.backup.file import ARCHIVE, LEDGER, may_replace, reading, writing
from muster.runtime.backup.generation import generation_in, read_generation, team_label
from muster.runtime.backup.signing import secrets_for
from muster.runtime.files.share import find_config
from muster.runtime.storage.archive import FILE_NAME, ArchiveFile, Query
from muster.runtime.storage.system_calls import SystemCalls
from muster.runtime.storage.wal_recover import foresee

DATE = 1.8e9
LATER = DATE + 86_400


def save(path, keys=(), **manifest):
    """One task has ended, one is under way, and two set out together."""
    stage = Stage()
    for _ in range(3):
        stage.submit()
    stage.submit(starts_with=('task_0003',))
    stage.cancel(1)
    stage.award(2, 'a')
    assert stage.begin(2, 'a')
    stage.do(SetSchedule('s', Schedule(name='hourly', spec=spec(), every_s=3600), DATE))
    stage.ledger.floor = dict.fromkeys(('g1_1', 'joined'), Hold(7, (Strip('', (100, 100)),)))
    with writing(path) as backup:
        for name, value in {'team': 'trio', 'made_at': DATE, 'index': 9, **manifest}.items():
            setattr(backup.manifest, name, value)
        backup.add(LEDGER, stage.ledger.encode())
        backup.add(ARCHIVE, msgspec.json.encode([Archive((stage[1],))]))
        backup.manifest.nonce = 'once'
        backup.secrets = secrets_for(keys, 'once', backup.manifest.sha256[LEDGER])
    return path


def restore(file, data=None, team='trio', now=LATER):
    with reading(file) as backup:
        plan = Restoration(backup, find_config(team, 'teams'), now)
        if data is not None:
            plan.write(data)
    return plan


def test_open_tasks_wait_for_a_word_and_no_position_is_trusted(tmp_path):
    plan, ledger = restore(save(tmp_path / 'file')), Ledger()
    ledger.restore(plan.ledger.encode())
    assert [one.state for one in ledger.open_tasks()] == [TaskState.PENDING] * 3
    assert not ledger.waiting_tasks() and not ledger.held_tasks()
    levels = {robot: [one.level for one in hold.strips] for robot, hold in ledger.floor.items()}
    assert levels == {robot: [UNKNOWN_LEVEL] for robot in ('g1_1', 'g1_2', 'g1_3', 'joined')}
    assert plan.unlisted == ['joined']
    assert ledger.schedules['hourly'].after == LATER
    assert ledger.apply(SubmitTask('q2', spec(), LATER)).response.task_id == 'task_0002'
    ledger.apply(InterruptTask('go', 'task_0004', False, LATER))
    assert [one.id for one in ledger.waiting_tasks()] == ['task_0003', 'task_0004']


@pytest.mark.parametrize(
    ('team', 'log'), [('trio', 'log'), ('three_squads', 'groups/three_squads')]
)
def test_every_robot_gets_a_folder_and_a_second_restore_is_told_apart(tmp_path, team, log):
    file = save(tmp_path / 'file', team=team)
    members = restore(file, tmp_path / 'a', team).members
    assert {one.name for one in (tmp_path / 'a').iterdir()} == set(members)
    robot = next(iter(members))
    assert len(foresee(SystemCalls(), tmp_path / 'a' / robot / log, (robot,)).open_tasks) == 3
    archive = ArchiveFile(tmp_path / 'a' / robot / FILE_NAME, 1e9)
    assert [one.id for one in archive.find(Query()).tasks] == ['task_0001']
    archive.close()
    with pytest.raises(RefusedError):
        restore(file, tmp_path / 'a', team, LATER + 1)
    restore(file, tmp_path / 'b', team, LATER + 1)
    first, second = (read_generation(tmp_path / one / robot) for one in 'ab')
    assert 0 < first < second == generation_in(team_label(team, second), team)
    assert generation_in(team_label('other', second), team) is None


@pytest.mark.parametrize(
    ('manifest', 'cause'),
    [({'team': 'other'}, 'other'), ({'format_version': 2}, 'newer'), ({'made_at': 2e9}, 'clock')],
)
def test_a_backup_that_does_not_fit_writes_nothing(tmp_path, manifest, cause):
    with pytest.raises(ConfigurationError, match=cause):
        restore(save(tmp_path / 'file', **manifest), tmp_path / 'data')
    assert not (tmp_path / 'data').exists()


def test_no_damage_changes_what_is_read(tmp_path):
    def read():
        try:
            with reading(file) as backup:
                return backup.manifest, backup.ledger().encode(), backup.history()
        except ConfigurationError:
            return None

    file = save(tmp_path / 'file')
    whole, content = file.read_bytes(), read()
    assert content is not None
    for at in range(0, len(whole), 17):
        file.write_bytes(whole[:at])
        assert read() is None
        file.write_bytes(whole[:at] + bytes([whole[at] ^ 0x41]) + whole[at + 1 :])
        assert read() in (None, content)


def test_a_large_damaged_member_is_refused_without_being_held_in_memory(tmp_path):
    with writing(tmp_path / 'file') as backup:
        backup.add(LEDGER, bytes(30_000_000))
        backup.manifest.sha256[LEDGER] = '0' * 64
    tracemalloc.start()
    try:
        with pytest.raises(ConfigurationError, match='checksum'), reading(tmp_path / 'file'):
            pass
        assert tracemalloc.get_traced_memory()[1] < 10_000_000
    finally:
        tracemalloc.stop()


def test_a_full_disk_leaves_the_earlier_backup_and_no_half_restored_robot(tmp_path, monkeypatch):
    def fail(*given):
        raise OSError(28, 'No space left on device')

    file = save(tmp_path / 'file')
    before = file.read_bytes()
    with pytest.raises(StorageError), writing(file):
        fail()
    assert file.read_bytes() == before and list(tmp_path.iterdir()) == [file]
    monkeypatch.setattr(ArchiveFile, 'add', fail)
    with pytest.raises(StorageError):
        restore(file, tmp_path / 'data')
    assert not list((tmp_path / 'data').iterdir())


def test_a_backup_replaces_no_other_file(tmp_path):
    assert may_replace(tmp_path / 'file') and may_replace(save(tmp_path / 'file'))
    assert not may_replace(find_config('trio', 'teams'))


OLD, NEW = Key(b'1' * 32, 0.0), Key(b'2' * 32, 0.0)


def team_with(folder, *keys):
    write_keys(folder / 'trio.keys', TeamKeys('trio', keys))
    file = folder / 'team.yaml'
    file.write_text(f'{find_config("trio", "teams").read_text()}keys: trio.keys\n')
    return file


@pytest.mark.parametrize(
    ('signed_with', 'has', 'is_taken'),
    [
        ((OLD,), (OLD,), True),
        ((OLD,), (OLD, NEW), True),
        ((OLD, NEW), (NEW,), True),
        ((OLD,), (NEW,), False),
        ((OLD,), (Key(OLD.secret, 0.0, ('g1_3',)), NEW), False),
        ((), (OLD,), False),
    ],
)
def test_a_team_with_keys_takes_a_backup_that_one_has_signed(tmp_path, signed_with, has, is_taken):
    team = team_with(tmp_path, *has)
    with reading(save(tmp_path / 'file', signed_with)) as backup:
        if not is_taken:
            with pytest.raises(ConfigurationError, match='--unverified'):
                Restoration(backup, team, LATER)
        assert Restoration(backup, team, LATER, verifies=is_taken).ledger.tasks


@pytest.mark.parametrize(('member', 'content'), [(LEDGER, Ledger().encode()), (ARCHIVE, b'[]')])
def test_a_changed_backup_is_refused_although_its_checksums_fit(tmp_path, member, content):
    with zipfile.ZipFile(save(tmp_path / 'file', (OLD,))) as file:
        members = {name: file.read(name) for name in file.namelist()} | {member: content}
    manifest = json.loads(members['manifest.json'])
    manifest['sha256'][member] = hashlib.sha256(content).hexdigest()
    with zipfile.ZipFile(tmp_path / 'changed', 'w') as file:
        for name, data in (members | {'manifest.json': json.dumps(manifest)}).items():
            file.writestr(name, data)
    with pytest.raises(ConfigurationError, match='was changed'):
        restore(tmp_path / 'changed', team=str(team_with(tmp_path, OLD)))
