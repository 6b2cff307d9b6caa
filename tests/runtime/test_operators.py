# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The file of those who may steer, and the key of whoever serves the page."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from muster.core.types import ConfigurationError
from muster.runtime.access.house_key import house_key
from muster.runtime.access.operators import OperatorsFile, Right


def test_the_file_knows_tokens_but_does_not_have_them(tmp_path: Path) -> None:
    file = OperatorsFile(tmp_path / 'new' / 'operators.json')
    token = file.add('alice', Right.OPERATOR, at=1.0)
    assert token.removeprefix('alice.') not in file.path.read_text()
    assert file.path.stat().st_mode & 0o077 == 0
    seen_elsewhere = OperatorsFile(file.path)
    assert seen_elsewhere.holder(token) == 'alice'
    assert seen_elsewhere.holder(f'{token}x') == ''
    assert seen_elsewhere.holder(token.replace('alice', 'bob')) == ''
    file.remove('alice')
    assert seen_elsewhere.holder(token) == ''


def test_nothing_is_lost_when_two_add_at_once(tmp_path: Path) -> None:
    names = [f'operator_{number}' for number in range(8)]

    def add(name: str) -> None:
        OperatorsFile(tmp_path / 'it').add(name, Right.OBSERVER, at=0.0)

    with ThreadPoolExecutor(4) as threads:
        list(threads.map(add, names))
    assert sorted(OperatorsFile(tmp_path / 'it').all()) == names


@pytest.mark.parametrize(
    ('content', 'name', 'complaint'),
    [
        (None, 'Alice B', "'Alice B' is no name for an operator"),
        (None, 'a.b', "'a.b' is no name"),
        ('{"alice": 3}', 'bob', 'is damaged'),
        ('{', 'bob', 'is damaged'),
    ],
)
def test_what_is_wrong_is_said_and_changes_nothing(
    tmp_path: Path, content: str | None, name: str, complaint: str
) -> None:
    path = tmp_path / 'operators.json'
    if content is not None:
        path.write_text(content)
    with pytest.raises(ConfigurationError, match=complaint):
        OperatorsFile(path).add(name, Right.OPERATOR, at=0.0)
    assert (path.read_text() if path.exists() else None) == content


def test_an_account_has_one_key(tmp_path: Path) -> None:
    with ThreadPoolExecutor(4) as threads:
        tokens = {*threads.map(lambda _: house_key(tmp_path / 'new').token, range(8))}
    assert len(tokens) == 1
    assert (tmp_path / 'new' / 'page.key').stat().st_mode & 0o077 == 0
    assert house_key(tmp_path / 'other').token not in tokens
