# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real runs on sites that are each limited by one thing."""

import pytest

from muster.scenarios.campaigns.bottleneck import bottleneck
from muster.scenarios.campaigns.running import OK, Job, run_job

from .sites import CASES, plan_of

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
