# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The states of a body whose last value counts, however old it is."""

from __future__ import annotations

from dataclasses import dataclass


@dataclass(slots=True)
class Posture:
    """Until it is told otherwise, a body stands with empty hands."""

    is_fallen: bool = False
    is_sitting: bool = False
    is_holding: bool = False
    is_assumed: bool = True
    """Nothing has said yet whether it has fallen."""

    def hear_fallen(self, is_fallen: bool) -> None:
        self.is_fallen, self.is_assumed = is_fallen, False

    @property
    def is_upright(self) -> bool:
        return not (self.is_fallen or self.is_sitting)
