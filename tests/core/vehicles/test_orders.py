# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a vehicle's state says of its order, and how the next update is made."""

import math

import pytest
from msgspec.structs import replace
from tests.plane import pose
from tests.small_sites import ring, site

from muster.core.services.vehicles.types.messages import ActionStatus, VehicleError
from muster.extensions.vehicles.rules import orders
from muster.extensions.vehicles.rules.orders import Standing

from .values import OLDER, ORDER, PICK, PREVIOUS, lanes_of, order, record, state

WHOLE, CANCELLED = order(4, action=PICK), order(update=1, is_cancelled=True)
WAITING, RUNNING, FINISHED, FAILED = ({'act': x} for x in ActionStatus)
CONFIRMED = {orders.cancel_id(ORDER): ActionStatus.FINISHED}


def unseen(*errors, **fields):
    return state(order_id=PREVIOUS, errors=errors, **fields)


@pytest.mark.parametrize(
    ('update', 'shown', 'is_outdated'),
    [
        (1, ORDER, False),
        (2, ORDER, True),
        (0, PREVIOUS, False),
        (1, PREVIOUS, True),
        (0, OLDER, True),
        (1, 'muster-b-1', False),
        (1, 'muster-a-x', False),
        (1, '', False),
    ],
)
def test_a_state_is_outdated_if_the_record_rests_on_a_later_one(update, shown, is_outdated):
    assert orders.is_outdated(state(order_id=shown), record(order(update=update))) == is_outdated
    assert not orders.is_outdated(state(order_id=shown), record())


@pytest.mark.parametrize(
    ('release', 'shown', 'early', 'late'),
    [
        (order(), unseen(), 'UNSEEN', 'UNSEEN'),
        (order(update=1), unseen(), 'UNSEEN', 'DROPPED'),
        (order(), state(order_id=''), 'DROPPED', 'DROPPED'),
        (order(), unseen(VehicleError('x', is_refusal=True)), 'UNSEEN', 'REFUSED'),
        (order(), unseen(VehicleError('x', order_id=ORDER)), 'UNSEEN', 'REFUSED'),
        (
            order(),
            unseen(VehicleError('x'), VehicleError('y', is_refusal=True, order_id=OLDER)),
            'UNSEEN',
            'UNSEEN',
        ),
        (order(is_cancelled=True), unseen(), 'UNSEEN', 'DROPPED'),
        (order(is_cancelled=True), unseen(actions=CONFIRMED), 'DROPPED', 'DROPPED'),
        (order(), state(), 'UNDER_WAY', 'UNDER_WAY'),
        (order(), state(nodes_left=0), 'DROPPED', 'DROPPED'),
        (order(), state(12, 6), 'DROPPED', 'DROPPED'),
        (order(update=1), state(12, 6), 'UNSEEN', 'UNSEEN'),
        (CANCELLED, state(nodes_left=0), 'UNSEEN', 'DROPPED'),
        (CANCELLED, state(nodes_left=0, actions=CONFIRMED), 'DROPPED', 'DROPPED'),
        (
            CANCELLED,
            state(update=1, nodes_left=0, is_driving=True, actions=CONFIRMED),
            'UNDER_WAY',
            'UNDER_WAY',
        ),
        (order(4, update=1), state(11.5, 6), 'ARRIVED', 'ARRIVED'),
        (order(4, update=1), state(11.4, 6), 'UNSEEN', 'UNSEEN'),
        (order(4, 3, update=1), state(12, 6), 'UNSEEN', 'UNSEEN'),
        *(
            (WHOLE, state(12, 6, actions=x), 'UNDER_WAY', 'UNDER_WAY')
            for x in ({}, WAITING, RUNNING)
        ),
        *((WHOLE, state(12, 6, actions=x), 'ARRIVED', 'ARRIVED') for x in (FINISHED, FAILED)),
        (WHOLE, state(nodes_left=0, actions=FAILED), 'DROPPED', 'DROPPED'),
        (order(update=1, action=PICK), state(12, 6, actions=RUNNING), 'UNDER_WAY', 'UNDER_WAY'),
        (order(update=1, action=PICK), state(12, 6, actions=FINISHED), 'ARRIVED', 'ARRIVED'),
    ],
)
def test_the_standing_of_an_order_before_and_after_the_time_to_answer(release, shown, early, late):
    assert [orders.standing_of(release, shown, False, x).name for x in (2.9, 3)] == [early, late]


def test_an_order_that_was_shown_and_is_no_longer_has_been_dropped():
    assert orders.standing_of(order(), unseen(), True, 0) is Standing.DROPPED


@pytest.mark.parametrize(
    ('shown', 'places'),
    [(state(7.9, 2), 'bc'), (unseen(last_sequence=4), 'abc'), (state(12, 6), 'c')],
)
def test_an_update_keeps_the_base_that_is_left_and_begins_at_its_end(shown, places):
    update = orders.next_update(order(), shown)
    assert [x.place for x in update.nodes] == list(places)
    assert (update.update, [x.place for x in update.message.nodes]) == (1, ['c'])


@pytest.mark.parametrize(
    ('shown', 'ahead'),
    [
        (state(4.5, 2), ()),
        (state(4.6, 2), (pose(8),)),
        (state(2), ()),
        (unseen(last_sequence=2), ()),
    ],
)
def test_a_vehicle_beyond_its_base_is_taken_to_drive_to_the_next_node(shown, ahead):
    assert orders.overrun(order(2), shown) == ahead


@pytest.mark.parametrize(
    ('fields', 'release', 'change'),
    [
        ({'off_node_m': 0.3}, order(4), {}),
        ({'off_node_m': 0.4}, order(4), {'edge': (pose(8),)}),
        ({'off_node_m': 0.4}, None, {'pose': None}),
        ({'off_node_m': 0.4, 'base': (pose(8),)}, None, {}),
        ({'off_node_m': 0.4, 'order_id': ''}, order(), {'edge': (pose(8),)}),
        ({'nodes_left': 0}, order(), {'edge': (pose(8),)}),
        ({'nodes_left': 0}, order(2), {}),
        ({}, order(), {}),
    ],
)
def test_a_vehicle_without_coordinates_is_on_its_edge_or_lost(fields, release, change):
    shown = state(4, 2, lacks_position=True, **fields)
    assert orders.with_edge(shown, release) == replace(shown, **change)


def test_motion_is_more_than_noise():
    later = pose(0.15, 1.29 + math.tau), pose(0.16, 1), pose(0, 0.69), None
    assert [orders.has_moved(pose(0, 1), x) for x in later] == [False, True, True, True]


@pytest.mark.parametrize(
    ('bends', 'numbers', 'speeds'),
    [((), [0, 2, 4, 6], [0, 0.3, 0, 0]), ('b', [0, 1, 2, 4], [0, 0.3, 0.3, 0])],
)
def test_an_order_numbers_its_nodes_and_keeps_speed_limits_through_bends(bends, numbers, speeds):
    lanes = lanes_of(ring(speed_limits=[{'speed': 0.3, 'lanes': [('a', 'b')]}]), bends=bends)
    made = orders.extended(
        orders.first_release(record(), state(), 'a', pose(0)),
        lanes,
        'bcd',
        2,
        ('pick', '{}'),
        True,
    )
    assert (made.id, made.previous_id, made.is_for_work, made.released_action) == (
        'muster-a-4',
        ORDER,
        True,
        None,
    )
    assert [(x.sequence, x.speed, x.is_released, x.pose.yaw) for x in made.nodes] == list(
        zip(numbers, speeds, (True, True, True, False), (0, 0, math.pi / 2, 0), strict=True)
    )
    assert [x.sequence for x in made.message.nodes] == [x for x in numbers if x != 1]
    assert (made.action.id, made.action.type) == (f'muster-a-4-{numbers[-1]}-pick', 'pick')


def test_an_order_whose_horizon_is_cut_has_no_action():
    lanes, route = (
        lanes_of(site({f'p{n}': n / 2 for n in range(70)})),
        [f'p{n}' for n in range(1, 70)],
    )
    made = orders.extended(
        orders.first_release(record(), state(), 'p0', pose(0)), lanes, route, 2, ('pick', ''), True
    )
    assert (len(made.nodes), made.action, made.is_for_work) == (1 + 2 + 64, None, False)


@pytest.mark.parametrize(('action_id', 'is_refused'), [(PICK.id, True), ('other', False)])
def test_a_refusal_may_name_only_the_action_of_an_order(action_id, is_refused):
    error = VehicleError('INVALID_ORDER_ACTION', is_refusal=True, action_id=action_id)
    assert bool(orders.refusal_of(WHOLE, unseen(error))) == is_refused
