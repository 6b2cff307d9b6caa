# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keep-out areas, slow areas and restrictions: when they apply, to whom, and what they cost.

A restriction is a keep-out area for the robots that it does not admit, so routes, planned moves
and the executor all judge a walk by `Rule.extra_m` or by the regions themselves. The floor of a
closed lane is one too.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache

import msgspec
import numpy as np

from muster.core.site.closures import KEEP_M, closed_floor
from muster.core.site.regions import TOLERANCE_M, Floats, Points, Region
from muster.core.site.sizes import (
    FITS_ANY_SITE_M,
    TOO_WIDE,
    excess_m,
    radius_of,
    too_wide,
    whole_cm,
)
from muster.core.site.sizes import WIDTH as WIDTH
from muster.core.types import Pose2D, RobotId, RobotProfile

CENTRE_M = 0.15
"""[m] that a robot's centre keeps from the floor of a restriction. Its body may reach over it."""
SLACK_M = 0.22
"""[m] that routes keep besides, because a body may leave the line of its route."""
ADJOINS_M = 1.1
"""[m] between two keep-out areas that leave no room for a route."""
ESCAPE_FACTOR = 3.0
"""What a metre on forbidden floor adds to a route, so that a robot leaves it by a short way."""
RADIO_MARGIN_M = 0.45
"""[m] from an area without radio within which a robot may have none either."""
USUAL_BODY_M = 0.3
"""[m] for which the floor of a closed lane is laid out, unless a body is larger."""
LANE_BYTES, MOST_LANES = 3, 1000
"""Of the number of a closed lane in a message, and how many of those fit into one. The executor
keeps the body off any further ones, but the traffic controller knows only their lanes."""

NextCron = Callable[[str, str, float], float]


@dataclass(frozen=True)
class Period:
    """When a rule is in force, in team time [s]. The default is always."""

    until: float = math.inf
    cron: str = ''
    duration_s: float = 0.0
    time_zone: str = 'UTC'

    def at(self, now: float, next_cron: NextCron, early_s: float = 0.0) -> tuple[bool, float]:
        """Whether it is in force, and a time before which that does not change. Each occurrence
        of `cron` counts from `early_s` before it."""
        if now >= self.until:
            return False, math.inf
        if not self.cron:
            return True, self.until
        begins = next_cron(self.cron, self.time_zone, now - self.duration_s)
        if begins >= self.until:
            return False, math.inf
        if begins - early_s > now:
            return False, begins - early_s
        return True, min(begins + self.duration_s, self.until)


@dataclass(frozen=True, eq=False)
class Rule:
    """An area or a restriction."""

    name: str
    regions: Mapping[str, Region]
    """By level."""
    speed: float = 0.0
    """[m/s] on its floor; 0 where that is forbidden."""
    period: Period = Period()
    lanes: frozenset[tuple[str, str]] = frozenset()
    """Those of a closure, or of a restriction: closed to the robots that it does not admit."""
    requires: tuple[str, ...] = ()
    max_width_m: float = math.inf
    description: str = ''
    """The words for a rule that the world file does not name."""
    silence_s: float = 0.0
    """For which a robot may stay in a slow area that has no radio; 0 where there is radio."""
    clearing_s: float = 0.0
    """For which a keep-out area is in force before each occurrence of its schedule, so that a
    robot at the planning speed has left by then."""

    @property
    def is_restriction(self) -> bool:
        """It applies to some robots only."""
        return bool(self.requires) or self.max_width_m < math.inf

    @property
    def words(self) -> str:
        """The rule as operators are told of it."""
        if self.description:
            return self.description
        if self.silence_s:
            return f'{self.name}, which has no radio'
        if not self.is_restriction:
            return f'the {"slow" if self.speed else "keep-out"} area {self.name}'
        demands = [*self.requires]
        if self.max_width_m < math.inf:
            demands.append(f'a width of at most {self.max_width_m:g} m')
        return f'the restriction {self.name} (robots with {" and ".join(demands)})'

    def admits(self, capabilities: Collection[str], width_m: float) -> bool:
        """Whether a robot meets the conditions of a restriction."""
        return width_m <= self.max_width_m and all(one in capabilities for one in self.requires)

    def keep_m(self, body_m: float) -> float:
        """[m] from its regions within which it applies to the centre of a body."""
        return CENTRE_M if self.is_restriction else body_m

    def margin_m(self, body_m: float) -> float:
        """The same for the line of a route."""
        return self.keep_m(body_m) + (0.0 if self.speed else SLACK_M)

    def meets(self, level: str, line: Sequence[complex], body_m: float) -> bool:
        """Whether it applies to any part of a walk."""
        if level not in self.regions:
            return False
        a, b = np.array(line[:-1]), np.array(line[1:])
        return bool(self.regions[level].walks(a, b, self.margin_m(body_m))[0].any())

    def extra_m(self, level: str, a: Points, b: Points, body_m: float, speed: float) -> Floats:
        """[m] that it adds to straight walks at some speed [m/s]; inf where it forbids them."""
        if level not in self.regions:
            return np.zeros(len(a))
        within_m, approaches = self.regions[level].walks(a, b, self.margin_m(body_m))
        if self.speed:
            return within_m * max(0.0, speed / self.speed - 1.0)
        return np.where(approaches, np.inf, ESCAPE_FACTOR * within_m)


class Closure(Rule):
    """The floor of a closed lane, for bodies of one size."""

    def keep_m(self, body_m: float) -> float:
        return KEEP_M


def in_words(rules: Iterable[Rule]) -> str:
    """Some rules as operators are told of them."""
    return ' and '.join(dict.fromkeys(rule.words for rule in rules))


class InForce(msgspec.Struct, frozen=True):
    """The rules that apply at present, to one robot or to all."""

    names: frozenset[str] = frozenset()
    body_m: float = 0.0
    """[m] from a robot's reported position within which its body lies."""


class Rulebook:
    """All areas and restrictions of a site.

    Parameters
    ----------
    narrow : gives the restriction for bodies of some radius [cm], which do not fit everywhere. It
        is not among `restrictions`, and a book with no other rule is false.
    places, lanes : of the site, which give each closed lane its floor.
    """

    def __init__(
        self,
        rules: Sequence[Rule] = (),
        narrow: Callable[[int], Rule | None] = lambda cm: None,
        places: Mapping[str, Pose2D] | None = None,
        lanes: Iterable[tuple[str, str]] = (),
    ) -> None:
        self._narrow = narrow
        self._places, self._lanes = places or {}, sorted(lanes)
        self._lane_numbers = {ends: number for number, ends in enumerate(self._lanes)}
        self._closure = lru_cache(1024)(self._close)
        self._rules = tuple(sorted(rules, key=lambda rule: rule.name))
        self.restrictions = tuple(rule for rule in self._rules if rule.is_restriction)
        self.areas = tuple(rule for rule in self._rules if not rule.is_restriction)
        self.permanent = frozenset(rule.name for rule in self.areas if rule.period == Period())
        """The areas that are always in force."""
        self.without_radio = tuple(rule for rule in self.areas if rule.silence_s)
        self._named = lru_cache(64)(self._find)
        self._adjoin, self._joined = lru_cache(1 << 16)(_adjoin), lru_cache(256)(_joined)

    def __bool__(self) -> bool:
        return bool(self._rules)

    def named(self, names: Collection[str]) -> list[Rule]:
        """The rules of some names. Unknown ones may be of another version of the site.

        Keep-out areas with no room between them become one rule, named `a+b`, so that a robot that
        is caught in one may leave through the other.
        """
        return self._named(frozenset(names)) if names else []

    def _find(self, names: frozenset[str]) -> list[Rule]:
        rules = [rule for rule in self._rules if rule.name in names]
        sizes = (name.removeprefix(TOO_WIDE) for name in names if name.startswith(TOO_WIDE))
        rules += filter(None, (self._narrow(int(cm)) for cm in sorted(sizes) if cm.isdecimal()))
        others = [rule for rule in rules if rule.speed or rule.is_restriction]
        groups: list[list[Rule]] = []
        for rule in (one for one in rules if not (one.speed or one.is_restriction)):
            near = [group for group in groups if any(self._adjoin(one, rule) for one in group)]
            groups = [group for group in groups if group not in near]
            groups.append([*itertools.chain(*near), rule])
        return [*(self._joined(tuple(group)) for group in groups), *others]

    def closures(
        self, closed: Iterable[tuple[str, str]], body_m: float, is_routed: bool = True
    ) -> list[Rule]:
        """Return the floor of some closed lanes for a body of some size [m]. For one that follows
        routes, it leaves room beside the lanes that branch off."""
        body_m = round(max(body_m, USUAL_BODY_M), 2)
        known = sorted(ends for ends in closed if ends in self._lane_numbers)
        return list(filter(None, (self._closure(ends, body_m, is_routed) for ends in known)))

    def _close(self, ends: tuple[str, str], body_m: float, is_routed: bool) -> Closure | None:
        def point(name: str) -> complex:
            return complex(self._places[name].x, self._places[name].y)

        ways = (way for one in self._lanes if one != ends for way in (one, one[::-1]))
        branches = [(point(end), point(far)) for end, far in ways if is_routed and end in ends]
        region = closed_floor(point(ends[0]), point(ends[1]), branches, body_m, SLACK_M)
        if region is None:
            return None
        words = f'the closed lane between {ends[0]} and {ends[1]}'
        regions = {self._places[ends[0]].level: region}
        name = words if is_routed else f'all of {words}'
        return Closure(name, regions, lanes=frozenset([ends]), description=words)

    def without_radio_at(self, level: str, at: complex, margin_m: float) -> Rule | None:
        """Return an area or lift without radio that is within a distance of a point."""
        for rule in self.without_radio:
            region = rule.regions.get(level)
            if region and region.may_be_near([at], margin_m) and region.distance(at) <= margin_m:
                return rule
        return None

    def areas_at(
        self, now: float, next_cron: NextCron, pace: float = 1.0
    ) -> tuple[frozenset[str], float]:
        """The areas in force at a team time, and a time before which they do not change. `pace` is
        the share of the planning speed at which the robot walks."""
        states = {x.name: x.period.at(now, next_cron, x.clearing_s / pace) for x in self.areas}
        names = frozenset(name for name, (is_on, _) in states.items() if is_on)
        return names, min((until for _, until in states.values()), default=math.inf)

    def refusing(
        self, capabilities: Collection[str], quantities: Mapping[str, float], radius_m: float
    ) -> frozenset[str]:
        """The restrictions that do not admit a robot. One that states no width is a circle."""
        width_m = quantities.get(WIDTH, 2 * radius_of(quantities, radius_m))
        return frozenset(x.name for x in self.restrictions if not x.admits(capabilities, width_m))

    def too_narrow(self, quantities: Mapping[str, float], radius_m: float) -> frozenset[str]:
        """The restriction that follows from a robot's size, unless it fits everywhere."""
        radius_m = radius_of(quantities, radius_m)
        rule = self._narrow(whole_cm(radius_m)) if excess_m(radius_m) else None
        return frozenset(() if rule is None else (rule.name,))

    def is_too_narrow(self, robots: Mapping[RobotId, RobotProfile], radius_m: float) -> bool:
        """Whether some robot may not fit everywhere. It is asked for every task, so it is quick
        for a team in which no robot states a quantity."""
        stated = [has.quantities for has in robots.values() if has.quantities]
        if not stated and radius_m <= FITS_ANY_SITE_M:
            return False
        return any(self.too_narrow(quantities, radius_m) for quantities in (*stated, {}))

    def barring(
        self, capabilities: Collection[str], quantities: Mapping[str, float], radius_m: float
    ) -> frozenset[str]:
        """All restrictions of a walking robot. `radius_m` is the team's default."""
        names = self.refusing(capabilities, quantities, radius_m)
        return names | self.too_narrow(quantities, radius_m)

    def packed(self, names: Collection[str], closed: Iterable[tuple[str, str]] = ()) -> bytes:
        """Names as one bit for each rule, and then the numbers of closed lanes, for messages;
        empty for none."""
        bits = sum(1 << n for n, rule in enumerate(self._rules) if rule.name in names)
        bits |= any(name.startswith(TOO_WIDE) for name in names) << len(self._rules)
        numbers = sorted(self._lane_numbers[x] for x in closed if x in self._lane_numbers)
        size = len(self._rules) // 8 + 1 if numbers else (bits.bit_length() + 7) // 8
        lanes = b''.join(number.to_bytes(LANE_BYTES, 'little') for number in numbers[:MOST_LANES])
        return bits.to_bytes(size, 'little') + lanes

    def unpacked(self, packed: bytes, radius_cm: int = 0, body_m: float = 0.0) -> list[Rule]:
        """The rules that `packed` stands for, for a body of some radius."""
        bits = int.from_bytes(packed, 'little')
        names = [*(rule.name for rule in self._rules), too_wide(radius_cm)]
        rules = self.named([name for n, name in enumerate(names) if bits >> n & 1])
        firsts = range(len(self._rules) // 8 + 1, len(packed), LANE_BYTES)
        numbers = {int.from_bytes(packed[n : n + LANE_BYTES], 'little') for n in firsts}
        closed = (self._lanes[number] for number in numbers if number < len(self._lanes))
        return [*rules, *self.closures(closed, body_m)]


def _adjoin(one: Rule, other: Rule) -> bool:
    return any(
        region.is_within(other.regions[level], ADJOINS_M)
        for level, region in one.regions.items()
        if level in other.regions
    )


def _joined(areas: tuple[Rule, ...]) -> Rule:
    """One keep-out area that covers several of the same level."""
    if len(areas) == 1:
        return areas[0]
    (level,) = areas[0].regions
    region = Region(polygon.tolist() for area in areas for polygon in area.regions[level].polygons)
    return Rule('+'.join(sorted(area.name for area in areas)), {level: region})


class Obeyed:
    """Judges points and walks by some rules, for a body of one size [m] and speed [m/s]."""

    def __init__(self, rules: Sequence[Rule], body_m: float, speed: float) -> None:
        self.rules = rules
        self.forbidding = [rule for rule in rules if not rule.speed]
        self._body_m, self._speed = body_m, speed
        self._against: dict[tuple[str, tuple[complex, ...]], list[Rule]] = {}

    def __bool__(self) -> bool:
        return bool(self.rules)

    def extra_m(self, level: str, line: Sequence[complex]) -> float:
        """[m] that the rules add to a walk along a polyline; inf if one forbids it."""
        return sum(metres for _, metres in self._extras(self.rules, level, line))

    def against(self, level: str, line: Sequence[complex]) -> list[Rule]:
        """The rules that forbid a walk along a polyline."""
        key = level, tuple(line)
        if key not in self._against:  # a blocked task is asked about the same lanes every second
            if len(self._against) >= 1024:
                self._against.clear()
            extras = self._extras(self.forbidding, level, line)
            self._against[key] = [rule for rule, metres in extras if math.isinf(metres)]
        return list(self._against[key])

    def near(self, level: str, line: Sequence[complex], more_m: float = 0.0) -> list[Rule]:
        """The rules whose forbidden floor, with its margin and some more, a polyline touches."""
        return [
            rule
            for rule in self.forbidding
            for reach_m in (rule.margin_m(self._body_m) + more_m - TOLERANCE_M,)
            if level in rule.regions
            and rule.regions[level].may_be_near(line, reach_m)
            and rule.regions[level].least_distance(line) < reach_m
        ]

    def _extras(
        self, rules: Sequence[Rule], level: str, line: Sequence[complex]
    ) -> Iterator[tuple[Rule, float]]:
        for rule in rules:
            region = rule.regions.get(level)
            if region is not None and region.may_be_near(line, rule.margin_m(self._body_m)):
                points = np.array(line, dtype=np.complex128)
                extra = rule.extra_m(level, points[:-1], points[1:], self._body_m, self._speed)
                yield rule, float(extra.sum())
