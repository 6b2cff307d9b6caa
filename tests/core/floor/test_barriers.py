# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the monitor of progress takes for a barrier, and what for a teammate."""

import pytest

from muster.core.floor.messages import FloorRequest, Stall, Strip
from muster.core.floor.walker import Walker
from muster.core.progress.barriers import Barriers
from muster.core.waits import Wait, WaitKind
from muster.runtime.site_traffic import floor_graph_of

from .test_grants import CONFIG, WORLD


def walker(name, line, **fields):
    request = FloorRequest(Strip.of('', line, 0.2))
    return Walker(name, request, 0.0, shapes=[(line, 0.2)], **fields)


@pytest.mark.parametrize(
    ('line', 'is_silent', 'is_barrier'),
    [
        ([0.5 + 0j, 1.9 + 0j], False, True),
        ([0.5 + 0j, 1.9 + 0j], True, False),
        ([3 + 0j], False, False),
    ],
    ids=['follows behind', 'may be there', 'is there'],
)
def test_an_obstacle_is_a_barrier_unless_it_may_be_a_teammate(line, is_silent, is_barrier):
    walkers = {
        'first': walker('first', [1.9 + 0j], path=[1.9 + 0j, 2.5 + 0j]),
        'other': walker('other', line, is_silent=is_silent),
    }
    barriers = Barriers(floor_graph_of(WORLD, CONFIG), walkers)
    barriers.tick(WORLD.roadmap(), (), {'first': Stall(50, wait=Wait(WaitKind.OBSTACLE))}, 50.0)
    assert ('first' in barriers.barred) == is_barrier


@pytest.mark.parametrize(('obstacle', 'is_barrier'), [(2.5, True), (4.5, False)])
def test_an_obstacle_that_keeps_an_idle_robot_in_the_way_is_a_barrier(obstacle, is_barrier):
    idle = walker('idle', [1.9 + 0j], can_make_room=True)
    idle.request = FloorRequest(idle.request.held, obstacles=Strip.of('', [obstacle]))
    walkers = {'idle': idle, 'busy': walker('busy', [0j], path=[0j, 1.9 + 0j])}
    barriers = Barriers(floor_graph_of(WORLD, CONFIG), walkers)
    stall = Stall(50, wait=Wait(WaitKind.FLOOR, 'idle'), waited_s=50)
    barriers.tick(WORLD.roadmap(), (), {'busy': stall}, 50.0)
    assert ('busy' in barriers.barred) == is_barrier
