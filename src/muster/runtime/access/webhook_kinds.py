# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The kinds of event that a webhook can get, so that a wrong one is reported when it is added."""

from __future__ import annotations

import difflib
from collections.abc import Collection

_OF_LEDGER = """
alert_acknowledged circle_broken confirmation_needed evacuation_ended evacuation_started
features_enabled floor_cleared group_founded help_answered help_driven help_ended help_released
help_requested help_taken job_removed job_saved lane_blocked lane_cleared lane_closed lane_opened
learning_steered load_located
meeting_ended membership_pinned membership_unpinned model_learned parcel_left
request_refused resources_assigned robot_admitted robot_called_back robot_described robot_joined
robot_leaving robot_left robot_lost robot_paused robot_resumed robot_sent_home rollout_advanced
rollout_rolled_back rollout_started rollout_steered schedule_missed schedule_removed schedule_set
schedule_skipped site_changed squad_dissolved squad_merges squad_splits step_started task_amended
task_awarded task_cancelled task_confirmed task_done task_failed task_interrupted task_released
task_resumed task_started task_submitted task_taken_back task_troubled tasks_traded team_paused
team_recovered team_restored team_resumed time_stepped trade_void vehicle_released vehicle_stopped
robot_switched_off webhook_skipped crossing_ended crossing_granted task_kept
command_issued command_reported outcome_unknown station_reported step_ended task_blocked
task_unblocked claims_freed
"""
LEDGER_KINDS = frozenset(_OF_LEDGER.split())
"""The changes of the team's ledger."""
NOTICE_KINDS = frozenset(
    ('alert_raised', 'alert_cleared', 'robot_stopped', 'robot_released', 'events_lost')
)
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
