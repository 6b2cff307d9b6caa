# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot model of the user's: drafted, checked, measured, and simulated beside others.

The walking one is a G1 whose wrists are fixed, so it has six joints fewer than the shipped models.
"""

import xml.etree.ElementTree as Xml
from contextlib import closing

import numpy as np
import onnx
import pytest
import yaml
from click.testing import CliRunner
from onnx import numpy_helper

from muster.cli.main import cli
from muster.core.types import ConfigurationError
from muster.runtime.faults.failures import Failure
from muster.runtime.files.robots.assets import Asset
from muster.runtime.files.robots.urdf import Urdf, movable_joints
from muster.runtime.files.team_file import read_team
from muster.sites.checking import check_file
from muster_sim.models import UNITREE_G1
from muster_sim.setup_file import read_setup
from muster_sim.simulation_setup import RobotStart, Setup
from muster_sim.walking.networks import RowNetwork
from muster_sim.world import World

from .stage import open_floor

pytestmark = pytest.mark.physics

STICK = """<robot name="stick" xmlns:xacro="http://www.ros.org/wiki/xacro">
  <xacro:arg name="leg" default="0.8"/>
  <xacro:include filename="$(find stick_parts)/part.xacro"/>
  <link name="world"/><link name="base"/>
  <joint name="free" type="floating"><parent link="world"/><child link="base"/></joint>
  <xacro:part name="trunk" parent="base" type="fixed" at="0 0 0.3" size="0.2 0.4 0.6" z="0"/>
  <xacro:part name="port" parent="trunk" type="revolute" at="0 0.1 -0.3"
    size="0.2 0.1 $(arg leg)" z="${-$(arg leg) / 2}"/>
  <xacro:part name="starboard" parent="trunk" type="revolute" at="0 -0.1 -0.3"
    size="0.2 0.1 $(arg leg)" z="${-$(arg leg) / 2}"/>
</robot>"""
PART = """<robot xmlns:xacro="http://www.ros.org/wiki/xacro">
  <xacro:macro name="part" params="name parent type at size z">
    <link name="${name}">
      <inertial><mass value="5"/>
        <inertia ixx="0.1" iyy="0.1" izz="0.1" ixy="0" ixz="0" iyz="0"/></inertial>
      <collision><origin xyz="0 0 ${z}"/><geometry><box size="${size}"/></geometry></collision>
    </link>
    <joint name="${name}_joint" type="${type}">
      <parent link="${parent}"/><child link="${name}"/><origin xyz="${at}"/><axis xyz="0 1 0"/>
      <limit effort="100" velocity="10" lower="-1" upper="1"/>
    </joint>
  </xacro:macro>
</robot>"""


def muster(*words):
    result = CliRunner().invoke(cli, [str(one) for one in words])
    assert result.exit_code == 0, result.output
    return result.stdout


def write_team(folder, *robots):
    entries = [
        {'name': f'r{n}', 'start': [-4.8, 3.4 - 2 * n, 0]} | x for n, x in enumerate(robots)
    ]
    team = {'team': 't', 'world': 'warehouse', 'robots': entries, 'skills': {'go_to': {}}}
    (folder / 'team.yaml').write_text(yaml.safe_dump(team))
    return folder / 'team.yaml'


@pytest.fixture(scope='module')
def stick(tmp_path_factory):
    """A model from xacro, with two joints and no policy."""
    folder = tmp_path_factory.mktemp('my robot')
    (folder / 'parts').mkdir()
    (folder / 'parts' / 'part.xacro').write_text(PART)
    (folder / 'stick.xacro').write_text(STICK)
    options = '--package', f'stick_parts={folder / "parts"}', '--xacro-arg', 'leg=1.0'
    muster('sim', 'robot', 'draft', folder / 'stick.xacro', *options, '-o', folder / 'stick.yaml')
    return folder / 'stick.yaml'


@pytest.fixture(scope='module')
def walker(tmp_path_factory):
    """The included policy, with a layer before and behind it that leave out the wrists."""
    folder, gait = tmp_path_factory.mktemp('walker'), UNITREE_G1.gait
    robot = UNITREE_G1.description.read()
    for name, joint in movable_joints(robot).items():
        joint.set('type', 'fixed' if 'wrist' in name else 'revolute')
    Xml.ElementTree(robot).write(folder / 'walker.urdf')
    kept = np.array(['wrist' not in one.name for one in gait.joints])
    fields = gait.model_dump(mode='json', exclude_defaults=True)
    fields['joints'] = [one for one in fields['joints'] if 'wrist' not in one['name']]
    (folder / 'gait.yaml').write_text(yaml.safe_dump(fields))
    seen = np.concatenate([kept, [True] * 8, kept, kept, [True] * 5])
    policy = onnx.load(UNITREE_G1.policy.locate())
    graph, inner = policy.graph, (policy.graph.input[0].name, policy.graph.output[0].name)
    for name, matrix in (('widen', np.eye(100)[seen]), ('narrow', np.eye(29)[:, kept])):
        graph.initializer.append(numpy_helper.from_array(matrix.astype('f4'), name))
    graph.node.insert(0, onnx.helper.make_node('MatMul', ['seen', 'widen'], [inner[0]]))
    graph.node.append(onnx.helper.make_node('MatMul', [inner[1], 'narrow'], ['done']))
    for tensor, name, size in ((graph.input[0], 'seen', 82), (graph.output[0], 'done', 23)):
        tensor.name, tensor.type.tensor_type.shape.dim[1].dim_value = name, size
    onnx.save(policy, folder / 'walker.onnx')
    options = '--gait', folder / 'gait.yaml', '--policy', folder / 'walker.onnx'
    muster('sim', 'robot', 'draft', folder / 'walker.urdf', *options, '-o', folder / 'walker.yaml')
    return folder / 'walker.yaml'


@pytest.mark.parametrize(('depth', 'fingers', 'limit'), [(2000, 0, '500'), (0, 126, '127')])
def test_a_description_beyond_a_limit_is_refused_by_name(stick, tmp_path, depth, fingers, limit):
    packages = (('stick_parts', stick.parent / 'parts'),)
    robot = Urdf('stick.xacro', stick.parent, packages).read()
    parts = robot.find("link[@name='port']"), robot.find("joint[@name='port_joint']")
    finger = ''.join(Xml.tostring(one, 'unicode') for one in parts)
    added = ''.join(finger.replace('"port', f'"finger{n}') for n in range(fingers))
    added += '<a>' * depth + '</a>' * depth
    path = tmp_path / 'large.urdf'
    path.write_text(Xml.tostring(robot, 'unicode').replace('</robot>', f'{added}</robot>'))
    result = CliRunner().invoke(cli, ['sim', 'robot', 'draft', str(path)])
    assert result.exit_code == 2
    assert f' {limit}' in result.stderr


def test_a_draft_has_the_measures_of_its_robot(stick, walker):
    drafted = yaml.safe_load(stick.read_text())
    assert (drafted['feet']['left'], drafted['feet']['right']) == ('port', 'starboard')
    assert (drafted['base_height_m'], drafted['height_m']) == pytest.approx((1.0, 1.6), abs=0.015)
    drafted = yaml.safe_load(walker.read_text())
    assert (drafted['feet']['left'], drafted['feet']['right']) == UNITREE_G1.feet
    assert drafted['base_height_m'] == pytest.approx(UNITREE_G1.start_height, abs=0.03)
    assert drafted['hands']['link'] == 'torso_link'
    assert not check_file(stick).findings and not check_file(walker).findings


def test_a_robot_has_the_size_and_battery_of_its_model_unless_it_states_its_own(stick, tmp_path):
    model = stick.with_name('with_battery.yaml')
    model.write_text(stick.read_text() + 'battery_j: 1.0e+6\n')
    own = {'body': {'height_m': 2.0}, 'motion': {'battery_j': 5.0}}
    team, _ = read_team(
        write_team(tmp_path, {'model': str(model)}, {'model': str(model)} | own, {})
    )
    assert [team.motion_of(one).battery_j for one in team.robots] == [1e6, 5.0, 3e6]
    heights = [team.body_of(one).height_m for one in team.robots]
    assert heights == pytest.approx([1.6, 2.0, 1.2], abs=0.015)


def test_a_model_without_a_policy_is_simulated_only_kinematically(stick, tmp_path):
    team = write_team(tmp_path, {'model': str(stick)})
    assert 'no_walking_policy' in [one.rule for one in check_file(team).findings]
    with pytest.raises(ConfigurationError, match='tier: kinematic'):
        read_setup(str(team), None, 0, 8.0)


def test_models_with_different_joints_walk_in_one_scene(stick, walker):
    starts = (
        RobotStart('walker', (0, 0, 0), model=str(walker)),
        RobotStart('t1', (0, 2, 0), model='booster_t1'),
        RobotStart('stick', (0, 4, 0), model=str(stick), tier='kinematic'),
    )
    with closing(World(Setup(open_floor(), starts))) as world:
        assert [len(one) for one in world.robots.joint_names] == [23, 29, 2]
        for _ in range(200):
            world.command_all([(0.5, 0, 0)] * 3)
            world.step()
        state = world.snapshot()
    assert state.position[:, 0] == pytest.approx([1.9] * 3, abs=0.4)
    assert not state.is_fallen.any()
    assert state.angles[0, :23].any() and not state.angles[0, 23:].any()


@pytest.mark.parametrize(
    'failure',
    [
        Failure('walker', 'push', severity=60),
        Failure('walker', 'torque_loss', severity=0.9, duration_s=2),
        Failure('walker', 'locked_joint', duration_s=2),
        Failure('walker', 'sensor_bias', sensor='joints', duration_s=2),
        Failure('walker', 'poisoned_weights', duration_s=1),
    ],
    ids=lambda one: one.failure,
)
def test_a_failure_takes_effect_in_a_model_with_fewer_joints(walker, failure):
    starts = RobotStart('walker', (0, 0, 0), model=str(walker)), RobotStart('g1', (0, 3, 0))
    with closing(World(Setup(open_floor(), starts))) as world:
        verdicts = []
        for tick in range(300):
            world.command_all([(0.4, 0, 0)] * 2)
            if tick == 30:
                world.submit(1, failure)
            world.step()
            if verdicts := world.verdicts():
                break
        ((_, verdict),) = verdicts
        assert verdict.has_bitten, verdict.detail
        assert not world.is_down[1]


@pytest.mark.slow
def test_a_walk_is_measured_for_the_team_file(walker):
    found = yaml.safe_load(muster('sim', 'robot', 'measure', walker))
    assert found['tracking'][0] == pytest.approx(UNITREE_G1.gait.tracking[0], abs=0.12)
    assert 0.45 < found['motion']['speed'] < 0.65
    assert found['motion']['walking_w'] > found['motion']['idle_w'] > 100
    assert 0.2 < found['body']['deceleration'] <= 0.8


def test_a_recurrent_policy_keeps_a_state_for_each_robot(tmp_path):
    graph = """<ir_version: 8, opset_import: ["" : 17]>
        g (float[1, 1] x, float[1, 1] h) => (float[1, 1] y, float[1, 1] next) {
        y = Add(x, h)  next = Identity(y) }"""
    onnx.save(onnx.parser.parse_model(graph), tmp_path / 'sum.onnx')
    network, given = RowNetwork(Asset.of('sum.onnx', tmp_path)), np.array([[1], [10]], 'f4')
    network.answer(given)
    network.restart(1)
    assert network.answer(given).tolist() == [[2], [10]]


def test_a_mesh_is_found_in_its_ros_package(tmp_path, monkeypatch):
    mesh = '<collision><geometry><mesh filename="package://parts/a.stl"/></geometry></collision>'
    (tmp_path / 'a.urdf').write_text(f'<robot><link name="a">{mesh}</link></robot>')
    (installed := tmp_path / 'install' / 'share' / 'parts').mkdir(parents=True)
    (installed / 'a.stl').touch()

    def found(*packages):
        return Urdf('a.urdf', tmp_path, packages).read().find('.//mesh').get('filename')

    assert found() == 'package://parts/a.stl'
    assert found(('parts', installed)) == str(installed / 'a.stl')
    monkeypatch.setenv('AMENT_PREFIX_PATH', str(tmp_path / 'install'))
    assert found() == str(installed / 'a.stl')


@pytest.mark.parametrize(
    ('change', 'words'),
    [
        ({'urdf': 'nowhere.urdf'}, 'there is no file'),
        ({'urdf': 'gait.yaml'}, 'is not XML'),
        ({'feet': {'left': 'paw', 'right': 'pelvis'}}, 'left_ankle_roll_link'),
        ({'hands': {'link': 'head_link'}}, 'hands.link'),
        ({'gait': 'unitree_g1'}, 'no movable joint left_wrist_roll_joint'),
        ({'gait': 'unitree_rl_gym_g1'}, 'the gait gives (1, 47)'),
        ({'gait': 'walker.yaml'}, 'a gait file is needed'),
        ({'armatures': {'tail': 0.1}}, 'no movable joint tail'),
        ({'policies': [{'name': 'a', 'model': 'walker.urdf'}]}, 'policies[0].model'),
        ({'base_height_m': -1}, 'base_height_m'),
    ],
)
def test_check_names_what_is_wrong_with_a_model_and_its_team(walker, tmp_path, change, words):
    changed = walker.with_name(f'{tmp_path.name}.yaml')
    changed.write_text(yaml.safe_dump(yaml.safe_load(walker.read_text()) | change))
    team = write_team(tmp_path, {'model': str(changed)})
    for path in (changed, team):
        assert any(words in one.message for one in check_file(path).findings)
    with pytest.raises(ConfigurationError):
        read_setup(str(team), None, 0, 8.0)


def test_xacro_finds_a_package_beside_its_own_or_names_it(tmp_path):
    for name, file, text in (('stick', 'a.xacro', STICK), ('stick_parts', 'part.xacro', PART)):
        (tmp_path / name).mkdir()
        (tmp_path / name / file).write_text(text)
        (tmp_path / name / 'package.xml').write_text(f'<package><name>{name}</name></package>')
    assert len(movable_joints(Urdf('stick/a.xacro', tmp_path).read())) == 2
    (tmp_path / 'stick_parts' / 'package.xml').unlink()
    with pytest.raises(ConfigurationError, match='--package stick_parts=FOLDER'):
        Urdf('stick/a.xacro', tmp_path).read()


def test_a_description_may_have_dashes_in_a_comment(tmp_path):
    (tmp_path / 'a.urdf').write_text('<robot><!---- legs ----><link name="a"/></robot>')
    assert len(Urdf('a.urdf', tmp_path).read()) == 1


def test_only_the_joints_of_a_gait_need_a_torque_limit(walker, tmp_path):
    robot = Xml.parse(walker.with_suffix('.urdf'))
    model = walker.with_name('without_torque.yaml')
    model.write_text(walker.read_text().replace('walker.urdf', str(tmp_path / 'a.urdf')))

    def findings_without_torque(name):
        joint = robot.find(f'joint[@name="{name}"]')
        joint.set('type', 'revolute')
        joint.find('limit').set('effort', '0')
        robot.write(tmp_path / 'a.urdf')
        return check_file(model).findings

    assert not findings_without_torque('left_wrist_roll_joint')
    starts = (RobotStart('a', (0, 0, 0), model=str(model)),)
    with closing(World(Setup(open_floor(), starts))) as world:
        assert world.robots.effort_limit.all()
    (finding,) = findings_without_torque('left_knee_joint')
    assert 'left_knee_joint of the gait has no torque' in finding.message
