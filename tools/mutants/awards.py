# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Faults in how tasks are awarded, traded and done together."""

from __future__ import annotations

from .mutant import Mutant

WORK = 'core/ledger/work.py'
STATE = 'core/ledger/state.py'
LEDGER = ('tests/core/ledger',)
TRADES = ('tests/core/coordinator/test_trading.py',)
COALITIONS = ('tests/core/coordinator/test_together.py',)
QUEUES = (
    'tests/core/allocation/search/test_plans.py::test_robots_do_run_into_each_other_at_docks',
)
CHANGES = ('tests/core/coordinator/test_dynamics.py',)

AWARDS = (
    Mutant(
        'makes what still fits of a trade, and leaves the rest',
        WORK,
        "return Applied((Change('trade_void', one.task_id, detail=detail, data=data),))",
        'continue',
        LEDGER,
    ),
    Mutant(
        'trades what is under way',
        WORK,
        'or task.state is not TaskState.AWARDED\n            or task.sets_out',
        'or not task.is_held\n            or task.sets_out',
        LEDGER,
    ),
    Mutant(
        'lets a coalition set out before all are ready',
        WORK,
        'if any(set(mate.ready) != set(mate.crew) for mate in together):',
        'if not all(mate.ready for mate in together):',
        LEDGER,
    ),
    Mutant(
        'frees a task while bodies are still at it',
        WORK,
        '    if set(task.ended) != set(task.crew):\n',
        '    if set(task.ended) != set(task.crew) and not task.trouble:\n',
        LEDGER,
    ),
    Mutant(
        'waits for mates that are gone',
        STATE,
        'if moved.group and task.is_held and not moved.is_held:',
        'if False:',
        LEDGER,
    ),
    Mutant(
        'gives a robot two tasks that set out together',
        WORK,
        '            and not (task.group and state.busy_with_mates(task).intersection(crew))\n',
        '',
        LEDGER,
    ),
    Mutant(
        'awards the task as it was before it was changed',
        'core/ledger/requests.py',
        'attempt = task.attempt + 1\n',
        'attempt = task.attempt\n',
        LEDGER,
    ),
    Mutant(
        'begins what it has promised to give',
        'core/coordinator/execution/backlog.py',
        'or self._state.pledges.binds(task.id, task.attempt)',
        'or False',
        TRADES,
    ),
    Mutant(
        'keeps promises made to a leader that is gone',
        'core/coordinator/execution/pledges.py',
        'if pledge.term >= term\n',
        'if True\n',
        TRADES,
    ),
    Mutant(
        'makes a trade though a robot has declined',
        'core/coordinator/leader/trader.py',
        'if not ask.waiting and not refusals:',
        'if not ask.waiting:',
        TRADES,
    ),
    Mutant(
        'stands ready while what must come first is left to itself',
        'core/coordinator/base/together.py',
        'all(ledger.tasks[one].state is TaskState.DONE for one in mate.spec.predecessors)',
        'True',
        COALITIONS,
    ),
    Mutant(
        'gives a task back to the robot that it was taken from',
        'core/allocation/formulation.py',
        'private[row_of[robot], column] += LAST_CHANCE_COST',
        'private[row_of[robot], column] += 0.0',
        CHANGES,
    ),
    Mutant(
        'promotes a backup that is able no more',
        'core/coordinator/leader/backups.py',
        'isdisjoint(slots):\n            return ()',
        'isdisjoint(slots):\n            return tuple(robots)',
        CHANGES,
    ),
    Mutant(
        'plans two robots at one dock at once',
        'core/allocation/timing.py',
        'free = max(free, stops[k, UNTIL])',
        'free = max(free, stops[k, ASKED])',
        QUEUES,
    ),
)
