# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The frames and descriptions for RViz put each link where the physics has it."""

import xml.etree.ElementTree as Xml
from contextlib import closing
from itertools import groupby
from pathlib import Path
from unittest.mock import Mock

import numpy as np
import pybullet
import pytest
from rclpy.serialization import serialize_message
from scipy.spatial.transform import Rotation

from muster_sim.ros.viewer_port import ViewerPort
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

from .stage import open_floor

pytestmark = pytest.mark.physics


@pytest.mark.parametrize('model', ['unitree_g1', 'booster_t1'])
def test_every_link_of_the_description_has_its_true_pose(model):
    setup, node = Setup(open_floor(), (RobotStart('r', (1.0, 2.0, 0.7), model=model),)), Mock()
    with closing(World(setup)) as world:
        for _ in range(40):
            world.command(0, 0.4, 0.0, 0.3)
            world.step()
        port = ViewerPort(node, setup, world.robots.joint_names)
        by_child = {one.child_frame_id: one for one in port.transforms(0, world.snapshot())}
        true = {
            name: pybullet.getLinkState(world.robots.bodies[0], link, 0, 1, world.engine.client)[4]
            for link, name in world.robots.skeleton(0).link_names.items()
            if link >= 0
        }

    def in_map(frame, point):
        if frame == 'map':
            return point
        serialize_message(one := by_child[frame])
        shift, turn = one.transform.translation, one.transform.rotation
        turned = Rotation.from_quat([turn.x, turn.y, turn.z, turn.w]).apply(point)
        return in_map(one.header.frame_id, turned + np.array([shift.x, shift.y, shift.z]))

    for name, at in true.items():
        assert in_map(f'r/{name}', np.zeros(3)) == pytest.approx(at, abs=1e-3)
    assert node.create_publisher.call_args_list[0].args[1] == '/r/robot_description'
    described = Xml.fromstring(node.create_publisher().publish.call_args.args[0].data)
    assert {f'r/{link.get("name")}' for link in described.findall('link')} <= by_child.keys()
    for parent in (described, *described.findall('link')):  # As Rerun's reader demands.
        runs = [tag for tag, _ in groupby(one.tag for one in parent)]
        assert len(runs) == len(set(runs))
    meshes = [mesh.get('filename') for mesh in described.iter('mesh')]
    assert meshes and all(Path(one.removeprefix('file://')).is_file() for one in meshes)
