# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Health files (`config/health/*.yaml`): what is watched on a robot, and what it may still do when
something is wrong."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path
from typing import Any, Literal

from pydantic import Field, model_validator

from muster.core.health.fault_tree import FaultTree, Mode, Provision
from muster.core.health.faults import Combination, Fault, Limit, Silence
from muster.core.types import ConfigurationError
from muster.runtime.files.yaml_file import Strict, file_error, read_yaml


class FaultEntry(Strict):
    """A limit of a number, its silence, or a gate over other faults."""

    fact: str = ''
    """Name of a measurement."""
    above: float | None = Field(default=None, allow_inf_nan=False)
    """Upper limit."""
    below: float | None = Field(default=None, allow_inf_nan=False)
    """Lower limit."""
    clears_at: float | None = Field(default=None, allow_inf_nan=False)
    """Value at which the fault clears, and beyond which none is predicted. By default it clears at
    the limit and is predicted anywhere."""
    for_s: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[s] Time that the condition must hold to raise or clear the fault."""
    within_s: float = Field(default=0.0, ge=0, allow_inf_nan=False)
    """[s] If not 0, also raise the fault when it is predicted within this time."""
    silent_s: float | None = Field(default=None, gt=0, allow_inf_nan=False)
    """[s] Raise the fault when the fact has been missing this long."""
    any: tuple[str, ...] = ()
    """Faults, of which one must be active."""
    all: tuple[str, ...] = ()
    """Faults that must all be active."""
    at_least: int = Field(default=0, ge=0)
    """With `of`: how many must be active."""
    of: tuple[str, ...] = ()
    """Faults counted by `at_least`."""

    @model_validator(mode='after')
    def _is_one_thing(self) -> FaultEntry:
        limits = [self.above, self.below, self.silent_s]
        given = sum(one is not None for one in limits)
        gates = sum(map(bool, (self.any, self.all, self.of)))
        if (given, gates, bool(self.fact)) not in ((1, 0, True), (0, 1, False)):
            raise ValueError(
                'give a fact with one of above, below and silent_s, or one of any, all and of'
            )
        if bool(self.at_least) != bool(self.of):
            raise ValueError('at_least and of belong together')
        bound, clears_at = self._bound, self.clears_at
        if clears_at is not None and (
            bound is None or (clears_at > bound if self.above is not None else clears_at < bound)
        ):
            raise ValueError(
                f'clears_at is {clears_at:g}, but must be on the good side of the limit'
            )
        return self

    @property
    def _bound(self) -> float | None:
        return self.above if self.above is not None else self.below

    def fault(self) -> Fault:
        if self.silent_s is not None:
            return Silence(self.fact, self.silent_s)
        bound = self._bound
        if bound is None:
            parts = self.any or self.all or self.of
            return Combination(parts, self.at_least or (1 if self.any else len(parts)))
        clears_at = bound if self.clears_at is None else self.clears_at
        is_above = self.above is not None
        return Limit(self.fact, bound, is_above, clears_at, self.for_s, self.within_s)


class ModeEntry(Strict):
    """What holds while one of some faults is there."""

    mode: Literal['reduced', 'limp', 'safe_hold']
    """`reduced`, `limp` or `safe_hold`."""
    when: tuple[str, ...] = Field(min_length=1)
    """Faults, any of which triggers the mode."""
    speed_factor: float = Field(default=1.0, ge=0, le=1)
    """[0..1] Share of its speed that the robot may use; 0: it stands and takes no work. Always 0
    in `safe_hold`."""
    loses: tuple[str, ...] | Literal['all'] = ()
    """Capabilities that it loses, or `all`."""


class HealthFile(Strict):
    """A health file."""

    faults: dict[str, FaultEntry]
    """By name."""
    modes: tuple[ModeEntry, ...] = ()


def read_health(path: Path, capabilities: Collection[str]) -> FaultTree:
    """The fault tree of a health file.

    Parameters
    ----------
    capabilities : of the robot, for modes that lose `all`.

    Raises
    ------
    ConfigurationError
        the file has a mistake.
    """
    file = read_yaml(path, HealthFile)
    faults = {name: entry.fault() for name, entry in file.faults.items()}
    try:
        return FaultTree(faults, tuple(_provision(one, capabilities) for one in file.modes))
    except ConfigurationError as error:
        raise file_error(path, [str(error)]) from error


def misspelt(tree: FaultTree, known: Collection[str]) -> str:
    """What `loses` names that nobody could lose, with the words to warn of it; empty for nothing.
    No error, since several teams may have one health file."""
    lost = frozenset().union(*(one.loses for one in tree.provisions)) - frozenset(known)
    if not lost:
        return ''
    return (
        f'`loses` names {", ".join(sorted(lost))}, but robots of the team have '
        f'{", ".join(sorted(known)) or "no capabilities"}'
    )


def _provision(entry: ModeEntry, capabilities: Collection[str]) -> Provision:
    loses: Any = capabilities if entry.loses == 'all' else entry.loses
    return Provision(Mode[entry.mode.upper()], entry.when, entry.speed_factor, frozenset(loses))
