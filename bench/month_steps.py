# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Times every step of a leading coordinator while orders wait."""

from __future__ import annotations

import gc
import itertools
import statistics
import time
from contextlib import ExitStack, contextmanager
from pathlib import Path
from unittest.mock import patch

from month_member import CONVEYORS, START, STATIONS, write_team
from month_plant import carry

from muster.core import types
from muster.core.hierarchy.host import Host
from muster.testing import VirtualTeam

ROUNDS, ROUND_S = 7, 2.5


@contextmanager
def timed_steps():
    """Yield a list that gets the processor time of each step, tick and board."""
    times = []

    def timed(method):
        def call(*arguments):
            began = time.thread_time()
            result = method(*arguments)
            times.append(time.thread_time() - began)
            return result

        return call

    with ExitStack() as stack:
        gc.freeze()  # The simulation and its checkers share this heap.
        stack.callback(gc.unfreeze)
        for name in ('step', 'tick', 'boards'):
            stack.enter_context(patch.object(Host, name, timed(getattr(Host, name))))
        yield times


def longest_step_s(folder: Path, waiting: int) -> float:
    """Return the longest step of the median round. In each, a report changes what all orders
    wait for, and the oldest order is cancelled."""
    ids, longest = map(str, itertools.count()), []
    with VirtualTeam(write_team(folder), seed=1, start=START, loads={}) as team:
        team.run_until(team.client.stations)
        for name in STATIONS:
            team.client.report_station(name, 'empty')
        specs = (carry(f'tote_{n}', CONVEYORS[0], 'outfeed') for n in range(waiting))
        answers = team.client.request_all([types.Submit(next(ids), one) for one in specs])
        assert all(one.accepted for one in answers), answers[0]
        team.run(ROUND_S)
        for number, answer in enumerate(answers[:ROUNDS]):
            with timed_steps() as times:
                team.client.report_station(
                    CONVEYORS[0], 'ready', loads=['other'] * (1 - number % 2)
                )
                team.client.cancel(answer.task_id)
                team.run(ROUND_S)
            longest.append(max(times))
        assert team.client.stations()[0].waiting == waiting - ROUNDS
    return statistics.median(longest)
