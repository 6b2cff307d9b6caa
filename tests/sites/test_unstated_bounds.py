# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""muster guesses neither a real body nor the range of a policy."""

import json

import pytest
import yaml

from muster.runtime.configure import coordinator_config
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team
from muster.sites.unstated_bounds import policy_bounds, unbounded_policies, unstated_body

BODY = {'body': {'radius_m': 0.3, 'deceleration': 0.5}}


def read(folder, robot=(), **more):
    robots = [{'name': 'r1', 'start': [0, 0, 0], **dict(robot)}]
    team = {'team': 'lab', 'world': 'warehouse', 'robots': robots, 'skills': {'go_to': {}}}
    (folder / 'team.yaml').write_text(json.dumps(team | more))
    return read_team(folder / 'team.yaml')


@pytest.mark.parametrize(
    ('robot', 'more', 'lacking'),
    [
        ({}, {}, ['radius_m', 'deceleration']),
        ({}, {'network': 'subnet'}, ['radius_m', 'deceleration']),
        ({}, BODY, []),
        ({'sensors': ['people']}, BODY | {'network': 'subnet'}, ['view_deg']),
        ({'model': 'booster_t1'}, {}, []),
        ({'body': {'radius_m': 0.3}}, {}, ['deceleration']),
        ({'sensors': ['people']}, BODY, ['view_deg']),
        ({}, BODY | {'people': {'field_m': 1}}, ['view_deg']),
        ({'ladders': ['head_people']}, BODY | {'people': {'field_m': 1}}, []),
        ({'sensors': ['people']}, BODY | {'people': {'view_deg': 360}}, []),
    ],
)
def test_a_real_robot_needs_its_bounds(tmp_path, robot, more, lacking):
    team, world = read(tmp_path, robot, **more)
    gap = unstated_body(team, team.robots[0], world, tmp_path)
    assert [
        key for key in ('radius_m', 'deceleration', 'view_deg') if key in gap.reason
    ] == lacking
    may_be_tried = 'network' not in more
    assert gap.speed_factor == (0.5 * may_be_tried if lacking else 1.0)


@pytest.mark.parametrize('stated', [{}, {'radius_m': 0.4, 'deceleration': 0.3}])
def test_a_model_file_may_state_them(tmp_path, stated):
    model = yaml.safe_load(find_config('unitree_g1', 'robots').read_text(encoding='utf-8'))
    (tmp_path / 'own.yaml').write_text(json.dumps(model | stated))
    team, world = read(tmp_path, {'model': 'own.yaml'})
    assert unstated_body(team, team.robots[0], world, tmp_path).restricts != bool(stated)
    assert team.body_of(team.robots[0]).deceleration == stated.get('deceleration', 0.8)


def test_work_waits_for_the_stopping_time_and_the_compared_constants_stay(tmp_path):
    times = coordinator_config(*read(tmp_path, {'max_speed': 1.5}, **BODY), 'r1').membership
    assert times.release_wait_s >= times.lease_s + 0.6 + 1.5 / 0.5
    assert times.grace_s == 0.6


@pytest.mark.parametrize(
    ('bounds', 'is_bounded'),
    [
        ({}, False),
        ({'least': -3}, False),
        ({'least': -3, 'most': {'done': 1}}, False),
        ({'least': -3, 'most': {'actions': 3}}, True),
    ],
)
def test_a_policy_needs_bounds(tmp_path, bounds, is_bounded):
    ladder = {'ladder': 'act', 'period_s': 1, 'deadline_s': 1, **bounds}
    ladder['rungs'] = [{'name': 'full', 'model': 'act.onnx'}]
    (tmp_path / 'act.yaml').write_text(json.dumps(ladder))
    policy = {'ladder': 'act', 'joints': ['elbow'], 'rate_hz': 30, 'topic': 'arm'}
    skills = {'fold': {'duration_s': 3, 'policy': policy}}
    team, _ = read(tmp_path, ladders=['act.yaml'], skills=skills)
    found = policy_bounds(team, team.robots[0], tmp_path)
    assert bool([*unbounded_policies(found)]) != is_bounded
    mate = {'name': 'r2', 'start': [2, 0, 0], 'ladders': ['act.yaml']}
    team, _ = read(tmp_path, skills=skills, robots=[{'name': 'r1', 'start': [0, 0, 0]}, mate])
    assert policy_bounds(team, team.robots[0], tmp_path) == found
    team, _ = read(tmp_path, skills=skills)
    assert [*unbounded_policies(policy_bounds(team, team.robots[0], tmp_path))]
