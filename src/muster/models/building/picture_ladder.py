# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes the rungs of a picture ladder: lower resolutions, 8 bits, and a lower frame rate.

Detectors and classifiers are judged by their decoded results, so resolutions can be compared.

The candidates are the model and its 8-bit version. If the model takes any size and has a decoder,
each is also tried at six, five, four and three eighths of the width and height. A size on which
the model fails is left out; ViT takes only its own. With a camera, the fastest rung is repeated
with `every: 2`.

Every fourth photograph, up to 16, calibrates the quantisation, and the others are measured.

The ladder file gets these defaults.

- `deadline_s`, `period_s`: Twice the full rung's median latency, and at least 0.1 s.
- `camera.max_age_s`: Twice the sum of the period, the deadline, and 0.2 s between the camera's
  pictures.
- `speed_factor`, with `--neighbours`: The rung's recall over that of the full rung; half of that
  for the frame-rate rung.
- `safe_speed_factor`, with `--neighbours`: 0.
"""

from __future__ import annotations

import math
import shutil
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from difflib import get_close_matches
from pathlib import Path
from typing import Any

from muster.core.types import ConfigurationError
from muster.models.building.exports import fixed_geometry, read_pipeline
from muster.models.building.measuring import Measurement, measure
from muster.models.building.metrics import METRICS
from muster.models.building.onnx_files import copy_model, read_inputs
from muster.models.building.options import BuildOptions
from muster.models.building.picture_quality import Judge
from muster.models.building.rungs import Draft, ladder_content, quantise, warn_if_few
from muster.models.building.samples import Sample
from muster.models.building.selection import DYNAMIC, FULL, STATIC, Candidate, select
from muster.models.selection.signature import TensorSpec
from muster.models.vision.photographs import Photograph, read_photographs
from muster.models.vision.pictures import open_picture
from muster.models.vision.pipeline import Pipeline, PipelineSettings
from muster.runtime.paths import user_path

SCALES = 0.75, 0.625, 0.5, 0.375
"""Of the full rung's width and height."""
STRIDE = 32
"""[pixels] Networks that join feature maps of several scales need sides that it divides."""
TIME_GAIN = 0.25
"""Share of the latency that a rung must save, since each holds its own copy of the weights."""
DEADLINE_MARGIN = 2.0
"""Default deadline over the full rung's median. A longer one lets results grow old."""
LEAST_DEADLINE_S = 0.1
EVERY = 2
"""The frame-rate rung takes one picture in so many periods."""
FRAME_S = 0.2
"""[s] that `max_age_s` allows between a camera's pictures."""
RUNTIME_ERROR = '[ONNXRuntimeError]'
"""Marks a failure inside the model, which comes without a remedy."""


@dataclass(frozen=True)
class _Variant:
    model: Path
    pipeline: PipelineSettings


def build_from_photographs(
    options: BuildOptions,
    name: str,
    smaller: Mapping[str, Path],
    folder: Path,
    progress: Callable[[str], None],
) -> Draft:
    """Make and judge the candidates in a folder."""
    assert options.samples is not None
    pipeline = read_pipeline(options)
    _check_decoder(options, pipeline)
    labels = pipeline.decoder.labels if pipeline.decoder else ()
    samples = read_photographs(options.samples, options.most_samples, options.labels, labels)
    warn_if_few(len(samples.photographs))
    calibration, held_out = samples.calibration(), samples.held_out().photographs
    judge = Judge(options, pipeline, samples.held_out())
    models = {rung: folder / f'{rung}.onnx' for rung in (FULL, *smaller)}
    for rung, path in ((FULL, options.model), *smaller.items()):
        copy_model(path, models[rung], like=options.model if rung != FULL else None)
    # A wrong decoder should not cost the time of the quantisation.
    _measure(options, {FULL: _Variant(models[FULL], pipeline)}, held_out[:1])
    sizes = _lower_sizes(models[FULL], pipeline, held_out[0], progress)
    feeds = _feeds(models[FULL], pipeline, calibration)
    failed = quantise(models, feeds, options.is_symmetric, progress, is_sparing=True)
    variants = _variants(models, pipeline, sizes)
    progress(f'measuring {len(variants)} candidates on {len(held_out)} photographs')
    results = _measure(options, variants, held_out)
    measured, recalls = judge.candidates({n: x.model for n, x in variants.items()}, results)
    least = options.least_quality
    if least is None:
        least = (measured[0].quality or 0.0) / 2 if options.metric in METRICS else -math.inf
    for_gpu = STATIC if options.is_symmetric else ''
    candidates = select([*measured, *failed], least, for_gpu, TIME_GAIN)
    kept = {one.name: variants[one.name].model for one in candidates if not one.dropped}
    options = _with_deadline(options, results[FULL])
    settings, files = _settings(options, pipeline, _sample(held_out, results[FULL]), folder)
    if judge.recall_basis:
        settings = {'recall_basis': judge.recall_basis, **settings}
    content = ladder_content(options, name, kept, results, settings)
    for entry in content['rungs']:
        entry |= _rung_settings(options, entry['name'], variants, recalls)
    if options.camera:
        last = next(one for one in reversed(candidates) if not one.dropped)
        candidates.insert(candidates.index(last) + 1, _add_frame_rate_rung(options, content, last))
    method = (
        f'`{options.model.name}` on one CPU thread, from the picture file to the result: measured '
        f'on {len(held_out)} photographs{judge.method}, calibrated on {len(calibration)}.'
    )
    return Draft(tuple(candidates), content, judge.metric, method, files)


def _check_decoder(options: BuildOptions, pipeline: PipelineSettings) -> None:
    if (decoder := pipeline.decoder) is None:
        if options.camera or options.labels or options.min_recall or options.min_score:
            raise ConfigurationError(
                f'{options.model} gives neither classes nor boxes, which --camera, --labels, '
                '--min-recall and --min-score need; leave them out, or give a --decoder'
            )
        return
    if options.neighbours and decoder.name == 'classes':
        raise ConfigurationError('a classifier gives no positions; leave --neighbours out')
    for label in options.neighbours:
        if label not in decoder.labels:
            near = ', '.join(get_close_matches(label, decoder.labels, 3, 0.0))
            raise ConfigurationError(
                f'--neighbours is {label!r}, which is no known class; the nearest are {near}'
            )


def _feeds(model: Path, full: PipelineSettings, photographs: Sequence[Photograph]) -> list[Sample]:
    specs = [
        TensorSpec(one.name, one.dtype.name, tuple(size or 0 for size in one.shape or ()))
        for one in read_inputs(model)
    ]
    pipeline, names = Pipeline(full, specs), [one.name for one in specs]
    return [dict(zip(names, pipeline.before([x.data])[0], strict=True)) for x in photographs]


def _lower_sizes(
    model: Path, full: PipelineSettings, photograph: Photograph, progress: Callable[[str], None]
) -> list[str]:
    """Return the lower resolutions to try. Exports of vision transformers declare that they take
    any size, and fail on all but one."""
    # Without a decoder, the shape of the output may depend on the size.
    if full.decoder is None or 'size' in fixed_geometry(model):
        return []
    step, pixels = 4 if full.preprocess.resize == 'keep_aspect' else STRIDE, full.preprocess.pixels
    sides = ([step * max(1, round(scale * x / step)) for x in pixels] for scale in SCALES)
    sizes = list(dict.fromkeys(f'{x}x{y}' for x, y in sides if x * y < math.prod(pixels)))
    for place, size in enumerate(sizes):
        request, pipelines = {photograph.path: [photograph.data]}, {size: _at_size(full, size)}
        if not measure({size: model}, request, pipelines=pipelines)[size].failure:
            return sizes[place:]
        progress(f'leaving out {size}, which the model does not take')
    return []


def _variants(
    models: Mapping[str, Path], full: PipelineSettings, lower_sizes: Sequence[str]
) -> dict[str, _Variant]:
    """Return each model at its own size, and the full and 8-bit ones at the lower sizes too."""
    variants = {}
    for rung, model in models.items():
        fixed = fixed_geometry(model).get('size')
        size = full.preprocess.size if rung == FULL else fixed or full.preprocess.size
        variants[rung] = _Variant(model, _at_size(full, size))
        for lower in lower_sizes if rung in (FULL, DYNAMIC, STATIC) else ():
            name = f'{"at" if rung == FULL else rung}_{lower}'
            variants[name] = _Variant(model, _at_size(full, lower))
    return variants


def _at_size(pipeline: PipelineSettings, size: str) -> PipelineSettings:
    return replace(pipeline, preprocess=pipeline.preprocess.model_copy(update={'size': size}))


def _measure(
    options: BuildOptions, variants: Mapping[str, _Variant], photographs: Sequence[Photograph]
) -> dict[str, Measurement]:
    results = measure(
        {rung: one.model for rung, one in variants.items()},
        {one.path: [one.data] for one in photographs},
        pipelines={rung: one.pipeline for rung, one in variants.items()},
    )
    if failure := results[FULL].failure:
        if RUNTIME_ERROR in failure:
            failure += (
                f'; it was given {variants[FULL].pipeline.preprocess.size} pixels, so '
                f'{"leave --size out, or " if options.size else ""}give the --size and '
                '--preprocess that it was trained with'
            )
        raise ConfigurationError(f'{options.model} {failure}')
    return results


def _with_deadline(options: BuildOptions, full: Measurement) -> BuildOptions:
    usual_s = max(LEAST_DEADLINE_S, float(f'{DEADLINE_MARGIN * full.median_s:.2g}'))
    deadline_s = options.deadline_s or min(usual_s, options.period_s or math.inf)
    return replace(options, deadline_s=deadline_s, period_s=options.period_s or deadline_s)


def _sample(photographs: Sequence[Photograph], full: Measurement) -> Photograph:
    """Return a photograph in which the full rung finds something, if there is one."""
    pairs = zip(photographs, full.outputs, strict=True)
    return next((one for one, outputs in pairs if outputs[0].size), photographs[0])


def _settings(
    options: BuildOptions, pipeline: PipelineSettings, sample: Photograph, folder: Path
) -> tuple[dict[str, Any], tuple[str, ...]]:
    """Return the keys of the ladder file that describe pictures, and the files that they name."""
    files = [f'sample.{(open_picture(sample.data).format or "").lower().replace("jpeg", "jpg")}']
    (folder / files[0]).write_bytes(sample.data.tobytes())
    settings: dict[str, Any] = {'sample': files[0]}
    if options.neighbours:
        settings['safe_speed_factor'] = 0
    if options.min_recall:
        settings['min_recall'] = options.min_recall
    if options.camera:
        # Until half of it, the robot keeps its speed. The frame-rate rung needs the whole.
        oldest_s = (options.period_s or 0.0) + (options.deadline_s or 0.0) + FRAME_S
        settings['camera'] = {'topic': options.camera, 'max_age_s': round(EVERY * oldest_s, 2)}
        if options.neighbours:
            settings['camera']['neighbours'] = list(options.neighbours)
    settings['preprocess'] = pipeline.preprocess.model_dump(mode='json', exclude_defaults=True)
    if decoder := pipeline.decoder:
        name, (place, _, function) = decoder.name, decoder.name.rpartition(':')
        if place.endswith('.py'):
            files.append('ladder_decoder.py')
            shutil.copyfile(user_path(place), folder / files[1])
            name = f'{files[1]}:{function}'
        labels = list(decoder.labels)
        settings['decoder'] = {'name': name, 'min_score': decoder.min_score, 'labels': labels}
    return settings, tuple(files)


def _rung_settings(
    options: BuildOptions,
    rung: str,
    variants: Mapping[str, _Variant],
    recalls: Mapping[str, float],
) -> dict[str, Any]:
    """With neighbours, a rung that finds a share of what the full one finds gets that share of
    the speed."""
    settings: dict[str, Any] = {}
    if (size := variants[rung].pipeline.preprocess.size) != variants[
        FULL
    ].pipeline.preprocess.size:
        settings['size'] = size
    if rung in recalls:
        settings['recall'] = recalls[rung]
    if options.neighbours:
        settings['speed_factor'] = min(1.0, round(recalls[rung] / recalls[FULL], 2))
    return settings


def _add_frame_rate_rung(
    options: BuildOptions, content: dict[str, Any], fastest: Candidate
) -> Candidate:
    """Repeat the fastest rung with a part of the pictures, and that part of its speed."""
    entry = content['rungs'][-1] | {'name': f'{fastest.name}_every_{EVERY}', 'every': EVERY}
    if options.neighbours:
        entry['speed_factor'] = round(entry['speed_factor'] / EVERY, 2)
    content['rungs'].append(entry)
    return replace(fastest, name=entry['name'])
