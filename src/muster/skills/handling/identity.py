# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides from a robot's own senses which load it has caught, and where a load lies."""

from __future__ import annotations

import math
from collections.abc import Collection, Container, Mapping

from muster.core.loads import LIES_AT_M, LOADS
from muster.core.types import Pose2D, separation
from muster.execution.safeguards.load_tracker import loads_in_sight
from muster.execution.skills import FALLEN, BodyView
from muster.runtime.files.world_file import World
from muster.skills.routing import Router

STAND_OFF_M = 0.5
"""[m] before a load at which a robot stands to take it."""
DIRECTIONS = 12
"""Sides from which a load is approached."""
CROWD_M = 0.8
"""[m] from somebody else, less than which there is no room beside a load."""
IN_HANDS_M = 0.6
"""[m] from a robot that stands, less than which it is taken to have a load."""
SAME_M = 0.3
"""[m] within which two positions count as one."""
STIRRED_M = 0.03
"""[m] by which a load must move in a grasp for that to identify it."""
STATION = 'station'


class Spot:
    """A stop of a task, which tells the loads that lie there from those at nearby stations."""

    def __init__(self, pose: Pose2D, world: World) -> None:
        self.pose = pose
        stations = [world.pose_of(name) for name, x in world.places.items() if x.kind == STATION]
        self._others = [at for at in stations if separation(at, pose) > SAME_M]
        self._is_station = len(self._others) < len(stations)

    def has(self, load: Pose2D) -> bool:
        """Return whether a load lies here, and not clearly at the next station."""
        is_near = separation(load, self.pose) < LIES_AT_M
        return is_near and not (self._is_station and self._belongs_elsewhere(load))

    def has_received(self, load: Pose2D, robot: Pose2D) -> bool:
        """Return whether a load that was set down from here has arrived. Arms may reach far,
        but not far behind the `robot`."""
        dx, dy = load.x - robot.x, load.y - robot.y
        ahead_m = dx * math.cos(robot.yaw) + dy * math.sin(robot.yaw)
        is_in_reach = separation(load, self.pose) < 2 * LIES_AT_M and ahead_m > -LIES_AT_M
        return self.has(load) or (is_in_reach and not self._belongs_elsewhere(load))

    def _belongs_elsewhere(self, load: Pose2D) -> bool:
        metres = separation(load, self.pose)
        return metres > IN_HANDS_M and any(separation(load, at) < metres for at in self._others)


def free_load_at(
    spot: Spot, body: BodyView, taken: Container[str], has_looked: bool = False
) -> str:
    """Return the nearest load at a spot that is neither taken nor in somebody's hands, or ''.

    A teammate within reach of a load may be taking it. Once the robot `has_looked` for another
    in vain, it goes for that load too. The teammate must then make room, with or without it.
    """
    upright = [] if has_looked else _upright_neighbours(body)
    lying = (
        (separation(at, spot.pose), name)
        for name, at in loads_in_sight(body).items()
        if name not in taken
        and spot.has(at)
        and all(separation(at, other) > IN_HANDS_M for other in upright)
    )
    return min(lying, default=(0.0, ''))[1]


def may_be_held(load: Pose2D, body: BodyView) -> bool:
    """Return whether the load that a task is after may still be in a teammate's hands."""
    if any(separation(load, other) <= IN_HANDS_M for other in _upright_neighbours(body)):
        return True  # The teammate may have taken it up after this attempt began.
    return (
        body.last_seen is not None and bool(body.last_seen.is_in_hands) and not body.senses_others
    )


def _upright_neighbours(body: BodyView) -> list[Pose2D]:
    fallen = [at for name, at in body.objects.items() if name.startswith(FALLEN)]
    return [x for x in body.neighbours if all(separation(x, at) > SAME_M for at in fallen)]


def _is_nearer_to_teammate(load: Pose2D, body: BodyView) -> bool:
    own_m = separation(load, body.pose)
    return any(separation(load, other) < own_m for other in _upright_neighbours(body))


def caught_load(
    body: BodyView, before: Mapping[str, Pose2D], wanted: str, kept: Container[str]
) -> str:
    """Return the load that a grasp has added to the `kept` ones, or '' if nothing shows which.

    Unless the body names it, that is the load at the hands which has moved most since `before`,
    or else the nearest one. A wanted load that has vanished is taken to be hidden by the hands.
    """
    if body.held:
        return next((name for name in body.held if name not in kept), '')
    seen = loads_in_sight(body)
    near = {x: at for x, at in seen.items() if separation(at, body.pose) < LIES_AT_M}
    moved = {x: separation(at, before.get(x, at)) for x, at in near.items() if x not in kept}
    names = sorted(moved, key=lambda name: name != wanted)
    at_hands = (x for x in names if x == wanted or separation(near[x], body.pose) < IN_HANDS_M)
    if stirred := [name for name in at_hands if moved[name] > STIRRED_M]:
        # A teammate may have grasped at the same time.
        stirred = [x for x in stirred if not _is_nearer_to_teammate(near[x], body)] or stirred
        most = max(stirred, key=moved.__getitem__)
        # The contents of a container move with it.
        is_beside = wanted in stirred and separation(near[wanted], near[most]) < SAME_M
        return wanted if is_beside and moved[most] - moved[wanted] < STIRRED_M else most
    if wanted in before and wanted not in seen:
        return wanted
    return min(names, key=lambda name: separation(near[name], body.pose), default='')


def standing_place(
    router: Router,
    body: BodyView,
    load: Pose2D,
    other_loads: Collection[Pose2D],
    has_missed: bool = False,
) -> Pose2D:
    """Return where to stand to take a load: beside it, with room, where no other load is nearer to
    the hands, and then on the nearest side. If every side is crowded, a robot whose grasp
    `has_missed` takes the one with the most room."""
    options = []
    router.heed(body.conditions)
    for index in range(DIRECTIONS):
        angle = 2.0 * math.pi * index / DIRECTIONS
        option = Pose2D(
            load.x + STAND_OFF_M * math.cos(angle),
            load.y + STAND_OFF_M * math.sin(angle),
            math.remainder(angle + math.pi, math.tau),
            load.level,
        )
        if router.floor_at(load).obstacle_at(option) or router.forbids(option):
            continue
        lacks_m = max([0.0, *(CROWD_M - separation(option, other) for other in body.neighbours)])
        crowding = lacks_m if has_missed else float(lacks_m > 0.0)
        in_the_way = sum(
            separation(option, other) < STAND_OFF_M + min(separation(load, other) / 2, SAME_M / 2)
            for other in other_loads
        )
        options.append((crowding, in_the_way, separation(option, body.pose), index, option))
    return min(options)[-1] if options else load


def without_room(body: BodyView) -> str:
    """Return why the robot cannot take up another load, or '' if it can."""
    if len(body.loads) < body.most_loads:
        return ''
    return (
        f'the robot has {", ".join(body.loads)} and can hold no more: drop it before this step, '
        f'or state {LOADS}: {len(body.loads) + 1} in its quantities'
    )


def with_assumption(detail: str, body: BodyView, is_seen: bool) -> str:
    """Return a skill's last words, which say so if the robot has not seen what it reports."""
    why = 'did not see the load' if body.recognises_loads else 'cannot recognise loads'
    return detail if is_seen else f'{detail} (assumed: the robot {why})'
