# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a team file says reaches the machines that it is meant for."""

from __future__ import annotations

import json
import math
from dataclasses import replace
from pathlib import Path

import pytest
import yaml
from pydantic import BaseModel, ValidationError

from muster.core.allocation.config import AuctionConfig
from muster.core.coordinator.requests.intake import reason_to_refuse
from muster.core.ledger.ledger import Ledger
from muster.core.types import ConfigurationError, Pose2D, RobotProfile, Stop, Submit, TaskSpec
from muster.runtime.configure import coordinator_config
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import Allocation, Coordination, SkillEntry, Team, read_team
from muster.runtime.files.world_file import World

TIMES = Coordination(
    heartbeat_s=0.11,
    election_min_s=0.71,
    election_max_s=1.31,
    report_s=0.21,
    detection_s=1.51,
    lease_s=3.01,
    clock_drift=0.02,
    lease_grace_s=0.61,
    bid_timeout_s=1.01,
    schedule_capacity=3,
)


@pytest.fixture
def files() -> tuple[Team, World]:
    team, world = read_team(find_config('warehouse', 'teams'))
    return team.model_copy(update={'coordination': TIMES}), world


def test_every_time_constant_arrives(files: tuple[Team, World]) -> None:
    config = coordinator_config(*files, 'g1_2')
    raft, members, auction = config.raft, config.membership, config.auction
    assert (raft.heartbeat_s, raft.election_min_s, raft.election_max_s) == (0.11, 0.71, 1.31)
    assert (members.report_s, members.detection_s, members.lease_s) == (0.21, 1.51, 3.01)
    assert members.grace_s == 0.61
    assert (auction.bid_timeout_s, auction.schedule_capacity) == (1.01, 3)


def test_leases_of_robots_and_of_leaders_rest_on_the_same_drift(
    files: tuple[Team, World],
) -> None:
    config = coordinator_config(*files, 'g1_2')
    assert config.membership.clock_drift == config.raft.clock_drift == 0.02


def test_a_robot_that_is_not_in_the_team_is_named_with_those_that_are(
    files: tuple[Team, World],
) -> None:
    with pytest.raises(ConfigurationError, match=r"'g1_9' is not in team 'warehouse'.*g1_1"):
        coordinator_config(*files, 'g1_9')


def test_a_profile_gives_the_times_that_are_not_given() -> None:
    plain, wifi = Coordination(), Coordination.model_validate({'timing': 'wifi'})
    assert (plain.heartbeat_s, plain.election_min_s, plain.election_max_s) == (0.075, 0.16, 0.32)
    assert (wifi.heartbeat_s, wifi.election_min_s, wifi.election_max_s) == (0.1, 0.6, 1.2)
    mixed = Coordination.model_validate({'timing': 'wifi', 'election_max_s': 2.0})
    assert (mixed.election_min_s, mixed.election_max_s) == (0.6, 2.0)


def test_an_unknown_profile_is_refused_with_those_that_there_are() -> None:
    with pytest.raises(ValidationError, match="'lan' or 'wifi'"):
        Coordination.model_validate({'timing': 'mesh'})


def entry(name: str, **fields: object) -> dict[str, object]:
    return {'name': name, 'squad': 'alpha', 'start': [0.0, 0.0, 0.0], **fields}


TEAM = {
    'team': 'tests',
    'world': 'tests',
    'robots': [entry('ann', capabilities=['walk'], quantities={'payload_kg': 8}), entry('bob')],
    'skills': {'lift': {'needs': {'payload_kg': 5.0}}},
    'motion': {'charge_w': 300.0, 'charge_below': 0.4},
    'allocation': {
        'weight_sum': 0.25,
        'weight_max': 0.5,
        'weight_latency': 0.0,
        'duration_quantile': 0.9,
        'stability_s': 7.0,
        'trade_budget_s': 0.2,
    },
}
WORLD = {
    'name': 'tests',
    'bounds': [0, 0, 9, 9],
    'places': {
        'west': {'x': 1, 'y': 1, 'kind': 'dock'},
        'hall': {'x': 4, 'y': 1},
        'east': {'x': 8, 'y': 1, 'kind': 'dock'},
    },
    'lanes': [['west', 'hall'], ['hall', 'east']],
}


def test_amounts_docks_and_objectives_arrive() -> None:
    config = coordinator_config(Team.model_validate(TEAM), World.model_validate(WORLD), 'ann')
    assert config.founders == {
        'ann': RobotProfile(squad='alpha', capabilities=('walk',), quantities={'payload_kg': 8.0}),
        'bob': RobotProfile(squad='alpha'),
    }
    assert config.skills['lift'].needs == {'payload_kg': 5.0}
    assert config.docks == ('east', 'west')
    assert (config.motion.charge_w, config.motion.charge_below) == (300.0, 0.4)
    auction = config.auction
    assert (auction.weight_sum, auction.weight_max, auction.weight_latency) == (0.25, 0.5, 0.0)
    assert (auction.duration_quantile, auction.stability_s, auction.trade_budget_s) == (
        0.9,
        7.0,
        0.2,
    )


def test_a_robot_moves_like_its_team_but_for_what_its_entry_names() -> None:
    robots = [entry('ann'), entry('bob', motion={'speed': 0.3, 'charge_w': 0})]
    team, world = Team.model_validate({**TEAM, 'robots': robots}), World.model_validate(WORLD)
    ann, bob = (coordinator_config(team, world, name) for name in ('ann', 'bob'))
    assert ann.founders == bob.founders
    assert ann.own_motion == ann.motion == bob.motion
    assert bob.own_motion == replace(ann.motion, speed=0.3, charge_w=0.0)


def test_defaults_of_the_file_are_those_of_the_core() -> None:
    plain = {name: value for name, value in TEAM.items() if name not in ('motion', 'allocation')}
    team, world = Team.model_validate(plain), World.model_validate(WORLD)
    assert coordinator_config(team, world, 'ann').auction == AuctionConfig()


def test_a_cost_that_is_not_installed_is_named() -> None:
    team = Team.model_validate({**TEAM, 'costs': ['moon_phase']})
    with pytest.raises(ConfigurationError, match=r"costs\[0\] is 'moon_phase', .*take it out"):
        coordinator_config(team, World.model_validate(WORLD), 'ann')


@pytest.mark.parametrize(
    ('model', 'fields', 'words'),
    [
        (Allocation, {'weight_latency': 0}, 'are all 0; give one that counts'),
        (Allocation, {'duration_quantile': 1}, 'less than 1'),
        (Team, {**TEAM, 'motion': {'battery_j': math.inf}}, r'motion\.battery_j\n.* finite'),
        (Coordination, {'lease_s': math.inf}, r'lease_s\n.* finite'),
        (
            Team,
            {**TEAM, 'motion': {'charge_w': 100, 'charge_below': 0.1}},
            r' motion: charge_below .* more than battery_reserve \(0.1\)',
        ),
        (
            Team,
            {**TEAM, 'robots': [entry('ann', motion={'speed': 0})]},
            r'motion\.speed\n.*than 0',
        ),
        (
            Team,
            {**TEAM, 'robots': [entry('ann', motion={'pace': 1})]},
            r'motion\.pace\n.*not permit',
        ),
        (
            Team,
            {**TEAM, 'robots': [entry('ann', motion={'battery_reserve': 0.5})]},
            r'robots\[0\]\.motion: charge_below is 0.4, but must be more than battery_reserve',
        ),
        (Coordination, {'lease_grace_s': 0}, 'greater than 0'),
        (SkillEntry, {'stops': [8, 1]}, r'stops is \[8, 1\], but must be the fewest'),
        (Team, {**TEAM, 'robots': [entry('ann', quantities={'kg': -1})]}, 'greater than 0'),
        (Team, {**TEAM, 'robots': [entry('ann', quantities={'kg': float('inf')})]}, 'finite'),
    ],
)
def test_values_that_make_no_sense_are_refused(
    model: type[BaseModel], fields: dict[str, object], words: str
) -> None:
    with pytest.raises(ValidationError, match=words):
        model.model_validate(fields)


def test_robots_that_name_no_squad_are_put_into_one(tmp_path: Path) -> None:
    robots = [entry(f'r{number}', start=[10.0 * (number % 2), 0, 0]) for number in range(12)]
    for robot in robots[1:]:
        del robot['squad']
    (tmp_path / 'tests.yaml').write_text(yaml.safe_dump(WORLD))
    path = tmp_path / 'team.yaml'
    path.write_text(yaml.safe_dump({**TEAM, 'world': 'tests.yaml', 'robots': robots}))
    team, _ = read_team(path)
    squads = {robot.name: robot.squad for robot in team.robots}
    assert squads['r0'] == robots[0]['squad']
    assert len({squads[f'r{number}'] for number in range(2, 12, 2)}) == 1
    assert len({squads[f'r{number}'] for number in range(1, 12, 2)}) == 1
    assert len(set(squads.values())) == 3


@pytest.mark.parametrize(
    ('x', 'y', 'obstacle'),
    [(-2.2, 1.7, 'shelf_a'), (6.9, 3.9, 'a wall'), (0.2, 0.0, ''), (0.4, 0.1, '')],
)
def test_the_team_refuses_to_go_where_there_is_no_room(
    files: tuple[Team, World], x: float, y: float, obstacle: str
) -> None:
    config = coordinator_config(*files, 'g1_2')
    request = Submit('q', TaskSpec(kind='go_to', stops=(Stop(pose=Pose2D(x, y)),)))
    reason = reason_to_refuse(request, config, Ledger(), (), 0.0)
    assert f'too near to {obstacle};' in reason if obstacle else not reason


def test_how_much_room_robots_take_is_for_the_world_file_to_say(
    files: tuple[Team, World],
) -> None:
    team, world = files
    beside_a_wall = Pose2D(6.8, 3.9)
    for room_m, is_free in ((0.4, False), (0.15, True)):
        config = coordinator_config(team, world.model_copy(update={'room_m': room_m}), 'g1_2')
        assert (not config.obstacle_at(beside_a_wall)) == is_free


@pytest.mark.parametrize(
    ('fields', 'words'),
    [
        ({'places': {'hall': {'x': 4.1, 'y': 1}}}, r'places\.hall is \(4.1, 1\), but .* rack'),
        ({'places': {'hall': {'x': -4, 'y': 1}}}, r'places\.hall is .* the edge of the floor'),
        ({'places': WORLD['places'], 'boxes': []}, 'lanes: there are none, .* world roadmap'),
    ],
)
def test_places_can_be_walked_to(fields: dict[str, object], words: str, tmp_path: Path) -> None:
    boxes = [{'name': 'rack', 'center': (4, 1), 'size': (0.5, 0.5, 1)}]
    world = {**WORLD, 'boxes': boxes, 'lanes': [], **fields}
    (tmp_path / 'hall.yaml').write_text(json.dumps(world))
    team = tmp_path / 'team.yaml'
    team.write_text(json.dumps({**TEAM, 'world': 'hall.yaml'}))
    with pytest.raises(ConfigurationError, match=words):
        read_team(team)


def test_what_no_robot_has_is_pointed_out() -> None:
    skills = {'go_to': {'requires': ['wlak']}}
    team = Team.model_validate({**TEAM, 'skills': skills})
    assert team.unheard_of().startswith('skills.go_to.requires names wlak, but the robots here')
