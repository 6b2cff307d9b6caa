# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's side of the monitor of progress: the one wait that it reports, for how long it has
made no progress, and whether it is to give its task back."""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable, Mapping, Sequence

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import BodySensed
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.running import Errand, Running
from muster.core.coordinator.execution.departure import Departure
from muster.core.coordinator.execution.work_state import WorkState
from muster.core.coordinator.planning.blocked_routes import wait_for_route
from muster.core.floor.messages import FloorGrant, Immobility, Stall, Strip
from muster.core.ledger.state import DOCK, TOOL, ZONE
from muster.core.progress.headway import STRIDE_M, Headway
from muster.core.progress.monitor import IN_TRAFFIC, PERIOD_S
from muster.core.progress.obstructions import wait_for
from muster.core.progress.recovery import STALL_S, expected_s
from muster.core.types import OUT_OF_RETRIES, STOPPED, STUCK, Instant, Outcome, Pose2D, separation
from muster.core.waits import Wait, WaitKind

MOST_CHARACTERS = 120
"""Of the reason why a robot is unfit, as it is reported."""
TO_ANY_SPOT = frozenset({Errand.SET_DOWN, Errand.MAKE_ROOM})
STATED_THROUGHOUT = frozenset({WaitKind.SKILL, WaitKind.HELP})
"""Such a wait is over as soon as it is no longer stated, also for a body that has yet to move."""
QUIET_S = 30.0
"""[s] for which a skill may report no progress before it is named as the cause (I16)."""
REPLAN_S = 3.0
"""[s] for which a robot before an obstacle may wait for the floor of a new route, and still be
taken to wait for the obstacle."""


class Waiting:
    """One robot's. `errands` gives those that it has yet to do, each with its possible goals."""

    def __init__(
        self,
        config: CoordinatorConfig,
        replica: Replica,
        state: WorkState,
        departure: Departure,
        errands: Callable[[], Mapping[Errand | None, Sequence[Pose2D]]],
    ) -> None:
        self.wait: Wait | None = None
        self.body = BodySensed(state.report)
        """The body's newest report."""
        self._config, self._replica, self._state = config, replica, state
        self._departure, self._errands = departure, errands
        self._failed: dict[Errand | None, Wait] = {}
        """Why the last attempt at each open errand has failed."""
        self._headway = Headway()
        self._in_task = Headway(counts_aims=False)
        """For this one, neither a new goal nor the next attempt is progress, and only time at work
        counts. It only names the skill as a cause, and ends no work."""
        self._task_id = ''
        self._failed_at: dict[int, float] = {}
        """By first step, how far the failed attempts at that task got. Only more is progress."""
        self._goals: Strip | None = None
        self._goal: object = None
        self._gave_way: deque[tuple[object, Pose2D]] = deque(maxlen=16)
        """The aims from which the body has lately turned for a person, and where."""
        self._is_pacing = False
        self._immobile_since = math.inf
        self._waited_s = 0.0
        self._lifts_in_use: tuple[str, ...] = ()
        self._kept_from_room: Wait | None = None
        """What last held the body up while it made room for a teammate that still waits for it.
        The controller ends that errand whenever it drops the plan, which is no progress."""
        self._obstructed_at = self._stood_by_choice_at = self._queued_at = -math.inf
        self._ticked_at = self._runs_since = -math.inf
        """When it last ran, and since when it has run without being frozen."""

    def tick(self, standstill: Wait | None, now: Instant) -> None:
        """Update `wait`, given why the body must stand."""
        if now.work - self._ticked_at > STALL_S:
            self._runs_since = now.work
        running, passed_s = self._state.running, now.work - self._ticked_at
        self._ticked_at = now.work
        if running is None:
            self._in_task.since += passed_s
            errands = self._errands() if self._state.report.is_fit else {}
            held_up = self._between_attempts(errands) if errands or self._failed else None
            held_up = (self.body.wait if self.body.whereabouts.is_retreating else None) or held_up
            held_up = held_up or (self._kept_from_room if self._state.report.is_fit else None)
            is_stalled = held_up is not None or not TO_ANY_SPOT.isdisjoint(errands)
            is_stalled |= self._state.control.is_taken
            self._headway.since = min(self._headway.since, now.work) if is_stalled else math.inf
            wait = standstill or self._while_idle() or held_up
        else:
            stalled_s = self._measure(running, now.work)
            wait = standstill or self._while_busy(running, stalled_s, now.work)
            if running.errand is not Errand.MAKE_ROOM or stalled_s == 0.0:
                self._kept_from_room = None
            elif wait is not None and wait.kind in (WaitKind.PERSON, WaitKind.OBSTACLE):
                self._kept_from_room = wait
        self.wait = wait.after(self.wait, now.node) if wait is not None else None
        self._waited_s = now.node - self.wait.since if self.wait is not None else 0.0

    def ended(self, running: Running, outcome: Outcome, detail: str) -> None:
        """Keep the cause of a failed errand, because no task will show it."""
        self._failed.pop(running.errand, None)
        if running.errand is not None or outcome is Outcome.SUCCEEDED:
            self._in_task.since = math.inf
        elif outcome is not Outcome.STOPPED:
            step = running.spec.first_step
            self._failed_at[step] = max(running.progress, self._failed_at.get(step, 0.0))
        if running.errand is not None and outcome in (Outcome.TASK_FAILED, Outcome.ROBOT_FAILED):
            wait = self.wait
            if wait is None or wait.kind not in (WaitKind.OBSTACLE, WaitKind.DOOR, WaitKind.LIFT):
                goal = 'a working dock' if running.is_charging else 'a route for its errand'
                wait = Wait(WaitKind.OTHER, goal, detail[:MOST_CHARACTERS])
            self._failed[running.errand] = wait

    def _between_attempts(self, errands: Mapping[Errand | None, Sequence[Pose2D]]) -> Wait | None:
        self._failed = {one: wait for one, wait in self._failed.items() if one in errands}
        for errand, goals in errands.items():
            if wait := wait_for_route(self._config.roadmap, self._state.report.pose, goals):
                self._failed.pop(errand, None)  # The failure ends with this cause.
                return wait
        return next(iter(self._failed.values()), None)

    def heed(self, grant: FloorGrant, now: Instant) -> bool:
        """Take the monitor's verdict from a grant; returns whether it is news."""
        state, known = self._state, self._config.obstructions
        before = known.all, state.is_barred
        if grant.obstructions is not None and grant.obstructions != known.all:
            known.all = grant.obstructions
        state.is_barred, self._lifts_in_use = grant.is_barred, grant.lifts_in_use
        if not grant.is_followed:
            self._kept_from_room = None
        if (running := state.running) is not None:
            # A verdict on an earlier report may be about the task before.
            is_current = grant.heard_at - now.lag_s > self._headway.aimed_at + PERIOD_S
            blocker = known.named(grant.waits_for) if grant.is_barred and is_current else None
            if blocker is not None and blocker.barrier and self._will_ask_for_help(running):
                blocker = None
            task = self._replica.ledger.tasks.get(running.task_id)
            if (
                blocker
                and blocker.cause is Immobility.SILENT
                and task
                and blocker.robot in task.crew
            ):
                blocker = None  # The ledger decides how long a silent partner is waited for.
            if blocker != running.blocker:
                running.blocker = blocker
                return True
        return before != (known.all, state.is_barred)

    def stall(self, can_make_room: bool, now: float) -> Stall | None:
        """What the monitor is to know at a work time; None while all is well."""
        state, running = self._state, self._state.running
        cause = self._immobility(can_make_room)
        self._immobile_since = min(self._immobile_since, now) if cause else math.inf
        # The time for which the process was frozen must not be blamed on its wait.
        since = self._immobile_since if cause else max(self._headway.since, self._runs_since)
        seconds = max(0.0, now - since)
        is_task = running is not None and running.errand is None
        if cause is Immobility.PAUSED and is_task:
            seconds = min(seconds, self._headway.seconds(now))  # work on the spot goes on
        if cause is None and seconds < STALL_S / 2:
            return None
        kept = state.claims.withheld or next((x.id for x in state.schedule), '')
        task = running.task_id if running and is_task else kept
        detail = state.report.unfit_reason[:MOST_CHARACTERS] if cause is Immobility.UNFIT else ''
        is_overdue, waited_s = bool(state.hold_up.reason), int(min(self._waited_s, seconds))
        return Stall(int(seconds), cause, self.wait, task, detail, is_overdue, waited_s)

    def is_stalled(self, now: float) -> bool:
        """Whether the body has made no progress for longer than its wait explains."""
        usual_s = expected_s(self.wait, self._config.roadmap.rules)
        return self._headway.seconds(now) > usual_s + STALL_S

    def is_stalled_by_person(self, now: float) -> bool:
        return self.wait is not None and self.wait.kind is WaitKind.PERSON and self.is_stalled(now)

    @property
    def is_blocked_by_teammate(self) -> bool:
        """The body has long waited for floor that one robot holds, or for a lift that it may not
        call because a teammate is in it."""
        if (wait := self.wait) is None or self._waited_s <= STALL_S:
            return False
        if wait.kind is WaitKind.LIFT:
            return wait.blocked_by in self._lifts_in_use and not self.body.whereabouts.is_riding
        return wait.kind is WaitKind.FLOOR and bool(wait.blocked_by)

    def _will_ask_for_help(self, running: Running) -> bool:
        """Whether the team's rules call a person when the skill gives up."""
        when = self._config.help.when
        is_own_task = running.errand is None and running.spec.robots_needed <= 1
        return is_own_task and (STUCK in when or OUT_OF_RETRIES in when)

    def _immobility(self, can_make_room: bool) -> Immobility | None:
        state, duty = self._state, self._replica.ledger.duty
        if state.report.has_fallen:
            return Immobility.FALLEN
        if not state.report.is_fit:
            return Immobility.STOPPED if state.report.unfit_reason == STOPPED else Immobility.UNFIT
        if self._config.me in duty.paused:
            return Immobility.PAUSED
        if state.running is not None or can_make_room or state.control.is_taken:
            return None
        return Immobility.TEAM_PAUSED if duty.pause else Immobility.PARKED

    def _measure(self, running: Running, now: float) -> float:
        """Returns the time [s] without progress."""
        report, request = self._state.report, self.body.floor
        goals = request.goals if request is not None else None
        # Another attempt at an errand is no progress, and neither is another free spot.
        if not self._gives_way_again(running, goals):
            if goals != self._goals and not (goals and self._is_before_zone(goals)):
                self._goal = goals and goals.centimetres[-2:]
            self._goals = goals
        goal = None if running.errand in TO_ANY_SPOT else self._goal
        aim = running.task_id, running.errand or running.attempt, goal
        share = running.progress + (report.battery if running.is_charging else 0.0)
        if running.is_charging and not goals and self._state.charging.is_docked(report):
            share = now  # A gauge stands still for minutes. A dead dock raises `battery_low`.
        waits = bool(goals and self.body.wait)
        self._headway.note(aim, report.pose, share, now, waits)
        if running.task_id != self._task_id:
            self._task_id, self._in_task.since, self._failed_at = running.task_id, math.inf, {}
        repeats = share <= self._failed_at.get(running.spec.first_step, -math.inf)
        self._in_task.note(goal, report.pose, share, now, waits, repeats)
        running.worked_s = 0.0 if goals else now - self._headway.aimed_at
        stalled_s = now - self._headway.since
        if running.is_charging:
            overdue_s = stalled_s - expected_s(self.wait, self._config.roadmap.rules)
            is_late = overdue_s > self._config.recovery.dock.reroute_s
            self._state.charging.is_stuck = is_late or running.blocker is not None
        return stalled_s

    def _gives_way_again(self, running: Running, goals: Strip | None) -> bool:
        """Whether the body makes room for a person where it has done so before, on the way to the
        same goal. Its waiting spot is then no new aim, since it has gained no ground."""
        if self.body.wait is None or self.body.wait.kind is not WaitKind.PERSON:
            self._is_pacing = False
        elif goals != self._goals and not self._is_pacing:
            aim, here = (running.task_id, self._goal), self._state.report.pose
            spots = (at for one, at in self._gave_way if one == aim)
            self._is_pacing = any(separation(at, here) < STRIDE_M for at in spots)
            self._gave_way.append((aim, here))
        return self._is_pacing

    def _is_before_zone(self, goals: Strip) -> bool:
        """Whether the last goal is only where the body would queue, and so is no new aim."""
        zones, end = self._config.zones, goals.line[-1]
        spots = (complex(at.x, at.y) for name in zones.names for at in zones.refuges(name))
        return any(abs(at - end) < 0.01 for at in spots)

    def _while_busy(self, running: Running, stalled_s: float, now: float) -> Wait | None:
        """A body that paces states its wait only now and then, so the last one stays."""
        if running.blocker is not None:
            return wait_for(running.blocker)
        wait, cause, last = running.wait or self.body.wait, self.body.cause, self.wait
        if cause is not None and cause.kind is WaitKind.SKILL and running.errand is None:
            cause = last = None  # Whatever it waited for before, it stands by its own choice.
            self._stood_by_choice_at = now
        elif cause is not None and cause.kind is WaitKind.PARTNER and not self._goals:
            last = None  # A follower has no route of its own to wait for.
        if wait is not None and wait.kind in IN_TRAFFIC:
            self._queued_at = now
        elif (
            cause is not None
            and cause.kind is WaitKind.OBSTACLE
            and now - self._queued_at < STALL_S
        ):
            cause = None  # The queue explains its stall, and not what it brushes as it sets out.
        held_up_s = min(stalled_s, now - self._stood_by_choice_at)
        if wait is not None and wait.kind is WaitKind.OBSTACLE:
            self._obstructed_at = now
        elif held_up_s > STALL_S and (wait is None or now - self._obstructed_at < REPLAN_S):
            lasting = (x for x in (last, cause) if x and x.kind not in STATED_THROUGHOUT)
            wait = next(lasting, None)
        if wait is not None or max(stalled_s, self._in_task.seconds(now)) < QUIET_S:
            return wait
        return Wait(WaitKind.SKILL, running.spec.kind)

    def _while_idle(self) -> Wait | None:
        ledger, state, me = self._replica.ledger, self._state, self._config.me
        if state.is_stopped and (task_id := state.claims.withheld):
            return Wait(WaitKind.OTHER, 'its release', f'it still holds the load of {task_id}')
        if state.evacuation.is_on:
            return state.evacuation.wait
        if ledger.duty.pause:
            return Wait(WaitKind.PAUSE)
        for one in ledger.reservations.values():
            if one.robot == me and one.is_waiting and one.kind in (DOCK, TOOL, ZONE):
                return Wait(WaitKind(one.kind), ', '.join(one.names))
        if not state.schedule:
            return None
        if not state.has_lease:
            return Wait(WaitKind.LEADER)
        for task in state.schedule:
            if me in task.ready:
                return Wait(WaitKind.PARTNER)
        return self._departure.wait
