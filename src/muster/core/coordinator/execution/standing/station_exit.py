# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the way out of the reach of a machine whose command waits for that."""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator

import numpy as np

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.events import BodySensed
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.floor.config import TRACK_M, FloorConfig
from muster.core.ledger.ledger import Ledger
from muster.core.stations import reach_of
from muster.core.traffic.spots import APART_M, GRID_M, OFF_LANE_M, ON_LANE_COST, ON_LANE_M
from muster.core.types import Outcome, Pose2D, separation

SPARE_M = 0.1
"""[m] by which a goal is further out than needed, because a body stops only near it."""
EDGE_M = 0.01
"""[m] likewise for a robot that comes up to the edge, since that stops short of its goal."""
RUN_OUT_M = 0.5
"""[m] by which a robot walks further out, so that it leaves the reach at full speed."""
M_PER_RAD = 0.5
"""[m] by which a spot may be farther if the robot need turn one radian less for it."""
AGAIN_S = 1.0
"""[s] between two walks, so that one which fails at once is not repeated without a pause."""
MOST_FAILED = 4
"""Of the newest goals that the robot has not reached, and avoids."""
Reach = tuple[Pose2D, float]
"""A station's place, and the distance [m] from it at which this robot's floor is clear."""


class StationExit:
    """Serves one robot, for the life of its process."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, incarnation: int) -> None:
        self._config, self._ledger = config, ledger
        self._name = way_out_of(f'station.{config.me}.{incarnation}')
        self._walks, self._next_at = 0, 0.0
        self._failed: tuple[Pose2D, ...] = ()
        self._chosen: tuple[object, Pose2D | None] = None, None

    def goal(self, body: BodySensed) -> Pose2D | None:
        """Return a spot that is clear of all stations, if the robot is in a command's way."""
        config, occupied = self._config, self._ledger.duty.occupied
        if not occupied or WALK not in config.skills:
            return None
        here = config.roadmap.on_level(body.report.pose)
        if body.floor is not None:  # The traffic controller goes by the floor that it holds.
            at = body.floor.held.line[0]
            here = Pose2D(at.real, at.imag, here.yaw, here.level)
        awaited = self._reaches(occupied, body)
        station = next((at for at, metres in awaited if separation(at, here) < metres), None)
        if station is None:
            return None
        queued = [x.waits_at for x in self._ledger.duty.holds.values() if x.waits_at]
        basis = station, awaited, self._failed, queued, config.roadmap.version, config.spots
        if basis != self._chosen[0]:
            beyond = [(at, metres + RUN_OUT_M) for at, metres in awaited]
            spots = [x for x in self._spots(station, here) if _is_outside(x, awaited)]
            spots.sort(key=lambda at: not _is_outside(at, beyond))
            # Any other station may be the next to need its floor.
            others = self._reaches(config.stations, body)
            tried = [(at, APART_M) for at in (*self._failed, *queued)]
            tiers: tuple[list[Reach], ...] = ([*others, *tried], tried, [])
            found = (x for avoided in tiers for x in spots if _is_outside(x, avoided))
            self._chosen = basis, next((x for x in found if self._can_wait_at(x, here)), None)
        return self._chosen[1]

    def _reaches(self, names: Iterable[str], body: BodySensed) -> list[Reach]:
        config, request = self._config, body.floor
        usual = config.floor.config if config.floor is not None else FloorConfig()
        radius_m = (request and request.radius_cm / 100) or usual.radius_m
        margin_m = request.doubt.margin_cm / 100 if request and request.doubt else 0.0
        body_m = radius_m + usual.pose_error_m + margin_m + TRACK_M + 0.01
        machines = (reach_of(x, config.stations) for x in names if x in config.stations)
        places = config.roadmap.places
        return [(places[k], m + body_m) for x in machines for k, m in x.items() if k in places]

    def _spots(self, station: Pose2D, here: Pose2D) -> Iterator[Pose2D]:
        """Yield the spots around a station, those near it and off the lanes first, and then all
        places. The machine stands before the station, although a map may not show it."""
        config, centre = self._config, complex(station.x, station.y)
        if config.spots is not None:
            rows, off_lane_m = config.spots.around(station)
            points = rows @ (1, 1j)
            costs = np.abs(points - complex(here.x, here.y))
            turns = np.angle((points - complex(here.x, here.y)) * np.exp(-1j * here.yaw))
            costs += M_PER_RAD * np.abs(turns) + ON_LANE_COST * (OFF_LANE_M - off_lane_m)
            ahead_m = ((points - centre) * np.exp(-1j * station.yaw)).real
            for index in np.argsort(costs.round(6), kind='stable'):
                at = complex(points[index])
                if ahead_m[index] <= SPARE_M:
                    yield Pose2D(at.real, at.imag, float(np.angle(at - centre)), here.level)
        places = config.roadmap.places.values()
        yield from sorted(places, key=lambda at: separation(here, at))

    def _can_wait_at(self, spot: Pose2D, here: Pose2D) -> bool:
        config = self._config
        is_reachable = np.isfinite(config.roadmap.distance(here, spot))
        return bool(is_reachable) and config.can_wait_at(spot)

    def set_out(self, body: BodySensed, now: float) -> Running | None:
        """Return the walk, if one is due."""
        if (self._walks and now < self._next_at) or (goal := self.goal(body)) is None:
            return None
        self._next_at = now + AGAIN_S
        return self.walk_to(goal)

    def walk_to(self, goal: Pose2D) -> Running:
        self._walks += 1
        return walk(self._name, self._walks, goal, self._config.me, Errand.WAY_OUT)

    def spot_at_edge(self, goal: Pose2D, body: BodySensed) -> Pose2D:
        """Return where a robot that has walked out to a goal waits, facing the machine: at the
        edge of the reach if there is room, and otherwise at that goal."""
        reaches = self._reaches(self._ledger.duty.occupied, body)
        station, metres = min(reaches, key=lambda one: separation(one[0], goal) - one[1])
        share, spots = (metres + EDGE_M + 0.01) / separation(station, goal), self._config.spots
        x, y = station.x + share * (goal.x - station.x), station.y + share * (goal.y - station.y)
        edge = Pose2D(x, y, math.atan2(station.y - y, station.x - x), goal.level)
        turned = Pose2D(goal.x, goal.y, edge.yaw, goal.level)
        is_clear = _is_outside(edge, self._reaches(self._config.stations, body), EDGE_M)
        if not (spots and is_clear and share < 1.0 and self._can_wait_at(edge, goal)):
            return turned
        rows, off_lane_m = spots.around(station)
        near = off_lane_m[np.abs(rows @ (1, 1j) - complex(x, y)) < GRID_M]
        return edge if len(near) and near.min() >= ON_LANE_M else turned

    def ended(self, walked: Running, outcome: Outcome) -> None:
        """Take the end of any walk. After one of its own has failed, the next has another goal."""
        if walked.task_id == self._name and outcome is not Outcome.SUCCEEDED:
            self._failed = (*self._failed, walked.spec.stops[0].pose)[-MOST_FAILED:]


def _is_outside(spot: Pose2D, reaches: Iterable[Reach], spare_m: float = SPARE_M) -> bool:
    return all(separation(spot, at) >= metres + spare_m for at, metres in reaches)
