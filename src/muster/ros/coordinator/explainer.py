# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where anybody can ask a robot why a task is where it is.

Every robot answers, from its own copy of the ledger or from its archive, so there is an answer
while any robot lives.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from muster_msgs.msg import Refusal
from muster_msgs.srv import ExplainTask
from rclpy.lifecycle import LifecycleNode

from muster.core.coordinator.status.explanation import explain_ended
from muster.core.hierarchy.host import Host
from muster.core.types import RobotId
from muster.ros.base import names
from muster.ros.base.conversions import explanation_to_msg
from muster.ros.base.fuse import Fuse
from muster.ros.base.wait_extras import MARK, pack_waits
from muster.ros.coordinator.archive_service import ArchiveService
from muster.runtime.storage.archive import Query


class Explainer:
    """One robot's service `explain_task`.

    Parameters
    ----------
    machine : gives the robot's coordinator; None until it has started.
    """

    def __init__(
        self,
        node: LifecycleNode,
        robot: RobotId,
        fuse: Fuse,
        machine: Callable[[], Host | None],
        archive: ArchiveService,
    ) -> None:
        self._node = node
        self._robot = robot
        self._machine = machine
        fill = fuse.guard(self._fill)

        async def answer(
            request: ExplainTask.Request, response: ExplainTask.Response
        ) -> ExplainTask.Response:
            fill(request, response)
            if not response.found:
                for task in (
                    await archive.find(Query(task_ids=(request.task_id.removeprefix(MARK),)))
                ).tasks:
                    response.found = True
                    response.explanation = explanation_to_msg(explain_ended(task))
            return response

        serve: Any = answer  # rclpy takes coroutines, but its annotations do not
        self._service = node.create_service(ExplainTask, names.EXPLAIN_TASK, serve)

    def destroy(self) -> None:
        self._node.destroy_service(self._service)

    def _fill(self, request: ExplainTask.Request, response: ExplainTask.Response) -> None:
        response.answered_by = self._robot
        machine = self._machine()
        if machine is None:
            return
        replica = machine.coordinator.replica
        response.is_leader = replica.is_leader
        response.applied_index = replica.applied_index
        explanation = machine.explain(request.task_id.removeprefix(MARK))
        if explanation is not None:
            response.found = True
            message = response.explanation = explanation_to_msg(explanation)
            if request.task_id.startswith(MARK):
                waits = Refusal(robot=pack_waits(explanation.waits))
                message.refusals = [*message.refusals, waits]
