# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of editions: every behaviour that a team file's `edition` decides.

A release must not surprise a team whose files have not changed. So a new default, refusal, exit,
timeout or motion is a row of `CHANGES`, and at most warns in the editions before it. The exception
is a set-up that gave a false result or endangered somebody: that is corrected in every edition, as
narrowly as possible, with an alert that says why.

A row has one of two scopes:

- `Scope.ROBOT`: each process follows the edition in its own team file.
- `Scope.TEAM`: every leader follows the edition in the ledger, `Duty.edition`. The team's leader
  commits a new one when the files of all members name it, so no single file changes a rule.

The upgrade page and the notes of `muster check` are generated from the table.
"""

from __future__ import annotations

import enum
from dataclasses import dataclass
from typing import Generic, TypeVar

FIRST, NEWEST = 1, 2
"""A team file without the key has the first edition."""
RELEASES = {1: '0.6.0', 2: '0.7.0'}
"""The release whose behaviour each edition has."""
FILE_ENTRY = 'edition'
"""The key of a member's edition in `DescribeRobot.files`. It is left out for `FIRST`."""

Value = TypeVar('Value')


class Scope(enum.Enum):
    """When a change takes effect in a running team."""

    ROBOT = 'on each robot as it restarts'
    TEAM = 'when all members have restarted'


@dataclass(frozen=True)
class Change:
    """One behaviour that begins with an edition."""

    edition: int
    scope: Scope
    effect: str
    """What happens from that edition on, as a sentence for users."""
    reason: str

    def applies_in(self, edition: int) -> bool:
        """Return whether a team of that edition has the new behaviour."""
        return edition >= self.edition


@dataclass(frozen=True)
class NewDefault(Change, Generic[Value]):
    """A change of a setting's default. A team file that states the setting keeps its value."""

    section: str
    key: str
    before: Value
    after: Value

    @property
    def setting(self) -> str:
        """The setting as users write it."""
        return f'{self.section}.{self.key}'

    def default_in(self, edition: int) -> Value:
        """Return the value of the setting in a team file that does not state it."""
        return self.after if self.applies_in(edition) else self.before


LEAVE_KEEPS_FLOOR = NewDefault(
    edition=2,
    scope=Scope.TEAM,
    effect='A robot that has left the team keeps its floor until `muster floor clear`',
    reason='Otherwise its teammates walk where that robot still stands',
    section='coordination',
    key='leave_keeps_floor',
    before=False,
    after=True,
)
LEAST_VOTERS = NewDefault(
    edition=2,
    scope=Scope.TEAM,
    effect='Seven members vote above the squads, if the team has so many',
    reason='With five voters, the loss of three robots can stop a large team',
    section='between_squads',
    key='least_voters',
    before=5,
    after=7,
)
BARE_KEYS_REFUSED = Change(
    edition=2,
    scope=Scope.ROBOT,
    effect='A team file is refused if one of its keys has no value',
    reason='Such a key switches its section or limit off, with only a warning',
)
DELAY_COUNTS = Change(
    edition=2,
    scope=Scope.ROBOT,
    effect='A growing delay of odometry or of a range sensor counts whatever clock stamps it',
    reason='Otherwise such a robot walks by a pose or by obstacles that are seconds old',
)
DROPS_STAY_COUNTED = Change(
    edition=2,
    scope=Scope.ROBOT,
    effect='In the equipment file, `senses_every_drop` is on unless a mapping states it',
    reason='Otherwise robots can overfill a station whose controller has halted unnoticed',
)
SIMULATED_LIMITS = Change(
    edition=2,
    scope=Scope.ROBOT,
    effect='In virtual time, `least_battery` and `motion_timeout_s` apply with their defaults, '
    'and a separation needs a source of people',
    reason='Otherwise a rehearsal lets a robot work on where a real one is unfit',
)
WALKS_WHERE_SEEN = Change(
    edition=2,
    scope=Scope.ROBOT,
    effect='A robot that senses people only by cameras creeps unless it can stop on seen floor',
    reason='Otherwise it walks at full speed round corners, sideways and backwards',
)
STRICT_HANDS = Change(
    edition=2,
    scope=Scope.ROBOT,
    effect='Your own skills grip at a station only in a step that names it as `station`, and a '
    'robot that recognises loads must see room at a station, and the container of an `into`',
    reason='Otherwise a machine can start while hands are in it, and loads can be stacked',
)
RETURNS_AFTER_DRIVING = Change(
    edition=2,
    scope=Scope.ROBOT,
    effect='A robot that a person has driven walks back before any step without a stop',
    reason='Otherwise it does so only for a pick, a drop or a step at a station',
)
WORKS_MEANWHILE = Change(
    edition=2,
    scope=Scope.ROBOT,
    effect='A robot with empty hands does other work while a person has the stop of its task',
    reason='Otherwise its other tasks wait for that person too',
)
ARRIVES_FACING = Change(
    edition=2,
    scope=Scope.ROBOT,
    effect='A robot brakes later and settles sooner at a stop. If it has an all-round view and '
    'no pilot, it turns to its final heading during the last metre',
    reason='Otherwise it creeps onto each stop, and turns only there',
)

CHANGES: tuple[Change, ...] = (
    LEAVE_KEEPS_FLOOR,
    LEAST_VOTERS,
    BARE_KEYS_REFUSED,
    DELAY_COUNTS,
    DROPS_STAY_COUNTED,
    SIMULATED_LIMITS,
    STRICT_HANDS,
    WALKS_WHERE_SEEN,
    RETURNS_AFTER_DRIVING,
    WORKS_MEANWHILE,
    ARRIVES_FACING,
)
"""Rows are appended. Once an edition is released, its rows never change."""
NEW_DEFAULTS = tuple(row for row in CHANGES if isinstance(row, NewDefault))


@dataclass(frozen=True)
class FileEdition:
    """The edition that one member's team file names."""

    number: int = FIRST
    unstated: frozenset[str] = frozenset()
    """The settings of `NEW_DEFAULTS` that the file leaves to the edition."""

    def team_setting(self, row: NewDefault[Value], in_file: Value, committed: int) -> Value:
        """Return a setting of `Scope.TEAM` for a team whose ledger has the edition `committed`."""
        return row.default_in(committed) if row.setting in self.unstated else in_file
