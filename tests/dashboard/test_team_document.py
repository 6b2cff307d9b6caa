# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the page is told of a team."""

from __future__ import annotations

import itertools
import math
from typing import Any

import pytest

from muster.client.transport import Alert
from muster.core.coordinator.base.views import Controls
from muster.core.types import Severity, TaskState
from muster.dashboard.web.document import CHARGE_S, STEP_M, TeamDocument
from muster.dashboard.web.floor import Floor
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team

from .invented_team import InventedTeam

TEAM, WORLD = read_team(find_config('warehouse', 'teams'))


class Story:
    """An invented team, and its document as time passes."""

    def __init__(self, **team: int) -> None:
        self.team = InventedTeam(WORLD, **team)
        self.document = TeamDocument(lambda name: Floor(TEAM, WORLD))

    def tell(self, seconds: float = 0.0, step: float = 0.5) -> dict[str, Any]:
        """The document after so many seconds."""
        for _ in range(int(seconds / step)):
            self.team.step(step)
            self.write()
        return self.write()

    def write(self) -> dict[str, Any]:
        while self.team.records:
            self.document.hear(self.team.records.popleft())
        return self.document.write(self.team)


@pytest.fixture
def story() -> Story:
    return Story()


def test_robots_are_shown_with_what_an_operator_has_to_know_first(story: Story) -> None:
    team = story.team
    team.change('g1_2', speed_factor=0.5, lost_capabilities=('arms',))
    team.change('g1_3', is_fit=False, unfit_reason='has fallen')
    team.change('g1_4', lease_remaining_s=0.0)
    team.silent.add('g1_5')
    team.step(7.0)
    robots = story.tell()['robots']
    assert [robot['mode'] for robot in robots.values()] == [
        *('well', 'limited', 'unfit', 'holding', 'lost')
    ]
    assert robots['g1_2']['reason'] == 'walks at 50% of its speed; cannot use arms'
    assert robots['g1_3']['reason'] == 'has fallen'
    assert robots['g1_5']['lost_s'] == robots['g1_5']['unheard_s'] == 7


def test_a_robot_is_on_its_way_to_where_its_task_is(story: Story) -> None:
    shown = story.tell(2.0)
    ways = 0
    for robot in shown['robots'].values():
        task = shown['tasks'].get(robot['task'])
        if task is None:
            continue
        end = shown['floor']['places'][task['stops'][-1]]
        assert robot['way'][-1] == [end['x'], end['y']]
        ways += 1
    assert ways > 2


def test_nothing_is_planned_over_a_closed_lane(story: Story) -> None:
    story.tell(1.0)
    lanes = story.document._floor_drawn['lanes']
    story.team.controls = Controls(closed_lanes=tuple(map(tuple, lanes)))
    shown = story.tell()
    assert len(shown['closed']) == len(lanes)
    assert max(len(robot['way']) for robot in shown['robots'].values()) <= 2
    a, b = lanes[0]
    story.team.controls = Controls(closed_lanes=tuple(map(tuple, lanes[1:])))
    assert f'{a}|{b}' not in story.tell()['closed']


def test_paths_and_batteries_are_remembered_as_far_as_can_be_seen(story: Story) -> None:
    shown = story.tell(31.0)
    for walked in shown['walked'].values():
        points = [*walked.values()]
        gaps = [math.dist(a, b) for a, b in itertools.pairwise(points)]
        assert all(gap >= STEP_M - 0.02 for gap in gaps)
    assert {len(charge) for charge in shown['charge'].values()} == {int(30 / CHARGE_S) + 1}


def test_an_alert_stays_until_it_has_ended(story: Story) -> None:
    told = Alert(
        robot='g1_1', code='robot_down', text='disk full', at=7.0, level=2, subject='g1_2'
    )
    story.team.told_alerts = (told,)
    (alert,) = story.tell()['alerts'].values()
    assert (alert['severity'], alert['kind']) == ('ERROR', 'robot_down')
    story.team.told_alerts = ()
    shown = story.tell()
    assert not shown['alerts']
    assert [*shown['events'].values()][-1]['detail'] == 'ended: disk full'
    assert [*shown['events'].values()][-1]['robot'] == 'g1_2'


def test_events_say_who_and_what(story: Story) -> None:
    story.team.say('robot_lost', Severity.WARNING, subject='g1_2', detail='silent for 4 s')
    assert [*story.tell()['events'].values()][-1] == {
        'at': story.team.now,
        'severity': 'WARNING',
        'kind': 'robot_lost',
        'robot': 'g1_2',
        'detail': 'silent for 4 s',
    }


def test_what_has_not_changed_is_the_same_object(story: Story) -> None:
    """That is what makes differences of thousands of rows cheap."""
    before = story.tell(5.0)
    after = story.write()
    for name in ('floor', 'tasks', 'events', 'closed', 'alerts'):
        assert after[name] is before[name]
    story.team.step(0.5)
    later = story.write()['tasks']
    assert any(later[name] is row for name, row in after['tasks'].items())


def test_tasks_go_through_their_life(story: Story) -> None:
    seen = {row['state'] for _ in range(60) for row in story.tell(1.0)['tasks'].values()}
    assert seen == {TaskState.PENDING.name, TaskState.EXECUTING.name, TaskState.DONE.name}


def test_it_says_whether_there_is_a_team_at_all(story: Story) -> None:
    assert story.tell()['sight'] == {'state': 'led'}
    story.team.team_heard_at -= 6
    assert story.write()['sight'] == {'state': 'leaderless'}
    story.team.heard_at = dict.fromkeys(story.team.heard_at, story.team.now - 5)
    assert story.write()['sight'] == {'state': 'silent', 'silent_s': 5}
    story.team.robots.clear()
    story.team.team = None
    assert story.write()['sight'] == {'state': 'nobody'}
