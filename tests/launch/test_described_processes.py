# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The processes that each launch file describes, checked with stand-ins for `launch`."""

import sys
import tempfile
from itertools import pairwise
from pathlib import Path
from types import SimpleNamespace
from xml.etree import ElementTree

import click
import pytest
import stand_ins
import yaml
from stand_ins import FOLDER, Launch, LaunchContext, Node, Shutdown, processes

from muster.cli.main import cli
from muster.core.types import ConfigurationError, MusterError
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.member_service import member_specs
from muster.runtime.processes.process_specs import process_specs
from muster.runtime.processes.supervisor import CANNOT_START
from muster.scenarios.runs import name_check

EVERYTHING = {
    'gazebo': {'scenario': 'partition'},
    'inference': {'robot': 'g1_1', 'shares': 'true'},
    'nav2': {'robot': 'g1_1', 'docking': 'true'},
    'open_rmf': {'fleet': 'a', 'server': 'ws://localhost:8000', 'beside_dispatcher': 'true'},
    'sim': {'detector': 'g1_walk'},
    'team': {'dashboard': 'true'},
}
"""Arguments with which each file starts every kind of process that it can."""


@pytest.fixture(autouse=True)
def launch(monkeypatch, tmp_path):
    monkeypatch.setattr(tempfile, 'tempdir', str(tmp_path))
    monkeypatch.setattr('shutil.which', lambda name: name)
    monkeypatch.setenv('GAZEBO_HOME', str(tmp_path / 'gazebo'))
    for name in ('ROS_DOMAIN_ID', 'ROS_AUTOMATIC_DISCOVERY_RANGE'):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setattr(name_check, 'require_unused_names', lambda robots, environment: None)
    monkeypatch.setattr(name_check, 'require_not_running', lambda robots, environment: None)
    with stand_ins.installed(monkeypatch):
        yield


def programs(described):
    return [one.cmd[0].rpartition('/')[2] for one in described]


def option(process, name):
    return process.cmd[process.cmd.index(name) + 1]


def after_exit(process, returncode, is_shutdown=False):
    event = SimpleNamespace(returncode=returncode)
    return process.on_exit(event, LaunchContext(is_shutdown=is_shutdown))


def assert_ends_all(process):
    """Its end is that of the launch, which fails if the process has failed by itself."""
    for returncode, is_shutdown in ((0, False), (-2, True)):
        assert [type(one) for one in after_exit(process, returncode, is_shutdown)] == [Shutdown]
    with pytest.raises(MusterError, match='status 1'):
        after_exit(process, 1)


def test_every_launch_file_is_tested():
    assert {path.name for path in FOLDER.glob('*.py')} == {f'{n}.launch.py' for n in EVERYTHING}


@pytest.mark.parametrize('name', EVERYTHING)
def test_the_programs_are_installed_and_muster_accepts_its_arguments(name):
    described = processes(name, **EVERYTHING[name])
    assert described
    for process in described:
        package, _, program = process.cmd[0].partition('/')
        if package in ('muster', 'muster_sim'):
            assert Path(sys.executable).with_name(program).is_file()
        if program == 'muster':
            command = cli.get_command(click.Context(cli), process.cmd[1])
            command.make_context(process.cmd[1], process.cmd[2:])


def test_the_team_is_what_muster_up_starts(tmp_path):
    team_file = find_config('warehouse', 'teams')
    specs = process_specs(read_team(team_file)[0], team_file, tmp_path / 'warehouse')
    robots = processes('team', data=str(tmp_path))
    assert [one.cmd for one in robots] == [['muster/muster_robot', *s.arguments] for s in specs]
    assert [one.namespace for one in robots] == [f'/{spec.robot}' for spec in specs]


def test_one_robot_gets_its_options(tmp_path):
    parameters = str(tmp_path / 'own.yaml')
    (robot,) = processes(
        'team', robot='g1_2', join='a b', nav2='true', use_sim_time='true', parameters=parameters
    )
    assert (option(robot, '--robot'), option(robot, '--params-file')) == ('g1_2', parameters)
    assert {'--join=a', '--join=b', '--nav2', 'use_sim_time:=true'} <= set(robot.cmd)


@pytest.mark.parametrize('model', ['unitree_g1', 'booster_t1'])
def test_a_body_node_starts_beside_one_real_robot(model):
    robot, body = processes('team', robot='g1_2', body=model, body_interface='lo', namespace='a')
    assert body.cmd[1:4] == ['-m', 'muster.ros.bodies', model]
    assert (option(body, '--interface'), option(body, '-r')) == ('lo', f'__ns:={robot.namespace}')
    for wrong in ({}, {'robot': 'g1_2', 'use_sim_time': 'true'}):
        with pytest.raises(ConfigurationError, match='body'):
            processes('team', body=model, **wrong)


@pytest.mark.parametrize('name', ['team', 'inference'])
def test_an_unknown_robot_is_refused(name):
    with pytest.raises(ConfigurationError, match='g1_9'):
        processes(name, robot='g1_9')


def test_namespaces_reach_nodes_and_other_processes():
    above = {'robot': 'g1_1', 'ros_namespace': '/site', 'namespace': 'hall'}
    robot, page = processes('team', dashboard='true', **above)
    (models,) = processes('inference', **above)
    assert robot.namespace == models.namespace == '/site/hall/g1_1'
    assert not isinstance(page, Node)
    assert page.environment['MUSTER_NAMESPACE'] == '/site/hall'


@pytest.mark.parametrize('name', ['team', 'inference'])
def test_a_process_that_crashes_is_restarted_each_time(name):
    (process,) = processes(name, robot='g1_1')
    for _ in range(2):
        (timer,) = after_exit(process, -9)
        (restarted,) = timer.actions
        assert timer.period > 0
        assert restarted is not process
        assert (restarted.cmd, restarted.namespace) == (process.cmd, process.namespace)
        process = restarted


@pytest.mark.parametrize('name', ['team', 'inference'])
def test_nothing_is_restarted_after_a_configuration_error_or_during_shutdown(name):
    (process,) = processes(name, robot='g1_1')
    assert after_exit(process, -9, is_shutdown=True) == []
    for status in (CANNOT_START, 2):
        started = Launch(name, robot='g1_1')
        started.end(started.running[0], status)
        assert started.status == 1


def test_a_wrong_configuration_ends_no_other_robot_but_shows_in_the_exit_status():
    started = Launch('team', team='trio', dashboard='true')
    first, *others, page = started.running
    started.end(first, CANNOT_START)
    started.end(page, 2)
    assert started.running == others
    started.interrupt()
    assert started.status == 1


def test_the_launch_ends_with_its_last_robot_and_with_0_after_ctrl_c():
    failing, well = (Launch('team', robot='g1_1', dashboard='true') for _ in range(2))
    failing.end(failing.running[0], CANNOT_START)
    well.interrupt()
    assert (failing.status, well.status) == (1, 0)


@pytest.mark.parametrize('name', EVERYTHING)
def test_no_process_outlives_its_launch(name):
    started = Launch(name, **EVERYTHING[name])
    assert started.terminate() == []
    assert [one.label for one in started.running] == programs(started.running)


def test_the_users_prefix_is_kept_for_the_programs_that_its_filter_names():
    own = {'launch-prefix': 'nice -n 5', 'launch-prefix-filter': 'muster_r'}
    robot, page = processes('team', robot='g1_1', dashboard='true', **own)
    assert (robot.prefix[3:], page.prefix[3:]) == (['nice', '-n', '5'], [])


@pytest.mark.parametrize(
    ('name', 'given', 'meant'),
    [
        *(('team', one, 'robot') for one in ('robot_name', 'robotName', 'Robot', 'robots')),
        *(('team', one, 'robot') for one in ('robto', 'name', 'robot_id', 'robot-name')),
        *(('team', one, 'parameters') for one in ('params_file', 'parameter', 'parameters_file')),
        ('team', 'team_file', 'team'),
        ('team', 'ns', 'namespace'),
        ('team', 'use_simtime', 'use_sim_time'),
        ('team', 'data_dir', 'data'),
        ('team', 'use_nav2', 'nav2'),
        ('sim', 'params_file', 'parameters'),
        ('sim', 'sead', 'seed'),
        ('gazebo', 'head_less', 'headless'),
        ('open_rmf', 'fleet_name', 'fleet'),
    ],
)
def test_a_misspelt_argument_is_refused(name, given, meant):
    with pytest.raises(ConfigurationError, match=f'{given}; write {meant}:=x'):
        processes(name, **{given: 'x'})


def test_any_other_unknown_argument_is_named_once(capsys):
    assert len(processes('sim', team='trio', log_level='debug', dashboard='true')) == 5
    assert len(processes('team', robot='g1_1', robot_model='g1')) == 1
    first, second = capsys.readouterr().err.splitlines()
    assert 'log_level' in first
    assert 'robot_model' in second


@pytest.mark.parametrize(
    'given',
    [
        {'member': 'g1_2'},
        {'namespace': 'g1_2'},
        {'robot': 'g1_2', 'namespace': '/g1_2'},
        {'robot': 'g1_2', 'ros_namespace': '/g1_2'},
        {'robot': 'g1_2', 'namespace': 'site_a/g1_2'},
    ],
)
def test_a_robots_name_in_the_wrong_place_is_refused(given):
    with pytest.raises(ConfigurationError, match=r'robot:=g1_2|adds /g1_2 itself'):
        processes('team', **given)


def test_a_member_that_runs_is_not_started_again(monkeypatch):
    def refuse(members, environment):
        raise ConfigurationError(f'{" ".join(members)} in {environment["MUSTER_NAMESPACE"]}')

    monkeypatch.setattr(name_check, 'require_not_running', refuse)
    with pytest.raises(ConfigurationError, match='g1_1 g1_2 g1_3 in /site_a'):
        processes('team', team='trio', namespace='site_a')


@pytest.mark.parametrize(('yes', 'no'), [('True', 'False'), ('TRUE', 'FALSE'), ('1', '0')])
def test_switches_have_the_spellings_of_launch(yes, no):
    (robot,) = processes('team', robot='g1_1', use_sim_time=yes, dashboard=no)
    assert 'use_sim_time:=true' in robot.cmd


def test_simulated_robots_follow_the_simulator_and_end_with_it():
    simulator, *robots = processes('sim', team='trio', seed='7', rate='2', gui='true')
    assert programs([simulator, *robots]) == ['muster_sim', *['muster_robot'] * 3]
    assert (option(simulator, '--seed'), option(simulator, '--rate')) == ('7', '2.0')
    assert '--gui' in simulator.cmd
    assert simulator.parameters == {'robots_detect': False}
    assert_ends_all(simulator)
    assert all('use_sim_time:=true' in robot.cmd for robot in robots)


def test_each_simulation_starts_with_empty_logs():
    first, second = (option(processes('sim')[1], '--data') for _ in range(2))
    assert first != second


def test_each_simulated_robot_can_have_a_detector():
    simulator, *rest = processes('sim', team='trio', detector='mine')
    assert programs(rest) == ['muster_robot'] * 3 + ['muster_inference'] * 3
    assert simulator.parameters == {'robots_detect': True}
    assert [option(one, '--robot') for one in rest[3:]] == ['g1_1', 'g1_2', 'g1_3']
    for detector in rest[3:]:
        assert option(detector, '--ladder') == 'mine'
        assert '--share-with' in detector.cmd
        assert detector.parameters == {'use_sim_time': True}


@pytest.fixture
def team_with_ladders(tmp_path: Path) -> str:
    """All have `head_camera`, but the second robot has its own file, and the third none."""
    team = yaml.safe_load(find_config('trio', 'teams').read_text())
    team['ladders'] = ['head_camera']
    team['robots'][1]['ladders'] = ['mine.yaml', 'g1_walk']
    team['robots'][2]['ladders'] = []
    (tmp_path / 'mine.yaml').touch()
    (tmp_path / 'team.yaml').write_text(yaml.safe_dump(team))
    return str(tmp_path / 'team.yaml')


def ladders_by_robot(started) -> list[tuple[str, list[str]]]:
    return [
        (option(one, '--robot'), [Path(b).stem for a, b in pairwise(one.cmd) if a == '--ladder'])
        for one in started
        if programs([one]) == ['muster_inference']
    ]


@pytest.mark.parametrize('name', ['team', 'sim'])
def test_robots_with_ladders_get_an_inference_node(name, team_with_ladders):
    started = processes(name, team=team_with_ladders)
    assert ladders_by_robot(started) == [('g1_1', ['head_camera']), ('g1_2', ['mine', 'g1_walk'])]
    assert option(started[-1], '--data') == option(started[-3], '--data')


def test_a_detector_shares_the_node_of_the_teams_ladders(team_with_ladders):
    assert ladders_by_robot(processes('sim', team=team_with_ladders, detector='eyes')) == [
        ('g1_1', ['eyes', 'head_camera']),
        ('g1_2', ['eyes', 'mine', 'g1_walk']),
        ('g1_3', ['eyes']),
    ]


def test_gazebo_gets_a_scene_a_bridge_and_the_team_of_its_scenario():
    gazebo, bridge, bodies, *robots, player = processes(
        'gazebo', scenario='partition', headless='true'
    )
    assert gazebo.cmd[:4] == ['gz', 'sim', '-r', '-s']
    assert ElementTree.parse(gazebo.cmd[-1]).getroot().tag == 'sdf'
    assert yaml.safe_load(Path(bridge.parameters['config_file']).read_text())
    assert option(bodies, '--team').endswith('five.yaml')
    assert programs(robots) == ['muster_robot'] * 5
    assert player.cmd[1:4] == ['submit-all', 'partition', '--faults']
    for one in (gazebo, bridge, bodies, player):
        assert_ends_all(one)


def test_tasks_that_need_hands_are_refused_in_gazebo():
    _, _, _, robot, *_ = processes('gazebo', team='warehouse')
    left_out = {one.partition('=')[2] for one in robot.cmd if one.startswith('--without-skill=')}
    assert left_out == {'carry_parcel', 'pick', 'drop'}
    with pytest.raises(ConfigurationError, match='carry_parcel'):
        processes('gazebo', scenario='warehouse')


def test_a_skill_of_the_user_that_requires_arms_is_refused_in_gazebo(tmp_path):
    team = yaml.safe_load(find_config('trio', 'teams').read_text())
    team['skills'] = {'go_to': {}, 'wipe': {'requires': ['arms']}, 'greet': {'requires': ['walk']}}
    (tmp_path / 'team.yaml').write_text(yaml.safe_dump(team))
    _, _, _, robot, *_ = processes('gazebo', team=str(tmp_path / 'team.yaml'))
    assert [x for x in robot.cmd if x.startswith('--without-skill')] == ['--without-skill=wipe']


def test_gazebo_gets_the_robots_in_a_world_of_the_user(tmp_path):
    (tmp_path / 'models').mkdir()
    world = tmp_path / 'own.sdf'
    world.write_text('<sdf version="1.9"><world name="own"><model name="rack"/></world></sdf>')
    gazebo, *_ = processes('gazebo', team='trio', world=str(world), walk='false')
    models = ElementTree.parse(gazebo.cmd[-1]).findall('world/model')
    assert [one.get('name') for one in models] == ['rack', 'g1_1', 'g1_2', 'g1_3']
    assert len(models[1].findall('link/visual/geometry/mesh')) > 20
    assert str(tmp_path / 'models') in gazebo.environment['GZ_SIM_RESOURCE_PATH'].split(':')
    for text in ('name: hall', '<sdf><model name="a"/></sdf>'):
        world.write_text(text)
        with pytest.raises(ConfigurationError, match='must name an SDF'):
            processes('gazebo', team='trio', world=str(world))


def test_robots_in_gazebo_have_joints_that_the_bridge_connects_to_their_gaits(tmp_path):
    world = tmp_path / 'own.sdf'
    world.write_text('<sdf version="1.9"><world name="own"><model name="rack"/></world></sdf>')
    gazebo, bridge, bodies, *_ = processes('gazebo', team='trio', world=str(world))
    scene = ElementTree.parse(gazebo.cmd[-1]).find('world')
    assert len(scene.findall('model[@name="g1_1"]/joint')) == 29
    assert float(scene.findtext('physics/max_step_size')) <= 0.005
    topics = {one.text for tag in ('topic', 'detach_topic') for one in scene.iter(tag)}
    links = yaml.safe_load(Path(bridge.parameters['config_file']).read_text())
    assert len(topics) == 9
    assert topics < {one['gz_topic_name'] for one in links}
    assert '--walk' in bodies.cmd


@pytest.fixture
def bindings(tmp_path):
    (python := tmp_path / 'gazebo' / 'bin' / 'python3').parent.mkdir(parents=True)
    python.write_text('#!/bin/sh\n')
    python.chmod(0o755)


@pytest.mark.parametrize(
    ('has_bridge', 'arguments', 'first'),
    [
        (False, {}, 'muster_sim'),
        (False, {'bridge': 'True'}, 'gz'),
        (True, {}, 'gz'),
        (True, {'scenario': 'partition'}, 'gz'),
        (True, {'scenario': 'doors'}, 'muster_sim'),
        (True, {'scenario': 'low_battery'}, 'muster_sim'),
        (True, {'bridge': 'false'}, 'muster_sim'),
    ],
)
def test_the_bridge_is_used_where_it_is_installed_and_suffices(
    bindings, has_bridge, arguments, first, tmp_path, monkeypatch
):
    (index := tmp_path / 'share/ament_index/resource_index/packages').mkdir(parents=True)
    (index / ('ros_gz_bridge' if has_bridge else 'other')).touch()
    monkeypatch.setenv('AMENT_PREFIX_PATH', str(tmp_path))
    assert programs(processes('gazebo', walk='false', **arguments))[0] == first


def test_with_its_bindings_gazebo_is_stepped_by_the_simulator(bindings):
    simulator, *robots, player = processes('gazebo', scenario='warehouse', walk='false')
    assert programs([simulator, *robots]) == ['muster_sim', *['muster_robot'] * 4]
    assert option(simulator, '--simulator') == 'gazebo'
    assert {'--glide', '--gui', '--handling'} <= set(simulator.cmd)
    assert not any(word.startswith('--without-skill') for word in robots[0].cmd)
    assert_ends_all(simulator)
    assert_ends_all(player)


def test_each_launch_of_gazebo_has_its_own_partition(monkeypatch):
    monkeypatch.delenv('GZ_PARTITION', raising=False)
    runs = [processes('gazebo', team='trio', walk='false')[:3] for _ in range(2)]
    first, second = ({one.environment['GZ_PARTITION'] for one in run} for run in runs)
    assert len(first) == len(second) == 1 and first != second


def test_a_failure_that_the_bridge_lacks_is_refused():
    with pytest.raises(ConfigurationError, match='does not support the failure battery_fault'):
        processes('gazebo', scenario='low_battery')


def test_a_missing_gazebo_is_reported(monkeypatch):
    monkeypatch.setattr('shutil.which', lambda name: None)
    with pytest.raises(ConfigurationError, match='gz is not on the PATH'):
        processes('gazebo')


def test_the_open_rmf_adapter_runs_in_the_domain_of_the_launch(monkeypatch):
    monkeypatch.setenv('ROS_DOMAIN_ID', '12')
    (adapter,) = processes('open_rmf', fleet='tall', beside_dispatcher='true')
    assert adapter.cmd[1:] == ['open-rmf', '--fleet=tall', '--level=L1', '--beside-dispatcher']
    assert adapter.environment == {'ROS_DOMAIN_ID': '12'}


@pytest.mark.parametrize('name', ['sim', 'gazebo'])
def test_a_simulation_stays_on_its_computer_unless_allowed(name, monkeypatch):
    monkeypatch.setenv('ROS_AUTOMATIC_DISCOVERY_RANGE', 'SUBNET')
    monkeypatch.setenv('ROS_STATIC_PEERS', '127.0.0.2')
    for process in processes(name, **EVERYTHING[name]):
        assert process.environment['ROS_AUTOMATIC_DISCOVERY_RANGE'] == 'LOCALHOST'
        assert process.environment['ROS_STATIC_PEERS'] == ''
    for process in processes(name, allow_network='true', **EVERYTHING[name]):
        assert process.environment['ROS_AUTOMATIC_DISCOVERY_RANGE'] == 'SUBNET'
        assert 'ROS_STATIC_PEERS' not in process.environment


@pytest.mark.parametrize('name', ['sim', 'gazebo'])
def test_a_simulation_is_refused_where_its_names_are_in_use(name, monkeypatch):
    def refuse(robots, environment):
        raise ConfigurationError(' '.join(robots))

    monkeypatch.setattr(name_check, 'require_unused_names', refuse)
    with pytest.raises(ConfigurationError, match='g1_1 g1_2 g1_3'):
        processes(name, team='trio')


def test_the_service_starts_what_the_launch_file_does(team_with_ladders, tmp_path):
    data = tmp_path / 'trio'
    launched = processes('team', team=team_with_ladders, robot='g1_1', data=str(tmp_path))
    served = member_specs(team_with_ladders, 'g1_1', data)
    assert programs(launched) == ['muster_robot', 'muster_inference']
    assert [one.cmd for one in launched] == [
        [f'muster/{one.executable}', *one.arguments] for one in served
    ]
    more = ('--ros-args', '-r', '__ns:=/site_a/g1_1')
    assert {x.arguments[-3:] for x in member_specs(team_with_ladders, 'g1_1', data, more)} == {
        more
    }


def test_the_service_runs_its_robot_although_a_ladder_is_missing(team_with_ladders, capsys):
    Path(team_with_ladders).with_name('mine.yaml').unlink()
    assert [one.name for one in member_specs(team_with_ladders, 'g1_2', Path('data'))] == ['g1_2']
    assert 'mine.yaml' in capsys.readouterr().err
