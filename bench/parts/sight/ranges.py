# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Range sensors that cast rays at boxes, and fill their readings as real drivers do."""

import math
from dataclasses import dataclass, field

import numpy as np
from scipy.spatial.transform import Rotation

from muster.execution.senses.ranges import RangeReading
from muster.execution.senses.scans import Scan

ROOM = [(-9, -2.2, 0, 30, -2, 3), (-9, 2, 0, 30, 2.2, 3), (-2.2, -2, 0, -2, 2, 3)]
"""A corridor whose far end is out of range. A box is its lowest x, y and z, then its highest."""
END = (20, -2, 0, 20.2, 2, 3)


def mounted(x=0.0, y=0.0, z=0.0, roll=0.0, pitch=0.0, yaw=0.0):
    mount = np.eye(4)
    mount[:3, :3] = Rotation.from_euler('xyz', (roll, pitch, yaw)).as_matrix()
    mount[:3, 3] = x, y, z
    return mount


def box(x, height=1.0, depth=0.3, width=0.6, y=0.0, above=0.0):
    return x, y - width / 2, above, x + depth, y + width / 2, height


@dataclass
class Sensor:
    """`is_covered` takes the bearings and elevations [deg] of rays in the base frame."""

    mount: np.ndarray
    frame: str
    is_covered: object = None
    sway_rad: float = 0.0
    sender: str = ''
    rng: np.random.Generator = field(default_factory=lambda: np.random.default_rng(1))

    def fit(self, robot, things):
        """Send with the drivers of a robot, which has `now`, `at` and `yaw`."""
        self.robot, self.things = robot, things
        robot.drivers[self.frame + self.sender] = lambda: self.send
        return self

    def cover(self, degrees=180):
        self.is_covered = lambda bearing, elevation: np.abs(bearing) <= degrees / 2

    def cast(self, bearings, elevations):
        """Return the mount, the rays in the sensor's frame, and their lengths."""
        robot, sway = self.robot, self.sway_rad * math.sin(7 * self.robot.now)
        mount = mounted(roll=sway, pitch=sway) @ self.mount
        level = np.cos(elevations) * np.exp(1j * bearings)
        rays = np.column_stack((level.real, level.imag, np.sin(elevations)))
        pose = mounted(robot.at.real, robot.at.imag, yaw=robot.yaw) @ mount
        eye, ways = pose[:3, 3], rays @ pose[:3, :3].T + 1e-12
        metres = np.where(ways[:, 2] < 0, -eye[2] / ways[:, 2], np.inf)
        by_axis = np.ascontiguousarray(ways.T)
        for one in self.things:
            sides = (np.reshape(one, (2, 3, 1)) - eye[:, np.newaxis]) / by_axis
            enters, leaves = np.minimum(*sides).max(axis=0), np.maximum(*sides).min(axis=0)
            metres = np.where((enters > 0) & (enters < leaves), np.minimum(metres, enters), metres)
        if self.is_covered is not None:
            x, y, z = (rays @ self.mount[:3, :3].T).T
            metres[self.is_covered(*np.degrees((np.arctan2(y, x), np.arcsin(z))))] = np.inf
        return mount, rays, metres + self.rng.normal(0, 0.01, len(rays))


@dataclass
class Lidar(Sensor):
    """Its pattern does not repeat. A driver with an `offset` adds that to all points, also to the
    zeros that mean no return."""

    rays: int = 2000
    view_deg: tuple = (180, -7, 52)
    near_m: float = 0.1
    offset: bool = False

    def send(self, ranges):
        aside, low, high = np.radians(self.view_deg)
        angles = self.rng.uniform((-aside, low), (aside, high), (self.rays, 2)).T
        mount, rays, metres = self.cast(*angles)
        is_valid = (metres > self.near_m) & (metres < 20)
        points = rays * np.where(is_valid, metres, 0.0)[:, np.newaxis]
        if self.offset:
            points, mount = points @ mount[:3, :3].T + mount[:3, 3], np.eye(4)
        points = points[points.any(axis=1)]
        reading = RangeReading(points, np.zeros(len(points), bool), mount)
        ranges.hear('points', reading, self.robot.now, self.frame, self.sender)


@dataclass
class Scanner(Sensor):
    no_return: float = math.inf
    beams: tuple = (360, 360)
    """The least and the most in a scan."""
    first_rad: float = -math.pi
    span_rad: float = math.tau
    far_m: float = 25.0

    def send(self, ranges):
        count = self.rng.integers(*self.beams, endpoint=True)
        bearings = self.first_rad + self.span_rad / count * np.arange(count)
        mount, _, metres = self.cast(bearings, np.zeros(count))
        metres[metres > self.far_m] = self.no_return
        scan = Scan(metres, self.first_rad, self.span_rad / count, 0.05, self.far_m)
        ranges.hear_scan(scan, lambda: mount, self.robot.now, self.frame, self.sender)


def livox(**more):
    """As on a G1, upside down."""
    return Lidar(mounted(z=1.265, roll=math.pi, pitch=0.051), 'livox', **more)


def d435(pitch=0.831, **more):
    mount = mounted(0.054, 0.018, 1.267, pitch=pitch)
    return Lidar(mount, 'camera', rays=1500, view_deg=(43, -29, 29), near_m=0.28, **more)


def scanner(**more):
    return Scanner(**{'mount': mounted(z=0.3), 'frame': 'laser', **more})


RANGES = {
    'livox': lambda: [livox()],
    'livox_with_offset': lambda: [livox(offset=True)],
    'g1': lambda: [livox(rays=4000), d435()],
    'depth': lambda: [d435()],
    'scan': lambda: [scanner(far_m=8.0)],
    'scan_with_nan': lambda: [scanner(no_return=math.nan, beams=(448, 453))],
}
"""The range sensors of a rig."""
