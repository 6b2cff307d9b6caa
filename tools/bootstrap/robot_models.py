# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The simulated robots' descriptions and walking policies, for an installed muster.

Their packages are fetched by hash, and only the files that the simulator reads are kept. pip does
not learn of them, so it never asks for their many dependencies.
"""

from __future__ import annotations

import re
import shutil
import sys
import sysconfig
import tempfile
from collections.abc import Iterator
from importlib.util import find_spec
from pathlib import Path

from bootstrap.clone import Clone
from bootstrap.command import Runner
from bootstrap.stage import Stage

REQUIREMENTS = 'requirements/robots.txt'
PACKAGES = ('holosoma', 'holosoma_inference')
DESCRIPTIONS = 'holosoma/data/robots/*/*_29dof.urdf'
POLICIES = 'holosoma_inference/models/loco/*/*.onnx'


def fetch(clone: Clone, runner: Runner) -> None:
    with tempfile.TemporaryDirectory() as folder:
        runner.run(
            [
                *(sys.executable, '-I', '-m', 'pip', 'install', '--progress-bar=off'),
                *('--no-deps', '--require-hashes', '--no-compile', f'--target={folder}'),
                f'--requirement={REQUIREMENTS}',
            ],
            clone.root,
        )
        for file in needed(Path(folder)):
            target = Path(sysconfig.get_path('purelib'), file.relative_to(folder))
            target.parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(file, target)


def needed(folder: Path) -> Iterator[Path]:
    yield from folder.glob(POLICIES)
    for description in folder.glob(DESCRIPTIONS):
        yield description
        meshes = set(re.findall(r'filename="([^"]+)"', description.read_text()))
        yield from filter(Path.is_file, (description.parent / mesh for mesh in meshes))


STAGE = Stage(
    name='models',
    doing='Fetching the models of the simulated robots',
    act=fetch,
    inputs=lambda clone: clone.digest(REQUIREMENTS),
    is_intact=lambda clone: all(map(find_spec, PACKAGES)),
)
