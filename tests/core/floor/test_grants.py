# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The controller and the robots' side of grants, over a network that loses and reorders."""

import cmath
import itertools
import random

import numpy as np
import pytest

from muster.core import kernel
from muster.core.floor import geometry
from muster.core.floor.config import FloorConfig
from muster.core.floor.controller import TrafficController
from muster.core.floor.messages import FloorReport, FloorRequest, Strip
from muster.core.site.rules import RouteConditions
from muster.core.types import Pose2D
from muster.execution.held_floor import HeldFloor
from muster.execution.values import Twist2D
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import floor_graph_of

CONFIG = FloorConfig()
CELLS = list(itertools.product(range(3), repeat=2))
WORLD = World(
    name='w',
    bounds=(-2, -2, 7, 7),
    places={f'p{x}{y}': {'x': 2.5 * x, 'y': 2.5 * y} for x, y in CELLS},
    lanes=[
        (f'p{x}{y}', f'p{u}{v}')
        for x, y in CELLS
        for u, v in CELLS
        if (u - x, v - y) in ((1, 0), (0, 1))
    ],
)


def point(rng):
    return complex(rng.uniform(0, 5), rng.uniform(0, 5))


def test_distances_agree_with_dense_sampling():
    rng, shares = random.Random(0), np.linspace(0, 1, 201)
    for _ in range(200):
        a, b, c, d = (point(rng) for _ in range(4))
        b = rng.choice((a, b, b))
        sampled = np.abs((a + shares * (b - a))[:, None] - (c + shares * (d - c))).min()
        assert geometry.between(a, b, c, d) == pytest.approx(sampled, abs=0.03)
        many = geometry.between_all(a, b, np.array([c]), np.array([d]))
        assert many[0] == pytest.approx(geometry.between(a, b, c, d))


@pytest.mark.parametrize('aside', [0j, 0.1j])
def test_a_body_on_another_strip_does_not_escape_towards_its_holder(aside):
    assert not geometry.leads_away(2 + aside, 1 + aside, 0j, 3 + 0j)
    assert geometry.leads_away(2 + aside, 4 + aside, 0j, 3 + 0j)
    assert geometry.leads_away(2 + aside, 2 + 1j, 0j, 3 + 0j)


class Rover:
    """Follows its line when it is led, and otherwise presses towards its goal."""

    def __init__(self, at, rng):
        self.at, self.rng, self.number, self.is_led = at, rng, 0, False
        self.held = HeldFloor(CONFIG, self.pose)
        self.goal, self.is_working, self.metres = point(rng), False, 0.0

    @property
    def pose(self):
        return Pose2D(self.at.real, self.at.imag)

    def take(self, grant):
        self.is_led = grant.is_led
        if grant.number > self.number:
            self.number = grant.number
            if grant.strip is not None:
                self.held.take(grant.strip, self.pose, self.at)

    def step(self):
        rng, held = self.rng, self.held
        if rng.random() < 0.03:
            self.goal, self.is_working = point(rng), rng.random() < 0.4
        if rng.random() < 0.02 or (self.is_led and held.is_wide):
            held.shrink(self.pose)
        to = geometry.prefix(held.line, 0.3)[-1] if self.is_led else self.goal
        velocity = cmath.rect(min(0.6, abs(to - self.at) / 0.3), cmath.phase(to - self.at))
        velocity *= held.allowed_share(self.pose, Twist2D(velocity.real, velocity.imag))
        self.at += 0.3 * velocity
        self.metres += 0.3 * abs(velocity)
        held.follow(self.pose, None)
        goals, path = Strip.of('', [self.goal]), Strip.of('', [self.at, self.goal])
        return FloorRequest(held.strip, self.number, goals, path, True, self.is_working)


@pytest.mark.parametrize('seed', range(6))
@pytest.mark.parametrize(
    'is_compiled',
    [True, pytest.param(False, marks=(pytest.mark.slow, pytest.mark.sweep('long runs')))],
)
def test_held_floor_never_overlaps_under_loss_delay_and_changes_of_leader(seed, is_compiled):
    kernel.use_compiled(is_compiled)
    rng, graph = random.Random(seed), floor_graph_of(WORLD, CONFIG)
    rovers = {f'r{x}{y}': Rover(2.5 * complex(x, y), rng) for x, y in rng.sample(CELLS, 5)}
    ledger, controller, terms, newest = {}, TrafficController(graph, {}, 0.0), 0, {}
    controller.expect({name: rover.pose for name, rover in rovers.items()}, 0.0)
    reports, grants = [], []

    def arrived(messages):
        rng.shuffle(messages)
        count = sum(rng.random() < 0.6 for _ in messages)
        taken, messages[:] = messages[:count], messages[count:]
        return [one for one in taken if rng.random() < 0.8]

    for now in (0.3 * n for n in range(300)):
        reports += ((name, FloorReport(1, now, one.step())) for name, one in rovers.items())
        for name, report in arrived(reports):
            if report.sent_at > newest.get(name, -1):
                newest[name] = report.sent_at
                controller.heard(name, report, now)
        changes = controller.decide(ledger, RouteConditions(), now)
        if ledger and rng.random() < 0.02:
            ledger |= changes if rng.random() < 0.5 else {}
            controller, terms, newest = TrafficController(graph, ledger, now), terms + 1, {}
        else:
            ledger |= changes
            grants += ((name, controller.grant(name, 1, now, True)) for name in newest)
        for name, grant in arrived(grants):
            rovers[name].take(grant)
        for one, other in itertools.combinations([x.held for x in rovers.values()], 2):
            pairs = itertools.product(geometry.segments(one.line), geometry.segments(other.line))
            gap_m = min(geometry.between(*a, *b) for a, b in pairs) - one.room_m - other.room_m
            assert gap_m > CONFIG.apart_m - 0.03, now
    assert terms > 0
    assert sum(rover.metres for rover in rovers.values()) > 20
