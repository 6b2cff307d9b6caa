# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A world as a plain object: both models and both tiers in it, back in time, many at once."""

import gc
import hashlib
import math
from dataclasses import fields

import numpy as np
import pytest

from muster.runtime.faults.failures import Failure
from muster_sim.batch import Batch, Exercise
from muster_sim.requests import Grip
from muster_sim.sensors.suite import SensorSuite
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.snapshot import Snapshot
from muster_sim.verdict import Verdict
from muster_sim.world import World

from .stage import open_floor, warehouse

pytestmark = pytest.mark.physics

MIXED = (
    RobotStart('g1', (0.0, 0.0, 0.0)),
    RobotStart('k1', (0.0, 3.0, 0.0), tier='kinematic'),
    RobotStart('t1', (0.0, 6.0, 0.0), model='booster_t1'),
)


def _digest(state: Snapshot) -> str:
    digest = hashlib.sha256()
    for field in fields(state):
        value = getattr(state, field.name)
        is_array = isinstance(value, np.ndarray)
        digest.update(value.tobytes() if is_array else repr(value).encode())
    return digest.hexdigest()


def _walk(world: World, velocity: tuple[float, float, float], ticks: int) -> None:
    for _ in range(ticks):
        world.command_all(np.tile(velocity, (len(world.names), 1)))
        world.step()


@pytest.fixture(scope='module')
def mixed() -> World:
    return World(Setup(open_floor(), MIXED, hoist_after_s=0.0))


@pytest.mark.parametrize('velocity', [(0.5, 0.0, 0.0), (0.0, 0.2, 0.0), (0.0, 0.0, 0.5)])
def test_both_models_and_both_tiers_move_as_they_are_told(
    mixed: World, velocity: tuple[float, float, float]
) -> None:
    mixed.reset()
    _walk(mixed, velocity, 150)
    seen = []
    for _ in range(100):
        _walk(mixed, velocity, 1)
        state = mixed.snapshot()
        seen.append(np.column_stack((state.velocity[:, :2], state.rotation_rate[:, 2])))
    np.testing.assert_allclose(np.mean(seen, axis=0), np.tile(velocity, (3, 1)), atol=0.08)
    assert not mixed.events()


def test_a_saved_moment_comes_back_bit_by_bit() -> None:
    """With a parcel in somebody's hands, and a push under way."""
    robots = (
        RobotStart('g1', (5.5, 0.0, 0.0)),
        RobotStart('t1', (0.2, 0.0, 0.0), 1.0, 'booster_t1'),
    )
    world = World(Setup(warehouse(), robots))
    world.submit(1, Grip(0, True))
    _walk(world, (-0.2, 0.0, 0.0), 80)
    world.submit(2, Failure('t1', 'push', 30.0, 1.0))
    _walk(world, (-0.2, 0.0, 0.0), 2)
    saved = world.save()
    _walk(world, (-0.2, 0.0, 0.1), 150)
    first, verdicts = _digest(world.snapshot()), world.verdicts()
    assert [number for number, _ in verdicts] == [1, 2]
    world.submit(3, Grip(0, False))
    _walk(world, (0.0, 0.0, 0.0), 80)
    assert not world.snapshot().is_holding[0]
    world.restore(saved)
    assert world.snapshot().is_holding[0]
    _walk(world, (-0.2, 0.0, 0.1), 150)
    assert _digest(world.snapshot()) == first
    assert world.verdicts() == verdicts


def test_a_world_that_is_gone_takes_nothing_from_the_next() -> None:
    """Bullet gives both the same number."""
    setup = Setup(open_floor(), MIXED[:1])
    first = World(setup)
    moment = first.save()
    first.close()
    second = World(setup)
    del first, moment
    gc.collect()
    second.reset()
    assert second.time_s == 0.0


def test_a_reset_gives_the_run_of_its_seed(mixed: World) -> None:
    runs = []
    for seed in (4, 5, 4):
        mixed.reset(seed)
        _walk(mixed, (0.5, 0.0, 0.0), 50)
        runs.append(_digest(mixed.snapshot()))
    assert runs[0] == runs[2] != runs[1]


def test_a_kinematic_robot_stops_at_walls_and_cannot_be_pushed() -> None:
    start = RobotStart('k', (5.5, 0.0, 0.0), tier='kinematic')
    world = World(Setup(warehouse(), (start,)))
    world.submit(1, Failure('k', 'push'))
    ((_, verdict),) = world.verdicts()
    assert not verdict.accepted
    assert 'kinematic' in verdict.detail
    world.submit(2, Grip(0, True))
    _walk(world, (0.6, 0.0, 0.0), 400)
    assert world.pose(0).x < max(world.setup.world.bounds[2], 0.0)
    state = world.snapshot()
    assert state.parcel_position[2, 2] > 0.5, 'the parcel should be in its hands'
    assert np.hypot(*(state.parcel_position[2] - state.position[0])[:2]) < 0.6


def test_sensors_err_a_little_and_the_same_way_for_the_same_seed(mixed: World) -> None:
    mixed.reset()
    suites = [SensorSuite(3, seed) for seed in (1, 1, 2)]
    for _ in range(100):
        _walk(mixed, (0.5, 0.0, 0.0), 1)
        truth = mixed.snapshot()
        first, again, other = (suite.read(truth) for suite in suites)
    assert _digest(first) == _digest(again) != _digest(other)
    assert 0.0 < np.abs(first.position - truth.position).max() < 0.06
    assert 0.0 < np.abs(first.angles - truth.angles).max() < 0.01
    counted = first.dead_reckoning[:, :2] - truth.position[:, :2]
    assert 0.0 < np.abs(counted).max() < 0.3


def _look(state: Snapshot) -> np.ndarray:
    return state.position


def _ahead(state: Snapshot) -> np.ndarray:
    return state.velocity[:, 0]


@pytest.mark.timeout(600)
def test_a_batch_steps_worlds_apart_from_each_other() -> None:
    start = RobotStart('k', (0.0, 0.0, 0.0), tier='kinematic')
    exercise = Exercise(_look, _ahead, most_s=1.0)
    batch = Batch(Setup(open_floor(), (start,)), exercise, worlds=3, processes=2)
    try:
        assert batch.reset().shape == (3, 1, 3)
        wanted = np.zeros((3, 1, 3))
        wanted[:, 0, 0] = (0.0, 0.2, 0.4)
        for _ in range(4):
            seen, reward, over = batch.step(wanted)
            assert not over.any()
        assert reward[:, 0] == pytest.approx([0.0, 0.2, 0.4])
        assert seen[0, 0, 0] == 0.0 < seen[1, 0, 0] < seen[2, 0, 0]
        assert batch.step(wanted)[2].all()
        assert batch.step(wanted)[0][2, 0, 0] < seen[2, 0, 0]
    finally:
        batch.close()


def test_a_verdict_says_the_same_in_words_and_numbers(mixed: World) -> None:
    mixed.reset()
    mixed.submit(1, Failure('g1', 'push', 20.0, math.pi))
    _walk(mixed, (0.0, 0.0, 0.0), 110)
    ((_, verdict),) = mixed.verdicts()
    assert isinstance(verdict, Verdict)
    assert f'dv {verdict.evidence["gained"]:.2f} m/s' in verdict.detail


def test_robots_run_into_each_other_however_many_there_are() -> None:
    """Beyond 27, they are no longer told apart by Bullet's collision groups."""
    pairs = [(0, 1), (2, 28), (29, 30)]
    starts = [(3.0 * (at % 6), 3.0 * (at // 6), 0.0) for at in range(31)]
    for one, other in pairs:
        x, y, _ = starts[one]
        starts[other] = (x + 1.0, y, math.pi)
    robots = tuple(RobotStart(f'r{at}', start) for at, start in enumerate(starts))
    world = World(Setup(open_floor(), robots, hoist_after_s=0.0))
    touched = set()
    for _ in range(15):
        _walk(world, (0.5, 0.0, 0.0), 10)
        touched |= {(contact.robot, contact.what) for contact in world.contacts()}
    assert touched >= {(one, f'robot {other}') for one, other in pairs}
