# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives each robot a place during an evacuation, and tells operators who has not arrived.

Robots report the places that they may walk to, and the one that they have. A later controller
therefore goes on where the last one stopped.

1. Each robot stops its task, which uses no retry and starts again afterwards. It sets a load down,
  but first carries it clear of doors, lifts and narrow passages.
2. It leaves a zone or a lift, and walks to the place that the team's leader gives it. That place
  is free, and the robot can reach it without a lift, a closed lane or a keep-out area. A robot
  that can reach no such place gets a parking place.
3. It gets another place as soon as a paused, fallen or silent robot bars the way, or after 20 s
  without progress. If all are barred, it waits as near as it can.
4. It reports `robot_evacuated` on arrival. It steps aside for a robot that must pass, and then
  returns. Where places are short, the remaining robots gather around the nearest one, so mark one
  place for each robot.

The alert `evacuation_incomplete` names every robot that does not get there, with its position and
the cause. It follows after 5 s for a robot that cannot set out, after 10 s for a silent one, and
after 20 s for one that is held up on its way. `muster check` warns of a site or a level without
places.
"""

from __future__ import annotations

import math
from collections.abc import Collection, Mapping

import numpy as np
import scipy

from muster.core.floor import geometry
from muster.core.floor.config import TRACK_M
from muster.core.floor.geometry import Floats
from muster.core.floor.graph import ANY_ZONE, FloorGraph
from muster.core.floor.messages import Evacuee, Refuge
from muster.core.floor.walker import Walker
from muster.core.floor.work import Work
from muster.core.remedies import Remedy
from muster.core.site.rules import Lane
from muster.core.types import RobotId

PERIOD_S = 1.0
BARRED_M = 1e4
"""[m] that a route gains for each move past a robot which will not make room."""
KEEPS_SHARE, KEEPS_M = 0.8, 1.0
"""The way to a robot's present place counts by this share, less so many metres. Otherwise robots
would swap places as they walk."""
UNREPORTED_S = 10.0
"""[s] after which a robot that says nothing about the evacuation is named in the alert."""


class Refuges:
    """Kept by the traffic controller."""

    def __init__(self, graph: FloorGraph, work: Work) -> None:
        self.answers: dict[RobotId, Refuge] = {}
        self._graph, self._work = graph, work
        self._due = -math.inf
        self._asking: list[RobotId] = []
        self._basis: tuple[object, ...] = ()
        self._arcs: Floats = np.zeros(0)
        self._to: dict[complex, Floats] = {}
        self._is_measuring = False
        """The distances take several rounds, so it keeps their basis until it has them all."""

    def update(self, walkers: Collection[Walker], closed: Collection[Lane], now: float) -> None:
        """Give out the places of the first group, and those of the next to robots that can reach
        none of the first. After a SliceSpentError, the earlier answers stand."""
        left = {
            x: x.evacuee for x in walkers if x.evacuee and x.evacuee.places and not x.is_silent
        }
        asking = [one.name for one in left]
        if asking == self._asking and (not asking or now < self._due):
            return
        if not self._is_measuring:
            self._heed([one for one in walkers if one not in left and _stays(one)], closed)
        self._is_measuring = True
        options = {one: self._options(one, evacuee) for one, evacuee in left.items()}
        self._asking, self._due, self.answers = asking, now + PERIOD_S, {}
        self._is_measuring = False
        present = {one: self._graph.line(x.place)[0] for one, x in left.items() if x.place}
        given: dict[Walker, complex] = {}
        for one, at in present.items():
            is_settled = left[one].has_arrived and options[one].get(at, math.inf) < BARRED_M
            if is_settled and left[one].is_own and at not in given.values():
                given[one] = at
        for one, at in present.items():
            if at in options[one] and not BARRED_M <= options[one][at] < math.inf:
                options[one][at] = max(0.0, KEEPS_SHARE * options[one][at] - KEEPS_M)
        given |= _matched({x: options[x] for x in left if x not in given}, set(given.values()))
        chosen = {x: given.get(x, min(options[x], key=options[x].__getitem__)) for x in left}
        for one, at in chosen.items():
            place = self._graph.strip(one.request.held.level, [at], 0.0)
            is_shared = any(x is not one and chosen[x] == at for x in chosen)
            self.answers[one.name] = Refuge(place, one in given, is_shared)

    def _heed(self, staying: Collection[Walker], closed: Collection[Lane]) -> None:
        """Measure routes around closed lanes, and around the robots that will not move."""
        graph = self._graph
        shapes = ((line, room_m) for one in staying for line, room_m in one.shapes)
        reach_m = graph.config.apart_m + TRACK_M
        legs = [(*leg, reach_m + m) for line, m in shapes for leg in geometry.segments(line)]
        if (legs, closed) == self._basis:
            return
        self._basis, self._to = (legs, closed), {}
        self._arcs = graph.metres(closed, ANY_ZONE, 0.6)
        near = {key for leg in legs for key in graph.conflicts(*leg)}
        self._arcs.reshape(-1, 2)[[key for key in near if key < graph.moves]] += BARRED_M

    def _options(self, walker: Walker, evacuee: Evacuee) -> dict[complex, float]:
        """[m] to each place of the first group with one that is not barred."""
        graph = self._graph
        spot = graph.nearest_spot(walker.line[0])
        found = []
        for group in evacuee.places:
            found.append({at: self._metres(spot, at) for at in graph.line(group)})
            if min(found[-1].values()) < BARRED_M:
                return found[-1]
        return found[0]

    def _metres(self, spot: int, place: complex) -> float:
        graph = self._graph
        if place not in self._to:
            self._to[place] = graph.distances(self._arcs, [graph.nearest_spot(place)])
            self._work.add(graph.distances_us)
            self._work.stop_if_spent()
        to_place = self._to[place]
        if to_place[spot] < BARRED_M:
            return float(to_place[spot])
        # A robot that stands close to another may still step away from it.
        onward = (to_place[arc.to] for arc in graph.arcs(spot))
        return float(min(to_place[spot], *onward, math.inf))


def _stays(walker: Walker) -> bool:
    return walker.is_silent or not (walker.can_make_room or walker.goals or walker.path)


def _matched(
    options: Mapping[Walker, Mapping[complex, float]], taken: Collection[complex]
) -> dict[Walker, complex]:
    """As many robots as possible get a free place. Distances are squared, so that robots in a
    corridor keep their order, and the last one arrives early."""
    robots = list(options)
    places = list({at: None for one in options.values() for at in one if at not in taken})
    if not places:
        return {}
    metres = np.array(
        [[min(options[x].get(at, BARRED_M), BARRED_M) for at in places] for x in robots]
    )
    pairs = zip(*scipy.optimize.linear_sum_assignment(metres**2), strict=True)
    return {robots[row]: places[column] for row, column in pairs if metres[row, column] < BARRED_M}


class RollCall:
    """Finds the robots that an evacuation leaves behind."""

    def __init__(self) -> None:
        self._began_at = math.inf

    def missing(
        self,
        walkers: Mapping[RobotId, Walker],
        is_evacuating: bool,
        paused: Collection[RobotId],
        now: float,
    ) -> dict[RobotId, tuple[str, tuple[Remedy, ...]]]:
        """Why each of those is held up, with the remedies."""
        self._began_at = min(self._began_at, now) if is_evacuating else math.inf
        found = {}
        for name, one in sorted(walkers.items()) if is_evacuating else ():
            why, remedies = one.evacuee.hindrance if one.evacuee is not None else '', []
            if one.is_silent and not (one.evacuee and one.evacuee.has_arrived):
                if not why and now - one.heard_at < UNREPORTED_S:
                    continue
                at = one.request.held.line[0]
                where = '' if one.may_be_anywhere else f' at ({at.real:.0f}, {at.imag:.0f})'
                why = f'is silent{where}: restart it, or carry it away and clear its floor'
                remedies.append(
                    Remedy(f'I have carried {name} away', 'clear_floor', {'robot': name})
                )
            elif name in paused and (why or one.is_vehicle):
                why = why or 'is paused'
                remedies.append(Remedy(f'Resume {name}', 'resume_robot', {'robot': name}))
            elif one.is_vehicle and one.waits_for and now - self._began_at > UNREPORTED_S:
                blocker = walkers.get(one.waits_for)
                why = (
                    f'waits for floor from {one.waits_for}' if blocker and _stays(blocker) else ''
                )
            if why:
                found[name] = why, tuple(remedies)
        return found
