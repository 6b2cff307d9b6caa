# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Models are judged by real inputs: a ladder's sample, or its first calls."""

import numpy as np
import pytest
from tests.waiting import wait_until
from tiny_models import write_ladder, write_onnx

from muster.core.types import ConfigurationError
from muster.models.selection.latency import LatencyCurve
from muster.models.selection.signature import InputError
from muster.models.selection.verdict import Bounds, Examiner
from muster.models.serving.respondent import Respondent

FRAME = np.ones((1, 3, 96, 128), np.float32)
TIMED = """
import pathlib, time
INPUTS = ((1, 3, 0, 0),)
def answer(question):
    with pathlib.Path(__file__).with_name('shapes').open('a') as file:
        print(question[0].shape, file=file)
    time.sleep({seconds})
    return question[0][:, 0, 0, :1]
"""


def own(model):
    return {'name': model.partition('.')[0], 'model': model, 'in_process': True}


@pytest.mark.parametrize('has_sample', [True, False])
def test_a_model_whose_axes_are_all_dynamic_loads(tmp_path, has_sample):
    graph = """m (float[n, c, h, w] x) => (float[n, 8, 1, 1] y) {
        a = Conv(x, k) y = GlobalAveragePool(a) }"""
    write_onnx(tmp_path / 'm.onnx', graph, k=np.ones((8, 3, 3, 3), np.float32))
    np.savez(tmp_path / 'sample.npz', x=FRAME[0])
    fields = {'sample': 'sample.npz'} if has_sample else {}
    with Respondent(write_ladder(tmp_path, 'm', own('m.onnx'), **fields)) as ladder:
        assert ladder.signature.outputs[0].dtype == 'float32'
        for _ in range(2):
            with pytest.raises(InputError):
                ladder.ask(FRAME[:, :2])
            assert ladder.ask(FRAME).values[0].ravel().tolist() == [27.0] * 8


@pytest.mark.parametrize(
    ('arrays', 'words'),
    [
        ({'x': np.ones((1, 5))}, 'shapes'),
        ({'a': np.ones(2), 'b': np.ones(2)}, '2 arrays'),
        ({'x': np.full((1, 2), np.nan)}, 'not finite'),
        ({'x': np.array([object()])}, 'cannot be read'),
    ],
)
def test_a_sample_that_does_not_fit_is_named(tmp_path, arrays, words):
    write_onnx(tmp_path / 'm.onnx', 'm (float[1, 2] x) => (float[1, 2] y) { y = Neg(x) }')
    np.savez(tmp_path / 'sample.npz', **arrays)
    with pytest.raises(ConfigurationError, match=rf'sample\.npz.*{words}'):
        Respondent(write_ladder(tmp_path, 'm', own('m.onnx'), sample='sample.npz'))


def test_outputs_that_are_declared_for_one_size_print_nothing(tmp_path, capfd):
    write_onnx(
        tmp_path / 'm.onnx', 'm (float[n, c, h, w] x) => (float[n, 3, 96, 128] y) {y = Neg(x)}'
    )
    np.savez(tmp_path / 'sample.npz', FRAME)
    Respondent(write_ladder(tmp_path, 'm', own('m.onnx'), sample='sample.npz')).close()
    assert not capfd.readouterr().err


def test_with_a_sample_no_shape_is_made_up(tmp_path):
    (tmp_path / 'm.py').write_text(TIMED.format(seconds=0))
    np.savez(tmp_path / 'sample.npz', FRAME)
    Respondent(write_ladder(tmp_path, 'm', own('m.py'), sample='sample.npz')).close()
    assert set((tmp_path / 'shapes').read_text().splitlines()) == {
        '(1, 3, 96, 128)',
        '(1, 3, 64, 64)',
    }


@pytest.mark.parametrize('first', [FRAME, FRAME[..., :2, :2]])
def test_a_fixed_cost_is_not_extrapolated(tmp_path, first):
    (tmp_path / 'm.py').write_text(TIMED.format(seconds='0.01 + 0.003 * (question[0].size > 3)'))
    with Respondent(write_ladder(tmp_path, 'm', own('m.py'), stuck_calls=0)) as ladder:
        assert not any(ladder.ask(one).is_safe for one in (first, *[FRAME] * 6))


def test_frames_without_an_output_are_held_against_the_rungs(tmp_path):
    (tmp_path / 'm.py').write_text(TIMED.format(seconds='question[0].item(0) * 0.06'))
    file = write_ladder(tmp_path, 'm', own('m.py'), period_s=0.05, deadline_s=0.05, stuck_calls=0)
    with Respondent(file) as ladder:
        assert [ladder.ask(FRAME).is_safe for _ in range(10)][-1]
        assert ladder.speed_factor == 0.0


def test_the_first_call_of_a_shape_may_build_an_engine(tmp_path):
    (tmp_path / 'gpu.py').write_text(TIMED.format(seconds='1.5 * question[0].item(0)'))
    (tmp_path / 'cpu.py').write_text(TIMED.format(seconds=0))
    gpu = {'name': 'gpu', 'model': 'gpu.py', 'providers': ['TensorRT']}
    file = write_ladder(
        tmp_path, 'm', gpu, own('cpu.py'), period_s=0.1, deadline_s=0.1, stuck_calls=0
    )
    with Respondent(file) as ladder:
        pid, process = ladder.processes['gpu'], ladder.rungs[0].model.process
        process._started_at -= 60.0  # A process that has just started is never replaced.
        ladder.ask(FRAME)
        wait_until(lambda: ladder.ask(0 * FRAME).rung == 'gpu', step=lambda: None)
        assert ladder.processes['gpu'] == pid


def test_only_clear_growth_predicts_a_larger_size():
    noisy = LatencyCurve([(3, 0.040), (48, 0.043)], 0.02)
    assert noisy.is_known(60) and not noisy.is_known(57_600)
    noisy.learn(57_600, 0.2)
    noisy.learn(57_000, 0.9)
    assert noisy.is_known(230_400) and noisy.seconds(57_600) == pytest.approx(0.2)
    assert noisy.seconds(230_400) == pytest.approx(0.68, abs=0.01)


@pytest.mark.parametrize(
    ('output', 'is_padded', 'is_stuck'),
    [
        (np.zeros((0, 6)), False, False),
        (np.full((5, 6), -1.0), True, False),
        (np.zeros((5, 6)), False, True),
        (np.ones((5, 6)), True, True),
    ],
)
def test_an_empty_result_is_not_a_stuck_one(output, is_padded, is_stuck):
    examiner = Examiner(Bounds(is_padded=is_padded))
    assert any(examiner.flaw(0, [np.array(n)], [output]) for n in range(99)) == is_stuck
