# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What steering and the table of limits know in one step of the executor."""

from __future__ import annotations

import enum
import math
from dataclasses import dataclass

from muster.core.coordinator.base.effects import ClearZone
from muster.core.floor.config import FloorConfig
from muster.core.floor.people import PeopleConfig
from muster.core.health.handicaps import Handicap
from muster.core.site.zones import Zones
from muster.core.traffic.spots import Spots
from muster.execution.authority import Authority
from muster.execution.building_access import BuildingAccess
from muster.execution.execution import Execution
from muster.execution.floor_guard import FloorGuard
from muster.execution.gate import ZoneGuard
from muster.execution.people.keeper import PeopleKeeper
from muster.execution.people.lookout import Lookout
from muster.execution.safeguards.load_keeper import LoadKeeper
from muster.execution.safeguards.pose_check import PoseCheck
from muster.execution.safeguards.rule_keeper import RuleKeeper
from muster.execution.skills import BodyView, SkillStep
from muster.execution.values import replace
from muster.runtime.files.world_file import World
from muster.runtime.routes import roadmap_of, routes_of
from muster.runtime.separation import people_on


class Source(enum.IntEnum):
    """Where the command of a step comes from."""

    NONE = enum.auto()
    """The body has no work."""
    SKILL = enum.auto()
    """A skill, its pilot, or a person who drives."""
    PLANNED_ROUTE = enum.auto()
    """The route that the traffic controller has planned for the skill's stops."""
    WALK_BACK = enum.auto()
    """The walk to the place of the work, after a retreat."""
    RETREAT = enum.auto()
    """The walk back into radio coverage."""
    PLACE_KEEPING = enum.auto()
    """The correction of a standing body's drift."""


class Safeguards:
    """The parts of one executor that keep state from step to step.

    The parameters are those of `SkillExecutor`.
    """

    def __init__(
        self,
        world: World,
        authority: Authority,
        zones: Zones,
        spots: Spots | None,
        floor: FloorConfig | None,
        max_speed: float | None,
        people: PeopleConfig | None,
    ) -> None:
        self.authority, self.zones = authority, zones
        self.body = floor or FloorConfig()
        self.max_speed = math.inf if max_speed is None else max_speed
        self.zone_guard = ZoneGuard(zones, spots or routes_of(world).spots)
        self.building = BuildingAccess(world, zones)
        self.loads = LoadKeeper(world, zones, authority)
        self.rules = RuleKeeper(world, self.body)
        self.pose_check = PoseCheck(self.body)
        reaches = self.loads.stations.reaches
        self.floor_guard = (
            FloorGuard(floor, zones, authority.floor, self.rules, self.pose_check, reaches)
            if floor
            else None
        )
        self.lookout: Lookout | None = None
        """Set once the robot is known to have a limited view of people."""
        self.awaits_view = False
        """In the last step, the body stood because its camera looks elsewhere."""
        self.awaits_floor = False
        """The same, because its range sensors show no floor ahead."""
        self._people_config = people
        self._use(world)

    def _use(self, world: World) -> None:
        self.world = world
        self.limited_roadmap = roadmap_of(world) if world.speed_limits else None
        config = people_on(world, self._people_config)
        self.people = PeopleKeeper(config, self.body, self.rules) if config else None
        self.bystanders = PeopleKeeper(PeopleConfig(), self.body, self.rules)
        """Takes the place of `people` for invariant I23, where that is None."""

    def take_world(self, world: World, zones: Zones) -> None:
        """Go by another version of the site, apart from its zones, doors and lifts."""
        self.rules.take_world(world)
        self.loads.take_world(world, zones)
        self._use(world)

    def take_building(self, zones: Zones, spots: Spots | None) -> None:
        """Go by the zones, doors and lifts of that version too."""
        whereabouts, old = self.zone_guard.whereabouts, self.building
        self.zones, self.zone_guard = zones, ZoneGuard(zones, spots)
        self.zone_guard.whereabouts = whereabouts
        self.building = BuildingAccess(self.world, zones)
        self.building.status, self.building.needs = old.status, old.needs
        if self.floor_guard is not None:
            self.floor_guard.take_zones(zones)


@dataclass(slots=True)
class Situation:
    """One step. The executor states the facts, and steering adds what it has chosen."""

    parts: Safeguards
    view: BodyView
    now: float
    """[s] steady time, on the clock of the authority."""
    site_now: float
    """[s] time that passes as fast as the site does."""
    work_now: float
    """[s] time for the floor, which keeps pace with a slow simulator."""
    cleared: ClearZone
    floor_guard: FloorGuard | None
    """None for a body that takes up no room, and before its first pose."""
    attempt: Execution | None
    is_driven: bool
    """A person drives the body."""
    is_stopped: bool
    """By an emergency stop, or because its skill server is not active."""
    handicap: Handicap
    source: Source = Source.NONE
    work: Execution | None = None
    """The attempt, or else the walk back."""
    is_suspended: bool = False
    is_hindered: bool = False
    """Local avoidance, a wall or collision monitoring has held the body back."""
    waits_unseeing: bool = False
    """Only an obstacle that has left the field of view stops the body."""
    lacks_view: bool = False
    """The body stands because no camera shows floor ahead."""
    lacks_floor: bool = False
    """The same for its range sensors."""

    @property
    def zone_names(self) -> tuple[str, str]:
        """The zone that the body may walk in, and the one that it is in or waits for."""
        return self.cleared.zone, self.parts.zone_guard.whereabouts.zone

    def use_building(self, step: SkillStep) -> SkillStep:
        """Ask for the doors and the lift on a step's path, and wait for them."""
        building, table = self.parts.building, self.parts.authority.recovery
        if not building:
            return step
        return building.let(step, self.view.pose, self.cleared.zone, self.site_now, table)

    def keep_load(self, step: SkillStep) -> SkillStep:
        """Let the hands open only where their load may lie."""
        parts, view = self.parts, self.view
        is_in_lift = view.is_holding and parts.building.is_in_lift(view.pose)
        if view.is_holding:  # A skill may be shown fewer rules than are in force.
            view = replace(view, conditions=parts.authority.conditions)
        is_paused = parts.authority.standstill is not None
        parts.loads.stations.follow_lease(self.attempt, self.now)
        parts.loads.is_lost = parts.pose_check.has_jumped
        return parts.loads.let(step, view, self.attempt, is_in_lift, is_paused)
