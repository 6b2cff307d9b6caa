# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Lets in what a robot of the team has just said, and tells people what it keeps out.

Anybody on the network can send as much rubbish as they like, under any name. What is kept out is
therefore always counted, but told only once in a while for each robot and reason.

Rejected envelopes are counted on `/diagnostics`, and reported as `envelope_refused`. The reason
`unknown key` means that the sender has missed a rotation or belongs to another team. The others
are `unsigned`, `forged`, `revoked` and `replayed`.
"""

from __future__ import annotations

import math
from collections import Counter

from muster.core.coordinator.base.effects import Report
from muster.core.trust.keyring import Cover, Keyring, Refusal
from muster.core.trust.replay import ReplayGuard
from muster.core.types import RobotId, Severity

AGAIN_S = 600.0
"""Between two reports of one robot and reason."""
_MEANING = {
    Refusal.UNSIGNED: 'it is not signed: do all robots have the keys of the team?',
    Refusal.UNKNOWN_KEY: 'it is signed with a key that this robot does not have: '
    'do all robots have the same keys?',
    Refusal.FORGED: 'its tag is wrong: somebody poses as a robot, or changes what robots say',
    Refusal.REVOKED: 'its keys were revoked, and it goes on talking',
    Refusal.REPLAYED: 'it was heard before: somebody records what robots say, and repeats it',
}


class Doorkeeper:
    """One robot's; `keyring` may be replaced at any time."""

    def __init__(self, keyring: Keyring) -> None:
        self.keyring = keyring
        self.refused: Counter[Refusal] = Counter()
        self.refused_at = -math.inf
        """Steady time of the last refusal."""
        self._heard = ReplayGuard()
        self._told_at: dict[tuple[RobotId, Refusal], float] = {}

    def judge(
        self, cover: Cover, payload: bytes, tag: bytes, now: float, may_repeat: bool = False
    ) -> Refusal | None:
        """Why an envelope is kept out; None when it may come in. To ask is to hear it."""
        refusal = self.keyring.refusal(cover, payload, tag)
        if not (
            refusal
            or may_repeat
            or self._heard.is_new(cover.sender, cover.incarnation, cover.sequence)
        ):
            refusal = Refusal.REPLAYED
        if refusal is not None:
            self.refused[refusal] += 1
            self.refused_at = now
        return refusal

    def complaint(self, robot: RobotId, refusal: Refusal, now: float) -> Report | None:
        """What people are to be told of a refusal, if anything.

        Parameters
        ----------
        robot : that the envelope is said to be of; empty for all that do not belong to the team,
            or invented names would make a flood.
        """
        if now - self._told_at.get((robot, refusal), -math.inf) < AGAIN_S:
            return None
        self._told_at[robot, refusal] = now
        return Report(
            'envelope_refused',
            Severity.WARNING,
            subject=robot,
            detail=f'an envelope of {robot or "a stranger"} was refused: {_MEANING[refusal]}',
            data={'because': refusal.value, 'so_far': self.refused[refusal]},
        )
