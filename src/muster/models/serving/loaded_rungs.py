# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Loads the rungs of a ladder, and checks that they can stand in for each other."""

from __future__ import annotations

import logging
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace
from pathlib import Path
from typing import TYPE_CHECKING

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.selection.ladder import Rung
from muster.models.selection.latency import LatencyCurve
from muster.models.selection.signature import Signature, TensorSpec
from muster.models.selection.state import RecurrentState
from muster.models.selection.training import Training
from muster.models.selection.verdict import Bounds, Examiner, Shapes, Values, are_compatible
from muster.models.serving.ladder_file import LadderFile, RungEntry
from muster.models.serving.messages import Load, Loaded
from muster.models.serving.model_cache import ModelCache
from muster.models.serving.model_process import Call, Seat
from muster.models.serving.own_model import OwnModel

if TYPE_CHECKING:
    from muster.models.serving.remote.remote_model import RemoteModel

FALLBACK_SHARE, FALLBACK_CALLS = 0.25, 3.0
"""A server leaves the rung below it this share of the deadline, and time for so many calls."""
NOISE_SHARE, NOISE_S = 0.05, 0.02
"""Times that differ by less than this share of the deadline, or these seconds, say nothing."""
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
        model: Seat | OwnModel | RemoteModel,
        loaded: Loaded,
    ) -> None:
        self._file = file
        self.entry, self.path, self.training = entry, path, training
        self.model, self.loaded = model, loaded
        typical_s = entry.typical_s or loaded.typical_s
        self.power_w = 0.0 if entry.is_remote else file.processor_w * entry.threads
        energy_j = entry.energy_j or typical_s * self.power_w
        factor = file.speed_factor_of(entry)
        self.rung = Rung(entry.name, typical_s, energy_j, factor, entry.is_remote, entry.every)
        self.measured_s = loaded.typical_s
        """[s] Moving average of its calls."""
        self.largest_served = 0
        """Elements of the largest input that it has served in time."""
        self.inputs: Shapes = loaded.inputs
        """In the ladder's order."""
        self.is_static = entry.is_remote or bool(file.preprocess) or all(map(all, loaded.inputs))
        """Its time does not depend on the size of its input."""
        is_large = self.is_static and loaded.timings[0][0] >= EARLY_ELEMENTS and not model.state
        self.may_start_early = is_large and isinstance(model, Seat) and path.suffix != '.py'
        """It may be given an input that is still being checked: it keeps no state."""
        self._curve = LatencyCurve(loaded.timings, min(NOISE_SHARE * file.deadline_s, NOISE_S))
        # A typical call has one row. Where other axes are dynamic, only the curve tells its time.
        is_relative = self.is_static or all(all(shape[1:]) for shape in loaded.inputs)
        self._learns = not is_relative
        self.is_measured = is_relative or loaded.is_sampled
        """It has been timed on an input of a real shape."""
        self._unit_s = max(self._curve.seconds(0), 1e-9) if is_relative else typical_s
        self._input_order: list[int] = []
        self._output_order: list[int] = []
        self._output_types: dict[int, str] = {}
        """The ladder's types of the outputs that this model gives in another type."""
        self.examiner = _examiner(file, loaded.signature)

    def scale(self, elements: int) -> float:
        """How many typical calls an input of this size is worth."""
        return 1.0 if self.is_static else self._curve.seconds(elements) / self._unit_s

    def expected_s(self, elements: int) -> float:
        """[s] of a call on an idle computer."""
        return self.rung.typical_s * self.scale(elements)

    def is_known(self, elements: int) -> bool:
        """Whether `expected_s` is a prediction for this size, and not only an upper bound."""
        return self.is_static or self._curve.is_known(elements)

    def learn(self, elements: int, took_s: float, slowness: float) -> None:
        """Take note of a real call that was in time."""
        if self._learns:
            is_first = not self._curve.is_known(elements)
            self._curve.learn(elements, took_s / max(slowness, 1.0) if is_first else took_s)
            self.is_measured = True

    def adopt_size(self, elements: int) -> bool:
        """Make a call of this size the typical one. Returns whether that changes its time."""
        if not self._learns or self.entry.typical_s or not self.is_known(elements):
            return False
        seconds = max(self._curve.seconds(elements), 1e-9)
        # Short times are mostly a fixed cost, which `slowness` covers.
        if abs(seconds - self._unit_s) <= max(0.1 * seconds, NOISE_SHARE * self._file.deadline_s):
            return False
        energy_j = self.entry.energy_j or seconds * self.power_w
        self._unit_s, self.rung = seconds, replace(self.rung, typical_s=seconds, energy_j=energy_j)
        return True

    def follow(self, ladder: Signature) -> None:
        """Match tensors by name where the model has the ladder's names in another order."""
        own = self.loaded.signature
        self._input_order = _order(own.inputs, ladder.inputs)
        self._output_order = _order(ladder.outputs, own.outputs)
        if back := _order(ladder.inputs, own.inputs):
            self.inputs = tuple(self.loaded.inputs[place] for place in back)
        outputs = [own.outputs[place] for place in self._output_order] or own.outputs
        for place, (one, wanted) in enumerate(zip(outputs, ladder.outputs, strict=False)):
            if one.dtype == wanted.dtype:
                continue
            if np.dtype(wanted.dtype).kind != 'f' and not np.can_cast(one.dtype, wanted.dtype):
                raise ConfigurationError(
                    f'rung {self.rung.name!r} gives {one.name} as {one.dtype}, which the type '
                    f'{wanted.dtype} of the best rung cannot hold; export both with one type'
                )
            self._output_types[place] = wanted.dtype
        if not self._output_order:  # its outputs are known by the ladder's names
            self.examiner = _examiner(self._file, ladder)

    def to_model(self, inputs: tuple[Values, ...]) -> tuple[Values, ...]:
        """Inputs in the model's order."""
        order = self._input_order
        return tuple(inputs[place] for place in order) if order and inputs else inputs

    def from_model(self, outputs: tuple[Values, ...]) -> tuple[Values, ...]:
        """Outputs in the ladder's order and types."""
        order, types = self._output_order, self._output_types
        if len(order) == len(outputs):
            outputs = tuple(outputs[place] for place in order)
        if not types:
            return outputs
        return tuple(x.astype(types[n]) if n in types else x for n, x in enumerate(outputs))

    def inputs_of(self, call: Call) -> tuple[Values, ...]:
        """What a call has given the model, without its state."""
        state = self.model.state
        return state.other_inputs(call.question) if state else call.question


def load_rungs(
    file: LadderFile,
    paths: Sequence[Path],
    trainings: Sequence[Training | None],
    cache: ModelCache,
    left_out: list[str],
    sample: Path | None = None,
    folder: Path = Path(),
) -> Iterator[LoadedRung]:
    """The rungs on the robot that can be used. The others are left out with a warning, and
    listed."""
    local = [one for one in zip(file.rungs, paths, trainings, strict=True) if not one[0].is_remote]
    models: Iterable[Seat | OwnModel] = cache.take(
        (load_of(file, one, path, sample, folder), one.in_process) for one, path, _ in local
    )
    if not file.memory_mb:
        models = list(models)  # They load at the same time.
    for model, (entry, path, training) in zip(models, local, strict=True):
        loaded = _hide_state(model, model.load(entry.build_s), file)
        trouble = loaded.trouble or (training.misfit(loaded.inputs) if training else '')
        if trouble:
            _log.warning('rung %r is left out: %s', entry.name, trouble)
            left_out.append(f'rung {entry.name!r} cannot be used: {trouble}')
            model.close()
            continue
        if loaded.warning:
            _log.warning('rung %r: %s', entry.name, loaded.warning)
        yield LoadedRung(file, entry, path, training, model, loaded)


def remote_rung(
    file: LadderFile, below: Sequence[LoadedRung], training: Training | None
) -> LoadedRung:
    """The first rung of a file, which is a server. It has the tensors of the rungs below it."""
    from muster.models.serving.remote.remote_model import RemoteModel  # aiohttp loads slowly

    entry, signature = file.rungs[0], signature_of(below)
    spare_s = max(FALLBACK_SHARE * file.deadline_s, FALLBACK_CALLS * below[0].rung.typical_s)
    limit_s = file.deadline_s - spare_s
    if not isinstance(below[0].model, OwnModel) and any(x.entry.in_process for x in below):
        limit_s -= FALLBACK_SHARE * file.deadline_s
    if limit_s <= 0.0:
        raise ConfigurationError(
            f'rung {below[0].rung.name!r} needs {1e3 * spare_s:.0f} ms, which leaves the server '
            'no time; raise deadline_s'
        )
    like = next(one.loaded for one in below if one.loaded.signature is signature)
    loaded = replace(like, typical_s=limit_s / 2, is_batchable=False, provider='', warning='')
    model = RemoteModel(entry.model, entry.server, signature, limit_s)
    return LoadedRung(file, entry, Path(entry.model), training, model, loaded)


def load_of(
    file: LadderFile, rung: RungEntry, path: Path, sample: Path | None, folder: Path
) -> Load:
    """Describe how a rung is loaded. `folder` is where the user's decoder is."""
    options = tuple(
        (provider, name, str(value))
        for provider, values in rung.provider_options.items()
        for name, value in values.items()
    )
    return Load(
        path,
        rung.sha256,
        file.priority,
        rung.providers,
        rung.threads,
        file.deadline_s * rung.every,
        options,
        None if file.state else sample,
        file.pipeline_of(rung, folder),
        rung.build_s if rung.providers else 0.0,
    )


def _hide_state(model: Seat | OwnModel, loaded: Loaded, file: LadderFile) -> Loaded:
    """Have a recurrent model carry its state, and describe it as its callers see it."""
    try:
        state = RecurrentState(loaded.signature, file.state)
    except ConfigurationError as error:
        return Loaded(trouble=str(error))
    if not state:
        return loaded
    model.state, whole = state, loaded.signature
    return replace(
        loaded,
        inputs=state.other_inputs(loaded.inputs),
        outputs=state.other_outputs(loaded.outputs),
        signature=Signature(state.other_inputs(whole.inputs), state.other_outputs(whole.outputs)),
        is_batchable=False,
    )


def _examiner(file: LadderFile, signature: Signature) -> Examiner:
    """Judges outputs that come in the order of a signature."""

    is_checked = file.decoder is None or 'stuck_calls' in file.model_fields_set
    stuck_calls = file.stuck_calls if is_checked else 0

    def bounds(name: str) -> Bounds:
        return Bounds(*file.range_of(name), stuck_calls, 'detections' in file.compare.values())

    is_named = isinstance(file.least, dict) or isinstance(file.most, dict)
    by_output = [(f'its output {one.name}', bounds(one.name)) for one in signature.outputs]
    return Examiner(bounds(''), by_output if is_named else ())


def unknown_names(file: LadderFile, rungs: Sequence[LoadedRung]) -> str:
    """Why a ladder file does not fit the tensors of its rungs; empty if it does."""
    signature = signature_of(rungs)
    outputs = [one.name for one in signature.outputs]
    for field, given in (('least', file.least), ('most', file.most), ('compare', file.compare)):
        for name in given if isinstance(given, dict) else ():
            if name not in outputs:
                return f'{field} names {name!r}, but the outputs are {", ".join(outputs)}'
    fed = {name for one in rungs if one.model.state for name in one.model.state.names}
    if len(rungs) == len(file.rungs) and (unknown := set(file.state) - fed):
        inputs = ', '.join(one.name for one in signature.inputs)
        return f'state names {min(unknown)!r}, but the other inputs are {inputs}'
    return ''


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
