# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A comparison notices one broken channel or class, and passes the noise of rounding."""

import numpy as np
import pytest

from muster.extensions.rollout.rules.comparison import MEASURES, Comparison

GATE = 0.25


def worst(make, change, measure=None, seed=0, requests=60):
    rng = np.random.default_rng(seed)
    comparison = Comparison(['out'], {'out': MEASURES[measure]} if measure else {})
    for _ in range(requests):
        old = make(rng)
        comparison.add([old], [change(old.copy(), rng)])
    return comparison.worst()


def anchors(rng):
    """Boxes in pixels and scores in one tensor. Classes 0 and 1 are seen, and 2 to 4 are not."""
    scores = 1e-3 * rng.random((5, 200))
    for name in (0, 1):
        scores[name, rng.choice(200, 3)] = rng.uniform(0.5, 0.95, 3)
    return np.concatenate([rng.uniform(40, 640, (4, 200)), scores])[None].astype('f4')


def rows(rng):
    corners = rng.uniform(0, 500, (rng.integers(0, 4), 2))
    scores, names = rng.uniform(0.5, 1, len(corners)), rng.integers(0, 2, len(corners))
    return np.column_stack([corners, corners + 80, scores, names]).astype('f4')


def mixed_units(rng):
    return (rng.normal(size=(1, 4)) * [300, 300, 300, 0.3]).astype('f4')


def chunk(rng):
    """Joint 2 moves a little around a large offset."""
    return (rng.normal(size=(1, 16, 7)) * 0.3 + [0, 0, 2, 0, 0, 0, 0]).astype('f4')


def logits(rng):
    return (rng.normal(size=(4, 10)) + 6 * np.eye(10)[rng.integers(0, 10, 4)]).astype('f4')


def setting(index, value):
    def change(values, rng):
        values[index] = value(values[index]) if callable(value) else value
        return values

    return change


def rounded(values, rng):
    return values * rng.normal(1, 0.004, values.shape).astype('f4')


def ghosts(values, rng):
    return values if len(values) else np.tile([[0, 0, 9, 9, 0.9, 1]], (20, 1)).astype('f4')


BROKEN = {
    'blind': (anchors, setting(np.s_[:, 4:], 0), (None, 'detections')),
    'one class dead': (anchors, setting(np.s_[:, 5], 0), (None, 'detections')),
    'swapped': (anchors, setting(np.s_[:, 4:6], lambda x: x[:, ::-1]), (None, 'detections')),
    'ghost class': (anchors, setting(np.s_[:, 8, 7], 0.8), (None, 'detections')),
    'boxes moved': (rows, setting(np.s_[:, [0, 2]], lambda x: x + 60), ('detections',)),
    'ghost rows': (rows, ghosts, (None, 'detections')),
    'small sign': (mixed_units, setting(np.s_[:, 3], np.negative), (None, 'actions')),
    'small dead': (mixed_units, setting(np.s_[:, 3], 0), (None, 'actions')),
    'joint stuck': (chunk, setting(np.s_[..., 2], 2), ('actions',)),
    'one step dead': (chunk, setting(np.s_[:, 9], 0), (None,)),
    'class lost': (logits, setting(np.s_[:, 3], -9), (None, 'classes')),
}
CASES = [(name, measure) for name, (*_, measures) in BROKEN.items() for measure in measures]


@pytest.mark.parametrize('seed', range(3))
@pytest.mark.parametrize(('name', 'measure'), CASES)
def test_a_subtle_fault_fails_and_rounding_passes(name, measure, seed):
    make, change, _ = BROKEN[name]
    size, example = worst(make, change, measure, seed)
    assert size > GATE
    assert example.startswith('out, ')
    assert 'request' in example
    assert worst(make, rounded, measure, seed).size < GATE / 2
    assert worst(make, lambda values, rng: values, measure, seed).size == 0.0


def test_the_example_names_the_channel():
    assert 'channel 3 ' in worst(mixed_units, setting(np.s_[:, 3], 0)).example


def test_scores_of_unseen_classes_may_be_rounded_away():
    assert worst(anchors, lambda x, rng: np.round(x * 255) / 255).size < 0.01


def test_a_small_quantity_is_not_taken_for_a_score():
    assert worst(lambda rng: 0.02 * rng.random((1, 3)), setting(np.s_[:, 0], 0)).size > GATE


def test_noise_on_an_idle_joint_passes():
    def joints(rng):
        return rng.normal(size=(1, 4)) * [2, 1, 1, 0.03]

    assert worst(joints, lambda x, rng: x + rng.normal(0, 0.012, x.shape)).size < GATE / 2


@pytest.mark.parametrize('factor', [0.0, -1.0])
def test_a_small_channel_is_seen_to_be_lost_amid_the_noise_of_large_ones(factor):
    def change(values, rng):
        return rounded(values, rng) * [1, 1, 1, factor]

    assert worst(mixed_units, change).size > 0.9


def test_a_joint_that_rests_near_zero_passes_with_the_offsets_of_quantisation():
    def standing(rng):
        return rng.normal([[0.004, 0.4, 0.6, 0.3, 0.5]], 0.001)

    def quantised(values, rng):
        return np.array([[0.035, 0.39, 0.62, 0.31, 0.48]])

    assert worst(standing, quantised).size < GATE / 2


def test_the_order_of_detections_does_not_matter():
    assert worst(rows, lambda x, rng: x[::-1], 'detections').size == 0.0


def test_an_axis_of_changing_length_holds_no_channels():
    def tokens(rng):
        return rng.normal(size=(1, rng.integers(2, 9), 12))

    assert worst(tokens, rounded).size < 0.02
    assert worst(tokens, setting(np.s_[..., 5], 0)).size == pytest.approx(1.0)


def test_a_small_class_of_a_mask_counts():
    def mask(rng):
        return (rng.random((1, 32, 32)) < 0.05).astype(np.int64)

    assert worst(mask, lambda x, rng: 0 * x).size > GATE


def test_an_ignored_output_does_not_count():
    assert worst(chunk, lambda x, rng: -x, 'ignore').size == 0.0


def test_an_output_that_holds_no_detections_is_refused():
    with pytest.raises(ValueError, match='no detections'):
        worst(mixed_units, rounded, 'detections')


@pytest.mark.parametrize('seed', range(3))
def test_a_dead_class_is_noticed_among_many_with_larger_logits(seed):
    def many_classes(rng):
        """As in DETR, classes that are never seen have large negative logits."""
        values = rng.normal(-15, 2, (1, 20, 92))
        values[..., 1] = rng.normal(0, 4, 20)
        return values.astype('f4')

    assert worst(many_classes, setting(np.s_[..., 1], 0.0), seed=seed).size > 0.9
    assert worst(many_classes, rounded, seed=seed).size < GATE
