# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The lidar and the depth camera in the head of a Unitree G1: where they are, and what they hit.

The mounts are those of `g1_29dof_rev_1_0.urdf`. Both sensors are fixed to the torso, so the gait
and the waist sway them. The physics process casts the rays, so a slow computer slows the
simulation, and does not make a sensor late.
Robots, people and vehicles are capsules, and a robot does not see itself.
"""

from __future__ import annotations

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace
from typing import Literal, NamedTuple

import numpy as np
import pybullet
from numpy.typing import NDArray
from scipy.spatial.transform import Rotation

from muster.runtime.files.world_file import World
from muster_sim.physics.bullet import Bullet
from muster_sim.scene.obstacles import BELOW_M
from muster_sim.scene.people import MIDDLE_M
from muster_sim.scene.props import UPRIGHT, Props
from muster_sim.scene.scenery import build_capsule, build_scenery
from muster_sim.simulation_setup import Setup
from muster_sim.snapshot import Snapshot

Array = NDArray[np.float64]
Points = NDArray[np.float32]


def transform(at: Sequence[float] | Array, turn: Rotation) -> Array:
    matrix = np.eye(4)
    matrix[:3, :3], matrix[:3, 3] = turn.as_matrix(), at
    return matrix


WAIST = ('waist_yaw_joint', 'waist_roll_joint', 'waist_pitch_joint')
LIDAR = transform((-0.004, 0.0, 0.472), Rotation.from_euler('xyz', (math.pi, 0.051, 0.0)))
"""On the pelvis with a straight waist, as are the next three. It hangs upside down."""
IMU = LIDAR @ transform((0.011, 0.02329, -0.04412), Rotation.identity())
"""The lidar's own, which FAST-LIO calls `body`."""
CAMERA = transform((0.054, 0.018, 0.474), Rotation.from_euler('y', 0.831))
OPTICAL = transform((0.0, 0.0, 0.0), Rotation.from_euler('xyz', (-math.pi / 2, 0, -math.pi / 2)))
LIDAR_RAYS, LIDAR_ELEVATIONS_DEG, LIDAR_RANGE_M = 20_000 // 3, (-7.0, 52.0), (0.1, 40.0)
"""FAST-LIO keeps every third point of a Mid-360."""
DEPTH_PIXELS, DEPTH_VIEW_DEG, DEPTH_RANGE_M = (80, 45), (87.0, 58.0), (0.28, 6.0)
"""480 by 270 pixels, after the driver's decimation by 6."""
LIDAR_NOISE_M, DEPTH_NOISE = 0.02, 0.004
"""Standard deviations. That of the depth is in metres at 1 m, and grows with its square."""
LIDAR_TICKS, DEPTH_TICKS = 5, 8
"""Between two clouds."""
FLOOR_M = 0.05
"""[m] above the floor at which Bullet is left out, which halves its time."""
ROBOT_M = 0.66
"""[m] Half of a robot's height."""


def with_torso(state: Snapshot, robot: int, joints: Sequence[str]) -> Snapshot:
    """The same state, in which the robot's orientation is that of its torso."""
    waist = Rotation.from_euler('ZXY', state.angles[robot, [joints.index(x) for x in WAIST]])
    orientation = state.orientation.copy()
    orientation[robot] = (Rotation.from_quat(orientation[robot]) * waist).as_quat()
    return replace(state, orientation=orientation)


def pose_of(mount: Array, state: Snapshot, robot: int) -> Array:
    """In the world, for a state from `with_torso`."""
    return transform(state.position[robot], Rotation.from_quat(state.orientation[robot])) @ mount


class G1Head:
    """Serves all robots of a world, in its own copy of that."""

    def __init__(self, world: World, bodies: int, seed: int = 0) -> None:
        self._engine = engine = Bullet()
        build_scenery(engine, world)
        self._props = Props(engine, world)
        self._people = [build_capsule(engine, (0, 0, 0), MIDDLE_M) for _ in world.people]
        self._bodies = [build_capsule(engine, (0, 0, 0), ROBOT_M) for _ in range(bodies)]
        self._random = np.random.default_rng(seed)
        half = np.tan(np.radians(DEPTH_VIEW_DEG) / 2)
        x, y = np.meshgrid(*map(np.linspace, -half, half, DEPTH_PIXELS))
        self._pixels = np.column_stack((x.ravel(), y.ravel(), np.ones(x.size)))

    def lidar(self, robot: int, state: Snapshot) -> Points:
        """In the frame of its IMU. The pattern never repeats, and a ray without a return gives a
        point at the lidar itself."""
        bearing = self._random.uniform(-math.pi, math.pi, LIDAR_RAYS)
        up = np.radians(self._random.uniform(*LIDAR_ELEVATIONS_DEG, LIDAR_RAYS))
        flat = np.cos(up) * np.exp(1j * bearing)
        rays = np.column_stack((flat.real, flat.imag, np.sin(up)))
        metres = self._cast(robot, state, LIDAR, rays, LIDAR_RANGE_M)
        metres += self._random.normal(0.0, LIDAR_NOISE_M, LIDAR_RAYS)
        points = rays * np.nan_to_num(metres)[:, np.newaxis]
        return np.asarray(points + (np.linalg.inv(IMU) @ LIDAR)[:3, 3], np.float32)

    def depth(self, robot: int, state: Snapshot) -> Points:
        """In its optical frame. Pixels without a depth are left out."""
        metres = self._cast(robot, state, CAMERA @ OPTICAL, self._pixels, DEPTH_RANGE_M)
        metres += DEPTH_NOISE * metres**2 * self._random.standard_normal(len(metres))
        return np.asarray((self._pixels * metres[:, np.newaxis])[np.isfinite(metres)], np.float32)

    def _cast(
        self, robot: int, state: Snapshot, mount: Array, rays: Array, reach: tuple[float, float]
    ) -> Array:
        """The multiple of each ray at which it ends; NaN outside the reach."""
        self._place(robot, state)
        pose, (near, far) = pose_of(mount, state, robot), reach
        eye, ways = pose[:3, 3], rays @ pose[:3, :3].T
        falls = np.maximum(-ways[:, 2], 1e-9)
        cast = np.clip((eye[2] - FLOOR_M) / falls, 0.0, far)
        ends = (eye + cast[:, np.newaxis] * ways).tolist()
        client = self._engine.client
        hits = pybullet.rayTestBatch([eye.tolist()] * len(rays), ends, physicsClientId=client)
        shares = np.array([hit[2] for hit in hits])
        lengths = np.where(shares < 1.0, shares * cast, eye[2] / falls)
        return np.where((lengths > near) & (lengths < far), lengths, np.nan)

    def _place(self, robot: int, state: Snapshot) -> None:
        place, parcels = self._engine.place, (state.parcel_position, state.parcel_orientation)
        self._props.place(parcels, state.people, state.doors, state.obstacles)
        self._props.place_brought(state.brought)
        for body, (x, y, _) in zip(self._people, state.people.tolist(), strict=True):
            place(body, (x, y, MIDDLE_M), UPRIGHT)
        poses = [*zip(state.position.tolist(), state.orientation.tolist(), strict=True)]
        poses += [((x, y, 0.0), UPRIGHT) for x, y, _ in state.vehicles.tolist()]
        poses[robot] = (0.0, 0.0, -BELOW_M), UPRIGHT
        for body, pose in zip(self._bodies, poses, strict=True):
            place(body, *pose)


class Cloud(NamedTuple):
    sensor: Literal['lidar', 'depth']
    robot: int
    points: Points


class G1Clouds:
    """The clouds of all robots with stock drivers, which take turns."""

    def __init__(self, setup: Setup, joint_names: Sequence[Sequence[str]]) -> None:
        self._joints = {
            robot: joint_names[robot]
            for robot, x in enumerate(setup.robots)
            if x.has_stock_drivers
        }
        self._head = G1Head(setup.world, len(setup.robots) + len(setup.vehicles), setup.seed)

    def due(self, tick: int, state: Snapshot) -> Iterator[Cloud]:
        for robot, joints in self._joints.items():
            if (tick + robot) % LIDAR_TICKS == 0:
                points = self._head.lidar(robot, with_torso(state, robot, joints))
                yield Cloud('lidar', robot, points)
            if (tick + robot) % DEPTH_TICKS == 0:
                points = self._head.depth(robot, with_torso(state, robot, joints))
                yield Cloud('depth', robot, points)
