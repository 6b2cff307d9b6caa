# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Estimates and verdicts, on queues whose behaviour is known."""

import math
import sqlite3
from collections import Counter
from contextlib import closing
from functools import partial

import pytest

from muster.core.types import ConfigurationError
from muster.scenarios.campaigns.judging import Verdict
from muster.scenarios.campaigns.measuring import Record, Times, measure
from muster.scenarios.campaigns.rows import row_of
from muster.scenarios.campaigns.running import OK, Outcome
from muster.scenarios.campaigns.store import Store
from muster.scenarios.campaigns.waits import Waits

from .queues import play_all, queue_plan, served
from .sites import plan_of

PATIENT = {'at_most': {'wait_p95_s': 1e5}}


def row(plan, run=served):
    with closing(sqlite3.connect(':memory:')) as database:
        play_all(plan, store := Store(database, plan), run)
        return row_of(plan, store, {})


def verdicts(plan, trials=20, **how):
    return Counter(row(plan, partial(served, trial=one, **how)).verdict for one in range(trials))


def test_a_wait_that_has_not_ended_counts_as_longer():
    figures = Waits.of([10, 30, 40], [20]).figures()
    assert figures['wait_p50_s'] == (30, False)
    assert figures['wait_mean_s'].seconds == pytest.approx(10 / 4 + (30 + 40) * 3 / 8)
    figures = Waits.of([10, 20, 30], [25, 90]).figures()
    assert (figures['wait_p50_s'], figures['wait_p95_s']) == ((30, False), (90, True))


@pytest.mark.parametrize('load', [0.5, 0.8])
def test_waiting_use_and_capacity_are_those_of_queueing_theory(tmp_path, load):
    plan = queue_plan(tmp_path, 360 * load, 10, robots=1, duration_s=60_000, seeds=10)
    found = row(plan, partial(served, is_exponential=True)).estimates
    for name, truth in {
        'wait_mean_s': 10 * load / (1 - load),
        'wait_p95_s': 10 * math.log(20 * load) / (1 - load),
        'robot_use': load,
        'capacity_per_hour': 360,
    }.items():
        assert found[name].mean == pytest.approx(truth, rel=0.1), name
    assert found['backlog_per_hour'].mean == pytest.approx(0, abs=1)


def test_the_warm_up_is_not_measured(tmp_path):
    tasks = [Times(10, 70, 80, deadline_s=5), Times(400, 401, 411, deadline_s=20)]
    record = Record(tasks, 0.0, 600, 1, 1.0)
    late, whole = (
        measure(queue_plan(tmp_path, 10, 10, **fields), record)[0]
        for fields in ({}, {'warmup_s': 0})
    )
    assert (late['wait_p95_s'], late['missed_deadlines'], late['tasks_per_hour']) == (1, 0, 7.5)
    assert (whole['wait_p95_s'], whole['missed_deadlines'], whole['tasks_per_hour']) == (
        60,
        0.5,
        12,
    )


def test_a_robot_with_too_much_work_is_overloaded_whatever_wait_the_goal_allows(tmp_path):
    plan = queue_plan(tmp_path, 108, 40, robots=1, goal=PATIENT)
    counts = verdicts(plan)
    assert counts.keys() <= {Verdict.OVERLOADED, Verdict.TOO_SHORT}
    assert counts[Verdict.OVERLOADED] >= 17
    found = row(queue_plan(tmp_path, 108, 40, robots=1, duration_s=36_000))
    assert (found.verdict, found.judgement.load) == (Verdict.OVERLOADED, pytest.approx(1.2, 0.02))
    assert found.estimates['backlog_per_hour'].mean == pytest.approx(18, rel=0.3)


def test_a_backlog_that_idle_robots_cannot_take_is_overload_too(tmp_path):
    def half_are_never_begun(job):
        arrivals = [10.0 * n + job.seed for n in range(60)]
        tasks = [Times(at, at, at + 1) if n % 2 else Times(at) for n, at in enumerate(arrivals)]
        return Outcome(OK, '', *measure(job.plan, Record(tasks, 0.5, 900, 1, 1.0)))

    goals = PATIENT, {'at_least': {'tasks_per_hour': 300}}
    waiting, working = (
        row(queue_plan(tmp_path, 360, 1, goal=x), half_are_never_begun) for x in goals
    )
    assert (waiting.verdict, working.verdict) == (Verdict.OVERLOADED, Verdict.MISSES)
    assert waiting.estimates['wait_p95_s'].high == math.inf


def test_runs_that_are_too_short_say_so_and_name_a_length_that_will_do(tmp_path):
    fields = {'robots': 1, 'goal': PATIENT}
    plan = queue_plan(tmp_path, 81, 40, **fields)
    assert verdicts(plan).keys() == {Verdict.TOO_SHORT}
    found = row(plan)
    for _ in range(4):
        if found.verdict is Verdict.TOO_SHORT:
            found = row(
                queue_plan(tmp_path, 81, 40, duration_s=found.judgement.needed_s, **fields)
            )
    assert found.verdict is Verdict.MEETS


def test_a_team_that_misses_its_goal_is_seldom_passed(tmp_path):
    truth_s = 10 * math.log(20 * 0.7) / 0.3
    fields = {'robots': 1, 'duration_s': 6000}
    strict, lax = (
        verdicts(
            queue_plan(tmp_path, 252, 10, goal={'at_most': {'wait_p95_s': limit_s}}, **fields),
            40,
            is_exponential=True,
        )
        for limit_s in (truth_s / 1.1, truth_s * 3)
    )
    assert strict[Verdict.MEETS] <= 3
    assert lax[Verdict.MEETS] >= 36


def test_a_throughput_is_judged_by_capacity_and_not_by_what_happened_to_arrive(tmp_path):
    def counts(robots, per_hour):
        goal = {'at_least': {'tasks_per_hour': 300}}
        return verdicts(queue_plan(tmp_path, per_hour, 20, robots=robots, goal=goal))

    assert counts(2, 300) == counts(2, 450) == {Verdict.MEETS: 20}
    assert counts(1, 300) == {Verdict.MISSES: 20}


@pytest.mark.parametrize('per_hour', [100, 1000])
def test_one_seed_gives_no_verdict(tmp_path, per_hour):
    goal = {'at_most': {'wait_p95_s': 60}}
    plan = queue_plan(tmp_path, per_hour, 10, robots=1, seeds=1, duration_s=20_000, goal=goal)
    found = row(plan)
    assert found.verdict.is_undecided
    assert (found.meets_goal, found.judgement.is_overloaded) == (False, False)


@pytest.mark.parametrize(
    ('fields', 'named'),
    [
        ({'warmup_s': 600}, 'warmup_s'),
        ({'search': True}, 'goal'),
        ({'max_seeds': 2}, 'max_seeds'),
    ],
)
def test_fields_that_contradict_each_other_are_refused(tmp_path, fields, named):
    with pytest.raises(ConfigurationError, match=named):
        queue_plan(tmp_path, 100, 10, **fields)


def test_a_long_run_gets_more_time_unless_the_file_sets_it(tmp_path):
    shift = {'duration_s': 8 * 3600, 'axes': {'robots': [5, 20]}}
    assert queue_plan(tmp_path, 100, 10).timeout_s() == 3600
    assert queue_plan(tmp_path, 100, 10, **shift).timeout_s() > 4 * 8 * 3600
    assert queue_plan(tmp_path, 100, 10, timeout_s=3600, **shift).timeout_s() == 3600


@pytest.mark.parametrize(
    'times',
    [
        ('2026-12-01T01:00:00Z', '2026-12-01T02:00:00Z', '2026-12-01T02:05:00Z'),
        ('41400.0', '45000.0', '45300.0'),
    ],
)
def test_an_export_is_replayed_as_it_arrived_for_any_robot(tmp_path, times):
    (tmp_path / 'export.csv').write_text(
        'task,kind,stops,state,robot,priority,attempt,step,submitted,started,ended,deadline,'
        'detail,parameters,requester,request_id\n'
        f'task_0001,inspect,shelf_a_north,done,gone_1,100,1,,{times[0]},,,,{"x" * 300},,wms,1\n'
        f'task_0002,inspect,shelf_b_north,failed,a b,150,2,,{times[1]},,,{times[2]},,,wms,2\n'
    )
    first, second = plan_of(tmp_path, workload={'orders': 'export.csv'}).orders
    assert (second['at'] - first['at'], second['deadline_s']) == (3600, 300)
    assert (first['robot'], second['robot'], second['priority']) == ('', '', 150)
