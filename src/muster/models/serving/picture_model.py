# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A model that takes picture files, and gives decoded results.

A better rung is tried between two pictures. If that gap is too short, it takes charge as soon as
it is expected to fit, and a wrong guess loses one picture.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Sequence
from dataclasses import replace

from muster.core.types import ConfigurationError
from muster.models.selection.governor import LATE
from muster.models.selection.signature import InputError, Signature
from muster.models.selection.verdict import Values
from muster.models.serving.messages import Fault, Load, Loaded, Reply
from muster.models.serving.model import Model
from muster.models.serving.network import Program
from muster.models.serving.onnx_network import OnnxNetwork
from muster.models.serving.profiling import described, elements, input_specs, typical_seconds
from muster.models.serving.sample_file import read_sample
from muster.models.vision.pipeline import DETECTIONS, Pipeline

PROBE_ROOM = 2.5
"""Calls that must fit into the deadline, so that a probe of full size delays no picture."""


def open_model(load: Load) -> Model:
    """Load a model of either kind. Raises ConfigurationError if it cannot be used."""
    return Model(load) if load.pipeline is None else PictureModel(load)


class PictureModel(Model):
    """A call is abandoned at its deadline, so that it takes no time from the next rung."""

    def __init__(self, load: Load) -> None:
        super().__init__(load)
        try:
            self._outputs = self._detect(self._picture)
        except ConfigurationError as error:
            raise ConfigurationError(f'{load.model.name}: {error}') from None

    def _read_sample(self) -> tuple[Values, ...]:
        load, settings = self._load, self._load.pipeline
        assert settings is not None
        self._picture = (
            read_sample(load.sample, settings.inputs) if load.sample else settings.blank()
        )
        try:
            self._pipeline = Pipeline(settings, input_specs(self._network, self.inputs))
            return self._pipeline.before(self._picture)[0]
        except InputError as error:
            raise ConfigurationError(f'its sample cannot be used: {error}') from None
        except ConfigurationError as error:
            raise ConfigurationError(f'{load.model.name}: {error}') from None

    def _remedy(self) -> str:
        shapes = ' and '.join(str(list(one.shape)) for one in self._sample)
        return f'preprocess gives it {shapes}, so change size, resize, layout or channels'

    def loaded(self) -> Loaded:
        settings = self._pipeline.settings
        seconds = typical_seconds(self._detect, self._picture, self._network, self._load.threads)
        if self._probe is self._sample and PROBE_ROOM * seconds > self._load.deadline_s:
            self._expected.clear()
        loaded = described(self._network, self.inputs, self._outputs)
        outputs = (DETECTIONS,) if settings.decoder else loaded.signature.outputs
        return replace(
            loaded,
            typical_s=seconds,
            inputs=tuple(one.shape for one in settings.inputs),
            signature=Signature(settings.inputs, outputs),
            has_names=True,
            timings=((elements(self._picture), seconds),),
            is_sampled=True,
        )

    def answer(self, question: Sequence[Values]) -> Reply:
        until, network = time.monotonic() + self._load.deadline_s, self._network
        alarm = None
        if isinstance(network, OnnxNetwork) and self._load.deadline_s:
            alarm = threading.Timer(self._load.deadline_s, network.abandon)
            alarm.start()
        try:
            inputs, prepared = self._pipeline.before(question or self._picture)
            reply = super().answer(inputs)
            if not reply.trouble:
                values = self._pipeline.after(self._named(reply.values), prepared)
                reply = Reply(time.monotonic(), values)
        except InputError as error:
            reply = Reply(time.monotonic(), trouble=str(error), fault=Fault.INPUT)
        except ConfigurationError as error:
            reply = Reply(time.monotonic(), trouble=str(error))
        finally:
            if alarm is not None and isinstance(network, OnnxNetwork):
                alarm.cancel()
                alarm.join()
                network.abandon(False)
        is_abandoned = alarm is not None and reply.trouble and reply.ended_at >= until
        return Reply(reply.ended_at, trouble=LATE) if is_abandoned else reply

    def bind(self, inputs: Sequence[Values], outputs: Sequence[Values]) -> None:
        """The shared arrays are not the model's own, so it never computes in place."""

    def _detect(self, question: Sequence[Values]) -> tuple[Values, ...]:
        inputs, prepared = self._pipeline.before(question)
        return self._pipeline.after(self._named(self._network(inputs)), prepared)

    def _named(self, outputs: Sequence[Values]) -> dict[str, Values]:
        network = self._network
        specs = network.signature.outputs if isinstance(network, OnnxNetwork | Program) else ()
        return {
            specs[place].name if place < len(specs) else f'output_{place}': one
            for place, one in enumerate(outputs)
        }
