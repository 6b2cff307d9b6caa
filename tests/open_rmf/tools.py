# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What RMF's dispatch scripts and its dashboard ask for, by the field names that they use."""

from __future__ import annotations

import json
from typing import Any

from muster.extensions.open_rmf.rules.requests import Fleet

NOW = 1_800_000_000.0
FLEET = Fleet(
    name='warehouse',
    now=NOW,
    wall=NOW,
    robots={'g1_1': ('walk', 'g1_1'), 'g1_2': ('walk',)},
)


def dispatch(category: str, description: Any, **more: Any) -> str:
    """A `dispatch_task_request`."""
    request = {
        'unix_millis_request_time': int(NOW * 1000),
        'unix_millis_earliest_start_time': int(NOW * 1000),
        'requester': 'ann',
        'category': category,
        'description': description,
        **more,
    }
    return json.dumps({'type': 'dispatch_task_request', 'request': request})


def direct(robot: str, fleet: str = 'warehouse') -> str:
    """A `robot_task_request`."""
    message = json.loads(dispatch('patrol', {'places': ['dock'], 'rounds': 1}))
    return json.dumps({**message, 'type': 'robot_task_request', 'robot': robot, 'fleet': fleet})


def compose(*activities: tuple[str, Any]) -> dict[str, Any]:
    """A description with one phase, which is a sequence."""
    within = [{'category': name, 'description': what} for name, what in activities]
    activity = {'category': 'sequence', 'description': {'activities': within}}
    return {'category': 'errand', 'phases': [{'activity': activity}]}
