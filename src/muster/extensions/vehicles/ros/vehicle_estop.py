# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes operators' emergency stops for vehicles, and answers in their name.

Every member passes a stop on, so it needs no leader. Whoever first hears that the vehicle stands
paused answers. A release is the leader's to answer, since the ledger holds the stop. In a team
with `operators`, it is signed with the leader's challenge, and that member passes it on even if it
no longer leads. After `BRAKING_S`, any member answers with a failure, so nobody waits in vain.
"""

from __future__ import annotations

import math
import secrets
from collections.abc import Callable, Collection, Mapping

from muster_msgs.msg import EstopRequest, EstopResponse
from rclpy.node import Node
from rclpy.serialization import deserialize_message

from muster.core.coordinator.base.events import Event
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.events import VehicleStopAsked
from muster.core.services.vehicles.types.messages import VehicleState
from muster.core.stops.keeper import StopKeeper
from muster.core.stops.requests import age_in, is_for_all, still_stopped_in, still_stopped_text
from muster.core.types import RequestId, RobotId
from muster.extensions.vehicles.rules.link import REPORT_S
from muster.ros.base import names, qos
from muster.ros.base.estop_topic import asks_for_time, is_for_another_team
from muster.ros.base.estops import BRAKING_S, ID_LENGTH, REMEMBERED, release_refusal
from muster.ros.base.fuse import Fuse
from muster.ros.base.steady import steady_now
from muster.runtime.access.signers import UNSIGNED, Verifier

SETTLE_S = 2 * REPORT_S
"""[s] after a stop in which no signed release begins. It reaches only one member, and the others
repeat the stop until they have seen it in the ledger."""
WATCHED = 'another system commands this vehicle: use that system, or its own emergency stop'
UNCONFIRMED = (
    'it has not reported that it stands, and may still move: use its own emergency stop. It is '
    'paused as soon as it can be reached'
)
NO_LEADER = 'no leader has recorded the release: release it again when the team has one'
_Key = tuple[RobotId, RequestId, bool]
"""A vehicle, a request, and whether that is a release."""


class VehicleEstop:
    """Serves all vehicles of a team, on the driver's thread.

    Parameters
    ----------
    states : the last state of each vehicle that this member is connected to.
    is_recorded : whether the ledger has a vehicle as stopped.
    has_strayed : whether the team itself has stopped a vehicle, which counts as a stop by name.
    record : tells the team's events and the archive of a stop or a release.
    """

    def __init__(
        self,
        node: Node,
        fuse: Fuse,
        vehicles: Mapping[RobotId, VehicleConfig],
        states: Mapping[RobotId, VehicleState],
        step: Callable[[Event], None],
        is_leader: Callable[[], bool],
        is_recorded: Callable[[RobotId], bool],
        roster: Callable[[], Collection[RobotId]],
        verifier: Verifier | None,
        record: Callable[[RobotId, RequestId, bool, bool], None],
        keeper: StopKeeper | None = None,
        has_strayed: Callable[[RobotId], bool] = lambda name: False,
    ) -> None:
        self._keeper, self._has_strayed = keeper, has_strayed
        self._node, self._vehicles, self._states = node, vehicles, states
        self._step, self._roster = step, roster
        self._is_leader, self._is_recorded = is_leader, is_recorded
        self._verifier, self._record = verifier, record
        self._challenges = {name: secrets.token_hex(16) for name in vehicles}
        self._stopped: dict[RobotId, float] = {}
        """Those whose last request here was a stop, with its steady time."""
        self._heard_at: dict[_Key, float] = {}
        self._done: set[_Key] = set()
        self._responses = node.create_publisher(
            EstopResponse, names.of_team(node, names.TEAM_ESTOP_RESPONSES), qos.INBOX
        )
        self._requests = node.create_subscription(
            EstopRequest,
            names.of_team(node, names.TEAM_ESTOP),
            fuse.guard(self._on_request),  # type: ignore[arg-type]
            qos.INBOX,
            raw=True,
        )

    def destroy(self) -> None:
        """Stop answering."""
        self._node.destroy_subscription(self._requests)
        self._node.destroy_publisher(self._responses)

    def _on_request(self, serialized: bytes) -> None:
        try:
            request: EstopRequest = deserialize_message(serialized, EstopRequest)
        except (RuntimeError, UnicodeDecodeError):
            return
        keeper = self._keeper
        if keeper and is_for_another_team(keeper, self._verifier, request, self._responses):
            return
        for name, vehicle in self._vehicles.items():
            if name in request.robots or (vehicle.is_commanded and not request.robots):
                trouble = self._take(name, request) if vehicle.is_commanded else WATCHED
                if trouble is not None:  # Otherwise the request is repeated.
                    response = EstopResponse(
                        request_id=request.request_id,
                        robot=name,
                        success=not trouble or bool(still_stopped_in(trouble)),
                        message=trouble,
                        challenge=self._challenges[name] if trouble == UNSIGNED else '',
                        roster=sorted(self._roster()),
                    )
                    qos.try_publish(self._responses, response)

    def _take(self, name: RobotId, request: EstopRequest) -> str | None:
        """Returns why it is not done, nothing if it is, or None while that is open."""
        key = name, request.request_id[:ID_LENGTH], request.release
        is_late = steady_now() - self._heard_at.setdefault(key, steady_now()) > BRAKING_S
        if len(self._heard_at) > REMEMBERED * len(self._vehicles):
            oldest = next(iter(self._heard_at))
            del self._heard_at[oldest]
            self._done.discard(oldest)
        if not request.release:
            if key not in self._done or name not in self._stopped:
                self._tell_keeper(name, request)
                self._pass_on(*key)
            state = self._states.get(name)
            is_still = state and (state.is_paused or state.is_estopped) and not state.is_driving
            return '' if is_still else UNCONFIRMED if is_late else None
        trouble = self._release(name, request, key)
        return NO_LEADER if trouble is None and is_late else trouble

    def _release(self, name: RobotId, request: EstopRequest, key: _Key) -> str | None:
        is_of_all = is_for_all(request.request_id, request.robots)
        # A release is passed on once, so that a late copy does not undo a newer stop.
        if key not in self._done:
            challenge, keeper = self._challenges[name], self._keeper
            if keeper and asks_for_time(keeper, request, self._responses, steady_now()):
                return None
            if self._verifier is not None and request.challenge != challenge:
                is_settled = steady_now() - self._stopped.get(name, -math.inf) > SETTLE_S
                is_first = is_settled and self._is_leader() and not request.signature
                return UNSIGNED if is_first else None
            if refusal := release_refusal(self._verifier, name, challenge, request):
                return refusal
            self._tell_keeper(name, request)
            if not is_of_all or self._is_freed_with_all(name):
                self._pass_on(*key)
            self._done.add(key)
        if is_of_all and self._is_stopped_by_name(name):
            return still_stopped_text([name])
        if name in self._stopped:
            return 'it was stopped again since'
        may_answer = self._verifier is not None or self._is_leader()
        return '' if may_answer and not self._is_recorded(name) else None

    def _is_stopped_by_name(self, name: RobotId) -> bool:
        is_named = self._keeper is not None and name in self._keeper.known.held_by_name()
        return is_named or self._has_strayed(name)

    def _is_freed_with_all(self, name: RobotId) -> bool:
        """A release of all also leaves a vehicle alone that only somebody else has paused."""
        is_stopped = name in self._stopped or self._is_recorded(name)
        return is_stopped and not self._is_stopped_by_name(name)

    def _tell_keeper(self, name: RobotId, request: EstopRequest) -> None:
        """The thread that serves the robot's own stop may hear the request only later."""
        if self._keeper is None:
            return
        request_id, now = request.request_id[:ID_LENGTH], steady_now()
        robots = (name,) if request.robots else ()
        if not request.release:
            self._keeper.stop(request_id, robots, now)
        elif self._verifier is None:
            self._keeper.release(request_id, robots, now, age_in(request.challenge))
        else:
            self._keeper.release_vehicle(request_id, name, now)

    def _pass_on(self, name: RobotId, request_id: RequestId, is_release: bool) -> None:
        self._done.add((name, request_id, is_release))
        self._stopped[name] = steady_now()
        if is_release:
            del self._stopped[name]
        self._challenges[name] = secrets.token_hex(16)
        self._step(VehicleStopAsked(name, not is_release))
        is_verified = is_release and self._verifier is not None
        if is_verified or self._is_leader():
            self._record(name, request_id, is_release, is_verified)
