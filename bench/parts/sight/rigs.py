# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The camera rigs of `sight.py`, and their true pictures.

Nothing here uses muster's geometry. OpenCV projects the people, and gives the ray of each pixel.
"""

from __future__ import annotations

import cmath
import math
import random
from collections.abc import Sequence
from dataclasses import dataclass, replace
from typing import Any

import cv2
import numpy as np
from parts.sight.ranges import RANGES

WIDTH, HEIGHT, BLOCK = 320, 240, 4
"""Pixels of a picture, and along one side of a pixel of its depth."""
MOUNTS = {
    'g1': (1.26, 0.05, 0.831),
    'guide': (1.26, 0.12, 0.262),
    'small': (1.1, 0.07, 0.35),
    'chest': (1.15, 0.15, 0.5),
    'tall': (1.65, 0.1, 0.6),
    'level': (1.5, 0.1, 0.05),
}
"""Height [m], place ahead of the centre [m] and pitch [rad]. `g1` is the D435 of Unitree's G1."""
LENSES = {
    'narrow': (308.0, 'plumb_bob', (0.0,) * 5),
    'usual': (208.0, 'plumb_bob', (-0.05, 0.06, 0.001, -0.001, -0.02)),
    'barrel': (185.0, 'plumb_bob', (-0.28, 0.07, 0.0, 0.0, 0.0)),
    'wide': (165.0, 'rational_polynomial', (0.9, 0.1, 0.0, 0.0, 0.0, 1.15, 0.25, 0.0)),
    'fisheye': (160.0, 'equidistant', (-0.01, 0.04, -0.04, 0.007)),
}
"""The focal length in pixels, the model of distortion and its coefficients."""
DEPTHS = ('none', 'none', 'metres', 'millimetres', 'holes')
"""`metres` has the special values of REP 117. With `holes`, dark clothes give no depth."""
HEADS = ('fixed', 'fixed', 'tf', 'nods', 'scans')
"""All but `fixed` tell their pose at the time of each picture."""
FAILURES = ('black', 'white', 'noise', 'frozen', 'silent', 'turned', 'raised', 'late')
FAILURES += ('other_clock', 'body_frame', 'uncalibrated')
RANGE_FAILURES = ('silent', 'covered', 'front_covered')
FROM_THE_START = FAILURES[-4:]
OPTICAL = np.array(((0.0, 0.0, 1.0), (-1.0, 0.0, 0.0), (0.0, -1.0, 0.0)))
BODY_M, NEAREST_DEPTH_M, HALL_M = 0.2, 0.4, 12.0
"""The radius of a person's trunk, the least depth that is measured, and the farthest wall."""
Shelf = tuple[float, float, float, float]
"""West, south, east and north [m]. It is higher than any camera."""


@dataclass(frozen=True)
class Rig:
    """One camera on one robot, and the people whom it meets."""

    seed: int
    mount: str
    lens: str
    is_rectified: bool
    depth: str
    head: str
    sway: float
    """[rad] of the gait, in pitch and in roll."""
    period_s: float
    delay_s: float
    visible_m: float
    """Of a person's height, that the detector needs."""
    person_m: float
    failure: str
    has_driver: bool
    """Another driver reports on `neighbours` that it senses nobody."""
    separation_m: float | None
    """None for a team file without `people`."""
    ranges: str = ''
    """Its range sensors, by their name in `RANGES`."""
    range_failure: str = ''
    """`silent` befalls only the first of them."""

    @property
    def is_sound(self) -> bool:
        return not (self.failure or self.range_failure)


def draw_rig(seed: int) -> Rig:
    """Every fourth rig has a failure."""
    rng = random.Random(f'{seed}/sight')
    return Rig(
        seed,
        rng.choice(list(MOUNTS)),
        rng.choice(list(LENSES)),
        rng.random() < 0.5,
        rng.choice(DEPTHS),
        rng.choice(HEADS),
        round(rng.uniform(0.0, 0.035), 3),
        rng.choice((0.2, 0.4, 0.4, 0.5)),
        rng.choice((0.1, 0.2, 0.3, 0.5)),
        rng.choice((0.0, 0.3)),
        round(rng.uniform(1.6, 1.95), 2),
        FAILURES[seed // 4 % len(FAILURES)] if seed % 4 == 3 else '',
        rng.random() < 0.2,
        rng.choice((None, None, *[0.0] * 7, 1.0)),
    )


def with_ranges(rig: Rig) -> Rig:
    """Half of the rigs get range sensors, which fail in a third of those with a sound camera."""
    rng = random.Random(f'{rig.seed}/ranges')
    if rng.random() < 0.5:
        return rig
    failure = rng.choice(RANGE_FAILURES) if rig.seed % 4 == 1 else ''
    return replace(rig, ranges=rng.choice(list(RANGES)), range_failure=failure)


def as_g1(rig: Rig) -> Rig:
    """The same people and detector, with the sound sensors of a G1, and without a separation."""
    camera = {'mount': 'g1', 'lens': 'usual', 'head': 'fixed', 'failure': ''}
    people = None if rig.separation_m is None else 0.0
    return replace(rig, **camera, separation_m=people, ranges='g1', range_failure='')


def camera_pose(rig: Rig, now: float, walks: float, failure: str = '') -> Any:
    """Return the transform from the optical frame to the floor. `walks` is from 0 to 1."""
    height, ahead_m, pitch = MOUNTS[rig.mount]
    pitch += 0.15 * math.sin(math.pi * now) * (rig.head == 'nods')
    yaw = 0.35 * math.sin(math.pi * now / 2) * (rig.head == 'scans')
    pitch += walks * rig.sway * math.sin(11.3 * now)
    roll = walks * rig.sway * math.sin(5.65 * now)
    yaw, pitch = (1.6 if failure == 'turned' else yaw), (-1.3 if failure == 'raised' else pitch)
    turns = (np.array(one, float) for one in ((0, 0, yaw), (0, pitch, 0), (roll, 0, 0)))
    pose = np.eye(4)
    pose[:3, :3] = np.linalg.multi_dot([*(cv2.Rodrigues(one)[0] for one in turns), OPTICAL])
    pose[:3, 3] = ahead_m, 0.0, height
    return pose


class TrueCamera:
    """Takes the pictures of one rig, and has a faultless detector."""

    def __init__(self, rig: Rig) -> None:
        focal, model, d = LENSES[rig.lens]
        k = np.array(((focal, 0, WIDTH / 2 - 4), (0, 1.004 * focal, HEIGHT / 2 + 3), (0, 0, 1)))
        size, self._rig, self._noise = (WIDTH, HEIGHT), rig, np.random.default_rng(rig.seed)
        if model == 'equidistant':
            p = cv2.fisheye.estimateNewCameraMatrixForUndistortRectify(k, np.array(d), size, None)
        else:
            p = cv2.getOptimalNewCameraMatrix(k, np.array(d), size, 0.0)[0]
        self.info = {'width': WIDTH, 'height': HEIGHT, 'k': k, 'distortion_model': model, 'd': d}
        self.info['p'] = np.column_stack((p, np.zeros(3)))
        self._k, self._d = (p, np.zeros(5)) if rig.is_rectified else (k, np.array(d))
        self._cv: Any = cv2.fisheye if model == 'equidistant' and not rig.is_rectified else cv2
        pixels = np.dstack(np.meshgrid(*(np.arange(BLOCK / 2, n, BLOCK) for n in size)))
        until = (cv2.TERM_CRITERIA_COUNT + cv2.TERM_CRITERIA_EPS, 200, 1e-6)
        flat = self._cv.undistortPoints(pixels.reshape(-1, 1, 2), self._k, self._d, criteria=until)
        self._rays = np.dstack((flat.reshape(pixels.shape), np.ones(pixels.shape[:2])))
        assert abs(self._project(self._rays.reshape(-1, 3)) - pixels.reshape(-1, 2)).max() < 0.1
        self._widest = 1.05 * np.linalg.norm(flat, axis=-1).max()
        ring, heights = BODY_M * np.exp(1j * np.r_[0 : math.tau : 17j]), np.r_[0:1:20j]
        self._ring, self._heights = np.tile(ring, 20), np.repeat(rig.person_m * heights, 17)

    def shoot(
        self,
        pose: Any,
        robot: complex,
        yaw: float,
        person: complex | None,
        shelves: Sequence[Shelf],
    ) -> tuple[Any, Any, list[tuple[float, ...]]]:
        """Return the picture, its depth, and the box of the person if they are detected."""
        turn = cv2.Rodrigues(np.array((0.0, 0.0, yaw)))[0] @ pose[:3, :3]
        eye, height = robot + cmath.rect(pose[0, 3], yaw), pose[2, 3]
        rays = self._rays @ turn.T
        flat, up = rays[..., 0] + 1j * rays[..., 1], rays[..., 2]
        is_person, boxes = np.zeros(up.shape, bool), []
        with np.errstate(all='ignore'):
            depth = np.minimum(
                np.where(up < 0, -height / up, np.inf), HALL_M / np.hypot(abs(flat), up)
            )
            for west, south, east, north in shelves:
                xs = (west - eye.real) / flat.real, (east - eye.real) / flat.real
                ys = (south - eye.imag) / flat.imag, (north - eye.imag) / flat.imag
                enters = np.maximum(np.minimum(*xs), np.minimum(*ys))
                is_hit = (enters > 0) & (enters < np.minimum(np.maximum(*xs), np.maximum(*ys)))
                depth = np.where(is_hit, np.minimum(depth, enters), depth)
            if person is not None:
                along = (person - eye) / flat
                hit = along.real - np.sqrt((BODY_M / abs(flat)) ** 2 - along.imag**2)
                is_person = (hit > 0) & (hit < depth) & (height + up * hit < self._rig.person_m)
                depth = np.where(is_person, hit, depth)
                boxes = self._boxes(person - eye, height, turn, is_person)
        spot = 2 * (eye + flat * depth)
        grey = np.where(is_person, 200, 80 + 50 * ((spot.real // 1 + spot.imag // 1) % 2))
        return self.picture(grey, 8), self._measured(depth, is_person), boxes

    def picture(self, grey: Any, noise: int) -> Any:
        """Return a picture with some levels of brightness, and a sensor's noise."""
        levels = (grey + self._noise.integers(0, noise, self._rays.shape[:2])).astype(np.uint8)
        large = cv2.resize(levels, (WIDTH, HEIGHT), interpolation=cv2.INTER_NEAREST)
        return cv2.cvtColor(large, cv2.COLOR_GRAY2RGB)

    def static(self) -> Any:
        """Return a picture of mere noise."""
        return self._noise.integers(0, 256, (HEIGHT, WIDTH, 3), np.uint8)

    def _project(self, points: Any) -> Any:
        zero = np.zeros(3)
        pixels = self._cv.projectPoints(points[:, None], zero, zero, self._k, self._d)[0]
        return pixels.reshape(-1, 2)

    def _boxes(self, at: complex, height: float, turn: Any, is_person: Any) -> list[Any]:
        around = at + self._ring
        points = np.column_stack((around.real, around.imag, self._heights - height)) @ turn
        is_ahead = np.hypot(points[:, 0], points[:, 1]) < self._widest * points[:, 2]
        if not (is_ahead.any() and is_person.any()):
            return []
        size = np.array((WIDTH, HEIGHT))
        shares = self._project(points[is_ahead]) / size
        is_in = ((shares >= 0) & (shares <= 1)).all(axis=1)
        heights = self._heights[is_ahead][is_in]
        shown_m = np.ptp(heights) + self._rig.person_m / 19 if heights.size else 0.0
        if shown_m < self._rig.visible_m and is_person.mean() < 0.2:
            return []
        # The outermost pixels that they cover take the box up to the picture's edge.
        covered = (np.argwhere(is_person)[:, ::-1] + 0.5) * BLOCK
        covered = np.where(covered < BLOCK, 0, np.where(covered > size - BLOCK, size, covered))
        shares = np.vstack((shares[is_in], covered / size))
        return [(*shares.min(axis=0), *shares.max(axis=0))]

    def _measured(self, depth: Any, is_person: Any) -> Any:
        kind = self._rig.depth
        if kind == 'none':
            return None
        depth = depth * (1 + 0.004 * depth * self._noise.standard_normal(depth.shape))
        if kind == 'metres':
            return np.where(depth < NEAREST_DEPTH_M, -np.inf, np.where(depth > 8, np.inf, depth))
        is_lost = self._noise.random(depth.shape) < np.where(
            is_person & (kind == 'holes'), 0.97, 0.03
        )
        return np.where(is_lost | (depth < NEAREST_DEPTH_M) | (depth > 8), 0.0, depth.round(3))
