# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a leader may write into the ledger. `at` is the leader's node time: `apply` knows no other
clock."""

from __future__ import annotations

from typing import Any, TypeAlias

import msgspec

from muster.core.alerts import OpenAlert
from muster.core.floor.messages import Hold
from muster.core.model_versions import ModelFile, RolloutAction, RolloutPlan, Rollouts, Stage
from muster.core.services.demand.types.history import Minute
from muster.core.services.learning.types.model import TeamModel
from muster.core.services.vehicles.types.records import VehicleRecord
from muster.core.stations import StationConfig
from muster.core.stops.table import Stops
from muster.core.time_steps import TimeStep
from muster.core.types import (
    UNREADABLE,
    Blocker,
    Cargo,
    ClosureEnd,
    Crossing,
    DeadSpot,
    Delivery,
    Duty,
    GroupId,
    HelpAction,
    HelpRequest,
    HiddenLoads,
    IdleOrder,
    LearningAction,
    Outcome,
    Pause,
    Pose2D,
    Progress,
    ProtocolError,
    Request,
    RequestId,
    RobotId,
    RobotProfile,
    Schedule,
    Standing,
    Step,
    StepOutcome,
    TaskId,
    TaskResult,
    TaskSpec,
)

# Requests of operators

MAX_DETAIL_LENGTH = 500
"""Of what a skill says about an attempt: the ledger keeps it."""


class SubmitTask(msgspec.Struct, frozen=True, tag='submit', omit_defaults=True):
    request_id: RequestId
    spec: TaskSpec
    at: float
    times: str = ''


class OrderRound(msgspec.Struct, frozen=True, tag='order_round'):
    """The leader has found the order of a round's visits."""

    task_id: TaskId
    attempt: int
    order: tuple[int, ...]


class StationChoice(msgspec.Struct, frozen=True, array_like=True):
    """Stations for one stop that names a group, the best first."""

    task_id: TaskId
    attempt: int
    step: int
    stop: int
    stations: tuple[str, ...]
    is_due: bool = False
    """No later choice follows, so it may take a station that another task does not need yet."""
    asked: int = 0
    """`Progress.asked` of the robot that has stopped this step."""


class ChooseStations(msgspec.Struct, frozen=True, tag='choose_stations'):
    """The leader has found stations that cause a shorter walk than the claimed ones."""

    choices: tuple[StationChoice, ...]
    offers: tuple[StationChoice, ...] = ()
    """For steps that are under way. Their robots are only told to ask again."""


class PrefetchLoad(msgspec.Struct, frozen=True, tag='prefetch_load'):
    """A mission is to fetch its load while its machine still runs for another task."""

    task_id: TaskId
    machine: str
    sources: tuple[str, ...]
    """The stations from which to take the load, the best first."""
    waits_at: Pose2D
    """Where its robot waits with the load."""


class CancelTask(msgspec.Struct, frozen=True, tag='cancel'):
    request_id: RequestId
    task_id: TaskId
    at: float


class AmendTask(msgspec.Struct, frozen=True, tag='amend', omit_defaults=True):
    """The task is changed. The four fields after `at` are those of `muster.core.types.Patch`."""

    request_id: RequestId
    task_id: TaskId
    spec: TaskSpec
    at: float
    fields: tuple[str, ...] = ()
    """Empty: all of them."""
    keeps_labels: bool = False
    if_match: tuple[str, ...] = ()
    times: str = ''
    work: int = 0
    """The digest of the patch that this stands for, in a team that cannot record patches yet.
    Earlier releases ignore it."""


class TakeBackTask(msgspec.Struct, frozen=True, tag='take_back'):
    """The robots that have the task stop, and others do it."""

    request_id: RequestId
    task_id: TaskId
    at: float


class EndClosure(msgspec.Struct, frozen=True, tag='end_closure'):
    """The time of a closure is over."""

    end: ClosureEnd
    at: float


class SetLane(msgspec.Struct, frozen=True, tag='lane'):
    """Nobody can go from one place to a neighbouring one and back, or can again."""

    request_id: RequestId
    a: str
    b: str
    is_closed: bool
    at: float


class DismissRobot(msgspec.Struct, frozen=True, tag='dismiss'):
    """The robot takes no more work. Once it has none left it is forgotten."""

    request_id: RequestId
    robot: RobotId
    at: float


class NoteDepartures(msgspec.Struct, frozen=True, tag='departures', omit_defaults=True):
    """What has become of the robots that were dismissed from a team of several squads."""

    gone: tuple[RobotId, ...]
    """They have no work and no vote in any group."""
    back: tuple[RobotId, ...]
    """Names under which a robot has joined again."""
    heirs: dict[GroupId, GroupId]
    at: float
    keeps_floor: bool = False
    """As in `ForgetRobot`."""


class PinMembership(msgspec.Struct, frozen=True, tag='pin'):
    """A robot, or all robots of a squad, stay where they are, or need not any more."""

    request_id: RequestId
    name: str
    squad: GroupId
    """To which a robot is to belong; empty: to that in which it is."""
    is_pinned: bool
    at: float


class SetPause(msgspec.Struct, frozen=True, tag='pause'):
    """Robots begin nothing new, or nothing at all, until it is over."""

    request_id: RequestId
    pause: Pause
    at: float


class SetHome(msgspec.Struct, frozen=True, tag='home'):
    """The robot takes no work, and waits at home, until it is called back."""

    request_id: RequestId
    robot: RobotId
    is_home: bool
    at: float


class PauseRobot(msgspec.Struct, frozen=True, tag='pause_robot'):
    """Pause one robot, or let it resume."""

    request_id: RequestId
    robot: RobotId
    is_paused: bool
    at: float


class SetEvacuation(msgspec.Struct, frozen=True, tag='evacuation'):
    """Start or end an evacuation, for an operator or a fire alarm."""

    request_id: RequestId
    is_evacuating: bool
    at: float


class AcknowledgeAlert(msgspec.Struct, frozen=True, tag='acknowledge'):
    """Record that an operator has seen an alert."""

    request_id: RequestId
    robot: RobotId
    code: str
    at: float


class SetAlerts(msgspec.Struct, frozen=True, tag='alerts'):
    """Record the leader's new and changed alerts, and the ids of those that have ended."""

    changed: tuple[OpenAlert, ...]
    ended: tuple[str, ...]


class NoteDelivery(msgspec.Struct, frozen=True, tag='delivery'):
    """Record how far a server has delivered a webhook's events."""

    request_id: RequestId
    delivery: Delivery
    at: float


class NoteHelp(msgspec.Struct, frozen=True, tag='help'):
    """Record a robot's request for help, how far it was driven, or that its attempt is over."""

    request: HelpRequest
    at: float
    is_over: bool = False


class AnswerHelp(msgspec.Struct, frozen=True, tag='answer_help'):
    """Record what a person does about a request for help."""

    request_id: RequestId
    robot: RobotId
    action: HelpAction
    help_id: str
    at: float


class SetSite(msgspec.Struct, frozen=True, tag='site'):
    """The team works with another world file from now on."""

    request_id: RequestId
    file: ModelFile
    at: float
    base: int
    """The version with which the leader has compared it."""
    replaces: ModelFile
    """The leader's own world file, which becomes version 1 at the first change."""
    renames: dict[str, str] = {}
    in_use: tuple[str, ...] = ()
    """Former names of places that the new file uses again."""


class ConfirmTask(msgspec.Struct, frozen=True, tag='confirm', omit_defaults=True):
    """A mission that waits for a confirmation goes on."""

    request_id: RequestId
    task_id: TaskId
    at: float
    step: int | str = ''
    outcome: StepOutcome = 'done'
    values: dict[str, Any] | None = None


class InterruptTask(msgspec.Struct, frozen=True, tag='interrupt'):
    """The task stops and is not awarded, or may be awarded again."""

    request_id: RequestId
    task_id: TaskId
    is_interrupted: bool
    at: float


class SetSchedule(msgspec.Struct, frozen=True, tag='set_schedule', omit_defaults=True):
    request_id: RequestId
    schedule: Schedule
    at: float
    if_match: tuple[str, ...] = ()


class RemoveSchedule(msgspec.Struct, frozen=True, tag='remove_schedule'):
    request_id: RequestId
    name: str
    at: float


class ApplyRequest(msgspec.Struct, frozen=True, tag='request'):
    """Records a request as it was made, for those that have no command of their own."""

    request_id: RequestId
    request: Request
    at: float


class RefuseRequest(msgspec.Struct, frozen=True, tag='refuse'):
    """Recorded so that no later leader can honour what was refused: a refusal is definite."""

    request_id: RequestId
    reason: str
    at: float
    work: int = 0
    """Digest of what was asked for (`receipts.work_digest`); 0 if it is not known."""
    code: str = ''


# Orders of the group above


class Order(msgspec.Struct, frozen=True, array_like=True):
    """A task that the group above has given to this one."""

    task_id: TaskId
    number: int
    """The attempt that it is there; attempts here are numbered from it (`task.first_attempt`)."""
    spec: TaskSpec
    waits_since: float = 0.0


class TakeOrders(msgspec.Struct, frozen=True, tag='take_orders'):
    """Tasks from above are this group's to do. Those that set out together come together."""

    orders: tuple[Order, ...]
    at: float


class ReturnTask(msgspec.Struct, frozen=True, tag='return'):
    """A task goes back to the group above, as soon as no body here is at it any more."""

    task_id: TaskId
    number: int
    """Of the order."""
    reason: str
    at: float
    is_unwanted: bool = False
    """Should it come back, others are to do it than those who have it."""


class ClearStep(msgspec.Struct, frozen=True, tag='clear_step'):
    """The group above has cleared this step of a mission."""

    task_id: TaskId
    progress: Progress


class FollowSteps(msgspec.Struct, frozen=True, tag='follow_steps'):
    """The group above has amended or marked the steps of a mission that goes on."""

    task_id: TaskId
    order: int
    steps: tuple[Step, ...]


class FollowLanes(msgspec.Struct, frozen=True, tag='follow_lanes'):
    """These lanes of the roadmap are closed in the group above, and no others."""

    closed: tuple[tuple[str, str], ...]
    at: float


class SetBlockers(msgspec.Struct, frozen=True, tag='blockers'):
    """These things block lanes, and no others."""

    blockers: tuple[Blocker, ...]
    at: float
    is_from_above: bool = False
    """A group above has decided it."""
    crowding: float = 0.0
    """[robots/m] in the aisles."""


class SetFloor(msgspec.Struct, frozen=True, tag='floor'):
    """Some robots may be on this floor, and on no other."""

    holds: dict[RobotId, Hold]
    in_reach: dict[str, tuple[RobotId, ...]] | msgspec.UnsetType = msgspec.UNSET
    """The changes of `Station.in_reach`, with these grants included."""
    at: float | msgspec.UnsetType = msgspec.UNSET
    """Only with `in_reach`, which may let a station's command be issued."""


class SetVehicle(msgspec.Struct, frozen=True, tag='vehicle'):
    """The next revision of a vehicle's record."""

    vehicle: RobotId
    record: VehicleRecord
    at: float


class ClearFloor(msgspec.Struct, frozen=True, tag='clear_floor'):
    """An operator says that a robot is no longer on the floor that it held."""

    request_id: RequestId
    robot: RobotId
    at: float


class SetTime(msgspec.Struct, frozen=True, tag='set_time'):
    """An operator says what the time is. `at` is the team time that this corrects."""

    request_id: RequestId
    to: float
    at: float
    epoch: int = 0
    """How many corrections `at` includes."""


class StepTime(msgspec.Struct, frozen=True, tag='step_time'):
    """Team time is corrected by the leader, or has been by the group above."""

    step: TimeStep


class FollowDuty(msgspec.Struct, frozen=True, tag='follow_duty'):
    """Who is to work, as the group above has it."""

    duty: Duty
    at: float


class FollowTurns(msgspec.Struct, frozen=True, tag='follow_turns'):
    """Whose turn it is at what several groups share, as the group above has it."""

    term: int
    index: int
    """How far the ledger above was, in which term of its leader: older word changes nothing."""
    standings: tuple[tuple[int, Standing], ...]
    """Of reservations here, by their numbers; those that are not named are not known there."""
    at: float
    docks: dict[str, tuple[RobotId, ...]] = {}
    """Who wants each, of all groups, in the order of their turns: robots plan with that."""


class FollowPins(msgspec.Struct, frozen=True, tag='follow_pins'):
    """These robots and squads are pinned in the group above, and no others."""

    pinned: dict[str, GroupId]
    at: float


class FollowHomes(msgspec.Struct, frozen=True, tag='follow_homes'):
    """These robots of the squad are to belong to others, and no more than these."""

    elsewhere: tuple[tuple[RobotId, bool], ...]
    """And whether they do already."""
    at: float


class LetGo(msgspec.Struct, frozen=True, tag='let_go'):
    """A robot that is to belong to another squad has neither work nor a vote here any more: it may
    go."""

    robot: RobotId
    at: float


class FollowSeats(msgspec.Struct, frozen=True, tag='follow_seats'):
    """These robots keep the ledger of the group above: it is found through any of them."""

    seats: tuple[RobotId, ...]
    at: float


# Results of auctions


class Award(msgspec.Struct, frozen=True, array_like=True):
    """A task goes to a robot, or to several that do it together."""

    task_id: TaskId
    attempt: int
    robot: RobotId
    cost: float
    reason: str
    account: bytes = b''
    crew: tuple[RobotId, ...] = ()
    """Of a coalition: all of it, `robot` first."""
    backup: RobotId = ''


class AwardTasks(msgspec.Struct, frozen=True, tag='award', omit_defaults=True):
    """The result of one auction, or promotions of backups. Each award counts if its task still
    waits."""

    awards: tuple[Award, ...]
    at: float
    paths: dict[RobotId, tuple[TaskId, ...]] = {}
    """In which order robots do what they have."""
    are_promotions: bool = False
    """The tasks go to their backups, by what was offered in the auction before."""


class TradeTasks(msgspec.Struct, frozen=True, tag='trade'):
    """Tasks change hands before anybody has begun them: all of them or none."""

    trade: int
    term: int
    awards: tuple[Award, ...]
    at: float
    paths: dict[RobotId, tuple[TaskId, ...]]


# What robots claim


class ReadyForTask(msgspec.Struct, frozen=True, tag='ready'):
    """The robot says that nothing keeps it from setting out together with the others."""

    task_id: TaskId
    attempt: int
    robot: RobotId
    at: float = 0.0


class BeginTask(msgspec.Struct, frozen=True, tag='begin'):
    """The robot says that its body is at work."""

    task_id: TaskId
    attempt: int
    robot: RobotId
    at: float = 0.0


class EndTask(msgspec.Struct, frozen=True, tag='end'):
    """The robot says that its body has stopped working on the attempt, and how it went."""

    task_id: TaskId
    attempt: int
    robot: RobotId
    outcome: Outcome
    detail: str = ''
    at: float = 0.0
    failures: int = 1
    """Of a task that failed: how often, where a whole squad stands in for the robot."""
    is_impossible: bool = False
    """Of a task that failed: no robot could do it as it is described."""
    result: TaskResult | None = None
    found_empty: str | msgspec.UnsetType = msgspec.UNSET
    """The station at which the robot has found no load."""
    failure: str | msgspec.UnsetType = msgspec.UNSET
    """Of a task that failed: see `Task.failure`."""


class NoteCargo(msgspec.Struct, frozen=True, tag='cargo'):
    """The robot has taken up the parcel of a task, or has left it short of its goal."""

    task_id: TaskId
    robot: RobotId
    cargo: Cargo
    at: float = 0.0


class NoteStep(msgspec.Struct, frozen=True, tag='step'):
    """The holder of a mission's attempt, a robot or a unit, has reached a step."""

    task_id: TaskId
    attempt: int
    robot: RobotId
    progress: Progress
    at: float = 0.0


class CreditTask(msgspec.Struct, frozen=True, tag='credit'):
    """A robot has done a task that no leader had given to it, while there was none to ask. Taken
    for tasks that are not exclusive, whoever holds them."""

    task_id: TaskId
    robot: RobotId
    """The one that has done it; others may tell for it."""
    at: float = 0.0
    spec: int = 0
    """Digest of the task as it was then (`ledger.task.digest`): one that was amended since is
    another task, and is not done. 0 fits any."""


class ReserveResources(msgspec.Struct, frozen=True, tag='reserve'):
    """The robot wants these to itself, all at once, as soon as it is its turn at each."""

    robot: RobotId
    kind: str
    """`ZONE`, for example. A robot has one reservation of each kind at a time."""
    names: tuple[str, ...]
    task_id: TaskId = ''
    """What it wants them for."""
    attempt: int = 0
    priority: int = 0
    """`muster.core.queues` has the order."""
    is_inside: bool = False
    """Its body is in the way of whoever else gets them: it comes before all others that wait."""
    at: float = 0.0
    is_shared: bool = False
    """Robots of other groups use them too: the group above says whose turn it is."""
    unit: GroupId = ''
    """The group beneath that asks for its robot."""
    number: int = 0
    """Of the reservation there."""
    deadline_s: float = 0.0
    """[s] team time; 0 for none. It counts once the team has `Feature.QUEUES`."""


class FreeResources(msgspec.Struct, frozen=True, tag='free'):
    """The robot does not use what it has reserved any more, or does not want it any longer."""

    robot: RobotId
    number: int
    """Of the reservation."""
    at: float = 0.0


class DescribeRobot(msgspec.Struct, frozen=True, tag='describe'):
    """The robot says what it has: its configuration is not what the ledger holds of it."""

    robot: RobotId
    profile: RobotProfile
    at: float = 0.0
    files: dict[str, int] = {}
    """Digests of the skills, tools, docks and costs in its files."""


# What the leader sees


class FoundGroup(msgspec.Struct, frozen=True, tag='found'):
    """The robots with which the group begins; whoever comes later is admitted one by one."""

    members: dict[RobotId, RobotProfile]
    at: float


class FailTask(msgspec.Struct, frozen=True, tag='fail'):
    """The leader gives up a task that nobody holds."""

    task_id: TaskId
    attempt: int
    reason: str
    at: float
    failure: str | msgspec.UnsetType = msgspec.UNSET


class ReviewStations(msgspec.Struct, frozen=True, tag='review_stations'):
    """A report, a command or an earliest start is due, or the team file has other stations."""

    at: float
    configs: dict[str, StationConfig] | None = None
    occupants: dict[str, tuple[RobotId, ...]] | msgspec.UnsetType = msgspec.UNSET
    """By station: those of its occupants that are still there."""


class FireSchedule(msgspec.Struct, frozen=True, tag='fire_schedule'):
    """An occurrence of a schedule has come."""

    name: str
    after: float
    """`ScheduleEntry.after` as the leader saw it."""
    due: float
    missed_until: float
    """Occurrences up to this time count as missed, and are dealt with together."""
    at: float


class StartRollout(msgspec.Struct, frozen=True, tag='start_rollout'):
    """An operator's request of that name."""

    request_id: RequestId
    plan: RolloutPlan
    at: float


class SteerRollout(msgspec.Struct, frozen=True, tag='steer_rollout'):
    """An operator's request of that name."""

    request_id: RequestId
    ladder: str
    action: RolloutAction
    at: float


class AdvanceRollout(msgspec.Struct, frozen=True, tag='advance_rollout'):
    """A roll-out that is at this run and step goes on, or back."""

    ladder: str
    run: int
    step: int
    stage: Stage
    joining: tuple[RobotId, ...]
    reason: str
    at: float


class FollowRollouts(msgspec.Struct, frozen=True, tag='follow_rollouts'):
    """The roll-outs of the group above."""

    rollouts: Rollouts
    at: float


class SetModel(msgspec.Struct, frozen=True, tag='set_model'):
    """The team's learned model after a round, or as the group above has it."""

    model: TeamModel
    at: float
    is_from_above: bool = False


class SteerLearning(msgspec.Struct, frozen=True, tag='steer_learning'):
    """An operator's request of that name."""

    request_id: RequestId
    action: LearningAction
    at: float


class ForgetTasks(msgspec.Struct, frozen=True, tag='forget_tasks'):
    """What has been over for long is in the ledger no more."""

    keep: int
    """The newest of those that have ended stay, however old."""
    before: float
    """[s] node time at which the others had ended."""
    at: float = 0.0
    remember_s: float = 0.0
    """[s] for which answers that are dropped leave a receipt. 0: the rule of release 0.1, which
    keeps neither receipts nor the outcomes of dropped tasks."""


class RecallTask(msgspec.Struct, frozen=True, tag='recall'):
    """The robots that have a task and have not begun it give it back: it is planned anew."""

    task_id: TaskId
    attempt: int
    reason: str
    at: float


class AdmitRobot(msgspec.Struct, frozen=True, tag='admit'):
    """A robot belongs to the group from now on; it takes part once it is heard."""

    robot: RobotId
    profile: RobotProfile
    ticket: str
    """Of its application."""
    at: float
    lives: int = 0
    """That it has had elsewhere."""
    turns: int = 0
    """That had been given out there."""


class ForgetRobot(msgspec.Struct, frozen=True, tag='forget', omit_defaults=True):
    """A robot that has no work belongs to the group no more; its name is free."""

    robot: RobotId
    incarnation: int
    at: float
    keeps_floor: bool = False
    """Its body may still be there, so its floor stays held until an operator clears it."""


class JoinRobot(msgspec.Struct, frozen=True, tag='join'):
    """A robot takes part, for the first time or again; a new incarnation remembers nothing of its
    work."""

    robot: RobotId
    incarnation: int
    at: float
    features: int = 0
    """Bits of `Feature` that its release has; of a squad, that all its robots have."""
    follows_crash: bool | msgspec.UnsetType = msgspec.UNSET
    """Nobody has switched it on, so this start ends no shutdown."""


class EnableFeatures(msgspec.Struct, frozen=True, tag='features'):
    """Every robot of the team has these ledger features: they are in use from this entry on."""

    features: int
    at: float


class SetEdition(msgspec.Struct, frozen=True, tag='edition'):
    """See `muster.core.ledger.safe_rules`."""

    edition: int
    at: float


class RecordLog(msgspec.Struct, frozen=True, tag='record_log'):
    """The log of a robot that replicates this ledger holds a start with this mark."""

    robot: RobotId
    incarnation: int
    mark: int


class LoseRobot(msgspec.Struct, frozen=True, tag='lose', omit_defaults=True):
    """A robot has been silent for so long that it holds no authority any more."""

    robot: RobotId
    incarnation: int
    reason: str
    at: float
    keeps_work: bool = False
    """It keeps the tasks of `KeepWork`, and its tools, until a second such command."""


class KeepWork(msgspec.Struct, frozen=True, tag='keep_work'):
    """If a member falls silent, the team waits so long [s] before it takes these tasks away."""

    robot: RobotId
    waits: dict[TaskId, float]


class SetRadio(msgspec.Struct, frozen=True, tag='radio'):
    """Record who crosses an area without radio, and the dead spots that robots have found."""

    crossings: dict[RobotId, Crossing]
    dead_spots: tuple[DeadSpot, ...]


class NoteDemand(msgspec.Struct, frozen=True, tag='demand'):
    """Add a minute to the history of orders, with the forecast as `History` holds it."""

    minute: Minute
    ahead: tuple[float, ...]
    origins: dict[str, float]


class SetIdleOrders(msgspec.Struct, frozen=True, tag='idle_orders'):
    """Replace the advice on where robots wait and who charges."""

    orders: dict[RobotId, IdleOrder]


class SetHiddenLoads(msgspec.Struct, frozen=True, tag='hidden_loads'):
    """Record the speed limits of loads that hands do not sense."""

    limits: HiddenLoads


class SetStops(msgspec.Struct, frozen=True, tag='stops'):
    """Record the emergency stops that the team's leader knows."""

    stops: Stops


class NoteStartUp(msgspec.Struct, frozen=True, tag='start_up'):
    """These members are back after a shutdown."""

    since: float
    """Of the record that the leader has judged; a newer shutdown voids the command."""
    back: tuple[RobotId, ...]
    is_over: bool
    at: float


class DissolveUnit(msgspec.Struct, frozen=True, tag='dissolve'):
    """A squad that is lost takes part never again, whoever of it comes back."""

    unit: RobotId
    reason: str
    at: float


class MergeUnit(msgspec.Struct, frozen=True, tag='merge'):
    """All robots of a squad are to belong to another one; then the squad is no more."""

    unit: GroupId
    into: GroupId
    reason: str
    at: float


class SplitUnit(msgspec.Struct, frozen=True, tag='split'):
    """Some robots of a squad are to be a squad of their own."""

    unit: GroupId
    home: GroupId
    """The new squad, which no other was ever called."""
    robots: tuple[RobotId, ...]
    """The first begins it, and the others join that one."""
    reason: str
    at: float


# What people decide while no robot runs


class RecoverTeam(msgspec.Struct, frozen=True, tag='recover'):
    """The team goes on without the majority that it has lost for good. Nobody proposes this: it is
    written into a survivor's log by `muster recover`, and stays in the ledger."""

    survivors: tuple[RobotId, ...]
    last_index: int
    """The newest entry that they knew. What only the lost robots had after it is gone."""
    decided_by: str
    reason: str
    at: float


Claim: TypeAlias = (
    ReadyForTask
    | BeginTask
    | EndTask
    | CreditTask
    | NoteCargo
    | NoteStep
    | ReserveResources
    | FreeResources
    | DescribeRobot
)
"""What a robot asks its leader to record; repeated until it is seen in the ledger."""

Command: TypeAlias = (
    SubmitTask
    | CancelTask
    | OrderRound
    | ChooseStations
    | PrefetchLoad
    | AmendTask
    | TakeBackTask
    | SetLane
    | EndClosure
    | SetSite
    | SetBlockers
    | SetFloor
    | SetVehicle
    | ClearFloor
    | SetTime
    | StepTime
    | DismissRobot
    | NoteDepartures
    | PinMembership
    | SetPause
    | SetHome
    | PauseRobot
    | SetEvacuation
    | AcknowledgeAlert
    | SetAlerts
    | NoteDelivery
    | NoteHelp
    | AnswerHelp
    | ConfirmTask
    | InterruptTask
    | SetSchedule
    | RemoveSchedule
    | StartRollout
    | SteerRollout
    | AdvanceRollout
    | FollowRollouts
    | SetModel
    | SteerLearning
    | FireSchedule
    | ClearStep
    | FollowSteps
    | ReviewStations
    | ApplyRequest
    | RefuseRequest
    | TakeOrders
    | ReturnTask
    | FollowLanes
    | FollowDuty
    | FollowSeats
    | FollowTurns
    | FollowPins
    | FollowHomes
    | LetGo
    | AwardTasks
    | TradeTasks
    | Claim
    | FailTask
    | RecallTask
    | ForgetTasks
    | FoundGroup
    | AdmitRobot
    | ForgetRobot
    | JoinRobot
    | EnableFeatures
    | SetEdition
    | RecordLog
    | LoseRobot
    | KeepWork
    | SetRadio
    | NoteDemand
    | SetIdleOrders
    | SetHiddenLoads
    | NoteStartUp
    | SetStops
    | DissolveUnit
    | MergeUnit
    | SplitUnit
    | RecoverTeam
)

_ENCODER = msgspec.msgpack.Encoder()
_DECODER = msgspec.msgpack.Decoder(Command)


def fields_of(command: Command) -> dict[str, Any]:
    """Return a command's tag and fields as plain values; for `ApplyRequest`, its request's."""
    fields: dict[str, Any] = msgspec.to_builtins(command)
    return {**fields['request'], 'at': command.at} if isinstance(command, ApplyRequest) else fields


def encode_command(command: Command) -> bytes:
    return _ENCODER.encode(command)


def decode_command(data: bytes) -> Command:
    """Raises ProtocolError when the bytes are not a command."""
    try:
        command: Command = _DECODER.decode(data)
    except UNREADABLE as error:
        raise ProtocolError(f'not a ledger command: {error}') from error
    return command
