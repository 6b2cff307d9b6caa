# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells when schedules are next due."""

from __future__ import annotations

import math

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.commands import FireSchedule
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import ScheduleEntry
from muster.core.types import ScheduleStatus

MISSED_AFTER_S = 60.0
"""[s] of delay from which an occurrence counts as missed. Longer than any failover."""
_ROUNDING = 1e-5
"""Of an interval: more than the error of times since 1970."""


def next_occurrence(entry: ScheduleEntry, config: CoordinatorConfig) -> float:
    """[s] team time; inf if there is none, or this computer lacks the time zone."""
    schedule = entry.schedule
    if schedule.every_s:
        passed = math.floor((entry.after - entry.since) / schedule.every_s + _ROUNDING)
        return entry.since + (passed + 1) * schedule.every_s
    try:
        return config.next_cron(schedule.cron, schedule.time_zone, entry.after)
    except ValueError:
        return math.inf


def due_occurrences(ledger: Ledger, config: CoordinatorConfig, at: float) -> list[FireSchedule]:
    """What a leader is to propose at team time `at`."""
    return [
        FireSchedule(name, entry.after, due, at - MISSED_AFTER_S, at)
        for name, entry in ledger.schedules.items()
        if (due := next_occurrence(entry, config)) <= at
    ]


def schedule_statuses(ledger: Ledger, config: CoordinatorConfig) -> tuple[ScheduleStatus, ...]:
    """All schedules, by name."""
    return tuple(
        ScheduleStatus(
            schedule=entry.schedule,
            next_at=due if math.isfinite(due := next_occurrence(entry, config)) else 0.0,
            last_task=entry.last_task,
            tasks_made=entry.tasks_made,
        )
        for _, entry in sorted(ledger.schedules.items())
    )
