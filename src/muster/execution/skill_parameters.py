# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Declarations of skills' parameters, from which the dashboard builds its forms.

A declaration describes; the skill itself still checks what it is given.
"""

from __future__ import annotations

import json
import math
from collections.abc import Collection, Mapping
from dataclasses import dataclass
from typing import Any, Literal, get_args

from muster.core.ledger.cargo import NOT_PARCELS
from muster.core.loads import LAST_SEEN
from muster.core.types import ConfigurationError, TaskSpec
from muster.execution.skills import skill_entries
from muster.extensions.open_rmf.rules.requests import KEPT
from muster.extensions.open_rmf.rules.work import ZONE
from muster.runtime.files.call_entry import CallEntry
from muster.runtime.files.policy_entry import PolicyEntry
from muster.runtime.files.team_file import SkillEntry

Type = Literal['text', 'number', 'integer', 'boolean', 'place', 'parcel', 'robot', 'any']
GROUPS = ('muster.piloted_skills', 'muster.skills')
RESERVED_PARAMETERS = frozenset(('tools', KEPT, ZONE, NOT_PARCELS, LAST_SEEN))
"""Parameters that muster itself reads or adds."""
PROMPT = 'prompt'
_BY_DEFAULT: dict[type, Type] = {bool: 'boolean', int: 'any', float: 'number', str: 'text'}


@dataclass(frozen=True)
class Parameter:
    """One entry of a skill's attribute `PARAMETERS`."""

    name: str
    """The key in the task's parameters."""
    help: str = ''
    """Shown beside the dashboard's field."""
    type: Type = 'text'
    """`place`, `parcel` and `robot` are chosen from the team's names. `any` is read as JSON where
    it is JSON, and else as text."""
    default: Any = None
    """Shown as a hint: a field that is left empty is not sent."""
    is_required: bool = False
    """The field may not be left empty."""
    choices: tuple[str, ...] = ()
    """The values to choose from; empty allows any."""
    limits: tuple[float, float] = (-math.inf, math.inf)
    """The least and the greatest number."""

    def __post_init__(self) -> None:
        if self.type not in get_args(Type):
            raise ConfigurationError(
                f'parameter {self.name!r} has the type {self.type!r}; choose from '
                f'{", ".join(get_args(Type))}'
            )


YAW = Parameter('yaw', 'Heading at the last stop, in radians', 'number')


def final_yaw(spec: TaskSpec) -> float | None:
    """[rad] the heading that a `go_to` asks for. Other skills walk by it with parameters of their
    own."""
    try:
        yaw = json.loads(spec.parameters)[YAW.name] if spec.kind == 'go_to' else None
    except (ValueError, LookupError, TypeError, RecursionError):
        return None
    if yaw is not None and (type(yaw) not in (int, float) or not abs(yaw) < 1e6):
        raise ConfigurationError(f'yaw is {yaw!r}, but must be a heading in radians')
    return None if yaw is None else math.remainder(yaw, math.tau)


def given_parameters(spec: TaskSpec, known: Collection[str]) -> dict[str, Any]:
    """A task's parameters. Raises ConfigurationError if one is neither known nor reserved."""
    try:
        given = json.loads(spec.parameters or '{}')
    except (ValueError, RecursionError) as error:
        raise ConfigurationError(f'parameters are not JSON: {error}') from error
    if not isinstance(given, dict):
        raise ConfigurationError('parameters must be a JSON object of names and values')
    if unknown := sorted(given.keys() - known - RESERVED_PARAMETERS):
        names = ', '.join(sorted(known)) or 'none'
        raise ConfigurationError(
            f'parameters: {spec.kind} has no {", ".join(unknown)}; it has: {names}'
        )
    return given


def of_policy(policy: PolicyEntry) -> tuple[Parameter, ...]:
    """The parameters of a skill that a policy performs."""
    default = policy.prompt or None
    prompt = Parameter(PROMPT, 'What to do', default=default, is_required=default is None)
    return (prompt, YAW) if policy.prompt_input else (YAW,)


def declared_parameters(skills: Mapping[str, SkillEntry]) -> dict[str, tuple[Parameter, ...]]:
    """Of a team's skills, by kind. Skills that declare none, or that this computer lacks or cannot
    load, are left out."""
    installed = {kind: one for group in GROUPS for kind, one in skill_entries(group).items()}
    found = {}
    for kind, skill in skills.items():
        if skill.ros is not None:
            found[kind] = _of_call(skill.ros)
        elif skill.policy is not None:
            found[kind] = of_policy(skill.policy)
        elif kind in installed:
            try:
                declared = tuple(installed[kind].load().PARAMETERS)
            except Exception:
                continue  # A robot's skill may need drivers that an operator's computer lacks.
            if all(isinstance(one, Parameter) for one in declared):
                found[kind] = declared
    return found


def _of_call(call: CallEntry) -> tuple[Parameter, ...]:
    """The ROS type may not be installed here, so only a default tells the type. A number field
    also takes the name of a constant."""
    return tuple(
        Parameter(
            name,
            type=_BY_DEFAULT.get(type(call.defaults.get(name)), 'any'),
            default=call.defaults.get(name),
            is_required=name not in call.defaults,
        )
        for name in sorted(call.parameters)
    )
