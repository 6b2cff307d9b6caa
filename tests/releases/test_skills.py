# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Skills as the manual shows or describes them, beside a teammate in virtual time."""

import math
from dataclasses import replace

import pytest
from tests.docs.pages import all_blocks
from tests.traffic.floors import Site, hall
from tests.traffic.test_piloted_team import pilots  # noqa: F401

from muster.core.types import Outcome, Pose2D, separation
from muster.execution.skills import SkillStep, Twist2D
from muster.selftest.teams.run import REAL_SKILLS
from muster.skills.go_to import GoTo

pytestmark = [pytest.mark.background, pytest.mark.slow]

STOPS = ('p0_0', 'p1_0', 'p1_1')


class Waypoints:
    """Navigates by itself, and reports the route ahead in `path`, as release 0.2.0 asked."""

    def __init__(self, spec, world):
        self.ahead = self.shown = [world.pose_of(one.place) for one in spec.stops]

    def step(self, body):
        while self.ahead and separation(body.pose, self.ahead[0]) < 0.2:
            del self.ahead[0]
        if not self.ahead:
            return SkillStep(outcome=Outcome.SUCCEEDED)
        here, to = body.pose, self.ahead[0]
        turn = math.remainder(math.atan2(to.y - here.y, to.x - here.x) - here.yaw, math.tau)
        command = Twist2D(0.4 * (abs(turn) < 0.4), 0.0, max(-0.8, min(0.8, 2 * turn)))
        return SkillStep(command, path=tuple(self.shown))


class WholeRoute(Waypoints):
    def __init__(self, spec, world):
        super().__init__(spec, world)
        self.shown = list(self.ahead)


class DensePath(Waypoints):
    def __init__(self, spec, world):
        super().__init__(spec, world)
        self.ahead[1:1] = [Pose2D(x / 10, 0.0) for x in range(1, 20)]


class StandsWhenHeld(Waypoints):
    def step(self, body):
        step = super().step(body)
        return SkillStep(path=step.path) if body.is_held and step.path else step


class CopiesPath:
    def __init__(self, spec, world):
        self.walk = GoTo(spec, world)

    def step(self, body):
        step = self.walk.step(body)
        return SkillStep(step.command, outcome=step.outcome, path=step.path)


class Measures(Waypoints):
    """Stands for a minute 2 m before its goal, and still shows its path, as 0.3.0 allowed."""

    reports_progress, since = True, math.inf

    def step(self, body):
        if self.ahead and separation(body.pose, self.ahead[-1]) < 2.0:
            self.since = min(self.since, body.now_s)
        if 0.0 <= (share := (body.now_s - self.since) / 60.0) < 1.0:
            return SkillStep(path=tuple(self.shown), progress=share * self.reports_progress)
        return super().step(body)


class MeasuresInSilence(Measures):
    reports_progress = False


def team(folder, skill, starts=((0, 4), (-1.3, 0))):
    world = hall(3, 3)
    world['places']['bench'] = {'x': -1.3, 'y': 0}
    world['lanes'].append(['bench', 'p0_0'])
    skills = {'go_to': {}, 'inspect': {}, 'own': {'stops': [1, 8]}}
    more = {'programs': {**REAL_SKILLS, 'own': skill}, 'coordination': {'timing': 'wifi'}}
    return Site(folder, world, starts, has_neighbours=False, skills=skills, **more)


def works_beside_a_teammate(folder, skill, *stops):
    site = team(folder, skill)
    site.submit('bench', kind='inspect', robot='r1', duration_s=600)
    site.submit(*stops, kind='own', robot='r0')
    for place in map(site.world.pose_of, stops):
        site.until(lambda place=place: separation(site.pose('r0'), place) < 0.3, 40)
    site.until(site.ended, 20)
    assert [task.attempt for task in site.run.ledger.tasks.values()] == [1, 1]


@pytest.mark.parametrize('skill', [Waypoints, WholeRoute, DensePath, StandsWhenHeld, CopiesPath])
def test_a_skill_that_reports_only_a_path_visits_all_its_stops(tmp_path, skill):
    works_beside_a_teammate(tmp_path, skill, *STOPS)


def test_two_such_skills_pass_each_other(tmp_path):
    site = team(tmp_path, Waypoints, [(0, 2), (4, 2)])
    site.submit('p1_1', 'p2_1', 'p2_2', kind='own', robot='r0')
    site.submit('p1_1', 'p0_1', 'p0_0', kind='own', robot='r1')
    site.until_all_done(90)


@pytest.mark.parametrize('skill', [Measures, MeasuresInSilence])
def test_a_skill_that_stands_on_its_way_keeps_its_task(tmp_path, skill):
    site = team(tmp_path, skill, [(0, 4)])
    site.submit('p0_0', kind='own', robot='r0', duration_s=90)
    site.until_all_done(90)
    assert site.run.agenda.now > 60
    assert [task.attempt for task in site.run.ledger.tasks.values()] == [1]


def documented(name):
    (block,) = (one for one in all_blocks('python') if f'class {name}:' in one.code)
    names = {'__name__': __name__}
    exec(block.code, names)
    return names[name]


def test_the_piloted_skill(tmp_path, pilots):  # noqa: F811
    def skill(spec, world):
        return documented('Listen')(min(pilots, key=lambda x: -x.here.y), spec, world)

    works_beside_a_teammate(tmp_path, skill, 'p0_0')


def test_the_skill_that_asks_for_help(tmp_path):
    site = team(tmp_path, lambda spec, world: documented('Weigh')())
    site.submit('p0_2', kind='own', robot='r0')
    site.until(lambda: site.run.ledger.duty.help_for('r0'), 10)


def test_the_skill_that_returns_a_picture(tmp_path):
    class WithCamera(documented('Photograph')):
        def step(self, body):
            return super().step(replace(body, picture=b'jpeg'))

    site = team(tmp_path, lambda spec, world: WithCamera())
    site.submit('p0_2', kind='own', robot='r0')
    site.until_all_done(10)
    assert site.run.ledger.tasks['task_0001'].result
