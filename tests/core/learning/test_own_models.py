# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""FedAvg of users' own models, and the steps by which a leader moves them on."""

import math

import numpy as np
import pytest
from msgspec.structs import replace

from muster.core.learning.averaging import PARTICIPANTS
from muster.core.learning.own_models import (
    MAX_BYTES,
    Fit,
    OwnModel,
    StepResult,
    Trained,
    fed_avg,
    flaw_in,
    flaw_of_arrays,
)
from muster.core.learning.own_rounds import STEP_S, OwnRounds, advanced
from muster.core.model_versions import ModelFile

START, OTHER = (ModelFile('', 100, digit * 64, digit * 64) for digit in '01')
MODEL = OwnModel(step=3, version=1, weights=START)


def mean(*fits):
    """Of (value, examples, step), in step 7."""
    fitted = [(Fit(step, OTHER, count), [np.array([x, 0.0])]) for x, count, step in fits]
    return fed_avg([np.zeros(2)], 7, fitted)[0][0][0]


def test_fits_are_averaged_by_examples_and_staleness_and_a_wild_one_is_clipped():
    assert mean((1, 1, 7), (2, 3, 7)) == pytest.approx(1.75)
    assert mean((1, 1, 7), (2, 6, 1)) == pytest.approx(1.75)
    assert mean((1, 1, 7), (2, 3, 7), (1e9, 10**9, 7)) < 6


def test_an_average_keeps_the_types_of_its_arrays():
    fits = [(Fit(1, OTHER, 1), [np.float32([x]), np.array(x, np.int64)]) for x in (1, 5)]
    weights, count = fed_avg(fits[0][1], 1, fits)[0]
    assert (weights.dtype, count.dtype, count.shape, count) == (np.float32, np.int64, (), 3)


@pytest.mark.parametrize('arrays', [[[math.inf, 0]], [[0, 0, 0]], [[0, 0]] * 2, [['a', 'b']], []])
def test_bad_arrays_have_a_flaw(arrays):
    assert flaw_of_arrays(list(map(np.array, arrays)), [np.zeros(2)])


@pytest.mark.parametrize(
    'bad',
    [
        Trained(Fit(1, replace(START, size=MAX_BYTES + 1), 1)),
        Trained(Fit(1, replace(START, sha256='../log'), 1)),
        Trained(Fit(1, START, -1)),
        Trained(votes=2),
    ],
)
def test_a_bad_result_has_a_flaw(bad):
    assert flaw_in(bad)
    assert not flaw_in(Trained(Fit(1, START, 1), 2, 1))


def test_a_late_fit_is_not_waited_for_and_counts_once_in_the_next_average():
    rounds, first = OwnRounds('grip', 0), Trained(Fit(3, OTHER, 1))
    assert advanced(MODEL, rounds.combined({'fast': first}, MODEL, True), 0.0).candidate == OTHER
    for step, expected in ((5, {'fast', 'slow'}), (7, set())):
        model = replace(MODEL, step=step)
        waiting = rounds.combined({'fast': first, 'slow': first}, model, True)
        assert (advanced(model, waiting, 0.0), rounds.averaging) == (model, None)
        rounds.combined({'fast': Trained(Fit(step, OTHER, 1)), 'slow': first}, model, True)
        assert set(rounds.averaging.fits if rounds.averaging else ()) == expected
        if rounds.averaging:
            rounds.averaged(rounds.averaging, StepResult(weights=OTHER, examples=2))


def test_a_leader_fetches_no_more_fits_in_a_larger_group():
    rounds = OwnRounds('grip', 0)
    rounds.combined({f'r{n}': Trained(Fit(3, OTHER, 1)) for n in range(50)}, MODEL, True)
    assert len(rounds.averaging.fits) == PARTICIPANTS


def test_a_candidate_is_taken_only_if_most_find_it_better():
    trial = replace(MODEL, candidate=OTHER)
    after = [advanced(trial, Trained(None, 3, votes), 0.0) for votes in (1, 0, -1)]
    assert [(one.version, one.weights) for one in after] == [(2, OTHER), (1, START), (1, START)]


def test_a_step_whose_files_are_lost_begins_anew():
    trial = replace(MODEL, candidate=OTHER)
    assert advanced(trial, Trained(), STEP_S - 1) == trial
    again = advanced(trial, Trained(), STEP_S + 1)
    assert (again.weights, again.candidate) == (START, None)
    assert advanced(OwnModel(step=1, weights=START), Trained(), STEP_S + 1).weights is None
