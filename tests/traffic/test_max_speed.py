# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's `max_speed` limits every skill, in virtual time."""

import math

import pytest

from muster.core.types import ConfigurationError
from muster.execution.skills import SkillStep, Twist2D
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.bodies.legs import KinematicLegs

from .floors import Site, two_rooms


@pytest.fixture
def speeds(monkeypatch):
    """Of all commands, by the legs that got them."""
    found, command = {}, KinematicLegs.command

    def record(legs, wanted):
        found.setdefault(legs, []).append(math.hypot(wanted.vx, wanted.vy))
        command(legs, wanted)

    monkeypatch.setattr(KinematicLegs, 'command', record)
    return found


def pair(tmp_path, limit):
    robots = [
        {'name': 'r0', 'start': [1, 3, 0], 'max_speed': limit},
        {'name': 'r1', 'start': [7, 3, 0]},
    ]
    return Site(tmp_path, two_rooms(), [], has_neighbours=False, robots=robots)


@pytest.mark.parametrize('limit', [0.1, 0.3])
def test_a_slow_robot_does_its_work_and_leaves_its_teammate_fast(tmp_path, speeds, limit):
    site = pair(tmp_path, limit)
    site.submit('east', 'west', robot='r0')
    site.submit('west', 'east', robot='r1')
    site.until_all_done(60 + 20 / limit)
    fastest = [max(speeds[one.body.legs]) for one in site.run.robots.values()]
    assert fastest == pytest.approx([limit, 0.6])
    assert not any(task.failed_on for task in site.run.ledger.tasks.values())


def test_a_skill_that_ignores_the_limit_is_slowed(tmp_path, speeds, monkeypatch):
    class Sprinter:
        def __init__(self, spec, world):
            pass

        def step(self, body):
            return SkillStep(Twist2D(2.0, 0.2))

    monkeypatch.setitem(REAL_SKILLS, 'go_to', Sprinter)
    site = pair(tmp_path, 0.2)
    site.submit('before', robot='r0')
    site.until(lambda: site.pose('r0').x > 2, 20)
    assert max(speeds[site.run.robots['r0'].body.legs]) == pytest.approx(0.2)


def test_bids_know_the_limit(tmp_path):
    """The slow robot is 2 m from the goal, and the other 4 m."""
    site = pair(tmp_path, 0.1)
    site.submit('before')
    site.until(lambda: site.pose('r1').x < 4, 15)
    site.until_all_done(15)


@pytest.mark.parametrize('limit', [0, -1, math.nan, math.inf, 'slow'])
def test_a_limit_that_is_no_speed_is_refused(tmp_path, limit):
    with pytest.raises(ConfigurationError, match='max_speed'):
        pair(tmp_path, limit)
