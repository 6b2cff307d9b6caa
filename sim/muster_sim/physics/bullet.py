# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""PyBullet as the physics engine. It is deterministic, and runs in the caller's process."""

from __future__ import annotations

import contextlib
import math
import weakref
from collections.abc import Iterable, Sequence
from typing import Any

import pybullet

from muster.runtime.files.world_file import World
from muster_sim.bodies.description import prepare_description
from muster_sim.bodies.joint_dynamics import LOOSE, ROBOT, STATIC, load_body, prepare_joints
from muster_sim.bodies.robot_model import RobotModel
from muster_sim.bodies.skeleton import BASE, Skeleton
from muster_sim.physics.engine import (
    FRICTION,
    GRAVITY,
    ORIGIN,
    Engine,
    Hold,
    HoldChange,
    Role,
    Solid,
    Vector,
)
from muster_sim.scene.window import look_at, open_window, unseen
from muster_sim.walking.policy_file import PolicyFile

BRAKE_NM = 1000.0
"""[N m] that hold a locked joint: more than motors and falls can bring up."""
GROUPS = {
    Role.FIXED: (STATIC, ROBOT | LOOSE),
    Role.MOVED: (STATIC, ROBOT),
    Role.LOOSE: (LOOSE, STATIC | LOOSE),
}
"""The collision group of each role, and the groups that it meets."""
ROUND = {'capsule': pybullet.GEOM_CAPSULE, 'cylinder': pybullet.GEOM_CYLINDER}


class _Saved:
    """Frees its state in Bullet when nobody refers to it any more."""

    def __init__(self, client: int, connection: weakref.finalize[..., Any]) -> None:
        self.number = int(pybullet.saveState(physicsClientId=client))
        weakref.finalize(self, _forget, client, connection, self.number)


class Bullet(Engine):
    """One client of PyBullet.

    Parameters
    ----------
    step_s : [s] of a physics step; 0 for a scene that is only drawn.
    shown : the world to show in a window; None: there is no window.
    """

    def __init__(self, step_s: float = 0.0, shown: World | None = None) -> None:
        self.client = client = open_window() if shown else pybullet.connect(pybullet.DIRECT)
        self._end = weakref.finalize(self, pybullet.disconnect, physicsClientId=client)
        self._has_window = shown is not None
        self._robots = 0
        if shown is not None:
            look_at(client, shown)
        if step_s:
            pybullet.setGravity(0.0, 0.0, -GRAVITY, physicsClientId=client)
            pybullet.setPhysicsEngineParameter(
                fixedTimeStep=step_s,
                numSolverIterations=10,
                deterministicOverlappingPairs=1,
                physicsClientId=client,
            )

    def building(self) -> contextlib.AbstractContextManager[None]:
        return unseen(self.client) if self._has_window else contextlib.nullcontext()

    def add(self, solid: Solid) -> int:
        client = self.client
        body = pybullet.createMultiBody(
            solid.mass_kg,
            self._shape(solid),
            self._look(solid),
            solid.at,
            (0.0, 0.0, math.sin(solid.yaw / 2), math.cos(solid.yaw / 2)),
            useMaximalCoordinates=solid.is_one_of_many,  # A multibody takes time in each step.
            physicsClientId=client,
        )
        if solid.role in GROUPS:
            group, mask = GROUPS[solid.role]
            pybullet.setCollisionFilterGroupMask(body, -1, group, mask, physicsClientId=client)
        if solid.role in (Role.FIXED, Role.LOOSE):
            self.set_friction(body, BASE, FRICTION)
        return int(body)

    def add_robot(
        self, name: str, model: RobotModel, policy: PolicyFile, start: Vector, height: float
    ) -> tuple[int, Skeleton]:
        description = prepare_description(model, self._has_window)
        body = load_body(self.client, model, start, height, description)
        skeleton = Skeleton.of(self.client, body, model, policy.joint_names)
        prepare_joints(self.client, body, self._robots, model, policy, skeleton)
        self._robots += 1
        return body, skeleton

    def step(self) -> None:
        pybullet.stepSimulation(physicsClientId=self.client)

    def close(self) -> None:
        self._end()

    def pose(self, body: int, link: int = BASE) -> tuple[Vector, Vector]:
        if link == BASE:
            state = pybullet.getBasePositionAndOrientation(body, physicsClientId=self.client)
        else:
            state = pybullet.getLinkState(body, link, physicsClientId=self.client)
        return state[0], state[1]

    def inertial_frame(self, body: int, link: int) -> tuple[Vector, Vector]:
        dynamics = pybullet.getDynamicsInfo(body, link, physicsClientId=self.client)
        return dynamics[3], dynamics[4]

    def velocity(self, body: int) -> tuple[Vector, Vector]:
        linear, angular = pybullet.getBaseVelocity(body, physicsClientId=self.client)
        return linear, angular

    def link_velocities(self, body: int, links: Sequence[int]) -> list[Vector]:
        states = pybullet.getLinkStates(
            body, links, computeLinkVelocity=1, physicsClientId=self.client
        )
        return [state[6] for state in states]

    def joints(self, body: int, joints: Sequence[int]) -> tuple[Vector, Vector]:
        states = pybullet.getJointStates(body, joints, physicsClientId=self.client)
        angles, speeds, _, _ = zip(*states, strict=True)
        return angles, speeds

    def foot_forces(self, body: int, feet: tuple[int, int]) -> tuple[float, float]:
        force = dict.fromkeys(feet, 0.0)
        for point in pybullet.getContactPoints(body, physicsClientId=self.client):
            if point[3] in force:
                force[point[3]] += abs(point[7][2]) * point[9]
        left, right = feet
        return force[left], force[right]

    def touches(self, solid: int, robot: int) -> bool:
        return bool(pybullet.getClosestPoints(solid, robot, 0.0, physicsClientId=self.client))

    def place(self, body: int, at: Vector, turn: Vector) -> None:
        pybullet.resetBasePositionAndOrientation(body, at, turn, physicsClientId=self.client)

    def shift(self, body: int, by: Vector) -> None:
        (at, turn), velocity = self.pose(body), self.velocity(body)
        self.place(body, (at[0] + by[0], at[1] + by[1], at[2]), turn)
        pybullet.resetBaseVelocity(body, *velocity, physicsClientId=self.client)

    def set_joints(self, body: int, joints: Sequence[int], angles: Iterable[float]) -> None:
        for joint, angle in zip(joints, angles, strict=False):
            pybullet.resetJointState(body, joint, angle, 0.0, physicsClientId=self.client)

    def drive(self, body: int, joints: Sequence[int], torques: Vector) -> None:
        pybullet.setJointMotorControlArray(
            body, joints, pybullet.TORQUE_CONTROL, forces=torques, physicsClientId=self.client
        )

    def push(self, body: int, link: int, force: Vector, at: Vector) -> None:
        pybullet.applyExternalForce(
            body, link, force, at, pybullet.WORLD_FRAME, physicsClientId=self.client
        )

    def brake(self, body: int, joint: int, is_on: bool) -> None:
        pybullet.setJointMotorControl2(
            body,
            joint,
            pybullet.VELOCITY_CONTROL,
            targetVelocity=0.0,
            force=BRAKE_NM if is_on else 0.0,
            physicsClientId=self.client,
        )

    def let_overlap(self, body: int, others: Iterable[int]) -> None:
        for other in others:
            pybullet.setCollisionFilterPair(body, other, -1, -1, 0, physicsClientId=self.client)

    def hold(self, hold: Hold) -> int:
        number = pybullet.createConstraint(
            hold.robot,
            hold.link,
            hold.held,
            -1,
            pybullet.JOINT_POINT2POINT if hold.may_turn else pybullet.JOINT_FIXED,
            ORIGIN,
            hold.pivot,
            hold.held_pivot,
            hold.turn,
            hold.held_turn,
            physicsClientId=self.client,
        )
        return int(number)

    def change_hold(self, number: int, change: HoldChange) -> None:
        named = {
            'jointChildPivot': change.held_pivot,
            'jointChildFrameOrientation': change.held_turn,
            'maxForce': change.most_force_n,
        }
        given = {name: value for name, value in named.items() if value is not None}
        pybullet.changeConstraint(number, physicsClientId=self.client, **given)

    def release(self, number: int) -> None:
        pybullet.removeConstraint(number, physicsClientId=self.client)

    def set_friction(self, body: int, link: int, friction: float) -> None:
        pybullet.changeDynamics(body, link, lateralFriction=friction, physicsClientId=self.client)

    def contacts(self, body: int) -> list[tuple[int, int]]:
        points = pybullet.getContactPoints(bodyA=body, physicsClientId=self.client)
        return [(point[3], point[2]) for point in points]

    def save(self) -> object:
        return _Saved(self.client, self._end)

    def restore(self, saved: object) -> None:
        assert isinstance(saved, _Saved)
        pybullet.restoreState(saved.number, physicsClientId=self.client)

    def remove(self, body: int) -> None:
        pybullet.removeBody(body, physicsClientId=self.client)

    def _shape(self, solid: Solid) -> int:
        if solid.role is Role.SHOWN:
            return -1
        if solid.shape == 'box':
            kind, size = pybullet.GEOM_BOX, {'halfExtents': [side / 2 for side in solid.size]}
            return int(pybullet.createCollisionShape(kind, **size, physicsClientId=self.client))
        radius, length = solid.size
        shape = pybullet.createCollisionShape(
            ROUND[solid.shape], radius=radius, height=length, physicsClientId=self.client
        )
        return int(shape)

    def _look(self, solid: Solid) -> int:
        """A round solid without parts is drawn as it collides."""
        box, ball, parts = pybullet.GEOM_BOX, pybullet.GEOM_SPHERE, solid.parts
        look = -1
        if parts:
            look = pybullet.createVisualShapeArray(
                shapeTypes=[ball if part.is_ball else box for part in parts],
                halfExtents=[part.half for part in parts],
                radii=[part.half[0] for part in parts],
                visualFramePositions=[part.at for part in parts],
                rgbaColors=[solid.color] * len(parts),
                physicsClientId=self.client,
            )
        elif solid.color is not None and solid.shape == 'box':
            half = [side / 2 for side in solid.size]
            look = pybullet.createVisualShape(
                box, halfExtents=half, rgbaColor=solid.color, physicsClientId=self.client
            )
        return int(look)


def _forget(client: int, connection: weakref.finalize[..., Any], number: int) -> None:
    # Once it is closed, another scene may have the number of its client.
    if connection.alive:
        pybullet.removeState(number, physicsClientId=client)
