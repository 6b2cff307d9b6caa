# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Vehicles and the site: its rules and curves, watched vehicles, and vehicles that say no."""

import pytest
from msgspec.structs import replace

from muster.core.services.vehicles.types.messages import OrderNode, VehicleOrder
from muster.core.types import (
    CONFIRM,
    MISSION,
    Cargo,
    Pose2D,
    Step,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
    separation,
)
from muster.extensions.vehicles.rules.plans import VehiclePlans
from muster.extensions.vehicles.simulation.faults import BrokerCut
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.extensions.vehicles.simulation.vehicle import VehicleTraits
from muster.extensions.vehicles.vda5050.tracker import Tracker
from muster.runtime.files.world_file import World

from .test_commanding import MEMBERS, actions, carry, is_at, note, play
from .yard import YARD, Yard

NORTH_WEST_LANE = ((2, 5), (4, 5), (4, 7), (2, 7))


def changed(**fields):
    return World.model_validate(YARD.model_dump(exclude_unset=True) | fields)


def orders_to(yard):
    """A list that gets every order which reaches the vehicle."""
    orders, cart = [], yard.vehicles['cart']
    take = cart.take

    def keep(command):
        orders.extend([command] * isinstance(command, VehicleOrder))
        return take(command)

    cart.take = keep
    return orders


@pytest.mark.parametrize(
    'fields',
    [
        {'areas': {'spill': {'kind': 'keep_out', 'polygon': NORTH_WEST_LANE}}},
        {'doors': [{'name': 'gate', 'lane': ('nw', 'n'), 'automatic': True}]},
        {'zones': {'narrow': {'lanes': [('nw', 'n')]}}},
    ],
    ids=['area', 'door', 'zone'],
)
@pytest.mark.parametrize('squads', [1, pytest.param(2, marks=pytest.mark.sweep)])
def test_a_vehicle_goes_round_what_it_may_not_pass(fields, squads):
    yard = Yard({'cart': {'home': 'sw'}}, seconds=50, world=changed(**fields), squads=squads)
    yard.submit(3, 'job', 'go_to', 'ne', robot='cart')
    orders = orders_to(yard)
    assert is_at(play(yard), 'ne')
    assert 'nw' not in {node.place for order in orders for node in order.nodes}


@pytest.mark.parametrize('squads', [1, 2])
def test_a_slow_area_limits_the_speed_on_its_edge(squads):
    area = {'kind': 'slow', 'polygon': NORTH_WEST_LANE, 'speed': 0.5}
    yard = Yard(seconds=30, world=changed(areas={'busy': area}), squads=squads)
    yard.submit(3, 'job', 'go_to', 'ne', robot='cart')
    orders = orders_to(yard)
    play(yard)
    assert [(node.place, node.speed) for node in orders[0].nodes[1:]] == [('n', 0.5), ('ne', 0.0)]


def test_a_vehicle_that_is_pushed_into_a_one_way_dead_end_gives_its_task_back():
    places = YARD.model_dump()['places'] | {'pit': {'x': 8.5, 'y': 2.5}}
    world = changed(places=places, one_way=[('s', 'pit')])
    yard = Yard({'cart': {'home': 's'}}, [BrokerCut(6.0, 6.0, ('cart',))], seconds=45, world=world)
    steps = (Step(kind=CONFIRM), Step(kind='go_to', stops=(Stop(place='ne'),)))
    yard.ask(3, Submit('job', TaskSpec(kind=MISSION, steps=steps, robot='cart')))
    yard.agenda.at(10, lambda: setattr(yard.vehicles['cart'], 'pose', Pose2D(8.5, 2.5)))
    before = note(yard, 9, lambda: yard.task('job').state)
    play(yard)
    assert (before, yard.task('job').state) == ([TaskState.EXECUTING], TaskState.PENDING)
    assert 'ne' in yard.task('job').detail.split()


def test_a_vehicle_does_not_pick_at_the_source_of_a_load_that_a_robot_has_moved():
    yard = Yard(seconds=5)
    carry(yard)
    play(yard)
    task, config = yard.task('job'), yard.robots[yard.leader].coordinator.config
    plans = VehiclePlans(config, yard.ledger, config.vehicles['cart'])
    cargo = Cargo('parcel', 'robot_1', 1, task.spec.stops[0], '3.0,0.0', at=Pose2D(3.0, 0.0))
    assert not plans.trouble_with_load(task)
    assert plans.trouble_with_load(replace(task, cargo=cargo))


def test_the_bends_of_a_curve_are_no_nodes(monkeypatch):
    monkeypatch.setattr(World, 'bends', lambda world: frozenset({'n'}))
    yard = Yard(seconds=30)
    yard.submit(3, 'job', 'go_to', 'ne', robot='cart')
    orders = orders_to(yard)
    assert is_at(play(yard), 'ne')
    nodes = [[(x.place, x.sequence, x.is_released) for x in order.nodes] for order in orders]
    assert nodes == [[('nw', 0, True), ('ne', 2, True)]]


def test_a_failed_pick_is_tried_again_and_a_failed_drop_is_not():
    for at, done, state in (
        (4, ['pick', 'drop'], TaskState.DONE),
        (14, ['pick'], TaskState.FAILED),
    ):
        yard = Yard(seconds=70)
        carry(yard)
        yard.agenda.at(at, lambda y=yard: setattr(y.vehicles['cart'], 'fails_next_action', True))
        cart = play(yard)
        assert not cart.fails_next_action
        assert (actions(cart), yard.task('job').state) == (done, state)


def test_an_order_that_the_vehicle_refuses_fails_its_task_and_frees_the_vehicle():
    setup = VehicleSetup(traits=VehicleTraits(actions=('pick',)))
    entry = {'home': 'nw', 'actions': {'inspect': 'scan'}}
    yard = Yard({'cart': entry}, seconds=60, setups={'cart': setup})
    cart, refused = yard.vehicles['cart'], []
    take = cart.take

    def hide_refusals_from_the_referee(command):
        news = take(command)
        refused.extend(cart.refused)
        cart.refused.clear()
        return news

    cart.take = hide_refusals_from_the_referee
    yard.submit(3, 'job', 'inspect', 'n', robot='cart', retries=0)
    yard.submit(25, 'next', 'go_to', 'n', robot='cart')
    play(yard)
    assert refused
    assert (yard.task('job').state, yard.task('next').state) == (TaskState.FAILED, TaskState.DONE)


@pytest.mark.parametrize('stalls_s', [5.0, 7.0])
def test_a_late_copy_from_a_former_speaker_repeats_no_pick(stalls_s):
    yard = Yard(seconds=40, setups={'cart': VehicleSetup(traits=VehicleTraits(action_s=0.5))})
    carry(yard, at=5, source='nw', goal='nw')
    former = []

    def stall_the_speaker():
        former.extend(name for name, one in yard.robots.items() if one.host.leads_team)
        yard.broker.cut(former[0])

    yard.agenda.at(4.9, stall_the_speaker)
    yard.agenda.at(5.8, lambda: yard.robots[former[0]].stall())
    yard.agenda.at(25, lambda: yard.robots[former[0]].resume())
    yard.agenda.at(4.9 + stalls_s, lambda: yard.broker.mend(former[0]))
    orders = orders_to(yard)
    assert actions(play(yard)) == ['pick', 'drop']
    assert [order.action.type for order in orders] == ['pick', 'pick', 'drop']


def test_a_witness_speaks_where_no_robot_reaches_the_broker():
    fields = {'witnesses': [{'name': 'desk'}]}
    yard = Yard(
        faults=[BrokerCut(0.0, 60.0, MEMBERS[:2])], seconds=61, robots=2, team_fields=fields
    )
    carry(yard)
    seen = note(yard, 50, lambda: yard.task('job').state)
    assert (actions(play(yard)), seen) == (['pick', 'drop'], [TaskState.DONE])


@pytest.mark.parametrize('squads', [1, 2])
def test_robots_keep_off_the_base_of_a_watched_vehicle_even_when_it_is_silent(squads):
    robots = [
        {'name': f'robot_{n + 1}', 'start': (2 + 2 * n, -3, 0), 'squad': f'squad_{n % squads}'}
        for n in range(4)
    ]
    yard = Yard(
        {'cart': {'home': 'nw', 'control': 'watch'}},
        [BrokerCut(8.0, 60.0, ('cart',))],
        seconds=110,
        setups={'cart': VehicleSetup(traits=VehicleTraits(speed=0.25))},
        team_fields={'robots': robots},
        has_neighbours=True,
    )
    yard.fleet._controls.clear()
    route = enumerate(('nw', 'n', 'ne'))
    nodes = tuple(OrderNode(name, 2 * n, YARD.pose_of(name), True) for n, name in route)
    yard.agenda.at(6, lambda: yard.vehicles['cart'].take(VehicleOrder('theirs', 0, nodes)))
    yard.agenda.at(7, lambda: yard.fleet._publish('cart', [yard.vehicles['cart'].state]))
    yard.submit(9, 'onto it', 'go_to', 'n', robot='robot_2')
    body = yard.terrain.bodies['robot_2']
    seen = [note(yard, at, lambda: separation(body.pose, Pose2D(6, 6))) for at in range(20, 68, 4)]
    assert is_at(play(yard), 'ne')
    assert min(seen)[0] > 0.9
    assert yard.task('onto it').state is TaskState.DONE


def test_a_watched_base_that_goes_on_to_another_level_blocks_no_other_floor(monkeypatch):
    yard = Yard({'cart': {'home': 'nw', 'control': 'watch'}}, seconds=28)
    yard.fleet._controls.clear()
    take_state, heard = Tracker.take_state, []

    def riding(*given):
        """The yard has one level, so no message can name another."""
        heard.append(yard.agenda.now)
        return replace(take_state(*given), base=(Pose2D(0, 6, 0, 'cellar'),), nodes_left=1)

    monkeypatch.setattr(Tracker, 'take_state', riding)
    yard.submit(5, 'walk', 'go_to', 'sw', robot='robot_1')
    play(yard)
    assert heard[0] < 5
    assert yard.task('walk').state is TaskState.DONE
