# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A kind of load, as a team file states it."""

from __future__ import annotations

from pydantic import Field

from muster.core.load_kinds import LoadKind
from muster.runtime.files.yaml_file import Strict


class LoadKindEntry(Strict):
    """Loads that must be carried slowly. Its key is what a task gives as `load_kind`."""

    max_speed: float = Field(ge=0.1, le=10, allow_inf_nan=False)
    """[m/s] that no command exceeds while a robot carries such a load."""
    loads: tuple[str, ...] = ()
    """The loads that are always of this kind, by name or as in `glass_*`."""

    def config(self) -> LoadKind:
        return LoadKind(self.max_speed, self.loads)
