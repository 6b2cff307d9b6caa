# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Keeps the members by which programs of earlier releases ask a coordinator about its services.

New code finds the service itself, with `muster.core.services.interface.find`.
"""

from __future__ import annotations

from operator import attrgetter
from typing import Any

from muster.core.services.interface import Services
from muster.core.types import Instant


class ReleasedAccessors:
    """A base of `Coordinator`. The answer of a service that does not run is None."""

    services: Services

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

    def mean_update(self, now: Instant) -> Any:
        mean = _read(self.leader_services, 'learning', 'mean_update')
        return mean and mean(now)


def _read(services: Services, name: str, attribute: str) -> Any:
    return attrgetter(attribute)(services.by_name[name]) if name in services.by_name else None
