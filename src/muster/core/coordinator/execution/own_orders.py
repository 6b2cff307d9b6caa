# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows what operators have asked of this robot; see `muster.core.ledger.robot_orders`."""

from __future__ import annotations

from muster.core.ledger.ledger import Ledger
from muster.core.types import RobotId, RobotOrders


class OwnOrders:
    """An order to charge is for the process that runs when it is given. So is a takeover, until
    every robot's release has `control`."""

    def __init__(self, me: RobotId, ledger: Ledger) -> None:
        self._me, self._ledger = me, ledger
        self._has_joined = False
        self._charged = self._taken_over = 0

    @property
    def _orders(self) -> RobotOrders:
        return self._ledger.duty.orders_of(self._me)

    def follow(self, is_present: bool) -> None:
        """Pass over the orders from before the ledger knew this process."""
        if not self._has_joined:
            self._has_joined = is_present
            self.end_charge()
            self.end_takeover()

    @property
    def must_charge(self) -> bool:
        return self._has_joined and self._orders.charge not in (0, self._charged)

    @property
    def is_taken_over(self) -> bool:
        return self._has_joined and self._orders.takeover not in (0, self._taken_over)

    def end_charge(self) -> None:
        self._charged = self._orders.charge

    def end_takeover(self) -> None:
        self._taken_over = self._orders.takeover
