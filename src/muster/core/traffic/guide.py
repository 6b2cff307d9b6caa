# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides, for one body, which slots it needs and whether it may walk on.

Outside, a body whose passage is not granted waits on a spot of its own. Inside, it always holds an
exit. If its path changes there and the new passage is refused, it takes that exit rather than
wait. A refused passage also makes its first lane dearer for a while, so that the body looks for
another route, and for a longer one the longer it has waited. A body that holds its way back, and
finds somebody standing ahead, backs out: the other may be waiting for those very slots.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from typing import NamedTuple

from muster.core.site.rules import Arc, RouteConditions
from muster.core.traffic.aisles import WOBBLE_M, Aisles, CanWalk, Move, Passage
from muster.core.traffic.slots import Slot
from muster.core.traffic.spots import Spots, is_taken
from muster.core.types import OBSTACLE, Delay, Pose2D, separation

ASKS_M = 3.0
"""[m] before an aisle at which its passage is requested."""
KEEPS_M = 9.0
"""[m] before it up to which a request stands, for a waiting spot may be farther off."""
STOPS_M = 1.3
"""[m] before an aisle at which a body without an answer stops."""
ANCHOR_M = 0.9
"""[m] before an aisle around which bodies wait."""
DETOUR_M = 6.0
"""[m] by which a route may be longer at once to avoid a refused passage."""
DETOUR_STEP_S, DETOUR_STEP_M = 5.0, 3.0
"""By how much that grows while the body waits, once it has waited for `DRAINS_S`."""
DRAINS_S = 25.0
"""[s] in which an aisle usually drains. A body that left sooner would lose its turn."""
REFUSAL_S, EXIT_REFUSAL_S = 45.0, 12.0
"""[s] for which a refusal is remembered: outside, where to forget it would turn the body back
from its detour, and once the body is in an aisle."""
INSIDE_PATIENCE_S = 2.0
"""[s] for which a body inside stands for a new passage, before it plans through its exit."""
INSIDE_DETOUR_M = 60.0
LED_AFTER_S = 4.0
"""[s] after which it is led to its exit, whatever its path is."""
BACKS_OUT_S, AHEAD_M = 8.0, 2.0
"""[s] without headway after which a body backs out, if somebody is within so many metres ahead."""
LEAVES_S = 3.0
"""[s] for which a body that has come out keeps the floor behind it."""
VISIT_S = 15.0
"""[s] for which a body keeps its way back from a bay. One that stays longer lets others in."""
SELF_M = 0.55
"""[m] within which an obstacle that was reported in an aisle is the body itself."""


class Demand(NamedTuple):
    """What a body tells its coordinator about aisles."""

    needs: frozenset[Slot] = frozenset()
    """Granted slots that it still uses."""
    wants: frozenset[Slot] = frozenset()
    """A passage that is not granted yet."""
    is_inside: bool = False


class Permit(NamedTuple):
    """What a coordinator tells its body about aisles."""

    slots: frozenset[Slot] = frozenset()
    refused: frozenset[Slot] = frozenset()
    """A request that the ledger has queued behind others."""
    has_lapsed: bool = False
    """The lease has run out, so nothing can be granted."""


class Guide:
    """Of one body."""

    def __init__(self, aisles: Aisles, spots: Spots | None) -> None:
        self.demand = Demand()
        self.wait_at: Pose2D | None = None
        """Where the body is to go instead of following its path."""
        self.must_stand = False
        self.may_turn = True
        """On the spot, though it must stand: it is outside, or holds the floor under it."""
        self.delays: tuple[Delay, ...] = ()
        """Costs of recently refused passages, for this body's routes."""
        self._aisles = aisles
        self._spots = spots
        self._refusals: dict[Arc, tuple[float, float, float]] = {}
        """When each was first and last refused, and its cost [m]."""
        self._stands_since = math.inf
        self._spot: tuple[Move, Pose2D] | None = None
        self._entry: Move | None = None
        """The first move of the newest passage."""
        self._bay: frozenset[Slot] = frozenset()
        """The way back, if that passage leads into a bay."""
        self._inside_at = -math.inf
        self._headway: tuple[Pose2D, float] | None = None
        """Where and when the body last got on."""
        self._back: tuple[Move, ...] = ()
        """The exit by which it backs out."""

    def conditions(self, known: RouteConditions, here: Pose2D) -> RouteConditions:
        """The team's conditions as this body plans with them: with the passages that it was
        refused, and without reports of itself as an obstacle."""
        blockers = known.blockers
        if blockers and self.demand.is_inside:
            blockers = tuple(
                one
                for one in blockers
                if one.cause != OBSTACLE or separation(one.at, here) > SELF_M
            )
        if not self.delays and blockers == known.blockers:
            return known
        return RouteConditions(known.closed, blockers, (*known.delays, *self.delays), known.rules)

    def stand(self, here: Pose2D, permit: Permit | None) -> Demand:
        """The body is idle. Inside, it keeps the exit that it holds, and asks for none."""
        aisles, held = self._aisles, permit.slots if permit is not None else frozenset()
        self.wait_at, self._stands_since, self._spot = None, math.inf, None
        self._headway, self._back, self._entry = None, (), None
        if permit is None:  # aisles are not reserved, so earlier refusals no longer count
            self.delays = ()
        out = aisles.exit(here, None, lambda move: aisles.slot_of(move) in held) if held else ()
        needs = held & (aisles.slots(out) | self._under(here)) if out else frozenset()
        self.demand = Demand(needs, is_inside=aisles.at(here) is not None)
        return self.demand

    def update(
        self,
        here: Pose2D,
        path: Sequence[Pose2D],
        ahead: Pose2D,
        permit: Permit,
        conditions: RouteConditions,
        others: Sequence[Pose2D],
        now: float,
    ) -> None:
        """Look at the path of a body at work.

        Parameters
        ----------
        ahead : where its command takes it before it could stop.
        others : bodies nearby.
        """
        aisles, held = self._aisles, permit.slots
        here, ahead = self._counted_at(here, held), self._counted_at(ahead, held)
        own = aisles.at(here)
        is_inside = own is not None
        is_open = self._open_moves(here, own, conditions)

        def is_held(move: Move) -> bool:
            return aisles.slot_of(move) in held and is_open(move)

        def is_allowed(move: Move) -> bool:
            return aisles.pieces[move.piece].allowed[move.direction] and is_open(move)

        exits = (is_held, is_allowed, is_open)
        passage = self._next_passage(here, path or (ahead,), exits)
        if own is not None and not self._holds(own, held):
            # It may have strayed in, so that its path leaves at once: it needs the floor under it.
            is_on_path = passage is not None and any(move.piece == own for move in passage.moves)
            passage = passage if is_on_path else aisles.passage(here, (), ASKS_M, exits) or passage
        self._inside_at = now if is_inside else self._inside_at
        needs = held & self._under(here) if now - self._inside_at < LEAVES_S else frozenset()
        if passage is not None:
            self._bay = aisles.way_back_from_bay(passage.moves)
        elif now - self._inside_at < VISIT_S:
            needs |= held & self._bay
        self.wait_at, self.must_stand = None, False
        wants: frozenset[Slot] = frozenset()
        if permit.has_lapsed and passage is not None and self._are_doorways(passage.moves):
            passage = None  # work that goes on without a leader relies on local avoidance there
        if back := self._way_back(here, own, path, held, others, now):
            needs, self.wait_at = held & aisles.slots(back), self._next_point(here, back)
        elif passage is None or passage.slots <= held:
            self._stands_since, self._spot = math.inf, None
            needs |= passage.slots if passage is not None else frozenset()
        elif is_inside:
            wants = passage.slots
            out = self._leave(here, passage, permit, is_held, now)
            # Without an exit it returns everything, so that all who are shut in can turn round.
            needs = needs | out if out or not permit.refused else frozenset()
        else:
            wants = passage.slots
            self._wait_outside(here, passage, permit, others, now)
        entered = own if is_inside else aisles.at(ahead)
        if entered is not None and not self._holds(entered, held):
            self.must_stand |= not (permit.has_lapsed and aisles.pieces[entered].is_doorway)
        self.may_turn = not is_inside or bool(needs)
        self.demand = Demand(needs, wants, is_inside)
        self._update_delays(now, EXIT_REFUSAL_S if is_inside else REFUSAL_S)

    def _next_passage(
        self, here: Pose2D, path: Sequence[Pose2D], exits: Sequence[CanWalk]
    ) -> Passage | None:
        """One that is near, or the one that the body has stepped back from to wait."""
        passage = self._aisles.passage(here, path, KEEPS_M if self._entry else ASKS_M, exits)
        if passage is not None and passage.metres > ASKS_M and passage.moves[0] != self._entry:
            passage = None
        self._entry = passage.moves[0] if passage is not None else None
        return passage

    def _counted_at(self, pose: Pose2D, held: frozenset[Slot]) -> Pose2D:
        """On the apron of a doorway that it does not hold, a body counts as outside."""
        piece = self._aisles.at(pose)
        return pose if piece is None or self._holds(piece, held) else self._aisles.off_apron(pose)

    def _are_doorways(self, moves: Sequence[Move]) -> bool:
        return all(self._aisles.pieces[move.piece].is_doorway for move in moves)

    def _holds(self, piece: int, held: frozenset[Slot]) -> bool:
        return any(self._aisles.slot_of(Move(piece, side)) in held for side in (0, 1))

    def _under(self, here: Pose2D) -> set[Slot]:
        aisles = self._aisles
        return {aisles.slot_of(Move(one, side)) for one in aisles.around(here) for side in (0, 1)}

    def _wait_outside(
        self, here: Pose2D, passage: Passage, permit: Permit, others: Sequence[Pose2D], now: float
    ) -> None:
        entry = passage.moves[0]
        is_refused = self._aisles.slot_of(entry) in permit.refused
        if is_refused:
            self._note_refusal(entry, DETOUR_M, now)
        if not is_refused and passage.metres > STOPS_M and self._spot is None:
            return
        if not is_refused and self._spot is None:
            self.wait_at = here
            return
        if self._spot is None or self._spot[0] != entry or is_taken(self._spot[1], here, others):
            self._spot = (entry, self._spot_before(entry, here, others) or here)
        self.wait_at = self._spot[1]

    def _spot_before(self, entry: Move, here: Pose2D, others: Sequence[Pose2D]) -> Pose2D | None:
        """Near the mouth; where the floor there is cramped or full, near the body."""
        spots, aisles = self._spots, self._aisles
        if spots is None:
            return None

        def can_reach(spot: Pose2D) -> bool:
            return spots.is_in_sight(here, spot) and not aisles.crosses(here, spot)

        anchor = aisles.point(entry, -ANCHOR_M)
        if spot := spots.choose(anchor, here, others, can_reach):
            return spot
        beside = Pose2D(round(here.x, 1), round(here.y, 1), 0.0, here.level)
        return spots.choose(beside, here, others, can_reach)

    def _leave(
        self, here: Pose2D, passage: Passage, permit: Permit, is_held: CanWalk, now: float
    ) -> set[Slot]:
        """Inside, with a path that is not granted; returns the slots of the exit that it holds."""
        aisles = self._aisles
        out = aisles.exit(here, None, is_held)
        self._stands_since = min(self._stands_since, now)
        stood_s = now - self._stands_since
        self.wait_at, self.must_stand = here, True
        missing = next((m for m in passage.moves if aisles.slot_of(m) not in permit.slots), None)
        if out and missing is not None and stood_s > INSIDE_PATIENCE_S:
            self._note_refusal(missing, INSIDE_DETOUR_M, now)
        if out and stood_s > LED_AFTER_S:
            self.wait_at, self.must_stand = self._next_point(here, out), False
        return aisles.slots(out)

    def _next_point(self, here: Pose2D, out: Sequence[Move]) -> Pose2D:
        """Where a body heads that is led along an exit."""
        aisles = self._aisles
        ends = (aisles.point(move, aisles.pieces[move.piece].length) for move in out[:-1])
        last = aisles.point(out[-1], aisles.pieces[out[-1].piece].length + 2 * ANCHOR_M)
        return next((at for at in ends if separation(at, here) > 1.5 * WOBBLE_M), last)

    def _way_back(
        self,
        here: Pose2D,
        own: int | None,
        path: Sequence[Pose2D],
        held: frozenset[Slot],
        others: Sequence[Pose2D],
        now: float,
    ) -> tuple[Move, ...]:
        """The rest of the exit by which the body backs out; none if it does not."""
        aisles = self._aisles
        to = next((at for at in path if separation(at, here) > WOBBLE_M), None)
        if self._headway is None or to is None or separation(self._headway[0], here) > WOBBLE_M:
            self._headway = (here, now)
        if own is None:
            self._back = ()
        elif not self._back and to is not None and now - self._headway[1] > BACKS_OUT_S:
            piece = aisles.pieces[own]
            mine = piece.locate(here.x, here.y)[0]
            sign = 1 if piece.locate(to.x, to.y)[0] > mine else -1
            near = (at for at in others if separation(at, here) < AHEAD_M)
            if any(sign * (piece.locate(at.x, at.y)[0] - mine) > 0 for at in near):
                away = Move(own, int(sign > 0))
                self._back = aisles.exit(
                    here,
                    away,
                    lambda move: (
                        aisles.slot_of(move) in held and (move.piece != own or move == away)
                    ),
                )
        pieces = [move.piece for move in self._back]
        rest = self._back[pieces.index(own) :] if own is not None and own in pieces else ()
        self._back = rest if all(aisles.slot_of(move) in held for move in rest) else ()
        return self._back

    def _open_moves(self, here: Pose2D, own: int | None, conditions: RouteConditions) -> CanWalk:
        """Moves that lead past no blocker, and over no closed lane but the body's own."""
        aisles = self._aisles

        def is_open(move: Move) -> bool:
            piece = aisles.pieces[move.piece]
            if piece.lane in conditions.closed and piece.lane != own_lane:
                return False
            for blocker in conditions.blockers:
                if piece.lane in blocker.lanes and aisles.at(blocker.at) == move.piece:
                    beyond = piece.locate(blocker.at.x, blocker.at.y)[0]
                    beyond -= piece.locate(here.x, here.y)[0]
                    if move.piece != own or (beyond < 0) == bool(move.direction):
                        return False
            return True

        own_lane = None if own is None else aisles.pieces[own].lane
        return is_open

    def _note_refusal(self, move: Move, metres: float, now: float) -> None:
        arc = self._aisles.arc_of(move)
        since = self._refusals.get(arc, (now,))[0]
        steps = max(0.0, now - since - DRAINS_S) // DETOUR_STEP_S
        self._refusals[arc] = (since, now, metres + steps * DETOUR_STEP_M)

    def _update_delays(self, now: float, kept_s: float) -> None:
        recent = self._refusals.items()
        self._refusals = {arc: one for arc, one in recent if now - one[1] < kept_s}
        self.delays = tuple(Delay(*arc, one[2]) for arc, one in self._refusals.items())
