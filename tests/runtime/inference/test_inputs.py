# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Users' own models: typed and named inputs, bad ones, large ones, and providers."""

from __future__ import annotations

import os
import signal
import time
from collections.abc import Iterator
from pathlib import Path

import numpy as np
import onnxruntime
import psutil
import pytest
from tests.waiting import wait_until
from tiny_models import (
    POSITIONS,
    SLEEPER,
    VOCABULARY,
    write_echo,
    write_encoder,
    write_ladder,
    write_onnx,
)

from muster.models.selection.governor import SAFE, Change
from muster.models.selection.signature import InputError
from muster.models.serving.indices import check_indices, table_sizes
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.network import open_network
from muster.models.serving.respondent import Respondent
from muster.models.serving.stale_outputs import StaleOutputGuard

IDS, MASK = np.array([[1, 2, 3]]), np.array([[1, 1, 0]])
HIDDEN = [[10.0, 21.0, 0.0]]
OPENVINO = os.environ.get('ONNXRUNTIME_OPENVINO')
"""A folder into which onnxruntime-openvino is installed."""


def own(model: str, **fields: object) -> dict[str, object]:
    return {'name': Path(model).stem, 'model': model, 'in_process': True, **fields}


@pytest.fixture(scope='module')
def encoder(tmp_path_factory: pytest.TempPathFactory) -> Iterator[tuple[Respondent, list[Change]]]:
    folder, changes = tmp_path_factory.mktemp('encoder'), []
    write_encoder(folder / 'full.onnx')
    write_encoder(folder / 'small.onnx')
    ladder = write_ladder(folder, 'text', 'full.onnx', own('small.onnx'), last_good_s=60.0)
    with Respondent(ladder, changes.append) as respondent:
        yield respondent, changes


def test_tensors_are_taken_and_given_by_name(encoder) -> None:
    text, _ = encoder
    for answer in (text.ask(mask=MASK, ids=IDS), text.ask(MASK, ids=IDS), text.ask(IDS, MASK)):
        assert answer.outputs['hidden'].tolist() == HIDDEN
    assert [(one.name, one.dtype, one.shape) for one in text.signature.inputs] == [
        ('ids', 'int64', (0, 0)),
        ('mask', 'int64', (0, 0)),
    ]
    assert [(one.name, one.dtype) for one in text.signature.outputs] == [('hidden', 'float32')]


@pytest.mark.parametrize(
    ('inputs', 'words'),
    [
        (dict.fromkeys(('ids', 'mask'), np.ones((1, POSITIONS + 1), int)), 'Add node'),
        ({'ids': IDS + VOCABULARY, 'mask': MASK}, 'out of data bounds'),
        ({'ids': IDS + 0.5, 'mask': MASK}, 'value 1.5, which its type int64 cannot hold'),
        ({'ids': IDS * np.nan, 'mask': MASK}, 'value nan'),
        ({'ids': np.full((1, 3), 2**63, np.uint64), 'mask': MASK}, 'cannot hold'),
        ({'ids': np.full((1, 3), 2**24, np.float32), 'mask': MASK}, 'may have been rounded'),
        ({'ids': [['a', 'b', 'c']], 'mask': MASK}, 'must be int64'),
        ({'ids': [[1, 2], [3]], 'mask': MASK}, 'no array of numbers'),
        ({'ids': IDS[None], 'mask': MASK}, 'but the models take'),
        ({'ids': IDS[:, :0], 'mask': MASK[:, :0]}, 'but the models take'),
        ({'ids': IDS, 'mask': MASK[:, :1]}, 'axis length has the size 3 in ids and 1 in mask'),
        ({'ids': IDS}, 'mask is missing'),
        ({'ids': IDS, 'masks': MASK}, "no input 'masks'; the models take ids, mask"),
    ],
)
def test_a_bad_input_is_refused_with_the_reason_and_demotes_nothing(
    encoder, inputs, words
) -> None:
    text, changes = encoder
    assert text.ask(IDS, MASK).rung == 'full'
    with pytest.raises(InputError, match=words):
        text.ask(**inputs)
    answer = text.ask(IDS, MASK)
    assert (answer.rung, answer.is_old, answer.values[0].tolist()) == ('full', False, HIDDEN)
    assert changes == []


def test_an_input_that_no_program_takes_is_refused(tmp_path: Path) -> None:
    program = 'INPUTS = ((1, 1),)\ndef answer(asked): return asked[0] + [7][int(asked[0].max())]'
    for name in ('a.py', 'b.py'):
        (tmp_path / name).write_text(program, encoding='utf-8')
    with Respondent(write_ladder(tmp_path, 'look', own('a.py'), own('b.py'))) as look:
        with pytest.raises(InputError, match='IndexError'):
            look.ask([5])
        assert look.ask([0]).rung == 'a'


def test_an_input_that_makes_every_rung_overflow_is_refused(tmp_path: Path) -> None:
    write_onnx(tmp_path / 'exp.onnx', 'exp (float[1, 1] x) => (float[1, 1] y) { y = Exp(x) }')
    with Respondent(write_ladder(tmp_path, 'exp', own('exp.onnx'))) as exp:
        assert exp.ask([0.0]).values[0] == 1.0
        with pytest.raises(InputError, match='not finite'):
            exp.ask([1000.0])
        answer = exp.ask([np.nan])
        assert (answer.is_safe, answer.reason) == (True, 'inputs: some values are NaN or infinite')
        assert exp.governor.name == 'exp'


def test_an_image_with_a_nan_leaves_no_trace_in_the_next_output(tmp_path: Path) -> None:
    """Its model starts on it before it has been checked."""
    graph = 'top (float[1, 20000] x) => (float[1, 1] y) { y = ReduceMax(x) }'
    write_onnx(tmp_path / 'top.onnx', graph)
    with Respondent(write_ladder(tmp_path, 'top', 'top.onnx')) as top:
        for number in range(5):
            assert top.ask(np.full(20000, np.nan)).reason.startswith('inputs: ')
            assert top.ask(np.full(20000, number)).values[0].item() == number
        assert top.governor.flaws == ['']


def test_integers_stay_exact_also_in_the_cache(tmp_path: Path) -> None:
    write_echo(tmp_path / 'echo.onnx')
    with Respondent(write_ladder(tmp_path, 'echo', 'echo.onnx', reuse_s=60.0, alike=9.0)) as echo:
        for number in (2**24, 2**24 + 1, 2**63 - 1, -(2**63)):
            (same,) = echo.ask([number]).values
            assert (same.dtype, same.item()) == (np.int64, number)


def test_a_program_may_declare_names_and_types(tmp_path: Path) -> None:
    (tmp_path / 'next.py').write_text(
        "INPUTS, INPUT_NAMES, INPUT_TYPES = [(1, 1)], ['n'], ['int64']\nOUTPUT_NAMES = ['next']\n"
        'def answer(question): return question[0] + 1\n',
        encoding='utf-8',
    )
    with Respondent(write_ladder(tmp_path, 'count', own('next.py'))) as count:
        assert count.ask(n=[2**24]).outputs['next'].item() == 2**24 + 1


def test_rungs_are_matched_by_name_and_no_old_output_stands_in_unasked(tmp_path: Path) -> None:
    write_encoder(tmp_path / 'full.onnx')
    write_encoder(tmp_path / 'swapped.onnx', ('mask', 'ids'))
    ladder = write_ladder(tmp_path, 'text', 'full.onnx', 'swapped.onnx', deadline_s=0.3)
    with Respondent(ladder) as text:
        wait_until(lambda: text.ask(IDS, MASK).values)
        os.kill(text.processes['full'], signal.SIGSTOP)
        answer = text.ask(IDS + 1, MASK)
        assert (answer.values, answer.is_safe) == ((), True)
        assert 'full: it did not answer in time' in answer.reason
        answer = text.ask(IDS, MASK)
        assert (answer.rung, answer.values[0].tolist()) == ('swapped', HIDDEN)


@pytest.mark.parametrize('rungs', [('echo.onnx',), ('echo.onnx', own('spare.onnx'))])
def test_a_demoted_ladder_recovers_without_traffic(tmp_path: Path, rungs) -> None:
    write_echo(tmp_path / 'echo.onnx')
    write_echo(tmp_path / 'spare.onnx')
    changes: list[Change] = []
    with Respondent(
        write_ladder(tmp_path, 'echo', *rungs, last_good_s=0.0), changes.append
    ) as echo:
        os.kill(echo.processes['echo'], signal.SIGKILL)
        echo.ask([1])
        echo.ask([1])
        assert echo.governor.name == ('spare' if len(rungs) > 1 else SAFE)
        wait_until(lambda: changes[-1].after == 'echo')
        assert echo.ask([7]).values[0].item() == 7


def test_a_ladder_that_was_slowed_down_recovers_without_traffic(tmp_path: Path) -> None:
    write_echo(tmp_path / 'echo.onnx')
    write_echo(tmp_path / 'spare.onnx')
    rungs = own('echo.onnx', typical_s=0.5), own('spare.onnx', typical_s=0.01)
    with Respondent(write_ladder(tmp_path, 'echo', *rungs)) as echo:
        for _ in range(6):
            echo.governor.observe(0, 4.9)
        echo.ask([1])
        assert echo.governor.name == 'spare'
        wait_until(lambda: echo.governor.name == 'echo')


def test_a_large_input_goes_to_a_faster_rung_or_is_refused_and_demotes_nothing(
    tmp_path: Path,
) -> None:
    for name, mark, each_s in (('slow', 1, 1e-3), ('fast', 2, 1e-4)):
        program = SLEEPER.format(seconds=f'{each_s} * question[0].size', mark=mark)
        (tmp_path / f'{name}.py').write_text(program, encoding='utf-8')
    changes: list[Change] = []
    ladder = write_ladder(tmp_path, 'sized', 'slow.py', 'fast.py', deadline_s=1.0, stuck_calls=0)
    with Respondent(ladder, changes.append) as sized:
        answer = sized.ask(np.zeros(1500))
        assert (answer.rung, answer.values[0].item()) == ('fast', 2.0)
        with pytest.raises(InputError, match=r'100000 values would take .* deadline is 1000'):
            sized.ask(np.zeros(100_000))
        assert [sized.ask(np.zeros(100)).rung for _ in range(8)] == ['slow'] * 8
        assert changes == []


def test_an_input_that_takes_longer_than_predicted_demotes_nothing(tmp_path: Path) -> None:
    seconds = '0.7 if question[0].size > 100 else 1e-3 * question[0].size'
    (tmp_path / 'steep.py').write_text(SLEEPER.format(seconds=seconds, mark=1), encoding='utf-8')
    changes: list[Change] = []
    ladder = write_ladder(tmp_path, 'steep', 'steep.py', deadline_s=0.5, last_good_s=0.0)
    with Respondent(ladder, changes.append) as steep:
        assert 'large input' in steep.ask(np.zeros(101)).reason
        assert steep.ask([5.0]).values[0].item() == 6.0
        assert changes == []


@pytest.mark.parametrize(
    ('layer', 'is_batchable'),
    [('Relu(x)', True), ('Softmax<axis = 0>(x)', False), ('ReduceSum(x)', False)],
)
def test_only_models_whose_rows_are_independent_are_batched(tmp_path, layer, is_batchable) -> None:
    write_onnx(tmp_path / 'm.onnx', f'm (float[n, k] x) => (float[a, b] y) {{ y = {layer} }}')
    with Respondent(write_ladder(tmp_path, 'm', own('m.onnx'))) as ladder:
        assert ladder.is_batchable == is_batchable


@pytest.mark.parametrize(
    ('rung', 'fields', 'slows'),
    [
        ({}, {}, False),
        ({'speed_factor': 0.5}, {}, True),
        ({}, {'safe_speed_factor': 0.0}, True),
        ({}, {'slows_body': True}, True),
        ({'speed_factor': 0.5}, {'slows_body': False}, False),
    ],
)
def test_a_ladder_slows_the_body_only_if_its_file_says_so(tmp_path, rung, fields, slows) -> None:
    write_echo(tmp_path / 'echo.onnx')
    file, _ = read_ladder(write_ladder(tmp_path, 'echo', own('echo.onnx', **rung), **fields))
    assert file.limits_speed == slows


def test_an_absent_provider_gets_a_warning_and_threads_are_started(tmp_path: Path, caplog) -> None:
    assert 'TensorrtExecutionProvider' not in onnxruntime.get_available_providers()
    write_echo(tmp_path / 'echo.onnx')
    rungs = (
        {'name': 'gpu', 'model': 'echo.onnx', 'providers': ['TensorRT'], 'threads': 4},
        'echo.onnx',
    )
    with Respondent(write_ladder(tmp_path, 'echo', *rungs)) as echo:
        assert (echo.ask([3]).rung, echo.in_charge.loaded.provider) == (
            'gpu',
            'CPUExecutionProvider',
        )
        threads = {name: psutil.Process(pid).num_threads() for name, pid in echo.processes.items()}
    assert threads['gpu'] == threads['echo'] + 3
    assert "rung 'gpu': echo.onnx runs on CPUExecutionProvider: TensorRT is not" in caplog.text


def test_a_provider_that_repeats_its_last_output_on_failure_is_caught() -> None:
    last = [np.zeros(1)]

    def sign(inputs):
        if inputs[0] < 100:
            last[0] = np.sign(inputs[0])
        return (last[0],)

    guarded = StaleOutputGuard(sign)
    assert [guarded([np.array([n])])[0].item() for n in (-1, 1, 2, 2, -3)] == [-1, 1, 1, 1, -1]
    for _ in range(3):
        with pytest.raises(RuntimeError):
            guarded([np.array([100])])


def test_indices_are_checked_as_the_cpu_provider_checks_them(tmp_path: Path) -> None:
    graph = """net (int64[2] a, int32[2] b, int64[2] c) => (float[2, 3] x, float[5, 2] y,
        float[2, 3] z, float[2] v) {
        x = Gather(table, a)
        wide = Cast<to = 7>(b)
        y = Gather<axis = -1>(table, wide)
        short = Constant<value = float[2] {1, 2}>()
        v = Gather(short, wide)
        clipped = Min(c, one)
        z = Gather(table, clipped)
    }"""
    weights = {'table': np.ones((5, 3), np.float32), 'one': np.array(1)}
    model = write_onnx(tmp_path / 'net.onnx', graph, **weights)
    assert table_sizes(model.read_bytes()) == {'a': 5, 'b': 2}
    network, _ = open_network(model)
    for index in (-5, 4):
        network([np.array([0, index]), np.zeros(2), np.full(2, 99)])
        check_indices('a', np.array([0, index]), 5)
    for index in (-6, 5):
        with pytest.raises(Exception, match='out of data bounds'):
            network([np.array([0, index]), np.zeros(2), np.zeros(2)])
        with pytest.raises(InputError, match=f'a has the index {index}'):
            check_indices('a', np.array([0, index]), 5)


@pytest.mark.skipif(not OPENVINO, reason='ONNXRUNTIME_OPENVINO names no installation')
def test_a_rung_runs_on_openvino(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, caplog) -> None:
    monkeypatch.setenv('PYTHONPATH', os.environ['ONNXRUNTIME_OPENVINO'], prepend=os.pathsep)
    write_encoder(tmp_path / 'full.onnx')
    rung = {'name': 'full', 'model': 'full.onnx', 'providers': ['CUDA', 'OpenVINO']}
    with Respondent(write_ladder(tmp_path, 'text', rung)) as text:
        assert text.in_charge.loaded.provider == 'OpenVINOExecutionProvider'
        assert text.ask(IDS, MASK).values[0].tolist() == HIDDEN
        with pytest.raises(InputError):
            text.ask(*np.ones((2, 1, POSITIONS + 1), int))
        with pytest.raises(InputError, match=f'ids has the index {VOCABULARY}'):
            text.ask([[1, VOCABULARY, 3]], MASK)
        assert text.ask(IDS, MASK).values[0].tolist() == HIDDEN
    assert 'CUDA is not installed' in caplog.text


@pytest.mark.parametrize(
    ('outputs', 'layers', 'expected'),
    [
        ('float[2] y', 'y = Gather(table, x)', lambda x: [10 * x]),
        ('int64[2] x, float[3] table', '', lambda x: [x, [0, 10, 20]]),
        ('int64[2] y, bool[2] z', 'y = Identity(x) z = Cast<to = 9>(x)', lambda x: [x, x > 0]),
        ('int64[2] y, int64[2] y', 'y = Neg(x)', lambda x: [-x, -x]),
        ('float[3] table, int64[2] y', 'y = Neg(x)', lambda x: [[0, 10, 20], -x]),
        ('int64 y', 'y = ReduceSum<keepdims = 0>(x)', lambda x: [x.sum()]),
        ('int64[1, 2] y', 'y = NonZero(x)', lambda x: [np.nonzero(x)]),  # its shape varies
    ],
)
def test_each_input_of_a_repeated_shape_gets_its_own_output(
    outputs: str, layers: str, expected, tmp_path: Path
) -> None:
    """From the third call on, a model may compute in place on the shared memory."""
    graph = f'net (int64[2] x) => ({outputs}) {{ {layers} }}'
    write_onnx(tmp_path / 'net.onnx', graph, table=10 * np.arange(3, dtype=np.float32))
    inputs = np.array([[1, 2], [2, 1], [1, 1], [2, 2], [0, 2], [1, 2], [2, 1], [1, 1], [0, 0]])
    with Respondent(write_ladder(tmp_path, 'fixed', 'net.onnx')) as ladder:
        answers = [ladder.ask(one) for one in inputs]
    for one, answer in zip(inputs, answers, strict=True):
        assert [x.tolist() for x in answer.values] == [np.array(x).tolist() for x in expected(one)]


def test_a_bad_input_among_many_of_its_shape_is_refused(tmp_path: Path) -> None:
    graph = 'net (int64[1] x) => (float[1] y) { y = Gather(table, x) }'
    write_onnx(tmp_path / 'net.onnx', graph, table=10 * np.arange(5, dtype=np.float32))
    changes: list[Change] = []
    with Respondent(write_ladder(tmp_path, 'fixed', 'net.onnx'), changes.append) as ladder:
        for _ in range(2):
            assert [ladder.ask([n]).values[0].item() for n in range(5)] == [0, 10, 20, 30, 40]
            with pytest.raises(InputError, match='out of data bounds'):
                ladder.ask([5])
    assert not changes


def test_one_late_output_after_a_pause_leaves_the_last_rung_in_charge(tmp_path: Path) -> None:
    (tmp_path / 'only.py').write_text(SLEEPER.format(seconds='question[0][0, 0].item()', mark=0))
    file = write_ladder(tmp_path, 'rare', own('only.py'), period_s=0.2, deadline_s=0.2)
    with Respondent(file) as rare:
        assert not rare.ask([0.0]).is_safe
        asked_at = time.monotonic()
        wait_until(lambda: time.monotonic() > asked_at + 0.5)
        rare.ask([0.25])
        assert 'took' in rare.governor.flaws[0]
        assert rare.ask([0.0]).rung == 'only'
        assert [rare.ask([0.25]).rung for _ in range(3)][-1] == SAFE
