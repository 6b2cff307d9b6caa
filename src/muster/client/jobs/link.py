# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A client's direct connection to the robots of a team.

Operations that wait are jobs: generators that yield until their result is there.
"""

from __future__ import annotations

import abc
import time
from collections.abc import Callable, Generator
from concurrent.futures import Future
from typing import Any, TypeAlias, TypeVar

from muster.client.team_state import TeamState
from muster.core.coordinator.base.views import Controls, TeamView
from muster.core.ledger.task import Task
from muster.core.model_versions import ModelFile
from muster.core.types import RobotId
from muster.runtime.site_listing import SiteListing
from muster.runtime.storage.archive import Found, Query

FIND_S = 6.0
"""[s] in which a team that is there is heard: DDS discovery, one election, one status."""
LATCHED_S = 1.5
"""[s] within which a latched message arrives from a robot that has been discovered."""
RETURN_S = 30.0
"""[s] for which a silent robot is expected back."""
Result = TypeVar('Result')
Job: TypeAlias = Generator[None, None, Result]


def until(
    condition: Callable[[], bool], timeout: float, clock: Callable[[], float] = time.monotonic
) -> Job[bool]:
    """Wait for a condition; False if it does not hold within `timeout` seconds."""
    deadline = clock() + timeout
    while not condition():
        if clock() >= deadline:
            return False
        yield
    return True


class Link(abc.ABC):
    """What jobs need of a team. Its times are on the steady clock `monotonic`."""

    observer: TeamState

    def __init__(self, monotonic: Callable[[], float]) -> None:
        self.monotonic = monotonic
        self.event_source: RobotId = ''
        """The robot whose archive last had the events that were asked for."""
        self.event_reads: dict[tuple[int, int], list[Any]] = {}
        """Reads under way by cursor, each with a place for its result."""

    @property
    def has_heard_all(self) -> bool:
        """Every robot that the leader hears has told its own state."""
        team = self.observer.team
        return team is not None and all(
            one.robot in self.observer.robots for one in team.robots if one.is_alive
        )

    @property
    def statuses_due_s(self) -> float:
        """[s] to wait for `has_heard_all`. DDS may discover a robot seconds after its leader."""
        return max(LATCHED_S, self.observer.subscribed_at + FIND_S - self.monotonic())

    @property
    def now(self) -> float:
        """[s] the team's node clock, told by its leader and counted on from there."""
        return self.observer.now

    @property
    def commit_index(self) -> int:
        """Of the team's ledger, as its leader last reported it."""
        return self.observer.team.commit_index if self.observer.team is not None else 0

    @property
    def has_just_lost_a_robot(self) -> bool:
        """A robot is silent that may be restarting."""
        robots = self.observer.team.robots if self.observer.team is not None else ()
        return any(not one.is_alive and one.silent_s < RETURN_S for one in robots)

    def until(self, condition: Callable[[], bool], timeout: float) -> Job[bool]:
        return until(condition, timeout, self.monotonic)

    def want_tasks(self) -> None:  # noqa: B027
        """Follow the task list, for a while from now."""

    def caught_up(self) -> Job[None]:
        """Wait until the leader has published the effect of this client's answered requests."""
        yield from ()

    @abc.abstractmethod
    def found(self) -> Job[TeamView]:
        """The team, once a leader has been heard lately; or NoTeamError."""

    def current_tasks(self, number: int = 0) -> Job[tuple[Task, ...]]:
        yield from self.found()
        return self.observer.tasks

    def controls(self) -> Job[Controls]:
        yield from self.found()
        return self.observer.controls

    def with_schedules(self) -> Job[TeamState]:
        """The state, once it has the present leader's schedules and saved jobs."""
        team = yield from self.found()
        yield from self.caught_up()
        yield from self.until(lambda: self.observer.schedules_version[0] >= team.term, LATCHED_S)
        return self.observer

    def with_loads(self) -> Job[TeamState]:
        """Likewise for its loads."""
        self.observer.follow_loads()
        team = yield from self.found()
        yield from self.caught_up()
        yield from self.until(lambda: self.observer.loads_version[0] >= team.term, 2 * LATCHED_S)
        return self.observer

    @abc.abstractmethod
    def site(self) -> Job[SiteListing]:
        """The places, skills and map that the leader works with."""

    @abc.abstractmethod
    def archives(self, robots: list[RobotId]) -> Job[list[RobotId]]:
        """Those of these robots whose archives can be asked."""

    @abc.abstractmethod
    def ask_archive(self, robot: RobotId, query: Query) -> Future[Found]:
        """Send a query once. Cancel the future if no answer comes."""

    @abc.abstractmethod
    def fetch(self, file: ModelFile) -> Job[bytes]:
        """Get a file from any robot; NotFoundError if none in reach has it."""

    @abc.abstractmethod
    def serve(self, file: ModelFile, data: bytes, holders: set[str]) -> Job[None]:
        """Serve a file, and add the robots that have it to `holders`, until the job is closed."""
