# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster check`, and the refusal of unusable worlds before a run."""

from __future__ import annotations

import json
from pathlib import Path
from typing import Any

import pytest
import yaml
from click.testing import CliRunner

from muster.cli.main import cli
from muster.runtime.files.share import share_folder
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World
from muster.sites.checking import check_file
from muster.sites.world_checks import check_world

from .sample_files import BUILDING

PLACES = {'a': {'x': 0, 'y': 0}, 'b': {'x': 5, 'y': 0}, 'c': {'x': 10, 'y': 0}}
LINE = {'name': 'line', 'bounds': [-3, -3, 13, 9], 'places': PLACES}
LINE |= {'lanes': [['a', 'b'], ['b', 'c']]}
WALL = {'start': [7.55, -3], 'end': [7.55, 9], 'thickness': 0.002}
UPSTAIRS = {'a2': {'x': 0, 'y': 0, 'level': 'up'}, 'c2': {'x': 10, 'y': 0, 'level': 'up'}}
TWO_LEVELS = {'levels': {'down': {}, 'up': {'elevation': 3}}, 'places': PLACES | UPSTAIRS}
TWO_LEVELS |= {'lanes': [*LINE['lanes'], ['a2', 'c2']]}
EXIT = {'a': PLACES['a'] | {'kind': 'evacuation'}}
LIFT = {'lifts': {'lift': {'places': ['c', 'c2']}}}


def gap(low: float, high: float) -> dict[str, Any]:
    """A wall across the second lane, open between two values of y."""
    spans = ((-3, low - 0.05), (high + 0.05, 9))
    return {'walls': [{'start': [7.5, a], 'end': [7.5, b]} for a, b in spans]}


def scenario(folder: Path, world: Any = (), robot: Any = (), task: Any = ()) -> Path:
    """The files of one robot with one task, with some fields changed."""
    files = {
        'world': LINE | dict(world),
        'team': {
            'team': 'one',
            'world': str(folder / 'world.yaml'),
            'robots': [
                {'name': 'r1', 'start': [0, 0, 0], 'capabilities': ['walk'], **dict(robot)}
            ],
            'skills': {'go_to': {'requires': ['walk'], 'stops': [1, 8]}},
        },
        'scenario': {
            'title': 'Walk',
            'team': 'team.yaml',
            'time_limit_s': 60,
            'tasks': [{'name': 'go', 'at': 1, 'kind': 'go_to', 'stops': ['c'], **dict(task)}],
        },
    }
    for name, content in files.items():
        (folder / f'{name}.yaml').write_text(yaml.safe_dump(content, sort_keys=False))
    return folder / 'scenario.yaml'


@pytest.mark.parametrize(
    ('changes', 'expected', 'words'),
    [
        ({'walls': [WALL]}, 'error lane_blocked', 'lane b - c: it runs through a wall at (7.55'),
        ({'walls': [WALL | {'end': [0, float('nan')]}]}, 'error bad_number', 'walls[0].end'),
        (gap(-0.3, 0.3), 'error narrow_opening', 'is 0.60 m wide'),
        (gap(-0.3, 1.0), 'warning lane_cramped', 'from a wall'),
        (
            {'one_way': [['b', 'c']]},
            'error no_way_out',
            'place c: one-way lanes let no robot leave',
        ),
        ({'one_way': [['c', 'b']]}, 'error unreachable', 'let no robot reach it from a'),
        (TWO_LEVELS, 'error unreachable', 'places a2, c2: no route leads there from a'),
        (
            {'places': PLACES | {'d': PLACES['a']}, 'lanes': [*LINE['lanes'], ['c', 'd']]},
            'error stacked_places',
            'places a, d',
        ),
        (
            {'places': PLACES | {'d': PLACES['a']}, 'lanes': [*LINE['lanes'], ['a', 'd']]},
            'warning stacked_places',
            'places a, d',
        ),
    ],
)
def test_a_world_problem_is_named(changes: dict[str, Any], expected: str, words: str) -> None:
    (finding,) = check_world(World.model_validate(LINE | changes))
    assert f'{finding.severity.value} {finding.rule}' == expected
    assert words in finding.message


@pytest.mark.parametrize(
    'changes',
    [
        gap(-0.4, 0.4),
        TWO_LEVELS | LIFT,
        TWO_LEVELS | LIFT | {'walls': [{'start': [5, 0.2], 'end': [5, 9], 'level': 'up'}]},
    ],
)
def test_a_usable_world_has_no_errors(changes: dict[str, Any]) -> None:
    findings = check_world(World.model_validate(LINE | changes))
    assert [one for one in findings if one.severity == 'error'] == []


@pytest.mark.parametrize(
    ('changes', 'words'),
    [
        ({'robot': {'start': [5, 7, 0]}}, 'robot r1: it starts at (5, 7), with no lane in sight'),
        ({'robot': {'start': [-2.9, 0, 0]}}, 'within 0.4 m of the edge of the floor'),
        ({'task': {'capabilities': ['weld']}}, 'task go: it needs 1 with walk and weld'),
        ({'task': {'quantities': {'payload_kg': 9}}}, 'payload_kg of 9, but the team has 0'),
        ({'task': {'roles': [{'name': 'eye', 'capabilities': ['see']}]}}, 'for the role eye'),
        ({'task': {'stops': [[5, 8]]}}, '(5, 8) is off the roadmap'),
        ({'task': {'stops': ['nowhere']}}, "stops names 'nowhere'"),
        ({'task': {'at': 90}}, 'it arrives at 90 s, but time_limit_s is 60'),
        ({'world': {'one_way': [['c', 'b']]}}, '0 of the capable robots can reach c'),
        (
            {'world': {'one_way': [['b', 'c']]}, 'task': {'stops': ['c', 'a']}},
            'no route leads from c to a',
        ),
    ],
)
def test_a_team_or_task_problem_is_named(changes: Any, words: str, tmp_path: Path) -> None:
    findings = check_file(scenario(tmp_path, **changes)).findings
    assert any(words in one.message and one.severity == 'error' for one in findings), findings


def test_all_problems_of_all_files_are_reported_at_once(tmp_path: Path) -> None:
    path = scenario(tmp_path, {'walls': [WALL]}, {'start': [5, 7, 0]}, {'capabilities': ['weld']})
    files = [str(path), str(tmp_path / 'missing.yaml'), str(BUILDING)]
    result = CliRunner().invoke(cli, ['check', *files, '--json'])
    assert result.exit_code == 2
    first, missing, building = json.loads(result.output)['files']
    assert [(Path(one['file']).name, one['rule']) for one in first['findings']] == [
        ('world.yaml', 'lane_blocked'),
        ('team.yaml', 'start_off_roadmap'),
        ('scenario.yaml', 'task_impossible'),
    ]
    assert 'cannot be read' in missing['findings'][0]['message']
    assert {one['rule'] for one in building['findings']} == {'left_out', 'no_evacuation_place'}


def test_warnings_fail_only_a_strict_check(tmp_path: Path) -> None:
    path = str(scenario(tmp_path, gap(-0.3, 1.0) | {'places': PLACES | EXIT}))
    result = CliRunner().invoke(cli, ['check', path])
    assert (result.exit_code, result.output.splitlines()[-1]) == (0, f'{path}: 1 warning')
    assert CliRunner().invoke(cli, ['check', path, '--strict']).exit_code == 2


@pytest.mark.parametrize(
    ('world', 'words'),
    [
        ({}, 'marks no place'),
        (TWO_LEVELS | LIFT | {'places': PLACES | UPSTAIRS | EXIT}, 'without a lift from a2,'),
    ],
)
def test_a_site_or_level_without_an_evacuation_place_is_named(world, words, tmp_path):
    for path in (scenario(tmp_path, world), tmp_path / 'world.yaml'):
        (finding,) = check_file(path).findings
        assert (finding.severity, finding.rule) == ('warning', 'no_evacuation_place')
        assert words in finding.message


@pytest.mark.slow
def test_the_shipped_files_have_no_findings() -> None:
    config = share_folder() / 'config'
    for path in (
        one for kind in ('worlds', 'teams', 'scenarios') for one in config.glob(f'{kind}/*')
    ):
        assert check_file(path).findings == (), path


@pytest.mark.parametrize(
    ('command', 'file'),
    [('rehearse', 'scenario'), ('demo', 'scenario'), ('up', 'team'), ('up', 'scenario')],
)
def test_a_run_is_refused_but_a_real_robot_still_reads_its_files(
    command: str, file: str, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.chdir(tmp_path)
    scenario(tmp_path, {'walls': [WALL]})
    result = CliRunner().invoke(cli, [command, f'{file}.yaml'])
    assert result.exit_code == 2
    assert 'lane b - c: it runs through a wall' in result.output
    assert not (tmp_path / 'runs').exists()
    assert read_team(tmp_path / 'team.yaml')[1].name == 'line'
