# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The changes of loads and stations that nobody has been able to sense yet (invariant I24)."""

from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field


@dataclass
class _Difference:
    """How a station may differ from what the team could know."""

    added: set[str] = field(default_factory=set)
    removed: set[str] = field(default_factory=set)
    unlisted: set[str] = field(default_factory=set)
    """The removed loads that the station has counted without knowing their names."""
    overstated: int = 0
    """By how much the team file or the newest report has exceeded the true count."""


class UnsensedChanges:
    """A place is '' where a load lies at none."""

    def __init__(self) -> None:
        self.loads: set[str] = set()
        """The loads whose place the team cannot know."""
        self._places: defaultdict[str, _Difference] = defaultdict(_Difference)

    def move(self, name: str, before: str, after: str) -> None:
        """Note that a load has moved unnoticed. That may make a false statement true."""
        self.loads.add(name)
        left, came = self._places[before], self._places[after]
        if name in left.added:
            left.added.remove(name)
        elif left.overstated < 0:
            left.overstated += 1
        else:
            left.removed.add(name)
        if name in came.removed:
            came.removed.remove(name)
        elif came.overstated > 0:
            came.overstated -= 1
        else:
            came.added.add(name)

    def note_unlisted(self, name: str, place: str) -> None:
        """The table did not know that a load which has moved unnoticed was at a place."""
        self._places[place].unlisted.add(name)

    def grasp(self, name: str, place: str) -> bool:
        """A robot has a load now. Only a named one shows which other place it has left. Return
        whether it had come to this place unnoticed."""
        was_added = name in self._places[place].added
        self.loads.discard(name)
        self._places[place].added.discard(name)
        return was_added

    def mistake(self, place: str) -> None:
        """A robot has taken a load that came unnoticed, and whose name the team did not know. It
        passes for one of those that were counted without their names."""
        self._places[place].overstated -= 1

    def locate(self, name: str) -> None:
        """A person has truly said where a load is. That does not say where it came from."""
        self.loads.discard(name)
        for one in self._places.values():
            one.added.discard(name)
            if name not in one.unlisted:
                one.removed.discard(name)

    def miss(self, name: str, place: str) -> None:
        """A robot has looked in vain for a load, or for any if the name is empty."""
        difference = self._places[place]
        if not name:
            difference.removed.clear()
            difference.overstated = min(difference.overstated, 0)
        elif name in difference.removed:
            difference.removed.remove(name)
            self.loads.discard(name)

    def state_count(self, place: str, stated: int, true: int) -> None:
        """The team file, a person or a sensor has stated a station's count."""
        self._places[place] = _Difference(overstated=stated - true)

    def excuses(self, place: str, count: int, true: int) -> bool:
        """Return whether these changes explain a station's count."""
        one = self._places[place]
        least = true - len(one.added) + min(one.overstated, 0)
        return least <= count <= true + len(one.removed) + max(one.overstated, 0)
