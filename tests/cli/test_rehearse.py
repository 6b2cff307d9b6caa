# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Scenarios in virtual time, with the coordinators that robots run."""

from __future__ import annotations

import json
from pathlib import Path

import pytest
from click.testing import CliRunner, Result

from muster.cli.main import cli
from muster.client.exits import ExitCode
from muster.runtime.files.share import share_folder

SHIPPED = sorted(path.stem for path in (share_folder() / 'config' / 'scenarios').glob('*.yaml'))
WISH = """
title: somebody asks for what nobody can do
team: trio
time_limit_s: 60
tasks:
  - {name: look, at: 1, kind: inspect, stops: [shelf_a_north], capabilities: [wings]}
"""


def rehearse(*arguments: str) -> Result:
    return CliRunner().invoke(cli, ('rehearse', '--jobs', '1', *arguments))


@pytest.mark.parametrize('scenario', SHIPPED)
def test_scenarios_that_ship_end_well(scenario: str) -> None:
    result = rehearse(scenario, '--seeds', '3', '--json')
    assert result.exit_code == ExitCode.OK, result.output
    document = json.loads(result.stdout)
    assert document['tasks'].keys() == {'DONE'}
    assert sum(document['bites'].values()) > 0, 'its faults have bitten'


def test_work_that_nobody_can_do_is_told_of(tmp_path: Path) -> None:
    file = tmp_path / 'wish.yaml'
    file.write_text(WISH, encoding='utf-8')
    result = rehearse(str(file), '--seeds', '0')
    assert result.exit_code == ExitCode.FAILED
    assert 'wings' in result.stderr
    assert f'muster rehearse {file} --seeds 0 --trace' in result.stderr


def test_a_run_is_the_same_each_time() -> None:
    once, again = (rehearse('steps', '--seeds', '5', '--trace') for _ in range(2))
    assert 'lane_blocked' in once.stdout
    assert once.stdout == again.stdout


def test_only_one_run_can_be_traced() -> None:
    result = rehearse('steps', '--trace')
    assert result.exit_code == ExitCode.USAGE
    assert 'give a single seed' in result.stderr


def test_a_schedule_that_was_never_due_is_named(tmp_path: Path) -> None:
    schedule = {
        'name': 'rounds',
        'every_s': 3600,
        'task': {'kind': 'go_to', 'stops': ['north_mid']},
    }
    request = {'at': 1, 'operation': 'set_schedule', 'arguments': schedule}
    scenario = {'title': 'night', 'team': 'trio', 'time_limit_s': 20, 'requests': [request]}
    (file := tmp_path / 'night.yaml').write_text(json.dumps(scenario))
    result = rehearse(str(file), '--seeds', '0', '--json')
    assert json.loads(result.stdout)['idle_schedules'] == {'rounds': 1}, result.output
