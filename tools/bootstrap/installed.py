# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The stages that a muster installed by pip or colcon still needs.

This folder is installed in share/muster, and `muster.runtime.preparation` calls `main` there.
"""

from __future__ import annotations

import hashlib
import os
import sys
from collections.abc import Sequence
from dataclasses import replace
from importlib import resources
from importlib.util import find_spec
from pathlib import Path

from bootstrap import cache, exports, interfaces, kernels, robot_models
from bootstrap.clone import Clone
from bootstrap.command import Runner
from bootstrap.setup import bring_up
from bootstrap.stage import digests, stale


class Installation(Clone):
    """share/muster, and the Python environment that runs muster."""

    @property
    def environment(self) -> Path:
        return Path(sys.prefix)

    @property
    def state(self) -> Path:
        return self.environment / 'var' / 'muster'


class SharedInstallation(Installation):
    """An installation that this user cannot prepare. numba then caches kernels for each user."""

    @property
    def state(self) -> Path:
        return cache.folder() / hashlib.sha256(os.fsencode(self.root)).hexdigest()[:16]


def compile_kernels(clone: Clone, runner: Runner) -> None:
    """In a colcon workspace, muster is found by PYTHONPATH."""
    path = os.environ.get('PYTHONPATH', '')
    sources = Path(str(resources.files('muster')), 'core')
    kernels.compile_cached(clone, runner, sources, Path(sys.executable), PYTHONPATH=path)


def installed_at(*modules: str) -> str:
    """Text that changes whenever one of the modules is installed anew."""
    files = [spec.origin for spec in map(find_spec, modules) if spec and spec.origin]
    return ' '.join(f'{file} {Path(file).stat().st_mtime_ns}' for file in files)


PARTS = {
    'interfaces': (
        replace(exports.STAGE, after=(), inputs=lambda _: installed_at('rclpy', 'numpy')),
        interfaces.STAGE,
    ),
    'models': (robot_models.STAGE,),
    'kernels': (
        replace(
            kernels.STAGE,
            after=(),
            act=compile_kernels,
            inputs=lambda _: installed_at('muster', 'numba'),
        ),
    ),
}


def main(share: str, parts: Sequence[str]) -> int:
    """Run what is stale of the named parts; the exit status."""
    installation = Installation(Path(share))
    stages = [stage for part in parts for stage in PARTS[part]]
    if not stale(stages, installation, digests(stages, installation)):
        return 0
    if not is_own_environment():
        print(
            f'{sys.prefix} is not a virtual environment that you can write to: install muster '
            'into one, or run `muster prepare` as its owner.'
        )
        return 1
    print(f'Preparing muster in {sys.prefix}. This happens once and takes a few minutes.')
    return bring_up(installation, stages)


def kernels_only(share: str) -> int:
    """Compile the kernels unless that is done, in any kind of environment; the exit status."""
    installation = (Installation if is_own_environment() else SharedInstallation)(Path(share))
    stages = PARTS['kernels']
    try:
        if not stale(stages, installation, digests(stages, installation)):
            return 0
        installation.state.mkdir(parents=True, exist_ok=True)
    except OSError as error:
        print(f'The kernels cannot be compiled ahead ({error}), so the runs will start slowly.')
        return 1
    print('Preparing muster. This happens once and can take a few minutes.')
    return bring_up(installation, stages)


def is_own_environment() -> bool:
    return sys.prefix != sys.base_prefix and os.access(sys.prefix, os.W_OK)
