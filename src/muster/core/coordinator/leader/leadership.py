# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot does besides its own work while it leads: answer requests, keep the roster, grant
leases, hold auctions."""

from __future__ import annotations

import math
import statistics
from collections.abc import Callable, Iterator, Mapping
from typing import Any

import msgspec

from muster.core.allocation.account import Account
from muster.core.allocation.bidder import missing_capabilities
from muster.core.allocation.messages import Bids, TradeReply
from muster.core.allocation.mission_profile import skill_of
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.base.events import SearchEnded
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.base.sites import SiteLibrary
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.leader.auctioneer import Auctioneer
from muster.core.coordinator.leader.blockers import BlockerSearch
from muster.core.coordinator.leader.help_notes import help_notes
from muster.core.coordinator.leader.leader_term import REVIEW_S, SEVERITIES, LeaderTerm
from muster.core.coordinator.leader.trader import Trader
from muster.core.coordinator.peers.accord import Accord
from muster.core.coordinator.peers.lookout import Lookout
from muster.core.coordinator.peers.registrar import Registrar, later_life
from muster.core.coordinator.planning.file_check import skill_to_learn
from muster.core.coordinator.planning.private_costs import PrivateCosts
from muster.core.coordinator.planning.workers import Worker, workers_of_squad
from muster.core.coordinator.requests.rescue import fallen_among
from muster.core.coordinator.requests.team_view import CheckedTeam
from muster.core.ledger.commands import (
    MAX_DETAIL_LENGTH,
    BeginTask,
    Claim,
    CreditTask,
    DescribeRobot,
    EndTask,
    FreeResources,
    NoteCargo,
    NoteHelp,
    NoteStep,
    ReserveResources,
)
from muster.core.ledger.ledger import Applied, Change
from muster.core.membership.admission import Farewell, JoinAsked
from muster.core.membership.messages import Grant, Heartbeat, Namesake
from muster.core.membership.watch import Watch
from muster.core.model_versions import ModelReport
from muster.core.types import (
    WITNESS,
    Blocker,
    Instant,
    Pose2D,
    Request,
    RobotId,
    Severity,
    TaskId,
    TaskSpec,
)

HANDOVER_RETRY_S = 5.0
"""Between attempts to have a healthier robot lead: nothing is proposed during one."""
LEAST_REIGN_S = 30.0
"""Before a leader hands over because it does not hear everybody: where no robot does, leadership
must not go round and round."""


class Leadership(LeaderTerm):
    """The duties of one leader in one term."""

    HOUSEKEEPING_S = 0.05

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        outbox: Outbox,
        lookout: Lookout,
        time: TeamTime,
        has_authority: Callable[[float], bool],
        accord: Accord,
        leader_in_way: Mapping[RobotId, Pose2D],
        sites: SiteLibrary | None = None,
    ) -> None:
        super().__init__(config, replica, outbox, time, not config.levels, sites)
        self.watch = Watch(config.membership, time.now.steady, replica.raft.others_until)
        self._has_authority = has_authority
        self._accord = accord
        self._roster = Roster(config, replica.ledger)
        self._registrar = Registrar(config, replica, self.watch, accord)
        self._raft = replica.raft
        self._lookout = lookout
        parts = (config, replica, self.watch, outbox)
        private = PrivateCosts()
        self._auctioneer = Auctioneer(*parts, self._planner, private, self.services)
        self._trader = Trader(*parts, self._planner, private)
        self._blockers = BlockerSearch(config, replica.ledger, leader_in_way)
        self._handover_due = -math.inf
        self._review_due = -math.inf
        self.slowdown = 1.0
        """By which its robots find that the network has too much to carry."""
        self._reminded_of = ''
        self._doubters: dict[RobotId, tuple[float, float]] = {}
        """By robot: the start of the process that has another log, and when it first asked."""

    # What comes in

    def heard(self, robot: RobotId, incarnation: int, beat: Heartbeat, now: Instant) -> None:
        """A robot lives: note it, and let it work on if a quorum stands behind this leader."""
        if robot not in self._roster:
            return
        namesake = self.watch.namesake(robot, incarnation, beat)
        if namesake is not None:
            self._outbox.send(robot, Namesake(namesake, heard=beat.began_at))
            return
        before = self.watch.sighting(robot)
        if not self.watch.heard(robot, incarnation, beat, now.steady):
            return
        if before is None or before.report.mode != beat.report.mode:
            self._review_due = -math.inf
            self._wake()
        quorum_silence_s = now.steady - self._raft.quorum_heard_at(now.steady)
        lease_s = self._config.membership.lease_after(quorum_silence_s)
        if lease_s and self._may_grant(robot, incarnation, now):
            grant = Grant(
                term=self._raft.term,
                heard_at=beat.sent_at,
                lease_s=lease_s,
                commit_index=self._raft.commit_index,
                at=self._time.now.node,
                settled_trade=self._trader.settled,
                leader_in_way_at=self._blockers.leader_in_way_at,
            )
            # Within that time the robot is sent a sign of life, if nothing else.
            self._outbox.send(robot, grant, self._config.raft.heartbeat_when(self.slowdown))

    def asked_for_namesake(self, robot: RobotId, call: Namesake, now: Instant) -> None:
        """A process with another log answers no appends: tell it if another process does."""
        seen = self.watch.sighting(robot)
        if seen is None:
            return
        if robot not in self._doubters or self._doubters[robot][0] != call.began_at:
            self._doubters[robot] = (call.began_at, now.steady)
        if self._raft.answered_at(robot) > self._doubters[robot][1]:
            self._outbox.send(robot, Namesake(seen.began_at, heard=call.began_at))

    def asked_to_admit(self, robot: RobotId, application: JoinAsked, now: Instant) -> None:
        """A stranger wants to belong to the group."""
        if self._replica.is_settled:
            self._outbox.send(robot, self._registrar.asked(robot, application, now))

    def asked_who_belongs(self, robot: RobotId, incarnation: int) -> None:
        """A robot has heard no leader for long: tell it if it belongs to the group no more."""
        if not self._replica.is_settled or not self._ledger.members:
            return
        entry = self._ledger.roster.get(robot)
        reason, was_member, newest = '', entry is not None, 0
        if robot not in self._roster:
            reason = f'{robot} does not belong to the team any more'
            if not was_member:
                reason = (
                    f'the team does not know {robot}: that it is in team files does not make it a '
                    'member of a team that has begun'
                )
        elif entry is not None and incarnation < entry.incarnation:
            reason, newest = later_life(robot), entry.incarnation
        if reason:
            self._outbox.send(robot, Farewell(incarnation, reason, was_member, newest))

    def unplaced(self, task_id: TaskId) -> Account | None:
        """Why a waiting task went to nobody when it was last offered."""
        return self._auctioneer.unplaced(task_id)

    def bids(self, robot: RobotId, bids: Bids) -> None:
        self._auctioneer.bids(robot, bids)

    def trade_replied(self, robot: RobotId, reply: TradeReply, now: Instant) -> None:
        self._trader.replied(robot, reply, now)

    def searched(self, event: SearchEnded, now: Instant) -> None:
        self._trader.searched(event, now)
        self._auctioneer.allocated(event, now)

    def end(self) -> None:
        super().end()
        self._auctioneer.end()

    def claimed(self, robot: RobotId, claim: Claim, now: Instant) -> None:
        """A robot says what became of its attempt; whether it still counts is for the ledger to
        say."""
        is_own = claim.robot == robot or isinstance(claim, CreditTask)
        if not (is_own and self._is_ready()):
            return
        claim = msgspec.structs.replace(claim, at=self._time.now.node)
        match claim:
            case ReserveResources(kind=kind, names=names):
                subject = f'{kind} {names} {robot}'
                claim = msgspec.structs.replace(claim, is_shared=self._config.levels > 0)
            case FreeResources(number=number):
                subject = str(number)
            case CreditTask(task_id=task_id):
                subject = task_id
            case NoteCargo(cargo=cargo):
                subject = f'{claim.task_id} {cargo.attempt} {cargo.step} {cargo.left_at}'
                subject += f' {cargo.number} {cargo.event}'
            case NoteStep(progress=progress):
                key = f'NoteStep {claim.task_id} {claim.attempt} {progress.key}'
                self._propose_step(key, claim)
                return
            case DescribeRobot():
                subject = robot
            case _:
                if not self._ledger.awaits_end(robot, claim.task_id, claim.attempt):
                    return
                subject = f'{claim.task_id} {claim.attempt} {robot}'
        if isinstance(claim, EndTask):
            claim = msgspec.structs.replace(claim, detail=claim.detail[:MAX_DETAIL_LENGTH])
        key, may_wait = f'{type(claim).__name__} {subject}', isinstance(claim, BeginTask)
        self._replica.propose(key, claim, may_wait)

    def applied(self, result: Applied) -> None:
        """There may also be work to award."""
        super().applied(result)
        if result.changes:
            self._wake()

    def site_changed(self) -> None:
        super().site_changed()
        self._wake()

    def common_features(self, now: Instant) -> int:
        return self._roster.common_features(now.steady - self._replica.raft.elected_at)

    def _workers(self, now: Instant) -> Iterator[Worker]:
        return workers_of_squad(self._config, self._ledger, self.watch, now.steady)

    def _count_robots(self) -> int:
        return len(self._roster)

    def fallen(self, now: Instant) -> dict[RobotId, Pose2D]:
        return fallen_among(self._roster, self.watch, now)

    def blockers(self, now: Instant) -> tuple[Blocker, ...]:
        return self._blockers.found

    def model_reports(self, now: Instant) -> tuple[ModelReport, ...]:
        return self.watch.model_reports(now.steady)

    def help_notes(self, now: Instant) -> tuple[NoteHelp, ...]:
        if not (self.watch.asking or self._ledger.duty.help):
            return ()
        return help_notes(self._ledger, self.watch.asking.values(), self._is_top, now.node)

    def _heard_robots(self, now: Instant) -> list[RobotId]:
        return [robot for robot in self._roster if self.watch.is_alive(robot, now.steady)]

    def _publish(self, change: Change, data: dict[str, Any]) -> None:
        if change.kind == 'robot_left' and change.robot in self._ledger.duty.left:
            return  # the team's leader has reported it
        self._outbox.report(
            change.kind,
            severity=SEVERITIES.get(change.kind, Severity.INFO),
            task_id=change.task_id,
            attempt=change.attempt,
            subject=change.robot,
            detail=change.detail,
            data=data,
        )

    def _check_members(self, now: Instant) -> None:
        if self._ledger.recoveries:
            self._remind_of_recovery()
        self._registrar.tick(now)
        is_changing = len(self._roster) != len(self._raft.membership.everyone)
        if now.steady >= self._review_due or is_changing or self._ledger.leaving:
            self._review_due = now.steady + REVIEW_S
            self._hand_over_if_better(now)
            self._registrar.see_to_seats(now)
            self.slowdown = self._slowdown_of_most(now)
            self._raft.slow_down(self.slowdown)
        self._blockers.tick(self._roster, self.watch, now.steady)

    def next_auction(self) -> float:
        """Steady time from which a step may open or close an auction."""
        return self._auctioneer.next_tick()

    def _allocate(self, now: Instant) -> None:
        self._auctioneer.tick(now)
        if self._trader.is_due(now):
            self._trader.tick(now, is_calm=not self._auctioneer.is_open)

    def _wake(self) -> None:
        self._auctioneer.wake()
        self._trader.wake()

    # Membership

    def _may_grant(self, robot: RobotId, incarnation: int, now: Instant) -> bool:
        """Whether the robot may rely on the ledger for another lease (invariants I1 and I6)."""
        return (
            self._is_ready()
            and self._has_authority(now.steady)
            and self._registrar.is_at_work(robot, incarnation)
            and self._accord.may_grant(robot, self._raft.membership.voters)
        )

    def _slowdown_of_most(self, now: Instant) -> float:
        """A single robot with a bad link does not slow the others down."""
        told = [
            seen.slowdown
            for robot in self._roster
            if robot != self._config.me
            and self.watch.is_alive(robot, now.steady)
            and (seen := self.watch.sighting(robot)) is not None
        ]
        return statistics.median_low(told) if told else 1.0

    def _remind_of_recovery(self) -> None:
        """Alert for as long as the team file names robots that were given up."""
        recovery = self._ledger.recoveries[-1]
        lost = ', '.join(sorted(self._config.founders.keys() - self._roster.staying().keys()))
        if lost != self._reminded_of:
            text = (
                f'{recovery.decided_by or "somebody"} had the team go on without '
                f'{lost or self._reminded_of}: take them out of the team file, or start them '
                'with --join'
            )
            self._reminded_of = lost
            self._outbox.warn(Warn('team_recovered', bool(lost), text))

    # Succession

    def _hand_over_if_better(self, now: Instant) -> None:
        """A leader whose robot is in a bad way lets a healthy one lead before it fails itself. One
        that does not hear a robot lets another lead that does, before that robot has to stop."""
        if now.steady < self._handover_due:
            return
        reason = self._ailment(self._config.me)
        if reason:
            among = [robot for robot in self._roster if self._could_lead(robot, now)]
        else:
            unheard, witness = self._out_of_reach(now)
            if witness not in self._roster or not self._could_lead(witness, now):
                return
            reason, among = f'does not hear {unheard}, which {witness} does', [witness]
        successor = self._raft.hand_over(among, now.steady)
        if successor:
            self._handover_due = now.steady + HANDOVER_RETRY_S
            self._outbox.report(
                'leader_hands_over',
                subject=successor,
                detail=f'{self._config.me} {reason}',
                data={'term': self._raft.term},
            )

    def _could_lead(self, robot: RobotId, now: Instant) -> bool:
        if robot in self._ledger.duty.crossings:
            return False
        return self.watch.is_alive(robot, now.steady) and not self._ailment(robot)

    def _out_of_reach(self, now: Instant) -> tuple[RobotId, RobotId]:
        """A robot that lives but is not heard here, and who hears it; empty if there is none, or
        it is too early to do anything about it."""
        if now.steady - self._raft.elected_at < LEAST_REIGN_S:
            return '', ''
        for robot in self._roster:
            if not self.watch.is_alive(robot, now.steady) and (
                witness := self._lookout.witness(robot)
            ):
                return robot, witness
        return '', ''

    def _ailment(self, robot: RobotId) -> str:
        """Why a robot should rather not lead, as it last told; empty when nothing is wrong."""
        seen = self.watch.sighting(robot)
        if robot in self._ledger.leaving:
            return 'is about to leave'
        if self._accord.is_breached_by(robot):
            return 'goes by other constants than most'
        if skill := skill_to_learn(self._ledger, robot):
            return f'has no {skill} in its files'
        if robot in self._roster and self._roster[robot].is_witness:
            return WITNESS
        if seen is None:
            return ''
        if not seen.report.is_fit:
            return f'is not fit: {seen.report.unfit_reason}'
        if seen.report.battery < self._planner.team.motion_of(robot).battery_reserve:
            return f'has {100 * seen.report.battery:.0f} % of its battery left'
        has = self._roster[robot].capabilities if robot in self._roster else ()
        if has and set(has) <= set(seen.report.lost_capabilities):
            return 'has lost all that it could do'
        return 'is in the health mode LIMP' if seen.report.is_limping else ''

    # Requests

    def _reason_to_refuse(self, request: Request, now: Instant) -> str:
        team = CheckedTeam((self._config,), self._ledger, now.node, self._where_capable_robots_are)
        return team.reason_to_refuse(request)

    def _where_capable_robots_are(self, spec: TaskSpec) -> tuple[Pose2D, ...]:
        """Empty unless it is known of all of them: a refusal is for ever."""
        skill = skill_of(spec, self._config.skills)
        poses = []
        for robot, has in self._roster.workers().items():
            if skill is None or missing_capabilities(spec, skill, has.capabilities):
                continue
            seen = self.watch.sighting(robot)
            if seen is None or not seen.report.is_fit:
                return ()
            poses.append(seen.report.pose)
        return tuple(poses)
