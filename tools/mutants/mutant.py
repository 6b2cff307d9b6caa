# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a mutant is."""

from __future__ import annotations

from dataclasses import dataclass
from typing import NamedTuple

RAFT = 'core/raft'
CORE = ('tests/core/raft',)
STORED_SHIFT = 'tests/simulation/test_shifts.py::test_a_shift_that_once_failed_now_passes'


class Replacement(NamedTuple):
    """Text that occurs once in a file under src/muster, and what takes its place."""

    file: str
    old: str
    new: str


@dataclass(frozen=True)
class Mutant:
    """One fault.

    Attributes
    ----------
    name : what the broken code does, in a few words.
    file : under src/muster.
    old, new : text that occurs there once, and what takes its place.
    suite : tests that must notice.
    also : further replacements, where other code would make up for the first.
    """

    name: str
    file: str
    old: str
    new: str
    suite: tuple[str, ...] = CORE
    also: tuple[Replacement, ...] = ()

    @property
    def replacements(self) -> tuple[Replacement, ...]:
        return Replacement(self.file, self.old, self.new), *self.also


@dataclass(frozen=True)
class Edit:
    """A drawn mutant: `new` replaces the characters from `start` to `end` of a source file."""

    file: str
    line: int
    start: int
    end: int
    new: str

    def applied_to(self, text: str) -> str:
        return text[: self.start] + self.new + text[self.end :]
