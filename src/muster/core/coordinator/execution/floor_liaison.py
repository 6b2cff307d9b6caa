# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot's work tells the traffic controller, and what it takes from its answers."""

from __future__ import annotations

import msgspec

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.running import Errand
from muster.core.coordinator.execution.performer import Performer
from muster.core.coordinator.execution.right_of_way import urgency_of
from muster.core.floor.messages import Evacuee, FloorGrant, FloorReport
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.queues import Urgency
from muster.core.radio import NO_ATTEMPT
from muster.core.types import (
    Instant,
    TaskId,
)


class FloorLiaison:
    """Of one coordinator."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, performer: Performer) -> None:
        self._config, self._ledger, self._performer = config, ledger, performer

    @property
    def attempt(self) -> tuple[str, int]:
        """The task that the body is at, with its attempt. An errand is none."""
        running = self._performer.state.running
        return (
            NO_ATTEMPT if running is None or running.errand else (running.task_id, running.attempt)
        )

    def awaits_turn(self, task: Task) -> bool:
        """Whether the traffic controller holds a task back from a dead end; for checkers."""
        return self._performer.departure.wait_s(task) > 0

    def finds_blocked(self, task: Task, now: float) -> bool:
        """Whether it leaves a task alone because a teammate blocks the way; for checkers."""
        state = self._performer.state
        return bool(state.reason_if_blocked(task.id, now))

    @property
    def can_make_room(self) -> bool:
        """The body has no work, and would walk away for a teammate."""
        return self._performer.can_make_room

    @property
    def urgency(self) -> Urgency:
        """What the body's work claims in the queues on the floor."""
        return urgency_of(self._performer.state.running, self._ledger)

    @property
    def evacuee(self) -> Evacuee | None:
        """The robot's part in an evacuation, for the traffic controller."""
        return self._performer.state.evacuation.evacuee

    @property
    def restarts(self) -> dict[TaskId, int]:
        """How often a lapsed lease has made this robot's work on a task start over."""
        return self._performer.state.suspension.restarts

    @property
    def is_making_room(self) -> bool:
        running = self._performer.state.running
        return running is not None and running.errand is Errand.MAKE_ROOM

    def heed(self, grant: FloorGrant, now: Instant) -> bool:
        """Note where an idle body is to go, when it may begin its next task, and whether a busy
        one is held up for good. Returns whether any of that is news."""
        performer, is_news = self._performer, False
        room, evacuation, departure = (
            performer.room,
            performer.state.evacuation,
            performer.departure,
        )
        departure.contender = grant.contender
        if grant.queues is not None:
            self._config.team_queues.newest = grant.queues
        if evacuation.is_on and grant.refuge != evacuation.refuge:
            evacuation.refuge, is_news = grant.refuge, True
        if departure.intent is not None and grant.turn != departure.turn:
            departure.turn, is_news = grant.turn, True
        if performer.waiting.heed(grant, now) or grant.make_room_at != room.spot:
            room.spot, is_news = grant.make_room_at, True
        return is_news

    def with_progress(self, report: FloorReport, now: float) -> FloorReport:
        """Add to a report what the monitor of progress is to know at a work time."""
        stall = self._performer.waiting.stall(report.can_make_room, now)
        failing = self._performer.failing_task
        if stall is None and failing is None and not self._config.obstructions.all:
            return report
        known = tuple(one.robot for one in self._config.obstructions.all)
        return msgspec.structs.replace(report, stall=stall, obstructions=known, failing=failing)
