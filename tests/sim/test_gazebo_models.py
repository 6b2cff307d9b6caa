# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What muster works out for Gazebo, checked without Gazebo: models, and the forces of holds."""

from dataclasses import replace

import numpy as np
import pytest

from muster_sim.bodies.robot_model import model_of
from muster_sim.physics.bullet import Bullet
from muster_sim.physics.engine import GRAVITY, MAP, ORIGIN, Hold, Role, Solid
from muster_sim.physics.gazebo.holds import LinkState, carrying, leading
from muster_sim.physics.gazebo.models import robot_model, solid_model
from muster_sim.walking.policy_file import PolicyFile

STEP_S = 0.02 / 3


def still(mass, *at):
    return LinkState(mass, 0.02 * np.eye(3), np.array(at), np.eye(3), np.zeros(3), np.zeros(3))


def mask(role, loose_before=0):
    model = solid_model('a', Solid(role, (1, 1, 1), ORIGIN, mass_kg=1.0), loose_before)
    return int(model.sdf.findtext('.//collide_bitmask', '0'))


def test_each_role_touches_what_it_should():
    model = model_of('unitree_g1')
    robot, _ = robot_model('r', model, PolicyFile.of(model), ORIGIN, 0.8, False)
    (of_robot,) = {int(one.text) for one in robot.sdf.iter('collide_bitmask')}
    assert {role for role in Role if mask(role) & of_robot} == {Role.FIXED, Role.MOVED}
    assert {role for role in Role if mask(role) & mask(Role.LOOSE, 1)} == {Role.FIXED}


@pytest.mark.parametrize('name', ['unitree_g1', 'booster_t1'])
def test_both_engines_make_the_same_skeleton_of_a_model(name):
    model = model_of(name)
    policy, bullet = PolicyFile.of(model), Bullet()
    _, expected = bullet.add_robot('r', model, policy, ORIGIN, 0.8)
    _, found = robot_model('r', model, policy, ORIGIN, 0.8, False)
    assert found.effort_limit == expected.effort_limit
    assert found.base_center == pytest.approx(expected.base_center)
    named = [
        (
            [one.link_names[link] for link in (*one.joints, *one.feet, one.torso)],
            [round(one.masses[link], 6) for link in (-1, *one.joints)],
        )
        for one in (found, expected)
    ]
    assert named[0] == named[1]


@pytest.mark.parametrize('may_turn', [False, True])
@pytest.mark.parametrize(('mass', 'is_lifted'), [(0.1, True), (8.0, True), (20.0, False)])
def test_a_hold_lifts_what_its_force_can_bear(mass, is_lifted, may_turn):
    hold = Hold(0, 0, 1, (0.3, 0.0, 0.0), ORIGIN, may_turn=may_turn)
    hand, load = still(8.0, 0.0, 0.0, 1.0), still(mass, 0.3, 0.0, 0.95)
    for _ in range(300):
        on_robot, on_load = carrying(hold, 150.0, hand, load)
        velocity = load.velocity + STEP_S * (on_load.force / mass - (0.0, 0.0, GRAVITY))
        load = replace(load, velocity=velocity, at=load.at + STEP_S * velocity)
    assert (abs(load.at[2] - 1.0) < 0.015) == is_lifted
    assert on_robot.force == pytest.approx((0.0, 0.0, -min(150.0, mass * GRAVITY)), abs=0.01)


def test_a_robot_that_is_held_where_it_is_weighs_nothing():
    links = [still(2.0, 0.0, 0.1, 0.3), still(30.0, 0.0, 0.0, 0.8)]
    wrenches = leading(Hold(0, -1, MAP, ORIGIN, (0.0, 0.0, 0.8)), 1500.0, links)
    assert [one.force[2] for one in wrenches] == pytest.approx([2 * GRAVITY, 30 * GRAVITY])
    far = leading(Hold(0, -1, MAP, ORIGIN, (0.0, 0.0, 5.0)), 1500.0, links)
    assert sum(one.force[2] for one in far) == pytest.approx(1500.0)
