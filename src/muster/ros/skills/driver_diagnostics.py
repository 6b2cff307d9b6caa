# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Picks one robot's facts out of what drivers publish as diagnostics.

Everything on the robot's own `diagnostics` topic counts. On the topic that the team shares, a
status counts only if it can be told from those of other robots.
"""

from __future__ import annotations

import math
import re
from collections.abc import Callable, Collection
from functools import partial

from diagnostic_msgs.msg import DiagnosticArray
from rclpy.node import Node
from rclpy.qos import QoSProfile, ReliabilityPolicy

from muster.core.coordinator.base.effects import Warn
from muster.ros.base import names
from muster.ros.base.event_log import EventLog
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now

ANY_PUBLISHER = QoSProfile(depth=100, reliability=ReliabilityPolicy.BEST_EFFORT)
PATIENCE_S = 5.0
"""[s] for which a fact comes only from unknown hardware before the alert."""
NUMBER = re.compile(r'\s*([-+]?(?:\d+\.?\d*|\.\d+)(?:[eE][-+]?\d+)?)\s*(?:[^\d\s.,x]\D*)?$')


class DriverDiagnostics:
    """Subscribes for one robot, on the thread that spins the node.

    Parameters
    ----------
    facts : the names that are wanted.
    note : gets each fact and its value.
    hardware_ids : of this robot's devices.
    roster : the names of the team's robots.
    """

    def __init__(
        self,
        node: Node,
        fuse: Fuse,
        event_log: EventLog,
        robot: str,
        facts: Collection[str],
        note: Callable[[str, float], None],
        hardware_ids: Collection[str],
        roster: Callable[[], Collection[str]],
    ) -> None:
        self._event_log = event_log
        self._robot = robot
        self._missing = set(facts)
        self._note = note
        self._hardware_ids = hardware_ids
        self._roster = roster
        self._ignored_since: dict[str, float] = {}
        self._alerted = ''
        self._own_topic = f'{node.get_namespace()}{names.DIAGNOSTICS}'
        shared = names.of_team(node, names.DIAGNOSTICS)
        for topic in (self._own_topic, shared):
            hear = fuse.guard(partial(self._hear, topic != shared))
            node.create_subscription(DiagnosticArray, topic, hear, ANY_PUBLISHER)

    def _hear(self, is_own_topic: bool, message: DiagnosticArray) -> None:
        for status in message.status:
            name = status.name.removeprefix('/')
            short = name.removeprefix(f'{self._robot}: ').removeprefix(f'{self._robot}/')
            hardware = status.hardware_id
            is_own = is_own_topic or short != name or hardware in self._hardware_ids
            is_own = is_own or _owner(hardware) == self._robot
            for one in status.values:
                fact = f'{short}/{one.key}'
                if is_own:
                    self._take(fact, one.value)
                elif fact in self._missing and _owner(hardware) not in self._roster():
                    self._ignore(fact, hardware)

    def _take(self, fact: str, text: str) -> None:
        self._note(fact, number_in(text))
        self._missing.discard(fact)
        if fact == self._alerted:
            self._alerted = ''
            self._event_log.warn(Warn('diagnostics_ignored', False, f'{fact} is read now'))

    def _ignore(self, fact: str, hardware: str) -> None:
        now = steady_now()
        if self._alerted or now - self._ignored_since.setdefault(fact, now) < PATIENCE_S:
            return
        self._alerted = fact
        text = (
            f'{fact} comes only with the hardware_id {hardware!r}, which may be another '
            f"robot's: add it to the parameter hardware_ids, or remap the driver to "
            f'{self._own_topic}'
        )
        self._event_log.warn(Warn('diagnostics_ignored', True, text))


def _owner(hardware_id: str) -> str:
    """The robot's name in `r1`, `r1/lidar` or `r1: lidar`."""
    return re.split('[/:]', hardware_id.removeprefix('/'))[0]


def number_in(text: str) -> float:
    """The number in a value such as `81.5`, `81.5 C` or `True`; nan if there is none."""
    if match := NUMBER.match(text):
        return float(match[1])
    return {'true': 1.0, 'false': 0.0}.get(text.strip().lower(), math.nan)
