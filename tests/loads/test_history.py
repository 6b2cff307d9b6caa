# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What operators learn of loads, and what scenarios and tests can do to them."""

import contextlib
import json

import pytest
from click.testing import CliRunner
from tests.api.api_server import Server
from tests.loads.plant import carried_past, done, move, places, plant, write_team

from muster.cli.main import cli
from muster.client import RefusedError
from muster.core.ledger.commands import ForgetTasks
from muster.core.ledger.ledger import Ledger
from muster.core.types import ConfigurationError
from muster.testing import VirtualTeam


def events(team):
    return {one.name: [entry.event for entry in one.history] for one in team.client.loads()}


def strays(team):
    return [one for one in team.client.alerts() if one.code == 'stray_load']


def test_the_remedy_for_a_load_that_a_stopped_robot_holds_is_its_release(tmp_path):
    with plant(tmp_path, {'a': 'conveyor'}, starts=['s0', 'n1']) as team:
        task = move(team, 'conveyor', 'rack')
        carried_past(team, 'a', 6)
        holder = team.client.task(task.id).robot
        team.client.estop(holder)
        task.cancel()
        team.run(20)
        (alert,) = strays(team)
        assert [(x.operation, x.arguments) for x in alert.remedies] == [
            ('release_estop', {'robot': holder})
        ]
        assert [one.id for one in team.client.incidents()] == [f'stopped:{holder}']
        team.client.release_estop(holder)
        team.run(20)
        assert events(team) == {'a': ['picked', 'left']}


@pytest.mark.parametrize(('squads', 'remedy'), [(1, 'remove'), (2, 'find'), (2, 'fetch')])
def test_a_stray_load_has_an_alert_until_it_is_dealt_with(squads, remedy, tmp_path):
    with plant(tmp_path, {'a': 'conveyor'}, starts=['s0', 'n1'], squads=squads) as team:
        task = move(team, 'conveyor', 'rack')
        carried_past(team, 'a', 6)
        with pytest.raises(RefusedError):
            team.client.remove_load('a')
        task.cancel()
        team.run(20)
        (alert,) = strays(team)
        assert alert.subject == 'a' and events(team) == {'a': ['picked', 'left']}
        later = Ledger()
        later.restore(team.simulation.ledger.encode())
        later.apply(ForgetTasks(keep=0, before=team.now))
        assert task.id in later.tasks
        if remedy == 'remove':
            team.client.apply_remedy(*alert.remedies)
            assert events(team)['a'][2:] == ['removed']
        else:
            if remedy == 'find':
                team.move_load('a', 'n2')
                team.client.find_load('a', 'n2')
            done(team, move(team, 'conveyor', 'bin', 'a', robot='r1'))
            last = team.client.loads()[0].history[-1]
            assert (last.event, last.where, last.robot) == ('delivered', 'bin', 'r1')
            assert places(team) == {'a': 'bin'} and not last.is_assumed
        team.run(3)
        assert not strays(team)


@pytest.mark.slow
@pytest.mark.sweep
@pytest.mark.parametrize('squads', [1, 2])
def test_a_load_that_is_gone_after_a_takeover_is_reported_during_the_search(squads, tmp_path):
    with plant(tmp_path, {'a': 'conveyor'}, starts=['s0', 'n1'], squads=squads) as team:
        task = move(team, 'conveyor', 'rack', retries=8)
        carrier = carried_past(team, 'a', 6)
        team.switch_off(carrier)
        team.move_load('a', (12, 7))
        team.switch_on(carrier)
        team.run(70)
        assert events(team)['a'][-1] == 'missing'
        assert [one.subject for one in strays(team)] == ['a']
        team.move_load('a', 'n2')
        team.client.find_load('a', 'n2')
        done(team, task)
        assert places(team) == {'a': 'rack'} and not strays(team)


@pytest.mark.real_time
def test_the_command_shows_a_history_through_the_api(tmp_path):
    name = '[red]T/1'
    with plant(tmp_path, {name: 'conveyor'}) as team:
        done(team, move(team, 'conveyor', 'cart'))
        with contextlib.closing(Server(team, tmp_path)) as server:

            def muster(*words):
                token = {'MUSTER_TOKEN': server.owner_token}
                return CliRunner().invoke(cli, [*words, '--url', server.url], env=token)

            assert muster('load', 'found', name, 'bin').exit_code == 0
            (load,) = json.loads(muster('loads', '--json').stdout)
            assert [one['where'] for one in load['history']] == ['conveyor', 'cart', 'bin']
            assert muster('loads', name).stdout.count(name) == 3
            assert muster('loads', 'unknown').exit_code == 1


def test_a_wall_hides_a_load_within_range(tmp_path):
    world = {'walls': [{'start': [-1, -1], 'end': [1, -1]}]}
    with plant(
        tmp_path, {'open': (0, 2), 'hidden': (0, -2), 'far': (0, 3.5)}, world=world
    ) as team:
        assert set(team.simulation.terrain.objects('r0')) == {'open'}


def scenario(folder, **fields):
    task = {'name': 't', 'at': 1, 'kind': 'carry_parcel', 'stops': ['conveyor', 'press']}
    given = {'title': 't', 'team': str(write_team(folder)), 'time_limit_s': 99, 'tasks': [task]}
    (folder / 'scenario.yaml').write_text(json.dumps(given | fields, indent=1))
    return VirtualTeam(scenario=folder / 'scenario.yaml')


def test_a_scenario_brings_moves_and_removes_a_load(tmp_path):
    moves = ((0, 'conveyor'), (16, [0, 2]), (70, None))
    loads = [{'at': at, 'name': 'a', 'to': to} for at, to in moves]
    with scenario(tmp_path, loads=loads, handling={'sight_m': 4}) as team:
        team.run(68)
        assert places(team) == {'a': 'press'}
        assert events(team) == {'a': ['picked', 'lost', 'picked', 'delivered']}
        team.run(3)
        assert not team.true_loads()


@pytest.mark.parametrize(
    'fields',
    [
        {'loads': [{'name': 'a', 'to': 'nowhere'}]},
        {'loads': [{'name': 'a', 'to': None}]},
        {'handling': {'failed_grasps': 10}},
    ],
)
def test_a_wrong_load_or_limit_is_refused_with_its_line(fields, tmp_path):
    with pytest.raises(ConfigurationError, match=r'(?s)scenario\.yaml.*(:|line )\d+'):
        scenario(tmp_path, **fields)
