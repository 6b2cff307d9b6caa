# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team commands vehicles: what they do, and what they never do twice."""

import pytest

from muster.core.types import (
    Cancel,
    ClearFloor,
    Confirm,
    Pause,
    PauseRobot,
    Pose2D,
    SetEvacuation,
    SetLane,
    SetPause,
    Step,
    Stop,
    TaskState,
    separation,
)
from muster.extensions.vehicles.simulation.faults import BrokerCut, BrokerOutage, VehicleTrouble
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.extensions.vehicles.simulation.vehicle import VehicleTraits
from muster.simulation.faults import Crash

from .yard import YARD, Yard

MEMBERS = ('robot_1', 'robot_2', 'robot_3')


def step(kind, *places):
    return Step(kind=kind, stops=tuple(Stop(place=place) for place in places))


def carry(yard, at=3, name='job', source='n', goal='se', **fields):
    steps = (step('pick', source), step('drop', goal))
    yard.submit(at, name, 'mission', steps=steps, capabilities=('vehicle',), **fields)


def play(yard):
    assert yard.run().violation == ''
    assert [one.refused for one in yard.vehicles.values()] == [[]] * len(yard.vehicles)
    return yard.vehicles.get('cart')


def actions(vehicle):
    return [one.type for one in vehicle.done]


def is_at(vehicle, place):
    return separation(vehicle.pose, YARD.pose_of(place)) < 0.05


def note(yard, at, read):
    """A list that gets what `read` returns at some time."""
    seen = []
    yard.agenda.at(at, lambda: seen.append(read()))
    return seen


def test_the_auction_gives_a_vehicle_what_it_does_sooner_than_a_robot():
    yard = Yard(seconds=40)
    yard.submit(4, 'far', 'go_to', 'ne')
    yard.submit(4, 'look', 'inspect', 'sw')
    cart = play(yard)
    assert (yard.task('far').state, yard.task('far').robot) == (TaskState.DONE, 'cart')
    assert yard.task('look').robot in MEMBERS
    assert is_at(cart, 'ne')


def test_a_vehicle_is_released_little_at_a_time_and_does_not_wait_for_it():
    yard = Yard(seconds=40)
    yard.submit(4, 'far', 'go_to', 'se', robot='cart')
    seen = note(yard, 6, lambda: (yard.vehicles['cart'].base, yard.vehicles['cart'].route))
    play(yard)
    assert [tuple(map(len, one)) for one in seen] == [(1, 3)]
    assert yard.task('far').ended_at - yard.task('far').started_at < 18 + 1.5


def test_a_named_action_gets_the_parameters_of_its_task():
    traits = VehicleTraits(actions=('scan',))
    entry = {'home': 'nw', 'actions': {'inspect': 'scan'}}
    yard = Yard({'cart': entry}, seconds=30, setups={'cart': VehicleSetup(traits=traits)})
    yard.submit(3, 'here', 'inspect', 'nw', robot='cart', parameters='{"side": "left"}')
    cart = play(yard)
    assert [(one.type, one.parameters) for one in cart.done] == [('scan', '{"side": "left"}')]
    assert yard.task('here').state is TaskState.DONE


@pytest.mark.parametrize('at', [3.3, 3.6, 7.0, 9.8, 11.0, 13.0, 17.0, 26.0])
def test_another_member_takes_over_in_mid_order_and_repeats_no_action(at):
    yard = Yard(seconds=60)
    carry(yard)
    killed = []

    def kill_the_speaker():
        killed.extend(name for name, one in yard.robots.items() if one.host.leads_team)
        yard.robots[killed[0]].crash()

    yard.agenda.at(at, kill_the_speaker)
    cart = play(yard)
    assert len(killed) == 1
    assert actions(cart) == ['pick', 'drop']
    assert (yard.task('job').state, yard.task('job').attempt) == (TaskState.DONE, 1)


@pytest.mark.parametrize('linked', MEMBERS)
def test_one_member_that_reaches_the_broker_is_enough(linked):
    others = tuple(name for name in MEMBERS if name != linked)
    yard = Yard(faults=[BrokerCut(0.0, 80.0, others)], seconds=81)
    carry(yard)
    seen = note(yard, 50, lambda: yard.task('job').state)
    assert actions(play(yard)) == ['pick', 'drop']
    assert seen == [TaskState.DONE]


@pytest.mark.parametrize('stops_at_once', [True, False])
def test_a_cancelled_task_stops_the_vehicle_which_then_sets_out_from_there(stops_at_once):
    setup = VehicleSetup(traits=VehicleTraits(stops_at_once=stops_at_once))
    yard = Yard(seconds=60, setups={'cart': setup})
    carry(yard, source='ne')
    yard.ask(6, Cancel('never mind', 'task_0001'))
    seen = note(yard, 14, lambda: yard.vehicles['cart'].pose.x)
    yard.submit(15, 'back', 'go_to', 'sw', robot='cart')
    cart = play(yard)
    assert seen == [pytest.approx(2.7 if stops_at_once else 6.0, abs=0.5)]
    assert (actions(cart), yard.task('back').state) == ([], TaskState.DONE)


@pytest.mark.parametrize('cancelled_at', [5.0, 6.3, 7.9])
def test_a_vehicle_sets_out_from_any_point_of_a_slanting_lane(cancelled_at):
    world = YARD.model_validate(
        {
            'name': 'slope',
            'bounds': YARD.bounds,
            'places': {'nw': {'x': 0, 'y': 6}, 'se': {'x': 12, 'y': 1.3}},
            'lanes': [('nw', 'se')],
        }
    )
    setup = VehicleSetup(traits=VehicleTraits(stops_at_once=True))
    yard = Yard(seconds=30, robots=1, world=world, setups={'cart': setup})
    yard.submit(3, 'job', 'go_to', 'se', robot='cart')
    yard.ask(cancelled_at, Cancel('never mind', 'task_0001'))
    seen = note(yard, 12, lambda: yard.vehicles['cart'].pose.x)
    yard.submit(13, 'back', 'go_to', 'nw', robot='cart')
    assert is_at(play(yard), 'nw')
    assert 0.5 < seen[0] < 11.5


@pytest.mark.parametrize('how', ['robot', 'team', 'estop'])
def test_a_pause_holds_the_vehicle_and_its_task_goes_on_afterwards(how):
    yard = Yard(seconds=70)
    carry(yard)
    for at, is_on in ((6, True), (20, False)):
        if how == 'estop':
            yard.agenda.at(at, lambda is_on=is_on: yard.stop_vehicle('cart', is_on))
        elif how == 'robot':
            yard.ask(at, PauseRobot(f'pause {at}', 'cart', is_on))
        else:
            yard.ask(at, SetPause(f'pause {at}', Pause.HOLDING if is_on else Pause.NONE))
    first, last = (note(yard, at, lambda: yard.vehicles['cart'].pose) for at in (6.5, 19.9))
    cart = play(yard)
    assert first == last
    assert 1 < first[0].x < 5
    assert (actions(cart), yard.task('job').attempt) == (['pick', 'drop'], 1)


def test_an_emergency_stop_reaches_a_vehicle_without_a_leader():
    yard = Yard(faults=[Crash(5.0, 15.0, ('robot_1', 'robot_2'))], seconds=80)
    carry(yard)
    yard.agenda.at(6, lambda: yard.stop_vehicle('cart'))
    seen = [note(yard, at, lambda: yard.vehicles['cart'].is_paused) for at in (6.2, 34.0)]
    yard.agenda.at(35, lambda: yard.stop_vehicle('cart', False))
    assert actions(play(yard)) == ['pick', 'drop']
    assert seen == [[True], [True]]


def test_an_evacuation_sends_a_loaded_vehicle_away_and_its_task_goes_on_afterwards():
    yard = Yard(seconds=110)
    carry(yard)
    yard.ask(14, SetEvacuation('fire', True))
    seen = note(yard, 45, lambda: is_at(yard.vehicles['cart'], 'nw'))
    yard.ask(46, SetEvacuation('over', False))
    cart = play(yard)
    assert seen == [True]
    assert (actions(cart), yard.task('job').attempt) == (['pick', 'drop'], 1)


@pytest.mark.parametrize('squads', [1, 2])
def test_a_vehicle_goes_round_a_lane_that_is_closed_in_its_horizon(squads):
    yard = Yard(seconds=60, squads=squads)
    yard.submit(3, 'far', 'go_to', 'ne', robot='cart')
    yard.ask(4, SetLane('spill', 'n', 'ne', True))
    seen = note(yard, 18.5, lambda: yard.vehicles['cart'].pose)
    assert is_at(play(yard), 'ne')
    assert seen[0].y == pytest.approx(0.0)


def test_a_low_vehicle_charges_before_it_works():
    entry = {'home': 'nw', 'charger': 'sw'}
    yard = Yard({'cart': entry}, seconds=110, setups={'cart': VehicleSetup(battery=0.2)})
    carry(yard)
    cart = play(yard)
    assert actions(cart) == ['startCharging', 'pick', 'drop']
    assert cart.battery > 0.75


def test_a_mission_waits_for_its_confirmation():
    yard = Yard(seconds=50)
    steps = (step('go_to', 'n'), step('confirm'), step('go_to', 'ne'))
    yard.submit(3, 'job', 'mission', steps=steps, robot='cart')
    seen = note(yard, 25, lambda: is_at(yard.vehicles['cart'], 'n'))
    yard.ask(26, Confirm('go on', 'task_0001'))
    assert is_at(play(yard), 'ne')
    assert seen == [True]


TWO = {'cart': {'home': 'nw'}, 'spare': {'home': 'ne'}}


def test_silence_frees_neither_the_floor_nor_the_task_of_a_vehicle():
    yard = Yard(TWO, [BrokerCut(5.0, 90.0, ('cart',))], seconds=150)
    carry(yard, source='sw', goal='s')
    yard.submit(20, 'onto it', 'go_to', 'sw', robot='robot_1')
    seen = note(yard, 90, lambda: (yard.task('job').robot, yard.task('onto it').state))
    cart = play(yard)
    assert seen == [('cart', TaskState.PENDING)]
    assert (actions(cart), actions(yard.vehicles['spare'])) == (['pick', 'drop'], [])
    assert yard.task('onto it').state is TaskState.DONE


def test_an_operator_frees_the_task_of_a_silent_vehicle():
    yard = Yard(TWO, [BrokerCut(5.0, 90.0, ('cart',))], seconds=110)
    carry(yard, source='sw', goal='s')
    yard.agenda.at(29, lambda: setattr(yard.vehicles['cart'], 'pose', Pose2D(-3.0, 9.0)))
    yard.ask(30, ClearFloor('towed away', 'cart'))
    play(yard)
    assert (yard.task('job').state, yard.task('job').robot) == (TaskState.DONE, 'spare')


def test_robots_work_on_without_the_broker():
    yard = Yard(faults=[BrokerOutage(2.0, 60.0)], seconds=64)
    yard.submit(5, 'walk', 'go_to', 'n')
    seen = note(yard, 50, lambda: yard.task('walk'))
    play(yard)
    assert (seen[0].state, seen[0].robot in MEMBERS) == (TaskState.DONE, True)


@pytest.mark.parametrize('fault', [BrokerOutage(4.0, 60.0), BrokerCut(4.0, 60.0, ('cart',))])
def test_a_silent_vehicle_is_blamed_for_blocking_only_if_the_broker_runs(fault):
    yard = Yard({'cart': {'home': 'sw', 'silent_s': 5}}, [fault], seconds=40, robots=1)
    yard.submit(12, 'walk', 'go_to', 'sw', robot='robot_1')
    yard.limit_waits(False)
    assert not yard.run().violation
    alerts = yard.robots['robot_1'].host.traffic.progress.alerts
    told = [(one.text, one.remedies, one.causes) for one in alerts]
    assert ('cart' in str(told)) == isinstance(fault, BrokerCut)
    assert yard.task('walk').state is TaskState.PENDING


def test_the_return_of_the_broker_leaves_no_alert_that_tasks_wait_for_a_vehicle():
    yard = Yard({'cart': {'silent_s': 5}}, [BrokerOutage(4.0, 60.0)], seconds=70, robots=1)
    yard.submit(12, 'drive', 'go_to', 'sw', robot='cart')
    yard.limit_waits(False)
    seen = [note(yard, at, lambda: {x.code for x in yard.ledger.alerts}) for at in range(60, 70)]
    assert not yard.run().violation
    assert seen[0] == [{'broker_unreachable'}]
    assert not any('tasks_blocked' in codes for (codes,) in seen)


def test_tasks_are_not_said_to_wait_for_a_vehicle_that_is_heard_again():
    yard = Yard({'cart': {'silent_s': 5}}, [BrokerCut(4.0, 60.0, ('cart',))], seconds=70, robots=1)
    yard.submit(12, 'drive', 'go_to', 'sw', robot='cart')
    yard.limit_waits(False)
    seen = [note(yard, at, lambda: {x.code for x in yard.ledger.alerts}) for at in (63, 67)]
    assert not yard.run().violation
    assert seen == [[{'vehicle_unfit', 'tasks_blocked'}], [set()]]


def test_a_broken_vehicle_gives_back_a_task_unless_it_has_the_load():
    for at, finisher in ((4.5, 'spare'), (14.0, 'cart')):
        yard = Yard(TWO, [VehicleTrouble(at, 40.0, 'cart', 'error')], seconds=110)
        steps = (step('go_to', 'n'), step('pick', 'n'), step('drop', 'se'))
        yard.submit(3, 'job', 'mission', steps=steps, capabilities=('vehicle',))
        play(yard)
        assert (yard.task('job').state, yard.task('job').robot) == (TaskState.DONE, finisher)
        assert [one for x in yard.vehicles.values() for one in actions(x)] == ['pick', 'drop']


def test_a_pick_whose_outcome_a_restart_has_lost_is_not_repeated():
    yard = Yard(
        TWO, [BrokerCut(8.0, 8.0, ('cart',)), VehicleTrouble(14.0, 3.0, 'cart', 'restart')]
    )
    carry(yard, robot='cart')
    assert actions(play(yard)) == ['pick']
    assert yard.task('job').state is TaskState.FAILED


def test_vehicles_swap_places_and_an_idle_one_makes_room():
    yard = Yard({**TWO, 'idle': {'home': 's'}}, seconds=150)
    yard.submit(3, 'east', 'go_to', 'ne', robot='cart')
    yard.submit(3, 'west', 'go_to', 'nw', robot='spare')
    yard.submit(70, 'taken', 'go_to', 's', robot='cart')
    play(yard)
    assert {yard.task(name).state for name in ('east', 'west', 'taken')} == {TaskState.DONE}


def test_robots_and_idle_vehicles_make_room_for_each_other():
    yard = Yard(seconds=130)
    yard.submit(3, 'robot', 'go_to', 'nw', robot='robot_1')
    yard.submit(70, 'vehicle', 'go_to', 'nw', robot='cart')
    assert is_at(play(yard), 'nw')
    assert {yard.task(name).state for name in ('robot', 'vehicle')} == {TaskState.DONE}


@pytest.mark.parametrize('squads', [1, 2])
def test_a_cancelled_task_keeps_its_station_until_the_vehicle_stands(squads):
    yard = Yard(
        seconds=25,
        squads=squads,
        setups={'cart': VehicleSetup(traits=VehicleTraits(stops_at_once=False))},
        team_fields={'stations': {'ne': {'count': 1}}},
    )
    carry(yard, source='ne')
    yard.ask(7, Cancel('never mind', 'task_0001'))
    seen = [note(yard, at, lambda: dict(yard.ledger.stopping)) for at in (8, 22)]
    play(yard)
    assert seen == [[{'task_0001': ('cart',)}], [{}]]


@pytest.mark.parametrize('squads', [1, 2])
def test_a_task_that_only_a_vehicle_can_do_sets_out_with_that_of_a_robot(squads):
    cart = {'home': 'nw', 'capabilities': ['tow']}
    yard = Yard(seconds=60.0, robots=2, squads=squads, vehicles={'cart': cart})
    yard.submit(5.0, 'tow', 'go_to', 'ne', capabilities=('tow',), earliest_start_s=1e3 + 12)
    yard.submit(6.0, 'walk', 'go_to', 'se', starts_with=('task_0001',))
    assert not yard.run().violation
    assert [yard.task(one).state for one in ('tow', 'walk')] == [TaskState.DONE] * 2
    assert yard.task('tow').robot == 'cart'
