# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Joins an action chunk to the one that is playing, without a jump."""

from __future__ import annotations

from collections.abc import Sequence

import numpy as np

Step = tuple[float, ...]


def joined(old: Sequence[Step], new: Sequence[Step], passed: int, count: int) -> list[Step]:
    """The steps of a new chunk that are still to be played, which fade in from the old ones.

    Parameters
    ----------
    old : the step that was played last, and those that were to follow it.
    passed : steps that have been played since the observation for the new chunk.
    count : steps over which the difference between the chunks fades.
    """
    passed = min(passed, len(new) - 1)
    steps, before = np.array(new[passed:]), np.array(old)
    count = min(count, len(steps))
    # Where the old chunk has ended, its last difference from the new one stays.
    known = min(len(before), count + 1)
    beside = np.vstack([new[max(passed - 1, 0)], steps[:count]])
    differences = (before[:known] - beside[:known])[np.minimum(np.arange(1, count + 1), known - 1)]
    weights = 0.5 + 0.5 * np.cos(np.pi * np.arange(1, count + 1) / count)
    # The ladder has bounded both chunks, so a step between their extremes is within bounds too.
    both = np.vstack([before, steps])
    faded = steps[:count] + weights[:, None] * differences
    steps[:count] = np.clip(faded, both.min(axis=0), both.max(axis=0))
    return list(map(tuple, steps.tolist()))
