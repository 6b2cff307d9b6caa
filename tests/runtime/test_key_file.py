# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Key files: for their owner alone, and read again when they change."""

from __future__ import annotations

import re
import stat
from pathlib import Path

import pytest

from muster.core.trust.keys import SECRET_BYTES, Key, TeamKeys
from muster.core.types import ConfigurationError
from muster.runtime.access.key_file import KeyFile, read_keys, write_keys

KEYS = TeamKeys('trio', (Key(b'0' * SECRET_BYTES, 7.5, ('r3',)),))


@pytest.fixture
def path(tmp_path: Path) -> Path:
    write_keys(tmp_path / 'trio.keys', KEYS)
    return tmp_path / 'trio.keys'


def test_what_was_written_is_read_and_only_the_owner_can(path: Path) -> None:
    assert read_keys(path) == KEYS
    assert stat.S_IMODE(path.stat().st_mode) == 0o600
    assert list(path.parent.iterdir()) == [path], 'nothing is left over'


@pytest.mark.parametrize('mode', [0o640, 0o604, 0o666])
def test_keys_that_others_can_read_are_refused(path: Path, mode: int) -> None:
    path.chmod(mode)
    with pytest.raises(ConfigurationError, match=f'others may read .*`chmod 600 {path}`'):
        read_keys(path)


@pytest.mark.parametrize(
    ('old', 'new'),
    [
        (r'.*', ''),
        (r'"secret": "', '"secret": "*'),
        (r'MDAw', ''),
        (r'"keys"', '"key"'),
        (r'}', ''),
    ],
)
def test_a_damaged_file_is_refused_without_a_word_of_what_it_holds(
    path: Path, old: str, new: str
) -> None:
    secret = re.findall(r'"secret": "([^"]+)"', path.read_text())[0]
    path.write_text(re.sub(old, new, path.read_text(), count=0 if old == '.*' else 1))
    with pytest.raises(ConfigurationError, match=f'^{path}: is no key file of muster: ') as caught:
        read_keys(path)
    assert secret[4:] not in str(caught.value)


def test_the_keys_of_another_team_are_refused(path: Path) -> None:
    with pytest.raises(ConfigurationError, match="keys of team 'trio', but this one is 'duo'"):
        KeyFile(path, 'duo')


def test_a_change_is_noticed_and_a_bad_one_told_once(path: Path) -> None:
    file = KeyFile(path, 'trio')
    assert not file.has_changed()
    changed = KEYS.rotate(b'1' * SECRET_BYTES, 8.0)
    write_keys(path, changed)
    assert file.has_changed() and file.keys == changed

    path.unlink()
    with pytest.raises(ConfigurationError, match='cannot be read'):
        file.has_changed()
    assert not file.has_changed()
    assert file.keys == changed, 'it goes on with what it had'
    write_keys(path, KEYS)
    assert file.has_changed() and file.keys == KEYS
