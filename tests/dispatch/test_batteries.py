# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""No robot runs flat unannounced, with real gauges, dead docks and swapped batteries."""

import math
import re
from types import SimpleNamespace

import pytest

from muster.core.allocation.config import MotionProfile
from muster.core.coordinator.execution.energy.battery_alert import BatteryAlert
from muster.core.types import ConfigurationError, Outcome
from muster.execution.skills import SkillStep
from muster.runtime.files.team_file import read_team
from muster.sites.team_checks import check_team
from muster.testing import VirtualTeam

from .plant import SKILLS, alerts, count, metres, plant, until, write_plant

SMALL = {'battery_j': 3e5}
DOCKS = ('dock_1', 'dock_2')
SITTING = SKILLS | {'sit_down': {}}


def test_a_gauge_of_whole_percent_keeps_the_robot_on_a_working_dock(tmp_path):
    with plant(tmp_path, charges=[0.9], motion={'charge_below': 0.92}) as team:
        team.run(330)
        assert 0.915 < team.battery('r1') < 0.93  # It would have 0.96 without the taper.
        assert (count(team, 'charging_began'), count(team, 'charging_failed')) == (1, 0)
        assert not team.client.alerts()


def test_a_robot_leaves_a_dead_dock_for_another_and_charges_to_its_target(tmp_path):
    motion = SMALL | {'charge_w': 3000, 'charge_to': 0.6}
    with plant(tmp_path, charges=[0.25], motion=motion) as team:
        team.power_dock('dock_1', False)
        until(team, lambda: count(team, 'charging_ended'), 200)
        assert count(team, 'charging_failed') == 1
        assert team.battery('r1') == pytest.approx(0.6, abs=0.02)


@pytest.mark.parametrize('squads', ['aa', 'ab'])
def test_with_dead_docks_robots_warn_and_sit_down_until_they_get_a_battery(tmp_path, squads):
    motion = SMALL | {'sit_below': 0.06}
    with plant(tmp_path, squads, charges=[0.2, 0.2], motion=motion, skills=SITTING) as team:
        for dock in DOCKS:
            team.power_dock(dock, False)
        until(team, lambda: alerts(team, 'battery_low'), 300)
        first = alerts(team, 'battery_low')[0]
        assert team.battery(first.subject) > 0.08
        assert all(dock in first.text for dock in DOCKS)
        bodies = [one.body for one in team.simulation.robots.values()]
        until(team, lambda: all(body._is_sitting for body in bodies), 300)
        assert min(map(team.battery, ('r1', 'r2'))) > 0.03
        order = team.client.submit('go_to', ['west'])
        team.run(10)
        team.swap_battery('r2')
        assert order.wait(120).state.name == 'DONE'
        assert metres(team, 'r2', 'west') < 1
        assert [one.subject for one in alerts(team, 'battery_low')] == ['r1']


@pytest.mark.parametrize('squads', ['aa', 'ab'])
def test_a_robot_that_finds_the_only_seat_taken_parks(tmp_path, squads):
    motion = {'sit_below': 0.06, 'charge_w': 0}
    fields = {'charges': [0.06, 0.06], 'motion': motion, 'skills': SITTING}
    with plant(tmp_path, squads, without=['seat_2'], **fields) as team:
        team.run(120)
        assert sorted(round(team.pose(one).y) for one in ('r1', 'r2')) == [-3, 3]


def test_without_docks_the_alert_tells_the_minutes_left_and_the_robot_stays(tmp_path):
    with plant(tmp_path, without=DOCKS, charges=[0.35], motion={'battery_j': 1.3e5}) as team:
        until(team, lambda: alerts(team, 'battery_low'), 100)
        (alert,), began = alerts(team, 'battery_low'), team.now
        until(team, lambda: team.battery('r1') == 0, 400)
        assert int(re.search(r'(\d+) min', alert.text)[1]) == (team.now - began) // 60
        assert alerts(team, 'battery_low')[0].level > alert.level
        assert metres(team, 'r1', 'bay2') < 0.1


def test_a_robot_that_cannot_walk_to_a_working_dock_warns(tmp_path):
    with plant(tmp_path, motion=SMALL) as team:
        team.inject('fan_failure', 'r1')
        team.swap_battery('r1', 0.12)
        until(team, lambda: alerts(team, 'battery_low'), 100)
        assert team.battery('r1') > 0.09


def test_the_referee_finds_a_robot_that_runs_flat_in_silence(tmp_path, monkeypatch):
    monkeypatch.setattr(BatteryAlert, 'update', lambda *_: None)
    with (
        pytest.raises(Exception, match='warned nobody'),
        plant(tmp_path, without=DOCKS, charges=[0.03]) as team,
    ):
        team.run(20)


def test_robots_below_their_reserve_share_a_slow_dock(tmp_path):
    motion = {'battery_j': 5e5}
    with plant(tmp_path, 'aa', without=['dock_2'], charges=[0.09, 0.09], motion=motion) as team:
        for _ in range(30):
            team.run(10)
            assert min(map(team.battery, ('r1', 'r2'))) > 0.02


@pytest.mark.parametrize('by_hand', [False, True])
def test_a_swap_is_a_way_to_charge_and_only_a_person_is_called(tmp_path, by_hand):
    motion = {'charge_w': 0, 'swap_s': 60, 'swap_by_hand': by_hand}
    with plant(tmp_path, charges=[0.2], motion=motion) as team:
        team.run(40)
        order = team.client.submit('go_to', ['west'], priority=255)
        team.run(10)
        assert metres(team, 'r1', 'dock_1') < 0.5 and team.battery('r1') < 0.2
        assert len(team.client.alerts()) == by_hand
        assert order.wait(120).state.name == 'DONE'
        assert team.battery('r1') > 0.95 and not team.client.alerts()


@pytest.mark.parametrize('by_hand', [False, True])
def test_a_robot_that_gets_a_fresh_battery_on_its_way_waits_for_no_other(tmp_path, by_hand):
    motion = {'charge_w': 0, 'swap_s': 60, 'swap_by_hand': by_hand}
    with plant(tmp_path, charges=[0.2], motion=motion, without=['dock_1']) as team:
        team.run_until(lambda: count(team, 'charging_began'), 30)
        team.swap_battery('r1', 0.9)
        team.run(30)
        assert metres(team, 'r1', 'dock_2') > 1 and not team.client.alerts()
        assert team.client.submit('go_to', ['west']).wait(60).state.name == 'DONE'


def test_a_dead_swap_station_is_given_up(tmp_path):
    with plant(tmp_path, charges=[0.2], motion={'swap_s': 10}) as team:
        team.power_dock('dock_1', False)
        until(team, lambda: team.battery('r1') > 0.9, 150)
        assert count(team, 'charging_failed') == 1 and metres(team, 'r1', 'dock_2') < 0.5


@pytest.mark.parametrize(
    ('fields', 'codes'),
    [
        ({}, []),
        ({'motion': {'charge_w': 0, 'swap_s': 60}}, []),
        ({'motion': {'charge_w': 0}}, ['cannot_charge']),
        ({'without': DOCKS}, ['cannot_charge']),
        ({'skills': {'go_to': {}}}, ['cannot_charge']),
        ({'skills': {'charge': {'requires': ['plug']}}}, ['cannot_charge', 'skill_unusable']),
        ({'motion': {'sit_below': 0.05}}, ['cannot_sit']),
        ({'squads': 'aaaa', 'without': ['dock_2']}, ['too_few_docks']),
    ],
)
def test_half_made_settings_get_a_warning(tmp_path, fields, codes):
    assert [one.rule for one in check_team(*read_team(write_plant(tmp_path, **fields)))] == codes


@pytest.mark.parametrize(
    'motion', [{'swap_by_hand': True}, {'sit_below': 0.2}, {'charge_to': 0.3}]
)
def test_settings_that_contradict_each_other_are_refused(tmp_path, motion):
    with pytest.raises(ConfigurationError, match=next(iter(motion))):
        read_team(write_plant(tmp_path, motion=motion))


@pytest.mark.parametrize('squads', ['aa', 'ab'])
def test_work_that_needs_a_charge_waits_for_the_dock_while_shorter_work_goes_on(tmp_path, squads):
    fields = {'charges': [0.2, 0.45], 'motion': {'battery_j': 1.5e5}, 'without': ['dock_2']}
    with plant(tmp_path, squads, **fields) as team:
        team.simulation.limit_waits(True)
        until(team, lambda: metres(team, 'r1', 'dock_1') < 0.5, 40)
        long = team.client.submit('hold', ['bay3'], duration_s=400, robot='r2')
        team.client.submit('hold', ['bay3'], duration_s=60, robot='r2').wait(70)
        assert team.client.task(long.id).state.name == 'AWARDED' and team.battery('r2') > 0.3
        until(team, lambda: team.simulation.ledger.queues()['dock_1'] == ('r1', 'r2'), 5)
        team.swap_battery('r1')
        until(team, lambda: metres(team, 'r2', 'dock_1') < 0.5, 60)
        assert team.client.task(long.id).robot == 'r2'


def test_a_route_that_was_not_walked_is_not_learned_as_speed(tmp_path):
    class LookFromAfar:
        def __init__(self, spec, world):
            self.began = math.inf

        def step(self, body):
            self.began = min(self.began, body.now_s)
            return SkillStep(outcome=Outcome.SUCCEEDED if body.now_s > self.began + 4 else None)

    file = write_plant(tmp_path, skills=SKILLS | {'look': {}})
    with VirtualTeam(file, skills={'look': LookFromAfar}) as team:
        team.run(3)
        team.client.submit('look', ['east']).wait(30)
        learning = team.simulation.robots['r1'].coordinator.services.by_name['learning'].own.status
        (speed,) = (one for one in learning.values if one.quantity == 'speed')
        assert metres(team, 'r1', 'bay2') < 0.1 and speed.learned == pytest.approx(speed.stated)


def test_a_robot_doubts_a_swapped_battery_as_a_real_one_does(tmp_path):
    with plant(tmp_path, charges=[0.6]) as team:
        team.run(12)
        team.swap_battery('r1', 0.9)
        for seconds, charge in (8, 0.6), (5, 0.9):
            team.run(seconds)
            assert team.client.status().robots['r1'].battery == pytest.approx(charge, abs=0.02)


def test_below_the_reserve_the_alert_outlasts_its_cause_until_the_charge_rises():
    told = []
    alert = BatteryAlert(MotionProfile(battery_reserve=0.1), SimpleNamespace(warn=told.append))
    for now, (battery, cause) in enumerate([(0.09, 'paused'), (0.09, ''), (0.09, 'paused')]):
        alert.read(battery, now)
        alert.update(battery, cause, has_dock=True)
    assert told and all(one.is_active for one in told)
    alert.read(0.1, 3.0)
    alert.update(0.1, '', has_dock=True)
    assert not told[-1].is_active
