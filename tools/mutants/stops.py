# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Faults in the rules that make an emergency stop hold (I19)."""

from __future__ import annotations

from .mutant import Mutant

KEEPER, TEAM = 'tests/core/stops/test_keeper.py', 'tests/radio/test_stop_holds.py'
STOPS = (
    Mutant(
        'a repeated release ends a newer stop',
        'core/stops/keeper.py',
        'self._heard_at.get(key_of(request_id), math.inf)',
        'math.inf',
        (f'{KEEPER}::test_a_late_release_ends_no_newer_stop',),
    ),
    Mutant(
        'ignores the age of a release',
        'core/stops/keeper.py',
        'self._advance(now) - age_s, now)',
        'self._advance(now), now)',
        (f'{KEEPER}::test_a_late_release_ends_no_newer_stop',),
    ),
    Mutant(
        'a late stop undoes its release',
        'core/stops/table.py',
        ' - ended.keys()):',
        '):',
        (f'{KEEPER}::test_a_late_relayed_stop_does_not_undo_its_release',),
    ),
    Mutant(
        'releases a stop with a wrong signature',
        'core/stops/keeper.py',
        'return refusal() or ',
        'return ',
        (f'{KEEPER}::test_a_signed_release_reaches_as_far_as_was_signed',),
    ),
    Mutant(
        "a squad's lease overtakes a stop",
        'core/hierarchy/child/agent.py',
        ' and not self._lacks_stop(grant)',
        '',
        (f'{TEAM}::test_neither_lease_nor_floor_overtakes_a_stop_on_its_way_to_a_squad',),
    ),
    Mutant(
        'floor overtakes a stop',
        'core/coordinator/floor_service.py',
        'coordinator.learn_stops(grant.stops, now)',
        'pass',
        (f'{TEAM}::test_neither_lease_nor_floor_overtakes_a_stop_on_its_way_to_a_squad',),
    ),
    Mutant(
        'passes no stop on',
        'core/coordinator/stop_relay.py',
        'self.outbox.send(peer, known.summary(asked))',
        'pass',
        (f'{TEAM}::test_a_stop_and_its_release_travel_without_a_leader',),
    ),
)
