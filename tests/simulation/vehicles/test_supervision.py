# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Vehicles of real makes are commanded, and those that do not obey are noticed (I15 and I16)."""

import json
from itertools import pairwise

import pytest
from tests.inputs.stepped_run import SteppedRun

from muster.core.services.vehicles.types.messages import VehicleError
from muster.core.types import Cancel, PauseRobot, TaskState, separation
from muster.extensions.vehicles.simulation import faults
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.extensions.vehicles.simulation.habits import MAKES, NEED_THEIR_DIALECT, Habits
from muster.extensions.vehicles.simulation.vehicle import VehicleTraits
from muster.simulation.faults import Crash

from .test_commanding import actions, carry
from .yard import YARD, Yard

SPARE = {'spare': {'home': 'se'}}


class Team(SteppedRun):
    """The yard with `cart` at `nw`, which reports every second."""

    def __init__(self, habits=None, entry=None, others=None, period_s=1.0, **more):
        traits = VehicleTraits(habits=habits or Habits(), state_period_s=period_s)
        vehicles = {'cart': {'home': 'nw', **(entry or {})}, **(others or {})}
        setups = {'cart': VehicleSetup(traits=traits)}
        yard = Yard(vehicles, setups=setups, **{'robots': 1, **more})
        self.yard, self.cart = yard, yard.vehicles['cart']
        self.wire = yard.fleet._wires['cart'][1]
        super().__init__(yard)
        self.until(lambda: yard.agenda.now > 3.0)

    @property
    def now(self):
        return self.yard.agenda.now

    def alert(self, code):
        """That of the leader. One of a process that has died is not cleared."""
        alert = self._alerts.get((self.yard.leader, code))
        return alert.text if alert is not None and alert.is_active else ''

    def state_of(self, name='job'):
        return self.yard.task(name).state if name in self.yard.operators.answers else None

    def ends(self, name='job', state=TaskState.DONE, within_s=90.0):
        self.until(lambda: self.state_of(name) is state, within_s)

    def drive(self, place='ne', name='job', **fields):
        self.yard.submit(self.now, name, 'go_to', place, **(fields or {'robot': 'cart'}))

    def cancel(self, name='job'):
        self.yard.ask(self.now, Cancel(f'cancel {name}', self.yard.task(name).id))

    def ignore(self, *types):
        """From now on the vehicle does not read these instant actions."""
        read = self.wire.read
        self.wire.read = lambda *x: [c for c in read(*x) if getattr(c, 'type', '') not in types]

    def rewrite(self, topic, change):
        """From now on the vehicle's messages on a topic pass through a function."""
        write = self.wire.write

        def changed(*given):
            for name, payload in write(*given):
                yield (
                    name,
                    json.dumps(change(json.loads(payload))).encode() if name == topic else payload,
                )

        self.wire.write = changed


UNNAMED = [(make, None) for make in MAKES if make not in NEED_THEIR_DIALECT]


@pytest.mark.parametrize('version', ['2.0', '2.1'])
@pytest.mark.parametrize(('make', 'dialect'), [*((make, make) for make in MAKES), *UNNAMED])
def test_each_make_carries_stops_and_cancels(make, dialect, version):
    team = Team(MAKES[make], {'dialect': dialect, 'version': version})
    cart = team.cart
    carry(team.yard, team.now, source='ne', goal='sw')
    team.until(lambda: cart.pose.x > 2.0)
    team.yard.stop_vehicle('cart')
    team.always(lambda: cart.pose.x < 2.3 and not team.alert('vehicle_not_stopped'), 8.0)
    team.yard.stop_vehicle('cart', False)
    team.ends()
    assert (actions(cart), team.yard.task('job').attempt) == (['pick', 'drop'], 1)
    team.drive('se', 'next')
    team.until(lambda: cart.pose.x > 2.0)
    team.cancel('next')
    team.ends('next', TaskState.CANCELLED, 8.0)
    team.always(lambda: cart.pose.x < 2.5, 3.0)
    assert not team.alert('vehicle_unfit')


def test_a_vehicle_of_version_3_carries():
    team = Team(entry={'version': '3.0'})
    carry(team.yard, team.now)
    team.ends()
    assert actions(team.cart) == ['pick', 'drop']


# Stops


def test_a_vehicle_that_ignores_a_pause_has_its_order_cancelled_and_operators_are_told():
    team = Team()
    team.ignore('startPause')
    team.drive()
    team.until(lambda: team.cart.pose.x > 1.0)
    team.yard.stop_vehicle('cart')
    team.until(lambda: 'cart' in team.alert('vehicle_not_stopped'), 4.0)
    team.always(lambda: team.cart.pose.x < 4.0, 10.0)
    assert 'is stopped' not in team.alert('vehicle_unfit')
    team.yard.stop_vehicle('cart', False)
    team.ends()
    assert not team.alert('vehicle_not_stopped')


def test_operators_are_told_of_a_stop_that_cannot_reach_a_driving_vehicle():
    team = Team()
    team.drive()
    team.until(lambda: team.cart.pose.x > 1.0)
    team.yard.inflict(faults.BrokerCut(0.0, 12.0, ('cart',)))
    team.yard.stop_vehicle('cart')
    team.until(lambda: team.alert('vehicle_not_stopped'), 4.0)
    team.always(lambda: team.alert('vehicle_not_stopped'), 8.0)
    team.until(lambda: team.cart.is_paused and not team.alert('vehicle_not_stopped'), 5.0)


@pytest.mark.parametrize('squads', [1, 2])
def test_members_do_not_pass_a_stop_on_at_the_same_moment(squads):
    team, times = Team(robots=4, squads=squads), []
    team.ignore('startPause')
    publish = team.yard.fleet.links.on_published

    def note(sender, vehicle, command):
        publish(sender, vehicle, command)
        times.extend([team.now] * (getattr(command, 'type', '') == 'startPause'))

    team.yard.fleet.links.on_published = note
    began = team.now
    team.yard.stop_vehicle('cart')
    team.until(lambda: len(times) >= 4, 0.4)
    assert times[0] - began < 0.03
    assert all(times[n + 1] - times[n] > 0.04 for n in range(3))


@pytest.mark.parametrize('lists_actions', [True, False])
def test_a_vehicle_that_does_not_say_that_it_is_paused_is_resumed(lists_actions):
    team = Team(Habits(omits=('paused',)))
    if not lists_actions:
        team.rewrite('state', lambda state: state | {'actionStates': []})
    team.drive()
    team.yard.ask(team.now + 2, PauseRobot('pause', 'cart', True))
    team.until(lambda: team.cart.is_paused)
    team.always(lambda: team.cart.is_paused, 6.0)
    assert bool(team.alert('vehicle_not_stopped')) != lists_actions
    team.yard.ask(team.now, PauseRobot('resume', 'cart', False))
    team.ends()


def test_a_pause_that_does_not_end_raises_an_alert():
    team = Team()
    team.ignore('stopPause')
    team.yard.stop_vehicle('cart')
    team.until(lambda: team.alert('vehicle_unfit') and team.cart.is_paused and team.now > 6)
    team.yard.stop_vehicle('cart', False)
    team.until(lambda: not team.alert('vehicle_unfit'), 3.0)
    team.until(lambda: 'cart' in team.alert('vehicle_unfit'), 15.0)


@pytest.mark.parametrize('why', ['paused', 'unconfirmed', 'waits for floor'])
def test_a_long_wait_adds_few_action_states(why):
    team = Team(period_s=30.0)
    team.yard.traffic.crowd.strives = lambda *_, **__: None  # Its wait is not to end.
    team.yard.referee.bound_s = float('inf')
    if why == 'waits for floor':
        team.send('robot_1', 'n')
        team.until(team.is_done)
        team.yard.robots['robot_1'].body.set_stopped(True)
        team.drive('n')
    else:
        team.ignore(*['startPause'] * (why == 'unconfirmed'))
        team.drive()
        team.yard.ask(team.now + 2, PauseRobot('pause', 'cart', True))
    team.always(lambda: True, 100.0)
    before = len(team.cart.state.actions)
    team.always(lambda: team.state_of() is TaskState.EXECUTING, 400.0)
    assert len(team.cart.state.actions) - before <= 3


# Orders that are not carried out


def test_a_state_outranks_a_last_will():
    team = Team(Habits(says_online_again=False))
    team.yard.inflict(faults.BrokerCut(0.0, 10.0, ('cart',)))
    team.until(lambda: team.yard.bites['last wills'])
    team.drive()
    team.ends()


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.parametrize('trouble', faults.ORDER_TROUBLES)
def test_the_task_of_a_vehicle_that_gets_nowhere_goes_to_another_without_a_retry(trouble, squads):
    team = Team(others=SPARE, robots=2 * squads, squads=squads)
    team.yard.inflict(faults.VehicleTrouble(0.0, 500.0, 'cart', trouble))
    team.drive('sw', capabilities=('vehicle',), retries=0)
    team.until(lambda: team.state_of() is TaskState.EXECUTING)
    assert team.yard.task('job').robot == 'cart'
    team.until(lambda: 'cart' in team.alert('vehicle_unfit'), 40.0)
    assert ('in its way' in team.alert('vehicle_unfit')) == (trouble == faults.BLOCKED)
    team.ends()
    assert team.yard.task('job').robot == 'spare'


def test_a_loaded_vehicle_keeps_its_task_while_it_is_blocked():
    team = Team(others=SPARE)
    carry(team.yard, team.now, source='nw', goal='ne')
    team.until(lambda: team.cart.loads and team.cart.pose.x > 2.0)
    team.yard.inflict(faults.VehicleTrouble(0.0, 100.0, 'cart', faults.BLOCKED))
    team.until(lambda: team.alert('vehicle_unfit'), 35.0)
    team.ends(within_s=200.0)
    assert (actions(team.cart), team.yard.task('job').attempt) == (['pick', 'drop'], 1)
    assert not team.alert('vehicle_unfit')


def test_a_vehicle_goes_round_a_node_that_it_cannot_reach():
    team = Team(entry={'version': '3.0'})
    error = {'errorType': 'NODE_UNREACHABLE', 'errorLevel': 'CRITICAL', 'errorDescription': 'shut'}
    team.rewrite('state', lambda x: x | {'errors': [error] * team.cart.is_blocked})
    team.drive()
    team.until(lambda: team.cart.pose.x > 2.0)
    team.cart.is_blocked = True
    team.until(lambda: not team.cart.route, 3.0)
    assert 'shut' in team.alert('vehicle_unfit')
    team.cart.is_blocked = False
    team.until(lambda: team.cart.pose.y < 1.0)
    team.ends()


@pytest.mark.parametrize('key', ['orderId', 'order_id', 'order.orderId'])
def test_a_refusal_in_any_words_fails_the_task_with_them(key):
    team, orders = Team(), []
    read = team.wire.read
    team.wire.read = lambda name, x: (
        orders.extend(read(name, x)) or [] if name == 'order' else read(name, x)
    )

    def refusing(state):
        about = [[{'referenceKey': key, 'referenceValue': one.id}] for one in orders[-1:]]
        error = {'errorType': 'E17', 'errorLevel': 'WARNING', 'errorDescription': 'no licence'}
        return state | {'errors': [error | {'errorReferences': one} for one in about]}

    team.rewrite('state', refusing)
    team.drive('n')
    team.ends(state=TaskState.FAILED, within_s=40.0)
    assert 'no licence' in team.yard.task('job').detail


def test_a_failed_action_is_told_in_its_own_words_and_not_those_of_an_old_warning():
    team = Team()
    team.cart.fault = VehicleError('service', 'inspection is due')
    for name, words in (('silent', None), ('job', 'no pallet')):
        team.rewrite(
            'state',
            lambda x, words=words: (
                x | {'actionStates': [a | {'resultDescription': words} for a in x['actionStates']]}
            ),
        )
        team.cart.fails_next_action = True
        team.yard.submit(team.now + 2, name, 'pick', 'nw', robot='cart', retries=0)
        team.ends(name, TaskState.FAILED)
        assert 'inspection' not in team.yard.task(name).detail
    assert 'no pallet' in team.yard.task('job').detail


def test_a_vehicle_that_charges_by_contact_sets_out():
    team = Team(Habits(charges_by_contact=True))
    team.cart.is_charging = True
    team.until(lambda: team.now > 5)
    team.drive('n')
    team.ends(within_s=15.0)


def test_a_task_that_no_vehicle_of_several_squads_can_do_raises_an_alert():
    places = {**YARD.model_dump()['places'], 'island': {'x': 14, 'y': -4}}
    world = YARD.model_validate({**YARD.model_dump(exclude_unset=True), 'places': places})
    team = Team(robots=4, squads=2, world=world)
    team.drive('island', capabilities=('vehicle',))
    team.until(lambda: 'island' in team.alert('tasks_blocked'), 80.0)


def test_tasks_wait_for_a_vehicle_in_one_state_at_a_time():
    team = Team()
    team.yard.ask(team.now, PauseRobot('pause', 'cart', True))
    team.drive()
    team.until(lambda: 'resume --robot cart' in team.alert('tasks_blocked'), 70.0)
    team.yard.inflict(faults.BrokerCut(0.0, 40.0, ('cart',)))
    remedies = 'resume --robot cart', 'floor clear cart'
    team.always(lambda: sum(x in team.alert('tasks_blocked') for x in remedies) == 1, 60.0)


# Supervision


def test_a_vehicle_that_leaves_its_base_is_stopped_where_it_is_until_it_is_released():
    team = Team(Habits(drives_horizon=True), period_s=0.5, robots=3)
    team.send('robot_1', 'ne')
    team.until(team.is_done)
    team.yard.robots['robot_1'].body.set_stopped(True)
    team.drive()
    team.until(lambda: team.cart.is_paused)
    assert 6.0 < team.cart.pose.x < 7.6
    team.yard.inflict(Crash(0.0, 2.0, (team.yard.leader,)))
    team.always(lambda: team.cart.is_paused, 10.0)
    assert 'horizon' in team.alert('vehicle_unfit')
    held = team.yard.ledger.floor['cart'].strips[0].line
    assert min(abs(at - complex(team.cart.pose.x, 6)) for at in held) < 0.1
    team.cancel()
    team.yard.stop_vehicle('cart', False)
    team.until(lambda: not (team.cart.is_paused or team.alert('vehicle_unfit')), 10.0)


def test_a_position_that_lags_behind_the_nodes_is_no_straying():
    names = ['nw', *(f'p{x}' for x in range(1, 13))]
    places = {name: {'x': x, 'y': 6} for x, name in enumerate(names)}
    line = {'name': 'line', 'bounds': YARD.bounds, 'places': places, 'lanes': [*pairwise(names)]}
    team, poses = Team(period_s=0.2, world=YARD.model_validate(line)), []

    def lagging(state):
        poses.append((team.now, state['agvPosition']))
        return state | {'agvPosition': next(at for when, at in poses if when > team.now - 1.5)}

    team.rewrite('state', lagging)
    team.drive('p12')
    team.always(lambda: not team.cart.is_paused, 22.0)
    assert team.state_of() is TaskState.DONE


def test_an_action_that_a_vehicle_has_done_without_an_update_is_not_sent_again():
    team = Team(Habits(takes_updates=False, drives_horizon=True))
    team.yard.submit(team.now, 'job', 'pick', 'ne', robot='cart')
    team.until(lambda: team.cart.done)
    team.always(lambda: actions(team.cart) == ['pick'], 15.0)
    assert team.state_of() is TaskState.DONE


@pytest.mark.parametrize('omits', [(), ('loads',)])
def test_a_vehicle_with_a_left_over_load_picks_nothing_until_it_is_unloaded(omits):
    team = Team(Habits(omits=omits), robots=3)
    carry(team.yard, team.now, source='nw', goal='ne')
    team.until(lambda: team.cart.loads and team.cart.pose.x > 1.0)
    team.cancel()
    team.until(lambda: 'task_0001' in team.alert('vehicle_loaded'), 5.0)
    team.yard.inflict(Crash(0.0, 2.0, (team.yard.leader,)))
    carry(team.yard, team.now, 'next', source='n')
    team.always(lambda: actions(team.cart) == ['pick'], 25.0)
    team.cart.loads = 0
    if omits:
        team.yard.ask(team.now, PauseRobot('unloaded', 'cart', False))
    team.ends('next')
    assert not team.alert('vehicle_loaded')


def test_a_drop_or_a_second_position_makes_room_for_a_load():
    team = Team(entry={'most_loads': 2})
    for name in ('first', 'second', 'third'):
        team.yard.submit(team.now, name, 'pick', 'nw', robot='cart')
    team.always(lambda: team.cart.loads <= 2, 20.0)
    assert team.cart.loads == 2
    team.yard.submit(team.now, 'job', 'drop', 'nw', robot='cart')
    team.until(team.is_done)
    assert actions(team.cart) == ['pick', 'pick', 'drop', 'pick']


# Floor


@pytest.mark.parametrize('tells_distance', [True, False])
@pytest.mark.parametrize('restarts', [False, True])
def test_a_vehicle_without_coordinates_holds_the_edge_on_which_it_has_stopped(
    tells_distance, restarts
):
    team = Team(Habits(omits=('position',)))
    if not tells_distance:
        team.rewrite('state', lambda state: state | {'distanceSinceLastNode': None})
    team.drive('n')
    team.until(lambda: team.cart.pose.x > 5.3)
    team.cart.is_deaf = True
    team.cancel()
    team.ends(state=TaskState.CANCELLED)
    if restarts:
        team.yard.inflict(Crash(0.0, 1.0, ('robot_1',)))
    assert 5.3 < team.cart.pose.x < 5.9
    team.yard.submit(team.now + 3, 'walk', 'go_to', 'n', robot='robot_1')
    robot = team.yard.robots['robot_1'].body
    team.always(lambda: separation(robot.pose, team.cart.pose) > 0.8, 19.0)
    team.cart.is_deaf = False
    team.ends('walk', within_s=150.0)


def test_a_load_that_overhangs_widens_the_floor_of_its_vehicle():
    team = Team()
    size = {
        'loadDimensions': {'length': 2.4, 'width': 1.0},
        'boundingBoxReference': {'x': 0.5, 'y': 0},
    }
    team.rewrite('state', lambda state: state | {'loads': [size] * team.cart.loads})
    for loads, radius_m in ((1, 1.8), (0, 0.35)):
        team.cart.loads = loads
        team.until(
            lambda x=radius_m: team.yard.ledger.vehicles['cart'].radius_m == pytest.approx(x), 3.0
        )
        if loads:
            team.until(lambda: team.yard.ledger.floor['cart'].strips[0].room_m > 1.5, 3.0)


def test_a_measured_load_is_covered_closely_and_its_jitter_changes_no_record():
    team, sides = Team(), {}
    team.rewrite('state', lambda state: state | {'loads': [{'loadDimensions': sides}]})
    for side_m, radius_m in ((1.0, 0.71), (0.95, 0.71), (1.02, 0.73), (1.0, 0.73), (0.7, 0.5)):
        sides.update(length=side_m, width=side_m)
        team.until(lambda until=team.now + 3: team.now > until)
        assert team.yard.ledger.vehicles['cart'].radius_m == pytest.approx(radius_m)


@pytest.mark.parametrize('radius_m', [None, 0.35])
def test_a_size_that_is_guessed_allows_for_any_pivot_and_raises_an_alert(radius_m):
    team = Team(entry={'radius_m': radius_m, 'control': 'watch'})
    team.yard.fleet._controls.clear()
    size = {'physicalParameters': {'length': 3.0, 'width': 1.0}, 'agvGeometry': {}}
    team.rewrite('factsheet', lambda sheet: sheet | size)
    team.yard.fleet._publish('cart', [team.cart.factsheet])
    team.until(lambda: team.now > 25)
    assert team.yard.ledger.vehicles['cart'].radius_m == pytest.approx(radius_m or 3.04, abs=0.01)
    assert bool(team.alert('vehicle_size_unknown')) == (radius_m is None)


@pytest.mark.parametrize('make', MAKES)
def test_a_vehicle_picks_where_it_stands_whichever_way_it_faces(make):
    team = Team(MAKES[make], {'dialect': make} if make in NEED_THEIR_DIALECT else None)
    team.drive('sw', 'arrive')
    team.ends('arrive')
    assert abs(team.cart.pose.yaw) > 1.0
    carry(team.yard, team.now, 'job', 'sw', 'se')
    team.ends()
    assert not team.cart.refused
