# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Packages explain themselves, and modules can be imported in any order."""

import ast
import subprocess
import sys
from pathlib import Path

import pytest

ROOT = Path(__file__).resolve().parents[2]
PACKAGES = sorted(
    path.parent
    for top in ('src/muster', 'sim/muster_sim')
    for path in (ROOT / top).rglob('__init__.py')
)


@pytest.mark.parametrize('package', PACKAGES, ids=lambda path: str(path.relative_to(ROOT)))
def test_a_package_says_what_it_may_import(package):
    assert 'import' in ast.get_docstring(ast.parse((package / '__init__.py').read_text())).lower()


@pytest.mark.slow
@pytest.mark.parametrize(
    'code',
    [
        'from muster.runtime.files.world_file import read_world',
        'from muster.core.site.roadmap import Roadmap',
        'from muster.skills.go_to import GoTo',
        'from muster.models.serving.respondent import Respondent',
        'from muster.execution.piloted import Leg, Pilot, Trouble',
        (
            'import sys, muster.skills.inspect, muster.skills.carry_parcel\n'
            'assert "muster_sim" not in sys.modules'
        ),
    ],
)
def test_an_import_works_as_the_first_of_a_program(code):
    subprocess.run([sys.executable, '-c', code], check=True)


@pytest.mark.slow
def test_what_robots_and_users_run_loads_none_of_the_self_tests():
    code = (
        'import sys, muster.ros.robot_process, muster.ros.inference_process, muster.testing\n'
        'import muster.scenarios.campaigns.running, muster.scenarios.play.rehearsal\n'
        'import muster.cli.commands.campaign, muster.cli.commands.rehearse\n'
        'assert "muster.simulation" in sys.modules and "muster.selftest" not in sys.modules'
    )
    subprocess.run([sys.executable, '-c', code], check=True)
