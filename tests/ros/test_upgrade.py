# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real processes of the release before and of this one work in one team."""

from __future__ import annotations

import shutil
import subprocess
import sys
from pathlib import Path

import numpy as np
import pytest
from muster_msgs.msg import Stop, Task, TaskRequest, TaskSpec, Tensor
from muster_msgs.srv import Infer
from tiny_models import write_ladder
from wire import Body, RobotProcesses, Wire

from muster.ros.base import qos

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.slow]
RELEASE = '866afaf9'
ROOT = Path(__file__).parents[2]
ALL = ('r1', 'r2', 'r3')
NO_NUMBA = "import sys; sys.modules['numba'] = None"
"""Kernels run uncompiled: the exported source has no cache of them."""


@pytest.fixture
def old(tmp_path: Path) -> str:
    """A prelude that makes a robot one of the release before."""
    folder = tmp_path / RELEASE
    if shutil.which('git') is None:
        pytest.skip('git is not installed')
    export = ['git', '-C', str(ROOT), 'archive', RELEASE, 'src', 'sim', 'config', 'package.xml']
    archive = subprocess.run(export, capture_output=True, check=False)
    if archive.returncode:
        pytest.skip(f'commit {RELEASE} is not in this clone: fetch the whole history')
    folder.mkdir()
    subprocess.run(['tar', '-x', '-C', str(folder)], input=archive.stdout, check=True)
    # Hides the installed entry points, which name modules of this release.
    info = folder / 'src' / 'muster_ros-0.1.0.dist-info'
    info.mkdir()
    (info / 'METADATA').write_text('Name: muster-ros\nVersion: 0.1.0\n')
    skills = '[muster.skills]\ngo_to = muster_sim.skills.go_to:GoTo\n'
    (info / 'entry_points.txt').write_text(skills)
    paths = [str(folder / 'src'), str(folder / 'sim')]
    return (
        f'{NO_NUMBA}; sys.path[:0] = {paths!r}; import muster\n'
        f'assert muster.__file__.startswith({paths[0]!r}), muster.__file__'
    )


def done(wire: Wire) -> set[str]:
    tasks = wire.tasks.tasks if wire.tasks else ()
    return {task.request_id for task in tasks if task.state == Task.DONE}


def await_robot(robots: RobotProcesses, wire: Wire, robot: str) -> None:
    """Wait until the robot's present process holds a lease."""

    def is_back() -> bool:
        status = wire.status.get(robot)
        is_new = status is not None and status.process_id == robots.pid(robot)
        return is_new and status.lease_remaining_s > 0

    wire.until(is_back, f'{robot} at work')


def work(wire: Wire, request_id: str) -> None:
    spec = TaskSpec(kind='go_to', stops=[Stop(place='west')], robots_needed=1, exclusive=True)
    wire.until(lambda: wire.requests.get_subscription_count() >= 3, 'all robots hear requests')
    request = TaskRequest(request_id=request_id, operation=TaskRequest.SUBMIT, spec=spec)
    repeat = wire.node.create_timer(0.5, lambda: wire.requests.publish(request))
    wire.until(lambda: request_id in done(wire), f'{request_id} done')
    repeat.cancel()


def test_a_team_is_upgraded_one_robot_at_a_time_and_then_survives_a_wiped_disk(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body], old: str
) -> None:
    with robots.team_file.open('a') as file:
        file.write('coordination: {timing: wifi}\n')
    for robot in ALL:
        robots.start(robot, prelude=old)
    for robot in ALL:
        await_robot(robots, wire, robot)
    work(wire, 'before')

    # The leader goes last but one, so that robots of each release follow a leader of the other.
    leader = wire.status['r1'].leader
    first, last = (robot for robot in ALL if robot != leader)
    for robot in (first, leader, last):
        assert 'features_enabled' not in wire.kinds()
        assert robots.stop(robot) == 0
        robots.start(robot, prelude=NO_NUMBA)
        await_robot(robots, wire, robot)
        work(wire, f'after {robot}')
    wire.until(lambda: 'features_enabled' in wire.kinds(), 'the new features')
    assert 'envelope_dropped' not in wire.kinds()
    assert 'ledger_unreadable' not in wire.warnings()

    robots.kill(first)
    shutil.rmtree(robots.data / first)
    robots.start(first, prelude=NO_NUMBA)
    await_robot(robots, wire, first)
    wire.until(lambda: sum(one.code == 'log_replaced' for one in wire.alerts) >= 2, 'the alerts')
    assert [one.is_active for one in wire.alerts if one.code == 'log_replaced'] == [True, False]
    work(wire, 'wiped')
    assert done(wire) == {'before', 'wiped', *(f'after {robot}' for robot in ALL)}


def test_robots_of_both_releases_forward_inference_to_each_other(
    wire: Wire, old: str, start, tmp_path: Path
) -> None:
    """Each has a ladder that the other lacks."""
    for robot, other, prelude, factor in (('r1', 'r2', old, 2.0), ('r2', 'r1', '', 3.0)):
        layer = {'weight_0': np.float32([[factor]]), 'bias_0': np.float32([0.0])}
        np.savez(tmp_path / f'{robot}.npz', **layer)
        ladder = write_ladder(
            tmp_path, robot, {'name': 'a', 'model': f'{robot}.npz', 'in_process': True}
        )
        program = f'{prelude}\nfrom muster.ros.inference_process import main\nmain()'
        options = '--robot', robot, '--ladder', ladder, '--share-with', other
        start(Path(sys.executable).name, '-c', program, *options)

    def ask(robot: str, ladder: str, *values: float) -> Infer.Response:
        request = Infer.Request(ladder=ladder, inputs=[Tensor(values=values)], within_s=5.0)
        return wire.call(clients[robot], request)

    clients = {
        robot: wire.node.create_client(Infer, f'/{robot}/infer', qos_profile=qos.REQUESTS)
        for robot in ('r1', 'r2')
    }
    wire.until(lambda: all(one.service_is_ready() for one in clients.values()), 'both nodes')
    wire.until(lambda: ask('r1', 'r2', 1.0).outputs and ask('r2', 'r1', 1.0).outputs, 'discovery')
    assert list(ask('r2', 'r1', 5.0).outputs[0].values) == [10.0]
    assert list(ask('r1', 'r2', 5.0).outputs[0].values) == [15.0]
    assert ask('r2', 'r1', 1.0, 2.0).reason.startswith('inputs: ')
