# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stops robots, and lets them go on, through the service that each of them has.

Nobody need lead, and no robot speaks for another: whoever has not answered may still move. The
service is one of ROS's own, so that any program can stop a robot, and has no place for a name: who
asked is told as an event afterwards. Little is imported here, because who stops a robot is in a
hurry.
"""

from __future__ import annotations

import math
import time
from collections.abc import Iterable
from functools import partial
from typing import Any

from rclpy.node import Node
from std_srvs.srv import SetBool

from muster.core.coordinator.base.effects import Report
from muster.core.types import RobotId, Severity
from muster.ros.base.conversions import time_to_msg
from muster.ros.base.names import ESTOP, STATUS, owner_of
from muster.ros.base.notice_board import NoticeBoard

RETRY_S = 0.5
_KIND = 'std_srvs/srv/SetBool'
_STATUS_KIND = 'muster_msgs/msg/RobotStatus'


class Brakes:
    """Those of all robots that can be found.

    `look` for them before they are needed: then there is nothing to wait for but the answers.
    """

    def __init__(self, node: Node) -> None:
        self._node = node
        self._robots: set[RobotId] = set()
        self._clients: dict[RobotId, Any] = {}
        self.notices = NoticeBoard(node)
        """Where others hear who did what."""

    @property
    def robots(self) -> frozenset[RobotId]:
        """Robots that are there, whether or not they can be stopped from here yet."""
        return frozenset(self._robots)

    def look(self) -> None:
        """Find robots. Cheap enough for once a second."""
        for name, kinds in self._node.get_topic_names_and_types():
            robot, topic = owner_of(self._node, name)
            if topic == STATUS and _STATUS_KIND in kinds and robot:
                self._robots.add(robot)
        for name, kinds in self._node.get_service_names_and_types():
            robot, service = owner_of(self._node, name)
            if service == ESTOP and _KIND in kinds and robot and robot not in self._clients:
                self._robots.add(robot)
                self._clients[robot] = self._node.create_client(SetBool, name)

    def client_of(self, robot: RobotId) -> Any:
        """The client of a robot that would hear a request now; None for others."""
        client = self._clients.get(robot)
        return client if client is not None and client.service_is_ready() else None


class Pull:
    """One pull of the brakes, or their release; answers come in while the node is spun.

    Parameters
    ----------
    by : who wants it, for the record.
    """

    def __init__(self, brakes: Brakes, *, is_pulled: bool, by: str) -> None:
        self.silent: set[RobotId] = set()
        """Those that have not answered."""
        self.done: dict[RobotId, str] = {}
        """Those that have done it, and what else there is to say."""
        self.refused: dict[RobotId, str] = {}
        """Those that have not, and why."""
        self._brakes = brakes
        self._is_pulled = is_pulled
        self._by = by
        self._asked_at: dict[RobotId, float] = {}

    def ask(self, robots: Iterable[RobotId]) -> None:
        """Ask all of these that have not answered. Call it a few times a second: it asks again,
        and finds those that were not there yet."""
        self.silent |= {*robots} - self.done.keys() - self.refused.keys()
        now = time.monotonic()
        for robot in sorted(self.silent):
            client = self._brakes.client_of(robot)
            if client is not None and now - self._asked_at.get(robot, -math.inf) > RETRY_S:
                self._asked_at[robot] = now
                future = client.call_async(SetBool.Request(data=self._is_pulled))
                future.add_done_callback(partial(self._answered, robot))

    def _answered(self, robot: RobotId, future: Any) -> None:
        response = future.result()
        self.silent.discard(robot)
        (self.done if response.success else self.refused)[robot] = response.message

    def tell(self, now: float | None) -> None:
        """Have the team's events say who did this to the robots that have done it.

        Parameters
        ----------
        now : [s] the team's time; None where nobody has told it: that of this computer is taken.
        """
        asked = {'by': self._by}
        for robot in sorted(self.done):
            report = (
                Report('robot_stopped', Severity.WARNING, subject=robot, data=asked)
                if self._is_pulled
                else Report('robot_released', subject=robot, data=asked)
            )
            self._brakes.notices.tell(report, stamp=None if now is None else time_to_msg(now))

    @property
    def is_begun(self) -> bool:
        """There is a robot that was, or is to be, asked."""
        return bool(self.silent or self.done or self.refused)

    @property
    def troubles(self) -> tuple[str, ...]:
        """What is not as was asked for, in words."""
        return (
            *(f'{robot} has not answered: it may still move' for robot in sorted(self.silent)),
            *(f'{robot}: {reason}' for robot, reason in sorted(self.refused.items())),
            *(f'{robot}: {remark}' for robot, remark in sorted(self.done.items()) if remark),
        )
