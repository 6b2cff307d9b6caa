# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A slow simulator changes no decision.

Virtual time stands for simulated time here, and the robots' steady clocks run faster than it.
"""

from __future__ import annotations

from collections import defaultdict
from dataclasses import replace
from pathlib import Path

import pytest
import yaml

from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.execution.hold_up import OVERRUNS
from muster.core.types import Instant
from muster.core.work_clock import WorkClock
from muster.execution.executor import SkillExecutor
from muster.runtime.files.scenario_file import read_scenario
from muster.scenarios.play.rehearsal import Rehearsal
from muster.simulation.clock import Clock

SLOW = 0.2
WORLD = """
name: room
bounds: [-4, -3, 4, 3]
places: {door: {x: -2, y: 0}, bench: {x: 2, y: 0}}
lanes: [[door, bench]]
"""
TEAM = """
team: lab
world: ./world.yaml
robots:
  - {name: r1, start: [-2, 0, 0], tier: kinematic, capabilities: [walk]}
  - {name: r2, start: [-2, -1.5, 0], tier: kinematic, capabilities: [walk], motion: {speed: 0.02}}
coordination: {timing: wifi}
skills:
  go_to: {requires: [walk], stops: [1, 8]}
"""
THERE = {'name': 'there', 'at': 1, 'kind': 'go_to', 'stops': ['bench']}
BACK = {'name': 'back', 'at': 3, 'kind': 'go_to', 'stops': ['door']}
STEPS = [
    {'kind': 'go_to', 'stops': ['bench']},
    {'kind': 'confirm', 'answer_after_s': 8, 'timeout_s': 12},
]
SCENARIOS = {
    'a queued task': {'tasks': [THERE, BACK]},
    'a confirmation': {'tasks': [{'name': 'ask', 'at': 1, 'kind': 'mission', 'steps': STEPS}]},
    'a short pause': {
        'tasks': [THERE],
        'requests': [
            {'at': 3, 'operation': 'pause_robot', 'arguments': {'robot': 'r1'}},
            {'at': 9, 'operation': 'resume_robot', 'arguments': {'robot': 'r1'}},
        ],
    },
    'a vehicle': {
        'team': 'mixed',
        'tasks': [{**THERE, 'kind': 'hand_over', 'stops': ['store', 'load', 'unload', 'packing']}],
    },
}


def decisions(folder: Path, rate: float, **scenario: object) -> list[tuple[str, ...]]:
    """What became of the tasks, and the alerts."""
    scenario = {'title': 'slow', 'team': './team.yaml', 'time_limit_s': 150, **scenario}
    for name, text in {'world': WORLD, 'team': TEAM, 'play': yaml.dump(scenario)}.items():
        (folder / f'{name}.yaml').write_text(text, encoding='utf-8')
    found: list[tuple[str, ...]] = []
    clocks: dict[Clock, WorkClock] = defaultdict(WorkClock)
    read, step, report, warn = Clock.read, SkillExecutor.step, Outbox.report, Outbox.warn

    def read_as_on_ros(clock, virtual):
        now = read(clock, virtual)
        return Instant(now.steady, now.node, clocks[clock].lag_s(now.steady, now.node))

    def note_event(outbox, kind, **fields):
        if kind.startswith('task_'):
            why = fields.get('detail') if kind == 'task_released' else ''
            found.append((kind, fields.get('task_id'), fields.get('subject'), why))
        report(outbox, kind, **fields)

    def note_alert(outbox, alert):
        found.extend([('alert', alert.code)] * alert.is_active)
        warn(outbox, alert)

    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Clock, 'read', read_as_on_ros)
        patch.setattr(
            SkillExecutor, 'step', lambda one, view, now, _: step(one, view, now, view.now_s)
        )
        patch.setattr(Outbox, 'report', note_event)
        patch.setattr(Outbox, 'warn', note_alert)
        rehearsal = Rehearsal(read_scenario(folder / 'play.yaml'), 0)
        for robot in rehearsal.team_run.robots.values():
            robot.clock = replace(robot.clock, rate=1 / rate)
        assert not rehearsal.run().violation
    assert any(one[0] == 'task_done' for one in found)
    return sorted(found)


@pytest.mark.parametrize('name', SCENARIOS)
def test_the_team_decides_as_at_full_speed(tmp_path: Path, name: str) -> None:
    scenario = SCENARIOS[name]
    assert decisions(tmp_path, SLOW, **scenario) == decisions(tmp_path, 1.0, **scenario)


def test_a_true_overrun_is_still_noticed(tmp_path: Path) -> None:
    found = decisions(tmp_path, SLOW, tasks=[THERE, BACK], bodies={'r1': {'speed': 0.1}})
    assert any(OVERRUNS in one for one in found)


def test_on_the_steady_clock_the_same_walk_overruns(tmp_path: Path, monkeypatch) -> None:
    monkeypatch.setattr(WorkClock, 'lag_s', lambda *_: 0.0)
    assert any(OVERRUNS in one for one in decisions(tmp_path, SLOW, tasks=[THERE, BACK]))
