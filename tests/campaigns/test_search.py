# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The search for the smallest team, and what is reported of it."""

import csv
import json
from dataclasses import replace
from functools import partial

import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.core.shift.bottleneck import AISLE, ROBOTS, Resource
from muster.scenarios.campaigns.analysis import smallest_teams, team_of
from muster.scenarios.campaigns.judging import Verdict
from muster.scenarios.campaigns.rows import rows
from muster.scenarios.campaigns.running import CRASHED, Outcome
from muster.scenarios.campaigns.store import open_store

from .queues import play_all, queue_plan, served

STUDY = {
    'axes': {'robots': list(range(1, 31))},
    'duration_s': 7200,
    'seeds': 4,
    'goal': {'at_most': {'wait_p95_s': 20}},
    'search': True,
}


def searched(folder, per_hour, run=served, **fields):
    """The answers, the runs, and the rows that were tried."""
    plan = queue_plan(folder, per_hour, 30, **STUDY | fields)
    with open_store(folder, plan) as store:
        made = play_all(plan, store, run)
        tried = [one for one in rows(plan, store) if one.verdict is not Verdict.NOT_TRIED]
        return list(smallest_teams(plan, store)), made, tried


@pytest.mark.sweep
@pytest.mark.parametrize('per_hour', [15, 600])
def test_it_finds_the_team_of_the_grid_with_a_fraction_of_the_runs(tmp_path, per_hour):
    (found,), made, _ = searched(tmp_path, per_hour)
    (of_grid,), more, _ = searched(tmp_path, per_hour, search=False, seeds=16)
    assert team_of(found.team) == team_of(of_grid.team)
    assert len(made) < len(more) / 8


def test_seeds_are_added_only_while_a_verdict_is_open(tmp_path):
    (found,), _, _ = searched(tmp_path, 1100)
    limit_s = found.team.estimates['wait_p95_s'].mean
    goal = {'at_most': {'wait_p95_s': limit_s}}
    (narrow,), _, tried = searched(tmp_path, 1100, goal=goal, max_seeds=10)
    assert (team_of(narrow.undecided), narrow.undecided.runs) == (team_of(found.team), 10)
    assert {one.runs for one in tried if one.verdict is Verdict.OVERLOADED} == {4}


def test_an_interrupted_search_goes_on_with_the_same_runs(tmp_path):
    _, whole, _ = searched(tmp_path, 700)
    plan, made = queue_plan(tmp_path, 700, 30, **STUDY), []
    for _ in whole:
        with open_store(tmp_path / 'interrupted', plan) as store:
            made += play_all(plan, store, most=3)
            (answer,) = smallest_teams(plan, store)
        assert answer.team or answer.undecided, 'it must not say that no team will do'
    assert made == whole


def test_it_finds_the_fewest_robots_and_then_the_fewest_docks_for_each_load(tmp_path):
    def two_robots_a_dock(job):
        return served(
            job, servers=min(job.configuration['robots'], 2 * job.configuration['docks'])
        )

    axes = STUDY['axes'] | {'docks': [8, 1, 2, 3, 4, 5, 6], 'load': [1, 3]}
    answers, made, _ = searched(tmp_path, 200, two_robots_a_dock, axes=axes)
    for answer in answers:
        (alone,), _, _ = searched(tmp_path, 200, load=answer.given['load'])
        robots = team_of(alone.team)['robots']
        assert team_of(answer.team) == {'robots': robots, 'docks': -(-robots // 2)}
    assert len(made) < 150


def jammed(job, above):
    """From some size on, the robots are so much in each other's way that only one works."""
    if job.configuration['robots'] <= above:
        return served(job)
    outcome = served(job, servers=1)
    waits = {'waiting': [(Resource(AISLE, 'gate'), 0.8)], 'use': [(Resource(ROBOTS), 1.0)]}
    return replace(outcome, details=replace(outcome.details, **waits))


def test_a_team_that_jams_does_not_hide_a_smaller_one_that_works(tmp_path):
    (found,), _, _ = searched(tmp_path, 300)
    size = team_of(found.team)['robots']
    plan = queue_plan(tmp_path, 300, 30, **STUDY | {'axes': {'robots': [20]}})
    with open_store(tmp_path / 'jam', plan) as store:
        play_all(plan, store, partial(jammed, above=size))
    plan = queue_plan(tmp_path, 300, 30, **STUDY)
    with open_store(tmp_path / 'jam', plan) as store:
        play_all(plan, store, partial(jammed, above=size))
        assert team_of(next(smallest_teams(plan, store)).team) == {'robots': size}


def test_it_gives_up_soon_where_more_robots_do_not_help(tmp_path):
    (found,), _, tried = searched(tmp_path, 600, partial(jammed, above=2))
    assert (found.team, found.undecided, team_of(found.rejected)) == (None, None, {'robots': 30})
    assert found.rejected.bottleneck[:2] == (AISLE, 'gate')
    assert len(tried) <= 8


def test_runs_that_crash_leave_their_team_undecided(tmp_path):
    (found,), _, _ = searched(tmp_path, 300)
    size = team_of(found.team)['robots']

    def run(job):
        return Outcome(CRASHED) if job.configuration['robots'] == size else served(job)

    (found,), _, tried = searched(tmp_path, 300, run, drain_s=301)
    assert team_of(found.team) == {'robots': size + 1}
    assert [one.verdict for one in tried if team_of(one)['robots'] == size] == [Verdict.INCOMPLETE]


def test_json_table_and_page_tell_the_same_of_a_search(tmp_path):
    (found,), made, tried = searched(tmp_path, 300, axes={'robots': [1, 2, 3, 4, 5, 6, 7, 8]})
    command = ['campaign', str(tmp_path / 'study.yaml'), '--out', str(tmp_path)]
    told = json.loads(CliRunner().invoke(cli, [*command, '--json']).stdout)
    assert told['runs'] == told['resumed'] == len(made)
    (answer,) = told['smallest_teams']
    assert (answer['team'], answer['bottleneck']['kind']) == (team_of(found.team), ROBOTS)
    first = told['configurations'][0]
    assert (first['verdict'], first['load']) == ('overloaded', pytest.approx(2.5, rel=0.02))
    table = list(csv.DictReader((tmp_path / 'results.csv').read_text().splitlines()))
    assert [x['verdict'] for x in table if x['runs'] != '0'] == [x.verdict.value for x in tried]
    assert (table[0]['overloaded'], table[-1]['verdict']) == ('yes', 'not_tried')
    page = (tmp_path / 'report.html').read_text()
    assert all(reason in page for reason in answer['reasons'])
