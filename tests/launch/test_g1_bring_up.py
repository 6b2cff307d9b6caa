# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The launch file of `muster init --robot unitree_g1`, checked with stand-ins for `launch`."""

import json
from pathlib import Path

import numpy as np
import pytest
import stand_ins
from click.testing import CliRunner

from muster.cli.main import cli
from muster.ros.skills.transform_tree import from_angles
from muster.runtime.files.team_file import read_team
from muster.scenarios.runs import name_check
from muster_sim.ros.g1_drivers_port import BODY, CAMERA_LINK, FIXED
from muster_sim.sensors.g1_head import IMU

ABSOLUTE = {
    'fast_lio': {
        *('/Odometry', '/cloud_registered', '/cloud_registered_body', '/cloud_effected'),
        *('/Laser_map', '/path', '/tf'),
    },
    'realsense2_camera': {'/tf', '/tf_static'},
    'tf2_ros': {'/tf_static'},
    'livox_ros_driver2': set(),
}
"""The topics that each driver's source names without a namespace."""


@pytest.fixture
def launch(monkeypatch, tmp_path):
    """Returns the processes by the name of their package or module."""
    folder = tmp_path / 'lab'
    assert CliRunner().invoke(cli, ['init', str(folder), '--robot', 'unitree_g1']).exit_code == 0
    monkeypatch.setattr(name_check, 'require_not_running', lambda robots, environment: None)
    monkeypatch.setattr(
        'ament_index_python.packages.get_package_share_directory',
        lambda package: stand_ins.FOLDER.parent if package == 'muster' else package,
    )

    def described(**arguments):
        found = stand_ins.expand(folder / 'robot.launch.py', arguments, stand_ins.LaunchContext())
        return {x.cmd[2] if x.cmd[1:2] == ['-m'] else x.cmd[0]: x for x in found}

    with stand_ins.installed(monkeypatch):
        yield described


def drivers(processes):
    return {name.partition('/')[0]: one for name, one in processes.items()}


@pytest.mark.parametrize(('above', 'namespace'), [('', '/g1_2'), ('/hall', '/hall/g1_2')])
def test_no_driver_shares_a_topic_with_another_robot(launch, above, namespace):
    found = drivers(launch(robot='g1_2', namespace=above))
    for package, topics in ABSOLUTE.items():
        node = found[package]
        assert node.namespace == namespace
        assert not [one for one in topics if node.remappings[one].startswith('/')]
    fast_lio = found['fast_lio']
    assert fast_lio.remappings['/Odometry'] == 'odom'
    assert fast_lio.remappings['/cloud_registered_body'] == 'points'
    assert not [x for name, x in fast_lio.parameters.items() if 'topic' in name and x[0] == '/']
    assert json.loads(Path(found['livox_ros_driver2'].parameters['user_config_path']).read_text())


def test_the_stop_test_gets_the_drivers_and_the_walking_service_without_muster(launch):
    whole, bare = launch(robot='g1_1'), launch(robot='g1_1', only_drivers='true')
    assert whole.keys() - bare.keys() == {'muster/muster_robot', 'muster/muster_inference'}
    for processes in (whole, bare):
        assert {'unitree_g1', '__ns:=/g1_1'} <= {*processes['muster.ros.bodies'].cmd}


def test_the_files_state_the_mounts_that_the_simulated_robot_has(launch, tmp_path):
    words = drivers(launch(robot='g1_1'))['tf2_ros'].cmd[1:]
    given = {name[2:]: value for name, value in zip(words[::2], words[1::2], strict=True)}
    assert (given.pop('frame-id'), given.pop('child-frame-id')) == (BODY, CAMERA_LINK)
    stated = from_angles(**{name: float(value) for name, value in given.items()})
    np.testing.assert_allclose(stated, FIXED[BODY, CAMERA_LINK], atol=0.002)
    for robot in read_team(tmp_path / 'lab/team.yaml')[0].robots:
        stated = from_angles(**robot.odometry_mount.model_dump())
        np.testing.assert_allclose(stated, from_angles(z=0.75) @ IMU, atol=0.03)
