# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A comparison of dense outputs notices a small thing that is lost, and passes quantisation."""

import itertools

import numpy as np
import pytest

from .test_comparison import GATE, worst

PERSON = 3
METRES = np.array([4.0, 5.0, 2.5, 0.7])
LAYOUTS = {
    'NCHW': lambda x: x[None],
    'NHWC': lambda x: np.moveaxis(x, 0, 2)[None],
}


def scenes(every):
    """Floor, wall, a shelf, and in some pictures a person of 10 by 4 pixels."""
    numbers = itertools.count()

    def make(rng):
        kinds = np.zeros((72, 96), int)
        kinds[: rng.integers(24, 36)] = 1
        things = [(2, 18, 24), (PERSON, 10, 4)][: 1 if next(numbers) % every else 2]
        for kind, high, wide in things:
            top, left = rng.integers(72 - high), rng.integers(96 - wide)
            kinds[top : top + high, left : left + wide] = kind
        return kinds

    return make


def blind(kinds):
    return np.where(kinds == PERSON, 0, kinds)


def logits(kinds):
    return np.moveaxis(8.0 * np.eye(4)[kinds] - 3.0, 2, 0)


OUTPUTS = {
    'depth': (lambda kinds: METRES[kinds][None], (None, 'channels', 'regions')),
    'depth in shares': (lambda kinds: METRES[kinds][None] / 10, (None,)),
    'inverse depth': (lambda kinds: 1 / METRES[kinds][None], (None,)),
    'logits': (logits, (None, 'classes')),
    'probabilities': (lambda kinds: (logits(kinds) + 3.2) / 8.8, (None, 'classes')),
    'mask': (lambda kinds: 0.02 + 0.9 * (kinds == PERSON)[None], (None, 'classes')),
}


def disagreement(output, layout, fault, measure=None, every=1, noise=0.0):
    make, shown = scenes(every), []

    def old(rng):
        shown[:] = [make(rng)]
        return layout(output(shown[0])).astype('f4')

    def new(values, rng):
        changed = layout(output(fault(shown[0])))
        return (changed * rng.normal(1, noise, changed.shape)).astype('f4')

    return worst(old, new, measure, requests=40)


@pytest.mark.parametrize('every', [1, 10])
@pytest.mark.parametrize('layout', LAYOUTS)
@pytest.mark.parametrize(
    ('name', 'measure'), [(name, one) for name, (_, named) in OUTPUTS.items() for one in named]
)
def test_a_model_that_misses_a_person_fails_and_a_noisy_one_passes(name, measure, layout, every):
    given = OUTPUTS[name][0], LAYOUTS[layout]
    assert disagreement(*given, blind, measure, every, 0.01).size > GATE
    assert disagreement(*given, np.copy, measure, every, 0.02).size < GATE / 2
    assert disagreement(*given, np.copy, measure, every).size == 0.0


@pytest.mark.parametrize('layout', [*LAYOUTS.values(), np.copy, np.squeeze])
@pytest.mark.parametrize('fault', [np.fliplr, np.flipud, blind])
def test_a_mirrored_or_blind_depth_image_fails_in_any_layout(fault, layout):
    assert disagreement(OUTPUTS['depth'][0], layout, fault).size > GATE


def test_the_example_names_the_region_and_its_values():
    example = disagreement(OUTPUTS['depth'][0], LAYOUTS['NCHW'], blind).example
    assert 'row' in example
    assert '0.7 became 4 ' in example


def test_a_rare_class_of_an_integer_mask_counts_and_its_edges_do_not():
    assert worst(scenes(10), lambda kinds, _: blind(kinds), requests=40).size > GATE
    assert worst(scenes(1), lambda kinds, _: np.roll(kinds, 1, 1), requests=40).size < GATE / 2


def test_one_picture_does_not_decide():
    assert disagreement(OUTPUTS['depth'][0], LAYOUTS['NCHW'], blind, every=40).size < GATE


def test_logits_whose_classes_stay_agree_however_their_columns_differ():
    def tilted(values, rng):
        return values + rng.normal(0, 2, values.shape[-1]).astype('f4')

    make = scenes(1)
    assert worst(lambda rng: logits(make(rng))[None], tilted, 'classes').size == 0.0
