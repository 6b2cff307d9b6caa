# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Faults in the claims of interrupted work, and in keeping robots and commands apart."""

from __future__ import annotations

from .mutant import Mutant

MACHINES = (
    Mutant(
        'frees the stations of a cancelled task at once',
        'core/ledger/state.py',
        'if working and self.stations:',
        'if False:',
        ('tests/jobs/test_exclusion.py',),
    ),
    Mutant(
        'forgets a task whose robot may still work',
        'core/ledger/forgetting.py',
        'needed.update(state.stopping)',
        'pass',
        ('tests/jobs/test_exclusion.py',),
    ),
    Mutant(
        'commands a machine at which a robot works',
        'core/ledger/jobs/exclusion.py',
        'if is_command and _may_be_occupied(state, name, task):',
        'if False:',
        ('tests/jobs/test_exclusion.py',),
    ),
    Mutant(
        'admits a robot during an open command',
        'core/ledger/jobs/exclusion.py',
        'command = state.stations[name].open_command',
        'command = None',
        ('tests/jobs/test_exclusion.py',),
    ),
    Mutant(
        'lets a clean-up fetch a load without a claim',
        'core/ledger/jobs/stock.py',
        '*_retrievals(state, task, known), ',
        '',
        ('tests/jobs/test_exclusion.py',),
    ),
    Mutant(
        'ends a command when its step is given up',
        'core/ledger/jobs/reports.py',
        "if outcome != 'done' and",
        'if False and',
        ('tests/jobs/test_exclusion.py',),
    ),
    Mutant(
        'ages a command by a clock correction',
        'core/stations.py',
        ' - self.clock_shift_s',
        '',
        ('tests/jobs/test_exclusion.py',),
    ),
    Mutant(
        'takes the task that a crossing covers',
        'core/ledger/robots.py',
        ' - {one[0] for one in covered if one}',
        '',
        ('tests/jobs/test_exclusion.py',),
    ),
    Mutant(
        'uses the lease of a crossing for another task',
        'core/membership/lease.py',
        'and not self._covers_work()',
        'and False',
        ('tests/radio/test_other_work.py::test_the_next_task_gets_no_longer_lease',),
    ),
    Mutant(
        'forgets what an interrupted grasp has caught',
        'execution/safeguards/load_keeper.py',
        'self.tracker.adopt_catch(view) | ',
        '',
        ('tests/jobs/test_interrupted_jobs.py::test_an_interrupted_grasp_loses_no_load',),
    ),
    Mutant(
        'takes any parcel in its hands for the one that lies beside it',
        'skills/carry_parcel.py',
        'near == [self._parcel]',
        'self._parcel in near',
        ('tests/loads/test_unnamed_hold.py',),
    ),
    Mutant(
        'takes a load that is seen elsewhere for the one in its hands',
        'execution/safeguards/load_tracker.py',
        'return view.senses_holding and all(',
        'return True or all(',
        ('tests/loads/test_unnamed_hold.py',),
    ),
)
