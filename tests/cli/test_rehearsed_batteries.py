# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""No robot runs flat within reach of a dock, with the real skills."""

import pytest

from muster.scenarios.play.rehearsal import Rehearsal

from .test_rehearsal import GO, PLACES, stage_in, when

DOCKED = {'places': {name: {'x': x, 'y': y} for name, (x, y) in PLACES.items()}}
DOCKED['places']['d']['kind'] = 'dock'


def lowest_levels(stage):
    """The result of a rehearsal, and the lowest charge of each robot in it."""
    rehearsal = Rehearsal(stage, 0)
    run = rehearsal.team_run
    lowest = dict.fromkeys(run.robots, 1.0)

    def look():
        run.agenda.after(0.5, look)
        for name, robot in run.robots.items():
            lowest[name] = min(lowest[name], robot.body.battery.level)

    look()
    return rehearsal.run(), lowest


@pytest.mark.parametrize('severity', [0.8, 0.86, 0.89])
def test_a_task_is_given_back_while_the_dock_is_in_reach_and_uses_no_retry(tmp_path, severity):
    hold = GO | {'kind': 'hold', 'duration_s': 150, 'retries': 0}
    drain = {'at': 10, 'target': 'r1', 'failure': 'battery_fault', 'severity': severity}
    stage = stage_in(tmp_path, world=DOCKED, tasks=[hold], faults=[drain], time_limit_s=400)
    result, lowest = lowest_levels(stage)
    assert (result.violation, result.executions) == ('', 2)
    assert result.bites['batteries drained'] == 1
    assert 0.03 < lowest['r1'] < 0.1


def test_a_task_that_outlasts_every_charge_fails_with_the_reason(tmp_path):
    hold = GO | {'kind': 'hold', 'duration_s': 100, 'retries': 0}
    bodies = {'r1': {'idle_w': 2000}}
    stage = stage_in(tmp_path, world=DOCKED, tasks=[hold], bodies=bodies, time_limit_s=400)
    result, lowest = lowest_levels(stage)
    assert 'FAILED' in result.violation and 'battery' in result.violation
    assert lowest['r1'] > 0.0


def test_the_emptier_battery_has_the_dock_first_whoever_asked_first(tmp_path):
    robots = [{'battery': 0.05, 'start': [0, 2, 0]}, {'start': [4, 0, 0]}, {'start': [4, 3, 0]}]
    faults = [
        {'at': at, 'target': robot, 'failure': 'battery_fault', 'severity': severity}
        for at, robot, severity in ((1, 'r2', 0.72), (2, 'r3', 0.85))
    ]
    stage = stage_in(
        tmp_path, robots, DOCKED, tasks=[GO | {'at': 70}], faults=faults, time_limit_s=100
    )
    result, _ = lowest_levels(stage)
    assert result.violation == ''
    began = {name: when(result, f'{name} charging_began')[0] for name in ('r1', 'r2', 'r3')}
    assert sorted(began, key=began.get) == ['r1', 'r3', 'r2']


def test_a_robot_below_its_reserve_gets_a_dock_that_another_is_only_topping_up_at(tmp_path):
    robots = [{'battery': 0.29, 'start': [0, 2, 0]}, {'start': [4, 0, 0]}]
    drain = {'at': 5, 'target': 'r2', 'failure': 'battery_fault', 'severity': 0.92}
    bodies = {'r1': {'charge_w': 500}}
    stage = stage_in(
        tmp_path,
        robots,
        DOCKED,
        tasks=[GO | {'at': 70}],
        faults=[drain],
        bodies=bodies,
        time_limit_s=100,
    )
    result, lowest = lowest_levels(stage)
    assert result.violation == ''
    assert lowest['r2'] > 0.02
