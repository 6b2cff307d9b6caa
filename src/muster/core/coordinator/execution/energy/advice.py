# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows the leader's advice to charge early, as long as that costs the robot no wait."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.execution.energy.docks import Docks
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.queues import HIGH_PRIORITY
from muster.core.types import RobotReport

FAST_UNTIL = 0.8
"""[0..1] above which batteries charge slowly, so that a dock serves another robot better."""
LEAST_GAIN = 0.05
"""[0..1] below its target from which a robot sets out, so that late advice starts nothing."""


class Advice:
    """One robot's view of its `IdleOrder`."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, docks: Docks) -> None:
        self.is_on = config.idle == 'forecast' and config.levels <= 1
        """The leader decides who charges early."""
        self.charges = False
        self.at_least = 0.0
        self.ordered = 0.0
        """[0..1] up to which an operator has ordered a charge, whatever the leader advises."""
        self.has_ended = False
        """The leader has advised the present charge, and now wants the robot back."""
        self._config, self._ledger, self._docks = config, ledger, docks

    def update(self, report: RobotReport, *, is_charging: bool, has_lease: bool) -> None:
        """Read the ledger."""
        config, order = self._config, self._ledger.duty.idle_orders.get(self._config.me)
        was_advised, self.charges, self.at_least = self.charges or self.has_ended, False, 0.0
        if self.ordered:
            self.charges, self.at_least = True, self.ordered
        elif order is not None and order.charges and has_lease and self.is_on:
            target = order.at_least or config.own_motion.charge_to
            is_worth_it = report.is_battery_known and report.battery < target - LEAST_GAIN
            self.charges = is_charging or (is_worth_it and self._docks.has_free(report))
            self.at_least = order.at_least if self.charges and report.battery < target else 0.0
        self.has_ended = is_charging and was_advised and not self.charges

    @property
    def at_most(self) -> float:
        """[0..1] beyond which a robot that charges in turns does not provide for later tasks."""
        return (self.at_least or FAST_UNTIL) if self.is_on else 1.0

    def holds_back(self, task: Task) -> bool:
        """Whether a task waits for the robot's turn. Urgent, timed and shared ones do not."""
        if not self.at_least or task.sets_out_together or task.hand_over:
            return False
        urgency = self._ledger.urgency_of(task)
        return urgency.priority < HIGH_PRIORITY and not urgency.deadline_s
