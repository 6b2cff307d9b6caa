# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Asks all robots that can be found why a task is where it is.

Nobody need lead: any robot has the ledger. But the leader knows most, and a robot may lag behind,
so of several answers the best one counts.
"""

from __future__ import annotations

import math
import time
from functools import partial
from typing import Any

from muster_msgs.srv import ExplainTask
from rclpy.node import Node

from muster.core.types import TaskId
from muster.ros.base.names import EXPLAIN_TASK, owner_of
from muster.ros.base.wait_extras import MARK

_KIND = 'muster_msgs/srv/ExplainTask'
LEADER_S = 2.0
"""[s] for which the leader's answer is waited for when others have answered."""
REPEAT_S = 1.0
"""[s] after which a robot is asked again: it drops its answer to a client not yet discovered."""


class Inquiry:
    """One question, put to each robot until it answers; answers come in while the node is spun."""

    def __init__(self, node: Node, task_id: TaskId) -> None:
        self._node = node
        self._task_id = task_id
        self._clients: dict[str, Any] = {}
        self._ask_at: dict[str, float] = {}
        self._answers: list[ExplainTask.Response] = []
        self._answered_at = 0.0

    @property
    def robots(self) -> tuple[str, ...]:
        """Services that were found, by name."""
        return tuple(sorted(self._clients))

    @property
    def answer(self) -> ExplainTask.Response | None:
        """The best so far: of those who know the task a leader's, else that of whose ledger is
        furthest."""
        return max(
            self._answers,
            key=lambda one: (one.found, one.is_leader, one.applied_index),
            default=None,
        )

    def is_over(self) -> bool:
        """Ask whoever has not answered; whether there is an answer that will not get better."""
        self._ask()
        if not self._answers:
            return False
        return (
            any(one.is_leader and one.found for one in self._answers)
            or time.monotonic() - self._answered_at > LEADER_S
        )

    def close(self) -> None:
        """For programs that go on: the node is rid of what the question needed."""
        for client in self._clients.values():
            self._node.destroy_client(client)

    def _ask(self) -> None:
        for name, kinds in self._node.get_service_names_and_types():
            is_ours = owner_of(self._node, name)[1] == EXPLAIN_TASK
            if is_ours and _KIND in kinds and name not in self._clients:
                self._clients[name] = self._node.create_client(ExplainTask, name)
        for name, client in self._clients.items():
            now = time.monotonic()
            if now >= self._ask_at.get(name, now) and client.service_is_ready():
                self._ask_at[name] = now + REPEAT_S
                future = client.call_async(ExplainTask.Request(task_id=MARK + self._task_id))
                future.add_done_callback(partial(self._take, name))

    def _take(self, name: str, future: Any) -> None:
        self._ask_at[name] = math.inf
        self._answered_at = self._answered_at or time.monotonic()
        self._answers.append(future.result())
