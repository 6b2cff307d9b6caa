# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Searches on a thread of their own."""

from __future__ import annotations

import threading
from queue import SimpleQueue

import numpy as np
from tests.waiting import wait_until

from muster.core import kernel
from muster.core.allocation.problem import make_problem
from muster.core.allocation.search import construct
from muster.core.allocation.search.plan import Plan
from muster.core.coordinator.base.effects import Search
from muster.core.coordinator.base.events import KernelsLoading, SearchEnded
from muster.runtime.searcher import Searcher


def _search(number: int, budget_s: float) -> Search:
    places = np.random.default_rng(1).random((14, 2))
    metres = np.hypot(*(places[:, None] - places[None]).transpose(2, 0, 1))
    problem = make_problem(metres, start=[0, 1], entry=range(2, 14))
    plan = construct(problem, Plan(((), ())), range(12))
    return Search(number, problem, plan, np.ones(12, bool), budget_s)


def test_a_search_ends_with_its_budget_or_with_the_searcher() -> None:
    outcomes: SimpleQueue[SearchEnded | KernelsLoading] = SimpleQueue()
    searcher = Searcher(outcomes.put)
    searcher.submit(_search(1, 0.01))
    assert outcomes.get(timeout=120.0) == KernelsLoading(False)
    assert outcomes.get(timeout=120.0).number == 1
    searcher.submit(_search(2, 3600.0))
    searcher.stop(60.0)
    wait_until(
        lambda: not any(one.name == 'searcher' for one in threading.enumerate()),
        'the end of the search',
        60.0,
    )
    assert outcomes.empty()


def test_routes_wait_only_until_loading_has_ended_even_without_numba(monkeypatch):
    monkeypatch.setattr('muster.runtime.searcher._warm_up', lambda: None)
    events = SimpleQueue()
    with kernel.running(compiled=False):
        searcher = Searcher(events.put, warm_after_s=3600.0)
    assert searcher.loading == KernelsLoading(True) and events.empty()
    searcher.prepare()
    assert events.get(timeout=60.0) == searcher.loading == KernelsLoading(False)
    searcher.stop(60.0)
