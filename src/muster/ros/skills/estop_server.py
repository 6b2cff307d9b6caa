# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's emergency stop on ROS: the team's topic, and a `std_srvs/SetBool` service.

Anybody may stop the robot. In a team with `operators`, a release must be signed together with a
challenge that changes at every stop and every restart, so a recorded release is useless later.
A robot stops at once, but answers on the topic only when its body stands, or has failed to.
The robot records each stop and release as an event and in its archive.
"""

from __future__ import annotations

import math
import secrets
from collections.abc import Callable, Collection

from muster_msgs.msg import EstopRequest, EstopResponse
from rclpy.node import Node
from rclpy.serialization import deserialize_message
from std_srvs.srv import SetBool

from muster.core.ledger.history import Archive
from muster.core.types import RequestId, RobotId
from muster.ros.base import names, qos
from muster.ros.base.estops import BRAKING_S, ID_LENGTH, REMEMBERED, record_estop, release_refusal
from muster.ros.base.event_log import EventLog
from muster.ros.base.steady import steady_now
from muster.runtime.access.signers import UNSIGNED, Verifier
from muster.runtime.brake import Brake


class EstopServer:
    """Serves one robot, in every lifecycle state.

    Parameters
    ----------
    on_change : makes the body follow the brake.
    roster : the members of the team that the robot knows.
    verifier : None where releases need no signature.
    archive : queues records for the robot's archive.
    motion : says how the body moves; nothing if it stands.
    rival : says why the body may move all the same, such as who else commands it; or nothing.
    """

    def __init__(
        self,
        node: Node,
        robot: RobotId,
        brake: Brake,
        event_log: EventLog,
        on_change: Callable[[], None],
        roster: Callable[[], Collection[RobotId]],
        verifier: Verifier | None,
        archive: Callable[[Archive], None],
        motion: Callable[[], str] = str,
        rival: Callable[[], str] = str,
    ) -> None:
        self._motion = motion
        self._rival = rival
        self._robot = robot
        self._brake = brake
        self._event_log = event_log
        self._on_change = on_change
        self._roster = roster
        self._verifier = verifier
        self._archive = archive
        self._challenge = secrets.token_hex(16)
        self._done: dict[tuple[RequestId, bool], float] = {}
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
        node.create_service(SetBool, names.ESTOP, self._on_call)

    def _on_call(self, request: SetBool.Request, response: SetBool.Response) -> SetBool.Response:
        if request.data:
            response.success, response.message = True, self._stop('')
        else:
            response.message = UNSIGNED if self._verifier is not None else self._release('')
            response.success = not response.message
        return response

    def _on_request(self, serialized: bytes) -> None:
        try:
            request: EstopRequest = deserialize_message(serialized, EstopRequest)
        except (RuntimeError, UnicodeDecodeError):
            return
        if request.robots and self._robot not in request.robots:
            return
        request_id = request.request_id[:ID_LENGTH]
        response = EstopResponse(request_id=request.request_id, robot=self._robot)
        if not request.release:
            response.success, response.message = True, self._stop(request_id)
            if motion := self._motion():
                if steady_now() - self._done.get((request_id, False), -math.inf) < BRAKING_S:
                    return  # The request is repeated until it is answered.
                moves = f'muster has stopped, but the body still moves at {motion}'
                parts = (f'{moves}: use its own emergency stop', response.message)
                response.success, response.message = False, '; '.join(filter(None, parts))
        elif (request_id, True) in self._done:
            # A late copy must not undo a newer stop.
            response.success = not self._brake.is_pulled
            response.message = '' if response.success else 'it was stopped again since'
        elif self._verifier is not None and not request.signature:
            response.message, response.challenge = UNSIGNED, self._challenge
        else:
            refusal = release_refusal(self._verifier, self._robot, self._challenge, request)
            response.message = refusal or self._release(request_id)
            response.success = not response.message
        response.roster = sorted(self._roster())
        qos.try_publish(self._responses, response)

    def _stop(self, request_id: RequestId) -> str:
        """Stop, even for a known id. Returns a warning, or nothing."""
        if not (self._brake.is_pulled and (request_id, False) in self._done):
            self._brake.pull()
            self._on_change()
            self._challenge = secrets.token_hex(16)
            self._note(request_id, is_release=False)
        flaw = self._brake.write_down()
        forgets = f'it would forget that if it were restarted: {flaw}' if flaw else ''
        return '; '.join(filter(None, (self._rival(), forgets)))

    def _release(self, request_id: RequestId) -> str:
        """Returns why the robot stays stopped, or nothing."""
        flaw = self._brake.release()
        if not flaw:
            self._on_change()
            self._note(request_id, is_release=True)
        return flaw

    def _note(self, request_id: RequestId, *, is_release: bool) -> None:
        """Remember and record a request."""
        if request_id:
            self._done[request_id, is_release] = steady_now()
            if len(self._done) > REMEMBERED:
                del self._done[next(iter(self._done))]
        is_verified = is_release and self._verifier is not None
        record_estop(
            self._event_log, self._archive, self._robot, request_id, is_release, is_verified
        )
