# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The bodies of all robots of a world, as arrays over the team: row i is robot i.

A *dynamic* robot is a humanoid with joints, read and driven through these arrays. A
*kinematic* one is a capsule that is put where `kinematics.py` wants it. Everybody else (hands,
failures, sensors, skills) finds both in the same arrays.

The engine is asked once a tick. It tells how a body's centre of mass moves; everyone else learns
about the base link.
"""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np
from numpy.typing import ArrayLike, NDArray

from muster_sim import rotations
from muster_sim.bodies.joint_dynamics import standing_in
from muster_sim.bodies.robot_model import model_of
from muster_sim.bodies.skeleton import BASE, Skeleton
from muster_sim.physics.engine import Engine
from muster_sim.scene.ground import Ground
from muster_sim.scene.scenery import build_capsule
from muster_sim.simulation_setup import RobotStart
from muster_sim.walking.policy_file import PolicyFile

Array = NDArray[np.float64]


class Humanoids:
    """All robots. Joints are in the order of each robot's `joint_names`. A robot with fewer
    joints than another has zeros in the further columns.

    Attributes
    ----------
    position, orientation : (n, 3) [m], (n, 4) of the base links in the map frame.
    turn : (n, 3, 3) the same orientations as matrices, from body to map.
    velocity, rotation_rate : (n, 3) [m/s], [rad/s] of the base links, in their own frames.
    angles, speeds, torque : (n, joints) [rad], [rad/s], [N m].
    foot_force : (n, 2) [N] that presses up against the left and the right foot.
    posture, stiffness, damping, effort_limit : (n, joints) constants of the joints.
    ground : (n,) [m] above the floor, what each robot stands on.
    fallen_height : (n,) [m] of the base above its ground, below which it lies.
    mass : (n,) [kg].
    dynamic, kinematic : numbers of the robots of each tier.
    rows : what selects the dynamic robots from any of these arrays.
    """

    def __init__(self, engine: Engine, robots: Sequence[RobotStart], ground: Ground) -> None:
        self._engine = engine
        self._ground = ground
        self.gaits = [robot.gait for robot in robots]
        policies = [PolicyFile.of(model_of(robot.model), robot.gait) for robot in robots]
        self.models = [
            standing_in(policy, model_of(robot.model)) if robot.gait else model_of(robot.model)
            for robot, policy in zip(robots, policies, strict=True)
        ]
        self.joint_names = [policy.joint_names for policy in policies]
        self.dynamic = np.flatnonzero([robot.tier == 'dynamic' for robot in robots])
        self.kinematic = np.flatnonzero([robot.tier == 'kinematic' for robot in robots])
        self._width = max(map(len, self.joint_names), default=0)
        self.posture: Array = np.array([self.padded(policy.posture) for policy in policies])
        self.stiffness: Array = np.array([self.padded(policy.stiffness) for policy in policies])
        self.damping: Array = np.array([self.padded(policy.damping) for policy in policies])
        self.fallen_height: Array = np.array([model.fallen_height for model in self.models])
        self.bodies: list[int] = []
        self.skeletons: list[Skeleton | None] = []
        self.ground: Array = ground.height(np.array([robot.start[:2] for robot in robots]))
        heights = self.ground + [model.start_height for model in self.models]
        for robot, model, policy, height in zip(
            robots, self.models, policies, heights.tolist(), strict=True
        ):
            if robot.tier == 'kinematic':
                self.bodies.append(build_capsule(engine, robot.start, model.start_height))
                self.skeletons.append(None)
                continue
            body, skeleton = engine.add_robot(robot.name, model, policy, robot.start, height)
            self.bodies.append(body)
            self.skeletons.append(skeleton)
        self._prepare_arrays(robots, heights)
        for row, angles in enumerate(self.posture):
            self.set_joints(row, angles)
        self.read()

    def __len__(self) -> int:
        return len(self.bodies)

    def padded(self, values: ArrayLike) -> Array:
        """Values (..., joints of one robot), with zeros for the joints that it lacks."""
        given = np.asarray(values, float)
        if given.shape[-1] == self._width:
            return given
        whole = np.zeros((*given.shape[:-1], self._width))
        whole[..., : given.shape[-1]] = given
        return whole

    def skeleton(self, robot: int) -> Skeleton:
        """That of a dynamic robot."""
        skeleton = self.skeletons[robot]
        assert skeleton is not None, f'robot {robot} is kinematic'
        return skeleton

    def torso(self, robot: int) -> int:
        """The engine's number of the link that carries parcels."""
        skeleton = self.skeletons[robot]
        return BASE if skeleton is None else skeleton.torso

    def link_name(self, robot: int, link: int) -> str:
        """Of a part of a robot."""
        skeleton = self.skeletons[robot]
        return 'body' if skeleton is None else skeleton.link_names[link]

    def set_joints(self, robot: int, angles: Array) -> None:
        """Put a robot's joints somewhere at once, at rest. For the start, never while running."""
        count = len(self.joint_names[robot])
        self.angles[robot, :count] = angles[:count]
        self.speeds[robot] = 0.0
        skeleton = self.skeletons[robot]
        if skeleton is not None:
            self._engine.set_joints(self.bodies[robot], skeleton.joints, angles)

    def read(self) -> None:
        """Bring the arrays up to date for all dynamic robots."""
        if not self._sources:
            return
        engine = self._engine
        flat: list[float] = []
        for body, joints, feet in self._sources:
            angles, speeds = engine.joints(body, joints)
            place, orientation = engine.pose(body)
            linear, angular = engine.velocity(body)
            # One flat list becomes an array far sooner than nested tuples do.
            lacking = (0.0,) * (self._width - len(joints))
            flat += (*angles, *lacking, *speeds, *lacking)
            flat += place
            flat += orientation
            flat += linear
            flat += angular
            flat += engine.foot_forces(body, feet)
        joints = self.angles.shape[1]
        table = np.array(flat).reshape(len(self._sources), -1)
        rows, rest = self.rows, table[:, 2 * joints :]
        self.angles[rows] = table[:, :joints]
        self.speeds[rows] = table[:, joints : 2 * joints]
        self.foot_force[rows] = rest[:, 13:15]
        self.orientation[rows] = (rest[:, np.newaxis, 3:7] @ self._unturn)[:, 0]
        turn = rotations.matrices(self.orientation[rows])
        self.turn[rows] = turn
        self.position[rows] = rest[:, 0:3] - (turn @ self._center)[:, :, 0]
        self.ground[rows] = self._ground.height(self.position[rows, :2])
        moves = rest[:, 7:13].reshape(-1, 2, 3) @ turn
        self.rotation_rate[rows] = moves[:, 1]
        # The centre of mass goes round the origin of the link.
        self.velocity[rows] = moves[:, 0] - (moves[:, np.newaxis, 1] @ self._lever)[:, 0]

    def read_joints(self, robot: int) -> tuple[Array, Array]:
        """A dynamic robot's joint angles and speeds now, between two calls of `read`."""
        angles, speeds = self._engine.joints(self.bodies[robot], self.skeleton(robot).joints)
        return self.padded(angles), self.padded(speeds)

    def put(self, rows: NDArray[np.int64], points: Array) -> None:
        """Have kinematic robots stand at points (k, 2)."""
        ground = self._ground.height(points)
        self.position[rows, :2] = points
        self.position[rows, 2] += ground - self.ground[rows]
        self.ground[rows] = ground

    def apply(self, torque: list[list[float]]) -> None:
        """Drive the joints of the dynamic robots, (dynamic, joints) [N m], in the next physics
        step."""
        for (body, joints, _), efforts in zip(self._sources, torque, strict=True):
            self._engine.drive(body, joints, efforts[: len(joints)])

    def push(self, robot: int, force: Array, offset: Array | None = None) -> None:
        """Push a robot's torso, (3,) [N] in the map frame, in the next physics step: at its centre
        of mass, or at an offset (3,) [m] from there, in the frame of the base."""
        body, torso, engine = self.bodies[robot], self.torso(robot), self._engine
        at = engine.pose(body, torso)[0]
        if offset is not None:
            at = (np.array(at) + self.turn[robot] @ offset).tolist()
        engine.push(body, torso, force.tolist(), at)

    def drift(self, robot: int) -> Array:
        """Velocity (3,) [m/s] of a dynamic robot's whole mass, in the map frame."""
        body, engine, masses = self.bodies[robot], self._engine, self.skeleton(robot).masses
        links = [link for link in masses if link != BASE]
        velocities = np.array([engine.velocity(body)[0], *engine.link_velocities(body, links)])
        weights = np.array([masses[link] for link in (BASE, *links)])
        return weights @ velocities / weights.sum()

    def on_torso(self, robot: int, point: Array) -> tuple[Array, Array]:
        """A point (3,) [m] of the frame of a torso: where constraints want it, in the principal
        axes of that link, and where it is in the map."""
        body, torso, engine = self.bodies[robot], self.torso(robot), self._engine
        mass_center, axes = engine.inertial_frame(body, torso)
        unturn = rotations.matrices(np.array([axes]))[0].T
        pivot = unturn @ (point - np.array(mass_center))
        center, turn = engine.pose(body, torso)
        return pivot, np.array(center) + rotations.matrices(np.array([turn]))[0] @ pivot

    def foot_speeds(self, robot: int) -> Array:
        """(2,) [m/s] of a dynamic robot's feet over the floor, left and right."""
        velocities = self._engine.link_velocities(self.bodies[robot], self.skeleton(robot).feet)
        return np.array([np.hypot(x, y) for x, y, _ in velocities])

    def _prepare_arrays(self, robots: Sequence[RobotStart], heights: Array) -> None:
        count, joints = self.posture.shape
        start = np.array([robot.start for robot in robots])
        self.angles: Array = self.posture.copy()
        self.speeds: Array = np.zeros((count, joints))
        self.torque: Array = np.zeros((count, joints))
        self.position: Array = np.column_stack((start[:, :2], heights))
        self.orientation: Array = np.array([rotations.upright(yaw) for yaw in start[:, 2]])
        self.turn: Array = rotations.matrices(self.orientation)
        self.velocity: Array = np.zeros((count, 3))
        self.rotation_rate: Array = np.zeros((count, 3))
        self.foot_force: Array = np.zeros((count, 2))
        self.effort_limit: Array = np.zeros((count, joints))
        self.mass: Array = np.zeros(count)
        dynamic = [self.skeleton(int(robot)) for robot in self.dynamic]
        for robot, skeleton in zip(self.dynamic, dynamic, strict=True):
            self.effort_limit[robot] = self.padded(skeleton.effort_limit)
            self.mass[robot] = sum(skeleton.masses.values())
        self.rows: slice | NDArray[np.int64] = self.dynamic
        if len(self.dynamic) == count:
            self.rows = slice(None)
        self._sources = [
            (self.bodies[robot], skeleton.joints, skeleton.feet)
            for robot, skeleton in zip(self.dynamic, dynamic, strict=True)
        ]
        centers = np.array([skeleton.base_center for skeleton in dynamic]).reshape(-1, 3)
        turns = np.array([skeleton.base_turn for skeleton in dynamic]).reshape(-1, 4)
        self._center = centers[:, :, np.newaxis]
        self._lever = rotations.cross_with(centers)
        self._unturn = rotations.times(rotations.conjugate(turns))
