# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A rehearsal does what the team, world and scenario files say, or says that it does not."""

from __future__ import annotations

import typing
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
import yaml
from pydantic import BaseModel

from muster.runtime.faults.failures import FAILURES, Lasts
from muster.runtime.files.scenario_file import Scenario, Stage, read_scenario
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.scenarios.play.rehearsal import Rehearsal
from muster.scenarios.play.rehearsal_fields import IGNORED, ignored_in
from muster.simulation.result import RunResult

HONOURED = {
    'Scenario': 'title team time_limit_s tasks faults hoist_needs_company bodies requests moves '
    'sensors switched_off date handling loads machines skills stand_ins strict shift',
    'Handling': 'containers sight_m recognises_loads grasp_s release_s failed_grasps wrong_grasps '
    'slips_per_m holds_on',
    'MachineEntry': 'cycle_s values',
    'LoadMove': 'at name to',
    'RequestEntry': 'at operation arguments',
    'Move': 'at robot to',
    'Sensors': 'only_odometry pose_error_m pose_lag_s scanner camera',
    'SimulatedCamera': 'height x pitch view_deg load_height period_s delay_s',
    'BodyEntry': 'speed battery_j idle_w walking_w charge_w gauge_step taper_above dead_docks',
    'Arrival': 'name at kind stops priority deadline_s deadline_is_soft late_cost duration_s '
    'duration_spread_s capabilities quantities robots_needed roles is_critical exclusive retries '
    'again_after_s steps after robot parameters energy_j labels is_interruptible any_order '
    'load_kind',
    'StepEntry': 'kind stops duration_s parameters timeout_s answer_after_s name once optional '
    'retries when inputs station command into transfer may_stay',
    'ConditionModel': 'step status value equals not_equals above below at_least at_most one_of '
    'exists',
    'RoleEntry': 'name capabilities quantities',
    'Fault': 'at target failure severity duration_s companions lane restart_after_s while_working '
    'center period_s',
}
"""The fields of a scenario that a rehearsal plays, by model."""
SKILLS = {
    **{kind: {} for kind in ('go_to', 'hold', 'open_door', 'charge', 'pick', 'drop')},
    'carry_parcel': {'stops': [2, 2]},
    'polish': {'duration_s': 7},
}
PLACES = {'a': (0, 0), 'b': (4, 0), 'c': (4, 3), 'd': (0, 3)}
LANES = [['a', 'b'], ['b', 'c'], ['c', 'd'], ['d', 'a']]
HEAVY = {'name': 'crate', 'place': 'b', 'mass_kg': 3}
GO = {'name': 'go', 'at': 0, 'kind': 'go_to', 'stops': ['b']}


def stage_in(folder: Path, robots: Any = ({},), world: Any = None, **scenario: Any) -> Stage:
    """A ring of 4 m by 3 m, and robots at `a` that walk 1 m/s."""
    usual = {'squad': 'alpha', 'start': [0, 0, 0]}
    files = {
        'world': {
            'name': 'ring',
            'bounds': [-3, -3, 9, 6],
            'places': {name: {'x': x, 'y': y} for name, (x, y) in PLACES.items()},
            'lanes': LANES,
            **(world or {}),
        },
        'team': {
            'team': 'site',
            'world': './world.yaml',
            'robots': [{'name': f'r{n}', **usual, **one} for n, one in enumerate(robots, 1)],
            'skills': SKILLS,
            'motion': {'speed': 1.0, 'battery_j': 1e5, 'charge_w': 1e4},
            'coordination': {'timing': 'wifi'},
        },
        'scenario': {'title': 't', 'team': './team.yaml', 'time_limit_s': 60, 'tasks': [GO]}
        | scenario,
    }
    for name, content in files.items():
        (folder / f'{name}.yaml').write_text(yaml.safe_dump(content), encoding='utf-8')
    return read_scenario(folder / 'scenario.yaml')


def when(result: RunResult, *words: str) -> list[float]:
    return [float(one.split()[0]) for one in result.trace if all(word in one for word in words)]


def took_s(stage: Stage) -> float:
    result = Rehearsal(stage, 0).run()
    assert result.violation == ''
    return when(result, 'task_done')[-1] - when(result, 'task_awarded')[0]


def models_in(annotation: Any) -> Iterator[type[BaseModel]]:
    is_class = typing.get_origin(annotation) is None and isinstance(annotation, type)
    if is_class and issubclass(annotation, BaseModel):
        yield annotation
        for name, field in annotation.model_fields.items():
            if name not in IGNORED.get(annotation.__name__, {}):
                yield from models_in(field.annotation)
    for argument in typing.get_args(annotation):
        yield from models_in(argument)


def test_every_field_of_a_scenario_is_honoured_or_listed_as_ignored() -> None:
    """`test_shift_coverage.py` requires more of team and world files: that shifts draw them."""
    for model in set(models_in(Scenario)):
        listed = [*HONOURED[model.__name__].split(), *IGNORED.get(model.__name__, {})]
        assert sorted(listed) == sorted(model.model_fields), model.__name__
    models = {x.__name__: x for root in (Team, World, Scenario) for x in models_in(root)}
    assert all(fields.keys() <= models[x].model_fields.keys() for x, fields in IGNORED.items())


def test_only_ignored_fields_that_are_set_are_named(tmp_path: Path) -> None:
    assert ignored_in(stage_in(tmp_path)) == []
    (line,) = ignored_in(stage_in(tmp_path, world={'parcels': [HEAVY]}))
    assert line.startswith('world: parcels.mass_kg')


@pytest.mark.slow
def test_a_long_task_is_done_and_one_beyond_the_limit_is_not_done(tmp_path: Path) -> None:
    tasks = [GO | {'kind': 'hold', 'duration_s': 150}]
    assert took_s(stage_in(tmp_path, tasks=tasks, time_limit_s=200)) == pytest.approx(155, abs=1)
    result = Rehearsal(stage_in(tmp_path, tasks=tasks, time_limit_s=9), 0).run()
    assert result.violation == 'not done at the time limit of 9 s: task_0001 (go) is EXECUTING'


@pytest.mark.parametrize(
    ('world', 'seconds'),
    [
        ({}, 4.5),
        ({'one_way': [['b', 'a']]}, 11.3),
        ({'speed_limits': [{'speed': 0.5, 'lanes': [['a', 'b']]}]}, 8.7),
        ({'doors': [{'name': 'door', 'lane': ['a', 'b']}]}, 11.3),
        ({'doors': [{'name': 'door', 'lane': ['a', 'b'], 'is_open': True}]}, 4.5),
        ({'doors': [{'name': 'door', 'lane': ['a', 'b'], 'automatic': True}]}, 4.5),
    ],
)
def test_a_walk_takes_as_long_as_the_site_makes_it(
    tmp_path: Path, world: Any, seconds: float
) -> None:
    """Starting and stopping add half a second to the metres, and the detour's turns add more."""
    assert took_s(stage_in(tmp_path, world=world)) == pytest.approx(seconds, abs=0.5)


def test_a_lift_takes_its_time(tmp_path: Path) -> None:
    spots = {'a': (0, 'L1'), 'low': (4, 'L1'), 'high': (4, 'L2'), 'b': (0, 'L2')}
    world = {
        'levels': {'L1': {}, 'L2': {'elevation': 4}},
        'places': {name: {'x': x, 'y': 0, 'level': level} for name, (x, level) in spots.items()},
        'lanes': [['a', 'low'], ['high', 'b']],
        'lifts': {'lift': {'places': ['low', 'high'], 'wait_s': 5, 'travel_s': 7}},
    }
    assert took_s(stage_in(tmp_path, world=world)) == pytest.approx(20.0, abs=1.0)


def test_a_robot_that_starts_low_charges(tmp_path: Path) -> None:
    places = {name: {'x': x, 'y': y} for name, (x, y) in PLACES.items()}
    places['d']['kind'] = 'dock'
    stage = stage_in(tmp_path, [{'battery': 0.2}], {'places': places}, tasks=[GO | {'at': 20}])
    rehearsal = Rehearsal(stage, 0)
    assert rehearsal.run().charges == 1
    assert rehearsal.team_run.robots['r1'].body.battery.level > 0.8


def test_a_killed_robot_stands_mid_lane_and_another_takes_over(tmp_path: Path) -> None:
    kill = {'target': 'random', 'failure': 'process_kill', 'while_working': True}
    robots = [{}, {'start': [-2, 0, 0]}, {'start': [-2, 2, 0]}]
    stage = stage_in(tmp_path, robots, faults=[kill | {'at': 2.5, 'restart_after_s': 1}])
    rehearsal = Rehearsal(stage, 0)
    result = rehearsal.run()
    assert (result.violation, result.handovers) == ('', 1)
    (killed,) = (line.split()[-1] for line in result.trace if 'process_kill' in line)
    pose = rehearsal.team_run.robots[killed].body.pose
    assert 0.5 < pose.x < 3.5
    assert pose.y == 0


def test_an_obstacle_is_met_and_robots_of_all_squads_learn_of_it(tmp_path: Path) -> None:
    block = {'at': 3.3, 'target': 'r1', 'failure': 'blocked_aisle', 'lane': ['a', 'b']}
    world = {
        'bounds': [-3, -1.2, 9, 12],
        'places': {name: {'x': x, 'y': 3 * y} for name, (x, y) in PLACES.items()},
        'walls': [{'start': [2, 1.1], 'end': [2, 7.5]}],
    }
    robots = [{}, {'squad': 'beta', 'start': [-2, 11, 0]}]
    rehearsal = Rehearsal(
        stage_in(tmp_path, robots, world, faults=[block], tasks=[GO | {'at': 3}]), 0
    )
    result = rehearsal.run()
    assert result.violation == ''
    assert when(result, 'lane_blocked')[0] > when(result, 'task_started')[0] + 6.0
    for robot in rehearsal.team_run.robots.values():
        assert [one.lanes for one in robot.coordinator.ledger.blockers] == [(('a', 'b'),)]


@pytest.mark.parametrize('is_mended', [False, True])
def test_a_failure_lasts_as_long_as_told_or_until_mended(tmp_path: Path, is_mended: bool) -> None:
    fault = {'at': 0, 'target': 'r1', 'failure': 'sensor_dropout'}
    mend = {'at': 22, 'target': 'r1', 'failure': 'mend'}
    faults = [fault, mend] if is_mended else [fault | {'duration_s': 22}]
    result = Rehearsal(stage_in(tmp_path, faults=faults), 0).run()
    assert result.violation == ''
    lasted_s = when(result, 'robot_fit')[-1] - when(result, 'robot_unfit')[0]
    assert lasted_s == pytest.approx(22, abs=0.6)


@pytest.mark.slow
@pytest.mark.parametrize('name', sorted(FAILURES.keys() - {'mend'}))
def test_every_failure_takes_effect(tmp_path: Path, name: str) -> None:
    fault: dict[str, Any] = {'at': 0, 'target': 'r1', 'failure': name}
    if FAILURES[name].lasts is not Lasts.AN_INSTANT:
        fault['duration_s'] = 2
    if name == 'process_kill':
        fault['restart_after_s'] = 1
    world = {'boxes': [{'name': 'rack', 'center': [2, 1.5], 'size': [1, 1, 2]}]}
    robots = [{}, {'start': [4, 3, 0]}]
    result = Rehearsal(stage_in(tmp_path, robots, world, faults=[fault], time_limit_s=3), 0).run()
    assert result.bites
    assert 'broken' not in result.violation
