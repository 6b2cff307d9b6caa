# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The bounds for long paths skip positions, but never the cheapest."""

from __future__ import annotations

import numpy as np
import pytest

from core.allocation.search.instances import problem_of
from muster.core import kernel
from muster.core.allocation.evaluation import cheapest_insertion
from muster.core.allocation.problem import Problem
from muster.core.allocation.search import long_paths, quotes

HELD, LOTS = 20, 3
TASKS = HELD + LOTS


def _problem(kind: str, seed: int) -> Problem:
    """One robot's tasks, whose latency counts."""
    rng = np.random.default_rng(seed)
    problem = problem_of('latency', 1, TASKS, seed)
    match kind:
        case 'waits':
            earliest = np.where(rng.random(TASKS) < 0.3, rng.uniform(0.0, 900.0, TASKS), 0.0)
            return problem._replace(earliest=earliest, w_wait=2.0)
        case 'queues':
            free = np.where(rng.random(TASKS) < 0.3, rng.uniform(0.0, 2000.0, TASKS), 0.0)
            return problem._replace(place_free=free, w_wait=2.0)
        case 'deadlines':
            is_hard = np.arange(TASKS) >= HELD
            return problem._replace(deadline=rng.uniform(100.0, 1500.0, TASKS), is_hard=is_hard)
        case 'makespan':
            return problem._replace(w_max=1.0, w_sum=0.0)
        case 'short cuts':
            distance = problem.distance * rng.uniform(0.1, 1.0, problem.distance.shape)
            return problem._replace(distance=distance, work_s=np.zeros(TASKS))
        case 'same places':
            places = rng.integers(1, 5, TASKS)
            return problem._replace(entry=places, exit=places, work_s=np.zeros(TASKS))
        case 'battery':
            with_docks = problem_of('energy', 1, TASKS, seed)
            full = np.full(1, rng.uniform(1e5, 2e5))
            return with_docks._replace(
                w_latency=0.2, charge=full, capacity_j=full, charge_w=np.full(1, 800.0)
            )
    return problem


def _costs(problem: Problem) -> list[float]:
    with kernel.running(compiled=False):
        return [one.cost for one in quotes(problem, 0, range(HELD), range(HELD, TASKS))]


@pytest.mark.parametrize(
    'kind', ['latency', 'waits', 'queues', 'deadlines', 'short cuts', 'same places']
)
def test_the_price_is_that_of_the_cheapest_position(kind, breadth):
    for seed in range(breadth(8, soak=300)):
        problem = _problem(kind, seed)
        plain = [cheapest_insertion(problem, 0, range(HELD), t).cost for t in range(HELD, TASKS)]
        assert _costs(problem) == pytest.approx(plain), seed


@pytest.mark.parametrize('kind', ['makespan', 'battery'])
def test_an_estimated_price_is_that_of_timing_every_position(kind, breadth, monkeypatch):
    problems = [_problem(kind, seed) for seed in range(breadth(8, soak=300))]
    bounded = np.array(list(map(_costs, problems)))
    assert np.isfinite(bounded).any()
    monkeypatch.setattr(long_paths, 'LONG', TASKS)
    assert bounded == pytest.approx(np.array(list(map(_costs, problems))))


def test_few_positions_are_timed(monkeypatch):
    timed = []
    rise_after = long_paths.rise_after
    monkeypatch.setattr(
        long_paths, 'rise_after', lambda *given: timed.append(given) or rise_after(*given)
    )
    _costs(_problem('latency', 0))
    assert len(timed) == LOTS
