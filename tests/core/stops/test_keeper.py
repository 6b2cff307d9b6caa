# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rules of stops and releases, between keepers that hear things in any order."""

import itertools
import random

import msgspec
import pytest

from muster.core.hierarchy.restored_ledger import restored_ledger
from muster.core.ledger.commands import SetStops
from muster.core.ledger.ledger import Ledger
from muster.core.stops import table
from muster.core.stops.keeper import SPARE_STOPS, Note, StopKeeper
from muster.core.stops.requests import FOR_ALL, ReleaseAge, age_in, age_text, still_stopped_in
from muster.core.stops.table import NO_STOPS


def team():
    return [StopKeeper(name, 'abc', name) for name in 'abc']


def exchange(keepers, now):
    """Return who is stopped once all have talked."""
    for one, other in [*itertools.permutations(keepers, 2)] * 2:
        one.learn(other.known.summary(one.known.open), now)
    return ''.join(one.me for one in keepers if one.is_stopped)


def restarted(keeper):
    return StopKeeper(keeper.me, 'abc', 'another process', keeper.known)


def test_a_witness_carries_a_stop_through_its_restart():
    witness, (a, b, c) = StopKeeper('w', 'abc', 'w'), team()
    witness.stop('eve/1', ['b', 'unknown'], 0)
    assert exchange([restarted(witness), a, b, c], 1) == 'b'
    b.stop('eve/1', ['b'], 2)
    assert (b.take_notes(), a.take_notes()) == ([Note('eve/1', False)], [])
    a.release('bob/2', ['b'], 3)
    assert not exchange([a, b, c], 4) and not c.known.open
    assert b.take_notes() == [Note('bob/2', True)]


def test_a_stop_of_all_holds_newcomers_until_every_robot_is_released():
    a, b, c = team()
    a.stop('1', [], 0)
    a.release('2', ['a'], 1)
    d = StopKeeper('d', 'abcd', 'd')
    assert exchange([a, b, c, d], 2) == 'bcd'
    a.release('3', ['b', 'c'], 3)
    assert exchange([a, b, c, d], 4) == 'd'
    d.release('4', ['d'], 5)
    assert not exchange([a, b, c, d, StopKeeper('e', 'abcde', 'e')], 6)


@pytest.mark.parametrize('is_named_first', [False, True])
@pytest.mark.parametrize(('release_id', 'robots'), [('3', []), (f'3{FOR_ALL}', ['a'])])
def test_a_release_of_all_leaves_a_stop_by_name(is_named_first, release_id, robots):
    a, b, c = team()
    for request in [('1', ['a']), ('2', [])][:: 1 if is_named_first else -1]:
        a.stop(*request, 0)
    a = restarted(a)
    assert not a.release(release_id, robots, 1)
    assert exchange([a, b, c], 2) == 'a'
    assert still_stopped_in(b.remark(release_id, robots)) == ['a']
    assert not any(note.is_release for note in a.take_notes())
    b.release('4', ['a'], 3)
    assert not exchange([a, b, c], 4) and not b.remark('5', [])


def test_a_signed_release_of_all_leaves_a_stop_by_name():
    a, b, c = team()
    a.stop('1', ['a', 'b'], 0)
    a.stop('2', [], 0)
    assert not a.release_signed(f'bob/3{FOR_ALL}', a.challenge(1, 0), str, 2)
    assert exchange([a, b, c], 3) == 'ab'


@pytest.mark.parametrize('first', [[], ['a']])
def test_a_reused_id_stops_by_name_during_a_stop_of_all(first):
    a, b, c = team()
    a.stop('button', first, 0)
    a.release('1', list('abc'), 1)
    a.stop('2', [], 2)
    a.stop('button', ['a'], 3)
    a.release('3', [], 4)
    assert exchange([a, b, c], 5) == 'a'


def test_a_late_copy_of_a_stop_of_all_ends_with_the_next_release_of_all():
    a, b, c = team()
    a.stop(f'1{FOR_ALL}', [], 0)
    a.release('2', [], 1)
    a.stop(f'1{FOR_ALL}', ['a'], 2)
    assert exchange([a, b, c], 3) == 'a'
    b.release('3', [], 4)
    assert not exchange([a, b, c], 5)


def test_a_late_relayed_stop_does_not_undo_its_release():
    a, b, c = team()
    for one in (a, b, c):
        one.stop('1', [], 0)
    a.release('2', [], 1)
    for number in range(50):
        a.stop(f'stop {number}', [], 2)
        a.release(f'release {number}', [], 2)
    a = restarted(a)
    a.learn(c.known, 0)
    assert not a.is_stopped and not exchange([a, b, c], 3)


def test_a_late_release_ends_no_newer_stop():
    a, b, c = team()
    a.stop('1', [], 0)
    a.release('2', [], 1)
    a.stop('3', [], 2)
    b.learn(a.known.summary(), 3)
    c.stop('3', [], 2)
    assert a.release('2', [], 4) and restarted(a).release('2', [], 0) and b.release('2', [], 4)
    assert c.release('2', [], 4, age_in(age_text(3.0)))
    assert exchange([a, b, c], 5) == 'abc'


@pytest.mark.parametrize('restarts', [False, True])
@pytest.mark.parametrize('stopped_at', [9.9, 10.1])
@pytest.mark.parametrize('first_delays', list(itertools.product([0.2, 30.0], repeat=3)))
def test_no_delay_changes_the_order_of_a_stop_and_a_release(first_delays, stopped_at, restarts):
    """The release is ordered at 10 s by the robot's clock. No teammate hears it."""
    robot, offset, now = team()[0], 5000.0, 10.0
    robot.stop('1', [], stopped_at)
    if restarts:
        robot = StopKeeper('a', 'abc', 'new', robot.known, stored_at=stopped_at)
    age, delays = ReleaseAge(now + offset), iter([*first_delays, *[0.01] * 4])
    while True:
        copy, now = age.text(now + offset), now + next(delays)
        if not (reading := robot.clock_query('2', [], copy, now)):
            break
        now += next(delays)
        age.hear(reading, now + offset)
    robot.release('2', [], now, age_in(copy))
    assert robot.is_stopped == (stopped_at > 10)


@pytest.mark.parametrize(
    ('robots', 'copy'), [([], ''), ([], 'age_ms=5'), (['b'], 'age_ms=5 after=')]
)
def test_an_earlier_client_or_a_release_of_another_robot_is_not_asked(robots, copy):
    robot = team()[0]
    robot.stop('1', ['a'], 0)
    assert not robot.clock_query('2', robots, copy, 1)


def test_a_release_ends_no_stop_from_the_other_side_of_a_partition():
    a, b, c = team()
    a.stop('1', [], 0)
    c.stop('2', [], 0)
    a.release('3', [], 1)
    assert exchange([a, b, c], 2) == 'abc'


@pytest.mark.parametrize('request_id', ['', 'button'])
def test_a_button_that_always_sends_the_same_id_stops_again(request_id):
    keepers = team()
    for now in range(3):
        keepers[0].stop(request_id, [], now)
        assert exchange(keepers, now) == 'abc'
        keepers[1].release('', [], now)
        assert not exchange(keepers, now)


@pytest.mark.parametrize(('request_id', 'left'), [('bob/2', 'bc'), (f'bob/2{FOR_ALL}', '')])
def test_a_signed_release_reaches_as_far_as_was_signed(request_id, left):
    a, b, c = team()
    a.stop('1', [], 0)
    challenge = a.challenge(1, 0)
    assert a.release_signed(request_id, challenge, lambda: 'wrong key', 2) == 'wrong key'
    assert a.release_signed(request_id, f'{challenge}x', str, 2)
    assert restarted(a).release_signed(request_id, challenge, str, 2)
    assert exchange([a, b, c], 2) == 'abc'
    assert not a.release_signed(request_id, challenge, str, 3)
    assert exchange([a, b, c], 4) == left
    a.stop('3', [], 5)
    assert a.release_signed(request_id, challenge, str, 6) and a.is_stopped


def test_endless_stops_take_bounded_room_and_all_hold(monkeypatch):
    monkeypatch.setattr(table, 'KEPT_ENDS', 64)
    a, b, c = team()
    a.stop('all', [], 0)
    a.release('single', ['c'], 0)
    for number in range(300):
        a.stop(str(number), ['a'], number)
        assert len(a.known.open) <= SPARE_STOPS + 4 and len(a.known.ended) <= 64
    assert exchange([a, b, c], 300) == 'ab'
    b.release('of all', [], 301)
    assert exchange([a, b, c], 301) == 'a'
    b.release('end', ['a'], 301)
    assert not exchange([a, b, c], 302)
    assert len(msgspec.msgpack.encode(a.known.summary())) < 400


def test_any_order_of_messages_stops_exactly_the_robots_with_an_unreleased_stop():
    for seed in range(100):
        rng, keepers, sent, owed = random.Random(seed), team(), [NO_STOPS], set()
        of_all = set()
        for now in range(30):
            one, robots, draw = rng.choice(keepers), rng.sample('abc', now % 3), rng.random()
            if draw < 0.15:
                one.stop(str(now), robots, now)
                of_all.update(() if robots else [str(now)])
                owed |= {(str(now), name) for name in robots or 'abc'}
            elif draw < 0.5:
                seen = [x for x in one.known.open.values() if robots or x.request_id in of_all]
                owed -= {(x.request_id, k) for x in seen for k in robots or 'abc' if x.holds(k)}
                one.release(str(now), robots, now)
            else:
                one.learn(rng.choice(sent), now)
            sent.append(one.known.summary())
        assert set(exchange(keepers, 30)) == {name for _, name in owed}, seed


def test_the_ledger_keeps_a_stop_through_a_snapshot_and_a_restore():
    (a, b, _), ledger, copy = team(), Ledger(), Ledger()
    a.stop('1', ['a'], 0)
    b.stop('2', ['b'], 0)
    for one in (a, b, b):
        ledger.apply(SetStops(one.known))
    copy.restore(ledger.encode())
    a.committed = restored_ledger(copy, 'abc', 0.0).duty.stops
    assert [a.committed.holds(name) for name in 'abc'] == [True, True, False]
    assert a.is_committed('1', ['a']) and not a.is_committed('1', ['a', 'c'])


@pytest.mark.parametrize('was_member', [False, True])
def test_a_stop_of_a_robot_that_has_left_holds_it_when_it_joins_again(was_member):
    teammate = StopKeeper('a', 'abc' if was_member else 'ab', 'a')
    teammate.set_members('ab', 0, absent='' if was_member else 'c')
    teammate.stop('stop', ('c', 'nobody'), 1)
    back = StopKeeper('c', 'abc', 'c')
    back.learn(teammate.known, 2)
    assert back.is_stopped and not teammate.known.holds('nobody')


@pytest.mark.parametrize('later_releases', [0, 3 * table.RECENT])
def test_a_release_of_all_by_an_old_member_frees_no_robot_that_is_stopped_by_name(later_releases):
    a, b, c = team()
    b.stop('eve/1', ['b'], 0)
    b.stop(f'eve/2{FOR_ALL}', [], 1)
    assert exchange([a, b, c], 2) == 'abc'
    old = a.known.release(f'bob/3{FOR_ALL}', a.known.open, ())
    for number in range(later_releases):
        old = old.merge(table.Stops({f's{number}': table.OpenStop('x', ('a',))}))
        old = old.release(f'ann/{number}', old.open, ('a',))
    b = restarted(b)
    b.learn(old.summary(b.known.open), 3)
    assert b.is_stopped
    a = StopKeeper('a', 'abc', 'a', old)
    assert exchange([a, b, c], 4) == 'b'
    a.release('bob/4', ['b'], 5)
    assert not exchange([a, b, c], 6)


def test_an_upgraded_teammate_renews_the_stop_of_an_old_robot_each_time():
    a, *_ = team()
    a.stop('eve/1', ['b'], 0)
    old = a.known
    for now in (1, 2):
        old = old.release(f'bob/{now}{FOR_ALL}', old.open, ())
        assert not old.holds('b')
        a.learn(old.summary(a.known.open), now)
        old = old.merge(a.known.summary())
        assert old.holds('b')
    a.learn(old.release('bob/3', old.open, ('b',)).summary(a.known.open), 3)
    assert not a.known.open
