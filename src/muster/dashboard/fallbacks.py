# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the plug-ins and models that a run did without, for its summary.

A robot works on when a custom cost, a skill or a model fails. The figures of such a run describe
the replacement, so every summary lists what `FallbackLog` has found in the run's events.

A failing cost, skill or allocator is a defect, and so is a rung that does not load. These are not:
a rung or a policy server that is late, dies or gives invalid output; a missing execution provider;
a silent ladder; a rollback or a failed training; and whatever a simulation replaces by design.
A rehearsal or campaign also counts a skill that is not installed, unless it allows a stand-in.
"""

from __future__ import annotations

from collections.abc import Iterable

import msgspec

from muster.core.coordinator.base.effects import Report
from muster.core.types import RobotId, Severity
from muster.execution.values import Trouble
from muster.invariants.record import ALERT_RAISED, Record
from muster.models.selection.governor import UNUSABLE

COST, SKILL, STAND_IN, POLICY = 'cost', 'skill', 'stand_in', 'policy'
MODEL, LEARNER, ALLOCATOR = 'model', 'learner', 'allocator'
MODEL_ALERTS = ('model_silent', 'model_outdated')


class Fallback(msgspec.Struct, frozen=True):
    """A plug-in or model that failed, or in whose place something else ran."""

    kind: str
    name: str
    """Tells it from others of its kind."""
    cause: str
    """What happened the first time, and why."""
    is_defect: bool = False
    """The plug-in or model is itself broken, which fails the run. Other fallbacks can follow from
    an injected fault, from the computer, or from the kind of simulation."""
    robots: tuple[RobotId, ...] = ()
    """Empty if they are not known."""

    @property
    def key(self) -> tuple[str, str, bool]:
        """The same for each repetition."""
        return self.kind, self.name, self.is_defect

    def __str__(self) -> str:
        return f'{", ".join(self.robots)}: {self.cause}' if self.robots else self.cause


class FallbackLog:
    """Collects the fallbacks of one run, each once."""

    def __init__(self) -> None:
        self._found: dict[tuple[str, str, bool], Fallback] = {}

    @property
    def found(self) -> tuple[Fallback, ...]:
        """In the order in which they first happened."""
        return tuple(self._found.values())

    def add(self, fallback: Fallback, robot: RobotId = '') -> None:
        """A repetition only adds its robot."""
        first = self._found.get(fallback.key, fallback)
        robots = tuple(sorted({*first.robots, robot} - {''}))
        self._found[fallback.key] = msgspec.structs.replace(first, robots=robots)

    def hear(self, robot: RobotId, event: Report | Record) -> None:
        """Take any event that a robot has reported."""
        if (fallback := _of_event(event)) is not None:
            self.add(fallback, event.subject or robot)


def fallbacks_in(history: Iterable[Record]) -> tuple[Fallback, ...]:
    """The fallbacks of a recorded run."""
    log = FallbackLog()
    for record in history:
        log.hear(record.robot, record)
    return log.found


def defects(fallbacks: Iterable[Fallback]) -> list[str]:
    """One line for each fallback that fails its run."""
    return [str(one) for one in fallbacks if one.is_defect]


def of_attempt(skill: str, trouble: int, detail: str) -> Fallback | None:
    """The fallback that the end of an attempt shows. A retry may still finish the task."""
    if trouble == Trouble.SKILL_BROKE:
        return Fallback(SKILL, skill or detail, detail, True)
    if trouble == Trouble.NO_POLICY:
        return Fallback(POLICY, detail, detail)
    return None


def _of_event(event: Report | Record) -> Fallback | None:
    data, detail = event.data, event.detail
    match event.kind:
        case 'cost_failed':
            return Fallback(COST, data.get('cost', ''), detail, True)
        case 'allocator_failed':
            return Fallback(ALLOCATOR, data.get('allocator', ''), detail, True)
        case 'execution_ended':
            return of_attempt(data.get('skill', ''), data.get('trouble', 0), detail)
        case 'model_changed' if event.severity > Severity.INFO:
            at_load = data.get('at_load')
            name = f'{data.get("ladder")}/{data.get("before")}/{at_load or data.get("after")}'
            return Fallback(MODEL, name, detail, at_load == UNUSABLE)
        case 'rollout_rolled_back':
            name = f'{data.get("ladder")}/{data.get("version")}'
            return Fallback(MODEL, name, f'rolled back {detail}')
        case 'training_failed':
            return Fallback(LEARNER, data.get('model', detail), f'the training of {detail}')
        case 'update_dropped':
            return Fallback(LEARNER, f'update of {event.subject}', detail)
    if event.kind == ALERT_RAISED and data.get('code') in MODEL_ALERTS:
        return Fallback(MODEL, detail, detail)
    return None
