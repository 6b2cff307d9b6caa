# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's own work: which task its body is at, by what authority, and what it tells the leader
of it.

The body is at one attempt at a time. It may be at an exclusive one only while the ledger says that
the attempt is this robot's and the authority lease runs (invariants I1 and I6); without a lease,
the attempt is suspended, and it is stopped once it is this robot's no more.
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
from muster.core.coordinator.base.running import CASUAL_ERRANDS, Errand, Running
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.base.together import next_together
from muster.core.coordinator.execution.backlog import Backlog
from muster.core.coordinator.execution.bidding import Bidding
from muster.core.coordinator.execution.charging import RAN_LOW, Prospect
from muster.core.coordinator.execution.departure import Departure
from muster.core.coordinator.execution.energy.last_stop import NEARLY_EMPTY
from muster.core.coordinator.execution.evacuation import EVACUATING
from muster.core.coordinator.execution.heartbeats import Heartbeats
from muster.core.coordinator.execution.make_room import MakeRoom
from muster.core.coordinator.execution.mission import MissionRun
from muster.core.coordinator.execution.right_of_way import RightOfWay
from muster.core.coordinator.execution.standing.idling import Idling
from muster.core.coordinator.execution.standing.station_waits import StationWaits
from muster.core.coordinator.execution.tools import Tools
from muster.core.coordinator.execution.unloading import Unloading
from muster.core.coordinator.execution.waiting import Waiting
from muster.core.coordinator.execution.way_ahead import WayAhead
from muster.core.coordinator.execution.work_state import LEAVES, WorkState
from muster.core.coordinator.leaderless.alone import Alone
from muster.core.coordinator.leaderless.alone_prices import price_alone
from muster.core.coordinator.peers.accord import Accord
from muster.core.coordinator.peers.suspension import LAPSED
from muster.core.coordinator.planning.file_check import file_digests, with_site
from muster.core.ledger.cargo import spec_for_attempt
from muster.core.ledger.commands import (
    BeginTask,
    DescribeRobot,
    EndTask,
    FreeResources,
    ReadyForTask,
)
from muster.core.ledger.features import Feature
from muster.core.ledger.state import DOCK, TOOL
from muster.core.ledger.task import Task
from muster.core.membership.lease import AuthorityLease
from muster.core.membership.messages import Grant
from muster.core.site.renames import renamed_spec
from muster.core.types import (
    Cargo,
    Instant,
    Outcome,
    Pose2D,
    RobotId,
    RobotReport,
    Severity,
    TaskId,
)

PAUSED = 'the team is paused'
TOO_WEAK = 'its battery has sunk too far for what it and others were to do'
NO_WORK = Prospect()
EVACUATION_ERRANDS = (Errand.EVACUATE, Errand.WAY_OUT, Errand.MAKE_ROOM, Errand.SET_DOWN)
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
        self._backlog = Backlog(self.state, self.alone, self.heartbeats, time)
        self.standby = self._backlog.standby
        self._tools = Tools(self.state)
        self._way = RightOfWay(config, replica.ledger, self.state.claims, outbox)
        self._way_ahead = WayAhead(config, replica.incarnation, replica.ledger)
        self._idling = Idling(config, replica.ledger, replica.incarnation)
        self.room = MakeRoom(config, replica.incarnation)
        self.departure = Departure(self.state, self._tools)
        self.waiting = Waiting(config, replica, self.state, self.departure, self._open_errands)
        self._description = DescribeRobot(config.me, config.profile, files=file_digests(config))
        self._claimed: tuple[object, DescribeRobot] = None, self._description
        self._described_at = -1
        """The ledger's index when it was last compared with the description."""
        self._leader: RobotId = ''
        self._look_due = -math.inf
        self._unloading = Unloading(config, replica.ledger, self.state.claims, replica.incarnation)
        self._mission: MissionRun | None = None
        self._stations = StationWaits(config, replica.ledger)

    # What comes in

    def sensed(self, report: RobotReport, whereabouts: Whereabouts = Whereabouts()) -> bool:
        """The body has reported; word of what it can no longer do, or can again, goes to the
        leader at once. Returns whether more has changed than its pose and its battery."""
        if self.state.last_stop.has_arrived and report.is_fit:
            report = msgspec.structs.replace(report, is_fit=False, unfit_reason=NEARLY_EMPTY)
        is_news = self._way.sensed(whereabouts)
        self._unloading.load = whereabouts.load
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
        if self._mission is not None:
            self._mission.progressed(event)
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
        if event.result is not None and not self._replica.ledger.all_have(Feature.CONTROLS):
            event = msgspec.structs.replace(event, result=None)  # some replicas would drop it
        state, step = self.state, self._mission.step if self._mission is not None else 0
        if state.help.request is not None:
            state.help.drive_ended(now)
        elif station := self._stations.found_empty(running, event, step):
            running.found_empty, detail = station, f'{station} has no load'
            self._end_step(
                running, SkillEnded(event.task_id, event.attempt, Outcome.STOPPED, detail), now
            )
        elif self._mission is not None and self._mission.recovers_from(event):
            self._end_step(running, event, now)
        elif state.help.ask(running, event, step, state.report, now):
            running.has_begun = True
            state.claims.make(BeginTask(event.task_id, event.attempt, self._config.me))
        else:
            self._end_step(running, event, now)

    def _see_to_help(self, running: Running, now: float) -> None:
        """Wait for a person, and do what they say."""
        state = self.state
        may_move = state.has_lease and not (state.is_holding() or state.is_paused())
        mission = self._mission
        has_parcel = mission is not None and bool(self._unloading.kept(running, mission.step))
        result = state.help.tick(running, state.report, may_move, has_parcel, now)
        if isinstance(result, SkillEnded):
            self._end_step(running, result, now)
        elif result is not None and self._mission is not None:
            self._mission.start_step(result)
        elif result is not None:
            ledger = self._replica.ledger
            spec = spec_for_attempt(ledger, ledger.tasks[running.task_id])
            self._outbox.start(StartTask(running.task_id, running.attempt, spec, result))

    def _end_step(self, running: Running, event: SkillEnded, now: float) -> None:
        if self._mission is None:
            self._end(running, event, now)
        elif (end := self._mission.step_ended(event)) is not None:
            self._end_mission(self._mission, end, now)

    def _end_mission(self, mission: MissionRun, end: SkillEnded, now: float) -> None:
        """One that ends early sets its parcel down, so that the next attempt can take it."""
        self._mission = None
        cargo, errand = self._unloading.kept(mission.running, mission.step), None
        if end.outcome is not Outcome.SUCCEEDED and cargo is not None:
            here, repeat = self.state.report.pose, self.state.help.repeat
            errand = self._unloading.let_go(end.task_id, cargo, repeat, here)
        self._end(mission.running, end, now)
        self._set_out(errand)

    def _end(self, running: Running, event: SkillEnded, now: float) -> None:
        self.state.running = None
        outcome, detail = event.outcome, event.detail
        if outcome is Outcome.STOPPED and running.stopping_because:
            detail = running.stopping_because
        self.waiting.ended(running, outcome, detail)
        self._idling.ended(running, outcome)
        match running.errand:
            case Errand.CHARGE:
                self.state.charging.ended(running, outcome, detail, now)
            case Errand.WAY_OUT:
                self._way.rest.walked(outcome, now)
            case Errand.WAY_HOME:
                self.state.way_home.rest.ended(Outcome.ROBOT_FAILED, now)
            case Errand.EVACUATE:
                self.state.evacuation.ended(running, outcome, detail, now)
            case Errand.LAST_STOP:
                self.state.last_stop.ended(running, outcome)
            case Errand.WAY_AHEAD:
                self._way_ahead.rest.walked(outcome, now)
        if running.errand is not None:
            return
        if detail == RAN_LOW and self.state.charging.ran_low_again(event.task_id):
            outcome = Outcome.TASK_FAILED  # a task that outlasts every charge must not loop
        self.state.rest.ended(outcome, now)
        if outcome is Outcome.STOPPED and (running.is_suspended or not self.state.has_lease):
            self.state.suspension.count_restart(event.task_id)
        if outcome is Outcome.ROBOT_FAILED:
            self.waiting.failures.note(event.task_id, detail, now)
        if outcome is not Outcome.SUCCEEDED:
            self._unloading.ended_early(event.task_id, now)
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
            )
            self.state.claims.make(end)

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
        if not has_news and self._can_wait(now.steady):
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
        self._note_lease(now)
        self.state.evacuation.tick(self.state.has_lease, now.steady)
        self.alone.tick(now, is_willing=not leader and self._would_work_alone(now))
        work_now = now.work
        self._note_hold_up(work_now)
        self._unloading.tick(self.state.report.is_fit, work_now)
        if self._replica.ledger.duty.holds or self._stations.wait is not None:
            step = self._mission.step if self._mission is not None else 0
            self._stations.tick(self.state.running, step, self.waiting.body, work_now)
        self._see_to_the_body(now)
        if self.state.running is not None and self.state.help.request is not None:
            self._see_to_help(self.state.running, work_now)
        if self._mission is not None and (end := self._mission.tick(work_now)) is not None:
            self._end_mission(self._mission, end, work_now)
        self._way.tick(
            self.state.running, self.state.is_present(), self.state.has_lease, self._stations.wait
        )
        self.waiting.tick(self._way.standstill, now)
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
            and not (self._mission or (state.schedule and state.running is None))
            and not (reserved and any(one.robot == me for one in reserved.values()))
            and state.help.request is None
        )

    def _would_work_alone(self, now: Instant) -> bool:
        is_paused = self.state.evacuation.must_stand or bool(self._replica.ledger.duty.team_pause)
        is_paused |= self.is_crossing(now.steady)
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
        state, before = self.state, self.state.hold_up.reason
        if self._config.tools:
            state.hold_up.note_tools(
                self._replica.ledger.reservation_of(self._config.me, TOOL), now
            )
        state.hold_up.tick(
            state.running,
            lambda: state.outlook().free_in_s,
            now,
            is_barred=state.is_barred,
            is_unconfirmed=self._mission is not None and self._mission.is_unconfirmed(now),
            awaits_station=self._stations.is_overdue,
            is_paused=state.is_paused(),
            needs_help=state.help.request is not None,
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
        state.charging.consider(state.report, running, state.schedule, now, state.has_lease)
        state.watch_battery(now.work)
        chosen, prospect = self._choose(running, now)
        work_now = now.work
        if self.departure.yields(chosen, work_now) or state.evacuation.is_on:
            chosen, prospect = None, NO_WORK
        if running is not None and not running.stopping_because:
            if running.errand is Errand.MAKE_ROOM and chosen is not None and chosen.awaits_others:
                prospect = Prospect(is_promised=prospect.is_promised)  # it can wait elsewhere
            reason = self._reason_to_stop(running, prospect)
            if state.help.request is None:
                reason = reason or self._backlog.reason_to_interrupt(running, chosen)
            if reason:
                running.stopping_because = reason
                running.activity = f'stopping: {reason}'
                self._outbox.stop(StopTask(running.task_id, running.attempt, reason))
            elif state.has_lease:
                running.is_suspended = False
        if self.is_crossing(now.steady):
            return  # It would not have heard of a pause or a cancellation, so it begins nothing.
        if state.evacuation.is_on:
            self._evacuate(work_now)
            return
        if state.evacuation.evacuee is not None:
            state.evacuation.reset()
        if state.is_holding() or state.is_paused() or state.evacuation.must_stand:
            return
        if self._unloading.is_busy:
            self._get_clear(work_now)
            return
        self._see_to_charging(prospect, now)
        if state.running is not None or not state.report.is_fit:
            return
        if self._way.should_step_out(chosen):
            self._get_clear(work_now)
            return
        if state.last_stop.is_wanted:
            if state.has_lease and not state.last_stop.has_arrived:
                self._set_out(state.last_stop.set_out(state.report))
            return
        if chosen is not None:
            if not self._tools.has_any_for(chosen) and self._backlog.stands_by(chosen, now):
                return
            if self.departure.awaits_answer(chosen):
                return
            self._begin_or_stand_ready(chosen)
        if state.running is None and not self._leader:
            self._start_alone(now)
        if state.running is None:
            self._set_out(state.way_home.set_out(state.report.pose, work_now))
        if state.running is None and state.schedule and self._may_go_ahead():
            later = (task for task in state.schedule if not state.charging.reason_to_wait(task))
            self._set_out(self._way_ahead.set_out(state.report, later, now.node, work_now))
        if state.running is None and self._may_go_ahead():
            self._set_out(self.room.set_out(work_now))
        if state.running is None and self.room.spot is None and self._is_idle():
            self._set_out(self._idling.set_out(state.report.pose))

    def _is_idle(self) -> bool:
        """Whether the robot may walk to a waiting place: it has no task, and wants no dock."""
        state = self.state
        if self._config.idle == 'stay' or state.schedule or state.charging.is_wanted:
            return False
        return self._may_go_ahead() and not state.reason_to_retire()

    def _open_errands(self) -> dict[Errand | None, list[Pose2D]]:
        """The errands that the robot has yet to do, with the goals that it needs a route to."""
        state, errands = self.state, dict[Errand | None, list[Pose2D]]()
        if self._unloading.is_busy:
            errands[Errand.SET_DOWN] = []
        if self._way.should_step_out(None):
            errands[Errand.WAY_OUT] = []
        if docks := state.charging.wanted_docks:
            errands[Errand.CHARGE] = docks
        if (home := state.way_home.goal(state.report.pose)) is not None:
            errands[Errand.WAY_HOME] = [home]
        if self.room.spot is not None:
            errands[Errand.MAKE_ROOM] = []
        return errands

    def _get_clear(self, now: float) -> None:
        """Leave a zone or a lift, and then take a load to where it is not in the way."""
        state = self.state
        if state.running is None and state.report.is_fit and state.has_lease:
            if self._way.should_step_out(None):
                self._set_out(self._way.step_out(state.report.pose, now))
            else:
                self._set_out(self._unloading.set_out(now))

    def _evacuate(self, now: float) -> None:
        """Leave a zone or a lift, walk to a marked place, and make room there for the next."""
        state, running = self.state, self.state.running
        is_charging = running is not None and running.is_charging and not running.stopping_because
        state.evacuation.follow(state.report, self.waiting.wait, is_charging, now)
        if running is not None or not self._may_go_ahead():
            return
        here = state.report.pose
        if self._unloading.is_busy or self._way.should_step_out(None):
            self._get_clear(now)
            return
        spot = self.room.spot
        needs_lift = spot is not None and spot.level != self._config.roadmap.on_level(here).level
        if spot is None or needs_lift or not state.evacuation.has_arrived:
            self._set_out(state.evacuation.set_out(here, now))
        if state.running is None and not needs_lift:
            self._set_out(self.room.set_out(now))

    @property
    def can_make_room(self) -> bool:
        """The body has no work, and would walk away for a teammate."""
        running = self.state.running
        is_free = running is None or running.errand is Errand.MAKE_ROOM
        return is_free and self.room.can_walk and self._may_go_ahead()

    def _choose(self, running: Running | None, now: Instant) -> tuple[Task | None, Prospect]:
        """The task to begin next, if any can be; what cannot be done is given back."""
        self._backlog.waits_until = math.inf
        if not self.state.schedule:
            if self.state.is_present():
                self._tools.equipped([], running, has_promised=False)
            return self.departure.choose(None, ()), NO_WORK
        self._backlog.give_back_the_hopeless(now)
        willing = self._backlog.willing_to_begin()
        able = [task for task in willing if not self.state.charging.reason_to_wait(task)]
        for task in willing:
            if task.has_set_out and task not in able:
                self._backlog.give_back(task, Outcome.ROBOT_FAILED, TOO_WEAK, now)
        has_promised = any(map(self._backlog.is_ready, willing))
        together = next_together(self._replica.ledger, willing)
        if (
            together is not None
            and together not in able
            and (has_promised or not self.state.charging.could_help(together))
        ):
            self._backlog.give_back(together, Outcome.ROBOT_FAILED, TOO_WEAK, now)
        if self.state.is_present():
            able = self._tools.equipped(able, running, has_promised)
        chosen = self.departure.choose(self._backlog.choose(able, together, has_promised), able)
        due = together or next(iter(willing), None)
        return chosen, Prospect(
            has_work=chosen is not None,
            due=due.id if due is not None and chosen is None else '',
            is_promised=has_promised or any(task.has_set_out for task in able),
        )

    def _may_go_ahead(self) -> bool:
        """Nothing keeps the robot from going where it is to begin later."""
        duty = self._replica.ledger.duty
        is_paused = (bool(duty.pause) and not duty.is_evacuating) or self.state.is_paused()
        return self.state.report.is_fit and not is_paused and self.state.has_lease

    def _set_out(self, errand: Running | None) -> None:
        """Have the body do something that the ledger does not know of, if there is anything."""
        self.state.running = errand
        if errand is not None:
            self._outbox.start(StartTask(errand.task_id, errand.attempt, errand.spec))

    def _see_to_charging(self, prospect: Prospect, now: Instant) -> None:
        """Queue for a dock, and go there when it is this robot's turn."""
        if not self.state.is_present():
            return
        if self.state.is_leaving() or self.state.last_stop.is_wanted:
            # It makes room; its body is at a dock only while a charge runs.
            turn = self._replica.ledger.reservation_of(self._config.me, DOCK)
            if turn is not None and not (self.state.running and self.state.running.is_charging):
                self.state.claims.make(FreeResources(self._config.me, turn.number))
            return
        self.state.charging.seek(self.state.report, self.state.running, prospect, now)
        is_free = self.state.running is None and self.state.report.is_fit
        if is_free and self.state.has_lease:
            self._set_out(self.state.charging.begin(self.state.report, prospect, now))

    def _reason_to_stop(self, running: Running, prospect: Prospect) -> str:
        ledger = self._replica.ledger
        if running.errand in (Errand.LET_GO, Errand.SET_DOWN):
            why = self._unloading.reason_to_stop(running)
            if why or running.errand is Errand.LET_GO:
                return why
        is_docked = running.is_charging and self.state.charging.is_docked(self.state.report)
        evacuation, is_waiting = self.state.evacuation, self.state.help.request is not None
        if evacuation.is_on or evacuation.must_stand:
            if not is_docked and running.errand not in EVACUATION_ERRANDS:
                return EVACUATING
            if running.errand is Errand.EVACUATE and (why := evacuation.reason_to_stop(running)):
                return why
        elif running.errand is Errand.EVACUATE:
            return 'the evacuation has ended'
        elif self.state.is_holding() and not (is_docked or is_waiting):
            return PAUSED
        if running.errand is Errand.LAST_STOP:
            if running.blocker is not None or not self.state.last_stop.is_wanted:
                return 'that place is blocked, or is no longer needed'
        elif self.state.last_stop.is_wanted and running.errand not in EVACUATION_ERRANDS:
            return NEARLY_EMPTY
        if running.is_alone:
            reason = self.alone.reason_to_stop(running.task_id, running.spec)
            return reason or self.state.reason_to_rest()
        if running.errand is Errand.WAY_HOME:
            reason = '' if self.state.way_home.is_wanted else 'it is called back'
            return reason or self.state.reason_to_rest()
        lapse = '' if self.state.has_lease else LAPSED
        if running.errand is not None:
            reason = self._reason_to_end_errand(running.errand, prospect.has_work)
            return reason or lapse or self.state.reason_to_rest()
        if not ledger.holds(self._config.me, running.task_id, running.attempt):
            return 'the ledger has taken it back'
        if ledger.tasks[running.task_id].trouble:
            return ledger.tasks[running.task_id].trouble
        if self._stations.reason_to_stop and not is_waiting:
            return self._stations.reason_to_stop
        reason = (
            self._reason_to_give_up(running, prospect.has_work)
            if lapse and running.spec.exclusive
            else ''
        )
        reason = '' if is_waiting else reason or self.state.reason_to_rest()
        return reason or self.state.charging.reason_to_break_off(self.state.report, running)

    def _reason_to_give_up(self, running: Running, has_work: bool) -> str:
        if not (self._replica.is_awake and self.waiting.body.can_suspend):
            return LAPSED
        state, now = self.state, self._time.now
        silent_s = now.steady - self.lease.granted_until + self._config.membership.lease_s
        has_work = has_work or self.alone.next_task(now) is not None
        return state.suspension.reason_to_give_up(running, has_work, silent_s)

    def _reason_to_end_errand(self, errand: Errand, has_work: bool) -> str:
        if errand is Errand.CHARGE:
            reason = LEAVES if self.state.is_leaving() else ''
            return reason or self.state.charging.reason_to_stop(self.state.report, has_work)
        if errand is Errand.WAY_AHEAD and not self._way_ahead.leads_to(self.state.schedule):
            return 'it has nothing to do there any more'
        if errand in CASUAL_ERRANDS and has_work:
            return 'something can begin'
        if errand is Errand.IDLE and (running := self.state.running) is not None:
            is_stalled = self.waiting.is_stalled(self._time.now.work)
            return (
                self._idling.reason_to_stop(running, is_stalled)
                if self._is_idle()
                else 'it is needed'
            )
        return 'it has made room' if errand is Errand.MAKE_ROOM and self.room.spot is None else ''

    def _start_alone(self, now: Instant) -> None:
        """Begin what was won where nobody leads."""
        found = self.alone.next_task(now)
        if found is not None:
            task, attempt = found
            self._set_out(Running(task.id, attempt, task.spec, is_alone=True))
            self.alone.began(task.id, attempt, now.steady)

    def _price_alone(
        self, path: Sequence[Task], lots: Sequence[Task], at: float
    ) -> list[Price | None]:
        held = [task for task in self.state.schedule if not task.spec.exclusive]
        return price_alone(self.state.planner, self.state.model(), held, path, lots, at)

    def _begin_or_stand_ready(self, task: Task) -> None:
        if task.awaits_others:
            self.state.claims.make(ReadyForTask(task.id, task.attempt, self._config.me))
            return
        self.state.returns.began(task.id)
        self.departure.began(task)
        self.state.running = Running(task.id, task.attempt, task.spec)
        self.state.schedule = tuple(one for one in self.state.schedule if one is not task)
        if task.spec.steps:
            self._mission = MissionRun(self.state.running, self.state)
            return
        spec = spec_for_attempt(self._replica.ledger, task)
        self._outbox.start(StartTask(task.id, task.attempt, spec))

    # The lease

    def is_crossing(self, now: float) -> bool:
        """Whether the robot has only the longer lease of a crossing."""
        return self.lease.granted_until <= now < self.lease.expires_at()

    def body_lease_s(self, now: float) -> float:
        """Return the lease [s] for the body. A stop reaches it later than a new lease would, so
        a suspended attempt gets none until it is known to go on."""
        running = self.state.running
        return 0.0 if running is not None and running.is_suspended else self.lease.remaining(now)

    def _note_lease(self, now: Instant) -> None:
        has_lease = now.steady < self.lease.expires_at()
        running = self.state.running
        if not has_lease and running is not None and running.spec.exclusive:
            running.is_suspended = True
        if has_lease != self.state.has_lease:
            self.state.has_lease = has_lease
            self._outbox.report(
                'lease_restored' if has_lease else 'lease_lapsed',
                severity=Severity.INFO if has_lease else Severity.WARNING,
                subject=self._config.me,
                detail=''
                if has_lease
                else 'no leader with a quorum answers: exclusive work is suspended',
            )
