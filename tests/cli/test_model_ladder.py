# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster model ladder` turns a real ONNX model into a folder that runs as a ladder."""

from __future__ import annotations

import hashlib
import json
import shutil
from dataclasses import replace
from itertools import pairwise
from pathlib import Path

import numpy as np
import onnx
import pytest
from click.testing import CliRunner, Result
from onnx import helper, numpy_helper

from muster.cli.main import cli
from muster.models.building import array_ladder
from muster.models.building.selection import select
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.respondent import Respondent

SIZE = 64
RANDOM = np.random.default_rng(0)
WEIGHTS = RANDOM.normal(size=(SIZE, SIZE)).astype(np.float32)
X, B = RANDOM.normal(size=(2, 20, SIZE)).astype(np.float32)


def write_model(path: Path, idle_layers: int, inputs: str = 'xb', size: int = SIZE) -> None:
    """x @ WEIGHTS - b, after layers that only take time. The weights are in a second file."""
    names = ['x', *(f'h{layer}' for layer in range(idle_layers))]
    nodes = [
        *(helper.make_node('MatMul', [x, 'eye'], [y]) for x, y in pairwise(names)),
        helper.make_node('MatMul', [names[-1], 'w'], ['product']),
        helper.make_node('Sub', ['product', 'b'], ['y']),
    ]
    stored = [numpy_helper.from_array(WEIGHTS, 'w')]
    if idle_layers:
        stored.append(numpy_helper.from_array(np.eye(SIZE, dtype=np.float32), 'eye'))
    *ins, out = (helper.make_tensor_value_info(name, 1, ['n', size]) for name in f'{inputs}y')
    graph = helper.make_graph(nodes, 'net', ins, [out], stored)
    model = helper.make_model(graph, opset_imports=[helper.make_opsetid('', 17)], ir_version=8)
    onnx.save(model, path, save_as_external_data=True, location=f'{path.name}.data')


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    write_model(tmp_path / 'My Net.onnx', idle_layers=15)
    np.savez('data', b=B, x=X)
    return tmp_path


def build(*options: str, model: str = 'My Net.onnx') -> Result:
    return CliRunner().invoke(cli, ['model', 'ladder', model, '--samples', 'data.npz', *options])


def select_by_size(candidates, *rest):
    """These models take microseconds, so the noise of a busy computer would decide their order."""
    timed = {one.name: one.median_ms for one in candidates}
    judged = select([replace(one, median_ms=one.file_mb) for one in candidates], *rest)
    return [replace(one, median_ms=timed[one.name]) for one in judged]


def contents(folder: Path) -> dict[Path, bytes | None]:
    return {one: one.read_bytes() if one.is_file() else None for one in folder.rglob('*')}


@pytest.mark.slow
def test_the_folder_runs_as_a_ladder_without_the_original_files(folder: Path, monkeypatch) -> None:
    write_model(folder / 'small.onnx', idle_layers=0, inputs='bx')
    monkeypatch.setattr(array_ladder, 'select', select_by_size)
    result = build('--smaller', 'small.onnx', '--deadline', '5s', '--json')
    assert result.exit_code == 0, result.output
    found = {one['name']: one for one in json.loads(result.stdout)['candidates']}
    assert found['full']['quality'] == 1.0
    assert found['small']['quality'] == pytest.approx(1.0)
    for name in ('int8_dynamic', 'int8_static'):
        assert 0.9 < found[name]['quality'] < 0.9999
    assert all(one['median_ms'] > 0 and one['memory_mb'] > 0 for one in found.values())
    moved = Path(shutil.move('my_net_ladder', 'elsewhere'))
    for original in folder.glob('*.onnx*'):
        original.unlink()
    file, models = read_ladder(moved / 'my_net.yaml')
    assert [one.name for one in file.rungs] == [n for n in found if not found[n]['dropped']]
    assert 'small' in [one.name for one in file.rungs]
    assert set(moved.glob('*.onnx')) == set(models)
    hashes = [hashlib.sha256(model.read_bytes()).hexdigest() for model in models]
    assert [one.sha256 for one in file.rungs] == hashes
    assert all(f'| {name} |' in (moved / 'report.md').read_text() for name in found)
    assert (moved / 'report.png').read_bytes().startswith(b'\x89PNG')
    with Respondent(moved / 'my_net.yaml') as ladder:
        np.testing.assert_allclose(ladder.ask(X, B).values[0], X @ WEIGHTS - B, atol=1e-4)


@pytest.mark.slow
def test_the_users_metric_decides_and_force_replaces_only_the_ladders_files(folder: Path) -> None:
    Path('own.py').write_text(
        'def exact(outputs, reference, samples):\n'
        '    return len(samples) * all((a[0] == b[0]).all() for a, b in zip(outputs, reference))'
    )
    Path('my_net.yaml').write_text('old')
    before = contents(folder)
    result = build('--metric', 'own.py:exact', '--min-quality', '1', '--out', '.', '--force')
    assert result.exit_code == 0, result.output
    assert '10.0000' in result.stdout
    assert [one.name for one in read_ladder(Path('my_net.yaml'))[0].rungs] == ['full']
    changed = {one.name for one, data in contents(folder).items() if before.get(one, 0) != data}
    assert changed == {'my_net.yaml', 'full.onnx', 'report.md', 'report.png'}


@pytest.mark.parametrize(
    ('model', 'options', 'reason'),
    [
        ('My Net.onnx', ('--out', 'taken'), 'report.md exists'),
        ('full.onnx', ('--out', '.', '--force'), 'one of your inputs'),
        ('data.npz', (), 'not an ONNX model'),
        ('full.onnx', (), 'external weights'),
        ('My Net.onnx', ('--smaller', 'narrow.onnx'), 'the same inputs'),
        ('My Net.onnx', ('--metric', 'best'), 'choose agreement'),
        pytest.param(
            'My Net.onnx', ('--metric', 'accuracy'), "needs 'labels'", marks=pytest.mark.slow
        ),
        ('My Net.onnx', ('--name', 'My Net'), 'my_net'),
        ('My Net.onnx', ('--deadline', '2', '--period', '1'), 'at most --period'),
    ],
)
def test_a_mistake_is_named_and_changes_no_file(
    model: str, options: tuple[str, ...], reason: str, folder: Path
) -> None:
    Path('taken').mkdir()
    Path('taken/report.md').write_text('my notes')
    write_model(folder / 'narrow.onnx', 0, size=3)
    write_model(folder / 'full.onnx', 0)
    Path('full.onnx.data').unlink()
    before = contents(folder)
    result = build(*options, model=model)
    assert (result.exit_code, contents(folder)) == (2, before), result.output
    assert reason in result.output
