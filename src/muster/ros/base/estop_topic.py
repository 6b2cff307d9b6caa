# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Brings the team's topic of emergency stops to a member's `StopKeeper`, and sends its answers."""

from __future__ import annotations

from collections.abc import Callable, Collection
from functools import partial

from muster_msgs.msg import EstopRequest, EstopResponse
from rclpy.node import Node
from rclpy.publisher import Publisher
from rclpy.serialization import deserialize_message

from muster.core.stops.keeper import StopKeeper
from muster.core.stops.requests import BRAKING, CLOCK, COMMITTED, QUERY, TEAM, age_in, team_in
from muster.core.types import RobotId
from muster.ros.base import names, qos
from muster.ros.base.estops import ID_LENGTH, release_refusal
from muster.ros.base.steady import steady_now
from muster.runtime.access.signers import UNSIGNED, Verifier


def is_for_another_team(
    keeper: StopKeeper, verifier: Verifier | None, request: EstopRequest, responses: Publisher
) -> bool:
    """Return whether a request is a release that is not meant for this team. If it names another,
    tell the client of this one. A stop is for whoever hears it."""
    if not request.release:
        return False
    if request.signature:  # It is made for the challenge of one robot, which verifies it.
        return verifier is None
    if not keeper.team or team_in(request.challenge) in ('', keeper.team):
        return False
    notice = EstopResponse(request_id=request.request_id + TEAM, challenge=keeper.team)
    qos.try_publish(responses, notice)
    return True


def asks_for_time(
    keeper: StopKeeper, request: EstopRequest, responses: Publisher, now: float
) -> bool:
    """Ask the client when a release was ordered, if that is in doubt. Return whether it is."""
    reading = keeper.clock_query(request.request_id, request.robots, request.challenge, now)
    if reading:
        query = EstopResponse(request_id=request.request_id + CLOCK, challenge=reading)
        qos.try_publish(responses, query)
    return bool(reading)


class EstopTopic:
    """Takes every request, and answers those that are addressed to this member.

    Parameters
    ----------
    roster : those that must answer too.
    verifier : None where releases need no signature.
    complete : turns the keeper's answer into the member's; None while its body brakes.
    """

    def __init__(
        self,
        node: Node,
        keeper: StopKeeper,
        roster: Callable[[], Collection[RobotId]],
        verifier: Verifier | None,
        complete: Callable[[EstopRequest, EstopResponse], EstopResponse | None],
    ) -> None:
        self._keeper, self._roster = keeper, roster
        self._verifier, self._complete = verifier, complete
        self._responses = node.create_publisher(
            EstopResponse, names.of_team(node, names.TEAM_ESTOP_RESPONSES), qos.INBOX
        )
        node.create_subscription(
            EstopRequest,
            names.of_team(node, names.TEAM_ESTOP),
            self._on_request,  # type: ignore[arg-type]
            qos.INBOX,
            raw=True,
        )

    def _on_request(self, serialized: bytes) -> None:
        try:
            request: EstopRequest = deserialize_message(serialized, EstopRequest)
        except (RuntimeError, UnicodeDecodeError):
            return
        keeper, request_id, robots = self._keeper, request.request_id[:ID_LENGTH], request.robots
        if robots and all(name.startswith(QUERY) for name in robots):
            if keeper.is_committed(request_id, [name.removeprefix(QUERY) for name in robots]):
                notice = EstopResponse(request_id=request.request_id + COMMITTED, success=True)
                qos.try_publish(self._responses, notice)
            return
        if is_for_another_team(keeper, self._verifier, request, self._responses):
            return
        is_addressed = not robots or keeper.me in robots
        response = EstopResponse(request_id=request.request_id, robot=keeper.me)
        now, challenge = steady_now(), request.challenge
        if not request.release:
            keeper.stop(request_id, robots, now)
        elif asks_for_time(keeper, request, self._responses, now):
            return
        elif self._verifier is None:
            response.message = keeper.release(request_id, robots, now, age_in(challenge))
        elif not request.signature:
            response.message = UNSIGNED
            response.challenge = keeper.challenge(now, age_in(challenge))
        elif is_addressed:
            refusal = partial(release_refusal, self._verifier, keeper.me, challenge, request)
            response.message = keeper.release_signed(request_id, challenge, refusal, now)
        response.success = not response.message
        if not is_addressed:
            return
        if (answer := self._complete(request, response)) is None:
            answer = EstopResponse(request_id=request.request_id + BRAKING, message=keeper.me)
        elif request.release and answer.success and not answer.message:
            answer.message = keeper.remark(request_id, robots)
        answer.roster = sorted(self._roster())
        qos.try_publish(self._responses, answer)
