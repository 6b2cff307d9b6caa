# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Hand-overs under random faults of the team, the broker and the vehicles."""

import random

import pytest
from tests.simulation.vehicles.test_generated import EFFECTS
from tests.simulation.vehicles.test_hand_over import HandOverYard

from muster.selftest.floors.vehicle_generator import draw_faults
from muster.selftest.shifts.cases import NEMESIS
from muster.selftest.teams.schedule import draw_schedule
from muster.simulation.faults import Partition

ROBOTS = ('robot_1', 'robot_2', 'robot_3')
FAULTS_UNTIL_S = 90.0
TEAM_EFFECTS = ('crashes', 'falls', 'stalls', 'messages cut by a partition', 'messages lost')


def yard_of(seed):
    rng = random.Random(seed)
    vehicles = {f'cart_{home}': {'home': home} for home in ('nw', 'ne')[: rng.randint(1, 2)]}
    of_team = draw_schedule(rng, ROBOTS, FAULTS_UNTIL_S, FAULTS_UNTIL_S + 30.0)
    faults = [one for one in of_team if type(one) in NEMESIS]
    faults += draw_faults(rng, ROBOTS, list(vehicles), FAULTS_UNTIL_S)
    faults.sort(key=lambda one: one.at)
    yard = HandOverYard(vehicles=vehicles, faults=faults, seed=seed, seconds=900.0)
    yard.is_over = lambda: have_ended(yard, 3)
    return yard


def assert_delivers(seed):
    yard = yard_of(seed)
    result = yard.run()
    assert result.violation == '', seed
    assert any(yard.bites[one] for one in (*TEAM_EFFECTS, *EFFECTS.values())), seed
    yard.assert_delivered()
    return result


@pytest.mark.slow
def test_a_vehicle_lets_its_loader_fetch_a_parcel_that_was_dropped_beside_it():
    result = assert_delivers(21)
    assert result.bites['falls']
    assert any(' parcel_left ' in line for line in result.trace)


@pytest.mark.slow
def test_a_vehicle_that_was_about_to_make_room_stays_at_its_meeting():
    assert_delivers(97)


@pytest.mark.slow
@pytest.mark.parametrize('seed', [15, 56, 86])
def test_the_parcel_arrives_although_its_robots_fall_silent(seed):
    assert any(' robot_lost ' in line for line in assert_delivers(seed).trace)


@pytest.mark.slow
@pytest.mark.parametrize(('robot', 'at'), [('robot_1', 8.0), ('robot_3', 44.0)])
def test_a_silent_robot_keeps_its_part_at_a_pick_or_a_meeting(robot, at):
    faults = [Partition(at, 10.0, (robot,))]
    yard = HandOverYard(vehicles={'cart': {'home': 'nw'}}, faults=faults, seed=56, seconds=900.0)
    yard.is_over = lambda: have_ended(yard, 3)
    result = yard.run()
    assert result.violation == ''
    yard.assert_delivered()
    assert any(' task_kept ' in line and f' {robot} ' in line for line in result.trace)
    assert not any(' task_released ' in line for line in result.trace)


@pytest.mark.soak
@pytest.mark.parametrize('seed', range(150))
def test_the_parcel_arrives_under_random_faults(seed):
    assert_delivers(seed)


def have_ended(run, tasks):
    ended = sum(n for state, n in run.ledger.count_tasks().items() if state.is_final)
    return ended >= tasks and bool(run.leader)
