# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What pip is told about muster: its name, what it holds, and what it requires."""

import re
import subprocess
import sys
from importlib.metadata import Distribution
from pathlib import Path

ROOT = Path(__file__).parents[2]


def metadata(project, folder):
    program = (
        'import sys; from setuptools import build_meta; '
        'build_meta.prepare_metadata_for_build_wheel(sys.argv[1])'
    )
    subprocess.run([sys.executable, '-c', program, folder], cwd=project, check=True)
    (info,) = folder.glob('*.dist-info')
    return Distribution.at(info)


def required(distribution):
    return {re.match(r'[\w.-]+', line)[0] for line in distribution.requires}


def test_one_distribution_holds_the_simulator_and_never_requires_muster(tmp_path):
    found = metadata(ROOT, tmp_path)
    assert found.name == 'muster-ros'
    assert {'muster', 'muster_robot', 'muster_sim'} <= found.entry_points.names
    assert {'ros-rclpy', 'pybullet', 'numba'} <= required(found)
    assert not [name for name in required(found) if name.startswith('muster')]


def test_the_simulator_alone_does_not_require_muster_from_the_index(tmp_path):
    assert not [name for name in required(metadata(ROOT / 'sim', tmp_path)) if 'muster' in name]
