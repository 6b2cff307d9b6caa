# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One vehicle, as the team's leader keeps it.

Each round makes at most one change to the vehicle's record in the ledger, and the next round waits
until that is committed. All that a later leader needs is in that record.
"""

from __future__ import annotations

import dataclasses
import math
from typing import Any

from msgspec.structs import replace

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.roster import vehicle_needs
from muster.core.ledger.commands import SetVehicle
from muster.core.ledger.missions import lacks_partner, may_leave_meeting
from muster.core.ledger.task import Task
from muster.core.missions import CHARGE
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import START_CHARGING, ActionStatus, VehicleState
from muster.core.services.vehicles.types.profile import described
from muster.core.services.vehicles.types.records import Halt, Release, VehicleRecord, Work
from muster.core.services.vehicles.types.relay import Estop
from muster.core.services.vehicles.types.work import FILL
from muster.core.types import MEET, WAITS, Instant, Outcome, Pause, Pose2D
from muster.core.waits import Wait, WaitKind
from muster.extensions.vehicles.rules import orders
from muster.extensions.vehicles.rules.driver import Aim, Driver
from muster.extensions.vehicles.rules.link import Heard, Link
from muster.extensions.vehicles.rules.load_speeds import speed_aboard
from muster.extensions.vehicles.rules.orders import Standing
from muster.extensions.vehicles.rules.plans import VehiclePlans
from muster.extensions.vehicles.rules.sender import Sender
from muster.extensions.vehicles.rules.supervisor import Supervisor
from muster.extensions.vehicles.rules.tasks import VehicleTasks

SILENT = 'is not heard'
GIVES_BACK_S = 10.0
"""[s] of silence after which the tasks that a vehicle has not begun go to others."""
REST_S = 10.0
"""[s] before a vehicle gets another order of the team's own, if the last one was in vain."""


class Guest:
    """For one term and one traffic controller.

    Parameters
    ----------
    epoch : for the record, if the ledger has none yet.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        vehicle: VehicleConfig,
        top: Replica,
        link: Link,
        driver: Driver,
        epoch: int,
        now: float,
    ) -> None:
        self.vehicle, self.driver = vehicle, driver
        self.plans = VehiclePlans(config, top.ledger, vehicle)
        self.tasks = VehicleTasks(vehicle.name, top, self.plans, config.levels)
        self.state: VehicleState | None = None
        """The newest that is not outdated."""
        self.heard_at = now
        """When it last was not silent."""
        self.trouble = SILENT
        """Why it takes no work."""
        self.activity = ''
        self.wait: Wait | None = None
        self._config, self._top, self._ledger, self._link = config, top, top.ledger, link
        self._name, self._key, self._epoch = vehicle.name, f'vehicle {vehicle.name}', epoch
        self._sender = Sender(vehicle, link, top)
        self.supervisor = Supervisor(vehicle, config.recovery.vehicle)
        self._state_at = self._rests_until = -math.inf
        self._arrival = -math.inf, -math.inf
        """When the newest state came, in steady time and in work time."""
        self._counts_from = now if vehicle.is_commanded else -math.inf
        """An earlier state does not count. One from before this term may be outdated in ways that
        the record does not show, and a commanded vehicle can be asked for a new one."""
        self.has_floor = False
        self._is_new = vehicle.name not in top.ledger.vehicles
        """It has never held floor, unlike one that an operator has taken away."""
        self._shown = ''
        """The newest of the ledger's orders that a state has had."""

    @property
    def is_waiting(self) -> bool:
        """A change of its record is under way."""
        return self._top.is_under_way(self._key)

    @property
    def record(self) -> VehicleRecord | None:
        return self._ledger.vehicles.get(self._name)

    @property
    def is_low(self) -> bool:
        """It has to charge before it takes other work."""
        state, vehicle = self.state, self.vehicle
        if state is None:
            return False
        return state.battery < (vehicle.charge_to if state.is_charging else vehicle.charge_below)

    def round(self, may_publish: bool, now: Instant) -> None:
        """Follow the vehicle's state, and decide what it does next."""
        if self.is_waiting:
            return
        self.plans.follow_areas(now.node)
        name, record = self._name, self._ledger.vehicles.get(self._name)
        heard, needs = self._news(now), vehicle_needs(self._config)
        load_m = self.state.load_radius_m if self.state and self.trouble != SILENT else None
        wanted = described(record, self.vehicle, heard.factsheet, needs, self._epoch, load_m)
        if record is None or wanted != record:
            self._commit(replace(wanted, revision=record.revision if record else 0), now)
            return
        self.driver.factsheet = heard.factsheet or self.driver.factsheet
        state = self._fresh_state(record, heard, now.work)
        pose = state.pose if state is not None else None
        if state is not None and pose is not None:
            self.driver.locate(record, state, pose, self.plans.lanes(), self._state_at)
        elif self.has_floor or self._is_new:
            base = heard.state.base if heard.state and not self.vehicle.is_commanded else ()
            self.driver.presume(record, base, self.plans.lanes(), now.work)
        self._is_new &= not self.has_floor
        self.supervisor.follow(record, state, self._state_at, now.work)
        self.trouble, self.activity = self._trouble(record, state), ''
        before, self.wait = self.wait, None
        change: dict[str, Any] = {}
        if self.vehicle.is_commanded:
            change = self._decide(record, state, now)
            self.wait = self.wait and self.wait.after(before, now.node)
        else:
            self.driver.stand()
        if change:
            self._commit(replace(record, **change), now)
        elif may_publish and self.vehicle.is_commanded:
            must_unplug = bool(state and state.is_charging and self.driver.must_unplug)
            self._sender.send(record, heard, state, must_unplug, now.work)
        if pose is not None:
            self.driver.report(self._ledger.floor.get(name), now.work)

    def _commit(self, record: VehicleRecord, now: Instant) -> None:
        record = replace(record, revision=record.revision + 1)
        self._top.propose(self._key, SetVehicle(self._name, record, now.node))

    def _news(self, now: Instant) -> Heard:
        """What the link has heard, in work time."""
        heard = self._link.news_of(self._name)
        if heard.state_at != self._arrival[0]:
            self._arrival = heard.state_at, heard.state_at - now.lag_s
        return dataclasses.replace(heard, state_at=self._arrival[1]) if now.lag_s else heard

    def _fresh_state(self, record: VehicleRecord, heard: Heard, now: float) -> VehicleState | None:
        """None while the vehicle is silent."""
        had_floor, self.has_floor = self.has_floor, self._name in self._ledger.floor
        if had_floor and not self.has_floor:  # an operator has taken it away
            self._counts_from, self.state = now, None
            self.driver.forget()
        is_current = heard.state_at >= self._counts_from
        is_heard = now - heard.state_at < self.vehicle.silent_s and not heard.is_offline
        if heard.state is None or not (self._link.speaker and is_current and is_heard):
            return None
        if not orders.is_outdated(heard.state, record):
            self.state = orders.with_edge(heard.state, record.order)
            self._state_at = heard.state_at
        if self.state is not None and orders.is_outdated(self.state, record):
            return None
        self.heard_at = now
        return self.state

    def _trouble(self, record: VehicleRecord, state: VehicleState | None) -> str:
        if state is None:
            return SILENT
        if self.driver.has_jumped:
            return (
                'reports a position that it cannot have reached, and holds its former floor too; '
                'if the position is right, run `muster floor clear` with its name'
            )
        if not self.vehicle.is_commanded:
            if state.pose is None:
                return 'is not localised'
            if state.lacks_nodes or (state.is_driving and not state.is_automatic):
                return 'drives a route that is not known, so robots cannot keep off it'
            return ''
        if broken := self._breakdown(state):
            return broken
        if state.is_estopped or record.is_stopped:
            is_sure = state.is_estopped or (state.is_paused and not state.is_driving)
            return 'is stopped by an emergency stop' if is_sure else 'has been told to stop'
        if words := self.supervisor.stays_paused:
            return f'does not end its pause: {words}'
        if state.nodes_left and record.open_order is None:
            return f"carries out the order {state.order_id[:64]!r}, which is not the team's"
        if state.is_paused and not record.halt:
            return 'is paused by somebody else (`muster estop --release` ends that)'
        return ''

    def _breakdown(self, state: VehicleState) -> str:
        """Why a vehicle needs a person."""
        if reason := self._ledger.vehicles[self._name].stop_reason:
            return reason
        for error in state.errors:
            if error.is_fatal:
                return f'has a fatal error: {error.words[:200]}'
        if unmet := self.driver.factsheet.unmet:
            return f'demands {unmet} in its factsheet; change that, or set control: watch'
        if not state.is_automatic:
            return 'is not in automatic mode'
        if state.pose is None:
            return 'is not localised'
        if not self.driver.is_on_lanes:
            return 'is on no lane that it may use'
        work = None if state.is_driving else self._ledger.vehicles[self._name].work
        if place := self.tasks.unreachable(work, state.pose):
            return f'stands where no lane that it may use leads to {place}'
        return self.supervisor.breakdown

    # Decisions. Each returns the fields of the record that are to change.

    def _decide(
        self, record: VehicleRecord, state: VehicleState | None, now: Instant
    ) -> dict[str, Any]:
        work, task = record.work, self.tasks.task_of(record.work)
        is_lost = now.work - self.heard_at >= GIVES_BACK_S
        unable = f'{self._name} {self.trouble}' if is_lost or (state and self.trouble) else ''
        self.tasks.give_back(work, unable, self.is_low, now.node)
        if change := self._halt(record, state):
            return change
        if state is None:
            self.driver.stand()
            if task is not None and is_lost and not task.spec.exclusive:
                self.tasks.end(task, Outcome.STOPPED, unable, now.node)
            return {}
        order = record.open_order
        standing, stops = Standing.UNDER_WAY, self._must_stop(record, state, task)
        if order is not None:
            if not record.stop_reason and (reason := self.supervisor.straying(order, state)):
                stop = {'is_stopped': True, 'halt': Halt.WANTED, 'stop_reason': reason}
                return stop | {'order': replace(order, is_cancelled=True)}
            waited_s = self._sender.waited_s(order, self._state_at)
            standing = orders.standing_of(order, state, self._shown == order.id, waited_s)
            if standing is Standing.UNSEEN:
                self._sender.note_unseen(order, now.work)
            if now.work < self._sender.late_copies_until:
                standing = Standing.UNSEEN
            self._shown = order.id if state.order_id == order.id else self._shown
            must_cancel = self._supervise(order, state, standing, now.work) or stops
            if change := self._settle(record, order, state, standing, must_cancel, now.work):
                return change
        elif work is not None and (task is None or stops or work.failure):
            self.driver.stand()
            if task is None:
                return {'work': None}
            self._end(task, work, state, now.node)
            return {}
        if work is None and (change := _loads(record, state)):
            return change
        if self.trouble or record.halt or stops or (order is not None and order.is_cancelled):
            self.driver.stand()
            self.activity = 'paused' if record.halt else 'stopping' if order else ''
            return {}
        aim, is_busy, change = self._aim(record, state, task, order is None, now)
        if change:
            return change
        if order is None:
            may_extend = now.work >= self._rests_until or bool(aim and aim.is_for_work)
        else:
            may_extend = standing is Standing.UNDER_WAY and self.vehicle.takes_updates
            may_extend &= state.update == order.update
            may_extend &= not orders.has_begun(state, order.action)
        self.driver.unplugs_itself = self._sender.has_tried_to_unplug(state, now.work)
        legs = (self.tasks.legs(task) or ()) if task else ()
        self.driver.load_speed = speed_aboard(
            self._config.load_kinds, self._ledger, self._name, legs
        )
        hold = self._ledger.floor.get(self._name)
        release = self.driver.drive(record, state, aim, hold, may_extend, is_busy, now.work)
        if self.driver.waits_for and not state.is_driving:
            self.wait = Wait(WaitKind.FLOOR, self.driver.waits_for)
        elif self.driver.lacks_route:
            self.wait = Wait(WaitKind.ROUTE, detail=self.activity)
        return {'order': release, 'orders': record.orders + (order is None)} if release else {}

    def _halt(self, record: VehicleRecord, state: VehicleState | None) -> dict[str, Any]:
        """Map pauses and emergency stops to the vehicle's pause."""
        duty, asked = self._ledger.duty, self._link.stops.pop(self._name, None)
        asked = Estop.STOP if self._name in self._link.held else asked
        is_stopped = asked is Estop.STOP or (record.is_stopped and asked is not Estop.RELEASE)
        is_holding = duty.pause is Pause.HOLDING and not duty.is_evacuating
        halt = record.halt
        if is_stopped or is_holding or self._name in duty.paused:
            halt = Halt.WANTED
        elif halt is Halt.WANTED or (asked is not None and (state is None or state.is_paused)):
            halt = Halt.ENDING
        elif state is not None and self._sender.is_settled(state, self._state_at):
            halt = Halt.NONE
        is_same = (is_stopped, halt) == (record.is_stopped, record.halt)
        reason = record.stop_reason if is_stopped else ''
        return {} if is_same else {'is_stopped': is_stopped, 'halt': halt, 'stop_reason': reason}

    def _supervise(
        self, order: Release, state: VehicleState, standing: Standing, now: float
    ) -> bool:
        """Whether an order is to be cancelled, because the vehicle does not follow it."""
        is_given_up = self.supervisor.gives_up(order, state, standing, self._sender.copies(order))
        if is_given_up and standing is Standing.UNDER_WAY:
            self.driver.avoid_ahead(now)
        return is_given_up or self.supervisor.ignores_pause

    def _must_stop(self, record: VehicleRecord, state: VehicleState, task: Task | None) -> bool:
        """Whether its attempt is to end. One that has a load waits for the vehicle's repair."""
        work, order = record.work, record.open_order
        if work is None or task is None:
            return work is not None
        if task.trouble or self.tasks.legs(task) is None:
            return True
        has_action = order is not None and order.released_action is not None
        return bool(self._breakdown(state)) and not (has_action or self.tasks.has_load(task, work))

    def _settle(
        self,
        record: VehicleRecord,
        order: Release,
        state: VehicleState,
        standing: Standing,
        stops: bool,
        now: float,
    ) -> dict[str, Any]:
        """Record the end of an order with what it has done for the task, or cancel it."""
        work, status = record.work, orders.status_of(order, state)
        mine, action = work if order.is_for_work else None, order.released_action
        if standing in (Standing.UNSEEN, Standing.UNDER_WAY):
            is_due = stops and not order.is_cancelled
            return {'order': replace(order, is_cancelled=True)} if is_due else {}
        if standing is Standing.REFUSED:
            if order.is_cancelled:
                return {}
            self._rests_until = now + REST_S
            refusal = f'has refused its order: {orders.refusal_of(order, state)}'
            if mine is None:
                self.supervisor.give_up(refusal)
            work = replace(mine, failure=f'{self._name} {refusal}') if mine else work
            return {'order': replace(order, is_cancelled=True), 'work': work}
        self.supervisor.ended(order, state, standing, now)
        load, is_there = record.load, orders.shows(state, order.message) and not state.nodes_left
        is_there &= state.last_sequence == order.nodes[-1].sequence
        if mine is None:
            self._rests_until = now + REST_S if action and not state.is_charging else -math.inf
        elif status is ActionStatus.FINISHED or (standing is Standing.ARRIVED and not action):
            work, load = replace(mine, leg=mine.leg + 1), self.tasks.load_after(mine, load)
        elif action is not None and status is None and (is_there or not order.is_cancelled):
            what = 'reports nothing of it' if is_there else 'has lost its order'
            failure = f'{self._name} may have done its {action.type}, but {what}'
            work = replace(mine, failure=failure, may_repeat=False)
            load = self.tasks.load_after(mine, load, is_sure=False)
        elif action is not None and not order.is_cancelled:
            words = self.supervisor.words(order, state)
            work = replace(mine, failure=f'{action.type} failed on {self._name}: {words}')
        return {'order': replace(order, is_over=True), 'work': work, 'load': load}

    def _end(self, task: Task, work: Work, state: VehicleState, now: float) -> None:
        legs = self.tasks.legs(task)
        if legs is not None and work.leg >= len(legs):
            self.tasks.end(task, Outcome.SUCCEEDED, '', now)
        elif work.failure:
            self.tasks.fail(task, work, now)
        elif task.trouble:
            self.tasks.end(task, Outcome.STOPPED, task.trouble, now)
        else:
            reason = self._breakdown(state) or 'cannot do it on this site'
            self.tasks.end(task, Outcome.ROBOT_FAILED, f'{self._name} {reason}', now)

    def _aim(
        self,
        record: VehicleRecord,
        state: VehicleState,
        task: Task | None,
        is_idle: bool,
        now: Instant,
    ) -> tuple[Aim | None, bool, dict[str, Any]]:
        """Where the vehicle is to go, whether it is at work where it stands, and a change."""
        work, is_filling = record.work, state.is_charging and self.is_low
        assert state.pose is not None
        if state.edge and (end := self.plans.lanes().place_at(state.edge[-1])):
            self.activity = f'driving on to {end}'  # It knows where it is only at a node.
            return Aim((end,)), False, {}
        if self._ledger.duty.is_evacuating:
            self.activity, aim = 'evacuating', Aim(self._refuges(state.pose))
            stays = state.is_charging or not aim.places or self.driver.is_at(aim)
            return None if stays else aim, stays, {}
        if work is None or task is None:
            if work := self.tasks.next_work(state.pose, self.is_low, now.node):
                return None, False, {'work': work}
            if state.is_charging or not (self.is_low and self.vehicle.charger):
                self.activity = 'charging' if state.is_charging else ''
                return None, is_filling, {}
            self.activity, action = 'going to charge', record.actions.get(CHARGE, START_CHARGING)
            return Aim((self.vehicle.charger,), (action, '')), False, {}
        legs = self.tasks.legs(task) or ()
        if work.leg >= len(legs):
            self.tasks.end(task, Outcome.SUCCEEDED, '', now.node)
            return None, True, {}
        leg = legs[work.leg]
        self.activity = f'{leg.kind} {leg.place}'.strip()
        if self.tasks.is_called_back(task, leg):
            return None, True, {'work': replace(work, leg=work.leg + 1)}
        if not self.tasks.is_cleared(task, leg, now):
            may_leave = leg.kind == MEET and work.leg > 0 and may_leave_meeting(self._ledger, task)
            leaves = may_leave and self.driver.courtesy.must_leave(now.work)
            return None, True, {'work': replace(work, leg=work.leg - 1)} if leaves else {}
        if self.driver.courtesy.stays_away(lacks_partner(self._ledger, task), now.work):
            self.activity = 'making room'
            return None, False, {}
        done = {'work': replace(work, leg=work.leg + 1)} if is_idle else {}
        if leg.kind == FILL or leg.kind in WAITS:
            return None, True, {} if leg.kind == FILL and is_filling else done
        places = (leg.place,) if leg.place else tuple(self.plans.lanes().entries(state.pose))
        aim = Aim(places, (leg.action, leg.parameters) if leg.action else None, True)
        is_done = aim.action is None or (leg.kind == CHARGE and state.is_charging)
        return aim, False, done if is_done and self.driver.is_at(aim) else {}

    def _refuges(self, here: Pose2D) -> tuple[str, ...]:
        """The first group of evacuation places that the vehicle can reach, or else its home."""
        lanes = self.plans.lanes()
        groups = [tuple(map(lanes.place_at, poses)) for poses in self._config.evacuation_places]
        starts = lanes.entries(here)
        for places in (*groups, (self.vehicle.home,)):
            if found := tuple(one for one in places if one and lanes.connects(starts, one)):
                return found
        return ()


def _loads(record: VehicleRecord, state: VehicleState) -> dict[str, Any]:
    """The change to the record of an idle vehicle's loads. What it reports counts, if it does."""
    load = None if state.loads == 0 else record.load
    is_full = (int(load is not None) if state.loads is None else state.loads) >= record.most_loads
    is_same = (load, is_full) == (record.load, record.is_full)
    return {} if is_same else {'load': load, 'is_full': is_full}
