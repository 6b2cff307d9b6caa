# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a body can do besides walking, each behind a service (std_srvs/SetBool): `grip` closes the
gripper or opens it, `sit` has the body sit down or get up.

A skill says at every step what it wants; the service is called when that changes, and again when
no answer or a refusal has come back for a while.
"""

from __future__ import annotations

import math
from typing import Any

from rclpy.lifecycle import LifecycleNode
from rclpy.task import Future
from std_srvs.srv import SetBool

from muster.ros.base.steady import steady_now

RETRY_S = 0.5


class Switch:
    """One of them, asked on the skill server's thread."""

    def __init__(self, node: LifecycleNode, service: str) -> None:
        self._client: Any = node.create_client(SetBool, service)
        self._wanted: bool | None = None
        self._is_done = True
        self._asked_at = -math.inf

    def want(self, is_on: bool | None) -> None:
        """On, off, or as it is; call it at every step."""
        if is_on is None:
            return
        if is_on is not self._wanted:
            self._wanted, self._is_done, self._asked_at = is_on, False, -math.inf
        now = steady_now()
        if self._is_done or now - self._asked_at < RETRY_S or not self._client.service_is_ready():
            return
        self._asked_at = now
        answer: Future[SetBool.Response] = self._client.call_async(SetBool.Request(data=is_on))
        answer.add_done_callback(lambda future: self._answered(is_on, future))

    def insist(self) -> None:
        """Go on switching off, if that was last wanted and is not done yet; call it between
        attempts. Hands that were to close stay as they are: nobody needs any more what they would
        take."""
        if self._wanted is False:
            self.want(False)

    def forget(self) -> None:
        """A new attempt has begun: what the last one wanted counts no more."""
        self._wanted = None

    def destroy(self) -> None:
        self._client.destroy()

    def _answered(self, is_on: bool, answer: Future[SetBool.Response]) -> None:
        response = answer.result()
        if self._wanted is is_on and response is not None and response.success:
            self._is_done = True
