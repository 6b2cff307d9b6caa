# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows a guide as its reader would, with a team in virtual time in place of `muster up`."""

from __future__ import annotations

import io
import os
import re
import runpy
import shlex
import subprocess
import sys
from collections.abc import Iterator
from contextlib import ExitStack, redirect_stdout
from functools import partial
from pathlib import Path

import pytest
from click.testing import CliRunner

import muster
from muster.cli.main import cli
from muster.client import Client
from muster.testing import VirtualTeam

from .pages import ROOT, blocks, conversation

TYPING_S = 1.0
"""Simulated time between two commands."""
_VARYING = re.compile(r'-?\d+\.\d+|\d+(?= ?(?:s\b|%))|(?:g1|robot)_\d|─+')
"""Measurements, the robot that has won an auction, and the width of a table."""


def follow(page: Path, folder: Path) -> Iterator[tuple[str, str, str]]:
    """Save a page's titled blocks, and yield each command with its shown and its real output."""
    (folder / 'muster').symlink_to(ROOT)
    with pytest.MonkeyPatch.context() as patch, ExitStack() as teams:
        patch.chdir(folder)
        patch.setenv('COLUMNS', '200')
        patch.setenv('HOME', str(folder))
        # Not the home folder itself, in which `muster` is the clone.
        (state := folder / '.state').mkdir()
        for name in ('XDG_RUNTIME_DIR', 'XDG_CONFIG_HOME'):
            patch.setenv(name, str(state))
        terminal = _Terminal(patch, teams)
        for block in blocks(page):
            if block.title:
                Path(block.title).write_text(block.code, encoding='utf-8')
            for line, shown in conversation(block) if block.language == 'console' else ():
                remark = re.search(rf'{re.escape(line)} +# ends with status (\d)', block.code)
                yield line, shown, terminal.run(line, int(remark[1]) if remark else 0)


def missing_lines(shown: str, printed: str) -> list[str]:
    """Return the shown lines that were not printed. `...` stands for any text."""
    lines = [_plain(line) for line in printed.splitlines()]
    return [
        line
        for line in shown.splitlines()
        if (pattern := '.*'.join(map(re.escape, _plain(line).split('...'))))
        and not any(re.fullmatch(pattern, one) for one in lines)
    ]


def _plain(line: str) -> str:
    return ' '.join(_VARYING.sub('#', line).split())


def _forget(package: str) -> None:
    for name in [name for name in sys.modules if name.partition('.')[0] == package]:
        del sys.modules[name]


class _Terminal:
    def __init__(self, patch: pytest.MonkeyPatch, teams: ExitStack) -> None:
        self._patch, self._teams = patch, teams
        self._team: VirtualTeam | None = None

    def run(self, line: str, status: int = 0) -> str:
        match shlex.split(line):
            case ['cd', folder]:
                self._patch.chdir(folder)
            case ['muster', 'up', team, *_]:
                self._team = self._teams.enter_context(VirtualTeam(team, strict=True))
            case ['sleep', seconds] if self._team:
                self._team.run(float(seconds))
            case ['pip', 'install', *options, '-e', '.']:
                self._install(options)
            case ['muster', *words, '>', file]:
                Path(file).write_text(self._muster(words, status), encoding='utf-8')
            case ['muster', *words]:
                return self._muster(words, status)
            case ['python', program] if self._team:
                client = partial(Client, transport=self._team.transport())
                self._patch.setattr(muster, 'Client', client)
                with redirect_stdout(io.StringIO()) as output:
                    runpy.run_path(program)
                return output.getvalue()
            case _:
                command = re.sub(r'^python\b', shlex.quote(sys.executable), line)
                done = subprocess.run(['bash', '-c', command], capture_output=True, text=True)
                assert done.returncode == 0, f'{line}: {done.stdout}{done.stderr}'
                return done.stdout
        return ''

    def _install(self, options: list[str]) -> None:
        """Install the project into a folder of its own, and forget it when the guide ends."""
        site, package = Path('.site').resolve(), Path.cwd().name
        pip = [sys.executable, '-m', 'pip', 'install', '--no-index', '--target', str(site)]
        subprocess.run([*pip, *options, '.'], check=True, capture_output=True)
        self._patch.syspath_prepend(site)
        self._patch.setenv('PYTHONPATH', str(site), prepend=os.pathsep)
        self._teams.callback(_forget, package)

    def _muster(self, words: list[str], status: int) -> str:
        transport = self._team.transport() if self._team else None
        result = CliRunner().invoke(cli, words, obj=transport)
        assert result.exit_code == status, f'{shlex.join(words)}: {result.output}'
        if self._team:
            self._team.run(TYPING_S)
        return result.output
