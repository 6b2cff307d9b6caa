# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The steps that every build shares: quantising, judging a candidate, describing the rungs."""

from __future__ import annotations

import hashlib
import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from muster.extensions.rollout.rules.comparison import MEASURES
from muster.models.building.measuring import Measurement, Outputs
from muster.models.building.options import (
    BuildOptions,
)
from muster.models.building.quantise import QuantisationError, Quantiser
from muster.models.building.samples import Sample
from muster.models.building.selection import DYNAMIC, FULL, STATIC, Candidate
from muster.runtime.files.text_file import warn

FEW_SAMPLES = 20
DEADLINE_MARGIN = 3.0
"""Default deadline over the slowest sample: a rung is only promoted if it needs half of it."""
LEAST_DEADLINE_S = 0.01


@dataclass(frozen=True)
class Draft:
    """A ladder whose files are still in the temporary folder."""

    candidates: tuple[Candidate, ...]
    content: dict[str, Any]
    """Of the ladder file."""
    metric: str
    method: str
    """A sentence on how the candidates were measured."""
    files: tuple[str, ...] = ()
    """Those that the ladder file names, other than its models."""


def warn_if_few(samples: int) -> None:
    if samples < FEW_SAMPLES:
        warn(f'only {samples} samples: give {FEW_SAMPLES} or more for reliable figures')


def quantise(
    models: dict[str, Path],
    calibration: Sequence[Sample],
    is_symmetric: bool,
    progress: Callable[[str], None],
    is_sparing: bool = False,
) -> list[Candidate]:
    """Add the quantised models to `models`; returns those that cannot be made.

    `is_sparing` leaves out dynamic quantisation for a convolutional network, which it slows down.
    """
    folder, failed = models[FULL].parent, []
    quantiser = Quantiser(models[FULL], folder / 'quantiser-input.onnx')
    methods: dict[str, Callable[[Path], None]] = {
        DYNAMIC: quantiser.dynamic,
        STATIC: lambda target: quantiser.static(target, calibration, is_symmetric),
    }
    if is_sparing and quantiser.has_many_convolutions:
        del methods[DYNAMIC]
    for rung, write in methods.items():
        progress(f'making {rung}')
        try:
            write(folder / f'{rung}.onnx')
            models[rung] = folder / f'{rung}.onnx'
        except QuantisationError as error:
            failed.append(Candidate(rung, dropped=' '.join(str(error).split())))
    return failed


def judged(
    rung: str,
    model: Path,
    result: Measurement,
    score: Callable[[Sequence[Outputs]], tuple[float, str]],
) -> Candidate:
    if result.failure:
        return Candidate(rung, dropped=result.failure)
    try:
        quality, example = score(result.outputs)
    except Exception as error:  # the user's metric may raise anything
        return Candidate(rung, dropped=f'the metric raised {type(error).__name__}: {error}')
    if not math.isfinite(quality):
        return Candidate(rung, dropped=f'the metric is {quality}, but must be a finite number')
    return Candidate(
        rung,
        quality,
        median_ms=1e3 * result.median_s,
        slowest_ms=1e3 * max(result.seconds),
        memory_mb=result.memory_bytes / 1e6,
        file_mb=model.stat().st_size / 1e6,
        example=example,
    )


def ladder_content(
    options: BuildOptions,
    name: str,
    rungs: Mapping[str, Path],
    results: Mapping[str, Measurement],
    settings: Mapping[str, Any],
) -> dict[str, Any]:
    """Return the content of a ladder file, with further `settings` before its rungs."""
    slowest_s = max(results[FULL].seconds)
    usual_s = max(LEAST_DEADLINE_S, float(f'{DEADLINE_MARGIN * slowest_s:.2g}'))
    deadline_s = options.deadline_s or min(usual_s, options.period_s or math.inf)
    late = [rung for rung in rungs if results[rung].median_s > deadline_s]
    if late:
        warn(
            f'on this computer the deadline of {deadline_s:g} s is too short for {", ".join(late)}'
        )
    ladder: dict[str, Any] = {
        'ladder': name,
        'period_s': options.period_s or deadline_s,
        'deadline_s': deadline_s,
    }
    outputs = results[FULL].outputs
    distinct = {b''.join(array.tobytes() for array in one) for one in outputs}
    repeats = len(distinct) < len(outputs) or all(one.dtype.kind != 'f' for one in outputs[0])
    if repeats and 'decoder' not in settings:
        ladder['stuck_calls'] = 0  # equal outputs, such as class numbers, are normal for it
    built_in = {output: one for output, one in options.compare.items() if one in MEASURES}
    for key, value in (('state', options.state), ('compare', built_in)):
        if value:
            ladder[key] = dict(value)
    ladder |= settings
    ladder['rungs'] = [
        {'name': rung, 'model': path.name, 'sha256': hashlib.sha256(path.read_bytes()).hexdigest()}
        for rung, path in rungs.items()
    ]
    return ladder
