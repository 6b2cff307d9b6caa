# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A vehicle that follows VDA 5050 2.1, written from the specification and not from our controller.
Its habits are the exceptions.

It does no I/O: commands and the time go in, and its messages come out. It knows nothing of its
link, so when it is cut off it finishes its base. It senses no obstacles.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable
from dataclasses import dataclass, field

from msgspec.structs import replace

from muster.core.services.vehicles.types.messages import (
    AT_NODE_M,
    CANCEL_ORDER,
    FACTSHEET_REQUEST,
    START_CHARGING,
    START_PAUSE,
    STATE_REQUEST,
    STOP_CHARGING,
    STOP_PAUSE,
    Action,
    ActionStatus,
    Connection,
    Factsheet,
    InstantAction,
    OrderNode,
    VehicleCommand,
    VehicleError,
    VehicleNews,
    VehicleOrder,
    VehicleState,
)
from muster.core.types import Pose2D, separation
from muster.extensions.vehicles.rules.orders import has_moved
from muster.extensions.vehicles.simulation.habits import Habits

ARRIVED_M = 0.08
"""[m] from a node at which a vehicle that is moved from outside has reached it."""
TOUCHED = VehicleError('bumperTouched', 'It has touched a robot.', is_fatal=True)
"""Reported by a vehicle in PyBullet."""
OBSTACLE = VehicleError('obstacle', 'Something is in its way.')
EMPTY_BATTERY = VehicleError('batteryEmpty', 'The battery is empty.', is_fatal=True)


@dataclass(frozen=True)
class VehicleTraits:
    """What a vehicle truly is, whatever the team file says."""

    speed: float = 1.0
    """[m/s] at most."""
    radius_m: float = 0.35
    payload_kg: float = 50.0
    actions: tuple[str, ...] = ('pick', 'drop', START_CHARGING)
    """The action types that it can do at a node."""
    action_s: float = 3.0
    stops_at_once: bool = True
    """If not, it drives on to the next node after `cancelOrder`, and ends a running action."""
    range_m: float = 5000.0
    """[m] that it drives on a full battery."""
    charge_s: float = 60.0
    """[s] in which an empty battery fills."""
    state_period_s: float = 30.0
    """[s] between two states while nothing changes but its position and its battery."""
    habits: Habits = field(default_factory=Habits)


class ModelledVehicle:
    """Call `advance` about ten times a second, and publish what the methods return.

    To move it from outside, drive its body towards `target` at `speed`, and give `advance` the
    body's pose.
    """

    def __init__(
        self, pose: Pose2D, traits: VehicleTraits | None = None, battery: float = 1.0
    ) -> None:
        self.pose = pose
        self.traits = traits or VehicleTraits()
        self.battery = battery
        self.done: list[Action] = []
        """Every action that it has finished at a node. One that was done twice is here twice."""
        self.refused: list[tuple[VehicleOrder, VehicleError]] = []
        self.lost_orders: list[str] = []
        """Those that it has forgotten in a restart or a change of mode."""
        self.running: Action | None = None
        self.fault: VehicleError | None = None
        """An error that it reports until it is taken away. A fatal one stops it."""
        self.loads = 0
        self.load_actions = ('pick', 'drop')
        self.reach_m = AT_NODE_M
        """[m] that it may be from the first node of the order that it takes next."""
        self.may_face_away = True
        """Whether that node lets it have any orientation."""
        self.bends_of: Callable[[str, str], list[Pose2D]] = lambda start, end: []
        """The curve between two nodes, as its layout has it."""
        self.is_estopped = self.is_deaf = self.is_blocked = False
        self.fails_next_action = False
        self.is_automatic = True
        self.is_paused = self.is_charging = False
        self._now = self._reported_at = self._worked_s = 0.0
        self._forget_order()

    @property
    def base(self) -> tuple[Pose2D, ...]:
        """The released nodes that it has yet to reach."""
        return self._line([node for node in self._nodes if node.is_released])

    @property
    def route(self) -> tuple[Pose2D, ...]:
        """Its base and its horizon."""
        return self._line(self._nodes)

    @property
    def nodes(self) -> tuple[OrderNode | None, tuple[OrderNode, ...]]:
        """The node that it has reached last, and those that it has yet to reach."""
        return self._last, tuple(self._nodes)

    @property
    def is_held(self) -> bool:
        """It is paused, broken, blocked or stopped."""
        is_broken = self.fault is not None and self.fault.is_fatal
        is_stopped = self.is_paused or self.is_estopped or self.is_blocked
        return is_stopped or is_broken or self.battery <= 0.0

    @property
    def target(self) -> Pose2D | None:
        """The node to which it drives now; None while it must stand."""
        if self.is_held or self.running is not None or not self._nodes:
            return None
        if not (self._nodes[0].is_released or self.traits.habits.drives_horizon):
            return None
        return self._line(self._nodes[:1])[0]

    @property
    def speed(self) -> float:
        """[m/s] at which it drives now."""
        if self.target is None:
            return 0.0
        return min(self.traits.speed, self._nodes[0].speed or math.inf)

    @property
    def factsheet(self) -> Factsheet:
        traits = self.traits
        return Factsheet(
            speed=traits.speed,
            radius_m=traits.radius_m,
            payload_kg=traits.payload_kg,
            actions=traits.actions,
        )

    @property
    def state(self) -> VehicleState:
        return VehicleState(
            order_id=self._order_id,
            update=self._update,
            last_sequence=self._last.sequence if self._last else 0,
            pose=self.pose,
            base=self.base,
            nodes_left=len(self._nodes),
            actions=dict(self._statuses),
            is_driving=self.target is not None,
            is_paused=self.is_paused,
            is_automatic=self.is_automatic,
            is_estopped=self.is_estopped,
            battery=self.battery,
            is_charging=self.is_charging,
            errors=self._errors,
            loads=self.loads,
        )

    def connect(self) -> list[VehicleNews]:
        """Return what it publishes when it has reached the broker."""
        return [Connection(True), self.factsheet, *self._report(is_asked=True)]

    def take(self, command: VehicleCommand) -> list[VehicleNews]:
        """Obey, ignore or refuse a command."""
        if isinstance(command, VehicleOrder):
            self._take_order(command)
            return self._report()
        if command.id not in self._statuses:
            self._statuses[command.id] = self._do_at_once(command)
            self._end_cancellation()
        is_asked = command.type == STATE_REQUEST and self.traits.habits.answers_state_requests
        sheet = [self.factsheet] if command.type == FACTSHEET_REQUEST else []
        return [*sheet, *self._report(is_asked)]

    def advance(self, now: float, pose: Pose2D | None = None) -> list[VehicleNews]:
        """Let the time pass. With a `pose`, the vehicle is there and does not move itself."""
        seconds, self._now = now - self._now, now
        if self.is_charging:
            self.battery = min(1.0, self.battery + seconds / self.traits.charge_s)
        if self.running is not None and not self.is_held:
            self._work(self.running, seconds)
        elif pose is None:
            self._drive(seconds)
        if pose is not None:
            self._move_to(pose)
            if (target := self.target) is not None and separation(pose, target) <= ARRIVED_M:
                self._pass(target)
        self._end_cancellation()
        return self._report()

    def set_automatic(self, is_automatic: bool) -> None:
        """Switch between automatic and manual mode, which clears the order (section 6.10.6)."""
        if is_automatic != self.is_automatic:
            self.is_automatic = is_automatic
            self.lost_orders.append(self._order_id)
            self._forget_order()

    def restart(self) -> None:
        """Switch it off and on. It keeps only its position and its charge."""
        self.is_paused = self.is_charging = False
        self.lost_orders.append(self._order_id)
        self._forget_order()

    def _forget_order(self) -> None:
        self._order_id, self._update = '', 0
        self._last: OrderNode | None = None
        self._nodes: list[OrderNode] = []
        self._bends_passed = 0
        self._waiting: dict[int, Action] = {}
        """By the sequence number of their nodes."""
        self._statuses: dict[str, ActionStatus] = {}
        self._cancellations: list[str] = []
        self._warning: VehicleError | None = None
        self._reported: tuple[object, ...] = ()
        self.running = None

    def put_on(self, place: str, pose: Pose2D) -> None:
        """A person has towed it to a node, and has told it so."""
        sequence = self._last.sequence if self._last is not None else 0
        self.pose, self._last = pose, OrderNode(place, sequence, pose, True)

    @property
    def _errors(self) -> tuple[VehicleError, ...]:
        empty = EMPTY_BATTERY if self.battery <= 0.0 else None
        obstacle = OBSTACLE if self.is_blocked else None
        return tuple(
            one for one in (self.fault, empty, obstacle, self._warning) if one is not None
        )

    @property
    def _is_busy(self) -> bool:
        return bool(self._nodes) or self.running is not None

    # Orders (section 6.6.2, figure 8)

    def _take_order(self, order: VehicleOrder) -> None:
        is_update = order.id == self._order_id
        if not self.traits.habits.takes_updates:
            if is_update and self._is_busy:
                return
            is_update, order = False, replace(order, update=0)
        if self.is_deaf or (is_update and order.update == self._update):
            return
        objection = self._objection(order) or (
            self._objection_to_update(order) if is_update else self._objection_to_new(order)
        )
        if objection is not None:
            self._warning = VehicleError(*objection, is_refusal=True, order_id=order.id)
            self.refused.append((order, self._warning))
            return
        if not is_update:
            self._forget_order()
        self._order_id, self._update, self._warning = order.id, order.update, None
        first, *rest = order.nodes
        self._nodes = [*(node for node in self._nodes if node.is_released), *rest]
        for sequence in [one for one in self._waiting if one > first.sequence]:
            del self._statuses[self._waiting.pop(sequence).id]
        # The stitching node keeps the actions that it was first sent with.
        if order.action is not None and (rest or not is_update):
            self._waiting[order.nodes[-1].sequence] = order.action
            self._statuses[order.action.id] = ActionStatus.WAITING
        if not is_update:
            self._reach(first)

    def _objection(self, order: VehicleOrder) -> tuple[str, str] | None:
        if not (order.nodes and order.nodes[0].is_released):
            return 'validationError', 'The order does not begin with a released node.'
        for one, following in itertools.pairwise(order.nodes):
            if following.sequence != one.sequence + 2:
                return 'validationError', 'The sequence numbers are not consecutive.'
            if following.is_released and not one.is_released:
                return 'validationError', 'A released node follows the horizon.'
        if order.action is not None and order.action.type not in self.traits.actions:
            return 'orderError', f'The vehicle cannot do {order.action.type}.'
        if not self.is_automatic:
            return 'orderError', 'The vehicle is in manual mode.'
        return None

    def _objection_to_new(self, order: VehicleOrder) -> tuple[str, str] | None:
        if order.nodes[0].sequence and self.traits.habits.takes_updates:
            return 'validationError', 'The first node of a new order has sequence number 0.'
        if self._is_busy:
            return 'orderError', f'The vehicle is still executing {self._order_id}.'
        if self.is_charging and not self.traits.habits.charges_by_contact:
            return 'orderError', 'The vehicle is charging.'
        first = order.nodes[0].pose
        if separation(self.pose, first) > self.reach_m:
            return 'noRouteError', 'The first node is out of reach.'
        if not self.may_face_away and has_moved(self.pose, replace(self.pose, yaw=first.yaw)):
            return 'noRouteError', 'The first node has another orientation.'
        return None

    def _objection_to_update(self, order: VehicleOrder) -> tuple[str, str] | None:
        if order.update < self._update:
            return 'orderUpdateError', f'The vehicle already has update {self._update}.'
        if self._cancellations:
            return 'orderUpdateError', 'The order is being cancelled.'
        end = next((node for node in reversed(self._nodes) if node.is_released), self._last)
        if self.traits.habits.stitches_after_horizon and self._nodes:
            end = self._nodes[-1]
        first = order.nodes[0]
        if end is None or (end.place, end.sequence) != (first.place, first.sequence):
            return 'orderUpdateError', 'The update does not begin at the end of the base.'
        return None

    # Driving and working

    def _drive(self, seconds: float) -> None:
        while (target := self.target) is not None:
            here, metres = self.pose, separation(self.pose, target)
            share = min(1.0, self.speed * seconds / metres) if metres else 1.0
            dx, dy = target.x - here.x, target.y - here.y
            yaw = math.atan2(dy, dx) if metres else here.yaw
            seconds = max(0.0, seconds - metres / self.speed)
            self._move_to(Pose2D(here.x + share * dx, here.y + share * dy, yaw, here.level))
            if share < 1.0:
                return
            self._pass(target)
            if self.running is not None:
                self.pose = replace(self.pose, yaw=target.yaw)

    def _move_to(self, pose: Pose2D) -> None:
        self.battery = max(0.0, self.battery - separation(self.pose, pose) / self.traits.range_m)
        self.is_charging &= separation(self.pose, pose) < 1e-3
        self.pose = pose

    def _line(self, nodes: list[OrderNode]) -> tuple[Pose2D, ...]:
        """Through the next nodes, and the bends before them that it has yet to pass."""
        pairs = itertools.pairwise((self._last, *nodes) if self._last else ())
        line = [at for a, b in pairs for at in (*self.bends_of(a.place, b.place), b.pose)]
        return tuple(line[self._bends_passed :])

    def _pass(self, target: Pose2D) -> None:
        if target is self._nodes[0].pose:
            self._reach(self._nodes.pop(0))
        else:
            self._bends_passed += 1

    def _reach(self, node: OrderNode) -> None:
        self._last, self._bends_passed = node, 0
        if (action := self._waiting.pop(node.sequence, None)) is not None:
            self.running, self._worked_s = action, 0.0
            self._statuses[action.id] = ActionStatus.RUNNING

    def _work(self, action: Action, seconds: float) -> None:
        self._worked_s += seconds
        if self._worked_s < self.traits.action_s:
            return
        self.running = None
        if self.fails_next_action:
            self.fails_next_action = False
            self._statuses[action.id] = ActionStatus.FAILED
            return
        self._statuses[action.id] = ActionStatus.FINISHED
        self.is_charging = action.type == START_CHARGING
        pick, drop = self.load_actions
        self.loads = max(0, self.loads + (action.type == pick) - (action.type == drop))
        self.done.append(action)

    # Instant actions (sections 6.6.3 and 6.8)

    def _do_at_once(self, action: InstantAction) -> ActionStatus:
        if action.type == CANCEL_ORDER:
            return self._cancel(action.id)
        if action.type in (START_PAUSE, STOP_PAUSE):
            self.is_paused = action.type == START_PAUSE
        elif action.type == STOP_CHARGING and self.traits.habits.charges_by_contact:
            return ActionStatus.FAILED
        elif action.type == STOP_CHARGING or (action.type == START_CHARGING and not self._is_busy):
            self.is_charging = action.type == START_CHARGING
        elif action.type not in (STATE_REQUEST, FACTSHEET_REQUEST):
            return ActionStatus.FAILED
        return ActionStatus.FINISHED

    def _cancel(self, action_id: str) -> ActionStatus:
        if not self._is_busy:
            self._warning = VehicleError('noOrderToCancel')
            return ActionStatus.FAILED
        failed = list(self._waiting.values())
        self._waiting.clear()
        drives_on = not self.traits.stops_at_once and self.target is not None
        self._nodes = self._nodes[:1] if drives_on else []
        if self.running is not None and self.traits.stops_at_once:
            failed.append(self.running)
            self.running = None
        self._statuses.update((action.id, ActionStatus.FAILED) for action in failed)
        self._cancellations.append(action_id)
        return ActionStatus.RUNNING

    def _end_cancellation(self) -> None:
        while self._cancellations and not self._is_busy:
            self._statuses[self._cancellations.pop()] = ActionStatus.FINISHED

    def _report(self, is_asked: bool = False) -> list[VehicleNews]:
        """Return the state if one of the events of section 6.10 has happened, or it is due."""
        facts = (
            *(self._order_id, self._update, self._last, len(self._nodes), self.target is None),
            *(dict(self._statuses), self._errors, len(self.refused)),
            *(self.is_paused, self.is_automatic, self.is_estopped, self.is_charging, self.loads),
        )
        is_news = facts != self._reported and self.traits.habits.reports_events
        is_due = self._now - self._reported_at >= self.traits.state_period_s
        if not (is_news or is_asked or is_due):
            return []
        self._reported, self._reported_at = facts, self._now
        return [self.state]
