# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body asks for a zone in time, and walks in none but its own."""

import cmath

import pytest
from pytest import approx
from tests.plane import first, pose, ticks
from tests.small_sites import site

from muster.core.coordinator.base.effects import ClearZone
from muster.core.coordinator.base.events import Whereabouts
from muster.core.waits import Wait, WaitKind
from muster.execution.gate import ZoneGuard
from muster.execution.skills import SkillStep, Twist2D

from .body import STANDS, view

PROBE_M = 0.1
"""Zones are looked for at points that lie so far apart."""
YAW = 0.9
AXIS = cmath.rect(1, YAW)
ZONES = site(
    {x: 4 * n * AXIS for n, x in enumerate('abcdef')}, zones={'z': {'lanes': [('c', 'd')]}}
).one_at_a_time()
EDGE = first(lambda x: ZONES.at(pose(x * AXIS)), ticks(10, 6, 0.002))
NONE, OWN = ClearZone('', 7), ClearZone('z', 7)


def before(metres, turn=0.0):
    return pose((EDGE - metres) * AXIS, YAW + turn)


THROUGH = SkillStep(Twist2D(0.5, 0, 0.1), path=(before(-9),))


@pytest.mark.parametrize(
    ('metres', 'zone', 'waits'),
    [(5.1, '', False), (4.9, 'z', False), (3.1, 'z', False), (2.9, 'z', True)],
)
def test_a_zone_is_asked_for_before_the_body_has_to_wait(metres, zone, waits):
    gate = ZoneGuard(ZONES)
    assert gate.let(THROUGH, before(metres), NONE) == THROUGH
    assert (gate.whereabouts, gate.wait_at is not None) == (Whereabouts(zone, False, 7), waits)
    gate.let(THROUGH, before(metres), OWN)
    assert gate.wait_at is None


@pytest.mark.parametrize('turn', [0, 1.2, 3])
@pytest.mark.parametrize(('speed', 'metres'), [(0.5, 0.75), (0.02, 0.15)])
def test_a_body_without_a_path_is_stopped_before_the_zone(turn, speed, metres):
    wish = cmath.rect(speed, -turn)
    step = SkillStep(Twist2D(wish.real, wish.imag, 0.1))
    assert ZoneGuard(ZONES).let(step, before(metres + 0.02, turn), NONE) == step
    assert ZoneGuard(ZONES).let(step, before(metres - PROBE_M, turn), OWN) == step
    stopped = ZoneGuard(ZONES).let(step, before(metres - PROBE_M, turn), ClearZone('other', 7))
    assert (stopped.command, stopped.wait) == (Twist2D(wz=0.1), Wait(WaitKind.ZONE, 'z'))


@pytest.mark.parametrize('path', [THROUGH.path, (before(5),)])
@pytest.mark.parametrize(('metres', 'share'), [(0.595, 0.6), (0.095, 0)])
def test_a_body_that_heads_elsewhere_is_only_slowed(path, metres, share):
    step = ZoneGuard(ZONES).let(
        SkillStep(Twist2D(0.4, 0.3), path=path), before(metres, -cmath.phase(4 + 3j)), NONE
    )
    assert (step.command.vx, step.command.vy) == approx((0.4 * share, 0.3 * share), abs=0.003)


def test_a_body_in_a_foreign_zone_does_not_even_turn():
    gate = ZoneGuard(ZONES)
    assert gate.let(THROUGH, before(-1), NONE).command == STANDS
    assert (gate.whereabouts, gate.wait_at) == (Whereabouts('z', True, 7), None)


def test_a_zone_is_kept_until_the_body_is_clear_of_it_despite_its_pose_error():
    gate, out = ZoneGuard(ZONES), SkillStep(Twist2D(-0.5))
    gate.stand(before(-1), OWN)
    gate.let(out, before(0.13), OWN)
    assert gate.whereabouts == Whereabouts('z', True, 7)
    gate.let(out, before(0.17), OWN)
    gate.let(out, before(0.13), OWN)
    assert gate.whereabouts == Whereabouts('', False, 7)


@pytest.mark.parametrize(('follower_m', 'zone'), [(-1, 'z'), (-9, 'z'), (0.5, '')])
def test_the_leader_of_a_pair_keeps_the_zone_for_its_follower(follower_m, zone):
    gate = ZoneGuard(ZONES)
    gate.stand(before(1), OWN)
    gate.keep_for(before(follower_m), before(1), OWN)
    assert gate.whereabouts == Whereabouts(zone, bool(zone), 7)
    gate.follow(OWN)
    assert gate.whereabouts == Whereabouts('', False, 7)


@pytest.mark.parametrize(
    ('metres', 'is_led', 'zone'), [(29.5, True, 'z'), (30.5, True, ''), (6, False, '')]
)
def test_a_body_that_is_led_away_keeps_its_place_in_the_queue(metres, is_led, zone):
    gate = ZoneGuard(ZONES)
    gate.let(THROUGH, before(4), NONE)
    gate.let(THROUGH, before(metres), NONE, view(is_led=is_led))
    assert gate.whereabouts.zone == zone


@pytest.mark.parametrize(
    ('metres', 'is_led', 'awaits_door', 'time'),
    [
        (2, True, False, 30.25),
        (-1, True, False, None),
        (2, False, False, None),
        (2, True, True, None),
    ],
)
def test_only_a_led_body_that_stands_outside_its_zone_returns_it(
    metres, is_led, awaits_door, time
):
    def zone(now, word=OWN):
        gate.let(THROUGH, before(metres), word, view(now_s=now, is_led=is_led), awaits_door)
        return gate.whereabouts.zone

    gate = ZoneGuard(ZONES)
    assert first(lambda now: not zone(now), ticks(31, 10)) == time
    assert first(lambda now: zone(now, NONE), ticks(40, 31)) == (31.75 if time else 31)


@pytest.mark.parametrize(('metres', 'zone'), [(0.06, 'z'), (0.3, '')])
def test_a_body_that_turns_back_at_the_edge_keeps_its_zone_until_it_is_clear(metres, zone):
    gate = ZoneGuard(ZONES)
    gate.let(THROUGH, before(0.5), OWN)
    gate.let(SkillStep(Twist2D(-0.5, 0, 0), path=(before(2),)), before(metres), OWN)
    assert gate.whereabouts == Whereabouts(zone, bool(zone), 7)


@pytest.mark.parametrize('is_idle', [False, True])
@pytest.mark.parametrize(
    ('metres', 'speed', 'age_s', 'zone'),
    [
        (0.6, 1.0, 0.0, 'z'),
        (0.6, 0.0, 0.0, ''),
        (0.6, -1.0, 0.0, ''),
        (2, 1.0, 0.0, ''),
        (2, 1.0, 1.0, 'z'),
    ],
)
def test_a_zone_is_kept_while_the_body_may_coast_into_it(is_idle, metres, speed, age_s, zone):
    gate, here = ZoneGuard(ZONES), before(metres)
    gate.let(THROUGH, here, OWN)
    seen = view(complex(here.x, here.y), YAW, velocity=Twist2D(speed), sensed_age_s=age_s)
    gate.stand(here, OWN, seen) if is_idle else gate.let(SkillStep(), here, OWN, seen)
    assert gate.whereabouts == Whereabouts(zone, bool(zone), 7)
