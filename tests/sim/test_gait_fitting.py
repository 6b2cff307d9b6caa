# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gaits are drafted from Isaac Lab's files, and fitted to policies that follow commands badly."""

from __future__ import annotations

import numpy as np
import pytest
import yaml
from click.testing import CliRunner

from muster.cli.main import cli
from muster.core.types import ConfigurationError
from muster.runtime.files.gait_file import GaitFile
from muster_sim.fitting import measure
from muster_sim.models import UNITREE_G1
from muster_sim.walking.command_shaper import CommandShaper

pytestmark = pytest.mark.physics

DEPLOY = """
joint_ids_map: [0, 2, 1]
step_dt: 0.01
stiffness: [100, 150, 100]
damping: [2, 2, 2]
default_joint_pos: [0, 0, 0.3]
actions:
  JointPositionAction:
    scale: [0.5, 0.5, 0.5]
    offset: [0, 0, 0.3]
    joint_ids: !!python/object/apply:builtins.slice [null, null, null]
observations:
  joint_vel_rel: {params: {}, clip: [-9, 9], scale: [0.1, 0.1, 0.1], history_length: 2}
"""
ENVIRONMENT = """
sim: {dt: 0.005}
decimation: 2
scene:
  robot:
    init_state: {joint_pos: {.*_knee: 0.3}}
    actuators:
      legs: {joint_names_expr: [.*], stiffness: {.*_hip: 100, .*_knee: 150}, damping: 2}
actions:
  legs: {class_type: 'mdp:JointPositionAction', scale: 0.5, use_default_offset: true}
observations:
  policy:
    history_length: 2
    height_scan: null
    speeds: {func: 'mdp:joint_vel_rel', scale: 0.1, clip: !!python/tuple [-9, 9]}
"""
DESCRIPTORS = """
scene: {dt: 0.01}
articulations:
  robot:
    joint_names: [l_hip, r_hip, l_knee]
    default_joint_pos: [0, 0, 0.30000001192]
    default_joint_stiffness: [100, 100, 150]
    default_joint_damping: [2, 2, 2]
actions: [{full_path: mdp.JointPositionAction, scale: 0.5, offset: [0, 0, 0.3]}]
observations:
  policy:
  - {name: joint_vel_rel, shape: [3], overloads: {clip: [-9, 9], scale: 0.1, history_length: 2}}
"""


def drafted(folder, text):
    parts = ''.join(
        f'<link name="{name}"/><joint name="{name}" type="continuous">'
        f'<parent link="{parent}"/><child link="{name}"/></joint>'
        for name, parent in {'l_hip': 'base', 'l_knee': 'l_hip', 'r_hip': 'base'}.items()
    )
    (urdf := folder / 'a.urdf').write_text(f'<robot name="a"><link name="base"/>{parts}</robot>')
    (config := folder / 'export.yaml').write_text(text)
    return CliRunner().invoke(cli, ['sim', 'robot', 'gait', str(config), '--urdf', str(urdf)])


@pytest.mark.parametrize('text', [DEPLOY, ENVIRONMENT, DESCRIPTORS], ids=['deploy', 'env', 'io'])
def test_each_export_gives_the_same_gait(text, tmp_path):
    gait = yaml.safe_load(drafted(tmp_path, text).stdout)
    assert (gait['rate_hz'], gait['history'], gait['action_scale']) == (100, 2, 0.5)
    assert gait['observations'] == [{'term': 'joint_vel', 'scale': 0.1, 'clip': [-9, 9]}]
    joints = [tuple(one.values()) for one in gait['joints']]
    assert joints == [('l_hip', 0, 100, 2), ('r_hip', 0, 100, 2), ('l_knee', 0.3, 150, 2)]


@pytest.mark.parametrize(
    'change', [('step_dt', 'dt'), ('0.01', '0'), ('150', 'nan'), ('Position', 'Effort')]
)
def test_an_unusable_export_is_refused(change, tmp_path):
    result = drafted(tmp_path, DEPLOY.replace(*change))
    assert result.exit_code == 2
    assert 'export.yaml' in result.stderr


class LaggingBody:
    """Stands in for the world, with one body whose velocity approaches `response(command)`."""

    def __init__(self, response):
        self.robots, self.is_down, self._response = self, [False], response
        self.torque = self.speeds = np.zeros((1, 1))
        self.restore(np.zeros((2, 1, 3)))

    def save(self):
        return np.array([self.position, self.velocity])

    def restore(self, saved):
        self.position, self.velocity = saved.copy()
        self.rotation_rate = self.velocity

    def shape_commands(self, gait):
        self._shaper = CommandShaper([gait])

    def command_all(self, velocities):
        self._asked = self._shaper.limited(np.array(velocities), np.ones(1))

    def step(self):
        (command,) = self._shaper.compensated(self._asked, self.velocity, self.rotation_rate)
        self.velocity += 0.1 * (self._response(command) - self.velocity)
        self.position += 0.02 * self.velocity

    def close(self):
        pass


def fitted(body, monkeypatch, **fields):
    """Return the gait with the lines that `measure` prints for it."""
    gait = UNITREE_G1.gait.model_dump() | fields
    monkeypatch.setattr(measure, 'World', lambda setup: body)
    monkeypatch.setattr(measure, 'included_gait', lambda model: GaitFile(**gait))
    lines = yaml.safe_load(measure.measure_walk('unitree_g1', 0.6).text())
    return GaitFile(**{name: lines.get(name, value) for name, value in gait.items()})


@pytest.mark.parametrize(
    'response',
    [
        lambda command: 0.8 * command * (np.hypot(*command[:2]) > 0.22 or command[2] > 0.5),
        lambda command: 0.7 * command + (0.11, 0.0, -0.03),
    ],
    ids=['dead_band', 'drift'],
)
def test_a_fitted_gait_follows_what_its_policy_does_not(response, monkeypatch):
    body = LaggingBody(response)
    body.shape_commands(fitted(body, monkeypatch))
    for wanted in [(0, 0, 0), (0.12, 0, 0), (0, -0.12, 0), (0, 0, -0.4), (0.5, 0, 0.2)]:
        body.restore(np.zeros((2, 1, 3)))
        for _ in range(500):
            body.command_all([wanted])
            body.step()
        assert body.position[0] / 10 == pytest.approx(wanted, abs=0.025)


def test_a_limit_is_not_mistaken_for_poor_tracking(monkeypatch):
    gait = fitted(LaggingBody(lambda one: 0.8 * one), monkeypatch, max_command=(0.3, 0.2, 0.4))
    assert (gait.tracking, gait.dead_band) == ((0.8, 0.8, 0.8), (0, 0, 0))


def test_a_policy_that_never_turns_is_refused_and_a_one_sided_one_is_measured(monkeypatch):
    with pytest.raises(ConfigurationError, match='turns right'):
        fitted(LaggingBody(lambda one: one * np.array((1, 1, 0))), monkeypatch)
    gait = fitted(LaggingBody(lambda one: np.maximum(one, (-1, -1, 0))), monkeypatch)
    assert gait.tracking == pytest.approx((1, 1, 1), abs=0.02)
