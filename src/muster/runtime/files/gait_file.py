# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gait files: what a walking policy observes, and how its actions become joint targets."""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from typing import Annotated, Literal

from pydantic import ConfigDict, Field, NonNegativeFloat, model_validator

from muster.runtime.files.share import find_config
from muster.runtime.files.yaml_file import Strict, file_error, read_yaml
from muster.runtime.paths import path_beside

MAX_COMMAND = (1.0, 0.6, 1.0)

Term = Literal[
    'base_lin_vel',
    'base_ang_vel',
    'base_euler',
    'projected_gravity',
    'velocity_commands',
    'joint_pos',
    'joint_pos_rel',
    'joint_vel',
    'last_action',
    'phase_sin',
    'phase_cos',
    'phase_sin_cos',
    'python',
]
Positive = Annotated[float, Field(gt=0)]
Share = Annotated[float, Field(ge=0, lt=1)]


class _Finite(Strict):
    model_config = ConfigDict(allow_inf_nan=False)


class JointEntry(_Finite):
    """One joint, and its position controller."""

    name: str
    """As in the robot's `joint_states`."""
    default: float = Field(ge=-7, le=7)
    """[rad] Target for an action of zero; the robot starts there."""
    stiffness: float = Field(gt=0, le=2000)
    """[N m/rad]"""
    damping: float = Field(ge=0, le=100)
    """[N m s/rad]"""
    action_scale: float | None = None
    """Replaces the file's for this joint."""
    role: Literal['driven', 'observed', 'held'] = 'driven'
    """`driven`: it has an action. `observed`: it has none, and stays at its default. `held`: it is
    not observed either."""


class TermEntry(_Finite):
    """One part of the observation."""

    term: Term
    """In the base frame: `base_lin_vel`, `base_ang_vel`, `projected_gravity`, `velocity_commands`
    (vx, vy, turning rate). By joint: `joint_pos`, `joint_pos_rel` (minus the default),
    `joint_vel`, `last_action`. By offset of the clock: `phase_sin`, `phase_cos`, or both as
    `phase_sin_cos`. Also `base_euler` (roll, pitch, and yaw in the map, from -π to π) and
    [`python`](docs/guides/robot-models.md#observations-in-python)."""
    select: tuple[Annotated[int, Field(ge=0)], ...] = ()
    """Indices of the values to take, in that order; by default all."""
    scale: float | tuple[float, ...] = 1.0
    """One factor, or one for each value."""
    clip: tuple[float, float] | None = None
    """Least and greatest value, before scaling."""
    function: str | None = None
    """For `python`: `FILE.py:FUNCTION`, relative to the gait file, or `MODULE:FUNCTION`."""
    size: int | None = Field(default=None, ge=1, le=10_000)
    """For `python`: the number of values that it returns."""


class PhaseEntry(_Finite):
    """The clock that the terms `phase_sin` and `phase_cos` show."""

    cycle_s: float = Field(ge=0.1)
    """[s] Duration of one cycle."""
    offsets: tuple[Share, ...] = Field(default=(0.0,), min_length=1)
    """[cycles] One phase for each, such as `[0, 0.5]` for two legs."""
    standing: Share | None = None
    """[cycles] All phases while the command is zero; they start from their offsets afterwards. By
    default the clock runs on."""


class GaitFile(_Finite):
    """The interface of one walking policy."""

    rate_hz: float = Field(ge=5, le=1000)
    """[Hz] Rate of the policy, from 5 to 1000."""
    joints: tuple[JointEntry, ...] = Field(min_length=1)
    """In the policy's order. Joints that are left out are held rigidly in the robot model's
    posture."""
    action_scale: float
    """[rad] A joint's target is its `default` plus this times its action."""
    action_clip: Positive | None = None
    """Largest magnitude of an action, also in `last_action`."""
    observations: tuple[TermEntry, ...] = Field(min_length=1)
    """Terms, in the policy's order."""
    observation_clip: Positive | None = None
    """Largest magnitude of a value, after scaling."""
    history: int = Field(default=1, ge=1, le=100)
    """Steps in one observation. The first observation fills all of them."""
    history_order: Literal['by_term', 'by_step', 'by_step_newest_first'] = 'by_term'
    """`by_term`: all steps of one term, oldest first, and then the next term. `by_step`: all terms
    of the oldest step first. Or `by_step_newest_first`."""
    phase: PhaseEntry | None = None
    """The clock of `phase_sin` and `phase_cos`."""
    max_command: tuple[Positive, Positive, Positive] = MAX_COMMAND
    """Largest vx, vy [m/s] and turning rate [rad/s] that are asked of the policy."""
    tracking: tuple[Positive, Positive, Positive] = (1.0, 1.0, 1.0)
    """Velocity that the policy reaches per velocity asked of it; commands are divided by this."""
    drift: tuple[float, float, float] = (0.0, 0.0, 0.0)
    """Velocity that the policy reaches at a zero command; commands cancel it."""
    dead_band: tuple[NonNegativeFloat, NonNegativeFloat, NonNegativeFloat] = (0.0, 0.0, 0.0)
    """Least commands that set a standing robot in motion; slower walks are made in bursts."""
    turns_on_spot: bool = True
    """False: the robot turns by stepping back and forth, at the first value of `dead_band`."""

    @property
    def driven(self) -> tuple[JointEntry, ...]:
        """The joints that have an action."""
        return tuple(joint for joint in self.joints if joint.role == 'driven')

    @property
    def observed(self) -> tuple[JointEntry, ...]:
        """The joints that the joint terms show."""
        return tuple(joint for joint in self.joints if joint.role != 'held')

    @property
    def observation_size(self) -> int:
        """The number of values that the policy is given."""
        return self.history * sum(
            len(x.select) or x.size or self.width(x.term) for x in self.observations
        )

    def width(self, term: Term) -> int:
        """The number of values in a built-in term, before `select`."""
        if term.startswith('joint_'):
            return len(self.observed)
        if term.startswith('phase_'):
            phases = len(self.phase.offsets) if self.phase else 0
            return 2 * phases if term == 'phase_sin_cos' else phases
        return len(self.driven) if term == 'last_action' else 3

    @model_validator(mode='after')
    def _is_consistent(self) -> GaitFile:
        if mistakes := list(self._mistakes()):
            raise ValueError('\n'.join(mistakes))
        return self

    def _mistakes(self) -> Iterator[str]:
        if any(band > most for band, most in zip(self.dead_band, self.max_command, strict=True)):
            yield 'dead_band: exceeds max_command, so the robot would never move; raise that limit'
        if not (self.turns_on_spot or self.dead_band[0]):
            yield 'turns_on_spot: needs the speed of its steps; give it as the first of dead_band'
        for name, count in Counter(joint.name for joint in self.joints).items():
            if count > 1:
                yield f'joints: {name!r} is listed {count} times; list each joint once'
        if not self.driven:
            yield 'joints: none is driven; remove `role` from those that the policy moves'
        for number, entry in enumerate(self.observations):
            where, width = f'observations[{number}]', entry.size or self.width(entry.term)
            taken = len(entry.select) or width
            if entry.term.startswith('phase_') and self.phase is None:
                yield f'{where}: {entry.term} needs a clock; add `phase: {{cycle_s: 0.8}}`'
            elif entry.term == 'python' and not (entry.size and ':' in (entry.function or '')[1:]):
                yield f'{where}: python needs `function: FILE.py:FUNCTION` and its `size`'
            elif entry.term != 'python' and (entry.function or entry.size):
                yield f'{where}: `function` and `size` need `term: python`; use it, or remove them'
            elif entry.clip and entry.clip[0] > entry.clip[1]:
                yield f'{where}.clip: is reversed; give the least value first'
            elif max(entry.select, default=-1) >= width:
                yield f'{where}.select: {entry.term} has {width} values; use 0 to {width - 1}'
            elif isinstance(entry.scale, tuple) and len(entry.scale) != taken:
                yield f'{where}.scale: has {len(entry.scale)} values; give one, or {taken}'


def read_gait(name: str, beside: Path | None = None) -> GaitFile:
    """Read a gait file by its path or its shipped name. Mistakes raise ConfigurationError."""
    return load_gait(find_config(name, 'gaits', beside=beside))


def load_gait(path: Path) -> GaitFile:
    """Read a gait file, and find the files of its functions."""
    gait = read_yaml(path, GaitFile)
    entries = tuple(_located(entry, at, path) for at, entry in enumerate(gait.observations))
    return gait.model_copy(update={'observations': entries})


def _located(entry: TermEntry, number: int, gait_file: Path) -> TermEntry:
    """Return the entry with the absolute path of its function's file, which is not run here."""
    place, _, function = (entry.function or '').rpartition(':')
    if not place.endswith('.py'):
        return entry
    file = path_beside(gait_file.absolute().parent, place)
    if not os.path.isfile(file):  # noqa: PTH113 (pathlib raises for a name that is too long)
        mistake = f'{file} does not exist; give its path from the folder of the gait file'
        raise file_error(gait_file, [f'observations[{number}].function: {mistake}'])
    return entry.model_copy(update={'function': f'{file}:{function}'})
