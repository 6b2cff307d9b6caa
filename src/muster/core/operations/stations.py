# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Operations with which equipment and people report on stations."""

from __future__ import annotations

import json
from typing import Any

from muster.core import types
from muster.core.operations.row import Cli, Http, Operation, Role, Team
from muster.core.parameters import MOST_LEVELS, is_too_deep

MOST_VALUE_BYTES, MOST_TEXT = 2048, 300
LONGEST_VALID_S = 1e7
VALUES_OPTION = {'values': ('--values', 'JSON', 'Values by name, as a JSON object.')}


def values_flaw(values: dict[str, Any] | None, text: str = '') -> str:
    """Say why reported values, or the text beside them, cannot be recorded; empty if they can."""
    try:
        size = len(encoded := json.dumps(values, allow_nan=False))
    except (TypeError, ValueError, RecursionError) as error:
        return f'values: JSON cannot hold them ({error}); leave those out'
    if is_too_deep(encoded):
        return f'values: they are nested over {MOST_LEVELS} levels deep; flatten them'
    if size > MOST_VALUE_BYTES:
        return f'values: {size:,} bytes, but {MOST_VALUE_BYTES:,} is the most; report fewer'
    return f'the text has more than {MOST_TEXT} characters; shorten it' * (len(text) > MOST_TEXT)


def _check_report(report: types.ReportStation, team: Team) -> str:
    if report.count is not None and report.count < len(report.loads or ()):
        return f'count: {report.count}, but must be at least 0, and include all named loads'
    if report.state == 'empty' and (report.count or report.loads):
        return 'state: empty, but the report has loads; report it as ready'
    if report.valid_s and not 1 <= report.valid_s <= LONGEST_VALID_S:
        return f'valid_s: {report.valid_s:g}, but must be 0, or within 1 to {LONGEST_VALID_S:g}'
    return values_flaw(report.values, report.reason)


ROWS = (
    Operation(
        'report_station',
        types.ReportStation,
        Role.DISPATCHER,
        check=_check_report,
        http=Http('PUT', '/stations/{name}', "Report a station's state."),
        cli=Cli(
            'station set',
            '{name} is {state}',
            'Report the state of the station NAME.\n\n'
            'Tasks wait while it is faulty or unknown, or lacks a load or room for them.',
            options={
                'count': ('--count', 'N', 'The number of loads on it.'),
                'loads': ('--loads', 'JSON', 'Their names, as a JSON list.'),
                'reason': ('--reason', 'TEXT', 'Why it is in this state.'),
                'valid_s': ('--valid-s', 'SECONDS', 'The state becomes unknown after this time.'),
                **VALUES_OPTION,
            },
        ),
        is_forwarded=False,
    ),
    Operation(
        'report_command',
        types.ReportCommand,
        Role.DISPATCHER,
        check=lambda report, team: values_flaw(report.values, report.detail),
        http=Http(
            'POST',
            '/stations/{name}/command',
            "Claim a station's command before sending it, or report its outcome.",
        ),
        cli=Cli(
            'station command',
            'command {number} is {outcome}',
            'Report on the command NUMBER of the station NAME.\n\n'
            'Report `sent` before you pass it to the equipment. That is accepted only once.',
            options={'detail': ('--detail', 'TEXT', 'What has happened.'), **VALUES_OPTION},
        ),
    ),
)
