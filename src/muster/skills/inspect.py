# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""inspect: walk to a place, face its heading, look for a while, and report what the camera
detected."""

from __future__ import annotations

import math
from collections.abc import Iterator

import numpy as np

from muster.core.types import ConfigurationError, Outcome, TaskSpec
from muster.execution.skill_parameters import Parameter
from muster.execution.skills import BodyView, Result, SkillStep, Trouble
from muster.execution.values import replace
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
PICTURE_S = 3.0
"""[s] beyond that for which a picture is awaited."""
MOST_SEEN = 20
"""Names in a result."""
CAMERA = 'camera'
"""The capability without which there is nothing to see."""
HALF_VIEW = math.atan(math.tan(FIELD_OF_VIEW / 2) * WIDTH / HEIGHT)
"""[rad] to either side that the head camera sees."""


class Inspect:
    """One attempt. Parameters: `find`, what the detector of its camera must see there for the task
    to be done: `person`, `parcel`, `door`, `dock` or `fallen robot`; nothing unless given.
    `picture`: true to keep a picture of the camera in the result. `duration_s` of the task is how
    long to look."""

    PARAMETERS = (
        Parameter('find', 'What the camera must see there', choices=tuple(KINDS)),
        Parameter('picture', 'Keep a picture of the place', 'boolean', False),
    )

    def __init__(self, spec: TaskSpec, world: World) -> None:
        self._stay = Stay(spec, world, DEFAULT_S, 'looking at')
        self._seen: set[str] = set()
        find = parameter_of(spec, 'find', other='picture')
        self._wants_picture = parameter_of(spec, 'picture', False, other='find')
        if not isinstance(self._wants_picture, bool):
            raise ConfigurationError(f'picture is {self._wants_picture!r}: write true or false')
        self._picture = b''
        self._last: tuple[SkillStep, float] | None = None
        """The step that ends it, and when it came, while a picture is awaited."""
        if find is not None and find not in KINDS:
            raise ConfigurationError(f'find is {find!r}, but cameras know {", ".join(KINDS)}')
        self._search = Search(find) if find is not None else None

    def step(self, body: BodyView) -> SkillStep:
        """Advance by one period."""
        self._picture = self._picture or body.picture
        step = self._look(body) if self._last is None else self._last[0]
        lacks_picture = self._wants_picture and self._stay.has_begun and not self._picture
        if step.outcome is None or not self._stay.has_begun:
            return replace(step, takes_picture=True) if lacks_picture else step
        if lacks_picture and step.outcome is Outcome.SUCCEEDED:
            self._last = self._last or (step, body.now_s)
            if body.now_s - self._last[1] < PICTURE_S:
                return SkillStep(progress=1.0, activity='taking a picture', takes_picture=True)
            step = replace(step, detail=f'{step.detail}; its camera gave no picture')
        values = {'seen': sorted(self._seen)[:MOST_SEEN]} if self._search is None else {}
        files = {'picture.jpg': self._picture} if self._picture else {}
        return replace(step, result=Result(values, files)) if values or files else step

    def _look(self, body: BodyView) -> SkillStep:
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
