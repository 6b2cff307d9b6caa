# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The launch files, where `ros2 launch` is installed: they start what `muster up` starts."""

from __future__ import annotations

from pathlib import Path
from typing import Any

import pytest

from muster.core.types import ConfigurationError
from muster.runtime.files.share import share_folder

launch_ros = pytest.importorskip('launch_ros')
launch = pytest.importorskip('launch')


def nodes(file: str, **arguments: str) -> list[Any]:
    """The node actions of a launch file, those of included files left out."""
    return [one for one in actions(file, **arguments) if isinstance(one, launch_ros.actions.Node)]


def actions(file: str, **arguments: str) -> list[Any]:
    """What a launch file does."""
    from launch.actions import DeclareLaunchArgument, OpaqueFunction
    from launch.launch_description_sources import get_launch_description_from_python_launch_file

    path = str(share_folder() / 'launch' / file)
    context = launch.LaunchContext()
    context.extend_locals({'current_launch_file_path': path})
    context.launch_configurations.update(arguments)
    found = []
    for entity in get_launch_description_from_python_launch_file(path).entities:
        if isinstance(entity, DeclareLaunchArgument | OpaqueFunction):
            found += entity.visit(context) or []
    return found


def test_the_team_is_one_process_per_robot(tmp_path: Path) -> None:
    robots = nodes('team.launch.py', data=str(tmp_path))
    assert [robot.node_executable for robot in robots] == ['muster_robot'] * 4
    assert {robot.node_package for robot in robots} == {'muster'}


def test_a_robot_starts_only_itself(tmp_path: Path) -> None:
    assert len(nodes('team.launch.py', robot='g1_2', data=str(tmp_path))) == 1
    with pytest.raises(ConfigurationError, match='g1_9'):
        nodes('team.launch.py', robot='g1_9', data=str(tmp_path))


def test_the_models_of_a_robot_are_a_process_of_their_own() -> None:
    (models,) = nodes('inference.launch.py', robot='g1_2')
    assert models.node_executable == 'muster_inference'


def test_a_simulated_team_has_a_world_first(tmp_path: Path) -> None:
    (simulator,) = nodes('sim.launch.py', data=str(tmp_path), seed='7')
    assert simulator.node_executable == 'muster_sim'


def test_simulated_robots_can_each_have_a_detector(tmp_path: Path) -> None:
    _, _, *detectors = actions('sim.launch.py', data=str(tmp_path), team='trio', detector='mine')
    given = [dict(one.launch_arguments) for one in detectors]
    assert [one['robot'] for one in given] == ['g1_1', 'g1_2', 'g1_3']
    assert {(one['ladder'], one['use_sim_time']) for one in given} == {('mine', 'true')}


def test_a_scenario_in_gazebo_brings_its_own_team(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr('shutil.which', lambda name: name)
    *_, team, player = actions('gazebo.launch.py', scenario='partition', bridge='true')
    assert dict(team.launch_arguments)['team'].endswith('five.yaml')
    assert [word[0].text for word in player.cmd[1:4]] == ['submit-all', 'partition', '--faults']


def test_the_tools_of_open_rmf_are_served_by_the_command() -> None:
    (adapter,) = actions('open_rmf.launch.py', fleet='humanoids', beside_dispatcher='true')
    typed = [''.join(part.text for part in word) for word in adapter.cmd[1:]]
    assert typed == ['open-rmf', '--fleet=humanoids', '--level=L1', '--beside-dispatcher']
