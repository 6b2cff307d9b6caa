# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Drawing the views that people see from a coordinator's state."""

from __future__ import annotations

import math

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.base.views import (
    DiskView,
    GroupView,
    RobotSummary,
    RobotView,
    Role,
    TeamView,
)
from muster.core.coordinator.execution.performer import Performer
from muster.core.coordinator.peers.lookout import Lookout
from muster.core.membership.watch import Watch
from muster.core.raft.messages import RaftRole
from muster.core.types import (
    WITNESS_REPORT,
    Instant,
    RobotId,
    RobotProfile,
    RobotReport,
    TaskState,
)

_ROLES = {
    RaftRole.FOLLOWER: Role.FOLLOWER,
    RaftRole.POLLING: Role.CANDIDATE,
    RaftRole.CANDIDATE: Role.CANDIDATE,
    RaftRole.LEADER: Role.LEADER,
}


def draw_robot(
    config: CoordinatorConfig, replica: Replica, performer: Performer, now: Instant
) -> RobotView:
    """One robot's own word about itself."""
    raft, running, report = replica.raft, performer.state.running, performer.state.report
    turn = performer.departure.wait
    return RobotView(
        robot=config.me,
        squad=config.profile.squad,
        incarnation=replica.incarnation,
        is_fit=report.is_fit,
        unfit_reason=report.unfit_reason,
        pose=report.pose,
        battery=report.battery if report.is_battery_known else math.nan,
        capabilities=config.profile.capabilities,
        quantities=dict(config.profile.quantities),
        lost_capabilities=report.lost_capabilities,
        limits=report.limits,
        speed_factor=report.speed_factor,
        task_id=running.task_id if running else '',
        attempt=running.attempt if running else 0,
        activity=running.activity if running else turn.activity if turn else '',
        wait=performer.waiting.wait,
        progress=running.progress if running else 0.0,
        schedule=tuple(task.id for task in performer.state.schedule),
        raft_role=_role(replica),
        term=raft.term,
        leader=replica.leader,
        commit_index=raft.commit_index,
        applied_index=replica.applied_index,
        lease_remaining_s=performer.lease.remaining(now.steady),
    )


def draw_group(
    config: CoordinatorConfig, replica: Replica, disk: DiskView, now: Instant
) -> GroupView:
    """The robot's share in the consensus of its squad."""
    metrics = replica.raft.metrics()
    return GroupView(
        group=config.profile.squad,
        role=_role(replica),
        term=metrics.term,
        leader=replica.leader,
        is_starting=not (replica.is_awake or replica.has_left),
        is_handing_over=replica.raft.is_handing_over,
        is_forgetful=replica.raft.is_forgetful,
        left_because=replica.left_because,
        commit_index=metrics.commit_index,
        applied_index=replica.applied_index,
        last_index=metrics.last_index,
        durable_index=metrics.durable_index,
        snapshot_index=metrics.snapshot_index,
        log_entries=metrics.log_entries,
        log_bytes=metrics.log_bytes,
        elections_stood=metrics.elections_stood,
        terms_led=metrics.terms_led,
        snapshots_taken=metrics.snapshots_taken,
        snapshots_installed=metrics.snapshots_installed,
        commit_p50_s=metrics.commit_times.percentile(0.5),
        commit_p99_s=metrics.commit_times.percentile(0.99),
        write_p50_s=metrics.write_times.percentile(0.5),
        write_p99_s=metrics.write_times.percentile(0.99),
        write_pending_s=max(now.steady - metrics.oldest_write, 0.0),
        disk=disk,
    )


def draw_team(
    config: CoordinatorConfig, replica: Replica, watch: Watch, lookout: Lookout, now: Instant
) -> TeamView:
    """The team as its leader sees it."""
    raft, ledger = replica.raft, replica.ledger
    states = ledger.count_tasks()
    roster = Roster(config, ledger)
    return TeamView(
        team=config.team,
        leader=config.me,
        term=raft.term,
        commit_index=raft.commit_index,
        has_quorum=now.steady - raft.quorum_heard_at(now.steady) <= raft.config.election_max_s,
        robots=tuple(
            _summary(robot, roster[robot], replica, watch, lookout, now) for robot in roster
        ),
        tasks_pending=states[TaskState.PENDING],
        tasks_awarded=states[TaskState.AWARDED],
        tasks_executing=states[TaskState.EXECUTING],
        tasks_done=states[TaskState.DONE],
        tasks_failed=states[TaskState.FAILED],
        tasks_cancelled=states[TaskState.CANCELLED],
        pause=ledger.duty.team_pause,
    )


def _role(replica: Replica) -> Role:
    return _ROLES[replica.raft.role] if replica.is_awake else Role.FOLLOWER


def _summary(
    robot: RobotId,
    profile: RobotProfile,
    replica: Replica,
    watch: Watch,
    lookout: Lookout,
    now: Instant,
) -> RobotSummary:
    seen = watch.sighting(robot)
    is_heard = watch.is_alive(robot, now.steady)
    witness = '' if is_heard else lookout.witness(robot)
    is_alive = is_heard or witness != ''
    report = (
        seen.report if seen else RobotReport(is_fit=False, unfit_reason='not heard', battery=0)
    )
    if profile.is_witness:
        report, witness = WITNESS_REPORT, ''
    held = replica.ledger.held_by(robot)
    executing = next((task.id for task in held if task.state is TaskState.EXECUTING), '')
    return RobotSummary(
        robot=robot,
        squad=profile.squad,
        is_alive=is_alive,
        is_fit=report.is_fit and not witness,
        unfit_reason=f'heard by {witness}, not by its leader' if witness else report.unfit_reason,
        battery=report.battery if report.is_battery_known else math.nan,
        silent_s=watch.silence(robot, now.steady),
        task_id=executing,
        queued=sum(task.state is TaskState.AWARDED for task in held),
        is_sent_home=robot in replica.ledger.duty.at_home,
    )
