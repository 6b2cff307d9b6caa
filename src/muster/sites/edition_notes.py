# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Says what the newest edition would change for an existing team."""

from __future__ import annotations

import json
from collections.abc import Iterator

from muster.core.editions import CHANGES, NEWEST, Change, NewDefault
from muster.runtime.files.team_file import Team


def edition_notes(team: Team) -> Iterator[str]:
    """Yield a note for each change that the team lacks, unless its file states that setting."""
    unstated = team.file_edition.unstated
    for row in CHANGES:
        is_stated = isinstance(row, NewDefault) and row.setting not in unstated
        if not (is_stated or row.applies_in(team.edition)):
            yield f'`edition: {NEWEST}` would {_action(row)}: {row.effect}. {row.reason}'


def _action(row: Change) -> str:
    if isinstance(row, NewDefault):
        return f'set {row.setting} to {json.dumps(row.after)}'
    return 'change a rule'
