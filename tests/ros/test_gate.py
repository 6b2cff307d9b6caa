# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Bodies before and in parts of the roadmap with room for one, step by step, without ROS."""

from __future__ import annotations

import pytest

from muster.core.coordinator.base.effects import ClearZone
from muster.core.coordinator.base.events import Whereabouts
from muster.core.site.zones import Narrows, Zones
from muster.core.types import Outcome, Pose2D
from muster.execution.authority import Authority
from muster.execution.gate import LOOKS_S, ZoneGuard
from muster.execution.skills import BodyView, SkillStep, Twist2D

PLACES = {'hall': Pose2D(0, 0), 'door': Pose2D(10, 0), 'yard': Pose2D(20, 0), 'end': Pose2D(30, 0)}
LANES = (('hall', 'door'), ('door', 'yard'), ('yard', 'end'))
ZONES = Zones(PLACES, LANES, {'aisle': Narrows((('door', 'yard'),))})
"""From x = 10.75 to 19.25."""
CLOSED, OPEN = ClearZone('', 4), ClearZone('aisle', 5)
AHEAD = SkillStep(command=Twist2D(0.6), activity='walking', path=(PLACES['yard'], PLACES['end']))


@pytest.mark.parametrize(
    ('x', 'zone', 'waits'), [(5.0, '', False), (7.0, 'aisle', False), (8.0, 'aisle', True)]
)
def test_a_zone_is_asked_for_early_and_waited_for_near_it(
    x: float, zone: str, waits: bool
) -> None:
    gate = ZoneGuard(ZONES)
    assert gate.let(AHEAD, Pose2D(x, 0), CLOSED) == AHEAD, 'the skill finds its own place to wait'
    assert gate.whereabouts == Whereabouts(zone, False, 4)
    assert gate.wait_at == (Pose2D(8.5, 0.0) if waits else None)


def test_a_body_that_may_enter_walks_on() -> None:
    gate = ZoneGuard(ZONES)
    for x in (8.0, 10.5, 15.0, 19.0, 21.0):
        assert gate.let(AHEAD, Pose2D(x, 0), OPEN) == AHEAD
        assert gate.wait_at is None
    assert gate.whereabouts == Whereabouts('', False, 5)


@pytest.mark.parametrize('outcome', [None, Outcome.SUCCEEDED])
@pytest.mark.parametrize(('x', 'zone'), [(19.3, 'aisle'), (19.5, '')])
def test_a_body_that_stops_just_behind_a_zone_may_truly_be_in_it(x, zone, outcome) -> None:
    gate = ZoneGuard(ZONES)
    gate.let(AHEAD, Pose2D(19.0, 0), OPEN)
    for _ in range(2):
        gate.let(SkillStep(outcome=outcome), Pose2D(x, 0), OPEN)
        assert gate.whereabouts == Whereabouts(zone, bool(zone), 5)


@pytest.mark.parametrize(
    ('x_at', 'returns_after_s'),
    [(lambda t: 7.0, 21), (lambda t: 6 + t / 25, None)],
    ids=['stands', 'creeps on'],
)
def test_a_led_body_returns_its_zone_only_if_it_gets_nowhere(x_at, returns_after_s) -> None:
    gate, returned = ZoneGuard(ZONES), []
    for second in range(100):
        here = Pose2D(x_at(second), 0)
        view = BodyView(second, here, Twist2D(), 1.0, False, is_led=True)
        gate.let(AHEAD, here, OPEN, view)
        if not gate.whereabouts.zone:
            returned.append(second)
    assert min(returned, default=None) == returns_after_s


@pytest.mark.parametrize('speed', [0.001, 0.02, 0.05])
def test_a_creeping_body_stops_before_the_error_of_its_pose_could_put_it_inside(speed) -> None:
    creeping = SkillStep(command=Twist2D(speed))
    assert ZoneGuard(ZONES).let(creeping, Pose2D(10.5, 0), CLOSED) == creeping
    assert ZoneGuard(ZONES).let(creeping, Pose2D(10.69, 0), CLOSED).command == Twist2D()


def test_a_skill_that_does_not_listen_is_stopped_at_the_edge() -> None:
    gate = ZoneGuard(ZONES)
    blind = SkillStep(command=Twist2D(0.6), activity='walking')
    assert gate.let(blind, Pose2D(9.0, 0), CLOSED) == blind
    stopped = gate.let(blind, Pose2D(10.0, 0), CLOSED)
    assert (stopped.command, stopped.activity) == (Twist2D(), 'waiting for aisle')
    turned = gate.let(blind, Pose2D(10.0, 0, 3.14159), CLOSED)
    assert turned == blind, 'it may go away'


def test_a_body_that_walks_past_a_zone_slows_down_for_it() -> None:
    past = SkillStep(command=Twist2D(0.6, 0.0, 0.8), path=(Pose2D(10, 8),))
    command = ZoneGuard(ZONES).let(past, Pose2D(10.0, 0), CLOSED).command
    assert 0.0 < command.vx * LOOKS_S < 0.75
    assert command.wz == 0.8


def test_a_body_inside_moves_only_while_the_zone_is_its_own() -> None:
    gate = ZoneGuard(ZONES)
    assert gate.let(AHEAD, Pose2D(15.0, 0), CLOSED).command == Twist2D()
    assert gate.whereabouts == Whereabouts('aisle', True, 4)
    assert gate.let(AHEAD, Pose2D(15.0, 0), OPEN) == AHEAD


def test_an_idle_body_tells_where_it_stands() -> None:
    gate = ZoneGuard(ZONES)
    gate.stand(Pose2D(15.0, 0), CLOSED)
    assert gate.whereabouts == Whereabouts('aisle', True, 4)
    gate.stand(Pose2D(8.0, 0), OPEN)
    assert gate.whereabouts == Whereabouts('', False, 5)


def test_without_zones_nothing_is_kept_from_anybody() -> None:
    gate = ZoneGuard(Zones())
    assert gate.let(AHEAD, Pose2D(15.0, 0), CLOSED) is AHEAD
    assert gate.whereabouts == Whereabouts()


def test_the_word_that_a_body_may_enter_ends_with_the_lease() -> None:
    authority = Authority()
    authority.clear(OPEN)
    assert authority.cleared(now=10.0) == ClearZone('', 5)
    authority.renew(now=10.0, lease_remaining_s=0.5)
    assert authority.cleared(now=10.4) == OPEN
    assert authority.cleared(now=10.5) == ClearZone('', 5)


def test_a_zone_is_kept_until_an_error_of_the_pose_cannot_hide_that_the_body_is_in_it() -> None:
    gate, kept = ZoneGuard(ZONES), []
    for x in (19.2, 19.3, 19.45):
        assert gate.let(AHEAD, Pose2D(x, 0), OPEN) == AHEAD
        kept.append(gate.whereabouts.zone)
    assert kept == ['aisle', 'aisle', '']
