# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds what the team's ledger has yet to learn about requests for help.

A robot repeats its request in every heartbeat, so a new leader needs nothing from the last one.
"""

from __future__ import annotations

from collections.abc import Iterable

from muster.core.ledger.commands import NoteHelp
from muster.core.ledger.help_requests import is_waited_on
from muster.core.ledger.state import LedgerState
from muster.core.types import HelpRequest


def help_notes(
    ledger: LedgerState, asked: Iterable[HelpRequest], is_top: bool, at: float
) -> tuple[NoteHelp, ...]:
    """The requests that robots make, and the recorded ones whose attempts are over.

    A group below the top judges only attempts that its own ledger has seen.
    """
    notes = [NoteHelp(one, at) for one in asked if is_waited_on(ledger, one)]
    for one in ledger.duty.help:
        task = ledger.tasks.get(one.task_id)
        has_seen = not ledger.is_of_units and task is not None and task.attempt >= one.attempt
        if (is_top or has_seen) and not is_waited_on(ledger, one):
            notes.append(NoteHelp(one, at, is_over=True))
    return tuple(notes)
