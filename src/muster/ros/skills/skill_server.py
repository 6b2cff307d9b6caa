# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The `execute_task` action, reduced to what a robot has: one body, at one attempt at a time.

It takes the goals that the controller admits, and tells their clients what becomes of them.
Stepping the attempt is the business of the node, which answers with `tell`.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from muster_msgs.action import ExecuteTask
from rclpy.action import ActionServer, CancelResponse, GoalResponse
from rclpy.action.server import ServerGoalHandle
from rclpy.lifecycle import LifecycleNode
from rclpy.timer import Timer

from muster.core.types import ConfigurationError, Outcome
from muster.execution.controller import BodyController
from muster.execution.execution import Execution
from muster.execution.executor import NotHereError, refusal
from muster.execution.skills import SkillStep
from muster.ros.base import names
from muster.ros.base.fuse import Fuse
from muster.ros.base.spec_extras import carried_fields, split_extras
from muster.ros.base.steady import steady_now
from muster.ros.base.steady_timer import steady_timer

FEEDBACK_S = 0.25
STOPPING_S = 0.02
"""[s] between checks that the work of an ended attempt has stopped."""


class SkillServer:
    """One robot's server; everything happens on its node's executor.

    Parameters
    ----------
    begin : begins the attempt of an accepted goal. Raises ConfigurationError when nobody could
        perform it, and NotHereError when this robot cannot.
    """

    def __init__(
        self,
        node: LifecycleNode,
        fuse: Fuse,
        controller: BodyController,
        begin: Callable[[ExecuteTask.Goal], None],
    ) -> None:
        self._node = node
        self._fuse = fuse
        self._stopping: Timer | None = None
        self._begin = begin
        self._controller = controller
        self._goal: ServerGoalHandle | None = None
        self._is_taken = False
        self._last_step = SkillStep()
        self._feedback_due = 0.0
        # rclpy's annotations name the message of another service here, and of feedback below.
        judge: Any = fuse.guard(self._judge)
        cancel: Any = fuse.guard(self._cancel)
        self._server = ActionServer(
            node,
            ExecuteTask,
            names.EXECUTE_TASK,
            fuse.guard(self._conclude),
            goal_callback=judge,
            handle_accepted_callback=fuse.guard(self._take_up),
            cancel_callback=cancel,
        )

    def destroy(self) -> None:
        self._stop_waiting()
        self._server.destroy()

    def tell(self, execution: Execution, step: SkillStep) -> None:
        """The execution has made a step."""
        if step.outcome is not None:
            self._finish(step, execution)
        else:
            self._give_feedback(step.progress, step.activity)

    def _give_feedback(self, progress: float, activity: str) -> None:
        if self._goal is not None and steady_now() >= self._feedback_due:
            self._feedback_due = steady_now() + FEEDBACK_S
            feedback: Any = ExecuteTask.Feedback(progress=float(progress), activity=activity)
            self._goal.publish_feedback(feedback)

    def _judge(self, goal: ExecuteTask.Goal) -> GoalResponse:
        if self._is_taken:
            return GoalResponse.REJECT
        try:
            extras = split_extras(goal.spec.parameters)[1]
        except ValueError:
            return GoalResponse.REJECT
        token = goal.task_id, goal.attempt, carried_fields(extras)['first_step'], extras.repeat
        if not self._controller.admit(*token):
            return GoalResponse.REJECT
        self._is_taken = True
        return GoalResponse.ACCEPT

    def _cancel(self, goal: ServerGoalHandle) -> CancelResponse:
        self._controller.executor.stop('stopped by the coordinator')
        return CancelResponse.ACCEPT

    def _take_up(self, goal: ServerGoalHandle) -> None:
        self._goal = goal
        self._feedback_due = 0.0
        try:
            self._begin(goal.request)
        except (ConfigurationError, NotHereError) as error:
            self._finish(refusal(error))

    def _finish(self, last: SkillStep, ended: Execution | None = None) -> None:
        """Have the goal concluded. `execute` comes at the end of the work because rclpy wants the
        result from its callback, and polls one that awaits without pause.
        """
        assert self._goal is not None
        self._last_step = last
        if ended is not None:
            ended.cancel()
        if ended is not None and ended.running:
            # The result frees the task for other robots, so it waits for the work to stop (I1).
            wait = self._fuse.guard(lambda: self._wait_for(ended))
            self._stopping = steady_timer(self._node, STOPPING_S, wait)
        else:
            self._goal.execute()

    def _wait_for(self, ended: Execution) -> None:
        if self._stopping is None or self._goal is None:
            return
        if ended.running:
            self._give_feedback(self._last_step.progress, f'waiting for {ended.running} to stop')
        else:
            self._stop_waiting()
            self._goal.execute()

    def _stop_waiting(self) -> None:
        if self._stopping is not None:
            self._node.destroy_timer(self._stopping)
            self._stopping = None

    def _conclude(self, goal: ServerGoalHandle) -> ExecuteTask.Result:
        last = self._last_step
        self._goal = None
        self._is_taken = False
        if goal.is_cancel_requested:
            goal.canceled()
        elif last.outcome is Outcome.SUCCEEDED:
            goal.succeed()
        else:
            goal.abort()
        return ExecuteTask.Result(
            outcome=int(last.outcome or 0), trouble=int(last.trouble), detail=last.detail
        )
