# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster operators`, and the certificate of the page."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result
from dashboard.certificates import certificate_for

from muster.cli.main import cli
from muster.core.types import ConfigurationError
from muster.dashboard.server.certificate import Certificate
from muster.dashboard.server.own_folder import DEEDS, REFUSALS, own_folder


@pytest.fixture(autouse=True)
def _own_account(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv('XDG_CONFIG_HOME', str(tmp_path))


def muster(*arguments: str) -> Result:
    return CliRunner().invoke(cli, ['operators', *arguments])


def test_operators_come_and_go() -> None:
    assert 'No operators' in muster('list').output
    assert muster('add', 'alice').output.startswith('alice.')
    assert json.loads(muster('add', 'olaf', '--observer', '--json').output)['name'] == 'olaf'
    told = {one['name']: one['may'] for one in json.loads(muster('list', '--json').output)}
    assert told == {'alice': 'operator', 'olaf': 'observer'}
    again = muster('add', 'alice')
    assert again.exit_code == 2
    assert again.output.startswith("muster: there is an operator 'alice'; for a new token, ")
    assert muster('remove', 'alice').exit_code == 0
    assert muster('remove', 'alice').exit_code == 2


def test_the_log_says_who_did_what() -> None:
    assert muster('log').output == ''
    own_folder().mkdir(exist_ok=True)
    stop = {'who': 'alice', 'address': '::1', 'kind': 'estop', 'wanted': {}}
    refused = {**stop, 'at': 1.0, 'who': '', 'refusal': 'no'}
    for name, deed in (
        (f'{DEEDS}.1', {**stop, 'at': 0.0}),
        (REFUSALS, refused),
        (DEEDS, {**stop, 'at': 2.0}),
    ):
        (own_folder() / name).write_text(f'{json.dumps(deed)}\n')
    first, second, third = muster('log').output.splitlines()
    assert first.endswith('alice at ::1  estop {}') and third.endswith('alice at ::1  estop {}')
    assert second.endswith('somebody at ::1  estop {}   refused: no')
    newest = [refused, {**stop, 'at': 2.0}]
    assert json.loads(muster('log', '--last', '1', '--json').output) == newest


def test_a_certificate_needs_its_own_key(tmp_path: Path) -> None:
    one, two = (certificate_for(name, tmp_path) for name in ('one', 'two'))
    assert one.context()
    with pytest.raises(ConfigurationError, match='are no certificate and its private key'):
        Certificate(one.chain, two.private_key).context()
