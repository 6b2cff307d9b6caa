# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Routes, arrival times and counted work stay as they are recorded in `recorded/`.

These tests notice a change of behaviour, and do not judge it. If it is intended, run them with
`REWRITE_PLANS=1`, and check in the diff that robots arrive no later, with no more work.
"""

import itertools
import math
import os
import random
from pathlib import Path

import numpy as np
import pytest
from tests.plane import pose
from tests.small_sites import area, site, wall

from muster.core import kernel
from muster.core.floor.carrying.train import Train
from muster.core.floor.messages import Doubt, Load
from muster.core.floor.planning.arc_costs import ArcCosts
from muster.core.floor.steps import Step
from muster.core.floor.work import Work
from muster.core.queues import Urgency
from muster.core.site.rules import RouteConditions
from muster.core.types import OBSTACLE, Blocker

from .crowd import Crowd
from .desk import Desk, graph_of, strip
from .test_graph import request
from .test_search import Searches
from .test_timetable import plan

PLACES = {'a': 0.1j, 'b': 4.3, 'c': 12.1 + 0.2j, 'd': 16.2 + 1.3j, 'e': 2.1 + 4.7j, 'f': 13 + 5.9j}
WORKSHOP = site(
    PLACES,
    ['ab', 'bc', 'cd', 'be', 'ae', 'cf'],
    walls=[
        wall(6 + 0.8j, 10.5 + 0.9j),
        wall(6 - 0.75j, 10.5 - 0.6j),
        wall(8 + 0.9j, 8 + 9j),
        wall(8 - 0.7j, 8 - 9j),
        wall(-1 - 1.2j, 3 - 1.5j),
        *itertools.starmap(
            wall, itertools.pairwise((11.8 + 3j, 12.4 + 7j, 13.9 + 6.8j, 13.3 + 3j))
        ),
    ],
    areas={'wet': area(2.9 + 2.1j, 3.6 + 2.9j), 'slow': area(13.6 - 3j, 14.7 + 2j, 0.3)},
    restrictions={'heavy': {'lanes': [('a', 'e')], 'requires': ['strong']}},
)
"""Two halls, a corridor between them, and a dead end at `f`. It is irregular, to avoid ties."""


def check(name, lines):
    path = Path(__file__).with_name('recorded') / f'{name}.txt'
    if os.environ.get('REWRITE_PLANS'):
        path.write_text('\n'.join(lines) + '\n')
    assert lines == path.read_text().splitlines()


def text(*points):
    return ' '.join(f'{at.real:.2f},{at.imag:.2f}' for at in points)


def packed(*rules):
    return graph_of(WORKSHOP).rulebook.packed(frozenset(rules))


def test_the_graph_and_its_costs():
    graph = graph_of(WORKSHOP)
    lines = [
        f'{text(at)}: {len(graph.arcs(n))} arcs, {len(graph.links(at + 0.31 + 0.23j, ""))} links '
        f'from beside it, waiting costs {graph.rest_s[n]:.2f} s'
        for n, at in enumerate(graph.spots)
    ]
    lines += (
        f'{a}-{b} rules {len(np.unique(graph.arcs_of([(a, b)])))} arcs' for a, b in graph.lanes
    )
    for rules, radius_cm in itertools.product(((), ('wet', 'slow'), ('heavy',)), (25, 45)):
        arcs = (
            ArcCosts(graph, Work()).of(request(WORKSHOP, *rules, radius_cm=radius_cm), '').metres
        )
        is_open = np.isfinite(arcs)
        lines.append(
            f'{radius_cm} cm, {rules}: {is_open.sum()} arcs cost {arcs[is_open].sum():.1f} m'
        )
    check('graph', lines)


def test_searches_with_plain_kernels(monkeypatch):
    monkeypatch.setattr('muster.core.floor.work.PLAIN_FACTOR', 1.0)
    monkeypatch.setattr('muster.core.floor.work.SLICE_S', math.inf)
    a, b, c, d, e, f = PLACES.values()
    pair = {'train': Train((e + 1.5j, e), 1.5), 'load_half_m': 0.3}
    trips = {
        'east': ((a, b, 13.3 - 1.4j), {}),
        'west': ((d + 0.4j, c, 1.3 + 0.6j), {'ends_at_goal': False, 'heading': 1j}),
        'visitor': ((f, 14.1 + 0.3j, c, f), {'by': 200}),
        'pair': ((e, 4.5 + 3j), pair),
    }
    with kernel.running(compiled=False):
        searches, lines = Searches(WORKSHOP), []
        table, work = searches.table, searches.table.store._work
        plan(table, 'idle', 11, 2.2 - 2j, 2.4 - 0.8j)
        plan(table, 'behind a wall', 0, 9 + 1.15j)
        for name, at, room_m in (('wide', 17.7 + 2.9j, 1.5), ('near', e - 0.8 + 1j, 0.2)):
            table.replace(name, 0, [Step(name, at, at, room_m=room_m, is_held=True)])
        for name, (line, changes) in trips.items():
            table.retime(10, {})
            steps = searches.run(*line, name=name, movable=['idle', 'west'], **changes)
            assert steps, name
            table.replace(name, 1, steps)
            lines += (f'{name} to {text(x.b)}: {x.starts:.2f} to {x.ends:.2f} s' for x in steps)
            lines.append(f'work: {1e6 * (work.seconds + searches.planner.work.seconds):.3f} us')
    check('searches', lines)


@pytest.mark.parametrize('seed', range(4))
def test_a_busy_workshop(seed):
    crowd, rng, lines, told = Crowd(WORKSHOP), random.Random(seed), [], {}
    places = list(PLACES.values())
    kinds = [{}, {'urgency': Urgency(150)}, {'stay_s': 8}, {'stay_s': 3}, {'crew': 'x'}]
    kinds.append(({}, {'radius_cm': 35}, {'doubt': Doubt(4)}, {'crew': 'x'})[seed])
    for number, at in enumerate(rng.sample(places, 6)):
        crowd.add(f'r{number}', at, **kinds[number])
    blocker = Blocker('r0', OBSTACLE, pose(2.2), ())
    for period in range(12):
        crowd.conditions = RouteConditions(blockers=(blocker,) if period in (3, 4) else ())
        crowd.rovers['r0'].fields = {'is_working': True} if period in (5, 6) else {}
        crowd.rovers['r3'].fields['obstacles'] = strip(14.3 + 0.7j) if period == 2 else None
        for one in crowd.rovers.values():
            one.fields['rules'] = packed('wet', 'heavy') if period > 8 else b''
            if not one.goals and rng.random() < 0.6:
                one.goals = rng.sample(places, rng.choice((1, 1, 2)))
        crowd.run(8)
        for name, one in crowd.rovers.items():
            state = (
                f'at {text(one.at)}, holds {one.held.strip.length_m:.1f} m by grant {one.number}'
            )
            state += (
                f', waits for {crowd.answer(name).waits_for or "nobody"}, arrived {one.arrived_s}'
            )
            lines += [f'{crowd.seconds:.0f} s: {name} {state}'] * (state != told.get(name))
            told[name] = state
        lines.append(f'work: {1e6 * crowd.controller._work.seconds:.3f} us')
    check(f'workshop_{seed}', lines)


def test_a_pair_among_other_robots():
    desk, lines = Desk(WORKSHOP), []
    held = {'front': [PLACES['e']], 'rear': [PLACES['e'] + 1.5j]}
    numbers = dict.fromkeys(held, 0)
    with kernel.running(compiled=True):
        desk.report('post', 1.9 + 1.6j)
        desk.report('idle', PLACES['d'], can_make_room=True)
        for second in range(25):
            for name, line in held.items():
                load = {
                    'load': Load(150, 60, name == 'front'),
                    'is_coupled': True,
                    'radius_cm': 25,
                }
                desk.report(
                    name, *line, goals=[PLACES['d']], crew='x', number=numbers[name], **load
                )
            desk.wait(1)
            for name, line in held.items():
                grant = desk.answer(name)
                numbers[name], held[name] = grant.number, line[1:] or line
                if grant.strip:
                    held[name] = grant.strip.line
                    lines.append(f'{second} s: {name} gets {text(*held[name])}')
    lines.append(f'front waits for {desk.answer("front").waits_for}')
    check('pair', [*lines, f'work: {1e6 * desk.controller._work.seconds:.3f} us'])
