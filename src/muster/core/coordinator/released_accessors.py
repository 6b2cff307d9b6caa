# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the members by which programs of earlier releases ask a coordinator about its parts.

New code asks `Coordinator.floor`, or finds a service with `muster.core.services.interface.find`.
"""

from __future__ import annotations

from operator import attrgetter
from typing import Any

from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.execution.floor_liaison import FloorLiaison
from muster.core.ledger.task import Task
from muster.core.services.interface import Services
from muster.core.types import Instant


class ReleasedAccessors:
    """A base of `Coordinator`. The answer of a service that does not run is None."""

    services: Services
    floor: FloorLiaison
    time: TeamTime

    attempt = property(attrgetter('floor.attempt'))
    awaits_turn = property(attrgetter('floor.awaits_turn'))
    can_make_room = property(attrgetter('floor.can_make_room'))
    evacuee = property(attrgetter('floor.evacuee'))
    is_making_room = property(attrgetter('floor.is_making_room'))
    restarts = property(attrgetter('floor.restarts'))
    urgency = property(attrgetter('floor.urgency'))
    with_progress = property(attrgetter('floor.with_progress'))

    @property
    def leader_services(self) -> Services:
        raise NotImplementedError

    @property
    def model_orders(self) -> Any:
        return _read(self.services, 'rollout', 'orders')

    def learning_status(self) -> Any:
        return _read(self.services, 'learning', 'own.status')

    def learning_memory(self) -> Any:
        return _read(self.services, 'learning', 'own.memory')

    def finds_blocked(self, task: Task) -> bool:
        return self.floor.finds_blocked(task, self.time.now.work)

    def training_due(self) -> list[Any]:
        services = (*self.leader_services, *self.services)
        return [work for one in services for work in one.work_due(self.time.now)]

    def mean_update(self, now: Instant) -> Any:
        mean = _read(self.leader_services, 'learning', 'mean_update')
        return mean and mean(now)


def _read(services: Services, name: str, attribute: str) -> Any:
    return attrgetter(attribute)(services.by_name[name]) if name in services.by_name else None
