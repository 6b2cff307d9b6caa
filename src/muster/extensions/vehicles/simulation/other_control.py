# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A stand-in for the fleet control of a vehicle that the team only watches."""

from __future__ import annotations

import random
from collections.abc import Callable, Sequence

from muster.core.services.vehicles.types.messages import AT_NODE_M, OrderNode, VehicleOrder
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pose2D, separation
from muster.extensions.vehicles.simulation.vehicle import ModelledVehicle

REST_S = (5.0, 30.0)
MOST_LANES = 3


class OtherControl:
    """Sends a vehicle a few lanes out and back again, with a rest after each trip.

    Parameters
    ----------
    lanes : those that the vehicle can use.
    is_clear : whether a route can be released now.
    """

    def __init__(
        self,
        roadmap: Roadmap,
        lanes: Sequence[tuple[str, str]],
        rng: random.Random,
        is_clear: Callable[[Sequence[Pose2D]], bool],
    ) -> None:
        self._places = roadmap.places
        self._lanes = sorted({*lanes, *((b, a) for a, b in lanes)})
        self._rng = rng
        self._is_clear = is_clear
        self._trips = 0
        self._rests_until = rng.uniform(*REST_S)

    def order_for(self, vehicle: ModelledVehicle, now: float) -> VehicleOrder | None:
        """Return the next trip, if it is time for one."""
        if vehicle.route:
            self._rests_until = now + self._rng.uniform(*REST_S)
        if now < self._rests_until:
            return None
        self._rests_until = now + 1.0
        here = vehicle.pose
        out = [name for name, at in self._places.items() if separation(here, at) <= AT_NODE_M][:1]
        for _ in range(self._rng.randint(1, MOST_LANES) if out else 0):
            if onward := [b for a, b in self._lanes if a == out[-1] and b not in out]:
                out.append(self._rng.choice(onward))
        if len(out) < 2 or not self._is_clear([self._places[name] for name in out]):
            return None
        self._trips += 1
        trip = enumerate((*out, *out[-2::-1]))
        nodes = tuple(OrderNode(name, 2 * n, self._places[name], True) for n, name in trip)
        return VehicleOrder(f'other-{self._trips}', 0, nodes)
