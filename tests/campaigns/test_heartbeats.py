# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Campaigns without faults slow the heartbeats, and get the same results for fewer messages."""

import json

import pytest

from muster.core.types import ConfigurationError, TaskState
from muster.scenarios.campaigns.campaign_file import read_campaign
from muster.scenarios.campaigns.running import OK, Job, run_job
from muster.scenarios.campaigns.staging import stage_run
from muster.scenarios.play.rehearsal import Rehearsal

ORDERS = """kind,stops
inspect,shelf_a_north
carry_parcel,shelf_b_north station_1
inspect,shelf_d_south
go_to,station_2
"""


def plan_of(folder, **fields):
    (folder / 'orders.csv').write_text(ORDERS)
    usual = {'site': 'warehouse', 'workload': {'orders': 'orders.csv'}, 'robots': 2}
    (folder / 'study.yaml').write_text(json.dumps(usual | fields))
    return read_campaign(folder / 'study.yaml')


@pytest.mark.parametrize(
    ('fields', 'is_slow'),
    [
        ({}, True),
        ({'axes': {'robots': [1, 2], 'load': [1, 2], 'motion.speed': [0.4, 0.5]}}, True),
        ({'failures': {'process_kill': 0}, 'timing': 'lan'}, True),
        ({'heartbeats': 'full'}, False),
        ({'engine': 'pybullet'}, False),
        ({'loss': 0.1}, False),
        ({'delay_s': 0.1}, False),
        ({'failures': {'push': 1}}, False),
        ({'axes': {'loss': [0, 0.1]}}, False),
        ({'axes': {'failures.process_kill': [0, 1]}}, False),
        ({'axes': {'timing': ['lan', 'wifi']}}, False),
        ({'axes': {'team.coordination.report_s': [0.2, 0.3]}}, False),
        ({'axes': {'between_squads.report_s': [0.5, 0.6]}}, False),
    ],
    ids=str,
)
def test_only_a_study_that_does_not_depend_on_heartbeats_slows_them(tmp_path, fields, is_slow):
    assert plan_of(tmp_path, **fields).slows_heartbeats is is_slow


def test_an_unknown_mode_is_refused(tmp_path):
    with pytest.raises(ConfigurationError, match=r'heartbeats.*full'):
        plan_of(tmp_path, heartbeats='off')


def test_results_of_the_two_modes_are_stored_apart(tmp_path):
    assert plan_of(tmp_path).key({}) != plan_of(tmp_path, heartbeats='full').key({})


def test_one_robot_does_its_orders_in_the_same_time(tmp_path):
    plans = (plan_of(tmp_path, robots=1, heartbeats=mode) for mode in ('auto', 'full'))
    slow, full = (run_job(Job(plan, {}, 0)) for plan in plans)
    assert (
        (slow.status, slow.metrics['undone']) == (full.status, full.metrics['undone']) == (OK, 0)
    )
    assert slow.metrics['tasks_per_hour'] == pytest.approx(full.metrics['tasks_per_hour'], 0.03)


@pytest.mark.sweep
@pytest.mark.parametrize('squads', [1, 2])
def test_a_team_does_its_orders_with_less_than_half_of_the_messages(tmp_path, squads):
    stage = stage_run(plan_of(tmp_path, robots=6, squads=squads), {}, 0, tmp_path)
    sent = []
    for is_slow in (True, False):
        rehearsal = Rehearsal(stage, 0, supplies_parcels=True, slows_heartbeats=is_slow)
        result = rehearsal.run()
        assert (result.violation, result.tasks) == ('', {TaskState.DONE.name: 4})
        sent.append(result.sent_per_robot_s)
    assert sent[0] < sent[1] / 2
