# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I14, the guarantee for vehicles, which is weaker than that for robots.

- Every order that is published has been committed, and a watched vehicle is sent nothing.
- No action of a task's step is done twice, and a task that is done has had all its actions.
- A vehicle that is full with the load of an unfinished task picks for no other.
- A vehicle refuses no order, unless it has lost its own or is in manual mode.
- Nobody is granted floor that a vehicle is on or has been released.
- An exclusive task leaves a vehicle only after the vehicle has reported the end of its order.

The last two hold however long a vehicle is silent, until an operator clears its floor.
"""

from __future__ import annotations

import itertools
from collections.abc import Iterator
from dataclasses import dataclass, field
from functools import partial

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.floor import geometry
from muster.core.floor.messages import Hold
from muster.core.ledger.commands import ClearFloor, Command, SetFloor
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.missions import CHARGE, DROP, PICK
from muster.core.services.vehicles.types.messages import (
    AT_NODE_M,
    Action,
    ActionStatus,
    VehicleCommand,
    VehicleOrder,
    VehicleState,
)
from muster.core.services.vehicles.types.work import CARRY
from muster.core.types import Pose2D, RobotId, TaskId, TaskState, separation
from muster.extensions.vehicles.simulation.fleet import Fleet
from muster.invariants.separation import TOUCH_M
from muster.simulation.referees.judge import Judge
from muster.simulation.robot import Surroundings


@dataclass
class _Attempt:
    """What has been released to a vehicle for one attempt."""

    task_id: TaskId
    number: int
    orders: set[str] = field(default_factory=set)
    published_at: float = 0.0
    """When the newest of their updates was first published."""


@dataclass
class _Seen:
    """What is known of one vehicle."""

    committed: set[VehicleOrder] = field(default_factory=set)
    published: set[VehicleOrder] = field(default_factory=set)
    attempt: _Attempt | None = None
    picked_for: TaskId = ''
    """The task of its last pick, unless that has been done."""


class VehicleReferee(Judge):
    """Judges by what vehicles truly do, and by what the ledger has committed."""

    def __init__(self, shared: Surroundings, config: CoordinatorConfig, fleet: Fleet) -> None:
        self._agenda, self._config, self._fleet = shared.agenda, config, fleet
        self._bites, self._fail = shared.bites, partial(shared.referee.fail, 'I14')
        self._seen = {name: _Seen() for name, one in config.vehicles.items() if one.is_commanded}
        self._steps: dict[str, tuple[TaskId, int, Pose2D]] = {}
        """By the id of an action: the task and the step that it is for, and where."""
        self._done: set[tuple[TaskId, int, str]] = set()
        self._holds: dict[RobotId, Hold] = {}
        fleet.links.on_published = self._published
        fleet.on_order, fleet.on_action = self._ordered, self._acted

    def decided(self, command: Command | None, ledger: Ledger) -> None:
        """The team has agreed on an entry."""
        if isinstance(command, ClearFloor) and command.robot in self._seen:
            self._forget_attempt(command.robot, ledger)
        if isinstance(command, SetFloor):
            for holder, hold in command.holds.items():
                self._check_floor(holder, hold, ledger)
        for name, seen in self._seen.items():
            self._check_attempt(name, seen, ledger)
            record = ledger.vehicles.get(name)
            if record is None or record.order is None or record.order.message in seen.committed:
                continue
            order, work = record.order, record.work
            seen.committed.add(order.message)
            if work is None or not order.is_for_work:
                continue
            task = ledger.tasks[work.task_id]
            seen.attempt = seen.attempt or _Attempt(task.id, work.attempt)
            seen.attempt.orders.add(order.id)
            if order.action is not None:
                step = task.progress.step if task.progress is not None else 0
                self._steps[order.action.id] = task.id, step, order.nodes[-1].pose

    def _published(self, sender: RobotId, name: RobotId, command: VehicleCommand) -> None:
        if name not in self._seen:
            self._fail(f'{sender} sends a command to {name}, which the team only watches')
        if isinstance(command, VehicleOrder):
            # The commit that allows it is seen only after the sender's effects.
            self._agenda.after(0.0, partial(self._check_committed, sender, name, command))

    def _check_committed(self, sender: RobotId, name: RobotId, order: VehicleOrder) -> None:
        seen = self._seen[name]
        if order not in seen.committed:
            self._fail(f'{sender} publishes {_named(order)} for {name}, which is not committed')
        if order not in seen.published and seen.attempt and order.id in seen.attempt.orders:
            seen.attempt.published_at = self._agenda.now
        seen.published.add(order)

    def _ordered(self, name: RobotId, order: VehicleOrder, refusal: str) -> None:
        vehicle = self._fleet.vehicles[name]
        if not refusal:
            return
        if order.id in vehicle.lost_orders or not vehicle.is_automatic:
            self._bites['orders refused after a restart or in manual mode'] += 1
        else:
            self._fail(f'{name} refuses {_named(order)}: {refusal}')

    def _acted(self, name: RobotId, action: Action) -> None:
        self._bites[f'actions of vehicles: {action.type}'] += 1
        if action.id not in self._steps:
            return
        task_id, step, at = self._steps[action.id]
        if separation(at, self._fleet.vehicles[name].pose) > AT_NODE_M:
            self._fail(f'{name} does {action.type} for {task_id} away from its node')
        if (task_id, step, action.type) in self._done and action.type in self._moving(name):
            self._fail(f'{name} does {action.type} for step {step} of {task_id} a second time')
        self._done.add((task_id, step, action.type))
        if action.type == self._moving(name)[0]:
            seen, most = self._seen[name], self._config.vehicles[name].most_loads or 1
            if self._fleet.vehicles[name].loads > most and seen.picked_for not in ('', task_id):
                self._fail(f'{name} picks for {task_id} with the load of {seen.picked_for}')
            seen.picked_for = task_id

    def _moving(self, name: RobotId) -> tuple[str, str]:
        """A vehicle's action types that move a load."""
        actions = self._config.vehicles[name].actions or {}
        return actions.get(PICK, PICK), actions.get(DROP, DROP)

    def _forget_attempt(self, name: RobotId, ledger: Ledger) -> None:
        """An operator has taken a vehicle off the floor, and has seen to its load."""
        attempt = self._seen[name].attempt
        if attempt is not None and not ledger.holds(name, attempt.task_id, attempt.number):
            self._done = {one for one in self._done if one[0] != attempt.task_id}
            self._seen[name].attempt = None

    def _check_attempt(self, name: RobotId, seen: _Seen, ledger: Ledger) -> None:
        attempt = seen.attempt
        if attempt is None or ledger.holds(name, attempt.task_id, attempt.number):
            return
        seen.attempt, task = None, ledger.tasks[attempt.task_id]
        if task.state is TaskState.DONE and name in task.ended:
            self._bites['tasks done by vehicles'] += 1
            seen.picked_for = ''
            for step, kind in self._actions_of(task, name):
                if (task.id, step, kind) not in self._done:
                    self._fail(f'{task.id} is done without the {kind} of its step {step}')
        if task.state.is_final or not task.spec.exclusive:
            return
        heard_at, heard = self._fleet.states.get(name, (0.0, VehicleState()))
        states = heard, self._fleet.vehicles[name].state
        is_at_it = any(one.order_id in attempt.orders and _is_busy(one) for one in states)
        if is_at_it or heard_at < attempt.published_at:
            self._fail(f'{task.id} is taken from {name}, which has not reported its end')

    def _actions_of(self, task: Task, name: RobotId) -> Iterator[tuple[int, str]]:
        """The steps of a task's last attempt that need an action, with its type."""
        spec, (pick, drop) = task.spec, self._moving(name)
        types = {PICK: (pick,), DROP: (drop,), CARRY: (pick, drop)}
        types |= {kind: (x,) for kind, x in (self._config.vehicles[name].actions or {}).items()}
        types.pop(CHARGE, None)  # a vehicle that charges already gets no order for it
        for step, kind in enumerate([one.kind for one in spec.steps] or [spec.kind]):
            if step >= spec.first_step:
                yield from ((step, one) for one in types.get(kind, ()))

    def _check_floor(self, holder: RobotId, hold: Hold, ledger: Ledger) -> None:
        """Only a new grant is judged: a record also has floor that was given back since."""
        before, self._holds[holder] = self._holds.get(holder), hold
        vehicles = self._fleet.vehicles
        is_watched = holder in vehicles and holder not in self._seen
        if is_watched or before is None or hold.number <= before.number:
            return
        radius_m = vehicles[holder].traits.radius_m if holder in vehicles else TOUCH_M / 2
        strips = [one for one in hold.strips if one not in before.strips]
        for name, strip in itertools.product(self._seen, strips):
            vehicle = vehicles[name]
            is_on_level = not strip.level or vehicle.pose.level in ('', strip.level)
            if name == holder or name not in ledger.floor or not is_on_level:
                continue
            if not self._fleet.broker.is_linked(name):
                self._bites['grants while a vehicle was silent'] += 1
            reach_m = radius_m + vehicle.traits.radius_m
            base = [complex(at.x, at.y) for at in (vehicle.pose, *vehicle.base)]
            if abs(strip.line[0] - base[0]) < reach_m:
                continue  # they began so close, or the checker of contacts has ended the run
            pairs = itertools.product(geometry.segments(base), geometry.segments(strip.line))
            if any(geometry.between(*one, *other) < reach_m for one, other in pairs):
                self._fail(f'{holder} is granted floor that {name} is on or has been released')


def _is_busy(state: VehicleState) -> bool:
    return bool(state.nodes_left) or ActionStatus.RUNNING in state.actions.values()


def _named(order: VehicleOrder) -> str:
    return f'update {order.update} of {order.id}'
