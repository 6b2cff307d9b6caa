# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The kernels of traffic planning and allocation, compiled and put into numba's cache.

Without this every robot would compile them when it first starts, all at the same time. Nothing
depends on it: where it cannot be done, kernels run as plain Python until somebody has compiled
them.
"""

from __future__ import annotations

from pathlib import Path

from bootstrap import cache
from bootstrap.clone import Clone
from bootstrap.command import Runner
from bootstrap.stage import Stage

SOURCES = 'src/muster/core'
PACKAGES = ('allocation', 'floor', 'kernel.py', 'warm_up.py')
PROGRAM = 'from muster.core.warm_up import warm; warm()'


def compile_all(clone: Clone, runner: Runner) -> None:
    compile_cached(clone, runner, clone.root / SOURCES, clone.program('python'))


def compile_cached(
    clone: Clone, runner: Runner, sources: Path, python: Path, **variables: str
) -> None:
    """Start from the user's cached build of these sources.

    numba checks those files against the source and the processor, and compiles what is missing.
    """
    versions = cache.installed_versions(clone, 'numba', 'llvmlite', 'numpy')
    entry = cache.Entry('kernels', Clone(sources).digest(*PACKAGES), versions)
    cached = entry.load(runner)
    try:
        cache.write_files(sources, cached)
    except OSError as error:
        runner.note(f'The cached build cannot be installed: {error}')
    runner.run([python, '-c', PROGRAM], clone.root, **variables)
    compiled = cache.read_files(sources, '*.nb[ic]')
    if compiled != cached:
        entry.store(compiled, runner)


def inputs(clone: Clone) -> str:
    return clone.digest(*(f'{SOURCES}/{name}' for name in PACKAGES))


STAGE = Stage(
    name='kernels',
    doing='Compiling the kernels',
    act=compile_all,
    inputs=inputs,
    after=('sources',),
    in_background=True,
)
