# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A description with wrong numbers, or one that faces the wrong way, does not pass in silence."""

import contextlib
import math
import re

import pytest
import yaml

from muster.core.types import ConfigurationError
from muster.runtime.files.text_file import InputWarning
from muster.sites.checking import check_file
from muster_sim.fitting.draft import draft_model
from muster_sim.setup_file import read_setup
from muster_sim.world import World

from .test_robot_models import write_team

pytestmark = pytest.mark.physics


def part(name, parent, origin='', kind='revolute', size='0.24 0.1 0.04'):
    return (
        f'<link name="{name}"><inertial><mass value="2"/>'
        '<inertia ixx="0.1" iyy="0.1" izz="0.1" ixy="0" ixz="0" iyz="0"/></inertial><collision>'
        f'<origin xyz="0.05 0 0"/><geometry><box size="{size}"/></geometry></collision></link>'
        f'<joint name="{name}" type="{kind}"><parent link="{parent}"/><child link="{name}"/>'
        f'<origin {origin}/><axis xyz="0 1 0"/><limit effort="9" velocity="9"/></joint>'
    )


def biped(yaw=0.0, feet=('l_foot', 'r_foot')):
    trunk = part('trunk', 'base', f'rpy="0 0 {yaw}"', 'fixed', '0.2 0.3 0.6')
    left, right = (
        part(x, 'trunk', f'xyz="0 {y} -0.8"') for x, y in zip(feet, (0.1, -0.1), strict=True)
    )
    return f'<link name="base"/>{trunk}{left}{right}'


def describe(folder, content):
    folder.mkdir(exist_ok=True)
    (folder / 'a.urdf').write_text(f'<robot name="a">{content}</robot>')


def drafted(folder, content):
    describe(folder, content)
    (folder / 'model.yaml').write_text(text := draft_model(folder, urdf='a.urdf'))
    return yaml.safe_load(text)


@pytest.mark.parametrize(
    ('turns', 'feet'),
    [(2, ('l_foot', 'r_foot')), (1, ('LeftFoot', 'RightFoot')), (2, ('port', 'starboard'))],
)
def test_the_remedy_for_a_turned_robot_gives_the_right_draft(tmp_path, turns, feet):
    content = biped(turns * math.pi / 2, feet)
    with pytest.warns(InputWarning) as warned, contextlib.suppress(ConfigurationError):
        drafted(tmp_path, content)
    remedy = re.search('<link.*', str(warned[0].message))[0]
    turned, plain = tmp_path / 'turned', tmp_path / 'plain'
    assert drafted(turned, content + remedy)['feet'] == drafted(plain, biped(0, feet))['feet']
    assert not check_file(plain / 'model.yaml').findings
    describe(plain, content)
    assert check_file(plain / 'model.yaml').findings


@pytest.mark.parametrize(
    ('old', 'new'),
    [
        ('value="2"', 'value="nan"'),
        ('value="2"', 'value="-2"'),
        ('value="2"', 'value="2,5"'),
        ('ixx="0.1"', 'ixx="inf"'),
        ('size="0.24 0.1 0.04"', 'size="0.24 0.1"'),
        ('xyz="0 1 0"', 'xyz="0 0 0"'),
        ('velocity="9"', 'velocity="NaN"'),
    ],
)
def test_a_wrong_number_is_named_with_its_link_or_joint(tmp_path, old, new):
    drafted(tmp_path, biped())
    describe(tmp_path, new.join(biped().rsplit(old, 1)))
    (finding,) = check_file(tmp_path / 'model.yaml').findings
    assert 'r_foot' in finding.message and new in finding.message


def test_a_chain_beyond_the_limit_is_refused(tmp_path):
    chain = (part(f'n{n}', f'n{n - 1}' if n else 'trunk', kind='fixed') for n in range(300))
    with pytest.raises(ConfigurationError, match='200'):
        drafted(tmp_path, biped() + ''.join(chain))


def test_a_simulation_warns_of_a_wrong_number_and_runs(tmp_path):
    drafted(tmp_path, biped())
    describe(tmp_path, biped().replace('velocity="9"', 'velocity="9,5"'))
    team = write_team(tmp_path, {'model': str(tmp_path / 'model.yaml'), 'tier': 'kinematic'})
    with pytest.warns(InputWarning, match='9,5'):
        setup = read_setup(str(team), None, 0, 8.0)
    with contextlib.closing(World(setup)) as world:
        world.step()
        assert world.robots.position[0, 2] > 0.5
