# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Chooses the one source of a body's command, and with that its direction.

A retreat comes first, then the walk back from it, and then the skill. Among other robots, a
planned route takes the place of the last two. Place keeping steers a body that is to stand.

A body that can do so turns to its final heading during its last metre, whoever steers it there.

Nothing here permits a motion: every command then passes the table in `muster.execution.limits`.
"""

from __future__ import annotations

import math
from collections.abc import Callable

from muster.core.coordinator.base.effects import ClearZone
from muster.core.coordinator.execution.gate import is_in_place
from muster.core.floor.config import LAPSE_S
from muster.core.types import Pose2D, separation
from muster.execution.execution import Execution
from muster.execution.floor_guard import FloorGuard
from muster.execution.people.lookout import Lookout
from muster.execution.pilot import STANDING
from muster.execution.route_follower import LAST_M, final_turn, steer
from muster.execution.route_obstacles import things_ahead
from muster.execution.safeguards.place_keeper import PlaceKeeper
from muster.execution.safeguards.return_walk import ReturnWalk
from muster.execution.safeguards.wall_keeper import off_walls
from muster.execution.situation import Situation, Source
from muster.execution.skills import BodyView, Carrying, PilotAccess, SkillStep
from muster.execution.values import Hindered, Twist2D, replace
from muster.runtime.files.floor import floor_of

IDLE = SkillStep()
SAME_M = 0.02
"""[m] within which a point of a planned route is the skill's goal."""
RETREATING = 'walking back into radio coverage'


class Steering:
    """Steers one body.

    Parameters
    ----------
    step_attempt : steps an attempt with a view, at a steady time.
    piloting : how skills walk on a robot that has a pilot.
    is_large : the body is wider than the default, so it may touch a wall where it strays from its
        route, and must be steered off walls.
    """

    def __init__(
        self,
        step_attempt: Callable[[Execution, BodyView, float], SkillStep],
        return_walk: ReturnWalk,
        piloting: PilotAccess | None,
        is_large: bool,
    ) -> None:
        self._step_attempt, self._return = step_attempt, return_walk
        self._piloting, self._is_large = piloting, is_large
        self._keeper = PlaceKeeper()
        self._leased_zone = ''
        """That the body could walk in when it last had a lease."""
        self._has_blind_side = False
        """An obstacle has once left the view of the body's range sensors."""

    def choose(self, situation: Situation) -> SkillStep:
        """Return what the body wants to do, and note the source of that in the situation."""
        guard, attempt = situation.floor_guard, situation.attempt
        is_retreating = guard is not None and self._update_retreat(guard, situation)
        if attempt is not None:
            attempt.must_suspend = not is_in_place(is_retreating, self._return.displacement)
        if guard is not None and is_retreating:
            return self._retreat(guard, situation)
        is_awaited = attempt is not None or situation.cleared.must_return
        walk = self._return.prepare(is_awaited and not situation.is_stopped)
        if (work := attempt or walk) is None:
            return IDLE
        situation.work, situation.view = work, self._view_for(work, situation)
        step = self._steer_last_metre(self._work(walk, situation), situation)
        step = self._give_way(step, work, situation)
        situation.is_suspended = (walk or work).is_suspended
        return step if guard is None else self._follow_plan(step, guard, situation)

    def avoid(self, step: SkillStep, situation: Situation) -> SkillStep:
        """Steer round walls, and by the pilot's collision monitoring. Neither starts a body that
        is to stand."""
        wish, here, parts = step.command, situation.view.pose, situation.parts
        if self._is_large:
            step = off_walls(step, here, floor_of(parts.world, here.level), parts.body)
        if self._piloting is not None:
            screened = self._piloting.pilot.screen(step.command)
            step = step if wish == STANDING else replace(step, command=screened)
        if (guard := situation.floor_guard) is not None and guard.load.is_stated:
            floor = floor_of(parts.world, here.level)
            step = guard.load.off_walls(step, situation.view, floor, parts.body)
        situation.is_hindered = isinstance(wish, Hindered) or (
            math.hypot(step.command.vx, step.command.vy) < math.hypot(wish.vx, wish.vy) / 10
        )
        return step

    def keep_place(self, step: SkillStep, situation: Situation, may_move: bool) -> SkillStep:
        """Add a correction to a step that lets the body stand. Any other is returned itself."""
        if step.sit or not may_move:
            self._keeper.release()
            return step
        held = situation.floor_guard.held if situation.floor_guard is not None else None
        floor = held.line if held is not None and not held.is_wide else ()
        here, now = situation.view.pose, situation.site_now
        command = self._keeper.correct(step.command, here, floor, now)
        if command is step.command or step.outcome is not None:
            return step
        situation.source = Source.PLACE_KEEPING
        return replace(step, command=command)

    def _view_for(self, work: Execution, situation: Situation) -> BodyView:
        """Add what the executor knows to what the senses tell a skill."""
        parts, view, guard = situation.parts, situation.view, situation.floor_guard
        people, building = parts.people, parts.building
        return replace(
            view,
            wait_at=parts.zone_guard.wait_at or (people.wait_at if people else None),
            conditions=parts.rules.for_skill(work.task_id),
            is_held=_holds_skill(situation),
            is_led=guard is not None and guard.is_led,
            is_goal_taken=guard is not None and guard.is_beside,
            piloting=self._piloting,
            shut_doors=building.shut(view.pose.level) if building else frozenset(),
            top_speed=min(view.top_speed, parts.max_speed),
            handed_over=parts.loads.tracker.handed_over(work),
            loads=parts.loads.tracker.owed_by(work, view),
            container=parts.loads.stations.container_of(work),
            keep_clear=parts.loads.stations.keep_clear(work, view),
            radius_m=parts.body.radius_m,
            patience_s=parts.authority.recovery.obstacle.fail_s,
            carrying=guard.load.for_skill if guard is not None else Carrying.UNMANAGED,
        )

    def _work(self, walk: Execution | None, situation: Situation) -> SkillStep:
        """Step the attempt. During a walk back it is suspended, and the walk steers."""
        view, attempt, now = situation.view, situation.attempt, situation.now
        situation.source = Source.SKILL
        step = IDLE if attempt is None else self._step_attempt(attempt, view, now)
        if walk is None or step.outcome is not None:
            return step
        situation.source = Source.WALK_BACK
        return self._return.step(step, view, now, situation.parts.pose_check.problem)

    def _steer_last_metre(self, step: SkillStep, situation: Situation) -> SkillStep:
        """Take over from a skill that has a straight and free way to its goal."""
        view, wish = situation.view, step.command
        if len(step.path) != 1 or wish == STANDING or isinstance(wish, Hindered) or view.is_held:
            return step
        line = [complex(at.x, at.y) for at in (view.pose, step.path[0])]
        if (turn := self._final_turn(step, line, situation)) is None:
            return step
        if things_ahead(view, line):
            return step
        walk = steer(view.pose, line, view.top_speed)
        return replace(step, command=Twist2D(walk.vx, walk.vy, turn))

    def _turn_on_route(
        self, step: SkillStep, guard: FloorGuard, situation: Situation
    ) -> SkillStep:
        """Change only the turn of a body that is led to its last stop."""
        walk, held = step.command, guard.held
        if held is None or not (step.path and (walk.vx or walk.vy)) or len(step.stops) > 1:
            return step
        goal = complex(step.path[-1].x, step.path[-1].y)
        end = next((n for n, at in enumerate(held.line) if n and abs(at - goal) < SAME_M), None)
        turn = None if end is None else self._final_turn(step, held.line[: end + 1], situation)
        return step if turn is None else replace(step, command=Twist2D(walk.vx, walk.vy, turn))

    def _final_turn(
        self, step: SkillStep, line: list[complex], situation: Situation
    ) -> float | None:
        """Return the rate at which the body turns on its way to the end of a step's path. It is
        None for a body that has to face where it walks."""
        parts, view = situation.parts, situation.view
        if step.final_yaw is None:
            return None
        if view.ranges is not None and view.ranges.remembered is not None:
            self._has_blind_side |= len(view.ranges.remembered) > 0
        if (
            separation(view.pose, step.path[-1]) > LAST_M
            or self._has_blind_side
            or parts.lookout is not None
            or self._piloting is not None
            or step.load is not None
            or view.wait_at is not None
            or parts.building.is_in_lift(view.pose)
        ):
            return None
        return final_turn(view.pose, line, step.final_yaw)

    def _give_way(self, step: SkillStep, work: Execution, situation: Situation) -> SkillStep:
        """Change where the body is going, for a lift, a new rule, a person, a look or a pause."""
        parts, view = situation.parts, situation.view
        step = parts.rules.judge(parts.building.lead_out(step, view), work, view.pose)
        if parts.lookout is not None:
            parts.lookout.follow(step, view.pose)
        if parts.people is not None:
            spots = None if parts.zone_guard.wait_at else parts.zone_guard.spots
            step = parts.people.plan(step, view, spots, work.spec.duration_s)
        if parts.lookout is not None:
            step = _look(parts.lookout, step, situation)
        if (standstill := parts.authority.standstill) is None:
            return step
        # A paused body goes nowhere, so it must ask for no zone, door or floor.
        if step.path or step.command != STANDING:
            step = replace(step, command=STANDING, path=(), stops=()).waiting(standstill)
        return step if step.load is None else replace(step, load=replace(step.load, speed=0.0))

    def _follow_plan(self, step: SkillStep, guard: FloorGuard, situation: Situation) -> SkillStep:
        view, book = situation.view, situation.parts.rules.book
        step = guard.steer(step, view, situation.zone_names, situation.work_now)
        if guard.is_led:
            situation.source = Source.PLANNED_ROUTE
            step = self._turn_on_route(step, guard, situation)
        if book.without_radio and not situation.parts.building.is_riding:
            guard.retreat.look_ahead(step, view.pose.level, book, bool(situation.cleared.zone))
        return step

    def _update_retreat(self, guard: FloorGuard, situation: Situation) -> bool:
        """Begin or end a retreat, and return whether one is on."""
        assert guard.held is not None
        parts, cleared, attempt = situation.parts, situation.cleared, situation.attempt
        permit, retreat, view = parts.authority.floor, guard.retreat, situation.view
        # Two robots with one load cannot agree on a walk back, so they stay.
        offline = permit.offline if permit is not None and not guard.load.is_stated else None
        is_crossing = offline is not None and offline.is_crossing
        if (situation.is_stopped or parts.authority.standstill is not None) and not is_crossing:
            offline = None
        if offline is not None and situation.now < offline.contact_at + LAPSE_S:
            self._leased_zone = cleared.zone
        is_busy, was_on = attempt is not None and not guard.is_waiting, retreat.is_on
        retreat.is_outranked = not (cleared.may_retreat or is_crossing)
        is_riding, book = parts.building.is_riding, parts.rules.book
        retreat.update(offline, guard.held, view, book, is_busy, is_riding, situation.now)
        if retreat.is_on and not was_on:
            self._return.leave(view.pose, is_between_steps=attempt is None)
        return retreat.is_on

    def _retreat(self, guard: FloorGuard, situation: Situation) -> SkillStep:
        """Steer back along the held floor, in the zone that the body had with its lease."""
        assert guard.held is not None
        attempt, line, view = situation.attempt, guard.held.line, situation.view
        situation.source = Source.RETREAT
        situation.cleared = ClearZone(self._leased_zone, situation.cleared.order)
        step = IDLE if attempt is None else self._step_attempt(attempt, view, situation.now)
        path = tuple(Pose2D(at.real, at.imag, 0.0, view.pose.level) for at in line[1:] or line)
        step = replace(step, path=path, activity=RETREATING)
        is_working = attempt is not None and attempt.running
        if guard.retreat.is_outranked or is_working or things_ahead(view, line):
            return step
        speed = min(view.top_speed, guard.retreat.speed)
        return replace(step, command=steer(view.pose, line, speed))


def _look(lookout: Lookout, step: SkillStep, situation: Situation) -> SkillStep:
    """Look for a remembered person, unless the body has another reason to stand."""
    parts, view = situation.parts, situation.view
    lookout.follow(step, view.pose)
    is_free = not (
        situation.is_driven
        or step.outcome is not None
        or step.load
        or view.silent_input
        or parts.awaits_view
        or parts.awaits_floor
        or parts.zone_guard.wait_at
        or parts.building.is_held
        or parts.building.is_riding
        or parts.authority.standstill is not None
    )
    if not (is_free and view.remembered):
        lookout.rest()
        return step
    slowed_m = parts.people.slowed_m if parts.people is not None else 0.0
    return lookout.plan(step, view, slowed_m, situation.site_now)


def _holds_skill(situation: Situation) -> bool:
    """Whether the skill is not to expect that its commands are obeyed."""
    parts, guard = situation.parts, situation.floor_guard
    return (
        parts.authority.standstill is not None
        or parts.building.is_held
        or (guard is not None and guard.holds_skill)
        or (parts.people is not None and parts.people.holds_skill)
        or parts.awaits_floor
        or (parts.lookout is not None and (parts.lookout.is_looking or parts.awaits_view))
    )
