# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A modelled operator who acts only on alerts, does what they say, and is sometimes slow.

The operator ends a dead spot that an alert names, carries a stranded robot out of a marked area,
and acts on the `team_silent` that a server would post while no robot runs. If an incident has come
back, the operator takes the remedy that it offers in place of the alert's. Somebody who holds a
robot up for a second time is asked to step away, and leaves.
"""

from __future__ import annotations

import random
import re
from collections.abc import Iterator, Sequence
from functools import partial

from muster.client.incidents import incidents_of
from muster.core.alerts import OF_THE_LEADER, TEAM, Cause, Condition, Facts
from muster.core.ledger.loads.table import Location
from muster.core.loads import LIES_AT_M
from muster.core.progress.alerts import (
    DEAD_SPOT,
    KEEPS_FAILING,
    KEEPS_RESTARTING,
    OUTCOME_UNKNOWN,
    STATION_BLOCKED,
)
from muster.core.remedies import Remedy
from muster.core.stations import OUT_OF_SERVICE, members_of
from muster.core.types import RobotId, separation
from muster.core.waits import WaitKind
from muster.scenarios.virtual.link import VirtualLink
from muster.selftest.shifts.crew import Crew

WORKSHOP_S = 40.0
"""[s] for which a robot that was carried away stays off the floor."""
TEAM_SILENT, SILENT_S = 'team_silent', 15.0
"""The alert that an API server posts when it has heard no robot for so long [s]."""
SHUTDOWN, NIGHT_S = 'shutdown', 5.0
"""After this request of their own, operators switch all robots off for so long [s]."""
AT_ROBOT_M = 1.5
"""[m] from a robot within which somebody may be the one whom it waits for, and cannot see."""
REFILL_S = 180.0
"""[s] for which a task waits at an empty source, by when no load of the shift is to come."""
IN_SIGHT_M = 5.0
"""[m] from a robot within which the operator finds the person whom it waits for."""


class Operator:
    """Comes some time after an alert, and again for as long as that stays.

    Parameters
    ----------
    delays_s : each visit draws one.
    """

    def __init__(
        self, link: VirtualLink, crew: Crew, rng: random.Random, delays_s: Sequence[float]
    ) -> None:
        self.visits = 0
        self._link, self._run, self._crew = link, link.run, crew
        self._rng, self._delays_s = rng, delays_s
        self._coming: set[str] = set()
        """The codes of the alerts that the operator is on the way for."""
        self._heard_at = 0.0
        self._has_switched_off = False
        self._held_by_people: set[str] = set()
        """The robots that an alert has said to wait for a person."""

    def look(self) -> None:
        """Set out for each alert that is new."""
        observer = self._link.observer
        self._heard_at = self._run.agenda.now if observer.hosts else self._heard_at
        codes = {code for _, code in observer.alerts}
        if self._run.agenda.now - self._heard_at > SILENT_S:
            codes.add(TEAM_SILENT)
        if self._run.ledger.duty.shutdown is not None:
            codes.add(SHUTDOWN)
        for code in sorted(codes - self._coming):
            self._coming.add(code)
            self._run.agenda.after(self._rng.choice(self._delays_s), partial(self._visit, code))

    def _visit(self, code: str) -> None:
        self._coming.remove(code)
        observer = self._link.observer
        observer.end_orphaned_alerts()
        if code == SHUTDOWN:
            self._shut_down()
        if code == TEAM_SILENT and not observer.hosts:
            self.visits += 1
            self._run.bites[f'visits: {code}'] += 1
            for name in self._run.robots:
                self._crew.repair(name)
        for (robot, _), alert in [x for x in observer.alerts.items() if x[0][1] == code]:
            self.visits += 1
            self._run.bites[f'visits: {code}'] += 1
            self._run.note(f'the operator reads {code} of {robot}: {alert.detail}')
            if code == 'left_team' and self._crew.is_dismissed(robot):
                self._crew.rejoin(robot)
                continue
            causes = observer.told[robot, code].causes
            names = self._names_in(robot, code)
            remedies = self._offered(observer.remedies(robot, code))
            carried = {x.arguments['robot'] for x in remedies if x.operation == 'clear_floor'}
            for name in self._run.robots:
                if name in names and name not in carried:
                    self._crew.repair(name)
            for name in sorted(names & self._run.ledger.vehicles.keys()):
                self._crew.see_to(name, unloads=code == 'vehicle_loaded')
                if code == 'floor_blocked' and any(map(_is_parked, causes)):
                    self._crew.tow_home(name)
            if code == DEAD_SPOT:
                self._crew.mend_coverage(names)
            elif code == 'clock_differs':
                own = self._run.robots[robot]
                own.set_wall_clock(self._run.node_time - own.wall_s)
            elif code == 'battery_low':
                self._swap_battery(robot)
            elif code == STATION_BLOCKED:
                self._empty_stations(names)
                self._refill_sources(names)
                if any(TEAM.name in one.involved for one in causes):
                    self._crew.ask('release_estop', lambda _: self._crew.client.release_estop())
            elif code == OUTCOME_UNKNOWN:
                remedies = tuple(one for one in remedies if one.arguments['outcome'] == 'repeat')
            elif code == 'person_unseen' and self._has_somebody_near(robot):
                remedies = ()  # Its remedy states that nobody is there.
            for name in (one.subject.name for one in causes if _waits_for_person(one)):
                self._ask_to_step_away(name)
            self._crew.clear_crates(names)
            self._crew.repair_building(names)
            is_in_the_way = code in ('tasks_blocked', 'robot_stuck')
            areas = self._crew.areas if is_in_the_way else {*self._crew.spills}
            for area in sorted(names & areas - {one.name for one in self._run.terrain.marks}):
                self._crew.wipe_up(area)
            # Cancelling a task that keeps failing would hide that it is never done.
            for remedy in remedies if code not in (KEEPS_FAILING, KEEPS_RESTARTING) else ():
                self._follow(remedy)

    def _names_in(self, robot: RobotId, code: str) -> set[str]:
        """Return the robots, places and things to which an alert sends the operator."""
        if code == 'stray_load':  # It asks for no repair.
            return set()
        told, names = self._link.observer.told[robot, code], set[str]()
        if code == 'caught_in_area':
            names.add(robot)
        for cause in told.causes:
            names.update(_named_by(cause, code))
            if code in OF_THE_LEADER or cause.subject.name != robot:
                names.add(cause.subject.name)
            if cause.where is not None:
                names.add(self._run.robots[robot].config.roadmap.name_near(cause.where))
            if cause.subject.kind == 'station':
                stations = self._run.ledger.station_configs()
                names.update(list(members_of(cause.subject.name, stations))[:1])
        return names - {''}

    def _offered(self, remedies: tuple[Remedy, ...]) -> tuple[Remedy, ...]:
        """Replace the remedies that have not helped by those of their incidents."""
        self._link.observer.look()
        offered: dict[int, tuple[Remedy, ...]] = {n: (x,) for n, x in enumerate(remedies)}
        for incident in incidents_of(self._link.observer):
            tried = [x for alert in incident.alerts for x in alert.remedies]
            if incident.returns and incident.remedies and incident.remedies[0] not in tried:
                own = [
                    x
                    for one in incident.alerts
                    if one.subject == incident.subject or incident.subject_kind == 'obstacle'
                    for x in one.remedies
                ]
                offered |= {n: incident.remedies for n, x in enumerate(remedies) if x in own}
        return tuple(x for some in offered.values() for x in some)

    def _has_somebody_near(self, robot: RobotId) -> bool:
        terrain = self._run.terrain
        here = terrain.bodies[robot].pose
        return any(separation(here, at) < AT_ROBOT_M for at in terrain.people.values())

    def _ask_to_step_away(self, robot: RobotId) -> None:
        people, here = self._run.terrain.people, self._run.terrain.bodies[robot].pose
        gaps = sorted((separation(here, at), name) for name, at in people.items())
        if robot in self._held_by_people and gaps and gaps[0][0] < IN_SIGHT_M:
            self._run.note(f'the operator asks {gaps[0][1]} to step away')
            del people[gaps[0][1]]
        self._held_by_people.add(robot)

    def _shut_down(self) -> None:
        """Switch the robots off and on, or resume the team if that has not ended the shutdown."""
        run, shutdown = self._run, self._run.ledger.duty.shutdown
        if shutdown is not None and not self._has_switched_off:
            self._has_switched_off = True
            run.note('the operator switches the robots off')
            for robot in [one for one in run.robots.values() if one.is_up]:
                robot.crash(loses_power=True)
            for name in run.robots:
                run.agenda.after(NIGHT_S, partial(self._crew.repair, name))
        elif shutdown is not None and run.leader:
            self._crew.apply(Remedy('', 'resume'))

    def _swap_battery(self, robot: RobotId) -> None:
        """The simulated docks do their swaps themselves."""
        one = self._run.robots[robot]
        if one.body.battery.level < one.config.own_motion.battery_reserve:
            self._run.bites['batteries swapped'] += 1
            one.body.battery.lose(-1.0)

    def _empty_stations(self, names: set[str]) -> None:
        for name, station in self._run.ledger.stations.items():
            if name in names and station.state in OUT_OF_SERVICE:
                self._crew.apply(Remedy('', 'report_station', {'name': name, 'state': 'empty'}))

    def _refill_sources(self, names: set[str]) -> None:
        """Another task may have taken its own load from among those that the shift reported."""
        waits = (wait for _, wait, _ in self._run.ledger.job_records.waits())
        since = self._run.node_time - REFILL_S
        empty = {x.blocked_by for x in waits if x.detail == 'empty' and x.since < since}
        for name in sorted(empty & names & self._run.ledger.stations.keys()):
            self._refill(name)

    def _refill(self, name: str) -> None:
        report = partial(self._crew.client.report_station, name, 'ready', count=1)
        self._crew.ask('report_station', lambda request_id: report(request_id=request_id))

    def _follow(self, remedy: Remedy) -> None:
        crew, robot = self._crew, str(remedy.arguments.get('robot', ''))
        if remedy.operation == 'clear_floor':
            if robot in self._run.robots and not self._prefers_to_carry(robot):
                crew.repair(robot)
            elif robot in self._run.robots:
                crew.take_away(robot, WORKSHOP_S)
                crew.apply(remedy)
        elif remedy.operation == 'remove_load':
            crew.clear_load(str(remedy.arguments['name']))
            crew.apply(remedy)
        elif remedy.operation == 'report_station' and remedy.arguments['state'] == 'empty':
            self._take_out_deliveries(str(remedy.arguments['name']))
            crew.apply(remedy)
        elif remedy.operation == 'locate':
            crew.locate(robot)
        elif remedy.operation == 'help_take':
            crew.apply(Remedy('', 'help_retry', remedy.arguments))
        elif remedy.operation != 'get_up' or self._run.robots[robot].body.has_fallen:
            crew.apply(remedy)

    def _take_out_deliveries(self, station: str) -> None:
        """Most spare parcels vanish when they are delivered, but not one that lay there before."""
        ledger, parcels = self._run.ledger, self._run.terrain.parcels
        for row in ledger.loads.held_by(Location.STATION, station):
            at = parcels.lying_at(row.name) if row.name in parcels.poses else None
            is_there = at and row.report.at and separation(at, row.report.at) < LIES_AT_M
            if is_there and row.task_id not in ledger.index.open:
                self._crew.clear_load(row.name)

    def _prefers_to_carry(self, robot: RobotId) -> bool:
        return robot in self._crew.in_workshop or self._rng.random() < 0.5


def _named_by(cause: Cause, code: str) -> Iterator[str]:
    """Yield the names that a cause states besides its subject."""
    facts = cause.facts or Facts()
    yield from (facts.near, *cause.involved, *facts.refusing)
    if cause.subject.kind == 'lane':
        yield from (str(x) for one in cause.remedies for x in one.arguments.values())
    if facts.wait and facts.condition is Condition.WAITING:
        yield from re.findall(r'\w+', facts.wait.blocked_by)  # It may join several names.
    if code == DEAD_SPOT or (facts.wait and facts.wait.kind is WaitKind.CONFIRMATION):
        yield facts.robot


def _is_parked(cause: Cause) -> bool:
    return bool(cause.facts and cause.facts.condition is Condition.PARKED)


def _waits_for_person(cause: Cause) -> bool:
    facts = cause.facts or Facts()
    is_waiting = facts.condition is Condition.WAITING and cause.subject.kind == 'robot'
    return is_waiting and facts.wait is not None and facts.wait.kind is WaitKind.PERSON
