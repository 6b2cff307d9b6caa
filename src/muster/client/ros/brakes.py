# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stops and releases robots, without a leader.

One message reaches all robots, so none has to be found first. Each answers for itself and names
the members that it knows: whoever has not answered may still move. Few modules are imported,
because a stop is urgent.

The first copy of a release only asks which teams hear it. The next ones name the team that is
meant, so that no other acts on them or offers a challenge to be signed.
"""

from __future__ import annotations

import contextlib
import math
import os
import time
import uuid
import weakref
from array import array
from collections.abc import Iterable, Mapping
from functools import cached_property
from typing import TYPE_CHECKING, Any

import msgspec
from muster_msgs.msg import EstopRequest, EstopResponse
from rclpy.node import Node

from muster.client.identity import account
from muster.client.unconfirmed import braking_text, unconfirmed_text
from muster.core.radio import MotionBound
from muster.core.stops.requests import (
    BRAKING,
    CLOCK,
    COMMIT_S,
    COMMITTED,
    FOR_ALL,
    QUERY,
    TEAM,
    ReleaseAge,
    for_team,
    still_stopped_in,
)
from muster.core.types import ConfigurationError, RequestId, RobotId
from muster.ros.base import qos
from muster.ros.base.names import (
    STATUS,
    TEAM_ESTOP,
    TEAM_ESTOP_RESPONSES,
    TEAM_MOTION_BOUNDS,
    of_team,
    owner_of,
)

if TYPE_CHECKING:
    from muster.client.ros.meant_team import MeantTeam

REPEAT_S = 0.04
"""[s] between copies of a request; the topic is best effort."""
BOUNDS_AFTER_S = 0.5
"""[s] of an unfinished stop after which members are asked who may move without radio."""
_STATUS_KIND = 'muster_msgs/msg/RobotStatus'


class _Bounds(msgspec.Struct, frozen=True):
    log_index: int
    without_radio: dict[RobotId, MotionBound]


class Brakes:
    """The connection to the emergency stops of a team.

    Parameters
    ----------
    environment : the variables of the session that differ from those of the process.
    """

    def __init__(self, node: Node, environment: Mapping[str, str] | None = None) -> None:
        self._node = node
        self._environment = {**os.environ, **(environment or {})}
        self._robots: set[RobotId] = set()
        self._bounds: _Bounds | None = None
        self.stops = 0
        """Stops begun here."""
        self.pulls: weakref.WeakValueDictionary[RequestId, Pull] = weakref.WeakValueDictionary()
        """Those under way, by request id."""
        self.publisher = node.create_publisher(EstopRequest, of_team(node, TEAM_ESTOP), qos.INBOX)
        self._responses = node.create_subscription(
            EstopResponse, of_team(node, TEAM_ESTOP_RESPONSES), self._hear, qos.INBOX
        )

    @property
    def robots(self) -> frozenset[RobotId]:
        """Robots that are there, whether or not they can be stopped from here yet."""
        return frozenset(self._robots)

    @cached_property
    def meant(self) -> MeantTeam:
        """The team that releases are for."""
        from muster.client.ros.meant_team import MeantTeam

        return MeantTeam(self._environment)

    def look(self) -> None:
        """Find robots. Cheap enough for once a second."""
        for name, kinds in self._node.get_topic_names_and_types():
            robot, topic = owner_of(self._node, name)
            if topic == STATUS and _STATUS_KIND in kinds and robot:
                # A listener's subscription outlasts a witness that was switched off.
                self._robots.update([robot] if self._node.count_publishers(name) else ())

    def motion_bounds(self) -> dict[RobotId, MotionBound]:
        """By the newest ledger of any member. The first call only begins to listen."""
        if self._bounds is None:
            from std_msgs.msg import String

            self._bounds = _Bounds(-1, {})
            topic = of_team(self._node, TEAM_MOTION_BOUNDS)
            self._node.create_subscription(String, topic, self._hear_bounds, qos.ALERTS)
        return self._bounds.without_radio

    def _hear_bounds(self, message: Any) -> None:
        with contextlib.suppress(msgspec.DecodeError):
            told = msgspec.json.decode(message.data, type=_Bounds)
            if self._bounds is None or told.log_index >= self._bounds.log_index:
                self._bounds = told

    def _hear(self, response: EstopResponse) -> None:
        if (pull := self.pulls.get(response.request_id)) is not None:
            pull.hear(response)
        elif (pull := self.pulls.get(response.request_id.removesuffix(COMMITTED))) is not None:
            pull.is_committed = True
        elif (pull := self.pulls.get(response.request_id.removesuffix(CLOCK))) is not None:
            pull.age.hear(response.challenge, time.monotonic())
        elif (pull := self.pulls.get(response.request_id.removesuffix(TEAM))) is not None:
            pull.teams.add(response.challenge)
        elif (pull := self.pulls.get(response.request_id.removesuffix(BRAKING))) is not None:
            pull.hear_braking(response.message, response.roster)


class Pull:
    """One stop or release; answers come in while the node is spun.

    Parameters
    ----------
    by : who wants it, for the record.
    is_for_all : also for robots that `ask` does not name.
    """

    def __init__(
        self, brakes: Brakes, *, is_pulled: bool, by: str, is_for_all: bool = False
    ) -> None:
        self.silent: set[RobotId] = set()
        """Those whose result is outstanding, including the `braking`."""
        self._acknowledged: set[RobotId] = set()
        self.done: dict[RobotId, str] = {}
        """Those that have done it, and what else there is to say."""
        self.refused: dict[RobotId, str] = {}
        """Those that have not, and why."""
        self._still_stopped: dict[RobotId, list[RobotId]] = {}
        """Whom each robot knows to be stopped by name, after a release of all."""
        self.is_committed: bool | None = False if is_pulled else None
        """A member has said that the team's ledger has the stop. None for a release."""
        self.teams: set[str] = set()
        """The teams that have heard a release."""
        self._answered_at = math.inf
        self._has_roster: dict[RobotId, bool] = {}
        self._brakes = brakes
        self._is_pulled = is_pulled
        self._by = by
        self._is_for_all = is_for_all
        self._request_id = f'{by}/{uuid.uuid4().hex}{FOR_ALL if is_for_all else ""}'
        self._signed: dict[RobotId, EstopRequest] = {}
        self._bounds: dict[RobotId, MotionBound] = {}
        self._began_at = time.monotonic()
        self.age = ReleaseAge(self._began_at)
        self._sent_at = -math.inf
        brakes.stops += is_pulled
        self._stops = brakes.stops
        brakes.pulls[self._request_id] = self

    def ask(self, robots: Iterable[RobotId]) -> None:
        """Ask all of these that have not answered. Call it often: it repeats the request."""
        self._expect(robots)
        if not self._is_pulled and (refusal := self._refusal()):
            self.refused |= dict.fromkeys(self.silent, refusal)
            self.silent.clear()
            return
        now = time.monotonic()
        if self._is_pulled and now - self._began_at >= BOUNDS_AFTER_S:
            self._bounds = self._brakes.motion_bounds()
            if self._is_for_all and not self.knows_roster:
                self._expect(self._bounds)
        if now - self._sent_at >= REPEAT_S:
            self._sent_at = now
            self._publish()

    def _refusal(self) -> str:
        if self._brakes.stops != self._stops:
            return 'a newer stop overrides this release'
        return self._brakes.meant.refusal(self.teams)

    def _expect(self, robots: Iterable[RobotId]) -> None:
        self.silent |= {*robots} - self.done.keys() - self.refused.keys()

    def _publish(self) -> None:
        """Robots that have answered are left out, so that a long wait for one robot does not undo
        what another operator does to the others meanwhile."""
        unsigned = sorted(self.silent - self._signed.keys())
        is_broadcast = self._is_for_all and not (self.done or self.refused or self._signed)
        requests = [self._signed[robot] for robot in self.silent & self._signed.keys()]
        if unsigned or is_broadcast:
            terms = for_team(self.age.text(time.monotonic()), min(self.teams, default='?'))
            requests.append(
                EstopRequest(
                    request_id=self._request_id,
                    release=not self._is_pulled,
                    robots=[] if is_broadcast else unsigned,
                    challenge='' if self._is_pulled else terms,
                )
            )
        if self.is_committed is False and self.is_begun:
            whom = [''] if self._is_for_all else sorted({*self.silent, *self.done, *self.refused})
            query = [QUERY + robot for robot in whom]
            requests.append(EstopRequest(request_id=self._request_id, robots=query))
        for request in requests:
            qos.try_publish(self._brakes.publisher, request)

    def hear(self, response: EstopResponse) -> None:
        """Take an answer from the topic."""
        robot = response.robot
        if self._is_for_all:
            self._expect((robot, *response.roster))
            self._has_roster[robot] = bool(response.roster)
        if robot not in self.silent:
            return
        if not response.challenge:
            self._settle(robot, response.success, response.message)
        elif robot not in self._signed:  # only the first: a newer stop must not be undone
            self._sign(robot, response.challenge)

    def hear_braking(self, robot: RobotId, roster: Iterable[RobotId]) -> None:
        """Take a robot's acknowledgement of a stop, which comes before its body stands."""
        if self._is_for_all:
            self._expect((robot, *roster))
        self._acknowledged.add(robot)

    def _sign(self, robot: RobotId, challenge: str) -> None:
        from muster.runtime.access.signing_key import own_key, release_content

        try:
            key = own_key()
        except ConfigurationError as error:
            self._settle(robot, False, str(error))
            return
        request_id = key.request_id(self._request_id, account())
        self._brakes.pulls[request_id] = self
        self._signed[robot] = EstopRequest(
            request_id=request_id,
            release=True,
            robots=[robot],
            challenge=challenge,
            signature=array('B', key.sign(release_content(robot, challenge, request_id))),
        )

    def _settle(self, robot: RobotId, is_done: bool, message: str) -> None:
        self.silent.discard(robot)
        self._answered_at = time.monotonic()
        if is_done and (named := still_stopped_in(message)):
            self._still_stopped[robot], message = named, ''
        (self.done if is_done else self.refused)[robot] = message

    @property
    def still_stopped(self) -> tuple[RobotId, ...]:
        """Those that a release of all leaves stopped. A robot's own answer outweighs others."""
        lists = self._still_stopped
        named = {robot for some in lists.values() for robot in some}
        return tuple(x for x in sorted(named) if x not in self.done or x in lists.get(x, ()))

    @property
    def braking(self) -> tuple[RobotId, ...]:
        """Those that have acknowledged the stop, and have not yet confirmed that they stand."""
        return tuple(sorted(self.silent & self._acknowledged))

    @property
    def unheard(self) -> list[RobotId]:
        """Those that have not answered at all."""
        return sorted(self.silent - self._acknowledged)

    @property
    def knows_roster(self) -> bool:
        """Every robot that has answered has named the members that it knows."""
        answered = (*self.done, *self.refused)
        return bool(answered) and all(self._has_roster.get(robot) for robot in answered)

    @property
    def awaits_commit(self) -> bool:
        """The stop is not known to be committed, but may be in a moment."""
        return self.is_committed is False and time.monotonic() < self._answered_at + COMMIT_S

    @property
    def is_begun(self) -> bool:
        """There is a robot that was, or is to be, asked."""
        return bool(self.silent or self.done or self.refused)

    @property
    def without_radio(self) -> dict[RobotId, MotionBound]:
        """The silent robots that may move without radio."""
        return {robot: self._bounds[robot] for robot in self.unheard if robot in self._bounds}

    @property
    def troubles(self) -> tuple[str, ...]:
        """What is not as was asked for, in words."""
        return (
            *(
                unconfirmed_text(robot, self._bounds.get(robot), self.is_committed)
                for robot in self.unheard
            ),
            *map(braking_text, self.braking),
            *(f'{robot}: {reason}' for robot, reason in sorted(self.refused.items())),
            *(f'{robot}: {remark}' for robot, remark in sorted(self.done.items()) if remark),
        )
