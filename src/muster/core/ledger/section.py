# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The row with which one kind of ledger state declares its rules.

Snapshots, the dispatch of commands, renames, corrections of the clock and restores are derived
from these rows, which `muster.core.ledger.ledger` lists. No column of a section has a default, so
new state cannot be forgotten by any of them.
"""

from __future__ import annotations

import enum
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import TYPE_CHECKING, Any, NamedTuple, TypeAlias

from muster.core.ledger.correction import Correction
from muster.core.types import RobotId

if TYPE_CHECKING:
    from muster.core.ledger.state import Applied, Change, LedgerState

Names: TypeAlias = Mapping[str, str]
"""The present name of each renamed place, by its former names."""
DUTY = 'duty.'
"""Begins the name of a field of `LedgerState.duty`, the versioned copy that every squad gets."""


class Scope(enum.Enum):
    """Which ledgers of a team with several squads have a section. All have its `DUTY` fields."""

    EACH = enum.auto()
    """Every ledger keeps its own."""
    TEAM = enum.auto()
    """Only the team's ledger changes it."""
    COPIED = enum.auto()
    """Squads copy it in messages of its own, which `hierarchy.base.copies` lists."""


class Restore(enum.Enum):
    """What a restore from a backup does with a field."""

    KEPT = enum.auto()
    SHARED = enum.auto()
    """The ledgers of the squads begin with it too."""
    LOST = enum.auto()


KEPT, SHARED, LOST = Restore


def _copy(value: Any) -> Any:
    return dict(value) if isinstance(value, dict) else value


class Field(NamedTuple):
    """An attribute of `LedgerState`, which `LedgerContents` stores under the same name."""

    name: str
    restore: Restore
    write: Callable[[Any], Any] = _copy
    read: Callable[[Any], Any] = _copy


def fields(restore: Restore, *names: str) -> tuple[Field, ...]:
    """Return fields that are stored as they are."""
    return tuple(Field(name, restore) for name in names)


def set_field(name: str, restore: Restore) -> Field:
    """Return a frozen set, which is stored in sorted order."""
    return Field(name, restore, lambda value: tuple(sorted(value)), frozenset)


def keyed_field(name: str, restore: Restore, key: Callable[[Any], object]) -> Field:
    """Return a dictionary of which only the values are stored."""
    return Field(
        name, restore, lambda x: tuple(x.values()), lambda x: {key(one): one for one in x}
    )


class Backup(NamedTuple):
    """What a restore begins with."""

    saved: LedgerState
    walkers: Collection[RobotId]
    now: float
    """[s] since 1970."""


class Section(NamedTuple):
    """One kind of state. A hook is None if the section has nothing to do."""

    name: str
    scope: Scope
    fields: tuple[Field, ...]
    rules: Mapping[type, Callable[[LedgerState, Any], Applied]]
    """By type of command."""
    renamed: Callable[[LedgerState, Names], None] | None
    time_stepped: Callable[[LedgerState, Correction], Iterable[Change] | None] | None
    restored: Callable[[LedgerState, Backup], None] | None
    """Adjusts the team's ledger after the kept fields were copied into it."""
