# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Packs the steps of a job into a plain task or a mission, within the team's limits."""

from __future__ import annotations

import math
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TypeAlias

import msgspec

from muster.core.coordinator.requests.job_checks import MOST_STEPS
from muster.core.types import CONFIRM, Step
from muster.extensions.open_rmf.rules.work import GO, USUAL_STOPS, Job, Work

Limits: TypeAlias = Mapping[str, int]
"""The most stops that each skill of a team takes."""


def plain_work(job: Job, limits: Limits) -> Work | None:
    """The job as one task without steps; None if it has to be a mission."""
    first = job.steps[0]
    whole = replace(first, stops=tuple(stop for step in job.steps for stop in step.stops))
    is_uniform = all(replace(step, stops=()) == replace(first, stops=()) for step in job.steps)
    needs_steps = job.on_cancel or first.kind == CONFIRM or (first.kind == GO and first.parameters)
    can_join = len(job.steps) == 1 or (is_uniform and len(whole.stops) == len(job.steps))
    most = USUAL_STOPS if first.kind == GO else len(first.stops)
    most = min(most, limits.get(first.kind, most))
    return whole if can_join and not needs_steps and len(whole.stops) <= most else None


def mission_steps(works: Sequence[Work], limits: Limits) -> tuple[Step, ...]:
    """One step for each place, so that a takeover goes on from there. Walks share steps only
    where there would be too many."""
    walks = sum(_is_walk(work) for work in works)
    share = math.ceil(walks / max(MOST_STEPS - (len(works) - walks), 1))
    share = min(share, USUAL_STOPS, limits.get(GO, share))
    packed: list[Work] = []
    for work in _placed(works, limits):
        if packed and _is_walk(work) and _is_walk(packed[-1]) and len(packed[-1].stops) < share:
            work = replace(work, stops=packed.pop().stops + work.stops)
        packed.append(work)
    return tuple(
        Step(
            kind=work.kind,
            stops=work.stops,
            parameters=msgspec.json.encode(work.parameters).decode() if work.parameters else '',
            duration_s=work.duration_s,
        )
        for work in packed
    )


def _placed(works: Sequence[Work], limits: Limits) -> Iterator[Work]:
    """A skill that takes no stop gets a walk before it."""
    for work in works:
        if work.stops and (work.kind == CONFIRM or limits.get(work.kind) == 0):
            yield Work(GO, work.stops)
            work = replace(work, stops=())
        yield work


def _is_walk(work: Work) -> bool:
    return work == Work(GO, work.stops)
