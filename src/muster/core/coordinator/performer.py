# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's own work: which task its body is at, by what authority, and what it tells the leader
of it.

The body is at one attempt at a time. It may be at an exclusive one only while the ledger says that
the attempt is this robot's and the authority lease runs (invariants I1 and I6); when either ends,
the body is told to stop.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Sequence

import msgspec

from muster.core.allocation.consensus_bundle import Price
from muster.core.allocation.messages import Bid, Bids, Call, RobotModel, TradeAsk, TradeReply
from muster.core.coordinator.accord import Accord
from muster.core.coordinator.alone import Alone
from muster.core.coordinator.alone_prices import price_alone
from muster.core.coordinator.charging import Charging, Prospect
from muster.core.coordinator.claims import Claims
from muster.core.coordinator.config import CoordinatorConfig
from muster.core.coordinator.effects import StartTask, StopTask
from muster.core.coordinator.events import SkillEnded, SkillProgressed, Whereabouts
from muster.core.coordinator.hopeless import is_overdue
from muster.core.coordinator.outbox import Outbox
from muster.core.coordinator.own_costs import OwnCosts
from muster.core.coordinator.planner import Planner
from muster.core.coordinator.pledges import Pledges
from muster.core.coordinator.replica import Replica
from muster.core.coordinator.rest import Rest
from muster.core.coordinator.returns import Returns
from muster.core.coordinator.right_of_way import RightOfWay
from muster.core.coordinator.running import Errand, Running
from muster.core.coordinator.together import next_together
from muster.core.coordinator.tools import Tools
from muster.core.coordinator.way_ahead import WayAhead
from muster.core.coordinator.way_home import WayHome
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.commands import (
    BeginTask,
    DescribeRobot,
    EndTask,
    FreeResources,
    NoteCargo,
    ReadyForTask,
)
from muster.core.ledger.state import DOCK
from muster.core.ledger.task import Task
from muster.core.membership.accrual import Link
from muster.core.membership.congestion import Congestion
from muster.core.membership.lease import AuthorityLease
from muster.core.membership.messages import Grant, Heartbeat
from muster.core.types import (
    Cargo,
    Instant,
    Outcome,
    Outlook,
    Pause,
    RobotId,
    RobotReport,
    Severity,
    TaskId,
    TaskState,
)

LEAVES = 'it is about to leave'
SENT_HOME = 'an operator has sent it home'
PAUSED = 'the team is paused'
NOT_SENSED = 'nothing has been heard from its body yet'
MOST_BEATS = 64
"""More than are sent while an answer is on its way."""
TOO_WEAK = 'its battery has sunk too far for what it and others were to do'


class Performer:
    """One robot's schedule and its execution."""

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        outbox: Outbox,
        now: float,
        accord: Accord,
    ) -> None:
        self.report = RobotReport(is_fit=False, unfit_reason=NOT_SENSED)
        self.running: Running | None = None
        self.lease = AuthorityLease()
        self.schedule: tuple[Task, ...] = ()
        """Awarded tasks that the body is not at, in the order in which they will be done."""
        self._config = config
        self._replica = replica
        self._outbox = outbox
        self._accord = accord
        self._claims = Claims(config.me, replica.ledger, outbox)
        self.alone = Alone(config, replica, outbox, self._claims, self._price_alone, now)
        self._planner = Planner(config, replica.ledger, OwnCosts(config, outbox))
        self._charging = Charging(config, replica.ledger, self._claims, self._planner, outbox)
        self._tools = Tools(config, replica.ledger, self._claims)
        self._way = RightOfWay(config, replica.ledger, self._claims, outbox)
        self._way_home = WayHome(config, replica.ledger, replica.incarnation)
        self._way_ahead = WayAhead(config, replica.incarnation)
        self._pledges = Pledges()
        self._leader: RobotId = ''
        self._began_at = now
        self._beats: deque[float] = deque(maxlen=MOST_BEATS)
        """When heartbeats were sent that the leader may still answer."""
        self._report_due = -math.inf
        self._told_of: TaskId = ''
        """What the leader was last told that the body is at."""
        self._silent_until = now + config.membership.grace_s if replica.incarnation > 1 else now
        self._cargo: tuple[TaskId, Cargo] | None = None
        self._call: Call | None = None
        self._asks: list[TradeAsk] = []
        self._rest = Rest()
        self._returns = Returns()
        self._has_lease = False
        """At the moment of the newest tick."""
        self.congestion = Congestion(4 * config.raft.heartbeat_s)
        """A heartbeat and its answer may each wait one period for company."""
        self.link = Link()

    # What comes in

    def sensed(self, report: RobotReport, whereabouts: Whereabouts = Whereabouts()) -> None:
        """The body has reported; word of what it can no longer do, or can again, goes to the
        leader at once."""
        self._way.sensed(whereabouts)
        if report.mode != self.report.mode:
            self._report_due = -math.inf
        if report.is_fit != self.report.is_fit:
            self._rest.forget()
            self._outbox.report(
                'robot_fit' if report.is_fit else 'robot_unfit',
                severity=Severity.INFO if report.is_fit else Severity.WARNING,
                subject=self._config.me,
                detail=report.unfit_reason,
            )
        self.report = report

    def carried(self, task_id: TaskId, cargo: Cargo) -> None:
        """The body has taken up a task's parcel, or has left it."""
        if (task_id, cargo) != self._cargo:
            self._cargo, me = (task_id, cargo), self._config.me
            self._claims.make(NoteCargo(task_id, me, msgspec.structs.replace(cargo, robot=me)))

    def progressed(self, event: SkillProgressed) -> None:
        running = self._matching(event.task_id, event.attempt)
        if running is not None:
            running.progress = event.progress
            running.activity = event.activity
            if not running.has_begun and not (running.is_alone or running.errand):
                running.has_begun = True
                self._claims.make(BeginTask(event.task_id, event.attempt, self._config.me))

    def ended(self, event: SkillEnded, now: float) -> None:
        """The body has stopped working on an attempt."""
        running = self._matching(event.task_id, event.attempt)
        if running is None:
            return
        self.running = None
        outcome, detail = event.outcome, event.detail
        if outcome is Outcome.STOPPED and running.stopping_because:
            detail = running.stopping_because
        match running.errand:
            case Errand.CHARGE:
                self._charging.ended(running, outcome, detail, now)
                return
            case Errand.WAY_OUT:
                self._way.stepped_out(outcome, now)
                return
            case Errand.WAY_HOME:
                self._way_home.ended(now)
                return
            case Errand.WAY_AHEAD:
                self._way_ahead.ended(outcome, now)
                return
        self._rest.ended(outcome, now)
        if running.is_alone:
            self.alone.ended(event.task_id, outcome, detail, now)
        else:
            me, is_impossible = self._config.me, event.is_impossible
            end = EndTask(
                event.task_id, event.attempt, me, outcome, detail, is_impossible=is_impossible
            )
            self._claims.make(end)

    def granted(self, grant: Grant, now: float) -> bool:
        """The leader lets this robot work on; whether that is news for it. What answers no
        heartbeat of this process is for another one of its name."""
        if grant.term != self._replica.raft.term or grant.heard_at not in self._beats:
            return False
        self.congestion.answered(now - grant.heard_at)
        self.link.heard(self._replica.leader, now - grant.heard_at, now)
        self.lease.granted(grant, self._replica.applied_index, now)
        self._pledges.granted(grant)
        return True

    def called(self, call: Call) -> None:
        """The leader asks for bids; they are sent when the ledger is as far as the call says."""
        if call.term == self._replica.raft.term:
            self._call = call

    def asked(self, ask: TradeAsk) -> None:
        """The leader asks whether tasks may change hands; answered likewise."""
        if ask.term == self._replica.raft.term:
            self._asks = [one for one in self._asks if one.term == ask.term] + [ask]

    # What follows from it

    def tick(self, now: Instant) -> None:
        """Bring body, schedule and leader in line with ledger, lease and time."""
        leader = self._replica.leader
        if leader != self._leader:
            self._leader = leader
            self._report_due = -math.inf
            self._claims.hurry()
        self.lease.applied(self._replica.applied_index)
        self._pledges.applied(self._replica.applied_index, self._replica.applied_term)
        self._note_lease(now)
        is_paused = self._replica.ledger.duty.pause is not Pause.NONE
        is_willing = not (is_paused or self._way.is_stuck or self._unwilling(now))
        self.alone.tick(now, is_willing=is_willing)
        self._see_to_the_body(now)
        self._way.tick(self.running, self._is_present(), self._has_lease)
        self._answer_asks(now)
        self._answer_call(now)
        self._claims.make(DescribeRobot(self._config.me, self._config.profile))
        self._report(leader, now)
        self._claims.tick(leader, now.steady)

    def _report(self, leader: RobotId, now: Instant) -> None:
        """Tell the leader how things stand: regularly, and when the body takes up something
        else."""
        at = self.running.task_id if self.running is not None else ''
        if at != self._told_of:
            self._report_due = -math.inf
        if not leader or now.steady < max(self._report_due, self._silent_until):
            return
        self._told_of = at
        is_news = math.isinf(self._report_due)
        slowdown = self.congestion.slowdown
        self._report_due = now.steady + self._config.membership.report_when(slowdown)
        beat = Heartbeat(
            sent_at=now.steady,
            report=self.report,
            outlook=self._outlook(),
            slowdown=slowdown,
            is_predictable=self._is_predictable(now),
            began_at=self._began_at,
        )
        self._beats.append(beat.sent_at)
        # The leader's next sign of life is answered within that time.
        patience_s = self._config.raft.heartbeat_when(slowdown)
        self._outbox.send(leader, beat, 0.0 if is_news else patience_s)

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed."""
        due = math.inf
        if self._leader:
            report_due = max(self._report_due, self._silent_until)
            due = min(report_due, self._claims.next_tick())
        due = min(due, self.alone.next_tick(), self._charging.next_tick())
        return min(due, self.lease.expires_at()) if self._has_lease else due

    # The body

    def _see_to_the_body(self, now: Instant) -> None:
        mine = self._mine()
        running = self.running
        if running is not None and running.is_alone and any(map(self._is_running, mine)):
            running.is_alone = False
            self.alone.adopted(running.task_id)
        self.schedule = mine
        if running is not None:
            self.schedule = tuple(task for task in mine if not self._is_running(task))
        self._charging.consider(self.report, running, self.schedule, now)
        self._give_back_the_hopeless(now)
        willing = self._willing_to_begin(now)
        able = [task for task in willing if not self._charging.reason_to_wait(task)]
        for task in willing:
            if task.has_set_out and task not in able:
                self._give_back(task, Outcome.ROBOT_FAILED, TOO_WEAK, now)
        has_promised = any(map(self._is_ready, willing))
        together = next_together(self._replica.ledger, willing)
        if (
            together is not None
            and together not in able
            and (has_promised or not self._charging.could_help(together))
        ):
            self._give_back(together, Outcome.ROBOT_FAILED, TOO_WEAK, now)
        if self._is_present():
            able = self._tools.equipped(able, running, has_promised)
        chosen = self._choose(able, together, has_promised)
        due = together or next(iter(willing), None)
        prospect = Prospect(
            has_work=chosen is not None,
            due=due.id if due is not None and chosen is None else '',
            is_promised=has_promised or any(task.has_set_out for task in able),
        )
        if running is not None and not running.stopping_because:
            reason = self._reason_to_stop(running, prospect, now)
            if reason:
                running.stopping_because = reason
                running.activity = f'stopping: {reason}'
                self._outbox.stop(StopTask(running.task_id, running.attempt, reason))
        if self._is_holding():
            return
        self._see_to_charging(prospect, now)
        can_begin = chosen is not None and not chosen.awaits_others
        if self.running is None and self._way.should_step_out(chosen, can_begin):
            if self.report.is_fit and self._has_lease:
                self._set_out(self._way.step_out(self.report.pose, now.steady))
            return
        if self.running is None and self.report.is_fit and chosen is not None:
            self._begin_or_stand_ready(chosen)
        if self.running is None and self.report.is_fit:
            self._start_alone(now)
        if self.running is None and self.report.is_fit:
            self._set_out(self._way_home.set_out(self.report.pose, now.steady))
        if self.running is None and self._may_go_ahead():
            later = (task for task in self.schedule if not self._charging.reason_to_wait(task))
            self._set_out(self._way_ahead.set_out(self.report, later, now.node, now.steady))

    def _may_go_ahead(self) -> bool:
        """Nothing keeps the robot from going where it is to begin later."""
        is_paused = bool(self._replica.ledger.duty.pause)
        return self.report.is_fit and not is_paused and self._has_lease

    def _set_out(self, errand: Running | None) -> None:
        """Have the body do something that nobody has submitted, if there is anything."""
        self.running = errand
        if errand is not None:
            self._outbox.start(StartTask(errand.task_id, errand.attempt, errand.spec))

    def _see_to_charging(self, prospect: Prospect, now: Instant) -> None:
        """Queue for a dock, and go there when it is this robot's turn."""
        if not self._is_present():
            return
        if self._is_leaving():
            self._give_up_docks()
            return
        self._charging.seek(self.report, self.running, prospect, now)
        is_free = self.running is None and self.report.is_fit
        if is_free and self._has_lease:
            self._set_out(self._charging.begin(self.report, prospect, now))

    def _give_up_docks(self) -> None:
        """A robot that leaves makes room; its body is at a dock only while a charge runs."""
        ledger, me = self._replica.ledger, self._config.me
        if self.running is not None and self.running.is_charging:
            return
        turn = ledger.reservation_of(me, DOCK)
        if turn is not None:
            self._claims.make(FreeResources(me, turn.number))

    def _reason_to_stop(self, running: Running, prospect: Prospect, now: Instant) -> str:
        ledger = self._replica.ledger
        if self._is_holding() and not (
            running.is_charging and self._charging.is_docked(self.report)
        ):
            return PAUSED
        if running.is_alone:
            reason = self.alone.reason_to_stop(running.task_id, running.spec)
            return reason or self._reason_to_rest()
        if running.errand is Errand.WAY_HOME:
            reason = '' if self._way_home.is_wanted else 'it is called back'
            return reason or self._reason_to_rest()
        if running.errand is Errand.WAY_OUT:
            return self._reason_without_authority() or self._reason_to_rest()
        if running.errand is Errand.WAY_AHEAD:
            reason = 'something can begin' if prospect.has_work else ''
            if not self._way_ahead.leads_to(self.schedule):
                reason = 'it has nothing to do there any more'
            return reason or self._reason_without_authority() or self._reason_to_rest()
        if running.is_charging:
            reason = LEAVES if self._is_leaving() else ''
            reason = reason or self._charging.reason_to_stop(self.report, prospect.has_work)
            return reason or self._reason_without_authority() or self._reason_to_rest()
        if not ledger.holds(self._config.me, running.task_id, running.attempt):
            return 'the ledger has taken it back'
        if ledger.tasks[running.task_id].trouble:
            return ledger.tasks[running.task_id].trouble
        reason = self._reason_without_authority() if running.spec.exclusive else ''
        return reason or self._reason_to_rest()

    def _reason_without_authority(self) -> str:
        if self._has_lease:
            return ''
        return 'its authority has lapsed: no leader with a quorum answers'

    def _reason_to_rest(self) -> str:
        return '' if self.report.is_fit else f'robot is unfit: {self.report.unfit_reason}'

    def _start_alone(self, now: Instant) -> None:
        """Begin what was won where nobody leads."""
        found = self.alone.next_task(now)
        if found is not None:
            task, attempt = found
            self.running = Running(task.id, attempt, task.spec, is_alone=True)
            self._outbox.start(StartTask(task.id, attempt, task.spec))
            self.alone.began(task.id, attempt, now.steady)

    def _price_alone(
        self, path: Sequence[Task], lots: Sequence[Task], at: float
    ) -> list[Price | None]:
        held = [task for task in self.schedule if not task.spec.exclusive]
        return price_alone(self._planner, self._model(), held, path, lots, at)

    def _choose(
        self, able: Sequence[Task], together: Task | None, has_promised: bool
    ) -> Task | None:
        """The first task of the schedule that can be begun, or that the robot should stand ready
        for.

        What the others have set out for comes before everything else. A robot that has to charge
        for the task that it should stand ready for stands ready for no other: those who wait for
        it there may be those whom it would wait for here.
        """
        set_out = [task for task in able if task.has_set_out]
        first = next(iter(set_out or able), None)
        if first is None or set_out:
            return first
        if together in able and (has_promised or first.sets_out_together):
            return together
        return next((task for task in able if not task.sets_out_together), None)

    def _begin_or_stand_ready(self, task: Task) -> None:
        if task.awaits_others:
            self._claims.make(ReadyForTask(task.id, task.attempt, self._config.me))
            return
        self._returns.began(task.id)
        self.running = Running(task.id, task.attempt, task.spec)
        self.schedule = tuple(one for one in self.schedule if one is not task)
        spec = spec_for_attempt(self._replica.ledger, task)
        self._outbox.start(StartTask(task.id, task.attempt, spec))

    def _willing_to_begin(self, now: Instant) -> list[Task]:
        """Tasks that the body may begin, as far as the team and the clock are concerned."""
        is_paused = bool(self._replica.ledger.duty.pause)
        return [
            task
            for task in self.schedule
            if task.spec.earliest_start_s <= now.node
            and (self._has_lease or not task.spec.exclusive)
            and (task.has_set_out or not is_paused)
            and self._is_free(task)
        ]

    def _is_free(self, task: Task) -> bool:
        """Nothing is amiss with a task, nothing has to be done first, and it is not about to
        change hands."""
        tasks = self._replica.ledger.tasks
        return not (
            task.trouble
            or self.alone.has_done(task.id)
            or self._claims.has_ended(task.id, task.attempt)
            or self._pledges.binds(task.id, task.attempt)
            or any(tasks[one].state is not TaskState.DONE for one in task.spec.predecessors)
        )

    def _is_ready(self, task: Task) -> bool:
        """This robot has promised to wait for the others."""
        me = self._config.me
        return me in task.ready or self._claims.is_getting_ready(task.id, task.attempt)

    def _give_back_the_hopeless(self, now: Instant) -> None:
        """Let others have what this robot has not begun and will not do."""
        retires, rests = self._reason_to_retire(), self._reason_to_rest()
        for task in self.schedule:
            reason = task.trouble or self._reason_to_drop(task, retires, now.node)
            if reason:
                self._give_back(task, Outcome.STOPPED, reason, now)
                continue
            unable = (
                rests
                or self._charging.reason_to_give_back(task)
                or self._planner.shortcoming(self.report, task)
            )
            if unable:
                self._give_back(task, Outcome.ROBOT_FAILED, unable, now)

    def _reason_to_drop(self, task: Task, retires: str, at: float) -> str:
        """Why a task is of no use here, whatever the robot is able to do; empty when it is."""
        is_overdue_now = is_overdue(task.spec, at)
        if (retires or is_overdue_now) and not task.has_set_out:
            return retires or 'its deadline passed before it could be begun'
        if self.alone.has_tried(task.id, task.attempt):
            return 'its number was used for an attempt made without a leader'
        for one in task.spec.predecessors:
            state = self._replica.ledger.tasks[one].state
            if state in (TaskState.FAILED, TaskState.CANCELLED):
                return f'its predecessor {one} is {state.name}'
        return ''

    def _give_back(self, task: Task, outcome: Outcome, reason: str, now: Instant) -> None:
        if not task.trouble:
            self._returns.gave_back(task.id, task.attempt, now.steady)
            self._report_due = -math.inf
        self._claims.make(EndTask(task.id, task.attempt, self._config.me, outcome, reason))

    def _mine(self) -> tuple[Task, ...]:
        """Tasks that the ledger gives to this life of this robot, and that are not over here."""
        if not self._is_present():
            return ()
        return self._claims.not_ended(self._replica.ledger.held_by(self._config.me))

    def _is_holding(self) -> bool:
        """The body must not move, but to come to a stop."""
        return self._replica.ledger.duty.pause is Pause.HOLDING

    def _reason_to_retire(self) -> str:
        """Why others are to do all that this robot has not begun; empty when it works."""
        if self._is_leaving():
            return LEAVES
        return SENT_HOME if self._way_home.is_wanted else self._accord.trouble

    def _is_leaving(self) -> bool:
        """It is about to leave the team, or belongs to it no more."""
        ledger, me = self._replica.ledger, self._config.me
        return me in ledger.leaving or (bool(ledger.members) and me not in ledger.members)

    def _is_present(self) -> bool:
        """The ledger knows this life of this robot."""
        known = self._replica.ledger.roster.get(self._config.me)
        return (
            known is not None
            and known.is_present
            and known.incarnation == self._replica.incarnation
        )

    def _is_running(self, task: Task) -> bool:
        return self._matching(task.id, task.attempt) is not None

    def _matching(self, task_id: TaskId, attempt: int) -> Running | None:
        running = self.running
        if running is None or (running.task_id, running.attempt) != (task_id, attempt):
            return None
        return running

    # Bids, trades and lease

    def _answer_call(self, now: Instant) -> None:
        call = self._call
        if call is None or self._replica.applied_index < call.commit_index:
            return
        self._call = None
        if call.term != self._replica.raft.term or not self._leader:
            return
        answer = Bids(
            auction=call.auction,
            term=call.term,
            outlook=self._outlook(),
            bids=self._bids(call, now),
        )
        self._outbox.send(self._leader, answer)

    def _bids(self, call: Call, now: Instant) -> tuple[Bid, ...]:
        unwilling = self._unwilling(now)
        if unwilling:
            return (Bid(refusal=unwilling),) * len(call.lots)
        bids = self._planner.bids(self._model(), self.schedule, call.lots, call.at)
        refusals = [self._returns.reason(task_id, now.steady) for task_id in call.lots]
        return tuple(
            Bid(refusal=refusal) if refusal else bid
            for refusal, bid in zip(refusals, bids, strict=True)
        )

    def _outlook(self) -> Outlook:
        if self.running is not None and self.running.is_charging:
            return self._charging.outlook(self.report)
        # A robot on its way ahead can do something else at any moment.
        is_ahead = self.running is not None and self.running.errand is Errand.WAY_AHEAD
        return self._planner.outlook(self.report, None if is_ahead else self.running)

    def _model(self) -> RobotModel:
        return RobotModel(robot=self._config.me, report=self.report, outlook=self._outlook())

    def _unwilling(self, now: Instant) -> str:
        """Why this robot takes nothing new; empty when it does."""
        if reason := self._reason_to_retire():
            return reason
        if not self.report.is_fit:
            return self.report.unfit_reason
        return self._rest.reason(now.steady)

    def _is_predictable(self, now: Instant) -> bool:
        """The leader can work out this robot's bids."""
        has_all_docks = self._planner.docks == self._planner.team.docks
        has_reasons = self._unwilling(now) or self._returns.is_waiting(now.steady)
        return not self._config.costs and has_all_docks and not has_reasons

    def _answer_asks(self, now: Instant) -> None:
        replica = self._replica
        due = [ask for ask in self._asks if replica.applied_index >= ask.commit_index]
        self._asks = [ask for ask in self._asks if replica.applied_index < ask.commit_index]
        for ask in due:
            if ask.term == replica.raft.term and self._leader:
                self._outbox.send(self._leader, self._answer(ask, now))

    def _answer(self, ask: TradeAsk, now: Instant) -> TradeReply:
        refusal = '' if self.report.is_fit else self.report.unfit_reason
        for task_id, attempt in ask.gives:
            refusal = refusal or self._reason_to_keep(task_id, attempt)
        me = self._model()
        private = {
            task_id: self._planner.private_cost(me, task_id, now.node) for task_id, _ in ask.takes
        }
        for task_id, _ in ask.takes:
            refusal = refusal or self._returns.reason(task_id, now.steady)
        for task_id, assumed in ask.takes:
            if not refusal and private[task_id] > assumed + self._config.auction.stability_s:
                refusal = f'{task_id} costs it {private[task_id]:.0f} more than the leader knows'
        if not refusal:
            self._pledges.give(ask.term, ask.trade, ask.gives)
        return TradeReply(
            trade=ask.trade, term=ask.term, refusal=refusal, private=tuple(private.items())
        )

    def _reason_to_keep(self, task_id: TaskId, attempt: int) -> str:
        """Why an attempt cannot change hands any more; empty when it can."""
        if not self._replica.ledger.holds(self._config.me, task_id, attempt):
            return f'{task_id} is not its own any more'
        if self._matching(task_id, attempt) is not None:
            return f'{task_id} is under way'
        if self._claims.has_ended(task_id, attempt):
            return f'{task_id} is over'
        return ''

    def _note_lease(self, now: Instant) -> None:
        has_lease = self.lease.remaining(now.steady) > 0
        if has_lease != self._has_lease:
            self._has_lease = has_lease
            self._outbox.report(
                'lease_restored' if has_lease else 'lease_lapsed',
                severity=Severity.INFO if has_lease else Severity.WARNING,
                subject=self._config.me,
                detail=''
                if has_lease
                else 'no leader with a quorum answers: exclusive work stops',
            )
