# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""From a team file to the processes that make it up."""

from __future__ import annotations

from itertools import pairwise
from pathlib import Path

import pytest

from muster.core.types import ConfigurationError
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import Team, read_team
from muster.runtime.processes.process_specs import (
    DASHBOARD,
    SIMULATOR,
    SimulatorOptions,
    inference_spec,
    process_specs,
)

FILE = find_config('warehouse', 'teams')
DATA = Path('data')


@pytest.fixture(scope='module')
def team() -> Team:
    return read_team(FILE)[0]


def test_a_real_team_has_one_process_per_robot_and_keeps_wall_time(team: Team) -> None:
    specs = process_specs(team, FILE, DATA)
    assert [spec.name for spec in specs] == ['g1_1', 'g1_2', 'g1_3', 'g1_4']
    assert {spec.executable for spec in specs} == {'muster_robot'}
    assert specs[1].arguments[:6] == ('--team', str(FILE), '--robot', 'g1_2', '--data', 'data')
    assert 'use_sim_time:=true' not in specs[1].arguments


def test_a_simulated_team_starts_its_world_first_and_follows_its_clock(team: Team) -> None:
    options = SimulatorOptions(
        seed=3, has_window=True, rate=2.5, hoist_needs_company=True, film=DATA / 'film.bin'
    )
    simulator, *robots = process_specs(team, FILE, DATA, simulator=options)
    assert (simulator.name, simulator.executable) == (SIMULATOR, 'muster_sim')
    assert simulator.arguments == (
        *('--team', str(FILE), '--seed', '3'),
        *('--rate', '2.5', '--gui', '--hoist-needs-company', '--film', 'data/film.bin'),
    )
    assert simulator.restart.limit == 0
    assert all(spec.arguments[-1] == 'use_sim_time:=true' for spec in robots)


def test_the_page_is_served_beside_the_team_if_wanted(team: Team) -> None:
    *robots, page = process_specs(team, FILE, DATA, dashboard_port=7000, domain_id=3)
    assert (page.name, page.executable, page.robot) == (DASHBOARD, 'muster', '')
    assert page.arguments == ('dashboard', '--port', '7000', '--team', str(FILE))
    assert page.environment['ROS_DOMAIN_ID'] == '3'
    assert not page.is_node
    page = process_specs(team, FILE, DATA, dashboard_port=7000)[-1]
    assert page.environment['ROS_DOMAIN_ID'] == '0'
    assert all(robot.is_node for robot in robots)


def test_robots_are_told_that_nav2_brings_them_to_places(team: Team) -> None:
    specs = process_specs(team, FILE, DATA, have_nav2=True)
    assert all('--nav2' in spec.arguments for spec in specs)
    assert not any('--nav2' in spec.arguments for spec in process_specs(team, FILE, DATA))


def test_robots_are_told_through_whom_they_join() -> None:
    team = read_team(FILE)[0]
    (spec,) = process_specs(team, FILE, DATA, robots=['g1_1'], contacts=['g1_2', 'g1_3'])
    assert [one for one in spec.arguments if '--join' in one] == ['--join=g1_2', '--join=g1_3']


def test_models_are_shared_within_a_squad() -> None:
    team = read_team(find_config('three_squads', 'teams'))[0]
    asker = team.robots[0]
    mates = [one.name for one in team.robots if one.squad == asker.squad and one != asker]
    shared = inference_spec(team, asker.name, 'g1_walk', shares=True).arguments
    assert [mate for word, mate in pairwise(shared) if word == '--share-with'] == mates
    alone = inference_spec(team, asker.name, 'g1_walk', shares=False).arguments
    assert alone == ('--robot', asker.name, '--ladder', 'g1_walk')
    with pytest.raises(ConfigurationError, match="'r9' is not in team"):
        inference_spec(team, 'r9', 'g1_walk', shares=False)


def test_one_robot_of_the_team_can_be_started_alone(team: Team) -> None:
    (spec,) = process_specs(team, FILE, DATA, robots=['g1_3'])
    assert spec.robot == 'g1_3'
    with pytest.raises(ConfigurationError, match=r"'g1_9' is not in team 'warehouse'.*g1_1"):
        process_specs(team, FILE, DATA, robots=['g1_9'])


@pytest.mark.parametrize(
    ('network', 'inherited', 'expected'),
    [
        ('localhost', {}, 'LOCALHOST'),
        ('subnet', {}, 'SUBNET'),
        ('localhost', {'ROS_AUTOMATIC_DISCOVERY_RANGE': 'OFF'}, None),
    ],
)
def test_discovery_reaches_as_far_as_the_team_file_says(
    team: Team, network: str, inherited: dict[str, str], expected: str | None
) -> None:
    wanted = team.model_copy(update={'network': network})
    spec = process_specs(wanted, FILE, DATA, domain_id=42, inherited=inherited)[0]
    assert spec.environment.get('ROS_AUTOMATIC_DISCOVERY_RANGE') == expected
    assert spec.environment['ROS_DOMAIN_ID'] == '42'


def test_parameters_reach_every_robot(team: Team) -> None:
    for spec in process_specs(team, FILE, DATA, parameter_file=Path('robot.yaml')):
        position = spec.arguments.index('--params-file')
        assert position > spec.arguments.index('--ros-args')
        assert spec.arguments[position + 1] == 'robot.yaml'


@pytest.mark.parametrize('how', [{'simulator': SimulatorOptions()}, {'use_sim_time': True}])
def test_neither_shell_nor_team_file_widens_a_simulation(team: Team, how: dict) -> None:
    wide = team.model_copy(update={'network': 'subnet'})
    shell = {'ROS_AUTOMATIC_DISCOVERY_RANGE': 'SUBNET', 'ROS_DISCOVERY_SERVER': '127.0.0.2'}
    for spec in process_specs(wide, FILE, DATA, dashboard_port=7000, inherited=shell, **how):
        assert spec.environment['ROS_AUTOMATIC_DISCOVERY_RANGE'] == 'LOCALHOST'
        assert spec.environment['ROS_DISCOVERY_SERVER'] == ''
