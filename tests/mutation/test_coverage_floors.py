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
            'executed_lines': list(range(covered)),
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


@pytest.mark.parametrize(('reports', 'status'), [('a', 1), ('a a', 1), ('a b', 0), ('b gone', 1)])
def test_a_line_counts_once_if_any_tier_has_run_it(tmp_path, reports, status):
    for name, ran, missed in (('a', [1, 2], [3]), ('b', [2, 3], [1])):
        file = {'executed_lines': ran, 'missing_lines': missed}
        file |= {'executed_branches': [], 'missing_branches': []}
        files = {'src/muster/a/x.py': file, 'src/muster/ab/x.py': file}
        (tmp_path / name).write_text(json.dumps({'files': files}))
    (tmp_path / 'pyproject.toml').write_text(FLOORS)
    command = [sys.executable, ROOT / 'tools/coverage_floors.py', *reports.split()]
    assert subprocess.run(command, cwd=tmp_path, capture_output=True).returncode == status
