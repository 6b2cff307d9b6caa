# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster --help` fits on a screen, and leads to the other commands."""

from __future__ import annotations

import re
import sys
from collections.abc import Callable

import pytest

from muster.cli.main import COMMANDS, cli


@pytest.fixture
def terminal(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> Callable[[str], str]:
    def show(option: str) -> str:
        monkeypatch.setenv('COLUMNS', '80')
        monkeypatch.setattr(sys.stdout, 'isatty', lambda: True)
        assert cli.main([option], prog_name='muster', standalone_mode=False) == 0
        return capsys.readouterr().out

    return show


def listed(text: str) -> set[str]:
    return set(re.findall(r'^  ([a-z][a-z-]*)  ', text, re.M))


def test_help_fits_on_a_screen(terminal: Callable[[str], str]) -> None:
    shown = terminal('--help')
    assert len(shown.splitlines()) < 24
    assert max(map(len, shown.splitlines())) <= 80
    assert {'demo', 'estop'} <= listed(shown) < set(COMMANDS)


def test_help_names_the_option_that_lists_every_command(terminal: Callable[[str], str]) -> None:
    (option,) = re.findall(r'muster (--\S+)', terminal('--help'))
    assert listed(terminal(option)) >= set(COMMANDS)
