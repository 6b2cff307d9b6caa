# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Parcels without physics: they lie where they were put, or move with their carriers.

Once a scenario or a test adds loads in virtual time, the built-in skills stand in for your own
`pick` and `drop`. With physics, a program moves loads by the service `/sim/set_loads` and reads
the truth on `/sim/loads`.

Simulated sight limits only loads, in all directions; shut doors and fallen robots are seen from
anywhere. Grasps of two robots do not fail. Loads that are added to PyBullet pass through other
loads, and are not drawn in camera images or films.
"""

from __future__ import annotations

import json
import math
import random
from collections.abc import Callable, Mapping, Sequence
from typing import Literal, NamedTuple

from msgspec.structs import replace

from muster.core.coordinator.base.effects import StartTask
from muster.core.coordinator.execution.unloading import LET_GO
from muster.core.ledger.hand_over.parts import MOST_REACH_M
from muster.core.missions import DROP, PICK
from muster.core.types import Pose2D, RobotId, Step, TaskId, TaskSpec, separation
from muster.runtime.files.robots.handling import FAILED_GRASPS, WRONG_GRASPS, Handling, Mishaps
from muster.runtime.files.world_file import World, end_of

REACH_M = 0.8
"""[m] within which a robot can take a parcel, or the end of one for two."""
HELD_M = 0.3
"""[m] ahead of a robot at which it holds a parcel, and sets it down."""
PARTNER_S = 2.0
"""[s] for which hands at one end of a parcel for two wait for hands at the other."""
FETCHING = ('carry_parcel', PICK)
"""The kinds of tasks that begin by taking a parcel at their first stop."""
DELIVERING = ('carry_parcel', DROP)
FACING = 0.4
"""[rad] by which a robot may look past the vehicle that it loads or unloads."""


class TrueMove(NamedTuple):
    """A parcel for one robot has changed hands, or a person has moved it."""

    how: Literal['grasp', 'release', 'slip', 'fall', 'person']
    """It falls from hands that open without a command."""
    robot: RobotId
    """Whose hands it has entered or left, if anybody's."""
    name: str
    before: Pose2D | None
    """Where it lay. None if it was held, in a container or not on the site."""
    after: Pose2D | None
    """Where it lies now, in the same way."""


def is_reached_over(robot: Pose2D, vehicle: Pose2D) -> bool:
    """Whether a robot's hands are over a vehicle's deck. They reach farther there than any arm."""
    bearing = math.atan2(vehicle.y - robot.y, vehicle.x - robot.x)
    is_facing = abs(math.remainder(bearing - robot.yaw, math.tau)) < FACING
    return is_facing and separation(robot, vehicle) <= MOST_REACH_M


class Parcels:
    """All parcels of one run.

    Parameters
    ----------
    spare : parcels of the world that are absent until a task needs one. Each then appears at the
        task's first stop, and vanishes when it has been delivered, unless its mission picks it up
        there later, as from a machine. It is used again last.
    """

    def __init__(self, world: World, now: Callable[[], float], spare: Sequence[str] = ()) -> None:
        self._spare = list(reversed(spare))
        self._supplied = frozenset(spare)
        self._left_over: dict[RobotId, set[str]] = {}
        """What each robot still held of other work when it set out to fetch a parcel."""
        self.poses = {
            one.name: world.pose_of(one.place)
            for one in world.parcels
            if one.name not in self._supplied
        }
        self.places = {name: world.pose_of(name) for name in world.places}
        """Of all versions of the site."""
        self._world = world
        self._now = now
        self._ends_m = {one.name: end_of(one) for one in world.parcels if one.carriers == 2}
        self.mishaps = Mishaps(Handling(), random.Random(0))
        self.misgrasped_at: dict[RobotId, float] = {}
        """When a grasp of each robot last went wrong by chance."""
        self.on_taken: Callable[[RobotId, str], None] = lambda robot, name: None
        """Called before a parcel leaves the spot where it lay, without a robot for a person."""
        self.on_moved: Callable[[TrueMove], None] = lambda move: None
        self.is_scripted = False
        """A scenario or a test supplies the parcels, so no spare ones appear."""
        self.capacities: Mapping[RobotId, int] = {}
        """How many parcels each robot can hold."""
        self._held: dict[RobotId, list[str]] = {}
        self._aims: dict[RobotId, str] = {}
        self._put_down: dict[RobotId, list[str]] = {}
        self._served: dict[tuple[TaskId, int, Pose2D], str] = {}
        self._vanished_at: dict[str, Pose2D] = {}
        self._delivering: set[RobotId] = set()
        self.steps_of: Callable[[TaskId], Sequence[Step]] = lambda task_id: ()
        """All steps of a mission. A body is given only one at a time."""
        self._kept_for: dict[RobotId, tuple[TaskId, int, Pose2D]] = {}
        """The later pick that is to find what each robot now delivers."""
        self._meant: dict[RobotId, str] = {}
        self._offers: dict[tuple[str, int], tuple[RobotId, float]] = {}
        """Hands that have closed at an end of a parcel for two, and when."""
        self._ends: dict[RobotId, tuple[int, Pose2D]] = {}
        """The side that each carrier of such a parcel has, and where it is."""
        self._holders: dict[RobotId, Pose2D] = {}
        self._vehicles: dict[RobotId, Pose2D] = {}
        self.riding: dict[str, RobotId] = {}
        """The vehicle that carries each parcel on a deck."""
        self.inside: dict[str, str] = {}
        """The container of each parcel that is in one."""

    def drive(self, vehicle: RobotId, at: Pose2D) -> None:
        """Move a vehicle's deck, with what lies on it."""
        self._vehicles[vehicle] = at
        self.poses.update((name, at) for name, one in self.riding.items() if one == vehicle)
        self._move_contents()

    def _move_contents(self) -> None:
        for name, box in list(self.inside.items()):
            if box in self.poses:
                self.poses[name] = self.poses[box]
            else:
                del self.poses[name], self.inside[name]

    def end_supply(self) -> None:
        """Let no more spare parcels appear."""
        self.is_scripted = True

    def put(self, name: str, at: Pose2D | None) -> None:
        """Do as a person who brings or moves a parcel, or takes it off the site (None)."""
        self.on_taken('', name)
        before, robot = self.lying_at(name), min(self.holders_of(name), default='')
        self._free(name)
        self.riding.pop(name, None)
        self.inside.pop(name, None)
        if at is None:
            self.poses.pop(name, None)
        else:
            self.poses[name] = at
        self._move_contents()
        self.on_moved(TrueMove('person', robot, name, before, at))

    def lying_at(self, name: str) -> Pose2D | None:
        """Return where a parcel lies by itself, as opposed to in hands, on a deck or in a box."""
        is_borne = name in self.inside or name in self.riding or self.holders_of(name)
        return None if is_borne else self.poses.get(name)

    def is_spare(self, name: str) -> bool:
        """Return whether a parcel appears and vanishes as tasks need it."""
        return name in self._supplied

    def seen_from(self, here: Pose2D) -> dict[str, Pose2D]:
        """Return the parcels that a robot recognises from where it stands."""
        sees, ends_m = self.mishaps.handling.sees, self._ends_m
        return {
            name: at
            for name, at in self.poses.items()
            if sees(self._world, here, at, ends_m.get(name, 0.0))
        }

    def held_by(self, robot: RobotId) -> str:
        """The newest parcel in a robot's hands; empty for none."""
        return self._held[robot][-1] if robot in self._held else ''

    def all_held_by(self, robot: RobotId) -> tuple[str, ...]:
        """Return the parcels in a robot's hands, oldest first."""
        return tuple(self._held.get(robot, ()))

    def lies_within(self, name: str, goal: Pose2D, metres: float) -> bool:
        """Return whether a parcel, or an end of one for two, has been set down near a goal."""
        is_near = any(separation(self._handle(name, side), goal) <= metres for side in (1, -1))
        return is_near and not self.holders_of(name)

    def holders_of(self, name: str) -> list[RobotId]:
        """Return the robots that hold a parcel."""
        return [robot for robot, held in self._held.items() if name in held]

    def carriers_of(self, robot: RobotId) -> dict[RobotId, Pose2D]:
        """A robot and its partner, with where they are, if they hold a parcel for two."""
        name = self.held_by(robot)
        return {one: self._ends[one][1] for one in self.holders_of(name) if name in self._ends_m}

    def supply(self, robot: RobotId, start: StartTask) -> TaskSpec:
        """Put a spare parcel where a task is to fetch one, once for each task or step and source.

        Returns the task with that parcel's name. The robot's hands then prefer it, since several
        may lie on one spot.
        """
        spec = start.spec
        self._meant.pop(robot, None)
        self._left_over.pop(robot, None)
        self._put_down.pop(robot, None)  # what an earlier attempt dropped was not delivered
        delivers = spec.kind in DELIVERING and not start.task_id.startswith(LET_GO)
        (self._delivering.add if delivers else self._delivering.discard)(robot)
        self._kept_for.pop(robot, None)
        if delivers and self._supplied and (later := self._later_pick(start)):
            self._kept_for[robot] = later
        if not (self._supplied and spec.kind in FETCHING and spec.stops):
            return spec
        given = json.loads(spec.parameters or '{}')
        stop = spec.stops[0]
        at = Pose2D(stop.pose.x, stop.pose.y, 0.0, self._world.level_of(stop.pose.level))
        work = start.task_id, spec.first_step, (source := self.places.get(stop.place, at))
        is_served = self.is_scripted or work in self._served or given.get('parcel')
        if self._spare and not is_served:
            spare = self._spare.pop()
            self._served = {x: one for x, one in self._served.items() if one != spare}
            self._served[work] = spare
            self.poses[spare] = source
        name = str(given.get('parcel') or self._served.get(work, ''))
        if name in self._spare and name == self._served.get(work) and name in self._vanished_at:
            self._spare.remove(name)  # Its delivery was never reported, so the task looks for it.
            self.poses[name] = self._vanished_at[name]
        if name not in self._supplied or name not in self.poses:
            return spec
        self._meant[robot] = name
        self._left_over[robot] = {*self.all_held_by(robot)} - {name}
        return replace(spec, parameters=json.dumps(given | {'parcel': name}))

    def _later_pick(self, start: StartTask) -> tuple[TaskId, int, Pose2D] | None:
        """Return the next step of a mission that fetches a load from where this one leaves it."""
        steps, index = self.steps_of(start.task_id), start.spec.first_step
        at = self.places.get(start.spec.stops[-1].place) if start.spec.stops else None
        if at is None or index >= len(steps) or not steps[index].stops:
            return None
        goal = steps[index].stops[-1]
        for number, step in enumerate(steps[index + 1 :], index + 1):
            names = [one.group or one.place for one in step.stops[:1]]
            if step.kind in FETCHING and names == [goal.group or goal.place]:
                return start.task_id, number, at
        return None

    def take_away(self, robot: RobotId) -> None:
        """Remove the spare parcel that a robot has just delivered, if it has."""
        left_over = self._left_over.pop(robot, ())
        for name in (one for one in self._put_down.pop(robot, ()) if one not in left_over):
            if robot in self._kept_for:
                self._served[self._kept_for[robot]] = name
            elif (
                robot in self._delivering and name in self._supplied and not self.holders_of(name)
            ):
                if name in self.poses:
                    self._vanished_at[name] = self.poses.pop(name)
                self._spare.insert(0, name)

    def aim(self, robot: RobotId, name: str) -> None:
        """Name the parcel that a robot's next grasp is meant for."""
        self._aims[robot] = name

    def take(self, robot: RobotId, here: Pose2D) -> bool:
        """Close a robot's hands on the nearest parcel, or end of one, that is in reach.

        Returns whether they have made a grasp at a parcel for one, even a failed one.
        """
        held, aim = self.all_held_by(robot), self._aims.get(robot, '')
        if len(held) >= self.capacities.get(robot, 1) or (held and aim in ('', *held)):
            return False
        self._put_down.pop(robot, None)
        handles = (
            (separation(here, self._handle(name, side)), name, side)
            for name in set(self.poses).difference(
                *self._held.values(), self.inside.keys() - {aim}
            )
            for side in ((1, -1) if name in self._ends_m else (0,))
        )
        near = [one for one in handles if one[0] <= REACH_M or self._is_on_deck(one[1], here)]
        if not near:
            return False
        if not self.mishaps.handling.wrong_grasps:
            near = [one for one in near if one[1] == self._meant.get(robot)] or near
        if any(name == aim and not side for _, name, side in near):  # No end is taken for it.
            near = [one for one in near if not one[2]]
        _, name, side = min(near)
        if side and not held:
            self._take_end(robot, here, name, side)
            return False
        in_reach = {name: self.poses[name] for _, name, side in near if not side}
        mishaps = self.mishaps.counts[FAILED_GRASPS] + self.mishaps.counts[WRONG_GRASPS]
        name = self.mishaps.caught(here, in_reach, aim)
        if self.mishaps.counts[FAILED_GRASPS] + self.mishaps.counts[WRONG_GRASPS] > mishaps:
            self.misgrasped_at[robot] = self._now()
        if name:
            self.on_taken(robot, name)
            before = self.lying_at(name)
            self._held[robot], self._holders[robot] = [*held, name], here
            self.riding.pop(name, None)
            self.inside.pop(name, None)
            self.on_moved(TrueMove('grasp', robot, name, before, None))
            self.follow(robot, here)
        return True

    def _take_end(self, robot: RobotId, here: Pose2D, name: str, side: int) -> None:
        self._offers[name, side], self._ends[robot] = (robot, self._now()), (side, here)
        partner, since = self._offers.get((name, -side), (robot, -math.inf))
        patience_s = PARTNER_S + self.mishaps.handling.grasp_s
        if partner != robot and self._now() - since <= patience_s:
            self._held[robot], self._held[partner] = [name], [name]

    def set_down(self, robot: RobotId, name: str) -> None:
        """Obey a command to set down one parcel, or all of them if none is named."""
        if not name or self.capacities.get(robot, 1) == 1:
            self.release(robot, is_told=True)
        elif name in self.all_held_by(robot):
            self._lay_down(robot, name, is_told=True)

    def release(self, robot: RobotId, is_told: bool = False) -> None:
        """Open a robot's hands. Its partner at a parcel for two lets go as well. Only a robot that
        is told to reaches over a vehicle."""
        self._offers = {end: one for end, one in self._offers.items() if one[0] != robot}
        for name in self.all_held_by(robot):
            self._lay_down(robot, name, is_told)

    def _lay_down(self, robot: RobotId, name: str, is_told: bool) -> None:
        self._free(name)
        for vehicle, at in self._vehicles.items():
            if is_told and name not in self._ends_m and is_reached_over(self._holders[robot], at):
                self.riding[name], self.poses[name] = vehicle, at
                return
        self._put_down.setdefault(robot, []).append(name)
        if is_told and (handling := self.mishaps.handling).containers:
            lying = {one: at for one, at in self.poses.items() if not self.holders_of(one)}
            if box := handling.container_for(name, self.poses[name], lying):
                self.inside[name], self.poses[name] = box, lying[box]
        if name not in self._ends_m:
            how: Literal['release', 'fall'] = 'release' if is_told else 'fall'
            self.on_moved(TrueMove(how, robot, name, None, self.lying_at(name)))

    def _free(self, name: str) -> None:
        for robot in self.holders_of(name):
            self._held[robot].remove(name)
            if not self._held[robot]:
                del self._held[robot]

    def follow(self, robot: RobotId, here: Pose2D) -> None:
        """Move what a robot holds along with it."""
        for name in self.all_held_by(robot):
            if name in self._ends_m:
                self._follow_pair(robot, here, name)
            elif self.mishaps.slips(separation(self._holders[robot], here)):
                self._free(name)
                self.on_moved(TrueMove('slip', robot, name, None, self.poses[name]))
            else:
                x, y = here.x + HELD_M * math.cos(here.yaw), here.y + HELD_M * math.sin(here.yaw)
                self.poses[name] = Pose2D(x, y, here.yaw, here.level)
        self._holders[robot] = here
        if self.inside:
            self._move_contents()

    def _follow_pair(self, robot: RobotId, here: Pose2D, name: str) -> None:
        side = self._ends[robot][0]
        self._ends[robot] = (side, here)
        partner = next(one for one in self.holders_of(name) if one != robot)
        other = self._ends[partner][1]
        if separation(here, other) > 2 * (self._ends_m[name] + REACH_M):
            self.release(robot)  # It falls where it was, also if the robot has been carried off.
            return
        yaw = math.atan2(side * (here.y - other.y), side * (here.x - other.x))
        self.poses[name] = Pose2D((here.x + other.x) / 2, (here.y + other.y) / 2, yaw, here.level)

    def _is_on_deck(self, name: str, robot: Pose2D) -> bool:
        return name in self.riding and is_reached_over(robot, self.poses[name])

    def _handle(self, name: str, side: int) -> Pose2D:
        at, metres = self.poses[name], side * self._ends_m.get(name, 0.0)
        x, y = at.x + metres * math.cos(at.yaw), at.y + metres * math.sin(at.yaw)
        return Pose2D(x, y, at.yaw, at.level)
