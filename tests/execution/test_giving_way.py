# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots give way to people, judged by where both truly are and by how long the people take."""

import pytest
from tests.traffic.test_piloted_team import pilots  # noqa: F401 (a fixture)

from muster.core.floor import geometry
from muster.core.types import Pose2D, TaskState
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import spots_of

from .test_people import AISLE, DOORWAY, HALL, STEP_S, follow, team_in, where

SPEED = 1.2
DEAD_END = {
    'bounds': [-4, -3.5, 12, 3.5],
    'walls': [{'start': [2, y], 'end': [12, y]} for y in (-0.7, 0.7)],
    'places': HALL['places'] | {'west': {'x': -3, 'y': 0}},
    'lanes': [*HALL['lanes'], ['west', 'a']],
}
BENT = {
    'bounds': [-4, -3.5, 8, 9],
    'walls': [
        {'start': start, 'end': end}
        for start, end in (
            ([2, -0.7], [5.7, -0.7]),
            ([5.7, -0.7], [5.7, 9]),
            ([2, 0.7], [4.3, 0.7]),
            ([4.3, 0.7], [4.3, 9]),
        )
    ],
    'places': DEAD_END['places'] | {'c': {'x': 5, 'y': 8}},
    'lanes': DEAD_END['lanes'],
}
DOOR = {
    'walls': DOORWAY,
    'places': HALL['places'] | {'b': {'x': 4, 'y': 0}},
}


def walk(team, points, robots=('r1',), most_s=60):
    """Walk a person along a line. She stands while a robot is in her way, and never squeezes past.

    Returns the seconds that she has lost.
    """
    metres = lost_s = 0.0
    while metres < geometry.length(points):
        assert lost_s < most_s, 'a robot traps her'
        at, ahead = (geometry.prefix(points, metres + more)[-1] for more in (0.0, 0.3))
        team.place_person('ann', (at.real, at.imag))
        team.run(STEP_S)
        if any(abs(where(team, x) - ahead) < min(0.65, abs(where(team, x) - at)) for x in robots):
            lost_s += STEP_S
        else:
            metres += SPEED * STEP_S
    team.remove_person('ann')
    return lost_s


def finish(team, task, timeout=90):
    done = team.client.wait(task.id, timeout=timeout)
    assert (done.state, done.attempt) == (TaskState.DONE, 1)


@pytest.mark.parametrize('people', [None, {}])
@pytest.mark.parametrize(
    ('world', 'stop', 'narrow'), [(DOOR, 'b', (3, 5)), (DEAD_END, 'c', (1.5, 12))]
)
def test_an_idle_robot_leaves_a_doorway_or_an_aisle_if_the_team_has_people(
    tmp_path, people, world, stop, narrow
):
    start = world['places'][stop]['x'] - 1.5
    with team_in(tmp_path, people, ((start, 0, 0),), **world) as team:
        finish(team, team.client.submit('go_to', [stop]))
        team.run(30 if world is DEAD_END else 12)
        rests_at = where(team)
        is_in_way = narrow[0] < rests_at.real < narrow[1] and abs(rests_at.imag) < 0.7
        assert is_in_way == (people is None)
        team.run(6)
        assert abs(where(team) - rests_at) < 0.05 and not team.client.alerts()


@pytest.mark.parametrize('state', ['faulty', 'empty'])
def test_an_idle_robot_leaves_a_station_that_needs_a_person(tmp_path, state):
    more = {'stations': {'b': {'capacity': 4, 'count': 2}}}
    with team_in(tmp_path, {}, ((4, 0, 0),), more) as team:
        finish(team, team.client.submit('go_to', ['b']))
        team.run(8)
        assert abs(where(team) - 5) < 0.3
        team.client.report_station('b', state)
        team.run(12)
        assert abs(where(team) - 5) > 1.0
        assert walk(team, [0j, 5 + 0j]) == 0


@pytest.mark.parametrize('seed', [1, 2])
@pytest.mark.parametrize(
    ('world', 'way'),
    [(DEAD_END, [11 + 0j, -3 + 0j]), (BENT, [5 + 8j, 5 + 0j, -3 + 0j])],
    ids=['straight', 'bent'],
)
def test_a_robot_backs_out_of_a_dead_end_for_somebody_who_leaves_it(tmp_path, world, way, seed):
    with team_in(tmp_path, {}, seed=seed, **world) as team:
        task = team.client.submit('go_to', ['c'])
        team.run_until(
            lambda: where(team).real > 4.9 + (world is DEAD_END) + where(team).imag * -4
        )
        assert walk(team, way) < 12
        finish(team, task)


def test_a_robot_begins_no_long_work_on_the_only_way_out_of_somebody(tmp_path):
    with team_in(tmp_path, {}, **DEAD_END) as team:
        team.place_person('ann', (7.5, 0))
        task = team.client.submit('inspect', ['b'], duration_s=20)
        for _ in range(25):
            team.run(1)
            assert where(team).real < 4.5
        assert walk(team, [7.5 + 0j, -3 + 0j]) < 5
        finish(team, task)


@pytest.mark.parametrize('is_evacuating', [False, True])
@pytest.mark.parametrize('walls', [DOORWAY, AISLE], ids=['doorway', 'aisle'])
def test_in_an_evacuation_somebody_who_comes_from_behind_goes_first(
    tmp_path, walls, is_evacuating
):
    places = HALL['places'] | {'a': {'x': -6, 'y': 0}}
    places['c'] = places['c'] | {'kind': 'evacuation'}
    world = {'walls': walls, 'places': places, 'bounds': [-7, -3.5, 12, 3.5]}
    with team_in(tmp_path, {}, ((-3, 0, 0),), **world) as team:
        team.client.evacuate() if is_evacuating else team.client.submit('go_to', ['c'])
        team.run_until(lambda: where(team).real > -1.5)
        lost_s = walk(team, [-5.5 + 0j, 9 + 0j, 9 + 3j])
        assert lost_s < 1 if is_evacuating else lost_s > 3
        team.run_until(lambda: abs(where(team) - 10) < 0.5, 40)
        assert not [one for one in team.client.alerts() if one.code == 'robot_stuck']


@pytest.mark.parametrize('at_m', [3.0, 3.6])
def test_a_robot_whose_station_breaks_down_does_not_wait_in_a_doorway(tmp_path, at_m):
    world = DOOR | {'parcels': [{'name': 'box', 'place': 'c'}]}
    more = {'stations': {'c': {'capacity': 4, 'count': 1}}}
    with team_in(tmp_path, {}, more=more, **world) as team:
        team.client.submit('pick', ['c'])
        team.run_until(lambda: where(team).real > at_m)
        team.client.report_station('c', 'faulty')
        team.run(12)
        assert 0.7 < abs(where(team).real - 4) < 2.5


@pytest.mark.parametrize('is_followed', [False, True])
def test_a_robot_waits_for_a_teammate_outside_a_doorway(tmp_path, is_followed):
    places = DOOR['places'] | {'d': {'x': 5.1, 'y': 0}}
    lanes = [['a', 'b'], ['b', 'd'], ['d', 'c']]
    starts = ((1, 0, 0), (6, 0, 0), (-0.2, 0, 0))[: 2 + is_followed]
    with team_in(tmp_path, {}, starts, walls=DOORWAY, places=places, lanes=lanes) as team:
        team.client.submit('inspect', ['d'], robot='r2', duration_s=4.5)
        task = team.client.submit('go_to', ['c'], robot='r1')
        if is_followed:
            team.client.submit('go_to', ['d'], robot='r3')
        stood_s = 0.0
        while where(team).real < 5:
            before = where(team)
            team.run(STEP_S)
            stood_s += STEP_S * (abs(where(team) - before) < 0.005 and abs(before - 4) < 0.7)
        assert stood_s < 0.5
        finish(team, task)


def test_somebody_comes_to_a_standing_robot_for_a_hand_over(tmp_path):
    with team_in(tmp_path, {'separation_m': 1.0}, ((4, 0, 0),)) as team:
        steps = [
            {'kind': 'go_to', 'stops': ['b']},
            {'kind': 'confirm'},
            {'kind': 'go_to', 'stops': ['a']},
        ]
        task = team.client.submit_mission(steps)
        team.run(8)
        stands_at = where(team)
        assert walk(team, [10 + 0j, 5.95 + 0j]) == 0
        team.place_person('ann', (5.7, 0))
        team.run(5)
        assert abs(where(team) - stands_at) < 0.02 and abs(stands_at - 5) < 0.2
        team.client.confirm(task.id)
        finish(team, task)  # It creeps away, although she stays.


def stop_and_release(team):
    team.client.estop()
    team.run(3)
    team.client.release_estop()


def restart(team):
    team.cut_power('r1')
    team.run(2)
    team.switch_on('r1')


INTERRUPTIONS = {
    'radio_gap': lambda team: team.inject('partition', 'r1', duration_s=8),
    'stop': stop_and_release,
    'restart': restart,
    'teammate_stays_down': lambda team: team.cut_power('r2'),
}


@pytest.mark.slow
@pytest.mark.parametrize(
    ('interruption', 'squads'), [*((name, 'aaa') for name in INTERRUPTIONS), ('radio_gap', 'baa')]
)
def test_an_interrupted_wait_for_a_person_goes_on_beside_the_lane(tmp_path, interruption, squads):
    starts = ((0, 0, 0), (-1, 2.5, 0), (-1, -2.5, 0))
    robots = [{'name': f'r{n + 1}', 'start': starts[n], 'squad': squads[n]} for n in range(3)]
    with team_in(tmp_path, {}, more={'robots': robots}) as team:
        team.place_person('ann', 'b')
        task = team.client.submit('go_to', ['b'], robot='r1')
        team.run_until(lambda: abs(where(team).imag) > 1.0)
        INTERRUPTIONS[interruption](team)
        for _ in range(25):
            team.run(1)
            assert abs(where(team) - 5) > 1.0
        assert abs(where(team).imag) > 1.0
        assert walk(team, [5 + 0j, 0j]) == 0
        done = team.client.wait(task.id, timeout=60)
        assert done.state is TaskState.DONE and abs(where(team) - 5) < 0.3


@pytest.mark.usefixtures('pilots')
def test_a_robot_that_walks_by_a_pilot_waits_beside_the_lane_too(tmp_path):
    with team_in(tmp_path, {}) as team:
        team.place_person('ann', 'b')
        task = team.client.submit('go_to', ['b'])
        team.run(18)
        assert abs(where(team).imag) > 1.0
        assert walk(team, [5 + 0j, 0j]) == 0
        finish(team, task)


def test_a_robot_whose_task_is_cancelled_while_it_backs_out_still_leaves_the_aisle(tmp_path):
    with team_in(tmp_path, {}, **DEAD_END) as team:
        task = team.client.submit('go_to', ['c'])
        team.run_until(lambda: where(team).real > 5.5)
        team.place_person('ann', (9, 0))
        team.run_until(lambda: where(team).real < 5)
        team.client.cancel(task.id)
        assert walk(team, [9 + 0j, -3 + 0j]) < 15


@pytest.mark.parametrize('view_deg', [200, 360])
def test_a_robot_that_somebody_has_stopped_leaves_its_spot_to_them(tmp_path, view_deg):
    with team_in(tmp_path, {'separation_m': 0.8, 'view_deg': view_deg}) as team:
        team.place_person('ann', (0.8, 0.6))
        task = team.client.submit('go_to', ['b'])
        team.run_until(lambda: abs(where(team)) > 0.8, 25)
        assert walk(team, [0.8 + 0.6j, 0j]) == 0
        finish(team, task)


def test_a_robot_that_has_stepped_aside_stays_there_until_the_person_has_passed(tmp_path):
    boxes = [{'name': f'b{y}', 'center': [5, y], 'size': [3, 0.6, 1]} for y in (-1.3, 1.3)]
    with team_in(tmp_path, {}, boxes=boxes) as team:
        team.place_person('ann', 'b')
        task = team.client.submit('go_to', ['b'])
        team.run(15)
        spot = where(team)
        assert spot.real < 3.5 and abs(spot.imag) > 1.0
        follow(team, (5 - spot.real) / 0.5, lambda t: 5 - 0.5 * t + 0j)
        assert abs(where(team) - spot) < 0.05
        assert walk(team, [spot.real + 0j, 0j]) == 0
        finish(team, task)


@pytest.mark.parametrize('seed', range(3))
def test_a_led_robot_does_not_walk_up_to_the_person_on_its_stop(tmp_path, seed):
    starts = ((0, 0, 0), (-1.2, 0, 0))
    with team_in(tmp_path, {}, starts, seed=seed) as team:
        team.place_person('ann', (6.5, 2.5))
        tasks = [team.client.submit('go_to', ['b'], robot=x) for x in ('r1', 'r2')]
        team.run_until(lambda: where(team).real > 1.8)
        gaps, _ = follow(team, 14, lambda _: 5 + 0j)
        assert gaps.min() > 0.8
        assert all(abs(where(team, x).imag) > 0.9 for x in ('r1', 'r2'))
        assert walk(team, [5 + 0j, 0j], ('r1', 'r2')) == 0
        finish(team, tasks[0])


@pytest.mark.parametrize('ahead_m', [1.1, 1.4, 1.8])
def test_a_led_robot_goes_round_somebody_who_stops_on_its_granted_floor(tmp_path, ahead_m):
    places = HALL['places'] | {'e': {'x': 8, 'y': 2}}
    starts, lanes = ((0, 0, 0), (-1.2, 0, 0)), [*HALL['lanes'], ['b', 'e']]
    with team_in(tmp_path, {}, starts, places=places, lanes=lanes) as team:
        task = team.client.submit('go_to', ['c'], robot='r1')
        team.client.submit('go_to', ['e'], robot='r2')
        team.run_until(lambda: where(team).real > 1.0)
        at = where(team) + ahead_m
        gaps, speeds = follow(team, 12, lambda _: at)
        assert where(team).real > at.real + 0.7 and gaps.min() > 0.6
        assert (speeds < 0.05).sum() * STEP_S < 2.0
        team.remove_person('ann')
        finish(team, task)


@pytest.mark.slow
def test_a_robot_takes_another_way_if_people_stay_in_the_breadth_of_a_wide_aisle(tmp_path):
    world = {
        'bounds': [-2, -1.4, 12, 5],
        'boxes': [{'name': 'shelf', 'center': [5, 1.7], 'size': [6, 0.6, 1.6]}],
        'places': HALL['places'] | {'d': {'x': 0, 'y': 3.4}, 'e': {'x': 10, 'y': 3.4}},
        'lanes': [*HALL['lanes'], ['a', 'd'], ['d', 'e'], ['e', 'c']],
    }
    with team_in(tmp_path, {}, **world) as team:
        for name, y in (('ann', 0.5), ('bob', -0.5)):
            team.place_person(name, (6.5, y))
        finish(team, team.client.submit('go_to', ['c']), 120)
        assert not team.simulation.robots['r1'].coordinator.ledger.blockers


@pytest.mark.slow
def test_a_long_wait_for_somebody_deep_in_a_dead_end_raises_an_alert(tmp_path):
    with team_in(tmp_path, {}, **DEAD_END) as team:
        team.place_person('ann', 'b')
        task = team.client.submit('go_to', ['b'])
        team.run_until(lambda: [one.code for one in team.client.alerts()] == ['robot_stuck'], 110)
        assert where(team).real < 2 and walk(team, [5 + 0j, -3 + 0j]) < 5
        finish(team, task)


@pytest.mark.parametrize('gap_m', [0.5, 1.0])
@pytest.mark.parametrize('speed', [0.5, 1.6])
def test_a_robot_that_creeps_away_stops_when_she_sets_off_and_overtakes_it(tmp_path, gap_m, speed):
    with team_in(tmp_path, {'separation_m': 1.0}, ((4, 0, 0),)) as team:
        team.place_person('ann', (4.3 - gap_m, 0))
        team.run(2)
        task = team.client.submit('go_to', ['c'])
        team.run_until(lambda: where(team).real > 4.3)
        _, speeds = follow(team, 2, lambda seconds: complex(4.3 - gap_m + speed * seconds))
        assert speeds[0] > 0.1 and speeds[round(0.7 / STEP_S) :].max() < 0.03
        team.remove_person('ann')
        finish(team, task)


@pytest.mark.parametrize(
    ('at', 'blocks'),
    [(4 + 0j, True), (3.6 + 0j, True), (4.4 + 0j, True), (3.25 + 0j, False), (-1.4 + 2.9j, False)],
)
def test_a_body_blocks_a_doorway_only_if_nobody_can_pass_it_and_a_corner_is_no_doorway(at, blocks):
    plan = HALL | DOOR
    places = plan['places'] | {'corner': {'x': -1.4, 'y': 2.9}}
    places['middle'] = {'x': 1.5, 'y': 0}
    lanes = [['middle', 'corner'], ['middle', 'c']]
    spots = spots_of(World(**plan | {'places': places, 'lanes': lanes}))
    assert spots.is_tight(Pose2D(-1.5, 3.0))
    assert spots.blocks_doorway(Pose2D(at.real, at.imag)) == blocks


@pytest.mark.slow
def test_a_robot_that_gives_way_again_and_again_raises_an_alert(tmp_path):
    more = {'progress': {'person': {'alert_s': 20}}}
    with team_in(tmp_path, {}, more=more, **DEAD_END) as team:
        team.client.submit('go_to', ['c'])
        for _ in range(8):
            team.run_until(lambda: where(team).real > 2.5, 30)
            team.place_person('ann', 'c')
            team.run_until(lambda: where(team).real < 1.5, 30)
            if team.client.alerts():
                break
            team.remove_person('ann')
        assert [one.code for one in team.client.alerts()] == ['robot_stuck']


def gives_way(team, seconds):
    """Whether a robot in the aisle backs away from somebody who stands there for a time."""
    team.run_until(lambda: 3.0 < where(team).real < 4.5, 30)
    team.place_person('ann', (6.5, 0))
    team.run(1.5)
    stopped_at = where(team).real
    gaps, _ = follow(team, seconds, lambda _: 6.5 + 0j)
    assert gaps.min() > 0.9
    team.remove_person('ann')
    return where(team).real < stopped_at - 0.5


@pytest.mark.parametrize(
    ('world', 'stays_s', 'again'),
    [({'walls': AISLE}, 7, False), ({'walls': AISLE}, 20, True), (DEAD_END, 7, True)],
    ids=['she can turn back', 'she insists', 'she has no other way'],
)
def test_a_robot_that_has_backed_out_of_an_aisle_twice_takes_its_turn(
    tmp_path, world, stays_s, again
):
    with team_in(tmp_path, {}, **world) as team:
        task = team.client.submit('go_to', ['c'])
        assert [gives_way(team, x) for x in (7, 7, stays_s)] == [True, True, again]
        finish(team, task)
        if not again:
            finish(team, team.client.submit('go_to', ['a']))
            team.client.submit('go_to', ['c'])
            assert gives_way(team, 7)


def test_a_robot_does_not_back_all_the_way_out_for_somebody_who_has_turned_back(tmp_path):
    slow = {'motion': {'speed': 0.2}}
    with team_in(tmp_path, {'view_deg': 200}, [(6, 0, 0)], slow, **DEAD_END) as team:
        task = team.client.submit('go_to', ['10.5,0'])
        walk(team, [10 + 0j, 8 + 0j, 10 + 0j])
        nearest_exit = where(team).real
        for _ in range(25):
            team.run(1)
            nearest_exit = min(nearest_exit, where(team).real)
        assert 4 < nearest_exit < 6.2
        finish(team, task)
