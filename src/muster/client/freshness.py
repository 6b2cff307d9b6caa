# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How old one part of what a client knows is, and whether it may be shown as current."""

from __future__ import annotations

from typing import Literal

import msgspec

from muster.core.types import RobotId

CURRENT_S = 4.0
"""[s] for which a report is current. Robots report twice a second, or every 2 s if congested."""


class Freshness(msgspec.Struct, frozen=True):
    """The source and the age of one part of a team's state."""

    state: Literal['current', 'stale', 'unknown'] = 'unknown'
    """A stale part is the last that was heard, and may have changed since."""
    age_s: float | None = None
    """[s] since its source was last heard; None if it never was."""
    source: RobotId = ''
    term: int = 0
    index: int = 0
    """With `term`, the position in the ledger that its source had applied."""

    @property
    def is_current(self) -> bool:
        return self.state == 'current'


UNKNOWN = Freshness()
