# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Questions unlike those that a model was trained on."""

from __future__ import annotations

import numpy as np
import pytest
from numpy.typing import NDArray

from muster.core.types import ConfigurationError
from muster.models.selection.training import MOST_STRANGE, Strangeness, Training


def seen(count: int, seed: int = 0) -> NDArray[np.float32]:
    """A joint that swings, its speed, a second joint that follows it, and what never changes."""
    random = np.random.default_rng(seed)
    phase = random.uniform(0.0, 2.0 * np.pi, count)
    noise = random.normal(scale=0.02, size=(3, count))
    parts = np.sin(phase) + noise[0], np.cos(phase) + noise[1], np.sin(phase) + noise[2]
    return np.stack([*parts, np.full(count, 0.5)], axis=1).astype(np.float32)


TRAINING = Training.of(seen(5000))


def flaws(questions: NDArray[np.float32], rung: int = 0) -> list[str]:
    """Of a model that was trained on them, after each question."""
    strangeness = Strangeness((TRAINING, None))
    found = []
    for question in questions:
        found.append(strangeness.flaw(rung, (question[np.newaxis],)))
    return found


def test_questions_like_those_of_the_training_are_never_strange() -> None:
    assert set(flaws(seen(5000, seed=1))) == {''}


def test_a_shifted_sensor_is_noticed_once_it_lasts() -> None:
    questions = seen(100, seed=1)
    questions[50:, 0] += 1.5
    found = flaws(questions)
    assert set(found[: 49 + MOST_STRANGE]) == {''}
    assert all('trained on other questions' in flaw for flaw in found[49 + MOST_STRANGE :])
    assert set(flaws(questions, rung=1)) == {''}, 'a model without statistics is trusted'


def test_a_stuck_sensor_is_noticed_at_a_usual_value() -> None:
    questions = seen(200, seed=1)
    questions[:, 0] = 0.9
    assert abs(questions[0, 0]) < np.abs(seen(100)[:, 0]).max()
    assert any(flaws(questions))


def test_a_moment_of_strange_questions_changes_nothing() -> None:
    questions = seen(100, seed=1)
    questions[50 : 49 + MOST_STRANGE] = 100.0
    assert set(flaws(questions)) == {''}


def test_when_the_questions_are_usual_again_so_is_the_model() -> None:
    questions = seen(100, seed=1)
    questions[:50] = 100.0
    found = flaws(questions)
    assert found[49]
    assert set(found[50:]) == {''}


def test_the_strangest_of_several_rows_and_all_inputs_count() -> None:
    rows = seen(3, seed=1)
    rows[1, 3] = 100.0
    strangeness = Strangeness((TRAINING,))
    found = [strangeness.flaw(0, (rows[:, :1], rows[:, 1:])) for _ in range(MOST_STRANGE)]
    assert 'value 3 ' in found[-1]


@pytest.mark.parametrize(
    ('questions', 'words'),
    [
        (np.zeros(5), 'one row each'),
        (np.zeros((30000, 1001), np.float16), 'at most 1000 values'),
        (np.zeros((39, 4)), 'take 40 at least'),
        (np.full((40, 4), np.nan), 'not finite'),
    ],
)
def test_what_cannot_tell_what_is_usual_is_refused(
    questions: NDArray[np.floating], words: str
) -> None:
    with pytest.raises(ConfigurationError, match=words):
        Training.of(questions)


def test_questions_that_never_differ_have_statistics_too() -> None:
    training = Training.of(np.ones((40, 4)))
    assert training.strangest((np.ones((1, 4), np.float32),)) is None
    assert training.strangest((np.array([[1, 1, 5, 1]], np.float32),)) == 2
