# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""Clients of the action servers and services behind skills, and the calls made to them.

A call has an `end` once its outcome is known. It `is_running` for as long as the server may still
be working on it, which can be longer: after a cancel request, or a timeout.
"""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import Any

from action_msgs.msg import GoalStatus
from rclpy.action.client import ClientGoalHandle
from rclpy.node import Node

from muster.core.types import Outcome
from muster.ros.base.action_client import ActionClient
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.ros.base.work_time import WorkTime
from muster.ros.skills.calls.goals import GoalWatch, as_uuid, new_goal_id
from muster.ros.skills.calls.mapping import CallMapping
from muster.runtime.files.call_entry import SERVICE_TIMEOUT_S

ANSWER_S = 5.0
"""[s] that a server may take to appear, or to accept a goal."""
CHECK_S = 1.0
"""[s] between checks that the server of a running call is still there."""


@dataclass(frozen=True)
class End:
    outcome: Outcome
    detail: str
    is_timeout: bool = False


class Call:
    """One goal or request that has been sent."""

    def __init__(self, name: str, mapping: CallMapping, time: WorkTime) -> None:
        self.name = name
        self.end: End | None = None
        self.answer: Any = None
        """The server's result or response, if it has succeeded or aborted."""
        self.is_running = True
        self.progress = 0.0
        self.activity = ''
        self.cancelled_at = math.inf
        """[s] steady time from which on nobody wants it."""
        self.must_repeat = False
        """A suspension has ended it before it succeeded."""
        self.goal_id = b''
        self._allowed_until = math.inf
        self._mapping = mapping
        self._sent_at = self._checked_at = steady_now()
        self._time, self._began_at = time, time.now()

    def cancel(self) -> None:
        self.cancelled_at = min(self.cancelled_at, steady_now())
        self.tick()

    def suspend(self) -> None:
        """The lease has lapsed. What cannot be cancelled runs on, and is never repeated."""

    def allow_until(self, deadline: float) -> None:
        """The watchdog cancels goals from this steady time on. It may have acted on the last one,
        even if no step of the skill fell into the lapse."""
        if steady_now() >= self._allowed_until:
            self.suspend()
        self._allowed_until = deadline

    def tick(self) -> None:
        """Notice timeouts and a lost server, and repeat a cancel request."""
        raise NotImplementedError

    def _is_check_due(self) -> bool:
        if steady_now() - self._checked_at < CHECK_S:
            return False
        self._checked_at = steady_now()
        return True

    def _finish(self, outcome: Outcome, detail: str) -> None:
        self.end = self.end or End(outcome, detail)
        self.is_running = False

    def _finish_with(self, result: Any) -> None:
        self.answer = result
        detail = self._mapping.detail(result)
        if self._mapping.is_success(result):
            self._finish(Outcome.SUCCEEDED, detail)
        else:
            self._finish(Outcome.TASK_FAILED, f'{self.name} failed: {detail}')


class ActionCall(Call):
    """One goal."""

    def __init__(self, server: ActionServerLink, goal: Any) -> None:
        super().__init__(server.name, server.mapping, server.time)
        self.goal_id = new_goal_id(server.prefix)
        self._server = server
        self._handle: Any = None
        self._is_suspended = False
        self._servers = server.watch.servers()
        guard = server.fuse.guard
        answer = server.client.send_goal_async(
            goal, feedback_callback=guard(self._on_feedback), goal_uuid=as_uuid(self.goal_id)
        )
        answer.add_done_callback(guard(self._on_answer))

    def suspend(self) -> None:
        if self.is_running:
            self._is_suspended = True
            self.cancel()

    def tick(self) -> None:
        if not self.is_running:
            return
        now, timeout_s = steady_now(), self._mapping.entry.timeout_s
        if timeout_s and self._time.now() - self._began_at > timeout_s and self.end is None:
            self.end = End(
                Outcome.TASK_FAILED, f'{self.name} took more than {timeout_s:g} s', is_timeout=True
            )
            self.cancelled_at = min(self.cancelled_at, now)
        watch = self._server.watch
        if self._handle is None and watch.is_listed(self.goal_id):
            # A server that has not discovered this client yet does the work and loses its answer.
            accepted = self._mapping.type.Impl.SendGoalService.Response(accepted=True)
            self._handle = ClientGoalHandle(self._server.client, as_uuid(self.goal_id), accepted)
            self._ask_for_result()
        if self._handle is None:
            # If the server takes the goal up after all, the host cancels it as a leftover.
            if now - self._sent_at > ANSWER_S:
                self._finish(Outcome.ROBOT_FAILED, f'{self.name} did not answer the goal')
            return
        if math.isfinite(self.cancelled_at):
            watch.cancel(self.goal_id)
        if not self._is_check_due():
            return
        if not self._server.is_ready():
            self._finish(Outcome.ROBOT_FAILED, f'the server of {self.name} is gone')
        elif watch.servers() != self._servers:
            self._ask_for_result()  # a restarted server answers that it does not know the goal
        elif watch.is_listed(self.goal_id) and self.goal_id not in watch.active:
            self._ask_for_result()  # it has ended, so the result may have been lost

    def _ask_for_result(self) -> None:
        self._handle.get_result_async().add_done_callback(self._server.fuse.guard(self._on_result))

    def _on_answer(self, answer: Any) -> None:
        handle = answer.result()
        if handle is None or not handle.accepted:
            self._finish(Outcome.ROBOT_FAILED, f'{self.name} rejected the goal')
        elif self.is_running and self._handle is None:
            self._handle = handle
            self._ask_for_result()
            self.tick()

    def _on_feedback(self, message: Any) -> None:
        self.progress = self._mapping.progress(message.feedback)
        self.activity = self._mapping.activity(message.feedback)

    def _on_result(self, answer: Any) -> None:
        response = answer.result()
        if response is None:
            return
        self._server.watch.forget(self.goal_id)
        if self.end is None and (self._is_suspended or steady_now() >= self._allowed_until):
            # Some servers answer a cancel request by aborting.
            self.must_repeat = response.status != GoalStatus.STATUS_SUCCEEDED
        if response.status == GoalStatus.STATUS_SUCCEEDED:
            self._finish_with(response.result)
        elif response.status == GoalStatus.STATUS_ABORTED:
            self.answer = response.result
            detail = self._mapping.detail(response.result)
            self._finish(Outcome.TASK_FAILED, f'{self.name} aborted: {detail}')
        elif response.status == GoalStatus.STATUS_CANCELED:
            self._finish(Outcome.ROBOT_FAILED, f'another client cancelled the goal of {self.name}')
        else:
            self._finish(Outcome.ROBOT_FAILED, f'the server of {self.name} has lost the goal')


class ServiceCall(Call):
    """One request. ROS cannot cancel it, so it runs until its response or its timeout."""

    def __init__(self, server: ServiceLink, request: Any) -> None:
        super().__init__(server.name, server.mapping, server.time)
        self._client = server.client
        self._answer = self._client.call_async(request)
        self._answer.add_done_callback(server.fuse.guard(self._on_response))

    def tick(self) -> None:
        if not self.is_running or self._answer.done():
            return
        timeout_s = self._mapping.entry.timeout_s or SERVICE_TIMEOUT_S
        if self._time.now() - self._began_at > timeout_s:
            detail = f'{self.name} took more than {timeout_s:g} s'
            self.end, self.is_running = End(Outcome.TASK_FAILED, detail, is_timeout=True), False
        elif self._is_check_due() and not self._client.service_is_ready():
            self._finish(Outcome.ROBOT_FAILED, f'the server of {self.name} is gone')
        if not self.is_running:
            self._client.remove_pending_request(self._answer)

    def _on_response(self, answer: Any) -> None:
        if (response := answer.result()) is not None:
            self._finish_with(response)


class ActionServerLink:
    """The client of one task kind's action. `prefix` begins the ids of its goals."""

    def __init__(
        self,
        node: Node,
        fuse: Fuse,
        name: str,
        mapping: CallMapping,
        watch: GoalWatch,
        prefix: bytes,
    ) -> None:
        self.fuse, self.name, self.mapping = fuse, name, mapping
        self.watch, self.prefix = watch, prefix
        self.time = WorkTime(node)
        self.client: Any = ActionClient(node, mapping.type, name)

    def is_ready(self) -> bool:
        return bool(self.client.server_is_ready())

    def call(self, goal: Any) -> Call:
        return ActionCall(self, goal)


class ServiceLink:
    """The client of one task kind's service."""

    def __init__(self, node: Node, fuse: Fuse, name: str, mapping: CallMapping) -> None:
        self.fuse, self.name, self.mapping = fuse, name, mapping
        self.time = WorkTime(node)
        self.client: Any = node.create_client(mapping.type, name)

    def is_ready(self) -> bool:
        return bool(self.client.service_is_ready())

    def call(self, request: Any) -> Call:
        return ServiceCall(self, request)
