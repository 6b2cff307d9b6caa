# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A person whom a camera is shown is found where they stand."""

import math

import numpy as np
import pytest
from scipy.spatial.transform import Rotation

from muster.models.vision.positions import Lens, mounted, position
from muster.models.vision.settings import MountEntry

LENS = Lens(0.65, 0.87, 0.52, 0.48)


def shown(mount, x, y, z):
    """The place in the picture and the depth of a point."""
    turn = Rotation.from_euler('ZY', (mount.yaw, mount.pitch))
    ahead, left, up = turn.inv().apply((x - mount.x, y - mount.y, z - mount.height))
    return LENS.cx - LENS.fx * left / ahead, LENS.cy - LENS.fy * up / ahead, ahead


@pytest.mark.parametrize('seed', range(10))
def test_the_floor_and_the_depth_give_the_true_place(seed):
    random = np.random.default_rng(seed)
    x, y, pitch, yaw = random.uniform((-0.2, -0.2, 0.1, -3), (0.2, 0.2, 0.4, 3))
    mount = MountEntry(x=x, y=y, height=1.3, pitch=pitch, yaw=yaw)
    bearing, metres = yaw + random.uniform(-0.4, 0.4), random.uniform(2.5, 6)
    at = metres * math.cos(bearing), metres * math.sin(bearing)
    u, v, _ = shown(mount, *at, 0.0)
    box = np.array((u - 0.05, v - 0.2, u + 0.05, v))
    assert position(box, LENS, mounted(mount)) == pytest.approx(at)
    assert position(box, LENS, mounted(mount), np.full((48, 64), np.nan)) == pytest.approx(at)

    u, v, depth_m = shown(mount, *at, 0.9)
    depth = np.full((48, 64), 15.0)
    depth[::2], depth[::8] = (
        depth_m,
        0.0,
    )  # The background shows through, and some depths are unknown.
    box = np.array((u - 0.1, v - 0.2, u + 0.1, v + 0.2))
    assert position(box, LENS, mounted(mount), depth) == pytest.approx(at)


def test_somebody_whose_feet_are_below_the_picture_is_taken_to_be_nearer():
    to_base = mounted(MountEntry(height=1.3, pitch=0.2))
    seen, cut = (position(np.array((0.4, 0, 0.64, v)), LENS, to_base)[0] for v in (0.97, 1.0))
    assert 0 < cut < 0.6 * seen
