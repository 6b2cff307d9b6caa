# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Where idle robots truly wait, and when they charge, with each setting of `idle`."""

import pytest

from muster.core.ledger.ledger import Ledger
from muster.core.services.demand.types.history import view_of

from .plant import G1, SKILLS, count, metres, plant, until

FORECAST = {'coordination': {'idle': 'forecast'}}


def nearest(team, place):
    return min(metres(team, robot, place) for robot in team.simulation.robots)


@pytest.mark.parametrize(('idle', 'place'), [('stay', 'bay1'), ('home', 'bay2')])
def test_a_robot_walks_home_only_if_the_file_says_so(tmp_path, idle, place):
    with plant(tmp_path, coordination={'idle': idle}) as team:
        team.client.submit('go_to', ['bay1']).wait(60)
        team.run(30)
        assert metres(team, 'r1', place) < 0.5


@pytest.mark.parametrize('squads', ['aa', 'ab'])
def test_robots_wait_off_the_lanes_near_where_orders_began(tmp_path, squads):
    with plant(tmp_path, squads, **FORECAST) as team:
        first = team.client.submit('go_to', ['west', 'w3']).wait(100)
        team.run(35)
        assert nearest(team, 'west') < 2.5
        roadmap = team.simulation.robots['r1'].config.roadmap
        for robot in ('r1', 'r2'):
            is_parked = min(metres(team, robot, f'bay{n}') for n in range(6)) < 0.5
            assert is_parked or not roadmap.lanes_near(team.pose(robot), 0.7)
        second = team.client.submit('go_to', ['west', 'w3']).wait(100)
        assert second.ended_at - second.submitted_at < 0.75 * (first.ended_at - first.submitted_at)
        assert not team.client.alerts() and not count(team, 'duty_followed')


@pytest.mark.parametrize('is_scheduled', [True, False])
def test_announced_work_needs_no_history(tmp_path, is_scheduled):
    with plant(tmp_path, **FORECAST) as team:
        if is_scheduled:
            team.client.set_schedule('round', {'kind': 'hold', 'stops': ['east']}, every_s=300)
        else:
            team.client.submit('hold', ['east'], earliest_start_in_s=300)
        until(team, lambda: nearest(team, 'east') < 2.5, 60)


def test_the_next_leader_goes_on_with_the_forecast(tmp_path):
    with plant(tmp_path, 'aaa', **FORECAST) as team:
        for _ in range(2):
            team.client.cancel(team.client.submit('hold', ['east']).id)
        until(team, lambda: any(one.came for one in team.simulation.ledger.demand.minutes), 80)
        old, before = team.leader, team.simulation.ledger.demand
        team.switch_off(old)
        until(team, lambda: team.leader and team.simulation.ledger.demand != before, 90)
        (copy := Ledger()).restore(team.simulation.ledger.encode())
        view = view_of(copy.demand)
        assert team.leader != old and view.came[-2:] == (2, 0)
        assert view.expected[len(view.came) - 1] == before.ahead[0] > 0
        assert view.origins[0].place == 'east' and view.origins[0].expected > 0


def test_a_robot_that_is_not_needed_sits_down_and_still_works(tmp_path):
    with plant(tmp_path, 'aa', skills=SKILLS | {'sit_down': {}}, **FORECAST) as team:
        team.client.submit('hold', ['bay2'], duration_s=1).wait(30)
        bodies = {name: one.body for name, one in team.simulation.robots.items()}
        until(team, lambda: bodies['r2']._is_sitting, 200)
        assert not bodies['r1']._is_sitting
        assert team.client.submit('go_to', ['w4']).wait(60).robot == 'r2'


@pytest.mark.parametrize('squads', ['aa', 'ab'])
def test_robots_charge_one_after_the_other_in_a_lull(tmp_path, squads):
    fields = {'charges': [0.6, 0.5], 'motion': {'charge_w': 2e4}, 'without': ['dock_2']}
    with plant(tmp_path, squads, **fields, **FORECAST) as team:
        until(team, lambda: team.battery('r2') > 0.75, 60)
        assert metres(team, 'r1', 'bay2') < 0.5
        until(team, lambda: team.battery('r1') > 0.75, 80)


def test_busy_robots_that_start_alike_do_not_run_low_together(tmp_path):
    motion = {'battery_j': 1e5, 'charge_w': 1000, 'idle_w': 265}
    fields = {'charges': [0.5, 0.5], 'motion': motion, 'without': ['dock_2']}
    with plant(tmp_path, 'aa', **fields, **FORECAST) as team:
        for number in range(60):
            team.client.submit('hold', [f'bay{2 + number % 2}'])
        until(team, lambda: count(team, 'charging_began'), 200)
        assert min(map(team.battery, ('r1', 'r2'))) > 0.2
        for _ in range(50):
            team.run(2)
            assert min(map(team.battery, ('r1', 'r2'))) > 0.08
        assert count(team, 'charging_began') >= 2


@pytest.mark.parametrize('squads', ['aa', 'ab'])
def test_a_robot_on_its_way_to_an_early_charge_takes_the_order_beside_it(tmp_path, squads):
    with plant(tmp_path, squads, charges=[1, 0.5], without=['dock_2'], **FORECAST) as team:
        until(team, lambda: metres(team, 'r2', 'bay3') > 0.5, 30)
        assert count(team, 'charging_began') == 1
        assert team.client.submit('go_to', ['bay3']).wait(60).robot == 'r2'


@pytest.mark.parametrize('rounds', [1, 3])
def test_the_progress_of_a_walk_follows_its_route_and_not_the_straight_line(tmp_path, rounds):
    with plant(tmp_path) as team:
        team.client.submit('go_to', ['bay3', 'bay2'] * rounds)  # 10 m each way, and 4 m in a line
        until(team, lambda: metres(team, 'r1', 'bay3') < 1, 60)
        seen = team.simulation.robots['r1'].coordinator.watch.sighting('r1')
        assert seen.outlook.free_in_s == pytest.approx((20 * rounds - 10) / G1['speed'], abs=4)


@pytest.mark.parametrize(('charge_w', 'is_a_turn'), [(265, True), (5000, False)])
def test_the_time_for_charging_counts_against_the_lulls(tmp_path, charge_w, is_a_turn):
    with plant(tmp_path, charges=[0.11], motion={'charge_w': charge_w}, **FORECAST) as team:
        for minute in range(2, 8):  # Work for 60 % of the next ten minutes.
            team.client.submit('hold', ['east'], earliest_start_in_s=60 * minute)
        team.run(15)
        assert bool(team.simulation.ledger.duty.idle_orders['r1'].at_least) == is_a_turn


def test_a_lone_robot_charges_fully_while_no_work_is_expected(tmp_path):
    with plant(tmp_path, charges=[0.6], motion={'charge_w': 3e4}, **FORECAST) as team:
        until(team, lambda: team.battery('r1') > 0.9, 80)


def test_a_teammate_takes_the_place_of_a_waiting_robot_that_stays_down(tmp_path):
    with plant(tmp_path, 'aaa', **FORECAST) as team:
        team.client.submit('hold', ['west'], earliest_start_in_s=400, duration_s=1)
        until(team, lambda: metres(team, 'r1', 'west') < 2.5, 60)
        team.inject('torque_loss', 'r1')
        until(team, lambda: 'r1' not in team.simulation.ledger.duty.idle_orders, 20)
        until(team, lambda: min(metres(team, x, 'west') for x in ('r2', 'r3')) < 5, 60)


@pytest.mark.parametrize('gap_s', [10, 60])
def test_the_walk_to_a_waiting_place_goes_on_after_a_gap_in_the_radio(tmp_path, gap_s):
    with plant(tmp_path, 'aaa', coordination={'idle': 'home'}) as team:
        team.client.submit('go_to', ['west'], robot='r1').wait(60)
        until(team, lambda: metres(team, 'r1', 'west') > 1, 30)
        team.inject('partition', 'r1', duration_s=gap_s)
        team.run(gap_s)
        assert metres(team, 'r1', 'bay2') > 2 and count(team, 'lease_lapsed')
        until(team, lambda: metres(team, 'r1', 'bay2') < 0.5, 60)


def test_a_robot_that_is_cut_off_on_its_walk_is_relieved_and_ends_off_the_lanes(tmp_path):
    with plant(tmp_path, 'aaa', **FORECAST) as team:
        team.client.submit('hold', ['west'], earliest_start_in_s=400)
        until(team, lambda: metres(team, 'r1', 'bay2') > 1, 30)
        team.inject('partition', 'r1', duration_s=25)
        team.run(60)
        assert count(team, 'robot_lost') and nearest(team, 'west') < 2.5
        assert not team.simulation.robots['r1'].config.roadmap.lanes_near(team.pose('r1'), 0.7)
