# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What `muster backup` and `muster restore` say about a backup."""

from __future__ import annotations

from typing import Any

from muster.cli.terminal.output import echo
from muster.core.ledger.ledger import Ledger
from muster.runtime.backup.file import RESULTS, SITES, Backup

MOST_LISTED = 10


def summary_of(backup: Backup, ledger: Ledger) -> dict[str, Any]:
    """Return the document that --json prints."""
    return {
        'file': str(backup.path),
        'team': backup.manifest.team,
        'made_at': backup.manifest.made_at,
        'tasks': ledger.tasks_made,
        'open_tasks': [task.id for task in ledger.open_tasks()],
        'site_versions': backup.count(SITES),
        'result_files': backup.count(RESULTS),
        'missing': backup.manifest.missing,
    }


def show(summary: dict[str, Any]) -> None:
    """Print it for people."""
    echo(
        f'{summary["file"]} holds team {summary["team"]}. Tasks: {summary["tasks"]} '
        f'({len(summary["open_tasks"])} open); site versions: {summary["site_versions"]}; '
        f'result files: {summary["result_files"]}'
    )
    for line in summary['missing'][:MOST_LISTED]:
        echo(f'warning: the backup lacks {line}', err=True)
    if (more := len(summary['missing']) - MOST_LISTED) > 0:
        echo(f'warning: it lacks {more} more, which --json lists', err=True)
