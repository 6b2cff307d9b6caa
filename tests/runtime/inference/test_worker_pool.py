# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The queue of a ladder: batches, and workers that come and go."""

from __future__ import annotations

import math
import os
import signal
from collections.abc import Iterator
from concurrent.futures import Future
from contextlib import closing, contextmanager
from pathlib import Path

import numpy as np
import psutil
import pytest
from tests.waiting import wait_until
from tiny_models import (
    PATIENCE_S,
    SLEEPER,
    VOCABULARY,
    write_encoder,
    write_ladder,
    write_onnx,
)

from muster.models.serving import worker_pool
from muster.models.serving.priority import BACKGROUND_NICE
from muster.models.serving.respondent import Respondent
from muster.models.serving.worker_pool import Request, Result, WorkerPool


def submit(pool: WorkerPool, *inputs: object) -> Future[Result]:
    done: Future[Result] = Future()
    pool.submit(Request('', 0, pool.server.read(*inputs), done.set_result), math.inf)
    return done


@contextmanager
def sleepers(folder: Path, **fields: object) -> Iterator[WorkerPool]:
    (folder / 'nap.py').write_text(SLEEPER.format(seconds=0.02, mark=1), encoding='utf-8')
    ladder = write_ladder(folder, 'nap', 'nap.py', workers=2, **fields)
    with closing(WorkerPool(lambda: Respondent(ladder))) as pool:
        yield pool


def burst(pool: WorkerPool) -> list[Result]:
    """Thirty requests at once, each of which must get its own output."""
    results = [one.result(PATIENCE_S) for one in [submit(pool, [n]) for n in range(30)]]
    assert [one.answer.values[0].item() for one in results] == [n + 1 for n in range(30)]
    return results


def test_the_pool_grows_with_its_queue_survives_a_replica_and_shrinks(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(worker_pool, 'SHRINK_S', 0.5)
    before = set(psutil.Process().children())
    with sleepers(tmp_path) as pool:
        first = set(psutil.Process().children())
        wait_until(lambda: burst(pool) and pool.workers == 2)
        (replica,) = set(psutil.Process().children()) - first
        replica.kill()
        burst(pool)
        assert pool.server.governor.name == 'nap'
        wait_until(lambda: burst(pool) and set(psutil.Process().children()) - first - {replica})
        wait_until(lambda: pool.workers == 1 and set(psutil.Process().children()) == first)
    assert set(psutil.Process().children()) == before


def test_the_pool_keeps_to_its_memory_and_tells_true_times(tmp_path: Path) -> None:
    with sleepers(tmp_path, memory_mb=1) as pool:
        first = set(psutil.Process().children())
        last = burst(pool)[-1]
        assert (pool.workers, set(psutil.Process().children())) == (1, first)
    assert last.took_s >= 0.02
    assert last.waited_s >= 28 * 0.02


def test_inputs_of_equal_length_are_batched_and_a_bad_one_costs_no_other(tmp_path: Path) -> None:
    write_encoder(tmp_path / 'full.onnx')
    shapes: list[tuple[int, ...]] = []

    class Watched(Respondent):
        def ask_models(self, values):
            shapes.append(values[0].shape)
            return super().ask_models(values)

    ladder = write_ladder(tmp_path, 'text', 'full.onnx', workers=1)
    with closing(WorkerPool(lambda: Watched(ladder))) as pool:
        os.kill(pool.server.processes['full'], signal.SIGSTOP)
        submit(pool, [0], [1])
        wait_until(lambda: shapes)
        texts = [1, 2], [1, 2, 3], [3, 4], [VOCABULARY, 0, 0], [5, 6]
        asked = [submit(pool, ids, np.ones(len(ids), int)) for ids in texts]
        os.kill(pool.server.processes['full'], signal.SIGCONT)
        results = [one.result(PATIENCE_S) for one in asked]
    assert shapes == [(1, 1), (3, 2), (2, 3), (1, 3), (1, 3)]
    assert results.pop(3).reason.startswith('inputs: ')
    hidden = [one.answer.values[0].tolist() for one in results]
    assert hidden == [[[10, 21]], [[10, 21, 32]], [[30, 41]], [[50, 61]]]


@pytest.mark.parametrize('is_background', [False, True])
def test_only_a_background_model_leaves_its_core_during_a_call(
    tmp_path: Path, is_background: bool
) -> None:
    if os.getpriority(os.PRIO_PROCESS, 0) >= BACKGROUND_NICE:
        pytest.skip('the tests themselves run in the background')
    steps = ' '.join(f'h{n + 1} = MatMul(h{n}, w)' for n in range(12))
    graph = f'large (float[1, 512] x) => (float[512, 512] h12) {{ h0 = Tile(x, rows) {steps} }}'
    write_onnx(tmp_path / 'large.onnx', graph, w=np.eye(512, dtype='f4'), rows=np.array([512, 1]))
    ladder = write_ladder(tmp_path, 'large', 'large.onnx')
    with closing(WorkerPool(lambda: Respondent(ladder), is_background)) as pool:
        process = psutil.Process(pool.server.processes['large'])
        before = process.num_ctx_switches().voluntary
        for number in range(3):
            answer = submit(pool, np.full((1, 512), number)).result(PATIENCE_S).answer
            assert (answer.values[0] == number).all()
        assert (process.num_ctx_switches().voluntary - before > 15) == is_background
