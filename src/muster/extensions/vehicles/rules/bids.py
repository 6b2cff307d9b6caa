# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The bids that a leader makes for the vehicles that the team commands."""

from __future__ import annotations

from muster.core.allocation.messages import Bid, Bids, Call, RobotModel
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.planning.planner import Planner
from muster.core.ledger.ledger import Ledger
from muster.core.membership.watch import Sighting
from muster.core.missions import CHARGE
from muster.core.services.interface import Service
from muster.core.types import RobotId, TaskState
from muster.extensions.vehicles.rules.plans import VehiclePlans


class VehicleBids(Service):
    """For one term. Vehicles are priced by the same planner as robots."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, planner: Planner) -> None:
        self._ledger, self._planner = ledger, planner
        self._plans = {
            name: VehiclePlans(config, ledger, x) for name, x in config.vehicles.items()
        }

    def bid(self, name: RobotId, seen: Sighting, call: Call) -> Bids:
        """One vehicle's answer to a call. Its outlook is held up while it has to charge."""
        outlook, ledger, plans = seen.outlook, self._ledger, self._plans[name]
        plans.follow_areas(call.at)
        held = (x for x in ledger.held_by(name) if x.id != outlook.task_id)
        schedule = [task for task in held if task.state is TaskState.AWARDED]
        model = RobotModel(robot=name, report=seen.report, outlook=outlook)
        refusals = {}
        for task in map(ledger.tasks.__getitem__, call.lots):
            if outlook.is_held_up and task.spec.kind != CHARGE and not task.spec.robot:
                refusals[task.id] = 'has to charge first'
            elif refusal := plans.refusal(task.spec, outlook.pose) or plans.trouble_with_load(
                task
            ):
                refusals[task.id] = refusal
        lots = [one for one in call.lots if one not in refusals]
        priced = iter(self._planner.bids(model, schedule, lots, call.at) if lots else ())
        bids = tuple(
            Bid(refusal=refusals[x]) if x in refusals else next(priced) for x in call.lots
        )
        return Bids(auction=call.auction, term=call.term, outlook=outlook, bids=bids)
