# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds a vehicle's dialect by trying an order, an update, a pause and a cancellation on it.

It does no I/O. The orders lead a few centimetres straight ahead, so the vehicle hardly moves.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Callable, Generator, Iterator
from dataclasses import dataclass
from typing import Any, TypeAlias, TypeVar

from muster.core.services.vehicles.types.events import VehicleHeard
from muster.core.services.vehicles.types.messages import (
    CANCEL_ORDER,
    START_PAUSE,
    STATE_REQUEST,
    STOP_PAUSE,
    ActionStatus,
    InstantAction,
    OrderNode,
    VehicleCommand,
    VehicleOrder,
    VehicleState,
)
from muster.core.services.vehicles.types.short_ids import IdKind
from muster.core.types import Pose2D
from muster.extensions.vehicles.rules import orders
from muster.extensions.vehicles.vda5050.codec import Codec, Publication
from muster.runtime.files.vehicles.dialect import CONTROLS, PRESETS, Dialect
from muster.runtime.files.vehicles.section import Vda5050Entry, VehicleEntry
from muster.runtime.files.world_file import World

STEP_M = 0.05
ANSWER_S, SETTLE_S = 2.0, 2.0
"""[s] from a command to the first state that may show it, and that a vehicle gets to drive."""
ASK_S, SILENT_S = 2.5, 35.0
"""[s] without a state after which it is asked for one, and the trial ends."""
PROBED = ('instant_key', 'theta', 'blocking', 'horizon', 'updates')
"""The fields of a dialect that a trial finds out."""
_Result = TypeVar('_Result')
Steps: TypeAlias = Generator[Publication | None, None, _Result]
"""Yields each message that is to be published, and None when it waits."""


class TrialError(Exception):
    """The vehicle is not fit for a trial, or is heard no more."""


@dataclass(frozen=True)
class Outcome:
    """What has worked."""

    dialect: Dialect
    takes_orders: bool
    pauses: bool = False
    cancels: bool = False
    words: str = ''
    """The vehicle's newest error."""

    @property
    def entry(self) -> str | dict[str, Any]:
        """The value of `dialect` in the team file: the name of a preset, if one fits."""
        found = self.dialect.model_dump(include=set(PROBED))
        for name in PRESETS:
            preset = Dialect.model_validate(name)
            is_alike = preset.name_of(START_PAUSE) == self.dialect.name_of(START_PAUSE)
            needs = preset.model_dump(include=set(PROBED))
            if is_alike and found == needs | ({} if preset.updates else {'theta': found['theta']}):
                return name
        return self.dialect.model_dump(exclude_defaults=True, mode='json')


class Trial:
    """Give `take` every message of the broker, and advance `run` between them.

    Parameters
    ----------
    clock : gives the Unix time.
    name : begins the ids of its orders and actions, and was never used before.
    """

    def __init__(
        self,
        section: Vda5050Entry,
        vehicle: VehicleEntry,
        world: World,
        clock: Callable[[], float],
        name: str,
    ) -> None:
        self._vehicle, self._clock = vehicle, clock
        self._ids = (f'{name}-{number}' for number in itertools.count(1))
        self._codec = Codec(section.model_copy(update={'vehicles': (vehicle,)}), world)
        self._dialect = Dialect()
        self._state, self._state_at = VehicleState(), -math.inf

    @property
    def topics(self) -> tuple[str, ...]:
        """The topics to subscribe to."""
        return self._codec.topics

    def take(self, message: Publication) -> None:
        """Take a message of the broker."""
        heard = self._codec.decode(message, self._clock())
        if isinstance(heard, VehicleHeard) and isinstance(heard.news, VehicleState):
            self._state, self._state_at = heard.news, self._clock()

    def run(self) -> Steps[Outcome]:
        """Raises TrialError. Orders come first, since a typed bridge may crash on an instant
        action in another dialect, and they tell which is likely."""
        yield from self._until(lambda: True, 0.0)
        _require_idle(self._state)
        for theta in ('at_actions', 'always'):
            self._use(theta=theta)
            if order := (yield from self._try_order(has_horizon=True)):
                break
        else:
            return Outcome(self._dialect, False, words=self._words)
        yield from self._until(lambda: not self._state.nodes_left, SETTLE_S)
        has_horizon = bool(self._state.nodes_left) and (yield from self._try_update(order))
        if not (has_horizon or self._state.nodes_left):
            self._use(horizon=False, updates=(yield from self._try_update(order, first=1)))
        elif not has_horizon:
            self._use(horizon=False)
        pauses = yield from self._find_pause()
        cancels = yield from self._try_cancel()
        if cancels and not has_horizon and self._dialect.updates:
            order = yield from self._try_order(has_horizon=False)
            self._use(updates=bool(order and (yield from self._try_update(order, first=1))))
        return Outcome(self._dialect, True, pauses, cancels, self._words)

    @property
    def _words(self) -> str:
        return self._state.errors[-1].words if self._state.errors else ''

    def _use(self, **fields: Any) -> None:
        self._dialect = self._dialect.model_copy(update=fields)
        self._codec.use_dialect(self._vehicle.name, self._dialect)

    def _try_order(self, has_horizon: bool) -> Steps[VehicleOrder | None]:
        """An order from where the vehicle stands to a second node."""
        here = self._state.pose
        assert here is not None
        name = self._codec.limits_of(self._vehicle.name).fitting(IdKind.ORDER, next(self._ids))
        nodes = (OrderNode('', 0, here, True), _ahead(name, here, 2, not has_horizon))
        order = VehicleOrder(name, 0, nodes)
        is_taken = yield from self._ask(order, lambda: self._state.order_id == name)
        return order if is_taken else None

    def _try_update(self, order: VehicleOrder, first: int = 0) -> Steps[bool]:
        """Release the second node and add a horizon, or go on from that node."""
        start = order.nodes[first]
        start = OrderNode(start.place, start.sequence, start.pose, True)
        nodes = [start, _ahead(order.id, start.pose, start.sequence + 2, True)]
        if not first:
            nodes.append(_ahead(order.id, nodes[-1].pose, 4, False))
        update = VehicleOrder(order.id, 1, tuple(nodes))
        shown = (order.id, 1)
        return self._ask(update, lambda: (self._state.order_id, self._state.update) == shown)

    def _find_pause(self) -> Steps[bool]:
        """Keep the first spelling in which a pause and its end are finished."""
        first = self._dialect
        for fields in _spellings(first.updates):
            self._dialect = first
            self._use(**fields)
            if (yield from self._finishes(START_PAUSE)):
                return (yield from self._finishes(STOP_PAUSE))
            if any(name.endswith(START_PAUSE) for name in self._state.actions):
                first = first.model_copy(update={'instant_key': self._dialect.instant_key})
        self._dialect = first
        self._use()
        return False

    def _finishes(self, kind: str) -> Steps[bool]:
        action = InstantAction(f'{next(self._ids)}-{kind}', kind)
        done = ActionStatus.FINISHED
        return self._ask(action, lambda: self._state.actions.get(action.id) is done)

    def _try_cancel(self) -> Steps[bool]:
        """A vehicle whose order has ended already fails the action, and so has read it."""
        action = InstantAction(orders.cancel_id(self._state.order_id), CANCEL_ORDER)
        ended = (ActionStatus.FINISHED, ActionStatus.FAILED)

        def is_cancelled() -> bool:
            return self._state.actions.get(action.id) in ended and not self._state.nodes_left

        return self._ask(action, is_cancelled, SETTLE_S)

    def _ask(
        self, command: VehicleCommand, is_shown: Callable[[], bool], more_s: float = 0.0
    ) -> Steps[bool]:
        yield self._codec.encode(self._vehicle.name, command, self._clock())
        return (yield from self._until(is_shown, ANSWER_S + more_s))

    def _until(self, is_met: Callable[[], bool], seconds: float) -> Steps[bool]:
        """Wait for a state that meets a condition, or for one that is late and does not."""
        began = asked_at = self._clock()
        while not (self._state_at >= began and is_met()):
            if self._state_at >= began + seconds:
                return False
            if self._clock() > max(began, self._state_at) + SILENT_S:
                raise TrialError(f'no state has come for {SILENT_S:g} s')
            if self._clock() > max(asked_at, self._state_at) + ASK_S:  # Some report no events.
                asked_at, request = self._clock(), InstantAction(next(self._ids), STATE_REQUEST)
                yield self._codec.encode(self._vehicle.name, request, asked_at)
            yield None
        return True


def _require_idle(state: VehicleState) -> None:
    hindrances = {
        'it has an order': state.nodes_left or ActionStatus.RUNNING in state.actions.values(),
        'it is paused or stopped': state.is_paused or state.is_estopped,
        'it is not in automatic mode': not state.is_automatic,
        'it is charging': state.is_charging,
        'it reports no coordinates': state.pose is None or state.lacks_position,
        'it has a fatal error': any(one.is_fatal for one in state.errors),
    }
    if reason := next((text for text, holds in hindrances.items() if holds), ''):
        raise TrialError(reason)


def _ahead(order_id: str, start: Pose2D, sequence: int, is_released: bool) -> OrderNode:
    x, y = start.x + STEP_M * math.cos(start.yaw), start.y + STEP_M * math.sin(start.yaw)
    pose = Pose2D(x, y, start.yaw, start.level)
    return OrderNode(f'{order_id}-{sequence}', sequence, pose, is_released)


def _spellings(takes_updates: bool) -> Iterator[dict[str, Any]]:
    if not takes_updates:
        isaac = Dialect.model_validate('isaac')
        yield {'instant_key': isaac.instant_key, 'instant_actions': isaac.instant_actions}
    for key, blocking in itertools.product(('actions', 'instantActions'), ('', 'HARD')):
        yield {
            'instant_key': key,
            'blocking': dict.fromkeys(CONTROLS if blocking else (), blocking),
        }
