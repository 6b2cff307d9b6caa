# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decoded results: jitter at the threshold passes the gate, lost and invented objects do not."""

import numpy as np
import pytest

from muster.core.model_versions import Gates
from muster.extensions.rollout.rules.comparison import MEASURES, Comparison
from muster.extensions.rollout.rules.decoded import BestClass, DecodedDetections

GATE = Gates().max_disagreement
LABELS = 'crate', 'person', 'bird'


def boxes(*scores, label=1, first=0):
    rows = [(n / 10, 0.2, n / 10 + 0.08, 0.8, x, label) for n, x in enumerate(scores, first)]
    return np.reshape(rows, (-1, 6))


def worst(measure, pairs):
    for number, pair in enumerate(pairs, 1):
        measure.add(*pair, number)
    return measure.worst()


def detections(*pairs, judged=()):
    return worst(DecodedDetections(0.7, LABELS, judged), pairs)


def test_a_standing_robot_may_lose_a_box_that_was_just_above_the_threshold():
    assert detections(*[(boxes(0.74), boxes())] * 1000).size < GATE / 2


@pytest.mark.parametrize(
    ('new', 'words'),
    [
        (boxes(0.99), 'person at (0.1, 0.2, 0.18, 0.8), score 0.95, is missing in request'),
        (boxes(0.99, 0.95, 0.9), 'score 0.90, is new in request'),
        (boxes(0.99, 0.95, first=5), 'person at'),
        (boxes(0.99, 0.95, label=0), ' at ('),
        (boxes(0.72, 0.72), 'lower scores in request'),
    ],
)
def test_lost_invented_moved_and_renamed_objects_fail(new, words):
    size, example = detections(*[(boxes(0.99, 0.95), new)] * 50)
    assert size > GATE
    assert words in example


def test_one_flock_of_birds_does_not_decide_but_a_lost_class_does():
    people = boxes(0.99, 0.99, 0.99, 0.99, 0.99, 0.99)
    with_birds = np.vstack((people, boxes(0.99, 0.99, 0.99, label=2)))
    same = [(people, people)] * 40
    assert detections(*same, (with_birds, people)).size < GATE / 2
    assert detections(*same, *[(with_birds, people)] * 10).size > GATE
    assert detections(*same, *[(with_birds, people)] * 10, judged=[1]).size == 0.0


def test_a_classifier_may_change_its_mind_only_in_a_close_call():
    def classes(*scores):
        return np.array(sorted(((0, 0, 1, 1, x, n) for n, x in enumerate(scores)), reverse=True))

    assert worst(BestClass(0.1), [(classes(0.45, 0.4), classes(0.4, 0.45))] * 50).size == 0.0
    assert worst(BestClass(0.1), [(classes(0.8, 0.15), classes(0.4, 0.45))] * 50).size > GATE
    assert worst(BestClass(0.1), [(classes(0.8), boxes())] * 50).size > GATE


@pytest.mark.parametrize('has_no_object', [True, False])
@pytest.mark.parametrize(
    'chosen', [{}, dict.fromkeys(('logits', 'pred_boxes'), MEASURES['detections'])]
)
def test_raw_queries_are_decoded(has_no_object, chosen):
    random = np.random.default_rng(0)
    logits = np.full((1, 20, 5), -8.0)
    logits[..., -1] = 0.0 if has_no_object else -8.0
    logits[0, :3, 1] = 3.0
    places = random.uniform(0.2, 0.6, (1, 20, 4))
    unused_moved, weak = places.copy(), logits.copy()
    unused_moved[0, 3:], weak[0, :2, 1] = 0.1, -3.0

    def size(*new):
        comparison = Comparison(['logits', 'pred_boxes'], chosen)
        for _ in range(30):
            comparison.add([logits, places], new)
        return comparison.worst().size

    assert size(logits[:, ::-1], unused_moved[:, ::-1]) == 0.0
    assert size(weak, places) > GATE
