# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tasks that lead into a deep dead end begin shortly before their turn."""

import pytest

from muster.core.coordinator.floor_service import FloorService
from muster.core.floor.dead_ends import DeadEnds
from muster.core.types import Cancel, TaskState, separation

from .floors import Site, dead_end, hall, shelves

STARTS = [(4.5, 1.5), (4.5, 4.5), (3, 1.5), (3, 4.5), (16.5, 1.2)]


def site_with(folder, robots=4, metres=22, **more):
    world = dead_end(metres)
    world['places']['corner'] = {'x': 1, 'y': 5}
    world['lanes'].append(['west', 'corner'])
    return Site(folder, world, STARTS[:robots], has_neighbours=False, **more)


def run_for(site, seconds):
    site.run.agenda.run(site.run.agenda.now + seconds)


def state_of(site, number):
    task = site.run.ledger.tasks.get(f'task_{number:04}')
    return task and task.state


def send_all_to_the_end(site, robots, **more):
    for number in range(robots):
        site.submit('end', robot=f'r{number}', **more)
        run_for(site, 0.3)
    run_for(site, 5)


def long_corridor():
    """Its middle is 12 m from any waiting spot, but robots can follow each other through it."""
    world = shelves(rows=1)
    for place in world['places'].values():
        place['x'] += 16 * (place['x'] > 12)
    world['places']['d0']['x'] = 17
    for box in world['boxes']:
        box['center'][0], box['size'][0] = 17, 24
    return world | {'bounds': [0, 0, 34, 3.6]}


@pytest.mark.parametrize(
    ('world', 'deep'),
    [
        (dead_end(22), {'end': 22}),
        (dead_end(9), {'end': 9}),
        (dead_end(4), {}),
        (long_corridor(), {}),
        (hall(3, 3), {}),
    ],
)
def test_only_places_far_into_a_dead_end_are_deep(tmp_path, world, deep):
    site = Site(tmp_path, world, [(1, 1.8)])
    graph = site.run.robots['r0'].config.floor
    ends = {x: DeadEnds(graph).at(graph.point(site.world.pose_of(x))) for x in site.world.places}
    assert {x: end.depth_m for x, end in ends.items() if end} == pytest.approx(deep, abs=2)


@pytest.mark.sweep
@pytest.mark.slow
@pytest.mark.parametrize('squads', [1, 2])
def test_a_long_queue_is_served_in_order_and_keeps_the_dead_end_busy(tmp_path, squads):
    """A round trip takes 75 s. Robots that all set out at once would break I10."""
    site, ends = site_with(tmp_path, 5, squads=squads), []
    send_all_to_the_end(site, 5)
    for number in range(1, 6):
        site.until(lambda number=number: site.ended() >= number, 100)
        ends.append(site.run.agenda.now)
        assert state_of(site, number) is TaskState.DONE
        assert site.run.ledger.count_tasks()[TaskState.EXECUTING] <= 2
    assert ends[-1] - ends[0] < 4 * 82
    assert all(task.attempt == 1 for task in site.run.ledger.tasks.values())


def test_a_robot_does_short_work_before_its_turn_and_keeps_it(tmp_path):
    site = site_with(tmp_path, 3)
    robot = site.run.robots['r2']
    send_all_to_the_end(site, 3)
    assert state_of(site, 3) is TaskState.AWARDED
    assert 'end' in robot.coordinator.robot_view(robot.now()).activity
    site.submit('corner', robot='r2', kind='inspect', duration_s=600)
    run_for(site, 1)
    site.submit('corner', robot='r2', kind='inspect', duration_s=10)
    site.until(lambda: state_of(site, 5) is TaskState.DONE, 30)
    site.until(lambda: state_of(site, 3) is TaskState.EXECUTING, 120)
    assert state_of(site, 4) is TaskState.AWARDED


def test_a_robot_keeps_its_turn_until_its_body_reports_the_goal(tmp_path, monkeypatch):
    """On ROS, the news that a task has begun can reach the coordinator a moment before that."""
    site, sensed, first_goal_at = site_with(tmp_path), FloorService.sensed, {}

    def sensed_late(service, request):
        now = site.run.agenda.now
        if not (request and request.goals) or now > first_goal_at.setdefault(service, now) + 1.5:
            sensed(service, request)

    monkeypatch.setattr(FloorService, 'sensed', sensed_late)
    send_all_to_the_end(site, 4)
    site.until(lambda: state_of(site, 2) is TaskState.EXECUTING, 60)
    run_for(site, 10)
    assert len(first_goal_at) >= 2
    assert [state_of(site, number) for number in (3, 4)] == [TaskState.AWARDED] * 2


@pytest.mark.parametrize('urgency', [{'priority': 200}, {'deadline_s': 1e12}])
def test_urgent_tasks_begin_at_once(tmp_path, urgency):
    site = site_with(tmp_path)
    send_all_to_the_end(site, 4, **urgency)
    assert site.run.ledger.count_tasks()[TaskState.EXECUTING] == 4


def test_the_next_robot_takes_the_turn_of_cancelled_tasks_under_a_new_leader(tmp_path):
    site = site_with(tmp_path)
    send_all_to_the_end(site, 4)
    assert state_of(site, 4) is TaskState.AWARDED
    leader = site.run.robots[site.run.leader]
    term = leader.coordinator.replica.raft.term
    leader.stall()
    run_for(site, 2)
    leader.resume()
    for number in (1, 2, 3):
        site.run.operators.ask(Cancel(f'cancel{number}', f'task_{number:04}'))
    site.until(lambda: state_of(site, 4) is TaskState.EXECUTING, 15)
    assert leader.coordinator.replica.raft.term > term


def test_robots_that_are_stuck_elsewhere_keep_nobody_from_the_dead_end(tmp_path):
    """A robot works in the corridor, through which all but one have to come."""
    site = site_with(tmp_path, 5)
    site.submit('middle', robot='r3', kind='inspect', duration_s=1000)
    site.until(lambda: separation(site.pose('r3'), site.world.pose_of('middle')) < 0.2, 30)
    send_all_to_the_end(site, 1)
    site.submit('end', robot='r4')
    site.until(lambda: state_of(site, 3) is TaskState.DONE, 200)
    assert state_of(site, 2) is TaskState.EXECUTING


def test_a_robot_in_the_dead_end_does_its_next_task_there_first(tmp_path):
    site = site_with(tmp_path, 3)
    site.submit('end', robot='r0', kind='inspect', duration_s=10)
    site.until(lambda: site.pose('r0').y > 20, 60)
    send_all_to_the_end(site, 3, kind='inspect', duration_s=10)
    site.until(lambda: state_of(site, 2) is TaskState.DONE, 45)
