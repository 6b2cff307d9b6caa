# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The aisles of a site as a graph of short pieces, and the passage that a path makes through them.

A passage reaches from where a path enters an aisle to open floor again. If the path ends inside,
the passage includes an exit. A robot reserves all of it at once, so it never waits inside for a
reservation, and reservations cannot deadlock.
"""

from __future__ import annotations

import heapq
import itertools
import math
from collections import defaultdict
from collections.abc import Callable, Container, Hashable, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property, lru_cache
from typing import NamedTuple

from muster.core.site.rules import Arc, Lane
from muster.core.traffic.slots import Slot, slot
from muster.core.types import Pose2D, separation

HALF_WIDTH_M = 0.65
"""[m] from a piece's axis within which a body is on it."""
BODY_LENGTH_M = 0.9
"""[m] before and behind a body that are its own."""
WOBBLE_M = 0.45
"""[m] below which a step of a path has no direction."""
GAP_M = 1.5
"""[m] of open floor between two aisles, below which there is no room to wait."""
TURN_M = 12.0
"""[m] that an exit may be longer to avoid turning round, which keeps followers out."""
APRON_M = 0.3
"""[m] before and behind a doorway that belong to it, so that no step passes over all of it."""
PROBE_M, CELL_M = 0.2, 2.0


@dataclass(frozen=True)
class Piece:
    """Part of a narrow lane. Direction 0 leads from its first end to its second, 1 back."""

    name: str
    lane: Lane
    ends: tuple[Pose2D, Pose2D]
    nodes: tuple[Hashable, Hashable]
    """Equal where pieces meet."""
    allowed: tuple[bool, bool] = (True, True)
    """By direction."""
    is_doorway: bool = False
    """Its aisle is so short that bodies can sort out a meeting there by themselves."""

    @cached_property
    def length(self) -> float:
        return separation(*self.ends)

    @cached_property
    def heading(self) -> tuple[float, float]:
        a, b = self.ends
        return (b.x - a.x) / self.length, (b.y - a.y) / self.length

    def locate(self, x: float, y: float) -> tuple[float, float]:
        """[m] of a point along the axis from the first end, and from the nearest point on it."""
        dx, dy, (cos, sin) = x - self.ends[0].x, y - self.ends[0].y, self.heading
        along = dx * cos + dy * sin
        return along, math.hypot(dy * cos - dx * sin, max(0.0, -along, along - self.length))


class Move(NamedTuple):
    """One piece, by its number, walked in one direction."""

    piece: int
    direction: int


class Passage(NamedTuple):
    """What a path needs of the aisles."""

    moves: tuple[Move, ...]
    slots: frozenset[Slot]
    metres: float
    """To its beginning."""


CanWalk = Callable[[Move], bool]


class Aisles:
    """Of one world.

    Parameters
    ----------
    mouths : nodes at which open floor begins.
    bays : the mouths beyond which there is only a cramped dead end, such as a dock's.
    """

    def __init__(
        self,
        pieces: Sequence[Piece] = (),
        mouths: Container[Hashable] = (),
        first_level: str = '',
        bays: Container[Hashable] = (),
    ) -> None:
        self.pieces = tuple(pieces)
        self._first_level = first_level
        self._leaving: dict[Hashable, list[Move]] = defaultdict(list)
        self._cells: dict[tuple[str, int, int], list[int]] = defaultdict(list)
        for number, piece in enumerate(self.pieces):
            for direction, node in enumerate(piece.nodes):
                self._leaving[node].append(Move(number, direction))
            a, b = piece.ends
            spans = (_cells_between(a.x, b.x), _cells_between(a.y, b.y))
            for x, y in itertools.product(*spans):
                self._cells[a.level, x, y].append(number)
        self._mouths = {node for node in self._leaving if node in mouths}
        self._doorway_slots = dict(self._through_doorways())
        self._bays = dict(self._into_bays(bays))
        self._known_legs = lru_cache(4096)(self._leg)

    def __bool__(self) -> bool:
        return bool(self.pieces)

    def at(self, pose: Pose2D) -> int | None:
        """The number of the piece that a pose is on; None on open floor."""
        return min(self._under(pose.x, pose.y, pose.level), default=(0.0, None))[1]

    def is_deep(self, pose: Pose2D) -> bool:
        """Whether a pose is in an aisle that is no doorway."""
        number = self.at(pose)
        return number is not None and not self.pieces[number].is_doorway

    def off_apron(self, pose: Pose2D) -> Pose2D:
        """The open floor beside a pose on the step before a doorway; any other pose itself."""
        number = self.at(pose)
        if number is not None and (piece := self.pieces[number]).is_doorway:
            along = piece.locate(pose.x, pose.y)[0]
            for direction, metres in enumerate((along, piece.length - along)):
                if piece.nodes[direction] in self._mouths and metres < APRON_M:
                    return self.point(Move(number, direction), -0.01)
        return pose

    def crosses(self, a: Pose2D, b: Pose2D) -> bool:
        """Whether the straight line between two poses leads along an aisle."""
        return 0.0 < separation(a, b) < math.inf and bool(self._leg(a, b))

    def around(self, pose: Pose2D) -> list[int]:
        """The pieces that a body there takes up."""
        return [
            number
            for number in self._near(pose.x, pose.y, pose.level)
            if self.pieces[number].locate(pose.x, pose.y)[1] <= BODY_LENGTH_M
        ]

    def slot_of(self, move: Move) -> Slot:
        shared = self._doorway_slots.get(move)
        return shared or slot(self.pieces[move.piece].name, move.direction)

    def arc_of(self, move: Move) -> Arc:
        a, b = self.pieces[move.piece].lane
        return (b, a) if move.direction else (a, b)

    def _through_doorways(self) -> Iterator[tuple[Move, Slot]]:
        """A doorway is reserved as one piece, even if several short lanes lead through it."""
        for chain in self._chains():
            first = self.pieces[chain[0].piece]
            for piece, direction in chain if first.is_doorway else ():
                yield Move(piece, direction), slot(first.name, 0)
                yield Move(piece, 1 - direction), slot(first.name, 1)

    def _into_bays(self, bays: Container[Hashable]) -> Iterator[tuple[Move, frozenset[Slot]]]:
        """The last move into each bay, with both directions of the chain that leads there."""
        for chain in self._chains():
            back = [Move(piece, 1 - direction) for piece, direction in reversed(chain)]
            for last in (one for one in (chain[-1], back[-1]) if self._end_of(one) in bays):
                yield last, frozenset(map(self.slot_of, (*chain, *back)))

    def _chains(self) -> Iterator[list[Move]]:
        seen: set[int] = set()
        for first in (m for node, ms in self._leaving.items() if self._forks(node) for m in ms):
            if first.piece in seen:
                continue
            chain = [first]
            while not self._forks(end := self._end_of(chain[-1])) and len(self._leaving[end]) == 2:
                chain += [move for move in self._leaving[end] if move.piece != chain[-1].piece]
            seen.update(move.piece for move in chain)
            yield chain

    def point(self, move: Move, metres: float) -> Pose2D:
        """The point of a move's axis that is so far from its start; also beyond its ends."""
        piece = self.pieces[move.piece]
        start, (cos, sin) = piece.ends[move.direction], piece.heading
        metres = -metres if move.direction else metres
        return Pose2D(start.x + metres * cos, start.y + metres * sin, 0.0, start.level)

    def passage(
        self, here: Pose2D, path: Sequence[Pose2D], within_m: float, exits: Sequence[CanWalk]
    ) -> Passage | None:
        """The first passage of a path, if it begins within a distance.

        Parameters
        ----------
        exits : which moves an exit may use; the first that allows one counts.
        """
        moves: list[Move] = []
        begins, left_at, walked, last = math.inf, 0.0, 0.0, here
        turns: list[Pose2D] = []
        for to in path:
            length = separation(last, to)
            if math.isinf(length) or walked > (left_at + GAP_M if moves else within_m):
                break
            leg = self._leg if last is here else self._known_legs
            steps = leg(last, to) if length >= WOBBLE_M else ()
            if not (steps or moves) and self.at(last) is None:
                # A step that is short, or comes from the side, may still end inside.
                out = self.exit(to, None, lambda move: True)
                steps = tuple((Move(x.piece, 1 - x.direction), length, length) for x in out[:1])
            if length < WOBBLE_M and not steps:
                continue
            for move, enter, leave in steps:
                if walked + enter > (left_at + GAP_M if moves else within_m):
                    return self._made(moves, begins, turns)
                if moves and self._is_turn(moves[-1], move):
                    turns.append(last)
                if not moves or move != moves[-1]:
                    moves.append(move)
                begins, left_at = min(begins, walked + enter), walked + leave
            walked, last = walked + length, to
        ends_inside = self.at(last) is not None and (walked <= left_at + PROBE_M or not walked)
        if ends_inside and (moves or not walked):
            came = moves[-1] if moves else None
            out = next(filter(None, (self.exit(last, came, can) for can in exits)), ())
            may_turn = not out or (came and self._is_turn(came, out[0]))
            turns += [last] if may_turn or (came and not self.is_deep(last)) else []
            moves += (move for move in out if move != came)
            if not out:  # it is shut in, so it keeps everybody out
                moves += [Move(piece, 1 - direction) for piece, direction in reversed(moves)]
            begins = min(begins, walked)
        return self._made(moves, begins, turns)

    def exit(self, here: Pose2D, came: Move | None, can_walk: CanWalk) -> tuple[Move, ...]:
        """The shortest moves from a pose in an aisle to open floor; none if there are none."""
        number = came.piece if came is not None else self.at(here)
        if number is None:
            return ()
        piece = self.pieces[number]
        along = piece.locate(here.x, here.y)[0]
        queue: list[tuple[float, tuple[Move, ...]]] = []
        for direction, metres in enumerate((piece.length - along, along)):
            turn_m = TURN_M if came is not None and came.direction != direction else 0.0
            first = (Move(number, direction),)
            if can_walk(first[0]) or (metres < WOBBLE_M and came is None):
                heapq.heappush(queue, (metres + turn_m, first))
        seen = {number}
        while queue:
            metres, moves = heapq.heappop(queue)
            node = self._end_of(moves[-1])
            if node in self._mouths and can_walk(moves[-1]):
                return moves if can_walk(moves[0]) else moves[1:]
            for move in self._leaving[node]:
                if move.piece not in seen and can_walk(move):
                    seen.add(move.piece)
                    longer = metres + self.pieces[move.piece].length
                    heapq.heappush(queue, (longer, (*moves, move)))
        return ()

    def way_back_from_bay(self, moves: Sequence[Move]) -> frozenset[Slot]:
        """The slots that keep others out of a bay into which moves lead; none if they do not."""
        return frozenset[Slot]().union(*(self._bays.get(move, ()) for move in moves[-1:]))

    def slots(self, moves: Sequence[Move]) -> set[Slot]:
        """Of moves, and of the junctions between them, which one approach uses at a time."""
        found = set(map(self.slot_of, moves))
        for came, move in itertools.pairwise(moves):
            arms = self._leaving[self._end_of(came)]
            if len(arms) > 2 and move in arms:
                approach = arms.index(Move(came.piece, 1 - came.direction))
                found.add(slot(f'{self.slot_of(arms[0])}+', approach))
        return found

    def _made(self, moves: list[Move], metres: float, turns: list[Pose2D]) -> Passage | None:
        """Where a body turns round it also needs the floor just ahead."""
        if not moves:
            return None
        slots = self.slots(moves).union(*(self._bays.get(move, ()) for move in moves))
        for number in {number for turn in turns for number in self.around(turn)}:
            slots |= {self.slot_of(Move(number, direction)) for direction in (0, 1)}
        return Passage(tuple(moves), frozenset(slots), metres)

    def _forks(self, node: Hashable) -> bool:
        return node in self._mouths or len(self._leaving[node]) > 2

    def _is_turn(self, came: Move, move: Move) -> bool:
        return came.piece == move.piece and came.direction != move.direction

    def _end_of(self, move: Move) -> Hashable:
        return self.pieces[move.piece].nodes[1 - move.direction]

    def _leg(self, a: Pose2D, b: Pose2D) -> tuple[tuple[Move, float, float], ...]:
        """The moves of a straight line, with the metres at which each begins and ends."""
        length = separation(a, b)
        cos, sin = (b.x - a.x) / length, (b.y - a.y) / length
        count = math.ceil(length / PROBE_M)
        found: list[tuple[Move, float, float]] = []
        for metres in ((step + 0.5) * length / count for step in range(count)):
            for _, number in sorted(self._under(a.x + metres * cos, a.y + metres * sin, a.level)):
                heading = self.pieces[number].heading
                alignment = cos * heading[0] + sin * heading[1]
                if abs(alignment) > 0.5:
                    move = Move(number, int(alignment < 0))
                    enter = found.pop()[1] if found and found[-1][0] == move else metres
                    found.append((move, enter, metres))
                    break
        return tuple(found)

    def _near(self, x: float, y: float, level: str) -> Sequence[int]:
        if not abs(x) + abs(y) < 1e12:
            return ()
        cell = (level or self._first_level, math.floor(x / CELL_M), math.floor(y / CELL_M))
        return self._cells.get(cell, ())

    def _under(self, x: float, y: float, level: str) -> Iterator[tuple[float, int]]:
        """The pieces whose floor has a point, with its distance from their axes."""
        for number in self._near(x, y, level):
            piece = self.pieces[number]
            along, offset = piece.locate(x, y)
            if offset <= HALF_WIDTH_M and not self._is_outside(piece, along, x, y):
                yield offset, number

    def _is_outside(self, piece: Piece, along: float, x: float, y: float) -> bool:
        """The point lies past an end of the piece, and no other piece goes on that far."""
        if 0.0 <= along <= piece.length:
            return False
        node = piece.nodes[int(along > 0)]
        if node in self._mouths:
            return True
        for number, direction in self._leaving[node]:
            other = self.pieces[number]
            further = other.locate(x, y)[0]
            if other is not piece and (further < other.length if direction else further > 0.0):
                return True
        return False


def _cells_between(a: float, b: float) -> range:
    low, high = min(a, b) - BODY_LENGTH_M, max(a, b) + BODY_LENGTH_M
    return range(math.floor(low / CELL_M), math.floor(high / CELL_M) + 1)
