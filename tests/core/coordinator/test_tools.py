# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tools that one robot at a time can use: who has them when, and what others do meanwhile."""

from __future__ import annotations

import dataclasses
import json
from typing import Any

import pytest

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.status.resources import draw_resources
from muster.core.types import Pose2D, Stop

from .team import SKILLS, Team

DRILL, LAMP = 'drill', 'lamp'
FOR_ALL = {**SKILLS, 'fix': SkillProfile(tools=(LAMP,))}


def team_with_tools(count: int = 2) -> Team:
    team = Team(count)
    for name, robot in team.robots.items():
        robot.config = dataclasses.replace(robot.config, skills=FOR_ALL, tools=(DRILL, LAMP))
        team.boot(name)
    team.run(2.5)
    return team


def submit(team: Team, request_id: str, *tools: str, **spec: Any) -> str:
    """A task at a place of its own, so long that another robot gets the next one."""
    made = len(team[team.leader].machine.ledger.tasks)
    spec.setdefault('stops', (Stop(pose=Pose2D(10.0 + made, 0.0)),))
    parameters = json.dumps({'tools': tools}) if tools else ''
    team.submit(request_id, parameters=parameters, duration_s=60.0, **spec)
    team.run(0.5)
    return team.reply(request_id).task_id


def at_work(team: Team) -> dict[str, str]:
    """The newest attempt of each robot that has not been ended by the test."""
    return {name: robot.started[-1][0] for name, robot in team.robots.items() if robot.started}


def user_of(team: Team, tool: str) -> str:
    return team[team.leader].machine.ledger.user_of('tool', tool)


def test_a_tool_is_with_one_robot_and_then_with_the_next() -> None:
    team = team_with_tools()
    first, second = submit(team, 'q1', DRILL), submit(team, 'q2', DRILL)
    one, other = team.task(first).robot, team.task(second).robot
    assert one != other
    assert at_work(team) == {one: first}
    assert user_of(team, DRILL) == one
    team.end(one, first, 1)
    team.run(0.5)
    assert at_work(team) == {one: first, other: second}
    assert user_of(team, DRILL) == other
    team.end(other, second, 1)
    team.run(0.5)
    assert user_of(team, DRILL) == ''


def test_who_waits_for_a_tool_does_what_needs_none() -> None:
    team = team_with_tools()
    first, second = submit(team, 'q1', DRILL), submit(team, 'q2', DRILL)
    waiting = team.task(second).robot
    more = [submit(team, f'q{number}') for number in (3, 4, 5)]
    plain = next(task_id for task_id in more if team.task(task_id).robot == waiting)
    assert at_work(team)[waiting] == plain
    team.end(team.task(first).robot, first, 1)
    team.run(0.5)
    assert user_of(team, DRILL) == waiting, 'it has kept its place'
    assert at_work(team)[waiting] == plain
    team.end(waiting, plain, 1)
    team.run(0.5)
    assert at_work(team)[waiting] == second


def test_a_long_wait_for_one_tool_does_not_hold_up_a_task_that_needs_another() -> None:
    team = team_with_tools(3)
    submit(team, 'q1', DRILL, robot='r1')
    waiting = submit(team, 'q2', DRILL, robot='r2')
    team.are_searches_slow = True  # no trade moves the task
    team.kill('r3')
    team.submit('q3', robot='r1', duration_s=600.0)
    team.run(6.0)
    blocked = submit(team, 'q4', LAMP)
    team.run_until(lambda: team.task(blocked).robot == 'r2')
    team.boot('r3')
    team.run_until(lambda: at_work(team).get('r3') == blocked, within_s=30.0)
    assert team.task(blocked).failures == 0
    assert (team.task(waiting).robot, team.task(waiting).attempt) == ('r2', 1)


def test_tools_of_a_kind_of_task_and_of_the_task_itself_come_together() -> None:
    team = team_with_tools()
    holding = submit(team, 'q1', DRILL)
    both = submit(team, 'q2', DRILL, kind='fix')
    assert user_of(team, LAMP) == '', 'all or nothing'
    one = team.task(holding).robot
    team.end(one, holding, 1)
    team.run(0.5)
    assert user_of(team, LAMP) == user_of(team, DRILL) == team.task(both).robot


def test_of_several_robots_the_first_has_the_tools() -> None:
    team = team_with_tools()
    task_id = submit(team, 'q1', DRILL, robots_needed=2)
    team.run(0.5)
    assert user_of(team, DRILL) == team.task(task_id).crew[0]
    assert set(at_work(team).values()) == {task_id}


def test_tools_of_a_robot_that_dies_go_with_its_task_to_another() -> None:
    team = team_with_tools(3)
    task_id = submit(team, 'q1', DRILL)
    dead = team.task(task_id).robot
    team.kill(dead)
    team.run_until(lambda: user_of(team, DRILL) not in ('', dead), within_s=15.0)
    assert team.task(task_id).robot == user_of(team, DRILL)


@pytest.mark.parametrize(
    ('spec', 'complaint'),
    [
        ({'parameters': '{"tools": ["saw"]}'}, "the team has no 'saw'; it has drill, lamp"),
        ({'parameters': '{"tools": "drill"}'}, 'give a list of names, such as ["drill"]'),
        ({'kind': 'fix', 'exclusive': False}, 'it takes lamp, which one robot at a time can use'),
    ],
)
def test_what_no_robot_could_take_is_refused(spec: dict[str, Any], complaint: str) -> None:
    team = team_with_tools(1)
    team.submit('q1', **spec)
    team.run(0.3)
    assert complaint in team.reply('q1').reason


def test_a_team_without_tools_hands_all_parameters_to_the_skill() -> None:
    team = Team(1)
    team.boot('r1')
    team.run(2.5)
    task_id = submit(team, 'q1', 'anything')
    assert at_work(team) == {'r1': task_id}


def test_people_see_who_has_what_and_who_waits() -> None:
    team = team_with_tools()
    first, second = submit(team, 'q1', DRILL), submit(team, 'q2', DRILL)
    leader = team[team.leader].machine
    views = {view.name: view for view in draw_resources(leader.config, leader.ledger)}
    one, other = team.task(first).robot, team.task(second).robot
    assert (views[DRILL].user, views[DRILL].task_id) == (one, first)
    assert views[DRILL].waiting == (other,)
    assert (views[LAMP].user, views[LAMP].waiting) == ('', ())


def test_a_robot_takes_nothing_up_again_that_it_has_given_back() -> None:
    """The ledger may show it as the robot's for a while yet."""
    team = team_with_tools(3)
    tasks = [submit(team, f'q{number}', DRILL) for number in range(3)]
    by_robot = {team.task(task_id).robot: task_id for task_id in tasks}
    assert len(by_robot) == 3
    slow = next(name for name in team.others(user_of(team, DRILL), team.leader))
    team.loses = lambda sender, recipient, kind: (
        (recipient == slow and kind == 'team.grant') or (sender == slow and kind == 'ledger.claim')
    )
    team.run(4.0)
    assert team[slow].reports('lease_lapsed'), 'it cannot begin, and gives up its place'
    team.loses = lambda sender, recipient, kind: sender == slow and kind == 'ledger.claim'
    while user_of(team, DRILL) != slow:
        name = user_of(team, DRILL)
        team.end(name, by_robot[name], 1)
        team.run(0.5)
    team.run(1.0)
    assert slow not in at_work(team), 'its word that it is free is still under way'
    team.loses = lambda *_: False
    team.run(1.5)
    assert at_work(team)[slow] == by_robot[slow]
