# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The kinds of event that a webhook can get, so that a wrong one is reported when it is added."""

from __future__ import annotations

import difflib
from collections.abc import Collection

from muster.core.catalogue.ledger_events import LEDGER_EVENTS

LEDGER_KINDS = frozenset(LEDGER_EVENTS)
"""The changes of the team's ledger."""
INCIDENT_OPENED, INCIDENT_CLOSED = ON_REQUEST = 'incident_opened', 'incident_closed'
"""A webhook gets these only if it names them."""
NOTICE_KINDS = frozenset(
    ('alert_raised', 'alert_cleared', 'robot_stopped', 'robot_released', 'events_lost')
).union(ON_REQUEST)
"""What a server adds to them."""
_OF_ONE_SQUAD = ('tasks_traded', 'trade_void', 'robot_admitted', 'robot_described')
_SENT_AS = {
    'squad_lost': 'robot_lost',
    'squad_joined': 'robot_joined',
    'task_given': 'task_awarded',
    'task_given_back': 'task_released',
    'team_held_instead': 'team_paused',
}


def never_sent(kinds: Collection[str]) -> list[str]:
    """One sentence for each of these kinds that a webhook may never get."""
    sent, sentences = sorted(LEDGER_KINDS | NOTICE_KINDS), []
    for kind in (one for one in dict.fromkeys(kinds) if one not in sent):
        similar = difflib.get_close_matches(kind.lower(), sent, 1, 0.85)
        if other := _SENT_AS.get(kind) or next(iter(similar), ''):
            remedy = f'use {other}'
        else:
            remedy = (
                'webhooks get changes of the ledger, stops, and every alert as alert_raised; '
                '`muster webhook kinds` lists them'
            )
        sentences.append(f'the kind {kind!r} is never sent; {remedy}')
    of_one_squad = (kind for kind in _OF_ONE_SQUAD if kind in kinds)
    return sentences + [f'the kind {x!r} is never sent with several squads' for x in of_one_squad]
