# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells the world what happened to this robot, numbered without gaps. Alerts are written into the
log of its process, too: who looks there may hear no topic.

Both nodes of a robot tell events, on two threads, and a reader must be able to see that it has
missed one: so there is one publisher, and number and publication are one step.

An alert without a code lists the codes that are active, and so ends all others of this robot. A
process begins with an empty list, which ends the alerts of its predecessor.
"""

from __future__ import annotations

import threading
from collections.abc import Callable, Iterable

import msgspec
from muster_msgs.msg import Alert, Event
from rclpy.node import Node
from std_msgs.msg import String

from muster.core.alerts import OF_THE_LEADER, renewed
from muster.core.coordinator.base.effects import Report, Warn
from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED
from muster.core.remedy_lists import AlertRemedies, RemedyList
from muster.core.types import RobotId
from muster.ros.base import names, qos
from muster.ros.base.conversions import report_to_msg, time_to_msg, warning_to_msg


class EventLog:
    """Events and alerts of one robot. Any thread.

    Parameters
    ----------
    node : owns the publishers and lends its clock.
    """

    team_now: Callable[[], float]
    """[s] the team's time, so that what robots tell can be put in order; that of the node's clock
    until it is known. Any thread."""

    def __init__(self, node: Node, robot: RobotId) -> None:
        self._node = node
        clock = node.get_clock()
        self.team_now = lambda: clock.now().nanoseconds * 1e-9
        self.robot = robot
        self._events = node.create_publisher(
            Event, names.of_team(node, names.TEAM_EVENTS), qos.EVENTS
        )
        self._alerts = node.create_publisher(
            Alert, names.of_team(node, names.TEAM_ALERTS), qos.ALERTS
        )
        self._forecasts = node.create_publisher(
            Event, names.of_team(node, names.TEAM_FORECASTS), qos.STATE
        )
        self._remedy_lists = node.create_publisher(
            String, names.of_team(node, names.TEAM_REMEDIES), qos.STATE
        )
        self._remedies: dict[str, AlertRemedies] = {}
        self._lock = threading.Lock()
        self._sequence = 0
        self._incarnation = 0
        self._active: dict[str, Alert] = {}
        self._since_list = 0
        self._list_alerts()

    def begin(self, incarnation: int) -> None:
        """A life of the robot begins, and with it the numbers; call it before the first event."""
        with self._lock:
            self._incarnation = incarnation
            self._sequence = 0

    def tell(self, report: Report) -> None:
        message = report_to_msg(report)
        message.robot = self.robot
        with self._lock:
            message.incarnation = self._incarnation
            self._sequence += 1
            message.sequence = self._sequence
            message.stamp = time_to_msg(self.team_now())
            qos.try_publish(self._events, message)
            if report.kind == ENDS_EXPECTED:  # kept for clients that connect later
                qos.try_publish(self._forecasts, message)

    def warn(self, warning: Warn) -> None:
        """Raise or clear an alert."""
        logger = self._node.get_logger()
        if not warning.is_active:
            logger.info(f'{warning.code} is over: {warning.text}')
        elif warning.is_critical:
            logger.error(f'{warning.code}: {warning.text}')
        else:
            logger.warning(f'{warning.code}: {warning.text}')
        stamp = time_to_msg(self.team_now())
        message = warning_to_msg(warning, self.robot, stamp)
        with self._lock:
            self._active.pop(warning.code, None)
            if warning.is_active:
                self._active[warning.code] = message
            self._list_remedies(warning, stamp.sec + stamp.nanosec * 1e-9)
            qos.try_publish(self._alerts, message)
            self._since_list += 1
            if self._since_list + len(self._active) >= qos.ALERTS.depth // 2:
                self._list_alerts()

    def end(self, codes: Iterable[str], why: str) -> None:
        """Clear those of these alerts that are active."""
        for code in sorted(codes):
            if code in self._active:
                self.warn(Warn(code, False, why))

    def _list_remedies(self, warning: Warn, at: float) -> None:
        before = self._remedies.pop(warning.code, None)
        if warning.is_active:
            found = [] if warning.code in OF_THE_LEADER else warning.alerts(self.robot, at)
            alerts = renewed(before.by_subject if before else (), found)
            self._remedies[warning.code] = AlertRemedies(at, warning.remedies, alerts)
        elif before is None:
            return
        text = msgspec.json.encode(RemedyList(self.robot, self._remedies)).decode()
        qos.try_publish(self._remedy_lists, String(data=text))

    def _list_alerts(self) -> None:
        """Publish the list and the active alerts again, before the latched history loses them."""
        self._since_list = 0
        stamp, codes = time_to_msg(self.team_now()), ' '.join(self._active)
        for message in (Alert(stamp=stamp, robot=self.robot, text=codes), *self._active.values()):
            qos.try_publish(self._alerts, message)
