# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What a rung of a picture ladder does before and after its model."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from pathlib import Path

import numpy as np

from muster.core.types import ConfigurationError
from muster.models.selection.signature import TensorSpec
from muster.models.selection.verdict import NOT_FINITE, Values
from muster.models.vision.decoders import ModelOutput, find_decoder
from muster.models.vision.pictures import from_depth, from_rgb, open_picture
from muster.models.vision.preprocess import Prepared, prepare
from muster.models.vision.settings import DecoderEntry, PreprocessEntry

PICTURE, DEPTH = (TensorSpec(name, 'uint8', (0,)) for name in ('picture', 'depth'))
DETECTIONS = TensorSpec('detections', 'float32', (0, 6))
"""Rows of left, top, right and bottom as shares of the picture, score and class; best first."""


@dataclass(frozen=True)
class PipelineSettings:
    """Of one rung."""

    preprocess: PreprocessEntry
    decoder: DecoderEntry | None = None
    folder: Path = Path()
    """In which the file of the user's decoder is looked for."""

    @property
    def inputs(self) -> tuple[TensorSpec, ...]:
        return (PICTURE, DEPTH) if self.preprocess.channels == 'rgbd' else (PICTURE,)

    def blank(self) -> tuple[Values, ...]:
        """Return a grey picture of the rung's size, for a ladder without a sample."""
        width, height = self.preprocess.pixels
        grey = from_rgb(np.full((height, width, 3), 128, np.uint8))
        return (grey, from_depth(np.ones((height, width))))[: len(self.inputs)]


class Pipeline:
    """Serves a model with these inputs. Raises ConfigurationError if it takes no such picture."""

    def __init__(self, settings: PipelineSettings, inputs: Sequence[TensorSpec]) -> None:
        self.settings, self._inputs = settings, inputs
        decoder = settings.decoder
        self._decode = find_decoder(decoder.name, settings.folder) if decoder else None
        pictures = [one for one in inputs if 'mask' not in one.name]
        if len(pictures) != 1:
            raise ConfigurationError(
                f'it takes {", ".join(one.name for one in inputs)}, but preprocess gives only one '
                'picture and its mask; export it with one input'
            )
        _check_shape(pictures[0], settings.preprocess)

    def before(self, question: Sequence[Values]) -> tuple[tuple[Values, ...], Prepared]:
        """Return the model's inputs for a picture file. Raises InputError if it is none."""
        picture, *depth = map(open_picture, question)
        prepared = prepare(picture, self.settings.preprocess, *depth)
        return tuple(_input(spec, prepared) for spec in self._inputs), prepared

    def after(self, outputs: Mapping[str, Values], prepared: Prepared) -> tuple[Values, ...]:
        """Return the decoded outputs. Raises ConfigurationError if they cannot be decoded."""
        entry = self.settings.decoder
        if entry is None or self._decode is None:
            return tuple(outputs.values())
        # A decoder would drop such scores, and the robot would take the way to be clear.
        if not all(np.isfinite(one).all() for one in outputs.values()):
            raise ConfigurationError(NOT_FINITE)
        count = len(entry.labels)
        given = ModelOutput(outputs, prepared.width, prepared.height, count, entry.min_score)
        try:
            rows = np.array(self._decode(given), np.float32)
            rows = rows if rows.size else rows.reshape(0, 6)
            if rows.shape[1:] != (6,) or not np.isfinite(rows).all():
                raise ValueError(f'it returns {list(rows.shape)}, not rows of six finite numbers')
            rows = rows[rows[:, 4] >= entry.min_score]
            if not np.isin(rows[:, 5], range(count)).all():
                raise ValueError(f'it finds class {rows[:, 5].max():g}, beyond the {count} labels')
        except Exception as error:  # the user's decoder may raise anything
            raise ConfigurationError(
                f"the decoder {entry.name} cannot read the model's {given.described()}: {error}; "
                "check the decoder's name and labels"
            ) from None
        rows[:, :4] = prepared.in_picture(rows[:, :4])
        return (rows[np.argsort(-rows[:, 4], kind='stable')],)


def _input(spec: TensorSpec, prepared: Prepared) -> Values:
    if 'mask' not in spec.name:
        return prepared.tensor.astype(spec.dtype, copy=False)
    whole = (1, prepared.height, prepared.width)
    return np.ones([own or size for own, size in zip(spec.shape, whole, strict=False)], spec.dtype)


def _check_shape(spec: TensorSpec, settings: PreprocessEntry) -> None:
    (width, height), channels = settings.pixels, len(settings.channels)
    if settings.resize == 'keep_aspect':
        width = height = 0
    is_first = settings.layout == 'nchw'
    given = (1, channels, height, width) if is_first else (1, height, width, channels)
    if len(spec.shape) != 4 or any(
        own not in (0, x) for own, x in zip(spec.shape, given, strict=True)
    ):
        raise ConfigurationError(
            f'it takes {spec.name} {_shown(spec.shape)}, but preprocess gives {_shown(given)}; '
            'change size, resize, layout or channels, or export the model with dynamic axes'
        )
    if np.dtype(spec.dtype).kind != 'f' and settings.scale < 1.0:
        raise ConfigurationError(
            f'it takes {spec.name} as {spec.dtype}, which cannot hold scaled pixels; set scale: 1'
        )


def _shown(shape: Sequence[int]) -> str:
    return f'[{", ".join(str(size or "any") for size in shape)}]'
