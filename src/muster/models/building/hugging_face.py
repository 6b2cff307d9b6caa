# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Reads preprocessing, labels and the kind of decoder from an exported Hugging Face folder."""

from __future__ import annotations

from pathlib import Path
from typing import Any

from pydantic import NonNegativeInt, PositiveFloat, PositiveInt

from muster.core.types import ConfigurationError
from muster.models.vision.json_file import Foreign, read_json

CONFIG, PREPROCESSOR = 'config.json', 'preprocessor_config.json'
IMAGENET = {'mean': (0.485, 0.456, 0.406), 'std': (0.229, 0.224, 0.225)}
SOFTMAX_HEADS = ('detr', 'yolos', 'table-transformer')
"""The model types whose last class means that there is no object."""
UNCROPPED_SIDE = 384
"""[pixels] from which ConvNeXt's processor ignores `crop_pct`."""
_REMEDY = 'export the model again'
_Values = float | tuple[float] | tuple[float, float, float]


class _Timm(Foreign):
    input_size: tuple[PositiveInt, PositiveInt, PositiveInt]
    crop_pct: PositiveFloat = 1.0
    mean: _Values
    std: _Values


class Config(Foreign):
    """The keys of `config.json` that a ladder needs."""

    model_type: str = ''
    id2label: dict[NonNegativeInt, str] | None = None
    label_names: list[str] | None = None
    num_classes: NonNegativeInt = 0
    pretrained_cfg: _Timm | None = None
    """These three are timm's."""

    def labels(self) -> tuple[str, ...]:
        """Return the names by number. A number without one is its own name."""
        names = self.id2label or dict(enumerate(self.label_names or ()))
        count = max(names, default=self.num_classes - 1) + 1
        if count > len(names) + 100_000:
            raise ConfigurationError(
                f'{CONFIG} has {count} classes, most without a name; {_REMEDY}'
            )
        return tuple(names.get(number, str(number)) for number in range(count))

    def decoder(self, outputs: dict[str, tuple[int, ...]]) -> str | None:
        """Return the decoder for outputs of these shapes, in which 0 is a dynamic size."""
        logits = outputs.get('logits', ())
        if logits and 'pred_boxes' in outputs:
            surplus = logits[-1] - len(self.labels())
            has_no_object = surplus == 1 if surplus in (0, 1) else self.model_type in SOFTMAX_HEADS
            return 'detr' if has_no_object else 'rt_detr'
        return 'classes' if len(logits) == 2 else None


class _Size(Foreign):
    height: PositiveInt | None = None
    width: PositiveInt | None = None
    shortest_edge: PositiveInt | None = None
    max_height: PositiveInt | None = None
    max_width: PositiveInt | None = None


class _Processor(Foreign):
    image_processor_type: str = ''
    feature_extractor_type: str = ''
    size: _Size | PositiveInt | tuple[PositiveInt, PositiveInt] | None = None
    crop_size: _Size | PositiveInt | tuple[PositiveInt, PositiveInt] | None = None
    crop_pct: PositiveFloat | None = None
    do_center_crop: bool | None = None
    do_rescale: bool = True
    rescale_factor: PositiveFloat = 1 / 255
    do_normalize: bool | None = None
    do_flip_channel_order: bool = False
    image_mean: _Values | None = None
    image_std: _Values | None = None


def read_config(folder: Path) -> Config:
    """Raises ConfigurationError if the folder's `config.json` cannot be used."""
    return read_json(folder / CONFIG, Config, _REMEDY)


def read_preprocess(folder: Path, config: Config, is_detector: bool) -> dict[str, Any]:
    """Return keys of a ladder's `preprocess`. There is no `size` if the model takes any."""
    if (timm := config.pretrained_cfg) and not (folder / PREPROCESSOR).exists():
        return {
            'size': f'{timm.input_size[2]}x{timm.input_size[1]}',
            'resize': 'crop',
            'crop_share': min(1.0, timm.crop_pct),
            'mean': _three(timm.mean),
            'std': _three(timm.std),
        }
    remedy = "copy it from the model's page on Hugging Face"
    processor = read_json(folder / PREPROCESSOR, _Processor, remedy)
    settings = _geometry(processor, is_detector)
    settings['scale'] = processor.rescale_factor if processor.do_rescale else 1.0
    if processor.do_flip_channel_order:
        settings['channels'] = 'bgr'
    kind = processor.image_processor_type or processor.feature_extractor_type
    normalises = processor.do_normalize
    if normalises is None:
        normalises = processor.image_mean is not None and not kind.startswith('RTDetr')
    if normalises:
        for key, given in (('mean', processor.image_mean), ('std', processor.image_std)):
            settings[key] = IMAGENET[key] if given is None else _three(given)
    return settings


def _geometry(processor: _Processor, is_detector: bool) -> dict[str, Any]:
    size, crop = processor.size, _sides(processor.crop_size)
    exact = _sides(size)
    edge = size.shortest_edge if isinstance(size, _Size) else exact and min(exact)
    if crop and processor.do_center_crop is not False:
        share = min(1.0, min(crop) / (edge or min(exact or crop)))
        return {'size': _text(crop), 'resize': 'crop', 'crop_share': share}
    if isinstance(size, _Size) and size.max_width and size.max_height:
        return {'size': _text((size.max_width, size.max_height)), 'resize': 'stretch'}
    if is_detector and (isinstance(size, int) or not exact):
        return {'resize': 'keep_aspect'}
    sides = exact or ((edge, edge) if edge else None)
    if sides is None:
        return {}
    if processor.crop_pct and min(sides) < UNCROPPED_SIDE:
        return {'size': _text(sides), 'resize': 'crop', 'crop_share': min(1.0, processor.crop_pct)}
    return {'size': _text(sides), 'resize': 'stretch' if exact or processor.crop_pct else 'crop'}


def _sides(size: _Size | int | tuple[int, int] | None) -> tuple[int, int] | None:
    """Return the width and the height, if both are stated."""
    if isinstance(size, _Size):
        return (size.width, size.height) if size.width and size.height else None
    return (size, size) if isinstance(size, int) else size and (size[1], size[0])


def _text(sides: tuple[int, int]) -> str:
    return f'{sides[0]}x{sides[1]}'


def _three(values: _Values) -> tuple[float, ...]:
    return (values * 3)[:3] if isinstance(values, tuple) else (values,) * 3
