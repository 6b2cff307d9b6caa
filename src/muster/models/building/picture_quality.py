# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Judges the candidates of a picture ladder by what they find in the photographs.

A crowd (`iscrowd`) is neither missed nor invented. Without labels, the objects are those that the
full rung finds, and boxes just above `min_score` that come and go cancel out. A classifier finds a
photograph's object if its best class is right.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

from muster.core.types import ConfigurationError
from muster.extensions.rollout.rules.comparison import Comparison
from muster.models.building.measuring import Measurement, Outputs
from muster.models.building.metrics import compared, find_metric
from muster.models.building.options import BuildOptions
from muster.models.building.rungs import judged
from muster.models.building.selection import FULL, Candidate
from muster.models.measures import find_measures
from muster.models.serving.onnx_weights import read_graph
from muster.models.vision.photographs import Samples
from muster.models.vision.pipeline import DETECTIONS, PICTURE, PipelineSettings
from muster.models.vision.recall import (
    Tally,
    against_labels,
    against_rung,
    basis_of,
    judged_classes,
)
from muster.runtime.files.text_file import warn

FEW_OBJECTS = 20
LEAST_PRECISION = 0.5
"""Share of the full rung's precision. Enough random boxes would find every object."""


class Judge:
    """Measures recall if there is a decoder, and else compares outputs as for any model."""

    def __init__(self, options: BuildOptions, full: PipelineSettings, samples: Samples) -> None:
        self._options, self._decoder, self._samples = options, full.decoder, samples
        self._function = find_metric(options.metric)
        self._names = [one.name for one in read_graph(options.model).graph.output]
        self._classes: list[int] = []
        self.metric, self.method, self.recall_basis = options.metric, '', ''
        if full.decoder:
            self._names = [DETECTIONS.name]
            self._classes = judged_classes(full.decoder, options.neighbours, samples.classes)
            self.metric = 'recall' if options.metric == 'agreement' else options.metric
            self.method = f' against {options.labels.name if options.labels else "the full rung"}'
            self.method += f' ({", ".join(options.neighbours) or "all classes"})'
            if options.labels:
                self.recall_basis = basis_of(samples, full.decoder, self._classes)
        self._measures = find_measures(options.compare, self._names)

    def candidates(
        self, models: Mapping[str, Path], results: Mapping[str, Measurement]
    ) -> tuple[list[Candidate], dict[str, float]]:
        """Return the candidates, the full rung first, and with a decoder the recall of each."""
        reference = results[FULL].outputs
        score = partial(self._score, reference)
        found = [judged(rung, models[rung], result, score) for rung, result in results.items()]
        if found[0].quality is None:
            raise ConfigurationError(f'--metric {self._options.metric}: {found[0].dropped}')
        if self._decoder is None:
            return found, {}
        tallies = {
            one.name: self._tally(results[one.name].outputs, reference)
            for one in found
            if not one.dropped
        }
        self._check(tallies[FULL])
        found = [
            x if x.dropped else self._with_tally(x, tallies[x.name], tallies[FULL]) for x in found
        ]
        return found, {rung: _recall(one) for rung, one in tallies.items()}

    def _score(self, reference: Sequence[Outputs], own: Sequence[Outputs]) -> tuple[float, str]:
        if self._options.metric != 'agreement':
            samples = [{PICTURE.name: one.data} for one in self._samples.photographs]
            return float(self._function(own, reference, samples)), ''
        if self._decoder:
            return self._tally(own, reference).recall, ''
        return compared(own, reference, Comparison(self._names, self._measures))

    def _tally(self, own: Sequence[Outputs], reference: Sequence[Outputs]) -> Tally:
        assert self._decoder is not None
        rows = [one[0] for one in own]
        if labels := self._samples.objects:
            return against_labels(rows, labels, self._decoder, self._classes)
        return against_rung(rows, [one[0] for one in reference], self._decoder, self._classes)

    def _check(self, full: Tally) -> None:
        options, objects = self._options, full.found + full.lost
        if not _recall(full):
            what = ' or '.join(options.neighbours) or 'object'
            raise ConfigurationError(
                f'{options.model} finds no {"labelled " * bool(options.labels)}{what} in '
                f'{options.samples}, so its rungs cannot be judged; give photographs that show '
                'some, lower --min-score, or check --decoder and --preprocess'
            )
        if _recall(full) < (options.min_recall or 0.0):
            raise ConfigurationError(
                f'{options.model} finds {full.found} of {objects} objects, which is below '
                f'--min-recall {options.min_recall:g}; lower that or --min-score, or raise --size'
            )
        if objects < FEW_OBJECTS:
            warn(f'recall rests on only {objects} objects: give photographs with more')

    def _with_tally(self, one: Candidate, own: Tally, full: Tally) -> Candidate:
        if self._decoder and self._decoder.name != 'classes':
            one = replace(one, precision=own.precision)
        if _recall(own) < (self._options.min_recall or 0.0):
            return replace(one, dropped=f'blind: recall below {self._options.min_recall:g}')
        if own.found and own.precision < LEAST_PRECISION * full.precision:
            return replace(one, dropped=f'invents {own.invented} objects, and finds {own.found}')
        return one


def _recall(tally: Tally) -> float:
    """Return the recall as the ladder file states it."""
    return round(tally.recall, 3)
