# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Computers of robots on ROS: says what is wrong with their disks and clocks, and waits until a
robot has felt it."""

from __future__ import annotations

import json
import math
import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any

import msgspec
from muster_msgs.msg import Event
from rclpy.callback_groups import CallbackGroup
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.types import RobotId
from muster.runtime.faults.computers import Computers
from muster.runtime.faults.failures import Failure, renewed_duration, severity_of
from muster_sim.ros.patience import await_effect
from muster_sim.ros.radio_port import EVENTS, LATCHED
from muster_sim.verdict import Verdict


@dataclass(frozen=True)
class Fault:
    """Something that can be wrong with a computer."""

    field: str
    """Of `Computers`."""
    value: Callable[[float], float]
    """What that field has for a severity."""
    event: str
    """By which a robot tells that it has felt it."""
    unfelt: str
    """What may be the reason if it does not."""


OF_COMPUTERS: Mapping[str, Fault] = {
    'slow_disk': Fault(
        'delay_s', lambda ms: ms / 1e3, 'disk_slow', 'has had nothing to write since'
    ),
    'fast_clock': Fault(
        'clock_rate', lambda percent: 1 + percent / 100, 'clock_wrong', 'has not told of it yet'
    ),
    'slow_clock': Fault(
        'clock_rate', lambda percent: 1 - percent / 100, 'clock_wrong', 'has not told of it yet'
    ),
}
"""By their names in `muster.runtime.faults.failures`. A robot has one fault of a field at a
time."""


@dataclass
class _Wrong:
    failure: str
    value: float
    ends_s: float


class ComputerPort:
    """`tick` belongs to one thread, everything else may be called from any."""

    def __init__(self, node: Node, group: CallbackGroup) -> None:
        self._publisher = node.create_publisher(String, 'computers', LATCHED)
        self._wrong: dict[tuple[RobotId, str], _Wrong] = {}
        """By robot and field of `Computers`."""
        self._failures = 0
        self._felt: dict[tuple[RobotId, str], Event] = {}
        """What robots have told since it began, by robot and kind of the event."""
        self._awaited: dict[tuple[RobotId, str], int] = {}
        """The number of the newest failure, by the same keys. Earlier events prove nothing."""
        self._now_s = 0.0
        self._change = threading.Condition()
        node.create_subscription(
            Event, '/team/events', self._on_event, EVENTS, callback_group=group
        )

    def tick(self, now_s: float) -> None:
        """Let time pass."""
        with self._change:
            self._now_s = now_s
            over = [key for key, one in self._wrong.items() if now_s >= one.ends_s]
            self._end(over)

    def impair(self, wanted: Failure, patience_s: float) -> Verdict:
        """Have something be wrong with a robot's computer, and wait until the robot feels it."""
        robot, fault = wanted.robot, OF_COMPUTERS[wanted.failure]
        with self._change:
            self._felt.pop((robot, fault.event), None)
            began_s = self._now_s
            ends_s = began_s + (wanted.duration_s or math.inf)
            # A robot feels a wrong clock as soon as it hears of it, which discovery can delay.
            # That fault therefore does not end before the robot has answered.
            wrong = self._wrong[robot, fault.field] = _Wrong(
                wanted.failure,
                fault.value(severity_of(wanted)),
                math.inf if fault.field == 'clock_rate' or wanted.patience_s else ends_s,
            )
            self._failures += 1
            self._awaited[robot, fault.event] = self._failures
            self._say()
            wait = partial(self._change.wait_for, lambda: (robot, fault.event) in self._felt)
            await_effect(wait, lambda: self._now_s, wanted.patience_s, patience_s)
            wrong.ends_s = began_s + renewed_duration(wanted, self._now_s - began_s)
            felt = self._felt.get((robot, fault.event))
        if felt is None:
            return Verdict(True, False, f'{robot} {fault.unfelt}')
        evidence: dict[str, Any] = json.loads(felt.data)
        return Verdict(True, True, f'{robot} says: {felt.detail}', evidence)

    def mend(self, robot: RobotId) -> list[str]:
        """Mend a robot's computer; returns what was wrong with it."""
        with self._change:
            over = [key for key in self._wrong if key[0] == robot]
            return self._end(over)

    def _end(self, over: list[tuple[RobotId, str]]) -> list[str]:
        ended = [self._wrong.pop(key).failure for key in over]
        if ended:
            self._say()
        return ended

    def _say(self) -> None:
        word: dict[str, Any] = {'failures': self._failures}
        for (robot, field), one in self._wrong.items():
            word.setdefault(field, {})[robot] = one.value
        text = msgspec.json.encode(msgspec.convert(word, Computers)).decode()
        self._publisher.publish(String(data=text))

    def _on_event(self, event: Event) -> None:
        key = event.robot, event.kind
        with self._change:
            number = self._awaited.get(key)
            if number and json.loads(event.data).get('failures', number) >= number:
                self._felt[key] = event
                self._change.notify_all()
