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
from std_msgs.msg import String
from std_srvs.srv import SetBool

from muster.ros.base import names, qos
from muster.ros.base.steady import steady_now

RETRY_S = 0.5
TARGET_S = 0.2
"""[s] for a new target to reach the driver before the service is called."""


class Switch:
    """One of them, asked on the skill server's thread."""

    def __init__(self, node: LifecycleNode, service: str) -> None:
        self._client: Any = node.create_client(SetBool, service)
        self._wanted: bool | None = None
        self._is_done = True
        self._asked_at = self._not_before = -math.inf

    def want(self, is_on: bool | None) -> None:
        """On, off, or as it is; call it at every step."""
        if is_on is None:
            return
        if is_on is not self._wanted:
            self._wanted, self._is_done, self._asked_at = is_on, False, -math.inf
        if (now := steady_now()) < self._not_before:
            return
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


class Gripper(Switch):
    """The service `grip`, and the topic that names the load which its next call is meant for."""

    def __init__(self, node: LifecycleNode) -> None:
        super().__init__(node, names.GRIP)
        self._node, self._target = node, ''
        self._targets = node.create_publisher(String, names.GRIP_TARGET, qos.STATE)
        qos.try_publish(self._targets, String())

    def aim(self, grip: bool | None, target: str, is_holding: bool) -> None:
        """Prepare for a step's `want`. A grasp that has caught nothing can be asked for again."""
        is_new = target != self._target and bool(target or grip is not None)
        if is_new:
            self._target = target
            qos.try_publish(self._targets, String(data=target))
            if self._targets.get_subscription_count():
                self._not_before = steady_now() + TARGET_S
        if is_new or (grip is None and self._wanted and (target or not is_holding)):
            self.forget()

    def destroy(self) -> None:
        self._node.destroy_publisher(self._targets)
        super().destroy()
