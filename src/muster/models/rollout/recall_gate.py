# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Refuses a version whose rungs find fewer of the labelled objects than the old ones.

`muster model rollout --labels` measures each rung's recall, and ships the figures as the rungs'
`recall`. It leaves out the photographs on which a build calibrates. The best rung, and each
fallback that keeps its name, may lose a share of 0.4 times `--max-disagreement` of its recall.

With `--against`, the old ladder is measured too, and a loss of recall is refused before anything
is sent. Without it, the robots compare the figures with those of the ladder that they run, but
only if both have the same `recall_basis`. That names the photographs and their labels, and `muster
model ladder --labels` writes it too.
"""

from __future__ import annotations

from muster.core.model_versions import Gates
from muster.models.serving.ladder_file import LadderFile

FALL_SHARE = 0.4
"""Of `max_disagreement`: by default, a rung may lose a tenth of its recall."""


def recall_failure(old: LadderFile, new: LadderFile, gates: Gates) -> str:
    """Return why the gate fails, or nothing. Only recalls on the same labels are compared."""
    if not old.recall_basis or old.recall_basis != new.recall_basis:
        return ''
    before = {one.name: one for one in old.rungs}
    fallbacks = ((before[one.name], one) for one in new.rungs[1:] if one.name in before)
    for was, rung in ((old.rungs[0], new.rungs[0]), *fallbacks):
        if was.recall is None or rung.recall is None:
            continue
        if rung.recall < was.recall * (1.0 - FALL_SHARE * gates.max_disagreement):
            return f'recall: rung {rung.name} has {rung.recall:g}, against {was.recall:g} before'
    return ''
