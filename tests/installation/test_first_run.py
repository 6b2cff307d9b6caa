# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""After a pip install, the first run in virtual time compiles the kernels once, and says so.

The program that compiles is a stand-in that counts its runs: the real one takes minutes.
"""

from __future__ import annotations

import importlib
import json
import sys
from pathlib import Path
from typing import Any

import pytest

from muster.cli.main import cli
from muster.runtime import preparation
from muster.simulation.workers.process import Children

ROOT = Path(__file__).resolve().parents[2]
CAMPAIGN = """
site: warehouse
workload: {rates: [{kind: inspect, per_hour: 360, places: [shelf]}]}
duration_s: 10
axes: {robots: [1]}
seeds: 1
"""
SIMULATE = ('simulate', '--seeds', '1', '--robots', '1', '--seconds', '10', '--json')
COMMANDS = {
    'simulate': SIMULATE,
    'rehearse': ('rehearse', 'blackout', '--seeds', '1', '--json'),
    'campaign': ('campaign', 'study.yaml', '--json'),
}


@pytest.fixture
def compilations(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """Pretend that pip has installed muster; the file gets a character for each compilation."""
    share = tmp_path / 'environment/share/muster'
    share.mkdir(parents=True)
    (share / 'tools').symlink_to(ROOT / 'tools')
    monkeypatch.setattr(preparation, 'share_folder', lambda: share)
    monkeypatch.syspath_prepend(ROOT / 'tools')
    installed = importlib.import_module('bootstrap.installed')
    monkeypatch.setattr(installed.Installation, 'environment', tmp_path / 'environment')
    monkeypatch.setenv('XDG_CACHE_HOME', str(tmp_path / 'cache'))
    count = tmp_path / 'compilations'
    count.touch()
    program = f'open({str(count)!r}, "a").write("x")'
    monkeypatch.setattr(installed.kernels, 'PROGRAM', program)
    monkeypatch.chdir(tmp_path)
    Path('study.yaml').write_text(CAMPAIGN)
    return count


def run(arguments: tuple[str, ...], capsys: pytest.CaptureFixture[str]) -> str:
    """Run a command that must succeed and print only its JSON; return its standard error."""
    with pytest.raises(SystemExit) as ended:
        cli(list(arguments))
    printed = capsys.readouterr()
    assert not ended.value.code, printed.err
    assert json.loads(printed.out)
    return printed.err


@pytest.mark.parametrize('command', COMMANDS)
def test_kernels_are_compiled_with_progress_before_any_worker_starts(
    command: str,
    compilations: Path,
    capsys: pytest.CaptureFixture[str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    call = Children.call

    def checked(*arguments: Any) -> Any:
        assert compilations.read_text() == 'x'
        return call(*arguments)

    monkeypatch.setattr(Children, 'call', checked)
    assert '[1/1]' in run(COMMANDS[command], capsys)
    assert compilations.read_text() == 'x'


@pytest.mark.parametrize('is_own', [True, False], ids=['own environment', 'shared Python'])
def test_the_second_run_compiles_nothing(
    is_own: bool,
    compilations: Path,
    capsys: pytest.CaptureFixture[str],
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(sys.modules['bootstrap.installed'], 'is_own_environment', lambda: is_own)
    run(SIMULATE, capsys)
    assert '[1/1]' not in run(SIMULATE, capsys)
    assert compilations.read_text() == 'x'
    assert (compilations.parent / 'environment/var').exists() is is_own


@pytest.mark.usefixtures('compilations')
def test_a_compilation_that_fails_is_reported_and_the_run_is_made(
    capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sys.modules['bootstrap.kernels'], 'PROGRAM', 'raise SystemExit("no LLVM")')
    assert 'no LLVM' in run(SIMULATE, capsys)
