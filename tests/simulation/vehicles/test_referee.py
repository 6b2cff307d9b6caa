# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each check of vehicles finds a fault that is planted for it."""

from __future__ import annotations

import pytest
from msgspec.structs import replace

from muster.core.ledger.commands import EndTask
from muster.core.services.vehicles.types.messages import InstantAction, OrderNode, VehicleOrder
from muster.core.types import Outcome, Pose2D, SetLane
from muster.extensions.vehicles.rules.plans import VehiclePlans
from muster.extensions.vehicles.simulation.faults import BrokerCut
from muster.extensions.vehicles.simulation.fleet import VehicleSetup
from muster.extensions.vehicles.simulation.vehicle import VehicleTraits

from .yard import YARD, Yard

TO_N = VehicleOrder(
    'planted',
    0,
    (OrderNode('nw', 0, YARD.pose_of('nw'), True), OrderNode('n', 2, YARD.pose_of('n'), True)),
)


def assert_found(yard: Yard, invariant: str, words: str) -> None:
    violation = yard.run().violation
    assert violation.startswith(invariant) and words in violation, violation


def repeat_first_order(yard: Yard, at: float) -> None:
    orders, note = [], yard.fleet.links.on_published

    def published(sender, vehicle, command) -> None:
        note(sender, vehicle, command)
        orders.extend([command] if isinstance(command, VehicleOrder) else [])

    yard.fleet.links.on_published = published
    yard.agenda.at(at, lambda: yard.fleet.links.command('robot_1', 'cart', replace(orders[0])))


def test_an_order_that_is_not_committed() -> None:
    yard = Yard(robots=1, seconds=5.0)
    yard.agenda.at(2.0, lambda: yard.fleet.links.command('robot_1', 'cart', TO_N))
    assert_found(yard, 'I14', 'not committed')


def test_a_command_for_a_watched_vehicle() -> None:
    yard = Yard({'tug': {'home': 'nw', 'control': 'watch'}}, robots=1, seconds=5.0)
    pause = InstantAction('a', 'startPause')
    yard.agenda.at(2.0, lambda: yard.fleet.links.command('robot_1', 'tug', pause))
    assert_found(yard, 'I14', 'only watches')


def test_a_pick_that_is_done_twice() -> None:
    yard = Yard(robots=1, seconds=20.0)
    yard.submit(2.0, 'job', 'pick', 'nw', robot='cart')
    yard.agenda.at(9.0, yard.vehicles['cart'].restart)
    repeat_first_order(yard, 9.0)
    yard.agenda.at(9.01, lambda: yard.broker.cut('cart'))  # the leader cannot cancel it
    assert_found(yard, 'I14', 'a second time')


def test_a_task_that_is_done_without_its_action() -> None:
    yard = Yard(robots=1, seconds=20.0)
    yard.submit(2.0, 'job', 'pick', 'nw', robot='cart')
    yard.fleet.on_action = lambda vehicle, action: None
    assert_found(yard, 'I14', 'without the pick')


def test_a_refused_update() -> None:
    yard = Yard(robots=1, seconds=20.0)
    yard.submit(2.0, 'job', 'go_to', 'se', robot='cart')
    repeat_first_order(yard, 12.0)
    assert_found(yard, 'I14', 'refuses update 0')


def test_a_grant_of_the_floor_of_a_silent_vehicle() -> None:
    yard = Yard(faults=[BrokerCut(2.0, 60.0, ('cart',))], robots=1, seconds=60.0)
    yard.agenda.at(3.0, lambda: yard.vehicles['cart'].take(TO_N))
    yard.submit(3.0, 'job', 'go_to', 'n', robot='robot_1')
    assert_found(yard, 'I14', 'is granted floor')


def test_a_task_that_is_taken_from_a_silent_vehicle() -> None:
    yard = Yard(faults=[BrokerCut(4.0, 60.0, ('cart',))], robots=1, seconds=30.0)
    yard.submit(2.0, 'job', 'go_to', 'n', robot='cart')

    def take_away() -> None:
        end = EndTask(yard.task('job').id, 1, 'cart', Outcome.STOPPED, 'silent', yard.node_time)
        yard.robots['robot_1'].host.top_replica().propose('planted', end)

    yard.agenda.at(20.0, take_away)
    assert_found(yard, 'I14', 'has not reported')


@pytest.mark.parametrize(('radius_m', 'invariant'), [(0.35, ''), (0.8, 'I9')])
def test_a_contact_depends_on_the_radius_of_the_vehicle(radius_m: float, invariant: str) -> None:
    setup = VehicleSetup(traits=VehicleTraits(radius_m=radius_m))
    yard = Yard(
        faults=[BrokerCut(1.0, 9.0, ('cart',))], robots=1, seconds=3.0, setups={'cart': setup}
    )
    yard.agenda.at(2.0, lambda: setattr(yard.vehicles['cart'], 'pose', Pose2D(2.0, -2.0)))
    assert yard.run().violation[:2] == invariant


def test_a_vehicle_that_waits_for_ever() -> None:
    yard = Yard(robots=1, seconds=160.0)
    yard.broker.publish = lambda *_: None
    waiting = replace(TO_N, nodes=(TO_N.nodes[0], replace(TO_N.nodes[1], is_released=False)))
    yard.agenda.at(1.0, lambda: yard.vehicles['cart'].take(waiting))
    assert_found(yard, 'I10', 'cart')


def test_a_vehicle_on_a_closed_lane(monkeypatch) -> None:
    lanes_under = VehiclePlans._lanes_under
    monkeypatch.setattr(
        VehiclePlans, '_lanes_under', lambda self, _, *more: lanes_under(self, frozenset(), *more)
    )
    yard = Yard(robots=1, seconds=20.0)
    yard.ask(2.0, SetLane('spill', 'n', 'nw', True))
    yard.submit(6.0, 'job', 'go_to', 'n', robot='cart')
    assert 'cart drives onto the closed lane' in yard.run().violation
