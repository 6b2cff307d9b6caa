# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a robot that belongs to no group says to one that does, and what it is told."""

from __future__ import annotations

import msgspec

from muster.core.types import GroupId, RobotId, RobotProfile, Terms


class JoinAsked(msgspec.Struct, frozen=True, kw_only=True):
    """A robot wants to belong to the group; repeated until it is answered."""

    ticket: str
    """Drawn by the robot, so that an answer to another machine of its name is not taken for its
    own."""
    profile: RobotProfile
    terms: Terms
    lives: int = 0
    """That it has had in another squad."""
    turns: int = 0
    """That had been given out there: its body knows some by their numbers, and does nothing under
    a number that is not later."""
    features: int = 0
    """The ledger features that its release has, as bits."""


class Admission(msgspec.Struct, frozen=True, kw_only=True):
    """All that a robot must know before it takes part."""

    incarnation: int
    """Greater than that of any robot that had the name before; the first boot counts from here."""
    term: int
    index: int
    """Where the log stood when the robot was admitted. Until it has as much, it has no say: it
    does not know what an earlier robot of its name has promised."""
    voters: tuple[RobotId, ...]
    learners: tuple[RobotId, ...]
    squad: GroupId = ''
    """That it belongs to from now on, whatever its team file says; empty for a seat in a group
    above the squads."""


class JoinAnswered(msgspec.Struct, frozen=True, kw_only=True):
    """Without an admission the robot asks again."""

    ticket: str
    admission: Admission | None = None
    leader: RobotId = ''
    """Whom to ask next: at once, unless it is who answers, or there is a reason to wait."""
    reason: str = ''
    """Why the robot is not admitted as things are, and the remedy."""


class RollCall(msgspec.Struct, frozen=True):
    """A robot has heard no leader for long: does it still belong to the group?"""

    silence_s: float
    """For which it has heard none."""
    features: int = 0
    """The ledger features that its release has, as bits."""


class Farewell(msgspec.Struct, frozen=True):
    """The answer of a leader that knows that it does not."""

    incarnation: int
    """Of the robot that is meant."""
    reason: str
    was_member: bool = True
    newest_life: int = 0
    """Of a member, if the reason is that the ledger knows a later one than `incarnation`."""
