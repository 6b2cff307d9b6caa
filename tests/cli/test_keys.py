# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster keys`, from the first key of a team to the end of a robot that was stolen."""

from __future__ import annotations

import json
import stat
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from muster.cli.main import cli
from muster.client.exits import ExitCode
from muster.runtime.access.key_file import read_keys

SSH = """#!/bin/sh
# Stands in for ssh: `HOST` is a folder beside it, and `gone` does not answer.
while [ "$1" != -- ]; do shift; done
[ "$2" != gone ] || { echo 'ssh: connect to host gone: No route to host' >&2; exit 255; }
cd "$(dirname "$0")/$2" && exec sh -c "$3"
"""


def muster(*arguments: str | Path, fails: bool = False) -> Result:
    result = CliRunner().invoke(cli, ['keys', *map(str, arguments)])
    assert (result.exit_code != 0) == fails, result.output
    return result


@pytest.fixture
def file(tmp_path: Path) -> Path:
    path = tmp_path / 'trio.keys'
    muster('create', path, '--team', 'trio')
    return path


def test_the_keys_of_a_team_change_and_only_people_with_the_file_learn_them(file: Path) -> None:
    first = read_keys(file).keys[0]
    assert muster('create', file, '--team', 'trio', fails=True).exit_code == ExitCode.FAILED
    muster('rotate', file)
    assert read_keys(file).keys[0] == first and len(read_keys(file).keys) == 2
    muster('revoke', file, 'r3')
    shown = muster('show', file, '--json').output
    assert [key['revoked'] for key in json.loads(shown)['keys']] == [['r3'], ['r3'], []]
    newest = read_keys(file).keys[-1]
    assert muster('retire', file).output.startswith(f'{file} has only key {newest.name} now')
    assert read_keys(file).keys == (newest,)
    table = muster('show', file).output
    assert newest.name in table and newest.secret.hex() not in shown + table


def test_a_list_with_commas_revokes_nobody(file: Path) -> None:
    before = read_keys(file)
    result = muster('revoke', file, 'r2,r3', fails=True)
    assert result.exit_code == ExitCode.USAGE and "'r2,r3' is no name" in result.output
    assert read_keys(file) == before


def test_keys_are_brought_to_other_computers(
    file: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    (tmp_path / 'ssh').write_text(SSH)
    (tmp_path / 'ssh').chmod(0o755)
    monkeypatch.setenv('PATH', str(tmp_path), prepend=':')
    here, there = tmp_path / 'copy.keys', tmp_path / 'r2' / "the team's keys"
    there.parent.mkdir()
    there.write_text('old ones')
    there.chmod(0o644)

    muster('distribute', file, here, f'r2:{there.name}')
    for copy in (here, there):
        assert read_keys(copy) == read_keys(file)
        assert stat.S_IMODE(copy.stat().st_mode) == 0o600

    muster('rotate', file)
    result = muster('distribute', file, 'gone:trio.keys', f'r2:{there.name}', fails=True)
    assert 'gone:trio.keys: ssh: connect to host gone: No route to host' in result.output
    assert '1 of 2 do not have the keys: gone:trio.keys' in result.output
    assert read_keys(there) == read_keys(file), 'the others have them nevertheless'
