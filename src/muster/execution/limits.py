# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The one table that decides whether a body may move, and how fast.

`permit` passes the command that `muster.execution.steering` has chosen through the rows of
`LIMITS`, in their order. These rules hold for every row:

1. It can only reduce a command: it scales the linear velocity and the turn by shares from 0 to 1.
   Any other result of a row stops the body.
2. It returns its cause, which is reported if it has reduced the command.
3. It binds every source of a command, except those in its last column.

An attempt whose lease has lapsed is suspended or ended before its skill is stepped
(`muster.execution.execution`), which the rows `suspension` and `end` enforce. A driver sends no
command after the deadline of its attempt, and otherwise changes none.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Sequence
from typing import NamedTuple

from muster.core.waits import Wait, WaitKind
from muster.execution.people.keeper import NO_SOURCE, PERSON
from muster.execution.people.seen_speed import seen_speed, shown_speed
from muster.execution.pilot import STANDING
from muster.execution.safeguards.dead_man import path_for_doors
from muster.execution.safeguards.obstacle_stop import OBSTACLE, stop_before_obstacles
from muster.execution.situation import Situation, Source
from muster.execution.skills import CAMERA, SensedPeople, SkillStep, Twist2D
from muster.execution.speed_limit import no_faster_than, within_speed_limit
from muster.execution.steering import Steering
from muster.execution.values import replace

FRESH_S = 0.4
"""[s] age of the odometry up to which the executor steers by it on its own."""
COORDINATOR_S = 1.0
"""[s] without a word from the coordinator after which a retreat stops."""
TOLERANCE = 1e-9
"""[m/s] by which rounding may change a velocity."""
NO_VIEW = Wait(WaitKind.INPUT, CAMERA, 'it shows no floor ahead')
NO_FLOOR = Wait(WaitKind.INPUT, 'its range sensors', 'they show no free floor ahead')

Limited = tuple[SkillStep, str]
"""A step after a row, and the row's cause in words."""


class Cause(NamedTuple):
    """Why a command was reduced."""

    limit: str
    """The name of the row."""
    text: str


class Halt(NamedTuple):
    """A row that lets the body neither walk nor turn for as long as `why` returns a cause."""

    name: str
    why: Callable[[Situation], str]
    exempt: tuple[Source, ...] = ()

    def apply(self, step: SkillStep, situation: Situation) -> Limited:
        cause = self.why(situation)
        return (replace(step, command=STANDING) if cause else step), cause


class Limit(NamedTuple):
    """A row that slows the body. It is called once in each step that it binds, also for a body
    that stands, because it may keep state or ask for something."""

    name: str
    apply: Callable[[SkillStep, Situation], Limited]
    exempt: tuple[Source, ...] = ()


class Permitted(NamedTuple):
    """What the table leaves of a step."""

    step: SkillStep
    of_work: SkillStep
    """The same, without a correction of the body's drift."""
    causes: tuple[Cause, ...]


def _stop(situation: Situation) -> str:
    return 'it is stopped' if situation.is_stopped else ''


def _fitness(situation: Situation) -> str:
    view = situation.view
    if view.is_fallen:
        return 'it has fallen'
    if view.is_localising:
        return 'it is not localised on this level yet'
    return view.fault or situation.parts.pose_check.problem


def _old_odometry(situation: Situation) -> str:
    return 'its odometry is old' if situation.view.sensed_age_s > FRESH_S else ''


def _seat(situation: Situation) -> str:
    return 'it sits' if situation.view.is_sitting else ''


def _detectors(situation: Situation) -> str:
    silent = situation.view.silent_input
    return silent and f'it has no current data on {silent}'


def _coordinator(situation: Situation) -> str:
    return situation.parts.authority.why_not(False, COORDINATOR_S, situation.now)


def _suspension(situation: Situation) -> str:
    return 'its work is suspended' if situation.is_suspended else ''


def _pause(situation: Situation) -> str:
    standstill = situation.parts.authority.standstill
    return '' if standstill is None else standstill.activity


def _release(situation: Situation) -> str:
    """The load is booked where the hands began to open, so it must not travel on."""
    return 'it sets a load down' if situation.parts.loads.is_opening(situation.view) else ''


def _radio(step: SkillStep, situation: Situation) -> Limited:
    if (guard := situation.floor_guard) is not None:
        step = no_faster_than(step, guard.retreat.speed)
    return step, 'it has no radio'


def _zones(step: SkillStep, situation: Situation) -> Limited:
    parts, view, cleared = situation.parts, situation.view, situation.cleared
    load = situation.floor_guard.load if situation.floor_guard is not None else None
    # A pair with a load uses a zone as one body, in its leader's name.
    if load is not None and load.is_towed:
        parts.zone_guard.follow(cleared)
        return step, ''
    if not parts.zones:
        return step, ''
    shown = _with_route(step, situation) if _is_led_to_zone(situation) else step
    allowed = parts.zone_guard.let(shown, view.pose, cleared, view, parts.building.is_held)
    if load is not None and load.leads and (follower := load.other_end(view)) is not None:
        parts.zone_guard.keep_for(follower, view.pose, cleared)
    return _with_path_of(step, allowed), 'a zone is not its own'


def _doors_and_lifts(step: SkillStep, situation: Situation) -> Limited:
    building, here = situation.parts.building, situation.view.pose
    if not building:
        return step, ''
    shown = step
    if situation.is_driven:
        shown = replace(step, path=path_for_doors(here, step.command))
    # In a cabin, the skill's path says whether the body rides, unless it is led on to a zone.
    elif not building.is_in_lift(here) or _is_led_to_zone(situation):
        shown = _with_route(step, situation)
    return _with_path_of(step, situation.use_building(shown)), 'it waits for a door or a lift'


def _is_led_to_zone(situation: Situation) -> bool:
    route = situation.floor_guard.route() if situation.floor_guard is not None else ()
    return bool(route and situation.parts.zones.ahead((situation.view.pose, *route), math.inf)[0])


def _with_route(step: SkillStep, situation: Situation) -> SkillStep:
    """A body that is led passes the zones and doors of its planned route first."""
    route = situation.floor_guard.route() if situation.floor_guard is not None else ()
    return replace(step, path=(*route, *step.path)) if route else step


def _with_path_of(step: SkillStep, allowed: SkillStep) -> SkillStep:
    return allowed if allowed.path is step.path else replace(allowed, path=step.path)


def _hands(step: SkillStep, situation: Situation) -> Limited:
    """This row changes only the grip. It comes before the rows that merely delay a walk, so that
    a body which waits for floor does not set its load down there."""
    return situation.keep_load(step), ''


def _lane_speed(step: SkillStep, situation: Situation) -> Limited:
    if (roadmap := situation.parts.limited_roadmap) is not None:
        step = within_speed_limit(step, situation.view.pose, roadmap)
    return step, 'its lane has a speed limit'


def _top_speed(step: SkillStep, situation: Situation) -> Limited:
    return no_faster_than(step, situation.parts.max_speed), 'it is at its top speed'


def _load_speed(step: SkillStep, situation: Situation) -> Limited:
    return no_faster_than(step, situation.parts.loads.speed.limit), 'its load has a speed limit'


def _areas(step: SkillStep, situation: Situation) -> Limited:
    return situation.parts.rules.limit(
        step, situation.view.pose
    ), 'an area or a restriction is near'


def _floor(step: SkillStep, situation: Situation) -> Limited:
    guard, work, view = situation.floor_guard, situation.work, situation.view
    if guard is not None and situation.source is Source.RETREAT:
        step = guard.limit_retreat(step, view, situation.work_now)
    elif guard is not None and work is not None:
        zones = situation.zone_names
        step = guard.limit(step, view, work.spec, work.task_id, zones, situation.work_now)
    return step, 'it holds no more floor'


def _end(step: SkillStep, situation: Situation) -> Limited:
    """This row follows those that can end an attempt, such as for a lift that does not come."""
    if step.outcome is not None:
        step = replace(step, command=STANDING, joints=None)
    return step, 'its attempt has ended'


def _people(step: SkillStep, situation: Situation) -> Limited:
    if (people := situation.parts.people) is None:
        return step, ''
    step = people.limit(step, situation.view, situation.parts.world)
    if step.wait is OBSTACLE and people.is_cause(situation.view):
        step = step.waiting(PERSON)
    if step.wait is NO_SOURCE:
        return step, 'it has no source of people'
    return step, 'a person is near' if people.is_slowed else 'a person may be out of sight'


def _ranges(step: SkillStep, situation: Situation) -> Limited:
    ranges, body = situation.view.ranges, situation.parts.body
    if ranges is None:
        return step, ''
    allowed = stop_before_obstacles(step, ranges, body)
    if allowed.wait is OBSTACLE:
        in_view = stop_before_obstacles(step, replace(ranges, remembered=None), body)
        situation.waits_unseeing = in_view.wait is not OBSTACLE
    return allowed, 'an obstacle is ahead'


def _handicap(step: SkillStep, situation: Situation) -> Limited:
    factor, wish = situation.handicap.speed_factor, step.command
    if factor < 1.0:
        step = replace(step, command=Twist2D(factor * wish.vx, factor * wish.vy, factor * wish.wz))
    return step, situation.handicap.reason or 'its driver limits its speed'


def _free_floor(step: SkillStep, situation: Situation) -> Limited:
    view, command = situation.view, step.command
    if view.ranges is None or view.ranges.floor is None or not (command.vx or command.vy):
        return step, ''
    if speed := shown_speed(command, view.pose, view.ranges.floor, situation.parts.body):
        return no_faster_than(step, speed), 'its range sensors have not shown the floor free'
    situation.lacks_floor = True
    return no_faster_than(step, 0.0).waiting(NO_FLOOR), 'its range sensors show no floor ahead'


def _seen_floor(step: SkillStep, situation: Situation) -> Limited:
    """This row comes last, so that no other slows a creeping body to less than it can walk."""
    view, seen = situation.view, situation.view.seen_floor
    if (seen or view.ranges) and (situation.parts.people is None or view.people is None):
        people = SensedPeople(seen.people, seen.age_s) if seen else SensedPeople()
        step = _short_of_people(step, people, situation)
    if seen is None:
        return step, 'its range sensors show somebody who walks'
    if not ((command := step.command).vx or command.vy):
        return step, 'its camera shows somebody in its way'
    if speed := seen_speed(command, view.pose, seen, situation.parts.body):
        return no_faster_than(step, speed), 'it has not seen the floor on which it would stop'
    situation.lacks_view = True
    return no_faster_than(step, 0.0).waiting(NO_VIEW), 'its camera shows no floor ahead'


def _short_of_people(step: SkillStep, people: SensedPeople, situation: Situation) -> SkillStep:
    """Floor on which somebody stands or walks is not free, also where they count as obstacles."""
    keeper, view = situation.parts.bystanders, replace(situation.view, people=people)
    keeper.see(view, situation.site_now, False)
    step = keeper.limit(step, view, situation.parts.world)
    return step.waiting(OBSTACLE) if step.wait is PERSON else step


WORK = (Source.SKILL, Source.PLANNED_ROUTE, Source.WALK_BACK)
"""These end by the timeouts of their attempt, and a skill gets up from a seat by walking."""
IN_PLACE = (Source.PLACE_KEEPING,)
"""It leads only to where the body has just stood, so it needs nobody's permission."""

HALTS = (
    Halt('stop', _stop),
    Halt('fitness', _fitness),
    Halt('odometry', _old_odometry, WORK),
    Halt('seat', _seat, WORK),
    Halt('detectors', _detectors, IN_PLACE),
    Halt('coordinator', _coordinator, (*WORK, *IN_PLACE)),
    Halt('suspension', _suspension, (Source.RETREAT, *IN_PLACE)),
    Halt('pause', _pause, IN_PLACE),
    Halt('release', _release, IN_PLACE),
)
OF_THE_SITE = (
    Limit('radio', _radio, (Source.RETREAT, *IN_PLACE)),  # A retreat is steered at this speed.
    Limit('zones', _zones, IN_PLACE),
    Limit('doors and lifts', _doors_and_lifts, IN_PLACE),
    Limit('hands', _hands, IN_PLACE),
    Limit('lane speed', _lane_speed, IN_PLACE),
    Limit('top speed', _top_speed),
    Limit('load speed', _load_speed),
    Limit('areas', _areas, IN_PLACE),
    Limit('floor', _floor, IN_PLACE),
    Limit('end', _end),
)
OF_THE_SENSES = (
    Limit('people', _people),
    Limit('ranges', _ranges),
    Limit('handicap', _handicap),
    Limit('free floor', _free_floor, IN_PLACE),
    Limit('seen floor', _seen_floor, IN_PLACE),
)
LIMITS: tuple[Halt | Limit, ...] = (*HALTS, *OF_THE_SITE, *OF_THE_SENSES)
_HALTS_IN_PLACE = tuple(row.why for row in HALTS if Source.PLACE_KEEPING not in row.exempt)


def permit(step: SkillStep, situation: Situation, steering: Steering) -> Permitted:
    """Return what the body may do of a step.

    Steering has two more turns on the way. It corrects the direction of a command that no halt has
    stopped, and it keeps the place of a body that the site's rows let stand.
    """
    causes: list[Cause] = []
    if situation.source is not Source.NONE:
        step = steering.avoid(_apply(HALTS, step, situation, causes), situation)
        step = _apply(OF_THE_SITE, step, situation, causes)
    of_work, may_move = step, not any(why(situation) for why in _HALTS_IN_PLACE)
    step = steering.keep_place(step, situation, may_move)
    if situation.source is not Source.PLACE_KEEPING:
        step = _apply(OF_THE_SENSES, step, situation, causes)
        return Permitted(step, step, tuple(causes))
    return Permitted(_apply(LIMITS, step, situation, causes), of_work, tuple(causes))


def _apply(
    rows: Sequence[Halt | Limit], step: SkillStep, situation: Situation, causes: list[Cause]
) -> SkillStep:
    source = situation.source
    for row in rows:
        if source in row.exempt:
            continue
        wish = step.command
        step, text = row.apply(step, situation)
        if step.command is not wish and _differ(wish, step.command):
            causes.append(Cause(row.name, text))
            if not is_reduction(wish, step.command):
                step = replace(step, command=STANDING)
    return step


def _differ(a: Twist2D, b: Twist2D) -> bool:
    return (a.vx, a.vy, a.wz) != (b.vx, b.vy, b.wz)


def is_reduction(wish: Twist2D, command: Twist2D) -> bool:
    """Whether a command walks and turns in the directions of a wish, and no faster."""
    wanted, allowed = complex(wish.vx, wish.vy), complex(command.vx, command.vy)
    share = min(max((allowed / wanted).real, 0.0), 1.0) if wanted else 0.0
    is_slower = abs(allowed - share * wanted) <= TOLERANCE
    return is_slower and min(wish.wz, 0.0) <= command.wz <= max(wish.wz, 0.0)
