# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the commands share that talk to a team somebody else started: find it, listen to it, ask
it."""

from __future__ import annotations

import os
import time
from collections.abc import Callable, Mapping
from types import TracebackType

from muster.cli.client.live_runs import team_environment as team_environment
from muster.cli.client.request_desk import RequestDesk
from muster.cli.client.requester import Injector, Requester
from muster.cli.terminal.exits import (
    LeftAloneError,
    NoTeamError,
    OutcomeUnknownError,
    RefusedError,
)
from muster.core.coordinator.base.views import TeamView
from muster.core.types import Request, Response, RobotId
from muster.dashboard.observer import TeamObserver
from muster.dashboard.ros_session import RosSession
from muster.ros.base.names import TEAM_STATUS, team_namespace

FIND_S = 6.0
"""[s] in which a team that is there is heard: DDS discovery, one election, one status."""


class TeamLink:
    """A context manager: a node among the robots of a running team."""

    def __init__(self, environment: Mapping[str, str]) -> None:
        self._session = RosSession('muster_cli', environment)
        self._domain = environment.get('ROS_DOMAIN_ID') or os.environ.get('ROS_DOMAIN_ID', '0')

    def __enter__(self) -> TeamLink:
        self._session.__enter__()
        self.observer = TeamObserver(self._session.node)
        self.desk = RequestDesk()
        self._requester = Requester(self._session.node, self.desk, observer=self.observer)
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

    @property
    def has_heard_all(self) -> bool:
        """Every robot that the leader hears has told its own state."""
        team = self.observer.team
        return team is not None and all(
            one.robot in self.observer.robots for one in team.robots if one.is_alive
        )

    @property
    def now(self) -> float:
        """[s] the team's node clock, told by its leader and counted on from there."""
        return self.observer.team_stamp + self.silence

    @property
    def silence(self) -> float:
        """[s] since the leader was last heard."""
        return time.monotonic() - self.observer.team_heard_at

    def find_team(self, timeout: float = FIND_S) -> TeamView:
        """Wait for the leader's word, and make sure that it is not a former leader's.

        Raises
        ------
        NoTeamError
            if nobody leads within `timeout` seconds.
        """
        observer = self.observer
        found = self._session.spin_until(
            lambda: observer.is_current and observer.tasks_are_current, timeout
        )
        if not found and not observer.is_current:
            heard = (
                f'robots are there ({", ".join(sorted(observer.robots))}), but none leads: '
                'too few of them can talk to each other'
                if observer.robots or observer.team
                else f'no robot was heard within {timeout:g} s; is the team running, and in this '
                'domain?'
            )
            others = '  '.join(f'MUSTER_NAMESPACE={one}' for one in sorted(self.other_teams))
            hint = f'. There are others; choose one:\n  {others}' if others else ''
            raise NoTeamError(f'ROS domain {self._domain}: {heard}{hint}')
        assert observer.team is not None
        return observer.team

    def find_robots(self, robots: set[RobotId], timeout: float) -> None:
        """Wait until the leader says that all of these are fit; NoTeamError names those who are
        not after `timeout` seconds."""

        def missing() -> set[RobotId]:
            told = self.observer.team.robots if self.observer.team else ()
            return robots - {one.robot for one in told if one.is_alive and one.is_fit}

        if not self._session.spin_until(lambda: not missing(), timeout):
            raise NoTeamError(
                f'ROS domain {self._domain}: not fit within {timeout:g} s: '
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
            raise RefusedError(f'refused: {response.reason}')
        return response

    def _take(self, response: Response) -> None:
        for listener in self._on_response:
            listener(response)
