# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Pictures of a simulated robot go to its own `muster_inference`, as a camera's driver sends them.

So whatever happens to its models, or to the robots that it shares them with, shows in what the
robot sees.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from functools import partial

from muster_msgs.srv import Infer
from rclpy.client import Client
from rclpy.node import Node
from rclpy.task import Future

from muster.core.types import RobotId
from muster.ros.base import names, qos
from muster.ros.inference.model_parts import as_array, as_tensor
from muster.skills.pictures import Picture
from muster.skills.sightings import Sighting, question, sightings
from muster_sim.sight.detectors import LADDER

OnSeen = Callable[[tuple[Sighting, ...]], None]

GIVEN_UP_S = 2.0
"""[s] of wall time after which the next picture is sent without an answer to the last."""
WARNING_PERIOD_S = 10.0


class DetectorPort:
    """Of one robot. `examine` belongs to one thread, and never waits."""

    def __init__(self, node: Node, robot: RobotId) -> None:
        self._log = node.get_logger().get_child(robot)
        self._client: Client[Infer.Request, Infer.Response] = node.create_client(
            Infer, f'/{robot}/{names.INFER}', qos_profile=qos.REQUESTS
        )
        self._answer: Future[Infer.Response] | None = None
        self._asked_at = 0.0

    def examine(self, picture: Picture, on_seen: OnSeen) -> None:
        """Have a picture looked at, unless the last one still is. `on_seen` is called on the
        node's thread, and only if a detector has answered."""
        if self._answer is not None and not self._answer.done():
            if time.monotonic() < self._asked_at + GIVEN_UP_S:
                return
            self._client.remove_pending_request(self._answer)
        if not self._client.service_is_ready():
            self._warn(f'start its muster_inference, with the ladder {LADDER}')
            return
        request = Infer.Request(ladder=LADDER, inputs=[as_tensor(question(picture))])
        self._answer, self._asked_at = self._client.call_async(request), time.monotonic()
        self._answer.add_done_callback(partial(self._hear, on_seen))

    def _hear(self, on_seen: OnSeen, future: Future[Infer.Response]) -> None:
        answer = future.result()
        if answer is None or answer.is_old:
            return
        if not answer.outputs:
            self._warn(answer.reason or 'no detector answers in time')
            return
        try:
            seen = sightings(as_array(answer.outputs[0]))
        except (IndexError, TypeError, ValueError) as error:
            self._warn(f'{answer.rung} must answer as muster.skills.sightings says: {error}')
        else:
            on_seen(seen)

    def _warn(self, why: str) -> None:
        self._log.warning(f'it sees nothing: {why}', throttle_duration_sec=WARNING_PERIOD_S)
