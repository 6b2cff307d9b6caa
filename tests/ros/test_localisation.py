# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lookups along the tf tree."""

from __future__ import annotations

import math

import pytest
from geometry_msgs.msg import Point, Pose, Quaternion, TransformStamped

from muster.ros.skills.transform_tree import PendingTransformError, TransformError, TransformTree

STEP = Pose(position=Point(x=1.0, y=1.0))


def transform(parent: str, child: str, x: float, y: float, yaw: float = 0.0) -> TransformStamped:
    one = TransformStamped(child_frame_id=child)
    one.header.frame_id, one.header.stamp.sec = parent, 1
    one.transform.translation.x, one.transform.translation.y = x, y
    one.transform.rotation.z, one.transform.rotation.w = math.sin(yaw / 2), math.cos(yaw / 2)
    return one


def test_the_chain_may_pass_a_common_parent_and_frames_that_are_upside_down() -> None:
    tree = TransformTree()
    flipped = transform('mount', 'odom', 0.0, 0.0)
    flipped.transform.rotation = Quaternion(x=1.0, w=0.0)
    for one in (transform('earth', '/map', 1.0, 0.0), flipped):
        tree.add(one, 0.0)
    with pytest.raises(TransformError, match='mount'):
        tree.express(STEP, 'odom', 'map', 0.0)
    tree.add(transform('earth', 'mount', 5.0, 2.0, math.pi / 2), 0.0)
    tree.add(transform('earth', 'mount', math.nan, 0.0), 0.0)
    found = tree.express(STEP, 'odom', 'map', 0.0)
    assert (found.x, found.y, found.yaw) == pytest.approx((5.0, 3.0, math.pi / 2))


def test_only_static_transforms_last_and_a_repeated_stamp_renews_nothing() -> None:
    tree = TransformTree()
    tree.add(transform('map', 'site', 1.0, 0.0), 0.0, is_static=True)
    for now in (0.0, 9.0):
        tree.add(transform('site', 'odom', 1.0, 0.0), now)
    assert tree.express(STEP, 'site', 'map', 5.0).x == 2.0
    with pytest.raises(TransformError, match='expired'):
        tree.express(STEP, 'odom', 'map', 5.0)


def test_a_loop_of_frames_is_no_chain() -> None:
    tree = TransformTree()
    for parent, child in ('ab', 'ba'):
        tree.add(transform(parent, child, 0.0, 0.0), 0.0)
    with pytest.raises(TransformError):
        tree.express(STEP, 'a', 'map', 0.0)


def turning_head(*yaws: float, first_s: int = 100) -> TransformTree:
    """One transform a second, under a camera that is fixed 1 m ahead in the head."""
    tree = TransformTree(history_s=10.0)
    tree.add(transform('head', 'camera', 1.0, 0.0), 0.0, is_static=True)
    for number, yaw in enumerate(yaws):
        one = transform('base', 'head', 0.0, 0.0, yaw)
        one.header.stamp.sec = first_s + number
        tree.add(one, float(number))
    return tree


@pytest.mark.parametrize(('stamp_s', 'yaw'), [(100.0, 0.0), (100.25, 0.75), (101.5, math.pi)])
def test_a_lookup_at_a_stamp_interpolates_the_shorter_way(stamp_s: float, yaw: float) -> None:
    found = turning_head(0.0, 3.0, -3.0).between('camera', 'base', 0.0, stamp_s)
    assert found[:2, 3] == pytest.approx((math.cos(yaw), math.sin(yaw)))


@pytest.mark.parametrize('stamp_s', [0.0, 99.9, 102.1, 5000.0])
def test_a_transform_that_changes_is_never_extrapolated(stamp_s: float) -> None:
    with pytest.raises(TransformError) as raised:
        turning_head(0.0, 0.5, 1.0).between('camera', 'base', 0.0, stamp_s)
    assert isinstance(raised.value, PendingTransformError) == (stamp_s == 102.1)


def test_a_transform_at_rest_holds_on_any_clock_while_it_keeps_coming() -> None:
    tree = turning_head(0.5, 0.5, 0.5)
    assert tree.between('camera', 'base', 1.5, 5000.0)[1, 3] == pytest.approx(math.sin(0.5))
    with pytest.raises(TransformError, match='expired'):
        tree.between('camera', 'base', 2.5, 5000.0)
