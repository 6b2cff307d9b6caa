# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Fallen robots, robots of different sizes, and walls between robots, in virtual time."""

import math
from types import SimpleNamespace

import pytest

from muster.core.floor.config import FloorConfig
from muster.core.site.local_rules import Rulebook
from muster.core.types import ConfigurationError, TaskState, separation
from muster.execution.skills import SkillStep, Twist2D
from muster.execution.steering import Steering
from muster.runtime.files.team_file import read_team
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import floor_graph_of
from muster.simulation.referees.referee import InvariantViolationError
from muster.sites.team_checks import check_team

from .floors import Site, hall

WIDE = {'body': {'radius_m': 0.5}}


def two_doors(wide_door=(3, 5)):
    """A wall at x = 4, with a door of 0.9 m at y = 0 and perhaps a wider one at y = 4."""
    posts = [-3, -0.5, 0.5, *wide_door, 7]
    places = {'west': (0, 0), 'east': (8, 0), 'nw': (0, 4), 'ne': (8, 4)}
    lanes = [['west', 'east'], ['west', 'nw'], ['east', 'ne']]
    return {
        'name': 'w',
        'bounds': [-3, -3, 11, 7],
        'walls': [
            {'start': [4, low], 'end': [4, high]}
            for low, high in zip(posts[::2], posts[1::2], strict=True)
        ],
        'places': {name: {'x': x, 'y': y, 'kind': 'station'} for name, (x, y) in places.items()},
        'lanes': [*lanes, ['nw', 'ne']] if wide_door else lanes,
    }


def back_to_back(y):
    """The same, with two benches 0.96 m apart on either side of the wall."""
    world = two_doors(())
    world['places'] |= {'bench_w': {'x': 3.52, 'y': y}, 'bench_e': {'x': 4.48, 'y': y}}
    world['lanes'] += [['nw', 'bench_w'], ['ne', 'bench_e']]
    return world


def crossing_y(site, robot, seconds):
    site.until(lambda: site.pose(robot).x > 4, seconds)
    return site.pose(robot).y


def least_gap_until_done(site, one, other, seconds):
    gaps = []

    def is_done():
        gaps.append(separation(site.pose(one), site.pose(other)))
        return site.ended() == site.asked

    site.until(is_done, seconds)
    return min(gaps, default=math.inf)


@pytest.mark.parametrize(('then', 'senses'), [('lies', False), ('dies', False), ('dies', True)])
def test_a_fallen_robot_holds_its_length(tmp_path, then, senses):
    starts = [(0, 2), (6, 2), (12, 6)]
    site = Site(tmp_path, hall(7, 4), starts, has_neighbours=senses, body={'height_m': 1.6})
    site.run.robots['r1'].body.fall()
    site.until(lambda: site.run.ledger.floor['r1'].footprint.is_fallen, 5)
    if then == 'dies':
        site.run.robots['r1'].crash()
        site.run.robots['r2'].crash()
        site.run.robots['r0'].crash()
        site.run.robots['r2'].boot()
        site.run.robots['r0'].boot()
        site.run.agenda.run(site.run.agenda.now + 15)
    site.submit('p6_1', robot='r0')
    assert least_gap_until_done(site, 'r0', 'r1', 60) > 1.6 + 0.25


def test_a_robot_walks_away_from_one_that_has_fallen_beside_it(tmp_path):
    site = Site(tmp_path, hall(5, 1), [(2, 0), (3, 0)], has_neighbours=False, body={'height_m': 2})
    site.run.robots['r0'].body.fall()
    site.until(lambda: site.run.ledger.floor['r0'].footprint.is_fallen, 5)
    site.submit('p4_0', robot='r1')
    assert least_gap_until_done(site, 'r0', 'r1', 30) > 0.95


def test_a_robot_that_gets_up_returns_the_floor_that_it_lay_on(tmp_path):
    site = Site(tmp_path, hall(3, 1), [(0, 0), (4, 1.5)], has_neighbours=False)
    site.run.robots['r1'].body.fall()
    site.submit('p2_0', robot='r0')
    site.run.agenda.run(site.run.agenda.now + 20)
    assert site.ended() == 0
    site.run.robots['r1'].body.stand_up()
    site.until_all_done(40)


def test_the_referee_finds_a_robot_that_steps_on_a_fallen_one(tmp_path, monkeypatch):
    monkeypatch.setattr(FloorConfig, 'reach_m', lambda self, is_fallen: self.radius_m)
    starts = [(0, 0), (6, -1.3)]
    site = Site(
        tmp_path,
        hall(7, 1),
        starts,
        has_neighbours=False,
        entries=[{}, {'start': [6, -1.3, 1.57]}],
    )
    site.run.robots['r1'].body.fall()
    site.run.agenda.run(site.run.agenda.now + 10)
    site.submit('p6_0', robot='r0')
    with pytest.raises(InvariantViolationError, match='fallen r1'):
        site.until_all_done(40)


@pytest.mark.parametrize('size', [WIDE, {'quantities': {'width_m': 1.0}}])
def test_each_robot_takes_the_shortest_way_that_it_fits_through(tmp_path, size):
    site = Site(tmp_path, two_doors(), [(0, 0), (-2, -1)], has_neighbours=False, entries=[size])
    site.submit('east', 'ne', robot='r0')
    site.submit('east', robot='r1')
    crossed_at = {}

    def have_crossed():
        for name in ('r0', 'r1'):
            if site.pose(name).x > 4:
                crossed_at.setdefault(name, site.pose(name).y)
        return len(crossed_at) == 2

    site.until(have_crossed, 40)
    assert abs(crossed_at['r1']) < 0.3
    assert abs(crossed_at['r0'] - 4) < 0.5
    site.until_all_done(60)


def test_a_robot_may_state_no_bound_that_the_whole_team_shares(tmp_path):
    with pytest.raises(ConfigurationError, match='pose_error_m'):
        Site(tmp_path, two_doors(), [(0, 0)], entries=[{'body': {'pose_error_m': 0.2}}])


def test_a_small_robot_of_a_large_team_takes_the_narrow_door(tmp_path):
    site = Site(tmp_path, two_doors(), [(0, 0)], entries=[{'body': {'radius_m': 0.25}}], **WIDE)
    site.submit('east')
    assert abs(crossing_y(site, 'r0', 20)) < 0.3


@pytest.mark.parametrize('door', [(3.35, 4.65), (3.6, 5.0)])
@pytest.mark.sweep
def test_a_wide_robot_passes_a_door_that_is_tight_or_beside_its_lane(tmp_path, door):
    site = Site(tmp_path, two_doors(door), [(0, 0)], **WIDE)
    site.submit('east')
    site.until_all_done(60)


def test_a_wide_robot_whose_skill_heads_for_a_door_post_does_not_touch_it(tmp_path):
    def straight_on(spec, world):
        return SimpleNamespace(step=lambda body: SkillStep(Twist2D(0.5)))

    site = Site(tmp_path, two_doors(), [(1, 3.3)], programs={'go_to': straight_on}, **WIDE)
    site.submit('ne')
    assert crossing_y(site, 'r0', 20) > 3.55


@pytest.mark.parametrize('squads', [1, 2])
def test_a_robot_that_fits_through_no_door_does_not_get_the_task(tmp_path, squads):
    site = Site(tmp_path, two_doors(()), [(2, 0), (0, 4)], squads=squads, entries=[WIDE])
    site.submit('east')
    site.until_all_done(60)
    assert site.pose('r1').x > 7
    assert not any(task.failed_on for task in site.run.ledger.tasks.values())


def test_an_operator_is_told_where_a_robot_does_not_fit(tmp_path):
    site = Site(tmp_path, two_doors(()), [(0, 0), (0, 4)], entries=[WIDE])
    site.submit('east', robot='r0')
    site.until(lambda: site.run.operators.answers, 5)
    (answer,) = site.run.operators.answers.values()
    assert not answer.accepted
    assert '1 m wide at (4.0, 0.0)' in answer.reason
    found = [x for x in check_team(*read_team(tmp_path / 't.yaml')) if x.rule == 'body_too_wide']
    assert len(found) == 1
    assert all(word in found[0].message for word in ('r0', 'east', '(4.0, 0.0)'))
    assert 'r1' not in found[0].message


def test_the_referee_finds_a_body_that_does_not_fit_its_door(tmp_path, monkeypatch):
    monkeypatch.setattr(Rulebook, 'too_narrow', lambda *given: frozenset())
    monkeypatch.setattr('muster.skills.navigation.excess_m', lambda radius_m: 0.0)
    monkeypatch.setattr('muster.execution.executor.Steering', lambda *x: Steering(*x[:3], False))
    site = Site(tmp_path, two_doors(), [(0, 0)], **WIDE)
    site.submit('east')
    with pytest.raises(InvariantViolationError, match='r0 hits a wall'):
        site.until_all_done(30)


@pytest.mark.parametrize('radii', [(0.25, 0.7), (0.6, 0.6), (0.15, 0.5)])
@pytest.mark.sweep
def test_robots_of_different_sizes_pass_each_other(tmp_path, radii):
    entries = [{'body': {'radius_m': one}} for one in radii]
    site = Site(tmp_path, hall(5, 1), [(0, 0), (8, 0)], has_neighbours=False, entries=entries)
    site.submit('p4_0', robot='r0')
    site.submit('p0_0', robot='r1')
    assert least_gap_until_done(site, 'r0', 'r1', 60) > sum(radii) + 0.1


@pytest.mark.parametrize('senses', [False, True])
@pytest.mark.sweep
def test_robots_work_back_to_back_with_a_wall_between_them(tmp_path, senses):
    site = Site(tmp_path, back_to_back(4), [(1, 4), (8, 4)], has_neighbours=senses)
    site.submit('bench_w', kind='inspect', robot='r0', duration_s=120.0)
    site.submit('bench_e', kind='inspect', robot='r1', duration_s=2.0)
    site.until(lambda: site.ended() == 1, 30)
    assert site.ended(TaskState.EXECUTING) == 1
    assert separation(site.pose('r0'), site.pose('r1')) < 1.4


def test_a_fallen_robot_blocks_nothing_behind_a_wall(tmp_path):
    site = Site(tmp_path, back_to_back(4), [(3.2, 4), (8, 4)], has_neighbours=False)
    site.run.robots['r0'].body.fall()
    site.submit('bench_e')
    site.until_all_done(30)


@pytest.mark.parametrize(
    ('y', 'room_m', 'is_separate'),
    [(4.0, 0.2, True), (0.0, 0.2, False), (0.55, 0.3, False), (4.0, 0.8, False)],
)
def test_only_a_wall_that_neither_body_can_get_round_separates(y, room_m, is_separate):
    walls = floor_graph_of(World(**two_doors(())), FloorConfig()).walls
    west, east = complex(3.52, y), complex(4.48, y)
    assert walls.separate((west - 1, west), room_m, (east, east), 0.2) == is_separate
