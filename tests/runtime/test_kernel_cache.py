# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A process whose cache is elsewhere loads the kernels that were prepared beside their source."""

import os
import subprocess
import sys

import pytest

pytest.importorskip('numba')
pytestmark = [pytest.mark.slow, pytest.mark.background]
SOURCE = """
from muster.core.kernel import kernel

@kernel
def answer(x):
    return x + {}
"""
RUN = """
from pathlib import Path
from muster.runtime.kernel_cache import copy_prepared_kernels
copy_prepared_kernels(Path('own').resolve())
from own import answer
print(answer.compiled(1), len(answer.compiled.stats.cache_hits))
"""


def test_prepared_kernels_are_loaded_and_follow_an_upgrade(tmp_path):
    def run(**variables):
        inherited = {name: x for name, x in os.environ.items() if name != 'NUMBA_CACHE_DIR'}
        command = [sys.executable, '-B', '-c', RUN]
        return subprocess.check_output(command, cwd=tmp_path, env=inherited | variables).split()

    (tmp_path / 'own').mkdir()
    for added in (1, 10):
        (tmp_path / 'own/__init__.py').write_text(SOURCE.format(added))
        assert run() == [b'%d' % (1 + added), b'0']
        assert run(NUMBA_CACHE_DIR=str(tmp_path / 'service')) == [b'%d' % (1 + added), b'1']
