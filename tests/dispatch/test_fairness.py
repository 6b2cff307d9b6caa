# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Old tasks, predecessors of urgent ones and urgent tasks beside a charger all get their turn."""

import pytest

from muster.core.ledger.ranking.ranks import Ranks

from .plant import metres, plant

SMALL_SCHEDULES = {'coordination': {'schedule_capacity': 2}, 'allocation': {'aging_s': 15}}


def tend_a_machine(team, seconds, backlog, **fields):
    """Keep short tasks for r1 open at one place, with one far away. Returns that one."""
    far = None
    for _ in range(seconds // 4):
        while len(team.simulation.ledger.open_tasks()) < backlog:
            team.client.submit('hold', ['bay2'], duration_s=4, robot='r1')
        far = far or team.client.submit('hold', ['east'], robot='r1', **fields)
        team.run(4)
        if team.client.task(far.id).started_at:
            break
    return team.client.task(far.id)


@pytest.mark.parametrize(
    ('squads', 'backlog', 'priority'), [('a', 3, 100), ('a', 7, 100), ('a', 7, 98), ('ab', 7, 100)]
)
def test_a_distant_task_is_begun_within_the_bound(tmp_path, squads, backlog, priority):
    with plant(tmp_path, squads, **SMALL_SCHEDULES) as team:
        far = tend_a_machine(team, 120, backlog, priority=priority)
        assert 0 < far.started_at - far.submitted_at < 15 * (102 - priority) + 5 * backlog
        assert not team.simulation.fairness.starved


def test_the_referee_finds_the_task_that_starves_without_aging(tmp_path, monkeypatch):
    monkeypatch.setattr(Ranks, 'age', lambda self, task: 0)
    with plant(tmp_path, **SMALL_SCHEDULES) as team:
        far = tend_a_machine(team, 80, 4)
        assert not far.started_at and far.id in team.simulation.fairness.starved


def test_no_age_outranks_an_urgent_task(tmp_path):
    with plant(tmp_path, allocation={'aging_s': 1}) as team:
        team.client.submit('hold', ['bay2'], duration_s=20)
        team.run(2)
        old = team.client.submit('hold', ['bay2'], priority=199)
        team.run(10)
        urgent = team.client.submit('go_to', ['w1'], priority=200)
        assert urgent.wait(100).started_at < old.wait(100).started_at


@pytest.mark.parametrize('squads', ['a', 'ab'])
def test_a_chain_inherits_the_priority_of_its_last_task(tmp_path, squads):
    with plant(tmp_path, squads) as team:
        submit = team.client.submit
        submit('hold', ['bay2'], duration_s=25, robot='r1')
        team.run(3)
        first = submit('go_to', ['w2'], priority=50, robot='r1')
        second = submit('go_to', ['w1'], priority=10, predecessors=[first.id], robot='r1')
        others = [submit('hold', ['bay2'], robot='r1') for _ in range(5)]
        team.run(3)
        submit('go_to', ['bay4'], priority=255, predecessors=[second.id])
        second.wait(200)
        assert team.client.task(first.id).spec.priority == 50
        starts = [x for one in others if (x := team.client.task(one.id).started_at)]
        # A squad gets a task only when its predecessor is done, and begins another meanwhile.
        assert sum(at < second.wait(1).started_at for at in starts) <= len(squads) - 1


@pytest.mark.parametrize(
    ('squads', 'charge', 'priority', 'leaves'),
    [
        ('a', 0.25, 255, True),
        ('ab', 0.25, 255, True),
        ('a', 0.25, 199, False),
        ('a', 0.06, 255, False),
    ],
)
def test_only_an_urgent_task_that_the_charge_suffices_for_ends_it(
    tmp_path, squads, charge, priority, leaves
):
    with plant(tmp_path, squads, charges=[charge] * len(squads)) as team:
        team.run(25)
        assert metres(team, 'r1', 'dock_1') < 0.5
        team.client.submit('hold', ['west'], priority=priority, deadline_in_s=120, duration_s=30)
        team.run(40)
        assert metres(team, 'r1', 'west' if leaves else 'dock_1') < 0.5
