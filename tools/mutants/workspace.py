# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A private copy of a checkout, in which mutants are planted and quick tests run."""

from __future__ import annotations

import gc
import multiprocessing
import os
import resource
import shutil
import signal
import sys
from collections.abc import Collection, Mapping, Sequence
from importlib.util import cache_from_source
from pathlib import Path

import pytest

from .mutant import Edit

PRELOADED = [
    *('hypothesis.strategies', 'numba', 'pydantic.main', 'pytest', 'yaml'),
    *('scipy.optimize', 'scipy.sparse.csgraph', 'scipy.spatial'),
]
"""Imported once for all runs. None of these may import muster."""
MOST_BYTES = 8 * 2**30
"""A mutant may fill a list for ever."""


class Workspace:
    def __init__(self, checkout: Path, folder: Path) -> None:
        self.root = folder / 'checkout'
        self.source = self.root / 'src' / 'muster'
        ignored = shutil.ignore_patterns('.venv', '.git', '.*_cache', 'build', 'install', 'log')
        shutil.copytree(checkout, self.root, symlinks=True, ignore=ignored)
        (self.root / '.venv').symlink_to(sys.prefix)
        self._originals: dict[str, tuple[str, int]] = {}
        self._processes = multiprocessing.get_context('forkserver')
        self._processes.set_forkserver_preload(PRELOADED)

    def original(self, file: str) -> str:
        """The text of a source file without any mutant."""
        if file not in self._originals:
            path = self.source / file
            self._originals[file] = path.read_text(encoding='utf-8'), path.stat().st_mtime_ns
        return self._originals[file][0]

    def plant(self, edits: Collection[Edit]) -> None:
        """Make these the only changes to the source."""
        for file in {*self._originals, *(edit.file for edit in edits)}:
            text, path = self.original(file), self.source / file
            for edit in sorted(edits, key=lambda one: -one.start):
                text = edit.applied_to(text) if edit.file == file else text
            if text != path.read_text(encoding='utf-8'):
                path.write_text(text, encoding='utf-8')
                Path(cache_from_source(str(path))).unlink(missing_ok=True)
                os.utime(path, ns=(0, self._originals[file][1]))  # This keeps numba's cache valid.

    def first_failure(self, edits: Collection[Edit], tests: Sequence[str], cpu_s: float) -> str:
        """The first test that fails, crashes or exceeds the time; empty for none."""
        self.plant(edits)
        listing, current = self.root / 'tests.txt', self.root / 'current.txt'
        listing.write_text('\n'.join(tests), encoding='utf-8')
        current.write_text(tests[0], encoding='utf-8')
        files = dict.fromkeys(test.partition('::')[0] for test in tests)
        status = self.run(['-x', *files], {'MUTANT_TESTS': str(listing)}, cpu_s)
        return current.read_text(encoding='utf-8') if status else ''

    def run(self, arguments: Sequence[str], variables: Mapping[str, str], cpu_s: float) -> int:
        """Run pytest, and return its status. The limit is CPU time, so load changes no verdict."""
        process = self._processes.Process(
            target=_run, args=(self.root, arguments, variables, cpu_s)
        )
        process.start()
        process.join()
        return process.exitcode or 0


class _Tracker:
    """Keeps the name of the running test in a file, where it outlasts a crash."""

    def __init__(self, path: Path) -> None:
        self._path = path

    def pytest_runtest_logstart(self, nodeid: str) -> None:
        self._path.write_text(nodeid, encoding='utf-8')


def _run(root: Path, arguments: Sequence[str], variables: Mapping[str, str], cpu_s: float) -> None:
    gc.freeze()  # A collection would copy all pages of the preloaded modules.
    gc.set_threshold(50_000)
    os.chdir(root)
    paths = [str(root / 'src'), str(root / 'sim')]
    sys.path[:0], sys.dont_write_bytecode = paths, False
    os.environ.update(variables, PYTHONPATH=os.pathsep.join(paths))
    resource.setrlimit(resource.RLIMIT_DATA, (MOST_BYTES, MOST_BYTES))
    signal.setitimer(signal.ITIMER_PROF, cpu_s)
    with (root / 'output.txt').open('w') as output:
        os.dup2(output.fileno(), 1)
        os.dup2(output.fileno(), 2)
    options = ['-q', '--tb=line', '-p', 'mutants.selection', '-m', 'not slow and not soak']
    options += ['--timeout=1800', '-W', 'ignore::pytest.PytestAssertRewriteWarning']
    status = pytest.main([*options, *arguments], [_Tracker(root / 'current.txt')])
    sys.stdout.flush()
    os._exit(status)
