# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The modelled vehicle follows the rules of VDA 5050."""

from __future__ import annotations

import pytest

from muster.core.services.vehicles.types.messages import (
    Action,
    ActionStatus,
    Factsheet,
    InstantAction,
    OrderNode,
    VehicleOrder,
)
from muster.core.types import Pose2D
from muster.extensions.vehicles.simulation.vehicle import ModelledVehicle, VehicleTraits

PICK = Action('a', 'pick')


def order(
    first: int, released: int, last: int, update: int = 0, name: str = 'one', action=None
) -> VehicleOrder:
    """An order along a line with a node every 2 m."""
    nodes = tuple(
        OrderNode(f'p{n}', 2 * n, Pose2D(2.0 * n, 0.0), n <= released)
        for n in range(first, last + 1)
    )
    return VehicleOrder(name, update, nodes, action)


def started(command: VehicleOrder, **traits) -> ModelledVehicle:
    vehicle = ModelledVehicle(Pose2D(0.0, 0.0), VehicleTraits(**traits))
    vehicle.take(command)
    return vehicle


def test_it_stops_at_the_end_of_its_base_and_goes_on_after_an_update() -> None:
    vehicle = started(order(0, 1, 3, action=PICK))
    (state,) = vehicle.advance(10.0)
    assert (state.pose.x, state.last_sequence, state.nodes_left) == (2.0, 2, 2)
    assert (state.is_driving, state.actions) == (False, {'a': ActionStatus.WAITING})
    vehicle.take(order(1, 3, 3, update=1, action=PICK))
    assert vehicle.advance(20.0)[0].actions == {'a': ActionStatus.RUNNING}
    assert vehicle.advance(30.0)[0].actions == {'a': ActionStatus.FINISHED}
    assert vehicle.take(order(1, 3, 3, update=1, action=PICK)) == []
    assert (vehicle.pose.x, vehicle.done, vehicle.refused) == (6.0, [PICK], [])


@pytest.mark.parametrize(
    ('command', 'kind'),
    [
        (order(0, 1, 3), 'orderUpdateError'),
        (order(0, 3, 3, update=2), 'orderUpdateError'),
        (order(2, 3, 3, update=2), 'orderUpdateError'),
        (order(0, 1, 1, name='two'), 'orderError'),
        (order(1, 3, 3, update=2, action=Action('a', 'fly')), 'orderError'),
        (order(1, 0, 3, update=2), 'validationError'),
    ],
)
def test_it_refuses_and_keeps_its_order(command: VehicleOrder, kind: str) -> None:
    vehicle = started(order(0, 1, 3, update=1))
    (state,) = vehicle.take(command)
    assert [(one.kind, one.is_refusal) for one in state.errors] == [(kind, True)]
    assert (state.order_id, state.update, state.base) == ('one', 1, (Pose2D(2.0, 0.0),))


def test_it_refuses_a_first_node_that_is_out_of_reach() -> None:
    vehicle = ModelledVehicle(Pose2D(0.5, 0.0))
    assert vehicle.take(order(0, 1, 1))[0].errors[0].kind == 'noRouteError'


def test_a_pick_in_a_second_order_is_done_again() -> None:
    vehicle = started(order(0, 0, 0, action=PICK))
    vehicle.advance(5.0)
    vehicle.take(order(0, 0, 0, name='two', action=PICK))
    vehicle.advance(10.0)
    assert vehicle.done == [PICK, PICK]


@pytest.mark.parametrize(('stops_at_once', 'x'), [(True, 0.5), (False, 2.0)])
def test_a_cancellation_is_finished_when_the_vehicle_stands(stops_at_once: bool, x: float) -> None:
    vehicle = started(order(0, 3, 3, action=PICK), stops_at_once=stops_at_once)
    vehicle.advance(0.5)
    (state,) = vehicle.take(InstantAction('c', 'cancelOrder'))
    assert (state.actions['c'] is ActionStatus.FINISHED) == stops_at_once
    vehicle.advance(10.0)
    assert vehicle.state.actions == {'a': ActionStatus.FAILED, 'c': ActionStatus.FINISHED}
    assert (vehicle.pose.x, vehicle.state.order_id, vehicle.done) == (x, 'one', [])
    (state,) = vehicle.take(InstantAction('d', 'cancelOrder'))
    assert (state.actions['d'], state.errors[0].kind) == (ActionStatus.FAILED, 'noOrderToCancel')


def test_it_stands_while_it_is_paused() -> None:
    vehicle = started(order(0, 3, 3))
    vehicle.take(InstantAction('p', 'startPause'))
    vehicle.advance(5.0)
    vehicle.take(InstantAction('q', 'stopPause'))
    vehicle.advance(6.0)
    assert vehicle.pose.x == 1.0


def test_it_charges_until_it_is_told_to_stop() -> None:
    vehicle = started(order(0, 0, 0, action=Action('a', 'startCharging')))
    vehicle.battery = 0.25
    vehicle.advance(3.0)
    vehicle.advance(33.0)
    assert vehicle.take(order(0, 1, 1, name='two'))[0].errors
    vehicle.take(InstantAction('s', 'stopCharging'))
    vehicle.advance(60.0)
    assert vehicle.battery == 0.75


def test_it_reports_every_30_s_and_when_it_is_asked() -> None:
    vehicle = ModelledVehicle(Pose2D(0.0, 0.0))
    vehicle.connect()
    assert [now for now in range(70) if vehicle.advance(now)] == [30, 60]
    assert all(vehicle.take(InstantAction('s', 'stateRequest')) for _ in range(2))
    assert isinstance(vehicle.take(InstantAction('f', 'factsheetRequest'))[0], Factsheet)


def test_manual_mode_and_a_restart_clear_the_order() -> None:
    manual, restarted = started(order(0, 3, 3)), started(order(0, 3, 3))
    manual.set_automatic(False)
    restarted.restart()
    assert {(one.state.order_id, one.route) for one in (manual, restarted)} == {('', ())}
    assert manual.take(order(0, 3, 3))[0].errors
    assert not restarted.take(order(0, 3, 3))[0].errors


def test_its_position_may_come_from_outside() -> None:
    vehicle = started(order(0, 1, 1))
    vehicle.advance(10.0, Pose2D(1.0, 0.0))
    assert (vehicle.target, vehicle.speed) == (Pose2D(2.0, 0.0), 1.0)
    assert vehicle.advance(11.0, Pose2D(1.95, 0.0))[0].last_sequence == 2
