# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Cameras and people whose pictures OpenCV projects, so that muster does not judge itself."""

from dataclasses import dataclass, field

import cv2
import numpy as np
from scipy.spatial.transform import Rotation

from muster.models.vision.camera_reader import CameraReader
from muster.models.vision.lens import Calibration
from muster.models.vision.settings import CameraSource

WIDTH, HEIGHT = 320, 240
OPTICAL = np.array([[0, 0, 1], [-1, 0, 0], [0, -1, 0]], float)
LENSES = {
    'd435': (308.0, 'plumb_bob', (0.0,) * 5),
    'barrel': (185.0, 'plumb_bob', (-0.28, 0.07, 0.002, -0.003, 0.0)),
    'pincushion': (260.0, 'plumb_bob', (0.12, -0.05, 0.0, 0.001, 0.01)),
    'rational': (160.0, 'rational_polynomial', (0.6, -0.05, 0.001, 0.0, 0.0, 0.95, 0.1, -0.01)),
    'fisheye': (150.0, 'equidistant', (-0.01, 0.04, -0.04, 0.006)),
}


def pose(height=1.26, x=0.0, pitch=0.0, yaw=0.0, roll=0.0):
    matrix = np.eye(4)
    matrix[:3, :3] = Rotation.from_euler('ZYX', (yaw, pitch, roll)).as_matrix() @ OPTICAL
    matrix[:3, 3] = x, 0.0, height
    return matrix


@dataclass(frozen=True)
class Person:
    at: complex
    height: float = 1.75
    radius: float = 0.2
    hidden_m: float = 0.0
    """Something unseen hides them up to this height."""

    def points(self):
        turn, z = np.meshgrid(np.arange(48), np.linspace(self.hidden_m, self.height, 120))
        flat = self.at + self.radius * np.exp(2j * np.pi * turn.ravel() / 48)
        return np.column_stack((flat.real, flat.imag, z.ravel()))


@dataclass
class Camera:
    lens: str = 'd435'
    to_base: np.ndarray = field(default_factory=pose)
    zoom: float | None = None
    """Of a rectified picture's focal length against the raw one's; None for a raw picture."""

    def __post_init__(self):
        focal, self.model, self.d = LENSES[self.lens]
        self.k = np.array([[focal, 0, 157.0], [0, focal * 1.01, 123.0], [0, 0, 1]])
        self.p = np.array([[1, 0, 160.0], [0, 1, 118.0], [0, 0, 1]])
        self.p[(0, 1), (0, 1)] = focal * (self.zoom or 0.9)
        self.opencv = cv2.fisheye if self.model == 'equidistant' else cv2

    @property
    def calibration(self):
        p = np.column_stack((self.p, np.zeros(3)))
        return Calibration(WIDTH, HEIGHT, self.k, p, np.eye(3), self.model, self.d)

    def reader(self, **more):
        topic = 'camera/image_rect_color' if self.zoom else 'camera/image_raw'
        return CameraReader('people', CameraSource(topic=topic, **more))

    def raw_pixels(self, optical):
        zero, points = np.zeros(3), np.ascontiguousarray(optical[:, None])
        return self.opencv.projectPoints(points, zero, zero, self.k, np.array(self.d))[0][:, 0]

    def project(self, points):
        """Places as shares of the picture, and which of them show."""
        optical = (points - self.to_base[:3, 3]) @ self.to_base[:3, :3]
        widest = 4.0 if self.model == 'equidistant' else 1.9  # A polynomial folds back beyond it.
        is_shown = np.hypot(*optical[:, :2].T) < widest * optical[:, 2]
        optical[~is_shown] = 0, 0, 1
        places = raw = self.raw_pixels(optical) / (WIDTH, HEIGHT)
        if self.zoom:
            places = (optical / optical[:, 2:] @ self.p.T)[:, :2] / (WIDTH, HEIGHT)
        for one in (raw, places):
            is_shown &= ((one >= 0) & (one <= 1)).all(axis=1)
        return places, is_shown

    def box(self, person):
        places, is_shown = self.project(person.points())
        if is_shown.sum() < 60:
            return None
        return np.concatenate((places[is_shown].min(axis=0), places[is_shown].max(axis=0)))

    def depth(self, person=None, wall_m=12.0):
        """Along the axis, at a quarter of the size, and which pixels are the person's."""
        pixels = np.dstack(np.meshgrid(np.arange(2.0, WIDTH, 4), np.arange(2.0, HEIGHT, 4)))
        tool, k, d = (cv2, self.p, (0.0,) * 4) if self.zoom else (self.opencv, self.k, self.d)
        flat = tool.undistortPoints(pixels.reshape(-1, 1, 2), k, np.array(d))
        rays = np.dstack((flat.reshape(pixels.shape), np.ones(pixels.shape[:2])))
        rays, (x, y, height) = rays @ self.to_base[:3, :3].T, self.to_base[:3, 3]
        level, up = rays[..., 0] + 1j * rays[..., 1], rays[..., 2]
        with np.errstate(all='ignore'):
            wall = np.where(level.real > 0, (wall_m - x) / level.real, np.inf)
            depth = np.minimum(np.where(up < 0, -height / up, np.inf), wall)
            person = person or Person(1e3 + 0j)
            centre = (person.at - complex(x, y)) / level
            reach = centre.real - np.sqrt((person.radius / abs(level)) ** 2 - centre.imag**2)
            is_own = (reach > 0) & (reach < depth) & (height + up * reach < person.height)
        return np.where(is_own, reach, depth), is_own

    def read(self, person, **more):
        return self.reader().read([self.box(person)], self.calibration, self.to_base, **more)


def drawn_camera(random):
    height, pitch, yaw = random.uniform((0.9, -0.1, -1.0), (1.75, 0.9, 1.0))
    roll = random.choice((0.0, 0.0, 0.0, np.pi, np.pi / 2)) + random.uniform(-0.06, 0.06)
    zoom = random.choice((None, None, 0.6, 0.8, 1.0))
    return Camera(random.choice(list(LENSES)), pose(height, 0.1, pitch, yaw, roll), zoom), yaw
