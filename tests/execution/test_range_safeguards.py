# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body can stop before what its range sensors show, or have shown."""

import cmath
import math
import random

import numpy as np
import pytest
from pytest import approx
from tests.plane import pose, random_point, ticks

from muster.execution.safeguards.obstacle_stop import stop_before_obstacles
from muster.execution.safeguards.range_memory import Load, RangeMemory, flat
from muster.execution.senses.clouds import CloudView
from muster.execution.skills import Ranges, SkillStep, Twist2D

from .body import BODY, stopping_m, velocity

HERE = 5 + 7j


def test_the_speed_is_the_highest_that_stops_at_the_clearance():
    rng, way, kinds = random.Random(0), np.arange(0, 4, 0.001), set()
    for _ in range(300):
        wish, age_s = random_point(rng, 0.8), rng.uniform(0, 0.5)
        points = np.array([random_point(rng, 1.0) for _ in range(4)])
        step = stop_before_obstacles(
            SkillStep(Twist2D(wish.real, wish.imag, 0.3)), Ranges(points, age_s), BODY
        )
        touches = (
            np.abs(way[:, None] * wish / abs(wish) - points[abs(points) > 0.25]) < 0.25
        ).any(1)
        free_m, speeds = way[touches].min(initial=9) - 0.15, np.linspace(0, abs(wish), 1000)
        best = speeds[stopping_m(speeds) + age_s * speeds <= free_m].max(initial=0)
        if abs(best - 0.05) > 0.003:
            best *= best >= min(0.05, abs(wish))
            assert velocity(step.command) == approx(best * wish / abs(wish), abs=0.003)
            assert (step.command.wz, step.wait is None) == (0.3, best > 0)
            kinds.add((best > 0, best < abs(wish)))
    assert len(kinds) == 3


def cloud(*points, z=0.5):
    return np.array([(at.real, at.imag, z) for at in points]).reshape(-1, 3)


def look(memory, here, now, *seen, covers=lambda at: False, at_edge=None):
    is_covered = np.array([covers(at) for at in flat(memory.around(here))], bool)
    edge = None if at_edge is None else np.full(len(is_covered), at_edge)
    memory.update(cloud(*seen), is_covered, here, now, edge)
    return sorted(flat(memory.hidden(here)), key=abs)


def test_a_point_that_leaves_the_view_stays_in_place_until_the_body_has_left():
    memory = RangeMemory()
    assert look(memory, pose(HERE, math.pi / 2), 0, 1, 1.001) == []
    assert look(memory, pose(HERE + 1, -math.pi / 2), 1) == approx([-1 - 1j])
    assert look(memory, pose(HERE - 1.9j), 1000) == approx([2.9j])
    assert memory.around(pose(HERE))[0, 2] == 0.5
    assert look(memory, pose(HERE - 2.1j), 1001) == []


@pytest.mark.parametrize(
    ('seen', 'hidden'), [((), [1.35]), ((1 + 0.2j,), [1.35]), ((1 + 0.1j,), [1.25, 1.35])]
)
def test_a_thing_that_has_visibly_gone_takes_its_hidden_parts_along(seen, hidden):
    memory = RangeMemory()
    look(memory, pose(HERE), 0, 1, 1.25, 1.35)
    assert look(memory, pose(HERE), 0.1, *seen, covers=lambda at: abs(at) < 1.1) == approx(hidden)


@pytest.mark.parametrize(
    ('later', 'count'),
    [
        (pose(HERE + 0.01, 1.02), 0),
        (pose(HERE + 0.03, 1), 1),
        (pose(HERE + 0.03j, 1), 1),
        (pose(HERE, 1.04), 1),
    ],
)
def test_a_point_at_the_edge_that_vanishes_before_a_body_at_rest_has_gone(later, count):
    memory = RangeMemory()
    for now in ticks(11, 10):
        look(memory, pose(HERE, 1), now, 1)
    assert len(look(memory, later, 11.5, at_edge=True)) == 1
    assert len(look(memory, later, 11.7, at_edge=False)) == 1
    assert len(look(memory, later, 11.75, at_edge=True)) == count


def test_a_point_that_was_last_seen_while_stopping_stays_until_it_is_forgotten():
    memory = RangeMemory()
    for now in ticks(10.5, 10):
        look(memory, pose(HERE), now, 1, 2, 2j + 1)
    memory.forget(pose(HERE), 1.5)
    assert look(memory, pose(HERE), 100) == approx([2, 2j + 1])
    assert look(memory, pose(HERE, level='up'), 101) == []


@pytest.mark.parametrize(
    ('bearing', 'elevation', 'metres', 'is_covered'),
    [
        *(
            (0.4, 0.15, 1, True),
            (-0.4, -0.25, 0.66, True),
            (0, 0, 0.64, False),
            (0, 0, 2.1, False),
        ),
        *((0.47, 0, 1, False), (-0.47, 0, 1, False), (0, 0.17, 1, False), (0, -0.27, 1, False)),
    ],
)
def test_a_field_of_view_is_what_lies_well_within_the_newest_rays(
    bearing, elevation, metres, is_covered
):
    def ray(bearing, elevation, metres):
        return origin + cloud(
            cmath.rect(metres * math.cos(elevation), bearing), z=metres * math.sin(elevation)
        )

    field, origin = CloudView(), np.array([0.2, 0.1, 1.0])
    assert not field.covers(ray(bearing, elevation, metres))[0].any()
    rays = [ray(x, y, 2) for x in np.linspace(-0.5, 0.5, 30) for y in np.linspace(-0.3, 0.2, 15)]
    field.take(np.vstack(rays), origin, np.eye(3))
    assert field.covers(ray(bearing, elevation, metres))[0].all() == is_covered
    field.take(ray(3, 0, 2), origin, np.eye(3))
    assert not field.covers(ray(bearing, elevation, metres))[0].any()


@pytest.mark.parametrize(('moved', 'now'), [(0.31, 11), (0, 13)])
def test_only_what_was_in_reach_during_the_lift_is_the_load(moved, now):
    load, later = Load(), pose(HERE + moved)
    assert list(load.covers(cloud(0.4), 0.0, pose(HERE), 9)) == [False]
    assert list(load.covers(cloud(0.4, 0.9), 0.8, pose(HERE), 10)) == [True, False]
    assert load.is_lifting
    assert list(load.covers(cloud(0.49, 0.51), 0.8, later, now)) == [True, False]
    load.covers(cloud(), 0.8, later, now + 2.75)
    assert list(load.covers(cloud(0.4), 0.8, later, now + 2.75)) == [True]
    load.covers(cloud(), 0.8, later, now + 5.75)
    assert list(load.covers(cloud(0.4), 0.8, later, now + 6)) == [False]
