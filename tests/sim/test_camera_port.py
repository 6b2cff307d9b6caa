# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What head cameras publish, and for whom."""

from __future__ import annotations

import threading

import pytest
import rclpy
from muster_msgs.msg import SensedObjects
from rclpy.executors import SingleThreadedExecutor
from rclpy.qos import qos_profile_sensor_data
from tests.waiting import wait_until

from muster.runtime.faults.failures import Failure
from muster.runtime.files.world_file import Parcel, Place, World
from muster_sim.ros.camera_port import CameraPort
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World as SimulatedWorld

pytestmark = [pytest.mark.ros, pytest.mark.physics]

PATIENCE_S = 240.0
STUDIO = World(
    name='studio',
    bounds=(-8, -8, 8, 8),
    places={'shelf': Place(x=2.5, y=0.5)},
    parcels=(Parcel(name='crate', place='shelf', size=(0.4, 0.4, 0.4)),),
)


def test_whoever_listens_is_told_what_is_seen_until_the_camera_is_black(domain: None) -> None:
    setup = Setup(STUDIO, (RobotStart('a', (0.0, 0.0, 0.0), tier='kinematic'),))
    world = SimulatedWorld(setup)
    rclpy.init()
    node = rclpy.create_node('simulator')
    executor = SingleThreadedExecutor()
    executor.add_node(node)
    port = CameraPort(node, setup)
    thread = threading.Thread(target=port.run)
    thread.start()
    told: list[SensedObjects] = []
    node.create_subscription(SensedObjects, '/a/sightings', told.append, qos_profile_sensor_data)

    def step():
        world.step()
        port.frame(world.snapshot())
        executor.spin_once(timeout_sec=0.05)

    try:
        wait_until(lambda: told, 'a report of what is seen', PATIENCE_S, step=step)
        (crate,) = told[0].objects
        assert crate.name == 'parcel'
        assert (crate.x, crate.y) == pytest.approx((2.5, 0.5), abs=0.4)
        world.submit(1, Failure('a', 'camera_blackout'))
        world.step()
        black_s = world.time_s
        for _ in range(100):
            world.step()
            port.frame(world.snapshot())
            executor.spin_once(timeout_sec=0.01)
        assert all(one.stamp.sec + 1e-9 * one.stamp.nanosec <= black_s for one in told)
    finally:
        port.close()
        thread.join()
        executor.shutdown()
        node.destroy_node()
        rclpy.shutdown()
        world.close()
