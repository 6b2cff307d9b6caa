# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's own work: which task its body is at, by what authority, and what it tells the leader
of it.

The body is at one attempt at a time. It may be at an exclusive one only while the ledger says that
the attempt is this robot's and the authority lease runs (invariants I1 and I6); without a lease,
the attempt is suspended, and it is stopped once it is this robot's no more. `activities` says what
has the body, and `gate` when suspended work resumes.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence

import msgspec

from muster.core.allocation.consensus_bundle import Price
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import StartTask, StopTask
from muster.core.coordinator.base.events import SkillEnded, SkillProgressed, Whereabouts
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.running import Errand, Running
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.execution import activities
from muster.core.coordinator.execution.bidding import Bidding
from muster.core.coordinator.execution.charging import RAN_LOW
from muster.core.coordinator.execution.errands import Errands
from muster.core.coordinator.execution.gate import Gate
from muster.core.coordinator.execution.hand_rules import HandRules
from muster.core.coordinator.execution.heartbeats import Heartbeats
from muster.core.coordinator.execution.mission import MissionRun
from muster.core.coordinator.execution.standing.standing_clear import StandingClear
from muster.core.coordinator.execution.work_state import LEAVES as LEAVES
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.coordinator.leaderless.alone import Alone
from muster.core.coordinator.leaderless.alone_prices import price_alone
from muster.core.coordinator.peers.accord import Accord
from muster.core.coordinator.peers.suspension import LAPSED
from muster.core.coordinator.planning.file_check import file_digests, with_site
from muster.core.failures import RAN_FLAT
from muster.core.floor.messages import FailingTask
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.commands import (
    BeginTask,
    DescribeRobot,
    EndTask,
)
from muster.core.ledger.setbacks import MOST_CHARACTERS, failing_tasks
from muster.core.ledger.state import TOOL
from muster.core.ledger.task import Task
from muster.core.membership.lease import AuthorityLease
from muster.core.membership.messages import Grant
from muster.core.site.renames import renamed_spec
from muster.core.types import (
    STOPPED,
    Cargo,
    Instant,
    Outcome,
    RobotId,
    RobotReport,
    Severity,
    TaskId,
)
from muster.core.waits import Wait

IDLE_LOOK_S = 0.35
"""[s] between looks at the body of a robot that waits for nothing, if nothing happens."""


class Performer:
    """One robot's schedule and its execution."""

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        outbox: Outbox,
        now: float,
        accord: Accord,
        time: TeamTime,
    ) -> None:
        self.state = WorkState(config, replica, outbox, accord)
        self.lease = AuthorityLease()
        self.heartbeats = Heartbeats(self.state, now)
        self.bidding = Bidding(self.state)
        self.alone = Alone(
            config, replica, outbox, self.state.claims, self._price_alone, now, time
        )
        self._config = config
        self._replica = replica
        self._outbox = outbox
        self._time = time
        self._errands = errands = Errands(self.state, self.alone, self.heartbeats, time)
        self._backlog, self._way = errands.backlog, errands.way
        self._unloading, self._stations = errands.unloading, errands.stations
        self.room, self.departure, self.waiting = errands.room, errands.departure, errands.waiting
        self.standby = self._backlog.standby
        self._gate = Gate(self.state, self.lease, errands.way, errands.tools)
        self._hand_rules = HandRules(self.state)
        self._description = DescribeRobot(config.me, config.profile, files=file_digests(config))
        self._claimed: tuple[object, DescribeRobot] = None, self._description
        self._described_at = -1
        """The ledger's index when it was last compared with the description."""
        self._leader: RobotId = ''
        self._look_due = -math.inf

    @property
    def _step(self) -> int:
        """The number of the running mission's step; 0 without a mission."""
        return self._errands.mission.step if self._errands.mission is not None else 0

    # What comes in

    def sensed(self, report: RobotReport, whereabouts: Whereabouts = Whereabouts()) -> bool:
        """The body has reported; word of what it can no longer do, or can again, goes to the
        leader at once. Returns whether more has changed than its pose and its battery."""
        if self.state.last_stop.has_arrived:
            report = self.state.last_stop.as_unfit(report)
        if self._lags_behind_stop(report):
            report = msgspec.structs.replace(report, is_fit=False, unfit_reason=STOPPED)
        self.state.whereabouts = whereabouts
        is_news = self._way.sensed(whereabouts)
        self._unloading.load = whereabouts.load
        is_holding = self.waiting.body.is_holding and not report.has_fallen
        self._unloading.holds_at = report.pose if is_holding else None
        if report.mode != self.state.report.mode:
            is_news = True
            self.heartbeats.hurry()
        if report.is_fit != self.state.report.is_fit:
            self.state.rest.forget()
            self._outbox.report(
                'robot_fit' if report.is_fit else 'robot_unfit',
                severity=Severity.INFO if report.is_fit else Severity.WARNING,
                subject=self._config.me,
                detail=report.unfit_reason,
            )
        self.state.report = report
        return is_news

    def _lags_behind_stop(self, report: RobotReport) -> bool:
        """Whether the body reports itself fit, although the robot knows of an emergency stop.
        The leader would award it tasks, which it could only give back."""
        return report.is_fit and self._config.stops is not None and self._config.stops.is_stopped

    def site_changed(self, former_names: Mapping[str, str]) -> None:
        """Go on with the site that the configuration has now."""
        self.state.planner.take_site()
        self.state.charging.site_changed()
        self.state.evacuation.reset()
        self._way.site_changed()
        files = file_digests(self._config)
        self._description = msgspec.structs.replace(self._description, files=files)
        self._described_at = -1
        if (running := self.state.running) is not None:
            running.spec = renamed_spec(running.spec, former_names)

    def carried(self, reports: tuple[tuple[TaskId, Cargo], ...]) -> None:
        """Take the body's newest reports of its loads."""
        if reports:
            self._unloading.carried(reports, self.state.help.repeat, self._time.now.node)

    def progressed(self, event: SkillProgressed) -> bool:
        """Returns whether more may follow from it than another estimate of the task's end."""
        running = self.state.matching(event.task_id, event.attempt)
        if running is None:
            return False
        if self.state.help.request is not None:
            running.activity = event.activity
            return False
        running.start = running.start or self.state.report.pose
        if self._errands.mission is not None:
            self._errands.mission.progressed(event)
            return True
        running.progress = event.progress
        running.activity = event.activity
        if running.has_begun or running.is_alone or running.errand:
            return False
        running.has_begun = True
        self.state.claims.make(BeginTask(event.task_id, event.attempt, self._config.me))
        return True

    def ended(self, event: SkillEnded, now: float) -> None:
        """The body has stopped working on an attempt; `now` is work time."""
        running = self.state.matching(event.task_id, event.attempt)
        if running is None:
            return
        state, step = self.state, self._step
        if state.help.request is not None:
            state.help.drive_ended(event, now)
        elif station := self._stations.found_empty(running, event, step):
            running.found_empty, detail = station, f'{station} has no load'
            self._end_step(
                running, SkillEnded(event.task_id, event.attempt, Outcome.STOPPED, detail), now
            )
        elif self._errands.mission is not None and self._errands.mission.recovers_from(event):
            self._end_step(running, event, now)
        elif state.help.ask(running, event, step, state.report, now):
            running.has_begun = True
            state.claims.make(BeginTask(event.task_id, event.attempt, self._config.me))
        else:
            self._end_step(running, event, now)

    def _see_to_help(self, running: Running, now: float) -> None:
        """Wait for a person, and do what they say."""
        state = self.state
        mission = self._errands.mission
        has_parcel = mission is not None and bool(self._unloading.kept(running, mission.step))
        if (away := state.displacement) is not None:
            state.help.note_away(away.place)
        held = state.wait_to_move()
        is_over = mission is not None and mission.is_confirmed_at_end
        result = state.help.tick(running, state.report, held, has_parcel, now, is_over)
        if isinstance(result, SkillEnded):
            self._end_step(running, result, now)
        elif result is not None and self._errands.mission is not None:
            self._errands.mission.resume(result)
        elif result is not None:
            ledger = self._replica.ledger
            spec = spec_for_attempt(ledger, ledger.tasks[running.task_id])
            self._outbox.start(StartTask(running.task_id, running.attempt, spec, result))

    def _stop_for_takeover(self, now: float) -> None:
        """Ask for the person at the next moment at which the step can be begun again."""
        state, running, mission = self.state, self.state.running, self._errands.mission
        task = self._replica.ledger.tasks.get(running.task_id) if running else None
        if running is None or task is None or task.sets_out_together or state.help.request:
            state.orders.end_takeover()
            return
        if running.is_suspended or running.stopping_because or state.help.is_being_taken:
            return
        if not self._errands.can_resume(running):
            return
        state.help.is_being_taken = True
        if mission is None or mission.is_body_busy:
            self._outbox.stop(StopTask(running.task_id, running.attempt, 'it is taken over'))
        else:
            end = SkillEnded(running.task_id, running.attempt, Outcome.STOPPED, '')
            state.help.ask(running, end, mission.step, state.report, now)

    def _wait_for_control(self) -> Wait | None:
        """Return why a robot that is taken stands, unless its body obeys only the person."""
        running = self.state.running
        is_driven = running is not None and running.errand is Errand.DRIVEN
        return None if is_driven or self.state.help.request else self.state.control.wait

    def _end_step(self, running: Running, event: SkillEnded, now: float) -> None:
        if self._errands.mission is None:
            self._end(running, event, now)
        elif (end := self._errands.mission.step_ended(event)) is not None:
            self._end_mission(self._errands.mission, end, now)

    def _end_mission(self, mission: MissionRun, end: SkillEnded, now: float) -> None:
        """One that ends early sets its parcel down, so that the next attempt can take it."""
        self._errands.mission = None
        cargo, errand = self._unloading.kept(mission.running, mission.step), None
        if end.outcome is not Outcome.SUCCEEDED and cargo is not None:
            here, repeat = self.state.report.pose, self.state.help.repeat
            errand = self._unloading.let_go(end.task_id, cargo, repeat, here)
        self._end(mission.running, end, now)
        self._set_out(errand)

    def _end(self, running: Running, event: SkillEnded, now: float) -> None:
        self.state.running, self.state.help.is_being_taken = None, False
        outcome, detail, failure = event.outcome, event.detail, event.failure
        if outcome is Outcome.STOPPED and running.stopping_because:
            detail = running.stopping_because
        self._errands.ended(running, outcome, detail, now)
        if running.errand is not None:
            return
        if detail == RAN_LOW and self.state.charging.ran_low_again(event.task_id):
            outcome = Outcome.TASK_FAILED  # a task that outlasts every charge must not loop
            failure = RAN_FLAT
        self.state.rest.ended(outcome, now)
        if outcome is Outcome.STOPPED and (running.is_suspended or not self.state.has_lease):
            self.state.suspension.count_restart(event.task_id)
        if outcome is not Outcome.SUCCEEDED:
            self._unloading.ended_early(running, now)
        if running.is_alone:
            self.alone.ended(event.task_id, outcome, detail, self._time.now.steady)
        else:
            end = EndTask(
                event.task_id,
                event.attempt,
                self._config.me,
                outcome,
                detail,
                is_impossible=event.is_impossible,
                result=event.result,
                found_empty=running.found_empty or msgspec.UNSET,
                failure=failure or msgspec.UNSET,
            )
            self.state.claims.make(end)

    @property
    def failing_task(self) -> FailingTask | None:
        """A task that keeps failing, of which the team's ledger may not know."""
        me, mission = self._config.me, self._errands.mission
        if mission is not None and (detail := mission.repeated_failure):
            return FailingTask(mission.running.task_id, detail[:MOST_CHARACTERS], (me,))
        own = failing_tasks(self._replica.ledger, self._time.now.node)
        return min(own, key=lambda one: me not in one.robots, default=None)

    @property
    def awaits_grant(self) -> bool:
        """A grant may let the robot do what it may not now."""
        return not self.state.has_lease or bool(self.state.pledges)

    def granted(self, grant: Grant, now: float) -> bool:
        """The leader lets this robot work on; whether that is news for it. What answers no
        heartbeat of this process is for another one of its name."""
        if not self.heartbeats.answered(grant, now):
            return False
        self.lease.granted(grant, self._replica.applied_index, now)
        self.state.pledges.granted(grant)
        return True

    # What follows from it

    def tick(self, now: Instant, has_news: bool = True) -> None:
        """Bring body, schedule and leader in line with ledger, lease and time.

        Parameters
        ----------
        has_news : False if only time has passed since the last call.
        """
        if self._lags_behind_stop(self.state.report):
            self.sensed(self.state.report, self.state.whereabouts)  # That marks it as unfit.
        elif not has_news and self._can_wait(now.steady):
            self.heartbeats.tick(self._leader, now)
            self.state.claims.tick(self._leader, now.steady)
            return
        self._look_due = now.steady + IDLE_LOOK_S
        leader = self._replica.leader
        if leader != self._leader:
            self._leader = leader
            self.heartbeats.hurry()
            self.state.claims.hurry()
        self.lease.applied(self._replica.applied_index)
        self.state.pledges.applied(self._replica.applied_index, self._replica.applied_term)
        self._gate.note_lease(now.steady)
        self.state.evacuation.tick(self.state.has_lease, now.steady)
        self.alone.tick(now, is_willing=not leader and self._would_work_alone(now))
        work_now = now.work
        self._note_hold_up(work_now)
        self._unloading.tick(self.state.report, work_now)
        if self._replica.ledger.duty.holds or self._stations.wait is not None:
            running, body, mission = self.state.running, self.waiting.body, self._errands.mission
            is_walking = mission is not None and mission.clear.is_walking
            self._stations.tick(running, self._step, body, work_now, is_walking)
        self._see_to_the_body(now)
        if self.state.running is not None and self.state.help.request is not None:
            self._see_to_help(self.state.running, work_now)
        if self.state.control.is_taken or self.state.orders.is_taken_over:
            self._stop_for_takeover(work_now)
        self._hand_rules.tick(self._step)
        mission, must_return = self._errands.mission, self._errands.must_return()
        if mission is not None:
            mission.lost_load = self._unloading.lost(mission.running, mission.step)
        if mission is not None and not must_return and (end := mission.tick(work_now)) is not None:
            self._end_mission(mission, end, work_now)
        may_retreat = not self._config.radio.retreat_m or activities.may_retreat(self._errands)
        people_go_first = self._config.people is not None and self._errands.is_alarmed()
        drive = self.state.control.drive
        if drive is not None and not (self.state.may_be_driven() and self.state.report.is_fit):
            drive = None
        self._way.permit(may_retreat, must_return, people_go_first, drive)
        hold = self._wait_for_control()
        if not hold and not (mission is not None and mission.clear.is_walking):
            hold = self._stations.standstill(self.state.report.pose)
        if self.state.running is not None and self.waiting.is_blocked_by_teammate:
            self._way.note_blocked(self.state.running, work_now)
        self._way.tick(self.state.running, self.state.is_present(), self.state.has_lease, hold)
        at_gate = self._gate.wait if self.state.running is not None else None
        self.waiting.tick(self._way.standstill or at_gate, now)
        self.bidding.tick(now)
        if self._described_at != self._replica.applied_index:
            self._described_at = self._replica.applied_index
            ledger = self._replica.ledger
            basis = self._description, ledger.enabled, ledger.duty.sites
            if basis != self._claimed[0]:
                self._claimed = basis, with_site(self._description, self._config, ledger)
                self.state.claims.withdraw(DescribeRobot)
            self.state.claims.make(self._claimed[1])
        self.heartbeats.tick(leader, now)
        self.state.claims.tick(leader, now.steady)

    def _can_wait(self, now: float) -> bool:
        """Nothing that depends on time is urgent: the lease runs, and no task, step or turn is
        waited for. Queued tasks wait for the running one, whose end is news."""
        state, me, reserved = self.state, self._config.me, self._replica.ledger.reservations
        return (
            now < self._look_due
            and now < self.lease.expires_at()
            and self._time.now.work < state.charging.next_tick()
            and state.has_lease
            and bool(self._leader)
            and now < self._backlog.waits_until
            and not (self._errands.mission or (state.schedule and state.running is None))
            and not (reserved and any(one.robot == me for one in reserved.values()))
            and state.help.request is None
            and not state.control.is_taken
        )

    def _would_work_alone(self, now: Instant) -> bool:
        is_paused = self.state.evacuation.must_stand or bool(self._replica.ledger.duty.team_pause)
        # An outdated ledger may lack a pause, an evacuation or the end of a task.
        is_paused |= self._replica.is_outdated or self.is_crossing(now.steady)
        return not (is_paused or self._way.is_stuck or self.state.unwilling(now))

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed."""
        state = self.state
        return min(
            self.heartbeats.next_tick() if self._leader else math.inf,
            state.claims.next_tick() if self._leader else math.inf,
            self.lease.expires_at() if state.has_lease else math.inf,
            self.alone.next_tick(),
            # Nobody knows when a slow simulator gets there, so the regular ticks look for it.
            math.inf if self._time.now.lag_s else state.charging.next_tick(),
            self._backlog.waits_until,
        )

    # The body

    def _note_hold_up(self, now: float) -> None:
        state, before, mission = self.state, self.state.hold_up.reason, self._errands.mission
        if self._config.tools:
            state.hold_up.note_tools(
                self._replica.ledger.reservation_of(self._config.me, TOOL), now
            )
        state.hold_up.tick(
            state.running,
            lambda: state.outlook().free_in_s,
            now,
            is_barred=state.is_barred,
            is_unconfirmed=mission is not None and mission.is_unconfirmed(now),
            awaits_station=self._stations.is_overdue,
            is_paused=state.is_paused(),
            needs_help=state.help.request is not None or state.control.is_taken,
        )
        if state.hold_up.reason != before:
            self.heartbeats.hurry()

    def _see_to_the_body(self, now: Instant) -> None:
        state = self.state
        mine = state.mine()
        running = state.running
        if running is not None and running.is_alone and any(map(state.is_running, mine)):
            running.is_alone = False
            self.alone.adopted(running.task_id)
        state.schedule = mine
        if running is not None:
            key = (running.task_id, running.attempt)
            state.schedule = tuple([task for task in mine if (task.id, task.attempt) != key])
        self._errands.update(now, self.is_crossing(now.steady))
        if running is not None and not running.stopping_because:
            if reason := self._reason_to_stop(running):
                running.stopping_because = reason
                running.activity = f'stopping: {reason}'
                self._outbox.stop(StopTask(running.task_id, running.attempt, reason))
            self._gate.resume(running)
        self._errands.queue_for_dock()
        if running is None:
            self._set_out(activities.next_work(self._errands))

    @property
    def can_make_room(self) -> bool:
        """The body has no work, and would walk away for a teammate."""
        running = self.state.running
        is_free = running is None or running.errand is Errand.MAKE_ROOM
        return is_free and self.room.can_walk and self._errands.may_walk()

    def _set_out(self, running: Running | None) -> None:
        """Give the body a task or an errand, if there is one."""
        self.state.running = running
        if running is None:
            return
        spec, ledger = running.spec, self._replica.ledger
        if running.errand is None and not running.is_alone:
            if spec.steps:
                clear = StandingClear(self._errands.exit, lambda: self.waiting.body)
                self._errands.mission = MissionRun(running, self.state, clear)
                return
            spec = spec_for_attempt(ledger, ledger.tasks[running.task_id])
        self._outbox.start(StartTask(running.task_id, running.attempt, spec))

    def _reason_to_stop(self, running: Running) -> str:
        row = activities.row_of(running, self._errands)
        return (
            activities.reason_to_yield(row, self._errands)
            or self._gate.reason_to_end(running)
            or ('' if row.key is activities.Activity.HELP else self._reason_to_give_up(running))
            or row.reason_to_end(self._errands, running)
        )

    def _reason_to_give_up(self, running: Running) -> str:
        """Return why work without a lease cannot stay suspended, or nothing."""
        state, now = self.state, self._time.now
        if state.has_lease or not running.spec.exclusive:
            return ''
        if not (self._replica.is_awake and self.waiting.body.can_suspend):
            return LAPSED
        silent_s = now.steady - self.lease.granted_until + self._config.membership.lease_s
        has_work = self._errands.prospect.has_work or self.alone.next_task(now) is not None
        return state.suspension.reason_to_give_up(running, has_work, silent_s)

    def _price_alone(
        self, path: Sequence[Task], lots: Sequence[Task], at: float
    ) -> list[Price | None]:
        held = [task for task in self.state.schedule if not task.spec.exclusive]
        return price_alone(self.state.planner, self.state.model(), held, path, lots, at)

    # The lease

    def is_crossing(self, now: float) -> bool:
        """Whether the robot has only the longer lease of a crossing."""
        return self.lease.granted_until <= now < self.lease.expires_at()

    def body_lease_s(self, now: float) -> float:
        """Return the lease [s] that the gate passes on to the body."""
        return self._gate.body_lease_s(now)
