# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What people do to the robots and the site of a shift, with their hands and through a client."""

from __future__ import annotations

import itertools
import math
from collections.abc import Awaitable, Callable, Collection, Mapping
from functools import partial
from typing import Any

from muster.client.asynchronous import AsyncClient
from muster.core.remedies import Remedy
from muster.core.types import MusterError, Pose2D, RobotId, Stop, separation
from muster.extensions.vehicles.simulation.faults import VehicleTrouble
from muster.runtime.faults.failures import DEAD_SPOT, MEND, Failure
from muster.runtime.files.scenario_file import Stage
from muster.runtime.files.world_file import World
from muster.scenarios.play.rehearsal import Rehearsal
from muster.scenarios.virtual.transport import VirtualTransport
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.computer_faults import AnyFault
from muster.simulation.faults import LiftRecall, SilentBuilding
from muster.simulation.injector import middle
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.rules import polygon_distance
from muster.sites.writing import world_text

PATIENCE_S = 60.0
"""[s] for which a request is repeated while nobody answers."""
WORKSHOP_M = 1e3
"""[m] from the origin to where robots are repaired, and between two of them there."""
START_PATIENCE_S = 120.0
"""[s] that the crew waits for a free start before it puts a robot down elsewhere."""
CLEAR_M = 3.5
"""[m] from every walking body at which a robot may be put down. A standing one needs half."""
CARRY_OUT_S = 5.0
"""[s] in which they carry a robot out of a marked area."""
SPILL_M = 1.0
SIGHT_M = 8.0
"""[m] from the place or the robot that an alert names within which crates are found."""


class Crew:
    """The people of one shift."""

    def __init__(self, rehearsal: Rehearsal, stage: Stage) -> None:
        assert rehearsal.link is not None
        self._run, self.orders, self._site_changes = rehearsal.team_run, rehearsal.record, 0
        self.in_workshop, self.is_dismissed = self.orders.in_workshop, self.orders.is_dismissed
        self.spills: dict[str, dict[str, Any]] = {}
        """The areas that they have drawn and not yet removed."""
        self._names: dict[str, str] = {}
        """The new name of each place that they have renamed, by its first one."""
        self.busy = 0
        """Requests that are under way."""
        self._rehearsal, self._link, self._stage = rehearsal, rehearsal.link, stage
        transport = VirtualTransport(self._link, advances=False)
        self.client = AsyncClient(transport=transport, timeout=PATIENCE_S)
        self._numbers = itertools.count(1)
        self._removed: set[str] = set()
        self._run.has_crew = True

    def ask(
        self,
        what: str,
        call: Callable[[str], Awaitable[object]],
        if_refused: Callable[[], object] = lambda: None,
    ) -> None:
        """Make a request, which gets its id, and count whether it was accepted."""

        async def make() -> None:
            try:
                await call(f'crew_{next(self._numbers)}')
                self._run.bites[f'requests: {what}'] += 1
                self._run.note(f'request: {what}: accepted')
            except MusterError as error:
                self._run.bites['requests refused'] += 1
                self._run.note(f'request: {what}: {error}')
                if_refused()
            self.busy -= 1

        self.busy += 1
        self._link.start(make().__await__()).add_done_callback(lambda done: done.result())

    def apply(self, remedy: Remedy, **more: str) -> None:
        """Press the button of an alert."""
        call = partial(self.client.apply_remedy, remedy, **more)
        self.ask(remedy.operation, lambda request_id: call(request_id=request_id))

    def locate(self, robot: RobotId) -> None:
        """Tell a robot where it stands."""
        stop = Stop(pose=self._run.robots[robot].body.pose)
        self.ask('locate', lambda _: self.client.locate(robot, stop))

    def rejoin(self, robot: RobotId) -> None:
        """Put a robot that has left the team on a start, and start it with `--join`."""
        one = self._run.robots[robot]

        def start() -> None:
            self._run.bites['robots that joined again'] += 1
            self.in_workshop.discard(robot)
            one.is_away = False
            one.join_again()

        one.crash()
        one.is_away = True
        self.carry_to_a_start(robot, start)

    def repair(self, robot: RobotId) -> None:
        """End a robot's failures, and start it if it is off."""
        one = self._run.robots[robot]
        if robot in self.in_workshop:
            return
        self._rehearsal.injector.inject(Failure(robot, MEND))
        if isinstance(one.body, KinematicBody) and not one.body.battery.level:
            self._run.bites['batteries swapped'] += 1
            one.body.battery.lose(-1.0)
        if not one.has_radio:
            self.mend_coverage([robot])
        is_crossing = (
            one.is_up and not one.body.unfit_reason and self._run.absences.is_crossing(robot)
        )
        if self._is_marked(one.body.pose) and not is_crossing:
            self.take_away(robot, CARRY_OUT_S)
            return
        one.is_away = False
        one.boot()

    def mend_coverage(self, names: Collection[str]) -> None:
        """End the dead spots around some places or bodies."""
        radios = self._run.radios
        for one in [x for x in radios.outages if x.failure.failure == DEAD_SPOT]:
            if self._is_in_sight(one.center, names):
                self._run.note('the dead spot gets an access point')
                self._run.bites['dead spots mended'] += 1
                radios.end(one)

    def _is_marked(self, at: Pose2D) -> bool:
        return any(one.covers(at) for one in self._run.terrain.marks)

    def _is_in_sight(self, at: Pose2D, names: Collection[str]) -> bool:
        world, terrain = self._stage.world, self._run.terrain
        spots = [world.pose_of(x) for x in world.places if {x, self._names.get(x)} & {*names}]
        spots += (terrain.bodies[x].pose for x in names if x in terrain.bodies)
        return any(separation(at, spot) < SIGHT_M for spot in spots)

    def see_to(self, vehicle: RobotId, unloads: bool) -> None:
        """End a vehicle's lasting troubles, and perhaps take its load off."""
        assert self._run.fleet is not None
        self._run.injector.end(
            lambda x: (
                isinstance(x, VehicleTrouble) and (x.vehicle, x.lasts_s) == (vehicle, math.inf)
            )
        )
        if unloads:
            self._run.bites['vehicles unloaded by hand'] += 1
            self._run.fleet.vehicles[vehicle].loads = 0

    def unload_vehicles(self) -> None:
        """Take off the loads that no task will drop, without waiting for an alert."""
        ledger = self._run.ledger
        for name, record in ledger.vehicles.items():
            task = ledger.tasks.get(record.load.task_id) if record.load else None
            is_left = task is None or task.state.is_final or task.robot not in ('', name)
            if record.work is None and is_left and (record.load or record.is_full):
                self.see_to(name, unloads=True)
                if record.load and name not in ledger.duty.paused:
                    self.apply(Remedy('', 'resume_robot', {'robot': name}))

    def _is_forbidden(self, at: Pose2D) -> bool:
        world = self._rehearsal.referee.truth.world
        areas = (
            x for x in world.areas.values() if not x.speed and world.level_of(x.level) == at.level
        )
        return any(polygon_distance(complex(at.x, at.y), one.polygon) == 0.0 for one in areas)

    def tow_home(self, vehicle: RobotId) -> None:
        """Take an idle vehicle to the free place nearest its home, and tell the team."""
        run, section = self._run, self._stage.team.vda5050
        assert run.fleet is not None and section is not None
        one = run.fleet.vehicles[vehicle]
        home = self._stage.world.pose_of({x.name: x.home for x in section.vehicles}[vehicle])
        bodies = run.terrain.bodies.values()
        free = {
            name: at
            for name in self._stage.world.places
            for at in (self._stage.world.pose_of(name),)
            if _is_clear(at, bodies) and not self._is_forbidden(at)
        }
        if free and one.target is None:
            run.bites['vehicles towed'] += 1
            one.put_on(*min(free.items(), key=lambda x: separation(home, x[1])))
            self.apply(Remedy('', 'clear_floor', {'robot': vehicle}))

    def take_away(self, robot: RobotId, back_after_s: float) -> None:
        """Switch a robot off, carry it off the floor, and bring it back repaired."""
        one = self._run.robots.get(robot)
        if one is None or not isinstance(one.body, KinematicBody) or robot in self.in_workshop:
            return
        self.in_workshop.add(robot)
        one.crash()
        one.is_away = True
        self._run.terrain.parcels.release(robot)
        bench = Pose2D(WORKSHOP_M * (1 + list(self._run.robots).index(robot)), WORKSHOP_M)
        self._rehearsal.move(robot, Stop(pose=bench))
        self._run.agenda.after(back_after_s, partial(self._bring_back, robot))

    def _bring_back(self, robot: RobotId) -> None:
        """A robot that has left holds no floor, so a dismissed one is started in the workshop.
        There it gives the team its vote for the dismissal, and raises `left_team`."""
        one = self._run.robots[robot]

        def put_down() -> None:
            self.in_workshop.discard(robot)
            self.repair(robot)

        def return_member() -> None:
            if robot in self.in_workshop and not (one.is_away or self.is_dismissed(robot)):
                one.crash()
                one.is_away = True
                self.carry_to_a_start(robot, put_down)

        if self.orders.has('leave', robot):
            put_down()
            self.in_workshop.add(robot)
            self._run.agenda.after(PATIENCE_S, return_member)
        else:
            self.carry_to_a_start(robot, put_down)

    def _count(self, exemption: Exemption) -> None:
        assert self._run.traffic.crowd is not None
        self._run.traffic.crowd.exemptions[exemption] += 1

    def move_by_hand(self, robot: RobotId) -> None:
        """Carry a robot elsewhere. If nobody could learn where it is, start it as I9 assumes."""

        def put_down() -> None:
            one = self._run.robots[robot]
            if self._stage.scenario.sensors.only_odometry and (one.is_stalled or not one.is_up):
                self._count(Exemption.RESTARTED_AFTER_MOVE)
                self.repair(robot)

        self.carry_to_a_start(robot, put_down)

    def carry_to_a_start(
        self, robot: RobotId, then: Callable[[], object] = lambda: None, waited_s: float = 0.0
    ) -> None:
        """Put a robot down on a start, as soon as one is in nobody's path. If others stay on all
        starts, any place of the site will do."""
        run, team, world = self._run, self._stage.team, self._stage.world
        others = [x for name, x in run.terrain.bodies.items() if name != robot]
        starts = [team.start_pose(one.name) for one in team.robots]
        if waited_s >= START_PATIENCE_S:
            starts += map(world.pose_of, world.places)
        for start in starts:
            at = run.robots[robot].config.roadmap.on_level(start)
            if _is_clear(at, others) and not self._is_marked(at):
                self._rehearsal.move(robot, Stop(pose=at))
                then()
                return
        self._count(Exemption.CAREFUL_CREW)
        run.agenda.after(1.0, partial(self.carry_to_a_start, robot, then, waited_s + 1.0))

    def take_load_from(self, robot: RobotId) -> None:
        """Take the load out of a robot's hands, and put it down behind the robot."""
        terrain, here = self._run.terrain, self._run.robots[robot].body.pose
        behind = Pose2D(here.x - math.cos(here.yaw), here.y - math.sin(here.yaw), 0.0, here.level)
        if (name := terrain.parcels.held_by(robot)) and not terrain.parcels.carriers_of(robot):
            self._run.bites['loads moved by hand'] += 1
            has_room = terrain.world.is_clear(here, behind, SPILL_M / 2)
            self._rehearsal.put_load(name, behind if has_room else here)

    def clear_load(self, name: str) -> None:
        """Take a stray load off the site. A beam is too heavy, and is only written off."""
        if all(one.name != name for one in self._stage.world.parcels):
            self._rehearsal.put_load(name, None)

    def leave_crates(self, a: str, b: str) -> None:
        """Block the middle of a lane, as soon as no body is there."""
        at = middle(*map(self._stage.world.pose_of, (a, b)))
        if any(separation(at, x.pose) < CLEAR_M / 2 for x in self._run.terrain.bodies.values()):
            self._run.agenda.after(1.0, partial(self.leave_crates, a, b))
            return
        self._run.injector.inject(Failure('the site', 'blocked_aisle', lane=(a, b)))

    def clear_crates(self, names: Collection[str]) -> None:
        """Take away the crates that can be seen from some places or bodies."""

        def is_seen(fault: AnyFault) -> bool:
            if not (
                isinstance(fault, Failure) and fault.failure == 'blocked_aisle' and fault.lane
            ):
                return False
            return self._is_in_sight(middle(*map(self._stage.world.pose_of, fault.lane)), names)

        self._run.bites.update(['crates taken away'] * self._run.injector.end(is_seen))

    def repair_building(self, names: Collection[str]) -> None:
        """End the faults of the doors and lifts among some names."""
        if self._run.terrain.building.automatic.union(self._stage.world.lifts) & {*names}:
            self._run.bites['building repairs'] += self._run.injector.end(
                lambda x: (
                    x.lift in names if isinstance(x, LiftRecall) else isinstance(x, SilentBuilding)
                )
            )

    def rename(self, place: str, to: str) -> None:
        """Give a place, by its first name, another one."""
        self._names[place] = to
        self._apply_site()

    def mark_spill(self, place: str) -> None:
        """Keep robots out of the floor around a place."""
        at = self._stage.world.pose_of(place)
        corners = ((-1, -1), (1, -1), (1, 1), (-1, 1))
        self.spills[f'spill_{next(self._numbers)}'] = {
            'kind': 'keep_out',
            'level': at.level,
            'polygon': [(at.x + SPILL_M * x, at.y + SPILL_M * y) for x, y in corners],
        }
        self._apply_site()

    @property
    def areas(self) -> set[str]:
        """The names of all areas of the site as it is now."""
        return {*self._stage.world.areas, *self.spills} - self._removed

    def wipe_up(self, area: str) -> None:
        """Remove the area of a spill, or one that the site has had from the start."""
        if self.spills.pop(area, None) is None:
            self._removed.add(area)
        self._apply_site()

    def _apply_site(self, change: int = 0) -> None:
        """Give the team the site with the present spills, and again until it has taken that."""
        if change not in (0, self._site_changes):
            return
        self._site_changes += 1
        fields = self._stage.world.model_dump(exclude_defaults=True)
        kept = {k: x for k, x in fields.get('areas', {}).items() if k not in self._removed}
        world = World.model_validate(renamed(fields, self._names) | {'areas': kept | self.spills})
        again = partial(
            self._run.agenda.after, PATIENCE_S / 4, partial(self._apply_site, self._site_changes)
        )
        self.ask('apply_site', lambda _: self.client.apply_site(world_text(world)), again)


def renamed(value: Any, names: Mapping[str, str]) -> Any:
    """Return plain data with some names replaced, wherever they occur."""
    if isinstance(value, dict):
        new = {names.get(key, key): renamed(one, names) for key, one in value.items()}
        return new | {key: value[key] for key in value.keys() & {'kind'}}  # `dock` is both.
    if isinstance(value, list | tuple):
        return type(value)(renamed(one, names) for one in value)
    return names.get(value, value) if isinstance(value, str) else value


def _is_clear(at: Pose2D, bodies: Collection[Any]) -> bool:
    """Whether something can be put down at a pose without getting in the way of some bodies."""
    return all(separation(at, x.pose) > CLEAR_M / (1 + _is_idle(x)) for x in bodies)


def _is_idle(body: object) -> bool:
    return isinstance(body, KinematicBody) and body.work is None
