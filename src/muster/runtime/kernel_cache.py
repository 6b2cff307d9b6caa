# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Copies the kernels that `muster prepare` has compiled into the cache that numba will read.

They lie beside their source. numba ignores them if NUMBA_CACHE_DIR is set or it cannot write
there, and both are true of a service. Compiling them again would keep a robot waiting.
"""

from __future__ import annotations

import atexit
import contextlib
import os
import shutil
import tempfile
from functools import cache
from pathlib import Path
from types import FunctionType

from muster.core import kernel
from muster.runtime.whole_file import replace_file


@cache
def copy_prepared_kernels(package: Path = Path(kernel.__file__).parent) -> None:
    """Call this before the first kernel is compiled. What cannot be copied is compiled anew."""
    for prepared in sorted({index.parent for index in package.rglob('__pycache__/*.nbi')}):
        is_read = os.access(prepared, os.W_OK) and not os.environ.get('NUMBA_CACHE_DIR')
        if is_read or not kernel.can_compile():
            continue
        with contextlib.suppress(OSError):
            own = _cache_of(prepared.parent)
            for index in prepared.glob('*.nbi'):
                _copy_if_newer(index, own)


def _cache_of(sources: Path) -> Path:
    """Ask numba where it caches a folder's functions. If it can write nowhere, give it a place."""
    import numba

    code = _cache_of.__code__.replace(co_filename=str(sources / '__init__.py'))
    probe = FunctionType(code, {})
    try:
        return Path(numba.njit(cache=True)(probe).stats.cache_path)
    except RuntimeError:
        folder = tempfile.mkdtemp(prefix='muster_kernels_')
        atexit.register(shutil.rmtree, folder, ignore_errors=True)
        os.environ['NUMBA_CACHE_DIR'] = folder
        numba.core.config.reload_config()
        return Path(numba.njit(cache=True)(probe).stats.cache_path)


def _copy_if_newer(index: Path, folder: Path) -> None:
    """Copy one kernel's data and then its index, each whole: other processes may be reading."""
    own = folder / index.name
    if own.exists() and own.stat().st_mtime >= index.stat().st_mtime:
        return
    for file in (*index.parent.glob(f'{index.stem}.*.nbc'), index):
        replace_file(folder / file.name, file.read_bytes())
