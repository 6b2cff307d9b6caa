# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From faults to what a robot may still do: a tree with modes at the top, as checked data."""

from __future__ import annotations

import enum
from collections.abc import Mapping
from dataclasses import dataclass
from graphlib import CycleError, TopologicalSorter

from muster.core.health.faults import Combination, Fault
from muster.core.types import ConfigurationError


class Mode(enum.IntEnum):
    """How well a robot is, best first."""

    NOMINAL = 0
    REDUCED = 1
    """Works, but slower, or not at everything."""
    LIMP = 2
    """Ends what it is at, and hands over the rest."""
    SAFE_HOLD = 3
    """Stands, and does nothing."""


@dataclass(frozen=True)
class Provision:
    """What holds while one of some faults is there."""

    mode: Mode
    when: tuple[str, ...]
    speed_factor: float = 1.0
    """[0..1] of its usual speed that the robot may use."""
    loses: frozenset[str] = frozenset()
    """Capabilities."""


@dataclass(frozen=True)
class FaultTree:
    """Checked when it is made.

    Raises
    ------
    ConfigurationError
        a fault is named that there is not, a gate asks for more than it has, or faults depend on
        themselves.
    """

    faults: Mapping[str, Fault]
    provisions: tuple[Provision, ...]

    def __post_init__(self) -> None:
        for name, fault in self.faults.items():
            if isinstance(fault, Combination):
                self._check_names(f'faults.{name}', fault.of)
                if not 1 <= fault.least <= len(fault.of):
                    raise ConfigurationError(
                        f'faults.{name}: at_least is {fault.least}, but it is about '
                        f'{len(fault.of)} faults'
                    )
        for number, provision in enumerate(self.provisions):
            self._check_names(f'modes[{number}].when', provision.when)
        try:
            self.order()
        except CycleError as error:
            circle = ' -> '.join(reversed(error.args[1]))
            raise ConfigurationError(f'faults: they depend on themselves: {circle}') from None

    def order(self) -> tuple[str, ...]:
        """All faults, each after those that it depends on."""
        parts = {
            name: fault.of if isinstance(fault, Combination) else ()
            for name, fault in self.faults.items()
        }
        return tuple(TopologicalSorter(parts).static_order())

    def _check_names(self, place: str, names: tuple[str, ...]) -> None:
        for name in names:
            if name not in self.faults:
                known = ', '.join(sorted(self.faults)) or 'none'
                raise ConfigurationError(f'{place}: there is no fault {name!r}; known: {known}')
