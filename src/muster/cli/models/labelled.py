# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Measures a new version on labelled photographs before it is rolled out."""

from __future__ import annotations

from pathlib import Path

from muster.cli.terminal.output import echo
from muster.client.exits import FailedError
from muster.core.model_versions import Gates
from muster.models.building.recalls import with_recalls
from muster.models.rollout.recall_gate import recall_failure
from muster.models.serving.ladder_file import LadderFile


def measured(
    new: Path, gates: Gates, samples: Path, labels: Path, most_samples: int, against: Path | None
) -> LadderFile:
    """Return the new ladder with its recalls. Raises FailedError if it must not be shipped."""
    ladder = _measured(new, samples, labels, most_samples)
    if all(map(ladder.is_blind, ladder.rungs)):
        raise FailedError(
            f'not rolled out: every rung is below min_recall ({ladder.min_recall:g})'
        )
    if against is None:
        echo(
            f'robots compare these if their ladder has `recall_basis: {ladder.recall_basis}`; '
            'otherwise name it with --against',
            err=True,
        )
        return ladder
    old = _measured(against, samples, labels, most_samples)
    if old.recall_basis != ladder.recall_basis:
        raise FailedError(
            f'not rolled out: {against.name} is judged on other classes; give both ladders the '
            'same neighbours, or leave --against out'
        )
    if failure := recall_failure(old, ladder, gates):
        raise FailedError(f'not rolled out: {failure}; raise --max-disagreement to accept that')
    return ladder


def _measured(path: Path, samples: Path, labels: Path, most: int) -> LadderFile:
    echo(f'measuring {path} ...', err=True)
    ladder = with_recalls(path, samples, labels, most)
    echo(f'recall: {", ".join(f"{one.name} {one.recall}" for one in ladder.rungs)}', err=True)
    return ladder
