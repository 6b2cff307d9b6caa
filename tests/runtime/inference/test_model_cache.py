# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ladders that have a model in common."""

from __future__ import annotations

import os
import signal
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import numpy as np
import psutil
import pytest
import yaml
from tests.waiting import wait_until

from muster.models.serving import model_process
from muster.models.serving.messages import Load
from muster.models.serving.model_cache import ModelCache
from muster.models.serving.model_process import ModelProcess, Seat
from muster.models.serving.respondent import Answer, Respondent

PATIENCE_S = 60.0
ONES = np.ones((1, 3), np.float32)


@pytest.fixture
def cache() -> Iterator[ModelCache]:
    cache = ModelCache()
    yield cache
    cache.close()


def write_ladder(folder: Path, name: str, *factors: float, **fields: object) -> Path:
    """Each rung answers with the sum of the question, times its factor."""
    rungs = []
    for factor in factors:
        file = folder / f'{name}_{factor:g}.npz'
        with file.open('wb') as written:
            weight = np.full((3, 1), factor, np.float32)
            np.savez(written, weight_0=weight, bias_0=np.zeros(1, np.float32))
        rungs.append({'name': f'{factor:g}', 'model': file.name})
    ladder = {'ladder': name, 'period_s': 1.0, 'deadline_s': 0.5, 'rungs': rungs, **fields}
    path = folder / f'{name}.yaml'
    path.write_text(yaml.safe_dump(ladder), encoding='utf-8')
    return path


def ask_until(respondent: Respondent, rung: str) -> Answer:
    def fresh_answer():
        answer = respondent.ask(ONES)
        return answer.rung == rung and not answer.is_old and answer

    return wait_until(fresh_answer, f'an answer of rung {rung}', PATIENCE_S)


def test_ladders_with_the_same_model_share_its_process_until_the_last_is_closed(
    cache: ModelCache, tmp_path: Path
) -> None:
    walk = Respondent(write_ladder(tmp_path, 'walk', 2.0, 1.0), cache=cache)
    grasp = Respondent(write_ladder(tmp_path, 'grasp', 2.0, 3.0), cache=cache)
    assert walk.processes['2'] == grasp.processes['2']
    assert (len(cache.processes), cache.hits.wanted, cache.hits.found) == (3, 4, 1)
    for _ in range(3):
        assert ask_until(walk, '2').values[0] == ask_until(grasp, '2').values[0] == 6.0
    shared = psutil.Process(walk.processes['2'])
    walk.close()
    assert ask_until(grasp, '2').values[0] == 6.0
    grasp.close()
    grasp.close()
    assert not shared.is_running()
    assert cache.processes == []


def test_a_question_waits_for_that_of_another_ladder_and_each_gets_its_own_answer(
    tmp_path: Path,
) -> None:
    write_ladder(tmp_path, 'walk', 2.0)
    with ThreadPoolExecutor(1) as starter:
        process = ModelProcess(Load(tmp_path / 'walk_2.npz'), starter)
        first, second = Seat(process), Seat(process)
        assert first.load(PATIENCE_S).trouble == ''
        for rows in (1, 8, 2):
            assert first.is_ready()
            first.ask((np.ones((rows, 3), np.float32),))
            assert second.is_ready()
            second.ask((np.full((1, 3), 5.0, np.float32),))
            later, sooner = (one.reply(time.monotonic() + PATIENCE_S) for one in (second, first))
            assert later is not None
            assert sooner is not None
            assert later.values[0].tolist() == [[30.0]]
            assert sooner.values[0].tolist() == [[6.0]] * rows
        first.close()
        second.close()


def test_when_a_shared_model_dies_each_ladder_has_its_next(
    cache: ModelCache, tmp_path: Path
) -> None:
    with (
        Respondent(write_ladder(tmp_path, 'walk', 2.0, 1.0), cache=cache) as walk,
        Respondent(write_ladder(tmp_path, 'grasp', 2.0, 3.0), cache=cache) as grasp,
    ):
        os.kill(walk.processes['2'], signal.SIGKILL)
        answers = walk.ask(ONES), grasp.ask(ONES)
        assert [float(answer.values[0][0, 0]) for answer in answers] == [3.0, 9.0]
        assert ask_until(walk, '2').values[0] == ask_until(grasp, '2').values[0] == 6.0


def test_a_ladder_that_has_a_model_twice_has_two_processes(
    cache: ModelCache, tmp_path: Path
) -> None:
    path = write_ladder(tmp_path, 'walk', 2.0)
    ladder = yaml.safe_load(path.read_text(encoding='utf-8'))
    ladder['rungs'].append({**ladder['rungs'][0], 'name': 'spare'})
    path.write_text(yaml.safe_dump(ladder), encoding='utf-8')
    with Respondent(path, cache=cache) as walk:
        os.kill(walk.processes['2'], signal.SIGKILL)
        assert ask_until(walk, 'spare').values[0] == 6.0


def test_a_model_whose_file_has_changed_is_not_loaded_in_the_place_of_the_old(
    cache: ModelCache, tmp_path: Path
) -> None:
    with Respondent(write_ladder(tmp_path, 'walk', 2.0, 1.0), cache=cache) as walk:
        (tmp_path / 'walk_2.npz').write_bytes((tmp_path / 'walk_1.npz').read_bytes())
        before = walk.processes['2']
        os.kill(before, signal.SIGKILL)
        deadline = time.monotonic() + PATIENCE_S
        while walk.processes['2'] == before and time.monotonic() < deadline:
            assert walk.ask(ONES).rung == '1' or walk.ask(ONES).is_old
            time.sleep(0.01)
        assert ask_until(walk, '1').values[0] == 3.0


def test_memory_is_one_for_all_ladders(cache: ModelCache, tmp_path: Path) -> None:
    with (
        Respondent(write_ladder(tmp_path, 'walk', 1.0, 2.0, memory_mb=1), cache=cache) as walk,
        Respondent(write_ladder(tmp_path, 'grasp', 3.0, 4.0, memory_mb=1), cache=cache) as grasp,
    ):
        ask_until(walk, '1')
        ask_until(grasp, '3')
        assert len(cache.processes) == 3, 'those in charge, and one more'
        assert {'1'} <= walk.processes.keys()
        assert {'3'} <= grasp.processes.keys()


def test_a_process_that_has_to_make_room_before_it_has_started_is_not_left_behind(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(model_process, 'RESTART_S', 0.0)
    write_ladder(tmp_path, 'walk', 2.0)
    before = set(psutil.Process().children())
    with ThreadPoolExecutor(1) as starter:
        process = ModelProcess(Load(tmp_path / 'walk_2.npz'), starter)
        seat = Seat(process)
        process.load(PATIENCE_S)
        os.kill(process.pid, signal.SIGKILL)
        while not process.hear(time.monotonic() + PATIENCE_S):
            pass
        process.rest()
        assert not process.load(PATIENCE_S).trouble
        seat.close()
    assert set(psutil.Process().children()) <= before


def test_models_with_their_weights_in_a_file_beside_them_are_not_mixed_up(
    cache: ModelCache, tmp_path: Path
) -> None:
    """As PyTorch writes them: but for that file, such models may be the same."""
    ladders = [write_external(tmp_path / f'{factor:g}', factor) for factor in (2.0, 3.0)]
    some, others = (Respondent(ladder, cache=cache) for ladder in ladders)
    with some, others:
        assert (some.ask(ONES).values[0], others.ask(ONES).values[0]) == (6.0, 9.0)


def write_external(folder: Path, factor: float) -> Path:
    """A ladder whose ONNX model answers like those of `write_ladder`."""
    onnx = pytest.importorskip('onnx')
    some, total = (
        onnx.helper.make_tensor_value_info(name, onnx.TensorProto.FLOAT, ['rows', size])
        for name, size in (('some', 3), ('total', 1))
    )
    node = onnx.helper.make_node('MatMul', ['some', 'weight'], ['total'])
    weight = onnx.numpy_helper.from_array(np.full((3, 1), factor, np.float32), 'weight')
    graph = onnx.helper.make_graph([node], 'sum', [some], [total], [weight])
    opsets = [onnx.helper.make_opsetid('', 13)]
    model = onnx.helper.make_model(graph, opset_imports=opsets, ir_version=8)
    folder.mkdir()
    beside = {'save_as_external_data': True, 'location': 'sum.data', 'size_threshold': 0}
    onnx.save(model, folder / 'sum.onnx', **beside)
    rung = {'name': 'sum', 'model': 'sum.onnx', 'in_process': True}
    fields = {'ladder': 'sum', 'period_s': 1.0, 'deadline_s': 0.5, 'rungs': [rung]}
    path = folder / 'sum.yaml'
    path.write_text(yaml.safe_dump(fields), encoding='utf-8')
    return path
