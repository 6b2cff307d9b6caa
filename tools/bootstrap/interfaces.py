# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The project's own messages, built by colcon and copied into the environment.

There they need no overlay: activating the environment is enough to import them. The wheels of ROS
lack `tf2_msgs`, so its one message is built too, unless a wheel has brought it.
"""

from __future__ import annotations

import os
import shutil

from bootstrap import cache
from bootstrap.clone import Clone
from bootstrap.command import Runner
from bootstrap.stage import Stage

SOURCES = 'ros2_ws/src/muster_msgs'
TRANSFORMS = 'tools/bootstrap/ros_packages/tf2_msgs'
CMAKE_OPTIONS = (
    '-DBUILD_TESTING=OFF',
    '-Wno-dev',
    # Most of the time goes into headers, which a unity build reads once for each library.
    '-DCMAKE_UNITY_BUILD=ON',
    '-DCMAKE_UNITY_BUILD_BATCH_SIZE=0',
)
PREFIX = b'@MUSTER_ENVIRONMENT@'
"""Stands for the environment's path in cached text files."""


def install(clone: Clone, runner: Runner) -> None:
    versions = cache.installed_versions(clone, 'ros_*', 'numpy')
    entry = cache.Entry('interfaces', inputs(clone), versions, *CMAKE_OPTIONS)
    files = entry.load(runner)
    if not files:
        files = build(clone, runner)
        entry.store(files, runner)
    cache.write_files(clone.environment, replaced(files, PREFIX, os.fsencode(clone.environment)))


def build(clone: Clone, runner: Runner) -> dict[str, bytes]:
    """Build from nothing: after a kill, make would take half an object file for a whole one."""
    folder = clone.state / 'build'
    staging = folder / 'install'
    shutil.rmtree(folder, ignore_errors=True)
    has_transforms = cache.installed_versions(clone, 'ros*_tf2_msgs')
    sources = [SOURCES] if has_transforms else [SOURCES, TRANSFORMS]
    runner.run(
        [
            *(clone.program('colcon'), '--log-base', clone.state / 'colcon', 'build'),
            '--base-paths',
            *(clone.root / one for one in sources),
            *('--build-base', folder),
            *('--install-base', staging, '--merge-install'),
            *('--event-handlers', 'console_direct+', 'console_cohesion-'),
            *('--cmake-args', f'-DPython3_EXECUTABLE={clone.program("python")}', *CMAKE_OPTIONS),
        ],
        clone.root,
    )
    files = cache.read_files(staging, '*')
    for prefix in (staging, clone.environment):
        files = replaced(files, os.fsencode(prefix), PREFIX)
    return files


def replaced(files: dict[str, bytes], old: bytes, new: bytes) -> dict[str, bytes]:
    """Replace a path in text files. Libraries are found through LD_LIBRARY_PATH instead."""
    return {
        name: content if b'\0' in content else content.replace(old, new)
        for name, content in files.items()
    }


def inputs(clone: Clone) -> str:
    return clone.digest(SOURCES, TRANSFORMS)


def is_intact(clone: Clone) -> bool:
    return (clone.environment / 'share/muster_msgs/package.xml').is_file()


STAGE = Stage(
    name='interfaces',
    doing='Building muster_msgs and tf2_msgs',
    act=install,
    inputs=inputs,
    after=('exports',),
    checks=('cmake', 'compiler', 'headers'),
    is_intact=is_intact,
)
