# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What can go wrong in a group, and what may be asked of it meanwhile, as a schedule.

Schedules are plain data, so that a failing one can be printed, and shrunk by leaving parts out.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable
from typing import TypeAlias

import msgspec

from muster.core.types import RobotId
from muster.simulation.agenda import Span
from muster.simulation.faults import (
    BadWeather,
    Crash,
    DeafLink,
    DiskFailure,
    Partition,
    SlowDisk,
    Stall,
)


class DiskHang(Span, frozen=True, tag='disk_hang'):
    """Syncs of these members begin and do not end before this is over."""

    members: tuple[RobotId, ...]


class DiskLoss(Span, frozen=True, tag='disk_loss'):
    """The disk of this member loses the end of what it had acknowledged. Somebody repairs its log,
    which then says that it has forgotten promises, and starts the process again."""

    member: RobotId
    kept: float
    """[0..1] of its records."""


class ClockDrift(Span, frozen=True, tag='clock_drift'):
    """The steady clock of this member runs at another rate."""

    member: RobotId
    share: float
    """[-1..1] of the drift that the group is configured for."""


class MembershipChange(Span, frozen=True, tag='membership_change'):
    """Somebody asks whoever leads to exchange members, until it is begun or he loses patience."""

    kind: str
    """One of `CHANGES`."""
    draw: int
    """Decides who, by what the group is at that moment."""


class Transfer(Span, frozen=True, tag='transfer'):
    """Somebody asks whoever leads to hand over to another voter."""

    draw: int
    """Decides to whom."""


class Absence(Span, frozen=True, tag='absence'):
    """A voter dies for good when all else is over, if the others can do without: they must come
    together without it."""

    draw: int
    """Decides who."""


GroupFault: TypeAlias = (
    Crash
    | Partition
    | DeafLink
    | BadWeather
    | SlowDisk
    | DiskHang
    | DiskFailure
    | DiskLoss
    | Stall
    | ClockDrift
    | MembershipChange
    | Transfer
    | Absence
)

CHANGES = {
    'add a learner': 1,
    'promote': 1,
    'add a voter': 1,
    'remove a voter': 1,
    'remove the leader': 2,
    'replace a voter': 2,
    'exchange several': 4,
}
"""With how often each is drawn."""
DURATIONS_S = (0.1, 0.4, 1.0, 2.5)
LEADER = 'leader'
"""In the place of a name: whoever leads when the fault begins."""
TOGETHER_S = 0.03
"""Faults often come in swarms; so close together."""


def with_leader(fault: GroupFault, leader: RobotId) -> GroupFault:
    """The fault with a name in the place of `LEADER`."""
    named: dict[str, object] = {}
    for field in fault.__struct_fields__:
        value = getattr(fault, field)
        if value == LEADER:
            named[field] = leader
        elif isinstance(value, tuple) and LEADER in value:
            named[field] = tuple(leader if one == LEADER else one for one in value)
    return msgspec.structs.replace(fault, **named) if named else fault


class _Draw:
    """Draws faults for the members of one group, and their spares."""

    def __init__(
        self, rng: random.Random, members: tuple[RobotId, ...], changes_members: bool
    ) -> None:
        self._rng = rng
        self._members = members
        one, some, side, share = self._one, self._some, self._side, self._share
        kinds: list[tuple[int, Callable[[float, float], GroupFault]]] = [
            (5, lambda at, s: Crash(at, s, some(), in_mid_write=rng.random() < 0.7)),
            (3, self._weather),
            (4, lambda at, s: SlowDisk(at, s, some(), share(0.02, 0.4))),
            (4, lambda at, s: DiskHang(at, s, some())),
            (1, lambda at, s: DiskFailure(at, s, one())),
            (3, lambda at, s: Stall(at, s, one())),
            (2, lambda at, s: ClockDrift(at, s, one(), rng.choice((-1.0, 1.0)))),
            (7 if changes_members else 0, self._change),
            (3, lambda at, s: Transfer(at, s, rng.getrandbits(32))),
            (3, lambda at, s: Partition(at, s, side())),
            (2, self._bridge),
            (2, lambda at, s: Partition(at, s, side(), is_one_way=True)),
            (1, self._deaf_link),
        ]
        self._weights = [weight for weight, _ in kinds]
        self._kinds = [draw for _, draw in kinds]

    def fault(self, at: float, lasts_s: float) -> GroupFault:
        return self._rng.choices(self._kinds, self._weights)[0](at, lasts_s)

    def _one(self) -> RobotId:
        return LEADER if self._rng.random() < 0.35 else self._rng.choice(self._members)

    def _several(self, left_out: int = 0) -> tuple[RobotId, ...]:
        count = self._rng.randint(1, len(self._members) - left_out)
        return tuple(sorted(self._rng.sample(self._members, count)))

    def _some(self) -> tuple[RobotId, ...]:
        return self._several() if self._rng.random() < 0.4 else (self._one(),)

    def _share(self, low: float, high: float) -> float:
        return round(self._rng.uniform(low, high), 3)

    def _weather(self, at: float, lasts_s: float) -> GroupFault:
        delay_s = self._rng.choice((0.0, 0.02, 0.1, 1.0))
        return BadWeather(at, lasts_s, self._share(0.05, 0.4), self._share(0.0, 0.4), delay_s)

    def _change(self, at: float, lasts_s: float) -> GroupFault:
        kind = self._rng.choices(tuple(CHANGES), tuple(CHANGES.values()))[0]
        return MembershipChange(at, lasts_s, kind, self._rng.getrandbits(32))

    def _side(self) -> tuple[RobotId, ...]:
        return (LEADER,) if self._rng.random() < 0.4 else self._several(left_out=1)

    def _bridge(self, at: float, lasts_s: float) -> GroupFault:
        bridge = self._one()
        side = tuple(one for one in self._side() if one != bridge)
        return Partition(at, lasts_s, side, bridges=(bridge,))

    def _deaf_link(self, at: float, lasts_s: float) -> GroupFault:
        sender, listener = self._rng.sample(self._members, 2)
        return DeafLink(at, lasts_s, sender, listener)


def draw_schedule(
    rng: random.Random,
    voters: tuple[RobotId, ...],
    spares: tuple[RobotId, ...],
    quiet_from_s: float,
) -> tuple[GroupFault, ...]:
    """A random schedule, sparse or dense, that is over by `quiet_from_s`, except that a voter may
    be away from then on.

    Some have no changes of members, and in place of them a disk that loses what it had
    acknowledged: a group survives one such loss as long as the others can elect a leader alone.
    """
    has_loss = len(voters) > 2 and rng.random() < 0.2
    draw = _Draw(rng, voters + spares, changes_members=not has_loss)
    faults: list[GroupFault] = []
    if has_loss:
        at, lasts_s = rng.uniform(1.0, 0.8 * quiet_from_s), rng.uniform(0.1, 1.0)
        kept = round(rng.choice((0.0, rng.random(), 0.95)), 3)
        faults.append(DiskLoss(round(at, 3), round(lasts_s, 3), rng.choice(voters), kept))
    elif rng.random() < 0.4:
        faults.append(Absence(quiet_from_s, math.inf, rng.getrandbits(32)))
    mean_gap_s = rng.choice((0.15, 0.3, 0.6, 1.2))
    at = 1.0
    while True:
        is_swarm = rng.random() < 0.3
        at += rng.uniform(0.0, TOGETHER_S) if is_swarm else rng.expovariate(1.0 / mean_gap_s)
        lasts_s = rng.choice(DURATIONS_S) * rng.uniform(0.5, 1.5)
        if at >= quiet_from_s:
            return tuple(sorted(faults, key=lambda fault: fault.at))
        if at + lasts_s < quiet_from_s:
            faults.append(draw.fault(round(at, 3), round(lasts_s, 3)))
