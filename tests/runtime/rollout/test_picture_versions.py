# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Roll-outs of picture ladders are judged by what the versions find."""

import itertools
from contextlib import ExitStack

import onnx
import pytest
from photo_sets import write_photographs
from tests.runtime.rollout.fleet import Fleet
from tiny_detector import DETR, encoded, scene, write_picture_ladder

from muster.cli.models.labelled import measured
from muster.client.exits import FailedError
from muster.core.model_versions import Gates, Stage
from muster.models.rollout.shadow import changed_fallbacks
from muster.models.serving.respondent import Respondent

FULL = {'name': 'full', 'model': 'detector.onnx', 'in_process': True}
BLUE = {'preprocess': {'size': '64x48', 'channels': 'bgr'}}
"""With it, the detector finds nobody."""
BASIS = {'recall_basis': f'labels_{"0" * 12}'}


def write(folder, *rungs, **fields):
    folder.mkdir()
    return write_picture_ladder(folder, *rungs, **fields)


def roll_out(folder, old, new):
    pictures = itertools.cycle([encoded(scene(one)) for one in range(4)])
    with Fleet(folder, old, {'r1': 'a'}) as fleet:
        fleet.start(fleet.package(new))
        fleet.run_until(fleet.is_settled, lambda robot: robot.ask(next(pictures)))
        return fleet.rollout


@pytest.mark.slow
def test_a_version_with_other_class_numbers_and_another_size_is_accepted(tmp_path):
    decoder = DETR['decoder'] | {'labels': ['person', 'crate']}
    new = write(tmp_path / 'new', decoder=decoder, preprocess={'size': '32x24'})
    model = onnx.load(new.with_name('detector.onnx'))
    gain = next(one for one in model.graph.initializer if one.name == 'gain')
    gain.CopyFrom(
        onnx.numpy_helper.from_array(onnx.numpy_helper.to_array(gain)[[1, 0, 2]], 'gain')
    )
    onnx.save(model, new.with_name('detector.onnx'))
    rollout = roll_out(tmp_path, write(tmp_path / 'old'), new)
    assert rollout.stage is Stage.ALL, rollout.reason


@pytest.mark.slow
def test_a_version_that_loses_people_is_refused(tmp_path):
    rollout = roll_out(tmp_path, write(tmp_path / 'old'), write(tmp_path / 'new', **BLUE))
    assert rollout.stage is Stage.ROLLED_BACK
    assert 'person at' in rollout.reason
    assert 'is missing' in rollout.reason


@pytest.mark.slow
def test_robots_refuse_a_fall_in_recall_on_the_same_labels(tmp_path):
    old = write(tmp_path / 'old', FULL | {'recall': 0.9}, **BASIS)
    new = write(tmp_path / 'new', FULL | {'recall': 0.7}, **BASIS)
    assert (
        roll_out(tmp_path, old, new).reason == 'r1: recall: rung full has 0.7, against 0.9 before'
    )


def test_changed_preprocessing_changes_every_fallback(tmp_path):
    rungs = FULL, FULL | {'name': 'small', 'size': '32x24'}
    same, other = write(tmp_path / 'old', *rungs), write(tmp_path / 'new', *rungs, **BLUE)
    with Respondent(same) as old, Respondent(other) as new, ExitStack() as ends:
        assert list(changed_fallbacks(old, new, ends)) == ['small']
        assert not changed_fallbacks(old, old, ends)


@pytest.mark.slow
def test_a_fall_in_recall_is_refused_before_anything_is_sent(tmp_path):
    labels = write_photographs(tmp_path / 'photos')
    old, new = write(tmp_path / 'old'), write(tmp_path / 'new', **BLUE)
    with pytest.raises(FailedError, match='rung full has 0, against 1 before'):
        measured(new, Gates(), tmp_path / 'photos', labels, 200, old)
