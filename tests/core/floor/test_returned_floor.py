# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plans stay walkable when a robot gives back floor that it has not walked."""

import itertools

from muster.core.floor import geometry
from muster.core.floor.controller import TrafficController
from muster.core.floor.messages import FloorReport, FloorRequest, Hold, Strip
from muster.core.floor.planning.timetable import Timetable
from muster.core.floor.steps import Step
from muster.core.floor.work import Work
from muster.core.site.rules import RouteConditions
from muster.runtime.site_traffic import floor_graph_of

from .test_grants import CONFIG, WORLD


def test_a_returned_step_does_not_go_before_the_step_that_leads_to_it():
    table = Timetable(floor_graph_of(WORLD, CONFIG), Work())
    own = [
        Step('a', 0, 2.5, 4.0, starts=9.0, is_held=True),
        Step('a', 2.5, 5, 4.0, starts=5.0, is_held=True),
    ]
    table.replace('a', 0, own)
    table.retime(20.0, {})
    table.stand('a')
    table.advance('a', 0, 0, 1)
    table.retime(21.0, {})
    assert not own[0].is_held
    assert table.ends(own[0]) <= table.starts(own[1])


def test_a_robot_that_kept_one_of_two_recorded_strips_is_not_sent_across_to_the_other():
    kept, other = Strip.of('', [0, 1.25], 0.2), Strip.of('', [2.5 + 2.5j, 2.5 + 5j], 0.2)
    holds = {'a': Hold(3, (kept, other))}
    controller = TrafficController(floor_graph_of(WORLD, CONFIG), holds, 0.0)
    ends = {'a': (kept, 2.5 + 5j), 'b': (Strip.of('', [5j], 0.2), 5)}
    for tenth in range(1, 20):
        now, number = tenth / 10, 2 if tenth < 19 else 3  # at last, it declines the second strip
        for name, (held, goal) in ends.items():
            path = Strip.of('', [held.line[0], goal])
            request = FloorRequest(held, number, Strip.of('', [goal]), path, True)
            controller.heard(name, FloorReport(1, now, request), now)
        holds |= controller.decide(holds, RouteConditions(), now)
    line = controller.grant('a', 1, now, True).strip.line
    assert all(geometry.length(step) < 2.6 for step in itertools.pairwise(line))
