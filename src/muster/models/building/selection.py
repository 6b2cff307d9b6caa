# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Orders measured candidates, and drops those that gain nothing over a better one.

The candidates are ordered by quality. One is kept if it is at least 10 % faster than every rung
above it, or as fast with 25 % less memory. A rung of a picture ladder must save 25 % of the time
or of the memory, because each holds its own copy of the weights. It is also dropped if its
precision is below half that of the full rung.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

FULL = 'full'
"""Name of the user's model, which is always the first rung."""
DYNAMIC, STATIC = 'int8_dynamic', 'int8_static'
TIME_GAIN = 0.1
"""Share of the latency that counts as a difference rather than noise."""
MEMORY_GAIN = 0.25
MEMORY_GAIN_MB = 5.0
"""A saving of memory counts if it reaches both this size and the share `MEMORY_GAIN`."""


@dataclass(frozen=True)
class Candidate:
    """A possible rung. The figures are None if it could not be made or measured."""

    name: str
    quality: float | None = None
    median_ms: float | None = None
    slowest_ms: float | None = None
    """Latency for the sample that takes longest."""
    memory_mb: float | None = None
    file_mb: float | None = None
    dropped: str = ''
    """Why it is no rung; empty if it is one."""
    example: str = ''
    """Where it differs most from the full model, if the metric is `agreement`."""
    walking: float | None = None
    """One minus the relative error of simulated robots' velocities, if they walked by it."""
    precision: float | None = None
    """Share of a detector's boxes that show an object."""


def select(
    candidates: Sequence[Candidate],
    least_quality: float,
    for_gpu: str = '',
    gain: float = TIME_GAIN,
) -> list[Candidate]:
    """The candidates best first, each dropped one with the reason. The one named `for_gpu` is
    judged by its quality alone. `gain` is the share of the latency that a rung must save."""
    ordered = sorted(
        candidates,
        key=lambda one: (
            one.name != FULL,
            one.quality is None,
            -(one.quality or 0),
            one.median_ms or 0,
        ),
    )
    judged = ordered[:1]
    for one in ordered[1:]:
        kept = [better for better in judged if not better.dropped]
        rivals = () if one.name == for_gpu else kept
        why = one.dropped or _why_dropped(one, rivals, least_quality, gain)
        judged.append(replace(one, dropped=why))
    return judged


def _why_dropped(
    one: Candidate, kept: Sequence[Candidate], least_quality: float, gain: float
) -> str:
    assert one.quality is not None and one.median_ms is not None and one.memory_mb is not None
    if one.quality < least_quality:
        return f'quality below {least_quality:.3g}' + (one.example and f', in {one.example}')
    if not kept:
        return ''
    fastest_ms, fastest = min((better.median_ms or 0.0, better.name) for better in kept)
    if one.median_ms <= (1 - gain) * fastest_ms:
        return ''
    # A ladder descends when time is short, so a slower rung would make matters worse.
    if one.median_ms > (1 + TIME_GAIN) * fastest_ms:
        return f'slower than {fastest}'
    least_mb = min(better.memory_mb or 0.0 for better in kept)
    if least_mb - one.memory_mb >= max(MEMORY_GAIN * least_mb, MEMORY_GAIN_MB):
        return ''
    speed = 'little' if one.median_ms <= (1 - TIME_GAIN) * fastest_ms else 'no'
    return f'{speed} faster than {fastest}, and saves no memory'
