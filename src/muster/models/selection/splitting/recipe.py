# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Which parts of a model are asked one after the other, and which at once.

`front|left+right|back`: the answer of `front` is the question to `left` and `right`, whose answers
are put side by side and are the question to `back`.

The rows of a question may go through in groups, one behind the other, so that no part waits for
all of them (micro-batches: Huang et al., *GPipe*, 2019).
"""

from __future__ import annotations

from collections.abc import Iterator, Sequence

import numpy as np

from muster.models.selection.verdict import Values

NEXT = '|'
BESIDE = '+'

Recipe = tuple[tuple[str, ...], ...]
"""Names of ladders: in turn, and within each turn at once."""


def read_recipe(words: str) -> Recipe:
    """A single name is a recipe, too."""
    return tuple(tuple(name.strip() for name in turn.split(BESIDE)) for turn in words.split(NEXT))


def beside(answers: Sequence[Sequence[Values]]) -> tuple[Values, ...]:
    """Answers of parts that were asked at once, as one: their columns side by side.

    Raises
    ------
    ValueError
        they do not fit together.
    """
    return tuple(np.concatenate(parts, axis=-1) for parts in zip(*answers, strict=True))


def micro_batches(question: Sequence[Values], most: int) -> list[tuple[Values, ...]]:
    """The rows of a question in groups of about the same size, none of them empty.

    Raises
    ------
    ValueError
        there are to be several, and its arrays have not all as many rows.
    """
    if most <= 1:
        return [tuple(question)]
    rows = {len(one) for one in question}
    if len(rows) != 1 or 0 in rows:
        raise ValueError(f'micro_batches needs as many rows in all, but there are {sorted(rows)}')
    count = min(most, *rows)
    return list(zip(*(np.array_split(one, count) for one in question), strict=True))


def waves(recipe: Recipe, batches: int) -> Iterator[dict[int, tuple[str, ...]]]:
    """What is asked at once, wave after wave: the turn of each micro-batch that is under way."""
    for wave in range(len(recipe) + batches - 1):
        yield {wave - at: turn for at, turn in enumerate(recipe) if 0 <= wave - at < batches}


def below(answers: Sequence[Sequence[Values]]) -> tuple[Values, ...]:
    """Answers to micro-batches as one: their rows below each other. ValueError like `beside`."""
    return tuple(np.concatenate(parts) for parts in zip(*answers, strict=True))
