# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the builder reads from exports, photographs and labels."""

import json

import numpy as np
import onnx
import pytest
from photo_sets import write_export, write_photographs
from PIL import Image
from tiny_models import write_onnx

from muster.core.types import ConfigurationError
from muster.models.building.exports import find_model, read_pipeline
from muster.models.building.hugging_face import Config, read_preprocess
from muster.models.building.options import BuildOptions
from muster.models.vision.photographs import read_photographs
from muster.models.vision.pictures import size_of
from muster.models.vision.recall import Tally, against_labels, against_rung
from muster.models.vision.settings import DecoderEntry

HALVES = {'image_mean': [0.5] * 3, 'image_std': [0.5] * 3}
PROCESSORS = {
    'resnet': (
        {'size': 224, 'crop_pct': 0.875},
        {'size': '224x224', 'resize': 'crop', 'crop_share': 0.875},
    ),
    'vit': (
        {'size': 224, **HALVES},
        {'size': '224x224', 'resize': 'stretch', 'mean': (0.5,) * 3, 'std': (0.5,) * 3},
    ),
    'dinov2': (
        {'size': {'shortest_edge': 256}, 'crop_size': {'height': 224, 'width': 224}},
        {'size': '224x224', 'resize': 'crop', 'crop_share': 0.875},
    ),
    'rt_detr': (
        {'size': {'height': 480, 'width': 640}, 'do_normalize': False, **HALVES},
        {'size': '640x480', 'resize': 'stretch'},
    ),
    'old_detr': ({'size': 800, 'max_size': 1333}, {'resize': 'keep_aspect'}),
}
DETR = DecoderEntry(name='detr', labels=('crate', 'person'), min_score=0.7)


@pytest.mark.parametrize('name', PROCESSORS)
def test_preprocessing_follows_the_image_processor(tmp_path, name):
    given, wanted = PROCESSORS[name]
    (tmp_path / 'preprocessor_config.json').write_text(json.dumps(given))
    assert read_preprocess(tmp_path, Config(), 'detr' in name) == {**wanted, 'scale': 1 / 255}


@pytest.mark.parametrize(
    ('kind', 'outputs', 'decoder'),
    [
        ('unheard_of', {'logits': (0, 0, 3), 'pred_boxes': (0, 0, 4)}, 'detr'),
        ('unheard_of', {'logits': (0, 0, 2), 'pred_boxes': (0, 0, 4)}, 'rt_detr'),
        ('yolos', {'logits': (0, 0, 0), 'pred_boxes': (0, 0, 4)}, 'detr'),
        ('vit', {'logits': (0, 2)}, 'classes'),
        ('dinov2', {'last_hidden_state': (0, 0, 384)}, None),
    ],
)
def test_the_decoder_follows_the_outputs(kind, outputs, decoder):
    assert Config(model_type=kind, id2label={0: 'a', 1: 'b'}).decoder(outputs) == decoder


def test_yolo_names_its_classes_and_size_itself(tmp_path):
    graph = 'g (float[1, 3, h, w] images) => (float[1, 3, h, w] output0) {output0 = Relu(images)}'
    options = BuildOptions(write_onnx(tmp_path / 'yolo.onnx', graph))
    with pytest.raises(ConfigurationError, match='does not say how its outputs are read'):
        read_pipeline(options)
    model = onnx.load(options.model)
    metadata = {'names': "{0: 'person', 1: 'cat'}", 'imgsz': '[384, 640]', 'task': 'detect'}
    onnx.helper.set_model_props(model, metadata)
    onnx.save(model, options.model)
    read = read_pipeline(options)
    assert (read.preprocess.size, read.preprocess.resize) == ('640x384', 'letterbox')
    assert read.decoder == DecoderEntry(name='yolo', labels=('person', 'cat'), min_score=0.25)

    def with_metadata(**more):
        onnx.helper.set_model_props(model, metadata | more)
        onnx.save(model, options.model)
        read = read_pipeline(options)
        return read.decoder.name, read.preprocess.resize

    assert with_metadata(head='v10Detect') == ('yolo', 'letterbox')
    assert with_metadata(head='RTDETRDecoder') == ('ultralytics_rt_detr', 'stretch')
    assert with_metadata(description='Ultralytics rtdetr-l model')[0] == 'ultralytics_rt_detr'
    with pytest.raises(ConfigurationError, match=r'head NewDecoder.*--decoder'):
        with_metadata(head='NewDecoder')


@pytest.mark.parametrize(
    ('file', 'text', 'words'),
    [
        ('config.json', '{"id2label": {"x": "a"}}', 'id2label.x.*export the model again'),
        ('config.json', '{}', '--class-names'),
        ('preprocessor_config.json', '{"size":', 'is not JSON'),
        ('preprocessor_config.json', '{"image_mean": 0, "image_std": 0}', 'std.0'),
    ],
)
def test_a_damaged_export_is_named(tmp_path, file, text, words):
    (write_export(tmp_path / 'export') / file).write_text(text)
    with pytest.raises(ConfigurationError, match=words):
        read_pipeline(BuildOptions(find_model(tmp_path / 'export')))


def test_labels_are_matched_by_name(tmp_path):
    labels = write_photographs(tmp_path / 'photos')
    read = read_photographs(tmp_path / 'photos', 2, labels, DETR.labels)
    assert read.classes == {1}
    assert read.objects[1] == pytest.approx(np.array([[0.65, 0.05, 0.85, 0.45, 1, 1]]))
    with pytest.raises(ConfigurationError, match=r'no category .*\(Person\).*\(cat\)'):
        read_photographs(tmp_path / 'photos', 2, labels, ['cat'])


@pytest.mark.parametrize('names', [['cat', 'person, human'], ['person, statue', 'person']])
def test_a_name_with_synonyms_is_matched_by_the_first(tmp_path, names):
    labels = write_photographs(tmp_path / 'photos', 1)
    assert read_photographs(tmp_path / 'photos', 1, labels, names).classes == {1}


def test_a_phone_picture_is_turned_and_shrunk_and_a_broken_one_is_named(tmp_path):
    exif = Image.Exif()
    exif[0x0112] = 6
    Image.new('RGB', (3840, 200)).save(tmp_path / 'IMG.JPG', exif=exif)
    assert size_of(read_photographs(tmp_path, 9).photographs[0].data) == (100, 1920)
    (tmp_path / 'cut.jpg').write_bytes((tmp_path / 'IMG.JPG').read_bytes()[:2000])
    with pytest.raises(ConfigurationError, match=r'cut\.jpg cannot be read.*remove or replace'):
        read_photographs(tmp_path, 9)


def test_each_object_is_found_once_and_a_crowd_is_neither_missed_nor_invented():
    labels = np.array([[0, 0, 0.2, 0.5, 1, 1], [0.3, 0, 0.4, 0.5, 1, 1], [0.5, 0, 1, 1, 0, 1]])
    found = np.array([[0, 0, 0.2, 0.5, 0.9, 1]] * 2 + [[0.6, 0, 0.7, 0.5, 0.9, 1]])
    assert against_labels([found], [labels], DETR, [1]) == Tally(found=1, lost=1, invented=1)


def test_without_labels_only_the_surplus_of_marginal_boxes_is_lost():
    marginal, clear, nothing = (
        np.array([[0, 0, 1, 1, 0.72, 1]]),
        np.array([[0, 0, 1, 1, 0.99, 1]]),
        np.empty((0, 6)),
    )
    full, lower = [marginal, nothing, marginal, clear], [nothing, marginal, nothing, nothing]
    assert against_rung(lower, full, DETR, [1]) == Tally(found=0, lost=2, invented=0)
