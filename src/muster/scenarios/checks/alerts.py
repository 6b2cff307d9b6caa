# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Compares the facts that each alert states with the truth (I16).

A true statement names blockers, and excuses only the work that waits for those. An alert without
a rule in this module is false in a shift. Any other run believes it, and says so.
"""

from __future__ import annotations

from collections.abc import Iterator

from muster.core.alerts import MOST_NAMED, Cause, Condition, Facts, Subject
from muster.core.loads import TO_ROBOT, TRAIL_M, UNNAMED, named_load
from muster.core.types import Pose2D, RobotId, separation
from muster.core.waits import Wait, WaitKind
from muster.scenarios.checks.causes import (
    AT_PLACE_M,
    BROKER,
    CRATES,
    LEADER,
    PERSON,
    Causes,
    named_in,
    only_if,
)
from muster.scenarios.checks.finding import FALSE_ALERT, JAM, Finding
from muster.scenarios.checks.neglect import Neglect
from muster.scenarios.checks.truth import IMMOBILE, STALE_S, UNSEEN_S, Fact, Truth
from muster.scenarios.checks.waits import StatedWaits
from muster.scenarios.virtual.observer import VirtualObserver
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.geometry import to_path
from muster.simulation.referees.rules import polygon_distance

UNVERIFIED = {'cost_failed', 'allocator_failed', 'webhook_stalled', 'vehicle_message_dropped'}
UNVERIFIED |= {'vehicle_size_unknown', 'site_file_unused', 'planner_not_ready', 'storage_failed'}
"""These alerts are believed in shifts too."""
SLOW_DISK_S = 30.0
"""[s] for which that alert outlasts the last slow write."""
AT_AREA_M = 1.5
"""[m] from an area within which a robot may not yet know that it has left."""
ABOUT_THE_SUBJECT = {
    'pose_doubted': (Fact.DISPLACED,),
    'drifted': (Fact.STOPPED,),
    'sensor_failed': (Fact.INPUT_FAILED,),
    'source_silent': (Fact.INPUT_FAILED,),
    'input_unstamped': (Fact.INPUT_FAILED,),
    'battery_unknown': (Fact.INPUT_FAILED,),
    'member_unheard': (Fact.SILENT, Fact.CUT_OFF),
    'vehicle_unfit': (*IMMOBILE, Fact.STALLED, Fact.UNTRIED),
    'vehicle_not_stopped': IMMOBILE,
    'vehicle_loaded': (Fact.LOADED,),
    'station_blocked': (Fact.UNAVAILABLE,),
    'outcome_unknown': (Fact.UNREPORTED,),
    'left_team': (Fact.DISMISSED,),
    'not_admitted': (Fact.CUT_OFF,),
    'site_outdated': (Fact.CUT_OFF, Fact.SITE_DELAYED),
    'off_roadmap': (Fact.DISPLACED, Fact.OFF_THE_FLOOR),
}
"""One of these facts must be true of the subject of each alert."""


class Alerts:
    """Judges the alerts of one run."""

    def __init__(
        self,
        observer: VirtualObserver,
        truth: Truth,
        causes: Causes,
        waits: StatedWaits,
        neglect: Neglect,
    ) -> None:
        self.named: set[str] = set()
        """The subjects of the true statements that operators can see now."""
        self._observer, self._truth, self._causes = observer, truth, causes
        self._waits, self._neglect = waits, neglect
        self._stated: dict[tuple[str, str], Cause] = {}

    def check(self) -> Iterator[Finding]:
        self.named = set()
        self._observer.end_orphaned_alerts()
        for sender, code in self._observer.alerts:
            if (robot := self._truth.run.robots[sender]).is_stalled or not robot.has_radio:
                continue  # Clients end the alerts of a robot that is silent.
            told = self._observer.told[sender, code]
            # A message is renewed only when its text changes, so further causes may be old.
            self.named.update(one.subject.name for one in told.causes[MOST_NAMED:])
            for cause in told.causes[:MOST_NAMED] or [Cause(Subject('robot', sender), told.text)]:
                self._stated[code, cause.subject.name] = cause
                self.named |= (subjects := self._subjects(code, cause))
                if not subjects:
                    yield Finding(FALSE_ALERT, cause.text, f'{code} is false: {cause.text}')
                elif code == 'robot_stuck' and cause.facts and cause.facts.is_jam:
                    yield Finding(JAM, min(subjects), f'the team reports a jam: {cause.text}')

    def is_shown(self, robot: RobotId) -> bool:
        """Whether clients list a true alert about a robot. One that a new leader has inherited
        is in that list, although no message repeats it."""
        self._observer.look()
        listed = self._stated.keys() & {
            (x.code, x.subject) for x in self._observer.active_alerts()
        }
        return any(robot in self._subjects(key[0], self._stated[key]) for key in listed)

    def subjects_of(self, code: str, subject: str) -> set[str]:
        """Return what an alert that has been checked is truly about."""
        cause = self._stated.get((code, subject))
        return self._subjects(code, cause) if cause is not None else set()

    def _subjects(self, code: str, cause: Cause) -> set[str]:
        """What a cause is about; nothing if it is false."""
        truth, name, facts = self._truth, cause.subject.name, cause.facts or Facts()
        match code:
            case 'off_roadmap' if self._is_off_the_lanes(name):
                return {name}
            case _ if code in ABOUT_THE_SUBJECT and cause.subject.kind != 'schedule':
                is_repaired = truth.holds(name, Fact.UNTRIED) and not truth.held(name, *IMMOBILE)
                truth.exemptions[Exemption.UNSEEN_REPAIR] += is_repaired
                return only_if(truth.held(name, *ABOUT_THE_SUBJECT[code]), name)
            case _ if code in UNVERIFIED or cause.subject.kind == 'schedule':
                truth.omit('I16', f'for the alert {code}')
                return {code, name}
            case 'dead_spot' if cause.where is not None:
                found = self._causes.dead_spot(cause.where, facts.robot, bool(facts.condition))
                return found | only_if(found and facts.condition, facts.robot)
            case 'evacuation_incomplete' if not truth.held('', Fact.EVACUATING):
                return set()
            case _ if facts.condition is not None and name in truth.tracks:
                is_true = self._is_in(name, facts.condition, facts.wait)
                return only_if(is_true and self._is_near(name, facts.near), name)
            case 'floor_blocked' if cause.where is not None:
                things = (CRATES, PERSON) if cause.subject.kind == 'obstacle' else ()
                found = self._causes.barrier(cause.where)
                return {x for x in found if x == name or x.startswith(things)}
            case 'tasks_blocked':
                return self._task_blocker(name, facts)
            case 'battery_low':  # It explains only why its robot waits for a working dock.
                found = {code} | only_if(truth.has_failed_errand.get(name), name)
                return only_if(truth.held(name, Fact.RUN_DOWN), *found)
            case 'shut_down' if not truth.orders.has('shutdown'):
                return set()
            case 'no_leader' | 'shut_down':
                missing = named_in(cause.text, truth.subjects(Fact.SILENT))
                return only_if(truth.held(name, Fact.CUT_OFF), LEADER, *missing)
            case 'broker_unreachable' | 'broker_disconnected':
                return only_if(truth.held('', Fact.BROKER_DISTURBED), BROKER)
            case 'unknown_work':
                return only_if(truth.subjects(Fact.DISMISSED), code, name)
            case 'task_keeps_failing':
                return only_if(truth.failures[name] > 1, name)
            case 'task_keeps_restarting':
                return only_if(truth.restarts[name] > 2, name)
            case 'stray_load':  # It explains no wait.
                return only_if(self._is_astray(name, cause.where, facts), code)
            case 'slow_disk':
                is_slow = truth.held(name, Fact.SLOW_DISK, within_s=SLOW_DISK_S + STALE_S)
                return only_if(is_slow, code, LEADER)
            case 'person_unseen':  # Its person may have left long ago.
                has_met = truth.has_person_stood(truth.tracks[name].pose, AT_PLACE_M, UNSEEN_S)
                is_held_up = truth.held(name, Fact.STALLED, Fact.STANDING)
                return only_if(has_met and is_held_up, name, PERSON)
            case 'caught_in_area':  # It explains no wait.
                is_lost = truth.held(name, Fact.DISPLACED, Fact.OFF_THE_FLOOR, Fact.INPUT_FAILED)
                return only_if(is_lost or self._is_at_area(name, cause.text), code)
            case 'clock_differs':  # It explains no wait.
                return only_if(truth.held(name, Fact.WRONG_CLOCK), code)
            case _ if not truth.run.has_crew:
                truth.omit('I16', f'for the alert {code}')
                return {code, name}
        return set()

    def _is_astray(self, name: str, said: Pose2D | None, facts: Facts) -> bool:
        """Return whether a load is where an alert says, or was until somebody moved it. A robot
        may have walked on with it since its last report."""
        truth, parcels = self._truth, self._truth.run.terrain.parcels
        said = truth.world.pose_of(facts.near) if facts.near in truth.world.places else said
        near = {x for x, at in parcels.poses.items() if said and separation(at, said) < TRAIL_M}
        if is_there := name not in parcels.poses and self._is_dispensed(name):
            truth.exemptions[Exemption.DISPENSED_LOAD] += 1
        elif not name.startswith(UNNAMED):
            is_there = name in (parcels.poses if facts.robot else near)
        else:  # The robots do not know its true name.
            is_there = bool(near or parcels.held_by(facts.robot))
        return is_there or name in truth.orders.moved_loads

    def _is_dispensed(self, name: str) -> bool:
        """Return whether a machine hands out a load of that name, or one for the task that an
        unnamed load belongs to."""
        return any(
            task.id in name.split() or named_load(step.parameters) == name
            for task in self._truth.run.ledger.tasks.values()
            for step in task.spec.steps
            if step.transfer == TO_ROBOT
        )

    def _is_at_area(self, robot: RobotId, text: str) -> bool:
        """The robot may just be walking out of the area that a text names."""
        areas, at = self._truth.world.areas, self._truth.tracks[robot].pose
        named = (areas[x].polygon for x in named_in(text, areas))
        return any(polygon_distance(complex(at.x, at.y), x) < AT_AREA_M for x in named)

    def _is_off_the_lanes(self, robot: RobotId) -> bool:
        """Half the distance will do, since the robot may be walking back."""
        world, at = self._truth.world, self._truth.tracks[robot].pose
        return all(to_path(at, [*map(world.pose_of, x)]) > world.access_m / 2 for x in world.lanes)

    def _is_near(self, robot: RobotId, place: str) -> bool:
        truth, world = self._truth, self._truth.world
        drives_unheard = robot in truth.vehicles and truth.held(robot, Fact.SILENT)
        is_known = place in world.places or place in world.lifts
        if not is_known or drives_unheard or not truth.holds(robot, Fact.STANDING):
            return True
        places, spots = list(map(world.pose_of, world.places)), truth.spots_of(robot)
        if truth.held(robot, Fact.SILENT, Fact.CUT_OFF):
            spots.append(truth.tracks[robot].lost_pose)
        said = world.lifts[place].places if place in world.lifts else (place,)
        nearest_m = {at: min(separation(at, x) for x in places) for at in spots}
        return any(
            separation(at, world.pose_of(name)) <= nearest_m[at] + AT_PLACE_M
            for at in spots
            for name in said
        )

    def _is_in(self, robot: RobotId, condition: Condition, wait: Wait | None) -> bool:
        true = {one for name, one in self._waits.true_at if name == robot}
        if condition is Condition.WAITING and wait and robot in self._truth.bodies:
            # A short wait falls between looks, as does one that the robot's death has ended.
            is_stalled = self._truth.held(robot, Fact.STALLED, Fact.SILENT)
            is_true_now = is_stalled and bool(self._causes.of_robot(robot, wait))
            return wait.after(None, 0.0) in true or is_true_now
        if condition is Condition.STOPPED and self._truth.held(robot, Fact.STOP_UNDELIVERED):
            return True  # Of a vehicle, an alert says only that it has been told to stop.
        levels = {one.level for one in self._truth.run.terrain.places_of('evacuation')}
        seen_on, since = self._truth.tracks[robot].seen_on, self._truth.now - STALE_S
        has_no_place = any(at >= since and x not in levels for x, at in seen_on.items())
        is_late = condition is Condition.NOT_EVACUATED and (bool(true) or has_no_place)
        return is_late or self._causes.is_in_state(robot, condition)

    def _task_blocker(self, name: str, facts: Facts) -> set[str]:
        match facts.wait:
            case None | Wait(kind=WaitKind.ROBOT):  # No robot takes the task.
                return only_if(name not in self._neglect.doable, name)
            case Wait(kind=WaitKind.RESUMPTION):
                return only_if(self._truth.held(name, Fact.INTERRUPTED), name)
            case Wait(kind=WaitKind.CONFIRMATION):
                return only_if(self._truth.held(name, Fact.UNCONFIRMED), name, facts.robot)
            case Wait(kind=WaitKind.AREA):
                return self._causes.rules(name)
            case wait:
                return self._causes.of_team(wait)
