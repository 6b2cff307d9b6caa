# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Generated photographs with labels, and an exported folder for `tiny_detector`."""

import json

from tiny_detector import CENTRES, encoded, scene, write_detector


def write_export(folder, **processor):
    folder.mkdir()
    write_detector(folder / 'model.onnx')
    config = {'model_type': 'detr', 'id2label': {'1': 'person', '0': 'crate'}}
    processor = processor or {'size': {'shortest_edge': 800, 'longest_edge': 1333}}
    (folder / 'config.json').write_text(json.dumps(config))
    (folder / 'preprocessor_config.json').write_text(json.dumps(processor))
    return folder


def write_photographs(folder, count=8):
    """Each shows one person. Returns the labels, which number the classes unlike the model."""
    folder.mkdir()
    coco = {'images': [], 'annotations': [], 'categories': [{'id': 7, 'name': 'Person'}]}
    for number in range(count):
        (folder / f'{number}.jpg').write_bytes(encoded(scene(number % 4)).tobytes())
        x, y = CENTRES[number % 4]
        box = [160 * x - 16, 120 * y - 24, 32, 48]
        coco['images'].append(
            {'id': number, 'file_name': f'{number}.jpg', 'width': 160, 'height': 120}
        )
        coco['annotations'].append({'image_id': number, 'category_id': 7, 'bbox': box})
    (labels := folder.with_suffix('.json')).write_text(json.dumps(coco))
    return labels
