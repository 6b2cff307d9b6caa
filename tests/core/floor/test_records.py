# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Floor stays taken until its robot reports otherwise, through restarts and changes of leader."""

import math

import pytest
from tests.plane import pose

from muster.core.floor.messages import UNKNOWN_LEVEL, Doubt, Footprint, Hold
from muster.core.floor.uncertainty import Slack

from .desk import Desk, strip


def is_taken(desk, at):
    """Whether a robot that comes from the north is kept from a point."""
    waits_for = desk.ask(at + 4j, at, name='probe').waits_for
    desk.controller.forget('probe')
    del desk.ledger['probe'], desk.reports['probe']
    return bool(waits_for)


def test_a_grant_is_recorded_and_no_other_follows_until_it_is_acknowledged():
    desk, granted = Desk(), strip(0, 4, room_m=0.8)
    assert desk.ask(0, 9).strip == granted and desk.ledger == {'me': Hold(1, (granted,))}
    assert desk.controller.grant('me', 1, desk.now, False).strip is None
    desk.now += 1
    assert desk.ask(0, -9).strip == granted and is_taken(desk, 4)
    assert desk.ask(0, -9, number=1).number == 2 and not is_taken(desk, 4)


@pytest.mark.parametrize(('held', 'room_m'), [((0, -4), 0.2), ((0, 4), 0.9), ((-0.1,), 0.2)])
def test_the_old_floor_counts_beside_a_grant_that_does_not_include_it(held, room_m):
    desk = Desk()
    desk.report('me', *held, room_m=room_m, path=(0, 4))
    assert desk.decide()['me'].strips == (strip(*held, room_m=room_m), strip(0, 4, room_m=0.8))


def test_a_new_leader_keeps_all_recorded_floor_for_as_long_as_its_robot_is_silent():
    desk = Desk()
    desk.report('me', 0, -4, path=(0, 4))
    desk.decide()
    desk.elect()
    assert desk.wait(1000) == {} and is_taken(desk, 4) and is_taken(desk, -4)
    desk.report('me', 0, number=1)
    assert desk.decide() == {'me': Hold(1, (strip(0),))} and not is_taken(desk, 4)


def test_a_restarted_robot_keeps_its_floor_until_it_has_seen_the_newest_number():
    desk = Desk()
    desk.report('me', 0, 4, number=5)
    desk.report('me', 0, number=0)
    assert is_taken(desk, 4) and desk.answer().number == 5
    desk.report('me', 0, number=5)
    assert not is_taken(desk, 4)


def test_a_silent_robot_gets_no_floor_and_a_cleared_one_is_not_recorded_again():
    desk = Desk()
    desk.report('me', 0, path=(0, 4))
    desk.silence('me')
    assert desk.ledger == {'me': Hold(0, (strip(0),))} and desk.controller.route_of('me') == []
    desk.elect()
    desk.ledger.clear()
    assert desk.decide() == {}
    desk.report('me', 0)
    assert 'me' in desk.decide()


@pytest.mark.parametrize('side', [1, 1j, -1, -1j])
@pytest.mark.parametrize(('metres', 'changed'), [(1.55, {'me', 'other'}), (1.65, {'me'})])
def test_floor_that_is_given_to_another_leaves_the_old_record_in_the_same_change(
    side, metres, changed
):
    desk = Desk()
    desk.report('other', 9, 9 + 4 * side)
    desk.decide()
    desk.report('other', 9 + 3 * side, 9 + 4 * side)
    assert desk.decide() == {}
    desk.report('me', 9 - 4 * side, path=(9 - 4 * side, 9 - metres * side))
    assert set(desk.decide()) == changed


@pytest.mark.parametrize(
    ('line', 'fields', 'hold'),
    [
        ((1, 4), {}, None),
        ((1 + 0.3j, 4), {}, Hold(0, (strip(1 + 0.3j, 4),))),
        ((0, 4), {'level': 'up'}, Hold(0, (strip(0, 4, level='up'),))),
        ((0, 4), {'doubt': Doubt(2)}, Hold(0, (strip(0, 4),), Doubt(2))),
        (
            (0, 4),
            {'radius_cm': 90, 'is_fallen': True},
            Hold(0, (strip(0, 4),), None, Footprint(90, True)),
        ),
    ],
)
def test_the_ledger_learns_whatever_a_later_leader_must_know(line, fields, hold):
    desk = Desk()
    desk.report('me', 0, 4)
    desk.decide()
    desk.decide()
    desk.report('me', *line, **fields)
    assert desk.decide().get('me') == hold


def test_floor_that_another_system_releases_to_a_vehicle_is_recorded():
    desk = Desk(vehicles=['me'])
    desk.ask(0, needs_floor=False)
    desk.report('me', 0, 4)
    assert desk.decide()['me'].strips == (strip(0, 4),)


@pytest.mark.parametrize('reports', [False, True])
def test_a_new_team_gets_floor_once_all_have_reported_or_hold_their_start(reports):
    desk = Desk()
    desk.controller.expect({'other': pose(3)}, desk.now)
    desk.now += 4.25
    assert desk.ask(0, 4).strip is None
    if reports:
        desk.report('other', 20, unchecked=pose(20))
    desk.wait(0 if reports else 0.25)
    assert desk.answer().strip.line == [0, 4 if reports else 1.5]
    assert desk.ledger['other'].number == (0 if reports else -1)


def test_nobody_gets_floor_while_one_robot_may_be_anywhere():
    desk = Desk()
    desk.ledger['other'] = Hold(0, (strip(0, level=UNKNOWN_LEVEL),))
    desk.elect()
    desk.report('other', 20, unchecked=pose(20))
    grant = desk.ask(0, 4)
    assert (grant.strip, grant.waits_for) == (None, 'other')
    desk.report('other', 20)
    assert desk.ask(0, 4).strip


@pytest.mark.parametrize(
    ('at', 'fields', 'is_recalled'),
    [
        (2 + 0.9j, {}, True),
        (2 + 1.01j, {}, False),
        (-0.9, {}, False),
        (2 + 1.15j, {'radius_cm': 104}, True),
        (2 + 1.15j, {'doubt': Doubt(20)}, True),
        (2 + 1.15j, {'doubt': Doubt(10)}, False),
        (2 + 1.15j, {'doubt': Doubt(0, (strip(3),))}, True),
    ],
)
def test_floor_is_recalled_when_another_robot_turns_out_to_be_near_it(at, fields, is_recalled):
    desk = Desk()
    desk.report('other', 2 + 1.15j)
    desk.report('me', 0, 4, path=(0, -4j))
    desk.report('other', at, **fields)
    desk.wait(1)
    assert desk.answer().is_recalled == is_recalled == (desk.answer().strip is None)
    assert not desk.ask(0, -4j).is_recalled


@pytest.mark.parametrize('mine', [{'doubt': Doubt(50)}, {'radius_cm': 75}])
@pytest.mark.parametrize(('margin_cm', 'is_recalled'), [(13, False), (14, True)])
def test_a_recall_allows_for_the_bounds_of_the_walking_robot(mine, margin_cm, is_recalled):
    desk = Desk()
    desk.report('other', 2 + 1.6j, doubt=Doubt(4))
    desk.report('me', 0, 4, **mine)
    desk.report('other', 2 + 1.6j, doubt=Doubt(margin_cm))
    assert desk.answer().is_recalled == is_recalled


def test_a_recall_lasts_while_a_grant_is_on_its_way():
    desk = Desk()
    desk.ask(0, 4)
    desk.report('other', 3)
    assert desk.ask(0, 4).is_recalled and not desk.ask(0, 4, number=1).is_recalled


@pytest.mark.parametrize(
    ('was_at', 'doubt', 'first', 'is_accepted'),
    [
        (-2, None, pose(1 + 0.54j), True),
        (-2, None, pose(1 + 0.56j), False),
        (-2, Doubt(20), pose(1 + 0.74j), True),
        (-2, Doubt(needs_operator=True), pose(1), False),
        (-2, None, pose(1, level='up'), False),
        (-2, None, pose(1, math.nan), False),
        (-2, None, pose(0.09, 0.04), False),
        (-2, None, pose(0.11), True),
        (-2, None, pose(0, 0.06), True),
        (2.6, None, pose(3, 1), False),
        (2.7, None, pose(3, 1), True),
    ],
)
def test_a_first_pose_must_be_on_the_recorded_floor_and_not_a_reset_origin(
    was_at, doubt, first, is_accepted
):
    desk = Desk(starts={'me': pose(3, 1)})
    for at in (3, -2, was_at):
        desk.report('me', at, 4, doubt=doubt)
        desk.decide()
    desk.elect()
    grant = desk.ask(complex(first.x, first.y), 9, level=first.level, unchecked=first)
    assert (grant.recorded is None) == is_accepted == (grant.number == 1)


def test_a_disputed_robot_holds_its_old_floor_and_the_new_until_it_is_located():
    desk = Desk()
    desk.report('me', 0, 4)
    for at in (10, 20):
        desk.report('me', at, unchecked=pose(at))
    assert all(is_taken(desk, at) for at in (4, 10, 20))
    desk.report('me', 20)
    assert [is_taken(desk, at) for at in (4, 10, 20)] == [False, False, True]
    assert desk.answer().recorded is None


def test_the_first_places_of_a_doubt_and_the_newest_are_kept():
    desk = Desk()
    for at in (5, 5.3, 5.7, 9, 12, 15):
        desk.report('me', 0, doubt=Doubt(0, (strip(at),), True))
    assert desk.decide()['me'].doubt.elsewhere == tuple(map(strip, (5.3, 5.7, 9, 15)))


def test_plans_allow_for_the_two_largest_margins_and_relax_only_later():
    desk, slack = Desk(), Slack()
    for cm in (4, 20, 12, 90):
        desk.report(str(cm), cm, doubt=Doubt(cm))
    desk.silence('90')
    assert slack.update(desk.controller.walkers.values(), 5) and slack.metres == 0.35
    assert not slack.update(desk.controller.walkers.values(), 10) and not slack.update([], 40)
    assert slack.update([], 40.25) and slack.metres == 0
