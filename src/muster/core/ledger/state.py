# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All that the ledger holds, with the indexes that make its questions cheap.

Only `move` changes a task, so that the indexes cannot go astray and no task takes a step that
`LIFE` does not know.
"""

from __future__ import annotations

import enum
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, KeysView, Mapping
from itertools import filterfalse, islice
from operator import attrgetter
from typing import Any, ClassVar, NamedTuple, Protocol

import msgspec

from muster.core.alerts import OpenAlert
from muster.core.floor.messages import Hold
from muster.core.formats import SNAPSHOT
from muster.core.ledger.commands import Command, RecoverTeam
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.table import JobRecord as JobRecord
from muster.core.ledger.jobs.table import JobTable
from muster.core.ledger.loads.table import REMEMBERED_CONTAINERS, LoadRow, LoadTable
from muster.core.ledger.receipts import Receipts, task_name, task_number
from muster.core.ledger.task import LIFE, LONGEST_SEQUENCE, Task, with_cargo
from muster.core.ledger.task_index import TaskIndex, oldest_first
from muster.core.loads import named_load, with_default_transfers
from muster.core.missions import from_step
from muster.core.model_versions import Rollouts
from muster.core.queues import MOST_OVERTAKEN as MOST_OVERTAKEN  # released under this name
from muster.core.queues import Rank, Urgency, rank
from muster.core.services.demand.types.history import History
from muster.core.services.learning.types.model import TeamModel
from muster.core.services.vehicles.types.records import VehicleRecord
from muster.core.stations import Station, StationConfig
from muster.core.time_steps import Stated, TimeStep
from muster.core.types import (
    Acknowledgement,
    Blocker,
    ClosureEnd,
    Delivery,
    Duty,
    GroupId,
    RequestId,
    Response,
    RobotId,
    RobotOrders,
    RobotProfile,
    SavedJob,
    Schedule,
    Standing,
    TaskId,
    TaskSpec,
    TaskState,
)
from muster.core.waits import Wait

AFTERLIFE = 2
"""Incarnation of a squad that is dissolved: it has one life, whoever leads it."""
DOCK = 'dock'
"""Kind of resources: places where robots charge."""
ZONE = 'zone'
"""Kind of resources: parts of the roadmap with room for one robot."""
AISLE = 'aisle'
"""Kind of resources: slots of narrow lanes, which robots share in one direction."""
SPOT = 'spot'
"""Kind of resources: squares of the floor on which idle robots stand."""
TOOL = 'tool'
"""Kind of resources: what tasks are done with."""
Lane = tuple[str, str]
"""Two neighbouring places, in the order in which they sort."""


class Change(msgspec.Struct, frozen=True):
    """One thing that a command changed."""

    kind: str
    task_id: TaskId = ''
    attempt: int = 0
    robot: RobotId = ''
    detail: str = ''
    data: dict[str, Any] = {}


class Applied(msgspec.Struct, frozen=True):
    """What applying one command came to; both empty when the command no longer fitted."""

    changes: tuple[Change, ...] = ()
    response: Response | None = None
    entry: int = 0
    """Index of the command in the log."""
    command: Command | None = None
    """None where a snapshot was restored."""
    is_routine: bool = False
    """The request only renewed a report, so it gets no receipt and is not archived."""

    def told(self) -> Iterator[tuple[Change, dict[str, Any]]]:
        """Each change with the data of its event: `entry` is the same whoever tells it."""
        for place, change in enumerate(self.changes):
            yield change, {'entry': f'{self.entry}.{place}', **change.data}


class RosterEntry(msgspec.Struct, frozen=True):
    """The newest life of a robot. Kept when it belongs to the group no more, so that an earlier
    life is never taken for a later one."""

    incarnation: int
    is_present: bool


class KeptWork(msgspec.Struct, frozen=True):
    """For how long [s] a member keeps some tasks if it falls silent."""

    waits: dict[TaskId, float]
    lost_at: float | None = None
    """[s] team time at which it lost the others; None while it is present."""


class Reservation(msgspec.Struct, frozen=True, array_like=True):
    """What one robot has to itself, or waits for: all of it or nothing."""

    number: int
    """Grows with every reservation that anybody makes, so that no word about an earlier one is
    taken for one about this."""
    robot: RobotId
    kind: str
    names: tuple[str, ...]
    task_id: TaskId = ''
    attempt: int = 0
    priority: int = 0
    is_inside: bool = False
    standing: Standing = Standing.WAITS
    is_shared: bool = False
    """The group above says how the robot stands."""
    unit: GroupId = ''
    """The group beneath to which the robot belongs, in a ledger of groups."""
    number_there: int = 0
    """Of the reservation in that group's ledger."""
    deadline_s: float = 0.0

    @property
    def is_granted(self) -> bool:
        return self.standing.is_granted

    @property
    def is_waiting(self) -> bool:
        return self.standing is Standing.WAITS

    @property
    def holder(self) -> RobotId | GroupId:
        """Whose presence in this ledger it depends on."""
        return self.unit or self.robot


class Parting(enum.IntEnum):
    """How far a robot is that is to belong to another squad."""

    TOLD = 0
    """It ends or gives back what it has."""
    FREE = 1
    """It has neither work nor a vote, and may go."""
    ARRIVED = 2


class Homes(msgspec.Struct, frozen=True, omit_defaults=True):
    """Which squad robots are to be in. Robots that are not named stay where they are."""

    robots: dict[RobotId, GroupId] = {}
    """Those that are to be a squad of their own, or were sent to one by an operator: a move that
    has begun is not undone when the pin is."""
    merged: dict[GroupId, GroupId] = {}
    """Squads all of whose robots are to go to another one."""
    founders: dict[GroupId, RobotId] = {}
    """All squads that the team file does not know, and who begins each."""
    pinned: dict[str, GroupId] = {}
    """Robots and squads that an operator has fixed: a robot to a squad, or (empty) to where it
    is."""


class Forgotten(msgspec.Struct, frozen=True):
    """What is left of tasks that were over for long."""

    ends: dict[TaskState, int] = {}
    """How many had ended in which way."""
    newest: TaskId = ''


class Outcomes(msgspec.Struct, frozen=True):
    """How dropped tasks ended, by their numbers, for tasks that name them as predecessors."""

    after: int
    """Nothing is known up to this number."""
    undone: dict[int, TaskState] = {}
    """Failed and cancelled tasks; all others were done."""


class ScheduleEntry(msgspec.Struct, frozen=True):
    """A schedule, and how far it has come. Times are team time [s]."""

    schedule: Schedule
    since: float
    """From which its intervals count; with `after_success_s`, its last success."""
    after: float
    """All occurrences up to this time are dealt with."""
    last_task: TaskId = ''
    tasks_made: int = 0
    failures: int = 0
    """How many tasks have failed in a row, if what they do decides when the next one is made."""


class Turn(NamedTuple):
    """The place of a task in a robot's sequence."""

    robot: RobotId
    place: int

    @property
    def priority(self) -> int:
        """Above any that a task can have, and the higher the sooner its turn comes."""
        return 256 + LONGEST_SEQUENCE - self.place


class LedgerContents(msgspec.Struct, frozen=True):
    """A ledger as its snapshot holds it."""

    tasks: tuple[Task, ...]
    requests: tuple[Response, ...]
    roster: dict[RobotId, RosterEntry]
    paths: dict[RobotId, tuple[TaskId, ...]] = {}
    docks_above: dict[str, tuple[RobotId, ...]] = {}
    closed_lanes: tuple[Lane, ...] = ()
    awards_made: int = 0
    turns_taken: int = 0
    members: dict[RobotId, RobotProfile] = {}
    tickets: dict[RobotId, str] = {}
    leaving: tuple[RobotId, ...] = ()
    recoveries: tuple[RecoverTeam, ...] = ()
    seats_above: tuple[RobotId, ...] = ()
    reservations: tuple[Reservation, ...] | msgspec.UnsetType = msgspec.UNSET
    """Unset where there are none."""
    turns_above: tuple[int, int] | msgspec.UnsetType = msgspec.UNSET
    homes: Homes | msgspec.UnsetType = msgspec.UNSET
    moving: dict[RobotId, Parting] | msgspec.UnsetType = msgspec.UNSET
    duty: Duty | msgspec.UnsetType = msgspec.UNSET
    overtaken: dict[int, int] | msgspec.UnsetType = msgspec.UNSET
    forgotten: Forgotten | msgspec.UnsetType = msgspec.UNSET
    blockers: tuple[Blocker, ...] | msgspec.UnsetType = msgspec.UNSET
    features: dict[RobotId, int] | msgspec.UnsetType = msgspec.UNSET
    enabled: int | msgspec.UnsetType = msgspec.UNSET
    logs: dict[RobotId, tuple[int, int]] | msgspec.UnsetType = msgspec.UNSET
    files: dict[RobotId, dict[str, int]] | msgspec.UnsetType = msgspec.UNSET
    work_digests: tuple[int, ...] | msgspec.UnsetType = msgspec.UNSET
    """In the order of `requests`."""
    receipts: bytes | msgspec.UnsetType = msgspec.UNSET
    outcomes: Outcomes | msgspec.UnsetType = msgspec.UNSET
    crowding: float | msgspec.UnsetType = msgspec.UNSET
    format_version: int = SNAPSHOT.version
    schedules: tuple[ScheduleEntry, ...] | msgspec.UnsetType = msgspec.UNSET
    rollouts: Rollouts | msgspec.UnsetType = msgspec.UNSET
    learned: TeamModel | msgspec.UnsetType = msgspec.UNSET
    floor: dict[RobotId, Hold] | msgspec.UnsetType = msgspec.UNSET
    time_steps: tuple[TimeStep, ...] | msgspec.UnsetType = msgspec.UNSET
    last_stamp: float | msgspec.UnsetType = msgspec.UNSET
    acknowledgements: tuple[Acknowledgement, ...] | msgspec.UnsetType = msgspec.UNSET
    deliveries: tuple[Delivery, ...] | msgspec.UnsetType = msgspec.UNSET
    vehicles: dict[RobotId, VehicleRecord] | msgspec.UnsetType = msgspec.UNSET
    stated: dict[TaskId, dict[str, Stated]] | msgspec.UnsetType = msgspec.UNSET
    jobs: tuple[SavedJob, ...] | msgspec.UnsetType = msgspec.UNSET
    closure_ends: tuple[ClosureEnd, ...] | msgspec.UnsetType = msgspec.UNSET
    alerts: tuple[OpenAlert, ...] | msgspec.UnsetType = msgspec.UNSET
    kept_work: dict[RobotId, KeptWork] | msgspec.UnsetType = msgspec.UNSET
    restarted: dict[RobotId, float] | msgspec.UnsetType = msgspec.UNSET
    crashed_at: dict[RobotId, float] | msgspec.UnsetType = msgspec.UNSET
    stations: dict[str, Station] | msgspec.UnsetType = msgspec.UNSET
    job_records: dict[TaskId, JobRecord] | msgspec.UnsetType = msgspec.UNSET
    demand: History | msgspec.UnsetType = msgspec.UNSET
    stopping: dict[TaskId, tuple[RobotId, ...]] | msgspec.UnsetType = msgspec.UNSET
    loads: tuple[LoadRow, ...] | msgspec.UnsetType = msgspec.UNSET
    overtakers: dict[str, tuple[int, ...]] | msgspec.UnsetType = msgspec.UNSET
    renewals: dict[RequestId, int] | msgspec.UnsetType = msgspec.UNSET
    containers: tuple[str, ...] | msgspec.UnsetType = msgspec.UNSET


class SectionHooks(Protocol):
    """The columns of a `Section` that a rule calls for every section."""

    @property
    def renamed(self) -> Callable[[LedgerState, Mapping[str, str]], None] | None:
        """Replaces former names of places."""

    @property
    def time_stepped(self) -> Callable[[LedgerState, Correction], Iterable[Change] | None] | None:
        """Follows a correction of team time."""


class LedgerState:
    """Tasks, requests, roster, paths, reservations, lanes, and what the team has survived.

    Parameters
    ----------
    is_of_units : the roster is one of squads, or of groups of squads: tasks that set out together
        go to one of them, which sees to it.
    """

    sections: ClassVar[tuple[SectionHooks, ...]] = ()

    def __init__(self, is_of_units: bool = False) -> None:
        self.is_of_units = is_of_units
        self.index = TaskIndex()
        self.tasks = self.index.tasks
        self.requests: dict[RequestId, Response] = {}
        self.work_digests: dict[RequestId, int] = {}
        """Of `requests`. Like `files`, lost in a snapshot of release 0.1, so only leaders read
        them, and no rule of the ledger does."""
        self.receipts = Receipts()
        self.renewals: dict[RequestId, int] = {}
        """The work digests of the newest routine requests, so that a late copy changes nothing."""
        self.outcomes: Outcomes | None = None
        self.files: dict[RobotId, dict[str, int]] = {}
        """Digests of each member's skills, tools, docks and costs."""
        self.roster: dict[RobotId, RosterEntry] = {}
        self.restarted: dict[RobotId, float] = {}
        """[s] team time at which robots have restarted during the newest shutdown."""
        self.crashed_at: dict[RobotId, float] = {}
        """[s] Likewise for the latest restarts that followed a crash."""
        self.kept_work: dict[RobotId, KeptWork] = {}
        self.features: dict[RobotId, int] = {}
        """Bits of `Feature` by member. A snapshot of release 0.1 drops them, so replicas may
        differ here until a leader records them again: no rule may depend on them."""
        self.enabled = 0
        """Bits of `Feature` that are in use."""
        self.logs: dict[RobotId, tuple[int, int]] = {}
        """The identity of each replica's log: its newest incarnation, and that start's mark."""
        self.members: dict[RobotId, RobotProfile] = {}
        """Who belongs to the group, present or not, in the order of joining; empty until a first
        leader has founded it."""
        self.tickets: dict[RobotId, str] = {}
        """By which robots were admitted that have not been heard since."""
        self.leaving: frozenset[RobotId] = frozenset()
        """Members that take no more work."""
        self.moving: dict[RobotId, Parting] = {}
        """Those of them that are to belong to another squad."""
        self.homes = Homes()
        self.paths: dict[RobotId, tuple[TaskId, ...]] = {}
        """In which order robots do what they have; may name tasks that they have no more."""
        self.reservations: dict[int, Reservation] = {}
        """By number, oldest first."""
        self.overtaken: dict[int, int] = {}
        """By the number of a reservation that waits: how often others were served that had asked
        later."""
        self.turns_taken = 0
        self.turns_above = (0, 0)
        """Term and index of the newest word from above on what groups share."""
        self.docks_above: dict[str, tuple[RobotId, ...]] = {}
        """Who wants each dock, by that word."""
        self.closed_lanes: frozenset[Lane] = frozenset()
        self.closure_ends: tuple[ClosureEnd, ...] = ()
        self.blockers: tuple[Blocker, ...] = ()
        self.crowding = 0.0
        """[robots/m] in the aisles."""
        self.floor: dict[RobotId, Hold] = {}
        """Where each robot may be. Only the ledger of the whole team records this."""
        self.vehicles: dict[RobotId, VehicleRecord] = {}
        """Likewise. Vehicles are no members: they have no process, no vote and no lease."""
        self.time_steps: tuple[TimeStep, ...] = ()
        """The newest corrections of team time, oldest first."""
        self.stated: dict[TaskId, dict[str, Stated]] = {}
        """How the times of open tasks were given, by field of `TaskSpec`, where that is known."""
        self.last_stamp = 0.0
        """[s] team time of the newest command that has one; 0 in a ledger of release 0.2."""
        self.schedules: dict[str, ScheduleEntry] = {}
        self.jobs: tuple[SavedJob, ...] = ()
        """By name."""
        self.stations: dict[str, Station] = {}
        self.job_records = JobTable()
        self.overtakers: dict[str, tuple[int, ...]] = {}
        """By station or group: the highest numbers among the tasks that have claimed it."""
        self.stopping: dict[TaskId, tuple[RobotId, ...]] = {}
        """Ended tasks that keep their stations, with the members that may still work on them."""
        self.changed_jobs: dict[TaskId, None] = {}
        """With `needs_job_review`, what `jobs.review` has yet to see within one command."""
        self.needs_job_review = False
        self.loads = LoadTable()
        """Read it through `loads.history.table_of`, which also serves earlier releases."""
        self.containers: tuple[str, ...] = ()
        """The loads that missions have named with `into`, most recent first."""
        self.rollouts = Rollouts()
        self.learned = TeamModel()
        self.demand = History()
        self.duty = Duty()
        """Who is to work at present."""
        self.alerts: tuple[OpenAlert, ...] = ()
        self.acknowledgements: tuple[Acknowledgement, ...] = ()
        self.deliveries: tuple[Delivery, ...] = ()
        self.awards_made = 0
        self.recoveries: tuple[RecoverTeam, ...] = ()
        """When people had the team go on without a majority; oldest first."""
        self.forgotten = Forgotten()
        self.seats_above: tuple[RobotId, ...] = ()
        """Who keeps the ledger of the group above; empty while they are those of the team file."""
        self.has_successors = False
        """If not, no task inherits urgency, and hot loops need not ask."""
        self._ordered: tuple[object, dict[RobotId, tuple[TaskId, ...]], dict[TaskId, Turn]]
        self._ordered = None, {}, {}

    def rebuild_indexes(self) -> None:
        """Derive all that is not stored, after the stored fields were replaced."""
        stored, self.index, self.has_successors = self.tasks, TaskIndex(), False
        self.tasks = self.index.tasks
        for task in stored.values():
            if task.is_held and not task.crew:
                task = msgspec.structs.replace(task, crew=(task.robot,))
            self.enter(task)
        self.changed_jobs = {}

    # What others ask

    def station_configs(self) -> dict[str, StationConfig]:
        """Return the stations as they were described to the ledger."""
        return {name: one.config for name, one in self.stations.items()}

    def wanted_stations(self, described: Mapping[str, StationConfig]) -> dict[str, StationConfig]:
        """Return a team file's stations, and those that tasks or open commands still need."""
        dropped = {k: x.config for k, x in self.stations.items() if k not in described}
        jobs = self.job_records.values() if dropped else ()
        named = {visit.wanted for job in jobs for visit in job.visits}
        named.update(name for name in dropped if self.stations[name].open_command)
        return {**described, **{k: x for k, x in dropped.items() if named & {k, x.group}}}

    def job_wait(self, task_id: TaskId) -> Wait | None:
        """Return what keeps a task from claiming its stations, or from its next step."""
        return self.job_records.wait_of(task_id)

    def all_have(self, feature: Feature | int) -> bool:
        """Whether a feature may be used: every robot of the team, in any squad, has it."""
        return not int(feature) & ~self.enabled  # arithmetic on a flag itself is slow

    def count_tasks(self) -> Counter[TaskState]:
        """How many there are in each state, of all that there ever were."""
        return self.index.counts + Counter(self.forgotten.ends)

    @property
    def tasks_made(self) -> int:
        return len(self.tasks) + sum(self.forgotten.ends.values())

    @property
    def count_ended(self) -> int:
        """Of those that the ledger still holds."""
        return len(self.tasks) - len(self.index.open)

    def has_forgotten(self, task_id: TaskId) -> bool:
        """A task was here once, and had been over for long."""
        return task_id not in self.tasks and _age(task_id) <= _age(self.forgotten.newest)

    def state_of(self, task_id: TaskId) -> TaskState | None:
        """Also of a dropped task; None if there never was one, or its outcome is not known."""
        if task_id in self.tasks:
            return self.tasks[task_id].state
        number = task_number(task_id)
        if self.outcomes is None or not self.outcomes.after < number <= self.tasks_made:
            return None
        return self.outcomes.undone.get(number, TaskState.DONE)

    def answer_to(self, request_id: RequestId) -> Response | None:
        """The answer that a request was given; None if it is new, or forgotten."""
        found = self.recall_request(request_id)
        return found[0] if found is not None else None

    def recall_request(self, request_id: RequestId) -> tuple[Response, int] | None:
        """The answer to a request, and the digest of its work (0: not known)."""
        answer = self.requests.get(request_id)
        if request_id in self.renewals:
            return Response(request_id, True), self.renewals[request_id]
        if answer is None:
            return self.receipts.find(request_id)
        return answer, self.work_digests.get(request_id, 0)

    def open_tasks(self) -> tuple[Task, ...]:
        """Tasks not yet ended, oldest first."""
        return tuple(self.index.open.values())

    def newest_open(self, most: int) -> Iterator[Task]:
        """Yield the newest tasks that have not ended, until the ledger changes."""
        return islice(reversed(self.index.open.values()), most)

    @property
    def count_open(self) -> int:
        return len(self.index.open)

    def ended_tasks(self) -> list[Task]:
        """Return the ended tasks that the ledger still holds, oldest first."""
        return [self.tasks[one] for one in filterfalse(self.index.open.__contains__, self.tasks)]

    @property
    def inherited(self) -> Mapping[TaskId, Urgency]:
        """The urgency of each open task that has a more urgent successor."""
        return self.index.inheritance.found

    def priority_of(self, task: Task) -> int:
        """A task's own priority, or the one that it inherits."""
        return (
            self.inherited.get(task.id, task.spec) if self.has_successors else task.spec
        ).priority

    def urgency_of(self, task: Task) -> Urgency:
        """What a task claims in queues, for itself or for a successor."""
        return self.inherited.get(task.id) or Urgency.of(task.spec)

    def promoted(self, task: Task) -> Task:
        """The task with the priority that it inherits."""
        if not self.has_successors or (priority := self.priority_of(task)) == task.spec.priority:
            return task
        return msgspec.structs.replace(
            task, spec=msgspec.structs.replace(task.spec, priority=priority)
        )

    @property
    def sequences(self) -> dict[RobotId, tuple[TaskId, ...]]:
        """The tasks that operators have put into an order, by robot."""
        if self._ordered[0] is not (orders := self.duty.robot_orders):
            found = {robot: one.sequence for robot, one in orders.items() if one.sequence}
            turns = {x: Turn(k, n) for k, one in found.items() for n, x in enumerate(one)}
            self._ordered = orders, found, turns
        return self._ordered[1]

    @property
    def turns(self) -> dict[TaskId, Turn]:
        """The same, by task."""
        return self._ordered[2] if self.sequences else {}

    def turn_of_task(self, task: Task) -> Turn | None:
        """None also if another robot has the task, which only its squad knows."""
        turn = self.turns.get(task.id)
        is_elsewhere = turn and task.is_held and not self.is_of_units and task.robot != turn.robot
        return None if is_elsewhere else turn

    def ordered_before(self, task: Task) -> list[TaskId]:
        """The tasks of its sequence that a task waits for, including those that a squad lacks."""
        turn = self.turn_of_task(task)
        return [
            task_id
            for task_id in (self.sequences[turn.robot][: turn.place] if turn else ())
            if (one := self.tasks.get(task_id)) is None
            or one.is_returned
            or (not one.state.is_final and self.turn_of_task(one))
        ]

    def held_tasks(self) -> list[Task]:
        """Tasks that some robot has and has not ended, oldest first."""
        held = {task_id for own in self.index.held.values() for task_id in own}
        return [self.tasks[task_id] for task_id in oldest_first(held)]

    def waiting_tasks(self) -> tuple[Task, ...]:
        """Tasks that nobody has and that are not interrupted, oldest first."""
        return self.index.waiting_after('', len(self.index.waiting))

    def waiting_ids(self) -> KeysView[TaskId]:
        """The ids of `waiting_tasks`, in any order, without a copy."""
        return self.index.waiting.keys()

    def held_by(self, robot: RobotId) -> tuple[Task, ...]:
        """Tasks that a robot has and has not ended, in the order in which it does them."""
        path = self.paths.get(robot, ())
        before = self.index.paths.get(robot)
        if before is not None and before[0] is path:
            return before[1]
        held = self.index.held.get(robot, {})
        tasks = [self.tasks[task_id] for task_id in dict.fromkeys(path) if task_id in held]
        if len(tasks) < len(held):
            planned = set(path)
            others = [self.tasks[task_id] for task_id in held if task_id not in planned]
            tasks += sorted(others, key=attrgetter('rank'))
        self.index.paths[robot] = path, tuple(tasks)
        return self.index.paths[robot][1]

    def count_held(self, robot: RobotId) -> int:
        return len(self.index.held.get(robot, ()))

    def holds(self, robot: RobotId, task_id: TaskId, attempt: int) -> bool:
        """Whether a robot has this attempt, and has not ended it."""
        task = self.tasks.get(task_id)
        return task is not None and task.attempt == attempt and task.is_at_work(robot)

    def stopping_for(self, member: RobotId) -> list[Task]:
        """Return the ended tasks for which a member has yet to report that it has stopped."""
        return [self.tasks[one] for one, members in self.stopping.items() if member in members]

    def awaits_end(self, member: RobotId, task_id: TaskId, attempt: int) -> bool:
        """Return whether a member's body may be at an attempt, even if the task has ended."""
        if member in self.stopping.get(task_id, ()):
            return self.tasks[task_id].attempt == attempt
        return self.holds(member, task_id, attempt)

    def is_present(self, robot: RobotId) -> bool:
        entry = self.roster.get(robot)
        return self.commands_vehicle(robot) if entry is None else entry.is_present

    def may_hold_floor(self, name: RobotId) -> bool:
        """Return whether a body belongs to the team, or still has floor in the team's ledger."""
        return name in self.floor or self._is_in_team(name)

    @property
    def knows_members(self) -> bool:
        """False in a new team, until its first leader has recorded who belongs to it."""
        return bool(self.is_of_units or self.members)

    def former_members(self) -> set[RobotId]:
        """Return the robots that hold floor although they do not belong to the team."""
        return {name for name in self.floor if self.knows_members and not self._is_in_team(name)}

    def has_left(self, name: RobotId) -> bool:
        """Return whether a robot has belonged to the team, and does so no more."""
        return (self.is_of_units or name in self.roster) and not self._is_in_team(name)

    def _is_in_team(self, name: RobotId) -> bool:
        is_member = name not in self.duty.left if self.is_of_units else name in self.members
        return is_member or name in self.vehicles

    def commands_vehicle(self, name: RobotId) -> bool:
        """Whether a name is that of a vehicle to which the team gives tasks."""
        return name in self.vehicles and self.vehicles[name].profile is not None

    def is_dissolved(self, unit: RobotId) -> bool:
        """Whether a squad, in the ledger above it, is no more."""
        entry = self.roster.get(unit)
        return self.is_of_units and entry is not None and entry.incarnation >= AFTERLIFE

    def queues(self) -> dict[str, tuple[RobotId, ...]]:
        """Who wants each dock, in the order of their turns. Of robots of other groups that is
        known by the word from above."""
        if not self.reservations and not self.docks_above:
            return {}
        ours: dict[str, list[RobotId]] = {}
        wishes = [one for one in self.reservations.values() if one.kind == DOCK]
        for one in sorted(wishes, key=lambda one: (not one.is_granted, self.turn_of(one))):
            for dock in one.names:
                ours.setdefault(dock, []).append(one.robot)
        queues = {}
        for dock in (*self.docks_above, *ours):
            told, mine = self.docks_above.get(dock, ()), ours.get(dock, [])
            there = [robot for robot in told if robot in mine or robot not in self.roster]
            queues[dock] = (*there, *(robot for robot in mine if robot not in told))
        return queues

    @property
    def time_epoch(self) -> int:
        """How many corrections of team time it has recorded."""
        return self.time_steps[-1].number if self.time_steps else 0

    def turn_of(self, wait: Reservation) -> Rank:
        """One order for all queues: who waits for nobody before it anywhere is served."""
        urgency = Urgency(wait.priority, wait.deadline_s)
        return rank(urgency, wait.number, self.overtaken.get(wait.number, 0), wait.is_inside)

    def reservation_of(self, robot: RobotId, kind: str) -> Reservation | None:
        """What a robot has, or waits for, of one kind of resources."""
        for one in self.reservations.values():
            if one.robot == robot and one.kind == kind:
                return one
        return None

    def has_asked(self, robot: RobotId, kind: str, names: tuple[str, ...]) -> bool:
        """A request would be a repetition. Only of aisles may a robot have several."""
        return any(
            one.robot == robot and one.kind == kind and (kind != AISLE or one.names == names)
            for one in self.reservations.values()
        )

    def user_of(self, kind: str, name: str) -> RobotId:
        """The robot that has a resource; empty when none does."""
        for one in self.reservations.values():
            if one.is_granted and one.kind == kind and name in one.names:
                return one.robot
        return ''

    def setting_out_with(self, task: Task) -> tuple[Task, ...]:
        """The task as it is now, and those of its group that have not set out: they must all be
        ready first."""
        if not task.group:
            return (self.tasks[task.id],)
        mates = (self.tasks[task_id] for task_id in self.index.groups[task.group])
        return tuple(
            mate for mate in mates if mate.state in (TaskState.PENDING, TaskState.AWARDED)
        )

    def busy_with_mates(self, task: Task) -> frozenset[RobotId]:
        """Robots that set out at the same moment as this task, for another one: they cannot do
        both."""
        if self.is_of_units:
            return frozenset()
        mates = self.setting_out_with(task)
        return frozenset(robot for mate in mates if mate.id != task.id for robot in mate.crew)

    def clashes(self, task: Task) -> bool:
        """A robot of its crew is to set out for a mate at the same moment, which nothing else
        keeps from it."""
        return not self.is_of_units and any(
            not mate.trouble and mate.id != task.id and set(mate.crew) & set(task.crew)
            for mate in self.setting_out_with(task)
        )

    # Steps

    def change_duty(self, **fields: Any) -> None:
        """Have others work than before, or nobody."""
        number = self.duty.number + 1
        self.duty = msgspec.structs.replace(self.duty, number=number, **fields)

    def change_orders(self, robot: RobotId, **fields: Any) -> None:
        """Change what operators have asked of one robot."""
        own = msgspec.structs.replace(self.duty.orders_of(robot), **fields)
        orders = self.duty.robot_orders | {robot: own}
        self.change_duty(robot_orders={k: x for k, x in orders.items() if x != RobotOrders()})

    def adjust_duty(self, **fields: Any) -> None:
        """Make a change that every squad makes by itself, and so needs no new version."""
        self.duty = msgspec.structs.replace(self.duty, **fields)

    def set_job_wait(self, task_id: TaskId, wait: Wait | None) -> None:
        """Withhold a task from auctions, or offer it again."""
        job = self.job_records[task_id]
        is_queued = wait is not None and self.tasks[task_id].state is TaskState.PENDING
        is_queued = is_queued and not any(one.station for one in job.visits)
        self.job_records[task_id] = msgspec.structs.replace(job, wait=wait, is_queued=is_queued)
        self.enter(self.tasks[task_id])

    def with_defaults(self, spec: TaskSpec) -> TaskSpec:
        """Return a requested task as the ledger holds it."""
        is_open = spec.steps and self.all_have(Feature.LOAD_TABLE)
        spares_own_loads = self.all_have(Feature.FEWER_GUESSES)
        return with_default_transfers(spec, spares_own_loads) if is_open else spec

    def make_task(self, request_id: RequestId, spec: TaskSpec, at: float) -> Task:
        """Enter a new task under the next number."""
        task_id, spec = task_name(self.tasks_made + 1), self.with_defaults(spec)
        task = Task(id=task_id, request_id=request_id, spec=from_step(spec, 0), submitted_at=at)
        self.enter(task)
        for step in spec.steps:
            if step.into and all(one.name != step.into for one in spec.steps):
                self.note_container(step.into)
        return task

    def note_container(self, name: str) -> None:
        """Remember that a load is a container, also for when it is empty and no task needs it."""
        if self.all_have(Feature.REACH):
            others = (one for one in self.containers if one != name)
            self.containers = (name, *others)[:REMEMBERED_CONTAINERS]

    def note_stated(self, task_id: TaskId, stated: Mapping[str, Stated]) -> None:
        """Replace the record of how the times of an open task were given."""
        self.stated.pop(task_id, None)
        if stated and self.all_have(Feature.KEPT_WAITS):
            self.stated[task_id] = dict(stated)

    def enter(self, task: Task) -> None:
        """Add a task, or replace it without a step in its life."""
        is_pending = task.state is TaskState.PENDING
        self.index.put(task, is_pending and self.job_wait(task.id) is not None)
        self.has_successors = bool(self.index.successors)
        is_job = bool(task.spec.steps or self.stations)
        is_job = is_job or (task.id in self.job_records and self.all_have(Feature.LOAD_MOVES))
        if self.loads.filled and not is_job and self.all_have(Feature.KEPT_FACTS):
            is_job = bool(named_load(task.spec.parameters))  # It may be part of a kit.
        if is_job and not task.order and self.all_have(Feature.JOBS):
            self.changed_jobs[task.id] = None

    def annotate(self, task_id: TaskId, **fields: Any) -> None:
        """Change what only the ledger keeps of an ended task. Nothing follows from that."""
        self.index.put(msgspec.structs.replace(self.tasks[task_id], **fields), False)

    def drop(self, task_ids: Collection[TaskId]) -> None:
        """Have tasks that are over leave only a number behind."""
        if not task_ids:
            return
        ends = Counter(self.forgotten.ends)
        ends.update(self.index.remove(task_id).state for task_id in task_ids)
        newest = max((*task_ids, self.forgotten.newest), key=_age)
        self.forgotten = Forgotten({state: ends[state] for state in sorted(ends)}, newest)

    def renew(self, task: Task) -> None:
        """A task that was here before and is over, and begins anew."""
        self.index.remove(task.id)
        self.enter(task)

    def move(self, task: Task, state: TaskState, **fields: Any) -> Task:
        """Take a task a step further in its life.

        Raises
        ------
        AssertionError
            there is no such step: the caller should have looked.
        """
        if state is not task.state and state not in LIFE[task.state]:
            raise AssertionError(f'{task.id} cannot go from {task.state.name} to {state.name}')
        if 'detail' in fields and state is not TaskState.DONE:
            fields['detail'] = with_cargo(fields['detail'], fields.get('cargo', task.cargo))
        if 'failure' in fields and not (fields['failure'] and self.all_have(Feature.FAILURES)):
            fields['failure'] = msgspec.UNSET
        if task.is_interrupted and state.is_final:
            fields['is_interrupted'] = False
        moved = msgspec.structs.replace(task, state=state, **fields)
        if state.is_final:
            self.stated.pop(task.id, None)
            if task.id in self.job_records and self.all_have(Feature.KEPT_CLAIMS):
                working = tuple(x for x in task.crew if task.is_at_work(x) and self.is_present(x))
                if working and self.stations:
                    self.stopping[task.id] = working
        self.enter(moved)
        if moved.group and task.is_held and not moved.is_held:
            self._await_anew(moved)
        return moved

    def regroup(self, mates: tuple[TaskId, ...], group: TaskId) -> None:
        """Make tasks, and all that were grouped with them, one group."""
        groups = self.index.groups
        members = set(groups.pop(group, ()))
        for task_id in mates:
            former = self.tasks[task_id].group
            members.update(groups.pop(former, ()) if former else (task_id,))
        for task_id in sorted(members):
            self.enter(msgspec.structs.replace(self.tasks[task_id], group=group))
        groups[group] = tuple(sorted(members))
        self._await_anew(self.tasks[mates[0]])

    def _await_anew(self, task: Task) -> None:
        """The tasks that set out with this one are not what they were: robots must say again
        whether they are ready."""
        for mate in self.setting_out_with(task):
            if mate.ready:
                self.move(mate, mate.state, ready=())


def _age(task_id: TaskId) -> tuple[int, str]:
    """Sorts tasks as they were made: their ids count."""
    return len(task_id), task_id


def lane(a: str, b: str) -> Lane:
    """The lane between two places, whichever is named first."""
    return (a, b) if a <= b else (b, a)
