# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Whom the leader sends to a dock, and where it lets robots wait, in given situations."""

import math

import pytest
from tests.dispatch.plant import plant

from muster.core.coordinator.planning.workers import Worker
from muster.core.types import IdleOrder
from muster.extensions.demand.rules.turns import charging_orders
from muster.extensions.demand.rules.waiting_places import WaitingPlaces


@pytest.fixture(scope='module')
def config(tmp_path_factory):
    with plant(tmp_path_factory.mktemp('plant'), motion={'charge_w': 6000}) as team:
        return team.simulation.robots['r1'].config


def worker(config, place, battery=1.0, free_in_s=0.0):
    at = config.roadmap.places[place]
    return Worker(place, at, free_in_s, battery, free_in_s > 0, (), config.motion)


def advice(config, workers, at_docks=(), is_loaded=False, before=(), docks=1):
    places = WaitingPlaces(config)
    return charging_orders(
        workers,
        dict(before),
        at_docks,
        docks=docks,
        spare=1,
        is_loaded=is_loaded,
        task_s=60,
        detour_s=lambda robot: places.dock_detour_s(robot, {'go_to@west': 1.0}),
    )


def post(config, orders, others=()):
    places, idle = WaitingPlaces(config), [worker(config, 'w3')]
    busy = dict.fromkeys(orders, 0.3)
    for _ in range(12):  # Each plan surveys one more place.
        posts = places.assign(idle, {}, orders, [], others=others, wanted=1, busy=busy)
    return config.roadmap.pose_of(posts['w3'])


@pytest.mark.parametrize(('charge', 'chosen'), [(0.6, 'east'), (0.5, 'west')])
def test_the_robot_that_passes_a_dock_charges_first_unless_another_is_low(config, charge, chosen):
    workers = [worker(config, 'west', charge), worker(config, 'east', 0.65)]
    assert list(advice(config, workers)) == [chosen]


def test_a_busy_robot_that_came_to_the_dock_by_itself_gets_a_whole_turn(config):
    workers = [worker(config, 'dock_1', 0.11, 30), worker(config, 'east', 0.7, 30)]
    assert advice(config, workers, ['dock_1'], is_loaded=True)['dock_1'].at_least == 0.8
    assert not advice(config, workers, ['dock_1'])


def test_orders_to_charge_end_when_the_site_loses_its_last_dock(config):
    before = {'east': IdleOrder(charges=True)}
    assert not advice(config, [worker(config, 'east', 0.11)], (), True, before, docks=0)


@pytest.mark.parametrize(('free_in_s', 'x'), [(2, 22), (math.inf, -2)])
def test_a_robot_leaves_a_station_to_one_that_is_about_to_be_free_there(config, free_in_s, x):
    others = [worker(config, 'west', free_in_s=free_in_s)]
    assert post(config, {'go_to@west': 3, 'go_to@east': 2}, others).x == pytest.approx(x, abs=3)


def test_a_robot_waits_beside_the_junction_of_several_stations(config):
    at = post(config, {'go_to@west': 1, 'go_to@bay1': 1, 'go_to@seat_1': 1})
    assert math.dist((at.x, at.y), (4, 0)) < 2
    assert not config.roadmap.lanes_near(at, 0.7)


@pytest.mark.parametrize(
    ('charge', 'at_docks', 'chosen'), [(0.57, [], 'east'), (0.57, ['w2'], 'w2'), (0.3, [], 'w2')]
)
def test_a_turn_is_over_although_the_leader_never_saw_its_peak(config, charge, at_docks, chosen):
    workers = [worker(config, 'w2', charge, 30), worker(config, 'east', 0.11, 30)]
    before = {'w2': IdleOrder(charges=True, at_least=0.58)}
    assert list(advice(config, workers, at_docks, is_loaded=True, before=before)) == [chosen]
