# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The state of one robot's work, which execution, bidding and heartbeats all read."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.allocation.messages import RobotModel
from muster.core.coordinator.base.claims import Claims
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.events import Displacement, Whereabouts
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.running import CASUAL_ERRANDS, Errand, Running
from muster.core.coordinator.base.standstill import standstill
from muster.core.coordinator.execution.charging import Charging
from muster.core.coordinator.execution.control import Control
from muster.core.coordinator.execution.energy.battery_alert import BatteryAlert
from muster.core.coordinator.execution.energy.last_stop import NEARLY_EMPTY, LastStop
from muster.core.coordinator.execution.evacuation import Evacuation
from muster.core.coordinator.execution.help import Help
from muster.core.coordinator.execution.hold_up import LACKS_TOOL, HoldUp
from muster.core.coordinator.execution.own_orders import OwnOrders
from muster.core.coordinator.execution.pledges import Pledges
from muster.core.coordinator.execution.rest import Rest
from muster.core.coordinator.execution.returns import Returns
from muster.core.coordinator.execution.way_home import WayHome
from muster.core.coordinator.peers.accord import Accord
from muster.core.coordinator.peers.suspension import Suspension
from muster.core.coordinator.planning.needed_tools import tools_for
from muster.core.coordinator.planning.own_costs import OwnCosts
from muster.core.coordinator.planning.planner import Planner
from muster.core.ledger.help_requests import TAKEN_REASON
from muster.core.ledger.task import Task
from muster.core.progress.obstructions import refusal_for
from muster.core.types import STOPPED, Instant, Outlook, Pause, RobotReport, TaskId
from muster.core.waits import Wait, WaitKind

LEAVES = 'it is about to leave'
SENT_HOME = 'an operator has sent it home'
LIMPS = 'it is in the health mode LIMP'
NOT_SENSED = 'nothing has been heard from its body yet'


class WorkState:
    """What the body reports and is doing, what the robot holds, and why it takes no more."""

    def __init__(
        self, config: CoordinatorConfig, replica: Replica, outbox: Outbox, accord: Accord
    ) -> None:
        self.report = RobotReport(is_fit=False, unfit_reason=NOT_SENSED)
        self.whereabouts = Whereabouts()
        self.is_barred = False
        """Its body waits for floor of a robot that will not move by itself."""
        self.running: Running | None = None
        self.schedule: tuple[Task, ...] = ()
        """Awarded tasks that the body is not at, in the order in which they will be done."""
        self.has_lease = False
        """At the moment of the newest tick."""
        self.claims = Claims(config.me, replica.ledger, outbox)
        self.planner = Planner(config, replica.ledger, OwnCosts(config, outbox))
        self.orders = OwnOrders(config.me, replica.ledger)
        self.charging = Charging(config, replica.ledger, self.claims, self.planner, outbox)
        self.last_stop = LastStop(config, replica.ledger, replica.incarnation)
        self._ample_charge: float | None = None
        """The newest reading, if nothing can follow from it."""
        self._battery_alert = BatteryAlert(config.own_motion, outbox)
        self.way_home = WayHome(config, replica.ledger, replica.incarnation)
        self.evacuation = Evacuation(config, replica.ledger, outbox, replica.incarnation)
        self.help = Help(config, replica.ledger, outbox)
        self.control = Control(config, replica)
        self.hold_up = HoldUp()
        self.suspension = Suspension(config, replica.ledger)
        self.pledges = Pledges()
        self.rest = Rest()
        self.returns = Returns()
        self.config, self.replica, self.outbox = config, replica, outbox
        self._accord = accord

    def mine(self) -> tuple[Task, ...]:
        """Tasks that the ledger gives to this life of this robot, and that are not over here."""
        if not self.is_present():
            return ()
        return self.claims.not_ended(self.replica.ledger.held_by(self.config.me))

    @property
    def displacement(self) -> Displacement | None:
        """The place from which a retreat has taken the body during its present work."""
        away = self.whereabouts.displacement
        return away if away is not None and self.matching(away.task_id, away.attempt) else None

    def watch_battery(self, now: float) -> None:
        """Warn of a low battery, and decide whether the robot must stop for it."""
        report, alert, docks = self.report, self._battery_alert, self.charging.docks
        if not report.is_battery_known or report.unfit_reason == NOT_SENSED:
            return
        self.charging.follow_swap(report, now)
        if report.battery == self._ample_charge:
            return
        motion = self.config.own_motion
        is_low = report.battery < max(motion.charge_below, alert.level)
        needs_watching = is_low or motion.swap_s or self.last_stop.is_wanted
        self._ample_charge = None if needs_watching else report.battery
        alert.read(report.battery, now)
        cause, has_dock = '', True
        if place := self.charging.swap_place:
            cause, has_dock = f'it waits at {place} for a fresh battery', False
        elif is_low:
            cause, has_dock = docks.trouble(report), docks.has_free(report)
            if report.battery < alert.level:
                cause = cause or self._reason_not_to_walk()
        may_dock = has_dock and (not self.evacuation.is_on or self.charging.is_at_dock(report))
        self.last_stop.update(report, will_charge=may_dock or alert.is_rising)
        if self.last_stop.is_wanted:
            self.charging.swap.end()  # It would fall onto whoever comes with the battery.
            cause = ', so '.join(filter(None, (docks.trouble(report), 'it has stopped working')))
        alert.update(report.battery, cause, has_dock)

    def _reason_not_to_walk(self) -> str:
        if not self.report.is_fit:
            return 'it is unfit to walk to a dock'
        if self.is_holding() or self.is_paused() or self.evacuation.is_on:
            return 'it may not walk to a dock now'
        return '' if self.has_lease else 'it has no leader to give it a dock'

    @property
    def is_stopped(self) -> bool:
        """An emergency stop of this robot is known, or its body has not been released yet."""
        keeper = self.config.stops
        return (keeper is not None and keeper.is_stopped) or self.report.unfit_reason == STOPPED

    def is_holding(self) -> bool:
        """The body must not move, but to come to a stop."""
        return self.replica.ledger.duty.pause is Pause.HOLDING

    def is_paused(self) -> bool:
        """Its body walks nowhere by itself."""
        return self.control.is_taken or standstill(self.config, self.replica.ledger) is not None

    def may_be_driven(self) -> bool:
        """Nothing keeps its body from obeying a person."""
        return self.wait_to_move() is None

    def wait_to_move(self) -> Wait | None:
        """Return what keeps its body from obeying a person."""
        if self.is_holding():
            return Wait(WaitKind.PAUSE)
        without_lease = None if self.has_lease else Wait(WaitKind.LEADER)
        return standstill(self.config, self.replica.ledger) or without_lease

    def reason_to_retire(self) -> str:
        """Why others are to do all that this robot has not begun; empty when it works."""
        if self.is_leaving():
            return LEAVES
        if self.last_stop.is_wanted:
            return NEARLY_EMPTY
        if self.report.is_limping:
            return LIMPS
        return SENT_HOME if self.way_home.is_wanted else self._accord.trouble

    def reason_to_pass(self, task_id: TaskId) -> str:
        """Why a robot that is held up leaves a task to others; empty when it does not."""
        task = self.replica.ledger.tasks.get(task_id)
        if not self.hold_up.is_any or task is None or task.has_set_out:
            return ''
        wait = self.hold_up.long_wait
        if wait is not None and not self.hold_up.reason:
            # A robot has one reservation at a time, and joins no coalition while it waits.
            needed = set(tools_for(task.spec, self.config.skills))
            is_blocked = needed.isdisjoint(wait.names) and (needed or task.sets_out_together)
            return LACKS_TOOL if is_blocked else ''
        is_at_work = self.help.request is None and not self.control.is_taken
        if is_at_work and self.planner.would_interrupt(self.model(), task.spec.priority):
            return ''
        return self.hold_up.reason

    def reason_if_blocked(self, task_id: TaskId, now: float) -> str:
        """The refusal that names a teammate who leaves no way for a task, or has lately done so;
        empty if there is none."""
        task = self.replica.ledger.tasks.get(task_id)
        if met := self.config.obstructions.named(self.returns.blocker(task_id, now)):
            return refusal_for(met)
        return self.planner.blocked(self.report.pose, task_id, task.spec) if task else ''

    def is_leaving(self) -> bool:
        """It is about to leave the team, or belongs to it no more."""
        ledger, me = self.replica.ledger, self.config.me
        return me in ledger.leaving or (bool(ledger.members) and me not in ledger.members)

    def is_present(self) -> bool:
        """The ledger knows this life of this robot."""
        known = self.replica.ledger.roster.get(self.config.me)
        return (
            known is not None
            and known.is_present
            and known.incarnation == self.replica.incarnation
        )

    def is_running(self, task: Task) -> bool:
        return self.matching(task.id, task.attempt) is not None

    def matching(self, task_id: TaskId, attempt: int) -> Running | None:
        running = self.running
        if running is None or (running.task_id, running.attempt) != (task_id, attempt):
            return None
        return running

    def reason_to_rest(self) -> str:
        if self.report.is_fit:
            return f'robot is unfit: {STOPPED}' if self.is_stopped else ''
        return f'robot is unfit: {self.report.unfit_reason}'

    def outlook(self) -> Outlook:
        running = self.running
        if running is not None and running.errand in (*CASUAL_ERRANDS, Errand.DRIVEN):
            running = None  # A robot on its way ahead can do something else at any moment.
        if running is not None and running.is_charging:
            outlook = self.charging.outlook(self.report)
        else:
            ordered = self.charging.ordered_outlook(self.report) if running is None else None
            outlook = ordered or self.planner.outlook(self.report, running)
        return replace(outlook, is_held_up=True) if self.hold_up.reason else outlook

    def model(self) -> RobotModel:
        return RobotModel(robot=self.config.me, report=self.report, outlook=self.outlook())

    def unwilling(self, now: Instant) -> str:
        """Why this robot takes nothing new; empty when it does."""
        if reason := self.reason_to_retire():
            return reason
        if wait := standstill(self.config, self.replica.ledger):
            return 'an operator has paused it' if wait.kind is WaitKind.PAUSE else wait.activity
        if self.control.is_taken:
            return TAKEN_REASON
        if not self.report.is_fit:
            return self.report.unfit_reason
        if self.charging.swap.dock and self.running is None:
            return 'its battery is being swapped'
        return self.rest.reason(now.work)
