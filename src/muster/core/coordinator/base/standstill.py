# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Why one robot's body must stand while the robot keeps its tasks."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.sites import is_behind
from muster.core.ledger.features import BASELINE
from muster.core.ledger.ledger import Ledger
from muster.core.types import RobotId
from muster.core.waits import Wait, WaitKind


def standstill(config: CoordinatorConfig, ledger: Ledger) -> Wait | None:
    """What the robot waits for before it may walk anywhere."""
    if is_behind(config, ledger):
        return Wait(WaitKind.SITE)
    if old := outdated_members(ledger):
        return Wait(WaitKind.UPGRADE, old[0])
    return Wait(WaitKind.PAUSE, config.me) if config.me in ledger.duty.paused else None


def outdated_members(ledger: Ledger) -> list[RobotId]:
    """Return the present members that lack `BASELINE`, until a leader has shut them out."""
    if ledger.all_have(BASELINE):
        return []
    present = filter(ledger.is_present, ledger.members)
    return sorted(robot for robot in present if BASELINE & ~ledger.features.get(robot, 0))
