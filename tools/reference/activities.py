# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of activities, in their order."""

from __future__ import annotations

from muster.core.coordinator.execution.activities import ACTIVITIES


def describe_activities() -> str:
    lines = ['| row | the robot | ends the work of later rows |', '|---|---|---|']
    for row in ACTIVITIES:
        spared = ' and '.join(f'`{key.name}`' for key in row.spares)
        ends = (f'Yes, except {spared}' if spared else 'Yes') if row.interrupts else ''
        lines.append(f'| `{row.key.name}` | {row.key.value} | {ends} |')
    return '\n'.join(lines)
