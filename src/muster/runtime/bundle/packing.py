# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes a bundle: uv pins the packages for the robot's platform, and pip fetches their wheels.

A bundle is a Python ZIP application with the installer, `bundle.json`, `requirements.txt`, the
`wheels` that it pins by hash and, if ROS is among them, the built `messages`.
"""

from __future__ import annotations

import hashlib
import json
import os
import platform
import shutil
import subprocess
import sys
import tempfile
import zipapp
from collections.abc import Callable, Sequence
from dataclasses import asdict, dataclass
from importlib import metadata
from importlib.util import find_spec
from pathlib import Path
from typing import BinaryIO, cast

from muster.core.types import ConfigurationError
from muster.runtime.bundle import installer
from muster.runtime.files.share import share_folder
from muster.runtime.whole_file import replacing

GLIBC = 35
"""The minor version of the oldest glibc that is served, which is that of Ubuntu 22.04."""
UV, PIP = (sys.executable, '-m', 'uv'), (sys.executable, '-m', 'pip')
BUILDS_MESSAGES = 'from muster.runtime.preparation import prepare; prepare(everything=False)'
SOURCE_FOLDERS = (
    'src sim config launch systemd tools resource requirements ros2_ws/src/muster_msgs'
)


@dataclass(frozen=True)
class Target:
    """The computer on which a bundle is installed."""

    arch: str
    python: str
    has_ros: bool
    """The bundle brings ROS with it."""


def make_bundle(
    output: Path,
    target: Target,
    extras: Sequence[str],
    packages: Sequence[str],
    say: Callable[[str], None],
) -> str:
    """Write a bundle of this muster, and return its name. Raises ConfigurationError.

    Parameters
    ----------
    packages : further requirements, wheels, or folders of projects in pure Python.
    """
    if not (find_spec('uv') and find_spec('pip')):
        raise ConfigurationError('a bundle is made by uv and pip; install the extra [bundle]')
    if target.has_ros and platform.machine() != target.arch:
        raise ConfigurationError('ROS can be bundled only on x86-64; pass --beside-ros')
    with replacing(output) as file, tempfile.TemporaryDirectory(prefix='muster_bundle_') as name:
        scratch, content = Path(name), Path(name, 'content')
        say('Building the wheel of muster')
        own = _wheel_of(_own_source(scratch / 'source'), scratch)
        wanted = [f'{own}[{",".join((*extras, *["ros"] * target.has_ros))}]', 'pip']
        wanted += (str(_wheel_of(x, scratch)) if _is_path(x) else x for x in packages)
        wanted += [] if target.has_ros else ['numpy<2']  # Humble and Jazzy are built for NumPy 1.
        say(f'Fetching the packages for {target.arch} and Python {target.python}')
        _fetch(_resolve(wanted, target, scratch), target, content / 'wheels')
        if target.has_ros:
            say('Building muster_msgs, which takes a few minutes the first time')
            _build_messages(content, target.python, scratch / 'environment')
        bundle = describe(content, target, own.name.split('-')[1])
        zipapp.create_archive(content, cast('BinaryIO', file), '/usr/bin/env python3')
    return bundle


def describe(content: Path, target: Target, version: str) -> str:
    """Add the pins, the manifest and the installer to a folder with `wheels`; return its name."""
    pins = ''.join(
        '{}=={} --hash=sha256:{}\n'.format(
            *wheel.name.split('-')[:2], hashlib.sha256(wheel.read_bytes()).hexdigest()
        )
        for wheel in sorted(content.glob('wheels/*.whl'))
    )
    name = f'muster-{version}-{hashlib.sha256(pins.encode()).hexdigest()[:10]}'
    (content / 'requirements.txt').write_text(pins)
    (content / installer.MANIFEST).write_text(json.dumps({'name': name, **asdict(target)}))
    shutil.copyfile(installer.__file__, content / '__main__.py')
    return name


def _is_path(package: str) -> bool:
    return package.startswith(('.', '/')) or package.endswith('.whl')


def _own_source(copy: Path) -> str:
    """A checkout is copied, because setuptools would mix an earlier build into the wheel."""
    share = share_folder()
    if (share / 'setup.py').is_file():
        ignored = shutil.ignore_patterns('__pycache__', '*.egg-info')
        for folder in SOURCE_FOLDERS.split():
            shutil.copytree(share / folder, copy / folder, ignore=ignored)
        for file in filter(Path.is_file, share.iterdir()):
            if file.suffix != '.pyz' and not file.name.startswith('.'):
                shutil.copy(file, copy)
        return str(copy)
    for installed in metadata.distributions(name='muster-ros'):
        origin = json.loads(installed.read_text('direct_url.json') or '{}')
        if vcs := origin.get('vcs_info'):
            return f'{vcs["vcs"]}+{origin["url"]}@{vcs["commit_id"]}'
        if origin:
            return str(origin['url'])
    raise ConfigurationError('the source of this muster is unknown; make the bundle in a clone')


def _wheel_of(source: str, scratch: Path) -> Path:
    folder = Path(tempfile.mkdtemp(dir=scratch))
    _run(f'{source} cannot be built', *PIP, 'wheel', '--no-deps', '-w', folder, source)
    return next(folder.glob('*.whl'))


def _resolve(wanted: Sequence[str], target: Target, scratch: Path) -> Path:
    """uv keeps the versions and hashes of an earlier output where it can, so it gets the lock."""
    given, pins = scratch / 'wanted.in', scratch / 'pins.txt'
    given.write_text('\n'.join(wanted), encoding='utf-8')
    shutil.copyfile(share_folder() / 'requirements/lock.txt', pins)
    _run(
        'the packages cannot be resolved',
        *(*UV, 'pip', 'compile', given, '-o', pins, '--generate-hashes', '--only-binary', ':all:'),
        *('--python-version', target.python),
        *('--no-binary', 'empy'),  # ROS needs it. It is pure Python, but has no wheel.
        *('--python-platform', f'{target.arch}-manylinux_2_{GLIBC}'),
    )
    return pins


def _fetch(pins: Path, target: Target, wheels: Path) -> None:
    systems = (*(f'manylinux_2_{n}' for n in range(GLIBC, 4, -1)), 'manylinux2014', 'linux')
    _run(
        'the wheels cannot be fetched',
        *(*PIP, 'download', '--no-deps', '--prefer-binary', '-r', pins, '-d', wheels),
        *('--python-version', target.python),
        *(f'--platform={system}_{target.arch}' for system in systems),
    )
    for source in wheels.glob('*.tar.gz'):
        shutil.move(_wheel_of(str(source), pins.parent), wheels)
        source.unlink()


def _build_messages(content: Path, python: str, environment: Path) -> None:
    """They are built against the bundle's own wheels, so that the robot needs no compiler."""
    is_own = platform.python_version().startswith(f'{python}.')
    program, wheels = environment / 'bin/python', content.glob('wheels/*.whl')
    _run(
        f'the messages must be built with Python {python}, which has to be installed here',
        *(*UV, 'venv', '--python', sys.executable if is_own else python, environment),
    )
    _run(
        'the wheels cannot be installed',
        *(*UV, 'pip', 'install', '--no-cache', '--no-deps', '--python', program),
        *wheels,
    )
    before = set(environment.rglob('*'))
    _run('muster_msgs cannot be built', program, '-c', BUILDS_MESSAGES)
    for file in filter(Path.is_file, set(environment.rglob('*')) - before):
        inside = file.relative_to(environment)
        if any(x in str(inside) for x in ('muster_msgs', 'tf2_msgs')) and inside.parts[0] != 'var':
            (content / 'messages' / inside).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(file, content / 'messages' / inside)


def _run(failure: str, *command: str | Path) -> None:
    hidden = (*installer.SEARCH_PATHS.split(), 'MUSTER_SEPARATE_SIM')
    environment = {name: value for name, value in os.environ.items() if name not in hidden}
    environment.setdefault('SOURCE_DATE_EPOCH', '315532800')  # The same source gets one hash.
    done = subprocess.run(
        command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT
    )
    if done.returncode:
        said = done.stdout.decode(errors='replace')[-2000:]
        raise ConfigurationError(f'{failure}:\n{said}\nCorrect that, and make the bundle again')
