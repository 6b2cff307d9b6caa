# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes the rungs of a ladder whose samples are arrays, as the model takes them."""

from __future__ import annotations

import math
import zipfile
from collections.abc import Callable, Mapping, Sequence
from dataclasses import replace
from pathlib import Path

import numpy as np

from muster.core.types import ConfigurationError
from muster.extensions.rollout.rules.comparison import Comparison
from muster.models.building.closed_loop import judge_walking
from muster.models.building.measuring import Outputs, measure
from muster.models.building.metrics import METRICS, compared, find_metric
from muster.models.building.onnx_files import copy_model, read_inputs
from muster.models.building.options import (
    BuildOptions,
    check_numbers,
)
from muster.models.building.recurrent import with_state
from muster.models.building.rungs import Draft, judged, ladder_content, quantise, warn_if_few
from muster.models.building.samples import Sample
from muster.models.building.selection import FULL, STATIC, select
from muster.models.building.trained_rungs import Training
from muster.models.measures import find_measures
from muster.models.serving.onnx_weights import read_graph

SAMPLE_FILE = 'sample.npz'


def build_from_arrays(
    options: BuildOptions,
    name: str,
    smaller: Mapping[str, Path],
    folder: Path,
    training: Training,
    progress: Callable[[str], None],
) -> Draft:
    """Make and judge the candidates in a folder."""
    if training.trials and options.period_s is None:
        options = replace(options, period_s=training.trials.period_s)
        check_numbers(options)
    metric = find_metric(options.metric)
    inputs = [one for one in read_inputs(options.model) if one.name not in options.state]
    outputs = read_graph(options.model).graph.output
    names = [one.name for one in outputs if one.name not in options.state.values()]
    measures = find_measures(options.compare, names)
    samples = training.gather(options.samples, inputs, options.most_samples)
    warn_if_few(len(samples))
    models = {rung: folder / f'{rung}.onnx' for rung in (FULL, *smaller)}
    copy_model(options.model, models[FULL])
    for rung, path in smaller.items():
        copy_model(path, models[rung], like=options.model)
        _check_inputs(path, models[rung], options, samples)
    feeds: list[Sample] = [{one.name: sample[one.name] for one in inputs} for sample in samples]
    # Scoring static quantisation on its calibration samples would flatter it.
    calibration, measured_at = feeds[1::2] or feeds, range(0, len(feeds), 2)
    if options.state:
        half = len(feeds) // 2
        calibration = with_state(models[FULL], options.state, feeds[:half] or feeds)
        measured_at = range(half, len(feeds))
    held_out = [samples[at] for at in measured_at]
    models |= training.write_rungs(folder, options.rounds, progress)
    failed = quantise(models, calibration, options.is_symmetric, progress)
    progress(f'measuring {len(models)} models on {len(held_out)} samples')
    requests = {at + 1: list(feeds[at].values()) for at in measured_at}
    results = measure(models, requests, options.state)
    if results[FULL].failure:
        raise ConfigurationError(
            f'{options.model} {results[FULL].failure}; check the samples in '
            f'{options.samples or options.robot}'
        )
    reference = results[FULL].outputs

    def score(own: Sequence[Outputs]) -> tuple[float, str]:
        if options.metric == 'agreement':
            return compared(own, reference, Comparison(names, measures))
        return float(metric(own, reference, held_out)), ''

    measured = [judged(rung, models[rung], result, score) for rung, result in results.items()]
    if measured[0].quality is None:
        raise ConfigurationError(f'--metric {options.metric}: {measured[0].dropped}')
    least = options.least_quality
    if least is None:
        least = measured[0].quality / 2 if options.metric in METRICS else -math.inf
    if training.trials:
        measured = judge_walking(measured, models, training.trials, progress)
    candidates = tuple(select([*measured, *failed], least, STATIC if options.is_symmetric else ''))
    rungs = {one.name: models[one.name] for one in candidates if not one.dropped}
    method = (
        f'`{options.model.name}` on one CPU thread: measured on {len(held_out)} samples, '
        f'calibrated on {len(calibration)}.'
    )
    settings = {}
    if not options.state and any(None in (one.shape or ())[1:] for one in inputs):
        by_size = sorted(feeds, key=lambda feed: sum(one.size for one in feed.values()))
        _write_sample(by_size[len(by_size) // 2], folder / SAMPLE_FILE)
        settings['sample'] = SAMPLE_FILE
    content = ladder_content(options, name, rungs, results, settings)
    return Draft(candidates, content, options.metric, method, tuple(settings.values()))


def _write_sample(sample: Sample, path: Path) -> None:
    """Write what `numpy.savez` would, which cannot take an input with the name `file`."""
    with zipfile.ZipFile(path, 'w', zipfile.ZIP_DEFLATED) as archive:
        for name, array in sample.items():
            with archive.open(f'{name}.npy', 'w', force_zip64=True) as file:
                np.save(file, array)


def _check_inputs(
    source: Path, copy: Path, options: BuildOptions, samples: Sequence[Sample]
) -> None:
    full = options.model
    own, wanted = (
        [x for x in read_inputs(one) if x.name not in options.state] for one in (copy, full)
    )
    if [one.dtype for one in own] != [one.dtype for one in wanted] or not all(
        one.accepts(sample[other.name].shape)
        for one, other in zip(own, wanted, strict=True)
        for sample in samples
    ):
        raise ConfigurationError(
            f'{source} takes {", ".join(map(str, own))}, but {full} takes '
            f'{", ".join(map(str, wanted))}; export it with the same inputs'
        )
