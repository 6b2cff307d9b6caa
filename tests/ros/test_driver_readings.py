# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Batteries, thermometers and motion, as drivers and computers really report them."""

from __future__ import annotations

import math
from pathlib import Path
from typing import Any

import psutil
import pytest
from sensor_msgs.msg import BatteryState

from muster.core.types import Pose2D
from muster.execution.motion_monitor import MotionMonitor
from muster.execution.senses.battery import BatteryGauge
from muster.execution.skills import Twist2D
from muster.ros.skills.driver_diagnostics import number_in
from muster.runtime import computer


@pytest.mark.parametrize(
    ('messages', 'charge'),
    [
        ([{'percentage': 4.0}], 0.04),
        ([{'percentage': 4.0}, {'percentage': 0.5}], 0.005),
        ([{'percentage': 1.0, 'charge': 0.1, 'capacity': 10.0}], 0.01),
        ([{'percentage': 1.02}, {'percentage': 255.0}, {'percentage': 0.5}], 0.5),
        ([{'percentage': 0.1}, {'percentage': 0.0}], 0.0),
        ([{'percentage': 0.0, 'present': True}], 0.0),
        ([{'percentage': math.nan, 'charge': 3.0, 'capacity': 10.0}], 0.3),
        ([{'percentage': 0.5}, {'percentage': math.nan}], None),
        ([{'percentage': 0.5, 'present': True}, {'present': False}], None),
        ([{'percentage': -1.0, 'present': True}], None),
        ([], None),
    ],
)
def test_battery(messages: list[dict[str, Any]], charge: float | None) -> None:
    gauge = BatteryGauge()
    for fields in messages:
        gauge.read(BatteryState(**fields), 0.0)
    assert (gauge.charge if gauge.is_known(1.0) else None) == pytest.approx(charge)


def test_a_sensor_that_raises_leaves_the_others(
    monkeypatch: pytest.MonkeyPatch, tmp_path: Path
) -> None:
    def fail() -> None:
        raise TypeError("can't concat NoneType to bytes")

    for number, text in enumerate(('', '61500\n', '255000\n')):
        (tmp_path / f'thermal_zone{number}').mkdir()
        (tmp_path / f'thermal_zone{number}' / 'temp').write_text(text)
    monkeypatch.setattr(computer, 'THERMAL_ZONES', tmp_path)
    monkeypatch.setattr(psutil, 'sensors_temperatures', fail)
    monkeypatch.setattr(psutil, 'virtual_memory', fail)
    facts = dict(computer.computer_facts())
    assert facts.keys() == {computer.LOAD, computer.TEMPERATURE}
    assert facts[computer.TEMPERATURE] == 61.5


def test_diagnostic_values() -> None:
    assert [number_in(text) for text in ('81.5 C', '-1e2', '40%', 'True')] == [81.5, -100, 40, 1]
    assert all(math.isnan(number_in(text)) for text in ('', 'ok', '1.2.3', '0x1F'))


@pytest.mark.parametrize(
    ('walks_s', 'command', 'stalls_s'),
    [
        (0, Twist2D(0.5), 5),
        (2, Twist2D(0.5), 22),
        (2, Twist2D(wz=0.5), 7),
        (0, Twist2D(), None),
        (0, Twist2D(0.12), None),
    ],
)
def test_a_body_stalls_unless_it_waits_creeps_or_has_just_been_blocked(
    walks_s: int, command: Twist2D, stalls_s: int | None
) -> None:
    monitor, stalled = MotionMonitor(), []
    for now in (tick / 10 for tick in range(600)):
        given = Twist2D(0.5) if now < walks_s else command
        monitor.update(given, Pose2D(0.5 * min(now, walks_s), 0.0), now, 5.0)
        stalled += [round(now)] if monitor.is_stalled else []
    assert next(iter(stalled), None) == stalls_s
    monitor.update(Twist2D(), Pose2D(9.0, 0.0), 60.0, 5.0)
    assert not monitor.is_stalled
    assert not monitor.problem


def test_a_blocked_body_that_is_no_longer_commanded_does_not_stall() -> None:
    monitor = MotionMonitor()
    for now in (tick / 10 for tick in range(400)):
        monitor.update(Twist2D(0.5 * (now < 17)), Pose2D(0.5 * min(now, 3), 0.0), now, 5.0)
        assert not monitor.is_stalled
