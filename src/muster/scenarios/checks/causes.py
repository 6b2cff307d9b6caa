# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares a stated wait with what is really there.

The result of a comparison is the set of *blockers*: the robots, tasks and things that the wait is
truly for. A false wait has none.
"""

from __future__ import annotations

import re
from collections.abc import Collection, Iterable

from muster.core.alerts import Condition
from muster.core.coordinator.execution.evacuation import NONE_MARKED
from muster.core.coordinator.radio.crossings import TOO_FEW
from muster.core.coordinator.radio.service import spot_name
from muster.core.floor.fences import KEPT_CLEAR, Fence
from muster.core.floor.messages import Immobility, Obstruction
from muster.core.ledger.jobs.claims import IN_USE, NOT_THERE
from muster.core.ledger.jobs.exclusion import OCCUPIED
from muster.core.ledger.jobs.steps import RUNNING
from muster.core.ledger.task import Task
from muster.core.loads import CARRY, PICK, named_load
from muster.core.progress.obstructions import wait_for
from muster.core.stations import OUT_OF_SERVICE, members_of, steps_of
from muster.core.types import Pose2D, RobotId, TaskState, separation
from muster.core.waits import Wait, WaitKind
from muster.runtime.files import world_file
from muster.runtime.routes import roadmap_of
from muster.scenarios.checks.orders import lane_name
from muster.scenarios.checks.truth import IMMOBILE, STALE_S, UNSEEN_S, Fact, Truth
from muster.simulation.referees.absences import SPOT_ERROR_M
from muster.simulation.referees.checker import poses_of
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.geometry import to_path

TIME, LEADER, PAUSE = '<time>', '<leader>', '<pause>'
EVACUATION, BROKER = '<evacuation>', '<broker>'
"""Blockers without a name of their own. A wait for `TIME` ends by itself."""
CRATES, PERSON = '<crates>', '<person>'
ON_STOP_M = 0.7
"""[m] from a stop within which one body keeps another off it."""
AT_THING_M = 4.0
"""[m] from crates, a door or a lift within which a body may be held up by it."""
AT_PLACE_M = 5.0
"""[m] by which a thing may be farther from the place that names it than from the nearest place."""
IN_THE_WAY_M = 3.0
"""[m] from a route within which a body, or its floor, may be in the way."""
BACKS_OFF_M = 8.0
"""[m] that a vehicle may have backed off from the lane that it needs."""
SENSED_M = 1.5
"""[m] within which a teammate or a person may count as an obstacle."""
OF_ITS_TASK = {WaitKind.PARTNER, WaitKind.CONFIRMATION, WaitKind.HELP}
OF_ITS_TASK |= {WaitKind.STATION, WaitKind.OUTCOME, WaitKind.LOAD}
STATES = {
    Condition.SILENT: (Fact.SILENT, Fact.CUT_OFF),
    Condition.HAS_LEFT: (Fact.DISMISSED,),
    Condition.FALLEN: (Fact.FALLEN,),
    Condition.STOPPED: (Fact.STOPPED,),
    Condition.UNFIT: (Fact.DEFECTIVE, Fact.DISPLACED, Fact.FALLEN, Fact.STOPPED, Fact.RUN_DOWN),
    Condition.PAUSED: (Fact.PAUSED, Fact.TEAM_PAUSED),
    Condition.TEAM_PAUSED: (Fact.TEAM_PAUSED,),
    Condition.SENT_HOME: (Fact.SENT_HOME,),
    Condition.OFF_THE_FLOOR: (Fact.OFF_THE_FLOOR, Fact.SILENT, Fact.CUT_OFF),
    Condition.WAITING: (Fact.STALLED, Fact.STANDING),
    Condition.STALLED: (Fact.STALLED,),
    Condition.PARKED: (Fact.STANDING,),
    Condition.NOT_EVACUATED: (*IMMOBILE, Fact.TEAM_PAUSED, Fact.STALLED, Fact.STANDING),
}
"""What waits and alerts say of a robot, and the facts of which one must then be true."""
FORGOTTEN_S = 3600.0
"""[s] for which a team remembers a spot that a robot has retreated from."""


def named_in(listing: str, names: Iterable[str]) -> set[str]:
    """Those of some names that a field of a wait lists."""
    return {x for x in names if x in listing and re.search(rf'\b{re.escape(x)}\b', listing)}


def only_if(condition: object, *blockers: str) -> set[str]:
    """Some blockers if a condition holds, and otherwise none."""
    return set(blockers) if condition else set()


class Causes:
    """Judges the waits of one run."""

    def __init__(self, truth: Truth) -> None:
        self._truth = truth
        self._obstructions: dict[Wait, dict[Immobility, Obstruction]] = {}

    def of_robot(self, robot: RobotId, wait: Wait) -> set[str]:
        """The true blockers behind the wait of a robot."""
        truth, by = self._truth, wait.blocked_by
        others, is_cut_off = truth.tracks.keys() - {robot}, truth.held(robot, Fact.CUT_OFF)
        own = [task for task in truth.tasks.values() if robot in truth.crew_of(task)]
        body = truth.bodies[robot]
        match wait.kind:
            case WaitKind.FLOOR if by and by not in truth.tracks:
                return self._recorded_dead_spot(by)
            case WaitKind.FLOOR if not wait.detail:
                named = others & {by} if by else others
                found = {one for one in named if self.is_in_the_way(one, robot)}
                found |= only_if(by in others and self._take_turns(by, robot), by)
                return found | only_if(is_cut_off and not by, LEADER)
            case WaitKind.ZONE | WaitKind.DOCK | WaitKind.TOOL:
                return (self._users(wait) - {robot}) | only_if(is_cut_off, LEADER)
            case WaitKind.DOOR | WaitKind.LIFT:
                return self._door_or_lift(robot, by)
            case WaitKind.OBSTACLE:
                return self._obstacles(robot)
            case WaitKind.PERSON:  # It may wait aside, so its route need not lead to its stop.
                stops = poses_of(body.work.spec.stops, body) if body.work else ()
                here, route = truth.tracks[robot].pose, roadmap_of(truth.world).route
                ways = self._route_of(robot), *([here, *route(here, x), x] for x in stops)
                is_true = any(map(truth.has_person_held_up, ways))
                return only_if(is_true, PERSON) or truth.taken_for_people(robot)
            case WaitKind.EVACUATION_PLACE:
                return self._lack_of_refuge(robot, wait.detail)
            case WaitKind.LEADER:
                return only_if(is_cut_off, LEADER)
            case WaitKind.RADIO:
                return self._no_crossing(robot, wait)
            case WaitKind.INPUT:
                is_faulty = truth.held(robot, Fact.DEFECTIVE, Fact.INPUT_FAILED, Fact.DISPLACED)
                is_faulty |= by == 'people' and truth.run.terrain.people_near(robot) is None
                return only_if(is_faulty, robot) | only_if(is_cut_off, LEADER)
            case WaitKind.SKILL:
                kinds = (x.spec.kind for x in own if x.id == truth.task_of(robot))
                return only_if(body.work and by in (body.work.spec.kind, *kinds), robot)
            case WaitKind.OTHER:  # It names a failed errand, or a load in stopped hands.
                keeps_load = truth.held(robot, Fact.STOPPED) and truth.held(robot, Fact.LOADED)
                return only_if(keeps_load or truth.has_failed_errand.get(robot), robot)
            case WaitKind.HELP if truth.held(robot, Fact.TAKEN):
                return {robot}
            case WaitKind.STATION if wait.detail == KEPT_CLEAR:
                return self._of_machine(by)
            case kind if kind in OF_ITS_TASK:
                return {one for task in own for one in self.of_task(task, wait)}
        return self.of_team(wait)

    def of_vehicle(self, vehicle: RobotId, wait: Wait) -> set[str]:
        """The true blockers behind the wait of a vehicle."""
        truth = self._truth
        if wait.kind is WaitKind.ROUTE:
            areas = self.rules(' '.join(truth.subjects(Fact.KEEP_OUT)))
            return areas | truth.subjects(Fact.CLOSED) | (truth.vehicles.keys() - {vehicle})
        for name in (x for x in truth.ledger.stations if wait.blocked_by == Fence(x).name):
            return self._of_machine(name)
        if wait.kind is not WaitKind.FLOOR or wait.blocked_by not in truth.tracks.keys() - {
            vehicle
        }:
            return set()
        # A vehicle knows only what was sent to it, so it may need any lane that is near, or
        # on the way to its work.
        lanes = (list(map(truth.world.pose_of, ends)) for ends in truth.world.lanes)
        here, roadmap = truth.tracks[vehicle].pose, roadmap_of(truth.world)
        near = [x for x in lanes if to_path(here, x) < BACKS_OFF_M]
        stops = (stop for task in truth.ledger.held_by(vehicle) for stop in task.spec.stops)
        near += ([here, *roadmap.route(here, at)] for at in map(roadmap.pose_of, stops) if at)
        return only_if(self.is_in_the_way(wait.blocked_by, vehicle, *near), wait.blocked_by)

    def of_task(self, task: Task, wait: Wait) -> set[str]:
        """The true blockers behind the wait of a task."""
        truth, by, spec = self._truth, wait.blocked_by, task.spec
        crew, mates = truth.crew_of(task), {x.id for x in truth.ledger.setting_out_with(task)}
        mates.update(k for k, x in truth.tasks.items() if task.hand_over and x.hand_over)
        mates &= truth.tasks.keys() - {task.id}
        match wait.kind:
            case WaitKind.ROBOT:  # I15 checks that none of them is free for it.
                return {task.id, *(x for x in truth.tracks if spec.robot in ('', x))}
            case WaitKind.QUEUE:
                ahead = named_in(wait.detail, truth.tasks) - {task.id}
                is_busy = truth.held(by, Fact.AT_WORK) or by in truth.ledger.duty.crossings
                return only_if(by in crew and (ahead or is_busy), by, *ahead)
            case WaitKind.DOCK:
                return only_if({*by.split(', ')} <= {*truth.world.docks()}, *crew)
            case WaitKind.TOOL:
                return self._users(wait) - crew
            case WaitKind.PARTNER:
                return only_if(spec.robots_needed > 1 or mates, *crew, *mates)
            case WaitKind.READINESS if by not in truth.tracks:  # A squad has not begun its part.
                mate = truth.tasks[wait.detail] if wait.detail in mates else None
                is_due = mate and mate.robot == by and mate.state is TaskState.AWARDED
                return only_if(is_due, wait.detail)
            case WaitKind.STOP if by not in truth.tracks:  # A squad has not given it back.
                return only_if(task.trouble and task.is_held and by == task.robot, task.id, *crew)
            case WaitKind.READINESS | WaitKind.STOP:
                return crew.union(*(truth.crew_of(truth.tasks[x]) for x in mates)) & {by}
            case WaitKind.JOINT_AWARD | WaitKind.MEETING_PLACE:
                return mates & {by}
            case WaitKind.STATION if wait.detail == KEPT_CLEAR:
                return self._of_machine(by)
            case WaitKind.STATION:
                return self._of_station(task, wait)
            case WaitKind.LOAD if by in truth.tasks:
                return only_if(any(one.into for one in truth.tasks[by].spec.steps), by)
            case WaitKind.LOAD:
                return only_if(truth.run.terrain.parcels.all_held_by(by), by)
            case WaitKind.CONTACT:
                named = (x for x, robot in truth.run.robots.items() if by in (x, robot.squad))
                return only_if(any(truth.held(x, Fact.CUT_OFF) for x in named), LEADER)
            case WaitKind.OUTCOME:
                return only_if(truth.held(task.id, Fact.UNREPORTED), task.id)
            case WaitKind.CONFIRMATION:
                return only_if(truth.held(task.id, Fact.UNCONFIRMED), task.id, *crew)
            case WaitKind.HELP:
                asking = {one.robot for one in truth.ledger.duty.inbox if one.task_id == task.id}
                return asking | {x for x in (*crew, spec.robot) if truth.held(x, Fact.TAKEN)}
            case WaitKind.RESUMPTION:
                return only_if(truth.held(task.id, Fact.INTERRUPTED), task.id)
            case WaitKind.PREDECESSOR:
                before = (*spec.predecessors, *truth.ledger.ordered_before(task))
                return only_if(by in before and by in truth.tasks, by)
            case WaitKind.START_TIME:
                return only_if(spec.earliest_start_s > truth.run.node_time - STALE_S, TIME)
            case WaitKind.FILES:
                return truth.subjects(Fact.DISMISSED)
        return self.of_team(wait)

    def is_in_state(self, robot: RobotId, condition: Condition) -> bool:
        """Whether a robot has lately been in some condition."""
        return any(self._truth.held(x, *STATES[condition]) for x in (robot, ''))

    def barrier(self, at: Pose2D) -> set[str]:
        """The crates, people, doors and lifts that may be blocking a route at some spot."""
        truth, found = self._truth, []
        for within_s in (STALE_S, UNSEEN_S):
            broken = truth.subjects(Fact.BROKEN, within_s=within_s)
            crates = map(_crates_name, truth.crates_near(at, AT_PLACE_M, within_s))
            found.append({*crates, *(x for x in broken if self._is_at(x, at, AT_PLACE_M))})
            found[-1] |= only_if(truth.has_person_stood(at, SENSED_M, within_s), PERSON)
        truth.exemptions[Exemption.UNSEEN_REPAIR] += bool(found[1] and not found[0])
        return found[1]

    def dead_spot(self, spot: Pose2D, robot: RobotId = '', is_silent: bool = False) -> set[str]:
        """A spot, if a robot has truly fallen silent there, or else has retreated from it."""
        truth, absences = self._truth, self._truth.run.absences
        return {
            f'<dead spot> of {one.robot}'
            for one in absences.recent
            if robot in ('', one.robot) and (is_silent or absences.may_have_retreated(one))
            if truth.now - one.seen_s < STALE_S + (0.0 if is_silent else FORGOTTEN_S)
            if any(separation(at, spot) < SPOT_ERROR_M for at in one.spots)
        }

    def note_obstructions(self) -> None:
        """Remember the data from which robots derive their waits for whatever blocks the floor."""
        machines = filter(None, (one.coordinator for one in self._truth.run.robots.values()))
        for one in (x for machine in machines for x in machine.obstructions.all):
            self._obstructions.setdefault(wait_for(one), {})[one.cause] = one

    def _behind(self, one: Obstruction) -> set[str]:
        if one.barrier is not None:
            return self.barrier(one.barrier.at)
        if one.floor:
            return only_if(self.is_in_state(one.robot, Condition[one.cause.name]), one.robot)
        return self._recorded_dead_spot(one.robot)

    def _recorded_dead_spot(self, name: str) -> set[str]:
        spots = (x.at for x in self._truth.ledger.duty.dead_spots if spot_name(x.at) == name)
        return {blocker for at in spots for blocker in self.dead_spot(at)}

    def _of_station(self, task: Task, wait: Wait) -> set[str]:
        """The stock of a station is what was reported and counted."""
        truth, ledger, found = self._truth, self._truth.ledger, set[str]()
        truth.omit('I16', 'for the stock of stations')
        for name in members_of(wait.blocked_by, ledger.station_configs()):
            station, names = ledger.stations[name], {name, wait.blocked_by}
            amounts = {
                key: sum(x.amount for x in job.visits if x.wanted in (name, station.config.group))
                for key, job in ledger.job_records.items()
            }
            if wait.detail == OCCUPIED:
                robots = station.in_reach or station.occupants
                found |= only_if(robots, name, *robots)
            elif wait.detail not in (IN_USE, RUNNING):
                is_short = min(station.available, station.room) < amounts.get(task.id, 1)
                is_out = station.state in OUT_OF_SERVICE or wait.detail == NOT_THERE
                found |= only_if(is_short or is_out, *names)
            elif (command := station.open_command) is not None:
                found |= {name, command.task_id} | only_if(command.state == 'sent', TIME)
            if wait.detail == IN_USE:
                fetching = (x.id for x in ledger.held_tasks() if _fetches(x, station.loads))
                found |= {*filter(amounts.get, amounts), *fetching} - {task.id}
        return found

    def _of_machine(self, name: str) -> set[str]:
        """The command for which a machine's reach is kept clear, or the robots that it awaits."""
        station = self._truth.ledger.stations.get(name)
        if station is None or (command := station.open_command) is None:
            robots = (station.in_reach or ()) if station else ()
            return only_if(robots, name, *robots)
        return {name, command.task_id} | only_if(command.state == 'sent', TIME)

    def _no_crossing(self, robot: RobotId, wait: Wait) -> set[str]:
        """The absent members, or the shared load, for which a robot may not enter a mark."""
        truth, terrain = self._truth, self._truth.run.terrain
        if all(one.name != wait.blocked_by for one in terrain.marks):
            return set()
        if wait.detail == TOO_FEW:
            return truth.subjects(Fact.CUT_OFF) - {robot}
        return only_if(terrain.parcels.carriers_of(robot), robot)

    def _lack_of_refuge(self, robot: RobotId, detail: str) -> set[str]:
        truth, world = self._truth, self._truth.world
        marked = (name for name, one in world.places.items() if one.kind == world_file.EVACUATION)
        has_one = truth.tracks[robot].pose.level in {world.pose_of(x).level for x in marked}
        is_true = not (detail == NONE_MARKED and has_one) and truth.held('', Fact.EVACUATING)
        return only_if(is_true, robot, EVACUATION)

    def rules(self, listing: str) -> set[str]:
        """The areas in force, and the restrictions, that a wait lists."""
        truth = self._truth
        areas = named_in(listing, truth.subjects(Fact.KEEP_OUT))
        timed = only_if(any(truth.areas[x].until or truth.areas[x].cron for x in areas), TIME)
        return areas | timed | named_in(listing, truth.world.restrictions)

    def is_in_the_way(self, other: RobotId, robot: RobotId, *lanes: list[Pose2D]) -> bool:
        """Whether a body, its floor or the route that it is walking comes near a robot's route."""
        truth, route = self._truth, self._route_of(robot)
        spots = truth.spots_of(other)
        if truth.held(other, Fact.AT_WORK):
            spots += self._route_of(other)
        for strip in truth.ledger.floor[other].strips if other in truth.ledger.floor else ():
            spots += (Pose2D(at.real, at.imag, 0.0, strip.level) for at in strip.line)
        if any(to_path(at, x) < IN_THE_WAY_M for x in (route, *lanes) for at in spots):
            return True
        absences = truth.run.absences
        closed = (at for name, at in absences.closed_spots(STALE_S) if name == other)
        return any(to_path(at, route) < absences.reach_m for at in closed)

    def _take_turns(self, *robots: RobotId) -> bool:
        """Whether some robots are all at marked areas, of which the team may spare only one."""
        truth = self._truth
        return all(any(map(truth.run.absences.is_near_mark, truth.spots_of(x))) for x in robots)

    def _route_of(self, name: RobotId) -> list[Pose2D]:
        truth = self._truth
        ahead = truth.bodies[name].path if name in truth.bodies else truth.vehicles[name].route
        return [truth.tracks[name].pose, *ahead]

    def of_team(self, wait: Wait) -> set[str]:
        """The kinds that mean the same for a robot and for a task."""
        truth, by = self._truth, wait.blocked_by
        match wait.kind:
            case WaitKind.TURN:
                return only_if(by in truth.world.places, *truth.subjects(Fact.AT_WORK))
            case WaitKind.AREA:
                return self.rules(by)
            case WaitKind.ROUTE if '~' in by:
                return truth.subjects(Fact.CLOSED) & {lane_name(*by.split('~', 1))}
            case WaitKind.FLOOR | WaitKind.ROUTE:
                known = self._obstructions.get(wait.after(None, 0.0), {})
                return {blocker for one in known.values() for blocker in self._behind(one)}
            case WaitKind.PAUSE:
                return only_if(truth.held(by, Fact.PAUSED, Fact.TEAM_PAUSED), by or PAUSE)
            case WaitKind.EVACUATION:
                return only_if(truth.held('', Fact.EVACUATING), EVACUATION)
            case WaitKind.SITE:
                return only_if(truth.version > 1 and truth.subjects(Fact.CUT_OFF), LEADER)
        return set()

    def _users(self, wait: Wait) -> set[RobotId]:
        """Those who have a resource and a use for it, or who stand in it."""
        truth, names = self._truth, wait.blocked_by.split(', ')
        holders = {robot for name in names for robot in truth.users_of(name)}
        zones = next(iter(truth.run.robots.values())).config.zones
        inside = {
            x for x in truth.tracks if any(zones.at(at) in names for at in truth.spots_of(x))
        }
        busy = {x for x in holders if truth.held(x, Fact.AT_WORK) or truth.is_immobile(x, STALE_S)}
        return busy | inside if wait.blocked_by else set()

    def _door_or_lift(self, robot: RobotId, name: str) -> set[str]:
        truth, building = self._truth, self._truth.run.terrain.building
        if not self._is_at(name, truth.tracks[robot].pose, AT_THING_M):
            return set()
        is_coming = name in (*building.moving_lifts, *building.opening_doors)
        is_coming |= building.is_held_by_people(name, robot, truth.tracks[robot].pose.level)
        down = filter(truth.is_immobile, truth.bodies.keys() - {robot})
        found = {x for x in down if self._is_at(name, truth.tracks[x].pose, IN_THE_WAY_M)}
        return found | only_if(truth.held(name, Fact.BROKEN), name) | only_if(is_coming, TIME)

    def _is_at(self, name: str, here: Pose2D, metres: float) -> bool:
        world = self._truth.world
        spots = [world.door_pose(door) for door in world.doors if door.name == name]
        spots += map(world.pose_of, world.lifts[name].places if name in world.lifts else ())
        return any(separation(here, at) <= metres for at in spots)

    def _obstacles(self, robot: RobotId) -> set[str]:
        """Crates nearby, a wall that has stopped the body, or somebody whom it senses nearby or
        on one of its stops."""
        truth, here = self._truth, self._truth.tracks[robot].pose
        sensed = truth.tracks.keys() - {robot} if truth.run.terrain.shows_neighbours else ()
        body = truth.bodies[robot]
        stops = poses_of(body.work.spec.stops, body) if body.work else ()
        return {
            *map(_crates_name, truth.crates_near(here, AT_THING_M)),
            *only_if(truth.has_person_stood(here, SENSED_M), PERSON),
            *only_if(truth.now - body.bumped_at < STALE_S, robot),
            *(
                x
                for x in sensed
                for at in stops
                if separation(at, truth.tracks[x].pose) < ON_STOP_M
            ),
            *(one for one in sensed if separation(here, truth.tracks[one].pose) < SENSED_M),
        }


def _fetches(task: Task, loads: Collection[str]) -> bool:
    """Whether a task's present step is to take one of some loads, wherever that lies."""
    step = steps_of(task.spec)[task.progress.step if task.progress else 0 :][:1]
    return any(x.kind in (PICK, CARRY) and named_load(x.parameters) in loads for x in step)


def _crates_name(at: Pose2D) -> str:
    return f'{CRATES} at {at.x:.1f}, {at.y:.1f}'
