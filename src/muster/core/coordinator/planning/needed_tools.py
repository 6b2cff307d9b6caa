# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells which tools a task needs, by its kind and its parameters."""

from __future__ import annotations

import functools
from collections.abc import Mapping

import msgspec

from muster.core.allocation.config import SkillProfile
from muster.core.allocation.mission_profile import skill_of
from muster.core.types import TaskSpec


class _Parameters(msgspec.Struct, frozen=True):
    """The part of a task's parameters that is not for its skill alone."""

    tools: tuple[str, ...] = ()


def tools_for(spec: TaskSpec, skills: Mapping[str, SkillProfile]) -> tuple[str, ...]:
    """What a task takes, by name; to be asked only in teams that have tools.

    Raises
    ------
    msgspec.MsgspecError
        its parameters name no tools where they should.
    """
    skill = skill_of(spec, skills)
    own = skill.tools if skill is not None else ()
    of_steps = (name for step in spec.steps for name in _named(step.parameters))
    return tuple(sorted({*own, *_named(spec.parameters), *of_steps}))


@functools.lru_cache(maxsize=1024)
def _named(parameters: str) -> tuple[str, ...]:
    return msgspec.json.decode(parameters, type=_Parameters).tools if parameters else ()
