# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells as an event that another model has taken charge of a question."""

from __future__ import annotations

from builtin_interfaces.msg import Time
from rclpy.node import Node

from muster.core.coordinator.base.effects import Report
from muster.core.types import RobotId, Severity
from muster.models.selection.governor import Change
from muster.ros.base.notice_board import NoticeBoard


class ModelNews:
    """Of one process that has models."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._notices = NoticeBoard(node)

    def tell(self, robot: RobotId, ladder: str, change: Change, stamp: Time | None = None) -> None:
        """A robot's ladder has changed, at this time; None: now."""
        report = report_of(robot, ladder, change)
        # One line for each: rclpy allows a line of the source one severity.
        if change.is_worse:
            self._node.get_logger().warning(f'{robot}: {report.detail}')
        else:
            self._node.get_logger().info(f'{robot}: {report.detail}')
        self._notices.tell(report, robot, stamp)


def report_of(robot: RobotId, ladder: str, change: Change) -> Report:
    """The event for a change of a robot's ladder."""
    data = {'ladder': ladder, 'before': change.before, 'after': change.after}
    return Report(
        'model_changed',
        severity=Severity.WARNING if change.is_worse else Severity.INFO,
        subject=robot,
        detail=f'{ladder}: {change.text}',
        data=data | ({'at_load': change.at_load} if change.at_load else {}),
    )
