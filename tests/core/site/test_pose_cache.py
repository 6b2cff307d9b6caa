# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A roadmap remembers the poses that return, and forgets those that a robot has walked through."""

import gc
from collections import Counter

from tests.small_sites import ring

from muster.core.site.pose_cache import KEPT, QUEUED, PoseCache
from muster.core.types import Pose2D


def test_a_roadmap_does_not_grow_while_a_robot_walks():
    roadmap, objects = ring().roadmap(), []
    for number in range(3 * QUEUED):
        if number in (QUEUED + 1, 3 * QUEUED - 1):
            gc.collect()
            objects.append(len(gc.get_objects()))
        x = 1 + number / QUEUED
        assert abs(roadmap.distance(Pose2D(x, 0.0), Pose2D(8.0, 0.0)) - (8 - x)) < 1e-9
    assert objects[1] - objects[0] < 50


def test_the_stops_of_a_long_backlog_are_computed_at_most_twice():
    cache, computed = PoseCache(), Counter()
    for turn in range(4):
        for stop in range(2000):
            for key in (stop, ('robot', turn, stop // 10)):
                if key not in cache.entries:
                    computed[key] += cache.add(key, 1)
    assert max(computed.values()) == 2


def test_poses_that_return_are_bounded_too():
    cache = PoseCache()
    for number in range(3 * KEPT):
        for key in (number, number - QUEUED - 1):
            if key not in cache.entries:
                cache.add(key, number)
            assert key in cache.entries
        assert len(cache.entries) <= QUEUED + KEPT
