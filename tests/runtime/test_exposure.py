# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team without operators stays on one computer, unless its network is stated to be trusted."""

import json

import pytest

from muster.core.types import ConfigurationError
from muster.runtime.files.team_file import Team
from muster.runtime.processes.dds_profile import stays_local
from muster.runtime.processes.exposure import exposure, range_environment
from muster.runtime.processes.isolation import RANGE, simulation_environment

TEAM = {
    'team': 'lab',
    'world': 'warehouse',
    'robots': [{'name': 'r1', 'start': [0, 0, 0]}],
    'skills': {'go_to': {}},
}
SOURCED, TRUSTED = {RANGE: 'SUBNET'}, {'MUSTER_TRUSTED_NETWORK': '1'}
ZENOH = {'RMW_IMPLEMENTATION': 'rmw_zenoh_cpp'}
SUBNET, KEYS = {'network': 'subnet'}, {'keys': 'team.keys'}
CLOSED = KEYS | {'operators': 'operators.json'}


@pytest.mark.parametrize(
    ('fields', 'shell', 'result'),
    [
        ({}, {}, 'local'),
        ({}, SOURCED, 'local'),
        (CLOSED, {}, 'local'),
        (CLOSED, SOURCED, 'network'),
        (KEYS, SOURCED, 'local'),
        (KEYS, ZENOH, 'refused'),
        (SUBNET | KEYS, {}, 'refused'),
        (SUBNET | KEYS, TRUSTED, 'network'),
        ({'network': 'localhost'} | CLOSED, SOURCED, 'local'),
        ({}, SOURCED | TRUSTED, 'network'),
        (SUBNET, {}, 'refused'),
        (SUBNET, SOURCED | {'MUSTER_TRUSTED_NETWORK': '0'}, 'refused'),
        (SUBNET, {RANGE: 'LOCALHOST'}, 'local'),
        ({}, ZENOH | {RANGE: 'LOCALHOST'}, 'refused'),
        (SUBNET | CLOSED, ZENOH, 'network'),
        (SUBNET, TRUSTED, 'network'),
        (SUBNET | CLOSED, {}, 'network'),
        (SUBNET | {'trusted_network': True}, {}, 'network'),
    ],
)
def test_who_reaches_a_team(fields, shell, result):
    team = Team.model_validate(TEAM | fields)
    reach = 'local' if stays_local(shell | range_environment(team, shell)) else 'network'
    assert ('refused' if exposure(team, shell) else reach) == result


def test_a_simulation_that_cannot_be_kept_local_needs_leave_to_use_the_network():
    with pytest.raises(ConfigurationError, match='--allow-network'):
        simulation_environment(ZENOH)
    assert simulation_environment(ZENOH, allows_network=True)[RANGE] == 'SUBNET'


def test_a_local_team_has_no_static_peers_and_is_local_on_humble():
    shell = {'ROS_STATIC_PEERS': '127.0.0.2', 'ROS_DISTRO': 'humble'}
    variables = range_environment(Team.model_validate(TEAM), shell)
    assert (variables['ROS_STATIC_PEERS'], variables['ROS_LOCALHOST_ONLY']) == ('', '1')


@pytest.mark.parametrize(('fields', 'remedy'), [(SUBNET, 'trusted_network'), (KEYS, 'keys setup')])
def test_a_robot_refuses_before_it_starts_ros_or_writes(tmp_path, monkeypatch, fields, remedy):
    from muster.ros import robot

    monkeypatch.setattr(robot, 'start_ros', None)
    monkeypatch.setattr('os.environ', {'HOME': str(tmp_path)})
    (file := tmp_path / 'team.yaml').write_text(json.dumps(TEAM | fields))
    with pytest.raises(ConfigurationError, match=remedy):
        robot.Robot(str(file), 'r1', tmp_path / 'data', ['muster_robot'])
    assert not (tmp_path / 'data').exists()
