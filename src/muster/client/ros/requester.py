# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Puts requests to the team over ROS."""

from __future__ import annotations

import time
from array import array
from collections.abc import Callable

import msgspec
from muster_msgs import msg as ros
from rclpy.node import Node
from rclpy.serialization import serialize_message

from muster.client.identity import account
from muster.client.ros.injector import Bite as Bite  # programs import these two from here
from muster.client.ros.injector import Injector as Injector
from muster.client.ros.observer import TeamObserver
from muster.client.ros.request_desk import RequestDesk
from muster.core.operations.table import operation_of
from muster.core.types import ConfigurationError, Request, RequestId, Response
from muster.ros.base import qos
from muster.ros.base.conversions import request_to_msg
from muster.ros.base.names import COORDINATOR_NODE, SIGNED_REQUESTS, TASK_REQUESTS, of_team
from muster.runtime.access.signing_key import own_key, request_content

_UNKNOWN_NODE = '_NODE_NAME_UNKNOWN_'
"""The name of a node in the ROS graph until its discovery is complete."""


class Requester:
    """Publishes what a desk says is due, signed with this account's key if the team requires it.

    Parameters
    ----------
    on_sent : called with each request that goes out, and whether it had gone out before.
    observer : tells the team's name and time, which a signature covers. None: never sign.
    """

    def __init__(
        self,
        node: Node,
        desk: RequestDesk,
        on_sent: Callable[[Request, bool], None] = lambda request, is_repeat: None,
        observer: TeamObserver | None = None,
    ) -> None:
        self._desk = desk
        self._on_sent = on_sent
        self._node = node
        self._observer = observer
        self._own_ids: dict[RequestId, RequestId] = {}
        self._team_ids: dict[RequestId, RequestId] = {}
        self._signed = node.create_publisher(
            ros.SignedRequest, of_team(node, SIGNED_REQUESTS), qos.REQUESTS
        )
        self.on_refusal: Callable[[Response], object] = desk.answered
        """Called with the answer to a request that cannot be signed."""
        self._publisher = node.create_publisher(
            ros.TaskRequest, of_team(node, TASK_REQUESTS), qos.REQUESTS
        )

    @property
    def listeners(self) -> int:
        """Robots that would hear a request now."""
        return int(self._publisher.get_subscription_count())

    def work(self) -> None:
        """Send what is due. Call it a few times a second."""
        if not self._desk.has_due(time.monotonic()) or not self.listeners:
            return
        # Recorders subscribe to the signed topic in any team, robots only where it is required.
        subscribers = self._node.get_subscriptions_info_by_topic(self._signed.topic_name)
        nodes = {one.node_name for one in subscribers}
        if COORDINATOR_NODE not in nodes and _UNKNOWN_NODE in nodes:
            return
        observer = self._observer if COORDINATOR_NODE in nodes else None
        if observer is not None and not observer.is_current:
            return  # the team's time is not known yet
        for sending in self._desk.due(time.monotonic()):
            request = sending.request
            if observer is None or operation_of(request).role is None:
                qos.try_publish(self._publisher, request_to_msg(request))
            else:
                try:
                    request = self._publish_signed(request, observer)
                except ConfigurationError as error:
                    self.on_refusal(Response(request.request_id, False, reason=str(error)))
                    continue
            self._on_sent(request, sending.is_repeat)

    def own_id(self, request_id: RequestId) -> RequestId:
        """The desk's id of a request that the team knows under the operator's name."""
        return self._own_ids.get(request_id, request_id)

    def forget(self, request_id: RequestId) -> None:
        """Keep nothing of a request, by the desk's id."""
        self._own_ids.pop(self._team_ids.pop(request_id, ''), None)

    def own_response(self, response: Response) -> Response:
        """An answer of the team, with the desk's id."""
        return msgspec.structs.replace(response, request_id=self.own_id(response.request_id))

    def _publish_signed(self, request: Request, observer: TeamObserver) -> Request:
        assert observer.team is not None
        key, team = own_key(), observer.team.team
        request_id = key.request_id(request.request_id, account())
        self._own_ids[request_id] = request.request_id
        self._team_ids[request.request_id] = request_id
        request = msgspec.structs.replace(request, request_id=request_id)
        content = serialize_message(request_to_msg(request))
        at_ms = round(1000 * (observer.team_stamp + time.monotonic() - observer.team_heard_at))
        signature = key.sign(request_content(team, at_ms, content))
        qos.try_publish(
            self._signed,
            ros.SignedRequest(
                request=array('B', content),
                team=team,
                signed_at_ms=at_ms,
                signature=array('B', signature),
            ),
        )
        return request
