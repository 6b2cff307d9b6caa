# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Sends a robot's heartbeats to its leader, and measures the link by the grants that return."""

from __future__ import annotations

import math
from collections import deque

from msgspec.structs import replace

from muster.core.coordinator.execution.work_state import NOT_SENSED, WorkState
from muster.core.coordinator.planning.zone_queues import has_zone_queue
from muster.core.ledger.commands import EndTask
from muster.core.membership.accrual import Link
from muster.core.membership.congestion import Congestion
from muster.core.membership.messages import Grant, Heartbeat
from muster.core.types import Instant, Outcome, RobotId, TaskId

MOST_BEATS = 64
"""More than are sent while an answer is on its way."""


class Heartbeats:
    """Of one process. A restarted robot stays silent until its body has certainly stopped."""

    def __init__(self, state: WorkState, now: float) -> None:
        config, replica = state.config, state.replica
        self.congestion = Congestion(4 * config.raft.heartbeat_s)
        """A heartbeat and its reply may each be delayed one period for batching."""
        self.link = Link()
        self._config, self._replica, self._outbox = config, replica, state.outbox
        self._state = state
        self._began_at = now
        self._beats: deque[float] = deque(maxlen=MOST_BEATS)
        """When heartbeats were sent that the leader may still answer."""
        self._report_due = -math.inf
        self._told_of: TaskId = ''
        """What the leader was last told that the body is at."""
        self._silent_until = now + config.membership.halt_s if replica.incarnation > 1 else now
        self._incarnation = replica.incarnation

    def hurry(self) -> None:
        """Send the next one at once."""
        self._report_due = -math.inf

    def next_tick(self) -> float:
        """Steady time at which the next one is due."""
        return max(self._report_due, self._silent_until)

    def answered(self, grant: Grant, now: float) -> bool:
        """Whether a grant answers a heartbeat of this process, in the current term."""
        if grant.term != self._replica.raft.term or grant.heard_at not in self._beats:
            return False
        self.congestion.answered(now - grant.heard_at)
        self._outbox.slowdown = self.congestion.slowdown
        self.link.heard(self._replica.leader, now - grant.heard_at, now)
        return True

    def tick(self, leader: RobotId, now: Instant) -> None:
        """Tell the leader how things stand: regularly, and when the body takes up something
        else."""
        if self._replica.incarnation != self._incarnation:
            # The log was replaced. A heartbeat frees the former incarnation's work, whose lease
            # may still run, here or on a machine that this one was copied from.
            self._incarnation = self._replica.incarnation
            self._silent_until = now.steady + self._config.membership.release_wait_s
        at = self._state.running.task_id if self._state.running is not None else ''
        if at != self._told_of or self._state.suspension.is_urgent:
            self._report_due = -math.inf
        if not leader or now.steady < self._report_due or now.steady < self._silent_until:
            return
        self._told_of, self._state.suspension.is_urgent = at, False
        ledger = self._replica.ledger
        for task in ledger.stopping_for(self._config.me) if ledger.stopping else ():
            if task.id != at:  # It was only queued here, or its end has crossed the cancellation.
                end = EndTask(task.id, task.attempt, self._config.me, Outcome.STOPPED)
                self._state.claims.make(end)
        is_news = math.isinf(self._report_due)
        slowdown = self.congestion.slowdown
        period_s, raft = self._config.membership.report_when(slowdown), self._config.raft
        self._report_due = now.steady + period_s
        report, asked = self._state.report, self._state.help.request
        if asked is None and report.unfit_reason != NOT_SENSED:
            asked = self._state.control.note(report.pose, self._state.running)
        beat = Heartbeat(
            sent_at=now.steady,
            report=report if asked is None else replace(report, help=asked),
            outlook=self._state.outlook(),
            slowdown=slowdown,
            is_predictable=self._is_predictable(now),
            began_at=self._began_at,
            features=self._config.features,
            follows_crash=self._config.follows_crash,
            waits=self._state.suspension.waits,
        )
        self._beats.append(beat.sent_at)
        # Answers to the leader's signs of life wait for this one if they can. Otherwise it waits
        # for the next of them.
        is_awaited = is_news or raft.answer_patience_s + 1e-6 >= period_s
        self._outbox.send(leader, beat, 0.0 if is_awaited else raft.heartbeat_when(slowdown))

    def _is_predictable(self, now: Instant) -> bool:
        """The leader can work out this robot's bids."""
        has_all_docks = self._state.planner.docks == self._state.planner.team.docks
        has_reasons = self._state.unwilling(now) or self._state.returns.is_waiting(now.work)
        is_hindered = self._state.hold_up.is_any or bool(self._config.obstructions.all)
        has_reasons = has_reasons or is_hindered
        has_own_view = self._config.costs or self._state.planner.has_declined()
        sees_people = (floor := self._state.planner.floor) is not None and floor.people
        if sees_people or has_zone_queue(self._config, self._replica.ledger):
            return False
        if self._replica.ledger.learned.parameters and not self._config.learning:
            return False
        return not has_own_view and has_all_docks and not has_reasons
