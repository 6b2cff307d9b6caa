# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The words that every part of muster shares: places, tasks, requests, the two clocks.

All are frozen values. They travel between robots as msgpack and are what the replicated ledger
stores, so fields are only ever added, with a default, and never change their meaning.
"""

from __future__ import annotations

import enum
import functools
import math
import zlib
from collections.abc import Iterable
from typing import Annotated, Any, Final, Literal, TypeAlias

import msgspec
from msgspec.structs import force_setattr

from muster.core.asked import Asked
from muster.core.model_versions import ModelFile, ModelReport, RolloutAction, RolloutPlan
from muster.core.site_versions import SiteHistory
from muster.core.stops.table import Stops
from muster.core.waits import Wait

RobotId: TypeAlias = str
TaskId: TypeAlias = str
GroupId: TypeAlias = str
"""A squad, or a group of squads."""
RequestId: TypeAlias = str


class MusterError(Exception):
    """Root of muster's errors; each subclass is one thing that a caller can do something about.

    MusterError
    ├── ConfigurationError      a file or parameter is wrong: mend it and start again
    ├── StorageError            the log on disk cannot be trusted or written: see its remedy
    └── ProtocolError           a peer sent what cannot be understood: count it and drop it
        └── StrangerError       who sent it does not belong to the group, as far as is known
    """


class ConfigurationError(MusterError):
    """A file or parameter is wrong. The message names the field, its value and the remedy."""


class StorageError(MusterError):
    """Durable state cannot be read or written. The message names the file and the remedy."""


class ProtocolError(MusterError):
    """A peer sent something that cannot be understood. Nothing was changed."""


class StrangerError(ProtocolError):
    """The sender does not belong to the group, as far as this robot knows; it may be about to
    learn better."""


UNREADABLE = (msgspec.MsgspecError, UnicodeError, RecursionError)
"""All that msgspec raises when bytes are not what they should be."""


class Instant(msgspec.Struct, frozen=True):
    """One moment, on a robot's two clocks as drivers read them. The machines put the team's time
    in the place of the second (`coordinator.team_time`)."""

    steady: float
    """[s] the robot's own steady clock: never jumps, starts anywhere. Timeouts and leases."""
    node: float
    """[s] wall time or simulated time. Stamps, deadlines, durations."""
    lag_s: float = 0.0
    """[s] by which a simulator has fallen behind the steady clock; 0 on a real robot."""

    @property
    def work(self) -> float:
        """[s] the steady clock, slowed down to the pace of a simulator. It times whatever waits
        for a body: overruns, stalls, rests and traffic plans (`work_clock`)."""
        return self.steady - self.lag_s


Moment: TypeAlias = Annotated[float, msgspec.Meta(ge=-1e11, le=1e11)]
"""[s] the team's time, within three thousand years, as robots tell it: with any other there is no
reckoning."""


class _Sparse(msgspec.Struct, frozen=True, omit_defaults=True):
    """Base of values that are stored and sent without the fields that are at their defaults.

    msgspec knows a default by its identity, which a number or a pose loses on its way through a
    message; it is given back here, so that equal values have equal bytes on every robot.
    """

    def __post_init__(self) -> None:
        for name, default in _lost_on_the_way(type(self)):
            if getattr(self, name) == default:
                force_setattr(self, name, default)


@functools.cache
def _lost_on_the_way(kind: type[_Sparse]) -> tuple[tuple[str, object], ...]:
    """Names and defaults of the fields whose default comes back as another object."""
    fields = zip(
        reversed(kind.__struct_fields__), reversed(kind.__struct_defaults__), strict=False
    )
    return tuple(one for one in fields if isinstance(one[1], (float, _Sparse)))


_NO_YAW = 0.0


class Pose2D(_Sparse, frozen=True):
    """Where something stands in the map frame (REP-103: metres, radians, counter-clockwise)."""

    x: float
    y: float
    yaw: float = _NO_YAW
    level: str = ''
    """The floor of a building; empty means the first, or the only one."""

    def __post_init__(self) -> None:
        """As in the base class, but quicker: poses are made all the time."""
        if self.yaw == 0.0:
            force_setattr(self, 'yaw', _NO_YAW)


LEVEL_MARK = '@'
"""Precedes a level's name where text has no field for it, as in `3.5,2@L2`."""


def separation(a: Pose2D, b: Pose2D) -> float:
    """[m] between two poses in a straight line; inf if they name different levels."""
    if a.level != b.level and a.level and b.level:
        return math.inf
    return math.hypot(a.x - b.x, a.y - b.y)


LOST, FALLEN, OBSTACLE, NO_RADIO = 'lost', 'fallen', 'obstacle', 'no_radio'


class Blocker(msgspec.Struct, frozen=True):
    """Something that stands on lanes and leaves no room to pass."""

    robot: RobotId
    """The robot that is in the way, or that met the obstacle."""
    cause: str
    """`LOST`, `FALLEN`, `OBSTACLE` or `NO_RADIO`."""
    at: Pose2D
    lanes: tuple[tuple[str, str], ...]


class Delay(msgspec.Struct, frozen=True, array_like=True):
    """Expected waiting for a lane in one direction, as the distance walked in that time."""

    start: str
    end: str
    metres: float


class Stop(_Sparse, frozen=True):
    """One place that a task visits: a roadmap place by name, or free coordinates."""

    place: str = ''
    pose: Pose2D = Pose2D(0.0, 0.0)
    group: str = ''
    """The group of stations that was asked for. The ledger sets `place` to one of them."""


CARGO_MARK = 'parcel '
"""Begins the part of a task's detail that says where its parcel is."""
CARRIED = ' was last carried by '


class Cargo(_Sparse, frozen=True):
    """A parcel that an attempt has taken up."""

    name: str
    robot: RobotId
    attempt: int
    source: Stop
    """The first stop of the task at that time."""
    left_at: str = ''
    """Where the attempt set it down short of its goal, in words; empty while it is carried."""
    step: int = 0
    """Of a mission: the index of the step that took it up."""
    repeat: int = 0
    """Grows when a person has the robot try again within the attempt."""
    at: Pose2D | None = None
    """The position of `left_at`, or of the event."""
    event: str = ''
    """In a load's history, a `muster.core.loads.LoadEvent`. Only then are the next fields set."""
    number: int = 0
    """Counts the events of one attempt."""
    time: float = 0.0
    """[s] team time."""
    place: str = ''
    """The place at which the event happened, if any."""
    is_assumed: bool = False
    """The robot has not seen which load it was."""
    is_kept: bool = False
    """With the event `carried`: its attempt is over, and the robot has yet to set it down. With
    `released`: its mission still owes it to a drop, if it has one."""

    def __str__(self) -> str:
        where = f' was left at {self.left_at}' if self.left_at else f'{CARRIED}{self.robot}'
        return f'{CARGO_MARK}{self.name}{where}'


class Role(_Sparse, frozen=True, kw_only=True):
    """What one robot of a coalition must have, on top of what its task asks of every robot."""

    name: str
    capabilities: tuple[str, ...] = ()
    quantities: dict[str, float] = {}


MISSION = 'mission'
"""The kind of a task with steps."""
CONFIRM = 'confirm'
"""The kind of a step at which the robot waits for `Confirm`."""
MEET = 'meet'
"""The kind of a step at which a robot or a vehicle waits for its partner in a hand-over."""
WAITS = (CONFIRM, MEET)
"""The kinds of steps at which the body does nothing until the ledger clears them."""
HAND_OVER = 'hand_over'
"""The kind of an order that becomes three missions: see `muster.core.ledger.hand_over`."""
COMMAND, FOLLOW_UP = 'command', 'follow_up'
"""The kinds of steps that the ledger performs. A skill of such a name remains a skill."""


class StepStatus:
    """The values of `Step.status`. A step that may still run, or run again, has none."""

    STARTED: Final = 'started'
    DONE: Final = 'done'
    FAILED: Final = 'failed'
    SKIPPED: Final = 'skipped'
    FINAL: Final = (DONE, FAILED, SKIPPED)


Operand: TypeAlias = bool | int | float | str


class StepCondition(_Sparse, frozen=True, kw_only=True, forbid_unknown_fields=True):
    """A test of an earlier step's status, or of one of its values."""

    step: str
    status: str = ''
    value: str = ''
    equals: Operand | None = None
    not_equals: Operand | None = None
    above: float | None = None
    below: float | None = None
    at_least: float | None = None
    at_most: float | None = None
    one_of: tuple[Operand, ...] | None = None
    exists: bool | None = None


class Step(_Sparse, frozen=True, kw_only=True):
    """One step of a mission: a skill, or `CONFIRM`."""

    kind: str
    stops: tuple[Stop, ...] = ()
    parameters: str = ''
    """A JSON object for the skill."""
    duration_s: float = 0.0
    """[s] estimated work or waiting, without travel; 0: the skill's own estimate."""
    restart_from: int = 0
    """The step, counted from 1, at which a new attempt begins if this one was under way. 0: the
    rule of `muster.core.missions.restart_point`."""
    timeout_s: float = 0.0
    """[s] after which the step fails; 0: never."""
    status: str = ''
    """Set by the ledger. A step that is `skipped` or `failed` has moved no load."""
    name: str = ''
    once: bool = False
    optional: bool = False
    retries: int = 0
    when: tuple[StepCondition, ...] = ()
    inputs: dict[str, str] = {}
    """Parameters that are taken from earlier steps, each as `STEP.VALUE`."""
    station: str = ''
    command: str = ''
    task: TaskSpec | None = None
    """The task that a `FOLLOW_UP` step creates. Its times count from then."""
    into: str = ''
    """The container into which it sets its loads: a load, or the step that picked that."""
    transfer: str = ''
    """`to_robot` or `from_robot` if its command moves a load on the waiting robot; or `none`.
    `first_picked` if a drop sets down only the load that the robot has held longest."""
    is_handed_over: bool = False
    """Set by the ledger on a pick whose receiver has taken the load from the hands."""
    may_stay: bool = False
    """Its command may run while the mission's robot is within the machine's reach."""

    def __hash__(self) -> int:
        """Steps are keys of caches, although `inputs` and `task` cannot be hashed."""
        return zlib.crc32(ascii((self.kind, self.parameters)).encode())

    @property
    def is_skill(self) -> bool:
        """The robot's body performs it."""
        return not (self.kind in WAITS or self.command or self.task)


class TaskResult(msgspec.Struct, frozen=True):
    """What the skills of a task have found. The files travel beside the ledger, by their hash."""

    values: dict[str, Any] = {}
    files: tuple[ModelFile, ...] = ()

    def of_step(self, number: int, name: str = '') -> TaskResult:
        """Return the result of a mission's step as a part of the mission's."""
        name = name or f'step_{number}'
        files = (msgspec.structs.replace(one, name=f'{name}.{one.name}') for one in self.files)
        return TaskResult({name: self.values} if self.values else {}, tuple(files))

    def after(self, earlier: TaskResult | None) -> TaskResult:
        """Return both results as one. Where names are the same, this one counts."""
        earlier = earlier or TaskResult()
        files = {one.name: one for one in (*earlier.files, *self.files)}
        return TaskResult(earlier.values | self.values, tuple(files.values()))


class Progress(_Sparse, frozen=True, kw_only=True):
    """The step of a mission that a robot has reached. All steps before it are done."""

    step: int
    """Index into `TaskSpec.steps`."""
    attempt: int
    robot: RobotId
    is_cleared: bool = False
    """The robot may go ahead: the top group has recorded it, and confirmed it if that is due."""
    result: TaskResult | None = None
    """Of the step before. The ledger adds it to the task's."""
    action: Step | None = None
    """What the robot is to do, if the ledger has decided that. It passes one with a status."""
    asked: int = 0
    """How often the robot has stopped this step, in order to ask for a better station."""
    is_outdated: bool = False
    """A better station has become free, so the robot may ask again."""

    @property
    def key(self) -> tuple[int, int, int]:
        """Attempt numbers grow over all squads, so any two reports of progress have an order."""
        return self.attempt, self.step, self.asked


TEAM = 'team'
"""As `TaskSpec.requester`: the team itself asks."""


class TaskSpec(_Sparse, frozen=True, kw_only=True):
    """What somebody wants done. Moments are team time, and 0 means none."""

    # Every other form of a task is derived from the fields with `Asked`. Add a new one at the end.
    kind: Annotated[str, Asked('The skill that performs it.', 'work', refers_to='skill')]
    stops: Annotated[tuple[Stop, ...], Asked('The places to visit, in this order.', 'work')] = ()
    capabilities: Annotated[
        tuple[str, ...],
        Asked(
            'What each robot must have, beyond what the skill requires.',
            'robots',
            short='capability',
        ),
    ] = ()
    robots_needed: Annotated[
        int,
        Asked(
            'How many robots do it together; one for each role.', 'robots', least=1, short='robots'
        ),
    ] = 1
    duration_s: Annotated[
        float,
        Asked(
            "Expected work, without travel; 0: the skill's own estimate.",
            'effort',
            's',
            short='duration',
        ),
    ] = 0.0
    energy_j: Annotated[float, Asked('Expected energy, without travel.', 'effort', 'J')] = 0.0
    priority: Annotated[
        int, Asked('Higher priorities go first.', 'time', amending='keeps_running')
    ] = 100
    earliest_start_s: Annotated[
        float,
        Asked(
            'The work begins no sooner. The robot may walk there earlier and wait.',
            'time',
            's',
            kind='moment',
            short='not_before',
        ),
    ] = 0.0
    deadline_s: Annotated[
        float,
        Asked(
            'When it must have ended. Only a robot that can finish by then gets the task.',
            'time',
            's',
            kind='moment',
            short='deadline',
        ),
    ] = 0.0
    predecessors: Annotated[
        tuple[TaskId, ...],
        Asked('Tasks that must be done first.', 'time', refers_to='task', short='after'),
    ] = ()
    exclusive: Annotated[
        bool,
        Asked('Unless it is exclusive, it may be done twice, and robots do it without a leader.'),
    ] = True
    retries: Annotated[int, Asked('How often a failed attempt is retried.')] = 2
    parameters: Annotated[
        str, Asked("The skill's parameters, as a JSON object.", 'work', kind='json')
    ] = ''
    requester: Annotated[str, Asked('Who asked.', 'origin', amending='describes')] = ''
    quantities: Annotated[
        dict[str, float],
        Asked(
            'Least amounts that each robot must have, such as 8 of payload_kg.',
            'robots',
            short='needs',
        ),
    ] = {}
    duration_spread_s: Annotated[
        float,
        Asked(
            'Standard deviation of the duration. Plans then allow for more than the mean.',
            'effort',
            's',
            short='spread',
            qualifies='duration_s',
        ),
    ] = 0.0
    deadline_is_soft: Annotated[
        bool,
        Asked('The deadline may be missed, at the late cost.', 'time', qualifies='deadline_s'),
    ] = False
    late_cost: Annotated[
        float,
        Asked(
            'Seconds of work that each second after a soft deadline counts for.',
            'time',
            's/s',
            most=1_000_000,
            qualifies='deadline_s',
        ),
    ] = 1.0
    starts_with: Annotated[
        tuple[TaskId, ...],
        Asked(
            'Tasks that set out at the same moment, on other robots.',
            'time',
            refers_to='task',
            amending='refused',
        ),
    ] = ()
    roles: Annotated[
        tuple[Role, ...],
        Asked(
            'What each robot of a joint task needs in addition. Without roles, all are alike.',
            'robots',
            short='role',
        ),
    ] = ()
    is_critical: Annotated[
        bool, Asked('A second robot is kept ready to take over.', 'robots', short='critical')
    ] = False
    robot: Annotated[RobotId, Asked('Only this robot may do it.', 'robots', refers_to='robot')] = (
        ''
    )
    labels: Annotated[
        dict[str, str],
        Asked(
            'Your own keys by which to find it, such as an order number.',
            short='label',
            amending='describes',
        ),
    ] = {}
    is_interruptible: Annotated[
        bool, Asked('It stops for a task of higher priority.', short='interruptible')
    ] = False
    steps: Annotated[
        tuple[Step, ...], Asked("A mission's steps, from which its stops follow.", 'work')
    ] = ()
    on_cancel: Annotated[
        tuple[Step, ...], Asked("Clean-up by a mission's robot, if it is cancelled.", 'work')
    ] = ()
    on_failure: Annotated[
        tuple[Step, ...], Asked("Clean-up by a mission's robot, if it fails.", 'work')
    ] = ()
    first_step: int = 0
    """Set by the ledger: the index of the step at which the next attempt begins."""
    once: bool = False
    """Set by the robot for a step that is marked `once`: the skill must not repeat its work."""
    keeps_load: bool = False
    """Set by the robot for a step after whose failure the mission goes on with its load."""
    any_order: Annotated[
        bool,
        Asked(
            "muster puts its stops, or a mission's visits, into the order of the shortest walk. "
            'The task then shows that order.'
        ),
    ] = False
    load_kind: Annotated[
        str, Asked("One of the team's kinds of load, which limits the speed while it is carried.")
    ] = ''


class Schedule(_Sparse, frozen=True, kw_only=True):
    """A recurring task: by `every_s` or by `cron`."""

    name: str
    spec: TaskSpec
    """Its `earliest_start_s` and `deadline_s` count from each occurrence."""
    every_s: float = 0.0
    """[s] between occurrences, the first of which is one interval after the schedule is set."""
    cron: str = ''
    """Five fields: minute, hour, day of month, month, day of week."""
    time_zone: str = 'UTC'
    """Of `cron`: an IANA name."""
    skips_missed: bool = False
    """Occurrences that were missed make no task; otherwise they make one together."""
    skips_if_open: bool = False
    """An occurrence makes no task while that of the last one has not ended."""
    whenever: str = ''
    """Makes it a standing order, which occurs whenever this station has a load or room for it."""
    after_success_s: float = 0.0
    """[s] It occurs at once, and then this long after each of its tasks that has succeeded."""

    def __post_init__(self) -> None:
        super().__post_init__()
        if self.time_zone == 'UTC':  # msgspec knows the default by its identity
            force_setattr(self, 'time_zone', 'UTC')


class ScheduleStatus(_Sparse, frozen=True, kw_only=True):
    """A schedule as operators see it. Times are team time [s]."""

    schedule: Schedule
    next_at: float = 0.0
    """0: no time is set."""
    last_task: TaskId = ''
    tasks_made: int = 0
    due_by: float = 0.0
    """With `after_success_s`, the work is overdue after this time until a task succeeds. It is
    when the work is due, plus its task's deadline. Otherwise 0."""

    def overdue_s(self, now: float) -> float:
        """Return for how long the work has been overdue at a team time; 0 if it is not."""
        return max(now - self.due_by, 0.0) if self.schedule.after_success_s else 0.0


def overdue(schedules: Iterable[ScheduleStatus], now: float) -> list[ScheduleStatus]:
    """Return the schedules whose work is overdue at a team time, the longest first."""
    return sorted((x for x in schedules if x.overdue_s(now)), key=lambda one: one.due_by)


class Submit(msgspec.Struct, frozen=True, tag='submit', omit_defaults=True):
    """An operator asks for a task."""

    request_id: RequestId
    spec: TaskSpec
    times: str = ''
    """The deadline and earliest start as they were stated, such as `deadline_s=+600`. A repeated
    request must state the same, although the team times in its `spec` are later."""


class Cancel(msgspec.Struct, frozen=True, tag='cancel'):
    """An operator takes a task back."""

    request_id: RequestId
    task_id: TaskId


class Amend(msgspec.Struct, frozen=True, tag='amend'):
    """An operator replaces all fields of a task. `Patch` changes only some."""

    request_id: RequestId
    task_id: TaskId
    spec: TaskSpec


class Patch(msgspec.Struct, frozen=True, tag='patch', omit_defaults=True):
    """An operator changes some fields of a task. The others keep the values that they have when
    the ledger applies the change."""

    request_id: RequestId
    task_id: TaskId
    spec: TaskSpec
    """Holds the new values. Its other fields are at their defaults, and its `kind` is empty."""
    fields: tuple[str, ...]
    """The names of the fields that change."""
    keeps_labels: bool = False
    """The labels are added to those of the task, and do not replace them."""
    if_match: tuple[str, ...] = ()
    """The change is refused unless the task has one of these revisions; empty: any."""
    times: str = ''
    """As in `Submit`."""


class TakeBack(msgspec.Struct, frozen=True, tag='take_back'):
    """An operator wants others to do a task than those who have it."""

    request_id: RequestId
    task_id: TaskId


class SetLane(msgspec.Struct, frozen=True, tag='set_lane'):
    """The way between two neighbouring places is closed, or open again: a door, a spill."""

    request_id: RequestId
    a: str
    b: str
    is_closed: bool


class CloseLaneUntil(msgspec.Struct, frozen=True, tag='close_lane_until'):
    """A lane is closed, and opens again by itself. Give one of `for_s` and `until`."""

    request_id: RequestId
    a: str
    b: str
    for_s: float = 0.0
    until: float = 0.0
    """[s] team time."""


class ClosureEnd(msgspec.Struct, frozen=True):
    """When a closed lane opens by itself."""

    lane: tuple[str, str]
    until: float
    """[s] team time. It moves with each correction of that, so the time left stays."""
    date: float = 0.0
    """[s] team time, if the end was given as a date. The closure also lasts until then."""

    @property
    def opens_at(self) -> float:
        """[s] team time."""
        return max(self.until, self.date)


class ApplySite(msgspec.Struct, frozen=True, tag='apply_site'):
    """The team is to work with another world file, which robots fetch by its hash."""

    request_id: RequestId
    file: ModelFile
    renames: dict[str, str] = {}
    """The new names of places, by the old ones. Those that have not moved need not be listed."""
    base: int = 0
    """The change is refused unless the team has this version; 0: any."""
    is_check: bool = False
    """Robots get the file ready and the leader answers, but nothing is changed or recorded."""


class ClearFloor(msgspec.Struct, frozen=True, tag='clear_floor'):
    """A robot has been taken off the floor, so others may walk where it was."""

    request_id: RequestId
    robot: RobotId


class SetTime(msgspec.Struct, frozen=True, tag='set_time'):
    """Team time is wrong, and is to be corrected."""

    request_id: RequestId
    to: float
    """[s] since 1970."""


class Leave(msgspec.Struct, frozen=True, tag='leave'):
    """A robot is to take no more work, to end or give back what it has, and to leave the team."""

    request_id: RequestId
    robot: RobotId


class Pin(msgspec.Struct, frozen=True, tag='pin'):
    """A robot, or all robots of a squad, are to stay where they are: the team does not move them
    to other squads by itself."""

    request_id: RequestId
    name: str
    """Of the robot or squad."""
    squad: GroupId = ''
    """To which the robot is to belong; empty: to that in which it is."""
    is_pinned: bool = True


class Pause(enum.IntEnum):
    """What an operator asks of the whole team for a while; the numbers are those of
    muster_msgs/TeamStatus."""

    NONE = 0
    """It works."""
    FINISHING = 1
    """Robots end what they are at, and begin nothing new."""
    HOLDING = 2
    """Robots stop what they are at, and stand still."""


class SetPause(msgspec.Struct, frozen=True, tag='set_pause'):
    """The team is to pause, or to go on."""

    request_id: RequestId
    pause: Pause


class ShutDown(msgspec.Struct, frozen=True, tag='shut_down'):
    """The robots are about to be switched off, such as for the night."""

    request_id: RequestId


class SetHome(msgspec.Struct, frozen=True, tag='set_home'):
    """A robot is to go home and stay there, or may work again."""

    request_id: RequestId
    robot: RobotId
    is_home: bool


class ChargeNow(msgspec.Struct, frozen=True, tag='charge_now'):
    """A robot is to charge as soon as it has ended its present task, or need not."""

    request_id: RequestId
    robot: RobotId
    is_wanted: bool = True


class SetInOrder(msgspec.Struct, frozen=True, tag='set_in_order'):
    """A robot is to do its tasks in the order of their arrival, or as planned."""

    request_id: RequestId
    robot: RobotId
    is_in_order: bool = True


class OrderTasks(msgspec.Struct, frozen=True, tag='order_tasks'):
    """A robot is to do these waiting tasks first, and in this order. None ends such an order."""

    request_id: RequestId
    robot: RobotId
    tasks: tuple[TaskId, ...]


class TakeControl(msgspec.Struct, frozen=True, tag='take_control'):
    """A robot is to stand, and move only as the operator drives it, until it is given back."""

    request_id: RequestId
    robot: RobotId


class Revive(msgspec.Struct, frozen=True, tag='revive'):
    """A failed or cancelled task is to go on as a new one, with its successors."""

    request_id: RequestId
    task_id: TaskId


class RobotOrders(msgspec.Struct, frozen=True, omit_defaults=True):
    """What operators have asked of one robot. An order is the `Duty.number` of its moment."""

    charge: int = 0
    takeover: int = 0
    driver: str = ''
    """The person who has asked for that takeover. Both are unused once the team has `control`."""
    is_in_order: bool = False
    control: HelpRequest | None = None
    """Set while a person has control of the robot. It is a request without a task."""
    sequence: tuple[TaskId, ...] = ()
    """The open tasks that an operator has put into an order; see `ledger.sequences`."""


class PauseRobot(msgspec.Struct, frozen=True, tag='pause_robot'):
    """A robot is to stand where it is and keep its tasks, or to go on."""

    request_id: RequestId
    robot: RobotId
    is_paused: bool


class SetEvacuation(msgspec.Struct, frozen=True, tag='set_evacuation'):
    """Robots are to leave their work and go to the marked places, or to work again."""

    request_id: RequestId
    is_evacuating: bool


ASKED, STUCK, OUT_OF_RETRIES = 'asked', 'stuck', 'out_of_retries'
"""With `FALLEN` and `TAKEN_OVER`, the causes of a request for help."""
TAKEN_OVER = 'taken_over'
HelpAction: TypeAlias = Literal['take', 'take_over', 'release', 'retry', 'skip', 'done', 'give_up']


class HelpRequest(msgspec.Struct, frozen=True, kw_only=True):
    """A robot keeps its task and waits for a person."""

    id: str
    robot: RobotId
    task_id: TaskId
    """Empty if an operator has taken control of a robot that has stopped no task for that."""
    attempt: int
    number: int
    """Grows with each request of the robot during an attempt."""
    cause: str
    """`asked` by a skill, or the team's rule: `stuck`, `fallen` or `out_of_retries`. It is
    `taken_over` if an operator has stopped the robot to drive it."""
    reason: str
    step: int = 0
    """The step of a mission, counted from 1; 0 for any other task."""
    pose: Pose2D = Pose2D(0.0, 0.0)
    driven_m: float = 0.0
    """[m] that people have driven the robot since it asked."""
    asked_at: float = 0.0
    """[s] team time."""
    helper: str = ''
    """The person who has taken the request, or who has answered it."""
    answer: str = ''
    """Empty while the request is open."""


class AnswerHelp(msgspec.Struct, frozen=True, tag='answer_help'):
    """A person takes a robot's request for help, releases it, or says how the task goes on."""

    request_id: RequestId
    robot: RobotId
    action: HelpAction
    help_id: str = ''
    """The answer is refused if the robot's open request has another id; empty: any."""


class AcknowledgeAlert(msgspec.Struct, frozen=True, tag='acknowledge_alert'):
    """An operator has seen a robot's alert."""

    request_id: RequestId
    robot: RobotId
    code: str
    """The id of one alert, or a code for all of the robot's alerts that have it."""


class Acknowledgement(msgspec.Struct, frozen=True):
    """It covers the alerts of this robot and code, or of this id, raised up to its time."""

    robot: RobotId
    code: str
    by: str
    at: float
    """[s] team time."""


class Delivery(msgspec.Struct, frozen=True):
    """How far a webhook has been served."""

    name: str
    number: int
    """The version of this record, from 1."""
    cursor: str
    """All events up to this one have been delivered."""
    sender: str
    """The server that delivers the next ones."""
    error: str = ''
    """Why the last attempt failed; empty if it did not."""
    wait_s: int = 0
    """[s] from this version on for which the receiver has asked for no posts."""
    disabled: str = ''
    """A hash of the webhook's address and secret, if the receiver has answered with 410."""

    @property
    def is_failing(self) -> bool:
        return self.error not in ('', SKIPPED)


NOTICES = ':alerts'
"""Ends the name of a webhook's second record, whose cursor lists delivered alerts and stops."""
SKIPPED = 'an operator has skipped what the receiver did not take'
"""As `Delivery.error`: the sender is to go on without what has failed."""


class SkipDelivery(msgspec.Struct, frozen=True, tag='skip_delivery'):
    """A webhook is to go on without the event that its receiver does not take."""

    request_id: RequestId
    name: str


class FindLoad(msgspec.Struct, frozen=True, tag='find_load'):
    """A person has found a load at a place, or has put it there."""

    request_id: RequestId
    name: str
    place: str


class RemoveLoad(msgspec.Struct, frozen=True, tag='remove_load'):
    """A person has taken a load off the site."""

    request_id: RequestId
    name: str


class NoteDelivery(msgspec.Struct, frozen=True, tag='note_delivery'):
    """A server records the next version of a webhook's progress."""

    request_id: RequestId
    delivery: Delivery


class Check(msgspec.Struct, frozen=True, tag='check', omit_defaults=True):
    """Asks how a `Submit` would be answered. Nothing is changed or recorded.

    The answer has a task id only if `submit_id` has made that task already.
    """

    request_id: RequestId
    spec: TaskSpec
    submit_id: RequestId = ''
    """Without the operator's name, where requests are signed; empty: a new one."""
    times: str = ''
    """As in `Submit`."""


StepOutcome: TypeAlias = Literal['done', 'repeat', 'failed']
StationState: TypeAlias = Literal['ready', 'empty', 'full', 'faulty', 'unknown']
CommandOutcome: TypeAlias = Literal['sent', 'refused', 'done', 'failed', 'unknown']


class Confirm(msgspec.Struct, frozen=True, tag='confirm', omit_defaults=True):
    """Answers a `CONFIRM` step, or decides a step whose outcome is unknown."""

    request_id: RequestId
    task_id: TaskId
    step: int | str = ''
    """Its number or its name. A mission with one `CONFIRM` step needs neither for that."""
    outcome: StepOutcome = 'done'
    values: dict[str, Any] | None = None
    """They become the values of the step."""


class ReportStation(msgspec.Struct, frozen=True, tag='report_station'):
    """Equipment or a person reports the state of a station."""

    request_id: RequestId
    name: str
    state: StationState
    count: int | None = None
    loads: tuple[str, ...] | None = None
    values: dict[str, Any] | None = None
    reason: str = ''
    valid_s: float = 0.0
    """[s] after which the state becomes unknown; 0: never."""


class ReportCommand(msgspec.Struct, frozen=True, tag='report_command'):
    """A link claims a station's command before it sends it, or reports its outcome."""

    request_id: RequestId
    name: str
    number: int
    outcome: CommandOutcome
    values: dict[str, Any] | None = None
    detail: str = ''


class Interrupt(msgspec.Struct, frozen=True, tag='interrupt'):
    """A task is to stop and wait, or to be resumed."""

    request_id: RequestId
    task_id: TaskId
    is_interrupted: bool = True


class SetSchedule(msgspec.Struct, frozen=True, tag='set_schedule', omit_defaults=True):
    """Add a schedule, or replace the one of its name."""

    request_id: RequestId
    schedule: Schedule
    if_match: tuple[str, ...] = ()
    """It is refused unless the schedule exists and has one of these revisions; empty: any."""


class RemoveSchedule(msgspec.Struct, frozen=True, tag='remove_schedule'):
    """A schedule is to make no more tasks; those that it has made stay."""

    request_id: RequestId
    name: str


class SavedJob(msgspec.Struct, frozen=True):
    """A task or mission that is kept under a name. Its times count from each submission."""

    name: str
    spec: TaskSpec


class SaveJob(msgspec.Struct, frozen=True, tag='save_job', omit_defaults=True):
    """Keep a task or mission under a name, or replace the one of that name. No task is made."""

    request_id: RequestId
    name: str
    spec: TaskSpec
    if_match: tuple[str, ...] = ()
    """It is refused unless the job exists and has one of these revisions; empty: any."""


class RemoveJob(msgspec.Struct, frozen=True, tag='remove_job'):
    """Forget a saved job; the tasks that were made from it stay."""

    request_id: RequestId
    name: str


class StartRollout(msgspec.Struct, frozen=True, tag='start_rollout'):
    """Give the team a new version of a ladder, in stages."""

    request_id: RequestId
    plan: RolloutPlan


class SteerRollout(msgspec.Struct, frozen=True, tag='steer_rollout'):
    """Pause, resume, promote or roll back the roll-out of a ladder."""

    request_id: RequestId
    ladder: str
    action: RolloutAction


LearningAction: TypeAlias = Literal['freeze', 'thaw', 'reset']


class SteerLearning(msgspec.Struct, frozen=True, tag='steer_learning'):
    """Freeze, thaw or reset what the team has learned."""

    request_id: RequestId
    action: LearningAction


Request: TypeAlias = (
    Submit
    | Cancel
    | Amend
    | Patch
    | TakeBack
    | SetLane
    | CloseLaneUntil
    | ApplySite
    | Leave
    | SetPause
    | SetHome
    | Pin
    | Check
    | Confirm
    | Interrupt
    | SetSchedule
    | RemoveSchedule
    | StartRollout
    | SteerRollout
    | SteerLearning
    | ClearFloor
    | SetTime
    | PauseRobot
    | SetEvacuation
    | AcknowledgeAlert
    | NoteDelivery
    | AnswerHelp
    | SkipDelivery
    | FindLoad
    | RemoveLoad
    | ShutDown
    | SaveJob
    | RemoveJob
    | ReportStation
    | ReportCommand
    | ChargeNow
    | SetInOrder
    | OrderTasks
    | TakeControl
    | Revive
)


def asked_by(request_id: RequestId) -> str:
    """Who asked: `alice/5f3a` and `alice//PO/17` are requests of alice's; empty where the id names
    nobody."""
    name, mark, _ = request_id.partition('//')
    return name if mark else request_id.rpartition('/')[0]


def person_of(request_id: RequestId) -> str:
    """Who asked, without the servers in between: a person may go on at another robot's page."""
    return asked_by(request_id).rpartition('/')[2] or 'somebody'


def request_id_of(operator: str, key: str) -> RequestId:
    """The id of an operator's request. Two slashes precede a key that has a slash itself, because
    `alice/bob/17` names bob, who asked through a server that signs as alice."""
    return f'{operator}//{key}' if '/' in key else f'{operator}/{key}'


class Response(msgspec.Struct, frozen=True, omit_defaults=True):
    """The answer to a request. Refusals are definite: nothing was changed."""

    request_id: RequestId
    accepted: bool
    # With factories these two are always encoded, as in the releases. Only `code` is left out.
    task_id: TaskId = msgspec.field(default_factory=str)
    reason: str = msgspec.field(default_factory=str)
    code: str = ''
    """The cause of a refusal, for programs: one of `muster.core.refusals`."""


class TaskState(enum.IntEnum):
    """A task's place in its life; the numbers are those of muster_msgs/Task."""

    PENDING = 0
    AWARDED = 1
    EXECUTING = 2
    DONE = 3
    FAILED = 4
    CANCELLED = 5

    @property
    def is_final(self) -> bool:
        return self >= TaskState.DONE


class Outcome(enum.IntEnum):
    """How an attempt ended; the numbers are those of muster_msgs/ExecuteTask."""

    SUCCEEDED = 0
    TASK_FAILED = 1
    ROBOT_FAILED = 2
    STOPPED = 3


class Standing(enum.IntEnum):
    """How a robot stands with something that it has asked to have to itself."""

    WAITS = 0
    HAS = 1
    AWAITED = 2
    """It has it, and others wait."""
    IN_THE_WAY = 3
    """It has it, and one of those who wait is in it already: nobody could pass that one."""
    IN_CIRCLE = 4
    """It waited for others that waited for it, and waits no more."""

    @property
    def is_granted(self) -> bool:
        return Standing.HAS <= self <= Standing.IN_THE_WAY


class Crossing(msgspec.Struct, frozen=True):
    """A robot's longer lease for a marked area or lift without radio."""

    area: str
    speed: float
    """[m/s] at most."""
    since: float
    """[s] the robot's steady clock before it sent a report. The lease counts from then."""
    seconds: float
    life: int
    """With `incarnation`, identifies the robot's process."""
    incarnation: int
    groups: tuple[GroupId, ...]
    """Its squad, and the groups above that."""
    due_at: float = 0.0
    """[s] team time at which the robot should be back. Only alerts go by it."""
    work: tuple[TaskId, int] | None = None
    """The only attempt that the lease covers, besides errands. None, as in 0.5.0, covers all."""


class DeadSpot(msgspec.Struct, frozen=True):
    """A place without radio from which a robot has retreated."""

    robot: RobotId
    at: Pose2D
    found_at: float
    """[s] team time."""
    pause_s: float
    """For which it is closed from then on."""


class PlannedAbsence(msgspec.Struct, frozen=True):
    """Lasts from a shutdown until the robots are back."""

    since: float
    """[s] team time of the shutdown, or of the start-up once that has begun."""
    ends_pause: bool = False
    """The team's pause is only that of the shutdown."""
    is_starting: bool = False
    back: tuple[RobotId, ...] = ()
    """The members that have been heard during the start-up."""

    def starting(self, at: float) -> PlannedAbsence:
        """Return the record of the start-up, which begins at a team time unless it has begun."""
        return self if self.is_starting else PlannedAbsence(at, is_starting=True)


class TaskHold(msgspec.Struct, frozen=True):
    """Keeps a task's robot from going on with one step."""

    step: int
    """An index; 0 for a task that is no mission."""
    wait: Wait
    only_if_loaded: bool = False
    """The station may be full of the load that this robot has just put down."""
    frees_robot: bool = False
    """Even a robot with a load gives the task back, because waiting would gain nothing."""
    waits_at: Pose2D | msgspec.UnsetType = msgspec.UNSET
    """Where a robot with a prefetched load is to wait for its machine."""


class IdleOrder(_Sparse, frozen=True):
    """The leader's advice to one robot, from its forecast of demand."""

    post: Stop | None = None
    """Where to wait without work."""
    charges: bool = False
    at_least: float = 0.0
    """[0..1] to which it is to charge even before ordinary tasks."""


_NO_ORDERS = RobotOrders()


class HiddenLoads(_Sparse, frozen=True):
    """The speed limits [m/s] that follow from loads which hands do not sense."""

    packed: dict[str, float] = {}
    """By container, for its contents."""
    aboard: dict[RobotId, float] = {}
    """By robot, for what a machine has put on it."""


class Duty(_Sparse, frozen=True):
    """Who works at present, by order of operators; it holds until they say otherwise."""

    pause: Pause = Pause.NONE
    at_home: tuple[RobotId, ...] = ()
    """Robots that are to be at home and take no work, in the order of their names."""
    number: int = 0
    """Grows whenever they change their minds: of two, the later one counts."""
    paused: tuple[RobotId, ...] = ()
    """Robots that stand and keep their tasks, in the order of their names."""
    is_evacuating: bool = False
    sites: SiteHistory | None = None
    """None while every robot works with its own world file."""
    help: tuple[HelpRequest, ...] = ()
    """Each robot's newest request, oldest first. One that is answered stays while its attempt
    lasts, so that the robot learns the answer."""
    leaving: dict[RobotId, int] = {}
    """With several squads: robots that are dismissed, each with the `number` of that moment."""
    left: dict[RobotId, int] = {}
    """Likewise, those that have left, until a robot joins under the name."""
    heirs: dict[GroupId, GroupId] = {}
    """For each squad that has no robots any more, the one that admits newcomers in its place."""
    crossings: dict[RobotId, Crossing] = {}
    dead_spots: tuple[DeadSpot, ...] = ()
    shutdown: PlannedAbsence | None = None
    idle_orders: dict[RobotId, IdleOrder] = {}
    holds: dict[TaskId, TaskHold] = {}
    stops: Stops | None = None
    """The committed emergency stops."""
    edition: int = 1
    """See `muster.core.ledger.safe_rules`."""
    occupied: tuple[str, ...] = ()
    """Stations whose commands wait until a robot has left."""
    robot_orders: dict[RobotId, RobotOrders] = {}
    hidden_loads: HiddenLoads | None = None

    def orders_of(self, robot: RobotId) -> RobotOrders:
        """What operators have asked of one robot."""
        return self.robot_orders.get(robot, _NO_ORDERS)

    @property
    def is_shut_down(self) -> bool:
        """The team has been shut down, and has not begun to start up."""
        return self.shutdown is not None and not self.shutdown.is_starting

    def may_be_off(self, robot: RobotId) -> bool:
        """Whether a shutdown explains a robot's silence."""
        return self.shutdown is not None and robot not in self.shutdown.back

    @property
    def inbox(self) -> tuple[HelpRequest, ...]:
        """The open requests for help. A robot that is taken over always has one."""
        asked = {one.robot: one for one in self.help if not one.answer}
        for robot, orders in self.robot_orders.items():
            if orders.control is not None:
                asked.setdefault(robot, orders.control)
        return tuple(sorted(asked.values(), key=lambda one: one.asked_at))

    def control_of(self, robot: RobotId) -> HelpRequest | None:
        """The record that a person has control of a robot, if anybody has."""
        return self.orders_of(robot).control

    def help_for(self, robot: RobotId) -> HelpRequest | None:
        """A robot's newest request for help."""
        return next((one for one in self.help if one.robot == robot), None)

    @property
    def team_pause(self) -> Pause:
        """The pause that is in effect: an evacuation stops all tasks too."""
        return Pause.HOLDING if self.is_evacuating else self.pause

    def reason_to_pass_over(self, robot: RobotId) -> str:
        """Why a robot gets no further task; empty if it may."""
        if robot in self.at_home:
            return 'is sent home'
        if self.robot_orders and self.control_of(robot):
            return 'is taken over'
        if self.help and any(one.robot == robot for one in self.inbox):
            return 'waits for help'
        return 'is paused' if robot in self.paused else ''


class Terms(msgspec.Struct, frozen=True, kw_only=True, array_like=True):
    """What all robots of a group must have alike, or their promises to each other do not hold."""

    lease_s: float
    clock_drift: float
    lease_grace_s: float
    election_min_s: float
    election_max_s: float
    world: int
    """Digest of places and lanes: one price means the same everywhere."""
    levels: int = 0
    """Groups above the squad, whose word its leader needs."""


class RobotProfile(_Sparse, frozen=True, kw_only=True):
    """What a robot is, and has when nothing is wrong with it."""

    squad: str = ''
    capabilities: tuple[str, ...] = ()
    quantities: dict[str, float] = {}
    """How much of what, such as payload_kg; an amount that is not named counts as 0."""
    motion: dict[str, float] = {}
    """Where it moves unlike its team: fields of `MotionProfile`."""
    terms: Terms | None = None
    """That it goes by; None until the robot itself has told."""
    is_witness: bool = False
    """It has no body: it votes, and always gives `WITNESS_REPORT`."""


_Permille: TypeAlias = Annotated[int, msgspec.Meta(ge=1, le=10**7)]


class Pace(msgspec.Struct, frozen=True, array_like=True):
    """What a robot has learned of its walking, as factors on the stated values. Integers keep
    heartbeats short."""

    time_permille: _Permille
    power_permille: _Permille

    @classmethod
    def of(cls, time: float, power: float) -> Pace:
        return cls(max(round(1000 * time), 1), max(round(1000 * power), 1))

    @property
    def time(self) -> float:
        return self.time_permille / 1000

    @property
    def power(self) -> float:
        return self.power_permille / 1000


class RobotReport(_Sparse, frozen=True, kw_only=True):
    """What a robot's body knows of itself, as its sensors last told."""

    pose: Pose2D = Pose2D(0.0, 0.0)
    battery: float = 1.0
    """[0..1] state of charge."""
    is_fit: bool = True
    unfit_reason: str = ''
    has_fallen: bool = False
    """It lies on the floor, and cannot be expected to get up by itself."""
    lost_capabilities: tuple[str, ...] = ()
    """Configured capabilities that it does not have in its present mode."""
    limits: dict[str, float] = {}
    """Amounts of which it has less than configured in its present mode, and how much."""
    speed_factor: float = 1.0
    """[0..1] of its configured speed in its present mode."""
    obstacles: tuple[Pose2D, ...] = ()
    """Points on lanes at which it has recently found no way past."""
    is_limping: bool = False
    """It finishes its current task, returns the rest and takes no other."""
    is_battery_known: bool = True
    """If not, `battery` is the last known charge, or 1, and is used for planning only."""
    models: tuple[ModelReport, ...] = ()
    """Added by the coordinator while a roll-out is under way."""
    pace: Pace | None = None
    """Added by the coordinator, so that its leader plans with the same values as the robot."""
    help: HelpRequest | None = None
    """Added by the coordinator while the robot waits for a person."""

    @property
    def mode(self) -> tuple[object, ...]:
        """What it can do: equal for reports between which only time has passed."""
        return self.is_fit, self.lost_capabilities, self.limits, self.speed_factor, self.is_limping


STOPPED = 'stopped by an operator'
"""The `unfit_reason` of a robot under an emergency stop."""
WITNESS = 'is a witness, and has no body'
"""The `unfit_reason` by which every client can tell a witness from a robot that is unfit."""
WITNESS_REPORT = RobotReport(is_fit=False, unfit_reason=WITNESS, is_battery_known=False)


class Outlook(msgspec.Struct, frozen=True, array_like=True):
    """Where a robot will be done with what its body is at: the start of any plan for it."""

    pose: Pose2D = Pose2D(0.0, 0.0)
    free_in_s: float = 0.0
    """[s] from now."""
    battery: float = 1.0
    """[0..1] then."""
    task_id: TaskId = ''
    """What its body is at; the ledger may not show yet that it has begun."""
    is_held_up: bool = False
    """That overruns, or waits without a bound: `free_in_s` is only the least that it takes."""


class Severity(enum.IntEnum):
    """How much an event matters; the numbers are those of muster_msgs/Event."""

    DEBUG = 0
    INFO = 1
    WARNING = 2
    ERROR = 3
