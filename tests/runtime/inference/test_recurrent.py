# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A ladder carries the state of recurrent rungs for each caller, and keeps its fallbacks warm."""

import os
import signal

import numpy as np
import pytest
import yaml
from tiny_models import write_onnx

from muster.core.types import ConfigurationError
from muster.models.serving.respondent import Respondent

SUM = """sum (float[1, 1] h, float[1, 1] x) => (float[1, 1] h_next, float[1, 1] y) {
    kept = Mul(h, leak)
    h_next = Add(kept, x)
    y = Mul(h_next, factor)
}"""
WIDE_SUM = """sum (float[1, 1] x, float[1, 2] h) => (float[1, 1] y, float[1, 2] h_next) {
    scaled = Mul(x, hundred)
    kept = Mul(h, leak)
    h_next = Add(kept, scaled)
    y = MatMul(h_next, back)
}"""
PLAIN = 'plain (float[1, 1] x) => (float[1, 1] y) { y = Identity(x) }'


def write_sums(folder, rungs=('best', 'wide'), factor=1.0, wide_factor=1.0, leak=1.0, **fields):
    """Both recurrent models give the sum of their inputs, and keep it in different ways."""
    folder.mkdir(exist_ok=True)
    leak = np.float32([leak])
    write_onnx(folder / 'best.onnx', SUM, factor=np.float32([factor]), leak=leak)
    back = np.full((2, 1), wide_factor / 200, np.float32)
    write_onnx(folder / 'wide.onnx', WIDE_SUM, hundred=np.float32([100]), back=back, leak=leak)
    write_onnx(folder / 'plain.onnx', PLAIN)
    rungs = [{'name': one} if isinstance(one, str) else one for one in rungs]
    content = {
        'ladder': 'walk',
        'period_s': 5,
        'deadline_s': 5,
        'state': {'h': 'h_next'},
        'rungs': [{'model': f'{one["name"]}.onnx', **one} for one in rungs],
    }
    (folder / 'ladder.yaml').write_text(yaml.safe_dump(content | fields))
    return folder / 'ladder.yaml'


def value(answer):
    return round(answer.outputs['y'].item(), 3)


@pytest.mark.parametrize('in_process', [False, True])
def test_each_caller_has_its_own_state_and_never_sees_it(tmp_path, in_process):
    with Respondent(write_sums(tmp_path, [{'name': 'best', 'in_process': in_process}])) as ladder:
        tensors = (*ladder.signature.inputs, *ladder.signature.outputs)
        assert [one.name for one in tensors] == ['x', 'y']
        found = [(value(ladder.ask([1])), value(ladder.ask_as('arm', x=[10]))) for _ in range(3)]
        assert found == [(1, 10), (2, 20), (3, 30)]
        assert ladder.ask([np.nan]).is_safe
        ladder.reset('arm')
        assert (value(ladder.ask([1])), value(ladder.ask_as('arm', [10]))) == (4, 10)


@pytest.mark.parametrize('in_process', [False, True])
def test_a_fallback_takes_over_warm_and_with_its_own_state(tmp_path, in_process):
    file = write_sums(tmp_path, ['best', {'name': 'wide', 'in_process': in_process}])
    with Respondent(file) as ladder:
        answers = [ladder.ask([1]) for _ in range(20)]
        os.kill(ladder.processes['best'], signal.SIGKILL)
        answers += [ladder.ask([1]) for _ in range(5)]
    assert [answers[at].rung for at in (19, -1)] == ['best', 'wide']
    assert list(map(value, answers)) == list(range(1, 26))


def test_a_fallback_needs_no_state_and_bounds_spare_the_state(tmp_path):
    file = write_sums(tmp_path, ['wide', 'plain'], most=3.5, stuck_calls=0)
    with Respondent(file) as ladder:
        answers = [ladder.ask([1]) for _ in range(4)]
    assert [(one.rung, value(one)) for one in answers] == [
        *(('wide', n) for n in (1, 2, 3)),
        ('plain', 1),
    ]


def test_bounds_by_output_apply_to_that_output_alone(tmp_path):
    file = write_sums(tmp_path, ['wide'], state={}, least={'y': -3}, most={'y': 3})
    with Respondent(file) as ladder:
        assert ladder.ask([2], [0, 0]).outputs['h_next'].max() == 200
        assert ladder.ask([4], [0, 0]).is_safe


@pytest.mark.parametrize(
    ('fields', 'named'),
    [
        ({'state': {'hidden': 'h_next'}}, 'hidden'),
        ({'state': {'h': 'h_out'}}, 'h_out'),
        ({'most': {'actions': 3}}, 'actions'),
        ({'compare': {'actions': 'actions'}}, 'actions'),
        ({'reuse_s': 1}, 'reuse_s'),
    ],
)
def test_a_mistake_is_named(tmp_path, fields, named):
    with pytest.raises(ConfigurationError, match=named):
        Respondent(write_sums(tmp_path, [{'name': 'best', 'in_process': True}], **fields))
