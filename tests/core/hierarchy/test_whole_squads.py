# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A squad is not split while there is work for it that takes more robots than a half has."""

from __future__ import annotations

import msgspec
import pytest

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.requests.team_view import CheckedTeam
from muster.core.coordinator.requests.together import task_that_needs
from muster.core.hierarchy.base.homes import crews_to_be, elsewhere
from muster.core.ledger.commands import JoinRobot, MergeUnit, SplitUnit, SubmitTask
from muster.core.ledger.ledger import Ledger
from muster.core.raft.config import RaftConfig
from muster.core.site.roadmap import Roadmap
from muster.core.types import Pin, RobotProfile, TaskSpec
from muster.extensions.table import EXTENSIONS

SKILLS = {'carry': SkillProfile(requires=('arms',))}
ARMS, NONE = RobotProfile(capabilities=('arms',)), RobotProfile()
WHOLE = {'alpha': {'a1': ARMS, 'a2': ARMS, 'a3': ARMS, 'a4': NONE}, 'beta': {'b1': ARMS}}
SPLIT = {
    'alpha': {'a1': ARMS, 'a2': ARMS},
    'alpha_S2': {'a3': ARMS, 'a4': NONE},
    'beta': {'b1': ARMS},
}


@pytest.fixture
def ledger() -> Ledger:
    """Above two squads at work."""
    ledger = Ledger(is_of_units=True)
    for squad in WHOLE:
        ledger.apply(JoinRobot(squad, 1, 1.0))
    return ledger


def submit(ledger: Ledger, name: str, robots: int, *starts_with: str) -> str:
    spec = TaskSpec(kind='carry', robots_needed=robots, starts_with=starts_with)
    response = ledger.apply(SubmitTask(name, spec, 2.0)).response
    assert response is not None
    return response.task_id


@pytest.mark.parametrize(('robots', 'is_needed'), [(1, False), (2, False), (3, True)])
def test_a_task_needs_the_whole_squad_if_no_part_can_do_it(
    ledger: Ledger, robots: int, is_needed: bool
) -> None:
    task_id = submit(ledger, 'q1', robots)
    assert task_that_needs(WHOLE, SPLIT, ledger, SKILLS) == (task_id if is_needed else '')


def test_tasks_that_set_out_together_need_robots_of_one_squad(ledger: Ledger) -> None:
    first = submit(ledger, 'q1', 1)
    second = submit(ledger, 'q2', 1, first)
    assert not task_that_needs(WHOLE, SPLIT, ledger, SKILLS)
    submit(ledger, 'q3', 1, second)
    assert task_that_needs(WHOLE, SPLIT, ledger, SKILLS) == first


def test_what_no_squad_can_do_anyway_is_no_reason_to_wait(ledger: Ledger) -> None:
    submit(ledger, 'q1', 4)
    assert not task_that_needs(WHOLE, SPLIT, ledger, SKILLS)


def test_requests_are_judged_by_squads_as_they_will_be_when_split(ledger: Ledger) -> None:
    ledger.apply(SplitUnit('alpha', 'alpha_S2', ('a3', 'a4'), 'large', 3.0))
    assert crews_to_be(ledger, WHOLE) == SPLIT


def test_robots_that_join_another_squad_count_where_they_are(ledger: Ledger) -> None:
    ledger.apply(MergeUnit('beta', 'alpha', 'small', 3.0))
    assert crews_to_be(ledger, WHOLE) == WHOLE


def test_the_first_robot_of_a_new_squad_waits_until_it_may_begin(ledger: Ledger) -> None:
    ledger.apply(SplitUnit('alpha', 'alpha_S2', ('a3', 'a4'), 'large', 3.0))
    crew = WHOLE['alpha']
    assert elsewhere(ledger, 'alpha', crew, WHOLE, may_begin=False) == ()
    assert elsewhere(ledger, 'alpha', crew, WHOLE, may_begin=True) == (('a3', False),)


def test_a_robot_is_not_sent_away_from_work_that_takes_all_of_its_squad(ledger: Ledger) -> None:
    squads = [
        CoordinatorConfig(
            me=next(iter(crew)),
            team='t',
            founders={one: msgspec.structs.replace(has, squad=name) for one, has in crew.items()},
            skills=SKILLS,
            roadmap=Roadmap({}, []),
            raft=RaftConfig(me=next(iter(crew)), voters=tuple(crew)),
            extensions=EXTENSIONS,
        )
        for name, crew in WHOLE.items()
    ]
    team = CheckedTeam(squads, ledger, 3.0)
    move = Pin('p', 'a1', 'beta')
    assert not team.reason_to_refuse(move)
    task_id = submit(ledger, 'q1', 3)
    assert task_id in team.reason_to_refuse(move)
    assert not team.reason_to_refuse(Pin('p', 'a1'))
