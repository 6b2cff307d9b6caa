# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The account of a shift counts failures by their causes, whatever their words."""

import itertools

import pytest
from tests.virtual_hall import write_hall

from muster.core import failures
from muster.core.ledger.task import Task
from muster.core.shift.account import account_of
from muster.core.shift.tally import Brief
from muster.core.types import Outcome, TaskSpec, TaskState
from muster.execution.skills import SkillStep, Trouble
from muster.testing import VirtualTeam


def failing(trouble, *details):
    words = itertools.cycle(details)

    class Fail:
        def __init__(self, spec, world):
            self._detail = next(words)

        def step(self, body):
            return SkillStep(outcome=Outcome.TASK_FAILED, trouble=trouble, detail=self._detail)

    return Fail


@pytest.mark.parametrize('squads', ['a', 'aab'])
def test_failures_of_one_cause_count_together_and_others_apart(tmp_path, squads):
    skills = {
        'ask': failing(Trouble.NOT_SEEN, 'it is dark', 'the shelf is bare', 'no luck'),
        'hold': failing(Trouble.NOT_TAKEN, 'no luck'),
    }
    with VirtualTeam(write_hall(tmp_path, squads), skills=skills) as team:
        client = team.client
        client.pause()
        tasks = [client.submit(kind, ['west'], retries=0) for kind in ('ask', 'ask', 'hold')]
        tasks.append(client.submit('go_to', ['west'], predecessors=[tasks[0].id]))
        client.resume()
        assert {one.wait(60).state for one in tasks} == {TaskState.FAILED}
        team.run(8.0)
        assert client.account().failures == {
            Trouble.NOT_SEEN.what: 2,
            Trouble.NOT_TAKEN.what: 1,
            failures.WORDS[failures.PREDECESSOR]: 1,
        }


def test_failures_that_are_known_only_in_words_count_by_skill():
    def failed(number, kind, detail):
        fields = {'state': TaskState.FAILED, 'detail': detail, 'ended_at': 100.0 + number}
        return Brief.of(Task(id=f't{number}', request_id='q', spec=TaskSpec(kind=kind), **fields))

    tasks = [failed(1, 'scan', 'torn'), failed(2, 'scan', 'wet'), failed(3, 'weigh', 'wet')]
    (first, many), (second, one) = account_of((0.0, 200.0), tasks, {}, {}).failures.items()
    assert (many, one) == (2, 1)
    assert all(x in first for x in ('scan', 'wet')) and 'weigh' in second
