# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The state of doors and lifts as the page shows it, judged by the same rules as on a robot."""

from __future__ import annotations

from collections.abc import Iterable

from muster.core.coordinator.base.views import ResourceView
from muster.dashboard.web.merge_patch import Document
from muster.execution.building_status import BuildingStatus


def building_rows(
    status: BuildingStatus, floor: Document, resources: Iterable[ResourceView]
) -> Document:
    """The doors and lifts of a drawn floor. Their keys begin with `#`, as those of schedules."""
    zones = {one.name: one for one in resources if one.kind == 'zone'}
    doors, lifts = {}, {}
    for name in (one['name'] for one in floor.get('doors', ())):
        doubt = status.doubt(name, is_lift=False)
        state = 'unknown' if doubt else 'open' if status.is_door_open[name] else 'shut'
        doors[f'#{name}'] = {'state': state, 'doubt': doubt}
    for name in (one['name'] for one in floor.get('lifts', ())):
        doubt, level = status.doubt(name, is_lift=True), status.lift_open_at.get(name, '')
        state = 'unknown' if doubt else 'open' if level else 'shut'
        zone = zones.get(name)
        lifts[f'#{name}'] = {
            'state': 'out_of_service' if name in status.out_of_service else state,
            'doubt': doubt,
            'level': level,
            'user': zone.user if zone else '',
            'waiting': list(zone.waiting) if zone else [],
        }
    return {'doors': doors, 'lifts': lifts}
