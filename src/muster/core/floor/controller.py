# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The traffic controller: chooses the floor that each robot claims from `reservations`, and keeps
the timetable and the ledger's records in line with what robots hold."""

from __future__ import annotations

import itertools
import math
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from functools import lru_cache

import numpy as np

from muster.core.floor import conflicts, geometry
from muster.core.floor.admission import Admission
from muster.core.floor.carrying import pairing
from muster.core.floor.config import REFILL_M, SILENT_S, TRACK_M, WIDE_M
from muster.core.floor.coverage import Coverage
from muster.core.floor.doorways import end_outside_doorways
from muster.core.floor.evacuation import Refuges
from muster.core.floor.fences import Fence
from muster.core.floor.geometry import Shape, is_within
from muster.core.floor.graph import FloorGraph, meets
from muster.core.floor.messages import FloorGrant, FloorReport, FloorRequest, Hold, Strip
from muster.core.floor.passages import PassageUse
from muster.core.floor.paths import Paths
from muster.core.floor.planning.dispatcher import Dispatcher
from muster.core.floor.planning.people_costs import WORTH_A_DETOUR_S
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.reservations import Claim, Reservations, kept_apart
from muster.core.floor.steps import Step, Way
from muster.core.floor.uncertainty import FirstPoses, Slack, shapes_of
from muster.core.floor.walker import Walker
from muster.core.floor.work import SliceSpentError, Work
from muster.core.site.rules import RouteConditions
from muster.core.types import Pose2D, RobotId
from muster.core.waits import Wait, WaitKind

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
REPORT_US, WALKER_US, CHECK_US = 80.0, 25.0, 120.0
"""[µs] of work for a report, for each robot in a round, and for checking who may steer."""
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
        self.is_loading = False
        """The kernels are still being loaded, so no routes are planned."""
        self.fences: Sequence[Fence] = ()
        """The leader sets them before each round."""
        self._graph, self._vehicles = graph, vehicles
        self._work = work = work or Work()
        self._first_poses = FirstPoses(graph, starts or {})
        self._reservations = Reservations(graph, self._first_poses, work, self._note_floor)
        self.walkers: Mapping[RobotId, Walker] = self._reservations.holders
        self.coverage = Coverage(graph)
        self._table = Timetable(graph, work)
        self.dispatcher = Dispatcher(graph, self._table, self.walkers, work)
        self._admission = Admission(graph, work)
        self._refuges = Refuges(graph, work)
        self._paths = Paths(graph.config)
        self._recorded_floor = lru_cache(512)(self._floor_of)
        self._slack = Slack()
        self._settles_at = self._opens_at = -math.inf
        self._now = now
        for robot, hold in holds.items():
            self._admit(robot, hold, now, is_recorded=True)
        self._reservations.reconcile_pairs()
        self._reservations.renew_recalls()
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

    def _admit(self, robot: RobotId, hold: Hold, now: float, is_recorded: bool = False) -> None:
        request = FloorRequest(hold.strips[0], -1, is_working=True)
        walker = Walker(robot, request, now, robot in self._vehicles)
        self._reservations.admit(walker, hold, is_recorded)

    def heard(self, robot: RobotId, report: FloorReport, now: float) -> None:
        """Take a robot's newest report."""
        graph, request = self._graph, report.request
        self._work.add(REPORT_US)
        walker = self.walkers.get(robot) or Walker(robot, request, now, robot in self._vehicles)
        before, goals = walker.request, walker.goals
        self._reservations.heard(walker, request, now)
        if report.begun != walker.begun and not walker.is_disputed:
            # A robot with one task after another at the same station never queues.
            walker.overtake(walker.queue(self.walkers.values(), graph.config.spacing_m), now)
        walker.take(report, graph, now - (report.waited_s if before.number < 0 else 0))
        if walker.is_disputed:
            return
        is_changed = (request.zone, request.waits) != (before.zone, before.waits)
        is_changed |= walker.state.is_led and goals != walker.goals
        if walker.goals and is_changed and not self.dispatcher.serves_goals(walker):
            walker.state.schedule()
        has_lost_zone = bool(before.zone) and before.zone != request.zone
        # A robot that queues returns floor which enters the zone, and needs another route.
        stands = len(walker.line) == 1
        has_refused = request.waits and stands and request.held.line[0] != before.held.line[-1]
        if request.rules and stands and request.held != before.held:
            # Likewise, it returns floor that it was granted before a rule came into force.
            allows, plan = self.dispatcher.rules(request).allows, self._table.plans[robot]
            has_refused |= not all(allows(request, step.a, step.b) for step in plan)
        if request.obstacles and request.held.line[-1] != before.held.line[-1]:
            # It also returns floor that leads into an obstacle, which was known only afterwards.
            ahead = itertools.islice(self._table.plans[robot], self._table.held(robot), None)
            pairs = itertools.product(ahead, graph.line(request.obstacles))
            has_refused |= any(meets(step.a, step.b, at) for step, at in pairs)
        is_hindered = (request.obstacles, request.rules) != (before.obstacles, before.rules)
        if request.people != before.people:
            walker.state.schedule_check()
            is_hindered |= self._is_delayed(walker, [x.b for x in self._table.plans[robot]])
            self.dispatcher.note_new_routes(walker)
        if is_hindered or has_lost_zone or has_refused:
            self.dispatcher.drop_plan(walker)

    def _grant_loads(self) -> None:
        """Give pairs the floor under their loads, once everybody else has left it."""
        for pair in list(pairing.claims(self._graph, self.walkers)):
            other, leader = self._reservations.try_join(pair), self.walkers[pair.leader.name]
            # Two pairs that wait for each other are told of nobody, so their skills give up.
            name = other.name if other and (other.pair or not other.request.load) else ''
            for one in (leader, self.walkers[pair.follower.name]):
                one.wait_for(name)
            if leader.pair is None:
                self._clear_way(leader, pair.train.track)

    def _clear_way(self, walker: Walker, line: Sequence[complex]) -> None:
        if self._now >= walker.state.plans_at:
            walker.state.schedule(self._now + 3 * OWN_GRANT_S)
            self.dispatcher.clear_way(walker, line)

    def note_stalls(self, stuck: Collection[RobotId], deadlocked: Collection[RobotId]) -> None:
        """Take the robots that will not move on soon, and those that wait in a circle."""
        for name, walker in self.walkers.items():
            walker.is_stuck, walker.is_deadlocked = name in stuck, name in deadlocked

    def forget(self, robot: RobotId) -> None:
        """Free the floor of a robot that the ledger no longer has on it."""
        if robot in self.walkers:
            self._table.replace(robot, 0)
            self._table.block(robot, [])
            self._table.towed.discard(robot)
            self._reservations.forget(robot)
            self.dispatcher.note_new_routes()

    def decide(
        self, recorded: Mapping[RobotId, Hold], conditions: RouteConditions, now: float
    ) -> dict[RobotId, Hold]:
        """Plan and grant, given the ledger's records. Returns the changes to those, which must be
        committed before this is called again."""
        self._now, self.dispatcher.is_loading = now, self.is_loading
        self._work.begin_round()
        self._work.add(WALKER_US * len(self.walkers))
        self._passages = PassageUse(self._graph, self.walkers.values(), now)
        if now < self._opens_at and any(x.request.number < 0 for x in self.walkers.values()):
            return {}
        self.coverage.update(self.walkers.values())
        self._reservations.dead_spots = self.coverage.closed
        self._reservations.tried_spots = self.coverage.tried
        self.dispatcher.heed(conditions, self.coverage.avoided)
        self._reservations.reconcile_pairs()
        self._grant_loads()
        if self._slack.update(self.walkers.values(), now):
            for walker in self.walkers.values():
                self.dispatcher.drop_plan(walker)
            self._table.set_slack(self._slack.metres)
        suspended = self.coverage.suspended(self.walkers.values(), now)
        self._reservations.begin_round(now, self.coverage.crossings, suspended)
        self._reservations.close(self.fences, _is_leaving)
        self.dispatcher.heed_fences(self.fences)
        for walker in sorted(self.walkers.values(), key=lambda one: one.state.checks_at):
            if not walker.is_silent:
                self._choose_who_steers(walker, now)
        led = (x for x in self.walkers.values() if x.state.is_led and not x.is_silent)
        is_settling = now < self._settles_at and not all(one.is_on_track for one in led)
        with suppress(SliceSpentError):
            self._refuges.update(self.walkers.values(), conditions.closed, now)
            self._admission.update(self.walkers.values(), now)
        self.dispatcher.round(now, is_settling)
        changed: dict[RobotId, Hold] = {}
        gone = {
            k: Hold(0, ()) for k, x in recorded.items() if x.is_cleared and k not in self.walkers
        }
        recorded = {robot: hold for robot, hold in recorded.items() if not hold.is_cleared}
        for walker in self._reservations.uncleared(recorded):
            if is_granted := self._reservations.try_grant(walker, self._choose_strip):
                walker.extended_at = now
            elif self._reservations.unplaced:
                walker.wait_for(self._reservations.unplaced)
            if walker.waits_for in self.walkers:
                self.walkers[walker.waits_for].followed_at = now
            if is_granted or self._is_misplaced(walker, recorded.get(walker.name)):
                changed[walker.name] = walker.hold
        outdated = {x.name: x.hold for x in self._outdated(recorded, changed)} if changed else {}
        return changed | outdated | gone

    def in_reach(self) -> dict[str, tuple[RobotId, ...]]:
        """By station, the robots inside its fence, with all grants so far."""
        within = self._reservations.within
        return {x.station: tuple(sorted(one.name for one in within(x))) for x in self.fences}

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
        refusal = self.coverage.refusals.get(robot)
        at_fence = next((x.wait for x in walker.closed_fences if x.name == walker.waits_for), None)
        return FloorGrant(
            life,
            heard_at,
            walker.number,
            walker.granted[-1] if is_fresh and not walker.is_acknowledged else None,
            walker.state.is_led,
            self._graph.pose(level, _walks_to(plan)) if makes_room else None,
            walker.trip.is_beside,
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
            contender=walker.contender(self.walkers.values(), self._graph.config.spacing_m),
            is_followed=self._is_followed(walker),
            lift_exit=next(iter(walker.granted_aside), None) if is_fresh else None,
            refusal=Wait(WaitKind.RADIO, *refusal) if refusal else at_fence,
        )

    def route_of(self, robot: RobotId) -> list[complex]:
        """Where a robot is to walk: its plan, or else the path that its skill has asked for."""
        walker, plan = self.walkers[robot], self._table.plans.get(robot)
        if walker.is_silent:
            return []
        if not (plan and walker.state.is_led):
            return walker.path
        # A plan goes on from the last goal to a free spot, in case others need the goal.
        last = next((n for n, step in enumerate(plan) if step.stay_s is not None), len(plan))
        return [plan[0].a, *(step.b for step in plan[: last + 1])]

    # What robots hold

    def _note_floor(self, walker: Walker, is_regrouped: bool) -> None:
        """Bring the held steps in line with a robot's floor. A change of pair voids its plan."""
        graph, strips, pair = self._graph, walker.strips, walker.pair
        (self._table.towed.add if walker.is_towed else self._table.towed.discard)(walker.name)
        shapes = [(graph.line(x), x.room_m + walker.extra_m) for x in strips]
        is_lost = walker.doubt is not None and (walker.doubt.elsewhere or walker.is_silent)
        is_lost = is_lost or (walker.is_silent and walker.may_move and bool(walker.kept))
        if is_lost or walker.name in self._table.blocks:
            self._table.block(walker.name, _held_steps(walker, walker.shapes if is_lost else ()))
        heard = (one for one in self.walkers.values() if not one.is_silent)
        if walker.is_silent and all(conflicts.is_left_to_senses(one, walker) for one in heard):
            shapes = [(shapes[0][0][:1], walker.room_m)]
        if is_regrouped or len(shapes) > 1 or not self._advance(walker, *shapes[0]):
            steps = _held_steps(walker, shapes, walker.request.speed)
            train = pair.train if pair is not None and not walker.is_towed else None
            for step in steps if train is not None else ():
                step.train = train and train.to(step.a)
                train = step.train and step.train.to(step.b)
            self._table.replace(walker.name, 0, steps)
            self.dispatcher.drop_plan(walker, is_due=walker.state.is_led)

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

    def _is_misplaced(self, walker: Walker, recorded: Hold | None) -> bool:
        """The robot stands, and the ledger has it elsewhere or on more floor than it needs."""
        if recorded is None or recorded.number < 0 <= walker.number:
            return True
        if (recorded.doubt, recorded.footprint) != (walker.doubt, walker.footprint):
            return True
        if recorded.retreat_m != walker.retreat_m:
            return True
        state = recorded, walker.request, walker.number, walker.granted, walker.is_at_rest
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
        # If the record still showed a walk, the next leader would take silence for a dead spot.
        if walker.is_at_rest or held.level != recorded.strips[-1].level:
            return recorded.strips != walker.strips or bool(recorded.kept) > bool(walker.kept)
        # Another system may release floor to a vehicle without any grant of ours.
        points, strips = held.line if walker.is_vehicle else held.line[:1], recorded.strips
        return not all(any(is_within(at, x.line, x.room_m) for x in strips) for at in points)

    def _outdated(
        self, recorded: Mapping[RobotId, Hold], changed: Mapping[RobotId, Hold]
    ) -> Iterator[Walker]:
        """The robots whose records still show floor that they have left and others now get."""
        graph, new = self._graph, [self.walkers[robot] for robot in changed]
        for robot, hold in recorded.items():
            if robot in changed:
                continue
            old, box = self._recorded_floor(hold)
            near = conflicts.in_box(box, new)
            if (near or hold.footprint.mate) and _has_other_floor(self.walkers[robot], hold):
                pairs = ((one, other) for x in near for other in x.shapes for one in old)
                if hold.footprint.mate or any(conflicts.are_near(graph, *x) for x in pairs):
                    yield self.walkers[robot]

    def _floor_of(self, hold: Hold) -> tuple[list[Shape], geometry.Box]:
        """The shapes of a record, and a box around all floor that is too near to them."""
        graph = self._graph
        shapes = shapes_of(
            graph, hold.strips + hold.kept, hold.doubt, graph.extra_m(hold.footprint)
        )
        return shapes, geometry.box_of((line, m + graph.config.apart_m) for line, m in shapes)

    # Grants

    def _choose_who_steers(self, walker: Walker, now: float) -> None:
        """A skill steers as long as its whole path is clear of all other robots, of their
        routes, and of the floor that a rule forbids to it."""
        state = walker.state
        if walker.is_towed or (walker.can_make_room and walker.pair is None):
            state.lead(state.plans_at)
        elif walker.request.is_working or not walker.goals or now < walker.trip.must_steer_until:
            state.release()
        elif walker.pair is not None:
            state.lead(now)
        elif self._work.slices > 0.5:
            pass  # Its check is then the first of the next round.
        elif now >= state.checks_at or (walker.request.needs_floor and not state.is_led):
            state.schedule_check(now + (CHECK_S if state.is_led else OWN_GRANT_S))
            met = self._met_on_path(walker)
            rules = self.dispatcher.rules(walker.request)
            if met is None and (
                rules.is_near(walker.request, walker.path, WIDE_M)
                or self.coverage.is_on_path(walker)
                or walker.fences_met
                # On a narrow strip, it leaves a machine's reach sooner.
                or any(one.covers(walker.shapes) for one in self.fences)
                or self._is_delayed(walker, walker.path)
            ):
                met = walker
            if met is None:
                self.dispatcher.release(walker)
                return
            for one in (walker, met):
                must_steer = one.request.is_working or now < one.trip.must_steer_until
                if one.goals and not (one.state.is_led or must_steer):
                    one.state.lead(-math.inf)
                    one.state.schedule_check(now + CHECK_S)
                    self._settles_at = now + SETTLE_S

    def _is_delayed(self, walker: Walker, line: list[complex]) -> bool:
        """Whether people who stand beside a line make it worth looking for another route."""
        costs = self.dispatcher.people_costs
        return costs.seconds_lost(walker.request, [*walker.line[:1], *line]) > WORTH_A_DETOUR_S

    def _met_on_path(self, walker: Walker) -> Walker | None:
        """A robot that is near a skill's path, or will be."""
        table, others = self._table, list(kept_apart(walker, self.walkers.values()))
        self._work.add(CHECK_US + 3.0 * len(others) + 2.0 * len(walker.path))
        heard = [x for x in others if x.path and not x.is_silent]
        unplanned = [x for x in heard if not (x.state.is_led and self.dispatcher.serves_goals(x))]
        if (met := self._paths.first_near(walker, unplanned)) is not None:
            return met
        plan, ignored = table.plans[walker.name], self.walkers.keys() - {x.name for x in others}
        for own in plan[: table.held(walker.name)]:
            if name := next((x.robot for x in table.conflicts(own) if x.robot not in ignored), ''):
                return self.walkers[name]
        ends = np.array(geometry.segments(walker.path or [plan[0].a]), dtype=np.complex128)
        way = Way.along(ends[:, 0], ends[:, 1], WIDE_M + walker.extra_m)
        return self.walkers.get(table.first_met(walker.name, way, ignored))

    def _choose_strip(self, walker: Walker, claim: Claim) -> None:
        if walker.pair is not None and walker.is_towed and not walker.request.needs_floor:
            more = walker.pair.more_track()
            walker.wait_for(claim.extend(more, TRACK_M) if more else '')
            if walker.waits_for:
                self._clear_way(walker, [walker.line[-1], *more])
        elif walker.state.is_led and not walker.is_towed:
            self._extend(walker, claim)
        else:
            (self._follow_nodes if walker.is_vehicle else self._follow_path)(walker, claim)
        if claim.free is not None and self._graph.rulebook.without_radio:
            last = self.dispatcher.last_step(walker) or self._table.plans[walker.name][-1]
            goal = walker.path[-1] if walker.path and not walker.state.is_led else last.b
            if lift_exit := self.coverage.limit(walker, claim, goal, self._now):
                self._clear_way(walker, lift_exit)

    def _extend(self, walker: Walker, claim: Claim) -> None:
        """Claim as many further steps of a robot's plan as are free."""
        metres = walker.request.held.length_m
        needed_m = REFILL_M + self._graph.config.stopping_m(walker.request.speed)
        if metres > needed_m:
            return
        if walker.refused_for and walker.refused_for == self._state_of_wait(walker):
            return
        plan, held = self._table.plans[walker.name], self._table.held(walker.name)
        walker.refused_for = ()
        # A body may reach so near a spot on the floor that it holds, and would never ask for more.
        asks = walker.request.needs_floor or abs(plan[-1].b - walker.line[-1]) < NEAR_M
        if not ((walker.goals or (walker.makes_room and asks)) and walker.can_be_led):
            return
        graph, level = self._graph, walker.request.held.level
        last = self.dispatcher.last_step(walker)
        most_m = needed_m if self._is_followed(walker) else max(needed_m, AHEAD_M)
        for before, step in itertools.pairwise(itertools.islice(plan, held - 1, None)):
            must_go_on = self.coverage.area_at(level, step.a) is not None
            is_enough = metres > most_m and not (must_go_on or graph.blocks_doorway(level, step.a))
            if is_enough or before is last:
                break
            if self._now + metres / walker.request.speed < step.not_before and not must_go_on:
                ahead = self._table.ahead_of(plan[held], or_later=True)
                walker.wait_for(ahead[0].robot if ahead else '')
                if walker.waits_for:
                    break
            ahead = self._table.ahead_of(step)
            walker.wait_for(ahead[0].robot if ahead else claim.extend([step.b], TRACK_M))
            if walker.waits_for:
                if must_go_on:
                    self._end_circular_wait(walker)
                elif metres < CLOSES_UP_M:
                    self._claim_part(walker, claim, step, ahead)
                walker.refused_for = () if claim.free else self._state_of_wait(walker)
                break
            metres += abs(step.b - step.a)
        if graph.has_people and walker.waits_for and walker.pair is None:
            end_outside_doorways(walker, claim, graph, self.walkers)

    def _end_circular_wait(self, walker: Walker) -> None:
        """A crossing is granted whole, so its first step also waits for those who precede its
        last. If they in turn wait for this robot, they give way."""
        first = other = self.walkers.get(walker.waits_for)
        for _ in self.walkers:
            if first is None or other is None or len(other.line) > 1:
                return
            if (other := self.walkers.get(other.waits_for)) is walker:
                self.dispatcher.drop_plan(first)
                self.dispatcher.clear_way(walker, self.route_of(walker.name))
                first.wait_for('')
                first.state.schedule(self._now + GIVES_WAY_S)
                return

    def _is_followed(self, walker: Walker) -> bool:
        """Whether a robot or a machine waits for floor that this one holds."""
        is_awaited = any(not x.is_running and x.covers(walker.shapes) for x in self.fences)
        return is_awaited or self._now - walker.followed_at < FOLLOWED_S

    def _state_of_wait(self, walker: Walker) -> tuple[object, ...]:
        """What must change before a blocked step can be free. The present second is included,
        because a third robot or a lift may block it too."""
        other, versions = self.walkers.get(walker.waits_for), self._table.versions
        if other is None:
            return ()
        is_close = walker.request.held.length_m < CLOSES_UP_M
        return int(self._now), is_close, versions[walker.name], versions[other.name], other.shapes

    def _claim_part(self, walker: Walker, claim: Claim, step: Step, earlier: list[Step]) -> None:
        """Claim the free part of a step that is not free as a whole."""
        graph, level, end = self._graph, walker.request.held.level, None
        parts = int(abs(step.b - step.a) / PART_M)
        for number in range(1, parts):
            at = step.a + (step.b - step.a) * number / parts
            (at,) = graph.line(graph.strip(level, [at], 0.0))
            part = Step(walker.name, step.a, at, room_m=step.room_m + 0.02, train=step.train)
            part.clear_m = step.clear_m
            if self._table.touched([part], earlier) or claim.extend([at], TRACK_M, spare_m=0.02):
                break
            end = at
        if end is not None:
            self._table.split(step, end)

    def _follow_nodes(self, walker: Walker, claim: Claim) -> None:
        """Claim as many whole edges of a vehicle's path as nobody else holds."""
        walker.wait_for('')
        for node in walker.path[1:] if walker.request.needs_floor else ():
            walker.wait_for(claim.extend([node], walker.request.held.room_m))
            if walker.waits_for:
                self._clear_way(walker, walker.path)
                break

    def _follow_path(self, walker: Walker, claim: Claim) -> None:
        """Claim as much floor along a skill's own path as nobody else holds."""
        graph, held, path = self._graph, walker.request.held, walker.path
        if not (path and walker.request.needs_floor) or self._now < walker.state.plans_at:
            return
        if walker.is_deadlocked and len(walker.line) > 1 and walker.pair is None:
            # Others' plans expect it to pass along this floor, which its skill does not do.
            self._reservations.recall(walker)
            walker.state.schedule(self._now + GIVES_WAY_S)
            return
        walker.state.schedule(self._now + OWN_GRANT_S)
        walker.wait_for('')
        _, anchor = geometry.nearest(path[0], walker.line)
        narrow = path if abs(anchor - path[0]) <= held.room_m - TRACK_M else [anchor, *path[1:]]
        rooms_m = (TRACK_M,) if walker.pair else (*OWN_ROOM_M, TRACK_M)
        lengths_m = self.coverage.crossing_m(walker, OWN_PATH_M[0]), *OWN_PATH_M[1:]
        for metres, room_m in itertools.product(lengths_m, rooms_m):
            line = geometry.prefix(path if room_m > TRACK_M else narrow, metres)
            blocker = claim.replace(graph.line(graph.strip(held.level, line, room_m)), room_m)
            if not blocker:
                break
            walker.wait_for(blocker)
        if walker.waits_for:
            self.dispatcher.clear_way(walker, geometry.prefix(path, lengths_m[0]))
            walker.state.schedule(walker.state.plans_at + 2 * OWN_GRANT_S)


def _is_leaving(walker: Walker) -> bool:
    """Whether a robot inside a fence can be expected to get out of it soon."""
    return not (walker.is_silent or walker.is_stuck or walker.request.is_working)


def _has_other_floor(walker: Walker, hold: Hold) -> bool:
    return (hold.strips, hold.kept) != (walker.strips, walker.kept)


def _held_steps(walker: Walker, shapes: Iterable[Shape], speed: float = math.inf) -> list[Step]:
    return [
        Step(walker.name, a, b, abs(b - a) / speed, room_m=room_m, is_held=True, is_planned=False)
        for line, room_m in shapes
        for a, b in geometry.segments(line)
    ]


def _walks_to(plan: Sequence[Step]) -> complex:
    """The goal of the walk with which an idle robot follows a plan.

    A walk to where the robot stands would end at once. If the plan leads away and back, the goal
    is therefore its farthest point.
    """
    here, end = plan[0].a, plan[-1].b
    if abs(end - here) >= NEAR_M:
        return end
    return max((step.b for step in plan), key=lambda at: abs(at - here))
