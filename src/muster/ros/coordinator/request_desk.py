# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where operators' requests come in and the answers go out. Everybody hears a request; the leader
answers.

Operators may ask for a thousand things at once, and to look at them all takes longer than a robot
may be silent. So they are only put on a pile as they come in, and taken up for a moment at a time:
what robots say to each other has its turn in between.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable

from muster_msgs.msg import TaskRequest, TaskResponse
from rclpy.lifecycle import LifecycleNode
from rclpy.serialization import deserialize_message

from muster.core.coordinator.base.effects import Reply
from muster.core.types import Request, Response, RobotId
from muster.ros.base import names, qos
from muster.ros.base.conversions import request_from_msg, response_to_msg
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now

TURN_S = 0.02
"""[s] for which requests are taken up before others have their turn. Were it much less, tasks that
were asked for together would be shared out one by one."""


class RequestDesk:
    """One robot's desk.

    Parameters
    ----------
    on_request : called with everything that is a request at all.
    is_leader : whether this robot speaks for the team at the moment.
    """

    def __init__(
        self,
        node: LifecycleNode,
        robot: RobotId,
        fuse: Fuse,
        on_request: Callable[[Request], None],
        is_leader: Callable[[], bool],
    ) -> None:
        self._node = node
        self._robot = robot
        self._on_request = on_request
        self._is_leader = is_leader
        self._pile: deque[bytes] = deque(maxlen=qos.REQUESTS.depth)
        """Requests as they came; of too many, the oldest are lost, and asked again."""
        self._take_up = fuse.guard(self._take_up_some)
        self._responses = node.create_publisher(
            TaskResponse, names.of_team(node, names.TASK_RESPONSES), qos.REQUESTS
        )
        self._requests = node.create_subscription(
            TaskRequest,
            names.of_team(node, names.TASK_REQUESTS),
            fuse.guard(self._receive),  # type: ignore[arg-type]
            qos.REQUESTS,
            raw=True,
        )

    def destroy(self) -> None:
        self._node.destroy_subscription(self._requests)
        self._node.destroy_publisher(self._responses)

    def reply(self, effect: Reply) -> None:
        """Publish an answer; an operator that misses it asks again."""
        qos.try_publish(self._responses, response_to_msg(effect.response, self._robot))

    def _receive(self, serialized: bytes) -> None:
        self._pile.append(serialized)
        if len(self._pile) == 1:
            self._take_up_later()

    def _take_up_later(self) -> None:
        if self._node.executor is not None:
            self._node.executor.create_task(self._take_up)

    def _take_up_some(self) -> None:
        until = steady_now() + TURN_S
        while self._pile and steady_now() < until:
            self._consider(self._pile.popleft())
        if self._pile:
            self._take_up_later()

    def _consider(self, serialized: bytes) -> None:
        try:
            message: TaskRequest = deserialize_message(serialized, TaskRequest)
        except RuntimeError:  # these bytes are no request
            return
        request = request_from_msg(message)
        if not isinstance(request, str):
            self._on_request(request)
        elif self._is_leader():
            self.reply(Reply(Response(message.request_id, False, reason=request)))
