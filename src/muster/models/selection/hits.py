# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How often something that was kept for later was of use."""

from __future__ import annotations


class Hits:
    """Counts what was wanted, and what of it was there."""

    def __init__(self) -> None:
        self.wanted = self.found = 0

    def note(self, is_there: bool) -> None:
        """Something was wanted."""
        self.wanted += 1
        self.found += is_there

    @property
    def rate(self) -> float:
        """[0..1] of what was wanted."""
        return self.found / self.wanted if self.wanted else 0.0
