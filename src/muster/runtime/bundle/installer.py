# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Install this bundle of muster without a network, or go back to the previous version."""

# This file is a bundle's `__main__`. It must start on Python 3.8, to say which one it needs.

from __future__ import annotations

import argparse
import contextlib
import fcntl
import json
import os
import platform
import shlex
import shutil
import subprocess
import sys
import venv
import zipfile
import zlib
from pathlib import Path
from typing import Any

MANIFEST, COMPLETE, OWN_NAME = 'bundle.json', 'complete', 'installer.py'
SEARCH_PATHS = 'PYTHONPATH PYTHONHOME LD_LIBRARY_PATH AMENT_PREFIX_PATH CMAKE_PREFIX_PATH'
ROS_FOR_PYTHON = {'3.10': 'humble', '3.12': 'jazzy'}
LOADS_MESSAGES = (
    'from muster_msgs.msg import Alert; from rclpy.serialization import serialize_message; '
    'serialize_message(Alert())'
)


class InstallationError(Exception):
    """Its text has the cause and the remedy."""


def install(bundle: zipfile.ZipFile, prefix: Path, ros: str, prepares: bool) -> None:
    """Make the bundle's version the current one, but only once it is complete and starts."""
    manifest = json.loads(bundle.read(MANIFEST))
    _check_platform(manifest)
    setup = None if manifest['has_ros'] else _ros_setup(ros, manifest['python'])
    name = manifest['name'] + (f'-{setup.parent.name}' if setup else '')
    folder = prefix / 'versions' / name
    if not (folder / COMPLETE).exists():
        shutil.rmtree(folder, ignore_errors=True)
        try:
            _build(bundle, folder, manifest['has_ros'], setup, prepares)
        except BaseException:
            shutil.rmtree(folder, ignore_errors=True)
            raise
        os.sync()
        (folder / COMPLETE).touch()
    (prefix / f'{OWN_NAME}.new').write_bytes(bundle.read('__main__.py'))
    (prefix / f'{OWN_NAME}.new').replace(prefix / OWN_NAME)
    _switch(prefix, folder)
    kept = {folder, (prefix / 'previous').resolve()}
    for old in {one.parent for one in folder.parent.glob(f'*/{MANIFEST}')} - kept:
        if not _is_running(old):
            (old / COMPLETE).unlink(missing_ok=True)
            shutil.rmtree(old)


def roll_back(prefix: Path) -> None:
    """Exchange the current version and the previous one."""
    previous = (prefix / 'previous').resolve()
    if not (previous / COMPLETE).exists():
        raise InstallationError(f'{prefix} has no previous version; install the bundle of one')
    _switch(prefix, previous)


def _check_platform(manifest: dict[str, Any]) -> None:
    machine, python = platform.machine(), '.'.join(platform.python_version_tuple()[:2])
    if (machine, python) != (manifest['arch'], manifest['python']):
        remedy = f'make one with `muster bundle --arch {machine} --python {python}`'
        if int(platform.python_version_tuple()[1]) < 10:
            remedy = 'use a container, since muster needs Python 3.10 or later'
        raise InstallationError(
            f'the bundle is for {manifest["arch"]} with Python {manifest["python"]}, but this is '
            f'{machine} with Python {python}; {remedy}'
        )


def _ros_setup(named: str, python: str) -> Path | None:
    if named == 'none':
        return None
    distribution = os.environ.get('ROS_DISTRO') or ROS_FOR_PYTHON.get(python, 'jazzy')
    setup = Path(named or f'/opt/ros/{distribution}/setup.bash').absolute()
    if not setup.is_file():
        raise InstallationError(
            f'the bundle has no ROS, and {setup} does not exist; name the setup.bash of this '
            "computer's ROS with --ros, or give `--ros none` for only what needs no ROS"
        )
    return setup


def _build(
    bundle: zipfile.ZipFile, folder: Path, has_ros: bool, ros: Path | None, prepares: bool
) -> None:
    """A virtual environment cannot be moved, so it is built where it stays."""
    _say(f'Unpacking into {folder}')
    bundle.extract(MANIFEST, folder)
    bundle.extractall(unpacked := folder / 'unpacked')
    venv.create(folder, system_site_packages=ros is not None, symlinks=True)
    (folder / 'setup.bash').write_text(_setup_script(folder, has_ros, ros), encoding='utf-8')
    (pip,) = unpacked.glob('wheels/pip-*.whl')
    _run(
        folder,
        'Installing the packages',
        *('python', pip / 'pip', '--isolated', 'install', '--no-index', '--no-deps'),
        *('--ignore-installed', '--find-links', pip.parent, '--require-hashes'),
        *('--compile' if prepares else '--no-compile', '-r', unpacked / 'requirements.txt'),
    )
    (folder / 'lib/muster').symlink_to('../bin')  # `ros2 run` looks there.
    if has_ros:
        shutil.copytree(unpacked / 'messages', folder, dirs_exist_ok=True)
    elif ros is not None:
        _run(
            folder,
            'Configuring muster_msgs, which needs cmake and a C++ compiler',
            *('cmake', '-S', folder / 'share/muster/ros2_ws/src/muster_msgs', '-B', unpacked),
            *(f'-DCMAKE_INSTALL_PREFIX={folder}', '-DBUILD_TESTING=OFF'),
            *('-DCMAKE_UNITY_BUILD=ON', '-DCMAKE_UNITY_BUILD_BATCH_SIZE=0'),  # It is much faster.
        )
        _run(folder, 'Building muster_msgs', 'make', '-C', unpacked, '-j2', 'install')
    (unpacked / 'requirements.txt').replace(folder / 'requirements.txt')
    shutil.rmtree(unpacked)
    if has_ros or ros is not None:
        _run(folder, 'Loading ROS', 'python', '-c', LOADS_MESSAGES)
    _run(folder, 'Starting muster', 'muster', '--version')
    if prepares:
        _run(folder, 'Compiling the kernels, which takes some minutes', 'muster', 'prepare')


def _setup_script(folder: Path, has_ros: bool, ros: Path | None) -> str:
    """It names the version's own folder, so that a running robot is not changed by a switch."""
    here = shlex.quote(str(folder))
    lines = [f'source {here}/bin/activate']
    if has_ros:
        lines = ['unset PYTHONPATH', *lines, f'export AMENT_PREFIX_PATH={here}']
    elif ros is not None:
        hook = f'{here}/share/muster_msgs/local_setup.bash'
        lines = [f'source {shlex.quote(str(ros))}', *lines, f'[ ! -f {hook} ] || source {hook}']
    return '\n'.join(lines) + '\n'


def _run(folder: Path, doing: str, *command: str | Path) -> None:
    """Run a step in the new version's environment, whatever this shell has sourced."""
    _say(doing)
    script = f'unset {SEARCH_PATHS} RMW_IMPLEMENTATION NUMBA_CACHE_DIR; source "$0" && exec "$@"'
    done = subprocess.run(
        ['bash', '-c', script, folder / 'setup.bash', *command],
        stdout=subprocess.PIPE,
        stderr=subprocess.STDOUT,
        cwd=folder,
    )
    if done.returncode:
        said = done.stdout.decode(errors='replace')[-3000:]
        raise InstallationError(f'this step failed:\n{said}\nCorrect that, and install again')


def _switch(prefix: Path, folder: Path) -> None:
    before = (prefix / 'current').resolve()
    if before != folder and (before / COMPLETE).exists():
        _link(prefix / 'previous', before)
    _link(prefix / 'current', folder)
    os.sync()
    _say(f'{folder.name} is current. Source {prefix}/current/setup.bash, or restart the service.')


def _link(link: Path, folder: Path) -> None:
    new = link.with_suffix('.new')
    new.unlink(missing_ok=True)
    new.symlink_to(folder.relative_to(link.parent))
    new.replace(link)


def _is_running(folder: Path) -> bool:
    for file in Path('/proc').glob('[0-9]*'):
        with contextlib.suppress(OSError):
            if bytes(folder) + b'/' in (file / 'cmdline').read_bytes():
                return True
    return False


def _say(text: str) -> None:
    sys.stderr.write(text + '\n')


def main() -> int:
    """Return 2 if the installation is unchanged because of an error."""
    own = Path(__file__).absolute().parent
    is_bundle = own.is_file()
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument('action', choices=('install', 'rollback') if is_bundle else ('rollback',))
    parser.add_argument(
        '--prefix',
        type=lambda text: Path(text).expanduser(),
        default='/opt/muster' if is_bundle else own,
        help='%(default)s',
    )
    parser.add_argument('--ros', default='', help="the setup.bash of this computer's ROS, or none")
    parser.add_argument('--no-prepare', action='store_true', help='compile nothing ahead of time')
    given = parser.parse_args()
    prefix = given.prefix.resolve()
    os.umask(0o022)  # The service runs as another user.
    try:
        prefix.mkdir(parents=True, exist_ok=True)
        with (prefix / 'installer.lock').open('w') as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if given.action == 'rollback':
                roll_back(prefix)
            else:
                with zipfile.ZipFile(own) as bundle:
                    install(bundle, prefix, given.ros, not given.no_prepare)
    except (zipfile.BadZipFile, zlib.error, EOFError) as error:
        _say(f'Error: {own} is damaged ({error}); copy it again')
    except OSError as error:
        _say(f'Error: {error}; free some space, use sudo, or give another --prefix')
    except InstallationError as error:
        _say(f'Error: {error}')
    else:
        return 0
    return 2


if __name__ == '__main__':
    sys.exit(main())
