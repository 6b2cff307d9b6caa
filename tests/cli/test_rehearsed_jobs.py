# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The projects of `muster init --job` do their jobs, judged by where the loads truly are."""

import yaml
from click.testing import CliRunner

from muster.cli.main import cli
from muster.testing import VirtualTeam


def muster(*words):
    return CliRunner().invoke(cli, [*map(str, words)])


def write_project(folder, job):
    assert muster('init', folder, '--job', job, '--name', 'lab').exit_code == 0
    return folder / 'scenario.yaml'


def rehearse(folder, job, count):
    """Return the tasks, their values, and the true places of the loads."""
    scenario = write_project(folder, job)
    assert muster('check', '--strict', scenario).exit_code == 0
    asked = yaml.safe_load(scenario.read_text())['requests'][0]['arguments']
    assert asked.get('task', asked) == yaml.safe_load((folder / 'mission.yaml').read_text())
    with VirtualTeam(scenario=scenario) as team:
        tasks = team.client.tasks
        team.run_until(lambda: sum(one.state.is_final for one in tasks()) == count, 400)
        assert [one.state.name for one in tasks()] == ['DONE'] * count
        assert any('is started again' in line for line in team.trace)
        values = [team.client.result(one.id).values for one in tasks()]
        return tasks(), values, sorted(one.place for one in team.true_loads().values())


def test_each_tote_gets_a_slot(tmp_path):
    assert rehearse(tmp_path, 'totes', 3)[2] == ['slot_1', 'slot_2', 'slot_3']


def test_each_part_is_pressed(tmp_path):
    _, values, places = rehearse(tmp_path, 'machine', 2)
    assert [one['cycle'] for one in values] == [{'force_kn': 41.5}] * 2
    assert places == ['tray_1', 'tray_2']


def test_a_person_gets_the_box_with_all_its_parts(tmp_path):
    (task,), _, left_behind = rehearse(tmp_path, 'kitting', 1)
    assert (left_behind, task.spec.steps[4].is_handed_over) == ([], True)


def test_a_finding_of_the_round_creates_a_task(tmp_path):
    tasks, values, _ = rehearse(tmp_path, 'round', 2)
    assert (values[0]['exit']['seen'], tasks[1].spec.labels['finding']) == (
        ['box'],
        'blocked_exit',
    )


def test_a_machine_must_be_a_station(tmp_path):
    scenario = write_project(tmp_path, 'machine')
    scenario.write_text(scenario.read_text().replace('  press: {', '  prss: {'))
    result = muster('check', scenario)
    assert (result.exit_code, 'machines.prss' in result.output, 'line 7' in result.output) == (
        2,
        True,
        True,
    )
