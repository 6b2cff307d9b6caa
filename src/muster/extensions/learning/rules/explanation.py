# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Adds stated against learned values to the explanation of a task."""

from __future__ import annotations

import math
from collections.abc import Mapping

import msgspec

from muster.core.allocation.config import SkillProfile
from muster.core.coordinator.status.explanation import Explanation
from muster.core.services.learning.types.corrections import Corrections
from muster.core.services.learning.types.model import WALK, TeamModel, parts
from muster.core.types import TaskSpec


def with_learned(
    found: Explanation, spec: TaskSpec, skills: Mapping[str, SkillProfile], model: TeamModel
) -> Explanation:
    """Unchanged while nothing has been learned."""
    if not (model.parameters and model.errors):
        return found
    words = [found.summary]
    if (skill := skills.get(spec.kind)) is not None:
        stated_s = spec.duration_s or skill.duration_s
        work_s = Corrections(model).work_s(spec.kind, stated_s, bool(spec.duration_s))
        words.append(f'Its work is stated as {stated_s:.1f} s, and learned as {work_s:.1f} s.')
    walking = (
        f'{math.exp(one.value):.2f} times as long as stated for {kind}'
        for name, one in model.parameters.items()
        for kind, quantity, _ in [parts(name)]
        if quantity == WALK
    )
    if spec.stops and (said := '; '.join(walking)):
        words.append(f'Walking takes {said}.')
    error = model.errors[-1]
    words.append(
        f'Learned durations (version {model.version}) were recently off by {error.learned:.0%}, '
        f'stated ones by {error.stated:.0%}; see `muster learning status`.'
    )
    return msgspec.structs.replace(found, summary=' '.join(words))
