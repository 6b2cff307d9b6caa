# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The order in which robots are served at a station, and what bids expect of it."""

import pytest

from muster.core.allocation.place_queues import Visit, free_for_each
from muster.core.queues import MOST_OVERTAKEN, Urgency, rank
from muster.core.types import Stop, Submit, TaskSpec, TaskState
from muster.simulation.faults import Partition

from .test_evacuation import ask, team_run


def work(run, at, name, robot, seconds, place='exit', **fields):
    stops = (Stop(place=place),)
    spec = TaskSpec(kind='inspect', stops=stops, duration_s=seconds, robot=robot, **fields)
    ask(run, at, Submit(name, spec))


def served(run, until):
    """The names of the tasks in the order of their ends, once one of them is done."""

    def done():
        tasks = (x for x in run.ledger.tasks.values() if x.state is TaskState.DONE)
        return [x.request_id for x in sorted(tasks, key=lambda x: x.ended_at)]

    run.is_over = lambda: until in done()
    assert run.run().violation == ''
    return done()


@pytest.mark.parametrize(
    ('squads', 'claim'), [(1, {'priority': 150}), (2, {'deadline_s': 4e9}), (1, {})]
)
def test_a_station_serves_urgent_work_first_and_else_in_order_through_an_election(squads, claim):
    run, leaders = team_run(200.0, squads), []
    work(run, 3.0, 'first', 'r2', 35.0)
    work(run, 8.0, 'second', 'r1', 8.0)
    work(run, 14.0, 'third', 'r3' if squads > 1 else 'r0', 8.0, **claim)

    def depose():
        leaders.extend(n for n, x in run.robots.items() if x.host.traffic.controller)
        run.inflict(Partition(run.agenda.now, 2.5, tuple(leaders)))

    run.agenda.at(30.0, depose)
    order = served(run, 'third')
    assert [n for n, x in run.robots.items() if x.host.traffic.controller] != leaders
    assert order == (['first', 'third'] if claim else ['first', 'second', 'third'])


def test_a_robot_with_more_work_at_a_station_steps_back_for_an_urgent_one():
    run = team_run(200.0)
    for number in range(5):
        work(run, 3.0, f'usual_{number}', 'r2', 15.0)
    work(run, 12.0, 'urgent', 'r1', 6.0, priority=150)
    assert served(run, 'urgent').index('urgent') <= 2


def test_a_stream_of_urgent_work_does_not_starve_a_robot_at_a_station():
    run = team_run(500.0)
    for number in range(2 * MOST_OVERTAKEN):
        work(run, 3.0, f'urgent_{number}', f'r{1 + number % 2}', 6.0, priority=150)
    work(run, 10.0, 'patient', 'r0', 6.0, priority=10)
    assert 2 < served(run, 'patient').index('patient') <= MOST_OVERTAKEN + 2


@pytest.mark.parametrize(('urgency', 'wait_s'), [(Urgency(), 75.0), (Urgency(150), 25.0)])
def test_a_bid_counts_only_the_robots_that_would_be_served_before_it(urgency, wait_s):
    place = (0.0, 0.0, '')
    queue = [Visit(place, 0.0, 25.0, rank(Urgency(), 25.0)).under_way(25.0)] * 3
    lot = Visit(place, 0.0, 5.0, rank(urgency, 5.0))
    assert free_for_each({'lot': lot}, queue) == {'lot': wait_s}
