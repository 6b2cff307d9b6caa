# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots with only odometry queue for a station at the end of a one-lane spur."""

import pytest

from muster.core.queues import TeamQueues
from muster.core.types import Pose2D, TaskState, separation

from .floors import Site, dead_end, hall

WEST = [(4.5, 1.5), (4.5, 4.5), (3, 1.5), (3, 4.5), (1.5, 1.5)]
END = Pose2D(14, 14)


def site_with(tmp_path, starts):
    return Site(tmp_path, dead_end(), starts, has_neighbours=False)


def run_for(site, seconds):
    site.run.agenda.run(site.run.agenda.now + seconds)


def next_at_end(site, robots, seconds):
    def there():
        return [one for one in robots if separation(site.pose(one), END) < 0.5]

    site.until(there, seconds)
    return there()[0]


@pytest.mark.slow
def test_a_queue_leaves_the_corridor_free_and_is_served_in_order(tmp_path):
    site = site_with(tmp_path, [*WEST, (17, 1.5)])
    queue = [f'r{n}' for n in range(5)]
    for robot in queue:
        site.submit('end', 'east', robot=robot)
        run_for(site, 1)
    assert next_at_end(site, queue, 60) == 'r0'
    site.submit('west', robot='r5')
    site.until(lambda: site.pose('r5').x < 1.5, 50)
    assert next_at_end(site, queue[2:], 60) == 'r2'
    assert next_at_end(site, queue[3:], 60) == 'r3'
    site.until_all_done(120)


def test_a_robot_keeps_its_turn_when_its_onward_route_is_blocked(tmp_path):
    site = site_with(tmp_path, [(16, 1.5), (12.7, 4.5), (15.3, 4.5), (1, 3)])
    site.submit('end', 'east', robot='r0')
    run_for(site, 8)
    site.submit('end', 'west', robot='r1')
    site.run.robots['r3'].stall()
    run_for(site, 2)
    site.submit('end', robot='r2', kind='inspect', duration_s=30.0)
    run_for(site, 10)
    assert site.pose('r3') == Pose2D(1, 3)
    site.run.robots['r3'].resume()
    assert next_at_end(site, ['r1', 'r2'], 50) == 'r1'
    site.until_all_done(150)


def test_a_robot_is_not_turned_back_in_the_spur(tmp_path):
    """`r1` asks first, but has to wait for its first stop while `r0` walks in."""
    site = site_with(tmp_path, [(12.7, 4.5), (15.5, 1.2), (17, 3)])
    site.submit('east', robot='r2', kind='inspect', duration_s=10.0)
    run_for(site, 1)
    site.submit('east', 'end', robot='r1')
    run_for(site, 1)
    site.submit('end', robot='r0', kind='inspect', duration_s=10.0)
    farthest = dict.fromkeys(('r0', 'r1'), 0.0)

    def is_done():
        for robot, most in farthest.items():
            y = site.pose(robot).y
            farthest[robot] = max(most, y)
            assert most < 7 or most > 13.5 or y > most - 0.5, robot
        return site.ended() == 3

    site.until(is_done, 150)


@pytest.mark.parametrize('squads', [1, 2])
def test_other_work_goes_first_while_any_squad_occupies_a_station(tmp_path, squads):
    site = Site(tmp_path, hall(8, 2), [(0, 2), (4, 2), (14, -2)], squads=squads)
    site.submit('p0_0', robot='r0', kind='inspect', duration_s=90.0)
    site.submit('p2_0', robot='r1', kind='inspect', duration_s=8.0)
    run_for(site, 6)
    for place in ('p0_0', 'p7_1'):
        site.submit(place, robot='r1', kind='inspect', duration_s=3.0)
    site.until(lambda: site.ended() == 2, 45)
    done = [
        x.spec.stops[0].place for x in site.run.ledger.tasks.values() if x.state is TaskState.DONE
    ]
    assert done == ['p2_0', 'p7_1']


def test_a_robot_forgets_the_queues_of_a_leader_that_has_fallen_silent(tmp_path):
    site = Site(tmp_path, hall(4, 2), [(0, 2), (4, 2), (6, 2)], squads=2)
    site.submit('p0_0', robot='r0', kind='inspect', duration_s=90.0)
    known = site.run.robots['r1'].coordinator.config.team_queues
    site.until(lambda: known.newest.stays, 8)
    for robot in ('r0', 'r2'):
        site.run.robots[robot].crash()
    site.until(lambda: known.newest == TeamQueues(), 8)
