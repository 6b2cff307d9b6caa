# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What has been learned, as operators see it."""

from __future__ import annotations

from collections.abc import Collection

import msgspec

from muster.core.model_versions import ModelFile
from muster.core.services.learning.types.model import ErrorSample


class Comparison(msgspec.Struct, frozen=True):
    """One stated value beside the median that has been learned."""

    robot: str
    """Empty for what holds for all robots."""
    quantity: str
    unit: str
    stated: float
    learned: float


class Learning(msgspec.Struct, frozen=True, kw_only=True):
    """As one robot has it, or the whole team."""

    number: int
    """Grows with every change of the team's model."""
    version: int
    is_frozen: bool
    values: tuple[Comparison, ...]
    errors: tuple[ErrorSample, ...]
    trained: dict[str, ModelFile] = {}
    """The weights of the newest version of each of the users' own models."""


def of_team(told: Collection[Learning]) -> Learning | None:
    """The newest ledger counts, with every robot's own values."""
    newest = max(told, key=lambda one: one.number, default=None)
    if newest is None:
        return None
    own = sorted((x for one in told for x in one.values if x.robot), key=lambda x: x.robot)
    shared = (one for one in newest.values if not one.robot)
    return msgspec.structs.replace(newest, values=(*own, *shared))
