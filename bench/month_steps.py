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
from muster.core.ledger.commands import SubmitTask
from muster.core.ledger.receipts import task_name
from muster.testing import VirtualTeam

ROUNDS, ROUND_S = 7, 2.5
BACKLOGS = {
    'robot': lambda number: (),
    'predecessor': lambda number: (task_name(1),) if number else (),
    'chain': lambda number: (task_name(number),) if number else (),
}
"""The predecessors of each order, by what the orders wait for."""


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


def backlog_steps_s(folder: Path, kind: str, waiting: int) -> dict[str, float]:
    """Return the longest step while an order is added and the first is cancelled, and the longest
    slice of a snapshot. The backlog is put into the ledger directly."""
    stops = (types.Stop('press'),), (types.Stop('store'),)
    with VirtualTeam(write_team(folder), seed=1, start=START, loads={}) as team:
        team.run_until(team.client.stations)
        ledger = team.simulation.ledger
        for n in range(waiting - 1):
            spec = types.TaskSpec(kind='go_to', stops=stops[n % 2], predecessors=BACKLOGS[kind](n))
            ledger.apply(SubmitTask(f'{n:032x}', spec, team.now))
        with timed_steps() as times:
            team.client.submit('go_to', ['yard'])
            team.run(ROUND_S)
            team.client.cancel(task_name(1))
            team.run(ROUND_S)
            moments = [
                time.thread_time(),
                *(time.thread_time() for _ in ledger.encode_in_slices()),
            ]
            slices = (end - start for start, end in itertools.pairwise(moments))
            return {'step': max(times), 'snapshot': max(slices)}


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
