# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

from setuptools import find_packages, setup

PACKAGE = 'muster_sim'

setup(
    name=PACKAGE,
    version='0.8.0',
    description='Simulated humanoids for muster, in PyBullet',
    license='Apache-2.0',
    packages=find_packages(include=[PACKAGE, f'{PACKAGE}.*']),
    package_data={PACKAGE: ['py.typed', 'models/*.onnx', 'models/*.npz']},
    data_files=[
        ('share/ament_index/resource_index/packages', [f'resource/{PACKAGE}']),
        (f'share/{PACKAGE}', ['package.xml']),
    ],
    python_requires='>=3.10',
    # package.xml names muster. Named here, pip would fetch an unrelated package from PyPI.
    install_requires=[
        'setuptools',
        'click',
        'numpy',
        'onnxruntime',
        'scipy',
    ],
    # For the world alone: a robot that only runs the shipped models needs no PyBullet.
    extras_require={'physics': ['pybullet'], 'test': ['pytest']},
    zip_safe=True,
    entry_points={
        'console_scripts': [
            'muster_sim = muster_sim.main:main',
            'gazebo_bodies = muster_sim.gazebo.main:main',
        ],
        'muster.commands': ['sim = muster_sim.commands:sim'],
        'muster.simulator': [
            'true_positions = muster_sim.film.reel:true_positions',
            'command_ages = muster_sim.film.reel:command_ages',
            'walking_trials = muster_sim.fitting.trials:WalkingTrials',
        ],
    },
)
