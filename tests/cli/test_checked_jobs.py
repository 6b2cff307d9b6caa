# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster check` locates the typical mistakes in a job, without a running team."""

import json

import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.runtime.files.scenario_file import read_scenario
from muster.runtime.files.share import find_config
from muster.scenarios.runs.work_checks import WorkChecker

LAST = '{kind: drop, stops: [finished]'


def change(file, old, new):
    """Return the line of the change."""
    before, found, after = file.read_text().partition(old)
    assert found
    file.write_text(before + new + after)
    return before.count('\n') + 1


@pytest.fixture
def shop(tmp_path):
    CliRunner().invoke(cli, ['init', str(tmp_path), '--job', 'machine', '--name', 'shop'])
    change(tmp_path / 'team.yaml', '# equipment:', 'equipment:')
    return tmp_path


def check(*files):
    result = CliRunner().invoke(cli, ['check', '--json', *map(str, files)], catch_exceptions=False)
    findings = json.loads(result.stdout)['files'][0]['findings']
    return result.exit_code, [one['message'] for one in findings]


@pytest.mark.slow
@pytest.mark.background
@pytest.mark.parametrize(('name', 'status'), [('mission.yaml', 2), ('scenario.yaml', 0)])
@pytest.mark.parametrize(
    ('old', 'new', 'named'),
    [
        ('station: press', 'station: prss', 'prss'),
        ('[finished]', '[finishd]', 'finishd'),
        ('command: cycle', 'command: cylce', 'cylce'),
        ('program: 7', 'program: 7, speed: 1', 'speed'),
        ('program: 7', '', 'program'),
        (LAST, LAST + ', when: {step: cylce, status: done}', 'cylce'),
        (LAST, LAST + ', when: {step: cycle, value: force, above: 1}', 'force_kn'),
        (LAST, LAST + ', when: force > 1', 'above'),
        (LAST, LAST + ', inputs: {parcel: cycle.part}', 'force_kn'),
        ('go_to, stops: [waiting_bay]', 'follow_up, task: {kind: sweep}', 'sweep'),
    ],
)
def test_a_mistake_gets_its_line(shop, name, status, old, new, named):
    line = change(shop / name, old, new)
    code, (message,) = check(shop / name, shop / 'team.yaml')
    assert (code, named in message, f'(line {line})' in message) == (status, True, True), message


def test_a_right_mission_passes_in_any_letter_case(shop):
    mission = shop / 'mission.yaml'
    change(mission, 'station: press', 'station: Press')
    change(mission, LAST, LAST + ', when: {step: cycle, value: force_kn, above: 1}')
    change(mission, 'steps:', 'predecessors: [task_0001]\ndeadline: 2h\nsteps:')
    assert check(mission, shop / 'team.yaml') == (0, [])
    code, (hint,) = check(mission)
    assert (code, 'team file' in hint) == (0, True)


def test_a_rehearsal_locates_a_wrong_standing_order(shop):
    scenario = shop / 'scenario.yaml'
    line = change(scenario, 'whenever: blanks', 'whenever: blank')
    scenario.write_text(scenario.read_text().partition('faults:')[0])
    result = CliRunner().invoke(cli, ['rehearse', str(scenario), '--seeds', '0'])
    assert f'(line {line})' in result.output


def test_work_for_vehicles_passes():
    stage = read_scenario(find_config('mixed', 'scenarios'))
    checker = WorkChecker(stage.team, stage.world, stage.team_file)
    assert 'hand_over' in stage.scenario.kinds()
    assert not [flaw for one in stage.scenario.tasks for flaw in checker.task_flaws(one.spec(0.0))]


@pytest.mark.slow
@pytest.mark.background
@pytest.mark.parametrize(
    ('operation', 'arguments', 'name'),
    [
        ('close_lane', '{a: north_west, b: %s}', 'middle_west'),
        ('locate', '{robot: g1_1, where: %s}', 'middle_west'),
        ('find_load', '{name: tote, place: %s}', 'middle_west'),
        ('amend', '{task_id: task_0001, stops: [%s, "1,2"]}', 'middle_west'),
        ('submit', '{spec: {kind: go_to, stops: [{place: %s}]}}', 'middle_west'),
        ('send_home', '{robot: %s}', 'g1_1'),
        ('estop', '{robots: [%s]}', 'g1_1'),
    ],
)
def test_a_misspelt_name_in_any_request_gets_its_line(tmp_path, operation, arguments, name):
    file = tmp_path / 'scenario.yaml'
    text = 'title: t\nteam: trio\ntime_limit_s: 60\nrequests:\n'
    text += f'  - {{at: 1, operation: {operation}, arguments: {arguments}}}\n'
    file.write_text(text % name)
    assert check(file) == (0, [])
    file.write_text(text % 'misspelt')
    _, (message,) = check(file)
    assert 'misspelt' in message and '(line 5)' in message


def test_a_mistake_in_a_file_that_two_others_name_is_printed_once(shop, monkeypatch):
    monkeypatch.chdir(shop)
    change(shop / 'team.yaml', '  press:', '  prss:')
    result = CliRunner().invoke(cli, ['check', 'team.yaml', 'scenario.yaml'])
    assert (result.exit_code, result.stdout.count('stations.prss')) == (2, 1)
    assert 'scenario.yaml: 2 errors' in result.stdout


def test_an_order_list_is_checked_without_a_running_team(tmp_path):
    team, orders = find_config('trio', 'teams'), tmp_path / 'orders.csv'
    orders.write_text('id;kind;to;after\nA;inspect;Shelf_A_North;\nB;inspect;shelf_b_south;A\n')
    assert check(orders, team) == (0, [])
    code, (hint,) = check(orders)
    assert (code, 'team file' in hint) == (0, True)
    change(orders, 'shelf_b_south', 'moon')
    code, (message,) = check(orders, team)
    assert (code, 'line 3' in message, 'moon' in message) == (2, True, True)


def test_a_folder_is_answered_with_the_command_for_its_files(shop):
    code, (message,) = check(shop)
    assert (code, str(shop / '*.yaml') in message) == (2, True)


@pytest.mark.parametrize(('stops', 'count'), [('', 1), ('stops: [2, 2]', 0), ('stops: [1, 8]', 0)])
def test_a_delivery_skill_must_allow_two_stops(tmp_path, stops, count):
    CliRunner().invoke(cli, ['init', str(tmp_path), '--name', 'lab'])
    change(tmp_path / 'team.yaml', 'skills:\n', f'skills:\n  carry_parcel: {{{stops}}}\n')
    code, messages = check(tmp_path / 'team.yaml')
    assert (code, ['[2, 2]' in one for one in messages]) == (0, [True] * count)


def test_a_misspelt_argument_of_a_request_gets_the_right_name(tmp_path):
    schedule = {'name': 'round', 'every': 60, 'task': {'kind': 'go_to', 'stops': ['north_mid']}}
    request = {'at': 1, 'operation': 'set_schedule', 'arguments': schedule}
    scenario = {'title': 't', 'team': 'trio', 'time_limit_s': 20, 'requests': [request]}
    (file := tmp_path / 'scenario.yaml').write_text(json.dumps(scenario))
    _, (message,) = check(file)
    assert 'every_s' in message


@pytest.mark.parametrize('suffix', ['.csv', '.jsonl', '.txt'])
def test_a_site_is_no_order_list_whatever_its_suffix(tmp_path, suffix):
    (site := tmp_path / f'site{suffix}').write_text(find_config('store', 'worlds').read_text())
    assert check(site) == (0, [])
