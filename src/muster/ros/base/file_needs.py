# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the coordinator's thread and the thread that keeps files tell each other."""

from __future__ import annotations

from collections import deque
from dataclasses import dataclass, field

from muster.core.coordinator.base.result_room import ResultRoom
from muster.core.coordinator.base.sites import SitePrepared
from muster.core.coordinator.status.result_copies import Keepers
from muster.core.model_versions import ModelFile
from muster.execution.results import ResultFiles


@dataclass
class FileNeeds:
    """The tuples are replaced whole, so any thread may read them."""

    sites: tuple[ModelFile, ...] = ()
    """The world files to fetch and read, the most urgent first."""
    versions: tuple[ModelFile, ...] = ()
    """The world files that the ledger lists."""
    results: tuple[ModelFile, ...] = ()
    """The files of results of which this robot is to have a copy."""
    prepared: deque[SitePrepared] = field(default_factory=deque)
    """For the coordinator."""
    produced: deque[ResultFiles] = field(default_factory=deque)
    """The files that the robot's skills have made, until they are stored."""
    room: ResultRoom = field(default_factory=ResultRoom)
    """For the coordinator, which declines work by it."""
    keepers: Keepers | None = None
    """Which robots keep the files of results; None until the robot has a ledger."""
