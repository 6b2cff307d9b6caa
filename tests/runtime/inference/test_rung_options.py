# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Rungs with other output types, and the options of their execution providers."""

import os
import time

import numpy as np
import onnx
import onnxruntime
import pytest
import yaml
from onnx import TensorProto
from tiny_models import write_onnx

from muster.core.types import ConfigurationError
from muster.models.serving import model_process, priority
from muster.models.serving.respondent import Respondent

TYPES = {'float': TensorProto.FLOAT, 'double': TensorProto.DOUBLE, 'int64': TensorProto.INT64}


def write_casts(folder, *types, **rung):
    for kind in types:
        graph = f'g (float[1, 1] x) => ({kind}[1, 1] y) {{ y = Cast<to={TYPES[kind]}>(x) }}'
        write_onnx(folder / f'{kind}.onnx', graph)
    rungs = [{'name': one, 'model': f'{one}.onnx', 'in_process': True, **rung} for one in types]
    content = {'ladder': 'cast', 'period_s': 5, 'deadline_s': 5, 'rungs': rungs}
    (folder / 'ladder.yaml').write_text(yaml.safe_dump(content))
    return folder / 'ladder.yaml'


@pytest.mark.parametrize('other', ['double', 'int64'])
def test_a_fallback_answers_in_the_type_of_the_best_rung(tmp_path, other):
    with Respondent(write_casts(tmp_path, 'float', other)) as ladder:
        (output,), _ = ladder.ask_rung(other, ladder.read([2.0]))
    assert (output.dtype, output.item()) == (np.float32, 2.0)


def test_a_fallback_whose_values_that_type_cannot_hold_is_refused(tmp_path):
    with pytest.raises(ConfigurationError, match='int64'):
        Respondent(write_casts(tmp_path, 'int64', 'float'))


def test_options_reach_their_provider(tmp_path, monkeypatch):
    seen, session = [], onnxruntime.InferenceSession

    def spy(data, options, providers, settings, **more):
        seen.append(dict(zip(providers, settings, strict=True)))
        return session(data, options, providers[-1:], settings[-1:], **more)

    names = ['TensorrtExecutionProvider', 'CPUExecutionProvider']
    monkeypatch.setattr(onnxruntime, 'InferenceSession', spy)
    monkeypatch.setattr(onnxruntime, 'get_available_providers', lambda: names)
    options = {'TensorRT': {'trt_engine_cache_enable': True, 'trt_max_workspace_size': 1024}}
    file = write_casts(tmp_path, 'float', providers=['TensorRT'], provider_options=options)
    Respondent(file).close()
    given = {'trt_engine_cache_enable': 'True', 'trt_max_workspace_size': '1024'}
    prefix = seen[0][names[0]].pop('trt_engine_cache_prefix')
    assert seen == [{names[0]: given, names[1]: {}}]

    graph = 'g (float[1, 1] x) => (float[1, 1] y) { y = Mul(x, w) }'
    for weight in (1, 2, 1):
        model = write_onnx(tmp_path / 'float.onnx', graph, w=np.full((1, 1), weight, np.float32))
        (tmp_path / 'weights').unlink(missing_ok=True)
        onnx.save(
            onnx.load(model),
            model,
            save_as_external_data=True,
            location='weights',
            size_threshold=0,
        )
        Respondent(file).close()
    first, retrained, again = (one[names[0]]['trt_engine_cache_prefix'] for one in seen[1:])
    assert prefix != first == again != retrained


def test_options_of_a_provider_that_is_not_listed_are_refused(tmp_path):
    with pytest.raises(ConfigurationError, match='CUDA'):
        Respondent(write_casts(tmp_path, 'float', provider_options={'CUDA': {'device_id': 1}}))


def test_a_rung_is_left_out_after_its_load_time(tmp_path):
    file = write_casts(tmp_path, 'float', in_process=False, load_s=0.001)
    with pytest.raises(ConfigurationError, match=r'0\.001 s'):
        Respondent(file)


def test_waiting_for_a_processor_does_not_count_as_load_time(tmp_path, monkeypatch):
    assert priority.queued_s(os.getpid()) >= 0.0 == priority.queued_s(0)
    monkeypatch.setattr(model_process, 'queued_s', lambda pid: time.monotonic())
    with Respondent(write_casts(tmp_path, 'float', in_process=False, load_s=0.001)) as starved:
        assert starved.rungs and not starved.left_out
