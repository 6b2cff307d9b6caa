# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Planting a fault in a copy of the source, and running the tests against it.

Only tests that run on every commit count: see `selection`.
"""

from __future__ import annotations

import ast
import enum
import os
import re
import shutil
import subprocess
import sys
import tempfile
import time
from dataclasses import dataclass
from importlib.util import cache_from_source
from pathlib import Path

from .mutant import Mutant

ROOT = Path(__file__).resolve().parents[2]
SOURCE = ROOT / 'src' / 'muster'
PATIENCE_S = 300.0
_FAILED = re.compile(r'^(?:FAILED|ERROR) (\S+::.+?)(?: - .*)?$', re.MULTILINE)
"""A test; a file that could not even be read is named without one."""


class Fate(enum.Enum):
    KILLED = 'killed'
    SURVIVED = 'survived'
    HUNG = 'hung'
    """The tests did not end: noticed, in a way."""
    UNFIT = 'unfit'
    """The fault could not be planted, or the tests could not be run."""


@dataclass(frozen=True)
class Verdict:
    """What came of one mutant."""

    mutant: Mutant
    fate: Fate
    killers: tuple[str, ...]
    """Tests that failed; the run ends at the first."""
    took_s: float
    remark: str = ''

    @property
    def is_noticed(self) -> bool:
        return self.fate in (Fate.KILLED, Fate.HUNG)

    @property
    def evidence(self) -> tuple[str, ...]:
        """The tests that must pass without the fault, for this verdict to mean anything."""
        tests = (x if x in self.mutant.suite else x.partition('[')[0] for x in self.killers)
        return tuple(tests) or self.mutant.suite


def flaw_in(mutant: Mutant) -> str:
    """Why a mutant cannot be planted; empty when it can."""
    for file, old, new in mutant.replacements:
        text = (SOURCE / file).read_text(encoding='utf-8')
        if (count := text.count(old)) != 1:
            return f'{file}: {old!r} occurs {count} times, not once'
        if old == new:
            return f'{file}: {old!r} would stay as it is'
        try:
            ast.parse(text.replace(old, new))
        except SyntaxError as error:
            return f'{file}: {new!r} would not compile: {error.msg}'
    return ''


def control(suites: set[tuple[str, ...]]) -> str:
    """Why the verdicts would mean nothing: the tests fail on the code as it is. Empty when they
    pass."""
    paths = tuple(sorted({path for suite in suites for path in suite}))
    with tempfile.TemporaryDirectory() as folder:
        _copy_source(Path(folder))
        fate, output = _run_tests(paths, Path(folder), PATIENCE_S * len(suites))
    return '' if fate is Fate.SURVIVED else f'the tests fail without any fault\n{output}'


def try_out(mutant: Mutant, first: str = '') -> Verdict:
    """Run its tests against a source with this one fault, unless the test `first` notices it."""
    began = time.monotonic()
    flaw = flaw_in(mutant)
    if flaw:
        return Verdict(mutant, Fate.UNFIT, (), 0.0, flaw)
    with tempfile.TemporaryDirectory() as folder:
        source = _copy_source(Path(folder))
        for file, old, new in mutant.replacements:
            text = (source / file).read_text(encoding='utf-8')
            # The copy keeps all other bytecode. Kernels are cached under a digest of their code.
            Path(cache_from_source(str(source / file))).unlink(missing_ok=True)
            (source / file).write_text(text.replace(old, new), encoding='utf-8')
        fate, output = _run_tests((first,) if first else mutant.suite, Path(folder))
        if first and fate is not Fate.KILLED:
            fate, output = _run_tests(mutant.suite, Path(folder))
    killers = tuple(_FAILED.findall(output)) if fate is Fate.KILLED else ()
    if fate is Fate.KILLED and not killers:
        fate = Fate.UNFIT
    remark = output.strip().splitlines()[-1] if fate is Fate.UNFIT and output.strip() else ''
    return Verdict(mutant, fate, killers, time.monotonic() - began, remark)


def _copy_source(folder: Path) -> Path:
    """Lay the source out as in a checkout, so that virtual teams find the shipped files."""
    for name in 'config', 'package.xml':
        (folder / name).symlink_to(ROOT / name)
    return Path(shutil.copytree(SOURCE, folder / 'src' / 'muster'))


def _run_tests(
    suite: tuple[str, ...], folder: Path, patience_s: float = PATIENCE_S
) -> tuple[Fate, str]:
    command = [sys.executable, '-m', 'pytest', '-x', '-q', '--tb=no', '-p', 'no:cacheprovider']
    environment = dict(
        os.environ,
        PYTHONPATH=os.pathsep.join((str(folder / 'src'), str(ROOT / 'tools'))),
        PYTHONDONTWRITEBYTECODE='1',
        HYPOTHESIS_STORAGE_DIRECTORY=str(folder / 'hypothesis'),
    )
    try:
        done = subprocess.run(
            [*command, '-p', 'mutants.selection', *suite],
            cwd=ROOT,
            env=environment,
            capture_output=True,
            text=True,
            timeout=patience_s,
            check=False,
        )
    except subprocess.TimeoutExpired:
        return Fate.HUNG, ''
    fates = {0: Fate.SURVIVED, 1: Fate.KILLED}
    return fates.get(done.returncode, Fate.UNFIT), done.stdout
