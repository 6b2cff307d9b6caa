# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Disks that the simulator slows down, and clocks that go wrong at its word."""

from __future__ import annotations

import queue
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import msgspec
import pytest
import rclpy
from rclpy.callback_groups import ReentrantCallbackGroup
from rclpy.executors import SingleThreadedExecutor
from rclpy.logging import get_logger
from rclpy.parameter import Parameter
from std_msgs.msg import String

from muster.core.coordinator.base.effects import Persist, Report
from muster.core.coordinator.base.events import Persisted
from muster.ros.base import steady
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.faults.simulated_computer import SimulatedComputer
from muster.runtime.faults.computers import Computers
from muster.runtime.faults.failures import Failure
from muster.runtime.storage.log_writer import LogWriter
from muster.runtime.storage.wal import WriteAheadLog
from muster_sim.ros.computer_port import ComputerPort

PATIENCE_S = 30.0
DELAY_S = 0.1


class Robot:
    """As much of a robot as has a disk."""

    def __init__(self, folder: Path, is_simulated: bool = True) -> None:
        self.told: list[Report] = []
        self.hear: Any = None
        node: Any = SimpleNamespace(
            get_namespace=lambda: '/',
            get_parameter=lambda name: SimpleNamespace(value=is_simulated),
            create_subscription=lambda kind, topic, callback, quality: setattr(
                self, 'hear', callback
            ),
        )
        events: Any = SimpleNamespace(tell=self.told.append)
        fuse: Any = SimpleNamespace(guard=lambda callback: callback)
        self.computer = SimulatedComputer(node, 'r1', events, fuse)
        self._done: queue.Queue[object] = queue.Queue()
        self.writer = LogWriter(WriteAheadLog(folder, 'r1'), self._done.put, self.computer.hold)
        self._sequence = 0

    def is_told(self, word: Computers) -> None:
        self.hear(String(data=msgspec.json.encode(word).decode()))

    def writes(self) -> None:
        """Write something, and wait until it is durable."""
        self._sequence += 1
        self.writer.submit(Persist(self._sequence, (b'record',)))
        assert self._done.get(timeout=PATIENCE_S) == Persisted(self._sequence)


def test_what_is_written_waits_for_a_slow_disk_and_the_robot_says_how_long(
    tmp_path: Path,
) -> None:
    robot = Robot(tmp_path)
    robot.writes()
    robot.is_told(Computers({'r2': DELAY_S}, failures=1))
    robot.writes()
    assert not robot.told, 'it is the disk of another robot'
    robot.is_told(Computers({'r1': DELAY_S}, failures=2))
    robot.writes()
    robot.writes()
    (report,) = robot.told
    assert report.kind == 'disk_slow'
    assert report.data['held_s'] >= DELAY_S
    assert robot.writer.sync_times.summary().max_s >= DELAY_S
    robot.is_told(Computers({'r1': 3600.0}, failures=2))
    robot.writer.submit(Persist(9, (b'record',)))
    robot.is_told(Computers(failures=2))
    assert robot.writer.stop(PATIENCE_S), 'nobody waits for a disk that is quick again'


@pytest.mark.parametrize('rate', [1.5, 0.5])
def test_a_clock_goes_wrong_and_the_robot_says_by_how_much(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, rate: float
) -> None:
    monkeypatch.setattr(steady, '_course', steady._course)  # what is done to it ends with the test
    true_s = 1000.0
    monkeypatch.setattr(steady.time, 'clock_gettime', lambda clock: true_s)
    robot = Robot(tmp_path)
    robot.is_told(Computers(clock_rate={'r1': rate}, failures=1))
    robot.computer.tick()
    assert not robot.told, 'it is still right'
    before = steady_now()
    true_s += 1.0
    robot.computer.tick()
    robot.computer.tick()
    (report,) = robot.told
    assert (report.kind, report.data) == ('clock_wrong', {'error_s': rate - 1.0, 'failures': 1})
    assert steady_now() - before == rate
    robot.is_told(Computers(failures=1))
    true_s += 1.0
    assert steady_now() - before == rate + 1.0, 'nobody sets a steady clock'


def test_the_disk_of_a_real_robot_cannot_be_slowed_down(tmp_path: Path) -> None:
    robot = Robot(tmp_path, is_simulated=False)
    assert robot.hear is None
    robot.writes()
    assert robot.writer.stop(PATIENCE_S)


@pytest.mark.ros
def test_the_simulator_hears_from_a_robot_that_its_disk_is_slow(
    domain: None, tmp_path: Path
) -> None:
    rclpy.init()
    follows = Parameter('use_sim_time', value=True)
    robot = rclpy.create_node('coordinator', namespace='/r1', parameter_overrides=[follows])
    simulator = rclpy.create_node('services', namespace='sim')
    port = ComputerPort(simulator, ReentrantCallbackGroup())
    fuse = Fuse(get_logger('disk'), tmp_path / 'crash.txt')
    disk = SimulatedComputer(robot, 'r1', EventLog(robot, 'r1'), fuse)
    writer = LogWriter(WriteAheadLog(tmp_path / 'log', 'r1'), lambda outcome: None, disk.hold)
    executor = SingleThreadedExecutor()
    executor.add_node(robot)
    executor.add_node(simulator)
    with ThreadPoolExecutor(1) as operator:
        asked = Failure('r1', 'slow_disk', severity=1e3 * DELAY_S)
        verdict = operator.submit(port.impair, asked, PATIENCE_S)
        sequence = 0
        while not verdict.done():
            sequence += 1
            writer.submit(Persist(sequence, (b'record',)))
            executor.spin_once(timeout_sec=0.05)
    assert verdict.result().has_bitten, verdict.result().detail
    assert verdict.result().evidence['held_s'] >= DELAY_S
    assert port.mend('r1') == ['slow_disk']
    assert port.mend('r1') == []
    assert writer.stop(PATIENCE_S)
    assert fuse.cause == ''
    executor.shutdown()
    robot.destroy_node()
    simulator.destroy_node()
    rclpy.shutdown()
