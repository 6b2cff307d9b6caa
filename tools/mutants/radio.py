# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Faults in suspensions, retreats and crossings."""

from __future__ import annotations

from .mutant import Mutant

RADIO = (
    Mutant(
        'gives a suspended attempt the next lease unchecked',
        'core/coordinator/execution/gate.py',
        'running is not None and running.is_suspended else',
        'False else',
        (
            (
                'tests/radio/test_gaps.py::'
                'test_a_robot_that_only_walks_loses_its_task_at_once_and_does_not_resume_it'
            ),
        ),
    ),
    Mutant(
        'steps a suspended skill',
        'execution/execution.py',
        'if self.is_suspended:',
        'if False:',
        ('tests/execution/test_without_radio.py',),
    ),
    Mutant(
        'leaves background work running in a suspension',
        'execution/skills.py',
        'return not self.running',
        'return True',
        ('tests/execution/test_without_radio.py',),
    ),
    Mutant(
        'frees the tools of a kept task',
        'core/ledger/robots.py',
        'keeps_tools=bool(kept)',
        'keeps_tools=False',
        ('tests/radio/test_long_lease.py',),
    ),
    Mutant(
        'takes work from a crossing robot',
        'core/ledger/robots.py',
        'if is_crossing(state, robot):',
        'if False:',
        ('tests/radio/test_long_lease.py',),
    ),
    Mutant(
        'takes work from the squad of a crossing robot',
        'core/ledger/robots.py',
        'x.groups if state.is_of_units',
        '() if state.is_of_units',
        ('tests/radio/test_long_lease.py',),
    ),
    Mutant(
        'extends a lease that has lapsed',
        'core/membership/lease.py',
        'if now >= self.granted_until:',
        'if False:',
        ('tests/radio/test_long_lease.py',),
    ),
    Mutant(
        'ends a crossing without drift and grace',
        'core/coordinator/radio/crossings.py',
        'times.outlasting(one.seconds)',
        'one.seconds',
        ('tests/radio/test_long_lease.py',),
    ),
    Mutant(
        'ends a crossing on the end of an earlier one',
        'core/coordinator/radio/crossings.py',
        ' and radio.ended >= record.since',
        '',
        ('tests/radio/test_long_lease.py',),
    ),
    Mutant(
        'lets the last voter of a majority cross',
        'core/coordinator/radio/crossings.py',
        '>= one.needed',
        '>= one.needed - 1',
        (
            (
                'tests/radio/test_crossings.py::'
                'test_a_voter_stays_out_if_the_rest_would_be_no_majority'
            ),
        ),
    ),
    Mutant(
        'lets a leader cross',
        'core/coordinator/radio/own_crossing.py',
        ' and not self._hands_over(coordinator, now)',
        '',
        ('tests/radio/test_crossings.py::test_the_leader_hands_over_and_carries_a_load_across',),
    ),
    Mutant(
        'grants the trail of another robot',
        'core/floor/reservations.py',
        'one.strips + one.kept',
        'one.strips',
        ('tests/core/floor/test_radio.py',),
    ),
    Mutant(
        'forgets trails at an election',
        'core/floor/reservations.py',
        '= hold.kept, hold.retreat_m',
        '= (), hold.retreat_m',
        ('tests/core/floor/test_radio.py',),
    ),
    Mutant(
        'passes a retreating robot by the senses',
        'core/floor/conflicts.py',
        'if silent.may_move:',
        'if False:',
        ('tests/core/floor/test_radio.py',),
    ),
    Mutant(
        'grants the zone of a retreating robot',
        'core/floor/conflicts.py',
        'if zone and _may_need_zone(one)',
        'if False',
        ('tests/core/floor/test_radio.py',),
    ),
    Mutant(
        'grants a crossing without its lease',
        'core/floor/coverage.py',
        ' and self.ready.get(walker.name) == area.name',
        '',
        ('tests/core/floor/test_radio.py',),
    ),
    Mutant(
        'grants half a crossing',
        'core/floor/coverage.py',
        'or not self.area_at(level, line[-1])',
        'or True',
        ('tests/core/floor/test_radio.py',),
    ),
    Mutant(
        "does not reserve a lift's exit",
        'core/floor/reservations.py',
        'holder.granted_aside = claim.aside',
        'pass',
        ('tests/core/floor/test_radio.py',),
    ),
    Mutant(
        'clears the floor of a retreating robot',
        'core/coordinator/floor_service.py',
        'if walker.is_silent and walker.may_move:',
        'if False:',
        (
            (
                'tests/radio/test_dead_spots.py::'
                'test_cleared_floor_stays_held_while_its_robot_may_retreat'
            ),
        ),
    ),
    Mutant(
        'sends robots after a silent one',
        'core/floor/coverage.py',
        'if strip.length_m < TRACK_M:',
        'if True:',
        ('tests/radio/test_dead_spots.py::test_nobody_is_sent_after_a_silent_robot',),
    ),
    Mutant(
        'plans a first step into a dead spot',
        'core/floor/planning/arc_costs.py',
        'is_closed and enters(line, one)',
        'False',
        ('tests/core/floor/test_radio.py',),
    ),
    Mutant(
        'retreats for longer than its bound',
        'execution/safeguards/retreat.py',
        ' or now >= permit.until',
        '',
        ('tests/execution/test_without_radio.py',),
    ),
    Mutant(
        'retreats faster than its bound',
        'execution/steering.py',
        'min(view.top_speed, guard.retreat.speed)',
        'view.top_speed',
        ('tests/execution/test_without_radio.py',),
    ),
    Mutant(
        'retreats farther than its bound',
        'execution/safeguards/retreat.py',
        'since, permit.metres',
        'since, math.inf',
        ('tests/radio/test_dead_spots.py::test_a_retreat_is_no_longer_than_the_file_says',),
    ),
    Mutant(
        'retreats into a person',
        'execution/steering.py',
        ' or things_ahead(view, line)',
        '',
        ('tests/execution/test_without_radio.py',),
    ),
    Mutant(
        'works where a retreat has ended',
        'core/coordinator/execution/gate.py',
        ' and displacement is None',
        '',
        ('tests/radio/test_resuming.py::test_steps_without_a_stop_run_inside_a_marked_area',),
    ),
    Mutant(
        'retreats during a hold',
        'execution/steering.py',
        'cleared.may_retreat or',
        'True or',
        ('tests/radio/test_resuming.py::test_a_robot_that_has_heard_a_hold_does_not_retreat',),
    ),
    Mutant(
        'grants the zone of a suspended robot',
        'core/floor/conflicts.py',
        ' or holder.may_resume or',
        ' or',
        ('tests/radio/test_resuming.py::test_nobody_enters_the_zone_of_a_suspended_robot',),
    ),
    Mutant(
        'closes a dead spot during an evacuation',
        'core/floor/coverage.py',
        ' and not self.is_evacuating',
        '',
        ('tests/radio/test_resuming.py::test_a_dead_spot_that_is_closed_bars_no_evacuation',),
    ),
)
