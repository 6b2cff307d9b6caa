# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The Nav2 example sends every velocity through muster, checked with stand-ins for `launch`."""

from pathlib import Path

import pytest
import stand_ins
import yaml
from stand_ins import processes

from muster.core.types import ConfigurationError
from muster.execution import route_follower
from muster.execution.building_access import HOLDS_M
from muster.execution.thresholds import BEFORE_M

RELEASES = ['humble', 'jazzy', 'kilted', 'lyrical']


@pytest.fixture(autouse=True)
def launch(monkeypatch):
    with stand_ins.installed(monkeypatch):
        yield


def nodes(**arguments):
    described = processes('nav2', robot='g1_1', **arguments)
    return {one.cmd[0].partition('/')[2]: one for one in described}


def parameters(node, name):
    """What a node gets from its files, with nested names joined by dots."""

    def flat(tree, above=''):
        for key, value in tree.items():
            is_leaf = not isinstance(value, dict)
            yield from [(above + key, value)] if is_leaf else flat(value, f'{above}{key}.')

    files = (yaml.safe_load(Path(one).read_text()) for one in node.parameter_files)
    trees = (one.get(f'/**/{name}', {}).get('ros__parameters', {}) for one in files)
    return {key: value for tree in trees for key, value in flat(tree)} | node.parameters


@pytest.mark.parametrize('release', RELEASES)
def test_every_velocity_ends_at_muster(release):
    servers = nodes(release=release, docking='true')
    manager = servers.pop('lifecycle_manager')
    assert len(manager.parameters['node_names']) == len(servers)
    topics = {name: one.remappings['cmd_vel'] for name, one in servers.items()}
    assert set(topics.values()) == {'cmd_vel_nav', 'nav2_cmd_vel'}
    assert topics['controller_server'] == topics['behavior_server'] == topics['velocity_smoother']
    monitor = parameters(servers['collision_monitor'], 'collision_monitor')
    assert monitor['cmd_vel_in_topic'] == 'cmd_vel_smoothed'
    assert monitor['cmd_vel_out_topic'] == topics['opennav_docking'] == 'nav2_cmd_vel'


@pytest.mark.parametrize('release', RELEASES)
def test_every_listed_plugin_has_a_type(release):
    for name, node in nodes(release=release).items():
        given = parameters(node, name)
        for key in (key for key in given if key.endswith(('_plugin', '_plugins', 'navigators'))):
            for plugin in [given[key]] if isinstance(given[key], str) else given[key]:
                assert f'{plugin}.plugin' in given


def test_the_parameters_suit_what_the_executor_does():
    servers = nodes()
    smoother = parameters(servers['velocity_smoother'], 'velocity_smoother')
    assert smoother['max_velocity'][1] >= route_follower.SIDESTEP_LIMIT
    assert -smoother['min_velocity'][0] >= route_follower.RETREAT_LIMIT
    controller = parameters(servers['controller_server'], 'controller_server')
    assert BEFORE_M + controller['goal_checker.xy_goal_tolerance'] < HOLDS_M


@pytest.mark.parametrize('release', RELEASES)
@pytest.mark.parametrize('name', ['desired_linear_vel', 'max_linear_vel'])
def test_the_controller_gets_only_the_speed_that_its_user_states(tmp_path, release, name):
    """Releases differ in its name, and a shipped value under the other one could override it."""
    own = tmp_path / 'own.yaml'
    tree = {'/**/controller_server': {'ros__parameters': {'FollowPath': {name: 0.3}}}}
    own.write_text(yaml.safe_dump(tree))
    server = nodes(release=release, nav2_parameters=str(own))['controller_server']
    given = parameters(server, 'controller_server').items()
    assert {k: x for k, x in given if k.endswith('_linear_vel')} == {f'FollowPath.{name}': 0.3}


def test_topics_are_those_of_the_robot_in_its_team(tmp_path):
    own = tmp_path / 'own.yaml'
    with pytest.raises(ConfigurationError, match=own.name):
        nodes(nav2_parameters=str(own))
    own.write_text('/**/planner_server: {ros__parameters: {GridBased: {tolerance: 0.3}}}')
    planner = nodes(namespace='a', map_topic='/map', nav2_parameters=str(own))['planner_server']
    assert planner.namespace == '/a/g1_1'
    topics = [planner.remappings[name] for name in ('scan', '/tf', '/a/g1_1/map')]
    assert topics == ['/a/g1_1/scan', '/a/g1_1/tf', '/map']
    assert parameters(planner, 'planner_server')['GridBased.tolerance'] == 0.3


@pytest.mark.parametrize(
    ('distro', 'checker'),
    [
        ('kilted', 'goal_checker'),
        *((one, 'general_goal_checker') for one in ('lyrical', 'rolling')),
    ],
)
def test_releases_after_jazzy_get_parameters_that_they_accept(monkeypatch, distro, checker):
    monkeypatch.setenv('ROS_DISTRO', distro)
    servers = nodes()
    assert 'error_code_names' not in parameters(servers['bt_navigator'], 'bt_navigator')
    controller = parameters(servers['controller_server'], 'controller_server')
    assert controller['goal_checker_plugins'] == [checker]
    assert BEFORE_M + controller[f'{checker}.xy_goal_tolerance'] < HOLDS_M
