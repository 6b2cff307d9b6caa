# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body turns to its final heading during its last metre, if its senses allow."""

import json
import math

import numpy as np
import pytest
from tests.plane import pose

from muster.core.floor.people import PeopleConfig
from muster.core.site.zones import Zones
from muster.core.types import Outcome, Stop, TaskSpec
from muster.execution.authority import Authority
from muster.execution.executor import SkillExecutor
from muster.execution.route_follower import RETREAT_LIMIT, SIDESTEP_LIMIT
from muster.execution.skills import Ranges, SensedPeople, SharedLoad, Trouble
from muster.execution.values import Hindered
from muster.runtime.files.world_file import World
from muster.skills.go_to import GoTo
from muster.skills.hold import Hold
from muster.skills.inspect import Inspect
from muster.skills.pick_drop import Drop

from .body import BODY, LIMITS, STANDS, WALKS, Scripted, permit, velocity, view, walk

PERIOD_S, GOAL = 0.1, 3 + 0j


def begun(skill, yaw=0.0, is_led=False, people=None, **spec):
    places = {'start': {'x': 0, 'y': 0}, 'stop': {'x': GOAL.real, 'y': 0, 'yaw': yaw}}
    world = World(name='room', bounds=(-3, -3, 6, 3), places=places, lanes=[('start', 'stop')])
    authority = Authority()
    authority.renew(0.0, 1.0)
    floor = BODY if is_led else None
    executor = SkillExecutor(
        world, {'work': skill}, authority, Zones(), floor=floor, people=people
    )
    if is_led:
        authority.grant_floor(permit([0j, GOAL], is_led=True))
    executor.begin('task', 1, TaskSpec(kind='work', stops=(Stop('stop'),), **spec), LIMITS)
    return executor, authority


def trail_of(skill, yaw, is_led, **senses):
    """The position, heading and command of each period, until the skill ends or sets down."""
    spec = {'parameters': json.dumps({'yaw': yaw})} if skill is GoTo else {'duration_s': 0.1}
    executor, authority = begun(skill, yaw, is_led, first_step=1, **spec)
    at, heading, command, trail = 0j, 0.0, STANDS, []
    for now in np.arange(0.0, 30.0, PERIOD_S).tolist():
        authority.renew(now, 1.0)
        seen = view(at, heading, now_s=now, velocity=command, **senses)
        step = executor.step(seen, now).step
        command = step.command
        trail.append((at, heading, command))
        if step.outcome is not None or step.activity.startswith('setting'):
            assert step.outcome in (None, Outcome.SUCCEEDED), step.detail
            return trail
        at += PERIOD_S * velocity(command, heading)
        heading += PERIOD_S * command.wz
    raise AssertionError('the walk did not end')


def turned_on_the_way(trail):
    return next(abs(heading) for at, heading, _ in trail if abs(at - GOAL) < 0.16)


@pytest.mark.parametrize('is_led', [False, True])
@pytest.mark.parametrize('yaw', [1.6, -2.3, 3.1])
@pytest.mark.parametrize('skill', [GoTo, Hold, Inspect, Drop])
def test_only_a_body_that_sees_all_round_turns_during_the_last_metre(skill, yaw, is_led):
    senses = {'is_holding': True, 'held': ('tote',)} if skill is Drop else {}
    behind = Ranges(np.array([9 + 0j]), remembered=np.array([9j]))
    old, new = (trail_of(skill, yaw, is_led, ranges=x, **senses) for x in (behind, None))
    assert turned_on_the_way(old) < 0.01
    assert turned_on_the_way(new) > min(0.7 * abs(yaw), math.pi / 2)
    assert len(new) < len(old) - 0.6 / PERIOD_S
    assert abs(new[-1][0] - GOAL) <= 0.15
    assert abs(math.remainder(new[-1][1] - yaw, math.tau)) < 0.12
    for at, heading, command in new:
        assert abs(at.imag) < 0.1
        if abs(at - GOAL) > 1.0:
            assert heading == pytest.approx(0.0, abs=0.01)
        elif abs(at - GOAL) > 0.15:
            assert abs(command.vy) <= SIDESTEP_LIMIT + 1e-9
            assert command.vx >= -RETREAT_LIMIT - 1e-9


def first_step(wish, config=None, **senses):
    """Of a user's skill, 0.6 m before its goal."""
    executor, _ = begun(lambda spec, world: Scripted(wish), people=config)
    return executor.step(view(GOAL - 0.6, **senses), 0.0).step


def test_a_skill_of_a_user_is_turned_only_if_it_states_its_heading():
    assert first_step(walk(GOAL)).command == WALKS
    assert first_step(walk(GOAL, final_yaw=-2.0)).command.wz < 0


@pytest.mark.parametrize(
    'wish',
    [
        {'command': STANDS},
        {'command': Hindered(0.1)},
        {'load': SharedLoad(1.0, 0.4, leads=True, top_speed=0.5, speed=0.5)},
    ],
)
def test_a_skill_that_stands_or_swerves_or_shares_a_load_keeps_its_command(wish):
    step = walk(GOAL, final_yaw=2.0, **wish)
    assert first_step(step).command == step.command


@pytest.mark.parametrize(
    ('senses', 'turns'),
    [
        ({'neighbours': (pose(GOAL + 0.3j),)}, False),
        ({'ranges': Ranges(np.array([5 + 0j]), remembered=np.array([], complex))}, True),
        ({'ranges': Ranges(np.array([5 + 0j]), remembered=np.array([2j]))}, False),
    ],
)
def test_a_body_turns_early_only_on_a_free_way_and_with_a_view_all_round(senses, turns):
    assert bool(first_step(walk(GOAL, final_yaw=2.0), **senses).command.wz) is turns


@pytest.mark.parametrize(('view_deg', 'turns'), [(360.0, True), (120.0, False)])
def test_a_body_with_a_limited_view_of_people_faces_where_it_walks(view_deg, turns):
    config = PeopleConfig(view_deg=view_deg)
    step = first_step(walk(GOAL, final_yaw=2.0), config, people=SensedPeople())
    assert bool(step.command.wz) is turns


@pytest.mark.parametrize('yaw', [math.nan, math.inf, 'north'])
def test_a_heading_that_is_no_angle_fails_the_task_and_is_named(yaw):
    step = first_step(walk(GOAL, final_yaw=yaw))
    assert (step.trouble, step.command) == (Trouble.SKILL_BROKE, STANDS)
    assert 'final_yaw' in step.detail
