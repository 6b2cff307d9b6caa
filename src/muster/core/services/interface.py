# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the kernel offers to an optional service, and what it asks of one.

This interface is internal, and may change in any release. Like the rest of the core, a service
does no I/O: it writes to its outbox, and proposes commands to its replica.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, NamedTuple, TypeAlias, TypeVar

from muster.core.allocation.account import Account
from muster.core.allocation.messages import Bids, Call
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.events import BodySensed
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.views import Controls
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.coordinator.planning.planner import Planner
from muster.core.coordinator.planning.workers import Worker
from muster.core.coordinator.status.explanation import Explanation
from muster.core.floor.controller import TrafficController
from muster.core.ledger.task import Task
from muster.core.membership.units import UnitReport
from muster.core.membership.watch import Sighting, Watch
from muster.core.model_versions import ModelReport
from muster.core.types import GroupId, Instant, Pose2D, RobotId, RobotReport, TaskId

Kind = TypeVar('Kind', bound='Service')


@dataclass(frozen=True)
class MemberContext:
    """For a service that runs on every robot, while that belongs to its squad."""

    config: CoordinatorConfig
    replica: Replica
    outbox: Outbox
    work: WorkState


@dataclass(frozen=True)
class LeaderContext:
    """For a service that runs on the leader of a squad or of a group above, for one term."""

    config: CoordinatorConfig
    replica: Replica
    outbox: Outbox
    planner: Planner
    elected_at: Instant
    group: GroupId
    """Empty for a squad."""
    is_top: bool
    """The group is the whole team."""
    workers: Callable[[Instant], Iterable[Worker]]
    model_reports: Callable[[Instant], Iterable[ModelReport]]


@dataclass(frozen=True)
class FloorContext:
    """For a service that speaks for guests: bodies on the floor that run no process of muster.
    It runs on every member, for the life of the process."""

    config: CoordinatorConfig
    outbox: Outbox
    rng: random.Random
    top: Callable[[], Replica | None]
    """Gives this robot's replica of the team's ledger, if it has one."""
    others: Callable[[], Iterable[Service]]
    """Gives all services that run on this robot at present."""


Context: TypeAlias = MemberContext | LeaderContext | FloorContext


class Source(NamedTuple):
    """Who has sent a message. It is empty for an event of the robot itself."""

    sender: str = ''
    order: tuple[int, int] = (0, 0)
    """The incarnation and sequence of its envelope. Only services on the floor are told these."""


class Service:
    """Every hook does nothing, so a service overrides only those that it needs."""

    takes: ClassVar[tuple[type, ...]] = ()
    """The events and messages that `step` is given."""

    def step(self, event: Any, now: Instant, source: Source) -> bool | None:
        """Take an event or a message. A service on the floor returns True to be served at once."""
        return None

    def work_due(self, now: Instant) -> Sequence[Any]:
        """Return the long computations that the driver is to do outside the coordinator."""
        return ()

    # On a member

    walk_margin = 1.0
    """How many times longer than their median the robot's walks are planned to take."""

    def sensed(self, report: RobotReport, event: BodySensed) -> RobotReport:
        """Follow the body, and add to what the robot reports of itself."""
        return report

    def tick(self, leader: RobotId, now: Instant) -> None:
        """Act whenever the robot has looked through its own work."""

    def explain(self, found: Explanation, task: Task) -> Explanation:
        """Add to the explanation of a task."""
        return found

    # On a leader

    def lead(self, now: Instant) -> None:
        """Propose what is due. Only the team's leader calls this, once its ledger is current."""

    def site_changed(self) -> None:
        """Use the site that the configuration has now."""

    def report_up(self, report: UnitReport, now: Instant) -> UnitReport:
        """Add to what this group tells the group above."""
        return report

    def bid(self, guest: RobotId, seen: Sighting, call: Call) -> Bids | None:
        """Answer a squad's auction for a guest."""
        return None

    def costs(self, tasks: Sequence[Task], now: Instant) -> dict[TaskId, dict[RobotId, float]]:
        """Return what guests bid against squads."""
        return {}

    def account(self, task_id: TaskId) -> Account | None:
        """Return why guests have refused a task that was offered to squads."""
        return None

    def show(self, controls: Controls) -> Controls:
        """Add to what the team's leader shows operators. Services on the floor are asked too."""
        return controls

    # On the floor

    guests: Mapping[RobotId, Pose2D | None] = {}
    """Where each is taken to stand until it has been heard."""

    def serve(
        self,
        config: CoordinatorConfig,
        controller: TrafficController | None,
        watch: Watch | None,
        now: Instant,
    ) -> float:
        """Speak for the guests, and return the steady time at which that is next needed.

        `config` is that of the team's ledger. The robot has a `controller` while it leads the
        team, and a `watch` while it leads its squad.
        """
        return math.inf

    def alerts(self, now: Instant) -> Iterable[Warn]:
        """Return the state of each alert about the guests."""
        return ()

    def can_reach_guests(self, now: Instant) -> bool:
        """Return False while the silence of guests is not their own fault."""
        return True


class Services:
    """The services that were built for one context, in the order of the table."""

    def __init__(self, by_name: Mapping[str, Service]) -> None:
        self.by_name = by_name
        self._all = tuple(by_name.values())
        self.takes = frozenset(kind for one in self._all for kind in one.takes)

    def __iter__(self) -> Iterator[Service]:
        return iter(self._all)

    def __len__(self) -> int:
        return len(self._all)

    def step(self, event: object, now: Instant, source: Source = Source()) -> bool:
        """Give an event to all that take it, and return whether one is to be served at once."""
        answers = [x.step(event, now, source) for x in self._all if type(event) in x.takes]
        return any(answers)


NO_SERVICES = Services({})


def find(services: Iterable[Service], kind: type[Kind]) -> Kind | None:
    """Return the service of a class, if it runs."""
    return next((one for one in services if isinstance(one, kind)), None)


def build_services(context: Context) -> Services:
    """Build the services that a team needs in one context."""
    built = {name: build(context) for name, build in context.config.extensions.items()}
    return Services({name: one for name, one in built.items() if one is not None})
