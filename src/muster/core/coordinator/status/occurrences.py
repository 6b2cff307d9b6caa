# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells when schedules are next due."""

from __future__ import annotations

import math
from collections.abc import Iterator

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.ledger.commands import FireSchedule
from muster.core.ledger.jobs.claims import ClaimTable
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.schedules import SCHEDULE
from muster.core.ledger.state import ScheduleEntry
from muster.core.loads import LoadEvent
from muster.core.stations import members_of, visits_of
from muster.core.types import ScheduleStatus

MISSED_AFTER_S = 60.0
"""[s] of delay from which an occurrence counts as missed. Longer than any failover."""
BACKOFF_S, LONGEST_BACKOFF_S = 10.0, 600.0
"""[s] between the tasks of a schedule after a failure. It doubles with each further one."""
MOST_UNSTARTED = 4
"""A standing order has at most so many tasks that no robot has begun."""
_ROUNDING = 1e-5
"""Of an interval: more than the error of times since 1970."""


def next_occurrence(entry: ScheduleEntry, config: CoordinatorConfig) -> float:
    """[s] team time; inf if there is none, or this computer lacks the time zone."""
    schedule = entry.schedule
    if schedule.whenever:
        return math.inf
    if schedule.after_success_s:
        pause_s = min(schedule.after_success_s, _backoff_s(entry) if entry.failures else math.inf)
        return entry.after + pause_s
    if schedule.every_s:
        passed = math.floor((entry.after - entry.since) / schedule.every_s + _ROUNDING)
        return entry.since + (passed + 1) * schedule.every_s
    try:
        return config.next_cron(schedule.cron, schedule.time_zone, entry.after)
    except ValueError:
        return math.inf


def _next_task(entry: ScheduleEntry, ledger: Ledger, config: CoordinatorConfig) -> float:
    """Work that counts from its last success has no next time while its task is open."""
    is_open = entry.schedule.after_success_s and ledger.index.labelled(
        SCHEDULE, entry.schedule.name
    )
    return math.inf if is_open else next_occurrence(entry, config)


def _backoff_s(entry: ScheduleEntry) -> float:
    return min(BACKOFF_S * 2.0 ** min(entry.failures - 1, 10), LONGEST_BACKOFF_S)


def due_occurrences(ledger: Ledger, config: CoordinatorConfig, at: float) -> list[FireSchedule]:
    """What a leader is to propose at team time `at`. A full ledger makes schedules wait."""
    if ledger.count_open >= config.most_open_tasks:
        return []
    return [
        FireSchedule(name, entry.after, due, at - MISSED_AFTER_S, at)
        for name, entry in ledger.schedules.items()
        if (due := _next_task(entry, ledger, config)) <= at
    ] + list(_due_standing_orders(ledger, at))


def _due_standing_orders(ledger: Ledger, at: float) -> Iterator[FireSchedule]:
    """An order is due if its station has a load, or room, that no task has claimed."""
    for name, entry in ledger.schedules.items():
        order = entry.schedule
        is_resting = entry.failures and abs(at - entry.after) < _backoff_s(entry)
        if not order.whenever or is_resting or _has_enough_tasks(ledger, entry):
            continue
        configs, table = ledger.station_configs(), ClaimTable(ledger)
        visits = (one for one in visits_of(order.spec, configs) if one.wanted == order.whenever)
        move = next((one for one in visits if one.action != 'use'), None)
        settled = (x for x in members_of(order.whenever, configs) if not _is_put_back(ledger, x))
        if move and not all(table.obstacle('', name, move) for name in settled):
            yield FireSchedule(name, entry.after, max(at, entry.after + 0.001), 0.0, at)


def _is_put_back(ledger: Ledger, station: str) -> bool:
    """Whether an attempt that is still ending has left its load there. The station counts that
    load at once, but its task claims it again only when it has been given back."""
    return any(
        (row.holder, row.report.event) == (station, LoadEvent.LEFT)
        and (task := ledger.tasks.get(row.task_id)) is not None
        and task.is_held
        and task.includes(row.report.attempt)
        for row in ledger.loads.under_way.values()
    )


def _has_enough_tasks(ledger: Ledger, entry: ScheduleEntry) -> bool:
    order, jobs = entry.schedule, ledger.job_records
    own = [task for task in ledger.index.labelled(SCHEDULE, order.name) if task.id in jobs]
    unstarted = [task for task in own if not (task.started_at or task.cargo)]
    lacks_claim = any(not any(one.station for one in jobs[task.id].visits) for task in unstarted)
    return lacks_claim or len(unstarted) >= MOST_UNSTARTED or bool(own and order.skips_if_open)


def schedule_statuses(ledger: Ledger, config: CoordinatorConfig) -> tuple[ScheduleStatus, ...]:
    """All schedules, by name."""
    return tuple(
        ScheduleStatus(
            schedule=entry.schedule,
            next_at=due if math.isfinite(due := _next_task(entry, ledger, config)) else 0.0,
            last_task=entry.last_task,
            tasks_made=entry.tasks_made,
            due_by=_due_by(entry),
        )
        for _, entry in sorted(ledger.schedules.items())
    )


def _due_by(entry: ScheduleEntry) -> float:
    interval_s = entry.schedule.after_success_s
    return interval_s and entry.since + interval_s + entry.schedule.spec.deadline_s
