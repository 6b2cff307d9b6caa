# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares a stated wait with what is really there.

The result of a comparison is the set of *blockers*: the robots, tasks and things that the wait is
truly for. A false wait has none. So has a kind of wait that no shift gives a cause for.
"""

from __future__ import annotations

import re

from muster.core.ledger.task import Task
from muster.core.types import LEVEL_MARK, Pose2D, RobotId, separation
from muster.core.waits import Wait, WaitKind
from muster.runtime.files import world_file
from muster.runtime.routes import roadmap_of
from muster.scenarios.shifts.checks.truth import STALE_S, UNSEEN_S, Fact, Truth
from muster.scenarios.shifts.orders import lane_name
from muster.simulation.referees.absences import SPOT_ERROR_M
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.geometry import to_path

TIME, LEADER, PAUSE, EVACUATION, BROKER = (
    '<time>',
    '<leader>',
    '<pause>',
    '<evacuation>',
    '<broker>',
)
"""Blockers without a name of their own. A wait for `TIME` ends by itself."""
CRATES = '<crates>'
AT_THING_M = 4.0
"""[m] from crates, a door or a lift within which a body may be held up by it."""
AT_PLACE_M = 5.0
"""[m] by which a thing may be farther from the place that names it than from the nearest place."""
IN_THE_WAY_M = 3.0
"""[m] from a route within which a body, or its floor, may be in the way."""
BACKS_OFF_M = 8.0
"""[m] that a vehicle may have backed off from the lane that it needs."""
SENSED_M = 1.5
"""[m] within which a teammate that a robot senses may count as an obstacle."""
STATES = {
    'is silent': (Fact.SILENT, Fact.CUT_OFF),
    'has fallen': (Fact.FALLEN,),
    'is stopped': (Fact.STOPPED,),
    'is unfit': (Fact.DEFECTIVE, Fact.DISPLACED, Fact.FALLEN, Fact.STOPPED),
    'is paused': (Fact.PAUSED, Fact.TEAM_PAUSED),
    'stands while the team is paused': (Fact.TEAM_PAUSED,),
    'is sent home': (Fact.SENT_HOME,),
    'is off the floor': (Fact.OFF_THE_FLOOR, Fact.SILENT, Fact.CUT_OFF),
    'is stuck': (Fact.STALLED, Fact.STANDING),
    'gets no further': (Fact.STALLED,),
    'does not get on': (Fact.STALLED, Fact.STANDING),
    'cannot make room': (Fact.STANDING,),
    'stands and cannot be asked to make room': (Fact.STANDING,),
}
"""What waits and alerts say of a robot, and the facts of which one must then be true."""
BARRIER = re.compile(r'(an obstacle|door|lift) (?:(.*?) )?near (.+?) blocks')
DEAD_SPOT = re.compile(rf'(?:dead spot|no radio) at ((-?\d+),(-?\d+)(?:{LEVEL_MARK}([^\s,]+))?)')
FORGOTTEN_S = 3600.0
"""[s] for which a team remembers a spot that a robot has retreated from."""


def words_of(text: str) -> set[str]:
    """The names that a text may contain."""
    return set(re.findall(r'\w+', text))


def only_if(condition: object, *blockers: str) -> set[str]:
    """Some blockers if a condition holds, and otherwise none."""
    return set(blockers) if condition else set()


class Causes:
    """Judges the waits of one shift."""

    def __init__(self, truth: Truth) -> None:
        self._truth = truth

    def of_robot(self, robot: RobotId, wait: Wait) -> set[str]:
        """The true blockers behind the wait of a robot."""
        truth, by = self._truth, wait.blocked_by
        others, is_cut_off = truth.tracks.keys() - {robot}, truth.held(robot, Fact.CUT_OFF)
        own = [task for task in truth.tasks.values() if robot in truth.crew_of(task)]
        match wait.kind:
            case WaitKind.FLOOR if DEAD_SPOT.search(by):
                return self.dead_spot(by)
            case WaitKind.FLOOR if not wait.detail:
                named = others & {by} if by else others
                found = {one for one in named if self.is_in_the_way(one, robot)}
                found |= only_if(by in others and self._take_turns(by, robot), by)
                return found | only_if(is_cut_off and not by, LEADER)
            case WaitKind.ZONE | WaitKind.DOCK | WaitKind.TOOL:
                return (self._users(wait) - {robot}) | only_if(is_cut_off, LEADER)
            case WaitKind.DOOR | WaitKind.LIFT:
                return self._door_or_lift(robot, wait)
            case WaitKind.OBSTACLE:
                return self._obstacles(robot)
            case WaitKind.EVACUATION_PLACE:
                return self.lack_of_refuge(robot, wait.detail)
            case WaitKind.LEADER:
                return only_if(is_cut_off, LEADER)
            case WaitKind.RADIO:
                return self._no_crossing(robot, wait)
            case WaitKind.INPUT:
                is_faulty = truth.held(robot, Fact.DEFECTIVE, Fact.DISPLACED)
                return only_if(is_faulty, robot) | only_if(is_cut_off, LEADER)
            case WaitKind.SKILL:
                work = truth.bodies[robot].work
                return only_if(work and work.spec.kind == by, robot)
            case WaitKind.PARTNER | WaitKind.CONFIRMATION | WaitKind.HELP:
                return {one for task in own for one in self.of_task(task, wait)}
        return self._of_team(wait)

    def of_vehicle(self, vehicle: RobotId, wait: Wait) -> set[str]:
        """The true blockers behind the wait of a vehicle."""
        truth = self._truth
        if wait.kind is WaitKind.ROUTE:
            areas = self.rules(' '.join(truth.subjects(Fact.KEEP_OUT)))
            return areas | truth.subjects(Fact.CLOSED) | (truth.vehicles.keys() - {vehicle})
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
        crew = truth.crew_of(task)
        match wait.kind:
            case WaitKind.ROBOT:  # I15 checks that none of them is free for it.
                return {task.id, *(x for x in truth.tracks if spec.robot in ('', x))}
            case WaitKind.QUEUE:
                ahead = (words_of(wait.detail) & truth.tasks.keys()) - {task.id}
                return only_if(by in crew and (ahead or truth.held(by, Fact.AT_WORK)), by, *ahead)
            case WaitKind.DOCK:
                return only_if(words_of(by) <= {*truth.world.docks()}, *crew)
            case WaitKind.TOOL:
                return self._users(wait) - crew
            case WaitKind.PARTNER:
                return only_if(spec.robots_needed > 1, *crew)
            case WaitKind.READINESS | WaitKind.STOP:
                return crew & {by}
            case WaitKind.CONFIRMATION:
                return only_if(truth.held(task.id, Fact.UNCONFIRMED), task.id, *crew)
            case WaitKind.HELP:
                return {one.robot for one in truth.ledger.duty.inbox if one.task_id == task.id}
            case WaitKind.RESUMPTION:
                return only_if(truth.held(task.id, Fact.INTERRUPTED), task.id)
            case WaitKind.PREDECESSOR:
                return only_if(by in spec.predecessors and by in truth.tasks, by)
            case WaitKind.START_TIME:
                return only_if(spec.earliest_start_s > truth.run.node_time - STALE_S, TIME)
            case WaitKind.FILES:
                return truth.subjects(Fact.DISMISSED)
        return self._of_team(wait)

    def is_in_state(self, robot: RobotId, words: str) -> bool:
        """Whether a robot has lately been in the state with which some words begin."""
        facts = next((x for state, x in STATES.items() if words.startswith(state)), ())
        return robot in self._truth.tracks and any(
            self._truth.held(x, *facts) for x in (robot, '')
        )

    def barrier(self, text: str) -> set[str]:
        """The crates, the door or the lift that a text says are blocking a route."""
        truth, world, named = self._truth, self._truth.world, BARRIER.match(text)
        if named is None:
            return set()
        kind, name, place = named.groups()
        if kind != 'an obstacle':
            found = only_if(truth.held(name, Fact.BROKEN, within_s=UNSEEN_S), name)
            is_there = truth.held(name, Fact.BROKEN)
        elif place in world.places:
            crates = truth.crates_near(world.pose_of(place), AT_PLACE_M, UNSEEN_S)
            found = set(map(_crates_name, crates))
            is_there = bool(truth.crates_near(world.pose_of(place), AT_PLACE_M))
        else:
            return set()
        truth.exemptions[Exemption.UNSEEN_REPAIR] += bool(found) and not is_there
        return found

    def dead_spot(self, text: str) -> set[str]:
        """The spot that a text names, if a robot was truly cut off there as the text says."""
        truth, absences, named = self._truth, self._truth.run.absences, DEAD_SPOT.search(text)
        if named is None:
            return set()
        spot = Pose2D(float(named[2]), float(named[3]), 0.0, named[4] or '')
        robots, is_silent = words_of(text) & truth.bodies.keys(), 'fell silent' in text
        is_true = any(
            separation(at, spot) < SPOT_ERROR_M
            for one in absences.recent
            if robots <= {one.robot} and (is_silent or absences.may_have_retreated(one))
            if truth.now - one.seen_s < STALE_S + (0.0 if is_silent else FORGOTTEN_S)
            for at in one.spots
        )
        return only_if(is_true, f'<dead spot> at {named[1]}', *(robots if is_silent else ()))

    def _no_crossing(self, robot: RobotId, wait: Wait) -> set[str]:
        """The absent members, or the shared load, for which a robot may not enter a mark."""
        truth, terrain = self._truth, self._truth.run.terrain
        if all(one.name != wait.blocked_by for one in terrain.marks):
            return set()
        if 'majority' in wait.detail:
            return truth.subjects(Fact.CUT_OFF) - {robot}
        return only_if(terrain.parcels.carriers_of(robot), robot)

    def lack_of_refuge(self, robot: RobotId, text: str) -> set[str]:
        """The blockers of a robot that is said to have no evacuation place."""
        truth, world = self._truth, self._truth.world
        marked = (name for name, one in world.places.items() if one.kind == world_file.EVACUATION)
        has_one = truth.tracks[robot].pose.level in {world.pose_of(x).level for x in marked}
        is_true = not ('none is marked' in text and has_one) and truth.held('', Fact.EVACUATING)
        return only_if(is_true, robot, EVACUATION)

    def rules(self, text: str) -> set[str]:
        """The areas in force, and the restrictions, that a text names."""
        truth, names = self._truth, words_of(text)
        areas = names & truth.subjects(Fact.KEEP_OUT)
        drawn = (truth.world.areas[name] for name in areas & truth.world.areas.keys())
        timed = only_if(any(one.until or one.cron for one in drawn), TIME)
        return areas | timed | (names & truth.world.restrictions.keys())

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

    def _of_team(self, wait: Wait) -> set[str]:
        """The kinds that mean the same for a robot and for a task."""
        truth, by = self._truth, wait.blocked_by
        match wait.kind:
            case WaitKind.FLOOR:
                return only_if(self.is_in_state(by, wait.detail.removeprefix('it ')), by)
            case WaitKind.TURN:
                return only_if(by in truth.world.places, *truth.subjects(Fact.AT_WORK))
            case WaitKind.AREA:
                return self.rules(by)
            case WaitKind.ROUTE if '~' in by:
                return truth.subjects(Fact.CLOSED) & {lane_name(*by.split('~', 1))}
            case WaitKind.ROUTE:
                return self.barrier(wait.detail) or self.dead_spot(wait.detail)
            case WaitKind.PAUSE:
                return only_if(truth.held(by, Fact.PAUSED, Fact.TEAM_PAUSED), by or PAUSE)
            case WaitKind.EVACUATION:
                return only_if(truth.held('', Fact.EVACUATING), EVACUATION)
            case WaitKind.SITE:
                return only_if(
                    truth.crew.has_changed_site and truth.subjects(Fact.CUT_OFF), LEADER
                )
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

    def _door_or_lift(self, robot: RobotId, wait: Wait) -> set[str]:
        truth, world, name = self._truth, self._truth.world, wait.blocked_by
        here, building = truth.tracks[robot].pose, truth.run.terrain.building
        if wait.kind is WaitKind.LIFT:
            spots = [*map(world.pose_of, world.lifts[name].places)] if name in world.lifts else []
            is_coming = name in building.moving_lifts
        else:
            spots = [world.door_pose(door) for door in world.doors if door.name == name]
            is_coming = name in building.opening_doors
        if all(separation(here, at) > AT_THING_M for at in spots):
            return set()
        return only_if(truth.held(name, Fact.BROKEN), name) | only_if(is_coming, TIME)

    def _obstacles(self, robot: RobotId) -> set[str]:
        """Crates nearby, a wall that has stopped the body, or a teammate that it senses."""
        truth, here = self._truth, self._truth.tracks[robot].pose
        sensed = truth.tracks.keys() - {robot} if truth.run.terrain.shows_neighbours else ()
        return {
            *map(_crates_name, truth.crates_near(here, AT_THING_M)),
            *only_if(truth.now - truth.bodies[robot].bumped_at < STALE_S, robot),
            *(one for one in sensed if separation(here, truth.tracks[one].pose) < SENSED_M),
        }


def _crates_name(at: Pose2D) -> str:
    return f'{CRATES} at {at.x:.1f}, {at.y:.1f}'
