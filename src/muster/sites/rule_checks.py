# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the places that areas and restrictions cut off, and rules that cannot work as meant."""

from __future__ import annotations

import itertools
import math
import time
from collections.abc import Iterator

from muster.core.floor.config import FloorConfig
from muster.core.floor.lane_floor import LEAST_LENGTH_M
from muster.core.site.local_rules import Rule
from muster.core.site.roadmap import Roadmap
from muster.runtime.cron import next_cron
from muster.runtime.files.world_file import WAYPOINT, World
from muster.sites.connectivity import largest_component, left_by_rules, travel_graph
from muster.sites.site import listed

OCCURRENCES = 1500
"""Of a schedule, which is more than a day's."""


def rule_problems(world: World, body: FloorConfig) -> Iterator[tuple[str, str]]:
    """The name and the message of each warning about a world's rules."""
    if not (world.areas or world.restrictions):
        return
    roadmap, now = world.roadmap(), time.time()
    book = roadmap.rules.local
    over = [x for x in book.areas if x.period.at(now, next_cron) == (False, math.inf)]
    for rule in over:
        yield 'rule_over', f'areas.{rule.name}: it will never be in force again; remove it'
    for rule in book.areas:
        if rule.clearing_s and rule not in over and _is_never_open(rule, now):
            message = (
                f'areas.{rule.name}: robots need {rule.clearing_s:.0f} s to clear it, and it is '
                'never open for that long, so none enters; shorten duration_s, or the area'
            )
            yield 'never_open', message
    for rule in book.restrictions:
        yield from _short_lanes(roadmap, rule)
    rules = [x for x in (*book.areas, *book.restrictions) if not x.speed and x not in over]
    yield from _cut_off(world, roadmap, rules, body)


def _is_never_open(rule: Rule, now: float) -> bool:
    """Judged by the next occurrences of its schedule."""
    period = rule.period
    begins = [next_cron(period.cron, period.time_zone, now)]
    while len(begins) < OCCURRENCES and begins[-1] < math.inf:
        begins.append(next_cron(period.cron, period.time_zone, begins[-1]))
    longest_s = max((b - a for a, b in itertools.pairwise(begins)), default=math.inf)
    return longest_s <= period.duration_s + rule.clearing_s


def _short_lanes(roadmap: Roadmap, rule: Rule) -> Iterator[tuple[str, str]]:
    for names in sorted(rule.lanes):
        a, b = (roadmap.places[name] for name in names)
        region, line = rule.regions.get(a.level), [complex(a.x, a.y), complex(b.x, b.y)]
        if region is None or region.least_distance(line) > 0.05:
            message = (
                f'restrictions.{rule.name}: all of the lane between {names[0]} and {names[1]} is '
                'next to other lanes, so routes avoid it, but nothing stops a robot that is '
                f'driven there; make it at least {LEAST_LENGTH_M:g} m long'
            )
            yield 'restriction_short', message


def _cut_off(
    world: World, roadmap: Roadmap, rules: list[Rule], body: FloorConfig
) -> Iterator[tuple[str, str]]:
    """Each rule on its own, and then what only several cut off together."""
    main, named = largest_component(travel_graph(world)), set[str]()

    def described(lost: set[str]) -> str:
        names = sorted(lost, key=lambda name: (world.places[name].kind == WAYPOINT, name))
        has_no_dock = bool(world.docks()) and lost.issuperset(world.docks())
        return listed(names) + ' (robots that reach no dock take no work)' * has_no_dock

    for rule in rules:
        if lost := main - left_by_rules(roadmap, [rule.name], main, body):
            named |= lost
            if rule.is_restriction:
                element, when = 'restrictions', 'for the robots that it does not admit'
            else:
                is_permanent = rule.name in roadmap.rules.local.permanent
                element, when = 'areas', 'for good' if is_permanent else 'while it is in force'
            message = f'{element}.{rule.name}: {when}, it cuts off {described(lost)}'
            yield 'cut_off', f'{message}; unless that is meant, change it or add a lane around it'
    together = left_by_rules(roadmap, [rule.name for rule in rules], main, body)
    if lost := main - together - named:
        message = (
            f'areas and restrictions: where all apply at once, they cut off {described(lost)}'
        )
        yield 'cut_off', f'{message}; unless that is meant, change one or add a lane'
