# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Builds a ladder's folder: the models, the ladder file, a table and a plot.

Everything is made in a temporary folder and moved at the end, so a failed build leaves nothing.

External weights are embedded, which limits a model to 2 GB.
"""

from __future__ import annotations

import tempfile
from collections.abc import Callable
from contextlib import closing
from dataclasses import dataclass, replace
from pathlib import Path

import yaml

from muster.core.types import ConfigurationError
from muster.models.building.array_ladder import build_from_arrays
from muster.models.building.compression import DISTILLED, PRUNED
from muster.models.building.exports import find_model
from muster.models.building.options import BuildOptions as BuildOptions
from muster.models.building.options import (
    check_kind,
    check_numbers,
    check_targets,
    ladder_name,
    rung_names,
)
from muster.models.building.picture_ladder import build_from_photographs
from muster.models.building.report import write_plot, write_table
from muster.models.building.selection import DYNAMIC, FULL, STATIC, Candidate
from muster.models.building.trained_rungs import LAYERS_FILE, Training
from muster.models.vision.photographs import holds_photographs

TABLE, PLOT = 'report.md', 'report.png'


@dataclass(frozen=True)
class BuiltLadder:
    """The files that were written, and the measurements behind them."""

    ladder: Path
    table: Path
    plot: Path
    metric: str
    deadline_s: float
    candidates: tuple[Candidate, ...]


def build_ladder(
    options: BuildOptions, progress: Callable[[str], None] = lambda step: None
) -> BuiltLadder:
    """Build a ladder. Raises ConfigurationError for unusable arguments, models or samples."""
    name = ladder_name(options)
    folder = options.folder or Path(f'{name}_ladder')
    options = replace(options, model=find_model(options.model))
    has_photographs = options.samples is not None and holds_photographs(options.samples)
    check_numbers(options)
    check_kind(options, has_photographs)
    trained = [PRUNED] * options.prunes + [DISTILLED] * options.distils
    # Training is slow, so its results are written even if they are dropped from the ladder.
    results = [f'{rung}.onnx' for rung in trained] + [LAYERS_FILE] * options.distils
    results += [TABLE, PLOT, f'{name}.yaml']
    smaller = rung_names(options.smaller, trained)
    try:
        models = (f'{rung}.onnx' for rung in (FULL, DYNAMIC, STATIC, *smaller))
        check_targets(options, [folder / one for one in (f'{name}.yaml', *results, *models)])
        beside = next(one for one in (folder, *folder.absolute().parents) if one.exists())
        with tempfile.TemporaryDirectory(prefix='.muster-ladder-', dir=beside) as scratch:
            made = Path(scratch)
            if has_photographs:
                draft = build_from_photographs(options, name, smaller, made, progress)
            else:
                with closing(Training(options.model, trained, options.robot)) as training:
                    draft = build_from_arrays(options, name, smaller, made, training, progress)
            check_targets(options, [folder / one for one in draft.files])
            write_table(draft.candidates, draft.metric, draft.method, made / TABLE)
            write_plot(draft.candidates, draft.metric, name, made / PLOT)
            text = yaml.safe_dump(draft.content, sort_keys=False, allow_unicode=True)
            (made / f'{name}.yaml').write_text(text, encoding='utf-8')
            folder.mkdir(parents=True, exist_ok=True)
            kept = (one['model'] for one in draft.content['rungs'])
            for file in dict.fromkeys([*kept, *draft.files, *results]):
                (made / file).replace(folder / file)
    except OSError as error:
        raise ConfigurationError(
            f'{folder} cannot be written: {error.strerror}; choose another folder with --out'
        ) from error
    ladder_file, table, plot = (folder / one for one in (f'{name}.yaml', TABLE, PLOT))
    deadline_s = draft.content['deadline_s']
    return BuiltLadder(ladder_file, table, plot, draft.metric, deadline_s, draft.candidates)
