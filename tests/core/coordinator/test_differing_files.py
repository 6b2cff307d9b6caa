# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Files that differ from the ledger, or between robots, crash nobody; alerts name the cause."""

from __future__ import annotations

from dataclasses import replace
from types import SimpleNamespace
from typing import Any

import msgspec
import pytest

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.planning.unknown import UnknownWork
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pause, Pose2D, SetPause, Stop, TaskState

from .team import LANES, PLACES, SKILLS, Team, team_at_work

CARRY = {'kind': 'carry', 'stops': (Stop(place='dock'), Stop(place='shelf'))}
NO_CARRY = {'skills': {kind: one for kind, one in SKILLS.items() if kind != 'carry'}}
NO_BENCH = Roadmap({name: at for name, at in PLACES.items() if name != 'bench'}, LANES[:1])
ON_L1 = Roadmap(
    {name: Pose2D(at.x, at.y, level='L1') for name, at in PLACES.items() if name != 'island'},
    LANES,
)


def restart(team: Team, names: Any, **files: Any) -> None:
    for name in names:
        team.kill(name)
        team[name].config = replace(team[name].config, **files)
        team[name].effects = [one for one in team[name].effects if not isinstance(one, Warn)]
        team.boot(name)
    team.run(6.0)


def alert(team: Team, robot: str, code: str) -> str:
    newest = [one for one in team[robot].asked_for(Warn) if one.code == code][-1:]
    return ''.join(one.text for one in newest if one.is_active)


@pytest.mark.parametrize(
    ('before', 'after', 'spec', 'missing'),
    [
        ({}, NO_CARRY, CARRY, "skill 'carry'"),
        ({}, {'roadmap': NO_BENCH}, {'stops': (Stop(place='bench'),)}, "place 'bench'"),
        (
            {'roadmap': ON_L1},
            {'roadmap': Roadmap(PLACES, LANES)},
            {'stops': (Stop(pose=Pose2D(10.0, 0.0, level='L1')),)},
            "level 'L1'",
        ),
        (
            {'tools': ('lamp', 'mop')},
            {'tools': ('lamp',)},
            {'parameters': '{"tools": ["mop"]}'},
            "tool 'mop'",
        ),
        ({}, {'tools': ('lamp',)}, {'parameters': '{"tools": 5}'}, 'the tools that'),
    ],
)
def test_a_task_waits_for_what_was_removed_until_it_is_back(
    before: dict[str, Any], after: dict[str, Any], spec: dict[str, Any], missing: str
) -> None:
    team = Team()
    for name, robot in team.robots.items():
        robot.config = replace(robot.config, **before)
        if robot.config.roadmap is ON_L1:
            robot.report = msgspec.structs.replace(robot.report, pose=Pose2D(0, 0, level='L1'))
        team.boot(name)
    original = {field: getattr(team['r1'].config, field) for field in after}
    team.run(2.5)
    team.submit('q1', **spec)
    team.run(0.5)
    assert team.task('task_0001').is_held

    restart(team, team.robots, **after)
    started = sum(len(robot.started) for robot in team.robots.values())
    team.run(3.0)
    task = team.task('task_0001')
    assert (task.state, task.failures) == (TaskState.PENDING, 0)
    assert task.attempt <= 4, 'it is not awarded and returned over and over'
    assert started == sum(len(robot.started) for robot in team.robots.values()) == 1
    for name, robot in team.robots.items():
        assert f'task_0001 needs {missing}' in alert(team, name, 'unknown_work')
        assert f'a robot whose files have {missing}' in robot.machine.explain('task_0001').summary

    restart(team, team.robots, **original)
    assert team.task('task_0001').is_held
    assert not any(alert(team, name, 'unknown_work') for name in team.robots)


def test_a_skill_that_one_robot_has_is_done_by_that_one_whoever_leads() -> None:
    team = team_at_work()
    team.ask(SetPause('pause', Pause.HOLDING))
    team.submit('q1', **CARRY)
    team.run(0.5)
    able = team.others(team.leader)[0]
    team.kill(able)
    restart(team, team.others(able), **NO_CARRY)
    assert team.leader != able
    restart(team, [able])
    team.ask(SetPause('go on', Pause.NONE))
    team.run_until(lambda: bool(team[able].started))
    for name in team.others(able):
        assert not team[name].started
        assert f"skill 'carry' is missing here, but not on {able}" in alert(
            team, name, 'files_differ'
        )
    assert "skill 'carry' is missing on r" in alert(team, able, 'files_differ')


def test_differing_settings_tools_and_docks_are_named_until_the_files_agree() -> None:
    team = team_at_work()
    skills = {**SKILLS, 'carry': replace(SKILLS['carry'], duration_s=9.0)}
    files = {'skills': skills, 'tools': ('mop',), 'docks': ('dock',)}
    restart(team, ['r3'], **files)
    assert alert(team, 'r1', 'files_differ') == (
        "dock 'dock' is missing here, but not on r3; skill 'carry' has other settings on r3; "
        "tool 'mop' is missing here, but not on r3. Give all robots the same files"
    )
    restart(team, ['r1', 'r2'], **files)
    assert not any(alert(team, name, 'files_differ') for name in team.robots)


def test_a_capability_that_no_robot_has_any_more_is_named() -> None:
    team = team_at_work()
    team.submit('q1', **CARRY)
    team.run(0.5)
    restart(team, team.robots, founders=Team(with_arms=())['r1'].config.founders)
    assert "task_0001 needs capability 'arms'" in alert(team, 'r1', 'unknown_work')
    assert "capability 'arms'" in team['r1'].machine.explain('task_0001').summary


def test_the_check_of_tasks_keeps_nothing_of_those_that_have_ended() -> None:
    unknown, checked = UnknownWork(SimpleNamespace(site_version=0)), []
    unknown._check = lambda spec: checked.append(spec) or ''
    ended, waiting = (SimpleNamespace(id=x, spec=x) for x in ('ended', 'waiting'))
    for tasks in [ended, waiting], [waiting], [waiting], [ended, waiting]:
        for task in tasks:
            unknown.of(task)
        unknown.forget_unused()
    assert checked == ['ended', 'waiting', 'ended']
