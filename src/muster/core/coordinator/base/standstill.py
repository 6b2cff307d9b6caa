# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Why one robot's body must stand while the robot keeps its tasks."""

from __future__ import annotations

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.sites import is_behind
from muster.core.ledger.features import Feature
from muster.core.ledger.ledger import Ledger
from muster.core.waits import Wait, WaitKind

_FLOOR = int(Feature.FLOOR)


def standstill(config: CoordinatorConfig, ledger: Ledger) -> Wait | None:
    """What the robot waits for before it may walk anywhere."""
    history = ledger.duty.sites  # this runs in every tick, so the usual case makes no call
    if history is not None and is_behind(config, ledger):
        return Wait(WaitKind.SITE)
    lacks_floor = config.floor is not None and not ledger.enabled & _FLOOR
    if lacks_floor and (wait := old_member(ledger)):
        return wait
    return Wait(WaitKind.PAUSE, config.me) if config.me in ledger.duty.paused else None


def old_member(ledger: Ledger) -> Wait | None:
    """The wait for a member whose release holds no floor, if there is one."""
    if ledger.enabled & _FLOOR:
        return None
    heard = (robot for robot in ledger.members if robot in ledger.roster)
    old = min((x for x in heard if not ledger.features.get(x, 0) & _FLOOR), default='')
    # A member of another squad shows only in the features that the team has enabled.
    return Wait(WaitKind.UPGRADE, old) if old or ledger.enabled else None
