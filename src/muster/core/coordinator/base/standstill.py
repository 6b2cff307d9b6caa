# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Why one robot's body must stand while the robot keeps its tasks."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.sites import is_behind
from muster.core.ledger.features import Feature
from muster.core.ledger.ledger import Ledger
from muster.core.waits import Wait, WaitKind


def standstill(config: CoordinatorConfig, ledger: Ledger) -> Wait | None:
    """What the robot waits for before it may walk anywhere."""
    if is_behind(config, ledger):
        return Wait(WaitKind.SITE)
    if config.floor is not None and (wait := old_member(ledger)):
        return wait
    return Wait(WaitKind.PAUSE, config.me) if config.me in ledger.duty.paused else None


def old_member(ledger: Ledger) -> Wait | None:
    """The wait for a member whose release holds no floor, if there is one."""
    if ledger.all_have(Feature.FLOOR):
        return None
    heard = (robot for robot in ledger.members if robot in ledger.roster)
    old = min((x for x in heard if not ledger.features.get(x, 0) & Feature.FLOOR), default='')
    # A member of another squad shows only in the features that the team has enabled.
    return Wait(WaitKind.UPGRADE, old) if old or ledger.enabled else None
