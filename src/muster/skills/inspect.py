# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""inspect: walk to a place, face its heading, look for a while, and report what the camera
detected."""

from __future__ import annotations

import math
from collections.abc import Iterator
from dataclasses import replace

import numpy as np

from muster.core.types import ConfigurationError, Outcome, TaskSpec
from muster.execution.skill_parameters import Parameter
from muster.execution.skills import BodyView, SkillStep, Trouble
from muster.runtime.files.world_file import World
from muster.skills.fitness import failed
from muster.skills.parameters import parameter_of
from muster.skills.pictures import FIELD_OF_VIEW, HEIGHT, WIDTH
from muster.skills.routing import gap
from muster.skills.search import Search
from muster.skills.sightings import KINDS, SIGHT_M
from muster.skills.stay import Stay

DEFAULT_S = 3.0
"""[s] of looking, when the task does not say."""
CAMERA = 'camera'
"""The capability without which there is nothing to see."""
HALF_VIEW = math.atan(math.tan(FIELD_OF_VIEW / 2) * WIDTH / HEIGHT)
"""[rad] to either side that the head camera sees."""


class Inspect:
    """One attempt. Parameters: `find`, what the detector of its camera must see there for the task
    to be done: `person`, `parcel`, `door`, `dock` or `fallen robot`; nothing unless given.
    `duration_s` of the task is how long to look."""

    PARAMETERS = (Parameter('find', 'What the camera must see there', choices=tuple(KINDS)),)

    def __init__(self, spec: TaskSpec, world: World) -> None:
        self._stay = Stay(spec, world, DEFAULT_S, 'looking at')
        self._seen: set[str] = set()
        find = parameter_of(spec, 'find')
        if find is not None and find not in KINDS:
            raise ConfigurationError(f'find is {find!r}, but cameras know {", ".join(KINDS)}')
        self._search = Search(find) if find is not None else None

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        place = self._stay.place
        if CAMERA in body.lost_capabilities and not body.is_fallen:
            detail = f'blind before it had looked at {place}'
            return failed(detail, Trouble.BLIND, self._stay.progress, Outcome.ROBOT_FAILED)
        step = self._stay.step(body)
        if self._stay.has_begun and self._search is not None:
            return self._search.step(body, step, place)
        if self._stay.has_begun:
            self._seen.update(self._in_view(body))
        if step.outcome is Outcome.SUCCEEDED:
            seen = f', saw {", ".join(sorted(self._seen))}' if self._seen else ''
            return replace(step, detail=f'looked at {place}{seen}')
        return step

    def _in_view(self, body: BodyView) -> Iterator[str]:
        """What perception recognises within the picture, and nothing hides."""
        here = body.pose
        for name, at in body.objects.items():
            bearing = math.atan2(at.y - here.y, at.x - here.x) - here.yaw
            is_ahead = math.cos(bearing) > math.cos(HALF_VIEW)
            if is_ahead and gap(here, at) < SIGHT_M:
                ends = np.array((here.x, here.y)), np.array((at.x, at.y))
                if not self._stay.floor.between(*ends):
                    yield name
