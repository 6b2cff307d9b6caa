# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Waiting orders are served as before, and neither they nor renewals make the ledger work."""

import random

import pytest
from tests.jobs.line import Line, step

from muster.core.ledger import commands as c
from muster.core.ledger.features import SUPPORTED, Feature
from muster.core.ledger.jobs import lines
from muster.core.ledger.jobs.claims import NOT_THERE, ClaimTable
from muster.core.ledger.ranking.ranks import Ranks
from muster.core.queues import MOST_OVERTAKEN
from muster.core.types import ReportStation, TaskSpec
from muster.extensions.equipment.device import Reading
from muster.extensions.equipment.life import LifeWatch

REPORTED = {'is_reported': True}


def carry(source, goal, tote=''):
    return step('pick', source, parcel=tote), step('drop', goal)


def admitted_tasks(seed):
    """Play random orders and reports, and yield the tasks that may begin after each."""
    slots = dict.fromkeys(('s1', 's2'), REPORTED | {'group': 'rack'})
    line, rng = Line(belt=REPORTED | {'capacity': 2}, **slots), random.Random(seed)
    for _ in range(90):
        ledger, kind = line.ledger, rng.random()
        task = rng.choice(ledger.open_tasks() or [None])
        if kind < 0.35 or task is None:
            rules = [{}, {}, {'earliest_start_s': ledger.last_stamp + 9.0}]
            rules += [{'predecessors': (task.id,)}] if task else []
            places = rng.choice([('belt', 'rack'), ('belt', 'yard'), ('rack', 'yard')])
            steps = carry(*places, rng.choice(['', *'abc']))
            line.submit(*steps, priority=rng.choice([100, 150]), **rng.choice(rules))
        elif kind < 0.7:
            line.shows(rng.choice(['belt', 'belt', *slots]), *rng.sample('abc', rng.randrange(2)))
        elif kind < 0.75:
            line.order(c.CancelTask, task.id)
        elif kind < 0.8:
            line.order(c.InterruptTask, task.id, not task.is_interrupted)
        elif ledger.waiting_ids():
            line.run(ledger.waiting_tasks()[0].id)
        if any(x.spec.earliest_start_s for x in ledger.open_tasks()):
            line.apply(c.ReviewStations(ledger.last_stamp))
        yield sorted(ledger.waiting_ids())


@pytest.mark.parametrize('seed', [0, 12, 40])
def test_lines_admit_the_same_tasks_as_a_review_of_all(seed, monkeypatch):
    admitted = list(admitted_tasks(seed))
    monkeypatch.setattr(lines, 'ticket_for', lambda *_: None)
    monkeypatch.setattr(lines, 'depends_on_names', lambda *_: True)
    assert any(admitted) and admitted == list(admitted_tasks(seed))


def test_the_work_of_a_report_or_cancellation_is_independent_of_the_backlog(monkeypatch):
    calls, bind = [], ClaimTable.bind
    monkeypatch.setattr(ClaimTable, 'bind', lambda *x, **k: calls.append(1) or bind(*x, **k))

    def work(orders):
        line = Line(SUPPORTED - Feature.LONG_RUNS, belt=REPORTED, slot={'count': 1})
        for n in range(orders):
            spec = TaskSpec(kind='mission', steps=carry('belt', 'slot', f't{n}'))
            line.ledger.apply(c.SubmitTask(f'order {n}', spec, 1.0))
        line.apply(c.EnableFeatures(SUPPORTED, 1.0))
        line.shows('belt')
        calls.clear()
        line.shows('belt', 't7')
        line.order(c.CancelTask, 'task_0001')
        waits = {wait.detail: count for _, wait, count in line.ledger.job_records.waits()}
        assert waits == {NOT_THERE: orders - 2, 'full': 1}
        assert [line.ledger.job_wait(f'task_000{n}').detail for n in (7, 8)] == [NOT_THERE, 'full']
        line.shows('slot')
        assert list(line.ledger.waiting_ids()) == ['task_0008']
        return len(calls)

    assert work(10) == work(100)


def test_old_orders_go_first_after_eight_overtakes():
    line, served = Line(belt=REPORTED), []
    old = [line.submit(*carry('belt', 'yard')) for _ in range(2)]
    for _ in range(MOST_OVERTAKEN + 2):
        line.submit(*carry('belt', 'yard'), priority=200)
        line.ask(ReportStation, 'belt', 'ready')
        served.append(line.run(*line.ledger.waiting_ids()).id)
    assert served[MOST_OVERTAKEN:] == old


def test_renewals_displace_no_answer_and_a_late_copy_changes_nothing(monkeypatch):
    monkeypatch.setattr('muster.core.ledger.forgetting.MOST_RENEWALS', 3)
    line = Line(belt=REPORTED)
    for n in range(9):
        report = ReportStation(f'link {n}', 'belt', 'ready', values={'bar': n}, valid_s=15.0)
        assert line.apply(renewal := c.ApplyRequest(report.request_id, report, 2.0 + n)).accepted
    assert (len(line.ledger.requests), len(line.ledger.renewals)) == (1, 3)
    assert line.ledger.stations['belt'].valid_until == 25.0
    line.ask(ReportStation, 'belt', 'faulty')
    assert line.apply(renewal).accepted and line.ledger.stations['belt'].state == 'faulty'


@pytest.mark.parametrize('is_alive', [False, True])
def test_only_a_running_controller_can_deny_a_drop_by_an_unchanged_count(is_alive):
    def report(state, count):
        values = {'_link': 'r', '_alive': is_alive}
        line.ask(ReportStation, 'infeed', state, count, values=values, valid_s=99.0)

    line = Line(infeed=REPORTED)
    first, second = (line.submit(*carry('yard', 'infeed')) for _ in range(2))
    report('ready', 0)
    line.run(first)
    for state, count in (('ready', 0), ('unknown', None), ('ready', 0)):
        report(state, count)
    assert (second in line.ledger.waiting_ids()) == is_alive
    report('ready', 1)
    report('ready', 0)
    assert second in line.ledger.waiting_ids()


@pytest.mark.parametrize(
    ('stamps', 'senses_every_drop', 'is_served'),
    [
        ([0] * 12, False, True),
        (range(12), False, True),
        ([*range(8), 7, 7, 7, 7], False, False),
        (range(12), True, False),
    ],
    ids=['stamped on change', 'running', 'halted', 'asked for'],
)
def test_without_a_life_counter_only_a_count_in_doubt_keeps_a_drop(
    stamps, senses_every_drop, is_served
):
    line, watch = Line(infeed=REPORTED), LifeWatch()
    first, second = (line.submit(*carry('yard', 'infeed')) for _ in range(2))
    for now, stamp in enumerate(stamps):
        if now == 9:
            line.run(first)
        read = Reading('ready', count=0, written_at=stamp, senses_every_drop=senses_every_drop)
        values = watch.judge(read, now).values | {'_link': 'r'}
        line.ask(ReportStation, 'infeed', 'ready', 0, values=values, valid_s=99.0)
    assert (second in line.ledger.waiting_ids()) == is_served


def test_a_correction_of_the_clock_moves_a_start_in_its_line():
    line = Line(belt={'count': 1})
    task = line.submit(*carry('belt', 'yard'), earliest_start_s=100.0)
    line.apply(c.SetTime('set', 1010.0, 10.0))
    assert [line.ledger.job_records.starting_by(at) for at in (1099.0, 1100.0)] == [[], [task]]
    line.apply(c.ReviewStations(1100.0))
    assert task in line.ledger.waiting_ids()


def test_a_backlog_is_sorted_by_the_rank_of_each_task():
    ledger, rng = Line().ledger, random.Random(1)
    for at in range(1, 900, 3):
        times = {x: rng.choice([0.0, 0.0, at + 200.0]) for x in ('deadline_s', 'earliest_start_s')}
        spec = TaskSpec(kind='go_to', priority=rng.choice([1, 100]), **times)
        ledger.apply(c.SubmitTask(str(at), spec, float(at)))
    ranks, tasks = Ranks(ledger, 120.0, 500.0), ledger.waiting_tasks()
    assert ranks.sorted(tasks) == sorted(tasks, key=ranks.of, reverse=True)
