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
from functools import partial

from muster_msgs.msg import RequestRefusal, SignedRequest, TaskRequest, TaskResponse
from rclpy.lifecycle import LifecycleNode
from rclpy.serialization import deserialize_message

from muster.core import refusals
from muster.core.coordinator.base.effects import Reply, Warn
from muster.core.operations.table import operation_of
from muster.core.types import Request, Response, RobotId
from muster.ros.base import names, qos
from muster.ros.base.conversions import response_to_msg
from muster.ros.base.fuse import Fuse
from muster.ros.base.operator_messages import refusal_to_msg
from muster.ros.base.requests import request_from_msg
from muster.ros.base.steady import steady_now
from muster.runtime.access.signers import UNSIGNED, Verifier

TURN_S = 0.02
"""[s] for which requests are taken up before others have their turn. Were it much less, tasks that
were asked for together would be shared out one by one."""
NO_OPERATORS = (
    "a team with keys takes roll-outs only with an operator's signature: name an `operators` file "
    'in the team file; see `muster operators keygen --help`'
)
NO_ID = 'request_id is empty: give each request a text of its own, such as "order-1"'
MOST_BYTES = 1024 * 1024
"""Of a serialized request. A larger one is not decoded: it cannot fit the leader's limit."""
_MOST_ID_BYTES = 1024


def _id_of(serialized: bytes) -> str:
    """The request id with which a serialized TaskRequest begins; see `is_check`."""
    return serialized[8:_MOST_ID_BYTES].partition(b'\0')[0].decode(errors='replace')


def is_check(serialized: bytes) -> bool:
    """Whether a serialized TaskRequest is a CHECK. In CDR, four bytes of header are followed by
    the length of the request id, that id, and the operation."""
    is_little_endian = serialized[1:2] == b'\x01'
    end = 8 + int.from_bytes(serialized[4:8], 'little' if is_little_endian else 'big')
    return serialized[end : end + 1] == bytes((TaskRequest.CHECK,))


class RequestDesk:
    """One robot's desk.

    Parameters
    ----------
    on_request : called with everything that is a request at all.
    is_leader : whether this robot speaks for the team at the moment.
    verifier : with one, only requests with a valid signature are passed on.
    team_now : [s] team time, by which signatures expire.
    warn : raises and clears the alert that requests come faster than the robot reads them.
    has_keys : roll-outs then need a signature, even without a verifier to check it.
    """

    def __init__(
        self,
        node: LifecycleNode,
        robot: RobotId,
        fuse: Fuse,
        on_request: Callable[[Request], None],
        is_leader: Callable[[], bool],
        verifier: Verifier | None = None,
        team_now: Callable[[], float] = float,
        warn: Callable[[Warn], None] = lambda alert: None,
        has_keys: bool = False,
    ) -> None:
        self._has_keys = has_keys
        self._node = node
        self._robot = robot
        self._on_request = on_request
        self._is_leader = is_leader
        self._verifier = verifier
        self._team_now = team_now
        self._warn = warn
        self._is_overloaded = False
        self._pile: deque[tuple[bytes, bool]] = deque(maxlen=qos.REQUESTS.depth)
        """Requests as they came, and whether signed; of too many, the oldest are lost."""
        self._take_up = fuse.guard(self._take_up_some)
        self._refusals = node.create_publisher(
            RequestRefusal, names.of_team(node, names.TEAM_REFUSALS), qos.REQUESTS
        )
        self._responses = node.create_publisher(
            TaskResponse, names.of_team(node, names.TASK_RESPONSES), qos.REQUESTS
        )
        # Signed first: a client that has discovered the plain topic then knows whether to sign.
        topics = [(SignedRequest, names.SIGNED_REQUESTS)] if verifier is not None else []
        self._subscriptions = [
            node.create_subscription(
                kind,
                names.of_team(node, topic),
                fuse.guard(partial(self._receive, is_signed=kind is SignedRequest)),
                qos.REQUESTS,
                raw=True,
            )
            for kind, topic in (*topics, (TaskRequest, names.TASK_REQUESTS))
        ]

    def destroy(self) -> None:
        for subscription in self._subscriptions:
            self._node.destroy_subscription(subscription)
        self._node.destroy_publisher(self._responses)
        self._node.destroy_publisher(self._refusals)

    def reply(self, effect: Reply) -> None:
        """Publish an answer; an operator that misses it asks again."""
        if not effect.response.accepted:
            qos.try_publish(self._refusals, refusal_to_msg(effect.response, self._robot))
        qos.try_publish(self._responses, response_to_msg(effect.response, self._robot))

    def _receive(self, serialized: bytes, *, is_signed: bool) -> None:
        if len(self._pile) == self._pile.maxlen and not self._is_overloaded:
            self._is_overloaded = True
            text = (
                f'more than the limit of {self._pile.maxlen:,} requests wait to be read, so the '
                'oldest are dropped: send fewer at once, and repeat those that get no answer'
            )
            self._warn(Warn('too_many_requests', True, text))
        if len(serialized) > MOST_BYTES:
            self._refuse_oversized(serialized, is_signed)
            return
        self._pile.append((serialized, is_signed))
        if len(self._pile) == 1:
            self._take_up_later()

    def _refuse_oversized(self, serialized: bytes, is_signed: bool) -> None:
        if self._is_leader():
            # A SignedRequest begins with its header, and the length of the request within it.
            request_id = _id_of(serialized[8 * is_signed : _MOST_ID_BYTES])
            reason = (
                f'the message has {len(serialized):,} bytes, but the limit is {MOST_BYTES:,}; '
                'hand large data to the skill by reference'
            )
            self.reply(Reply(Response(request_id, False, reason=reason, code=refusals.INVALID)))

    def _take_up_later(self) -> None:
        if self._node.executor is not None:
            self._node.executor.create_task(self._take_up)

    def _take_up_some(self) -> None:
        until = steady_now() + TURN_S
        while self._pile and steady_now() < until:
            self._consider(*self._pile.popleft())
        if self._pile:
            self._take_up_later()
        elif self._is_overloaded:
            self._is_overloaded = False
            self._warn(Warn('too_many_requests', False, 'all requests have been read'))

    def _consider(self, serialized: bytes, is_signed: bool) -> None:
        try:
            signed = deserialize_message(serialized, SignedRequest) if is_signed else None
            content = serialized if signed is None else bytes(signed.request)
            if is_check(content) and not self._is_leader():
                return  # nobody forwards a check, so it need not be decoded
            message: TaskRequest = deserialize_message(content, TaskRequest)
        except (RuntimeError, UnicodeDecodeError):  # these bytes are no request
            return
        if not message.request_id:  # It cannot be forwarded, so each robot that hears it answers.
            self.reply(Reply(Response('', False, reason=NO_ID, code=refusals.INVALID)))
            return
        request = request_from_msg(message)
        code = refusals.INVALID
        if not isinstance(request, str):
            request, code = self._refusal(request, signed) or request, refusals.FORBIDDEN
        if not isinstance(request, str):
            self._on_request(request)
        elif self._is_leader():
            self.reply(Reply(Response(message.request_id, False, reason=request, code=code)))

    def _refusal(self, request: Request, signed: SignedRequest | None) -> str:
        operation = operation_of(request)
        if operation.role is None:
            return ''
        if self._verifier is None:
            return NO_OPERATORS if operation.needs_operators and self._has_keys else ''
        if signed is None:
            return UNSIGNED
        return self._verifier.request_refusal(
            request,
            bytes(signed.request),
            signed.team,
            signed.signed_at_ms,
            bytes(signed.signature),
            self._team_now(),
        )
