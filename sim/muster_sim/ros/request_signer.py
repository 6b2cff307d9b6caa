# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Signs the simulator's requests with the key of the account that runs it."""

from __future__ import annotations

from array import array

from msgspec.structs import replace
from muster_msgs.msg import SignedRequest, TeamStatus
from rclpy.callback_groups import CallbackGroup
from rclpy.node import Node
from rclpy.serialization import serialize_message

from muster.core.types import ConfigurationError, Request, RequestId
from muster.ros.base import names, qos
from muster.ros.base.requests import request_to_msg
from muster.ros.base.stamps import seconds
from muster.runtime.access.signing_key import SigningKey, own_key, request_content


class RequestSigner:
    """Publishes nothing without a key, or until it has heard the team's name and time."""

    def __init__(self, node: Node, group: CallbackGroup) -> None:
        self._key: SigningKey | None = None
        self._status: TeamStatus | None = None
        try:
            self._key = own_key()
        except ConfigurationError as error:
            node.get_logger().warning(f'blocked lanes cannot be closed: {error}')
        self._publisher = node.create_publisher(SignedRequest, names.SIGNED_REQUESTS, qos.REQUESTS)
        node.create_subscription(
            TeamStatus, names.TEAM_STATUS, self._hear, qos.STATE, callback_group=group
        )

    def _hear(self, status: TeamStatus) -> None:
        self._status = status

    def publish(self, request: Request) -> None:
        """Send a request under the operator's name."""
        key, status = self._key, self._status
        if key is None or status is None:
            return
        named = replace(request, request_id=f'{key.name}/{request.request_id}')
        content, at_ms = (
            serialize_message(request_to_msg(named)),
            round(1000 * seconds(status.stamp)),
        )
        signature = key.sign(request_content(status.team, at_ms, content))
        self._publisher.publish(
            SignedRequest(
                request=array('B', content),
                team=status.team,
                signed_at_ms=at_ms,
                signature=array('B', signature),
            )
        )

    def own_id(self, request_id: RequestId) -> RequestId:
        """Return an id of the team's answers without the operator's name."""
        return request_id.removeprefix(f'{self._key.name}/') if self._key else request_id
