# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The checkers of I17, I21 and I24 notice planted faults by the true hands and loads."""

import json
from contextlib import nullcontext

import pytest
from tests.loads.plant import done, move, step, write_team

from muster.core.stations import Station
from muster.runtime.files.robots.handling import Handling
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam

CYCLE = {'kind': 'command', 'station': 'press', 'command': 'cycle'}


def shop(folder, loads, stations, starts=('s0',), **handling):
    file = write_team(folder, starts=starts)
    file.write_text(json.dumps(json.loads(file.read_text()) | {'stations': stations}))
    return VirtualTeam(file, loads=loads, handling=handling, slow_heartbeats=True)


def breaks(invariant, words):
    return pytest.raises(InvariantViolationError, match=rf'^{invariant} .*{words}')


def open_command(team):
    team.run_until(lambda: team.simulation.ledger.stations['press'].command)
    number = team.simulation.ledger.stations['press'].command.number
    team.client.report_command('press', number, 'sent')
    return number


def test_a_grasp_in_a_running_machine_is_noticed_without_a_task(tmp_path):
    team = shop(tmp_path, {'a': 'press'}, {'press': {'count': 1}}, starts=('s0', 'n2'))
    with breaks('I21', 'r1 grasps a at press'), team:
        team.client.submit_mission([step('go_to', 's0'), CYCLE], robot='r0')
        open_command(team)
        team.simulation.terrain.parcels.take('r1', team.locate_load('a').pose)


@pytest.mark.parametrize('is_planted', [True, False])
def test_a_command_beside_a_robot_whose_work_was_interrupted(is_planted, tmp_path, monkeypatch):
    if is_planted:
        monkeypatch.setattr('muster.core.floor.fences.Fence.covers', lambda *_: False)
    stations, starts = {'press': {'count': 1}}, ('s1', 'n2')
    team = shop(tmp_path, {'a': 'press'}, stations, starts=starts, failed_grasps=1, grasp_s=2)
    with breaks('I21', 'r0 is within') if is_planted else nullcontext(), team:
        fetch = team.client.submit('carry_parcel', ['press', 'rack'], robot='r0')
        team.run_until(lambda: team.mishaps['failed grasps'])
        team.client.estop('r0')
        fetch.cancel()
        team.client.submit_mission([step('go_to', 'n2'), CYCLE], robot='r1')
        team.run(20)
        assert team.simulation.ledger.stations['press'].command is None


def test_a_part_that_lies_beside_its_container_is_not_delivered(tmp_path, monkeypatch):
    monkeypatch.setattr(Handling, 'container_for', lambda *_: '')
    team = shop(tmp_path, {'a': 'conveyor', 'box': 'press'}, {}, containers=['box'])
    with breaks('I17', 'a is not inside box'), team:
        steps = [step('pick', 'conveyor'), step('drop', 'press') | {'into': 'box'}]
        done(team, team.client.submit_mission(steps))


def test_a_command_that_finds_empty_hands_has_delivered_nothing(tmp_path):
    team = shop(tmp_path, {'a': 'conveyor'}, {'press': {}})
    referee = team.simulation.referee
    judge = referee.on_committed

    def lose_the_load_first(group, command, ledger):
        if 'press' in ledger.stations and ledger.stations['press'].command and team.true_loads():
            team.simulation.terrain.parcels.put('a', None)
        judge(group, command, ledger)

    referee.on_committed = lose_the_load_first
    with breaks('I17', 'no robot held a'), team:
        steps = [step('pick', 'conveyor'), step('go_to', 'press'), CYCLE | {'command': 'ingest'}]
        task = team.client.submit_mission(steps)
        team.client.report_command('press', open_command(team), 'done')
        done(team, task)


def test_a_count_that_misses_a_drop_is_noticed(tmp_path, monkeypatch):
    team = shop(tmp_path, {'a': 'conveyor'}, {'press': {}})
    with breaks('I24', 'press has the count 0'), team:
        task = move(team, 'conveyor', 'press')
        team.run_until(lambda: team.locate_load('a').carrier)
        monkeypatch.setattr(Station, 'with_stock', lambda self, *_: self)
        done(team, task)
        team.run(12)


def test_a_load_that_is_listed_at_the_wrong_place_is_noticed(tmp_path):
    with breaks('I24', 'a is listed'), shop(tmp_path, {'a': 'conveyor'}, {}) as team:
        done(team, move(team, 'conveyor', 'press'))
        parcels = team.simulation.terrain.parcels
        parcels.poses['a'] = parcels.places['rack']
        team.run(12)


def test_a_report_of_a_load_says_nothing_of_a_station_that_never_knew_its_name(tmp_path):
    with shop(tmp_path, {'a': 'conveyor'}, {'conveyor': {'count': 1}, 'press': {}}) as team:
        team.move_load('a', 'press')
        team.client.report_station('press', 'full', loads=['a'])
        team.client.find_load('a', 'press')
        team.run(12)
        assert team.simulation.traffic.crowd.exemptions[Exemption.UNSENSED_CHANGE] == 1


def test_a_persons_move_is_excused_until_they_report_it(tmp_path):
    with shop(tmp_path, {'a': 'conveyor'}, {'press': {}, 'rack': {}}) as team:
        done(team, move(team, 'conveyor', 'press'))
        team.move_load('a', 'rack')
        team.run(12)
        exemptions = team.simulation.traffic.crowd.exemptions
        assert exemptions[Exemption.UNSENSED_CHANGE] == 3
        team.client.find_load('a', 'rack')
        team.run(12)
        assert exemptions[Exemption.UNSENSED_CHANGE] == 3
        stations = team.simulation.ledger.stations
        right, stations['press'] = stations['press'], stations['press'].with_stock(1, 0)
        with breaks('I24', 'press has the count 1'):
            team.simulation.check_ledger()
        stations['press'] = right
