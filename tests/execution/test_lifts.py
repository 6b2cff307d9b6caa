# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body enters only an open cabin that is leased to it, and leaves one that is out of service."""

import pytest
from pytest import approx
from tests.plane import first, point, pose, ticks
from tests.small_sites import TOWER

from muster.core.types import Outcome
from muster.core.waits import WaitKind
from muster.execution.building_access import BuildingAccess
from muster.execution.building_status import Needs
from muster.execution.skills import SkillStep, Trouble
from muster.execution.thresholds import Thresholds

from .body import STANDS, WALKS, permit, view

CABIN = 10 + 3j
UP = SkillStep(WALKS, path=(pose(CABIN), pose(CABIN, level='high'), pose(3j, level='high')))


def before(metres, level='low'):
    return pose(CABIN - metres, level=level)


def lift(open_at='', is_out=False):
    access = BuildingAccess(TOWER, TOWER.one_at_a_time())
    access.status.lift_open_at['lift'] = open_at
    access.status.out_of_service = {'lift'} if is_out else set()
    return access


@pytest.mark.parametrize(
    ('metres', 'open_at', 'waits'),
    [(2.15, '', False), (2.05, '', True), (2.05, 'high', True), (0.45, 'low', False)],
)
def test_a_body_calls_the_lift_and_waits_clear_of_the_shaft(metres, open_at, waits):
    access = lift(open_at)
    step = access.let(UP, before(metres), 'lift', 0)
    assert (step.command, step.wait and step.wait.kind) == (
        (STANDS, WaitKind.LIFT) if waits else (WALKS, None)
    )
    assert access.needs == Needs(lift='lift', level='low')
    assert ('lift' in access.shut('low')) == (open_at != 'low')


@pytest.mark.parametrize('zone', ['', 'other'])
def test_no_lift_is_called_without_its_lease(zone):
    access = lift()
    access.let(UP, before(1), zone, 0)
    assert access.needs == Needs()


@pytest.mark.parametrize(('metres', 'calls'), [(1.35, False), (1.25, True)])
def test_a_lift_that_a_teammate_may_be_in_is_neither_called_nor_entered(metres, calls):
    access = lift('low')
    access.heed(permit(lifts_in_use=('lift',)), before(metres), 0)
    assert access.let(UP, before(metres), 'lift', 0).command == (WALKS if calls else STANDS)
    assert bool(access.needs.lift) == calls


def test_a_body_stands_through_its_ride_even_without_a_lease():
    access = lift('low')
    access.let(UP, before(0.35), 'lift', 0)
    for open_at in ('low', ''):
        access.status.lift_open_at['lift'] = open_at
        assert access.arrival('low', 60) == '' and access.is_riding
        step = access.let(SkillStep(WALKS), before(0.35), '', 60)
        assert (step.command, step.wait, step.obstacle, access.needs.level) == (
            STANDS,
            None,
            None,
            'high',
        )
    access.status.lift_open_at['lift'] = 'high'
    assert [access.arrival('low', 64), access.arrival('low', 64)] == ['high', '']


def arrives_at(reports, own_level='low'):
    """When a ride of 4 s ends, if the controller sends one of these reports in each second."""
    access = lift('low')
    access.let(UP, before(0), 'lift', 0)
    levels = {'l': 'low', 'h': 'high', '.': ''}
    for now, report in enumerate(reports):
        access.status.expire(now)
        if report != ' ':
            access.status.hear({}, {'lift': levels[report]})
        if access.arrival(own_level, now):
            return now
    return None


@pytest.mark.parametrize(
    ('reports', 'time'),
    [
        ('ll....hh', 6),
        ('ll..hhhh', 6),  # The lift is quicker than the site says.
        ('llhhhhhhhhhhhh', None),
        ('llhhhhhh.hhhhhhhh', None),  # The doors reopen for a person.
        ('llhhhhhh....hh', 12),
        ('ll.        hh', 11),  # There is no radio in the shaft.
        ('ll         hh', None),  # The doors may have stayed open, and the site states radio.
    ],
)
def test_an_arrival_counts_only_after_the_doors_were_shut_for_a_ride(reports, time):
    assert arrives_at(reports) == time


def test_a_driver_that_knows_its_level_confirms_an_arrival_at_once():
    assert arrives_at('ll.hh', own_level='high') == 3


def test_a_lift_that_arrives_without_moving_is_named():
    access = lift('low')
    access.let(UP, before(0), 'lift', 0)
    access.status.lift_open_at['lift'] = 'high'
    for now in (1, 7):
        assert not access.arrival('low', now)
        assert access.let(UP, before(0), 'lift', now).command == STANDS
    access.heed(None, before(0), 7)
    assert 'travel_s' in access.status.doubts['lift', 'lift']


def test_a_body_keeps_its_call_while_a_busy_lift_is_healthy():
    access = lift()
    for now in range(0, 10_000, 50):
        assert access.let(UP, before(2), 'lift', now).outcome is None
        assert access.needs == Needs(lift='lift', level='low')


@pytest.mark.parametrize(('zone', 'clear_m'), [('lift', 1.7), ('', 1.3)])
def test_the_lift_is_kept_until_the_body_is_out_of_its_door(zone, clear_m):
    access = lift('low')
    access.let(SkillStep(), before(0.9), 'lift', 0)
    for metres in (clear_m - 0.05, clear_m + 0.05):
        assert access.let(SkillStep(WALKS), before(metres), zone, 0).command == WALKS
        assert bool(access.needs.lift) == (metres < clear_m)
        assert access.is_in_lift(before(metres)) == (metres < 1.7)


@pytest.mark.parametrize(
    ('open_at', 'is_out', 'time'), [('', False, 40.25), ('attic', False, 30.25), ('low', True, 10)]
)
def test_a_late_lift_is_reported_as_an_obstacle_and_at_last_fails_the_attempt(
    open_at, is_out, time
):
    access = lift(open_at, is_out)
    access.heed(permit(lifts_in_use=('lift',)), before(2), 0)
    assert (
        first(lambda now: access.let(UP, before(2), 'lift', now).obstacle, ticks(50, 10)) == time
    )
    last = 130 if open_at else 140  # Only a working lift has an expected time, of 10 s.
    assert point(access.let(UP, before(2), 'lift', last).obstacle) == approx(CABIN - 0.4)
    step = access.let(UP, before(2), 'lift', last + 0.25)
    assert (step.outcome, step.trouble) == (Outcome.TASK_FAILED, Trouble.WAY_BLOCKED)


@pytest.mark.parametrize(
    ('between', 'time'), [(UP, 240.25), (SkillStep(outcome=Outcome.STOPPED), 330.25)]
)
def test_the_overdue_times_of_one_attempt_add_up(between, time):
    access = lift()
    access.heed(permit(lifts_in_use=('lift',)), before(2), 0)
    access.let(UP, before(2), 'lift', 10)
    access.let(between, before(5), 'lift', 110)
    assert (
        first(lambda now: access.let(UP, before(2), 'lift', now).outcome, ticks(340, 200)) == time
    )


@pytest.mark.parametrize(
    ('metres', 'open_at', 'is_out', 'leaves'),
    [
        *(
            (0, 'low', True, True),
            (1.65, '', True, True),
            (1.75, '', True, False),
            (0.65, '', True, False),
        ),
        *(
            (0.75, '', False, True),
            (1.25, '', False, True),
            (1.35, '', False, False),
            (1, 'low', False, False),
        ),
    ],
)
def test_a_body_is_led_out_of_a_failed_lift_and_out_of_a_closing_door(
    metres, open_at, is_out, leaves
):
    access = lift(open_at, is_out)
    step = access.lead_out(UP, view(CABIN - metres, level='low'))
    if leaves:
        assert step.command.vx < 0 and list(map(point, step.path)) == approx([CABIN - 2.45])
        assert access.let(step, before(metres), 'lift', 0) == step and access.is_held
        assert access.lead_out(UP, view(CABIN - 2.05, level='low')).command.vx < 0
        step = access.lead_out(UP, view(CABIN - 2.15, level='low'))
    assert step == UP


def test_a_body_in_a_failed_lift_arrives_wherever_that_opens():
    access = lift('', is_out=True)
    assert access.let(UP, before(0), '', 0).command == STANDS
    for now, open_at, arrival in ((0, '', ''), (5, 'attic', ''), (6, 'high', 'high')):
        access.status.lift_open_at['lift'] = open_at
        assert access.arrival('low', now) == arrival


@pytest.mark.parametrize(
    ('here', 'goal', 'shut', 'stop'),
    [
        (3, 0, {'lift'}, CABIN - 1.8),
        (3, 0, (), None),
        (0.5, 0, {'lift'}, None),
        (3, 2, {'lift'}, None),
    ],
)
def test_a_pilot_is_sent_to_just_before_a_shut_lift(here, goal, shut, stop):
    found = Thresholds(TOWER).stop(
        before(4), before(goal), view(CABIN - here, level='low', shut_doors=shut)
    )
    assert (found and point(found)) == approx(stop)
