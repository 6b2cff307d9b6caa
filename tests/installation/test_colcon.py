# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""colcon builds the workspace on Jazzy with the oldest libraries allowed, and a robot works."""

import os
import shutil
import socket
import subprocess
import sys
import urllib.request
from contextlib import ExitStack
from pathlib import Path

import pytest
from docs.test_own_robot import folder  # noqa: F401
from tests.waiting import wait_until

ROOT = Path(__file__).parents[2]
pytestmark = [
    pytest.mark.soak,
    pytest.mark.ros,
    pytest.mark.timeout(2400),
    pytest.mark.skipif(sys.version_info >= (3, 13), reason='the lower bounds have no wheels'),
]
BUILD = """
"$PYTHON" -m venv --without-pip venv
source venv/bin/activate
"$PYTHON" -m uv pip install -q -p venv --no-deps --require-hashes -r repo/requirements/jazzy.txt
PYTHONPATH=repo/tools python -c "$REPAIR"
export CMAKE_PREFIX_PATH=$VIRTUAL_ENV
export MAKEFLAGS=-j1  # Other tests have deadlines.
cd repo/ros2_ws
python -m colcon build --cmake-args -DBUILD_TESTING=OFF -DCMAKE_UNITY_BUILD=ON \
    -DCMAKE_UNITY_BUILD_BATCH_SIZE=0
"""
REPAIR = """
from bootstrap import installed
raise SystemExit(installed.bring_up(installed.Installation(installed.Path('repo').resolve()),
                                    installed.PARTS['interfaces'][:1]))
"""
IMPORT_ALL = """
import importlib, pkgutil, muster
ABSENT = {  # The wheels have no `launch`, and the other two come with extras.
    'launch': 'muster.ros.base.launching',
    'asyncua': 'muster.extensions.equipment.opc_ua',
    'zmq': 'muster.models.serving.remote.gr00t',
}
for module in pkgutil.walk_packages(muster.__path__, 'muster.'):
    try:
        importlib.import_module(module.name)
    except ModuleNotFoundError as error:
        if error.name not in ABSENT or not module.name.startswith(ABSENT[error.name]):
            raise
"""
WITHOUT_EVENTS_EXECUTOR = """
import sys
sys.modules['rclpy.experimental'] = None
print('no EventsExecutor', file=sys.stderr)
"""


def variables(place):
    """Those of a shell that has nothing of the tests' own environment."""
    own = ('PYTHON', 'LD_LIBRARY', '_ROS_WHEELS', 'VIRTUAL_ENV', 'MAKE', 'COLCON', 'CMAKE')
    kept = {name: value for name, value in os.environ.items() if not name.startswith(own)}
    path = [one for one in kept['PATH'].split(':') if one != str(Path(sys.executable).parent)]
    if 'PIP_CERT' in kept:
        kept.setdefault('SSL_CERT_FILE', kept['PIP_CERT'])
    return {**kept, 'PATH': ':'.join(path), 'AMENT_PREFIX_PATH': str(place / 'venv')}


@pytest.fixture(scope='module')
def workspace(tmp_path_factory):
    place = tmp_path_factory.mktemp('jazzy')
    listing = ['git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard']
    for name in subprocess.check_output(listing, cwd=ROOT, text=True).split('\0'):
        if (ROOT / name).is_file():
            (place / 'repo' / name).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(ROOT / name, place / 'repo' / name)
    built = subprocess.run(
        ['bash', '-ec', BUILD],
        cwd=place,
        env={**variables(place), 'PYTHON': sys.executable, 'REPAIR': REPAIR},
        capture_output=True,
        text=True,
    )
    assert built.returncode == 0, built.stdout[-3000:] + built.stderr[-3000:]
    return place


def test_a_robot_does_a_task_with_and_without_the_events_executor(workspace, folder, domain):  # noqa: F811
    """One test, so that no second worker builds a second workspace."""
    setup = f'source {workspace}/repo/ros2_ws/install/setup.bash'
    python = f'{workspace}/venv/bin/python'
    robot = (
        f'{workspace}/repo/ros2_ws/install/muster/lib/muster/muster_robot '
        '--team my_team.yaml --robot g1_1 --data data'
    )
    (folder / 'import_all.py').write_text(IMPORT_ALL)
    environment = {**variables(workspace), 'XDG_RUNTIME_DIR': str(folder), 'HOME': str(folder)}
    with ExitStack() as ends:

        def start(command, **options):
            line = ['bash', '-c', f'{setup}; exec {command}']
            process = subprocess.Popen(line, cwd=folder, env=environment, **options)
            ends.enter_context(process)
            ends.callback(process.kill)
            return process

        def work(process, place):
            wait_until(
                lambda: process.poll() is not None or not start('muster status').wait(),
                within_s=120,
            )
            assert process.poll() is None
            assert start(f'muster submit go_to {place} --wait').wait(120) == 0

        assert start(f'{python} import_all.py').wait() == 0
        assert start('muster sim world roadmap lab.yaml -o lab.yaml').wait() == 0
        start(f'{python} body.py --ros-args -r __ns:=/g1_1')
        first = start(robot)
        work(first, 'bench_north')

        with socket.create_server(('127.0.0.1', 0)) as probe:
            port = probe.getsockname()[1]
        dashboard = start(f'muster dashboard --port {port} --team my_team.yaml')
        assert b'<html' in page(port, dashboard)
        dashboard.kill()
        first.terminate()
        assert first.wait(30) == 0

        (folder / 'sitecustomize.py').write_text(WITHOUT_EVENTS_EXECUTOR)
        environment['PYTHONPATH'] = str(folder)
        with (folder / 'robot.log').open('w') as log:
            second = start(robot, stderr=log)
        work(second, 'door')
        second.terminate()
        assert second.wait(30) == 0
        assert 'no EventsExecutor' in (folder / 'robot.log').read_text()


def page(port, server):
    direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))

    def read():
        assert server.poll() is None
        with direct.open(f'http://127.0.0.1:{port}/', timeout=10) as answer:
            return answer.read()

    return wait_until(read, 'the page', ignoring=[OSError])
