# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A backup is written whole or not at all, and any damage is found when it is opened."""

import hashlib
import json
import os
import stat
import zipfile

import pytest

from muster.core.ledger.history import Archive, Event
from muster.core.ledger.ledger import Ledger
from muster.core.types import ConfigurationError, StorageError
from muster.runtime.backup.file import may_replace, reading, writing
from muster.runtime.whole_file import replacing

MEMBERS = {
    'ledger': Ledger().encode(),
    'archive.json': b'[]',
    'sites/a': b'map',
    'results/b': b'1',
    'results/c': b'2',
}


@pytest.fixture
def path(tmp_path):
    with writing(tmp_path / 'backup') as backup:
        for name, data in MEMBERS.items():
            backup.add(name, data)
    return backup.path


def repack(path, changes):
    """The result is a sound ZIP file, so that only the manifest shows the change."""
    with zipfile.ZipFile(path) as old:
        members = {name: old.read(name) for name in old.namelist()} | changes
    with zipfile.ZipFile(path, 'w') as new:
        for name, data in members.items():
            if data is not None:
                new.writestr(name, data)


def test_a_backup_gives_back_what_was_saved_and_is_private(path):
    repack(path, {})
    with reading(path) as backup:
        assert {name: backup.read(name) for name in MEMBERS} == MEMBERS
        assert backup.manifest.sha256 == {
            k: hashlib.sha256(x).hexdigest() for k, x in MEMBERS.items()
        }
        assert (backup.ledger().encode(), backup.history()) == (MEMBERS['ledger'], [])
        assert (backup.count('sites'), backup.count('results')) == (1, 2)
    assert stat.S_IMODE(path.stat().st_mode) == 0o600


@pytest.mark.parametrize('count', [0, 1, 3])
def test_history_that_is_written_in_pages_is_one_json_list(tmp_path, count):
    event = Event(id='1.0', kind='task_done', detail='two\nlines,' * 200_000)
    pages = [Archive(events=(event,), span=(n, n + 1)) for n in range(count)]
    with writing(tmp_path / 'backup') as backup:
        backup.add('ledger', MEMBERS['ledger'])
        with backup.adding_history() as write:
            for page in pages:
                write(page)
    with reading(backup.path) as backup:
        assert backup.history() == pages
        assert len(json.loads(backup.read('archive.json'))) == count


@pytest.mark.parametrize('data', [b'other', None])
@pytest.mark.parametrize('name', [*MEMBERS, 'manifest.json'])
def test_a_changed_or_missing_member_is_found_on_opening(path, name, data):
    repack(path, {name: data})
    with pytest.raises(ConfigurationError), reading(path):
        pass


def test_a_member_that_the_manifest_lacks_is_not_read(path):
    repack(path, {'sites/new': b'map'})
    with reading(path) as backup, pytest.raises(ConfigurationError):
        backup.read('sites/new')


def test_a_later_format_is_refused(path):
    repack(path, {'manifest.json': json.dumps({'format_version': 999})})
    with pytest.raises(ConfigurationError, match='999'), reading(path):
        pass


def test_contents_that_cannot_be_decoded_are_refused(path):
    with writing(path) as backup:
        backup.add('ledger', b'x')
        backup.add('archive.json', b'x')
    with reading(path) as backup:
        for read in (backup.ledger, backup.history):
            with pytest.raises(ConfigurationError):
                read()


def test_only_nothing_an_empty_file_or_a_backup_may_be_replaced(path):
    assert (
        may_replace(path) and may_replace(path.with_name('new')) and not may_replace(path.parent)
    )
    repack(path, {'ledger': None})
    assert not may_replace(path)
    for text in ('notes', ''):
        path.write_text(text)
        assert may_replace(path) == (not text)


def test_a_failed_backup_leaves_the_earlier_one_and_no_draft(path):
    before = path.read_bytes()
    with pytest.raises(StorageError), writing(path) as backup:
        backup.add('ledger', b'new')
        raise OSError(28, 'full')
    assert path.read_bytes() == before and list(path.parent.iterdir()) == [path]


def test_the_data_is_synced_before_the_rename_and_the_folder_after_it(tmp_path, monkeypatch):
    def sync(descriptor):
        status = os.fstat(descriptor)
        synced.append(
            ('folder' if stat.S_ISDIR(status.st_mode) else status.st_size, path.exists())
        )

    path, synced = tmp_path / 'file', []
    monkeypatch.setattr(os, 'fsync', sync)
    with replacing(path) as file:
        file.write(b'abc')
    assert synced == [(3, False), ('folder', True)]
