# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Prices tasks for the vehicles of a team of several squads.

A vehicle belongs to no squad. It competes with the squads, and holds its tasks in the team's
ledger, beside its floor and its orders.
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from itertools import islice

from muster.core.allocation.account import Account
from muster.core.allocation.messages import Call
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.roster import vehicle_profiles
from muster.core.coordinator.planning.planner import Planner
from muster.core.coordinator.requests.company import count_missing, is_for_vehicle
from muster.core.ledger.hand_over.turns import loaded_with
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.membership.watch import Watch
from muster.core.services.interface import Service
from muster.core.types import Instant, RobotId, TaskId
from muster.extensions.vehicles.rules.bids import VehicleBids

MOST_HELD = 2
"""A vehicle's tasks are not traded, so it gets only the one after its present task."""
LOTS = 8
"""Tasks that are priced at once."""


class VehicleOffers(Service):
    """For one term of the team's leader."""

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, planner: Planner, now: Instant
    ) -> None:
        self.watch = Watch(config.membership, now.steady, now.steady)
        self._config, self._ledger = config, ledger
        self._bids = VehicleBids(config, ledger, planner)
        self._refusals: dict[TaskId, dict[RobotId, str]] = {}

    def account(self, task_id: TaskId) -> Account | None:
        """Why vehicles refused a task when it was last priced; None if none did."""
        refusals = self._refusals.get(task_id)
        return Account('auction', 0, 0, refusals=refusals) if refusals else None

    def costs(self, tasks: Sequence[Task], now: Instant) -> dict[TaskId, dict[RobotId, float]]:
        """What each vehicle bids for the first of these tasks that it can take now."""
        costs: dict[TaskId, dict[RobotId, float]] = {}
        self._refusals = {}
        for name in self._config.vehicles:
            for task, cost in islice(self._priced(name, tasks, now), LOTS):
                if task.group and self._held(name, now):
                    break  # its partners would not wait, so it first ends what it has
                costs.setdefault(task.id, {})[name] = cost
        return costs

    def _held(self, name: RobotId, now: Instant) -> list[Task]:
        return [x for x in self._ledger.held_by(name) if x.spec.earliest_start_s <= now.node]

    def _priced(
        self, name: RobotId, tasks: Sequence[Task], now: Instant
    ) -> Iterator[tuple[Task, float]]:
        ledger, seen, held = self._ledger, self.watch.sighting(name), self._held(name, now)
        if seen is None or not (seen.report.is_fit and self.watch.is_alive(name, now.steady)):
            return
        if ledger.duty.reason_to_pass_over(name) or any(x.group for x in ledger.held_by(name)):
            return
        itself = {name: vehicle_profiles(self._config, ledger)[name]}
        loaded = loaded_with(ledger, name)
        fitting = (
            task.id
            for task in tasks
            if loaded in ('', task.id)
            and (not task.group or is_for_vehicle(task, self._config, ledger))
            and sum(one.spec.priority >= task.spec.priority for one in held) < MOST_HELD
            and not count_missing([task.spec], self._config.skills, itself)[1]
        )
        while lots := tuple(islice(fitting, LOTS)):
            call = Call(auction=0, term=0, at=now.node, commit_index=0, lots=lots)
            for lot, bid in zip(lots, self._bids.bid(name, seen, call).bids, strict=True):
                if bid.refusal:
                    self._refusals.setdefault(lot, {})[name] = bid.refusal
                else:
                    yield ledger.tasks[lot], bid.cost
