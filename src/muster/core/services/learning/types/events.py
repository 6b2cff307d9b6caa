# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The events by which a driver tells learning of its disk and of its computations."""

from __future__ import annotations

import msgspec

from muster.core.services.learning.types.own_models import StepResult, Training
from muster.core.services.learning.types.records import Memory
from muster.core.types import GroupId


class ModelTrained(msgspec.Struct, frozen=True):
    """A step of training a user's own model has ended, or an averaging."""

    training: Training
    result: StepResult

    @property
    def group(self) -> GroupId:
        """The group above the squad whose leader asked for it; otherwise empty."""
        return self.training.group


class RecordsRead(msgspec.Struct, frozen=True):
    """The robot's disk had records of its tasks from before this coordinator started."""

    memory: Memory
