# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a vehicle is to the planner: its profile, its lanes, and the tasks that it refuses."""

from __future__ import annotations

from functools import lru_cache

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.planning.needed_tools import tools_for
from muster.core.coordinator.planning.site_rules import AreasInForce, body_of
from muster.core.ledger.cargo import is_handed_over
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.missions import DROP, PICK
from muster.core.services.vehicles.types.config import VEHICLE, VehicleConfig
from muster.core.services.vehicles.types.work import CannotDoError, Leg, legs_of, names_of
from muster.core.site.local_rules import InForce
from muster.core.site.rules import Lane, RouteConditions, lane
from muster.core.types import Blocker, Pose2D, TaskSpec
from muster.extensions.vehicles.rules.lanes import VehicleLanes
from muster.extensions.vehicles.rules.load_speeds import speed_for


class VehiclePlans:
    """For one vehicle, whose record the ledger must have."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger, vehicle: VehicleConfig) -> None:
        self._config, self._ledger, self._vehicle = config, ledger, vehicle
        self._lanes = lru_cache(4)(self._lanes_under)
        self._areas = AreasInForce(config)

    def follow_areas(self, now: float) -> None:
        """Obey the areas that are in force at a team time [s] from now on."""
        self._areas.follow(now, self._vehicle.speed)

    def lanes(self) -> VehicleLanes:
        """The lanes that it may use now; the same object until those change.

        The conditions come from the ledger, because the roadmap of a group above squads has none.
        """
        ledger = self._ledger
        return self._lanes(ledger.closed_lanes, ledger.blockers, self._areas.names, *self._basis)

    def is_stranded(self, here: Pose2D, place: str) -> bool:
        """Whether no lane would lead it to a place, even without closures and areas."""
        lanes = self._lanes(frozenset(), (), frozenset(), *self._basis)
        starts = lanes.entries(here)
        return bool(starts) and not lanes.connects(starts, place)

    @property
    def _basis(self) -> tuple[object, float, float]:
        record = self._ledger.vehicles[self._vehicle.name]
        return self._config.site_version, record.radius_m, record.unbraked_speed

    def _lanes_under(
        self,
        closed: frozenset[Lane],
        blockers: tuple[Blocker, ...],
        areas: frozenset[str],
        site_version: object,
        radius_m: float,
        unbraked_speed: float,
    ) -> VehicleLanes:
        config, vehicle, roadmap = self._config, self._vehicle, self._config.roadmap
        assert config.floor is not None
        has = (VEHICLE, *vehicle.capabilities)
        names = roadmap.rules.local.refusing(has, vehicle.quantities, radius_m)
        rules = InForce(areas | names, radius_m + body_of(config).pose_error_m)
        zones = config.zones
        barred = {lane(*ends) for ends in config.walking_only}
        barred.update(lane(*ends) for zone in zones.names for ends in zones.lanes_of(zone))
        inside = {name for name, at in roadmap.places.items() if zones and zones.at(at)}
        barred.update(ends for ends in roadmap.lanes if not inside.isdisjoint(ends))
        own = roadmap.copy().under(RouteConditions(closed, blockers, rules=rules))
        return VehicleLanes(own, config.floor, barred, config.bends, unbraked_speed)

    def legs(self, spec: TaskSpec) -> tuple[Leg, ...]:
        """The legs of a task; CannotDoError if it has none for this vehicle."""
        if self._config.tools and tools_for(spec, self._config.skills):
            raise CannotDoError('is a vehicle, and uses no tools')
        record = self._ledger.vehicles[self._vehicle.name]
        if speed_for(self._config.load_kinds, spec) < record.unbraked_speed:
            raise CannotDoError('takes no speed limits, and is too fast for this load')
        return legs_of(spec, record.actions, self._vehicle.charger, self.lanes().place_of)

    def legs_done(self, task: Task) -> int:
        """How many legs of a task an earlier attempt has done, whose load is still on board."""
        load = self._ledger.vehicles[self._vehicle.name].load
        if load is None or load.task_id != task.id:
            return 0
        done = self.legs(task.spec)[: len(load.legs)]
        return len(done) if names_of(done) == load.legs else 0

    def trouble_with_load(self, task: Task) -> str:
        """Why an idle vehicle cannot begin a task that it does not refuse; empty if it can."""
        if task.cargo is not None and not is_handed_over(task, task.cargo):
            return 'is a vehicle, and cannot fetch a load that a robot has moved'
        record = self._ledger.vehicles[self._vehicle.name]
        if record.work is not None or not record.is_full or self.legs_done(task):
            return ''
        first = next((x.kind for x in self.legs(task.spec) if x.kind in (PICK, DROP)), '')
        return 'carries a load, and has no room for another' if first == PICK else ''

    def refusal(self, spec: TaskSpec, start: Pose2D) -> str:
        """Why it cannot do a task from a pose; empty if it can."""
        try:
            legs = self.legs(spec)
        except CannotDoError as error:
            return str(error)
        lanes = self.lanes()
        starts = lanes.entries(start)
        for place in (leg.place for leg in legs if leg.place):
            if not lanes.connects(starts, place):
                return f'is a vehicle, and no lane that it may use leads to {place}'
            starts = [place]
        return ''
