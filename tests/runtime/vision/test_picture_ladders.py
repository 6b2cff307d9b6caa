# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A picture ladder takes picture files and gives detections, at any resolution."""

import time

import numpy as np
import pytest
from tiny_detector import DETR, encoded, scene, write_picture_ladder
from tiny_models import write_onnx

from muster.core.types import ConfigurationError
from muster.models.rollout.package import make_package, read_received, require_own_code
from muster.models.selection.governor import LATE
from muster.models.selection.signature import InputError
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.messages import Load
from muster.models.serving.picture_model import open_model
from muster.models.serving.respondent import Respondent
from muster.models.vision.pictures import compressed, from_depth, from_rgb, open_picture
from muster.models.vision.pipeline import PipelineSettings
from muster.models.vision.settings import PreprocessEntry

PERSON = [0.65, 0.55, 0.85, 0.95, 1.0, 1.0]
CAMERA = {'topic': 'image', 'neighbours': ['person']}


def rung(name='full', **fields):
    return {'name': name, 'model': 'detector.onnx', 'in_process': True, **fields}


def test_rungs_of_any_size_find_the_same_in_any_file(tmp_path):
    file = write_picture_ladder(tmp_path, rung(in_process=False), rung('small', size='16x12'))
    with Respondent(file) as ladder:
        pixels = scene(3)
        for picture in (from_rgb(pixels), encoded(pixels), encoded(scene(3, width=99), 'PNG')):
            assert ladder.ask(picture).outputs['detections'] == pytest.approx(
                np.array([PERSON]), abs=0.01
            )
            assert ladder.ask_rung('small', (picture,))[0][0] == pytest.approx(
                np.array([PERSON]), abs=0.01
            )
        for number in range(60):
            answer = ladder.ask(from_rgb(scene() + number))
            assert (answer.rung, answer.values[0].shape) == ('full', (0, 6))
        for broken in (encoded(pixels)[:-200], np.zeros(50, np.uint8)):
            with pytest.raises(InputError, match='JPEG'):
                ladder.ask(broken)
        assert ladder.governor.name == 'full'


def test_a_users_decoder_gets_the_outputs_by_name(tmp_path):
    (tmp_path / 'own.py').write_text(
        'def read(output):\n'
        "    count = (output.tensors['logits'][0, :, 1] > 0).sum()\n"
        '    return [(0, 0, output.width / 2, output.height, 0.9, 0)] * count\n'
    )
    decoder = {'name': 'own.py:read', 'labels': ['person']}
    with Respondent(write_picture_ladder(tmp_path, decoder=decoder)) as ladder:
        assert ladder.ask(encoded(scene())).values[0].shape == (0, 6)
        (rows,) = ladder.ask(encoded(scene(0, 3))).values
    assert rows == pytest.approx(np.array([[0, 0, 0.5, 1, 0.9, 0]] * 2))


def test_scores_that_are_not_numbers_are_no_empty_result(tmp_path):
    write_onnx(
        tmp_path / 'broken.onnx',
        """m (float[1, 3, 48, 64] x) => (float[1, 4, 3] logits, float[1, 4, 4] pred_boxes) {
            least = ReduceMin<keepdims = 0>(x) ratio = Div(least, least)
            logits = Mul(ratio, ones) pred_boxes = Identity(boxes) }""",
        ones=np.ones((1, 4, 3), np.float32),
        boxes=np.ones((1, 4, 4), np.float32),
    )
    with Respondent(
        write_picture_ladder(tmp_path, rung('broken', model='broken.onnx'), rung())
    ) as ladder:
        answer = ladder.ask(from_rgb(scene(3)))
    assert (answer.rung, len(answer.values[0])) == ('full', 1)


@pytest.mark.parametrize(
    ('fields', 'words'),
    [
        ({'decoder': {'name': 'yolo', 'labels': ['a', 'b']}}, r'yolo.*logits \[1, 4, 3\]'),
        ({'decoder': {'name': 'detr', 'labels': ['a']}}, r'1 labels.*\[1, queries, 2\]'),
        ({'decoder': {'name': 'dter', 'labels': ['a']}}, 'detr, rt_detr'),
        ({'preprocess': {'size': '64x48', 'layout': 'nhwc'}}, 'fails on its sample'),
        ({'preprocess': {'size': '64 by 48'}}, 'size'),
        ({'preprocess': None}, 'needs `preprocess`'),
        ({'sample': 'absent.jpg'}, 'absent.jpg'),
        ({'sample': 'detector.onnx'}, 'no whole picture'),
        ({'camera': {'topic': 'image', 'neighbours': ['persons']}}, "'persons'.*person"),
        ({'camera': CAMERA, 'last_good_s': 1}, 'last_good_s'),
        ({'rungs': [rung(every=2)]}, 'needs a `camera`'),
        ({'rungs': [rung(recall=0.4)], 'min_recall': 0.5}, 'min_recall'),
    ],
)
def test_a_mistake_is_named_when_the_ladder_is_loaded(tmp_path, fields, words):
    with pytest.raises(ConfigurationError, match=words):
        Respondent(write_picture_ladder(tmp_path, **fields))


def test_a_model_of_a_fixed_size_names_both_shapes(tmp_path):
    write_onnx(
        tmp_path / 'fixed.onnx', 'm (float[1, 3, 8, 8] x) => (float[1, 3, 8, 8] y) { y = Neg(x) }'
    )
    with pytest.raises(ConfigurationError, match=r'\[1, 3, 8, 8\].*\[1, 3, 48, 64\]'):
        Respondent(write_picture_ladder(tmp_path, rung(model='fixed.onnx')))


def test_a_rung_that_finds_too_little_gets_the_safe_speed(tmp_path):
    rungs = rung(recall=0.9), rung('tiny', recall=0.3, speed_factor=0.6, every=3)
    file = write_picture_ladder(tmp_path, *rungs, min_recall=0.5, camera=CAMERA)
    with Respondent(file) as ladder:
        assert [one.rung.speed_factor for one in ladder.rungs] == [1.0, 0.0]
        assert [ladder.governor.deadline_s(n) for n in (0, 1)] == [5.0, 15.0]


def test_depth_is_a_fourth_channel_also_after_compression(tmp_path):
    write_onnx(
        tmp_path / 'same.onnx',
        'm (float[1, 6, 8, 4] x) => (float[1, 6, 8, 4] y) { y = Identity(x) }',
    )
    preprocess = {'size': '8x6', 'channels': 'rgbd', 'layout': 'nhwc'}
    file = write_picture_ladder(
        tmp_path, rung(model='same.onnx'), preprocess=preprocess, decoder=None
    )
    picture, depth = from_rgb(scene()), from_depth(np.full((60, 80), 2.345))
    with Respondent(file) as ladder:
        for inputs in ((picture, depth), (compressed(picture), compressed(depth, True))):
            assert ladder.ask(*inputs).values[0][0, 3, 3] == pytest.approx(
                [90 / 255] * 3 + [2.345]
            )
    assert open_picture(compressed(picture)).format == 'JPEG'


def test_a_call_is_abandoned_at_its_deadline(tmp_path):
    """The model repeats a product millions of times if its picture is light grey."""
    model = write_onnx(
        tmp_path / 'slow.onnx',
        """m (float[1, 3, 2, 2] x) => (float[200, 200] y) {
            most = ReduceMax<keepdims = 0>(x) off = Sub(most, light) far = Abs(off)
            near = Sub(margin, far) times = Mul(near, many)
            some = Relu(times) count = Cast<to = 7>(some)
            y = Loop(count, , unit) <body = step (int64 i, bool go, float[200, 200] a)
                => (bool on, float[200, 200] b) { on = Identity(go) b = MatMul(a, a) }> }""",
        light=np.float32(250 / 255),
        margin=np.float32(0.01),
        many=np.float32(1e9),
        unit=np.eye(200, dtype=np.float32),
    )
    loaded = open_model(
        Load(model, deadline_s=0.5, pipeline=PipelineSettings(PreprocessEntry(size='2x2')))
    )
    began = time.monotonic()
    reply = loaded.answer((from_rgb(scene() + 160),))
    assert reply.trouble == LATE and reply.ended_at >= began + 0.5
    assert loaded.answer((from_rgb(scene()),)).values


def test_a_version_carries_its_sample_but_no_code_and_no_other_camera(tmp_path):
    (tmp_path / 'photo.jpg').write_bytes(encoded(scene(1)).tobytes())
    file = write_picture_ladder(tmp_path, sample='photo.jpg', camera=CAMERA)
    (scratch := tmp_path / 'version').mkdir()
    package, own = make_package(file, scratch), read_ladder(file)[0]
    received = read_received(package.ladder_file, package.version)
    require_own_code(received, own)
    (scratch / 'detector.onnx').symlink_to(tmp_path / 'detector.onnx')
    with Respondent(package.ladder_file) as ladder:
        assert ladder.rungs[0].loaded.outputs == ((1, 6),)
    for fields in ({'decoder': DETR['decoder'] | {'name': 'os:system'}}, {'camera': None}):
        other = read_ladder(write_picture_ladder(tmp_path, **({'camera': CAMERA} | fields)))[0]
        with pytest.raises(ConfigurationError, match='on the robots'):
            require_own_code(other, own)
