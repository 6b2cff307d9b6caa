# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A campaign reports the time from order to done, and compares it seed by seed."""

import csv
import json

import pytest

from muster.scenarios.campaigns.campaign_file import read_campaign
from muster.scenarios.campaigns.comparison import comparisons
from muster.scenarios.campaigns.measuring import Record, Times, measure
from muster.scenarios.campaigns.report import write_report
from muster.scenarios.campaigns.running import OK, Job, Outcome
from muster.scenarios.campaigns.store import open_store

CAMPAIGN = {
    'site': 'warehouse',
    'workload': {'rates': [{'kind': 'inspect', 'per_hour': 120}]},
    'duration_s': 400,
    'warmup_s': 0,
    'seeds': 3,
    'axes': {'robots': [2, 3]},
}


def test_a_small_steady_gain_shows_although_the_seeds_differ_widely(tmp_path):
    (file := tmp_path / 'campaign.yaml').write_text(json.dumps(CAMPAIGN))
    plan = read_campaign(file)
    with open_store(tmp_path, plan) as store:
        for robots, ends in {2: (30, 130, 230), 3: (20, 118, 222)}.items():
            for seed, end in enumerate(ends):
                tasks = Times(10, 10, end), Times(380)  # The second is open for 20 s.
                metrics, details = measure(plan, Record(tasks, 0.5, 400, robots, 1e3))
                outcome = Outcome(OK, metrics=metrics, details=details)
                store.add(Job(plan, {'robots': robots}, seed), outcome, '')
        (found,) = comparisons(plan, store)
        write_report(plan, store, tmp_path)
    assert (found.seeds, found.quicker_seeds, found.difference.mean) == (3, 3, -5)
    assert found.difference.high == pytest.approx(-2.52, abs=0.01)
    rows = csv.DictReader((tmp_path / 'results.csv').read_text().splitlines())
    assert [float(one['order_time_s']) for one in rows] == [70, 65]
