# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a ladder adds to a call of its models: as it is shipped, and for each of them in the
process that asks, one question at a time and eight."""

from __future__ import annotations

import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from itertools import cycle
from pathlib import Path
from tempfile import TemporaryDirectory

import onnx
import yaml
from bare_process import bare_process
from questions import questions

from muster.models.selection.governor import Change
from muster.models.selection.verdict import Values
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.network import open_network
from muster.models.serving.respondent import Respondent

REST_S = 0.005
BARE = 'bare'


@dataclass(frozen=True)
class Calls:
    """[ms] that each call took."""

    rung: str
    """Empty for the ladder as it is; `BARE` for its best model in a process without a ladder."""
    rows: int
    plain: Sequence[float]
    by_ladder: Sequence[float]
    changes: Sequence[Change] = ()
    """If there are any, some of the times are not those of the named model."""


def measure(path: Path, count: int, rows: Sequence[int]) -> Iterator[Calls]:
    """Of the ladder, by its best model, and of that model in a bare process; then of a ladder with
    each model alone, with as many questions at once."""
    file, models = read_ladder(path)
    best, _ = open_network(models[0])
    changes: list[Change] = []
    with Respondent(path, changes.append) as respondent:
        taken = _compare(best, respondent.ask, questions(path), count)
        yield Calls('', 1, *taken, (*respondent.changes_at_load, *changes))
    with bare_process(models[0]) as call:
        yield Calls(BARE, 1, *_compare(best, call, questions(path), count))
    fields = file.model_dump(mode='json', exclude={'rungs'}, exclude_defaults=True)
    seen: set[Path] = set()
    for rung, model in zip(file.rungs, models, strict=True):
        if model in seen:
            continue
        seen.add(model)
        with TemporaryDirectory() as folder:
            alone = Path(folder, 'alone.yaml')
            mine = _for_any_rows(model, Path(folder)) if max(rows) > 1 else model
            entry = rung.model_dump(mode='json', exclude={'sha256'}, exclude_defaults=True)
            entry |= {'model': str(mine), 'in_process': True}
            alone.write_text(yaml.safe_dump(fields | {'rungs': [entry]}), encoding='utf-8')
            changes.clear()
            with Respondent(alone, changes.append) as respondent:
                # The same session, so that both find the same in the processor's memory.
                network = respondent._models[0]._model._network
                for many in rows:
                    taken = _compare(network, respondent.ask, questions(path, many), count // 4)
                    yield Calls(rung.name, many, *taken, (*respondent.changes_at_load, *changes))


def _compare(
    network: Callable[[tuple[Values, ...]], object],
    ask: Callable[..., object],
    asked: Sequence[tuple[Values, ...]],
    count: int,
) -> tuple[list[float], list[float]]:
    """In turn, with rests as in a control loop, so that whatever else the computer does is the
    same for both; and each as often after the other."""
    plain: list[float] = []
    by_ladder: list[float] = []
    calls = [(lambda one: network(one), plain), (lambda one: ask(*one), by_ladder)]
    for _, question in zip(range(count), cycle(asked), strict=False):
        for call, taken in calls:
            time.sleep(REST_S)
            began_at = time.perf_counter()
            call(question)
            taken.append(1e3 * (time.perf_counter() - began_at))
        calls.reverse()
    return plain, by_ladder


def _for_any_rows(model: Path, folder: Path) -> Path:
    """The same model, where its file says that it takes one question at a time though its layers
    take any number."""
    if model.suffix != '.onnx':
        return model
    changed = onnx.load(model)
    del changed.graph.value_info[:]
    for end in (*changed.graph.input, *changed.graph.output):
        end.type.tensor_type.shape.dim[0].dim_param = 'rows'
    path = folder / model.name
    onnx.save(changed, path)
    return path
