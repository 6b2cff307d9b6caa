# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whatever a skill commands, the executor keeps the body on its floor and reports that truly."""

import math
import random

import pytest
from pytest import approx
from tests.plane import ERROR_M, gap, pose, random_line
from tests.small_sites import ZONED, area, street

from muster.core.coordinator.base.effects import ClearZone, GrantFloor, Reroute
from muster.core.floor.config import FloorConfig
from muster.core.floor.messages import Carrying, FloorRequest, Immobility, Load, Obstruction, Strip
from muster.core.floor.people import PeopleConfig
from muster.core.site.local_rules import InForce
from muster.core.site.rules import RouteConditions
from muster.core.site.zones import Zones
from muster.core.types import Blocker, Stop
from muster.core.waits import Wait, WaitKind
from muster.execution.floor_guard import FloorGuard
from muster.execution.skills import SensedPeople, SharedLoad, SkillStep, Twist2D

from .body import BODY, STANDS, WALKS, permit, view, walk
from .rig import Rig

LOAD = SharedLoad(span_m=1.501, width_m=0.401, leads=False, top_speed=0.4, speed=0.3)


@pytest.mark.parametrize('seed', range(6))
def test_a_skill_that_commands_anything_stays_on_the_granted_and_the_reported_floor(seed):
    rng = random.Random(seed)
    line, room_m = random_line(rng), rng.choice((0.2, 0.8))
    rig, metres = Rig(walk(), permit(line, room_m), line[0]), 0.0
    for number in range(100):
        if number % 20 == 0:
            rig.skill.wish = SkillStep(Twist2D(*(rng.uniform(-0.5, 0.5) for _ in range(3))))
        before = rig.at
        rig.run()
        metres += abs(rig.at - before)
        assert gap([rig.at], line) <= room_m + ERROR_M
        assert gap([rig.at], rig.request.held.line) <= rig.request.held.room_m + ERROR_M
    assert metres > 0.1


@pytest.mark.parametrize('heading', [1, 1j, -1, -1j])
def test_a_body_without_a_grant_is_stopped_in_every_direction_but_may_turn(heading):
    rig = Rig(SkillStep(Twist2D(1.5 * heading.real, 1.5 * heading.imag, 0.3)), permit(), at=1 + 1j)
    rig.yaw = math.pi / 2
    assert rig.run().command == Twist2D(wz=0.3)
    assert rig.request.needs_floor and rig.request.is_working
    assert rig.request.path.line == approx([1 + 1j, 1 + 1j + 4.61j * heading])


def test_the_request_states_floor_goals_speed_and_size():
    rig = Rig(walk(3, 9), permit([0, 4], 0.8, 7), body=FloorConfig(radius_m=0.281), duration_s=12)
    assert rig.run() == walk(3, 9)
    strips = Strip.of('', [9]), Strip.of('', [0, 3, 9])
    assert rig.request == FloorRequest(
        Strip.of('', [0, 4], 0.8), 7, *strips, stay_s=12, radius_cm=29
    )


def test_a_body_asks_for_more_floor_before_it_has_to_slow_down():
    rig = Rig(walk(9), permit([0, 4], 0.8))
    rig.run(5)
    assert not rig.request.needs_floor
    assert rig.run(0.5).command == WALKS and rig.request.needs_floor


@pytest.mark.parametrize(
    'later', [permit(until=101.125), permit(is_recalled=True), GrantFloor(None, 0)]
)
def test_after_a_lapse_or_a_recall_the_body_stops_and_only_then_returns_its_floor(later):
    rig = Rig(walk(9), permit([0, 4], 0.8))
    assert rig.run(1).command == WALKS
    rig.authority.grant_floor(later)
    assert rig.run().command == STANDS
    assert (rig.executor.wait == Wait(WaitKind.LEADER)) == (later.until < math.inf)
    rig.run(0.875)
    assert rig.request.held == Strip.of('', [0.5, 4], 0.8)
    rig.run()
    assert rig.request.held == Strip.of('', [0.5], 0.2)


@pytest.mark.parametrize(
    ('floor', 'load', 'command'),
    [
        (permit(until=0), None, WALKS),
        (permit(until=0), LOAD, STANDS),
        (GrantFloor(None, 0), None, STANDS),
        (permit(is_recalled=True), None, STANDS),
    ],
    ids=['alone', 'in a pair', 'pose never checked', 'with a leader'],
)
def test_only_a_single_checked_body_walks_by_its_senses_without_a_leader(floor, load, command):
    rig = Rig(SkillStep(load=load), floor)
    rig.senses = {'senses_others': True}
    rig.run()
    rig.skill.wish = walk(9, load=load)
    assert rig.run().command == command
    assert rig.request.senses_others


@pytest.mark.parametrize(
    ('number', 'until', 'seen'), [(4, math.inf, 5), (5, math.inf, 5), (6, 0, 6)]
)
def test_an_old_a_repeated_or_a_lapsed_grant_gives_no_floor(number, until, seen):
    rig = Rig(walk(9, command=STANDS), permit(number=5))
    rig.run()
    rig.authority.grant_floor(permit([0, 4], 0.8, number, until))
    rig.run()
    assert (rig.request.held, rig.request.number) == (Strip.of('', [0], 0.2), seen)


def test_a_new_guard_does_not_take_the_grant_that_its_predecessor_had():
    guard = FloorGuard(BODY, Zones(), permit([0, 4]))
    guard.begin_step(permit([0, 4]), view(), 0.0)
    assert guard.held.line == [0]


def test_a_walking_body_declines_a_grant_on_which_it_cannot_stop():
    rig = Rig(walk(9), permit([0, 4], 0.8))
    rig.run(1)
    rig.authority.grant_floor(permit([0.5, 0.5 + 3j], number=2))
    rig.run()
    assert (rig.request.held, rig.request.number) == (Strip.of('', [0.5, 4], 0.8), 2)


@pytest.mark.parametrize('wish', [SkillStep(), walk(9, command=STANDS)])
def test_a_skill_that_pauses_returns_its_floor_and_asks_for_none(wish):
    rig = Rig(walk(9), permit([0, 4], 0.8))
    rig.run(1)
    rig.skill.wish = wish
    rig.run(1)
    assert rig.request.held.line == [0.5, 4]
    rig.run()
    assert (rig.request.held.line, rig.request.needs_floor) == ([0.5], False)


def test_a_refused_skill_is_told_to_wait_until_the_next_grant():
    rig = Rig(walk(9, command=Twist2D(1.5)), permit(waits_for='other'))
    assert rig.run(1).wait == Wait(WaitKind.FLOOR, 'other')
    assert not rig.seen.is_held
    rig.run(0.5)
    rig.skill.wish = walk(9, command=STANDS)
    assert rig.run(4.5).wait == Wait(WaitKind.FLOOR, 'other')
    assert rig.seen.is_held and rig.request.needs_floor
    rig.authority.grant_floor(permit([0, 4], 0.8, 2))
    assert rig.run().wait is None and not rig.seen.is_held


def test_a_body_behind_a_barrier_waits_for_a_route_and_not_for_its_floor():
    crates = Obstruction('crates', Immobility.WAITING, (), barrier=Blocker('', '', pose(8), ()))
    grant = permit(waits_for='crates', obstructions=(crates,))
    assert Rig(walk(9, command=Twist2D(1.5)), grant).run(1).wait.kind is WaitKind.ROUTE


def test_a_fallen_body_reports_its_length_at_once():
    rig = Rig(walk(9), permit([0, 4], 0.8))
    rig.run(1)
    rig.senses = {'is_fallen': True}
    rig.run()
    assert (rig.request.held.line, rig.request.is_fallen, rig.request.radius_cm) == (
        [0.5],
        True,
        104,
    )
    assert not rig.request.is_working


def test_an_uncertain_pose_is_reported_with_its_margin():
    rig = Rig(None, permit())
    rig.senses = {'pose_sigma_m': 0.2}
    rig.run()
    assert rig.request.doubt.margin_cm == 30


def test_a_first_pose_is_reported_for_a_check_before_the_skill_runs():
    rig = Rig(walk(9), GrantFloor(None, math.inf), at=2, stops=(Stop('c'),))
    assert rig.run().command == STANDS
    assert (rig.request.unchecked, rig.skill.views) == (pose(2), [])
    rig.authority.grant_floor(permit([2, 5], 0.8))
    assert (rig.run().command, rig.request.unchecked) == (WALKS, None)


@pytest.mark.parametrize('is_followed', [False, True])
def test_a_led_body_follows_its_route_and_turns_onward_at_the_end(is_followed):
    line = [0, 2j, 2 + 2j]
    rig = Rig(
        walk(9),
        permit(line, is_led=True, onward_deg=-90, is_followed=is_followed, waits_for='other'),
    )
    lags = []
    for _ in range(130):
        before = rig.at
        rig.run()
        assert gap([rig.at], line) < 0.15
        lags.append(abs(before - rig.request.held.line[0]))
    assert max(lags) < 0.15 if is_followed else 0.15 < max(lags) < 0.3
    assert abs(rig.at - line[-1]) < 0.12 and rig.yaw == approx(-math.pi / 2, abs=0.21)
    assert rig.seen.is_led and rig.seen.is_held and not rig.seen.is_goal_taken
    assert rig.executor.wait == Wait(WaitKind.FLOOR, 'other') and not rig.request.needs_floor


def test_a_led_body_does_not_pass_a_stop_before_its_skill_has_seen_it():
    rig = Rig(walk(2, 9, stops=(pose(2),)), permit([0, 2, 2 + 2j], is_led=True, is_beside=True))
    rig.run(4.5)
    assert abs(rig.at - 2) < 0.2 and rig.yaw > 0.3 and rig.seen.is_goal_taken
    rig.skill.wish = walk(9)
    rig.run(8)
    assert abs(rig.at - (2 + 2j)) < 0.15


def test_a_new_goal_returns_the_route_beyond_the_stopping_distance():
    rig = Rig(walk(9), permit([0, 0.5, 1, 2, 3], is_led=True))
    rig.run()
    rig.skill.wish = walk(9j)
    rig.run()
    assert rig.request.held.line[1:] == [0.5, 1]


@pytest.mark.parametrize(
    ('goal', 'kept'), [(9, Strip.of('', [0.5, 1.5], 0.2)), (0.5 + 9j, Strip.of('', [0.5, 4], 0.8))]
)
def test_a_body_that_begins_to_be_led_narrows_its_floor_only_if_it_can_stop_on_that(goal, kept):
    rig = Rig(walk(9), permit([0, 4], 0.8))
    rig.run(1)
    rig.skill.wish = walk(goal)
    rig.authority.grant_floor(permit(is_led=True))
    assert (rig.run().command == STANDS) == (kept.room_m == 0.8)
    assert rig.request.held == kept
    rig.run(0.375)
    assert rig.request.held.room_m == kept.room_m
    rig.run(0.25)
    assert rig.request.held.room_m == 0.2


def test_a_led_body_stops_before_a_person_and_then_lets_its_skill_steer():
    rig = Rig(walk(9), permit([0, 4], is_led=True))
    rig.senses = {'neighbours': (pose(1.2),)}
    rig.run(2)
    assert rig.at == 0 and rig.request.obstacles is None
    rig.run(0.25)
    assert (rig.request.obstacles.line, rig.request.held.line, rig.request.is_working) == (
        [1.2],
        [0],
        True,
    )
    step = rig.run(5.5)
    assert (step.obstacle, step.wait.kind) == (pose(1.2), WaitKind.OBSTACLE)


def test_a_led_body_that_does_not_advance_reports_an_obstacle():
    rig = Rig(walk(9), permit([0, 4], is_led=True))
    rig.is_stuck = True
    assert rig.run(5).command.vx > 0.5
    assert rig.run(0.5).command == STANDS
    assert (rig.executor.obstacles, rig.request.held.line) == ((pose(0.6),), [0])


def test_a_route_into_a_zone_that_the_body_queues_for_is_returned():
    rig = Rig(walk(20), permit([5, 10], is_led=True), 5, ZONED, duration_s=9)
    assert rig.run(2).command == STANDS
    assert (len(rig.request.held.line), rig.request.waits, rig.request.stay_s) == (1, True, 0)


def test_a_route_into_a_new_keep_out_area_is_returned():
    rig = Rig(
        walk(2j), permit([0, 4], is_led=True), world=street(areas={'wet': area(3 - 1j, 5 + 1j)})
    )
    rig.authority.reroute(Reroute(RouteConditions(rules=InForce(frozenset({'wet'})))))
    rig.run(2)
    assert (rig.at, rig.request.held.line) == (0, [0]) and rig.request.rules


@pytest.mark.parametrize(('own', 'shut_in'), [('', 'narrows'), ('narrows', '')])
def test_a_body_in_a_zone_that_it_does_not_have_reports_that(own, shut_in):
    rig = Rig(walk(20), permit([10, 14], 0.8), 10, ZONED)
    rig.authority.clear(ClearZone(own, 1))
    assert rig.run().command == (WALKS if own else STANDS)
    assert (rig.request.zone, rig.request.shut_in, rig.request.is_working) == (
        own,
        shut_in,
        not own,
    )


def carrier(role, *path, **options):
    rig = Rig(
        walk(*path, load=LOAD, carries='beam'),
        permit([0, 4], is_led=True, carrying=role),
        options=options,
        robots_needed=2,
    )
    rig.senses = {'is_holding': True, 'objects': {'beam': pose(0.75)}, 'neighbours': (pose(1.5),)}
    return rig


@pytest.mark.parametrize(('role', 'path'), [(Carrying.LEADS, [9]), (Carrying.FOLLOWS, [])])
def test_a_carrier_is_led_at_the_speed_of_the_load_and_its_partner_is_no_obstacle(role, path):
    rig, leads = carrier(role, *path), role is Carrying.LEADS
    assert rig.run(0.5).command.vx == approx(0.3)
    request = rig.request
    assert (request.load, request.speed, request.crew, request.is_coupled) == (
        Load(151, 41, leads),
        0.4,
        'task',
        True,
    )
    assert request.is_working != leads and rig.seen.carrying is role
    rig.senses['neighbours'] = (pose(0.6),)
    assert rig.run().command == STANDS


def test_a_load_counts_until_it_is_down_whatever_the_skill_says():
    rig = carrier(Carrying.FOLLOWS)
    rig.run()
    rig.skill.wish = SkillStep(carries='beam')
    assert rig.run(3).command.vx == 0
    assert rig.request.load is not None and rig.request.held.line[-1] == 4
    rig.senses = {}
    rig.run()
    assert rig.request.load is None


def test_a_carrier_swaps_roles_only_after_it_has_returned_the_floor_ahead():
    rig = carrier(Carrying.LEADS, 9)
    rig.run()
    rig.authority.grant_floor(permit(is_led=True, carrying=Carrying.FOLLOWS))
    assert rig.run(1).command == STANDS and rig.request.load.leads
    rig.run(0.25)
    assert len(rig.request.held.line) == 1 and not rig.request.load.leads


def test_a_load_of_no_known_size_counts_as_the_largest_and_waits_for_its_floor():
    load = SharedLoad(math.nan, -0.001, True, math.inf)
    rig = Rig(SkillStep(load=load), permit(carrying=Carrying.WAITS, waits_for='other'))
    assert rig.run().wait == Wait(WaitKind.FLOOR, 'other')
    assert (rig.request.load, rig.request.speed) == (Load(3000, 3000, True), 0.01)


@pytest.mark.parametrize(('role', 'path'), [(Carrying.LEADS, [9]), (Carrying.FOLLOWS, [])])
def test_only_the_leader_of_a_pair_leaves_its_route_for_a_person(role, path):
    rig = carrier(role, *path, people=PeopleConfig(separation_m=1.0, sight_m=4.0))
    rig.senses['people'] = SensedPeople((pose(0.8),))
    rig.run(8)
    assert any(not one.is_led for one in rig.skill.views[1:]) == (role is Carrying.LEADS)
