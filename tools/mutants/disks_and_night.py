# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Faults in the rules for slow disks, shutdowns and fixed voters."""

from __future__ import annotations

from .mutant import Mutant

DISKS, NIGHT = 'tests/radio/test_slow_disks.py', 'tests/radio/test_night.py'
DISKS_AND_NIGHT = (
    Mutant(
        'hands over to an equally slow disk',
        'core/raft/leader.py',
        '[robot for robot in took_s if FASTER * took_s[robot] < waited_s]',
        'None',
        (f'{DISKS}::test_equally_slow_disks_keep_their_leader_and_are_named',),
    ),
    Mutant(
        'hands over at every stall of a disk',
        'core/raft/leader.py',
        'SUCCESSOR_PATIENCE if is_successor else 1',
        '1',
        (f'{DISKS}::test_disks_that_stall_in_turn_cause_one_hand_over',),
    ),
    Mutant(
        'times out while it writes its vote',
        'core/raft/elections.py',
        'return not state.leader and not state.durability.has_vote and',
        'return False and',
        (f'{DISKS}::test_slow_disks_replace_a_lost_leader',),
    ),
    Mutant(
        'learns nothing from a late vote',
        'core/raft/elections.py',
        'self._late_s = now - self._stood_at',
        'pass',
        (f'{DISKS}::test_slow_disks_replace_a_lost_leader',),
    ),
    Mutant(
        'answers a busy leader only after its sync',
        'core/raft/follower.py',
        ' or state.waits_for_disk(now)',
        '',
    ),
    Mutant(
        'never names a slow disk',
        'core/coordinator/peers/disk_alert.py',
        'self._waited_s += step_s',
        'pass',
        (f'{DISKS}::test_equally_slow_disks_keep_their_leader_and_are_named',),
    ),
    Mutant(
        'lets events wait that the log has dropped',
        'runtime/storage/archive_writer.py',
        'self._compacted_at = time.monotonic()',
        'pass',
        ('tests/runtime/test_archive.py',),
    ),
    Mutant(
        "moves a squad's votes during a shutdown",
        'core/coordinator/peers/registrar.py',
        ' or duty.may_be_off(robot)',
        '',
        (f'{NIGHT}::test_after_a_shutdown_a_majority_works_and_nobody_is_paged',),
    ),
    Mutant(
        "moves a parent's votes during a shutdown",
        'core/hierarchy/parent/seating.py',
        ' or self._replica.ledger.duty.may_be_off(robot)',
        '',
        (f'{NIGHT}::test_after_a_shutdown_a_majority_works_and_nobody_is_paged',),
    ),
    Mutant(
        'dissolves a squad during a shutdown',
        'core/hierarchy/parent/adoption.py',
        'or ledger.duty.shutdown is not None',
        '',
        (f'{NIGHT}::test_no_squad_is_dissolved_during_a_shutdown',),
    ),
    Mutant(
        'forgets a shutdown when it restarts',
        'core/coordinator/base/replica.py',
        'told[-1].is_shut_down',
        'False',
        (f'{NIGHT}::test_after_a_shutdown_a_majority_works_and_nobody_is_paged',),
    ),
    Mutant(
        'reports robots that were shut down',
        'core/coordinator/progress_service.py',
        'if not _is_planned(one, walkers, ledger)',
        '',
        (f'{NIGHT}::test_after_a_shutdown_a_majority_works_and_nobody_is_paged',),
    ),
    Mutant(
        'pages the silence of a team that is shut down',
        'api/notices.py',
        ' and not self._is_shut_down',
        '',
        (f'{NIGHT}::test_robots_that_do_not_come_back_page_in_the_end',),
    ),
    Mutant(
        'ends a shutdown at any restart',
        'core/coordinator/leader/leader_term.py',
        'count.restarted <= count.left_on',
        'not count.restarted',
        (f'{NIGHT}::test_a_restart_of_the_leader_ends_no_shutdown_but_resume_does',),
    ),
    Mutant(
        "takes the evening's restart for the morning",
        'core/ledger/controls.py',
        'restarted.items() if at - when < SETTLE_S',
        'restarted.items()',
        (f'{NIGHT}::test_a_robot_that_restarted_in_the_evening_does_not_begin_the_morning',),
    ),
    Mutant(
        "ends an operator's pause in the morning",
        'core/ledger/controls.py',
        'is_own_pause or not duty.pause',
        'True',
        (f'{NIGHT}::test_an_operators_pause_outlasts_the_night',),
    ),
    Mutant(
        'awaits robots for ever after a shutdown',
        'core/coordinator/leader/leader_term.py',
        'is_over = is_late or ',
        'is_over = ',
        (f'{NIGHT}::test_robots_that_do_not_come_back_page_in_the_end',),
    ),
    Mutant(
        'awaits a leader for ever after a shutdown',
        'core/coordinator/peers/leader_alert.py',
        ' and now < self._planned_until',
        '',
        (f'{NIGHT}::test_robots_that_do_not_come_back_page_in_the_end',),
    ),
    Mutant(
        'takes the seat of a fixed voter',
        'core/coordinator/peers/seats.py',
        'robot in present.voters or robot in ready',
        'robot in ready',
        (f'{NIGHT}::test_with_all_as_voters_a_majority_of_the_members_starts',),
    ),
    Mutant(
        'unseats robots before the witnesses vote',
        'core/coordinator/peers/seats.py',
        'if len(seated) < len(fixed):',
        'if False:',
        (f'{NIGHT}::test_robots_keep_their_votes_until_the_witness_has_the_log',),
    ),
    Mutant(
        'names only the voters that it remembers',
        'core/coordinator/peers/leader_alert.py',
        'in group.everyone',
        'in group.voters',
        (f'{NIGHT}::test_without_a_shutdown_the_client_names_the_robots_to_switch_on',),
    ),
    Mutant(
        'names no voters of a parent group',
        'core/hierarchy/upper_groups.py',
        'return describe_loss(group, heard.__contains__)',
        "return ''",
        (f'{NIGHT}::test_a_squad_with_a_leader_names_the_voters_that_the_team_lacks',),
    ),
)
