# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the squads of a group in size: small ones join others, large ones are split.

What is too small or too large must have been so for a while, and a squad takes part in one change
at a time. The decision is an entry in the group's ledger; robots then change squads one by one,
as each is through with its work (`homes`). Operators can pin robots and squads: these are left
alone.

A new squad starts with one robot, and the others follow once the parent hears it. After 30 s of
silence it is abandoned, and its name is never reused. A split waits while a task needs more robots
than either half would have, and after the split, new requests for that many robots are refused.
With three levels, a split can still make a task impossible that had not yet reached the squad.
That task stays pending, and `muster explain` gives the reason.
"""

from __future__ import annotations

import enum
import math
from collections.abc import Callable, Mapping

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.requests.together import Crews, task_that_needs
from muster.core.hierarchy.base.homes import choose_squad, crews_to_be, home_of
from muster.core.hierarchy.base.plan import UpperGroup, name_part
from muster.core.hierarchy.parent.attendance import Attendance
from muster.core.ledger.commands import DissolveUnit, MergeUnit, SplitUnit
from muster.core.membership.units import Headcount, UnitReport
from muster.core.types import GroupId, Instant

BEGINS_S = 30.0
"""A squad whose first robot is heard nowhere for so long is given up."""
LOOK_S = 0.5
"""Between decisions."""
_SPLIT = 'split'


class _Size(enum.Enum):
    RIGHT = enum.auto()
    TOO_SMALL = enum.auto()
    TOO_LARGE = enum.auto()


class Sizing:
    """Seen to by one leader of a group in one term.

    Parameters
    ----------
    crews : tells who belongs to each squad.
    """

    def __init__(
        self,
        group: UpperGroup,
        replica: Replica,
        attendance: Attendance,
        crews: Callable[[], Crews],
        skills: Mapping[str, SkillProfile],
    ) -> None:
        self._limits = group.sizes
        self._replica = replica
        self._ledger = replica.ledger
        self._attendance = attendance
        self._crews = crews
        self._skills = skills
        self._counts: dict[GroupId, Headcount] = {}
        self._sizes: dict[GroupId, tuple[_Size, float]] = {}
        """And since when it has been so."""
        self._expected: dict[GroupId, float] = {}
        """Squads that have not begun, and since when their first robot is missing."""
        self._due = -math.inf

    def heard(self, report: UnitReport, now: Instant) -> None:
        """A squad tells how many it has."""
        if report.headcount is None:
            return
        self._counts[report.unit] = report.headcount
        size = self._size_of(report.headcount)
        if self._sizes.get(report.unit, (None, 0.0))[0] is not size:
            self._sizes[report.unit] = (size, now.steady)

    def tick(self, now: Instant) -> None:
        """Decide on what is due."""
        if now.steady < self._due:
            return
        self._due = now.steady + LOOK_S
        self._end_the_empty(now)
        busy = self._busy()
        for unit in self._attendance.present(now):
            size, since = self._sizes.get(unit, (_Size.RIGHT, math.inf))
            if unit in busy or now.steady - since < self._limits.resize_after_s:
                continue
            if size is _Size.TOO_SMALL:
                busy |= self._merge(unit, busy, now)
            elif size is _Size.TOO_LARGE:
                self._split(unit, now)

    def _size_of(self, count: Headcount) -> _Size:
        if count.robots < self._limits.fewest_robots:
            return _Size.TOO_SMALL
        return _Size.TOO_LARGE if count.surplus else _Size.RIGHT

    def _busy(self) -> set[GroupId]:
        """Squads that are pinned, or in the middle of a change."""
        homes = self._ledger.homes
        unborn = self.unborn()
        busy = {*homes.pinned, *homes.merged, *homes.merged.values(), *unborn}
        founders = {homes.founders[unit] for unit in unborn}
        busy |= {unit for unit, crew in self._crews().items() if founders & crew.keys()}
        for unit, count in self._counts.items():
            if count.parting:
                busy |= {unit, *(home_of(self._ledger, one, unit) for one in count.leaving)}
        return busy

    def unborn(self) -> list[GroupId]:
        """Squads that are to be, and of which nothing has been heard yet."""
        return [unit for unit in self._ledger.homes.founders if unit not in self._ledger.roster]

    def _end_the_empty(self, now: Instant) -> None:
        """Squads that have been left by everybody, and such as nobody has begun."""
        self._expected = {
            unit: now.steady
            if self._may_still_begin(unit, now)
            else self._expected.get(unit, now.steady)
            for unit in self.unborn()
        }
        for unit, since in self._expected.items():
            if now.steady - since > BEGINS_S:
                self._dissolve(unit, 'nobody has begun it', now)
        for unit, into in self._ledger.homes.merged.items():
            if unit in self._ledger.roster and not self._ledger.is_present(unit):
                self._dissolve(unit, f'its robots belong to {into}', now)

    def _may_still_begin(self, unit: GroupId, now: Instant) -> bool:
        """Its first robot is heard in the squad that it is to leave, and ends what it is at."""
        founder, crews = self._ledger.homes.founders[unit], self._crews()
        for squad in self._attendance.present(now):
            if founder in crews.get(squad, ()) and squad in self._counts:
                count = self._counts[squad]
                return founder not in count.leaving or count.parting > 0
        return False

    def _dissolve(self, unit: GroupId, reason: str, now: Instant) -> None:
        self._replica.propose(f'dissolve {unit}', DissolveUnit(unit, reason, now.node))

    def _merge(self, unit: GroupId, busy: set[GroupId], now: Instant) -> set[GroupId]:
        """Have a squad join another; returns both, or nothing if there is none with room."""
        mine, most = self._counts[unit].robots, self._limits.most_robots
        others = [
            other
            for other in self._attendance.present(now)
            if other not in (unit, *busy)
            and other in self._counts
            and self._counts[other].robots + mine <= most
        ]
        summaries = self._attendance.summaries
        into = choose_squad(others, summaries, summaries[unit].at)
        if not into or self._crews().get(unit, {}).keys() & self._ledger.homes.pinned.keys():
            return set()
        reason = f'{mine} robots are too few: fewer than {self._limits.fewest_robots}'
        self._replica.propose(f'merge {unit}', MergeUnit(unit, into, reason, now.node))
        return {unit, into}

    def _split(self, unit: GroupId, now: Instant) -> None:
        """Have half of a squad begin a new one, once no work is left that takes the whole."""
        homes, count = self._ledger.homes, self._counts[unit]
        if self._replica.is_under_way(_SPLIT):
            return  # another one, which may count on this squad
        robots = tuple(robot for robot in count.surplus if robot not in homes.pinned)
        if len(robots) < self._limits.fewest_robots:
            return
        home, crews = name_part(unit, homes.founders), crews_to_be(self._ledger, self._crews())
        crew = crews.get(unit, {})
        after = {
            **crews,
            unit: {one: has for one, has in crew.items() if one not in robots},
            home: {one: has for one, has in crew.items() if one in robots},
        }
        if task_that_needs(crews, after, self._ledger, self._skills):
            return
        reason = f'{count.robots} robots are too many: more than {self._limits.most_robots}'
        self._replica.propose(_SPLIT, SplitUnit(unit, home, robots, reason, now.node))
        self._sizes[unit] = (_Size.TOO_LARGE, now.steady)
