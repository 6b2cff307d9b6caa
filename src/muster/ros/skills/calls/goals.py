# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Finds and cancels a robot's goals on an action server, without knowing the action's type.

A goal's id begins with a hash of the robot's namespace and a random tag of the process. A watchdog
or a restarted robot therefore recognises these goals in the server's status list, with nothing
stored, and leaves the goals of other clients alone.
"""

from __future__ import annotations

import hashlib
import os
from collections import deque
from functools import partial
from typing import Any

from action_msgs.msg import GoalStatus, GoalStatusArray
from action_msgs.srv import CancelGoal
from rclpy.node import Node
from rclpy.qos import qos_profile_action_status_default
from unique_identifier_msgs.msg import UUID

from muster.runtime.processes.companion import machine_time

ROBOT_BYTES, PROCESS_BYTES, ID_BYTES = 5, 4, 16
REPEAT_S = 0.25
"""[s] between cancel requests for one goal."""
_ACTIVE = (GoalStatus.STATUS_ACCEPTED, GoalStatus.STATUS_EXECUTING, GoalStatus.STATUS_CANCELING)


def new_process_prefix(namespace: str) -> bytes:
    """The beginning of the ids of one process. Its first `ROBOT_BYTES` survive a restart."""
    return hashlib.sha256(namespace.encode()).digest()[:ROBOT_BYTES] + os.urandom(PROCESS_BYTES)


def new_goal_id(prefix: bytes) -> bytes:
    return prefix + os.urandom(ID_BYTES - len(prefix))


def as_uuid(goal_id: bytes) -> UUID:
    return UUID(uuid=list(goal_id))


class GoalWatch:
    """Follows the goals on one action whose ids begin with `prefix`."""

    def __init__(self, node: Node, action: str, prefix: bytes) -> None:
        self._node = node
        self._prefix = prefix
        self._topic = f'{action}/_action/status'
        self._active: set[bytes] = set()
        self._listed: set[bytes] = set()
        self._ended: deque[bytes] = deque(maxlen=64)
        self._requests: dict[bytes, tuple[float, Any]] = {}
        self._client: Any = node.create_client(CancelGoal, f'{action}/_action/cancel_goal')
        node.create_subscription(
            GoalStatusArray, self._topic, self._on_status, qos_profile_action_status_default
        )

    @property
    def is_connected(self) -> bool:
        return bool(self._client.service_is_ready())

    @property
    def active(self) -> set[bytes]:
        """The goals that the server is working on; none while there is no server."""
        active = self._active.difference(self._ended)
        return active if active and self.is_connected else set()

    def is_listed(self, goal_id: bytes) -> bool:
        """Whether the server's status list shows a goal, ended or not: it has accepted it."""
        return goal_id in self._listed

    def servers(self) -> set[bytes]:
        """An identity for each server in the ROS graph. A restarted server has a new one."""
        publishers = self._node.get_publishers_info_by_topic(self._topic)
        return {bytes(one.endpoint_gid) for one in publishers}

    def forget(self, goal_id: bytes) -> None:
        """The goal has ended, though the status list may not say so yet."""
        self._ended.append(goal_id)
        if request := self._requests.pop(goal_id, None):
            self._drop(request[1])

    def cancel(self, goal_id: bytes) -> None:
        """Ask the server to cancel a goal that it has accepted. Call it until the goal ends."""
        sent_at, earlier = self._requests.get(goal_id, (-REPEAT_S, None))
        if machine_time() - sent_at < REPEAT_S:
            return
        if earlier is not None:
            self._drop(earlier)
        request = CancelGoal.Request()
        request.goal_info.goal_id = as_uuid(goal_id)
        answer = self._client.call_async(request)
        self._requests[goal_id] = machine_time(), answer
        answer.add_done_callback(partial(self._on_answer, goal_id))

    def _drop(self, answer: Any) -> None:
        if not answer.done():
            self._client.remove_pending_request(answer)

    def _on_answer(self, goal_id: bytes, answer: Any) -> None:
        # ERROR_GOAL_TERMINATED proves nothing: rcl also gives it while a goal is being cancelled.
        code = getattr(answer.result(), 'return_code', None)
        if code == CancelGoal.Response.ERROR_UNKNOWN_GOAL_ID:
            self.forget(goal_id)

    def _on_status(self, message: GoalStatusArray) -> None:
        self._listed = {bytes(one.goal_info.goal_id.uuid) for one in message.status_list}
        active = (one for one in message.status_list if one.status in _ACTIVE)
        ids = (bytes(one.goal_info.goal_id.uuid) for one in active)
        before, self._active = self._active, {one for one in ids if one.startswith(self._prefix)}
        for goal_id in before - self._active:
            self.forget(goal_id)
