# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Odometry in a frame of its own, and where that lies in the map.

The message of transforms is stood in for, with the fields of the real one.
"""

from __future__ import annotations

import math
from types import SimpleNamespace
from typing import Any

import pytest
from geometry_msgs.msg import TransformStamped

from muster.core.types import Pose2D
from muster.ros.skills.localisation import Localisation


def transform(parent: str, child: str, x: float, y: float, yaw: float) -> TransformStamped:
    one = TransformStamped(child_frame_id=child)
    one.header.frame_id = parent
    one.transform.translation.x, one.transform.translation.y = x, y
    one.transform.rotation.z, one.transform.rotation.w = math.sin(yaw / 2), math.cos(yaw / 2)
    return one


@pytest.fixture
def localisation() -> Localisation:
    deaf: Any = SimpleNamespace(create_subscription=lambda *_: None, guard=lambda one: one)
    return Localisation(deaf, deaf, transforms=None)


def test_a_robot_is_where_its_odometry_says_in_the_frame_that_was_localised(
    localisation: Localisation,
) -> None:
    step = Pose2D(1.0, 0.0, math.pi)
    assert localisation.in_map(step, 'odom') is None, 'nobody has said yet'
    assert localisation.in_map(step, 'map') == step
    quarter = transform('map', 'odom', 5.0, 2.0, math.pi / 2)
    wheel = transform('odom', 'wheel', 9.0, 9.0, 0.0)
    lost = transform('map', 'odom', math.nan, 0.0, 0.0)
    localisation.hear(SimpleNamespace(transforms=[quarter, wheel, lost]))
    found = localisation.in_map(step, 'odom')
    assert found is not None
    assert (found.x, found.y, found.yaw) == pytest.approx((5.0, 3.0, -math.pi / 2))
    assert localisation.in_map(step, 'wheel') is None
