# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""After a lift ride a robot loads the level's map, and stands until it is localised on it."""

from pathlib import Path

import numpy as np
import pytest
import rclpy
import yaml
from geometry_msgs.msg import PoseWithCovarianceStamped
from nav_msgs.msg import Odometry
from nav_msgs.srv import LoadMap
from PIL import Image
from rclpy.executors import SingleThreadedExecutor
from rclpy.lifecycle import LifecycleNode
from rclpy.logging import get_logger
from rclpy.signals import SignalHandlerOptions
from tests.execution.test_level_change import CELLS, WORLD
from tests.waiting import wait_until

from muster.core.types import Pose2D
from muster.execution import level_change
from muster.ros.base.fuse import Fuse
from muster.ros.skills.body import Body
from muster.ros.skills.map_client import MapClient

pytestmark = pytest.mark.ros


class Ride:
    """A robot that stands in the cabin, 0.2 m from its middle, and a node for its localiser."""

    def __init__(self, folder):
        node = LifecycleNode('skills', namespace='/r1')
        self.fuse = Fuse(get_logger('ride'), folder / 'crash.txt')
        self.body = Body(node, self.fuse, 'L1', tuple(WORLD.levels))
        self.change = level_change.LevelChange(self.body, MapClient(node))
        self.peer = rclpy.create_node('amcl', namespace='/r1')
        self.odometry = Odometry()
        self.odometry.pose.pose.position.x = 0.2
        publisher = self.peer.create_publisher(Odometry, 'odom', 1)
        self.peer.create_timer(0.02, lambda: publisher.publish(self.odometry))
        self.nodes, self.executor = (node, self.peer), SingleThreadedExecutor()
        for one in self.nodes:
            self.executor.add_node(one)
        self.until(lambda: self.body.is_localised)

    def serve_maps(self, result):
        heard = []

        def load(request, response):
            heard.append(Path(request.map_url))
            response.result = result
            return response

        self.peer.create_service(LoadMap, 'map_server/load_map', load)
        self.peer.create_subscription(PoseWithCovarianceStamped, 'initialpose', heard.append, 1)
        self.until(lambda: self.body.locator.has_localiser)
        return heard

    def until(self, condition):
        def step():
            self.executor.spin_once(timeout_sec=0.02)
            self.change.step()

        wait_until(condition, within_s=30, step=step)


@pytest.fixture
def ride(domain, tmp_path):
    rclpy.init(signal_handler_options=SignalHandlerOptions.NO)
    made = Ride(tmp_path)
    yield made
    assert not made.fuse.cause
    made.change.server.close()
    made.executor.shutdown()
    for node in made.nodes:
        node.destroy_node()
    rclpy.shutdown()


def test_the_map_is_loaded_before_the_localiser_is_given_the_cabin(ride):
    heard = ride.serve_maps(LoadMap.Response.RESULT_SUCCESS)
    ride.change.begin('L2', WORLD)
    ride.until(lambda: len(heard) > 2)  # The pose is repeated while the localiser ignores it.
    assert ride.body.view(0.0).is_localising
    saved = yaml.safe_load(heard[0].read_text())
    assert (saved['resolution'], saved['origin']) == (0.1, [-2, -2, 0])
    with Image.open(heard[0].with_name(saved['image'])) as image:
        assert np.array_equal(np.asarray(image)[::-1], CELLS)
    ride.odometry.pose = heard[1].pose
    ride.until(lambda: not ride.body.is_localising)
    assert ride.body.pose == Pose2D(5.2, 0.0, 0.0, 'L2')
    assert not ride.body.flaw(10.0, 0.0)


def test_a_map_that_does_not_load_makes_the_robot_unfit(ride, monkeypatch):
    heard = ride.serve_maps(LoadMap.Response.RESULT_INVALID_MAP_DATA)
    ride.change.begin('L2', WORLD)
    ride.until(lambda: len(heard) > 1)
    monkeypatch.setattr(level_change, 'PATIENCE_S', 0.0)
    ride.until(lambda: not ride.body.is_localising)
    assert all(isinstance(one, Path) for one in heard)
    assert 'map server' in ride.body.flaw(10.0, 0.0)
    assert ride.body.view(0.0).fault


def test_plain_odometry_goes_on_from_the_cabin(ride):
    ride.change.begin('L2', WORLD)
    ride.until(lambda: not ride.body.is_localising)
    assert ride.body.pose == Pose2D(5.2, 0.0, 0.0, 'L2')
