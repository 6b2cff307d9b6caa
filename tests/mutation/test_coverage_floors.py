# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each area must reach its own coverage floor."""

import json
import subprocess
import sys

import pytest

from .test_mutants import ROOT

FLOORS = """
[tool.coverage-floors]
large = { percent = 90, paths = ["a"] }
small = { percent = 90, paths = ["ab"] }
"""


@pytest.mark.parametrize(('lines', 'branches', 'status'), [(9, 1, 0), (8, 1, 1), (0, 0, 1)])
def test_a_well_covered_area_does_not_make_up_for_another(tmp_path, lines, branches, status):
    def file(covered, missing):
        return {
            'executed_lines': [1] * covered,
            'executed_branches': [],
            'missing_lines': [],
            'missing_branches': [[1, 2]] * missing,
        }

    files = {'src/muster/a/x.py': file(1000, 0), 'src/muster/ab/x.py': file(lines, branches)}
    (tmp_path / 'report').write_text(json.dumps({'files': files}))
    (tmp_path / 'pyproject.toml').write_text(FLOORS)
    done = subprocess.run(
        [sys.executable, ROOT / 'tools/coverage_floors.py', 'report'],
        cwd=tmp_path,
        capture_output=True,
    )
    assert (done.returncode, done.stderr) == (status, b'')
