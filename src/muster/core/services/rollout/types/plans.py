# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Names a version, and says why a roll-out plan is refused."""

from __future__ import annotations

import hashlib
import math
import re
from collections.abc import Iterable, Iterator

import msgspec

from muster.core.model_versions import LADDER_FILE, ModelFile, RolloutPlan, Version

MAX_VERSION_BYTES = 2 * 1024**3
MAX_FILES = 32
MIN_BANDWIDTH_MBIT_S = 0.05
LADDER_NAME = re.compile(r'[a-z][a-z0-9_]{0,63}')
FILE_NAME = re.compile(r'[A-Za-z0-9_][A-Za-z0-9_.-]{0,99}')
CODE_SUFFIXES = ('.py', '.pyc', '.so', '.pkl', '.pickle', '.pt', '.pth', '.joblib')
DATA_ONLY = 'a roll-out carries data only: export the model to ONNX, or leave its rung out'
_SHA256 = re.compile(r'[0-9a-f]{64}')


def version_of(files: Iterable[ModelFile]) -> Version:
    """The version that these files make, smallest first: a mistake then shows early."""
    ordered = tuple(sorted(files, key=lambda file: (file.size, file.name)))
    return Version(hashlib.sha256(msgspec.msgpack.encode(ordered)).hexdigest()[:12], ordered)


def plan_flaws(plan: RolloutPlan) -> Iterator[str]:
    """Why no team would take a plan."""
    if not LADDER_NAME.fullmatch(plan.ladder):
        yield f'ladder: {plan.ladder[:64]!r} is not a name; use lower case, digits and "_"'
    if not MIN_BANDWIDTH_MBIT_S <= plan.bandwidth_mbit_s < math.inf:
        yield f'bandwidth: {plan.bandwidth_mbit_s} Mbit/s, but {MIN_BANDWIDTH_MBIT_S} is the least'
    for name, value in msgspec.structs.asdict(plan.gates).items():
        if not 0 <= value < math.inf:
            yield f'{name}: {value}, but must be finite and not negative'
    yield from _version_flaws(plan.version)


def _version_flaws(version: Version) -> Iterator[str]:
    names = [file.name for file in version.files]
    if len(names) > MAX_FILES:
        yield f'the version has {len(names)} files, but {MAX_FILES} is the most; use fewer rungs'
    if LADDER_FILE not in names or len(set(names)) < len(names):
        yield f'a version needs a {LADDER_FILE}, and no name twice: use `muster model rollout`'
    for file in version.files:
        if not FILE_NAME.fullmatch(file.name):
            yield f'{file.name[:100]!r}: rename it to letters, digits, ".", "_" and "-"'
        if file.name.lower().endswith(CODE_SUFFIXES):
            yield f'{file.name} can hold code, and {DATA_ONLY}'
        if file.size <= 0:
            yield f'{file.name} is empty; export the model again'
        if not (_SHA256.fullmatch(file.sha256) and _SHA256.fullmatch(file.index_sha256)):
            yield f'{file.name} has no valid hashes: use `muster model rollout`'
    if version.size > MAX_VERSION_BYTES:
        yield (
            f'the version has {version.size / 1e6:,.0f} MB, but {MAX_VERSION_BYTES / 1e6:,.0f} is '
            'the most; quantize it, or use fewer rungs'
        )
    if version.id != version_of(version.files).id:
        yield 'the id of the version does not match its files: use `muster model rollout`'
