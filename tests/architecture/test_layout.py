# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Packages explain themselves, and released import paths keep working."""

import ast
import importlib
import importlib.util
import subprocess
import sys
from pathlib import Path

import pytest

from muster._moved import MOVED

ROOT = Path(__file__).resolve().parents[2]
PACKAGES = sorted(
    path.parent
    for top in ('src/muster', 'sim/muster_sim')
    for path in (ROOT / top).rglob('__init__.py')
)


@pytest.mark.parametrize('package', PACKAGES, ids=lambda path: str(path.relative_to(ROOT)))
def test_a_package_says_what_it_may_import(package):
    assert 'import' in ast.get_docstring(ast.parse((package / '__init__.py').read_text())).lower()


def test_every_old_path_gives_the_moved_module_itself():
    for old, new in MOVED.items():
        if new == 'muster.ros.base.launching' and not importlib.util.find_spec('launch_ros'):
            continue  # it imports the launch system of a full ROS 2 installation
        assert importlib.import_module(old) is importlib.import_module(new), old
        assert sys.modules[new].__name__ == new


@pytest.mark.slow
@pytest.mark.parametrize(
    'code',
    [
        'from muster.runtime import world_file; world_file.read_world',
        'import muster.core.allocation.roadmap; muster.core.allocation.roadmap.Roadmap',
        'from muster.cli.take_back import take_back; assert take_back.name == "take-back"',
        'from muster.skills.go_to import GoTo',
        'from muster.ros.workplace import Workplace',
        'from muster.runtime.inference.respondent import Respondent',
        'from muster.runtime.piloted import Leg, Pilot, Trouble',
        (
            'import sys, muster.skills.inspect, muster.skills.carry_parcel\n'
            'assert "muster_sim" not in sys.modules'
        ),
    ],
)
def test_an_import_works_as_the_first_of_a_program(code):
    subprocess.run([sys.executable, '-c', code], check=True)
