# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gazebo behind the engine's interface.

Commands are queued, and go to the server when something is read, so a tick usually takes one round
trip. Gazebo waits in between: a slow computer slows the scene, and no gait is ever late.
"""

from __future__ import annotations

import contextlib
import itertools
import math
import xml.etree.ElementTree as Xml
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from typing import Any

import numpy as np

from muster.core.types import ConfigurationError
from muster_sim import rotations
from muster_sim.bodies.robot_model import RobotModel
from muster_sim.bodies.skeleton import BASE, Skeleton
from muster_sim.physics.engine import (
    GRAVITY,
    MAP,
    UNTURNED,
    Engine,
    EngineEndedError,
    Hold,
    HoldChange,
    Role,
    Solid,
    Vector,
)
from muster_sim.physics.gazebo.holds import LinkState, Wrench, carrying, leading, skew
from muster_sim.physics.gazebo.link import Command, ServerLink
from muster_sim.physics.gazebo.models import Model, robot_model, solid_model
from muster_sim.sdf.markup import add_texts, numbers
from muster_sim.sdf.worlds import SDF_VERSION, SYSTEMS, empty_world, read_world, set_pace
from muster_sim.walking.policy_file import PolicyFile

LIMB_M = 0.05
"""[m] around a link's centre of mass that count as the link, for `touches`."""
USUAL_FORCE_N = 500.0
"""[N] of a hold that was given no limit."""


class Gazebo(Engine):
    """One Gazebo server. Raises ConfigurationError if Gazebo is not installed.

    Parameters
    ----------
    own_scene : an SDF world to which the bodies are added.
    """

    def __init__(
        self,
        step_s: float,
        has_window: bool = False,
        own_scene: Path | None = None,
        allows_network: bool = False,
    ) -> None:
        self._link = ServerLink(own_scene, allows_network)
        self._root = empty_world('muster') if own_scene is None else read_world(own_scene)
        self._world = self._root.findall('world')[0]
        self._step_s, self._has_window = step_s, has_window
        self._is_running = False
        self._models: list[Model] = []
        self._known: dict[Command, Any] = {}
        """The results of queries since the last step."""
        self._usual: list[Command] = []
        """The queries of each tick."""
        self._placed: dict[int, tuple[Vector, Vector]] = {}
        """The poses that bodies get in the next step."""
        self._stopped: set[int] = set()
        self._added: list[int] = []
        """Bodies that Gazebo gets in the next step."""
        self._holds: dict[int, tuple[Hold, float]] = {}
        self._numbers = itertools.count()

    @contextlib.contextmanager
    def building(self) -> Iterator[None]:
        yield
        world = self._world
        # Telling a window of each step costs time, so only a window gets that system.
        set_pace(world, self._step_s, 0.0, SYSTEMS if self._has_window else SYSTEMS[:2])
        if world.find('gravity') is None:
            add_texts(world, gravity=f'0 0 {-GRAVITY}')
        world.extend(model.sdf for model in self._models)
        self._link.start(Xml.tostring(self._root, encoding='unicode'), self._has_window)
        self._is_running = True
        self._adopt(range(len(self._models)))

    def add(self, solid: Solid) -> int:
        body = len(self._models)
        loose = sum(x.solid is not None and x.solid.role is Role.LOOSE for x in self._models)
        self._models.append(solid_model(f'muster_{body}', solid, loose))
        if self._is_running:
            self._added.append(body)
        elif solid.role is Role.LOOSE:
            self._usual.append(('link', body, BASE))
        return body

    def add_robot(
        self, name: str, model: RobotModel, policy: PolicyFile, start: Vector, height: float
    ) -> tuple[int, Skeleton]:
        body = len(self._models)
        if name in {one.get('name') or one.findtext('name') for one in self._world}:
            raise ConfigurationError(f'the SDF world has a model {name}; rename it, or the robot')
        robot, skeleton = robot_model(name, model, policy, start, height, self._has_window)
        self._models.append(robot)
        self._usual += [('link', body, BASE), ('joints', body)]
        return body, skeleton

    def step(self) -> None:
        for body in self._added:
            self._spawn(body)
        self._apply_holds()
        for body in self._stopped:
            self._stop(body)
        for body, (at, turn) in self._placed.items():
            self._link.tell('place', body, at, turn)
        self._link.tell('step')
        if self._added:
            self._adopt(self._added)
            self._usual += [('link', body, BASE) for body in self._added]
        for done in (self._known, self._placed, self._stopped, self._added):
            done.clear()

    def close(self) -> None:
        self._link.close()

    def pose(self, body: int, link: int = BASE) -> tuple[Vector, Vector]:
        return self._state(body, link).at.tolist(), self._frame(body, link)[3:7]

    def inertial_frame(self, body: int, link: int) -> tuple[Vector, Vector]:
        inertias = self._models[body].inertias
        return inertias[link].center.tolist() if inertias else (0.0, 0.0, 0.0), UNTURNED

    def velocity(self, body: int) -> tuple[Vector, Vector]:
        state = self._state(body, BASE)
        return state.velocity.tolist(), state.spin.tolist()

    def link_velocities(self, body: int, links: Sequence[int]) -> list[Vector]:
        return [state.velocity.tolist() for state in self._states(body, links)]

    def joints(self, body: int, joints: Sequence[int]) -> tuple[Vector, Vector]:
        posture = self._models[body].posture.tolist()
        if not self._is_running:
            return [posture[joint] for joint in joints], [0.0] * len(joints)
        angles, speeds = self._read(('joints', body))
        return [angles[n] + posture[n] for n in joints], [speeds[n] for n in joints]

    def foot_forces(self, body: int, feet: tuple[int, int]) -> tuple[float, float]:
        return 0.0, 0.0

    def touches(self, solid: int, robot: int) -> bool:
        one, other = self._models[solid], self._models[robot]
        assert one.solid is not None
        radius, length = one.solid.size
        if other.solid is not None:
            return math.dist(one.at[:2], other.at[:2]) < radius + other.solid.size[0]
        return any(
            math.dist(one.at[:2], link.at[:2]) < radius + LIMB_M
            and abs(link.at[2] - one.at[2]) < length / 2 + LIMB_M
            for link in self._states(robot, self._all_links(robot))
        )

    def place(self, body: int, at: Vector, turn: Vector) -> None:
        model, pose = self._models[body], ([*map(float, at)], [*map(float, turn)])
        if self._is_simulated(body):
            self._stopped.add(body)
            self._placed[body] = pose
        elif not model.links and pose != (model.at, model.turn):
            self._placed[body] = pose
        model.at, model.turn = pose

    def shift(self, body: int, by: Vector) -> None:
        x, y, z, *turn = self._frame(body, BASE)[:7]
        model = self._models[body]
        model.at, model.turn = [x + by[0], y + by[1], z], turn
        if body not in self._added:
            self._placed[body] = model.at, model.turn

    def set_joints(self, body: int, joints: Sequence[int], angles: Iterable[float]) -> None:
        posture = self._models[body].posture
        for joint, angle in zip(joints, angles, strict=False) if self._is_running else ():
            self._link.tell('set_joint', body, joint, float(angle - posture[joint]))

    def drive(self, body: int, joints: Sequence[int], torques: Vector) -> None:
        self._link.tell('drive', body, joints, torques)

    def push(self, body: int, link: int, force: Vector, at: Vector) -> None:
        self._apply(body, link, Wrench(np.array(force), np.array(at), np.zeros(3)))

    def brake(self, body: int, joint: int, is_on: bool) -> None:
        self._link.tell('brake', body, joint, is_on)

    def let_overlap(self, body: int, others: Iterable[int]) -> None:
        """They do from the start: see `models.LOOSE_BITS`."""

    def hold(self, hold: Hold) -> int:
        number = next(self._numbers)
        self._holds[number] = hold, USUAL_FORCE_N
        return number

    def change_hold(self, number: int, change: HoldChange) -> None:
        hold, most_n = self._holds[number]
        pivot, turn = change.held_pivot or hold.held_pivot, change.held_turn or hold.held_turn
        hold = replace(hold, held_pivot=pivot, held_turn=turn)
        self._holds[number] = hold, change.most_force_n or most_n

    def release(self, number: int) -> None:
        del self._holds[number]

    def _apply_holds(self) -> None:
        carried = [hold for hold, _ in self._holds.values() if hold.held != MAP]
        ends = (end for x in carried for end in ((x.robot, x.link), (x.held, BASE)))
        self._fetch([('link', *end) for end in ends if self._is_simulated(end[0])])
        for hold, most_n in self._holds.values():
            if hold.held == MAP:
                links = self._all_links(hold.robot)
                wrenches = leading(hold, most_n, self._states(hold.robot, links))
                for link, wrench in zip(links, wrenches, strict=True):
                    self._apply(hold.robot, link, wrench)
            else:
                states = self._state(hold.robot, hold.link), self._state(hold.held, BASE)
                on_robot, on_load = carrying(hold, most_n, *states)
                self._apply(hold.robot, hold.link, on_robot)
                self._apply(hold.held, BASE, on_load)

    def _stop(self, body: int) -> None:
        """Cancel a loose body's motion by an impulse. A velocity command would hold for ever."""
        frame, own = np.array(self._read(('link', body, BASE))), self._models[body].inertias[BASE]
        axes = rotations.matrices(frame[np.newaxis, 3:7])[0]
        force = -own.mass * frame[7:10] / self._step_s
        torque = -axes @ own.tensor @ axes.T @ frame[10:] / self._step_s
        self._link.tell('wrench', body, BASE, force.tolist(), torque.tolist())

    def _apply(self, body: int, link: int, wrench: Wrench) -> None:
        if self._is_simulated(body):
            arm = wrench.at - self._frame(body, link)[:3]
            torque = wrench.torque + skew(arm) @ wrench.force
            self._link.tell('wrench', body, link, wrench.force.tolist(), torque.tolist())

    def _spawn(self, body: int) -> None:
        model, root = self._models[body], Xml.Element('sdf', version=SDF_VERSION)
        yaw = float(rotations.yaw(np.array([model.turn]))[0])
        model.sdf.findall('pose')[0].text = numbers(*model.at, 0, 0, yaw)
        root.append(model.sdf)
        self._link.spawn(self._world.get('name', ''), Xml.tostring(root, encoding='unicode'))

    def _adopt(self, bodies: Iterable[int]) -> None:
        models = ((body, self._models[body]) for body in bodies)
        if not all(
            self._link.ask([('adopt', n, x.sdf.get('name'), x.links, x.joints) for n, x in models])
        ):
            raise EngineEndedError('Gazebo has not loaded a model; its messages above say why')

    def _is_simulated(self, body: int) -> bool:
        return self._is_running and bool(self._models[body].links) and body not in self._added

    def _all_links(self, body: int) -> list[int]:
        return [*range(len(self._models[body].joints)), BASE]

    def _states(self, body: int, links: Sequence[int]) -> list[LinkState]:
        self._fetch([('link', body, link) for link in links])
        return [self._state(body, link) for link in links]

    def _state(self, body: int, link: int) -> LinkState:
        frame, inertias = np.array(self._frame(body, link)), self._models[body].inertias
        axes, spin = rotations.matrices(frame[np.newaxis, 3:7])[0], frame[10:]
        if not inertias:
            return LinkState(0.0, np.zeros((3, 3)), frame[:3], axes, frame[7:10], spin)
        own = inertias[link]
        arm = axes @ own.center
        at, velocity = frame[:3] + arm, frame[7:10] + skew(spin) @ arm
        return LinkState(own.mass, axes @ own.tensor @ axes.T, at, axes, velocity, spin)

    def _frame(self, body: int, link: int) -> Vector:
        """As `Scene.link` of the server, with the pose that a body is about to get."""
        model, at_rest = self._models[body], (0.0,) * 6
        if not self._is_simulated(body) or body in self._stopped:
            return (*model.at, *model.turn, *at_rest)
        frame: Vector = self._read(('link', body, link))
        if link == BASE and body in self._placed:
            return (*model.at, *model.turn, *frame[7:])
        return frame

    def _read(self, query: Command) -> Any:
        if query not in self._known:
            self._fetch([query, *self._usual] if query in self._usual else [query])
        return self._known[query]

    def _fetch(self, queries: list[Command]) -> None:
        if new := [query for query in dict.fromkeys(queries) if query not in self._known]:
            self._known.update(zip(new, self._link.ask(new), strict=True))
