# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Answers for each task and errand of a robot whether it is wanted, how it begins and why it
ends. Nothing here ranks them: that is the table in `activities`."""

from __future__ import annotations

import math

from muster.core.coordinator.base.running import Errand, Running
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.base.together import next_together
from muster.core.coordinator.execution.backlog import Backlog
from muster.core.coordinator.execution.charging import Prospect
from muster.core.coordinator.execution.control import DRIVEN_AWAY
from muster.core.coordinator.execution.departure import Departure
from muster.core.coordinator.execution.energy.last_stop import MARGIN
from muster.core.coordinator.execution.heartbeats import Heartbeats
from muster.core.coordinator.execution.make_room import MakeRoom
from muster.core.coordinator.execution.mission import MissionRun
from muster.core.coordinator.execution.right_of_way import RightOfWay
from muster.core.coordinator.execution.standing.idling import Idling
from muster.core.coordinator.execution.standing.station_exit import StationExit
from muster.core.coordinator.execution.standing.station_waits import StationWaits
from muster.core.coordinator.execution.taken_stops import TakenStops
from muster.core.coordinator.execution.tools import Tools
from muster.core.coordinator.execution.unloading import Unloading
from muster.core.coordinator.execution.waiting import Waiting
from muster.core.coordinator.execution.way_ahead import WayAhead
from muster.core.coordinator.execution.work_state import LEAVES, WorkState
from muster.core.coordinator.leaderless.alone import Alone
from muster.core.ledger.commands import FreeResources, ReadyForTask
from muster.core.ledger.receipts import task_number
from muster.core.ledger.state import DOCK
from muster.core.ledger.task import Task
from muster.core.site.local_rules import RADIO_MARGIN_M
from muster.core.stations import may_stay
from muster.core.types import Instant, Outcome, Pose2D, Step

TOO_WEAK = 'its battery has sunk too far for what it and others were to do'
NO_WORK = Prospect()


class Errands:
    """Holds the parts that plan one robot's errands. Call `update` first in every tick."""

    def __init__(
        self, state: WorkState, alone: Alone, heartbeats: Heartbeats, time: TeamTime
    ) -> None:
        config, replica, ledger = state.config, state.replica, state.replica.ledger
        self.state = state
        self.now = Instant(0.0, 0.0)
        self.is_crossing = False
        self.prospect = NO_WORK
        self.mission: MissionRun | None = None
        self.backlog = Backlog(state, alone, heartbeats, time)
        self.tools = Tools(state)
        self.way = RightOfWay(config, ledger, state.claims, state.outbox)
        self.idling = Idling(config, ledger, replica.incarnation)
        self.room = MakeRoom(config, replica.incarnation)
        self.departure = Departure(state, self.tools)
        self.waiting = Waiting(config, replica, state, self.departure, self._open_errands)
        self.unloading = Unloading(config, ledger, state.claims, replica.incarnation)
        self.stations = StationWaits(config, ledger)
        self.exit = StationExit(config, ledger, replica.incarnation)
        self._way_ahead = WayAhead(config, replica.incarnation, ledger)
        self._config, self._ledger, self._alone = config, ledger, alone
        self._chosen: Task | None = None
        self._taken_stops = TakenStops(state)
        self._route_rules: object = None

    def update(self, now: Instant, is_crossing: bool) -> None:
        """Look at the battery, choose the next task, and follow an evacuation."""
        state, running = self.state, self.state.running
        self.now, self.is_crossing = now, is_crossing
        self._follow_route_rules()
        state.orders.follow(state.is_present())
        state.charging.follow(state.orders, state.report)
        state.charging.consider(state.report, running, state.schedule, now, state.has_lease)
        state.watch_battery(now.work)
        chosen, prospect = self._choose(running, now)
        if self.departure.yields(chosen, now.work) or state.evacuation.is_on:
            chosen, prospect = None, NO_WORK
        if running and running.errand is Errand.MAKE_ROOM and chosen and chosen.awaits_others:
            prospect = Prospect(is_promised=prospect.is_promised)  # It can wait elsewhere.
        self._chosen, self.prospect = chosen, prospect
        if not state.evacuation.is_on:
            if state.evacuation.evacuee is not None:
                state.evacuation.reset()
        elif not is_crossing:
            report, wait = state.last_stop.as_unfit(state.report), self.waiting.wait
            state.evacuation.follow(report, wait, state.charging.is_at_dock(report), now.work)

    def _follow_route_rules(self) -> None:
        """Try a failed walk again at once if a lane or an area that may have barred it changes."""
        roadmap, state = self._config.roadmap, self.state
        rules = roadmap.version, roadmap.conditions.closed, roadmap.conditions.rules
        if rules != self._route_rules:
            self._route_rules = rules
            for errand in (state.way_home, state.evacuation, self.way):
                errand.rest.forget()

    def ended(self, running: Running, outcome: Outcome, detail: str, now: float) -> None:
        """Take the end of any task or errand, at a work time."""
        self.waiting.ended(running, outcome, detail)
        self.idling.ended(running, outcome, now)
        match running.errand:
            case Errand.LET_GO if outcome is Outcome.ROBOT_FAILED and self.state.is_stopped:
                self.unloading.refused = running
            case Errand.CHARGE:
                self.state.charging.ended(running, outcome, detail, now)
            case Errand.WAY_OUT:
                self.way.rest.walked(outcome, now)
                self.exit.ended(running, outcome)
            case Errand.WAY_HOME:
                self.state.way_home.ended(outcome, now)
            case Errand.EVACUATE:
                self.state.evacuation.ended(running, outcome, detail, now)
            case Errand.LAST_STOP:
                self.state.last_stop.ended(running, outcome)
            case Errand.WAY_AHEAD:
                self._way_ahead.rest.walked(outcome, now)

    def _open_errands(self) -> dict[Errand | None, list[Pose2D]]:
        """The errands that the robot has yet to do, with the goals that it needs a route to."""
        state, errands = self.state, dict[Errand | None, list[Pose2D]]()
        if self.unloading.is_busy:
            errands[Errand.SET_DOWN] = self.unloading.barred_goals()
        if state.whereabouts.is_inside and self.way.should_step_out(None):
            errands[Errand.WAY_OUT] = []
        if (goal := self.exit.goal(self.waiting.body)) is not None:
            errands[Errand.WAY_OUT] = [goal]
        if docks := state.charging.wanted_docks:
            errands[Errand.CHARGE] = docks
        if (home := state.way_home.goal(state.report.pose)) is not None:
            errands[Errand.WAY_HOME] = [home]
        if self.room.spot is not None:
            errands[Errand.MAKE_ROOM] = []
        return errands

    # Tasks

    def _choose(self, running: Running | None, now: Instant) -> tuple[Task | None, Prospect]:
        """The task to begin next, if any can be; what cannot be done is given back."""
        self.backlog.waits_until = math.inf
        if not self.state.schedule:
            if self.state.is_present():
                self.tools.equipped([], running, has_promised=False)
            return self.departure.choose(None, ()), NO_WORK
        self.backlog.give_back_the_hopeless(now)
        willing = self.backlog.willing_to_begin()
        able = [task for task in willing if not self.state.charging.reason_to_wait(task)]
        for task in willing:
            if task.has_set_out and task not in able:
                self.backlog.give_back(task, TOO_WEAK, now)
        has_promised = any(map(self.backlog.is_ready, willing))
        together = next_together(self._ledger, willing)
        if (
            together is not None
            and together not in able
            and (has_promised or not self.state.charging.could_help(together))
        ):
            self.backlog.give_back(together, TOO_WEAK, now)
        if self.state.is_present():
            able = self.tools.equipped(able, running, has_promised)
        if self._ledger.duty.orders_of(self._config.me).is_in_order and not together:
            first = [*filter(self._ledger.turn_of_task, able)] or able
            free = able = sorted(first, key=lambda one: task_number(one.id))[:1]
        else:
            free = [*(able if together else self._taken_stops.without_taken(able, now.work))]
        chosen = self.departure.choose(self.backlog.choose(free, together, has_promised), able)
        due = together or next(iter(willing), None)
        return chosen, Prospect(
            has_work=chosen is not None,
            due=due.id if due is not None and chosen is None else '',
            is_promised=has_promised or any(task.has_set_out for task in able),
        )

    def stands_by(self) -> bool:
        """Return whether the next task waits for a better plan, or for its turn to depart."""
        if (task := self._chosen) is None:
            return False
        is_put_off = not self.tools.has_any_for(task) and self.backlog.stands_by(task, self.now)
        return is_put_off or self.departure.awaits_answer(task)

    def begin_task(self) -> Running | None:
        """Return the next attempt, or tell its partners that this robot is ready."""
        state, task = self.state, self._chosen
        assert task is not None, 'the row is wanted only while a task can begin'
        if task.awaits_others:
            state.claims.make(ReadyForTask(task.id, task.attempt, self._config.me))
            return None
        state.returns.began(task.id)
        self.departure.began(task)
        state.schedule = tuple(one for one in state.schedule if one is not task)
        return Running(task.id, task.attempt, task.spec)

    def reason_to_end_task(self, running: Running) -> str:
        return (
            self.stations.reason_to_stop
            or self._reason_to_obey_driver(running)
            or self.reason_to_go_charging(running)
            or self.backlog.reason_to_interrupt(running, self._chosen)
            or self._reason_to_work_meanwhile(running)
        )

    def can_resume(self, running: Running) -> bool:
        """Return whether a task could go on after a person has driven its robot away."""
        task, mission = self._ledger.tasks.get(running.task_id), self.mission
        if task is None or task.sets_out_together:
            return False
        if mission is None or mission.clear.is_walking:
            return True
        return not (
            self.is_at_once_step() if mission.is_body_busy else mission.needs_robot_in_place
        )

    def _reason_to_obey_driver(self, running: Running) -> str:
        is_wanted = self.state.whereabouts.is_driver_waiting and self.state.control.is_taken
        return DRIVEN_AWAY if is_wanted and not self.can_resume(running) else ''

    def _reason_to_work_meanwhile(self, running: Running) -> str:
        is_in_order = self._ledger.duty.orders_of(self._config.me).is_in_order
        if self.state.whereabouts.taken_stop is None or is_in_order:
            return ''
        if self.waiting.body.is_holding or self.unloading.is_busy or self.is_at_once_step():
            return ''
        return self._taken_stops.reason_to_leave(running, self._chosen, self.now.work)

    def begin_leaderless_task(self) -> Running | None:
        if (found := self._alone.next_task(self.now)) is None:
            return None
        task, attempt = found
        self._alone.began(task.id, attempt, self.now.steady)
        return Running(task.id, attempt, task.spec, is_alone=True)

    def reason_to_end_leaderless_task(self, running: Running) -> str:
        reason = self._alone.reason_to_stop(running.task_id, running.spec)
        return reason or self.backlog.reason_to_interrupt(running, self._chosen)

    # Steps of missions

    def is_at_once_step(self) -> bool:
        return self.mission is not None and _step_of(self.mission).once

    def awaits_machine(self) -> bool:
        return self.mission is not None and bool(_step_of(self.mission).command)

    def must_return(self) -> bool:
        """Return whether a mission waits for the body to walk back before its next step. If the
        place has no radio, the mission waits outside, and its next skill takes the body there."""
        mission, away = self.mission, self.state.displacement
        if away is None or mission is None or mission.is_body_busy or _step_of(mission).stops:
            return False
        if _step_of(mission).command and not may_stay(_step_of(mission)):
            return False  # Its place may be within the machine's reach.
        is_open = not mission.running.stopping_because
        return is_open and self._config.has_radio_at(away.place, RADIO_MARGIN_M)

    # Charging

    def may_charge(self) -> bool:
        state = self.state
        return state.is_present() and not (state.is_leaving() or state.last_stop.is_wanted)

    def queue_for_dock(self) -> None:
        """Join or leave a dock's queue. A robot that must stay where it is keeps its place."""
        state, me = self.state, self._config.me
        if not (self._config.docks or self._config.site_version or self._ledger.reservations):
            return
        is_held = state.is_holding() or state.is_paused() or self.is_alarmed()
        if is_held or self.is_crossing or self.unloading.is_busy or not state.is_present():
            return
        if self.may_charge():
            state.charging.seek(state.report, state.running, self.prospect, self.now)
        elif (turn := self._ledger.reservation_of(me, DOCK)) and not (
            state.running and state.running.is_charging
        ):
            state.claims.make(FreeResources(me, turn.number))

    def charge(self) -> Running | None:
        """Return the charge if it is this robot's turn at a dock."""
        charging, report = self.state.charging, self.state.report
        return charging.begin(report, self.prospect, self.now) if self.may_charge() else None

    def reason_to_end_charge(self, running: Running) -> str:
        if self.state.is_leaving():
            return LEAVES
        return self.state.charging.reason_to_stop(self.state.report, self.prospect.has_work)

    def reason_to_go_charging(self, running: Running) -> str:
        spare = MARGIN if self.is_at_once_step() else 0.0
        return self.state.charging.reason_to_break_off(self.state.report, running, spare)

    # Walks

    def may_walk(self) -> bool:
        """Return whether the robot may make a walk that no task or battery needs."""
        state, duty = self.state, self._ledger.duty
        is_paused = (bool(duty.pause) and not duty.is_evacuating) or state.is_paused()
        is_busy = state.reason_to_rest() or state.charging.swap.dock
        return state.has_lease and not (is_paused or is_busy)

    def be_driven(self) -> Running | None:
        errand = self.state.control.set_out(self.now.work) if self.state.may_be_driven() else None
        if errand is not None:  # No machine or partner may count on the robot while it is driven.
            self.unloading.report_end()
        return errand

    def reason_to_end_driving(self, running: Running) -> str:
        state = self.state
        return state.control.reason_to_stop(running) if state.may_be_driven() else 'it must stand'

    def must_leave_zone(self) -> bool:
        if self.way.should_step_out(None if self.unloading.is_busy else self._chosen):
            return True
        # The walk to a spot for its load leads away from the station too.
        return not self.unloading.is_busy and self.exit.goal(self.waiting.body) is not None

    def leave_zone(self) -> Running | None:
        here, now = self.state.report.pose, self.now.work
        if self.way.should_step_out(None if self.unloading.is_busy else self._chosen):
            return self.way.step_out(here, now)
        return self.exit.set_out(self.waiting.body, now)

    def reason_to_end_way_out(self, running: Running) -> str:
        """Any spot outside will do, so the robot does not wait for a person to leave its goal."""
        if self.waiting.is_stalled_by_person(self.now.work):
            if not self.must_leave_zone():
                return 'it is out of the way'
            self.way.avoid_refuge(running.spec.stops[0].pose)
        return self.way.reason_to_end_way_out()

    def let_go(self) -> Running | None:
        """A stopped body moves no hands, so it is asked again after its release."""
        return None if self.state.is_stopped else self.unloading.let_go_again()

    def reason_to_end_unloading(self, running: Running) -> str:
        return self.unloading.reason_to_stop(running)

    def is_alarmed(self) -> bool:
        return self.state.evacuation.is_on or self.state.evacuation.must_stand

    def evacuate(self) -> Running | None:
        """Return the walk to a marked place, or the one that makes room there for the next."""
        evacuation, here, spot = self.state.evacuation, self.state.report.pose, self.room.spot
        if spot is None or spot.level != self._config.roadmap.on_level(here).level:
            return evacuation.set_out(here, self.now.work)
        walk = None if evacuation.has_arrived else evacuation.set_out(here, self.now.work)
        return walk or self.room.set_out(self.now.work)

    def go_ahead(self) -> Running | None:
        state = self.state
        later = (task for task in state.schedule if not state.charging.reason_to_wait(task))
        return self._way_ahead.set_out(state.report, later, self.now.node, self.now.work)

    def reason_to_end_going_ahead(self, running: Running) -> str:
        is_needed = self._way_ahead.leads_to(self.state.schedule)
        return '' if is_needed else 'it has nothing to do there any more'

    def reason_to_end_making_room(self, running: Running) -> str:
        return 'it has made room' if self.room.spot is None else ''

    def is_idle(self) -> bool:
        """Return whether the robot may walk to a waiting place: it wants no task or dock."""
        state = self.state
        if self._config.idle == 'stay' or state.schedule or state.charging.is_wanted:
            return False
        return self.may_walk() and not state.reason_to_retire()

    def may_step_aside(self) -> bool:
        """Return whether the robot may leave a place that people need: nothing can begin now."""
        if self._config.people is None or self.prospect.has_work or self.prospect.is_promised:
            return False
        return self.may_walk() and not self.state.reason_to_retire()

    def idle(self) -> Running | None:
        """Return the walk to its waiting place, or else out of the way of people."""
        here = self.state.report.pose
        walk = self.idling.set_out(here) if self.is_idle() else None
        if (
            walk is None
            and self.may_step_aside()
            and not self._way_ahead.leads_to(self.state.schedule)
        ):
            return self.idling.step_aside(here, self.now.work)
        return walk

    def reason_to_end_idling(self, running: Running) -> str:
        is_aside = self.idling.is_stepping_aside(running)
        if not (self.may_step_aside() if is_aside else self.is_idle()):
            return 'it is needed'
        return self.idling.reason_to_stop(running, self.waiting.is_stalled(self.now.work))


def _step_of(mission: MissionRun) -> Step:
    return mission.running.spec.steps[mission.step - 1]
