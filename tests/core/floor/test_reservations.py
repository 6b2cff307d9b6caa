# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Invariant I9 for arbitrary claims, without a planner, by distances between sampled points."""

import random
from collections import Counter

import pytest
from tests.plane import ERROR_M, gap
from tests.small_sites import STREET

from muster.core.floor.holder import Holder
from muster.core.floor.messages import Doubt, FloorRequest, Strip
from muster.core.floor.reservations import Reservations
from muster.core.floor.uncertainty import FirstPoses
from muster.core.floor.work import Work

from .desk import graph_of


class Body:
    """What is true of a robot. It may take a grant without the leader hearing of that."""

    def __init__(self, at, rng):
        self.held, self.number, self.unread = Strip.of('', [at], 0.2), 0, None
        self.radius_cm, self.margin_cm = rng.choice((20, 25, 45)), rng.choice((0, 0, 20))
        self.reach_m = (self.radius_cm + self.margin_cm + 5) / 100
        self.reserved = [self.held]

    def report(self):
        self.reserved = [self.held, self.unread] if self.unread else [self.held]
        doubt = Doubt(margin_cm=self.margin_cm) if self.margin_cm else None
        return FloorRequest(self.held, self.number, radius_cm=self.radius_cm, doubt=doubt)

    def move(self, rng):
        if self.unread and rng.random() < 0.7:
            self.held, self.number, self.unread = self.unread, self.number + 1, None
        elif not self.unread:
            self.held = Strip.of('', [rng.choice(self.held.line)], 0.2)

    def gap_m(self, strip, other):
        metres = min(gap(strip.line, x.line) - x.room_m for x in other.reserved)
        return metres - strip.room_m - self.reach_m - other.reach_m


def elect(ledger, now):
    graph = graph_of(STREET)
    floor = Reservations(graph, FirstPoses(graph, {}), Work(), lambda *_: None)
    for name, hold in ledger.items():
        floor.admit(Holder(name, FloorRequest(hold.strips[0], -1), now), hold, True)
    return floor


@pytest.mark.parametrize('seed', range(4))
def test_a_claim_is_granted_exactly_if_it_keeps_its_distance(seed):
    rng, floor, seen = random.Random(seed), elect({}, 0), Counter()
    bodies = {f'r{n}': Body(complex(2.2 * (n // 2), 2.2 * (n % 2) - 1), rng) for n in range(6)}
    for name, body in bodies.items():
        floor.heard(Holder(name, body.report(), 0), body.report(), 0)

    def choose(holder, claim):
        body, room_m = bodies[holder.name], rng.choice((0.2, 0.2, 0.45))
        assert not body.unread
        extends = room_m == holder.request.held.room_m and rng.random() < 0.6
        start = holder.line[-1 if extends else 0]
        way = complex(rng.uniform(-1, 5), rng.uniform(-2, 2)) - start
        wanted = Strip.of('', [start, start + way * rng.uniform(0.1, 0.4)], room_m)
        line = wanted.line
        blocker = claim.extend(line[1:], room_m) if extends else claim.replace(line, room_m)
        assert not blocker or body.gap_m(wanted, bodies[blocker]) < ERROR_M
        seen['refused' if blocker else 'extended' if extends else 'replaced'] += 1

    for turn in range(400):
        now, (name, body) = turn / 4, rng.choice(list(bodies.items()))
        if turn % 50 == 49:
            floor = elect({name: x.hold for name, x in floor.holders.items()}, now)
        holder = floor.holders[name]
        body.move(rng)
        if rng.random() < 0.7:
            before = body.reserved
            floor.heard(holder, body.report(), now)
            body.reserved += before if body.unread else []
        floor.begin_round(now)
        seen['silent'] += holder.is_silent
        if floor.try_grant(holder, choose):
            (body.unread,) = holder.granted
            body.reserved.append(body.unread)
            assert holder.number == body.number + 1 and not holder.is_silent
            assert all(
                body.gap_m(body.unread, x) > -1e-9 for x in bodies.values() if x is not body
            )
    assert all(seen[one] for one in ('refused', 'extended', 'replaced', 'silent'))
