# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A fall is an incident until its robot is known to be up, or its floor has been cleared."""

import pytest
from tests.virtual_plant import SQUADS, Plant


def incidents(plant, robot):
    return [one for one in plant.client.incidents() if one.subject == robot]


def fall(plant, robot):
    plant.inject('torque_loss', robot, severity=1.0, duration_s=70)
    plant.inject('push', robot, severity=200)
    plant.run_until(lambda: incidents(plant, robot), 10)
    plant.run(3)


def assert_lies(plant, robot, seconds):
    for _ in range(seconds):
        plant.run(1)
        if plant.leader:
            found = [(one.cause, one.priority) for one in incidents(plant, robot)]
            assert found == [('fallen', 'critical')]


@pytest.mark.parametrize('squads', SQUADS)
@pytest.mark.parametrize('leads', [False, True])
def test_it_outlasts_silence_until_the_floor_is_cleared(tmp_path, squads, leads):
    with Plant(tmp_path, squads) as plant:
        plant.run_until(lambda: plant.leader)
        robot = next(name for name in plant.simulation.robots if (name == plant.leader) == leads)
        fall(plant, robot)
        plant.cut_power(robot)
        assert_lies(plant, robot, 45)
        (remedy,) = incidents(plant, robot)[0].remedies
        assert remedy.operation == 'clear_floor'
        plant.client.apply_remedy(remedy)
        plant.run(10)
        assert 'fallen' not in [one.cause for one in incidents(plant, robot)]


def test_it_outlasts_a_restart_of_the_other_robots(tmp_path):
    with Plant(tmp_path, 'aaa') as plant:
        fall(plant, 'r3')
        for name in 'r1', 'r2', 'r3':
            plant.cut_power(name)
        plant.run(5)
        plant.switch_on('r1')
        plant.switch_on('r2')
        plant.run_until(lambda: plant.leader)
        plant.run(1)
        assert_lies(plant, 'r3', 20)


def test_a_restart_ends_it_only_when_the_driver_says_that_the_robot_is_up(tmp_path):
    with Plant(tmp_path, 'aaa') as plant:
        fall(plant, 'r3')
        plant.switch_off('r3')
        plant.inject('input_silent', 'r3', sensor='is_fallen', duration_s=20)
        plant.run(2)
        plant.switch_on('r3')
        assert_lies(plant, 'r3', 30)
        plant.run_until(lambda: not incidents(plant, 'r3'), 300)
