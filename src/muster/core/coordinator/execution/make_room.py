# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An idle robot leaves where it is in the way: an aisle, a dock or a goal that another robot
needs, or a lane on which a teammate cannot get past it.

It walks to a parking place if one is near, and otherwise to a spot off the lanes. It reserves the
floor there first, so that no two robots of any squads go to the same.
"""

from __future__ import annotations

import itertools
import math

from muster.core.coordinator.base.claims import Claims
from muster.core.coordinator.base.config import ROOM_M, WALK, CoordinatorConfig
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.ledger.commands import FreeResources, ReserveResources
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import SPOT
from muster.core.traffic.guide import ANCHOR_M
from muster.core.types import OBSTACLE, Pose2D, separation

NEAR_M = 1.5
"""[m] from a reported obstacle within which an idle robot takes itself for it."""
PARKING_M = 30.0
"""[m] that a robot walks to a parking place at most."""
CELL_M, HALF_BODY_M = 0.9, 0.4
LOOK_S, ANSWER_S, AGAIN_S = 0.5, 1.0, 5.0
"""[s] between looks, for the ledger's answer, and between two walks."""


class MakeRoom:
    """One robot's, for the life of its process."""

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, claims: Claims, incarnation: int
    ) -> None:
        self._config = config
        self._ledger = ledger
        self._claims = claims
        self._name = way_out_of(f'{config.me}.{incarnation}')
        self._walks = 0
        self._due = -math.inf
        self._candidates: list[Pose2D] = []
        """The first is being reserved."""
        self._asked_at = math.inf
        self._spot: Pose2D | None = None
        self._tried: list[Pose2D] = []

    def tick(self, running: Running | None) -> None:
        """Return the spot when the robot has other things to do, or is to leave its squad."""
        if running is not None and running.errand is not Errand.MAKE_ROOM:
            self._candidates, self._spot, self._tried = [], None, []
        if running is None and self._config.me in self._ledger.leaving:
            self._spot = None
        mine = self._ledger.reservation_of(self._config.me, SPOT)
        wanted = self._candidates[0] if self._candidates else self._spot
        if mine is not None and (wanted is None or mine.names != _cells(wanted)):
            self._claims.make(FreeResources(self._config.me, mine.number))
        if not self._candidates:
            self._claims.withdraw(ReserveResources, SPOT)

    def set_out(self, here: Pose2D, is_posted: bool, now: float) -> Running | None:
        """The walk that makes room; None if it is in nobody's way, or has nowhere to go yet.

        Parameters
        ----------
        is_posted : it has a reason to be where it is, and leaves only for who is stuck or needs
            the dock.
        """
        if not self._candidates and now >= self._due and WALK in self._config.skills:
            self._due = now + LOOK_S
            if self._is_in_the_way(here, is_posted):
                self._due, self._asked_at = now + AGAIN_S, now
                self._candidates = self._places_to_go(here)
        if not self._candidates:
            return None
        me, spot = self._config.me, self._candidates[0]
        mine = self._ledger.reservation_of(me, SPOT)
        if mine is None:
            self._claims.make(ReserveResources(me, SPOT, _cells(spot)))
        elif mine.names == _cells(spot) and mine.is_granted:
            self._candidates, self._spot = [], spot
            self._tried = [*self._tried[-2:], spot]
            self._walks += 1
            return walk(self._name, self._walks, spot, me, Errand.MAKE_ROOM)
        elif mine.names == _cells(spot) and now - self._asked_at > ANSWER_S:
            self._candidates, self._asked_at = self._candidates[1:], now
        return None

    def _is_in_the_way(self, here: Pose2D, is_posted: bool) -> bool:
        if any(separation(at, here) < NEAR_M for at in self._obstacles()):
            return True
        if any(separation(at, here) < ROOM_M for at in self._wanted_docks()):
            return True
        if self._config.aisles.at(here) is not None:
            return not is_posted
        return not is_posted and any(separation(at, here) < ROOM_M for at in self._needed())

    def _obstacles(self) -> list[Pose2D]:
        reported = (one for one in self._ledger.blockers if one.robot != self._config.me)
        return [one.at for one in reported if one.cause == OBSTACLE]

    def _needed(self) -> list[Pose2D]:
        """Docks that others queue for, and the stops of what others in the squad do next."""
        config, ledger = self._config, self._ledger
        if config.spots is None:
            return []
        others = (robot for robot in ledger.roster if robot != config.me)
        tasks = (task for robot in others for task in ledger.held_by(robot)[:1])
        stops = (stop for task in tasks if config.me not in task.crew for stop in task.spec.stops)
        return [*self._wanted_docks(), *filter(None, map(config.roadmap.pose_of, stops))]

    def _wanted_docks(self) -> list[Pose2D]:
        """Those at which it is another robot's turn."""
        config, queues = self._config, self._ledger.queues().items()
        wanted = (dock for dock, queue in queues if queue and queue[0] != config.me)
        return list(filter(None, map(config.roadmap.places.get, wanted))) if config.spots else []

    def _places_to_go(self, here: Pose2D) -> list[Pose2D]:
        config, roadmap = self._config, self._config.roadmap
        by_distance = sorted(
            (roadmap.distance(here, roadmap.places[name]), name) for name in config.parking
        )
        found = [roadmap.places[name] for metres, name in by_distance[:4] if metres < PARKING_M]
        if config.spots is not None:
            found += config.spots.near(self._open_floor_near(here))
        avoided = (here, *self._obstacles(), *self._needed(), *self._tried)
        free = [at for at in found if all(separation(at, other) > ROOM_M for other in avoided)]
        if not free:
            self._tried = []
        return free

    def _open_floor_near(self, here: Pose2D) -> Pose2D:
        """The pose itself, or the end of its aisle that is away from who is stuck."""
        aisles = self._config.aisles
        blocked = {aisles.at(one.at) for one in self._ledger.blockers} - {aisles.at(here)}
        out = aisles.exit(here, None, lambda move: move.piece not in blocked)
        if not out:
            return Pose2D(round(here.x, 1), round(here.y, 1), 0.0, here.level)
        return aisles.point(out[-1], aisles.pieces[out[-1].piece].length + ANCHOR_M)


def _cells(spot: Pose2D) -> tuple[str, ...]:
    """The squares of the floor that a body there stands on."""
    xs, ys = (
        {math.floor((middle + side) / CELL_M) for side in (-HALF_BODY_M, HALF_BODY_M)}
        for middle in (spot.x, spot.y)
    )
    return tuple(sorted(f'{spot.level} {x} {y}' for x, y in itertools.product(xs, ys)))
