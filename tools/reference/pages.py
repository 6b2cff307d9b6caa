# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds the generated parts of a page and fills them in."""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path

from reference.activities import describe_activities
from reference.catalogue import describe_alerts, describe_events
from reference.commands import PAGES, describe_commands, describe_common_options
from reference.failures import describe_failures
from reference.fields import MODELS, anchor, describe_fields
from reference.interfaces import describe_actions, describe_messages, describe_services
from reference.metrics import describe_metrics
from reference.operations import describe_operations, describe_refusals
from reference.processes import (
    LAUNCH_FILES,
    describe_launch_arguments,
    describe_parameters,
    describe_robot_options,
    describe_simulator_options,
)
from reference.python_api import describe_client, describe_skill_interface, describe_virtual_team
from reference.recovery import describe_recovery
from reference.routes import describe_routes
from reference.scenarios import describe_scenarios
from reference.simulators import describe_simulators
from reference.skills import describe_skills, describe_troubles
from reference.task_life import describe_task_life

DOCS = Path(__file__).resolve().parents[2] / 'docs'

PARTS: dict[str, Callable[[], str]] = {
    'alerts': describe_alerts,
    'events': describe_events,
    **{f'fields-{anchor(name)}': partial(describe_fields, one) for name, one in MODELS.items()},
    'messages': describe_messages,
    'services': describe_services,
    'actions': describe_actions,
    **{f'commands-{page}': partial(describe_commands, page) for page in PAGES},
    'common-options': describe_common_options,
    **{
        f'launch-{file.name.partition(".")[0]}': partial(describe_launch_arguments, file)
        for file in LAUNCH_FILES
    },
    'robot-options': describe_robot_options,
    'simulator-options': describe_simulator_options,
    **{
        f'parameters-{node}': partial(describe_parameters, node)
        for node in ('coordinator', 'skills', 'body')
    },
    'metrics': describe_metrics,
    'operations': describe_operations,
    'refusals': describe_refusals,
    'routes': describe_routes,
    'client': describe_client,
    'skill-interface': describe_skill_interface,
    'virtual-team': describe_virtual_team,
    'task-life': describe_task_life,
    'failures': describe_failures,
    'activities': describe_activities,
    'recovery': describe_recovery,
    'scenarios': describe_scenarios,
    'simulators': describe_simulators,
    'skills': describe_skills,
    'troubles': describe_troubles,
}

_PART = re.compile(r'<!-- generated: (?P<name>[\w-]+) -->\n.*?<!-- end -->', re.DOTALL)


def pages() -> Iterator[Path]:
    """Every page of the documentation."""
    return iter(sorted(DOCS.rglob('*.md')))


def refreshed(text: str) -> str:
    """A page with its generated parts as the code says them now; KeyError for an unknown part."""

    def fill(part: re.Match[str]) -> str:
        name = part['name']
        return f'<!-- generated: {name} -->\n\n{PARTS[name]()}\n\n<!-- end -->'

    return _PART.sub(fill, text)
