# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Looking for one kind of thing in the pictures of a robot's camera."""

from __future__ import annotations

from dataclasses import replace

from muster.core.types import Outcome
from muster.execution.skills import BodyView, SkillStep, Trouble
from muster.skills.fitness import failed
from muster.skills.routing import gap

PICTURES = 3
"""That must have been looked at before there is an answer."""
SHARE = 0.5
"""Of the pictures that must show the thing: a detector errs now and then."""
PATIENCE_S = 15.0
"""[s] without a picture after which there is no detector to count on."""


class Search:
    """Of a robot that stands where it should, and faces the right way."""

    def __init__(self, kind: str) -> None:
        self._kind = kind
        self._pictures = self._hits = 0
        self._nearest_m = 0.0
        self._newest_s: float | None = None
        self._heard_s: float | None = None

    def step(self, body: BodyView, step: SkillStep, place: str) -> SkillStep:
        """What becomes of a step that would stand there and look."""
        if self._heard_s is None:
            self._heard_s = body.now_s
        if body.sight is not None and body.sight.taken_s != self._newest_s:
            self._newest_s, self._heard_s = body.sight.taken_s, body.now_s
            self._pictures += 1
            gaps = [gap(body.pose, at) for kind, at in body.sight.things if kind == self._kind]
            self._hits += bool(gaps)
            self._nearest_m = min(gaps, default=self._nearest_m)
        if body.now_s - self._heard_s > PATIENCE_S:
            detail = f'no picture of {place} was looked at for {PATIENCE_S:.0f} s'
            return failed(detail, Trouble.BLIND, step.progress, Outcome.ROBOT_FAILED)
        if step.outcome is None:
            return replace(step, looks=True)
        if step.outcome is not Outcome.SUCCEEDED:
            return step
        if self._pictures < PICTURES:
            return replace(step, outcome=None, looks=True)
        counted = f'{self._hits} of {self._pictures} pictures'
        if self._hits < SHARE * self._pictures:
            detail = f'no {self._kind} at {place}: {counted} show one'
            return failed(detail, Trouble.NOT_SEEN, step.progress)
        found = f'saw a {self._kind} {self._nearest_m:.1f} m away'
        return replace(step, detail=f'looked at {place}, {found} ({counted})')
