# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Aisles with room for one robot: who may walk in them, and who makes way."""

from __future__ import annotations

import dataclasses
from typing import Any

import pytest

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import ClearZone, StartTask
from muster.core.coordinator.base.events import Whereabouts
from muster.core.site.zones import Narrows, Zones
from muster.core.types import ConfigurationError, Outcome, Pose2D, Stop

from .team import LANES, PLACES, Team, cut_off

AISLE = 'aisle'
ZONES = Zones(PLACES, LANES, {AISLE: Narrows((('shelf', 'bench'),))})
"""A blind alley, which begins behind the shelf."""
WAY_OUT = f'make_way@{AISLE}'


def team_with_aisle(count: int = 3) -> Team:
    team = Team(count)
    for name, robot in team.robots.items():
        robot.config = dataclasses.replace(robot.config, zones=ZONES)
        team.boot(name)
    team.run(2.5)
    return team


def comes(team: Team, name: str, zone: str = AISLE, *, is_inside: bool = False) -> None:
    """The body says where it is among the zones."""
    heard = team[name].whereabouts.heard
    team[name].whereabouts = Whereabouts(zone, is_inside, heard)
    team.run(0.3)


def may_walk_in(team: Team, name: str) -> str:
    return next((one.zone for one in reversed(team[name].asked_for(ClearZone))), '')


def submit(team: Team, request_id: str, place: str, **spec: Any) -> tuple[str, str]:
    """A task there, and who has it."""
    team.submit(request_id, stops=(Stop(place=place),), **spec)
    team.run(0.3)
    task_id = team.reply(request_id).task_id
    return task_id, team.task(task_id).robot


def test_one_robot_walks_in_the_aisle_and_the_next_when_it_is_outside() -> None:
    team = team_with_aisle()
    comes(team, 'r1')
    assert may_walk_in(team, 'r1') == AISLE
    comes(team, 'r2')
    comes(team, 'r1', is_inside=True)
    assert may_walk_in(team, 'r2') == ''
    comes(team, 'r1', '')
    assert may_walk_in(team, 'r1') == ''
    assert may_walk_in(team, 'r2') == AISLE


def test_an_aisle_is_given_back_only_when_the_body_knows_that_it_may_not_enter() -> None:
    team = team_with_aisle()
    comes(team, 'r1')
    comes(team, 'r2')
    team['r1'].is_body_slow = True
    comes(team, 'r1', '')
    assert may_walk_in(team, 'r1') == may_walk_in(team, 'r2') == ''
    order = team['r1'].asked_for(ClearZone)[-1].order
    team['r1'].whereabouts = Whereabouts(heard=order)
    team.run(0.3)
    assert may_walk_in(team, 'r2') == AISLE


def test_a_robot_that_is_cut_off_stands_still_before_another_may_enter() -> None:
    team = team_with_aisle()
    cut = next(name for name in team.robots if name != team.leader)
    other = next(name for name in team.others(cut))
    comes(team, cut, is_inside=True)
    assert may_walk_in(team, cut) == AISLE
    comes(team, other)
    team.loses = cut_off(cut)
    team.run_until(lambda: may_walk_in(team, cut) == '', within_s=3.5)
    assert may_walk_in(team, other) == ''
    team.run_until(lambda: may_walk_in(team, other) == AISLE, within_s=3.0)
    comes(team, other, is_inside=True)

    team.loses = lambda *_: False
    team.run(2.0)
    assert may_walk_in(team, cut) == '', 'it is the turn of the other one'
    comes(team, other, '')
    assert may_walk_in(team, cut) == AISLE


def test_who_stands_in_the_aisle_goes_before_who_has_it_and_is_still_outside() -> None:
    team = team_with_aisle()
    comes(team, 'r1')
    comes(team, 'r2')
    assert may_walk_in(team, 'r1') == AISLE
    comes(team, 'r3', is_inside=True)
    team.run(0.5)
    assert may_walk_in(team, 'r3') == AISLE
    assert may_walk_in(team, 'r1') == may_walk_in(team, 'r2') == ''
    comes(team, 'r3', '')
    team.run(0.5)
    assert may_walk_in(team, 'r2') == AISLE, 'it has waited for longer by now'


def test_a_robot_without_work_steps_out_of_the_aisle() -> None:
    team = team_with_aisle(1)
    comes(team, 'r1', is_inside=True)
    assert team['r1'].started == [(WAY_OUT, 1)]
    spec = team['r1'].asked_for(StartTask)[-1].spec
    assert (spec.kind, spec.stops) == ('go_to', (Stop(pose=Pose2D(8.5, 0.0)),))
    comes(team, 'r1', '')
    team.end('r1', WAY_OUT, 1)
    team.run(2.0)
    assert team['r1'].started == [(WAY_OUT, 1)]
    assert not team['r1'].machine.ledger.reservations


def test_a_robot_that_cannot_step_out_tries_again_after_a_rest() -> None:
    team = team_with_aisle(1)
    comes(team, 'r1', is_inside=True)
    team.end('r1', WAY_OUT, 1, Outcome.TASK_FAILED)
    team.run(0.5)
    assert team['r1'].started == [(WAY_OUT, 1)]
    team.run(1.0)
    assert team['r1'].started == [(WAY_OUT, 1), (WAY_OUT, 2)]


def test_a_robot_goes_on_in_the_aisle_unless_others_wait_for_it() -> None:
    team = team_with_aisle(2)
    first, robot = submit(team, 'q1', 'bench')
    comes(team, robot, is_inside=True)
    other = team.others(robot)[0]
    more = [submit(team, f'q{number}', 'bench', capabilities=('walk',)) for number in (2, 3, 4)]
    mine = [task_id for task_id, by in more if by == robot]
    assert mine, 'the one that is there is the nearest'
    team.end(robot, first, 1)
    team.run(0.3)
    assert team[robot].started[-1][0] in mine
    comes(team, other)
    team.end(robot, *team[robot].started[-1])
    team.run(0.3)
    assert team[robot].started[-1] == (WAY_OUT, 1)


def test_nobody_waits_for_partners_in_the_aisle() -> None:
    team = team_with_aisle(2)
    comes(team, 'r1', is_inside=True)
    team.submit('q1', robots_needed=2)
    team.run(1.0)
    task_id = team.reply('q1').task_id
    assert team.task(task_id).ready == ('r2',)
    comes(team, 'r1', '')
    team.end('r1', WAY_OUT, 1)
    team.run(0.5)
    assert team['r1'].started[-1] == (task_id, 1)


def test_several_robots_are_not_sent_to_a_place_with_room_for_one() -> None:
    team = team_with_aisle()
    team.submit('q1', robots_needed=2, stops=(Stop(place='bench'),))
    team.run(0.3)
    assert 'it is in aisle, where one robot at a time has room' in team.reply('q1').reason


@pytest.mark.parametrize(
    ('changes', 'complaint'),
    [
        ({'docks': ('bench',)}, 'zones.aisle: the dock bench is in it'),
        ({'skills': {'carry': SkillProfile()}}, 'there are zones, and no go_to'),
    ],
)
def test_a_team_that_could_not_keep_its_aisles_free_does_not_start(
    changes: dict[str, Any], complaint: str
) -> None:
    config: CoordinatorConfig = Team(1)['r1'].config
    with pytest.raises(ConfigurationError, match=complaint):
        dataclasses.replace(config, zones=ZONES, **changes)
