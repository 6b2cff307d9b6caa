# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The detectors of head cameras: the best that answers in time, of the ladder that robots use,
too."""

from __future__ import annotations

from muster.models.selection.governor import Change
from muster.models.serving.respondent import Respondent
from muster.runtime.files.share import find_config
from muster.skills.pictures import Picture
from muster.skills.sightings import Sighting, question, sightings

LADDER = 'head_camera'


class Detectors:
    """One ladder for everybody whose pictures are drawn here."""

    def __init__(self) -> None:
        self._changes: list[Change] = []
        self._respondent = Respondent(find_config(LADDER, 'ladders'), self._changes.append)
        self._changes += self._respondent.changes_at_load

    def take_changes(self) -> list[Change]:
        """The changes of rung since the last call. Another thread may add one meanwhile."""
        return [self._changes.pop(0) for _ in range(len(self._changes))]

    def examine(self, picture: Picture) -> tuple[Sighting, ...] | None:
        """What is in a picture; None if no detector has looked at it."""
        answer = self._respondent.ask(question(picture))
        return None if answer.is_old or answer.is_safe else sightings(answer.values[0])
