# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A vehicle gets only what its factsheet and its operating mode allow, and still does its work."""

import pytest

from muster.core.services.vehicles.types.messages import VehicleOrder
from muster.simulation.vehicles import wire
from muster.simulation.vehicles.habits import MAKES

from .test_commanding import actions, carry
from .test_supervision import Team


def commands_to(team):
    """A list that gets each command which the vehicle reads from now on."""
    read, got = team.wire.read, []

    def noting(*given):
        got.extend(commands := list(read(*given)))
        return commands

    team.wire.read = noting
    return got


@pytest.mark.parametrize('most', [2, 3])
@pytest.mark.parametrize('make', MAKES)
def test_each_make_carries_by_short_orders(monkeypatch, make, most):
    limits = {'maxArrayLens': {'order.nodes': most}, 'timing': {'minOrderInterval': 2.0}}
    write = wire._factsheet
    monkeypatch.setattr(wire, '_factsheet', lambda *x: write(*x) | {'protocolLimits': limits})
    team = Team(MAKES[make], {'dialect': make})
    got = commands_to(team)
    carry(team.yard, team.now, source='ne', goal='sw')
    team.ends(within_s=200.0)
    assert (actions(team.cart), team.yard.task('job').attempt) == (['pick', 'drop'], 1)
    assert max(len(one.nodes) for one in got if isinstance(one, VehicleOrder)) <= most


def test_a_stop_in_manual_mode_raises_an_alert_and_takes_effect_afterwards():
    team = Team()
    team.drive()
    team.until(lambda: team.cart.pose.x > 2.0)
    team.cart.set_automatic(False)
    team.until(lambda: team.alert('vehicle_unfit'))
    got = commands_to(team)
    team.yard.stop_vehicle('cart')
    team.always(lambda: not got, 12.0)
    assert team.alert('vehicle_not_stopped')
    team.cart.set_automatic(True)
    team.until(lambda: team.cart.is_paused, 1.0)
    team.yard.stop_vehicle('cart', False)
    team.ends()
