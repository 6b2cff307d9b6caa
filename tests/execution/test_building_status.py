# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A door or a lift counts as open only on fresh reports that agree."""

import pytest
from tests.plane import first, ticks

from muster.core.floor.messages import Strip
from muster.execution.abandoned_sessions import AbandonedSessions
from muster.execution.building_status import BuildingStatus, DoorSession, Stamp

from .body import permit


def hear(status, now, is_open=True, stamp=0.0, out=None):
    """A door and a lift report the same. Returns whether they count as open."""
    status.expire(now)
    level = {True: 'low', False: '', None: None}[is_open]
    status.hear({'door': is_open}, {'lift': level}, out, Stamp('topic', stamp))
    assert status.is_door_open['door'] == bool(status.lift_open_at['lift'])
    return status.is_door_open['door']


@pytest.mark.parametrize(('now', 'is_open'), [(13, True), (13.25, False), (6, False)])
def test_a_report_expires(now, is_open):
    status = BuildingStatus()
    assert status.doubt('door', False) and hear(status, 10)
    status.expire(now)
    assert status.is_door_open['door'] == bool(status.lift_open_at['lift']) == is_open
    assert bool(status.doubt('door', False)) == bool(status.doubt('lift', True)) != is_open


@pytest.mark.parametrize(
    ('stamp', 'time'), [(lambda now: 5.0, 13.25), (lambda now: 0.0, None), (float, None)]
)
def test_a_report_whose_stamp_stands_still_expires_too(stamp, time):
    status = BuildingStatus()
    assert first(lambda now: not hear(status, now, stamp=stamp(now)), ticks(20, 10)) == time


def test_a_report_that_was_overtaken_opens_nothing():
    status = BuildingStatus()
    hear(status, 10, False, 0.7)
    assert [hear(status, 11, True, stamp) for stamp in (0.5, 0.5, 0.8)] == [False, False, True]


@pytest.mark.parametrize(('again', 'time'), [(11, 13), (11.25, 11.25)])
def test_reports_that_flip_faster_than_a_door_can_must_agree_for_two_seconds(again, time):
    status = BuildingStatus()
    assert hear(status, 10) and not hear(status, 10.5, False)
    assert first(lambda now: hear(status, now), ticks(20, again)) == time


def test_a_lift_returns_to_service_only_on_a_valid_report_that_says_so():
    status = BuildingStatus()
    hear(status, 10, out=['lift'])
    for now, is_open, out in ((11, True, []), (12, True, None), (13, None, [])):
        hear(status, now, is_open, out=out)
        assert status.out_of_service == {'lift'}
    hear(status, 14, out=[])
    assert not status.out_of_service


def test_lists_that_contradict_themselves_open_nothing():
    status = BuildingStatus()
    status.expire(0)
    status.hear_lists('ab', 'bc', 'xxy', '121')
    status.hear_lists('', '', 'z', '12')
    assert status.is_door_open == {'a': True, 'b': False, 'c': False}
    assert status.lift_open_at == {'x': '', 'y': '1', 'z': ''}


@pytest.mark.parametrize('later', [None, permit(), permit(unheard=(), until=17)])
def test_a_session_is_ended_only_where_the_controller_knows_that_nobody_is(later):
    free, blocked = DoorSession('free', 'r', 1), DoorSession('blocked', 'r', 1)
    status = BuildingStatus(door_sessions={free, blocked}, lift_sessions={'own', 'used', 'left'})
    sessions = AbandonedSessions(lambda strip, door: door == 'blocked')
    told = permit(unheard=(Strip.of('', [0]),), lifts_in_use=('used',))
    for now in (10, 16):
        sessions.update(status, told, 'own', now)
        assert not (sessions.doors or sessions.lifts)
    sessions.update(status, told, 'own', 16.25)
    assert (sessions.doors, sessions.lifts) == ({free}, {'left'})
    sessions.update(status, later, 'own', 17)
    assert not (sessions.doors or sessions.lifts)
    sessions.update(status, told, 'own', 18)
    assert not sessions.lifts
