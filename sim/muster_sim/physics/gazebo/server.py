# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A Gazebo server that takes each physics step only when muster asks for it.

Gazebo's own Python runs this file: `server.py DESCRIPTOR SCENE [--window]`. It receives lists of
commands, each the name of a method of `Scene` and its arguments, and replies to a list with the
results of its queries. It ends when the connection closes.
"""

from __future__ import annotations

import ctypes
import importlib
import os
import signal
import subprocess
import sys
import traceback
from collections.abc import Iterator, Sequence
from multiprocessing.connection import Connection
from typing import Any

PR_SET_PDEATHSIG = 1
FREE_RAD_S = 1e6
Vector = Sequence[float]


class Scene:
    """Gazebo's entities, by the numbers that muster has given them."""

    def __init__(self, math: Any, sim: Any) -> None:
        self.ecm: Any = None
        """Gazebo's entity component manager, during an update."""
        self._math, self._sim = math, sim
        self._models: dict[int, Any] = {}
        self._links: dict[int, list[Any]] = {}
        self._joints: dict[int, list[Any]] = {}
        self._damping: dict[int, list[float]] = {}

    def adopt(self, body: int, name: str, links: list[str], joints: dict[str, float]) -> bool:
        """Look up a model; whether it is there. Its base is the last link, which is number -1."""
        sim, ecm = self._sim, self.ecm
        model = sim.Model(sim.World(sim.world_entity(ecm)).model_by_name(ecm, name))
        if not model.valid(ecm):
            return False
        self._models[body] = model
        self._links[body] = [sim.Link(model.link_by_name(ecm, one)) for one in links]
        self._joints[body] = [sim.Joint(model.joint_by_name(ecm, one)) for one in joints]
        self._damping[body] = list(joints.values())
        for link in self._links[body]:
            link.enable_velocity_checks(ecm, True)
        for joint in self._joints[body]:
            joint.enable_position_check(ecm, True)
            joint.enable_velocity_check(ecm, True)
        return True

    def link(self, body: int, number: int) -> Vector:
        """The position, orientation, velocity and angular velocity of a link's own frame."""
        link, ecm = self._links[body][number], self.ecm
        pose = link.world_pose(ecm)
        turn, v, w = pose.rot(), link.world_linear_velocity(ecm), link.world_angular_velocity(ecm)
        return (
            *(pose.x(), pose.y(), pose.z(), turn.x(), turn.y(), turn.z(), turn.w()),
            *(v.x(), v.y(), v.z(), w.x(), w.y(), w.z()),
        )

    def joints(self, body: int) -> tuple[Vector, Vector]:
        """Angles and speeds. Before the first step Gazebo has none, which means zero."""
        ecm, joints = self.ecm, self._joints[body]
        return (
            [(joint.position(ecm) or (0.0,))[0] for joint in joints],
            [(joint.velocity(ecm) or (0.0,))[0] for joint in joints],
        )

    def place(self, body: int, at: Vector, turn: Vector) -> None:
        x, y, z, w = turn
        self._models[body].set_world_pose_cmd(self.ecm, self._math.Pose3d(*at, w, x, y, z))

    def set_joint(self, body: int, joint: int, angle: float) -> None:
        self._joints[body][joint].reset_position(self.ecm, [angle])
        self._joints[body][joint].reset_velocity(self.ecm, [0.0])

    def drive(self, body: int, joints: Sequence[int], torques: Vector) -> None:
        """Apply torques, less the damping. With Gazebo's own damping, legs under load yield."""
        ecm, own, damping = self.ecm, self._joints[body], self._damping[body]
        for joint, torque in zip(joints, torques, strict=True):
            speed = (own[joint].velocity(ecm) or (0.0,))[0]
            own[joint].set_force(ecm, [torque - damping[joint] * speed])

    def brake(self, body: int, joint: int, is_on: bool) -> None:
        most = 0.0 if is_on else FREE_RAD_S
        self._joints[body][joint].set_velocity_limits(self.ecm, [self._math.Vector2d(-most, most)])

    def wrench(self, body: int, link: int, force: Vector, torque: Vector) -> None:
        """In the map's axes, about the origin of the link."""
        vector = self._math.Vector3d
        self._links[body][link].add_world_wrench(self.ecm, vector(*force), vector(*torque))


def obey(connection: Connection, scene: Scene) -> Iterator[None]:
    """Carry out commands, and yield wherever Gazebo is to take a step."""
    while True:
        results = []
        for name, *arguments in connection.recv():
            if name == 'step':
                yield
            elif (result := getattr(scene, name)(*arguments)) is not None:
                results.append(result)
        connection.send(results)


def main() -> None:
    descriptor, path, *window = sys.argv[1:]
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    if window:
        subprocess.Popen(['gz', 'sim', '-g'], preexec_fn=_end_with_parent)
    math, sim = importlib.import_module('gz.math7'), importlib.import_module('gz.sim8')
    scene = Scene(math, sim)
    steps = obey(Connection(int(descriptor)), scene)

    def before_step(info: Any, ecm: Any) -> None:
        # No exception may pass into Gazebo, and its orderly shutdown takes seconds.
        try:
            scene.ecm = ecm
            if not info.paused:
                next(steps)
        except (EOFError, ConnectionError):
            os._exit(0)
        except Exception:
            traceback.print_exc()
            os._exit(1)

    fixture = sim.TestFixture(path)
    fixture.on_pre_update(before_step)
    fixture.finalize()
    fixture.server().run(True, 0, False)
    os._exit(1)


def _end_with_parent() -> None:
    ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, signal.SIGKILL)


if __name__ == '__main__':
    main()
