# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Records demand, and tells robots where to wait and when to charge, under `idle: forecast`.

The history and the orders are in the team's ledger, so the next leader goes on with them. Orders
are advice: docks, floor and leases are granted as without them.
"""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence
from dataclasses import replace

import msgspec
import numpy as np

from muster.core.coordinator.base.config import WALK
from muster.core.coordinator.base.views import Controls
from muster.core.coordinator.planning.workers import Worker
from muster.core.coordinator.status.occurrences import next_occurrence
from muster.core.ledger.commands import SetIdleOrders
from muster.core.missions import CHARGE
from muster.core.services.demand.types.history import MINUTE_S, Origin, view_of
from muster.core.services.interface import Context, LeaderContext, Service
from muster.core.types import IdleOrder, Instant, Pose2D, RobotId, TaskState
from muster.extensions.demand.rules.arrivals import Arrivals
from muster.extensions.demand.rules.ensemble import AHEAD, Floats
from muster.extensions.demand.rules.feeding import Feeding
from muster.extensions.demand.rules.layout import Layout
from muster.extensions.demand.rules.turns import charging_orders, working_share
from muster.extensions.demand.rules.waiting_places import WaitingPlaces

LOOK_S, PLAN_S = 0.5, 5.0
"""[s] between looks at who is idle, and between plans while that stays the same."""
SOON = 3
"""Minutes whose work decides how many robots can be spared."""
HORIZON = 0.9
"""[min] in which the weight of an expected order falls to 1/e, for where robots wait."""
FULL_LOAD, BACKLOG = 0.9, 3
"""No lull is in sight from this share of the working time, or so many waiting tasks for each."""
BUSY = (0.3, 0.6)
"""Limits of the chance that a waiting robot has been taken."""
QUEUE_BUSY = 0.8
"""Its limit at one origin."""
STANDING = 0.2
"""Orders that a standing order is expected to make soon at each source, beyond those learned."""
_KEY = 'idle orders'


def build(context: Context) -> Service | None:
    """Build the forecast for the team's leader."""
    return Readiness(context) if isinstance(context, LeaderContext) and context.is_top else None


class Readiness(Service):
    """Kept by the team's leader for one term."""

    def __init__(self, context: LeaderContext) -> None:
        config, replica = context.config, context.replica
        self._config, self._replica, self._ledger = config, replica, replica.ledger
        self._workers = context.workers
        self._arrivals = Arrivals(config, replica.ledger, next_occurrence)
        self._feeding = Feeding(config, replica.ledger)
        self._looks_at = self._plans_at = -math.inf
        self._states: dict[RobotId, bool] = {}
        self.site_changed()

    def site_changed(self) -> None:
        self._places = WaitingPlaces(self._config)
        self._layout = Layout(self._config.roadmap.places, self._config.work_places)

    def show(self, controls: Controls) -> Controls:
        return msgspec.structs.replace(controls, demand=view_of(self._ledger.demand))

    def lead(self, now: Instant) -> None:
        if now.steady < self._looks_at or self._replica.is_under_way(_KEY):
            return
        self._looks_at, workers = now.steady + LOOK_S, list(self._workers(now))
        walks = self._arrivals.standing_walks
        if prefetch := self._feeding.due(workers, self._places, walks, now.node):
            self._replica.propose('prefetch', prefetch)
        before, self._states = self._states, {one.name: one.is_busy for one in workers}
        if not workers or (before == self._states and now.steady < self._plans_at):
            return
        self._plans_at, duty = now.steady + PLAN_S, self._ledger.duty
        expected = self._arrivals.expected(now.node, self._layout)
        if (note := self._arrivals.note(now.node, expected)) is not None:
            self._replica.propose('demand', note)
        if not (duty.team_pause or duty.shutdown):
            orders = self._plan(workers, expected, now.node)
            if orders != duty.idle_orders:
                self._replica.propose(_KEY, SetIdleOrders(orders))

    def _plan(
        self, workers: Sequence[Worker], expected: Mapping[Origin, Floats], now: float
    ) -> dict[RobotId, IdleOrder]:
        config, ledger, count = self._config, self._ledger, len(workers)
        task_s = self._arrivals.task_s()
        load = sum(expected.values(), np.zeros(AHEAD)) * task_s / MINUTE_S
        soon, most = float(load[:SOON].max()), float(load.max())
        at_docks = {robot for queue in ledger.queues().values() for robot in queue}
        at_work = sum(one.is_busy for one in workers)
        needed = round(soon + math.sqrt(soon))
        backlog = sum(task.state is TaskState.AWARDED for task in ledger.held_tasks())
        capacity = sum(working_share(one.motion) for one in workers)
        weights = _minute_weights(now)
        coming = {origin: float(rates @ weights) for origin, rates in expected.items()}
        standing = self._arrivals.standing()
        coming |= {origin: coming.get(origin, 0.0) + STANDING for origin in standing}
        orders = charging_orders(
            [one for one in workers if one.motion.charge_w and one.can_do(CHARGE, config)],
            ledger.duty.idle_orders,
            at_docks,
            docks=len(config.docks),
            task_s=task_s,
            detour_s=lambda robot: self._places.dock_detour_s(robot, coming),
            spare=count - (max(at_work + 1, needed) if needed else at_work),
            is_loaded=bool(load.mean() >= FULL_LOAD * capacity) or backlog >= BACKLOG * count,
        )
        idle = [
            x for x in workers if x.can_do(WALK, config) and not (x.is_busy or x.name in orders)
        ]
        # A source with a high load needs a queue: each robot is gone before the next is back.
        loads = {k: float(x[:SOON].max()) * task_s / MINUTE_S for k, x in expected.items()}
        busy = dict.fromkeys(coming, float(np.clip(soon / count, *BUSY)))
        busy |= {k: max(busy[k], min(x / (1 + x), QUEUE_BUSY)) for k, x in loads.items()}
        if walks := self._arrivals.standing_walks():
            self._plans_at = self._looks_at + LOOK_S  # A queue moves up while nobody ends a task.
        posts = self._places.assign(
            idle,
            self._places.kept(idle, ledger.duty.idle_orders, now),
            coming,
            self._taken(workers),
            others=self._elsewhere(workers, orders),
            wanted=max(1, len(standing), math.ceil(most + 3 * math.sqrt(most))),
            busy=busy,
            walks=walks,
            at_work=[one.at for one in workers if one.at and one.is_busy and walks],
            tended=self._feeding.tended_floor(),
        )
        return orders | {name: IdleOrder(post=stop) for name, stop in posts.items()}

    def _elsewhere(
        self, workers: Sequence[Worker], charging: Mapping[RobotId, IdleOrder]
    ) -> list[Worker]:
        """The robots that could come from a task or a dock, each at the pose it will have."""
        docks = {robot: dock for dock, queue in self._ledger.queues().items() for robot in queue}
        places = self._config.roadmap.places
        return [
            one
            if one.is_busy
            else replace(one, pose=places.get(docks.get(one.name, ''), one.pose))
            for one in workers
            if (one.is_busy or one.name in charging)
            and not charging.get(one.name, IdleOrder()).at_least
        ]

    def _taken(self, workers: Sequence[Worker]) -> list[Pose2D]:
        """Where the bodies stand that take no orders, and the homes that some are sent to."""
        config, ledger, names = self._config, self._ledger, {one.name for one in workers}
        strips = (
            x for name, hold in ledger.floor.items() if name not in names for x in hold.strips
        )
        homes = (
            config.roadmap.places.get(config.home_places.get(x, ''), config.starts.get(x))
            for x in ledger.duty.at_home
        )
        return [
            *(Pose2D(x.line[-1].real, x.line[-1].imag, 0.0, x.level) for x in strips),
            *filter(None, homes),
            *self._feeding.spots(),
        ]


def _minute_weights(now: float) -> Floats:
    """How much the orders of each minute, from the present one on, count for where robots wait."""
    starts = np.arange(AHEAD + 1) - now % MINUTE_S / MINUTE_S
    return np.asarray(-np.diff(np.exp(-np.maximum(starts, 0.0) / HORIZON)))
