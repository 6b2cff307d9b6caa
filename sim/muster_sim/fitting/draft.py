# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Drafts a robot model file, by measuring the shapes of a description."""

from __future__ import annotations

import json
import math
import textwrap
import xml.etree.ElementTree as Xml
from pathlib import Path
from typing import Any

import numpy as np
import pybullet
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.runtime.files.robots.facing import facing_doubt, turning_advice
from muster.runtime.files.robots.model_file import Feet, ModelFile, WalkingPolicyEntry
from muster.runtime.files.robots.urdf import base_link
from muster.runtime.files.text_file import warn
from muster.sites.model_checks import description_problems
from muster_sim import rotations
from muster_sim.bodies.description import prepare_description
from muster_sim.bodies.joint_dynamics import load_body
from muster_sim.bodies.robot_model import RobotModel
from muster_sim.bodies.skeleton import BASE
from muster_sim.walking.policy_file import PolicyFile

Array = NDArray[np.float64]

SOLE_M, SOLE_THICK_M = 0.015, 0.02
"""[m] above its lowest point that belong to a sole, and the thickness of the box for it."""
LEVEL = math.cos(math.radians(5.0))
"""The box follows the axes of its link, so that must be this level."""
CAMERA_M = 1.26
"""[m] above the floor, from where the included detectors have learned to see."""
HANDS_SHARE, HANDS_AHEAD_M = 0.7, 0.2
"""Share of a robot's height at which it holds a parcel, and [m] ahead of its chest."""
RAYS = 120
"""Along each side of a grid. Bullet takes 16,384 at once."""


def draft_model(folder: Path, policy: str = '', **fields: Any) -> str:
    """The text of a model file in a folder. Raises ConfigurationError.

    Parameters
    ----------
    fields : of the file: `urdf`, and perhaps `gait`, `packages` and `xacro_args`.
    """
    given = {name: value for name, value in fields.items() if value}
    file = ModelFile(base_height_m=1.0, feet=Feet(left='', right=''), **given)
    model = RobotModel.of(file, folder)
    robot = model.description.read()
    if problems := list(description_problems(robot)):
        raise ConfigurationError('\n'.join(f'{file.urdf}: {one}' for one in problems))
    if doubt := facing_doubt(robot):
        warn(f'{file.urdf}: {doubt}')
    client = pybullet.connect(pybullet.DIRECT)
    try:
        statue = _Statue(client, model, base_link(robot))
        measured = statue.fields()
        if not doubt and statue.has_toes_behind():
            doubt = f'its feet point backwards. {turning_advice(robot, math.pi)}'
            warn(f'{file.urdf}: {doubt}')
    finally:
        pybullet.disconnect(physicsClientId=client)
    lines = ['# A robot model, drafted from its description. Lengths are in metres.']
    if doubt:
        lines += (f'# {line}' for line in textwrap.wrap(f'Warning: {doubt}', 96))
    lines += [f'{name}: {json.dumps(value, ensure_ascii=False)}' for name, value in given.items()]
    if policy:
        entry = WalkingPolicyEntry(name='full', model=policy).model_dump(exclude_defaults=True)
        lines += ['policies:', f'  - {json.dumps(entry, ensure_ascii=False)}']
    else:
        lines += ['# Without `gait` and `policies`, it is simulated only with `tier: kinematic`.']
    lines += [*measured, '# A description does not say these. Enter those of your robot.']
    lines += [f'armature: {file.armature}  # [kg m^2] of each rotor', '# battery_j: 3.0e+6']
    return '\n'.join(lines) + '\n'


def _solid(model: RobotModel) -> str:
    """The description with its visible shapes as solid ones, because many a head has no other."""
    robot = Xml.fromstring(prepare_description(model, with_meshes=True))
    for visual in robot.findall('link/visual'):
        visual.tag = 'collision'
    return Xml.tostring(robot, encoding='unicode')


class _Statue:
    """A robot in its posture, with its base at the origin."""

    def __init__(self, client: int, model: RobotModel, base: str) -> None:
        self._client = client
        self._body = body = load_body(client, model, (0.0, 0.0, 0.0), 0.0, _solid(model))
        count, joints = pybullet.getNumJoints(body, physicsClientId=client), PolicyFile.of(model)
        infos = [pybullet.getJointInfo(body, n, physicsClientId=client) for n in range(count)]
        self._names = {BASE: base} | {info[0]: info[12].decode() for info in infos}
        self._parents = {info[0]: info[16] for info in infos}
        posture = dict(zip(joints.joint_names, joints.posture, strict=True))
        for info in infos:
            pybullet.resetJointState(
                body, info[0], posture[info[1].decode()], physicsClientId=client
            )
        pybullet.performCollisionDetection(physicsClientId=client)
        self._boxes = {
            link: np.array(pybullet.getAABB(body, link, physicsClientId=client))
            for link in self._names
            if pybullet.getCollisionShapeData(body, link, physicsClientId=client)
        }

    def fields(self) -> list[str]:
        """The lines of the file that follow from the robot's shape."""
        left, right = self._foot(1.0), self._foot(-1.0)
        sole = self._surface(self._boxes[left], left)
        floor = float(sole[:, 2].min())
        corners = np.vstack(list(self._boxes.values()))
        whole = self._surface(
            np.array([corners.min(axis=0), corners.max(axis=0)]), from_above=True
        )
        height, torso = float(whole[:, 2].max()) - floor, self._torso(left, right)
        chest_m = float(whole[np.abs(whole[:, 1]) < 0.08, 0].max(initial=0.1))
        hands = np.array([chest_m + HANDS_AHEAD_M, 0.0, floor + HANDS_SHARE * height])
        camera = np.array([chest_m, 0.0, floor + min(CAMERA_M, 0.95 * height)])
        return [
            f'base_height_m: {-floor:.3f}',
            f'radius_m: {math.ceil(100 * np.hypot(*whole[:, :2].T).max()) / 100}  # as it stands',
            f'height_m: {math.ceil(100 * height) / 100}',
            'feet:',
            f'  left: {json.dumps(self._names[left])}',
            f'  right: {json.dumps(self._names[right])}',
            *self._sole(left, sole[sole[:, 2] < floor + SOLE_M]),
            f'hands: {{link: {json.dumps(self._names[torso])}, at: {self._on(torso, hands)}}}',
            f'camera: {self._on(BASE, camera)}',
        ]

    def has_toes_behind(self) -> bool:
        """Return whether a foot reaches clearly further behind its ankle than ahead of it."""
        foot = self._foot(1.0)
        behind, ahead = self._boxes[foot][:, 0] - self._frame(foot)[0][0]
        return bool(-behind > 1.5 * ahead > 0)

    def _foot(self, side: float) -> int:
        """The lowest link on the left (1) or the right (-1)."""
        own = [x for x, box in self._boxes.items() if x != BASE and side * box[:, 1].mean() > 0.01]
        if not own:
            raise ConfigurationError(
                'no moving link with a collision shape is on each side of the base; a humanoid '
                'needs `<collision>` on its feet, and must face along x with z up'
            )
        return min(own, key=lambda link: float(self._boxes[link][:, 2].mean()))

    def _torso(self, *feet: int) -> int:
        """The heaviest link that is no part of a leg."""
        legs = set()
        for link in feet:
            while link != BASE:
                legs.add(link)
                link = self._parents[link]
        masses = {
            link: pybullet.getDynamicsInfo(self._body, link, physicsClientId=self._client)[0]
            for link in self._names.keys() - legs
        }
        return max(sorted(masses), key=masses.__getitem__)

    def _surface(self, box: Array, link: int | None = None, from_above: bool = False) -> Array:
        """(n, 3) the points of the robot, or of one link, that vertical rays through a box hit."""
        grid = np.stack(
            np.meshgrid(*np.linspace(box[0, :2], box[1, :2], RAYS).T), axis=-1
        ).reshape(-1, 2)
        heights = (box[0, 2] - 0.1, box[1, 2] + 0.1)[:: -1 if from_above else 1]
        ends = (np.column_stack([grid, np.full(len(grid), z)]).tolist() for z in heights)
        hits = pybullet.rayTestBatch(*ends, physicsClientId=self._client)
        points = [hit[3] for hit in hits if hit[0] == self._body and link in (None, hit[1])]
        if not points:
            raise ConfigurationError('its collision shapes have no volume; correct their sizes')
        return np.array(points)

    def _frame(self, link: int) -> tuple[Array, Array]:
        if link == BASE:
            return np.zeros(3), np.eye(3)
        state = pybullet.getLinkState(self._body, link, 0, 1, physicsClientId=self._client)
        return np.array(state[4]), rotations.matrices(np.array([state[5]]))[0]

    def _on(self, link: int, point: Array) -> list[float]:
        """A point in the frame of a link."""
        origin, turn = self._frame(link)
        return [round(value, 3) + 0.0 for value in (turn.T @ (point - origin)).tolist()]

    def _sole(self, foot: int, points: Array) -> list[str]:
        low, high = points.min(axis=0), points.max(axis=0)
        size = [*np.round(high - low, 3)[:2].tolist(), SOLE_THICK_M]
        center = self._on(foot, np.array([*(low + high)[:2] / 2, low[2] + SOLE_THICK_M / 2]))
        # Both feet get the same box, so it must be its own mirror image.
        if (
            self._frame(foot)[1].diagonal().min() < LEVEL
            or abs(center[1]) > 0.005
            or not all(size)
        ):
            return []
        return [f'  sole_size: {size}', f'  sole_center: {[center[0], 0.0, center[2]]}']
