# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Owns all held and granted floor, so that no two robots could touch (invariant I9).

1. Floor is granted only by `try_grant` and `try_join`. Both check it against all floor that any
   other robot may be on, by the distances of `conflicts`. No plan is involved.
2. The caller sends a grant only after the ledger has its record, so every later leader knows it.
3. Floor becomes free only when its robot reports that it has left it, or by `forget`. A robot gets
   no grant until it has acknowledged the last, so its report accounts for every grant before it.
4. If a robot turns out to be elsewhere, larger or less certain, the floor around it is recalled.
5. A silent robot that may retreat, or is crossing, may be anywhere on its floor and on the move.
6. No grant leads into the fence around a machine that runs.
"""

from __future__ import annotations

import math
from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from typing import Generic, TypeVar

from msgspec.structs import replace

from muster.core.floor import conflicts, geometry
from muster.core.floor.carrying.pair import SPARE_M, Pair
from muster.core.floor.config import SILENT_S, TRACK_M
from muster.core.floor.fences import Fence
from muster.core.floor.graph import FloorGraph
from muster.core.floor.holder import Holder
from muster.core.floor.messages import Doubt, FloorRequest, Footprint, Hold, Strip
from muster.core.floor.uncertainty import FirstPoses, shapes_of, with_earlier_places
from muster.core.floor.work import Work
from muster.core.radio import retreat_s
from muster.core.site.sizes import whole_cm
from muster.core.types import RobotId

RECALL_CM = 10
"""[cm] by which a margin must grow at once for floor to be recalled. Less fits into a track."""
CHECK_US = 80.0
"""[µs] of work for checking a strip."""
H = TypeVar('H', bound=Holder)


class Claim:
    """A robot's next strip. Each method changes it, or else returns the robot in the way."""

    def __init__(self, reservations: Reservations[H], holder: Holder) -> None:
        self.free: geometry.Shape | None = None
        self.aside: tuple[Strip, ...] = ()
        self._reservations, self._holder, self._line = reservations, holder, holder.line

    def extend(self, points: Sequence[complex], room_m: float, spare_m: float = 0.0) -> RobotId:
        """Continue the held line. A piece with spare room is the last: another replaces it."""
        more = [self._line[-1], *points]
        if not (name := self._blocker(more, room_m + spare_m, not spare_m)):
            self.free = [*self._line, *points], room_m
            self._line = self._line if spare_m else self.free[0]
        return name

    def replace(self, line: list[complex], room_m: float) -> RobotId:
        """Claim a whole new strip, which begins on the held one."""
        if not (name := self._blocker(line, room_m, room_m == TRACK_M)):
            self.free = line, room_m
        return name

    def reserve(self, strip: Strip) -> RobotId:
        """Claim a second strip, on another level."""
        if not (name := self._blocker(self._reservations.line(strip), strip.room_m, False)):
            self.aside = (strip,)
        return name

    def cut(self, points: int) -> None:
        """Keep only the first points of the claimed line."""
        self.free = (self.free[0][:points], self.free[1]) if self.free and points > 1 else None
        self.aside = ()

    def _blocker(self, line: list[complex], room_m: float, escapes: bool) -> str:
        name = self._reservations.blocker(self._holder, line, room_m, escapes)
        name = name or _fence_on(self._holder, line, room_m, escapes)
        return name or self._reservations.dead_spot_on(self._holder, line)


class Reservations(Generic[H]):
    """`changed` is told of each robot whose floor changes, and whether its pair has changed."""

    def __init__(
        self, graph: FloorGraph, poses: FirstPoses, work: Work, changed: Callable[[H, bool], None]
    ) -> None:
        self.holders: dict[RobotId, H] = {}
        self.unplaced: RobotId = ''
        """A robot that may be anywhere, so that no strip is granted."""
        self.dead_spots: Mapping[str, geometry.Circle] = {}
        self.tried_spots: Mapping[str, geometry.Circle] = {}
        """The dead spots in which one robot at a time may walk."""
        self.line = graph.line
        self._graph, self._first_poses, self._work, self._changed = graph, poses, work, changed

    def try_grant(self, holder: H, choose: Callable[[H, Claim], None]) -> bool:
        """Grant what `choose` is able to claim. Returns whether there is a grant to record."""
        if self.unplaced or holder.is_silent or holder.is_recalled or not holder.is_acknowledged:
            return False
        claim, held = Claim(self, holder), holder.request.held
        choose(holder, claim)
        if claim.free is None or (strip := self._graph.strip(held.level, *claim.free)) == held:
            return False
        holder.number, holder.granted = holder.number + 1, (strip,)
        holder.granted_aside = claim.aside
        self._update(holder)
        return True

    def try_join(self, pair: Pair[Holder]) -> Holder | None:
        """Grant the floor under a load if it is free or in use. Returns who else is on it."""
        both, leader = (pair.follower, pair.leader), pair.leader
        floor = pair.load_floor(leader, leader.line, leader.request.held.room_m)
        others = (x for x in kept_apart(leader, self.holders.values()) if x not in both)
        found = conflicts.contacts(self._graph, leader, floor, others)
        blocker = next((other for other, _, _ in found), None)
        if blocker is None or any(one.request.is_coupled for one in both):
            for one in _join(pair):
                self._update(one, is_regrouped=True)
            if blocker is not None:
                self._recall_around(leader)
        return blocker

    def blocker(self, one: Holder, line: list[complex], room_m: float, escapes: bool) -> RobotId:
        """A robot that could be touched from a strip; empty if there is none."""
        self._work.add(CHECK_US)
        near: Iterable[Holder] = self.holders.values()
        if one.pair is None and not one.request.zone:
            reach_m = room_m + one.margin_m + one.extra_m + self._graph.config.apart_m
            near = conflicts.in_box(geometry.box_of([(line, reach_m)]), near)
        others = list(kept_apart(one, near))
        return conflicts.in_the_way(self._graph, one, (line, room_m), others, escapes)

    def dead_spot_on(self, one: Holder, line: list[complex]) -> str:
        """Return a closed dead spot that a line enters, or the robot that is trying one."""
        enters = self._graph.enters_dead_spot
        for name, spot in (
            () if one.is_vehicle else (*self.dead_spots.items(), *self.tried_spots.items())
        ):
            if name == one.name or not enters(line, spot):
                continue
            if name in self.dead_spots:
                return name
            for other in self.holders.values():
                if other.is_vehicle or other.name in (name, one.name, one.footprint.mate):
                    continue
                lines = (x for x in map(self.line, other.strips) if len(x) > 1 or other.is_silent)
                if any(geometry.to_line(spot[0], x) < spot[1] for x in lines):
                    return other.name
        return ''

    def close(self, fences: Sequence[Fence], is_leaving: Callable[[H], bool]) -> None:
        """Decide which of some fences each robot may not enter."""
        inside = {one: self.within(one) for one in fences}
        closed = [x for x in fences if x.is_running or all(map(is_leaving, inside[x]))]
        for one in self.holders.values():
            one.closed_fences = tuple(x for x in closed if x.is_running or one not in inside[x])

    def within(self, fence: Fence) -> list[H]:
        """The robots that may be inside a fence, or have been granted floor there."""
        return [x for x in self.holders.values() if x.may_be_anywhere or fence.covers(x.shapes)]

    def admit(self, holder: H, hold: Hold, is_recorded: bool) -> None:
        """Add a robot that has not been heard."""
        self.holders[holder.name], holder.was_recorded = holder, is_recorded
        holder.number, holder.granted = hold.number, hold.strips
        holder.doubt, holder.footprint = hold.doubt, hold.footprint
        holder.granted_aside, holder.retreat_m = hold.kept, hold.retreat_m
        self._update(holder)

    def heard(self, holder: H, request: FloorRequest, now: float) -> None:
        """Take a robot's newest request, unless its first pose is disputed."""
        holder.heard_at, holder.was_recorded = now, False
        if holder.name not in self.holders:
            self.holders[holder.name] = holder
        elif request.unchecked and not self._first_poses.accepts(holder, request.unchecked):
            self._dispute(holder, request.held)
            return
        before, holder.request, holder.is_disputed = holder.request, request, False
        if holder.is_vehicle or (len(request.held.centimetres) == 2 and holder.is_acknowledged):
            holder.is_recalled = False  # A vehicle cannot return what was released to it.
        was_silent, holder.is_silent, known = holder.is_silent, False, holder.shapes
        if holder.is_acknowledged:
            holder.number, holder.granted, holder.granted_aside = request.number, (), ()
        elif not holder.granted:  # it has restarted, and the last grant is not for this process
            holder.granted = (before.held,)
        has_changed = (before.held, before.number) != (request.held, request.number)
        holder.retreat_m = request.retreat_m
        if has_changed or before.kept != request.kept or was_silent or not known:
            self._update(holder)
            beyond_m = (geometry.to_line(holder.line[0], line) - room_m for line, room_m in known)
            may_be_off = len(holder.line) == 1 or (holder.is_vehicle and bool(known))
            if may_be_off and min(beyond_m, default=math.inf) + holder.extra_m > 0.0:
                self._recall_around(holder)  # It has been pushed, carried or switched on there.
        doubt = request.doubt
        if doubt is not None and doubt.needs_operator:
            doubt = with_earlier_places(doubt, holder.doubt)
        self._note_doubt(holder, doubt)
        if holder.footprint.is_fallen and request.is_posture_assumed and not request.is_fallen:
            return  # A restart does not lift a body.
        if not holder.footprint.mate or request.load is None or request.is_fallen:
            self._note_footprint(holder, Footprint(request.radius_cm, request.is_fallen))

    def begin_round(
        self, now: float, crossing: Container[RobotId] = (), suspended: Container[RobotId] = ()
    ) -> None:
        """Find the robots that are silent, or that may be anywhere."""
        self.unplaced = next((x.name for x in self.holders.values() if x.may_be_anywhere), '')
        for holder in self.holders.values():
            silent_s, before = (
                now - holder.heard_at - SILENT_S,
                (holder.is_silent, holder.may_move),
            )
            holder.is_crossing = holder.name in crossing
            holder.may_resume = holder.name in suspended
            may_retreat = holder.retreat_m > 0 and silent_s <= retreat_s(holder.retreat_m)
            holder.may_move = holder.is_crossing or may_retreat
            if holder.is_crossing:  # Its plan stays for as long as the walk should take.
                silent_s -= holder.strips[-1].length_m / holder.request.speed
            holder.is_silent |= silent_s > 0.0
            if holder.is_silent and before != (True, holder.may_move):
                self._update(holder)

    def uncleared(self, recorded: Container[RobotId]) -> Iterator[H]:
        """All robots but those whose record an operator has cleared since their last report. A
        fall that only the cleared record knew of ends with it."""
        for name, holder in self.holders.items():
            if name in recorded or not holder.was_recorded:
                holder.was_recorded = name in recorded
                if name not in recorded and holder.footprint.is_fallen > holder.request.is_fallen:
                    self._note_footprint(holder, Footprint(holder.request.radius_cm))
                yield holder

    def recall(self, holder: Holder) -> None:
        """Ask a robot to stop and return its floor, which stays reserved until it has."""
        holder.is_recalled = True

    def renew_recalls(self) -> None:
        """Recall the floor that an earlier leader may have recalled. The ledger has no record of
        that, but it has the cause: floor from which another robot could be touched."""
        for holder in self.holders.values():
            box = geometry.box_of((x, m + self._graph.config.apart_m) for x, m in holder.shapes)
            near = conflicts.in_box(box, self.holders.values())
            self._recall_around(holder, [one for one in near if one is not holder])

    def forget(self, robot: RobotId) -> None:
        """Free the floor of a robot that the ledger no longer has."""
        del self.holders[robot]
        self.reconcile_pairs()

    def reconcile_pairs(self) -> None:
        """Make the pairs agree with the footprints."""
        changed: list[Holder] = []
        for one in (x for x in self.holders.values() if x.footprint.mate or x.pair):
            mate, load = self.holders.get(one.footprint.mate), one.footprint.load
            if mate is None or load is None or mate.footprint.mate != one.name:
                radius_cm = one.request.radius_cm or one.footprint.radius_cm
                one.footprint = replace(one.footprint, radius_cm=radius_cm, mate='')
                one.pair = None
                changed.append(one)
            elif one.pair is None and load.leads:  # An earlier leader has recorded the pair.
                one.pair = mate.pair = Pair(self._graph, one, mate, load)
                changed += mate, one
            elif one.pair is not None and one.pair.has_no_route and not one.pair.has_turned:
                one.pair.turn()
                changed += _join(one.pair)
        for holder in changed:
            self._update(holder, is_regrouped=True)
        for holder in changed:
            if holder.pair is None:  # Its floor was granted without regard to its former partner.
                self._recall_around(holder)

    def _dispute(self, holder: Holder, reported: Strip) -> None:
        """Let a robot hold both its old floor and the reported one."""
        if holder.is_silent or not holder.is_disputed:
            holder.granted, holder.is_disputed, holder.is_silent = holder.strips, True, False
            holder.request = FloorRequest(holder.request.held, -1, is_working=True)
            self._update(holder)
        doubt = replace(holder.doubt or Doubt(), elsewhere=(reported,))
        self._note_doubt(holder, with_earlier_places(doubt, holder.doubt))

    def _note_doubt(self, holder: Holder, doubt: Doubt | None) -> None:
        if doubt == holder.doubt:
            return
        before, holder.doubt = holder.doubt or Doubt(), doubt
        self._update(holder)
        if doubt and (doubt.elsewhere or doubt.margin_cm >= before.margin_cm + RECALL_CM):
            self._recall_around(holder)

    def _note_footprint(self, holder: Holder, footprint: Footprint) -> None:
        if footprint == holder.footprint:
            return
        before_m, holder.footprint = holder.extra_m, footprint
        self.reconcile_pairs()
        self._update(holder)
        if holder.extra_m > before_m:
            self._recall_around(holder)

    def _recall_around(self, holder: Holder, among: Iterable[Holder] | None = None) -> None:
        """Recall the granted floor from which a robot could now be touched."""
        for one in self.holders.values() if among is None else among:
            one.is_recalled |= any(
                self.blocker(one, line, strip.room_m, True)
                for strip in one.strips
                if len(line := self._graph.line(strip)) > 1
                for room_m in (strip.room_m + one.margin_m + one.extra_m,)
                if one.pair
                or any(conflicts.are_near(self._graph, (line, room_m), x) for x in holder.shapes)
            )

    def _update(self, holder: Holder, is_regrouped: bool = False) -> None:
        """Work out all floor that a robot, its partner and their load may be on."""
        graph, pair = self._graph, holder.pair
        holder.line = graph.line(holder.request.held)
        holder.extra_m = graph.extra_m(holder.footprint)
        if pair is not None:
            pair.follow()
        for one in (pair.mate_of(holder), holder) if pair else (holder,):
            one.shapes = shapes_of(graph, one.strips + one.kept, one.doubt, one.extra_m)
            if one.pair is not None and not one.is_towed:
                for strip in one.strips:
                    one.shapes += one.pair.load_floor(one, graph.line(strip), strip.room_m)
                one.shapes.append((one.pair.track, one.room_m))  # The follower will need it all.
            one.box = geometry.box_of(one.shapes)
        self._changed(self.holders[holder.name], is_regrouped)


def kept_apart(holder: Holder, among: Iterable[H]) -> Iterator[H]:
    """The robots that the floor keeps a robot away from. Its own senses keep it away from one
    that has stopped in silence, and its skill from one that carries the same load."""
    for other in among:
        is_own = other is holder or (holder.pair is not None and other.pair is holder.pair)
        if is_own or (holder.request.crew and conflicts.is_left_to_skill(holder, other)):
            continue
        if not (other.is_silent and conflicts.is_left_to_senses(holder, other)):
            yield other


def _fence_on(holder: Holder, line: list[complex], room_m: float, may_escape: bool) -> str:
    """The name of a fence that a robot or its load would pass on a strip; empty for none."""
    for fence in holder.closed_fences:
        wide_m = room_m + holder.margin_m + holder.extra_m
        load = holder.pair.load_floor(holder, line, room_m) if holder.pair else []
        is_leaving = may_escape and fence.covers(holder.shapes)
        if fence.is_entered(line, wide_m) if is_leaving else fence.covers([(line, wide_m), *load]):
            return fence.name
    return ''


def _join(pair: Pair[Holder]) -> tuple[Holder, Holder]:
    """Make two robots one body, as wide as the widest of its parts."""
    both = pair.follower, pair.leader
    radius_cm = max(whole_cm(pair.half_m + SPARE_M), *(x.footprint.radius_cm for x in both))
    for one in both:
        load = one.footprint.load if one.footprint.mate else one.request.load
        assert load is not None
        load, mate = replace(load, leads=one is pair.leader), pair.mate_of(one).name
        one.pair, one.footprint = pair, Footprint(radius_cm, False, mate, load)
    return both
