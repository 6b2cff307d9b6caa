# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I24: at rest, the table of loads and every station's count agree with the truth, or say
that they do not know.

The team is at rest when its running members have been in touch under a leader for 10 s in which
no robot has worked, no load has moved, and no new process with a load has waited for its lease.
The table does not know if it has a load as `unknown` or as assumed, if a count is None, or if an
alert is about that load or station. A difference counts once it has outlasted the time in which
such an alert is due, unless no alert can come of it.

A change that nobody could sense is excused until somebody could:

- A person has moved a load, or it has fallen from hands that opened without a command.
- A robot has moved a load, and its process has ended before it could reach the team.
- The team file, a station or a person has stated something false.

Somebody could sense it once a robot holds the load, or has looked for it in vain where it
was, and once a person has truly reported the load, or the count of the station. A report of a load
says nothing about a station that has never known its name, and neither does a grasp.

Counts are judged only where a scenario or a test supplies the loads. Loads that have no body in
the simulation, such as those of a dispenser, are not judged.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator
from fnmatch import fnmatchcase
from functools import partial

from muster.core.alerts import Subject
from muster.core.coordinator.base.effects import StartTask
from muster.core.coordinator.status.loads import shown_loads
from muster.core.ledger.commands import ApplyRequest, Command
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.loads.counts import has_unknown
from muster.core.ledger.loads.table import LoadRecord, Location
from muster.core.loads import CARRY, LIES_AT_M, PICK, UNDER_WAY, LoadEvent, named_load
from muster.core.stations import MOST_MISSES
from muster.core.types import FindLoad, RemoveLoad, ReportStation, separation
from muster.execution.skills import SkillStep, Trouble
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.parcels import TrueMove
from muster.simulation.referees.checker import Checker, Report, Run, place_at
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.unsensed import UnsensedChanges

LOOK_S, REST_S = 2.0, 10.0
REPORT_S = 2.0
"""[s] in touch with the team within which a robot reports what its hands have done."""
ALERT_S = 60.0
"""[s] of rest within which a load that was not delivered raises its alert."""


class StockChecker(Checker):
    """Compares what clients are shown with where the loads are."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self.alerted: Callable[[], Collection[Subject]] = tuple
        """Returns what the open alerts are about. A layer that has a client's view sets it."""
        self._parcels = run.terrain.parcels
        self._unsensed = UnsensedChanges()
        self._known = set(self._parcels.poses)
        """The loads that have, or have had, a body."""
        self._excused: set[str] = set()
        self._unreported = 0
        """Moves by robots that have not been in touch with the team since."""
        self._busy_at = 0.0
        self._is_looking = False
        for name, one in next(iter(run.robots.values())).config.stations.items():
            self._unsensed.state_count(name, one.count, len(self._lying_in(name)))

    @property
    def can_judge_all(self) -> bool:
        """Whether the team has rested for so long that no report or alert is still to come."""
        return self._rested_s() >= (ALERT_S if self._run.ledger.loads.under_way else REST_S)

    # What could be sensed

    def load_moved(self, move: TrueMove) -> None:
        if self._parcels.is_spare(move.name):
            return
        self._known.add(move.name)
        self._stir()
        before, after = place_at(self._run, move.before), place_at(self._run, move.after)
        if move.how == 'grasp' and self._unsensed.grasp(move.name, before):
            ledger = self._run.ledger
            is_new = before in ledger.stations and move.name not in ledger.loads.rows
            if is_new and has_unknown(ledger, before):
                self._unsensed.mistake(before)
            move = move._replace(before=None)  # The team has never counted it there.
        if move.how in ('person', 'fall', 'slip'):
            row = self._run.ledger.loads.rows.get(move.name)
            is_listed = row is not None and row.location == Location.STATION
            if row is not None and is_listed and move.how == 'person' and move.robot:
                before = row.holder  # The hands had been told to open there.
            elif row is not None and is_listed and row.holder == before:
                self._unsensed.grasp(move.name, before)  # A robot has reported that it fell there.
            self._unsensed.move(move.name, before, after)
            if before and move.name not in self._run.ledger.loads.rows:
                self._unsensed.note_unlisted(move.name, before)
        elif (body := self._bodies.get(move.robot)) is not None:
            self._unreported += 1
            self._run.agenda.after(REPORT_S, partial(self._await_report, move, body.controller))

    def _await_report(self, move: TrueMove, process: object) -> None:
        links, body = self._run.links, self._bodies[move.robot]
        is_alive = process is not None and body.controller is process
        if is_alive and links.linked_s(move.robot) < REPORT_S:
            self._run.agenda.after(REPORT_S, partial(self._await_report, move, process))
            return
        self._unreported -= 1
        before, after = (place_at(self._run, at) for at in (move.before, move.after))
        row = self._run.ledger.loads.rows.get(move.name)
        is_booked = row is not None and (row.location, row.holder) == (Location.STATION, after)
        if not (is_alive or is_booked):
            self._unsensed.move(move.name, before, after)

    def work_ended(self, body: KinematicBody, work: StartTask, last: SkillStep) -> None:
        spec, can_see = work.spec, self._parcels.mishaps.handling.recognises_loads
        if last.trouble is Trouble.NOT_FOUND and spec.kind in (PICK, CARRY) and spec.stops:
            name, place = named_load(spec.parameters), spec.stops[0].place
            lying = self._lying_in(place)
            if can_see and (name not in lying if name else not lying):
                self._unsensed.miss(name, place)
        self._busy_at = self._run.agenda.now

    def decided(self, command: Command | None, ledger: Ledger) -> None:
        request = command.request if isinstance(command, ApplyRequest) else None
        if isinstance(request, ReportStation) and request.name in ledger.stations:
            self._hear_station(request, ledger)
        elif isinstance(request, FindLoad | RemoveLoad):
            self._hear_person(request, ledger)

    def _hear_station(self, report: ReportStation, ledger: Ledger) -> None:
        name, station = report.name, ledger.stations[report.name]
        lying = self._lying_in(name)
        is_stated = report.count is not None or report.loads is not None
        if station.count is None or not (is_stated or report.state in ('empty', 'full')):
            return
        self._unsensed.state_count(name, station.count, len(lying))
        # A robot that moves a load meanwhile may be seen before or after it has done so.
        if station.count != len(lying) or set(report.loads or lying) != set(lying):
            self._unsensed.loads.update(lying, report.loads or ())
        elif report.loads:
            self._unsensed.loads.difference_update(lying)

    def _hear_person(self, request: FindLoad | RemoveLoad, ledger: Ledger) -> None:
        name, row = request.name, ledger.loads.rows.get(request.name)
        if row is None or row.report.event not in (LoadEvent.FOUND, LoadEvent.REMOVED):
            return
        said, true = row.report.place, place_at(self._run, self._parcels.lying_at(name))
        self._unsensed.locate(name)
        if said != true or bool(said) != (name in self._parcels.poses):
            self._unsensed.move(name, said, true)
        self._stir()

    # The comparison

    def _stir(self) -> None:
        self._busy_at = self._run.agenda.now
        if not self._is_looking:
            self._is_looking = True
            self._run.agenda.after(LOOK_S, self._look)

    def _rested_s(self) -> float:
        run = self._run
        is_busy = self._unreported or any(one.work for one in self._bodies.values())
        is_busy = is_busy or not self._has_leader() or any(map(self._awaits_lease, self._bodies))
        links = [run.links.is_linked(k) for k, x in run.robots.items() if x.takes_part]
        if is_busy or not (links and all(links)):
            self._busy_at = run.agenda.now
        return run.agenda.now - max(self._busy_at, run.links.changed_at)

    def _has_leader(self) -> bool:
        """Nothing is booked during an election, which above the squads can outlast `REST_S`."""
        return any(
            x.host and x.takes_part and x.host.leads_team for x in self._run.robots.values()
        )

    def _awaits_lease(self, name: str) -> bool:
        """A new process can say for which task it holds a load only once it has a lease."""
        robot, held = self._run.robots[name], self._parcels.all_held_by(name)
        machine = robot.coordinator if robot.takes_part else None
        if machine is None or self._unsensed.loads.isdisjoint(held):
            return False
        return not machine.has_lease(robot.now().steady)

    def _look(self) -> None:
        self._run.agenda.after(LOOK_S, self._look)
        rested_s = self._rested_s()
        if any(0 <= rested_s - due < LOOK_S for due in (REST_S, ALERT_S)):
            self.review(self._run.ledger, is_final=False)

    def review(self, ledger: Ledger, is_final: bool) -> None:
        if not (self._is_looking and self._rested_s() >= REST_S):
            return
        for robot in filter(self._run.links.is_linked, self._bodies):
            for name in self._unsensed.loads.intersection(self._parcels.all_held_by(robot)):
                self._unsensed.locate(name)
        records = {one.name: one for one in shown_loads(ledger)}
        doubted = set(self._doubted(records))
        for name, text, is_excused in self._differences(ledger, records):
            if name in doubted:
                continue
            if not is_excused:
                self._report(name, text)
            elif text not in self._excused and self._run.traffic.crowd is not None:
                self._excused.add(text)
                self._run.traffic.crowd.exemptions[Exemption.UNSENSED_CHANGE] += 1

    def _doubted(self, records: dict[str, LoadRecord]) -> Iterator[str]:
        """Yield the loads and stations about which an alert is open, or may be about to come."""
        names = {one.name for one in self.alerted() if one.kind in ('load', 'station')}
        if self._rested_s() < ALERT_S:
            names.update(k for k, x in records.items() if x.history[-1].event in UNDER_WAY)
            names.update(k for k, x in self._run.ledger.stations.items() if x.misses > MOST_MISSES)
        for name in names:
            yield from (name, place_at(self._run, self._parcels.lying_at(name)))
            yield from (records[name].holder,) if name in records else ()

    def _differences(
        self, ledger: Ledger, records: dict[str, LoadRecord]
    ) -> Iterator[tuple[str, str, bool]]:
        """Yield each load or station that differs, how, and whether nobody could know."""
        unsensed = self._unsensed
        for name, record in records.items():
            is_sure = name in self._known and not record.is_assumed
            if is_sure and not self._agrees(record):
                text = f'{name} is listed as "{record.whereabouts}", but {self._in_words(name)}'
                box = record.holder if record.location == Location.LOAD else name
                yield name, text, not unsensed.loads.isdisjoint((name, box))
        for name, station in ledger.stations.items() if self._parcels.is_scripted else ():
            true = [x for x in self._lying_in(name) if not self._is_packed(records.get(x))]
            count = None if station.state == 'unknown' else station.count
            if count is not None and count != min(len(true), station.config.capacity):
                text = f'{name} has the count {count}, but holds {", ".join(true) or "nothing"}'
                yield name, text, unsensed.excuses(name, count, len(true))

    def _agrees(self, record: LoadRecord) -> bool:
        parcels, name, holder = self._parcels, record.name, record.holder
        at = parcels.poses.get(name)
        if record.location == Location.ROBOT:
            return holder in parcels.holders_of(name)
        if record.location == Location.LOAD:
            are_gone = at is None and holder not in parcels.poses
            return are_gone or parcels.inside.get(name) == holder or self._is_packed(record)
        if record.location == Location.GONE:
            return name not in self._lying_in(holder)
        if record.location not in (Location.PLACE, Location.STATION):
            return True
        said = parcels.places.get(holder, record.at)
        near_m = LIES_AT_M + self._run.pose_error_m
        if at is None or said is None:
            return at is not None
        is_near = separation(at, said) <= near_m or parcels.lies_within(name, said, near_m)
        return is_near and not parcels.holders_of(name)

    def _is_packed(self, record: LoadRecord | None) -> bool:
        """Return whether a load is listed inside one that the simulation has as no container."""
        if record is None or record.location != Location.LOAD:
            return False
        containers = self._parcels.mishaps.handling.containers
        return not any(fnmatchcase(record.holder, one) for one in containers)

    def _lying_in(self, place: str) -> list[str]:
        parcels = self._parcels
        there = (x for x in parcels.poses if place_at(self._run, parcels.lying_at(x)) == place)
        return sorted(there) if place else []

    def _in_words(self, name: str) -> str:
        parcels = self._parcels
        if (at := parcels.poses.get(name)) is None:
            return 'is not on the site'
        if holder := min(parcels.holders_of(name), default=parcels.inside.get(name, '')):
            return f'{holder} has it'
        return f'lies at {place_at(self._run, at) or f"({at.x:.1f}, {at.y:.1f})"}'
