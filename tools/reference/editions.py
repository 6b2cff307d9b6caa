# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The table of editions, for the upgrade page."""

from __future__ import annotations

import json

from muster.core.editions import CHANGES, Change, NewDefault


def describe_editions() -> str:
    lines = [['edition', 'change', 'reason', 'new default', 'takes effect'], ['---'] * 5]
    for row in CHANGES:
        lines.append([str(row.edition), row.effect, row.reason, _default(row), row.scope.value])
    return '\n'.join(f'| {" | ".join(cells)} |' for cells in lines)


def _default(row: Change) -> str:
    if not isinstance(row, NewDefault):
        return ''
    return f'`{row.setting}`: `{json.dumps(row.after)}`, before `{json.dumps(row.before)}`'
