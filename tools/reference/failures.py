# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Everything that can be broken in a simulated team, from the table that it is checked against."""

from __future__ import annotations

from muster.cli.commands.inject import option_of
from muster.runtime.faults.failures import INPUT_KINDS, KINDS, FailureKind, Lasts

LASTS = {
    Lasts.AN_INSTANT: 'instant',
    Lasts.UNTIL_MENDED: 'for a duration, or until cleared',
    Lasts.AS_TOLD: 'for a duration',
}


def describe_failures() -> str:
    """A table: each failure, how bad it is, how long it lasts, and what else it takes."""
    lines = ['| failure | what happens | severity | lasts | options |', '|---|---|---|---|---|']
    for kind in (*KINDS, *INPUT_KINDS):
        takes = ', '.join(f'`{option_of(field)}`' for field in sorted(kind.takes))
        lines.append(
            f'| `{kind.name}` | {kind.what} | {_severity(kind)} | {LASTS[kind.lasts]} | {takes} |'
        )
    return '\n'.join(lines)


def _severity(kind: FailureKind) -> str:
    severity = kind.severity
    if severity is None:
        return ''
    unit = f' {severity.unit}' if severity.unit else ''
    return f'{severity.what}: {severity.usual:g}{unit}, up to {severity.most:g}'
