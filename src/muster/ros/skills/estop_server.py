# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's emergency stop on ROS: the team's topic, and a `std_srvs/SetBool` service.

Anybody may stop the robot. In a team with `operators`, a release must be signed together with a
challenge that changes at every stop and every restart, so a recorded release is useless later.
A robot stops and acknowledges at once, but confirms only when its body stands, or has failed to.
The robot records each stop and release as an event and in its archive.
"""

from __future__ import annotations

from collections.abc import Callable, Collection

from muster_msgs.msg import EstopRequest, EstopResponse
from rclpy.node import Node
from std_srvs.srv import SetBool

from muster.core.ledger.history import Archive
from muster.core.types import RequestId, RobotId
from muster.ros.base import names
from muster.ros.base.estop_topic import EstopTopic
from muster.ros.base.estops import BRAKING_S, ID_LENGTH, REMEMBERED, record_estop
from muster.ros.base.event_log import EventLog
from muster.ros.base.steady import steady_now
from muster.runtime.access.signers import UNSIGNED, Verifier
from muster.runtime.brake import Brake
from muster.runtime.stop_file import StopFile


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
    stops : those that the process knows. The brake follows them.
    time : [s] the body's clock, by which it must come to rest. A simulator's may be slow.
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
        stops: StopFile | None = None,
        time: Callable[[], float] = steady_now,
    ) -> None:
        self._time = time
        self._motion = motion
        self._rival = rival
        self._robot = robot
        self._brake = brake
        self._event_log = event_log
        self._on_change = on_change
        self._verifier = verifier
        self._archive = archive
        self._stops = stops or StopFile(None, robot, (robot,), brake.is_pulled)
        self._keeper = self._stops.keeper
        if self._keeper.is_stopped:
            brake.pull()
        self._asked_at: dict[RequestId, float] = {}
        EstopTopic(node, self._keeper, roster, verifier, self._complete)
        node.create_service(SetBool, names.ESTOP, self._on_call)

    def follow(self) -> None:
        """Obey the stops that teammates pass on. Call it before each command to the body."""
        was_pulled = self._brake.is_pulled
        self._set_brake()
        if self._brake.is_pulled and not was_pulled:
            self._store()

    def _set_brake(self) -> str:
        """Returns why a released robot stays stopped, or nothing."""
        if self._keeper.is_stopped and not self._brake.is_pulled:
            self._brake.pull()
            self._on_change()
        elif self._brake.is_pulled and not self._keeper.is_stopped:
            if flaw := self._brake.release():
                return flaw
            self._stops.write()
            self._asked_at.clear()
            self._on_change()
        for request_id, is_release in self._keeper.take_notes():
            is_verified = is_release and self._verifier is not None
            record_estop(
                self._event_log, self._archive, self._robot, request_id, is_release, is_verified
            )
        return ''

    def _on_call(self, request: SetBool.Request, response: SetBool.Response) -> SetBool.Response:
        if request.data:
            self._keeper.stop('', (self._robot,), steady_now())
            self._set_brake()
            response.success, response.message = True, self._warning()
        elif self._verifier is not None:
            response.success, response.message = False, UNSIGNED
        else:
            refusal = self._keeper.release('', (self._robot,), steady_now())
            response.message = refusal or self._set_brake()
            response.success = not response.message
        return response

    def _complete(self, request: EstopRequest, response: EstopResponse) -> EstopResponse | None:
        flaw = self._set_brake()
        if request.release:
            response.message = response.message or flaw
            response.success = not response.message
            return response
        asked_at = self._asked_at.setdefault(request.request_id[:ID_LENGTH], self._time())
        if len(self._asked_at) > REMEMBERED:
            del self._asked_at[next(iter(self._asked_at))]
        response.message = self._warning()
        if motion := self._motion():
            if request.request_id and self._time() - asked_at < BRAKING_S:
                return None  # The request is repeated until it is answered.
            moves = f'muster has stopped, but the body still moves at {motion}'
            parts = (f'{moves}: use its own emergency stop', response.message)
            response.success, response.message = False, '; '.join(filter(None, parts))
        return response

    def _store(self) -> str:
        """The brake's own file suffices for this robot, and a release before 0.6 reads it too."""
        self._stops.write()
        return self._brake.write_down() if self._brake.is_pulled else ''

    def _warning(self) -> str:
        flaw = self._store()
        forgets = f'it would forget that if it were restarted: {flaw}' if flaw else ''
        return '; '.join(filter(None, (self._rival(), forgets)))
