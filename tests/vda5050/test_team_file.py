# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The section `vda5050` of a team file."""

from __future__ import annotations

import traceback

import pytest

from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.types import ConfigurationError
from muster.runtime.configure import coordinator_config
from muster.runtime.files.team_file import read_team

from .files import CART, WORLD, write_team

TWO_SQUADS = [
    {'name': 'g1', 'squad': 'alpha', 'start': [12, 6, 0]},
    {'name': 'g2', 'squad': 'beta', 'start': [12, 0, 0]},
]


def test_vehicles_reach_the_coordinator(tmp_path):
    shared = {'speed': 1.5, 'home': 'a', 'charger': 'f', 'actions': {'pick': 'lift'}}
    other = {**CART, 'name': 'tug', 'serial_number': 'T1', 'control': 'watch', 'version': '3.0.0'}
    team, world = read_team(write_team(tmp_path, (CART | shared, other)))
    assert coordinator_config(team, world, 'g1').vehicles == {
        'cart': VehicleConfig('cart', **shared),
        'tug': VehicleConfig('tug', is_commanded=False),
    }
    topics = [team.vda5050.topic_of(one) for one in team.vehicles]
    assert topics == ['uagv/v2/acme/007', 'vda5050/v3/acme/T1']
    assert team.vda5050.broker.tls
    assert team.vda5050.broker.address == ('127.0.0.1', 8883)


def test_lanes_through_doors_and_over_stairs_are_for_walking_only(tmp_path):
    world = WORLD | {
        'doors': [
            {'name': 'named', 'lane': ['b', 'a']},
            {'name': 'drawn', 'posts': [[11, 2.03], [13, 2.03]]},
        ],
        'stairs': [{'name': 'steps', 'center': [6, 3], 'size': [3, 1.5], 'yaw': 1.571}],
    }
    config = coordinator_config(*read_team(write_team(tmp_path, world=world)), 'g1')
    assert config.walking_only == {('a', 'b'), ('e', 'j'), ('c', 'h')}


@pytest.mark.parametrize(
    ('change', 'field'),
    [
        ({'name': 'g1'}, 'name'),
        ({'home': 'nowhere'}, 'home'),
        ({'charger': 'nowhere'}, 'charger'),
        ({'actions': {'weld': 'weld'}}, 'actions'),
        ({'actions': {'go_to': 'drive'}}, 'actions'),
        ({'serial_number': 'a/b'}, 'serial_number'),
        ({'manufacturer': '+'}, 'manufacturer'),
        ({'prefix': 'plant/#'}, 'prefix'),
        ({'version': '1.1'}, 'version'),
        ({'maps': {'L1': 'one', 'L2': 'two'}}, 'maps'),
        ({'speed': float('inf')}, 'speed'),
    ],
)
def test_a_mistake_is_named_with_its_line(tmp_path, change, field):
    with pytest.raises(ConfigurationError, match=rf'vda5050\.vehicles\[0\]\.{field}.*\(line \d+'):
        read_team(write_team(tmp_path, (CART | change,)))


def test_a_vehicle_is_listed_once(tmp_path):
    with pytest.raises(ConfigurationError, match=r'vehicles\[1\]\.serial_number'):
        read_team(write_team(tmp_path, (CART, CART | {'name': 'again'})))


def test_a_team_of_several_squads_commands_or_watches(tmp_path):
    assert read_team(write_team(tmp_path, robots=TWO_SQUADS))[0].vehicles[0].is_commanded
    assert read_team(write_team(tmp_path, (CART | {'control': 'watch'},), robots=TWO_SQUADS))


@pytest.mark.parametrize(
    'broker', [{'host': 'broker', 'password': 'hunter2'}, {'host': 'mqtt://me:hunter2@broker'}]
)
def test_a_password_in_the_file_is_refused_and_not_repeated(tmp_path, broker):
    with pytest.raises(ConfigurationError, match=r'vda5050\.broker') as caught:
        read_team(write_team(tmp_path, broker=broker))
    assert 'hunter2' not in ''.join(traceback.format_exception(caught.value))
