# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds Gazebo Harmonic with its Python bindings, and keeps its runs apart."""

from __future__ import annotations

import secrets
import shutil
import subprocess
from collections.abc import Iterator, Mapping
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.runtime.files.share import share_folder
from muster.runtime.paths import user_path

HOME_VARIABLE = 'GAZEBO_HOME'
PACKAGES = 'gz-sim8 gz-sim8-python gz-math7-python'
"""Of conda-forge."""
ADVICE = (
    'run `make gazebo` in a checkout of muster, or `micromamba create -p FOLDER -c conda-forge '
    f'{PACKAGES}` and set {HOME_VARIABLE} to that folder'
)
_PROBE = 'import importlib.util as u; assert u.find_spec("gz.sim8") and u.find_spec("gz.math7")'


def find_python(environment: Mapping[str, str]) -> Path | None:
    """The interpreter that has Gazebo's bindings. `gz` is in the same folder."""
    for folder in _folders(environment):
        try:
            probe = subprocess.run(
                [folder / 'python3', '-I', '-c', _PROBE], capture_output=True, check=False
            )
        except OSError:
            continue
        if probe.returncode == 0:
            return folder / 'python3'
    return None


def require_python(environment: Mapping[str, str]) -> Path:
    """As `find_python`, but raises ConfigurationError with advice if there is none."""
    if (python := find_python(environment)) is None:
        home = environment.get(HOME_VARIABLE)
        where = f'in {home}, which {HOME_VARIABLE} names' if home else 'on this computer'
        raise ConfigurationError(
            f'Gazebo Harmonic with its Python bindings was not found {where}; {ADVICE}'
        )
    return python


def transport_environment(inherited: Mapping[str, str], allows_network: bool) -> dict[str, str]:
    """The variables for one run. Gazebo's transport knows no ROS domains, so each run gets a new
    partition, unless the user has named one."""
    partition = inherited.get('GZ_PARTITION') or f'muster_{secrets.token_hex(4)}'
    return {'GZ_PARTITION': partition, **({} if allows_network else {'GZ_IP': '127.0.0.1'})}


def _folders(environment: Mapping[str, str]) -> Iterator[Path]:
    if home := environment.get(HOME_VARIABLE):
        yield user_path(home).absolute() / 'bin'
        return
    yield share_folder() / 'build' / 'gazebo' / 'bin'
    if program := shutil.which('gz'):
        yield Path(program).parent
    if program != '/usr/bin/gz' and program:  # ROS has its own gz, and Ubuntu the bindings.
        yield Path('/usr/bin')
