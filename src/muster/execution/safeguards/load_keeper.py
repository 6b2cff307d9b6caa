# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides when the hands of a body open, and records where its load then lies.

An attempt that ends early gives its load up. Where the load would be in the way, the body keeps it
and names a clear spot, to which the coordinator sends it. No load is ever left in a lift.
After a jump of its pose, the body keeps the load until it knows again where it is.

For a load that was set down on its way, `muster cancel`, `tasks`, `explain` and the event
`parcel_left` give the position and the level. The next attempt fetches the same parcel, and the
task waits while an area keeps robots from it. Another task picks the parcel up only if it names
it.

If an attempt ends during a grasp, the hands are told to open. If they have caught the load all the
same, muster learns that from `is_holding`, and has the robot set it down.
"""

from __future__ import annotations

import math
from functools import cache

from msgspec import structs

from muster.core.coordinator.base.config import DRIVE
from muster.core.coordinator.base.events import Load
from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.coordinator.execution.unloading import LET_GO, SET_DOWN
from muster.core.loads import FINDINGS
from muster.core.progress.checker import ProgressChecker
from muster.core.site.rules import RouteConditions
from muster.core.site.zones import Zones
from muster.core.types import Cargo, Outcome, Pose2D, TaskId, separation
from muster.execution.authority import Authority
from muster.execution.execution import Execution
from muster.execution.safeguards.load_speed import LoadSpeed
from muster.execution.safeguards.load_spots import LoadSpots
from muster.execution.safeguards.load_tracker import LoadTracker
from muster.execution.safeguards.station_guard import StationGuard
from muster.execution.skills import BodyView, SkillStep
from muster.execution.values import replace
from muster.runtime.files.world_file import World
from muster.runtime.routes import roadmap_of

AT_STOP_M = 0.5
MOVED_M = 0.2
"""[m] after which a body with a load looks again whether it could set that down."""
PATIENCE_S, HEADWAY_M = 15.0, 1.0
"""[s] for which a body may get on by less than so many metres. If it is walking, it then tries
another spot. If it is not sent anywhere, as without a leader, it sets the load down where it is,
because the robot that takes its task over could not take the load out of its hands."""
SENSES_S = 2.0
"""[s] in which a new process hears from the hands."""
ERRANDS = (LET_GO, SET_DOWN, way_out_of(''))


class LoadKeeper:
    """Of one body."""

    def __init__(self, world: World, zones: Zones, authority: Authority | None = None) -> None:
        self.tracker = LoadTracker(world)
        self._authority = authority or Authority()
        self.stations = StationGuard(self._authority, self.tracker)
        self.speed = LoadSpeed(SENSES_S)
        self.is_frozen = False
        """An emergency stop keeps the hands as they are."""
        self.is_lost = False
        """The body's pose has jumped, so nobody would know where a load was left."""
        self._inherits_at: float | None = None
        """[s] at which the hands count as empty, if they have not said otherwise by then."""
        self.load = Load()
        """For the coordinator. Replaced as a whole, so any thread may read it."""
        self._is_bare = False
        """Its position is recorded without the nearest place, as programs expect of a mission."""
        self._opens_until = -math.inf
        """[s] at which hands that were told to drop a load which was given up count as stuck."""
        self._avoided: list[Pose2D] = []
        self._headway = ProgressChecker(HEADWAY_M)
        self.take_world(world, zones)

    @property
    def cargo(self) -> tuple[TaskId, Cargo] | None:
        """The newest report of a parcel. It has a position only if the parcel was left."""
        if not (reports := [x for x in self.tracker.reports if x[1].event not in FINDINGS]):
            return None
        task, cargo = reports[-1]
        return task, cargo if cargo.left_at else structs.replace(cargo, at=None)

    def take_world(self, world: World, zones: Zones) -> None:
        """Go by another version of the site."""
        self._world = world
        self.tracker.take_world(world)
        self._places = roadmap_of(world).places
        self._site = cache(lambda: LoadSpots(world, zones))
        self._looked: tuple[Pose2D, RouteConditions, bool] | None = None
        self._chosen: tuple[Pose2D, RouteConditions, Pose2D | None] | None = None

    def begin(self, execution: Execution) -> None:
        """Take a new step or attempt."""
        execution.hand_guard = self.stations
        self.stations.begin(execution, execution.task_id.startswith(ERRANDS))

    def is_opening(self, view: BodyView) -> bool:
        """Return whether a load that was given up is about to leave the hands."""
        return view.is_holding and view.now_s < self._opens_until

    def limit_speed(self, view: BodyView) -> BodyView:
        """Return the view with the top speed that its loads allow."""
        rules = self._authority.hands
        may_inherit = bool(rules.inherited) and self._inherits_at != math.inf
        self.speed.update(view, rules, self.tracker.in_hands, may_inherit)
        limit = self.speed.limit
        return replace(view, top_speed=limit) if limit < view.top_speed else view

    def _inherit(self, view: BodyView) -> bool:
        """Take over the loads of an earlier process. Return whether they are to be set down."""
        inherited = self._authority.hands.inherited
        if not inherited or self._inherits_at == math.inf or view.silent_input:
            return False
        if self._inherits_at is None:
            self._inherits_at = view.now_s + SENSES_S
        if not view.is_holding and view.now_s < self._inherits_at:
            return False
        self._inherits_at = math.inf
        kept = [x.is_kept for task, x in inherited if self.tracker.inherit(task, x, view)]
        if any(kept):
            self.tracker.keep(view)
        return any(kept)

    def let(
        self,
        step: SkillStep,
        view: BodyView,
        execution: Execution | None,
        is_in_lift: bool,
        is_paused: bool,
    ) -> SkillStep:
        """What the hands may do of a step; an idle body passes an empty one."""
        self.tracker.follow(step, view, execution)
        self.stations.lying.follow(view)
        if self.tracker.follow_grasp(step, view, execution) and not (
            view.is_holding or view.has_own_hands
        ):
            step = replace(step, grip=False)  # The hands would otherwise go on closing.
        step = self._allow(step, view, execution, is_in_lift, is_paused)
        if execution is not None and step.outcome is not None:
            self.tracker.finish(step, view, execution)
        return step

    def _allow(
        self,
        step: SkillStep,
        view: BodyView,
        execution: Execution | None,
        is_in_lift: bool,
        is_paused: bool,
    ) -> SkillStep:
        task = execution.task_id if execution is not None else ''
        ends_early = step.outcome not in (None, Outcome.SUCCEEDED)
        cargo = execution.cargo if execution is not None else None
        is_owed = self.load.is_owed and not (step.carries or step.grip)
        gives_up = ends_early and (step.grip is False or not view.is_holding)
        gives_up |= self.tracker.adopt_catch(view) | self._inherit(view)
        if not is_owed and (gives_up or task.startswith(LET_GO)):
            is_owed, self._avoided, self._chosen = True, [], None
            self._is_bare = cargo is None
            self._headway.update(view.pose, view.now_s, restart=True)
        if not view.is_holding:
            if is_owed:
                self.tracker.give_up(view, names_places=not self._is_bare)
            self.tracker.confirm_left(view, self._authority.hands.stations)
            self.load, self._opens_until = Load(), -math.inf
            return step
        is_closed = self.stations.closed_for_release(view)
        is_misplaced = is_in_lift or is_closed or not self._is_clear(view)
        if step.grip is False and step.path and is_closed and not is_owed:
            step = replace(step, grip=None)  # A walk sheds what it holds only where that may lie.
        if not (is_owed or step.grip is False):
            if execution is None and self._stays_closed(view):  # A stop has ended its mission.
                self.tracker.keep(view)
            self.load = Load(is_misplaced, needs_drop=view.has_own_hands)
            return step
        is_at_work = bool(task) and step.outcome is None and not task.startswith(ERRANDS)
        is_riding = is_in_lift and not (is_at_work and self._is_at_last_stop(execution, view.pose))
        if is_riding or (is_at_work and _is_taken_over(execution)):
            self.load = Load(True, True)
            self._headway.update(view.pose, view.now_s, restart=True)
            return replace(step, grip=None)
        is_shared = execution is not None and execution.spec.robots_needed > 1
        has_failed = step.outcome is Outcome.ROBOT_FAILED or view.is_fallen or view.fault
        if is_owed and not is_shared and (is_closed or self._stays_closed(view)):
            return self._hold_on(step, view, bool(task), is_paused, is_misplaced)
        if is_owed and not (is_at_work or is_shared or has_failed):
            spot = self._spot(view, bool(task), is_paused) if is_misplaced else None
            if spot is not None or step.command.vx or step.command.vy:
                self.load = Load(is_misplaced, True, spot or self.load.set_down_at)
                return replace(step, grip=None)
        has_tried = task.startswith(LET_GO) and step.outcome not in (None, Outcome.STOPPED)
        if is_owed and view.has_own_hands and not (has_tried or view.is_fallen):
            self.load = Load(is_owed=True, needs_drop=True)
            return step if task.startswith(LET_GO) else replace(step, grip=None)
        self.load = Load()
        if not is_owed:
            self.tracker.release(step.grip_target, view, execution)
            return step
        self.tracker.give_up(view, names_places=not self._is_bare)
        if not (is_shared or is_at_work or view.has_own_hands):
            self._opens_until = view.now_s + PATIENCE_S
        return replace(step, grip=False, grip_target='')

    def _stays_closed(self, view: BodyView) -> bool:
        may_keep = self._authority.hands.keeps_reports and not view.is_fallen
        return may_keep and (self.is_frozen or self.is_lost)

    def _hold_on(
        self,
        step: SkillStep,
        view: BodyView,
        is_walking: bool,
        is_paused: bool,
        is_misplaced: bool,
    ) -> SkillStep:
        """Keep a load that was given up, for however long it takes."""
        spot = self._spot(view, is_walking, True) if is_misplaced else None
        if self.is_frozen or self.is_lost or is_paused or view.fault or spot is None:
            self.tracker.keep(view)
        self.load = Load(is_misplaced, True, spot)
        return replace(step, grip=None)

    def _is_clear(self, view: BodyView) -> bool:
        looked = self._looked
        if looked is None or looked[1] != view.conditions or _has_moved(looked[0], view):
            is_clear = self._site().is_clear(view.pose, view.conditions)
            looked = self._looked = view.pose, view.conditions, is_clear
        return looked[2]

    def _spot(self, view: BodyView, is_walking: bool, is_paused: bool) -> Pose2D | None:
        """Where to carry the load; None if it is to be set down here after all."""
        here, conditions, chosen = view.pose, view.conditions, self._chosen
        if self._headway.update(here, view.now_s, is_paused) > PATIENCE_S:
            if not is_walking or chosen is None or chosen[2] is None:
                return None
            self._avoided.append(chosen[2])
            self._headway.since, chosen = view.now_s, None
        is_elsewhere = chosen and not is_walking and _has_moved(chosen[0], view)
        if chosen is None or chosen[1] != conditions or is_elsewhere:
            site, source = self._site(), self.cargo[1].source if self.cargo else None
            loads = self.stations.lying.in_sight(view).values()
            avoided = *self._avoided, *self.stations.meetings()
            rules = avoided, source, (*self.stations.stations(), *loads)
            spot = site.nearest(here, conditions, True, *rules)
            is_closed = self.stations.closed_for_release(view)
            if spot is None and (is_closed or not site.is_clear(here, conditions, False)):
                spot = site.nearest(here, conditions, False, *rules)
            chosen = self._chosen = here, conditions, spot
        return chosen[2]

    def _is_at_last_stop(self, execution: Execution | None, here: Pose2D) -> bool:
        stops = execution.spec.stops if execution is not None else ()
        if not stops:
            return False
        at = self._places.get(stops[-1].place, stops[-1].pose)
        goal = Pose2D(at.x, at.y, 0.0, self._world.level_of(at.level))
        return separation(here, goal) < AT_STOP_M


def _is_taken_over(execution: Execution | None) -> bool:
    """An operator may stop a robot in a doorway, so it keeps a load that it still holds."""
    return execution is not None and execution.spec.kind == DRIVE and execution.spec.keeps_load


def _has_moved(since: Pose2D, view: BodyView) -> bool:
    return not separation(since, view.pose) < MOVED_M
