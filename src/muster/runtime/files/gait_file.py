# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gait files: what a walking policy observes, and how its actions become joint targets."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Annotated, Literal

from pydantic import ConfigDict, Field, model_validator

from muster.runtime.files.share import find_config
from muster.runtime.files.yaml_file import Strict, read_yaml

SIMULATOR_HZ = 50.0
"""The rate at which the simulator reads its sensors."""
MAX_COMMAND = (1.0, 0.6, 1.0)

Term = Literal[
    'base_lin_vel',
    'base_ang_vel',
    'projected_gravity',
    'velocity_commands',
    'joint_pos',
    'joint_pos_rel',
    'joint_vel',
    'last_action',
    'phase_sin',
    'phase_cos',
]
Positive = Annotated[float, Field(gt=0)]
Share = Annotated[float, Field(ge=0, lt=1)]


class _Finite(Strict):
    model_config = ConfigDict(allow_inf_nan=False)


class JointEntry(_Finite):
    """One joint, and its position controller."""

    name: str
    default: float = Field(ge=-7, le=7)
    """[rad] the target for an action of zero."""
    stiffness: float = Field(gt=0, le=2000)
    """[N m/rad]"""
    damping: float = Field(ge=0, le=100)
    """[N m s/rad]"""
    action_scale: float | None = None
    """[rad] per unit of its action; left out, the file's."""
    role: Literal['driven', 'observed', 'held'] = 'driven'
    """Only a driven joint has an action. A held one is not observed either."""


class TermEntry(_Finite):
    """One part of the observation."""

    term: Term
    select: tuple[Annotated[int, Field(ge=0)], ...] = ()
    """The indices of the values to take, in their order; left out, all."""
    scale: float | tuple[float, ...] = 1.0


class PhaseEntry(_Finite):
    """The clock that the terms `phase_sin` and `phase_cos` show."""

    cycle_s: float = Field(ge=0.1)
    offsets: tuple[Share, ...] = Field(default=(0.0,), min_length=1)
    """[cycles] one phase for each."""
    standing: Share | None = None
    """[cycles] all phases while the command is zero; left out, the clock runs on."""


class GaitFile(_Finite):
    """The interface of one walking policy."""

    rate_hz: float = Field(ge=5)
    joints: tuple[JointEntry, ...] = Field(min_length=1)
    """In the policy's order."""
    action_scale: float
    action_clip: Positive | None = None
    observations: tuple[TermEntry, ...] = Field(min_length=1)
    observation_clip: Positive | None = None
    history: int = Field(default=1, ge=1, le=100)
    history_order: Literal['by_term', 'by_step', 'by_step_newest_first'] = 'by_term'
    phase: PhaseEntry | None = None
    max_command: tuple[Positive, Positive, Positive] = MAX_COMMAND
    """vx, vy [m/s] and turning rate [rad/s] that the policy was trained for."""
    tracking: tuple[Positive, Positive, Positive] = (1.0, 1.0, 1.0)
    """The velocity that the policy reaches, per velocity asked of it."""

    @property
    def driven(self) -> tuple[JointEntry, ...]:
        """The joints that have an action."""
        return tuple(joint for joint in self.joints if joint.role == 'driven')

    @property
    def observed(self) -> tuple[JointEntry, ...]:
        """The joints that the joint terms show."""
        return tuple(joint for joint in self.joints if joint.role != 'held')

    @property
    def ticks(self) -> int:
        """The simulator's ticks in one period of the policy."""
        return round(SIMULATOR_HZ / self.rate_hz)

    @property
    def observation_size(self) -> int:
        """The number of values that the policy is given."""
        return self.history * sum(len(x.select) or self.width(x.term) for x in self.observations)

    def width(self, term: Term) -> int:
        """The number of values in a term, before `select`."""
        if term.startswith('joint_'):
            return len(self.observed)
        if term.startswith('phase_'):
            return len(self.phase.offsets) if self.phase else 0
        return len(self.driven) if term == 'last_action' else 3

    @model_validator(mode='after')
    def _is_consistent(self) -> GaitFile:
        if mistakes := list(self._mistakes()):
            raise ValueError('\n'.join(mistakes))
        return self

    def _mistakes(self) -> Iterator[str]:
        if not math.isclose(self.ticks * self.rate_hz, SIMULATOR_HZ, rel_tol=0.01):
            yield (
                f'rate_hz: the simulator reads its sensors at {SIMULATOR_HZ:g} Hz, and cannot run '
                f'a policy at {self.rate_hz:g} Hz; use 50 Hz, or 50 divided by a whole number'
            )
        for name, count in Counter(joint.name for joint in self.joints).items():
            if count > 1:
                yield f'joints: {name!r} is listed {count} times; list each joint once'
        if not self.driven:
            yield 'joints: none is driven; remove `role` from those that the policy moves'
        for number, entry in enumerate(self.observations):
            where, width = f'observations[{number}]', self.width(entry.term)
            taken = len(entry.select) or width
            if entry.term.startswith('phase_') and self.phase is None:
                yield f'{where}: {entry.term} needs a clock; add `phase: {{cycle_s: 0.8}}`'
            elif max(entry.select, default=-1) >= width:
                yield f'{where}.select: {entry.term} has {width} values; use 0 to {width - 1}'
            elif isinstance(entry.scale, tuple) and len(entry.scale) != taken:
                yield f'{where}.scale: has {len(entry.scale)} values; give one, or {taken}'


def read_gait(name: str, beside: Path | None = None) -> GaitFile:
    """Read a gait file by its path or its shipped name. Mistakes raise ConfigurationError."""
    return read_yaml(find_config(name, 'gaits', beside=beside), GaitFile)
