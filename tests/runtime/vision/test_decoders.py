# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each export format gives the same boxes, whatever was done to the picture before."""

import numpy as np
import pytest
from PIL import Image

from muster.models.vision.decoders import DECODERS, ModelOutput
from muster.models.vision.preprocess import prepare
from muster.models.vision.settings import PreprocessEntry

WIDTH, HEIGHT = 200, 100
FOUND = [[40, 10, 80, 90, 0.9, 2], [40, 10, 80, 90, 0.8, 0]]
"""Two things of different classes in one place."""


def anchors():
    """Centre, size and three class scores; the second is a weaker copy of the first."""
    table = np.zeros((400, 7))
    table[:3] = (
        (60, 50, 40, 80, 0, 0, 0.9),
        (61, 50, 40, 80, 0, 0, 0.7),
        (60, 50, 40, 80, 0.8, 0, 0),
    )
    return table


def queries(logit):
    scores = np.array([[1e-9, 1e-9, 0.9], [0.8, 1e-9, 1e-9], [0.01, 0.01, 0.01]])
    boxes = np.tile([0.3, 0.5, 0.2, 0.8], (1, 3, 1))
    return {'pred_boxes': boxes, 'logits': logit(scores)[None]}


EXPORTS = {
    'yolo v8': {'output0': anchors().T[None]},
    'yolo v5': {'output0': np.insert(anchors(), 4, 0.5, axis=1)[None] * [1, 1, 1, 1, 1, 2, 2, 2]},
    'yolo rows': {'output0': np.array([[*FOUND, [0] * 6]])},
    'detr': queries(lambda p: np.log(np.column_stack((p, 1 - p.sum(axis=1))))),
    'rt_detr': queries(lambda p: np.log(p / (1 - p))),
    'ultralytics_rt_detr rows': {
        'output0': np.array([[(0.3, 0.5, 0.2, 0.8, *one[4:]) for one in FOUND]])
    },
    'ultralytics_rt_detr scores': {
        'output0': (anchors()[[0, 2]] / [200, 100, 200, 100, 1, 1, 1])[None]
    },
}


@pytest.mark.parametrize('export', EXPORTS)
def test_a_decoder_finds_each_thing_once(export):
    rows = DECODERS[export.split()[0]](ModelOutput(EXPORTS[export], WIDTH, HEIGHT, 3, 0.5))
    assert rows[rows[:, 4] >= 0.5] == pytest.approx(np.array(FOUND), abs=1e-3)


def test_yolo_keeps_two_people_who_overlap_as_ultralytics_does():
    table = anchors()
    table[1, 0] = 70  # an intersection over union of 0.6
    rows = DECODERS['yolo'](ModelOutput({'output0': table.T[None]}, WIDTH, HEIGHT, 3, 0.5))
    assert rows[rows[:, 5] == 2, 0].tolist() == [40, 50]


@pytest.mark.parametrize('export', ['yolo v8', 'yolo v5', 'detr', 'rt_detr'])
@pytest.mark.parametrize('decoder', DECODERS)
def test_the_wrong_number_of_labels_is_refused(export, decoder):
    with pytest.raises(ValueError, match='needs'):
        DECODERS[decoder](ModelOutput(EXPORTS[export], WIDTH, HEIGHT, 9, 0.5))


@pytest.mark.parametrize('scores', [np.log([[0.1, 0.7, 0.2]]), np.array([0.1, 0.7, 0.2])])
def test_a_classifier_may_give_logits_or_probabilities(scores):
    best = DECODERS['classes'](ModelOutput({'y': scores}, WIDTH, HEIGHT, 3, 0.5))[0]
    assert best == pytest.approx([0, 0, WIDTH, HEIGHT, 0.7, 1])


def test_an_odd_margin_is_cropped_as_hugging_face_does():
    picture = Image.fromarray(np.tile(np.arange(7, dtype=np.uint8), (4, 1)))
    prepared = prepare(picture, PreprocessEntry(size='4x4', resize='crop', scale=1))
    assert prepared.tensor[0, 0, 0].tolist() == [1, 2, 3, 4]


@pytest.mark.parametrize('layout', ['nchw', 'nhwc'])
@pytest.mark.parametrize('resize', ['stretch', 'letterbox', 'crop', 'keep_aspect'])
@pytest.mark.parametrize('shape', [(300, 500), (500, 300)])
def test_a_box_in_the_tensor_leads_back_to_its_place_in_the_picture(resize, layout, shape):
    pixels = np.zeros((*shape, 3), np.uint8)
    pixels[int(0.4 * shape[0]) : int(0.6 * shape[0]), int(0.35 * shape[1]) : shape[1] // 2, 0] = (
        255
    )
    settings = PreprocessEntry(
        size='160x160',
        resize=resize,
        layout=layout,
        channels='bgr',
        mean=(0, 0, 0.5),
        std=(1, 1, 0.25),
    )
    prepared = prepare(Image.fromarray(pixels), settings)
    red = prepared.tensor[0, 2] if layout == 'nchw' else prepared.tensor[0, ..., 2]
    assert (red.min(), red.max()) == pytest.approx((-2, 2))
    assert red.size == pytest.approx(160**2, rel=0.01)
    rows, columns = np.nonzero(red > 0.5)
    box = np.float32([columns.min(), rows.min(), columns.max() + 1, rows.max() + 1])
    assert prepared.in_picture(box) == pytest.approx([0.35, 0.4, 0.5, 0.6], abs=0.015)


@pytest.mark.parametrize(
    ('decoder', 'tensors', 'cause'),
    [
        ('yolo', EXPORTS['ultralytics_rt_detr rows'], 'ultralytics_rt_detr'),
        ('yolo', EXPORTS['ultralytics_rt_detr scores'], 'needs'),
        ('yolo', {'output0': (anchors() / [200, 100, 200, 100, 1, 1, 1]).T[None]}, 'shares'),
        ('yolo', {'output0': np.array([[[60, 50, 40, 80, 0.9, 2]]])}, 'left, top'),
        ('ultralytics_rt_detr', EXPORTS['yolo rows'], 'pixels'),
        ('detr', EXPORTS['detr'] | {'pred_boxes': anchors()[None, :3, :4]}, 'pixels'),
    ],
)
def test_boxes_in_another_unit_or_order_are_refused(decoder, tensors, cause):
    with pytest.raises(ValueError, match=cause):
        DECODERS[decoder](ModelOutput(tensors, WIDTH, HEIGHT, 3, 0.5))
