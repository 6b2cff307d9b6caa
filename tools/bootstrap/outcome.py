# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The proof that the set-up came out right: everything that has native code is imported once."""

from __future__ import annotations

from bootstrap.clone import Clone
from bootstrap.command import Runner
from bootstrap.stage import Stage

MODULES = (
    'rclpy',
    'muster_msgs.msg',
    'tf2_msgs.msg',
    'pybullet',
    'onnxruntime',
    'scipy.optimize',
    'numba',
    'muster.ros.robot',
    'muster.cli.main',
    'muster.scenarios.runs.standing_team',
    'muster_sim.main',
    'muster_sim.ros.simulation',
    'muster_sim.world',
)
"""Importing also caches their bytecode. Where users cannot or do not write that cache
(PYTHONDONTWRITEBYTECODE), every process of a team would otherwise compile them as it starts."""


def check(clone: Clone, runner: Runner) -> None:
    runner.run([clone.program('python'), '-c', f'import {", ".join(MODULES)}'], clone.root)


def inputs(clone: Clone) -> str:
    return ' '.join(MODULES)


STAGE = Stage(
    name='outcome',
    doing='Checking that everything can be imported',
    act=check,
    inputs=inputs,
    after=('interfaces', 'sources'),
)
