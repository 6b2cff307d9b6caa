# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Five equivalent and five damaged versions of a DETR detector, against the default gates.

The old version is the model at 320 by 240. Each network sees each photograph once; versions that
only change its outputs reuse them.
"""

from __future__ import annotations

import io
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from pathlib import Path

import numpy as np
import onnx

from muster.core.model_versions import Gates, Phase
from muster.extensions.rollout.rules.comparison import Comparison
from muster.extensions.rollout.rules.gates import Call, Trial
from muster.extensions.rollout.rules.measures import Array
from muster.models.building.quantise import Quantiser
from muster.models.measures import ladder_measures
from muster.models.serving.ladder_file import LadderFile
from muster.models.serving.onnx_network import OnnxNetwork
from muster.models.vision.photographs import Samples
from muster.models.vision.pictures import Bytes, open_picture, to_rgb
from muster.models.vision.pipeline import DETECTIONS, Pipeline, PipelineSettings
from muster.models.vision.preprocess import Prepared
from muster.models.vision.recall import against_labels

RAW = 'logits', 'pred_boxes'
EQUIVALENT = 'int8', 'fp16 weights', 'queries reordered', 'JPEG again', '5 % darker'
DAMAGED = 'no-object bias + 2', '160 x 120', 'not normalised', 'boxes mirrored', 'classes swapped'
KINDS = 'people', 'all classes', 'raw outputs'


@dataclass(frozen=True)
class Verdict:
    """Of one version. The tuples have an entry for each of `KINDS`."""

    people_found: int
    disagreement: tuple[float, ...]
    is_accepted: tuple[bool, ...]


@dataclass(frozen=True)
class _Run:
    pipeline: Pipeline
    calls: list[tuple[Sequence[Array], Prepared]]

    def changed(self, change: Callable[[Array, Array], tuple[Array, Array]]) -> _Run:
        return _Run(self.pipeline, [(change(*raw), prepared) for raw, prepared in self.calls])

    def decoded(self) -> list[Sequence[Array]]:
        return [self.pipeline.after(dict(zip(RAW, x, strict=True)), at) for x, at in self.calls]


def judge_versions(
    ladder: LadderFile, folder: Path, samples: Samples, gates: Gates, scratch: Path
) -> dict[str, Verdict]:
    """Return the verdict on `old` itself, and on each version. `folder` holds the ladder."""
    assert ladder.decoder is not None
    person, verdicts = ladder.decoder.labels.index('person'), {}
    any_class = ladder.model_copy(update={'camera': None})
    old: tuple[list[Sequence[Array]], ...] = ()
    for name, run in _versions(ladder, folder, samples, scratch):
        rows = run.decoded()
        new = rows, rows, [raw for raw, _ in run.calls]
        old = old or new
        names = [DETECTIONS.name]
        comparisons = [
            *(
                partial(Comparison, names, ladder_measures(x, x, {}, names, folder))
                for x in (ladder, any_class)
            ),
            partial(Comparison, RAW),
        ]
        trials = [Trial(gates, ladder.deadline_s, 0.0, one) for one in comparisons]
        for trial, before, after in zip(trials, old, new, strict=True):
            for one, other in zip(before, after, strict=True):
                trial.add(Call(0.0, one), Call(0.0, other))
        found = against_labels([x[0] for x in rows], samples.objects, ladder.decoder, [person])
        verdicts[name] = Verdict(
            found.found,
            tuple(one.disagreement for one in trials),
            tuple(one.verdict(gates.stage_s)[0] is Phase.PASSED for one in trials),
        )
    return verdicts


def _versions(
    ladder: LadderFile, folder: Path, samples: Samples, scratch: Path
) -> Iterator[tuple[str, _Run]]:
    assert ladder.preprocess is not None and ladder.decoder is not None
    preprocess, pictures = ladder.preprocess, [one.data for one in samples.photographs]

    def run(model: bytes, pictures: Sequence[Bytes] = pictures, **changes: object) -> _Run:
        network = OnnxNetwork(model, 'model', folder)
        entry = preprocess.model_copy(update={'size': '320x240', **changes})
        pipeline = Pipeline(PipelineSettings(entry, ladder.decoder), network.signature.inputs)
        inputs = (pipeline.before([one]) for one in pictures)
        return _Run(pipeline, [(network(one)[:2], prepared) for one, prepared in inputs])

    full = (folder / ladder.rungs[0].model).read_bytes()
    yield 'old', (old := run(full))
    if not (int8 := folder / 'int8_static.onnx').exists():
        int8, feeds = scratch / int8.name, [{'pixel_values': x.tensor} for _, x in old.calls[:8]]
        Quantiser(folder / ladder.rungs[0].model, scratch / 'prepared.onnx').static(int8, feeds)
    yield 'int8', run(int8.read_bytes())
    yield 'fp16 weights', run(_rounded(full))
    yield 'queries reordered', old.changed(lambda logits, boxes: (logits[:, ::-1], boxes[:, ::-1]))
    yield 'JPEG again', run(full, [_compressed(one) for one in pictures])
    yield '5 % darker', run(full, scale=0.95 * preprocess.scale)
    order = np.arange(len(ladder.decoder.labels) + 1)
    bias = np.float32(2) * (order == order[-1])
    yield 'no-object bias + 2', old.changed(lambda logits, boxes: (logits + bias, boxes))
    yield '160 x 120', run(full, size='160x120')
    yield 'not normalised', run(full, scale=1.0, mean=(0.0,) * 3, std=(1.0,) * 3)
    yield 'boxes mirrored', old.changed(lambda logits, boxes: (logits, abs(boxes - (1, 0, 0, 0))))
    person = ladder.decoder.labels.index('person')
    order[[person, person + 1]] = person + 1, person
    yield 'classes swapped', old.changed(lambda logits, boxes: (logits[..., order], boxes))


def _rounded(data: bytes) -> bytes:
    model = onnx.load_from_string(data)
    for tensor in model.graph.initializer:
        if tensor.data_type == onnx.TensorProto.FLOAT:
            values = onnx.numpy_helper.to_array(tensor).astype(np.float16).astype(np.float32)
            tensor.CopyFrom(onnx.numpy_helper.from_array(values, tensor.name))
    return bytes(model.SerializeToString())


def _compressed(picture: Bytes) -> Bytes:
    """Return a picture with the losses of one that a teammate is sent."""
    file = io.BytesIO()
    to_rgb(open_picture(picture)).save(file, 'JPEG', quality=80)
    return np.frombuffer(file.getvalue(), np.uint8)
