# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots whose computers are too slow for the network that they walk by best."""

from __future__ import annotations

import pytest

from muster.core.health.handicaps import Handicap
from muster.models.selection.governor import SAFE
from muster.runtime.faults.failures import Failure
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.world import World

from .stage import open_floor

pytestmark = pytest.mark.physics

HOT = Failure('hot', 'fan_failure', severity=150.0, duration_s=10.0)
"""Hotter than usual, so that it takes less time."""


def _walk(world: World, seconds: float) -> list[str]:
    """Both robots walk; returns what the hot one came to walk by."""
    for _ in range(round(seconds * world.ticks_per_second)):
        world.command_all([(0.5, 0.0, 0.0)] * 2)
        world.step()
    changes = [event for event in world.events() if event.kind == 'walks_by']
    assert all(event.robot == 1 for event in changes)
    return [event.detail.partition(':')[0] for event in changes]


def test_a_robot_with_a_hot_computer_goes_down_its_ladder_stands_and_comes_back() -> None:
    starts = RobotStart('cool', (0.0, 0.0, 0.0)), RobotStart('hot', (0.0, 5.0, 0.0))
    world = World(Setup(open_floor(), starts, hoist_after_s=0.0))
    _walk(world, 1.0)
    world.submit(1, HOT)
    assert _walk(world, 12.0) == ['int8', 'distilled', 'hold']
    ((robot, handicap),) = world.snapshot().handicaps
    assert (robot, handicap) == (1, Handicap(0.0, reason="a slow computer: it walks by 'hold'"))
    stood = world.pose(1)
    saved = world.save()
    assert _walk(world, 18.0) == ['distilled', 'int8', 'full']
    assert world.pose(1).x > stood.x + 1.0
    assert not world.snapshot().handicaps
    assert not world.is_down.any()
    ended = world.robots.position.tobytes()
    world.restore(saved)
    _walk(world, 18.0)
    assert world.robots.position.tobytes() == ended


def test_a_robot_with_one_network_is_left_without_when_its_computer_has_no_time() -> None:
    starts = (RobotStart('hot', (0.0, 0.0, 0.0), model='booster_t1'),)
    world = World(Setup(open_floor(), starts, hoist_after_s=0.0))
    world.submit(1, HOT)
    for _ in range(600):
        world.step()
    changes = [event.detail for event in world.events() if event.kind == 'walks_by']
    assert changes == ['safe answer: no good answer for 120 ms']


def test_robots_walk_on_when_networks_or_sensors_fail_them() -> None:
    failures = {
        'poisoned_weights': ['int8', 'full'],
        'model_kill': ['int8', 'full'],
        'memory_pressure': ['int8', 'distilled', 'full'],
        'sensor_nan': [SAFE, 'full'],
    }
    starts = (RobotStart(name, (0.0, 3.0 * n, 0.0)) for n, name in enumerate(failures))
    world = World(Setup(open_floor(), tuple(starts), hoist_after_s=0.0))
    walked_by: dict[str, list[str]] = {name: [] for name in failures}
    verdicts = {}
    for tick in range(round(8.0 * world.ticks_per_second)):
        if tick == world.ticks_per_second:
            for robot, name in enumerate(failures):
                is_sensor = name == 'sensor_nan'
                terms = {'sensor': 'imu', 'duration_s': 0.3} if is_sensor else {'duration_s': 2.0}
                world.submit(robot, Failure(name, name, **terms))
        world.command_all([(0.5, 0.0, 0.0)] * len(failures))
        world.step()
        verdicts.update(world.verdicts())
        for event in world.events():
            if event.change is not None:
                walked_by[world.names[event.robot]].append(event.change.after)
    assert walked_by == failures
    assert all(verdict.has_bitten for verdict in verdicts.values())
    assert len(verdicts) == len(failures)
    assert not world.is_down.any()
    assert min(world.pose(robot).x for robot in range(len(failures))) > 2.5
