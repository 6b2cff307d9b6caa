# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the preprocessing and the decoder of an exported model. The user's options come first,
then the export's own description, then what is usual for the decoder.

- A Hugging Face detector gets `detr` (DETR, YOLOS), or `rt_detr` for a head without a no-object
  class. Its labels come from `config.json`, and its preprocessing from `preprocessor_config.json`.
  The size is 640x480 if it takes any.
- A Hugging Face or timm classifier gets `classes`. timm states the preprocessing in `config.json`.
- A feature extractor, such as DINOv2, gets no decoder.
- An Ultralytics `.onnx` file gets `yolo` with a letterbox, `ultralytics_rt_detr` or `classes`, by
  its head. Another head is refused. Its labels and its size come from its metadata.
- Any other file needs `--decoder`. It gets ImageNet's mean and deviation for `detr` and `classes`,
  and otherwise pixels from 0 to 1.

Pictures are always resized bilinearly. The command's options override the export. A decoder of
your own is copied into the folder. The categories of `--labels` are matched by name, or by the
part of a class's name before a comma, and its files by `file_name`.
"""

from __future__ import annotations

import ast
from collections.abc import Mapping
from pathlib import Path
from typing import Any

import yaml
from pydantic import ValidationError

from muster.core.types import ConfigurationError
from muster.models.building.hugging_face import CONFIG, IMAGENET, read_config, read_preprocess
from muster.models.building.onnx_files import read_inputs
from muster.models.building.options import BuildOptions
from muster.models.serving.onnx_weights import read_graph
from muster.models.vision.decoders import find_decoder
from muster.models.vision.json_file import first_mistake
from muster.models.vision.pipeline import PipelineSettings
from muster.models.vision.settings import DecoderEntry, PreprocessEntry

USUAL_SIZE = '640x480'
NO_DECODER = 'none'
MIN_SCORES = {'detr': 0.7, 'yolo': 0.25, 'ultralytics_rt_detr': 0.25, 'classes': 0.1}
USUAL_PREPROCESS: Mapping[str | None, Mapping[str, Any]] = {
    'yolo': {'resize': 'letterbox'},
    'detr': {'resize': 'keep_aspect', **IMAGENET},
    'classes': {'size': '224x224', 'resize': 'crop', 'crop_share': 0.875, **IMAGENET},
}
YOLO_TASKS = {'detect': 'yolo', 'classify': 'classes'}
YOLO_HEADS = {
    **dict.fromkeys(('Detect', 'v10Detect', 'WorldDetect', 'YOLOEDetect'), 'yolo'),
    'RTDETRDecoder': 'ultralytics_rt_detr',
    'Classify': 'classes',
}


def find_model(path: Path) -> Path:
    """Return the ONNX file of an exported folder, or the path itself if it is a file."""
    if not path.is_dir():
        return path
    found = sorted([*path.glob('*.onnx'), *path.glob('onnx/*.onnx')])
    usual = [one for one in found if one.name == 'model.onnx']
    if usual or len(found) == 1:
        return (usual or found)[0]
    if found:
        raise ConfigurationError(
            f'{path} has {", ".join(one.name for one in found)}; give one of these files as MODEL'
        )
    raise ConfigurationError(
        f'{path} has no ONNX file; export the model first: optimum-cli export onnx --model NAME '
        'FOLDER'
    )


def read_pipeline(options: BuildOptions) -> PipelineSettings:
    """Return what the full rung does around its model. Raises ConfigurationError."""
    decoder, labels, preprocess = _described(options)
    fixed = fixed_geometry(options.model)
    preprocess = {'size': USUAL_SIZE, **preprocess, **fixed}
    if 'size' in fixed and preprocess.get('resize') == 'keep_aspect':
        preprocess['resize'] = 'stretch'
    try:
        preprocess |= {key: yaml.safe_load(value) for key, value in options.preprocess.items()}
        preprocess |= {'size': options.size} if options.size else {}
        entry = PreprocessEntry(**preprocess)
    except (ValidationError, yaml.YAMLError) as error:
        why = first_mistake(error) if isinstance(error, ValidationError) else 'a value is not YAML'
        raise ConfigurationError(
            f'preprocess has a mistake: {why}; write --size as 640x480, and --preprocess as '
            f'mean=[0.5,0.5,0.5] with one of {", ".join(PreprocessEntry.model_fields)}'
        ) from None
    if entry.channels == 'rgbd':
        raise ConfigurationError('photographs have no depth; write an rgbd ladder by hand')
    if decoder is None:
        return PipelineSettings(entry)
    find_decoder(decoder)
    if options.class_names:
        labels = _read_names(options.class_names)
    if not labels:
        raise ConfigurationError(
            f'{options.model} does not name its classes; list them in a text file, one in each '
            'line, and give that as --class-names'
        )
    min_score = MIN_SCORES.get(decoder, 0.5) if options.min_score is None else options.min_score
    return PipelineSettings(entry, DecoderEntry(name=decoder, labels=labels, min_score=min_score))


def fixed_geometry(model: Path) -> dict[str, Any]:
    """Return the keys of `preprocess` that a model's input dictates."""
    picture = next((one for one in read_inputs(model) if 'mask' not in one.name), None)
    if picture is None or picture.shape is None or len(picture.shape) != 4:
        raise ConfigurationError(
            f'{model} takes {picture or "only masks"}, which is no picture with four axes; give '
            '--samples as NumPy files'
        )
    is_last = picture.shape[3] == 3 and picture.shape[1] != 3
    height, width = picture.shape[1:3] if is_last else picture.shape[2:]
    fixed: dict[str, Any] = {'layout': 'nhwc'} if is_last else {}
    if height and width:
        fixed['size'] = f'{width}x{height}'
    if picture.dtype.kind != 'f':
        fixed |= {'scale': 1.0, 'mean': (0.0,) * 3, 'std': (1.0,) * 3}
    return fixed


def _described(options: BuildOptions) -> tuple[str | None, tuple[str, ...], dict[str, Any]]:
    """Return the decoder, the labels and keys of `preprocess`."""
    model, parent = read_graph(options.model), options.model.absolute().parent
    folder = parent.parent if parent.name == 'onnx' and not (parent / CONFIG).exists() else parent
    metadata = {one.key: one.value for one in model.metadata_props}

    def chosen(found: str | None) -> str | None:
        return None if options.decoder == NO_DECODER else options.decoder or found

    if 'names' in metadata:
        task = metadata.get('task', 'detect')
        if task not in YOLO_TASKS and not options.decoder:
            raise ConfigurationError(
                f'{options.model} is a YOLO model for the task {task}, which has no shipped '
                'decoder; give your own as --decoder FILE.py:FUNCTION'
            )
        head = metadata.get('head') or _unnamed_head(model, metadata)
        if head and head not in YOLO_HEADS and not options.decoder:
            raise ConfigurationError(
                f'{options.model} has the head {head}, but muster can read only '
                f'{", ".join(YOLO_HEADS)}; give a decoder as --decoder FILE.py:FUNCTION'
            )
        decoder = chosen(YOLO_HEADS.get(head) or YOLO_TASKS.get(task))
        resize = 'crop' if task == 'classify' else 'letterbox'
        resize = 'stretch' if decoder == 'ultralytics_rt_detr' else resize
        return decoder, *_from_yolo(options.model, metadata, resize)
    if (folder / CONFIG).exists():
        config = read_config(folder)
        outputs = {
            one.name: tuple(axis.dim_value for axis in one.type.tensor_type.shape.dim)
            for one in model.graph.output
        }
        preprocess = read_preprocess(folder, config, 'pred_boxes' in outputs)
        return chosen(config.decoder(outputs)), config.labels(), preprocess
    if not options.decoder:
        raise ConfigurationError(
            f'{options.model} does not say how its outputs are read; give its Hugging Face folder '
            f'with {CONFIG}, or --decoder classes, detr, rt_detr, yolo, none or FILE.py:FUNCTION'
        )
    return chosen(None), (), dict(USUAL_PREPROCESS.get(options.decoder, {}))


def _unnamed_head(model: Any, metadata: Mapping[str, str]) -> str:
    """Older exports name no head. RT-DETR shows in their description, or in its layers' names."""
    is_described = 'rtdetr' in metadata.get('description', '').lower().replace('-', '')
    has_layers = any('dec_bbox_head' in one.name for one in model.graph.node)
    return 'RTDETRDecoder' if is_described or has_layers else ''


def _from_yolo(
    model: Path, metadata: Mapping[str, str], resize: str
) -> tuple[tuple[str, ...], dict[str, Any]]:
    """Ultralytics writes Python literals: `names` by number, and `imgsz` as height and width."""
    preprocess = {'resize': resize}
    try:
        names = ast.literal_eval(metadata['names'])
        labels = tuple(str(names[number]) for number in range(len(names)))
        if 'imgsz' in metadata:
            height, width = ast.literal_eval(metadata['imgsz'])
            preprocess['size'] = f'{width}x{height}'
    except (ValueError, SyntaxError, TypeError, LookupError, RecursionError):
        raise ConfigurationError(
            f"the metadata of {model} must have names as {{0: 'person'}} and imgsz as [640, 640]; "
            'export the model again'
        ) from None
    return labels, preprocess


def _read_names(path: Path) -> tuple[str, ...]:
    try:
        return tuple(map(str.strip, path.read_text('utf-8-sig').strip().splitlines()))
    except (OSError, UnicodeError) as error:
        raise ConfigurationError(
            f'{path} cannot be read ({error}); give a UTF-8 file with one class in each line'
        ) from None
