# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One ROS node among the robots of a running team: finds the team, listens to it, and asks it."""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Mapping
from concurrent.futures import Future
from functools import cached_property
from types import TracebackType
from typing import Any

import msgspec
from muster_msgs.srv import OperateBody
from rcl_interfaces.srv import GetParameters
from std_msgs.msg import String

from muster.client.errors import (
    FailedError,
    LeftAloneError,
    NoTeamError,
    OutcomeUnknownError,
    RefusedError,
)
from muster.client.jobs.link import (
    FIND_S as FIND_S,
)
from muster.client.jobs.link import (
    LATCHED_S as LATCHED_S,
)
from muster.client.jobs.link import (
    Job as Job,
)
from muster.client.jobs.link import (
    Link,
    Result,
)
from muster.client.jobs.link import (
    until as until,
)
from muster.client.ros.brakes import Brakes
from muster.client.ros.injector import Injector
from muster.client.ros.live_runs import team_environment as team_environment
from muster.client.ros.meant_team import MeantTeam
from muster.client.ros.observer import TeamObserver
from muster.client.ros.request_desk import RequestDesk
from muster.client.ros.requester import Requester
from muster.client.ros.ros_session import RosSession
from muster.client.transport import whom_to_switch_on
from muster.core.coordinator.base.views import Controls, TeamView
from muster.core.ledger.receipts import task_number
from muster.core.ledger.task import Task
from muster.core.model_versions import ModelFile
from muster.core.types import UNREADABLE, Request, RequestId, Response, RobotId
from muster.ros.base import qos
from muster.ros.base.names import (
    OPERATE_BODY,
    READ_ARCHIVE,
    SITE,
    TEAM_CONTROLS,
    TEAM_STATUS,
    of_team,
    team_namespace,
)
from muster.runtime.site_listing import SiteListing
from muster.runtime.storage.archive import Found, Query

LONG_LIST = 500
"""With more open tasks than this, a lean link follows the task list only while it is read."""
UNREAD_S = 10.0
"""[s] after the last read at which it stops."""
PUBLISHED_S = 0.15
"""[s] within which a leader publishes a change that it has answered."""
DISCOVERY_S = 3.0
"""[s] to wait for the archives of all living robots; those of release 0.1 have none."""


class TeamLink(Link):
    """A context manager: a node among the robots of a running team.

    Parameters
    ----------
    is_lean : subscribe to events only when somebody listens to them.
    """

    observer: TeamObserver

    def __init__(self, environment: Mapping[str, str], *, is_lean: bool = False) -> None:
        super().__init__(time.monotonic)
        self.was_found = False
        """A leader has been heard on this node."""
        self.opened_at = time.monotonic()
        self.stops_under_way = 0
        self.signs_driving = False
        """A robot has asked for a signature."""
        self._is_lean = is_lean
        self._is_woken = False
        self._tasks_read_at = -UNREAD_S
        self._answered_at = -UNREAD_S
        self._newest_task = 0
        """The highest task number in any answer that was heard."""
        self._clients: dict[str, tuple[Any, float]] = {}
        self._environment = environment
        self.meant = MeantTeam({**os.environ, **environment})
        self._session = RosSession('muster_cli', environment)
        self.domain = environment.get('ROS_DOMAIN_ID') or os.environ.get('ROS_DOMAIN_ID', '0')

    def __enter__(self) -> TeamLink:
        self._session.__enter__()
        self.observer = TeamObserver(self._session.node, is_lean=self._is_lean)
        self.desk = RequestDesk()
        self._requester = Requester(
            self._session.node, self.desk, observer=self.observer, meant=self.meant
        )
        self._requester.on_refusal = self._take
        self._on_response: list[Callable[[Response], object]] = [self.desk.answered]
        self.observer.hear_responses(
            lambda response, robot: self._take(self._requester.own_response(response))
        )
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self._session.__exit__(kind, error, trace)

    @property
    def session(self) -> RosSession:
        return self._session

    def find_team(self, timeout: float = FIND_S) -> TeamView:
        """Wait for the leader's word, and make sure that it is not a former leader's.

        Raises
        ------
        NoTeamError
            if nobody leads within `timeout` seconds.
        """
        observer = self.observer
        self._session.spin_until(
            lambda: observer.is_current and observer.tasks_are_current, timeout
        )
        return self._team(observer.is_current, timeout)

    def found(self) -> Job[TeamView]:
        """The team, once a leader has been heard lately; or NoTeamError."""
        is_led = yield from until(
            lambda: self.observer.is_current and self.observer.silence < FIND_S, FIND_S
        )
        return self._team(is_led, FIND_S)

    def _team(self, is_led: bool, timeout: float) -> TeamView:
        observer = self.observer
        if not is_led:
            heard = (
                f'the team has no majority: robots are there ({", ".join(observer.heard)}), but '
                'none leads, because too few of them can talk to each other'
                if observer.heard
                else f'no robot was heard within {timeout:g} s; is the team running, and in this '
                'domain?'
            )
            heard += whom_to_switch_on(observer.active_alerts())
            others = '  '.join(f'MUSTER_NAMESPACE={one}' for one in sorted(self.other_teams))
            hint = f'. There are others; choose one:\n  {others}' if others else ''
            raise NoTeamError(
                f'ROS domain {self.domain}: {heard}{hint}{self._session.reach_hint()}'
            )
        assert observer.team is not None
        self.was_found = True
        return observer.team

    def caught_up(self) -> Job[None]:
        """Wait until the leader has published the effect of this client's answered requests."""
        answered_at = self._answered_at
        yield from until(
            lambda: (
                self.observer.team_heard_at > answered_at
                and time.monotonic() > answered_at + PUBLISHED_S
            ),
            answered_at + 1.5 - time.monotonic(),
        )

    def current_tasks(self, number: int = 0) -> Job[tuple[Task, ...]]:
        """The ledger's tasks. They include all that are known to exist by now, or only those up
        to `number` if one is given."""
        observer = self.observer
        self.want_tasks()
        team = yield from self.found()
        yield from self.caught_up()
        made = team.tasks_done + team.tasks_failed + team.tasks_cancelled + _open_tasks(team)
        made = max(made, self._newest_task)

        def is_listed() -> bool:
            self.want_tasks()
            newest = task_number(observer.tasks[-1].id) if observer.tasks else 0
            is_whole = observer.tasks_are_current and not observer.tasks_have_gap
            return is_whole and newest >= min(number or made, made)

        # A leader writes a long list a part at a time.
        if not (yield from until(is_listed, FIND_S + made / 500)):
            raise NoTeamError('the leader has not published its tasks; try again')
        return observer.tasks

    def want_tasks(self) -> None:
        """Follow the task list, for a while from now."""
        self._tasks_read_at = time.monotonic()
        self.observer.follow_tasks(True)

    def shed_tasks(self) -> None:
        """Stop decoding a long task list that nobody reads."""
        team = self.observer.team
        if team is not None and time.monotonic() > self._tasks_read_at + UNREAD_S:
            self.observer.follow_tasks(_open_tasks(team) <= LONG_LIST)

    def controls(self) -> Job[Controls]:
        """Empty under a leader of a release that does not publish them."""
        team = yield from self.found()
        yield from self.caught_up()
        node, observer = self._session.node, self.observer
        if node.count_publishers(of_team(node, TEAM_CONTROLS)):
            yield from until(lambda: observer.controls_version[0] >= team.term, LATCHED_S)
        return observer.controls

    def site(self) -> Job[SiteListing]:
        """The places, skills and map that the leader works with."""
        history = (yield from self.controls()).sites
        team = yield from self.found()
        node, heard = self._session.node, list[String]()
        topic = of_team(node, f'/{team.leader}/{SITE}')
        subscription = node.create_subscription(String, topic, heard.append, qos.STATE)
        try:
            if not (yield from until(lambda: bool(heard), FIND_S)):
                raise NoTeamError(f'{team.leader} has not published its site within {FIND_S:g} s')
            if history is not None:  # the leader may be about to switch
                wanted = history.current.file.sha256
                yield from until(lambda: f'"sha256":"{wanted}"' in heard[-1].data, LATCHED_S)
        finally:
            node.destroy_subscription(subscription)
        try:
            return msgspec.json.decode(heard[-1].data, type=SiteListing)
        except UNREADABLE as error:
            raise FailedError(f'the site of {team.leader} cannot be read: {error}') from error

    def archives(self, robots: list[RobotId]) -> Job[list[RobotId]]:
        made = {robot: self.archive_client(robot) for robot in robots}
        for client, since in made.values():
            yield from until(client.service_is_ready, since + DISCOVERY_S - time.monotonic())
        return [robot for robot, (client, _) in made.items() if client.service_is_ready()]

    def ask_archive(self, robot: RobotId, query: Query) -> Future[Found]:
        def take(call: Any) -> None:
            text = ''.join(value.string_value for value in call.result().values)
            try:
                found = msgspec.json.decode(text, type=Found)
            except UNREADABLE as error:
                found = Found(error=f'its answer cannot be read: {error}')
            if not answer.cancelled():
                answer.set_result(found)
                self.wake()

        client, answer = self.archive_client(robot)[0], Future[Found]()
        call = client.call_async(
            GetParameters.Request(names=[msgspec.json.encode(query).decode()])
        )
        call.add_done_callback(take)
        answer.add_done_callback(lambda done: client.remove_pending_request(call))
        return answer

    def fetch(self, file: ModelFile) -> Job[bytes]:
        from muster.client.ros.files import file_client
        from muster.models.rollout.result_shelf import receipt_for

        with file_client(self._session.node, (yield from self.found()).team) as files:
            data = yield from files.fetch(file)
            files.link.send(receipt_for(file))  # Its holders may now delete it to make room.
            yield
            return data

    def serve(self, file: ModelFile, data: bytes, holders: set[str]) -> Job[None]:
        from muster.client.ros.files import file_client

        with file_client(self._session.node, (yield from self.found()).team) as files:
            files.shelf.add(file.name, data)
            files.holders = holders
            while True:
                files.ask_holders(file)
                yield

    @property
    def is_stopping(self) -> bool:
        """An emergency stop or release waits for answers."""
        return self.stops_under_way > 0

    @cached_property
    def brakes(self) -> Brakes:
        """The connection to the robots' emergency stops."""
        return Brakes(self._session.node, self._environment)

    def archive_client(self, robot: RobotId) -> tuple[Any, float]:
        """The client of a robot's archive, and the steady time at which it was made."""
        return self._client(GetParameters, f'/{robot}/{READ_ARCHIVE}')

    def body_client(self, robot: RobotId) -> tuple[Any, float]:
        """The same for operations on a robot's body."""
        return self._client(OperateBody, f'/{robot}/{OPERATE_BODY}')

    def _client(self, kind: Any, name: str) -> tuple[Any, float]:
        if name not in self._clients:
            node = self._session.node
            self._clients[name] = node.create_client(kind, of_team(node, name)), time.monotonic()
        return self._clients[name]

    def wake(self) -> None:
        """End `spin_until_woken`. Any thread."""
        self._is_woken = True
        self._session.wake()

    def spin_until_woken(self, timeout: float) -> None:
        """Let callbacks run until `wake`, or for `timeout` seconds."""
        self._session.spin_until(lambda: self._is_woken, timeout)
        self._is_woken = False

    def finish(self, job: Job[Result]) -> Result:
        """Spin the node until a job has its result."""
        try:
            while True:
                next(job)
                self.spin_until_woken(0.05)
        except StopIteration as end:
            result: Result = end.value
            return result

    def find_robots(self, robots: set[RobotId], timeout: float) -> None:
        """Wait until the leader says that all of these are fit; NoTeamError names those who are
        not after `timeout` seconds."""

        def missing() -> set[RobotId]:
            told = self.observer.team.robots if self.observer.team else ()
            return robots - {one.robot for one in told if one.is_alive and one.is_fit}

        if not self._session.spin_until(lambda: not missing(), timeout):
            raise NoTeamError(
                f'ROS domain {self.domain}: not fit within {timeout:g} s: '
                f'{", ".join(sorted(missing()))}; see `muster status`'
            )

    def find_simulator(self) -> Injector:
        """The way to break things in the team's simulator; RefusedError if there is none."""
        injector = Injector(self._session.node)
        if not self._session.spin_until(lambda: injector.is_ready, FIND_S):
            raise RefusedError('no simulator was found: failures are injected in simulation only')
        return injector

    @property
    def other_teams(self) -> set[str]:
        """Namespaces of the other teams that DDS has discovered in this domain so far."""
        node = self._session.node
        found = {
            topic.removesuffix(TEAM_STATUS)
            for topic, _ in node.get_topic_names_and_types()
            if topic.endswith(TEAM_STATUS) and node.count_publishers(topic)
        }
        return found - {team_namespace(node)}

    def hear_responses(self, listener: Callable[[Response], object]) -> None:
        """Have every answer handed on, with the id under which it was asked here."""
        self._on_response.append(listener)

    def note_answer(self, response: Response) -> None:
        """Have later reads wait for the effect of a request."""
        if response.accepted:
            self._answered_at = time.monotonic()

    def forget(self, request_id: RequestId) -> None:
        """Send a request no more, and keep nothing of it."""
        self.desk.forget(request_id)
        self._requester.forget(request_id)

    def send_due(self) -> None:
        """Send what has been asked and not been answered yet, again and again. Call it a few times
        a second."""
        self._requester.work()

    def ask(self, request: Request, timeout: float, again: str) -> Response:
        """Put a request and wait for its answer, sending it again until then.

        Parameters
        ----------
        again : the command that asks again without doing it twice, for the error message.

        Raises
        ------
        RefusedError
            if the team said no: nothing was changed.
        OutcomeUnknownError
            if no answer came: it may or may not have been done.
        LeftAloneError
            if Ctrl-C came before the answer.
        """
        unknown = (
            f'the outcome of request {request.request_id} is unknown. To ask again without doing '
            f'it twice:\n  {again}'
        )
        self.desk.ask(request)
        deadline = time.monotonic() + timeout
        try:
            while not self.desk.is_clear:
                if time.monotonic() > deadline:
                    raise OutcomeUnknownError(f'no answer within {timeout:g} s: {unknown}')
                self.send_due()
                self._session.spin_until(lambda: self.desk.is_clear, 0.1)
        except KeyboardInterrupt:
            raise LeftAloneError(f'interrupted: {unknown}') from None
        response = self.desk.answers[request.request_id]
        if not response.accepted:
            raise RefusedError.of(response)
        return response

    def _take(self, response: Response) -> None:
        if response.accepted:
            self._newest_task = max(self._newest_task, task_number(response.task_id))
        for listener in self._on_response:
            listener(response)


def _open_tasks(team: TeamView) -> int:
    return team.tasks_pending + team.tasks_awarded + team.tasks_executing
