# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A vehicle keeps its task and its floor until it has stopped, and repeats no action."""

import pytest
from pytest import approx
from tests.core.ledger.stage import name
from tests.plane import first, pose, ticks

from muster.core.coordinator.base.events import BrokerLinked, VehicleHeard
from muster.core.ledger import commands
from muster.core.services.vehicles.types.messages import (
    ActionStatus,
    Connection,
    Factsheet,
    VehicleError,
)
from muster.core.types import Pause, Step, Stop, TaskState
from muster.core.waits import WaitKind

from .depot import Depot

FATAL = {'errors': (VehicleError('motor', is_fatal=True),)}


def is_given_back(task):
    return not (task.is_held or task.state.is_final)


@pytest.mark.parametrize('has_new_leader', [False, True])
def test_a_parcel_is_picked_and_dropped_once(has_new_leader):
    depot = Depot().give('carry_parcel', 'bc')
    for seconds in (8 / 0.7 + 12, 4 / 0.7 + 7):
        depot.accept()
        assert depot.stage[1].state is TaskState.EXECUTING and depot.alerts == {}
        assert (depot.heartbeat.outlook.free_in_s, depot.heartbeat.outlook.pose) == (
            approx(seconds, abs=0.005),
            pose(8),
        )
        if has_new_leader:
            depot.elect()
        depot.arrive()
    assert depot.trips == [('b', 'pick'), ('c', 'drop')] and depot.stage[1].state is TaskState.DONE
    assert depot.alerts == {} and depot.heartbeat.report.is_fit and depot.view.task_id == ''


@pytest.mark.parametrize(
    ('takes_updates', 'base', 'updates'), [(True, (4, 8), [0, 1]), (False, (4, 8, 12), [0])]
)
def test_an_order_is_extended_only_after_the_vehicle_has_shown_it(takes_updates, base, updates):
    depot = Depot(takes_updates=takes_updates).give(places='f')
    assert depot.view.base == tuple(map(pose, base)) and depot.view.horizon[0] == pose(
        base[-1] + 4
    )
    depot.run(pose=pose(7))
    assert len(depot.orders) == 1
    depot.run(order_id=depot.orders[0].id, last_sequence=2, nodes_left=4)
    assert [x.update for x in depot.orders] == updates


def test_a_leader_that_may_have_been_replaced_publishes_no_order():
    depot = Depot()
    depot.quorum_age_s = 1.0
    assert depot.give().trips == []
    depot.quorum_age_s = 0.75
    depot.run()
    assert depot.trips == [('b', None)]


def test_a_new_leader_acts_on_no_state_from_before_its_term():
    depot = Depot()
    depot.is_silent = True
    depot.elect()
    assert depot.give().trips == [] and (depot.view.is_heard, depot.view.pose) == (False, pose(0))


@pytest.mark.parametrize('exclusive', [True, False])
def test_a_silent_vehicle_keeps_its_floor_and_the_exclusive_task_that_it_has_begun(exclusive):
    depot = Depot().give(exclusive=exclusive).give()
    depot.accept()
    depot.is_silent = True
    depot.run(44.5)
    assert depot.stage.held('cart') == [1, 2] and depot.alerts == {}
    depot.run(0.25)
    assert depot.stage.held('cart') == [1] * exclusive and depot.alerts == {
        'vehicle_unfit': ['clear_floor']
    }
    assert (
        depot.ledger.floor['cart'].strips[0].line == [0, 4] and not depot.heartbeat.report.is_fit
    )


def test_a_last_will_and_a_lost_broker_are_noticed():
    depot = Depot()
    depot.is_silent = True
    depot.service.take(VehicleHeard('cart', Connection(False)), depot.now)
    depot.run(0.25)
    assert not depot.view.is_heard
    depot.service.take(BrokerLinked(False), depot.now)
    depot.run(9.75)
    assert list(depot.alerts) == ['vehicle_unfit']
    depot.run(0.25)
    assert list(depot.alerts) == ['broker_unreachable']


@pytest.mark.parametrize(
    'fields',
    [
        FATAL,
        {'is_automatic': False},
        {'pose': None},
        {'pose': pose(1j)},
        {'pose': pose(16)},
        {'is_estopped': True},
        {'is_paused': True},
        {'nodes_left': 1},
    ],
)
def test_an_unfit_vehicle_gets_no_order_and_gives_its_task_back(fields):
    depot = Depot()
    depot.run(**fields)
    assert (
        depot.give().trips == []
        and is_given_back(depot.stage[1])
        and depot.alerts == {'vehicle_unfit': []}
    )


@pytest.mark.parametrize(
    ('fields', 'alerts'),
    [
        ({'is_driving': True}, False),
        ({'is_automatic': False}, False),
        ({'is_driving': True, 'is_automatic': False}, True),
        ({'lacks_nodes': True}, True),
        ({'pose': None}, True),
    ],
)
def test_a_watched_vehicle_holds_its_base_and_is_sent_nothing(fields, alerts):
    depot = Depot(is_commanded=False)
    depot.run(base=(pose(4),), **fields)
    assert depot.ledger.floor['cart'].strips[0].line == [0, 4]
    assert bool(depot.alerts) == alerts and not depot.published


@pytest.mark.parametrize('is_taken_back', [False, True])
def test_a_task_is_freed_only_after_its_vehicle_has_stopped(is_taken_back):
    depot = Depot().give()
    depot.accept()
    if is_taken_back:
        depot.stage.take_back(1)
    depot.run(5, is_driving=True, **{} if is_taken_back else FATAL)
    assert depot.times_of('cancelOrder') and depot.stage[1].is_held
    depot.run(is_driving=False, nodes_left=0)
    assert is_given_back(depot.stage[1])


@pytest.mark.parametrize('has_picked', [False, True])
def test_a_broken_vehicle_keeps_a_task_whose_load_it_has_or_may_take(has_picked):
    depot = Depot().give('carry_parcel', 'bf')
    if has_picked:
        depot.arrive()
    depot.accept()
    depot.run(5, **FATAL)
    assert depot.stage[1].is_held and not depot.times_of('cancelOrder')


@pytest.mark.parametrize(
    ('has_picked', 'is_lost'), [(False, False), (False, True), (True, False), (True, True)]
)
def test_a_task_is_repeated_only_if_no_load_can_have_been_moved(has_picked, is_lost):
    depot = Depot().give('carry_parcel', 'bc')
    if has_picked:
        depot.arrive()
    depot.accept()
    if is_lost:
        depot.run(order_id='', nodes_left=0)
    else:
        depot.arrive(ActionStatus.FAILED)
    may_carry = has_picked or is_lost
    assert depot.stage[1].state is TaskState.FAILED if may_carry else is_given_back(depot.stage[1])
    assert depot.alerts == ({'vehicle_loaded': ['resume_robot']} if may_carry else {})
    assert depot.ledger.vehicles['cart'].is_full == may_carry
    depot.run(loads=0)
    assert depot.alerts == {} and not depot.ledger.vehicles['cart'].is_full


def test_a_refused_order_fails_the_attempt():
    depot = Depot().give(retries=0)
    depot.run(8, errors=(VehicleError('no', is_refusal=True),))
    assert depot.stage[1].state is TaskState.FAILED and depot.times_of('cancelOrder')


def test_a_vehicle_that_gets_nowhere_gives_its_task_back_without_a_retry():
    depot = Depot().give(retries=0)
    depot.accept()
    depot.run(55)
    assert 'vehicle_unfit' in depot.alerts and not depot.times_of('cancelOrder')
    depot.run(5)
    depot.run(5, nodes_left=0)
    assert is_given_back(depot.stage[1])


def test_a_vehicle_that_strays_is_stopped_until_an_operator_releases_it():
    depot = Depot().give()
    depot.accept()
    depot.run(4, pose=pose(2 + 0.7j), is_driving=True)
    assert depot.times_of('startPause') and depot.times_of('cancelOrder')
    assert depot.alerts == {'vehicle_unfit': ['release_estop'], 'vehicle_not_stopped': []}
    depot.elect()
    depot.run(9, pose=pose(2), is_driving=False, is_paused=True, nodes_left=0)
    assert depot.view.is_stopped and not depot.times_of('stopPause')
    depot.stop(False)
    depot.run()
    depot.run(is_paused=False)
    assert depot.times_of('stopPause') and depot.alerts == {}


@pytest.mark.parametrize('obeys', [True, False])
@pytest.mark.parametrize(
    'pause',
    [
        Depot.stop,
        lambda depot, on: depot.stage.do(commands.PauseRobot(str(on), 'cart', on, depot.now)),
        lambda depot, on: depot.stage.do(
            commands.SetPause(str(on), Pause.HOLDING if on else Pause(0), depot.now)
        ),
    ],
    ids=['stop', 'vehicle', 'team'],
)
def test_a_pause_holds_the_vehicle_or_else_cancels_its_order(pause, obeys):
    depot = Depot().give()
    depot.accept()
    pause(depot, True)
    depot.run(1, is_driving=True)
    depot.run(is_driving=not obeys, is_paused=obeys)
    assert depot.times_of('startPause') and bool(depot.times_of('cancelOrder')) != obeys
    pause(depot, False)
    depot.run()
    assert bool(depot.times_of('stopPause')) == obeys
    depot.arrive(is_driving=False, is_paused=False)
    depot.run()
    assert depot.stage[1].state is TaskState.DONE


def test_a_low_vehicle_charges_to_its_threshold_before_it_works():
    depot = Depot(charger='b')
    depot.run(battery=0.25)
    assert depot.trips == []
    depot.run(battery=0.24)
    depot.arrive(is_charging=True, battery=0.79)
    depot.give(places='c').give(places='c', robot='cart')
    assert depot.stage.held('cart') == [2] and not depot.times_of('stopCharging')
    depot.run(battery=0.8)
    assert depot.times_of('stopCharging') and depot.trips == [('b', 'startCharging')]
    depot.run(is_charging=False)
    assert depot.trips[1:] == [('c', None)]


def test_a_task_to_charge_ends_when_the_battery_is_full_enough():
    depot = Depot(charger='b').give('charge', '')
    depot.arrive(is_charging=True, battery=0.5)
    assert depot.stage[1].is_held
    depot.run(battery=0.8)
    assert depot.stage[1].state is TaskState.DONE


def test_an_evacuation_sends_the_vehicle_home_and_its_task_goes_on_afterwards():
    depot = Depot(home='b').give(places='f', earliest_start_s=105)
    depot.stage.do(commands.SetEvacuation('on', True, depot.now))
    depot.run()
    depot.arrive()
    assert depot.trips == [('b', None)]
    depot.stage.do(commands.SetEvacuation('off', False, depot.now))
    depot.run()
    assert depot.trips[1:] == [('f', None)]


def test_a_vehicle_waits_while_its_lane_is_closed():
    depot = Depot().give(places='bd')
    depot.stage.do(commands.SetLane('close', 'c', 'd', True, depot.now))
    depot.arrive()
    assert depot.view.wait.kind is WaitKind.ROUTE and len(depot.orders) == 1


def test_a_task_waits_for_its_start_and_its_predecessor():
    depot = Depot().give(earliest_start_s=110).give(places='a', predecessors=(name(1),))
    depot.run(110 - depot.now)
    assert depot.trips == [] and depot.stage.held('cart') == [1, 2]
    depot.run()
    depot.arrive()
    depot.run()
    assert depot.trips == [('b', None), ('a', None)]


@pytest.mark.parametrize('fields', [{'deadline_s': 50}, {'kind': 'fly'}])
def test_a_task_that_is_overdue_or_impossible_is_not_begun(fields):
    depot = Depot().give(**fields)
    assert depot.trips == depot.stage.held('cart') == []


@pytest.mark.parametrize('is_confirmed', [True, False])
def test_a_mission_waits_for_its_confirmation_until_the_timeout(is_confirmed):
    depot = Depot().give(
        'mission', steps=(Step(kind='confirm', timeout_s=9), Step(kind='pick', stops=(Stop('b'),)))
    )
    depot.run(7.5)
    assert depot.trips == [] and depot.stage[1].is_held
    if is_confirmed:
        depot.stage.do(commands.ConfirmTask('go', name(1), depot.now))
    depot.run(3)
    assert (
        depot.trips == [('b', 'pick')]
        if is_confirmed
        else depot.stage[1].state is TaskState.FAILED
    )


def test_a_guessed_size_raises_an_alert_and_a_load_widens_the_floor():
    depot = Depot(radius_m=None)
    assert first(lambda _: depot.run(0.25) or depot.alerts, ticks(30, 0.75)) == 20
    depot.run(load_radius_m=1.25)
    assert (
        list(depot.alerts) == ['vehicle_size_unknown']
        and depot.ledger.floor['cart'].strips[0].room_m == 1.2
    )


def test_a_cancelled_task_ends_its_order_before_the_next_begins():
    depot = Depot().give().give(places='c')
    depot.accept()
    depot.stage.cancel(1)
    depot.run(5, is_driving=True)
    assert depot.times_of('cancelOrder') and depot.trips == [('b', None)]
    depot.run(is_driving=False, nodes_left=0)
    assert depot.trips[1:] == [('c', None)]


def test_a_vehicle_on_its_charger_stays_there_during_an_evacuation():
    depot = Depot(home='f', charger='b')
    depot.run(battery=0.24)
    depot.arrive(is_charging=True)
    depot.stage.do(commands.SetEvacuation('on', True, depot.now))
    depot.run()
    assert depot.trips == [('b', 'startCharging')] and not depot.times_of('stopCharging')


@pytest.mark.parametrize(
    'limits', [{'most_nodes': 2}, {'most_nodes': 3}, {'most_nodes': 5}, {'most_base': 2}], ids=str
)
def test_a_vehicle_arrives_by_orders_within_the_limits_of_its_factsheet(limits):
    depot = Depot()
    depot.service.take(VehicleHeard('cart', Factsheet(**limits)), depot.now)
    depot.give('pick', places='f')
    for _ in range(6):
        if (last := depot.orders[-1]).nodes[-1].is_released:
            depot.arrive()
            if last.action:
                break
        else:
            end = [one for one in last.nodes if one.is_released][-1]
            depot.run(
                order_id=last.id,
                update=last.update,
                last_sequence=end.sequence,
                pose=end.pose,
                nodes_left=1,
            )
    assert depot.trips[-1] == ('f', 'pick')
    assert [one.state for one in depot.ledger.tasks.values()] == [TaskState.DONE]
    for one in depot.orders:
        assert len(one.nodes) <= limits.get('most_nodes', 6)
        assert sum(node.is_released for node in one.nodes) <= limits.get('most_base', 6)
