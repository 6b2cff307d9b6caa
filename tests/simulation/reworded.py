# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Plays stored shifts and prints every decision: `reworded.py as_written|reworded SHIFT...`

With `reworded`, each sentence in the source of robots and clients gets other letters and other
punctuation while it is imported. Two copies of one sentence get different ones.
"""

import ast
import json
import random
import re
import string
import sys
from importlib.machinery import SourceFileLoader
from pathlib import Path

RULES = (f'extensions.{x}.rules' for x in ('demand', 'learning', 'rollout', 'vehicles'))
PACKAGES = tuple(
    f'muster.{x}' for x in ('core', 'execution', 'skills', 'client', 'dashboard', *RULES)
)
WRITES_CODE = 'muster.execution.quick_init'
SENTENCE = re.compile(r'[a-z]{2} | [a-z]{2}')
LOOK_S = 1.0


class Rewording(ast.NodeTransformer):
    def __init__(self, name):
        self._rng = random.Random(name)

    def visit_Expr(self, node):
        return node if isinstance(node.value, ast.Constant) else self.generic_visit(node)

    def visit_Call(self, node):
        is_data = re.fullmatch(r"re\.\w+|'.*'\.split", ast.unparse(node.func))
        return node if is_data else self.generic_visit(node)

    def visit_AnnAssign(self, node):
        node.value = node.value and self.visit(node.value)
        return node

    def visit_arg(self, node):
        return node

    def visit_Constant(self, node):
        if isinstance(node.value, str) and SENTENCE.search(node.value):
            node.value = re.sub(r'\{[^{}]*\}|[a-z;:,.]', self._other, node.value)
        return node

    def _other(self, found):
        if len(found[0]) > 1:
            return found[0]
        return self._rng.choice(string.ascii_lowercase if found[0].isalpha() else '!?')


def reword():
    get_code = SourceFileLoader.get_code

    def get_reworded_code(loader, name):
        if not name.startswith(PACKAGES) or name == WRITES_CODE:
            return get_code(loader, name)
        tree = Rewording(name).visit(ast.parse(loader.get_source(name)))
        return compile(tree, loader.path, 'exec', dont_inherit=True)

    SourceFileLoader.get_code = get_reworded_code


def without_phrases(arguments):
    """A load without a name is called by a phrase, which is reworded too."""
    return {name: value for name, value in arguments.items() if ' ' not in str(value)}


def decisions(path):
    from muster.client.incidents import incidents_of
    from muster.core.shift.account import account_of
    from muster.core.shift.tally import Brief
    from muster.dashboard.banners import banners_of
    from muster.dashboard.fallbacks import fallbacks_in
    from muster.dashboard.web.event_list import EventList
    from muster.selftest.shifts.run import ShiftRun
    from muster.selftest.shifts.shift_file import read_shift

    run, found, heard = ShiftRun(read_shift(Path(path))), [], []
    state, agenda = run.link.observer, run.team.agenda

    def note(*facts):
        found.append([round(agenda.now, 3), *facts])

    def look():
        agenda.after(LOOK_S, look)
        state.look()
        for one in incidents_of(state):
            remedies = [(x.operation, without_phrases(x.arguments)) for x in one.remedies]
            note(one.cause, one.priority, [x.code for x in one.alerts], remedies)
        for one in banners_of(state):
            note(one.kind, one.robots, one.unconfirmed)

    def hear(record):
        heard.append(record)
        note(record.kind, record.robot, record.task_id, record.attempt, record.data.get('code'))

    events = EventList()
    state.hear_records(hear)
    state.hear_records(events.add)
    look()
    result = run.run()
    tasks = [Brief.of(one) for one in run.team.ledger.tasks.values()]
    note([(one.id, one.failure) for one in tasks])
    note([*account_of((0.0, state.now), tasks, {}, {}).failures.values()])
    note([(row['kind'], row.get('part_of')) for row in events.shown().values()])
    note([(one.kind, one.is_defect, one.robots) for one in fallbacks_in(heard)])
    texts = sorted({one.detail for one in heard})
    return {'decisions': found, 'violation': result.violation, 'texts': texts}


if __name__ == '__main__':
    if sys.argv[1] == 'reworded':
        reword()
    print(json.dumps({Path(path).stem: decisions(path) for path in sys.argv[2:]}))
