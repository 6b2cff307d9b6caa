# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The physical state of a simulated site, and what the sensors of its robots show of it."""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Protocol

import numpy as np

from muster.core.floor.people import PeopleConfig
from muster.core.types import Pose2D, RobotId, separation
from muster.execution.skills import FALLEN, SHUT, Ranges, SensedPeople, Sight
from muster.runtime.files.floor import floor_of
from muster.runtime.files.scenario_file import SimulatedCamera
from muster.runtime.files.world_file import DOCK, Box, World
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.building import TICK_S, Building, distance_to
from muster.simulation.bodies.lifts import Transfer
from muster.simulation.bodies.parcels import Parcels
from muster.simulation.bodies.pedestrians import Pedestrians
from muster.simulation.bodies.people_sensor import PeopleSensor
from muster.simulation.coverage import marks_of
from muster.skills.inspect import HALF_VIEW
from muster.skills.sightings import SIGHT_M

SENSING_M = 5.0
"""[m] within which a robot senses other bodies and obstacles."""
CRATES = (0.5, 2.2, 1.0)
"""[m] along a lane, across it and up, of what blocks it."""
PICTURE_S = 0.5
"""[s] between two pictures of a camera."""
BEAMS = np.outer(np.exp(1j * np.linspace(-np.pi, np.pi, 72, endpoint=False)), np.r_[0.1:2.0:0.05])
"""[m] the points that a laser scanner probes, by beam, in the frame of its robot."""
ROUND_M = 0.25
"""[m] radius of a robot, a person or a crate, as a laser scanner sees them."""


class Occupant(Protocol):
    """A robot's body, as the site sees it."""

    pose: Pose2D
    has_fallen: bool

    def carried_to(self, pose: Pose2D) -> None: ...


class Terrain:
    """Shared by all bodies of a run.

    Parameters
    ----------
    spare_parcels : see `Parcels`.
    is_there : whether a robot's body is on the site.
    people : what the team states about its sense of people. Without it, robots sense them like
        anything else: at once, all round and through walls.
    """

    def __init__(
        self,
        world: World,
        agenda: Agenda,
        spare_parcels: Sequence[str] = (),
        is_there: Callable[[RobotId], bool] = lambda robot: True,
        people: PeopleConfig | None = None,
    ) -> None:
        self.world = world
        self.marks = marks_of(world)
        self.bodies: dict[RobotId, Occupant] = {}
        self.parcels = Parcels(world, lambda: agenda.now, spare_parcels)
        self.building = Building(world, agenda, self._transfer, self._changed)
        self.version = 0
        """Grows whenever something solid comes or goes."""
        self.shows_neighbours = True
        """False for robots that have only odometry."""
        self.camera: SimulatedCamera | None = None
        """Of robots that sense people in no other way."""
        self.stated = people
        self._agenda = agenda
        self._is_there = is_there
        self.obstacles: list[Pose2D] = []
        self._places: dict[str, list[Pose2D]] = {}
        for name, place in world.places.items():
            self._places.setdefault(place.kind, []).append(world.pose_of(name))
        self._people = Pedestrians(world, TICK_S)
        self.walkers = tuple(f'person_{number}' for number in range(len(world.people)))
        """The names of the world's own people."""
        self.moves_by_hand: Counter[RobotId] = Counter()
        """How often people have carried each body."""
        self.people = dict(self._walker_poses())
        """Where everybody truly is, by name. A caller may add, move and remove its own."""
        self.people_sensor = PeopleSensor(world, people) if people else None
        if world.people or people:
            agenda.after(TICK_S, self._move_people)

    def places_of(self, kind: str) -> Sequence[Pose2D]:
        return self._places.get(kind, ())

    def put(self, obstacle: Pose2D) -> None:
        """Put crates across a lane. The pose's yaw is the direction of the lane."""
        self.obstacles.append(obstacle)
        self._changed()

    def remove(self, obstacle: Pose2D) -> None:
        self.obstacles.remove(obstacle)
        self._changed()

    def room_at(self, pose: Pose2D) -> float:
        """[m] from a pose to the nearest solid thing."""
        crates = (
            Box(name='crates', center=(at.x, at.y), size=CRATES, yaw=at.yaw, level=at.level)
            for at in self.obstacles
        )
        movable = (distance_to(box, pose) for box in (*self.building.shut.values(), *crates))
        return min((floor_of(self.world, pose.level).room_at(pose), *movable))

    def grip(self, robot: RobotId) -> bool:
        """Close a robot's hands, on the handle of a door or else as `Parcels.take` does."""
        here = self.bodies[robot].pose
        return not self.building.pull(here) and self.parcels.take(robot, here)

    def neighbours(self, robot: RobotId) -> tuple[Pose2D, ...]:
        """The robots, people and obstacles that a robot senses."""
        people = self.people_near(robot)
        return (*self.others(robot), *(people.poses if people is not None else ()))

    def others(self, robot: RobotId) -> tuple[Pose2D, ...]:
        """The same, without the people whom it senses as such."""
        if not self.shows_neighbours:
            return ()
        here = self.bodies[robot].pose
        west, east = here.x - SENSING_M, here.x + SENSING_M
        near = [
            at
            for name, body in self.bodies.items()
            if west <= (at := body.pose).x <= east
            and name != robot
            and separation(here, at) <= SENSING_M
            and self._is_there(name)
        ]
        if self.obstacles:
            near += (at for at in self._outlines() if separation(here, at) <= SENSING_M)
        if self.people and self.people_sensor is None and self.camera is None:
            near += self._people_for(robot, SENSING_M)
        return tuple(near)

    def people_near(self, robot: RobotId) -> SensedPeople | None:
        """The people whom a robot senses; None if it cannot tell them from other things."""
        if self.people_sensor is None or self.camera is not None or not self.shows_neighbours:
            return None
        then_s, seen = self.people_sensor.read(robot, self._agenda.now)
        return SensedPeople(tuple(seen.values()), self._agenda.now - then_s)

    def _people_for(self, robot: RobotId, within_m: float) -> Iterable[Pose2D]:
        if (sensed := self.people_near(robot)) is not None:
            return sensed.poses
        here = self.bodies[robot].pose
        return [at for at in self.people.values() if separation(here, at) <= within_m]

    def scan(self, robot: RobotId) -> Ranges:
        """Where the beams of a robot's laser scanner end. They pass through doors."""
        here = self.bodies[robot].pose
        probes = complex(here.x, here.y) + BEAMS * np.exp(1j * here.yaw)
        flat = np.column_stack((probes.real.ravel(), probes.imag.ravel()))
        is_solid = floor_of(self.world, here.level).clearance(flat).reshape(BEAMS.shape) <= 0.0
        others = (
            x.pose for name, x in self.bodies.items() if name != robot and self._is_there(name)
        )
        for at in (*others, *self._outlines(), *self.people.values()):
            if separation(here, at) <= SENSING_M:
                is_solid |= np.abs(probes - complex(at.x, at.y)) <= ROUND_M
        hits = np.flatnonzero(is_solid.any(axis=1))
        return Ranges(BEAMS[hits, is_solid[hits].argmax(axis=1)])

    def objects(self, robot: RobotId) -> dict[str, Pose2D]:
        """The parcels in sight, all fallen robots, and doors that must be opened by hand."""
        found = self.parcels.seen_from(self.bodies[robot].pose)
        for name, body in self.bodies.items():
            if body.has_fallen and name != robot:
                found[FALLEN + name] = body.pose
        for name, leaf in self.building.shut.items():
            if name not in self.building.automatic:
                found[SHUT + name] = Pose2D(*leaf.center, leaf.yaw, leaf.level)
        return found

    def sight(self, robot: RobotId) -> Sight:
        """What a faultless detector finds in a robot's newest picture."""
        here = self.bodies[robot].pose
        floor = floor_of(self.world, here.level)

        def is_visible(at: Pose2D) -> bool:
            bearing = math.atan2(at.y - here.y, at.x - here.x) - here.yaw
            is_in_view = separation(here, at) < SIGHT_M and math.cos(bearing) > math.cos(HALF_VIEW)
            return is_in_view and not floor.between(*np.array(((here.x, here.y), (at.x, at.y))))

        things = [
            *(('person', at) for at in self._people_for(robot, SIGHT_M)),
            *(('dock', at) for at in self.places_of(DOCK)),
            *((_kind_of(name), at) for name, at in self.objects(robot).items()),
        ]
        taken_s = self._agenda.now // PICTURE_S * PICTURE_S
        return Sight(taken_s, tuple(one for one in things if is_visible(one[1])))

    def _outlines(self) -> Iterator[Pose2D]:
        for at in self.obstacles:
            for metres in (-0.9, -0.45, 0.0, 0.45, 0.9):
                x, y = at.x - metres * math.sin(at.yaw), at.y + metres * math.cos(at.yaw)
                yield Pose2D(x, y, 0.0, at.level)

    def _walker_poses(self) -> Iterator[tuple[str, Pose2D]]:
        rows = zip(self.walkers, self._people.poses.tolist(), self._people.levels, strict=True)
        return ((name, Pose2D(x, y, yaw, level)) for name, (x, y, yaw), level in rows)

    def _move_people(self) -> None:
        self._agenda.after(TICK_S, self._move_people)
        now, poses = self._agenda.now, {name: body.pose for name, body in self.bodies.items()}
        if self.walkers:
            near = [at for at in poses.values() if at.level in self._people.levels]
            robots = np.array([(at.x, at.y) for at in near]).reshape(-1, 2)
            self._people.tick(now, robots, [at.level for at in near])
            self.people.update(one for one in self._walker_poses() if one[0] in self.people)
        if self.people_sensor is not None and self.camera is None:
            self.people_sensor.look(now, poses, self.people, self.building.shut.values())

    def _transfer(self, transfer: Transfer) -> None:
        x, y = transfer.start.tolist()
        dx, dy = transfer.shift.tolist()
        cabin = Pose2D(x, y, 0.0, transfer.levels[0])

        def moved(at: Pose2D) -> Pose2D:
            return Pose2D(at.x + dx, at.y + dy, at.yaw, transfer.levels[1])

        for name, at in self.parcels.poses.items():
            if separation(at, cabin) < transfer.half_m:
                self.parcels.poses[name] = moved(at)
        for body in self.bodies.values():
            if separation(body.pose, cabin) < transfer.half_m:
                body.carried_to(moved(body.pose))

    def _changed(self) -> None:
        self.version += 1


def _kind_of(name: str) -> str:
    if name.startswith(FALLEN):
        return 'fallen robot'
    return 'door' if name.startswith(SHUT) else 'parcel'
