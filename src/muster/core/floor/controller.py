# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The traffic controller: gives out floor, so that no two robots ever hold floor on which they
could touch (invariant I9).

Safety rests on this module alone, and on no plan, estimate or clock:

1. A grant is checked against all floor that any other robot may be on.
2. It is sent only after the ledger has recorded it, so every later controller knows it.
3. Floor becomes free only when its robot reports that it has left it. A robot gets no further
   grant until it has acknowledged the last, so its report accounts for every grant on the way to
   it.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache

import numpy as np
from msgspec.structs import replace

from muster.core.floor import conflicts, geometry, occupancy
from muster.core.floor.admission import Admission
from muster.core.floor.carrying import pairing
from muster.core.floor.config import REFILL_M, SILENT_S, TRACK_M, WIDE_M
from muster.core.floor.evacuation import Refuges
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import (
    Doubt,
    FloorGrant,
    FloorReport,
    FloorRequest,
    Footprint,
    Hold,
    Strip,
)
from muster.core.floor.passages import PassageUse
from muster.core.floor.paths import Paths
from muster.core.floor.planning.dispatcher import Dispatcher
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.steps import Step, Way
from muster.core.floor.uncertainty import FirstPoses, Shape, Slack, shapes_of, with_earlier_places
from muster.core.floor.walker import Walker
from muster.core.floor.work import SliceSpentError, Work
from muster.core.queues import Urgency
from muster.core.site.rules import RouteConditions
from muster.core.types import Pose2D, RobotId

AHEAD_M = 3.0
"""[m] of route up to which a robot is granted more. One that others wait for gets only what it
needs, because granted floor cannot be planned again."""
FOLLOWED_S = 2.0
"""[s] for which a robot reports often after another has waited for it."""
CLOSES_UP_M, PART_M = 1.3, 0.3
"""[m] of route ahead below which a robot is granted parts of a step, and their least length."""
OWN_PATH_M = (4.0, 2.5, 1.5, 0.8, 0.4)
OWN_ROOM_M = (WIDE_M, 0.45)
"""The lengths and rooms that are tried in turn for a robot whose skill steers."""
CHECK_S = 2.0
"""[s] between checks whether a robot that is led could steer by itself again."""
OWN_GRANT_S = 0.25
"""[s] between two grants along one skill's path."""
GIVES_WAY_S = 4.0
"""[s] without a grant for such a skill, after it had to return its floor to end a deadlock."""
NEAR_M = 2 * TRACK_M
"""[m] from a spot within which a body may count as being there."""
RECALL_CM = 10
"""[cm] by which a margin must grow at once for floor to be recalled. Less fits into a track."""
REPORT_US, WALKER_US, GRANT_US, CHECK_US = 80.0, 25.0, 80.0, 120.0
"""[µs] of work for a report, for each robot in a round, for checking a strip, and for checking
whether a skill may steer."""
SETTLE_S = 0.6
"""[s] for which new plans wait for a robot that has been told to follow one."""


class TrafficController:
    """Lives on the team's leader for one term.

    Parameters
    ----------
    holds : what the ledger records, once it has all entries of earlier terms.
    vehicles : the names of wheeled vehicles.
    starts : where the team file has the robots.
    """

    def __init__(
        self,
        graph: FloorGraph,
        holds: Mapping[RobotId, Hold],
        now: float,
        vehicles: Collection[RobotId] = (),
        starts: Mapping[RobotId, Pose2D] | None = None,
        work: Work | None = None,
    ) -> None:
        self.walkers: dict[RobotId, Walker] = {}
        self.is_loading = False
        """The kernels are still being loaded, so no routes are planned."""
        self._graph, self._vehicles = graph, vehicles
        self._work = work = work or Work()
        self._table = Timetable(graph, work)
        self.dispatcher = Dispatcher(graph, self._table, self.walkers, work)
        self._admission = Admission(graph, work)
        self._refuges = Refuges(graph, work)
        self._paths = Paths(graph.config)
        self._recorded_floor = lru_cache(512)(self._floor_of)
        self._first_poses = FirstPoses(graph, starts or {})
        self._slack = Slack()
        self._settles_at = -math.inf
        self._opens_at = -math.inf
        self._now = now
        for robot, hold in holds.items():
            self._admit(robot, hold, now)
            self.walkers[robot].was_recorded = True
        self._reconcile_pairs()
        self._passages = PassageUse(graph, self.walkers.values(), now)

    def expect(self, starts: Mapping[RobotId, Pose2D], now: float) -> None:
        """Begin on a floor of which the ledger knows nothing. No floor is given out until all
        robots have reported, or some time has passed; those who have not then hold their start."""
        self._opens_at = now + SILENT_S
        for robot, at in starts.items():
            line = [complex(at.x, at.y)]
            if abs(line[0]) < 1e9:
                number = 0 if robot in self._vehicles else -1
                self._admit(robot, Hold(number, (Strip.of(at.level, line, TRACK_M),)), now)

    def _admit(self, robot: RobotId, hold: Hold, now: float) -> None:
        request = FloorRequest(hold.strips[0], -1, is_working=True)
        self.walkers[robot] = Walker(
            robot, request, now, robot in self._vehicles, number=hold.number, granted=hold.strips
        )
        self.walkers[robot].doubt, self.walkers[robot].footprint = hold.doubt, hold.footprint
        self._note_floor(self.walkers[robot])

    def heard(self, robot: RobotId, report: FloorReport, now: float) -> None:
        """Take a robot's newest report."""
        graph, request = self._graph, report.request
        self._work.add(REPORT_US)
        walker = self.walkers.get(robot)
        if walker is None:
            walker = self.walkers[robot] = Walker(robot, request, now, robot in self._vehicles)
        elif request.unchecked is not None and self._disputes(
            walker, request, request.unchecked, now
        ):
            return
        before, walker.request, walker.is_disputed = walker.request, request, False
        if walker.is_vehicle or (len(request.held.centimetres) == 2 and walker.is_acknowledged):
            walker.is_recalled = False  # A vehicle cannot return what was released to it.
        was_silent, walker.is_silent = walker.is_silent, False
        walker.heard_at, walker.can_make_room = now, report.can_make_room
        walker.was_recorded, walker.intent = False, report.intent
        walker.evacuee, walker.urgency = report.evacuee, report.urgency or Urgency()
        if walker.is_acknowledged:
            walker.number, walker.granted = request.number, ()
        elif not walker.granted:  # it has restarted, and the last grant is not for this process
            walker.granted = (before.held,)
        if (
            was_silent
            or not walker.shapes
            or (before.held, before.number) != (request.held, request.number)
        ):
            (at, *ahead), known = graph.line(request.held), walker.shapes
            self._note_floor(walker)
            beyond_m = (geometry.to_line(at, line) - room_m for line, room_m in known)
            may_be_off = not ahead or (walker.is_vehicle and bool(known))
            if may_be_off and min(beyond_m, default=math.inf) + walker.extra_m > 0.0:
                self._recall_around(walker)  # It has been pushed, carried or switched on there.
        doubt = request.doubt
        if doubt is not None and doubt.needs_operator:
            doubt = with_earlier_places(doubt, walker.doubt)
        self._note_doubt(walker, doubt)
        if report.begun != walker.begun:
            walker.begun = report.begun
            occupancy.note_next_task(graph, walker, self.walkers.values(), now)
        self._note_footprint(walker, pairing.footprint_of(walker))
        walker.path = graph.line(request.path) if request.path else []
        goals = graph.line(request.goals) if request.goals else []
        if goals != walker.goals:
            if not goals or goals != walker.goals[-len(goals) :]:
                walker.wants_since, walker.fails_since, walker.yielded_s = now, math.inf, 0.0
                walker.plans_at = walker.checks_at = walker.must_steer_until = -math.inf
                walker.is_beside, walker.waits_for = False, ''
                walker.overtaken_by.clear()
                walker.wants_since -= report.waited_s if before.number < 0 else 0
            walker.goals = goals
            if walker.is_led and not self.dispatcher.serves_goals(walker):
                walker.plans_at = -math.inf
        is_changed = (request.zone, request.waits) != (before.zone, before.waits)
        if goals and is_changed and not self.dispatcher.serves_goals(walker):
            walker.plans_at = -math.inf
        has_lost_zone = bool(before.zone) and before.zone != request.zone
        # A robot that queues returns floor which enters the zone, and needs another route.
        held = request.held.line
        has_refused = request.waits and len(held) == 1 and held[0] != before.held.line[-1]
        if request.rules and len(held) == 1 and request.held != before.held:
            # Likewise, it returns floor that it was granted before a rule came into force.
            allows, plan = self.dispatcher.rules(request).allows, self._table.plans[robot]
            has_refused |= not all(allows(request, step.a, step.b) for step in plan)
        is_hindered = (request.obstacles, request.rules) != (before.obstacles, before.rules)
        if is_hindered or has_lost_zone or has_refused:
            self.dispatcher.drop_plan(walker)

    def _disputes(self, walker: Walker, request: FloorRequest, pose: Pose2D, now: float) -> bool:
        """Judge a first pose. If it is not accepted, the robot holds its old floor and the new."""
        strips = walker.strips
        if self._first_poses.accepts(walker, strips, pose):
            return False
        walker.heard_at, walker.was_recorded = now, False
        if walker.is_silent or not walker.is_disputed:
            walker.request = FloorRequest(walker.request.held, -1, is_working=True)
            walker.granted, walker.goals, walker.path, walker.intent = strips, [], [], None
            walker.is_disputed, walker.is_silent, walker.can_make_room = True, False, False
            self._note_floor(walker)
        doubt = replace(walker.doubt or Doubt(), elsewhere=(request.held,))
        self._note_doubt(walker, with_earlier_places(doubt, walker.doubt))
        return True

    def _note_doubt(self, walker: Walker, doubt: Doubt | None) -> None:
        if doubt == walker.doubt:
            return
        before, walker.doubt = walker.doubt or Doubt(), doubt
        self._note_floor(walker)
        if doubt and (doubt.elsewhere or doubt.margin_cm >= before.margin_cm + RECALL_CM):
            self._recall_around(walker)

    def _note_footprint(self, walker: Walker, footprint: Footprint) -> None:
        if footprint == walker.footprint:
            return
        before_m, walker.footprint = walker.extra_m, footprint
        self._reconcile_pairs()
        self._note_floor(walker)
        if walker.extra_m > before_m:
            self._recall_around(walker)

    def _recall_around(self, walker: Walker) -> None:
        """Recall the granted floor from which a robot could now be touched."""
        for one in self.walkers.values():
            one.is_recalled |= any(
                self._in_the_way(one, line, strip.room_m, True)
                for strip in one.strips
                if len(line := self._graph.line(strip)) > 1
                for room_m in (strip.room_m + one.margin_m + one.extra_m,)
                if one.pair
                or any(conflicts.are_near(self._graph, (line, room_m), x) for x in walker.shapes)
            )

    def _reconcile_pairs(self) -> None:
        changed = list(pairing.reconcile(self._graph, self.walkers))
        for walker in changed:
            self._note_floor(walker, is_new=True)
        for walker in changed:
            if walker.pair is None:  # Its floor was granted without regard to its former partner.
                self._recall_around(walker)

    def _grant_loads(self, now: float) -> None:
        """Give pairs the floor under their loads, once everybody else has left it."""
        for pair in list(pairing.claims(self._graph, self.walkers)):
            both, held = (pair.follower, pair.leader), pair.leader.request.held
            floor = pair.load_floor(pair.leader, self._graph.line(held), held.room_m)
            others = (x for x in self._others(pair.leader, self.walkers.values()) if x not in both)
            found = conflicts.contacts(self._graph, pair.leader, floor, others)
            blocker = next((other for other, _, _ in found), None)
            for one in both:
                # Two pairs that wait for each other are told of nobody, so their skills give up.
                is_named = blocker is not None and (blocker.pair or not blocker.request.load)
                one.waits_for = blocker.name if blocker is not None and is_named else ''
            if blocker is None or any(one.request.is_coupled for one in both):
                pairing.join(pair)
                for one in both:
                    self._note_floor(one, is_new=True)
                if blocker is not None:
                    self._recall_around(pair.leader)
            elif now >= pair.leader.plans_at:
                pair.leader.plans_at = now + 3 * OWN_GRANT_S
                self.dispatcher.clear_way(pair.leader, pair.train.track)

    def note_stalls(self, stuck: Collection[RobotId], deadlocked: Collection[RobotId]) -> None:
        """Take the robots that will not move on soon, and those that wait in a circle."""
        for name, walker in self.walkers.items():
            walker.is_stuck, walker.is_deadlocked = name in stuck, name in deadlocked

    def forget(self, robot: RobotId) -> None:
        """Free the floor of a robot that the ledger no longer has on it."""
        if self.walkers.pop(robot, None) is not None:
            self._table.replace(robot, 0)
            self._table.block(robot, [])
            self._table.towed.discard(robot)
            self._reconcile_pairs()
            self.dispatcher.note_new_routes()

    def decide(
        self, recorded: Mapping[RobotId, Hold], conditions: RouteConditions, now: float
    ) -> dict[RobotId, Hold]:
        """Plan and grant, given the ledger's records. Returns the changes to those, which must be
        committed before this is called again."""
        self._now = now
        self._work.begin_round()
        self._work.add(WALKER_US * len(self.walkers))
        self._passages = PassageUse(self._graph, self.walkers.values(), now)
        if now < self._opens_at and any(x.request.number < 0 for x in self.walkers.values()):
            return {}
        self.dispatcher.heed(conditions)
        self._reconcile_pairs()
        self._grant_loads(now)
        if self._slack.update(self.walkers.values(), now):
            for walker in self.walkers.values():
                self.dispatcher.drop_plan(walker)
            self._table.set_slack(self._slack.metres)
        for walker in self.walkers.values():
            if not walker.is_silent and now - walker.heard_at > SILENT_S:
                walker.is_silent = True
                self._note_floor(walker)
        for walker in sorted(self.walkers.values(), key=lambda one: one.checks_at):
            if not walker.is_silent:
                self._choose_who_steers(walker, now)
        is_settling = now < self._settles_at and any(
            one.is_led and not (one.is_on_track or one.is_silent) for one in self.walkers.values()
        )
        with suppress(SliceSpentError):
            self._refuges.update(self.walkers.values(), conditions.closed, now)
            self._admission.update(self.walkers.values(), now)
        self.dispatcher.round(now, is_settling)
        changed: dict[RobotId, Hold] = {}
        unplaced = next((one.name for one in self.walkers.values() if one.may_be_anywhere), '')
        for walker in self.walkers.values():
            if walker.was_recorded and walker.name not in recorded:
                continue  # it is forgotten once it is silent, unless it reports again
            walker.was_recorded = walker.name in recorded
            strip = None
            if unplaced:
                walker.waits_for = unplaced
            elif walker.is_acknowledged and not (walker.is_silent or walker.is_recalled):
                strip = self._next_strip(walker, now)
            if walker.waits_for in self.walkers:
                self.walkers[walker.waits_for].followed_at = now
            if strip is not None:
                walker.number, walker.granted = walker.number + 1, (strip,)
                walker.extended_at = now
                self._note_floor(walker)
            if strip is not None or self._is_misplaced(walker, recorded.get(walker.name)):
                changed[walker.name] = self._hold(walker)
        if changed:
            changed |= {one.name: self._hold(one) for one in self._outdated(recorded, changed)}
        return changed

    def grant(self, robot: RobotId, life: int, heard_at: float, is_fresh: bool) -> FloorGrant:
        """The answer to a robot, whose newest grant must be committed.

        Parameters
        ----------
        is_fresh : that grant was made by this controller, for this process of the robot.
        """
        walker, level = self.walkers[robot], self.walkers[robot].request.held.level
        plan, held = self._table.plans[robot], self._table.held(robot)
        onward = plan[held].b - plan[held].a if held < len(plan) else None
        makes_room = walker.makes_room and walker.can_make_room
        return FloorGrant(
            life,
            heard_at,
            walker.number,
            walker.granted[-1] if is_fresh and not walker.is_acknowledged else None,
            walker.is_led,
            self._graph.pose(level, _walks_to(plan)) if makes_room else None,
            walker.is_beside,
            walker.waits_for,
            round(math.degrees(math.atan2(onward.imag, onward.real))) if onward else None,
            False,  # the monitor of progress says who is barred
            self._passages.lifts_in_use(robot),
            self._passages.unheard(robot),
            self._admission.turns.get(robot),
            walker.request.held if walker.is_disputed else None,
            walker.is_recalled,
            carrying=pairing.carrying_of(walker, self.walkers),
            refuge=self._refuges.answers.get(robot),
            contender=occupancy.contender(self._graph, walker, self.walkers.values()),
            is_followed=self._is_followed(walker),
        )

    def route_of(self, robot: RobotId) -> list[complex]:
        """Where a robot is to walk: its plan, or else the path that its skill has asked for."""
        walker, plan = self.walkers[robot], self._table.plans.get(robot)
        if walker.is_silent:
            return []
        if not (plan and walker.is_led):
            return walker.path
        # A plan goes on from the last goal to a free spot, in case others need the goal.
        last = next((n for n, step in enumerate(plan) if step.stay_s is not None), len(plan))
        return [plan[0].a, *(step.b for step in plan[: last + 1])]

    # What robots hold

    def _note_floor(self, walker: Walker, is_new: bool = False) -> None:
        """Bring the shapes and the held steps in line with the report and the open grant.

        Parameters
        ----------
        is_new : it has become part of a pair or left one, so its plan is void.
        """
        graph, strips, pair = self._graph, walker.strips, walker.pair
        walker.extra_m = graph.extra_m(walker.footprint)
        if pair is not None:
            pair.follow()
            self._note_shapes(pair.mate_of(walker))
        self._note_shapes(walker)
        (self._table.towed.add if walker.is_towed else self._table.towed.discard)(walker.name)
        shapes = [(graph.line(x), x.room_m + walker.extra_m) for x in strips]
        is_lost = walker.doubt is not None and (walker.doubt.elsewhere or walker.is_silent)
        if is_lost or walker.name in self._table.blocks:
            blocked = [
                Step(walker.name, a, b, room_m=room_m, is_held=True)
                for line, room_m in (walker.shapes if is_lost else ())
                for a, b in geometry.segments(line)
            ]
            self._table.block(walker.name, blocked)
        if walker.is_silent and all(
            one.is_silent or _is_left_to_senses(one, walker) for one in self.walkers.values()
        ):
            shapes = [(shapes[0][0][:1], walker.room_m)]
        if is_new or len(shapes) > 1 or not self._advance(walker, *shapes[0]):
            steps = [
                Step(
                    walker.name,
                    a,
                    b,
                    abs(b - a) / walker.request.speed,
                    room_m=room_m,
                    is_held=True,
                    is_planned=False,
                )
                for line, room_m in shapes
                for a, b in geometry.segments(line)
            ]
            train = pair.train if pair is not None and not walker.is_towed else None
            for step in steps if train is not None else ():
                step.train = train and train.to(step.a)
                train = step.train and step.train.to(step.b)
            self._table.replace(walker.name, 0, steps)
            walker.waits_for_goals, walker.makes_room = [], False
            walker.plans_at = -math.inf if walker.is_led else walker.plans_at

    def _note_shapes(self, walker: Walker) -> None:
        graph, pair = self._graph, walker.pair
        walker.shapes = shapes_of(graph, walker.strips, walker.doubt, walker.extra_m)
        if pair is not None and not walker.is_towed:
            for strip in walker.strips:
                walker.shapes += pair.load_floor(walker, graph.line(strip), strip.room_m)
            walker.shapes.append((pair.track, walker.room_m))  # The follower will need all of it.
        walker.box = geometry.box_of(walker.shapes)

    def _advance(self, walker: Walker, line: list[complex], room_m: float) -> bool:
        """Mark the steps of a plan that lie along a line as held; False if it has none."""
        plan, ahead = self._table.plans.get(walker.name, []), line[1:] or line
        if plan and line == [plan[0].a] and plan[0].a != plan[0].b and plan[0].room_m == room_m:
            self._table.stand(walker.name)
        held = self._table.held(walker.name) if plan else 0
        for first, step in enumerate(plan[: held + 1]):
            if step.room_m != room_m:
                break
            if (step.b == line[0] and len(line) > 1) or step.b != ahead[0]:
                continue
            is_on_step = geometry.to_segment(line[0], step.a, step.b) < 0.03
            if (
                is_on_step
                and (step.is_held or len(line) > 1)
                and [x.b for x in plan[first : first + len(ahead)]] == ahead
                # A robot that held several strips may have kept one from which no plan goes on.
                and all(x.b == y.a for x, y in itertools.pairwise(plan[first : held + 1]))
                # Returned floor is granted again only if a search has found it walkable.
                and all(x.is_planned for x in plan[first + len(ahead) : held])
            ):
                self._table.advance(walker.name, first, line[0], len(ahead))
                return True
        return False

    def _hold(self, walker: Walker) -> Hold:
        return Hold(walker.number, walker.strips, walker.doubt, walker.footprint)

    def _is_misplaced(self, walker: Walker, recorded: Hold | None) -> bool:
        """The robot stands, and the ledger has it elsewhere or on more floor than it needs."""
        if (
            recorded is None
            or (recorded.doubt, recorded.footprint) != (walker.doubt, walker.footprint)
            or recorded.number < 0 <= walker.number
        ):
            return True
        state = recorded, walker.request, walker.number, walker.granted, walker.makes_room
        if state != walker.matched and self._has_left(walker, recorded):
            return True
        walker.matched = state
        return False

    def _has_left(self, walker: Walker, recorded: Hold) -> bool:
        held = walker.request.held
        first, origins_at = recorded.strips[0], self._first_poses.origins_at
        has_moved = walker.is_acknowledged and not walker.is_vehicle and first != held
        if has_moved and origins_at(walker.name, first) != origins_at(walker.name, held):
            return True
        stands = len(held.centimetres) == 2 and not (walker.goals or walker.makes_room)
        if stands or held.level != recorded.strips[-1].level:
            return recorded.strips != walker.strips
        # Another system may release floor to a vehicle without any grant of ours.
        return _is_off(held, recorded.strips, walker.is_vehicle)

    def _outdated(
        self, recorded: Mapping[RobotId, Hold], changed: Mapping[RobotId, Hold]
    ) -> Iterator[Walker]:
        """The robots whose records still show floor that they have left and others now get."""
        graph, new = self._graph, [self.walkers[robot] for robot in changed]
        for robot, hold in recorded.items():
            if robot in changed:
                continue
            old, (west, south, east, north) = self._recorded_floor(hold)
            near = [x for x in new if x.box[0] <= east and west <= x.box[2]]
            near = [x for x in near if x.box[1] <= north and south <= x.box[3]]
            if (near or hold.footprint.mate) and hold.strips != self.walkers[robot].strips:
                pairs = ((one, other) for x in near for other in x.shapes for one in old)
                if hold.footprint.mate or any(conflicts.are_near(graph, *x) for x in pairs):
                    yield self.walkers[robot]

    def _floor_of(self, hold: Hold) -> tuple[list[Shape], geometry.Box]:
        """The shapes of a record, and a box around all floor that is too near to them."""
        graph = self._graph
        shapes = shapes_of(graph, hold.strips, hold.doubt, graph.extra_m(hold.footprint))
        return shapes, geometry.box_of((line, m + graph.config.apart_m) for line, m in shapes)

    def _in_the_way(
        self, walker: Walker, line: Sequence[complex], room_m: float, may_escape: bool
    ) -> RobotId:
        """A robot that could be touched from a strip; empty if there is none."""
        self._work.add(GRANT_US)
        near: Iterable[Walker] = self.walkers.values()
        if walker.pair is None and not self._graph.is_lift_zone(walker.request.zone):
            reach_m = room_m + walker.margin_m + walker.extra_m + self._graph.config.apart_m
            west, south, east, north = geometry.box_of([(line, reach_m)])
            near = [x for x in near if x.box[0] <= east and west <= x.box[2]]
            near = [x for x in near if x.box[1] <= north and south <= x.box[3]]
        others = list(self._others(walker, near))
        return conflicts.in_the_way(self._graph, walker, (list(line), room_m), others, may_escape)

    def _others(self, walker: Walker, among: Iterable[Walker]) -> Iterator[Walker]:
        """The robots that the floor keeps a robot away from. Its own senses keep it away from one
        that has stopped in silence, and its skill from one that carries the same load."""
        crew = walker.request.crew
        for other in among:
            is_mate = walker.pair is not None and other.pair is walker.pair
            if other is walker or is_mate or (crew and pairing.is_left_to_skill(walker, other)):
                continue
            if not (other.is_silent and _is_left_to_senses(walker, other)):
                yield other

    # Grants

    def _choose_who_steers(self, walker: Walker, now: float) -> None:
        """A skill steers as long as its whole path is clear of all other robots, of their
        routes, and of the floor that a rule forbids to it."""
        if walker.is_towed or (walker.can_make_room and walker.pair is None):
            walker.is_led = True
        elif walker.request.is_working or not walker.goals or now < walker.must_steer_until:
            walker.is_led = False
        elif walker.pair is not None:
            walker.plans_at, walker.is_led = walker.plans_at if walker.is_led else now, True
        elif self._work.slices > 0.5:
            pass  # Its check is then the first of the next round.
        elif now >= walker.checks_at or (walker.request.needs_floor and not walker.is_led):
            walker.checks_at = now + (CHECK_S if walker.is_led else OWN_GRANT_S)
            met = self._met_on_path(walker)
            rules = self.dispatcher.rules(walker.request)
            if met is None and rules.is_near(walker.request, walker.path, WIDE_M):
                met = walker
            if met is None:
                if walker.is_led:
                    self.dispatcher.drop_plan(walker)
                walker.is_led, walker.waits_for, walker.is_beside = False, '', False
                return
            for one in (walker, met):
                if one.goals and not (
                    one.is_led or one.request.is_working or now < one.must_steer_until
                ):
                    one.is_led, one.checks_at, one.plans_at = True, now + CHECK_S, -math.inf
                    self._settles_at = now + SETTLE_S

    def _met_on_path(self, walker: Walker) -> Walker | None:
        """A robot that is near a skill's path, or will be."""
        table, others = self._table, list(self._others(walker, self.walkers.values()))
        self._work.add(CHECK_US + 3.0 * len(others) + 2.0 * len(walker.path))
        heard = [x for x in others if x.path and not x.is_silent]
        unplanned = [x for x in heard if not (x.is_led and self.dispatcher.serves_goals(x))]
        if (met := self._paths.first_near(walker, unplanned)) is not None:
            return met
        plan, ignored = table.plans[walker.name], self.walkers.keys() - {x.name for x in others}
        for own in plan[: table.held(walker.name)]:
            if name := next((x.robot for x in table.conflicts(own) if x.robot not in ignored), ''):
                return self.walkers[name]
        ends = np.array(geometry.segments(walker.path or [plan[0].a]), dtype=np.complex128)
        way = Way.along(ends[:, 0], ends[:, 1], WIDE_M + walker.extra_m)
        return self.walkers.get(table.first_met(walker.name, way, ignored))

    def _next_strip(self, walker: Walker, now: float) -> Strip | None:
        if walker.pair is not None and walker.is_towed and not walker.request.needs_floor:
            line = walker.pair.follower_line()
            more = line[len(walker.request.held.line) - 1 :] if line else []
            walker.waits_for = self._in_the_way(walker, more, TRACK_M, True) if more else ''
            if walker.waits_for and now >= walker.plans_at:
                walker.plans_at = now + 3 * OWN_GRANT_S
                self.dispatcher.clear_way(walker, more)
            if line is None or walker.waits_for:
                return None
            return self._graph.strip(walker.request.held.level, line, TRACK_M)
        if walker.is_led and not walker.is_towed:
            return self._extend(walker)
        return (self._follow_nodes if walker.is_vehicle else self._follow_path)(walker, now)

    def _extend(self, walker: Walker) -> Strip | None:
        """The held route of a robot with as many further steps as are free."""
        metres = walker.request.held.length_m
        needed_m = REFILL_M + self._graph.config.stopping_m(walker.request.speed)
        if metres > needed_m:
            return None
        if walker.refused_for and walker.refused_for == self._state_of_wait(walker):
            return None
        plan, held = self._table.plans[walker.name], self._table.held(walker.name)
        line = self._graph.line(walker.request.held)
        count, walker.refused_for = len(line), ()
        # A body may reach so near a spot on the floor that it holds, and would never ask for more.
        is_near = abs(plan[-1].b - line[-1]) < NEAR_M
        is_walking = walker.goals or (
            walker.makes_room and (walker.request.needs_floor or is_near)
        )
        if not (is_walking and walker.can_be_led):
            return None
        last = self.dispatcher.last_step(walker)
        most_m = needed_m if self._is_followed(walker) else max(needed_m, AHEAD_M)
        for before, step in itertools.pairwise(itertools.islice(plan, held - 1, None)):
            if metres > most_m or before is last:
                break
            if self._now + metres / walker.request.speed < step.not_before:
                ahead = self._table.ahead_of(plan[held], or_later=True)
                walker.waits_for = ahead[0].robot if ahead else ''
                if walker.waits_for:
                    break
            if ahead := self._table.ahead_of(step):
                walker.waits_for = ahead[0].robot
            else:
                walker.waits_for = self._in_the_way(walker, (step.a, step.b), TRACK_M, True)
            if walker.waits_for:
                if metres < CLOSES_UP_M and (end := self._free_part(walker, step)) is not None:
                    self._table.split(step, end)
                    line.append(end)
                elif len(line) == count:
                    walker.refused_for = self._state_of_wait(walker)
                break
            line.append(step.b)
            metres += abs(step.b - step.a)
        level = walker.request.held.level
        return self._graph.strip(level, line, TRACK_M) if len(line) > count else None

    def _is_followed(self, walker: Walker) -> bool:
        return self._now - walker.followed_at < FOLLOWED_S

    def _state_of_wait(self, walker: Walker) -> tuple[object, ...]:
        """What must change before a blocked step can be free. The present second is included,
        because a third robot or a lift may block it too."""
        other, versions = self.walkers.get(walker.waits_for), self._table.versions
        if other is None:
            return ()
        is_close = walker.request.held.length_m < CLOSES_UP_M
        return int(self._now), is_close, versions[walker.name], versions[other.name], other.shapes

    def _free_part(self, walker: Walker, step: Step) -> complex | None:
        """How far a robot can walk into a step that is not free as a whole."""
        graph, level, end = self._graph, walker.request.held.level, None
        parts = int(abs(step.b - step.a) / PART_M)
        earlier = self._table.ahead_of(step)
        for number in range(1, parts):
            at = step.a + (step.b - step.a) * number / parts
            (at,) = graph.line(graph.strip(level, [at], 0.0))
            part = Step(walker.name, step.a, at, room_m=step.room_m + 0.02, train=step.train)
            part.clear_m = step.clear_m
            if self._table.touched([part], earlier):
                break
            if self._in_the_way(walker, (step.a, at), TRACK_M + 0.02, False):
                break
            end = at
        return end

    def _follow_nodes(self, walker: Walker, now: float) -> Strip | None:
        """The floor of a vehicle, with as many whole edges of its path as nobody else holds."""
        held, walker.waits_for = walker.request.held, ''
        line = self._graph.line(held)
        count = len(line)
        for a, b in itertools.pairwise(walker.path) if walker.request.needs_floor else ():
            walker.waits_for = self._in_the_way(walker, (a, b), held.room_m, True)
            if walker.waits_for:
                break
            line.append(b)
        if walker.waits_for and now >= walker.plans_at:
            walker.plans_at = now + 3 * OWN_GRANT_S
            self.dispatcher.clear_way(walker, walker.path)
        return self._graph.strip(held.level, line, held.room_m) if len(line) > count else None

    def _follow_path(self, walker: Walker, now: float) -> Strip | None:
        """As much floor along a skill's own path as nobody else holds."""
        if not (walker.path and walker.request.needs_floor) or now < walker.plans_at:
            return None
        walker.plans_at, graph, held = now + OWN_GRANT_S, self._graph, walker.request.held
        if walker.is_deadlocked and len(held.line) > 1 and walker.pair is None:
            # Others' plans expect it to pass along this floor, which its skill does not do.
            walker.is_recalled, walker.plans_at = True, now + GIVES_WAY_S
            return None
        _, anchor = geometry.nearest(walker.path[0], graph.line(held))
        is_inside = abs(anchor - walker.path[0]) <= held.room_m - TRACK_M
        narrow = walker.path if is_inside else [anchor, *walker.path[1:]]
        tries = [
            (walker.path if room_m > TRACK_M else narrow, metres, room_m)
            for metres in OWN_PATH_M
            for room_m in (*(() if walker.pair else OWN_ROOM_M), TRACK_M)
        ]
        strip, waits_for = None, ''
        for path, metres, room_m in tries:
            found = graph.strip(held.level, geometry.prefix(path, metres), room_m)
            blocker = self._in_the_way(walker, graph.line(found), room_m, room_m == TRACK_M)
            if not blocker:
                strip = found
                break
            waits_for = blocker
        walker.waits_for = waits_for
        if waits_for:
            self.dispatcher.clear_way(walker, geometry.prefix(walker.path, OWN_PATH_M[0]))
            walker.plans_at += 2 * OWN_GRANT_S
        return strip if strip != held else None


def _is_off(held: Strip, strips: Sequence[Strip], is_whole: bool) -> bool:
    """Whether the first point of a strip, or any of its points, is on none of some others."""
    for at in held.line if is_whole else held.line[:1]:
        for strip in strips:
            if geometry.is_within(at, strip.line, strip.room_m):
                break
        else:
            return True
    return False


def _is_left_to_senses(walker: Walker, silent: Walker) -> bool:
    """Whether a robot may pass a silent one by its senses. Those show only where the other's
    centre is, so both must be of the usual size, upright, and no part of a pair."""
    is_usual = max(walker.extra_m, silent.extra_m) <= 0.0 and not silent.is_vehicle
    return walker.request.senses_others and is_usual and not (walker.pair or silent.pair)


def _walks_to(plan: Sequence[Step]) -> complex:
    """The goal of the walk with which an idle robot follows a plan.

    A walk to where the robot stands would end at once. If the plan leads away and back, the goal
    is therefore its farthest point.
    """
    here, end = plan[0].a, plan[-1].b
    if abs(end - here) >= NEAR_M:
        return end
    return max((step.b for step in plan), key=lambda at: abs(at - here))
