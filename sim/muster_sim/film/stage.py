# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Puts everything where a frame of a film has it, and draws the picture."""

from __future__ import annotations

import tempfile
import xml.etree.ElementTree as Xml
import zlib
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import pybullet
from numpy.typing import NDArray
from PIL import Image, ImageDraw, ImageFont

from muster.core.types import ConfigurationError
from muster.runtime.files.world_file import World
from muster_sim import rotations
from muster_sim.bodies.description import prepare_description
from muster_sim.bodies.robot_model import model_of
from muster_sim.bodies.skeleton import Skeleton
from muster_sim.film.cameras import Shot
from muster_sim.film.meshes import is_binary_stl, simplify
from muster_sim.film.reel import Scene
from muster_sim.physics.bullet import Bullet
from muster_sim.scene.props import Props
from muster_sim.scene.scenery import build_figure, build_scenery
from muster_sim.vehicles.bodies import build_vehicle, place_vehicle
from muster_sim.walking.policy_file import PolicyFile

Array = NDArray[np.float64]

SUN = (-4.0, -6.0, 12.0)
LABEL_M = 0.75
"""[m] of a robot's name above its base."""
ABOVE = 0.02
"""Of the picture's height, likewise: seen from above, a name would hide its robot."""
INK = (20, 24, 30)
PAPER = (255, 255, 255)


@dataclass(frozen=True)
class _Actor:
    """A robot on the stage."""

    name: str
    body: int
    skeleton: Skeleton | None
    """None: a figure that does not move its limbs."""


class FilmStage:
    """The scene of a film, in a renderer of its own.

    Parameters
    ----------
    size : width and height of the pictures [pixels].
    """

    def __init__(self, scene: Scene, size: tuple[int, int]) -> None:
        self._engine = Bullet()
        self._client = self._engine.client
        self._size = size
        self.world = World.model_validate(scene.world)
        build_scenery(self._engine, self.world)
        self._props = Props(self._engine, self.world)
        self._actors = [self._cast(name, model, scene.joints) for name, model in scene.robots]
        self._vehicles = {
            name: build_vehicle(self._engine, radius) for name, radius in scene.vehicles
        }
        self._font = ImageFont.load_default(max(10, size[1] // 30))

    def close(self) -> None:
        """Free the renderer."""
        self._engine.close()

    def draw(self, frame: np.void, shot: Shot, caption: str) -> Image.Image:
        """The picture of one frame, with the names of the robots in it."""
        for number, actor in enumerate(self._actors):
            self._place(actor, *(frame[name][number].astype(float) for name in _BODY))
        for body, pose in zip(self._vehicles.values(), frame['vehicles'].tolist(), strict=True):
            place_vehicle(self._engine, body, pose)
        parcels = frame['parcel_position'], frame['parcel_orientation']
        self._props.place(parcels, frame['people'], frame['doors'], frame['obstacles'])
        width, height = self._size
        drawn = pybullet.getCameraImage(
            width,
            height,
            shot.view,
            shot.lens,
            lightDirection=SUN,
            shadow=0,
            renderer=pybullet.ER_TINY_RENDERER,
            flags=pybullet.ER_NO_SEGMENTATION_MASK,
            physicsClientId=self._client,
        )
        pixels = np.reshape(drawn[2], (height, width, 4))[:, :, :3].astype(np.uint8)
        picture = Image.fromarray(pixels)
        self._write(picture, frame, shot, caption)
        return picture

    def _write(self, picture: Image.Image, frame: np.void, shot: Shot, caption: str) -> None:
        pen, (width, height) = ImageDraw.Draw(picture), self._size
        names = (*(actor.name for actor in self._actors), *self._vehicles)
        bases = np.vstack((frame['position'], frame['vehicles'] * (1.0, 1.0, 0.0)))
        for name, at in zip(names, bases, strict=True):
            place = shot.on_picture(at + np.array((0.0, 0.0, LABEL_M)))
            if place is not None:
                spot = (place[0] * width, (place[1] - ABOVE) * height)
                pen.text(spot, name, INK, self._font, 'ms', stroke_width=2, stroke_fill=PAPER)
        corner = (height // 40, height - height // 40)
        pen.text(corner, caption, INK, self._font, 'ls', stroke_width=2, stroke_fill=PAPER)

    def _cast(self, name: str, model_name: str, joints: int) -> _Actor:
        if not joints:
            return _Actor(name, build_figure(self._engine), None)
        try:
            model = model_of(model_name)
            robot = Xml.fromstring(prepare_description(model, with_meshes=True))
        except ConfigurationError:  # The film was recorded on a computer that has its files.
            return _Actor(name, build_figure(self._engine), None)
        with tempfile.TemporaryDirectory(prefix='muster_film_') as folder:
            for mesh in robot.iter('mesh'):
                source = Path(mesh.get('filename', ''))
                if not is_binary_stl(source):
                    continue
                light = Path(folder) / f'{zlib.crc32(bytes(source))}.stl'
                if not light.exists():
                    light.write_bytes(simplify(source.read_bytes()))
                mesh.set('filename', str(light))
            path = Path(folder) / 'robot.urdf'
            path.write_text(Xml.tostring(robot, encoding='unicode'), encoding='utf-8')
            body = pybullet.loadURDF(
                str(path),
                flags=pybullet.URDF_USE_INERTIA_FROM_FILE,
                physicsClientId=self._client,
            )
        names = PolicyFile.of(model).joint_names
        return _Actor(name, body, Skeleton.of(self._client, body, model, names))

    def _place(self, actor: _Actor, position: Array, orientation: Array, angles: Array) -> None:
        if actor.skeleton is None:
            self._put(actor.body, position.tolist(), orientation.tolist())
            return
        # Bullet wants the principal axes of the base, in its centre of mass.
        turn = orientation[np.newaxis]
        center = position + rotations.rotate(turn, np.array([actor.skeleton.base_center]))[0]
        axes = rotations.multiply(turn, np.array([actor.skeleton.base_turn]))[0]
        self._put(actor.body, center.tolist(), axes.tolist())
        for joint, angle in zip(actor.skeleton.joints, angles.tolist(), strict=False):
            pybullet.resetJointState(actor.body, joint, angle, physicsClientId=self._client)

    def _put(self, body: int, at: object, turn: object) -> None:
        pybullet.resetBasePositionAndOrientation(body, at, turn, physicsClientId=self._client)


_BODY = ('position', 'orientation', 'angles')
