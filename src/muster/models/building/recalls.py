# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures the recall of an existing picture ladder's rungs on labelled photographs."""

from __future__ import annotations

from pathlib import Path

from muster.core.types import ConfigurationError
from muster.models.building.measuring import measure
from muster.models.serving.ladder_file import LadderFile, read_ladder
from muster.models.vision.photographs import read_photographs
from muster.models.vision.recall import against_labels, basis_of, judged_classes


def with_recalls(path: Path, samples: Path, labels: Path, most: int) -> LadderFile:
    """Return a ladder with measured recalls, on the photographs that a build would measure.

    Raises
    ------
    ConfigurationError
        the ladder has no decoder, a rung fails, or the labels have nothing for it to find.
    """
    ladder, models = read_ladder(path)
    if (decoder := ladder.decoder) is None:
        raise ConfigurationError(
            f'{path.name} has no decoder, so it has no recall; leave out --samples and --labels'
        )
    read = read_photographs(samples, most, labels, decoder.labels).held_out()
    neighbours = ladder.camera.neighbours if ladder.camera else ()
    classes = judged_classes(decoder, neighbours, read.classes)
    pipelines = {one.name: ladder.pipeline_of(one, path.parent) for one in ladder.rungs}
    results = measure(
        dict(zip(pipelines, models, strict=True)),
        {one.path: [one.data] for one in read.photographs},
        pipelines={name: one for name, one in pipelines.items() if one},
    )
    rungs = []
    for rung in ladder.rungs:
        if failure := results[rung.name].failure:
            raise ConfigurationError(f'{path.name}: rung {rung.name!r} {failure}')
        rows = [one[0] for one in results[rung.name].outputs]
        tally = against_labels(rows, read.objects, decoder, classes)
        if not tally.found + tally.lost:
            raise ConfigurationError(
                f'{labels} shows no {" or ".join(neighbours) or "object"} in these photographs; '
                'give some that do'
            )
        rungs.append(rung.model_copy(update={'recall': round(tally.recall, 3)}))
    basis = basis_of(read, decoder, classes)
    return ladder.model_copy(update={'rungs': tuple(rungs), 'recall_basis': basis})
