# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The ROS package `muster` for colcon, and the distribution `muster-ros` for pip.

On PyPI the name `muster` belongs to an unrelated package, so nothing may require it. For pip, the
distribution also holds `muster_sim` and what `muster prepare` needs.
"""

import os
import re
import sys
from pathlib import Path

from setuptools import find_packages, setup

PACKAGE = 'muster'
IS_PIP = 'setuptools.build_meta' in sys.modules
"""colcon runs this file itself; pip and its like go through the build backend."""
HAS_SIM = IS_PIP and 'MUSTER_SEPARATE_SIM' not in os.environ
"""colcon and `make setup` install sim/ by its own setup.py."""
SIM_SCRIPTS = ['muster_sim = muster_sim.main:main', 'gazebo_bodies = muster_sim.gazebo.main:main']
SIM_READERS = [
    'true_positions = muster_sim.film.reel:true_positions',
    'command_ages = muster_sim.film.reel:command_ages',
    'walking_trials = muster_sim.fitting.trials:WalkingTrials',
]


def requirements(name: str) -> list[str]:
    lines = Path('requirements', name).read_text().splitlines()
    return [line for line in lines if line and not line.startswith('#')]


def ros_wheels() -> list[str]:
    """ROS 2 in exactly the locked versions: the index mixes several distributions of it."""
    locked = re.findall(r'^ros-\S+==\S+', Path('requirements/lock.txt').read_text(), re.M)
    return [*locked, *(one for one in requirements('ros.in') if not one.startswith('ros-'))]


def share(*folders: str) -> list[tuple[str, list[str]]]:
    """data_files entries that mirror whole folders under share/muster."""
    return [
        (f'share/{PACKAGE}/{path.parent}', [str(path)])
        for folder in folders
        for path in sorted(Path(folder).rglob('*'))
        if path.is_file() and '__pycache__' not in path.parts
    ]


def page() -> list[str]:
    """The files of the dashboard's web page, relative to the package."""
    root = Path('src') / PACKAGE
    files = (root / 'dashboard' / 'web' / 'page').rglob('*')
    return [str(path.relative_to(root)) for path in sorted(files) if path.is_file()]


setup(
    name='muster-ros' if IS_PIP else PACKAGE,
    version='0.8.0',
    description='Coordination for teams of humanoid robots, with no server',
    license='Apache-2.0',
    package_dir={'': 'src', **({'muster_sim': 'sim/muster_sim'} if HAS_SIM else {})},
    packages=find_packages('src')
    + (find_packages('sim', include=['muster_sim*']) if HAS_SIM else []),
    package_data={
        'muster': [
            'py.typed',
            'dashboard/report/style.css',
            'selftest/shifts/features.yaml',
            *page(),
        ],
        'muster_sim': ['py.typed', 'models/*.onnx', 'models/*.npz'],
    },
    data_files=[
        ('share/ament_index/resource_index/packages', [f'resource/{PACKAGE}']),
        (f'share/{PACKAGE}', ['package.xml']),
        *share('launch', 'config', 'systemd', 'tools/bootstrap'),
        (f'share/{PACKAGE}/requirements', ['requirements/robots.txt', 'requirements/lock.txt']),
        *(share('ros2_ws/src/muster_msgs') if IS_PIP else [('bin', ['resource/bin/muster'])]),
    ],
    python_requires='>=3.10',
    install_requires=['setuptools', *requirements('run.in')],
    extras_require={
        'ros': ros_wheels(),
        'sim': [*ros_wheels(), *requirements('sim.in'), 'pip'],
        'dask': requirements('dask.in'),
        'vda5050': requirements('vda5050.in'),
        'opcua': requirements('opcua.in'),
        'sdf': requirements('sdf.in'),
        'gr00t': requirements('gr00t.in'),
        'bundle': ['pip', 'uv'],
        'test': ['pytest', 'hypothesis'],
    },
    zip_safe=False,
    entry_points={
        'console_scripts': [
            'muster = muster.cli.main:main',
            'muster_robot = muster.ros.robot_process:main',
            'muster_inference = muster.ros.inference_process:main',
            *(SIM_SCRIPTS if HAS_SIM else []),
        ],
        'muster.commands': ['sim = muster_sim.commands:sim'] if HAS_SIM else [],
        'muster.simulator': SIM_READERS if HAS_SIM else [],
        'muster.skills': [
            'go_to = muster.skills.go_to:GoTo',
            'inspect = muster.skills.inspect:Inspect',
            'hold = muster.skills.hold:Hold',
            'open_door = muster.skills.open_door:OpenDoor',
            'carry_parcel = muster.skills.carry_parcel:CarryParcel',
            'pick = muster.skills.pick_drop:Pick',
            'drop = muster.skills.pick_drop:Drop',
            'carry_together = muster.skills.carry_together:CarryTogether',
            'charge = muster.skills.charge:Charge',
            'sit_down = muster.skills.sit_down:SitDown',
            'stand_by = muster.skills.stand_by:StandBy',
        ],
    },
)
