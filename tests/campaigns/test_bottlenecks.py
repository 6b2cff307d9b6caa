# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real runs on sites that are each limited by one thing."""

import pytest
from traffic.floors import dead_end

from muster.core.shift.bottleneck import bottleneck
from muster.scenarios.campaigns.running import OK, Job, play, run_job

from .sites import CASES, plan_of, rates

NAMES = {'station': 'station_1', 'lift': 'goods', 'aisle': 'near corridor'}


@pytest.mark.slow
@pytest.mark.parametrize('kind', CASES)
def test_the_bottleneck_is_named(tmp_path, kind):
    duration_s = 120 if kind in ('docks', 'lift', 'aisle') else 60
    plan = plan_of(tmp_path, duration_s=duration_s, drain_s=15, **CASES[kind])
    outcome = run_job(Job(plan, next(plan.configurations()), 0))
    assert outcome.status == OK, outcome.detail
    found = bottleneck(dict(outcome.details.use), dict(outcome.details.waiting))
    assert (found.kind, found.name) == (kind, NAMES.get(kind, ''))
    if kind == 'station':
        assert outcome.metrics['capacity_per_hour'] == pytest.approx(3600 / 15, rel=0.1)


@pytest.mark.slow
@pytest.mark.soak
def test_a_deep_dead_end_is_the_bottleneck_while_robots_wait_for_their_turn(tmp_path):
    work = rates({'kind': 'carry_parcel', 'per_hour': 600, 'places': ['end', 'east']})
    plan = plan_of(tmp_path, robots=4, site=dead_end(22), duration_s=180, drain_s=15, **work)
    outcome = run_job(Job(plan, next(plan.configurations()), 0))
    assert outcome.status == OK, outcome.detail
    found = bottleneck(dict(outcome.details.use), dict(outcome.details.waiting))
    assert (found.kind, found.name) == ('aisle', 'near end')
    assert found.waiting > 0.5, 'only one of the four robots can be in the dead end'


@pytest.mark.slow
def test_a_search_ends_the_long_run_of_a_team_that_is_far_too_small(tmp_path):
    work = rates({'kind': 'hold', 'per_hour': 9000, 'places': ['middle_mid'], 'duration_s': 5})
    goal = {'at_most': {'wait_p95_s': 60}}
    plan = plan_of(tmp_path, robots=1, duration_s=300, search=True, goal=goal, **work)
    outcome, trace = play(Job(plan, {}, 0), tmp_path)
    assert (outcome.status, float(trace[-1].split()[0]) < 100) == (OK, True)
    assert outcome.metrics['capacity_per_hour'] == pytest.approx(3600 / 5, rel=0.35)
    assert outcome.metrics['backlog_per_hour'] == pytest.approx(9000 - 3600 / 5, rel=0.2)
