# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes a version of a user's ladder file, and checks that a received one holds data only.

Robots refuse the following, and keep running the old version.

- Code. Rungs must be `.onnx` or `.npz` files. Robots check this again, so leave `.py` rungs out of
  the new version. A policy server, a function in `compare`, or a provider option that names a path
  or a library, must be in the robot's own ladder file too.
- Unsigned requests, where the team has keys or operators. Starting needs an `admin`, steering an
  `operator`. A team with keys and no `operators` file takes no roll-outs.
- A corrupt file, by its hash, or a rung that cannot be loaded. External weights must be regular
  files within the model's folder.
- An incompatible model, whose tensors have other names, types or shapes.
- An oversized model: more than 2 GiB in total, or a file that exceeds the old ladder's `memory_mb`
  or half the free memory.
- A full disk. A robot keeps a reserve free for its log.
- A version with which the ladder's process has crashed twice.
"""

from __future__ import annotations

import hashlib
import re
import zipfile
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

import numpy as np
import yaml

from muster.core.model_versions import LADDER_FILE, Version
from muster.core.services.rollout.types.plans import DATA_ONLY, MAX_VERSION_BYTES, version_of
from muster.core.types import ConfigurationError
from muster.extensions.rollout.rules.comparison import MEASURES
from muster.models.rollout.store import describe, read_range
from muster.models.serving.ladder_file import LadderFile, locate, locate_sample, read_ladder
from muster.models.vision.decoders import DECODERS
from muster.runtime.files.yaml_file import read_yaml

DATA_SUFFIXES = ('.onnx', '.npz')
NAMES_FILE = re.compile('path|lib|dir|file|config|prefix|table|stream|external|context')
"""Matches the provider options that load a library, write a file or hold an address."""


@dataclass(frozen=True)
class Package:
    """A version on the operator's computer, ready to be served."""

    ladder: str
    version: Version
    ladder_file: Path
    """As robots will have it, beside links to its models."""
    paths: dict[str, Path]
    indexes: dict[str, bytes]
    """Both by hash."""

    def available(self, sha256: str) -> int:
        sizes = (file.size for file in self.version.files if file.sha256 == sha256)
        return len(self.indexes.get(sha256, b'')) or next(sizes, 0)

    def read(self, sha256: str, offset: int, length: int) -> bytes:
        if sha256 in self.indexes:
            return self.indexes[sha256][offset : offset + length]
        return read_range(self.paths[sha256], offset, length)


def make_package(ladder_file: Path, scratch: Path, measured: LadderFile | None = None) -> Package:
    """Gather a ladder file and all that it names. `scratch` is a folder that outlasts the package.
    `measured` is the file's content with new recalls.

    Raises
    ------
    ConfigurationError
        the ladder has a mistake, holds code, is too large, or a model is corrupt or not the one
        it asks for.
    """
    ladder, models = read_ladder(ladder_file)
    ladder = measured or ladder
    sources: dict[str, Path] = {}
    content = ladder.model_dump(mode='python', exclude_unset=True)
    content['rungs'] = [dict(rung) for rung in content['rungs']]
    for rung, entry, model in zip(ladder.rungs, content['rungs'], models, strict=True):
        named = {} if rung.is_remote else {'model': model}
        if rung.trained_on:
            named['trained_on'] = locate(ladder_file, rung, 'trained_on', rung.trained_on)
        for path in named.values():
            _require_data(f'{ladder_file.name}: rung {rung.name!r}', path.name)
            _require_size(path)
        if (
            'model' in named
            and rung.sha256
            and rung.sha256 != (found := describe(model, model.name)[0].sha256)
        ):
            raise ConfigurationError(
                f'{ladder_file.name}: the model of rung {rung.name!r} is corrupt, or not the one '
                f'that its sha256 names: the file has {found}'
            )
        for field, path in named.items():
            name = re.sub(r'[^A-Za-z0-9_.-]|^[.-]', '_', path.name)
            entry[field] = _add(sources, _in_one_file(path, scratch), name)
    if sample := locate_sample(ladder_file, ladder):
        content['sample'] = _add(sources, _as_arrays(sample, scratch), 'sample.npz')
    described = {name: describe(path, name) for name, path in sources.items()}
    for entry in content['rungs']:
        if entry['model'] in described:
            entry['sha256'] = described[entry['model']][0].sha256
    sources[LADDER_FILE] = scratch / LADDER_FILE
    sources[LADDER_FILE].write_text(yaml.safe_dump(content), encoding='utf-8')
    described[LADDER_FILE] = describe(sources[LADDER_FILE], LADDER_FILE)
    return Package(
        ladder.ladder,
        version_of(file for file, _ in described.values()),
        sources[LADDER_FILE],
        {file.sha256: sources[name] for name, (file, _) in described.items()},
        {file.index_sha256: index for file, index in described.values()},
    )


def read_received(ladder_file: Path, version: Version) -> LadderFile:
    """A version's ladder file, before any of its models is opened.

    Raises
    ------
    ConfigurationError
        it has a mistake, or names anything but the version's own data files.
    """
    ladder = read_yaml(ladder_file, LadderFile)
    names = {file.name for file in version.files}
    if ladder.sample and ladder.sample not in names:
        raise ConfigurationError(f'its sample {ladder.sample} is not a file of the version')
    for rung in ladder.rungs:
        for name in filter(None, ('' if rung.is_remote else rung.model, rung.trained_on)):
            _require_data(f'rung {rung.name!r}', name)
            if name not in names:
                raise ConfigurationError(
                    f'rung {rung.name!r} names {name}, which is not a file of the version'
                )
    return ladder


def require_own_code(ladder: LadderFile, own: LadderFile) -> None:
    """Raise ConfigurationError if a version names a function, a library, a path or a server that
    the robot's own ladder file does not."""
    for output, measure in ladder.compare.items():
        if measure not in MEASURES and measure not in own.compare.values():
            raise ConfigurationError(
                f'compare of {output} is {measure!r}; choose {", ".join(MEASURES)}, or a function '
                'that the ladder file on the robots names too'
            )
    decoder, own_decoder = (one.decoder.name if one.decoder else '' for one in (ladder, own))
    if decoder not in ('', own_decoder, *DECODERS):
        raise ConfigurationError(
            f'the decoder is {decoder!r}; choose {", ".join(DECODERS)}, or the one that the '
            'ladder file on the robots names'
        )
    if ladder.camera != own.camera:
        raise ConfigurationError(
            'a roll-out cannot change the `camera`: give it the same settings as in the ladder '
            'file on the robots'
        )
    best, known = ladder.rungs[0], own.rungs[0]
    if best.is_remote and (best.model, best.server.api_key_variable) != (
        known.model,
        known.server.api_key_variable,
    ):
        raise ConfigurationError(
            f'a roll-out cannot send inputs to {best.model}: name that server, and its '
            'api_key_variable, in the ladder file on the robots first'
        )
    allowed = set(_file_options(own))
    for name, value in _file_options(ladder):
        if (name, value) not in allowed:
            raise ConfigurationError(
                f'a roll-out cannot set the provider option {name} to {value!r}: give it that '
                'value in the ladder file on the robots first'
            )


def _file_options(ladder: LadderFile) -> Iterator[tuple[str, object]]:
    for rung in ladder.rungs:
        for options in rung.provider_options.values():
            yield from (one for one in options.items() if NAMES_FILE.search(one[0].lower()))


def _require_data(where: str, name: str) -> None:
    if not name.endswith(DATA_SUFFIXES):
        raise ConfigurationError(f'{where}: {name} is no .onnx or .npz file, and {DATA_ONLY}')


def _require_size(path: Path) -> None:
    try:
        size = path.stat().st_size
    except OSError as error:
        raise ConfigurationError(f'{path} cannot be read: {error.strerror}') from error
    if size > MAX_VERSION_BYTES:
        raise ConfigurationError(
            f'{path} has {size / 1e6:,.0f} MB, but a version may have '
            f'{MAX_VERSION_BYTES / 1e6:,.0f}; quantize the model'
        )


def _add(sources: dict[str, Path], path: Path, name: str) -> str:
    """Returns the name of the file in the version: another one where this one is taken."""
    while not sources.setdefault(name, path).samefile(path):
        name = f'_{name}'
    return name


def _as_arrays(sample: Path, scratch: Path) -> Path:
    """A sample as an `.npz` file. A picture file becomes one array of its bytes."""
    if sample.suffix == '.npz':
        return sample
    data = np.load(sample) if sample.suffix == '.npy' else np.fromfile(sample, np.uint8)
    undated = zipfile.ZipInfo('picture.npy')  # The same sample must give the same version.
    with zipfile.ZipFile(scratch / 'sample.npz', 'w') as file, file.open(undated, 'w') as member:
        np.save(member, data)
    return scratch / 'sample.npz'


def _in_one_file(model: Path, scratch: Path) -> Path:
    """The model itself, or a copy with its external weights inside."""
    if model.suffix != '.onnx':
        return model
    try:
        # Not at the top: robots only receive versions, and need no `onnx` for that.
        from muster.models.serving.onnx_weights import embed_weights, read_graph, serialised
    except ImportError as error:
        raise ConfigurationError(
            f'rolling out {model.name} needs the Python package onnx: pip install onnx'
        ) from error
    content = read_graph(model)
    if not embed_weights(content, model):
        return model
    data = serialised(content, model)
    copy = scratch / f'{hashlib.sha256(data).hexdigest()}.onnx'
    try:
        copy.write_bytes(data)
    except OSError as error:
        raise ConfigurationError(
            f'{model.name} cannot be joined with its weights in {scratch}: {error.strerror}; make '
            'room there, or set TMPDIR'
        ) from error
    return copy
