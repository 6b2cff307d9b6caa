# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a coordinator shows of itself: plain snapshots that drivers publish and people read."""

from __future__ import annotations

import enum
import math

import msgspec

from muster.core.alerts import Episode, OpenAlert
from muster.core.ledger.loads.table import LoadRecord
from muster.core.ledger.task import Task
from muster.core.radio import MotionBound
from muster.core.services.demand.types.history import DemandView
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.site_versions import SiteHistory
from muster.core.stations import StationStatus
from muster.core.stops.table import OpenStop
from muster.core.types import (
    WITNESS,
    Acknowledgement,
    ClosureEnd,
    Delivery,
    GroupId,
    HelpRequest,
    Pause,
    Pose2D,
    RobotId,
    SavedJob,
    ScheduleStatus,
    TaskId,
)
from muster.core.waits import Wait


class Role(enum.IntEnum):
    """Raft role; the numbers are those of muster_msgs/RobotStatus and GroupStatus."""

    FOLLOWER = 0
    CANDIDATE = 1
    LEADER = 2


class DiskView(msgspec.Struct, frozen=True, kw_only=True):
    """A group's log on disk, as its driver measures it; times are nan where nothing was synced."""

    size_bytes: int = 0
    segments: int = 0
    sync_p50_s: float = math.nan
    """Of the newest 1024, as in `GroupView`."""
    sync_p99_s: float = math.nan
    recent_sync_p99_s: float = math.nan
    """Of those in the last minute."""


class GroupView(msgspec.Struct, frozen=True, kw_only=True):
    """One robot's share in one consensus group since its process began; mirrors
    muster_msgs/GroupStatus.

    Percentiles are of the newest 1024 durations, and nan where none was measured.
    """

    group: str
    role: Role
    term: int
    leader: RobotId
    is_starting: bool
    """Its first record is not durable yet: it takes no part."""
    is_handing_over: bool
    """Leader, and another robot is to lead in its place."""
    left_because: str
    """Why it takes no part any more; empty while it does."""
    is_forgetful: bool = False
    """Its log was repaired: it neither votes nor leads until it follows a newly elected leader."""
    commit_index: int
    applied_index: int
    last_index: int
    durable_index: int
    snapshot_index: int
    log_entries: int
    """In memory; older ones are in the snapshot."""
    log_bytes: int
    elections_stood: int
    terms_led: int
    snapshots_taken: int
    snapshots_installed: int
    commit_p50_s: float
    """From proposal to commitment, while it led."""
    commit_p99_s: float
    write_p50_s: float
    """From the decision to the durable record."""
    write_p99_s: float
    write_pending_s: float
    """For how long the oldest write that is not durable has been under way; 0 when all are."""
    disk: DiskView


class TalkView(msgspec.Struct, frozen=True, kw_only=True):
    """Messages of one kind between this robot and others; mirrors muster_msgs/TalkStatus."""

    kind: str
    sent: int
    sent_bytes: int
    """Of the messages alone: what envelope and transport add is shared by those that travel
    together."""
    received: int
    received_bytes: int


class RobotView(msgspec.Struct, frozen=True, kw_only=True):
    """One robot's own state; mirrors muster_msgs/RobotStatus."""

    robot: RobotId
    squad: str
    incarnation: int
    is_fit: bool
    unfit_reason: str
    pose: Pose2D
    battery: float
    capabilities: tuple[str, ...]
    task_id: TaskId
    attempt: int
    activity: str
    progress: float
    schedule: tuple[TaskId, ...]
    raft_role: Role
    term: int
    leader: RobotId
    commit_index: int
    applied_index: int
    lease_remaining_s: float
    quantities: dict[str, float] = {}
    lost_capabilities: tuple[str, ...] = ()
    limits: dict[str, float] = {}
    speed_factor: float = 1.0
    groups: tuple[GroupView, ...] = ()
    """Only where somebody asked for them: see `Coordinator.group_views`."""
    talk: tuple[TalkView, ...] = ()
    """Likewise: see `Coordinator.talk_views`."""
    envelopes_sent: int = 0
    """These counters are the driver's."""
    envelopes_received: int = 0
    envelopes_dropped: int = 0
    bytes_sent: int = 0
    bytes_received: int = 0
    wait: Wait | None = None
    """What it waits for."""

    @property
    def is_witness(self) -> bool:
        """It has no body, so its pose, battery and fitness mean nothing."""
        return self.unfit_reason == WITNESS


class SquadView(msgspec.Struct, frozen=True, kw_only=True):
    """One robot's place in its squad, by its own word."""

    robot: RobotId
    squad: GroupId
    leader: RobotId
    """Whom it follows; empty when nobody."""
    voters: tuple[RobotId, ...]
    """Of the squad, as far as it knows."""
    came_from: GroupId = ''
    """The squad of its team file, if this one has taken it in."""
    is_pinned: bool = False
    """An operator has fixed that it belongs there."""


class RobotSummary(msgspec.Struct, frozen=True, kw_only=True):
    """A robot as the leader sees it; mirrors muster_msgs/RobotSummary. Without a `robot` it is a
    whole squad, as the leader of its team sees that."""

    robot: RobotId
    squad: str
    is_alive: bool
    is_fit: bool
    unfit_reason: str
    battery: float
    silent_s: float
    task_id: TaskId
    queued: int
    is_sent_home: bool = False
    """By an operator: it takes no work."""

    @property
    def is_witness(self) -> bool:
        """It has no body, so its pose, battery and fitness mean nothing."""
        return self.unfit_reason == WITNESS


class TeamView(msgspec.Struct, frozen=True, kw_only=True):
    """The team as its leader sees it; mirrors muster_msgs/TeamStatus."""

    team: str
    leader: RobotId
    term: int
    commit_index: int
    has_quorum: bool
    robots: tuple[RobotSummary, ...]
    tasks_pending: int
    tasks_awarded: int
    tasks_executing: int
    tasks_done: int
    tasks_failed: int
    tasks_cancelled: int
    pause: Pause = Pause.NONE


class ResourceView(msgspec.Struct, frozen=True, kw_only=True):
    """Something that one robot at a time has to itself."""

    kind: str
    """dock, zone or tool"""
    name: str
    user: RobotId
    """Empty: it is free."""
    task_id: TaskId
    """What that one has it for."""
    waiting: tuple[RobotId, ...]
    """In the order of their turns."""


class Controls(msgspec.Struct, frozen=True, kw_only=True):
    """What operators have set in the ledger, beyond what `TeamView` shows."""

    is_evacuating: bool = False
    paused: tuple[RobotId, ...] = ()
    closed_lanes: tuple[tuple[str, str], ...] = ()
    closure_ends: tuple[ClosureEnd, ...] = ()
    acknowledgements: tuple[Acknowledgement, ...] = ()
    deliveries: tuple[Delivery, ...] = ()
    help: tuple[HelpRequest, ...] = ()
    """The open requests for help, oldest first."""
    sites: SiteHistory | None = None
    vehicles: tuple[VehicleView, ...] = ()
    alerts: tuple[OpenAlert, ...] | None = None
    """Those of the leader; None until it has told them."""
    without_radio: dict[RobotId, MotionBound] = {}
    """How each robot may move while it hears no stop. Those with an `area` are crossing it."""
    is_shut_down: bool = False
    is_absence_planned: bool = False
    """From a shutdown until all robots are back, or have been awaited for long enough."""
    demand: DemandView | None = None
    """The forecast of a team with `idle: forecast`, beside what came."""
    stations: tuple[StationStatus, ...] = ()
    episodes: dict[str, Episode] = {}
    """Of falls, and of alerts and requests for help that have come back, by id."""
    stops: tuple[OpenStop, ...] = ()
    """The committed emergency stops."""
    in_order: tuple[RobotId, ...] = ()
    """Robots that do their tasks in the order of arrival."""
    sequences: dict[RobotId, tuple[TaskId, ...]] = {}
    """The open tasks that operators have put into an order, by robot."""
    fallen: tuple[RobotId, ...] | None = None
    """Robots that lie on the floor, also silent ones; None from a leader that cannot tell."""
    on_floor: tuple[RobotId, ...] | None = None
    """Robots and vehicles whose floor nobody has cleared; None if the team keeps no floor."""

    def acknowledgement(
        self, robot: RobotId, code: str, at: float, alert_id: str | None = None
    ) -> Acknowledgement | None:
        """Find the acknowledgement of an alert whose text is from team time `at`."""
        found = (
            one
            for one in self.acknowledgements
            if one.code == alert_id or (one.robot, one.code) == (robot, code)
        )
        return next((one for one in found if one.at >= at), None)


class Board(msgspec.Struct, frozen=True, kw_only=True):
    """What a robot has to show of a group that it leads."""

    group: GroupId
    """Empty: the whole team."""
    view: TeamView
    tasks: tuple[Task, ...]
    log_index: int
    """Of the ledger that `tasks` are from."""
    schedules: tuple[ScheduleStatus, ...] = ()
    controls: Controls = Controls()
    jobs: tuple[SavedJob, ...] = ()
    loads: tuple[LoadRecord, ...] = ()
