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
from muster.client.ros.meant_team import MeantTeam
from muster.client.ros.observer import TeamObserver
from muster.client.ros.request_desk import RequestDesk
from muster.core import refusals
from muster.core.operations.table import operation_of
from muster.core.types import ConfigurationError, Request, RequestId, Response
from muster.ros.base import qos
from muster.ros.base.names import SIGNED_REQUESTS, TASK_REQUESTS, TASK_RESPONSES, of_team
from muster.ros.base.nodes import shares_node
from muster.ros.base.requests import request_to_msg
from muster.runtime.access.signing_key import own_key, request_content


class Requester:
    """Publishes what a desk says is due, signed with this account's key if the team requires it.

    Parameters
    ----------
    on_sent : called with each request that goes out, and whether it had gone out before.
    observer : tells the team's name and time, which a signature covers. None: never sign.
    meant : with it, a request that needs a role is refused if another team could take it.
    """

    def __init__(
        self,
        node: Node,
        desk: RequestDesk,
        on_sent: Callable[[Request, bool], None] = lambda request, is_repeat: None,
        observer: TeamObserver | None = None,
        meant: MeantTeam | None = None,
    ) -> None:
        self._meant = meant
        self._desk = desk
        self._on_sent = on_sent
        self._node = node
        self._observer = observer
        self._responses_topic = of_team(node, TASK_RESPONSES)
        self._endpoint_counts = (0, 0, 0)
        self._robots_verify: bool | None = None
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
        """Subscriptions that would hear a request now, of robots and of others."""
        return int(self._publisher.get_subscription_count())

    def work(self) -> None:
        """Send what is due. Call it a few times a second."""
        if not self._desk.has_due(time.monotonic()) or not self.listeners:
            return
        needs_signature = self._needs_signature()
        if needs_signature is None:
            return
        observer = self._observer if needs_signature else None

        meant, heard = (
            self._meant,
            self._observer.team_names if self._meant and self._observer else set(),
        )
        is_unidentified = bool(meant and meant.file and not heard)
        wrong_team = meant.refusal(heard) if meant else ''

        def is_ready(request: Request) -> bool:
            """A signature needs the team's time. An evacuation needs neither."""
            is_known = not is_unidentified and (observer is None or observer.is_current)
            return is_known or operation_of(request).role is None

        for sending in self._desk.due(time.monotonic(), is_ready):
            request = sending.request
            if wrong_team and operation_of(request).role is not None:
                if not sending.is_repeat:  # An earlier copy may have taken effect.
                    self.on_refusal(
                        Response(request.request_id, False, '', wrong_team, refusals.FORBIDDEN)
                    )
                continue
            if observer is None or operation_of(request).role is None:
                qos.try_publish(self._publisher, request_to_msg(request))
            else:
                try:
                    request = self._publish_signed(request, observer)
                except ConfigurationError as error:
                    self.on_refusal(
                        Response(request.request_id, False, '', str(error), refusals.FORBIDDEN)
                    )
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

    def _needs_signature(self) -> bool | None:
        """Tell whether a robot subscribes to signed requests; None until a robot is discovered.

        Recorders subscribe to both request topics in any team, but only robots publish answers.
        """
        node, signed, answers = self._node, self._signed.topic_name, self._responses_topic
        counts = self.listeners, node.count_subscribers(signed), node.count_publishers(answers)
        if self._robots_verify is None or counts != self._endpoint_counts:
            robots = node.get_publishers_info_by_topic(answers)
            # A robot subscribes to the signed topic first, so that is looked at last.
            is_found, verifies = (
                any(
                    shares_node(one, robots) for one in node.get_subscriptions_info_by_topic(topic)
                )
                for topic in (self._publisher.topic_name, signed)
            )
            self._endpoint_counts, self._robots_verify = counts, verifies if is_found else None
        return self._robots_verify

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
