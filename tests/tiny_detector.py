# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A generated detector with DETR's outputs, which finds a red patch in one of four quarters."""

import io

import numpy as np
from PIL import Image
from tiny_models import write_ladder, write_onnx

CENTRES = (0.25, 0.25), (0.75, 0.25), (0.25, 0.75), (0.75, 0.75)
GRAPH = """detector (float[batch, channels, height, width] pixel_values)
    => (float[batch, 4, 3] logits, float[1, 4, 4] pred_boxes) {
    redness = Conv(pixel_values, red)
    coarse = Resize<mode = "linear">(redness, , , grid)
    column = Reshape(coarse, queries)
    scaled = Mul(column, gain)
    logits = Add(scaled, bias)
    pred_boxes = Identity(boxes)
}"""
DETR = {
    'preprocess': {'size': '64x48'},
    'decoder': {'name': 'detr', 'labels': ['crate', 'person']},
}


def write_detector(path):
    return write_onnx(
        path,
        GRAPH,
        red=np.float32([1, -1, 0]).reshape(1, 3, 1, 1),
        grid=np.int64([1, 1, 2, 2]),
        queries=np.int64([-1, 4, 1]),
        gain=np.float32([0, 20, 0]),
        bias=np.float32([-10, -10, 0]),
        boxes=np.float32([[(*centre, 0.2, 0.4) for centre in CENTRES]]),
    )


def write_picture_ladder(folder, *rungs, **fields):
    write_detector(folder / 'detector.onnx')
    rungs = rungs or ({'name': 'full', 'model': 'detector.onnx', 'in_process': True},)
    return write_ladder(folder, 'people', *rungs, **(DETR | fields))


def scene(*quarters, width=160, height=120):
    """Grey pixels, with a person in each of these quarters."""
    pixels = np.full((height, width, 3), 90, np.uint8)
    for quarter in quarters:
        top, left = quarter // 2 * height // 2, quarter % 2 * width // 2
        pixels[top : top + height // 2, left : left + width // 2] = (255, 0, 0)
    return pixels


def encoded(pixels, kind='JPEG'):
    file = io.BytesIO()
    Image.fromarray(pixels).save(file, kind)
    return np.frombuffer(file.getvalue(), np.uint8)
