# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Users' own models: the steps of their training, and FedAvg of their weights.

A model goes through steps. In the first, robots offer initial weights, and one set is taken. Then
they fit and evaluate in turn: the average of the fits is the candidate, and it is taken if most
robots find its loss lower. Both steps wait for a quorum of robots and examples.
Messages and the ledger name weights by their hash; the files travel
by `muster.core.transfer`.
"""

from __future__ import annotations

import math
import re
import statistics
from collections.abc import Iterable, Sequence
from typing import Any, TypeAlias

import msgspec
import numpy as np
from numpy.typing import NDArray

from muster.core.model_versions import ModelFile

Arrays: TypeAlias = Sequence[NDArray[Any]]

MAX_MODELS = 2
MAX_BYTES = 32_000_000
"""Of a model's file. A leader holds the files of a round in memory."""
MAX_EXAMPLES = 2**40
MAX_ROBOTS = 2**16
CLIP = 3.0
"""No change is longer, and no weight larger, than this many times the median."""
REST_S = 600.0
"""[s] without training after a failure, or after a candidate that was no better."""
_SHA256 = re.compile(r'[0-9a-f]{64}')


class OwnModel(msgspec.Struct, frozen=True, kw_only=True):
    """As the ledger holds it."""

    step: int = 0
    version: int = 0
    weights: ModelFile | None = None
    candidate: ModelFile | None = None
    begins_at: float = 0.0
    """[s] team time from which the step is to be done."""


class Fit(msgspec.Struct, frozen=True):
    """Weights that a robot has fitted, or a group has averaged. Initial ones have no examples."""

    step: int
    weights: ModelFile
    examples: int = 0


class Share(msgspec.Struct, frozen=True, array_like=True):
    """A number of robots, and of the examples that they have."""

    robots: int = 0
    examples: int = 0

    @staticmethod
    def total(shares: Iterable[Share]) -> Share:
        listed = list(shares)
        return Share(sum(one.robots for one in listed), sum(one.examples for one in listed))

    def is_quorum_of(self, whole: Share) -> bool:
        """Whether it has more than half of the robots, and at least half of the examples."""
        return 2 * self.robots > whole.robots and 2 * self.examples >= whole.examples


class Counts(msgspec.Struct, frozen=True, array_like=True):
    """How much of a group its results stand for."""

    members: Share
    """Those that take part, whether or not they have a result."""
    fitted: Share
    voted: Share
    gain: int
    """The examples of the robots that have voted for the candidate, less those of the others."""
    unknown: int
    """Members that have not yet said how many examples they have."""


class Trained(msgspec.Struct, frozen=True):
    """The newest results of one robot, or of a group."""

    fit: Fit | None = None
    voted_in: int = -1
    """The step that `votes` belong to."""
    votes: int = 0
    """Robots for which the candidate has a lower loss, less those for which it has not."""
    examples: int = 0
    """That a robot has evaluated on. They count if it has no fit."""
    is_out: bool = False
    """The robot has no data, or its last step has failed. Nobody waits for it."""
    group: Counts | None = None
    """None for one robot."""

    @property
    def counts(self) -> Counts:
        """How many robots and examples the results stand for."""
        if self.group is not None:
            return self.group
        own = Share(1, (self.fit.examples if self.fit else 0) or self.examples)
        gain = own.examples if self.votes > 0 else -own.examples
        is_unknown = not (self.is_out or own.examples)
        return Counts(Share() if self.is_out else own, own, own, gain, int(is_unknown))


class Training(msgspec.Struct, frozen=True):
    """Work for a process on this robot: a step of a model, or a leader's averaging of `fits`."""

    name: str
    resets: int
    model: OwnModel
    fits: dict[str, Fit] = {}
    """By member."""
    group: str = ''
    """For which it averages; empty for the robot's squad."""
    partition: tuple[int, int] = (0, 1)
    """The robot's position among those with which its squad began, and their number."""

    @property
    def is_fit(self) -> bool:
        return not self.fits and self.model.weights is not None and self.model.candidate is None

    @property
    def files(self) -> list[ModelFile]:
        """The weights that it reads."""
        others = tuple(one.weights for one in self.fits.values()) or (self.model.candidate,)
        return [one for one in (self.model.weights, *others) if one is not None]


class StepResult(msgspec.Struct, frozen=True, kw_only=True):
    """What came of a `Training`. It is empty if the robot has no data yet."""

    weights: ModelFile | None = None
    examples: int = 0
    votes: int = 0
    failure: str = ''
    dropped: dict[str, str] = {}
    """Why fits were left out of an average, by member."""


def flaw_in(result: Trained, robots: int = 1) -> str:
    """Why a member's results must be dropped; empty if they are sound."""
    fit = result.fit
    if abs(result.votes) > robots or (fit and not 0 <= fit.examples <= MAX_EXAMPLES * robots):
        return 'its counts are out of range'
    counts = result.counts
    for share in (counts.members, counts.fitted, counts.voted):
        if not (0 <= share.robots <= MAX_ROBOTS and 0 <= share.examples <= MAX_EXAMPLES * robots):
            return 'its counts are out of range'
    if abs(counts.gain) > counts.voted.examples or not 0 <= counts.unknown <= MAX_ROBOTS:
        return 'its counts are out of range'
    if fit is None:
        return ''
    file = fit.weights
    if not 0 < file.size <= MAX_BYTES:
        return too_large(file.size)
    is_named = not file.name and all(map(_SHA256.fullmatch, (file.sha256, file.index_sha256)))
    return '' if is_named else 'its weights are not named by their hash alone'


def too_large(size: int) -> str:
    return (
        f'its weights have {size / 1e6:.1f} MB, and the most is {MAX_BYTES / 1e6:g}; '
        'train only the last layers'
    )


def flaw_of_arrays(arrays: Arrays, like: Arrays | None = None) -> str:
    """Why weights cannot be averaged with the team's; empty if they can."""
    if not arrays or any(one.dtype.kind not in 'biuf' for one in arrays):
        return 'its weights are not a list of arrays of real numbers'
    if like is not None and len(arrays) != len(like):
        return f'it has the wrong shape: {len(arrays)} arrays, and the team has {len(like)}'
    for number, (one, other) in enumerate(zip(arrays, like or arrays, strict=True)):
        if one.shape != other.shape:
            return f'it has the wrong shape: array {number} is {one.shape}, not {other.shape}'
        if not np.isfinite(one).all():
            return f'array {number} holds NaN or infinity'
    return ''


def fed_avg(start: Arrays, step: int, fits: Sequence[tuple[Fit, Arrays]]) -> tuple[Arrays, int]:
    """The mean by examples, and their number. A fit of an earlier step weighs less. Among three or
    more, long changes from `start` and large counts are clipped."""
    counts = [fit.examples / math.sqrt(1 + (step - fit.step) // 2) for fit, _ in fits]
    scales = [1.0] * len(fits)
    if len(fits) > 2:
        lengths = [_distance(arrays, start) for _, arrays in fits]
        longest, most = (CLIP * statistics.median(one) for one in (lengths, counts))
        scales = [longest / one if one > longest else 1.0 for one in lengths]
        counts = [min(one, most) for one in counts]
    means = []
    for number, before in enumerate(start):
        fitted = [arrays[number] for _, arrays in fits]
        mean = before.astype(np.float64)
        for one, count, scale in zip(fitted, counts, scales, strict=True):
            mean += (one.astype(np.float64) - before) * (scale * count / sum(counts))
        kind = np.result_type(*fitted)
        means.append(np.asarray(mean if kind.kind == 'f' else np.rint(mean), kind))
    return means, max(round(sum(counts)), 1)


def _distance(these: Arrays, those: Arrays) -> float:
    pairs = zip(these, those, strict=True)
    with np.errstate(over='ignore'):
        return math.hypot(*(float(np.linalg.norm(a.astype(np.float64) - b)) for a, b in pairs))
