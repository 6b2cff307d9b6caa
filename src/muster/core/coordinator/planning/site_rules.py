# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells which of the site's rules leave no robot a way to do a task, for good or at present."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator

from muster.core.allocation.capabilities import shortfall, slots, unfilled
from muster.core.allocation.mission_profile import skill_of
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.roster import Roster
from muster.core.floor.config import FloorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.site.local_rules import InForce, Rule, in_words
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import RouteConditions
from muster.core.types import Pose2D, RobotProfile, TaskSpec

LEAST_PACE = 0.1
"""Share of the planning speed. A robot that is slower still counts as standing."""


def body_of(config: CoordinatorConfig) -> FloorConfig:
    """The bounds on the team's bodies; the defaults for bodies that take up no room."""
    return config.floor.config if config.floor is not None else FloorConfig()


def own_body_of(config: CoordinatorConfig) -> FloorConfig:
    """The same for this robot's body."""
    return config.body or FloorConfig()


class AreasInForce:
    """Follows which areas of a configuration's site apply, also across changes of the site."""

    def __init__(self, config: CoordinatorConfig) -> None:
        self._config = config
        self._known: tuple[object, frozenset[str]] = None, frozenset()
        self._span = (math.inf, -math.inf)
        """[s] the dates between which exactly those are in force."""
        self._pace = 1.0

    @property
    def names(self) -> frozenset[str]:
        """As of the newest `follow`; on a site that is newer than that, all of them."""
        book = self._config.roadmap.rules.local
        return self._known[1] if book is self._known[0] else frozenset(x.name for x in book.areas)

    def follow(self, now: float, speed: float | None = None) -> None:
        """Take the team time [s], and the speed [m/s] of the body if it has one of its own."""
        config, book = self._config, self._config.roadmap.rules.local
        date = config.date_at(now)
        pace = 1.0 if speed is None else speed / config.roadmap.rules.speed
        pace = min(max(pace, LEAST_PACE), 1.0)
        is_known = book is self._known[0] and pace == self._pace
        if not (is_known and self._span[0] <= date < self._span[1]):
            names, until = book.areas_at(date, config.next_cron, pace)
            self._known, self._span, self._pace = (book, names), (date, until), pace


def objections_of_rules(
    spec: TaskSpec,
    config: CoordinatorConfig,
    ledger: Ledger,
    robots_at: Collection[Pose2D],
    heeds_areas: bool = True,
) -> Iterator[str]:
    """Why too few robots could ever do a task. Areas that end or recur only make it wait, and so
    do those that an operator has added to a working team.

    Parameters
    ----------
    robots_at : where the capable robots stand, if that is known. Each is taken to stand at the
        best of these, because a refusal is final.
    heeds_areas : if not, only restrictions count.
    """
    book, floor = config.roadmap.rules.local, config.floor
    members = ledger.members or config.founders
    if not (book or (floor is not None and book.is_too_narrow(members, floor.config.radius_m))):
        return
    body, skill = body_of(config), skill_of(spec, config.skills)
    stops = [at for at in map(config.roadmap.pose_of, spec.stops) if at is not None]
    if not stops or skill is None:
        return
    lasting = book.permanent & config.own_areas if heeds_areas else frozenset()
    known: dict[frozenset[str], list[Rule]] = {}

    def against(has: RobotProfile) -> list[Rule]:
        names = lasting | book.barring(has.capabilities, has.quantities, body.radius_m)
        if not names:
            return []
        if names not in known:
            roadmap = config.roadmap.under(RouteConditions(rules=InForce(names, body.apart_m / 2)))
            starts = [at for at in robots_at if roadmap.is_connected(at, stops[0])] or stops[:1]
            known[names] = min((roadmap.rules_against((at, *stops)) for at in starts), key=len)
        return known[names]

    workers = Roster(config, ledger).workers()
    robots = [has for name, has in workers.items() if spec.robot in ('', name)]
    capable = [
        [not shortfall(spec, skill, role, has.capabilities, has.quantities) for has in robots]
        for role in slots(spec)
    ]
    able = [
        [fits and not against(has) for fits, has in zip(row, robots, strict=True)]
        for row in capable
    ]
    if unfilled(able) and any(known.values()):
        rules = in_words(rule for found in known.values() for rule in found)
        who = spec.robot or ('no robot' if spec.robots_needed <= 1 else 'too few robots')
        verb = 'may not' if spec.robot else 'that can do it may'
        yield (
            f'stops: {who} {verb} go there, because of {rules}; choose another place, or change '
            'the world file'
        )


def areas_in_the_way(spec: TaskSpec, config: CoordinatorConfig, now: float) -> str:
    """The areas that bar a task's stops at a team time, for a robot that has held no auction of it
    and so does not know where the others stand; empty if there are none."""
    book = config.roadmap.rules.local
    stops = [at for at in map(config.roadmap.pose_of, spec.stops) if at is not None]
    if not (book.areas and stops):
        return ''
    roadmap = _under_areas(config, now)
    ways = ((at, *stops) for at in config.starts.values() or stops[:1])
    fewest: list[Rule] = min(map(roadmap.rules_against, ways), key=len)
    return in_words(fewest)


def rules_around_load(
    task: Task, config: CoordinatorConfig, now: float, only_areas: bool = False
) -> str:
    """The areas or the closure that keep robots from the load which an earlier attempt has left;
    empty if there are none. Bids know only a task's stops, so such a task must not be offered."""
    cargo, roadmap = task.cargo, config.roadmap
    if cargo is None or cargo.at is None:
        return ''
    way = roadmap.pose_of(cargo.source) or cargo.at, cargo.at
    if roadmap.rules.local.areas and (areas := _under_areas(config, now).rules_against(way)):
        return in_words(areas)
    is_cut_off = roadmap.closed and not only_areas and math.isinf(roadmap.distance(*way))
    return 'a closed lane' if is_cut_off and roadmap.is_connected(*way) else ''


def barring_areas(task: Task, config: CoordinatorConfig, now: float) -> str:
    """The areas that bar a task's stops or its load; empty if there are none."""
    areas = areas_in_the_way(task.spec, config, now)
    return areas or rules_around_load(task, config, now, only_areas=True)


def _under_areas(config: CoordinatorConfig, now: float) -> Roadmap:
    names, _ = config.roadmap.rules.local.areas_at(config.date_at(now), config.next_cron)
    return config.roadmap.with_rules(InForce(names, body_of(config).apart_m / 2))
