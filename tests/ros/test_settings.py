# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which node gets a parameter, and what is said about those that none takes."""

import pytest
import rclpy
from lifecycle_msgs.msg import Transition
from lifecycle_msgs.srv import ChangeState
from rclpy.parameter import Parameter

from muster.core.types import ConfigurationError
from muster.ros.base import names
from muster.ros.base.nodes import BaseLifecycleNode
from muster.ros.base.parameters import Number, declare
from muster.ros.base.robot_parameters import BY_NODE, HARMLESS
from muster.ros.base.settings import chosen, read_settings, review
from muster.ros.base.startup import check_settings, start_ros

NODES = {name: {x.name: x not in HARMLESS for x in own} for name, own in BY_NODE.items()}


@pytest.fixture
def settings(tmp_path):
    def read(*sections, more=()):
        file = tmp_path / 'own.yaml'
        file.write_text(''.join(f'{key}:\n  ros__parameters:\n    {x}\n' for key, x in sections))
        return read_settings(['robot', '--ros-args', '--params-file', str(file), *more])

    return read


@pytest.mark.parametrize(
    'key',
    ['skills', '/skills', 'g1_1/skills', '/g1_1/skills', '/*/skills', '/**/skills', '/**', 'g1_1'],
)
@pytest.mark.parametrize('namespace', ['/g1_1', '/site_a/g1_1'])
def test_a_key_may_lack_the_namespace(settings, key, namespace):
    given = settings((key, 'required_sensors: [scan]'))
    assert chosen(given, f'{namespace}/skills', 'required_sensors').value == ('scan',)
    assert review(given, namespace, NODES) == ([], [])


def test_the_closest_key_wins_in_a_file_and_a_later_source_over_that(settings):
    sections = [('/g1_1/skills', 'rate_hz: 7'), ('skills', 'rate_hz: 8'), ('/**', 'rate_hz: 9')]
    for order in (sections, sections[::-1]):
        rates = [chosen(settings(*order), f'/{x}/skills', 'rate_hz') for x in ('g1_1', 'g1_2')]
        assert [one.value for one in rates] == ['7', '8']
    given = settings(*sections, more=['-p', 'skills:rate_hz:=30', '--', '-p', 'rate_hz:=1'])
    assert chosen(given, '/g1_1/skills', 'rate_hz').value == '30'


@pytest.mark.parametrize(
    ('key', 'line'),
    [
        ('/**/skills', 'required_sensor: [scan]'),
        ('/**/skills', 'requiredSensors: [scan]'),
        ('/**/skills', 'sensors: {required: [scan]}'),
        ('/**', 'skills: {required_sensors: [scan]}'),
        ('/**', 'obstacle_clearance: 0.5'),
        ('/**/skills', 'sensing_timeout: 0.5'),
        ('/**/skils', 'required_sensors: [scan]'),
        ('/**/skill', 'required_sensor: [scan]'),
        ('muster_robot', 'required_sensors: [scan]'),
        ('/**/coordinator', 'required_sensors: [scan]'),
        ('/g1_01/skills', 'required_sensors: [scan]'),
        ('/site_a/g1_1/skills', 'required_sensors: [scan]'),
        ('/**/body', 'maxspeed: 0.3'),
    ],
)
def test_a_near_miss_of_a_safety_setting_is_unsafe(settings, key, line):
    harmless, (unsafe,) = review(settings((key, line)), '/g1_1', NODES, ['g1_2'])
    assert not harmless
    assert key in unsafe


@pytest.mark.parametrize(
    ('key', 'line'),
    [
        ('/**/skills', 'rate: 5'),
        ('/**/skills', 'colour: red'),
        ('/**/coordinator', 'tick_rate: 20'),
        ('controller_server', 'transform_timeout: 0.2'),
        ('skills', 'use_sim_time: true'),
    ],
)
def test_any_other_setting_that_no_node_takes_is_named(settings, key, line):
    (harmless,), unsafe = review(settings((key, line)), '/g1_1', NODES)
    assert not unsafe
    assert line.partition(':')[0] in harmless


@pytest.mark.parametrize(
    ('key', 'line'),
    [
        ('ekf_filter_node', 'map_frame: map'),
        ('/**/slam_toolbox', 'map_frame: slam'),
        ('arm_coordinator', 'max_speed: 0.1'),
        ('local_costmap', 'required_sensors: [scan]'),
        ('/**', 'transform_timeout: 0.2'),
        ('/**', 'sensor_timeout: 0.1'),
        ('/**', 'max_obstacle_height: 2.0'),
        ('/g1_1/*', 'hardware_id: lidar'),
        ('/**', 'map_frame_id: map'),
    ],
)
def test_a_setting_of_another_package_leaves_the_robot_fit(settings, key, line):
    assert not review(settings((key, line)), '/g1_1', NODES)[1]


def test_settings_of_teammates_and_of_the_robots_other_processes_are_no_mistake(settings):
    given = settings(
        ('/g1_2/skills', 'required_sensor: [scan]'),
        ('/**/body', 'max_speed: 0.3'),
        ('/**', 'use_sim_time: false'),
    )
    assert review(given, '/g1_1', NODES, ['g1_2']) == ([], [])


@pytest.fixture
def started(domain):
    """Makes the node `skills` from ROS arguments, as `muster_robot` does."""
    nodes = []

    def start(*words):
        start_ros(['robot', '--ros-args', *words])
        nodes.append(BaseLifecycleNode(names.SKILLS_NODE, namespace='/g1_1'))
        declare(nodes[0], *BY_NODE[names.SKILLS_NODE])
        return nodes[0]

    yield start
    for node in nodes:
        node.destroy_node()
    rclpy.try_shutdown()


@pytest.mark.ros
def test_a_value_is_read_as_its_parameters_type(started):
    given = {
        'rate_hz': ('30', 30.0),
        'least_battery': ('5e-2', 0.05),
        'autostart': ('False', False),
        'points_may_be_empty': ("'True'", True),
        'required_sensors': ('scan', ['scan']),
        'scan_mount': ('[0.1, 0.0, 1.0, 0.0, 0.0, 0.0]', '0.1, 0.0, 1.0, 0.0, 0.0, 0.0'),
    }
    node = started(*(x for name, (text, _) in given.items() for x in ('-p', f'{name}:={text}')))
    assert {x: node.get_parameter(x).value for x in given} == {x: given[x][1] for x in given}
    assert not check_settings(node)


@pytest.mark.ros
@pytest.mark.parametrize('given', ['rate_hz:=1', 'rate_hz:=.nan', 'rate_hz:=true', 'autostart:=2'])
def test_a_wrong_value_is_a_configuration_error(started, given):
    with pytest.raises(ConfigurationError, match=f'{given.partition(":")[0]}: .*; give'):
        started('-p', given)


@pytest.mark.ros
def test_only_a_change_that_the_node_notices_is_accepted(started):
    node = started()

    def accepts(name, value):
        return node.set_parameters_atomically([Parameter(name, value=value)]).successful

    assert accepts('rate_hz', 30)
    assert node.get_parameter('rate_hz').value == 30.0
    node.trigger_configure()
    node.trigger_activate()
    numbers = [x for x in BY_NODE[names.SKILLS_NODE] if isinstance(x, Number)]
    assert [x.name for x in numbers if not accepts(x.name, x.most)] == ['rate_hz']
    wrong = [('least_battery', x) for x in (float('nan'), 2, True, 'low', None)]
    fixed = [('use_sim_time', True), ('autostart', False), ('required_sensors', ['scan'])]
    assert not [one for one in (*wrong, *fixed) if accepts(*one)]
    assert accepts('use_sim_time', False)


@pytest.mark.ros
def test_an_invalid_transition_fails_in_every_state(started):
    node = started()
    (service,) = (one for one in node.services if one.srv_type is ChangeState)

    def succeeds(**fields):
        request = ChangeState.Request(transition=Transition(**fields))
        return service.callback(request, ChangeState.Response()).success

    for label, valid in (('configure', {1, 5}), ('activate', {2, 3, 6}), ('shutdown', {4, 7})):
        assert not [one for one in set(range(256)) - valid if succeeds(id=one)]
        assert not succeeds(label='fly')
        assert succeeds(label=label)
    assert not succeeds(label='shutdown')
    node.trigger_shutdown()
    assert node.state == 'finalized'


@pytest.mark.ros
@pytest.mark.parametrize(
    'rule', ['__node:=g1_1', 'estop:=halt', '/team/estop:=/halt', 'status:=/all', 'inbox:=mail']
)
def test_a_remapping_that_hides_a_robot_is_refused(started, rule):
    with pytest.raises(ConfigurationError, match=rule.partition('=')[2]):
        names.require_usual_names(started('-r', rule), names.SKILLS_NODE)


@pytest.mark.ros
def test_remappings_of_drivers_and_of_a_whole_team_are_accepted(started):
    rules = ('__ns:=/site_a/g1_1', 'tf:=/tf', 'cmd_vel:=/walk', 'scan:=/lidar')
    node = started(*(word for rule in rules for word in ('-r', rule)))
    names.require_usual_names(node, names.SKILLS_NODE)
    assert node.resolve_service_name(names.ESTOP) == '/site_a/g1_1/estop'


@pytest.mark.ros
@pytest.mark.parametrize('rule', ['__node:=mine', '__name:=mine', 'skills:__node:=mine'])
def test_a_renamed_node_keeps_its_name_and_gets_what_is_given_to_the_new_one(
    domain, tmp_path, rule
):
    file = tmp_path / 'own.yaml'
    file.write_text('/g1_1/mine:\n  ros__parameters: {rate_hz: 30.0, use_sim_time: true}')
    words = ['-r', rule, '--params-file', str(file), '-r', 'mine:cmd_vel:=/walk']
    start_ros(['robot', '--ros-args', *words], [names.SKILLS_NODE], 'g1_1')
    node = BaseLifecycleNode(names.SKILLS_NODE, namespace='/g1_1')
    try:
        declare(node, *BY_NODE[names.SKILLS_NODE])
        names.require_usual_names(node, names.SKILLS_NODE)
        assert [node.get_parameter(x).value for x in ('rate_hz', 'use_sim_time')] == [30.0, True]
        assert node.resolve_topic_name('cmd_vel') == '/walk' and not check_settings(node)
    finally:
        node.destroy_node()
        rclpy.try_shutdown()


@pytest.mark.ros
@pytest.mark.parametrize(
    ('rules', 'is_reached'),
    [
        (['status:=state', 'estop:=halt'], True),
        (['/team/estop:=/halt'], False),
        (['/team/estop_responses:=/halted'], False),
    ],
)
def test_a_stop_needs_only_the_teams_topics(started, rules, is_reached):
    node = started(*(word for rule in rules for word in ('-r', rule)))
    assert names.hears_stops(node) == is_reached
