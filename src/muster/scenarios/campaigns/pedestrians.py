# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws the people of a run. They depend on the site and the seed alone, so that teams are
compared among the same people."""

from __future__ import annotations

import itertools
import random

from muster.core.types import ConfigurationError
from muster.runtime.files.world_file import DOCK, PARKING, WAYPOINT, Person, World
from muster.simulation.bodies.pedestrians import router_for_people
from muster.sites import connected_places
from muster.skills.routing import Router

PLACES, SPEED, RESTS_S = 4, 1.2, 15.0
"""Of each person: how many places they visit, at what speed [m/s], and for how long [s]."""


def draw_people(site: World, count: int, seed: int) -> list[Person]:
    """Return people who go between places of work on one level. Every third does not look."""
    if not count:
        return []
    kinds = {name: site.places[name].kind for name in sorted(connected_places(site))}
    names = [name for name, kind in kinds.items() if kind not in (DOCK, PARKING)]
    of_work = [name for name in names if kinds[name] != WAYPOINT]
    names, router, people = of_work if len(of_work) > 1 else names, router_for_people(site), []
    for number in range(count):
        order = random.Random(f'{seed}/person {number}').sample(names, len(names))
        rounds = (_round(site, router, first, order) for first in order)
        if (places := next((one for one in rounds if len(one) > 1), None)) is None:
            raise ConfigurationError(
                f'pedestrians: {site.name} has no two places on one level between which a person '
                'can walk; remove that field, or open a door'
            )
        people.append(Person(places=places, speed=SPEED, rests_s=RESTS_S, looks=number % 3 != 2))
    return people


def _round(site: World, router: Router, first: str, names: list[str]) -> tuple[str, ...]:
    """A place, and the first few from which a person can walk to it and back on its level."""
    start = site.pose_of(first)

    def is_near(name: str) -> bool:
        ways = router.route(start, site.pose_of(name)), router.route(site.pose_of(name), start)
        return name != first and all(x and all(at.level == start.level for at in x) for x in ways)

    return first, *itertools.islice(filter(is_near, names), PLACES - 1)
