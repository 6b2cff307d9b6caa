# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster model ladder` with photographs, and `muster check` on ladders."""

import json
from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
import yaml
from click.testing import CliRunner
from photo_sets import write_export, write_photographs
from tiny_detector import DETR, encoded, scene, write_picture_ladder
from tiny_models import write_encoder, write_onnx

from muster.cli.main import cli
from muster.models.building import picture_ladder
from muster.models.building.recalls import with_recalls
from muster.models.serving.ladder_file import read_ladder
from muster.models.serving.respondent import Respondent

CAMERA = {'topic': 'camera/image_raw', 'neighbours': ['person'], 'mount': {'height': 1.0}}


@pytest.fixture(autouse=True)
def _in_scratch(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)


def muster(words):
    return CliRunner().invoke(cli, words.split())


@pytest.mark.slow
def test_an_export_and_photographs_become_a_ladder_that_finds_people(monkeypatch):
    write_export(Path('people'))
    labels, measure = write_photographs(Path('photos')), picture_ladder.measure

    def scripted(models, requests, pipelines):
        """These models take microseconds. Time them by their pixels; the small one misses some."""
        results = measure(models, requests, pipelines=pipelines)
        for name, one in results.items():
            seconds = 1e-6 * np.prod(pipelines[name].preprocess.pixels)
            outputs = [(x[: int(n > 1 or seconds > 0.1)],) for n, (x,) in enumerate(one.outputs)]
            results[name] = replace(one, seconds=[float(seconds)], outputs=outputs)
        return results

    monkeypatch.setattr(picture_ladder, 'measure', scripted)
    monkeypatch.setattr(picture_ladder, 'SCALES', (0.5,))
    monkeypatch.setattr(picture_ladder, 'quantise', lambda *_, **__: [])
    done = muster(
        'model ladder people --samples photos --labels photos.json --camera camera/image_raw '
        '--neighbours person --min-recall 0.5 --deadline 5'
    )
    assert done.exit_code == 0, done.output
    file = Path('people_ladder/people.yaml')
    ladder, _ = read_ladder(file)
    assert [(x.name, x.size, x.every, x.recall, x.speed_factor) for x in ladder.rungs] == [
        ('full', None, 1, 1.0, 1.0),
        ('at_320x240', '320x240', 1, 0.667, 0.67),
        ('at_320x240_every_2', '320x240', 2, 0.667, 0.34),
    ]
    assert (ladder.camera.max_age_s, ladder.min_recall, ladder.sample) == (20.4, 0.5, 'sample.jpg')
    content = yaml.safe_load(file.read_text())
    assert content['safe_speed_factor'] == 0
    file.write_text(
        yaml.safe_dump(content | {'rungs': [content['rungs'][1] | {'in_process': True}]})
    )
    with Respondent(file) as served:
        (rows,) = served.ask(encoded(scene(3))).values
    assert rows[:, [0, 1, 2, 3, 5]] == pytest.approx(np.array([[0.65, 0.55, 0.85, 0.95, 1]]))
    again = with_recalls(file, Path('photos'), labels, 200)
    assert (again.recall_basis, again.rungs[0].recall) == (ladder.recall_basis, 1.0)


@pytest.mark.slow
def test_a_model_that_only_claims_to_take_any_size_is_tried_at_its_own(monkeypatch):
    graph = """vit (float[n, c, h, w] x) => (float[n, 3] y) {
        placed = Add(x, positions) y = ReduceMean<axes = [2, 3], keepdims = 0>(placed) }"""
    write_onnx(Path('vit.onnx'), graph, positions=np.zeros((1, 3, 224, 224), np.float32))
    Path('names').write_text('red\ngreen\nblue')
    write_photographs(Path('photos'), 1)
    monkeypatch.setattr(picture_ladder, 'SCALES', (0.5,))
    monkeypatch.setattr(picture_ladder, 'quantise', lambda *_, **__: [])
    command = 'model ladder vit.onnx --samples photos --decoder classes --class-names names'
    assert 'leave --size out' in ' '.join(muster(f'{command} --size 320x240').output.split())
    done = muster(command)
    assert done.exit_code == 0, done.output
    assert 'leaving out 128x128' in done.output
    assert 'ONNXRuntimeError' not in Path('vit_ladder/report.md').read_text()


@pytest.mark.parametrize(
    ('more', 'words'),
    [
        ('--camera c --neighbours persons', 'the nearest are person'),
        ('--neighbours person', 'name its topic with --camera'),
        ('--size 640', 'write --size as 640x480'),
        ('--decoder none --camera c', 'neither classes nor boxes'),
        ('--decoder dert', 'choose classes, detr'),
        ('--distil', 'does not work with photographs'),
        ('--samples people/config.json --camera c', '--camera needs photographs'),
    ],
)
def test_a_wrong_option_is_refused_before_any_work(more, words):
    write_export(Path('people'))
    write_photographs(Path('photos'), 1)
    done = muster(f'model ladder people --samples photos {more}')
    assert done.exit_code == 2
    assert words in ' '.join(done.output.split())
    assert not Path('people_ladder').exists()


@pytest.mark.slow
def test_a_model_with_dynamic_axes_keeps_a_sample_of_the_median_size():
    write_encoder(Path('text.onnx'))
    Path('samples').mkdir()
    for length in (9, 2, 5):
        ones = np.ones((1, length), np.int64)
        np.savez(f'samples/{length}', ids=ones, mask=ones)
    assert muster('model ladder text.onnx --samples samples').exit_code == 0
    assert read_ladder(Path('text_ladder/text.yaml'))[0].sample == 'sample.npz'
    with np.load('text_ladder/sample.npz') as sample:
        assert sample['ids'].shape == sample['mask'].shape == (1, 5)


def findings(file):
    (report,) = json.loads(muster(f'check {file} --json').stdout)['files']
    return [(one['severity'], one['message']) for one in report['findings']]


@pytest.mark.parametrize(
    ('fields', 'severity', 'words'),
    [
        ({'preprocess': {'size': '64x48', 'layout': 'nhwc'}}, 'error', 'fails on its sample'),
        ({'preprocess': {'size': '64x48', 'layout': 'nhwc'}}, 'error', '48, 64, 3], so change'),
        ({'preprocess': {'size': '64x48', 'mean': [124, 116, 104]}}, 'warning', 'scale: 1'),
        ({'camera': CAMERA | {'topic': 'camera/depth/image_raw'}}, 'warning', 'camera.depth'),
        ({'decoder': DETR['decoder'] | {'name': 'rt_detr'}}, 'error', "decoder's name and labels"),
        ({'camera': CAMERA | {'neighbours': ['people']}}, 'error', 'the nearest are person'),
        ({'sample': 'detector.onnx'}, 'error', 'send a JPEG'),
        ({'camera': CAMERA | {'topic': 'camera/image-raw'}}, 'error', 'no ROS name'),
        ({'camera': CAMERA | {'topic': 'camera/camera_info'}}, 'error', 'carries no Image'),
        ({'camera': CAMERA | {'mount': None}}, 'warning', 'add `mount'),
        ({'camera': CAMERA | {'max_age_s': 4}}, 'warning', 'the robot stands'),
        ({'camera': CAMERA | {'max_age_s': 8}}, 'warning', 'half its speed'),
    ],
)
def test_check_names_cause_and_remedy(fields, severity, words):
    (found,) = findings(write_picture_ladder(Path(), **fields))
    assert found[0] == severity
    assert words in found[1]


def test_check_tries_the_ladders_of_a_team():
    assert findings(write_picture_ladder(Path(), camera=CAMERA)) == []
    robots = [{'name': 'r1', 'start': [0, 0, 0]}]
    world = {'name': 'hall', 'bounds': [-4, -4, 4, 4], 'places': {'a': {'x': 0, 'y': 0}}}
    team = {'team': 'lab', 'world': 'world.yaml', 'robots': robots, 'ladders': ['people.yaml']}
    Path('world.yaml').write_text(json.dumps(world))
    Path('team.yaml').write_text(json.dumps(team | {'skills': {'go_to': {}}}))
    before = findings('team.yaml')
    write_picture_ladder(Path(), decoder={'name': 'detr', 'labels': ['person']})
    (found,) = set(findings('team.yaml')) - set(before)
    assert found[0] == 'error'
    assert 'rung full: detector.onnx: the decoder detr cannot read' in found[1]
