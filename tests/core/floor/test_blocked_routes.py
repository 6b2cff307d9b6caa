# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot whose route is blocked for long comes to rest."""

import pytest

from muster.core import kernel
from muster.core.floor.controller import TrafficController
from muster.core.floor.messages import FloorReport, FloorRequest, Strip
from muster.core.site.rules import RouteConditions
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import floor_graph_of

from .test_grants import CONFIG


def one_way_corridor(hall_m):
    """A hall, and a corridor from x = 4 on whose second half is the zone `z`."""
    xs = {'hall': 1.2, 'mouth': 3.6, 'gate': 8.4, 'exit': 12}
    lanes = [('hall', 'mouth'), ('mouth', 'gate'), ('gate', 'exit')]
    return World(
        name='w',
        bounds=(0, -hall_m / 2, 13, hall_m / 2),
        walls=[{'start': (4, y), 'end': (13, y)} for y in (-0.6, 0.6)],
        places={name: {'x': x, 'y': 0} for name, x in xs.items()},
        lanes=lanes,
        one_way=lanes[1:],
        zones={'z': {'lanes': lanes[2:], 'width': 1.2}},
    )


@pytest.mark.parametrize('hall_m', [2.2, 3.4, 6.0])
@kernel.quickened()
def test_a_robot_does_not_pace_behind_one_that_queues_on_a_one_way_lane(hall_m):
    controller = TrafficController(floor_graph_of(one_way_corridor(hall_m), CONFIG), {}, 0.0)
    wishes = {'holder': (12, {'zone': 'z'}), 'queuer': (7.2, {'waits': True})}
    places, numbers = {'holder': 2.4 + 0j, 'queuer': 7.2 + 0j}, dict.fromkeys(wishes, 0)
    holds, moved_at = {}, []
    for now in range(120):
        for name, (goal, more) in wishes.items():
            held, goals, path = ([places[name]], [goal], [places[name], goal])
            strips = (Strip.of('', goals), Strip.of('', path))
            request = FloorRequest(Strip.of('', held, 0.2), numbers[name], *strips, True, **more)
            controller.heard(name, FloorReport(1, now, request), now)
        holds |= controller.decide(holds, RouteConditions(), now)
        for name in wishes:
            grant = controller.grant(name, 1, now, True)
            if grant.strip is not None:
                places[name], numbers[name] = grant.strip.line[-1], grant.number
                moved_at.append(now)
    assert places['holder'].real < 4 < places['queuer'].real
    assert max(moved_at, default=0) < 30
