# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks the form of missions, labels and schedules. `intake` checks what they ask of the team."""

from __future__ import annotations

import math
import re
from collections.abc import Iterator

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.requests.station_checks import standing_order_flaws
from muster.core.step_checks import rule_flaws
from muster.core.types import (
    CONFIRM,
    MISSION,
    SaveJob,
    Schedule,
    Step,
    TaskSpec,
)

MOST_STEPS = 200
MOST_LABELS = 16
LABEL_NAME_LENGTH, LABEL_VALUE_LENGTH = 64, 256
SHORTEST_INTERVAL_S, LONGEST_INTERVAL_S = 1.0, 1e9


def step_lists(spec: TaskSpec) -> dict[str, tuple[Step, ...]]:
    """The steps of a mission and of its clean-ups, by field."""
    return {'steps': spec.steps, 'on_cancel': spec.on_cancel, 'on_failure': spec.on_failure}


def label_flaws(spec: TaskSpec) -> Iterator[str]:
    """Why a task's labels are refused."""
    if len(spec.labels) > MOST_LABELS:
        yield f'labels: {len(spec.labels)} of them, but {MOST_LABELS} is the most'
    for name, value in spec.labels.items():
        if not 1 <= len(name) <= LABEL_NAME_LENGTH or '=' in name:
            yield (
                f'labels: the name {name[:LABEL_NAME_LENGTH]!r} must have 1 to '
                f'{LABEL_NAME_LENGTH} characters, and no "="'
            )
        if len(value) > LABEL_VALUE_LENGTH:
            yield f'labels.{name}: {len(value)} characters, but {LABEL_VALUE_LENGTH} is the most'


def mission_flaws(spec: TaskSpec) -> Iterator[str]:
    """Why a task's steps are refused, whatever the team can do."""
    if not spec.steps:
        if spec.on_cancel or spec.on_failure or spec.first_step:
            yield 'steps: there are none, but only a mission has clean-up steps; give its steps'
        return
    if spec.kind != MISSION:
        yield f'kind: {spec.kind!r}, but a task with steps has the kind {MISSION!r}'
    if spec.robots_needed != 1 or spec.roles or spec.starts_with:
        yield 'steps: one robot does a mission, by itself; leave out other robots and tasks'
    if not spec.exclusive:
        yield 'exclusive: false, but only a leader can record the steps of a mission'
    for field, steps in step_lists(spec).items():
        if len(steps) > MOST_STEPS:
            yield f'{field}: {len(steps)} of them, but {MOST_STEPS} is the most'
        yield from rule_flaws(steps, field)
        for index, step in enumerate(steps):
            yield from (f'{field}[{index}].{flaw}' for flaw in _step_flaws(step, index))


def _step_flaws(step: Step, index: int) -> Iterator[str]:
    if not 0 <= step.restart_from <= index + 1:
        yield f'restart_from: {step.restart_from}, but must name a step from 1 to {index + 1}'
    for name in ('duration_s', 'timeout_s'):
        if not 0 <= getattr(step, name) < math.inf:
            yield f'{name}: {getattr(step, name)}, but must be finite and not negative'
    if step.kind == CONFIRM and step.stops:
        yield f'stops: {CONFIRM} takes none, as the robot waits where it is; put a go_to before it'


def saved_job_flaws(job: SaveJob) -> Iterator[str]:
    """Why a saved job is refused, whatever the team can do."""
    name = job.name
    if not (name.strip(' .') and name.isprintable() and len(name) <= 64 and '/' not in name):
        yield f'name: {name[:64]!r} must be 1 to 64 printable characters, without "/"'
    if job.spec.predecessors or job.spec.starts_with:
        yield 'a saved job cannot depend on other tasks; make a mission of them'
    if max(job.spec.deadline_s, job.spec.earliest_start_s) >= LONGEST_INTERVAL_S:
        yield 'the times of a saved job count from each submission: give durations, not dates'


def schedule_flaws(schedule: Schedule, config: CoordinatorConfig, now: float) -> Iterator[str]:
    """Why a schedule's name or times are refused."""
    if not re.fullmatch(r'[\w.-]{1,64}', schedule.name):
        yield f'name: {schedule.name[:64]!r} must be 1 to 64 letters, digits, ".", "_" or "-"'
    if schedule.spec.predecessors or schedule.spec.starts_with:
        yield 'a recurring task cannot depend on other tasks; make a mission of them'
    if schedule.after_success_s:
        if schedule.every_s or schedule.cron or schedule.whenever or schedule.skips_missed:
            yield 'after_success_s: it excludes every_s, cron, whenever and skips_missed'
        if not SHORTEST_INTERVAL_S <= schedule.after_success_s <= LONGEST_INTERVAL_S:
            yield (
                f'after_success_s: {schedule.after_success_s:g}, but must be within '
                f'{SHORTEST_INTERVAL_S:g} to {LONGEST_INTERVAL_S:g}'
            )
    elif schedule.whenever:
        yield from standing_order_flaws(schedule, config.stations)
    elif bool(schedule.every_s) == bool(schedule.cron):
        yield 'a schedule needs either every_s or cron, and not both'
    elif schedule.cron:
        try:
            if math.isinf(config.next_cron(schedule.cron, schedule.time_zone, now)):
                yield f'cron: {schedule.cron!r} never occurs; check its day and month'
        except ValueError as error:
            yield str(error)
    elif not SHORTEST_INTERVAL_S <= schedule.every_s <= LONGEST_INTERVAL_S:
        yield (
            f'every_s: {schedule.every_s:g}, but must be within {SHORTEST_INTERVAL_S:g} to '
            f'{LONGEST_INTERVAL_S:g}'
        )
