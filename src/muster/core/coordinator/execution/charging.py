# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""When a robot charges, and at which dock.

Each robot decides that for itself, by the same evaluation that its bids rest on: it wants a dock
when its next task has to be preceded by one, or when it has nothing to do and its battery has
sunk below `MotionProfile.charge_below`. It then takes a place in the ledger's queue for the dock.
Until its turn comes it goes on with what it can do without charging. The emptier battery goes
first, and a robot below its reserve has the dock as soon as the one there has enough.

A charge runs like an exclusive task that nobody has asked for: `charge@<dock>`, with the number of
the turn as its attempt. The body may be at it only while the ledger says that the turn is this
robot's and the authority lease runs. A turn that has ended is never used again, so once
the robot has said that it leaves, its body is not there. That is why two robots never have one
dock, whatever is lost, late or repeated (invariants I1 and I6 hold for docks as for tasks).

A robot leaves its dock early when a teammate below `battery_reserve` is waiting. It normally first
charges enough for its next task, the walk back and its reserve. If the teammate would lose a
quarter of a reserve in that time, the robot leaves sooner, but not before it has five percentage
points more than its own reserve. One that only tops up, above `charge_below`, leaves at once.
"""

from __future__ import annotations

import dataclasses
import math
from collections.abc import Sequence
from typing import Any

import msgspec

from muster.core.allocation.formulation import Circumstances
from muster.core.allocation.messages import RobotModel
from muster.core.coordinator.base.claims import Claims
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.running import Errand, Running
from muster.core.coordinator.base.sites import CHANGED
from muster.core.coordinator.execution.energy.advice import Advice
from muster.core.coordinator.execution.energy.docks import LAST_RESERVE, Docks
from muster.core.coordinator.execution.energy.swap import FRESH, Swap
from muster.core.coordinator.execution.own_orders import OwnOrders
from muster.core.coordinator.planning.endurance import Endurance, Stopover, endurance
from muster.core.coordinator.planning.planner import Planner
from muster.core.ledger.commands import FreeResources, ReserveResources
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.state import DOCK, Reservation
from muster.core.ledger.task import Task
from muster.core.missions import CHARGE
from muster.core.queues import HIGH_PRIORITY, Urgency
from muster.core.types import (
    Instant,
    Outcome,
    Outlook,
    Pose2D,
    RobotReport,
    Severity,
    Standing,
    Stop,
    TaskId,
    TaskSpec,
    TaskState,
    separation,
)

FULL = 0.99
"""[0..1] above which a robot has no use for a dock."""
PLENTY = 0.8
"""[0..1] at which a robot without work makes room for those who wait behind it."""
HEAD_START = 0.05
"""[0..1] above `charge_below` at which a robot without work can be called away from its dock."""
NEEDS = 20
"""Levels of charge by which a dock's queue is ordered: the emptier battery goes first."""
AT_DOCK_M = 0.5
"""Nearer than this, a robot that charges does not walk any more."""
STEP = 0.01
"""[0..1] by which the charge must have changed for the schedule to be looked at again."""
QUEUE_RESERVE = 0.25
"""Share of `battery_reserve` that a robot below it may lose while the one before it charges."""
RAN_LOW = 'its battery lasts only for the way to a dock'
BLOCKED = 'the way to the dock stays blocked; it tries another'
BLOCKED_REST_S = 120.0
"""[s] for which a robot leaves a dock alone that it could not get to."""
NOT_LOOKED_AT = Endurance()


class Prospect(msgspec.Struct, frozen=True):
    """What a robot has to do at the moment, apart from charging."""

    has_work: bool = False
    """There is something that it could begin, or stand ready for."""
    due: TaskId = ''
    """What it would do if its battery lasted for it, where there is no other work."""
    is_promised: bool = False
    """Others count on it."""


@dataclasses.dataclass
class _Stay:
    """The charge that the body is at."""

    dock: str
    pose: Pose2D
    number: int
    enough: float
    """[0..1] from here on, the robot goes if there is work or, often, if others wait."""
    is_for_work: bool
    lowest: float
    """[0..1] reading of the battery since the robot set out."""
    has_risen: bool = False
    has_docked: bool = False
    is_blocked: bool = False
    yields_at: float = math.inf
    """[0..1] at which it leaves for a robot that is below its reserve."""


class Charging:
    """One robot's wish for a dock, from its first thought of it to its leaving."""

    def __init__(
        self,
        config: CoordinatorConfig,
        ledger: Ledger,
        claims: Claims,
        planner: Planner,
        outbox: Outbox,
    ) -> None:
        self.is_stuck = False
        """The monitor of progress finds that the body gets no nearer to its dock."""
        self._me = config.me
        self._motion = config.own_motion
        self._team = planner.team
        self._ledger = ledger
        self._claims = claims
        self._planner = planner
        self._outbox = outbox
        self.docks = Docks(config, ledger, planner)
        self.swap = Swap(self._motion)
        self._is_starting = True
        self._is_hungry = False
        self._has_failed = False
        """A dock has failed since the operator's order was last looked at."""
        self._urgent: list[TaskId] = []
        self._advice = Advice(config, ledger, self.docks)
        self._over: set[int] = set()
        """Turns that have ended here or were given up, though the ledger still shows them."""
        self._stay: _Stay | None = None
        self._queued_at: dict[int, float] = {}
        self._asks_for = ''
        self._looked_at: Any = None
        self._look = NOT_LOOKED_AT
        self._ran_low_in: TaskId = ''
        self._checked: tuple[TaskId, int] | None = None

    # What comes in

    def site_changed(self) -> None:
        """Use the docks that the planner has now, which may be others than before."""
        self._team = self._planner.team
        self.docks.site_changed()
        self._looked_at = None
        self._look = NOT_LOOKED_AT

    def ended(self, running: Running, outcome: Outcome, detail: str, now: float) -> None:
        """The body charges no more, or has never begun."""
        stay = self._stay
        assert stay is not None, f'{running.task_id} ended, but was not begun'
        self._stay, self.is_stuck = None, False
        self._over.add(stay.number)
        self._looked_at = None
        rest = self.docks.left(stay.dock)
        if outcome is Outcome.SUCCEEDED:
            self.swap.end()
        elif outcome is not Outcome.STOPPED:
            self.swap.give_up(now)
        was_stopped = outcome is Outcome.STOPPED and bool(
            running.stopping_because or detail == CHANGED
        )
        if (was_stopped and not stay.is_blocked) or outcome is Outcome.SUCCEEDED:
            self._is_hungry = self._is_hungry and was_stopped
            if stay.has_risen or not was_stopped:
                rest.forget()
            self._outbox.report(
                'charging_ended',
                subject=self._me,
                detail=detail or 'it has charged',
                data=_about(stay),
            )
            return
        rest.ended(Outcome.ROBOT_FAILED, now)
        self._has_failed = True
        if stay.is_blocked:
            rest.extend(now + BLOCKED_REST_S)
        self._outbox.report(
            'charging_failed',
            severity=Severity.WARNING,
            subject=self._me,
            detail=detail or 'its body did not say why',
            data=_about(stay, rests_s=round(rest.until - now, 1)),
        )

    # What the performer asks

    def outlook(self, report: RobotReport) -> Outlook:
        """When and how a robot at a dock will be free: as soon as it has enough, for it can be
        called away from then on. One that has enough already need not walk on to the dock."""
        stay = self._stay
        assert stay is not None, 'the robot is not charging'
        enough = max(stay.enough, self._advice.at_least)
        pose = report.pose if report.battery > enough and not self._motion.swap_s else stay.pose
        return self._outlook_after(report, pose, enough, _task_id(stay.dock))

    def ordered_outlook(self, report: RobotReport) -> Outlook | None:
        """When a robot that waits to charge on an operator's order will be free, if it does."""
        if not (self._advice.ordered and (dock := self.docks.soonest(report))):
            return None
        after = self._outlook_after(report, self._team.roadmap.places[dock], self._advice.ordered)
        queue_s = self.docks.ahead(dock) * self._motion.fill_s
        return msgspec.structs.replace(after, free_in_s=after.free_in_s + queue_s)

    def _outlook_after(
        self, report: RobotReport, pose: Pose2D, enough: float, task_id: TaskId = ''
    ) -> Outlook:
        motion, roadmap = self._motion.at(report.pace), self._team.roadmap
        metres = roadmap.distance(report.pose, pose)
        way_s = 0.0 if math.isinf(metres) else metres / max(motion.speed, 1e-3)
        level = max(0.0, report.battery - way_s * motion.walking_w / motion.battery_j)
        missing = max(0.0, enough - level)
        charge_s = missing * motion.battery_j / motion.charge_w
        if motion.swap_s:
            charge_s, missing = motion.swap_s, 1.0 - level
        return Outlook(pose, round(way_s + charge_s, 2), round(level + missing, 4), task_id)

    def follow(self, orders: OwnOrders, report: RobotReport) -> None:
        """Take an operator's order to charge. It ends once the battery is full or the last dock
        has failed, and it holds no work back while no dock can be tried."""
        target, has_failed = FULL * self._motion.charge_to, self._has_failed
        self._has_failed, self._advice.ordered = False, 0.0
        if not orders.must_charge:
            return
        is_hopeless = not report.is_battery_known or (has_failed and self.docks.trouble(report))
        if report.battery >= target or is_hopeless:
            orders.end_charge()
        elif self._stay is not None or self.docks.soonest(report):
            self._advice.ordered = target

    def consider(
        self,
        report: RobotReport,
        running: Running | None,
        schedule: Sequence[Task],
        now: Instant,
        has_lease: bool = True,
    ) -> None:
        """Look at the schedule with the battery as it is, if anything of it has changed."""
        if report.battery < self._motion.charge_below:
            self._is_hungry = True
        elif report.battery >= FULL * self._motion.charge_to:
            self._is_hungry = False
        if (stay := self._stay) is not None:
            stay.lowest = min(stay.lowest, report.battery)
            stay.has_risen |= report.battery > stay.lowest
        self.docks.update(report, now.work)
        self._advice.update(report, is_charging=self._stay is not None, has_lease=has_lease)
        if self._stay is not None and self.is_stuck and not self.is_docked(report):
            left = self.docks.charge_on_arrival(report, report.pose, report.battery)
            self._stay.is_blocked = any(left[x] > 0 for x in left if x != self._stay.dock)
        is_at_work = running is not None and self._stay is None
        if is_at_work or not (schedule and self.docks.can_charge):
            self._looked_at, self._look = None, NOT_LOOKED_AT
            return
        outlook = Outlook(report.pose, 0.0, report.battery)
        self._urgent = [task.id for task in schedule if self._is_urgent(task, now)]
        if self._stay is not None and not self._urgent:
            outlook = self.outlook(report)
        seen = (
            tuple((task.id, task.attempt) for task in schedule),
            round(outlook.pose.x),
            round(outlook.pose.y),
            math.floor(outlook.battery / STEP),
            report.speed_factor,
            self._planner.docks,
            tuple(self._ledger.queues().items()),
            self._team.roadmap.version,
        )
        if seen != self._looked_at:
            self._looked_at = seen
            model = RobotModel(robot=self._me, report=report, outlook=outlook)
            self._look = self._endurance(model, schedule, now)

    def _is_urgent(self, task: Task, now: Instant) -> bool:
        """Whether a task calls the robot from its dock as soon as the charge suffices."""
        ledger, spec = self._ledger, task.spec
        return (
            ledger.priority_of(task) >= HIGH_PRIORITY
            and spec.earliest_start_s <= now.node
            and all(ledger.state_of(one) is TaskState.DONE for one in spec.predecessors)
        )

    @property
    def is_wanted(self) -> bool:
        """The robot would go to a dock if it had no work."""
        return bool(self.docks.open) and (self._is_hungry or self._advice.charges)

    @property
    def wanted_docks(self) -> list[Pose2D]:
        """The docks of which the robot needs one now; empty if it need not charge."""
        if not (self._is_hungry and self.docks.can_charge):
            return []
        return [self._team.roadmap.places[dock] for dock in self._team.docks]

    def reason_to_wait(self, task: Task) -> str:
        """Why the body must not begin a task of the schedule yet; empty when it may."""
        if self._advice.holds_back(task):
            return 'it is its turn to charge'
        if self._looked_at is None or task.id in self._look.at_once:
            return ''
        return 'its battery would not last for it and for the way to a dock'

    def could_help(self, task: Task) -> bool:
        """The robot could do a task of its schedule next if it charged."""
        return task.id in self._look.before

    @property
    def has_tasks_beyond_battery(self) -> bool:
        """Whether `reason_to_give_back` may have one for any task."""
        return bool(self._look.never)

    def reason_to_give_back(self, task: Task) -> str:
        """Why a task of the schedule is beyond this robot's battery; empty when it is not."""
        if task.id not in self._look.never or task.state is TaskState.EXECUTING:
            return ''
        if task.id in self._look.without_dock:
            return 'its battery does not last for it, since no route leads from its end to a dock'
        return 'its battery does not last for it, and charging on the way would not be enough'

    def reason_to_break_off(
        self, report: RobotReport, running: Running, spare: float = 0.0
    ) -> str:
        """Why the running task must be given back now, so that the robot still reaches a dock.

        Plans leave the whole reserve at a dock, so only a task that takes more than was planned,
        or a battery that holds less, gets down to `LAST_RESERVE` of it. The task may use a further
        `spare` [0..1] of a full battery, but at most half of that rest.
        """
        seen = (running.task_id, math.floor(report.battery / (STEP / 4)))
        if seen == self._checked or not (self.docks.open and report.is_battery_known):
            return ''
        self._checked = seen
        least = LAST_RESERVE * self._motion.battery_reserve
        least -= min(spare, least / 2)
        if self._left_at_dock(report, report.pose, report.battery) >= least:
            return ''
        end = self._planner.outlook(report, running)
        if self._left_at_dock(report, end.pose, end.battery) >= least:
            return ''  # the task leads towards a dock
        self._is_hungry = True
        return RAN_LOW

    def ran_low_again(self, task_id: TaskId) -> bool:
        """Note that a task was broken off for the battery; returns whether it was before."""
        is_again, self._ran_low_in = task_id == self._ran_low_in, task_id
        return is_again

    def _left_at_dock(self, report: RobotReport, start: Pose2D, battery: float) -> float:
        """[0..1] charge after the walk to the nearest dock; infinite if none can be reached."""
        return max(self.docks.charge_on_arrival(report, start, battery).values(), default=math.inf)

    def seek(
        self,
        report: RobotReport,
        running: Running | None,
        prospect: Prospect,
        now: Instant,
    ) -> None:
        """Take a place in a queue or give it up, as the robot's wish has it."""
        turns = self._turns()
        has_asked = turns or self._queued_at or self._asks_for
        if not (has_asked or self._over or self.is_wanted or self.swap.dock or self._looked_at):
            return
        self._queued_at = {
            turn.number: self._queued_at.get(turn.number, now.work) for turn in turns.values()
        }
        self._over &= self._queued_at.keys()
        for dock, turn in list(turns.items()):
            if turn.number in self._over:
                self._claims.make(FreeResources(self._me, turn.number))
                del turns[dock]
        if self._stay is not None or (running is not None and report.is_fit):
            return
        wish = self._wish(report, prospect, turns)
        is_urgent = report.battery < self._motion.battery_reserve or self.swap.awaits_battery
        urgency = self._urgency(report, prospect)
        for dock, turn in turns.items():
            is_raised = is_urgent or urgency.priority > max(turn.priority, NEEDS)
            asks_again = is_raised and turn.is_waiting and not turn.is_inside
            if wish is None or dock != wish.dock or asks_again:
                self._over.add(turn.number)
                self._claims.make(FreeResources(self._me, turn.number))
        asks_for = wish.dock if wish is not None else ''
        if asks_for != self._asks_for:
            self._asks_for = asks_for
            self._claims.withdraw(ReserveResources, DOCK)
        if asks_for and asks_for not in turns:
            wanted = (asks_for,), _task_id(asks_for), 0, urgency.priority, is_urgent
            self._claims.make(
                ReserveResources(self._me, DOCK, *wanted, deadline_s=urgency.deadline_s)
            )

    def _urgency(self, report: RobotReport, prospect: Prospect) -> Urgency:
        """The emptier battery goes first, unless the charge is for a task that is urgent."""
        task = self._ledger.tasks.get(prospect.due)
        if task is not None and self._ledger.urgency_of(task).outranks(Urgency()):
            return self._ledger.urgency_of(task)
        return Urgency(round(NEEDS * (1.0 - report.battery)))

    def begin(self, report: RobotReport, prospect: Prospect, now: Instant) -> Running | None:
        """What the body is to be at if it is the robot's turn at a dock that it wants. The robot
        must have authority."""
        if not self._ledger.reservations:
            return None
        turns = {
            dock: turn
            for dock, turn in self._turns().items()
            if turn.number not in self._over and turn.is_granted
        }
        wish = self._wish(report, prospect, turns)
        if wish is None or wish.dock not in turns:
            return None
        turn = turns[wish.dock]
        is_for_work = self._look.stopover is not None or prospect.due in self._look.before
        pose = self._team.roadmap.places[wish.dock]
        motion = self._motion
        self._stay = _Stay(
            dock=wish.dock,
            pose=pose,
            number=turn.number,
            enough=max(min(wish.until, self._advice.at_most), motion.charge_at_least),
            is_for_work=is_for_work,
            lowest=report.battery,
        )
        parameters: dict[str, object] = {'until': max(motion.charge_to, wish.until)}
        if motion.swap_s:
            parameters['swap'] = 'by_hand' if motion.swap_by_hand else motion.swap_s
        self._looked_at = None
        waited_s = round(now.work - self._queued_at.get(turn.number, now.work), 2)
        data = _about(self._stay, battery=report.battery, waited_s=waited_s)
        self._outbox.report('charging_began', subject=self._me, data=data)
        spec = TaskSpec(
            kind=CHARGE,
            stops=(Stop(place=wish.dock),),
            parameters=msgspec.json.encode(parameters).decode(),
            requester=self._me,
        )
        return Running(_task_id(wish.dock), turn.number, spec, errand=Errand.CHARGE)

    def is_docked(self, report: RobotReport) -> bool:
        """The body need not move to go on with the charge that it is at."""
        stay = self._stay
        assert stay is not None, 'the robot is not charging'
        return separation(stay.pose, report.pose) <= AT_DOCK_M

    def is_at_dock(self, report: RobotReport) -> bool:
        """Return whether the robot stands at a dock to charge, or for a swap."""
        return bool(self.swap.dock) or (self._stay is not None and self.is_docked(report))

    def lost_claim(self) -> str:
        """Return why the dock of the charge under way is not this robot's, or nothing."""
        stay = self._stay
        assert stay is not None, 'the robot is not charging'
        if not self._is_unchanged(stay.dock, stay.pose):
            return f'{stay.dock} has changed with the site'
        turn = self._turns().get(stay.dock)
        if turn is None or turn.number != stay.number or not turn.is_granted:
            return f'{stay.dock} is not its own any more'
        return ''

    def _is_unchanged(self, dock: str, pose: Pose2D) -> bool:
        return dock in self._team.docks and self._team.roadmap.places[dock] == pose

    def reason_to_stop(self, report: RobotReport, has_work: bool) -> str:
        """Why a charge that still has its dock has to end; empty when it may go on."""
        stay = self._stay
        assert stay is not None, 'the robot is not charging'
        if stay.is_blocked:
            return BLOCKED
        turn = self._turns()[stay.dock]
        if self._look.stopover is not None and self._look.stopover.is_next:
            stay.is_for_work = True
            stay.enough = max(stay.enough, self._look.stopover.until)
        if self._motion.swap_s:
            if not stay.has_docked and report.battery >= stay.lowest + FRESH:
                self._is_hungry = False
                return 'it has got a fresh battery on its way'
            if turn.standing is Standing.IN_THE_WAY and not (stay.has_docked or turn.is_inside):
                return 'another robot stands at that dock, or needs it first'
            return ''  # Only the skill knows when the hands of a person or a station are clear.
        if has_work and not self._look.at_once.isdisjoint(self._urgent):
            return 'its charge suffices for an urgent task'
        if turn.standing is Standing.IN_THE_WAY:
            stay.yields_at = min(stay.yields_at, self._share_before_yielding(stay, report))
            if stay.yields_at <= report.battery < stay.enough:
                return 'another robot would run flat while it waits'
        if report.battery < stay.enough:
            return ''
        if has_work:
            return 'it has enough for the work that waits'
        if self._advice.has_ended:
            self._is_hungry = False
            return 'it has enough, and work is expected'
        # A robot that was ordered to charge would only queue again.
        can_spare = (stay.is_for_work or report.battery >= PLENTY) and not self._advice.ordered
        if turn.standing is Standing.IN_THE_WAY or (
            turn.standing is Standing.AWAITED and can_spare
        ):
            self._is_hungry = False
            return 'it has enough, and others wait'
        return ''

    def _share_before_yielding(self, stay: _Stay, report: RobotReport) -> float:
        motion = self._motion
        gain = QUEUE_RESERVE * motion.battery_reserve * motion.charge_w / max(motion.idle_w, 1.0)
        needed = math.inf if stay.is_for_work else motion.charge_below
        return max(motion.battery_reserve + HEAD_START, min(report.battery + gain, needed))

    @property
    def swap_place(self) -> str:
        """The dock at which the robot waits for a person to swap its battery, if any."""
        return self.swap.dock if self._motion.swap_by_hand else ''

    def follow_swap(self, report: RobotReport, now: float) -> None:
        """Take a valid reading. A process that starts at a dock with a low battery takes its
        swap to be under way, because an earlier one may have called somebody."""
        if not self._motion.swap_s:
            return
        stay, places = self._stay, self._team.roadmap.places
        if stay is not None and not stay.has_docked and self.is_docked(report):
            stay.has_docked = True
            self.swap.begin(stay.dock, stay.pose, report.battery, now)
        if self._is_starting and report.is_fit:
            self._is_starting = False
            for dock in self._team.docks if self._is_hungry else ():
                if separation(places[dock], report.pose) <= AT_DOCK_M:
                    self.swap.begin(dock, places[dock], report.battery, now)
        self.swap.follow(report, now)

    def next_tick(self) -> float:
        """Work time at which a dock that has failed may be tried again."""
        return self.docks.next_try

    # The wish

    def _wish(
        self, report: RobotReport, prospect: Prospect, turns: dict[str, Reservation]
    ) -> Stopover | None:
        """Where the robot wants to charge at this moment, and until when."""
        if not self.docks.can_charge or not report.is_fit or prospect.is_promised:
            return None
        enough = min(1.0, self._motion.charge_below + HEAD_START)
        if (swap := self.swap).dock:
            is_open = swap.dock in self.docks.open and self._is_unchanged(swap.dock, swap.pose)
            return Stopover(swap.dock, enough) if swap.awaits_battery and is_open else None
        wish = self._look.stopover
        is_put_off = self._advice.is_on or (prospect.has_work and not turns)
        if wish is not None and not wish.is_next and is_put_off:
            wish = None
        if prospect.due in self._look.before:
            wish = self._look.before[prospect.due]
        if wish is None and self._is_hungry:
            is_patient = bool(turns) and report.battery < enough
            if not prospect.has_work or is_patient:
                nearest = self.docks.soonest(report)
                wish = Stopover(nearest, enough) if nearest else None
        if wish is None and self._advice.charges and not prospect.has_work:
            wish = Stopover(self.docks.soonest(report), enough)
        if wish is None:
            return None
        near = self.docks.within_reach(report)
        if near and wish.dock in self.docks.open and wish.dock not in near:
            wish = Stopover(self.docks.soonest(report), wish.until)
        if wish.dock in turns:
            return wish
        for dock, turn in turns.items():
            if dock in near and (turn.is_granted or self._ledger.queues().get(wish.dock)):
                return Stopover(dock, wish.until)
        return wish if wish.dock in self.docks.open else None

    def _endurance(self, me: RobotModel, schedule: Sequence[Task], now: Instant) -> Endurance:
        team = dataclasses.replace(self._team, docks=self._planner.docks)
        around = Circumstances(now.node, queues=self._ledger.queues())
        return endurance(team, me, [self._planner.work_of(task) for task in schedule], around)

    def _turns(self) -> dict[str, Reservation]:
        """The robot's place in a queue, by the dock; it has one at a time."""
        turn = self._ledger.reservation_of(self._me, DOCK)
        return {turn.names[0]: turn} if turn is not None else {}


def _about(stay: _Stay, **more: float) -> dict[str, Any]:
    return {'dock': stay.dock, 'turn': stay.number, **more}


def _task_id(dock: str) -> TaskId:
    return f'{CHARGE}@{dock}'
