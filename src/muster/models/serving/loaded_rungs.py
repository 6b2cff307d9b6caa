# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Loads the rungs of a ladder, and checks that they can stand in for each other."""

from __future__ import annotations

import logging
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path

from muster.models.selection.ladder import Rung
from muster.models.selection.latency import LatencyCurve
from muster.models.selection.signature import Signature, TensorSpec
from muster.models.selection.training import Training
from muster.models.selection.verdict import Shapes, Values, are_compatible
from muster.models.serving.ladder_file import LadderFile, RungEntry
from muster.models.serving.messages import Load, Loaded
from muster.models.serving.model_cache import ModelCache
from muster.models.serving.model_process import Seat
from muster.models.serving.own_model import OwnModel

START_S = 60.0
"""[s] that loading a model may take at first."""
EARLY_ELEMENTS = 10_000
"""Size of an input from which checking it takes longer than a message to another process."""
OTHER_ANSWERS = (
    'rung %r answers with arrays of the shapes %s, but %r with %s: whoever asks must be able to '
    'take both'
)

_log = logging.getLogger(__name__)


class LoadedRung:
    """A rung with its running model, and what was measured of it."""

    def __init__(
        self,
        file: LadderFile,
        entry: RungEntry,
        path: Path,
        training: Training | None,
        model: Seat | OwnModel,
        loaded: Loaded,
    ) -> None:
        self.entry, self.path, self.training = entry, path, training
        self.model, self.loaded = model, loaded
        typical_s = entry.typical_s or loaded.typical_s
        self.power_w = file.processor_w * entry.threads
        energy_j = entry.energy_j or typical_s * self.power_w
        self.rung = Rung(entry.name, typical_s, energy_j, entry.speed_factor)
        self.measured_s = loaded.typical_s
        """[s] Moving average of its calls."""
        self.largest_served = 0
        """Elements of the largest input that it has served in time."""
        self.inputs: Shapes = loaded.inputs
        """In the ladder's order."""
        self.is_static = all(map(all, loaded.inputs))
        """It has no dynamic axis."""
        is_large = self.is_static and loaded.timings[0][0] >= EARLY_ELEMENTS
        self.may_start_early = is_large and isinstance(model, Seat) and path.suffix != '.py'
        """It may be given an input that is still being checked: it keeps no state."""
        self._curve = LatencyCurve(loaded.timings)
        # A typical call has one row. Where other axes are dynamic, only the curve tells its time.
        is_relative = all(all(shape[1:]) for shape in loaded.inputs)
        self._unit_s = max(self._curve.seconds(0), 1e-9) if is_relative else typical_s
        self._input_order: list[int] = []
        self._output_order: list[int] = []

    def scale(self, elements: int) -> float:
        """How many typical calls an input of this size is worth."""
        return 1.0 if self.is_static else self._curve.seconds(elements) / self._unit_s

    def expected_s(self, elements: int) -> float:
        """[s] of a call on an idle computer."""
        return self.rung.typical_s * self.scale(elements)

    def follow(self, ladder: Signature) -> None:
        """Match tensors by name where the model has the ladder's names in another order."""
        own = self.loaded.signature
        self._input_order = _order(own.inputs, ladder.inputs)
        self._output_order = _order(ladder.outputs, own.outputs)
        if back := _order(ladder.inputs, own.inputs):
            self.inputs = tuple(self.loaded.inputs[place] for place in back)

    def to_model(self, inputs: tuple[Values, ...]) -> tuple[Values, ...]:
        """Inputs in the model's order."""
        order = self._input_order
        return tuple(inputs[place] for place in order) if order and inputs else inputs

    def from_model(self, outputs: tuple[Values, ...]) -> tuple[Values, ...]:
        """Outputs in the ladder's order."""
        order = self._output_order
        return tuple(outputs[place] for place in order) if len(order) == len(outputs) else outputs


def load_rungs(
    file: LadderFile,
    paths: Sequence[Path],
    trainings: Sequence[Training | None],
    cache: ModelCache,
    left_out: list[str],
) -> Iterator[LoadedRung]:
    """The rungs that can be used. The others are left out with a warning, and listed."""
    models: Iterable[Seat | OwnModel] = cache.take(
        (
            Load(path, one.sha256, file.priority, one.providers, one.threads, file.deadline_s),
            one.in_process,
        )
        for path, one in zip(paths, file.rungs, strict=True)
    )
    if not file.memory_mb:
        models = list(models)  # They load at the same time.
    for model, entry, path, training in zip(models, file.rungs, paths, trainings, strict=True):
        loaded = model.load(START_S)
        trouble = loaded.trouble or (training.misfit(loaded.inputs) if training else '')
        if trouble:
            _log.warning('rung %r is left out: %s', entry.name, trouble)
            left_out.append(f'rung {entry.name!r} cannot be used: {trouble}')
            model.close()
            continue
        if loaded.warning:
            _log.warning('rung %r: %s', entry.name, loaded.warning)
        yield LoadedRung(file, entry, path, training, model, loaded)


def signature_of(rungs: Sequence[LoadedRung]) -> Signature:
    """That of the best rung which declares one, or else of the best."""
    return next((one for one in rungs if one.loaded.has_names), rungs[0]).loaded.signature


def mismatch(rungs: Sequence[LoadedRung]) -> str:
    """Why rungs make no ladder together; empty when they do. Different outputs get a warning."""
    best = rungs[0]
    for one in rungs:
        if not are_compatible(one.inputs, best.inputs):
            return (
                f'its models must take the same questions, but {best.rung.name!r} takes '
                f'{best.inputs} and {one.rung.name!r} {one.inputs}, where 0 is 1 or more'
            )
    for one in rungs:
        own, usual = one.loaded.outputs, best.loaded.outputs
        if _forms(own) != _forms(usual):
            _log.warning(OTHER_ANSWERS, one.rung.name, own, best.rung.name, usual)
    return ''


def _order(wanted: Sequence[TensorSpec], given: Sequence[TensorSpec]) -> list[int]:
    """Where each wanted tensor is among those given; empty if they are matched by position."""
    wanted_names, names = [one.name for one in wanted], [one.name for one in given]
    if wanted_names == names or sorted(wanted_names) != sorted(names):
        return []
    return [names.index(name) for name in wanted_names]


def _forms(answer: Shapes) -> list[tuple[int, int]]:
    """What does not depend on how much a model has found: dimensions, and the size of the last."""
    return [(len(one), one[-1] if len(one) > 1 else 0) for one in answer]
