# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team as one JSON document: what the page shows, and nothing besides.

    now        [s] the team's node clock
    sight      what can be seen of a team at all: `state` and, in words, `advice`; unless it is
               `led`, all that comes from the ledger is stale
    banners    the states that nobody may miss, see `banners_of`
    team       its leader's word
    floor      the world, see `Floor.drawn`; empty when no team file is known
    closed     lanes on which nobody can walk
    blocked    lanes on which a robot or an obstacle leaves no room
    robots     by name
    vehicles   by name
    members    each robot's share in each consensus group, by `group/robot`
    tasks      by id, in the order of submission
    ends       [s] when tasks should end, by id; only those for which their robots can say
    cut_off    pending tasks to which closed lanes leave no way, by id
    schedules  by `#` and name
    jobs       saved, likewise
    stations   likewise
    loads      by `#` and name, with their histories
    parcels    by name: where each was last seen, or else where the world file puts it
    controls   the evacuation, paused robots, requests for help, site versions
    incidents  the most urgent first, each with the ids of its alerts
    alerts     that have not ended, by id, with their subjects, remedies and acknowledgements
    events     the newest, by a number of the page's own; see `EventList`
    walked     where each robot has been lately
    charge     of each robot's battery, every CHARGE_S
    traffic    throughput and waiting of the last hour, see `Traffic`
    task_settings  what the forms for work are built from

Parts that have not changed stay the same objects, so that taking differences is cheap.
"""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from functools import cache, partial
from typing import Any

import msgspec

from muster.client.incidents import incidents_of
from muster.client.team_state import TeamState
from muster.client.transport import Alert, missing_voters
from muster.core.alerts import OF_THE_LEADER
from muster.core.coordinator.base.views import Controls, RobotView
from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED
from muster.core.ledger.missions import steps_done
from muster.core.ledger.task import Task
from muster.core.services.rollout.types.orders import LadderStatus
from muster.core.site.roadmap import lane
from muster.core.task_fields import SETTINGS
from muster.core.types import (
    Blocker,
    Pose2D,
    RobotId,
    SavedJob,
    ScheduleStatus,
    Stop,
    TaskId,
    TaskState,
    separation,
)
from muster.dashboard.banners import banners_of
from muster.dashboard.recorder import ledger_entry
from muster.dashboard.stations import station_rows
from muster.dashboard.traffic.causes import Queues
from muster.dashboard.traffic.meter import TrafficMeter
from muster.dashboard.web.event_list import EventList
from muster.dashboard.web.floor import Floor, Way, stops_ahead
from muster.dashboard.web.merge_patch import Document
from muster.dashboard.web.parcels import Parcels, moves_parcel
from muster.dashboard.web.rows import (
    alert_row,
    banner_row,
    controls_row,
    incident_row,
    job_row,
    member_row,
    point_of,
    robot_row,
    schedule_row,
    setting_row,
    task_row,
    team_row,
    vehicle_row,
)
from muster.dashboard.web.tail import Tail
from muster.dashboard.web.traffic import LiveTraffic
from muster.extensions.rollout.rules.status import Models
from muster.invariants.record import ALERT_CLEARED, ALERT_RAISED, LedgerTask, Record
from muster.invariants.retelling import Retelling
from muster.runtime.files.world_file import World

STEP_M = 0.25
"""[m] between points of a walked path."""
STEPS = 160
CHARGE_S = 10.0
CHARGES = 90
"""A quarter of an hour."""
ANEW_S = 10.0
COURSE_S = 3.0
"""[s] after which a way is found anew, whatever the robot has done."""
PASSED_M = 0.4
"""[m] within which a robot has come to a point of its way."""
STOPS_AHEAD = 16
"""Of one task, for which the way is shown."""
_SETTINGS = [*map(setting_row, SETTINGS)]
_CHARGING = 'charge@'
"""Begins the id of what a robot does at the dock that it ends with."""


@dataclass(frozen=True)
class _Course:
    """The ways of one robot, as they were found at some time."""

    stops: tuple[Stop, ...]
    later: tuple[Stop, ...]
    found_at: float
    ways: Document

    def fits(
        self, view: RobotView, stops: tuple[Stop, ...], later: tuple[Stop, ...], steady: float
    ) -> bool:
        if (stops, later) != (self.stops, self.later) or steady - self.found_at > COURSE_S:
            return False
        way = self.ways['way']
        return len(way) < 2 or not _is_passed(way[0], view.pose)


class TeamDocument:
    """Writes the document, and remembers what the team itself does not tell again.

    Parameters
    ----------
    floor_of : the floor of a team, by the team's name; asked once for each.
    """

    def __init__(self, floor_of: Callable[[str], Floor | None]) -> None:
        self._floor_of = floor_of
        self._floor: Floor | None = None
        self._floor_drawn: Document = {}
        self._floor_name = ''
        self._areas_at = math.nan
        """The second of team time for which the areas are marked."""
        self._now = 0.0
        self._closed: Document = {}
        self._blocked: Document = {}
        self._blockers: dict[Blocker, bool] = {}
        """Whether each is still there."""
        self._retelling = Retelling()
        self._events = EventList()
        self._held: list[Task] = []
        self._cut_off: Document | None = None
        """None after a change of the tasks or the lanes."""
        self._alerts: Document = {}
        self._told_alerts: dict[str, Alert] = {}
        self._controls = Controls()
        self._walked: defaultdict[RobotId, Tail] = defaultdict(lambda: Tail(STEPS))
        self._charge: defaultdict[RobotId, Tail] = defaultdict(lambda: Tail(CHARGES))
        self._charge_at: dict[RobotId, float] = {}
        self._told_tasks: tuple[Task, ...] = ()
        self._tasks: dict[TaskId, Task] = {}
        self._task_rows: Document = {}
        self._members: dict[RobotId, tuple[RobotView, Document]] = {}
        """By the word of theirs that it is from."""
        self._courses: dict[RobotId, _Course] = {}
        self._traffic = LiveTraffic(None, self._ledger_task)
        self._told_schedules: tuple[ScheduleStatus, ...] = ()
        self._schedules: Document = {}
        self._told_jobs: tuple[SavedJob, ...] = ()
        self._jobs: Document = {}
        self._stations: Document = {}
        self._parcels = Parcels(None)
        self._robot_rows: Document = {}

    @property
    def meter(self) -> TrafficMeter:
        """That of the traffic. It is replaced when another team is heard."""
        return self._traffic.meter

    @property
    def capacities(self) -> Mapping[RobotId, float]:
        """[J] of the batteries; empty without a team file."""
        return self._floor.capacities if self._floor is not None else {}

    def _follow_ledger(self, state: TeamState) -> None:
        """Write the rows that have changed. A bare name could be a special key in JavaScript."""
        if (schedules := state.schedules) is not self._told_schedules:
            self._told_schedules = schedules
            self._schedules = {f'#{one.schedule.name}': schedule_row(one) for one in schedules}
        if (jobs := state.jobs) is not self._told_jobs:
            self._told_jobs, self._jobs = jobs, {f'#{one.name}': job_row(one) for one in jobs}
        self._parcels.hear(state.loads)
        before, controls = self._controls, state.controls
        self._controls = controls
        if controls.stations != before.stations:
            self._stations = station_rows(controls.stations)
        if controls.closed_lanes != before.closed_lanes:
            self._set_closed({'|'.join(ends): list(ends) for ends in controls.closed_lanes})

    def _follow_alerts(self, alerts: tuple[Alert, ...]) -> None:
        """Changes of the leader's alerts become events, by subject."""
        before, told = self._told_alerts, {one.id: one for one in alerts}
        if told == before:
            return
        self._told_alerts, self._alerts = told, {key: alert_row(x) for key, x in told.items()}
        for key, one in (before | told).items():
            is_same = key in before and key in told and before[key].at == one.at
            if one.code in OF_THE_LEADER and not is_same:
                kind, at = (ALERT_RAISED, one.at) if key in told else (ALERT_CLEARED, self._now)
                data = {'code': one.code, 'level': one.level}
                self._events.add(
                    Record(
                        at=at,
                        steady=0.0,
                        kind=kind,
                        subject=one.subject,
                        detail=one.text,
                        data=data,
                    )
                )

    def hear_world(self, team: str, world: World, former_names: Mapping[str, str]) -> None:
        """Take in the world that the team works with. It replaces that of the team file."""
        if team != self._floor_name:
            self._find_floor(team)
        self._floor = self._floor.with_world(world) if self._floor else Floor(None, world)
        self._floor_drawn, self._areas_at = self._floor.drawn(), math.nan
        self._parcels = self._parcels.with_world(world)
        self._traffic.meter.change_world(world)
        self._blockers = {_renamed(one, former_names): it for one, it in self._blockers.items()}
        self._set_closed(self._closed)

    def hear_objects(self, robot: RobotId, sightings: Iterable[tuple[str, float, float]]) -> None:
        """Take in what a robot's perception sees: names, perhaps with a level, and positions."""
        self._parcels.see(sightings, self._robot_rows.get(robot, {}).get('level', ''))

    def parcel_watchers(self) -> list[RobotId]:
        """The robots whose perception is of use, those that move a parcel first."""
        rows = self._robot_rows if self._parcels.shown else {}
        heard = [name for name, row in rows.items() if row['mode'] != 'lost']
        return sorted(
            heard, key=lambda name: not moves_parcel(self._tasks.get(rows[name]['task']))
        )

    def hear(self, record: Record) -> None:
        """Take in an event or an alert."""
        if record.kind == ENDS_EXPECTED or not self._retelling.is_first(record):
            return
        if record.kind in (ALERT_RAISED, ALERT_CLEARED) and record.data['code'] in OF_THE_LEADER:
            return
        self._events.add(record)
        if record.kind in ('lane_blocked', 'lane_cleared'):
            self._hear_blocker(record)
        elif record.kind == 'task_done':
            self._traffic.meter.add_done(record.task_id, record.subject)

    def recall_events(self, records: Iterable[Record]) -> None:
        """Take in what happened before anything was heard. Only the list of events shows it."""
        self._events.recall(one for one in records if one.kind != ENDS_EXPECTED)

    def recall_blockers(self, blockers: Iterable[Blocker]) -> None:
        """Take in which lanes were blocked before anything was heard."""
        self._blockers = dict.fromkeys(blockers, True) | self._blockers
        self._set_closed(self._closed)

    def write(self, heard: TeamState, queues: Queues | None = None) -> Document:
        """The document as of now; `queues` are the leader's.

        It is a new object; its parts are not to be changed.
        """
        # Counted on from the leader's last word, the clock of a slow simulation runs ahead, and
        # would jump back with each new one. A team that begins anew is far behind.
        now, steady = heard.now, heard.clock()
        if now > self._now or self._now - now > ANEW_S:
            self._now = now
        team = heard.team
        if team is not None and team.team != self._floor_name:
            self._find_floor(team.team)
        self._follow_ledger(heard)
        self._follow_alerts(alerts := heard.active_alerts())
        self._mark_areas()
        self._write_tasks(heard.tasks)
        robots = self._robot_rows = self._robots(heard, steady)
        bodies = {name: view for name, view in heard.robots.items() if not view.is_witness}
        traffic = self._traffic.write(bodies, heard.heard_at, queues or {}, self._now, steady)
        places = self._floor.places if self._floor is not None else ()
        banners = [*map(banner_row, banners_of(heard, places, alerts))]
        fallen = (name for one in banners if one['kind'] == 'fall' for name in one['robots'])
        for name in robots.keys() & fallen:
            robots[name]['has_fallen'] = True
        return {
            'now': round(self._now, 1),
            'sight': _sight(heard, alerts),
            'banners': banners,
            'incidents': [*map(incident_row, incidents_of(heard, places, alerts))],
            'team': team_row(team, heard.leader) if team is not None else {},
            'floor': self._floor_drawn,
            'closed': self._closed,
            'blocked': self._blocked,
            'robots': robots,
            'vehicles': {one.name: vehicle_row(one) for one in self._controls.vehicles},
            'members': {
                key: row
                for name, view in heard.robots.items()
                if name in robots
                for key, row in self._members_of(view).items()
            },
            'tasks': self._task_rows,
            'ends': heard.expected_ends(self._held),
            'cut_off': self._find_cut_off([view.pose for view in bodies.values()]),
            'schedules': self._schedules,
            'jobs': self._jobs,
            'stations': self._stations,
            'models': _models(heard.models),
            'loads': self._parcels.histories,
            'parcels': self._parcels.shown,
            'alerts': self._alerts,
            'controls': controls_row(self._controls),
            'events': self._events.shown(),
            'walked': {name: self._walked[name].shown() for name in robots},
            'charge': {name: self._charge[name].shown() for name in robots},
            'traffic': traffic,
            'task_settings': _SETTINGS,
        }

    def _mark_areas(self) -> None:
        areas = self._floor_drawn.get('areas')
        if self._floor is None or not areas or self._areas_at == int(self._now):
            return
        self._areas_at, known = int(self._now), self._floor.world.areas
        marked = [
            {**one, 'is_dormant': not known[one['name']].is_in_force(self._now)} for one in areas
        ]
        if marked != areas:
            self._floor_drawn = {**self._floor_drawn, 'areas': marked}

    def _find_cut_off(self, starts: list[Pose2D]) -> Document:
        if self._floor is None or not self._closed or not starts:
            return {}
        if self._cut_off is None:
            can_reach = cache(partial(self._floor.can_reach, starts))
            self._cut_off = {
                task.id: True
                for task in self._tasks.values()
                if task.state is TaskState.PENDING and not can_reach(task.spec.stops)
            }
        return self._cut_off

    def _ledger_task(self, task_id: TaskId) -> LedgerTask | None:
        task = self._tasks.get(task_id)
        return ledger_entry(task) if task is not None else None

    def _find_floor(self, team: str) -> None:
        self._floor_name = team
        self._floor = self._floor_of(team)
        self._floor_drawn = self._floor.drawn() if self._floor is not None else {}
        world = self._floor.world if self._floor is not None else None
        self._parcels = Parcels(world)
        self._traffic = LiveTraffic(world, self._ledger_task)
        self._set_closed(self._closed)

    def _robots(self, heard: TeamState, steady: float) -> Document:
        """Those of the team, or all that were heard while nobody has said who belongs to it."""
        summaries = {one.robot: one for one in heard.team.robots} if heard.team else {}
        rows: Document = {}
        for name in sorted(summaries or heard.robots):
            view = heard.robots.get(name)
            row = robot_row(heard, name, summaries.get(name))
            if view is not None and not view.is_witness:
                row |= self._ways_of(view, steady)
                self._remember(view, steady)
            bound = self._controls.without_radio.get(name)
            if bound is not None and bound.area and row['mode'] == 'lost' and heard.is_led:
                doing = f'in {bound.area} without radio, for at most {bound.seconds:.0f} s'
                row |= {'mode': 'limited', 'reason': doing, 'activity': doing, 'unheard_s': 0}
            rows[name] = row
        return rows

    def _members_of(self, view: RobotView) -> Document:
        known = self._members.get(view.robot)
        if known is not None and known[0] is view:
            return known[1]
        rows = {f'{one.group}/{view.robot}': member_row(view.robot, one) for one in view.groups}
        self._members[view.robot] = (view, rows)
        return rows

    def _remember(self, view: RobotView, steady: float) -> None:
        walked, x, y = self._walked[view.robot], view.pose.x, view.pose.y
        last = walked.last
        if last is None or math.hypot(x - last[0], y - last[1]) >= STEP_M:
            walked.add(point_of(view.pose))
        is_due = steady - self._charge_at.get(view.robot, -math.inf) >= CHARGE_S
        if is_due and not math.isnan(view.battery):
            self._charge_at[view.robot] = steady
            self._charge[view.robot].add(round(view.battery, 3))

    def _ways_of(self, view: RobotView, steady: float) -> Document:
        """Where a robot is heading (`way`), and where it goes after that (`later`).

        Finding ways is the dearest part of the document, so one is kept until the robot has come
        to its next point.
        """
        if self._floor is None:
            return {}
        stops = self._stops_of(view.task_id, view.activity)
        later = tuple(
            stop
            for task_id in view.schedule
            if task_id != view.task_id
            for stop in self._stops_of(task_id)
        )
        known = self._courses.get(view.robot)
        if known is None or not known.fits(view, stops, later, steady):
            way = _ahead(self._floor.way(view.pose, stops), view.pose)
            end = _pose_at(way[-1]) if way else view.pose
            ways = {'way': way, 'later': self._floor.way(end, later)}
            known = self._courses[view.robot] = _Course(stops, later, steady, ways)
        return known.ways

    def _stops_of(self, task_id: TaskId, activity: str = '') -> tuple[Stop, ...]:
        if task_id.startswith(_CHARGING):
            return (Stop(place=task_id.removeprefix(_CHARGING)),)
        task = self._tasks.get(task_id)
        if task is None:
            return ()
        first, *later = [one.stops for one in task.spec.steps[steps_done(task) :]] or [
            task.spec.stops
        ]
        return (*stops_ahead(first, activity), *(stop for one in later for stop in one))[
            :STOPS_AHEAD
        ]

    def _write_tasks(self, tasks: tuple[Task, ...]) -> None:
        if tasks is self._told_tasks:
            return
        rows = {}
        for task in tasks:
            is_known = self._tasks.get(task.id) == task
            rows[task.id] = self._task_rows[task.id] if is_known else task_row(task)
        self._told_tasks, self._task_rows = tasks, rows
        self._tasks = {task.id: task for task in tasks}
        self._held = [task for task in tasks if task.is_held]
        self._cut_off = None

    def _hear_blocker(self, record: Record) -> None:
        data = record.data
        at, lanes = Pose2D(data['x'], data['y'], 0.0, data['level']), data['lanes']
        blocker = Blocker(data['robot'], data['cause'], at, tuple((a, b) for a, b in lanes))
        others = (
            one
            for one in self._blockers.items()
            if one[0].robot != blocker.robot or separation(one[0].at, at)
        )
        self._blockers = {one: True for one, is_there in others if is_there}
        self._blockers[blocker] = record.kind == 'lane_blocked'
        self._set_closed(self._closed)

    def _set_closed(self, closed: Document) -> None:
        self._closed, self._cut_off = closed, None
        blockers = [one for one, is_there in self._blockers.items() if is_there]
        self._blocked = {'|'.join(ends): list(ends) for one in blockers for ends in one.lanes}
        if self._floor is not None:
            self._floor.close(((a, b) for a, b in self._closed.values()), blockers)
            self._courses.clear()


def _renamed(blocker: Blocker, names: Mapping[str, str]) -> Blocker:
    lanes = tuple(lane(names.get(a, a), names.get(b, b)) for a, b in blocker.lanes)
    return msgspec.structs.replace(blocker, lanes=lanes)


def _ahead(way: Way, pose: Pose2D) -> Way:
    """What is left of a way; its end always is."""
    passed = 0
    while passed < len(way) - 1 and _is_passed(way[passed], pose):
        passed += 1
    return way[passed:]


def _pose_at(point: list[Any]) -> Pose2D:
    return Pose2D(point[0], point[1], 0.0, *point[2:])


def _is_passed(point: list[Any], pose: Pose2D) -> bool:
    return separation(_pose_at(point), pose) < PASSED_M


def _models(models: Models) -> Document:
    ladders = [
        {**msgspec.to_builtins(one), 'robot': robot, 'phase': _phase(one)}
        for robot, own in models.robots.items()
        for one in own
    ]
    shown = {'rollouts': msgspec.to_builtins(list(models.rollouts)), 'ladders': ladders}
    if models.learning is not None:
        shown['learning'] = msgspec.json.decode(msgspec.json.encode(models.learning))
    return shown


def _phase(status: LadderStatus) -> str:
    return status.phase.value if status.phase else ''


def _sight(heard: TeamState, alerts: Iterable[Alert]) -> Document:
    if (sight := heard.sight) == 'silent':
        return {'state': sight, 'silent_s': int(heard.clock() - heard.last_heard_at)}
    missing = missing_voters(alerts) if sight == 'leaderless' else []
    return {'state': sight, **({'switch_on': missing} if missing else {})}
