# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The floor of one robot. Only `reservations` writes these fields.

A strip says where the centre of a body may be. Each robot also reports how far its body reaches
beyond that, and the ledger records both.

- An upright robot: Its strip, widened by its own radius.
- A fallen robot: A circle with the radius `height_m`, because nobody knows which way it lies.
  Floor that others were granted there is recalled. A robot that stands within the circle may walk
  out of it.
- Two robots with one load: Both strips, the track between them, and every position that the load
  can take.
"""

from __future__ import annotations

from dataclasses import dataclass, field

from muster.core.floor import geometry
from muster.core.floor.carrying.pair import Pair
from muster.core.floor.config import TRACK_M
from muster.core.floor.fences import Fence
from muster.core.floor.messages import UNKNOWN_LEVEL, Doubt, FloorRequest, Footprint, Hold, Strip
from muster.core.types import RobotId


@dataclass(eq=False)
class Holder:
    """One robot. Until it is heard, its request only says where the ledger has it."""

    name: RobotId
    request: FloorRequest
    heard_at: float
    is_vehicle: bool = False
    """It drives only from node to node, and does not stop when it falls silent."""
    is_silent: bool = False
    line: list[complex] = field(default_factory=list)
    """What its request holds, in the graph's plane. The robot is at the first point."""
    number: int = 0
    """Of the newest grant."""
    granted: tuple[Strip, ...] = ()
    """The floor of grants that the robot has not acknowledged."""
    shapes: list[geometry.Shape] = field(default_factory=list)
    """The lines and rooms of all floor that it may be on."""
    box: geometry.Box = (0.0, 0.0, 0.0, 0.0)
    """Around those."""
    was_recorded: bool = False
    """The ledger has had a record of it since its last report. If that record is gone, an operator
    has cleared its floor."""
    doubt: Doubt | None = None
    footprint: Footprint = field(default_factory=Footprint)
    """As it last reported, or as the ledger has it."""
    extra_m: float = 0.0
    """By how much that radius exceeds the team's default; negative for a smaller body."""
    pair: Pair[Holder] | None = None
    """While it holds the floor under a load, together with another robot."""
    is_disputed: bool = False
    """Its first pose is not accepted, so its request still says where the ledger has it."""
    is_recalled: bool = False
    granted_aside: tuple[Strip, ...] = ()
    """The floor beside `granted` that it has not acknowledged, such as the exit of a lift."""
    retreat_m: float = 0.0
    is_crossing: bool = False
    """The ledger gives it the longer lease for an area without radio."""
    may_move: bool = False
    """It may walk on its floor although it is silent."""
    may_resume: bool = False
    """It has lost its radio, and the team still expects it to go on where it stands."""
    closed_fences: tuple[Fence, ...] = ()
    """Those that it may not enter."""

    @property
    def kept(self) -> tuple[Strip, ...]:
        """The floor on which it may walk into radio coverage."""
        return self.request.kept + self.granted_aside

    @property
    def hold(self) -> Hold:
        return Hold(
            self.number, self.strips, self.doubt, self.footprint, self.kept, self.retreat_m
        )

    @property
    def margin_m(self) -> float:
        return self.doubt.margin_cm / 100 if self.doubt else 0.0

    @property
    def strips(self) -> tuple[Strip, ...]:
        """All floor that it may be on. What it holds is left out if a grant includes it."""
        held, granted = self.request.held, self.granted
        if not granted:
            return (held,)
        return granted if any(_includes(x, held) for x in granted) else (held, *granted)

    @property
    def is_towed(self) -> bool:
        """It follows its mate, whose plan covers both."""
        return self.pair is not None and self.pair.follower is self

    @property
    def room_m(self) -> float:
        """The room around its planned steps."""
        return TRACK_M + self.extra_m

    @property
    def may_be_anywhere(self) -> bool:
        return self.request.held.level == UNKNOWN_LEVEL

    @property
    def is_acknowledged(self) -> bool:
        """It has seen the newest grant, so its own report says what it holds."""
        return self.request.number >= self.number


def _includes(strip: Strip, other: Strip) -> bool:
    """Whether another strip is a part of a strip's line."""
    if strip.level != other.level or strip.room_cm < other.room_cm:
        return False
    line, (first, *rest) = strip.line, other.line
    return any(
        line[n + 1 : n + 1 + len(rest)] == rest and geometry.to_segment(first, a, b) < 0.03
        for n, (a, b) in enumerate(geometry.segments(line))
    )
