# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Bids count the queue for a lift."""

import pytest

from muster.runtime.files.world_file import World

from .test_evacuation import ask, go, hall, team_run


@pytest.mark.parametrize(('squads', 'bidder'), [(1, 'r0'), (2, 'r3')])
@pytest.mark.parametrize(('priority', 'rides'), [(100, 2), (150, 1)])
def test_a_bid_counts_the_rides_of_those_that_go_first(priority, rides, squads, bidder):
    ride_s, fields = 60.0, hall().model_dump()
    fields['places'] |= {
        'cabin': {'x': 10, 'y': -5, 'level': 'top'},
        'ward': {'x': 10, 'y': 2, 'level': 'top'},
    }
    fields |= {
        'levels': {'ground': {}, 'top': {'elevation': 4}},
        'lanes': [*fields['lanes'], ('cabin', 'ward')],
        'lifts': {'lift': {'places': ['exit', 'cabin'], 'wait_s': 1, 'travel_s': ride_s}},
    }
    run = team_run(31.0, squads=squads, world=World.model_validate(fields))
    ask(run, 3.0, go('rides', 'ward', robot='r2'))
    ask(run, 3.0, go('waits', 'ward', robot='r1'))
    ask(run, 30.0, go('third', 'ward', robot=bidder, priority=priority))
    assert run.run().violation == ''
    host = run.robots[bidder].host
    (offer,) = host.explain('task_0003').offers
    assert offer.terms['zone_queue'] / ride_s == pytest.approx(rides, abs=0.5)
