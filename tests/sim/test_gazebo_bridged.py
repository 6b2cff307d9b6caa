# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The two ends of `ros_gz_bridge` in a real Gazebo: the exported scene, and the gait beside it."""

import json
import os
import subprocess
from contextlib import closing

import numpy as np
import pytest
from tests.waiting import wait_until

from muster.runtime.files.team_file import RobotEntry
from muster.runtime.files.world_file import World
from muster.runtime.processes.gazebo import ADVICE, find_python, transport_environment
from muster_sim.bodies.robot_model import TICK_S, model_of
from muster_sim.bodies.skeleton import BASE
from muster_sim.gazebo.articulated import DROP_M
from muster_sim.gazebo.sdf import STEP_S, world_sdf
from muster_sim.gazebo.walker import Walker
from muster_sim.physics.engine import ORIGIN
from muster_sim.physics.gazebo.engine import Gazebo
from muster_sim.physics.gazebo.link import FOREIGN
from muster_sim.scene.scenery import build_scenery
from muster_sim.walking.policy_file import PolicyFile

from .stage import open_floor

pytestmark = [pytest.mark.soak, pytest.mark.real_time]


@pytest.fixture(autouse=True)
def environment():
    if (python := find_python(os.environ)) is None:
        pytest.skip(f'Gazebo is not installed; {ADVICE}')
    own = {name: value for name, value in os.environ.items() if name not in FOREIGN}
    path = f'{python.parent}{os.pathsep}{os.environ["PATH"]}'
    return {**own, **transport_environment({}, allows_network=False), 'PATH': path}


def test_a_body_that_glides_into_something_low_does_not_tip_over(environment, tmp_path):
    bench = {'name': 'bench', 'center': (0, 1.2), 'size': (1, 0.5, 0.5)}
    hall = World(name='hall', bounds=(-2, -2, 2, 2), places={'a': {'x': 0, 'y': 0}}, boxes=[bench])
    scene = tmp_path / 'hall.sdf'
    scene.write_text(world_sdf(hall, [RobotEntry(name='r', start=ORIGIN)], None, {}))

    def topic(name, *options):
        command = ['gz', 'topic', '-t', f'/model/r/{name}', *options]
        return subprocess.check_output(command, env=environment, text=True, timeout=60)

    def report():
        topic('cmd_vel', '-m', 'gz.msgs.Twist', '-p', 'linear: {y: 0.4}')
        said = json.loads(topic('odometry', '-e', '-n', '1', '--json-output').splitlines()[0])
        return int(said['header']['stamp'].get('sec', 0)), said['pose']['position'].get('y', 0.0)

    with subprocess.Popen(['gz', 'sim', '-s', '-r', str(scene)], env=environment) as gazebo:
        try:
            wait_until(lambda: report()[1] > 0.65, 'the body at the bench', 90)
            arrived_s, _ = report()
            wait_until(lambda: report()[0] > arrived_s + 3, 'three seconds at the bench', 60)
            assert report()[1] == pytest.approx(0.7, abs=0.05)
        finally:
            gazebo.kill()


@pytest.mark.parametrize('name', ['unitree_g1', 'booster_t1'])
def test_a_gait_walks_by_poses_alone_withstands_a_push_and_falls_after_a_hard_one(name):
    model = model_of(name)
    policy, walker, ticks = PolicyFile.of(model), Walker(model), iter(range(10_000))
    with closing(Gazebo(STEP_S)) as engine:
        with engine.building():
            build_scenery(engine, open_floor(10.0))
            height = model.start_height + DROP_M
            body, skeleton = engine.add_robot('r', model, policy, ORIGIN, height)
        limit = np.array(skeleton.effort_limit)

        def joints():
            angles, speeds = engine.joints(body, skeleton.joints)
            return np.subtract(angles, policy.posture), speeds

        def walk(seconds, impulse=0.0):
            engine.push(body, BASE, (0.0, impulse / STEP_S, 0.0), engine.pose(body)[0])
            for _ in range(round(seconds / TICK_S)):
                named = dict(zip(policy.joint_names, zip(*joints(), strict=True), strict=True))
                targets = walker.step(next(ticks) * TICK_S, *engine.pose(body), named, (0.4, 0, 0))
                for _ in range(round(TICK_S / STEP_S)):
                    torques = np.clip(policy.stiffness * (targets - joints()[0]), -limit, limit)
                    engine.drive(body, skeleton.joints, torques.tolist())
                    engine.step()

        walk(3.0)
        walk(2.0, impulse=12.0)
        assert engine.pose(body)[0][0] > 1.2 and not walker.is_fallen
        walk(2.0, impulse=200.0)
        assert walker.is_fallen
