# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The physics process: ticks at the rate asked for, answers every request, outlives nobody."""

import os
import signal
import subprocess
import sys
from collections.abc import Iterator

import psutil
import pytest
from tests.waiting import wait_until

from muster.core.types import ConfigurationError
from muster.runtime.faults.failures import Failure
from muster_sim.bodies.robot_model import TICK_S
from muster_sim.process.pace import Pace
from muster_sim.process.physics_link import PhysicsEndedError, PhysicsLink
from muster_sim.process.physics_messages import Command, Frame, Pause, Step
from muster_sim.requests import Grip, Moment
from muster_sim.simulation_setup import RobotStart, Setup

from .stage import open_floor

pytestmark = pytest.mark.real_time
SETUP = Setup(open_floor(), (RobotStart('g1', (0.0, 0.0, 0.0)),))
DEADLINE_S = 90.0


@pytest.fixture
def link() -> Iterator[PhysicsLink]:
    link = PhysicsLink(SETUP, rate=0.0)
    yield link
    link.close()


@pytest.mark.physics
def test_frames_come_in_order_and_verdicts_with_them(link: PhysicsLink) -> None:
    assert 'left_knee_joint' in link.ready.joint_names[0]
    nothing_there = link.ask(Grip(0, True))
    push = link.ask(Failure('g1', 'push'))
    numbers = []
    while not push.done():
        link.send(Command(0, 0.5, 0.0, 0.0))
        frame = link.receive()
        numbers.append(frame.number)
        assert frame.snapshot.time_s == pytest.approx(frame.number * TICK_S)
        assert frame.number < 1000
    assert numbers == list(range(1, len(numbers) + 1))
    assert not nothing_there.result(0).accepted
    assert push.result(0).has_bitten


def _frames(link: PhysicsLink, count: int) -> list[Frame]:
    return [link.receive() for _ in range(count)]


@pytest.mark.physics
def test_a_saved_moment_comes_back_whole_while_the_clock_goes_on(link: PhysicsLink) -> None:
    nothing_saved = link.ask(Moment.SAVED)
    saved = link.ask(Moment.SAVE)
    while not saved.done():
        link.receive()
    assert 'call /sim/save first' in nothing_saved.result(0).detail
    first = _frames(link, 60)
    hit = link.ask(Failure('g1', 'push', severity=100.0))
    while not link.receive().snapshot.is_fallen.any():
        assert not hit.done() or hit.result(0).has_bitten
    waits = link.ask(Failure('g1', 'sensor_noise', sensor='imu'))
    restored = link.ask(Moment.SAVED)
    while not restored.done():
        back = link.receive()
    assert restored.result(0).accepted
    assert 'put back meanwhile' in waits.result(0).detail
    again = _frames(link, 60)
    assert back.is_put_back
    assert not again[0].is_put_back
    for before, after in zip(first, again, strict=True):
        assert before.snapshot.position.tobytes() == after.snapshot.position.tobytes()
        assert before.snapshot.angles.tobytes() == after.snapshot.angles.tobytes()
    times = [frame.snapshot.time_s for frame in (back, *again)]
    assert times == pytest.approx([times[0] + TICK_S * tick for tick in range(61)])


@pytest.mark.physics
def test_time_may_stand_still_while_moments_are_saved(link: PhysicsLink) -> None:
    link.send(Pause(True))
    saved = link.ask(Moment.SAVE)
    link.send(Step())
    while not saved.done():
        link.receive()
    assert saved.result(0).accepted


@pytest.mark.physics
def test_closing_ends_the_process_and_fails_what_is_open(link: PhysicsLink) -> None:
    push = link.ask(Failure('g1', 'push'))
    link.receive()
    link.close()
    assert not psutil.pid_exists(link.process_id)
    with pytest.raises(PhysicsEndedError):
        while True:
            link.receive()
    assert isinstance(push.exception(0), PhysicsEndedError)
    with pytest.raises(PhysicsEndedError, match='ended with status'):
        link.send(Command(0, 0.0, 0.0, 0.0))


@pytest.mark.physics
def test_a_physics_process_that_is_killed_is_noticed(link: PhysicsLink) -> None:
    os.kill(link.process_id, signal.SIGKILL)
    with pytest.raises(PhysicsEndedError):
        for _ in range(100_000):
            link.receive()


@pytest.mark.physics
def test_the_physics_process_dies_with_a_parent_that_is_killed() -> None:
    program = (
        'from tests.sim.test_physics_link import *\n'
        'link = PhysicsLink(SETUP)\n'
        'print(link.process_id, flush=True)\n'
        'signal.pause()'
    )
    parent = subprocess.Popen(
        [sys.executable, '-c', program],
        cwd=__file__.rpartition('/tests/')[0],
        stdout=subprocess.PIPE,
        text=True,
    )
    with parent:
        child = int(parent.stdout.readline())
        assert psutil.pid_exists(child)
        parent.kill()
        parent.wait(DEADLINE_S)
    wait_until(
        lambda: not psutil.pid_exists(child),
        f'process {child} is still there',
        within_s=DEADLINE_S,
    )


@pytest.mark.physics
def test_a_world_that_cannot_be_built_is_a_configuration_error() -> None:
    many = tuple(RobotStart(f'g1_{i}', (2.0 * i, 0.0, 0.0)) for i in range(128))
    with pytest.raises(ConfigurationError, match='128 robots'):
        PhysicsLink(Setup(open_floor(), many))


def test_ticks_are_spread_over_wall_time() -> None:
    clock = _Clock()
    pace = Pace(2.0, clock)
    for _ in range(500):
        clock.now += 0.001
        clock.now += pace.wait_s()
    assert clock.now == pytest.approx(500 * TICK_S / 2.0, rel=0.01)
    assert pace.real_time_factor == pytest.approx(2.0, rel=0.02)


def test_a_short_delay_is_caught_up_and_a_long_one_is_not() -> None:
    clock = _Clock()
    pace = Pace(1.0, clock)
    clock.now += 0.1
    for _ in range(50):
        clock.now += pace.wait_s()
    assert clock.now == pytest.approx(50 * TICK_S)
    clock.now += 10.0
    for _ in range(50):
        clock.now += pace.wait_s()
    assert clock.now == pytest.approx(100 * TICK_S + 10.0, abs=2 * TICK_S)


def test_a_machine_that_is_too_slow_is_told_of() -> None:
    clock = _Clock()
    pace = Pace(1.0, clock)
    for _ in range(500):
        clock.now += 2 * TICK_S
        clock.now += pace.wait_s()
    assert pace.real_time_factor == pytest.approx(0.5, rel=0.02)


def test_time_that_stands_still_passes_tick_by_tick() -> None:
    pace = Pace(1.0, _Clock())
    pace.step()
    pace.pause(True)
    assert pace.stands_still, 'a step means nothing while time passes'
    pace.step()
    pace.step()
    ticks = 0
    while not pace.stands_still:
        pace.wait_s()
        ticks += 1
    assert ticks == 2
    pace.pause(False)
    assert not pace.stands_still


def test_as_fast_as_possible_never_waits() -> None:
    pace = Pace(0.0, _Clock())
    assert all(pace.wait_s() == 0.0 for _ in range(100))


class _Clock:
    def __init__(self) -> None:
        self.now = 0.0

    def __call__(self) -> float:
        return self.now
