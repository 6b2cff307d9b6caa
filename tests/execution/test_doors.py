# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body waits before a shut door, and keeps open the one that it stands in."""

import cmath

import pytest
from pytest import approx
from tests.plane import first, point, pose, ticks
from tests.small_sites import site

from muster.core.floor.messages import Strip
from muster.core.site.zones import Zones
from muster.core.waits import WaitKind
from muster.execution.building_access import BuildingAccess
from muster.execution.building_status import DoorSession
from muster.execution.skills import SkillStep
from muster.execution.thresholds import Thresholds

from .body import STANDS, WALKS, permit, view, walk

YAW = 0.6


def at(offset):
    """From the middle of a door that is 1.2 m wide. The real part leads through it."""
    return 5 + 7j + offset * cmath.rect(1, YAW)


def world(has_controller=True):
    posts = [(x.real, x.imag) for x in (at(0.6j), at(-0.6j))]
    door = {
        'name': 'door',
        'lane': ('a', 'b'),
        'posts': posts,
        'automatic': True,
        'has_controller': has_controller,
    }
    return site({'a': at(-4), 'b': at(4)}, doors=[door])


def let(access, here, *path, now=0.0):
    return access.let(walk(*map(at, path)), pose(at(here), YAW), '', now)


@pytest.mark.parametrize(
    ('here', 'path', 'asks', 'waits'),
    [
        (-2.55, [4], False, False),
        (-2.45, [4], True, False),
        (-1.15, [4], True, False),
        (-1.05, [4], True, True),
        (1.05 + 0.5j, [-4], True, True),
        (-1, [], True, True),
        (-1, [-4], False, False),
        (-1 + 0.4j, [3 + 2j], True, True),
        (-1 - 0.4j, [3 - 2.8j], False, False),
        (-1 + 1.2j, [1 - 1j], True, False),
        (-1, [-0.05], True, True),
        (-1, [-0.45], True, True),
        (-1, [-0.55], False, False),
        (-0.35, [-0.45], False, False),
        (-1, [-5.9, 4], True, True),
        (-1, [-6.1, 4], False, False),
    ],
)
def test_a_door_on_the_path_is_asked_to_open_and_awaited(here, path, asks, waits):
    access = BuildingAccess(world(), Zones())
    assert let(access, here, *path).command == (STANDS if waits else WALKS)
    assert (bool(access.needs.doors), access.is_held) == (asks, waits)
    access.status.is_door_open['door'] = True
    assert let(access, here, *path).command == WALKS and not access.shut('')


def test_a_door_is_kept_open_until_the_body_is_clear_of_it():
    access = BuildingAccess(world(), Zones())
    for here, asks in ((0.35, False), (0.25, True), (0.65, True), (0.75, False)):
        let(access, here, 4)
        assert bool(access.needs.doors) == asks


def test_a_door_that_stays_shut_raises_an_alert_and_then_counts_as_an_obstacle():
    def alert(now):
        assert let(access, -1, 4, now=now).wait.kind is WaitKind.DOOR
        access.heed(None, pose(at(-1)), now)
        return access.status.alert

    access = BuildingAccess(world(), Zones())
    assert first(alert, ticks(20, 10)) == 15.25
    assert let(access, -1, 4, now=30).obstacle is None
    step = let(access, -1, 4, now=30.25)
    assert (point(step.obstacle), step.command, access.is_held) == (approx(at(0)), STANDS, False)
    access.status.is_door_open['door'] = False
    assert not alert(31)


@pytest.mark.parametrize('has_controller', [None, False])
def test_an_unreported_door_is_passed_only_if_it_opens_by_itself(has_controller):
    access = BuildingAccess(world(has_controller), Zones())
    assert (let(access, -1, 4).command == WALKS) == (has_controller is False)


@pytest.mark.parametrize(
    ('silent', 'level', 'may_close'),
    [
        (0.85, '', False),
        (0.95, '', True),
        (1.4j, '', False),
        (-1.4j, '', False),
        (1.6j, '', True),
        (0, 'up', True),
    ],
)
def test_a_door_is_not_closed_on_a_silent_teammate(silent, level, may_close):
    access = BuildingAccess(world(), Zones())
    access.status.door_sessions = frozenset({DoorSession('door', 'other', 1)})
    for now in (0, 7):
        access.heed(permit(unheard=(Strip.of(level, [at(silent)], 0.2),)), pose(0), now)
    access.let(SkillStep(), pose(0), '', 7)
    assert bool(access.needs.abandoned_doors) == may_close


@pytest.mark.parametrize(
    ('here', 'side', 'senses', 'stops'),
    [
        (-2.6, 0, {}, True),
        (-2.4, 0, {}, False),
        (-0.1, 0, {'shut_doors': {'door'}}, True),
        (-2, 0, {'objects': {'shut door': pose(0)}}, True),
        (0.1, 0, {'shut_doors': {'door'}}, False),
        (-3, 0.8j, {}, True),
        (-3, 1j, {}, False),
    ],
)
def test_a_pilot_is_sent_to_just_before_a_door_that_may_be_shut(here, side, senses, stops):
    found = Thresholds(world()).stop(
        pose(at(side - 4)), pose(at(side + 2)), view(at(here), **senses)
    )
    assert (found and (point(found), found.yaw)) == (
        approx((at(side - 0.8), YAW)) if stops else None
    )
