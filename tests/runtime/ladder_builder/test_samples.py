# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Sample files in the forms that users have give the same requests, or a clear error."""

from __future__ import annotations

from collections.abc import Callable
from pathlib import Path

import numpy as np
import pytest

from muster.core.types import ConfigurationError
from muster.models.building.onnx_files import InputSpec
from muster.models.building.samples import read_samples

X = InputSpec('x', np.dtype('float32'), (None, 3))
TOKENS = [InputSpec(name, np.dtype('int64'), (None, None)) for name in ('ids', 'mask')]
ROWS = np.arange(36.0).reshape(12, 3)


def one_file_each(folder: Path) -> None:
    for number, row in enumerate(ROWS):
        np.save(folder / f'{number}.npy', row)
    (folder / 'notes.txt').write_text('not a sample')
    (folder / '._0.npy').write_bytes(b'left by macOS')


FORMS: dict[str, Callable[[Path], None]] = {
    'npy': lambda folder: np.save(folder / 'a.npy', ROWS),
    'batches of one': lambda folder: np.save(folder / 'a.npy', ROWS[:, np.newaxis]),
    'Fortran order, big-endian': lambda folder: np.save(folder / 'a.npy', ROWS.astype('>f4', 'F')),
    'npz by name': lambda folder: np.savez_compressed(folder / 'a.npz', x=ROWS, note='text'),
    'npz without a name': lambda folder: np.savez(folder / 'a.npz', ROWS.astype(int)),
    'npz of a list': lambda folder: np.savez(folder / 'a.npz', *ROWS),
    'one file per input': lambda folder: np.save(folder / 'x.npy', ROWS),
    'one file each': one_file_each,
}


@pytest.mark.parametrize('form', FORMS)
def test_every_form_gives_the_rows_in_order(form: str, tmp_path: Path) -> None:
    FORMS[form](tmp_path)
    files = list(tmp_path.iterdir())
    for path in (tmp_path, *(files if len(files) == 1 else ())):
        arrays = [sample['x'] for sample in read_samples(path, [X], 100)]
        assert {(one.shape, one.dtype) for one in arrays} == {((1, 3), X.dtype)}
        np.testing.assert_array_equal(np.concatenate(arrays), ROWS)


def test_requests_in_a_folder_may_differ_in_length(tmp_path: Path) -> None:
    for length in (2, 5, 9):
        np.savez(
            tmp_path / f'{length}', mask=[1] * length, ids=[2**24 + 1] * length, labels=length
        )
    samples = read_samples(tmp_path, TOKENS, 2)
    assert [one['ids'].tolist() for one in samples] == [[[2**24 + 1] * n] for n in (2, 5)]
    assert [one['labels'] for one in samples] == [2, 5]


def test_a_fixed_batch_is_filled_with_its_labels(tmp_path: Path) -> None:
    np.savez(tmp_path / 'a', x=ROWS, labels=np.arange(12))
    samples = read_samples(tmp_path / 'a.npz', [InputSpec('x', X.dtype, (4, 3))], 100)
    assert [one['x'].shape for one in samples] == [(4, 3)] * 3
    assert samples[1]['labels'].tolist() == [4, 5, 6, 7]


@pytest.mark.parametrize(
    ('arrays', 'reason'),
    [
        ({'ids': [[1]]}, 'lacks mask'),
        ({'ids': [[1], [2]], 'mask': [[1]]}, '2 of ids, 1 of mask'),
        ({'ids': [[1.5]], 'mask': [[1]]}, 'int64 cannot hold'),
        ({'ids': [[np.nan]], 'mask': [[1]]}, 'not finite'),
        ({'ids': ['a sentence'], 'mask': [[1]]}, 'preprocessing'),
        ({'ids': np.ones((2, 2, 2, 2)), 'mask': [[1]]}, r'shape \(2, 2, 2, 2\)'),
        ({'ids': np.array([[1], [1, 2]], object), 'mask': [[1]]}, 'one file each'),
        ({'ids': np.ones((0, 2)), 'mask': np.ones((0, 2))}, 'no samples'),
    ],
)
def test_a_mistake_names_the_file_and_the_cause(arrays: dict, reason: str, tmp_path: Path) -> None:
    np.savez(tmp_path / 'data', **arrays)
    with pytest.raises(ConfigurationError, match=rf'data\.npz.*{reason}'):
        read_samples(tmp_path / 'data.npz', TOKENS, 100)


@pytest.mark.parametrize('suffix', ['.npy', '.npz'])
def test_a_file_that_is_cut_short_is_refused(suffix: str, tmp_path: Path) -> None:
    path = tmp_path / f'a{suffix}'
    (np.save if suffix == '.npy' else np.savez)(path, ROWS)
    whole = path.read_bytes()
    for size in range(0, len(whole), 13):
        path.write_bytes(whole[:size])
        with pytest.raises(ConfigurationError, match='not a complete NumPy file'):
            read_samples(path, [X], 100)
