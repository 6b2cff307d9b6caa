# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operators' keys and roles: what a robot accepts, and the files that say so."""

from __future__ import annotations

import json
import typing
from pathlib import Path

import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.core.types import (
    Cancel,
    ClearFloor,
    ConfigurationError,
    Leave,
    Pause,
    Request,
    SetPause,
)
from muster.doctor.signatures import check_operator_key
from muster.runtime.access.signers import FRESH_S, Verifier, read_signers
from muster.runtime.access.signing_key import SigningKey, own_key, own_key_path, request_content
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import Team, read_team

CANCEL, PAUSE = Cancel('alice/1', 'task_0001'), SetPause('alice/2', Pause.HOLDING)
LEAVE = Leave('alice/3', 'r1')
NOW = 1000.0


def operators(*arguments: object) -> str:
    result = CliRunner().invoke(cli, ['operators', *map(str, arguments)])
    assert result.exit_code == 0, result.output
    return result.stdout.strip()


@pytest.fixture
def file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """A list in which this account is the operator alice."""
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(tmp_path / 'alice.key'))
    path = tmp_path / 'trio.operators'
    operators('grant', path, 'alice', operators('keygen', 'alice'))
    return path


def refusal(
    verifier: Verifier, request: Request, key: SigningKey | None = None, **changes: typing.Any
) -> str:
    """`changes` are made after signing."""
    signature = (key or own_key()).sign(request_content('trio', 1_000_000, b'content'))
    sent = {'serialized': b'content', 'team': 'trio', 'signed_at_ms': 1_000_000, 'now': NOW}
    return verifier.request_refusal(request, signature=signature, **{**sent, **changes})


@pytest.mark.parametrize(('role', 'allowed'), [('dispatcher', 1), ('operator', 2), ('admin', 3)])
def test_a_role_includes_those_below_it(file: Path, role: str, allowed: int) -> None:
    verifier = Verifier(file, 'trio')
    operators('grant', file, 'alice', own_key().public_key, '--role', role)
    refusals = [refusal(verifier, request) for request in (CANCEL, PAUSE, LEAVE)]
    assert refusals[:allowed] == [''] * allowed
    assert all(f'alice has the role {role}' in one for one in refusals[allowed:])


def test_clearing_floor_needs_an_operator(file: Path) -> None:
    verifier, request = Verifier(file, 'trio'), ClearFloor('alice/4', 'r1')
    operators('grant', file, 'alice', own_key().public_key, '--role', 'dispatcher')
    assert 'alice has the role dispatcher' in refusal(verifier, request)
    operators('grant', file, 'alice', own_key().public_key, '--role', 'operator')
    assert refusal(Verifier(file, 'trio'), request) == ''


@pytest.mark.parametrize(
    ('changes', 'reason'),
    [
        ({'serialized': b'other'}, 'does not match'),
        ({'signed_at_ms': 1_000_001}, 'does not match'),
        ({'key': SigningKey(name='alice', secret=b'x' * 32)}, 'does not match'),
        ({'team': 'other'}, "signed for team 'other'"),
        ({'now': NOW + FRESH_S + 1}, 'sign the request again'),
        ({'now': NOW - FRESH_S - 1}, 'sign the request again'),
    ],
)
def test_an_altered_or_old_request_is_refused(file: Path, changes: dict, reason: str) -> None:
    assert reason in refusal(Verifier(file, 'trio'), CANCEL, **changes)


def test_the_request_id_must_begin_with_the_signers_name(file: Path) -> None:
    operators('grant', file, 'bob', SigningKey(name='bob', secret=b'b' * 32).public_key)
    verifier = Verifier(file, 'trio')
    assert 'does not match' in refusal(verifier, Cancel('bob/1', 't'))
    assert 'is not an operator' in refusal(verifier, Cancel('alice', 't'))
    ids = [own_key().request_id(one, 'root') for one in ('root/1', '1', 'alice/1', 'bob/1')]
    assert ids == ['alice/1', 'alice/1', 'alice/1', 'alice/bob/1']


def test_a_revocation_or_a_damaged_list_counts_at_once(file: Path) -> None:
    verifier, whole = Verifier(file, 'trio'), file.read_bytes()
    file.write_bytes(whole[:20])
    assert 'is damaged' in refusal(verifier, CANCEL)
    file.write_bytes(whole)
    assert refusal(verifier, CANCEL) == ''
    operators('revoke', file, 'alice')
    assert 'is not an operator' in refusal(verifier, CANCEL)


def test_files_of_a_newer_format_are_refused(file: Path) -> None:
    for path, read in ((file, lambda: read_signers(file)), (own_key_path(), own_key)):
        assert json.loads(path.read_text())['format_version'] == 1
        path.write_text('{"format_version": 2}')
        with pytest.raises(ConfigurationError, match=r'format 2.*newer release'):
            read()


def test_a_key_is_private_and_never_replaced(file: Path) -> None:
    assert operators('keygen', 'alice') == read_signers(file)['alice'].public_key
    assert CliRunner().invoke(cli, ['operators', 'keygen', 'bob']).exit_code == 2
    assert 'signs as alice' in check_operator_key().detail
    own_key_path().chmod(0o644)
    assert not check_operator_key().is_well
    own_key_path().unlink()
    finding = check_operator_key()
    assert finding.is_well and 'set `operators` in the team file' in finding.detail


def test_signatures_need_team_keys() -> None:
    team = read_team(find_config('trio', 'teams'))[0].model_dump()
    with pytest.raises(ValueError, match='operators is set but keys is not'):
        Team.model_validate({**team, 'operators': 'trio.operators'})
