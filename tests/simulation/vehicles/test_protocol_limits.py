# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A vehicle gets only what its factsheet and its operating mode allow, and still does its work."""

import re

import pytest

from muster.core.services.vehicles.types.messages import VehicleOrder
from muster.core.types import TaskState
from muster.extensions.vehicles.simulation import wire
from muster.extensions.vehicles.simulation.habits import MAKES
from muster.runtime.files.world_file import World

from .test_commanding import actions, carry
from .test_supervision import Team
from .yard import YARD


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


def with_factsheet(monkeypatch, strings=None, parameters=()):
    """Returns a list that gets the payload of each message to the vehicle."""
    write, read, got = wire._factsheet, wire.Wire.read, []

    def changed(*given):
        sheet = write(*given)
        sheet['protocolLimits']['maxStringLens'] = strings or {}
        sheet['protocolFeatures']['optionalParameters'] = [
            {'parameter': name, 'support': how} for name, how in parameters
        ]
        return sheet

    monkeypatch.setattr(wire, '_factsheet', changed)
    monkeypatch.setattr(wire.Wire, 'read', lambda *x: got.append(x[2].decode()) or read(*x))
    return got


@pytest.mark.parametrize('make', MAKES)
def test_each_make_works_with_short_numbers_for_ids(monkeypatch, make):
    got = with_factsheet(monkeypatch, {'idLen': 8, 'idNumericalOnly': True})
    team = Team(MAKES[make], {'dialect': make})
    carry(team.yard, team.now, source='ne', goal='sw')
    team.until(lambda: team.cart.pose.x > 2.0)
    team.yard.stop_vehicle('cart')
    team.always(lambda: team.cart.pose.x < 2.3 and not team.alert('vehicle_not_stopped'), 8.0)
    team.yard.stop_vehicle('cart', False)
    team.ends()
    assert (actions(team.cart), team.yard.task('job').attempt) == (['pick', 'drop'], 1)
    team.drive('se', 'next')
    team.until(lambda: team.cart.pose.x > 2.0)
    team.cancel('next')
    team.ends('next', TaskState.CANCELLED, 8.0)
    orders = got[next(n for n, one in enumerate(got) if 'orderId' in one) :]
    ids = re.findall(r'"(?:order|action|edge|node|startNode|endNode)Id":"(.*?)"', ''.join(orders))
    assert ids and all(one.isdecimal() and len(one) <= 8 for one in ids)


def test_orders_fit_the_longest_message(monkeypatch):
    got = with_factsheet(monkeypatch, {'msgLen': 1100})
    team = Team()
    carry(team.yard, team.now, source='ne', goal='sw')
    team.ends(within_s=200.0)
    assert max(map(len, got)) <= 1100


def test_a_vehicle_without_speed_limits_keeps_off_slow_lanes(monkeypatch):
    got = with_factsheet(monkeypatch, parameters=[('order.nodes.nodePosition', 'REQUIRED')])
    fields = YARD.model_dump(exclude_unset=True)
    fields['speed_limits'] = [{'lanes': [('n', 'ne')], 'speed': 0.2}]
    team = Team(world=World.model_validate(fields))
    team.drive()
    team.until(lambda: team.cart.pose.y < 0.5)
    team.ends()
    assert 'maxSpeed' not in ''.join(got)


def test_a_vehicle_that_requires_trajectories_is_unfit(monkeypatch):
    got = with_factsheet(monkeypatch, parameters=[('order.edges.trajectory', 'REQUIRED')])
    team = Team()
    team.drive()
    team.until(lambda: 'trajectory' in team.alert('vehicle_unfit'))
    assert 'orderId' not in ''.join(got)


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
