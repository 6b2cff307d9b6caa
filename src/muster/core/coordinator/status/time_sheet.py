# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records what a robot's time goes to, for the account of a shift. No decision depends on it."""

from __future__ import annotations

import math

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import BodySensed
from muster.core.coordinator.base.running import Running
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.execution.performer import Performer
from muster.core.floor.geometry import to_line
from muster.core.ledger import sheet
from muster.core.ledger.history import Archive
from muster.core.ledger.jobs.steps import RUNNING
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.sheet import Entry, Sheet
from muster.core.shift.bottleneck import AISLE, DOOR, LIFT, STATION, Resource
from muster.core.stations import OCCUPIED_M
from muster.core.types import Pose2D, separation
from muster.core.waits import Wait, WaitKind

SAMPLE_S = 1.0
MOVING_M_S, TURNING_RAD_S = 0.12, 0.25
"""A body that is slower than both over a sample stands, although it sways."""
GAP_S = 10.0
"""[s] between two samples beyond which the body was silent, or the clock was set."""
HAND_IN_S = 3.0
"""[s] between two versions of a sheet."""
QUEUE_M = 8.0
"""[m] from a door or a stop within which a robot that lacks floor is taken to queue for it."""
_NAMED = (WaitKind.STATION, WaitKind.DOOR, WaitKind.LIFT)


class TimeSheet:
    """One robot's, for the life of its process."""

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, performer: Performer, time: TeamTime
    ) -> None:
        self._config, self._ledger, self._time = config, ledger, time
        self._state, self._waiting = performer.state, performer.waiting
        self._seconds: dict[Entry, float] = {}
        self._since = self._sampled_at = self._handed_in_at = -math.inf
        self._pose = Pose2D(0.0, 0.0)

    def sensed(self, body: BodySensed) -> Archive | None:
        """Count the time since the last sample, and return the sheet whenever that is due."""
        now, ledger = self._time.now.node, self._ledger
        step_s = now - self._sampled_at
        if 0.0 <= step_s < SAMPLE_S:
            return None
        before, self._pose, self._sampled_at = self._pose, body.report.pose, now
        if not (0.0 < step_s <= GAP_S and self._time.fits(ledger)):
            self._since, self._seconds, self._handed_in_at = now, {}, now
            return None
        turned = abs(math.remainder(self._pose.yaw - before.yaw, math.tau))
        moves = separation(before, self._pose) > MOVING_M_S * step_s
        for entry in self._entries(body, moves or turned > TURNING_RAD_S * step_s):
            self._seconds[entry] = self._seconds.get(entry, 0.0) + step_s
        is_full = now - self._since >= sheet.SHEET_S
        if now - self._handed_in_at < HAND_IN_S and not is_full:
            return None
        filled, self._handed_in_at = Sheet(self._since, now, tuple(self._seconds.items())), now
        if is_full:
            self._since, self._seconds = now, {}
        return Archive(sheet=filled, now=ledger.last_stamp, time_steps=ledger.time_steps)

    def _entries(self, body: BodySensed, moves: bool) -> list[Entry]:
        running, where = self._state.running, body.whereabouts
        task_id = running.task_id if running is not None and running.errand is None else ''
        hold = self._ledger.duty.holds.get(task_id)
        wait = self._waiting.wait or (hold.wait if hold else None)
        entry = self._activity(body, moves, wait)
        occupied = [self._zone(where.zone)] if where.zone and where.is_inside else []
        if entry.activity == sheet.HANDLING and (stop := self._stop_near(running, OCCUPIED_M)):
            occupied.append(Resource(STATION, stop))
        # With several squads, a robot's ledger has no stations, and it knows only its own command.
        stations = self._ledger.stations if self._state.has_lease else {}
        if hold and hold.wait.detail == RUNNING and not self._ledger.stations:
            occupied.append(Resource(STATION, hold.wait.blocked_by))
        return [
            entry._replace(task_id=task_id),
            *(Entry(sheet.OCCUPYING, *one) for one in occupied),
            *(Entry(sheet.RUNNING, STATION, k) for k, x in stations.items() if x.open_command),
        ]

    def _activity(self, body: BodySensed, moves: bool, wait: Wait | None) -> Entry:
        state, running = self._state, self._state.running
        if not state.report.is_fit and (wait is None or wait.kind is not WaitKind.HELP):
            return Entry(sheet.UNFIT)
        if running is not None and running.is_charging and state.charging.is_at_dock(body.report):
            return Entry(sheet.CHARGING)
        if moves or body.whereabouts.is_riding:
            return Entry(sheet.LOADED if body.is_holding else sheet.EMPTY)
        if running is not None and running.is_suspended:
            wait = wait or Wait(WaitKind.LEADER)
        elif running is not None and body.floor is not None and body.floor.path is not None:
            wait = wait or body.cause  # A hindrance that is too brief to be stated.
        if wait is not None and wait.kind is not WaitKind.SKILL:
            return Entry(sheet.WAITING, *self._awaited(wait, body))
        is_working = running is not None and (running.errand is None or body.is_holding)
        return Entry(sheet.HANDLING if is_working else sheet.IDLE)

    def _awaited(self, wait: Wait, body: BodySensed) -> Resource:
        """Of floor, the robot is told only who has it, so the place is found from its route."""
        kind, zone, roadmap = wait.kind, body.whereabouts.zone, self._config.roadmap
        if kind in _NAMED:
            return Resource(kind.value, wait.blocked_by)
        if kind is WaitKind.TURN:
            return Resource(STATION, wait.blocked_by)
        if kind not in (WaitKind.ZONE, WaitKind.FLOOR):
            return Resource(kind.value)
        if zone := zone or (wait.blocked_by if kind is WaitKind.ZONE else ''):
            return self._zone(zone)
        if not wait.blocked_by:  # Nobody is in its way, and the leader has yet to answer.
            return Resource(kind.value)
        here, path = roadmap.on_level(self._pose), body.floor.path if body.floor else None
        for name, door in roadmap.rules.doors.items() if path is not None else ():
            is_near = separation(roadmap.on_level(door), here) < QUEUE_M
            if path and is_near and to_line(complex(door.x, door.y), path.line) < OCCUPIED_M:
                return Resource(DOOR, name)
        if stop := self._stop_near(self._state.running, QUEUE_M, body):
            return Resource(STATION, stop)
        return Resource(AISLE, f'near {roadmap.name_near(here)}')

    def _zone(self, name: str) -> Resource:
        """Zones that overlap are one, named `a+b`."""
        lifts = [one for one in name.split('+') if one in self._config.roadmap.rules.lifts]
        return Resource(LIFT, lifts[0]) if lifts else Resource(AISLE, name)

    def _stop_near(
        self, running: Running | None, within_m: float, bound: BodySensed | None = None
    ) -> str:
        """The task's named stop at which the body is, or to which it is `bound`."""
        if running is None or running.errand is not None:
            return ''
        roadmap, task = self._config.roadmap, self._ledger.tasks.get(running.task_id)
        spec, here = task.spec if task else running.spec, roadmap.on_level(self._pose)
        at = here
        if bound is not None and bound.floor is not None and bound.floor.goals is not None:
            goal = bound.floor.goals.line[0]
            at = Pose2D(goal.real, goal.imag, level=here.level)
        stops = (*spec.stops, *(stop for step in spec.steps for stop in step.stops))
        names = {stop.place for stop in stops}
        metres, name = min(
            ((separation(roadmap.places[x], at), x) for x in names if x in roadmap.places),
            default=(math.inf, ''),
        )
        return name if metres < OCCUPIED_M and separation(at, here) < within_m else ''
