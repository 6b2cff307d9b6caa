# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The scene for Gazebo, read back by the library that Gazebo reads it with."""

from __future__ import annotations

import os
import subprocess
import xml.etree.ElementTree as Xml
from pathlib import Path

import pytest
import yaml
from click.testing import CliRunner

from muster.cli.main import cli
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.gazebo import find_python
from muster_sim.gazebo.sdf import world_sdf

from .stage import open_floor

pytestmark = pytest.mark.real_time


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    result = CliRunner().invoke(cli, ['sim', 'gazebo', 'warehouse', '-o', str(tmp_path)])
    assert result.exit_code == 0, result.output
    return tmp_path


def test_everything_of_the_world_and_every_robot_is_a_model(folder: Path) -> None:
    team, world = read_team(find_config('warehouse', 'teams'))
    scene = Xml.parse(folder / 'warehouse.sdf').getroot()
    models = {model.get('name') for model in scene.iter('model')}
    assert {robot.name for robot in team.robots} <= models
    assert {thing.name for thing in (*world.boxes, *world.parcels)} <= models
    assert len(models) == 1 + len((*world.walls, *world.boxes, *world.parcels, *team.robots))


def test_what_the_bridge_carries_is_what_the_bodies_publish_and_take(folder: Path) -> None:
    links = yaml.safe_load((folder / 'bridge.yaml').read_text())
    assert {one['ros_topic_name'] for one in links if one['direction'] == 'GZ_TO_ROS'} >= {
        '/clock',
        '/g1_1/odom',
        '/g1_4/odom',
    }
    commands = [one['gz_topic_name'] for one in links if one['direction'] == 'ROS_TO_GZ']
    assert commands == [f'/model/g1_{number}/cmd_vel' for number in (1, 2, 3, 4)]


@pytest.mark.soak
@pytest.mark.parametrize('team', ['warehouse', 'platform', 'lobby'])
def test_the_scene_is_valid_sdformat(team: str, tmp_path: Path) -> None:
    if (python := find_python(os.environ)) is None:
        pytest.skip('Gazebo is not installed: see docs/reference/simulators.md#gazebo')
    result = CliRunner().invoke(cli, ['sim', 'gazebo', team, '-o', str(tmp_path)])
    assert result.exit_code == 0, result.output
    checked = subprocess.run(
        [python.with_name('gz'), 'sdf', '--check', str(tmp_path / f'{team}.sdf')],
        env={**os.environ, 'PATH': f'{python.parent}{os.pathsep}{os.environ["PATH"]}'},
        capture_output=True,
        text=True,
        check=False,
    )
    assert 'Valid.' in checked.stdout, checked.stdout + checked.stderr


def test_a_world_of_the_user_keeps_what_gazebo_reads(tmp_path):
    """Gazebo compares prefixes as text, whether they are declared or not."""
    own = '<physics gz:type="a" ignition:type="b" />'
    (path := tmp_path / 'own.sdf').write_text(
        f'<!-- gz sim --levels --><sdf xmlns:gz="urn:gz"><world name="w">{own}'
        '<plugin><![CDATA[<!-- kept -->]]></plugin></world></sdf>'
    )
    text = world_sdf(open_floor(), [], path)
    assert own in text and '-- kept --' in text


@pytest.mark.parametrize('plugin', ['gazebo_ros_state', 'ignition::gazebo::systems::Physics'])
def test_a_world_with_a_plugin_of_an_older_gazebo_has_physics_once(tmp_path, plugin):
    (path := tmp_path / 'own.sdf').write_text(
        f'<sdf><world name="w"><plugin name="{plugin}" filename="old.so"/></world></sdf>'
    )
    assert world_sdf(open_floor(), [], path).count('systems::Physics') == 1
