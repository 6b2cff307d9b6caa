# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A real classifier goes from its files on Hugging Face to a ladder that recognises a photograph.

Its ONNX graph is assembled here from the published weights, so that CI needs no PyTorch.
"""

import json
import os
import struct
import urllib.request
from pathlib import Path

import numpy as np
import pytest
from click.testing import CliRunner
from matplotlib import cbook
from tiny_models import write_onnx

from muster.cli.main import cli
from muster.models.serving.respondent import Respondent

MODEL = 'timm/resnet18.a1_in1k'
CLOTHES = {457, 652, 667, 834}
"""ImageNet's bow tie, military uniform, mortarboard and suit, for matplotlib's Grace Hopper."""


def download(file):
    hub = os.environ.get('HF_ENDPOINT', 'https://huggingface.co')
    try:
        with urllib.request.urlopen(f'{hub}/{MODEL}/resolve/main/{file}', timeout=60) as reply:
            return reply.read()
    except OSError as error:
        pytest.skip(f'{MODEL} cannot be downloaded from {hub}: {error}')


def read_safetensors(data):
    (length,) = struct.unpack_from('<Q', data)
    return {
        name: np.frombuffer(
            data, '<f4', np.prod(one['shape']), 8 + length + one['data_offsets'][0]
        ).reshape(one['shape'])
        for name, one in json.loads(data[8 : 8 + length]).items()
        if one.get('dtype') == 'F32'
    }


def write_resnet18(path, weights):
    lines = []

    def add(operator, *inputs):
        lines.append(f't{len(lines)} = {operator}({", ".join(inputs).replace(".", "_")})')
        return f't{len(lines) - 1}'

    def convolve(x, conv, norm, stride=1):
        pads = [weights[f'{conv}.weight'].shape[-1] // 2] * 4
        x = add(f'Conv<strides = {[stride] * 2}, pads = {pads}>', x, f'{conv}.weight')
        parts = (f'{norm}.{one}' for one in ('weight', 'bias', 'running_mean', 'running_var'))
        return add('BatchNormalization', x, *parts)

    x = add('Relu', convolve('pixel_values', 'conv1', 'bn1', 2))
    x = add('MaxPool<kernel_shape = [3, 3], strides = [2, 2], pads = [1, 1, 1, 1]>', x)
    for block in (f'layer{layer}.{number}' for layer in range(1, 5) for number in range(2)):
        halves = f'{block}.downsample.0.weight' in weights
        y = add('Relu', convolve(x, f'{block}.conv1', f'{block}.bn1', 1 + halves))
        y = convolve(y, f'{block}.conv2', f'{block}.bn2')
        if halves:
            x = convolve(x, f'{block}.downsample.0', f'{block}.downsample.1', 2)
        x = add('Relu', add('Add', x, y))
    x = add('Flatten', add('GlobalAveragePool', x))
    graph = f"""resnet (float[1, 3, 224, 224] pixel_values) => (float[1, 1000] logits) {{
        {' '.join(lines)} logits = Gemm<transB = 1>({x}, fc_weight, fc_bias)
    }}"""
    write_onnx(path, graph, **{name.replace('.', '_'): one for name, one in weights.items()})


@pytest.mark.slow
def test_resnet18_recognises_a_uniform(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    Path('resnet').mkdir()
    Path('resnet/config.json').write_bytes(download('config.json'))
    write_resnet18(Path('resnet/model.onnx'), read_safetensors(download('model.safetensors')))
    photograph = cbook.get_sample_data('grace_hopper.jpg', asfileobj=False)
    words = 'model', 'ladder', 'resnet', '--samples', photograph, '--deadline', '20', '--json'
    done = CliRunner().invoke(cli, words)
    assert done.exit_code == 0, done.output
    sizes = {one['name']: one['file_mb'] for one in json.loads(done.stdout)['candidates']}
    assert sizes['int8_static'] < sizes['full'] / 3
    with Respondent(Path('resnet_ladder/resnet.yaml')) as ladder:
        (rows,) = ladder.ask(np.fromfile(photograph, np.uint8)).values
    assert rows[0, 5] in CLOTHES
