# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""FedAvg of users' own models, and the steps by which a leader moves them on."""

import math

import numpy as np
import pytest
from msgspec.structs import replace

from muster.core.model_versions import ModelFile
from muster.core.services.learning.types.own_models import (
    MAX_BYTES,
    Fit,
    OwnModel,
    StepResult,
    Trained,
    fed_avg,
    flaw_in,
    flaw_of_arrays,
)
from muster.extensions.learning.rules.averaging import PARTICIPANTS
from muster.extensions.learning.rules.own_rounds import FIRST_VOTE_S, STEP_S, OwnRounds, advanced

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


def after_votes(votes, model=MODEL, at=0.0):
    """`votes` has each robot's examples and vote, which is 0 if it has not voted."""
    trial = replace(model, candidate=OTHER)
    results = {
        f'r{n}': Trained(voted_in=3 if vote else -1, votes=vote, examples=examples)
        for n, (examples, vote) in enumerate(votes)
    }
    after = advanced(trial, OwnRounds('grip', 0).combined(results, trial, True), at)
    return 'waits' if after == trial else 'taken' if after.weights == OTHER else 'refused'


@pytest.mark.parametrize(
    ('votes', 'result'),
    [
        ([(5, 1), (1000, 0), (1000, 0)], 'waits'),
        ([(5, 1), (5, 1), (2000, 0)], 'waits'),
        ([(5, 0), (5, 0), (2000, 1)], 'waits'),
        ([(5, 1), (5, 1), (2000, -1)], 'refused'),
        ([(5, -1), (5, -1), (2000, 1)], 'refused'),
        ([(5, 1), (5, 0), (2000, 1)], 'taken'),
        ([(5, 1), (1000, 1), (1000, 0)], 'taken'),
    ],
)
def test_a_vote_needs_most_robots_and_half_the_examples(votes, result):
    assert after_votes(votes) == result


def test_the_first_version_waits_a_while_for_robots_whose_examples_are_unknown():
    first, votes = replace(MODEL, version=0), [(5, 1), (5, 1), (0, 0)]
    assert after_votes(votes, first, FIRST_VOTE_S - 1) == 'waits'
    assert after_votes(votes, first, FIRST_VOTE_S + 1) == 'taken'


@pytest.mark.parametrize('is_out', [False, True])
def test_an_average_waits_for_the_others_unless_they_are_out(is_out):
    other = Trained(is_out=is_out)
    results = {'a': Trained(Fit(3, OTHER, 5)), 'b': other, 'c': other}
    combined = OwnRounds('grip', 0).combined(results, MODEL, True)
    assert advanced(MODEL, combined, 0.0).candidate == (OTHER if is_out else None)


def test_a_small_squad_does_not_decide_for_a_large_one():
    trial, yes = replace(MODEL, candidate=OTHER), Trained(voted_in=3, votes=1, examples=10)
    squads = {
        name: OwnRounds('grip', 0).combined(dict.fromkeys(robots, result), trial, False)
        for name, robots, result in (('small', 'ab', yes), ('large', 'cde', Trained(examples=10)))
    }
    assert not any(flaw_in(one, 3) for one in squads.values())
    assert advanced(trial, OwnRounds('grip', 0).combined(squads, trial, True), 0.0) == trial
