# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets planners treat a mission as one task, with a skill made up of those of its steps."""

from __future__ import annotations

from collections.abc import Mapping

from muster.core.allocation.config import SkillProfile
from muster.core.loads import LOADS, most_held
from muster.core.types import Step, TaskSpec

CONFIRMATION = SkillProfile(min_stops=0, max_stops=0, duration_s=30.0)
"""What a wait for a confirmation is planned with, unless its step says otherwise."""


def skill_of(spec: TaskSpec, skills: Mapping[str, SkillProfile]) -> SkillProfile | None:
    """What a task asks of any robot; None if `skills` lacks one that it needs.

    A mission needs all that its steps and its clean-up need, and lasts as long as the steps that
    are left.
    """
    if not spec.steps:
        return skills.get(spec.kind)
    if missing_skill(spec, skills):
        return None
    steps = (*spec.steps, *spec.on_cancel, *spec.on_failure)
    parts = [_profile_of(step, skills) for step in steps]
    needs: dict[str, float] = {}
    for part in parts:
        for name, amount in part.needs.items():
            needs[name] = max(amount, needs.get(name, amount))
    if (most := max(part.most_loads for part in parts)) > 1 and (
        held := most_held(spec.steps)
    ) > 1:
        needs[LOADS] = min(held, most)  # Conditions may skip some picks, so more is not refused.
    left = list(zip(spec.steps, parts, strict=False))[spec.first_step :]
    work = [(step.duration_s or part.duration_s, part.power_w) for step, part in left]
    work_s = sum(seconds for seconds, _ in work)
    return SkillProfile(
        requires=tuple(sorted({name for part in parts for name in part.requires})),
        min_stops=0,
        max_stops=len(spec.stops),
        duration_s=work_s,
        power_w=sum(seconds * watts for seconds, watts in work) / work_s if work_s else 0.0,
        needs=needs,
        tools=tuple(sorted({name for part in parts for name in part.tools})),
    )


def _profile_of(step: Step, skills: Mapping[str, SkillProfile]) -> SkillProfile:
    if step.task is not None:
        return SkillProfile(min_stops=0, max_stops=0, duration_s=0.0)
    return skills[step.kind] if step.is_skill else CONFIRMATION


def kinds_of(spec: TaskSpec) -> tuple[str, ...]:
    """The skills that a task uses."""
    if not spec.steps:
        return (spec.kind,)
    steps = (*spec.steps, *spec.on_cancel, *spec.on_failure)
    return tuple(dict.fromkeys(step.kind for step in steps if step.is_skill))


def missing_skill(spec: TaskSpec, skills: Mapping[str, SkillProfile]) -> str:
    """The first skill of a task that `skills` lacks; empty if there is none."""
    return next((kind for kind in kinds_of(spec) if kind not in skills), '')
