# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""`muster campaign`, on local processes and on a real Dask cluster."""

import csv
import errno
import itertools
import json
import os
import pickle
import shlex
import shutil
import socket
import sqlite3
import subprocess
import sys
import tracemalloc
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from dataclasses import replace
from pathlib import Path

import pytest
from click.testing import CliRunner
from tests.waiting import wait_until

from muster.cli.main import cli as program
from muster.core.raft.timing import LAN
from muster.core.types import ConfigurationError
from muster.runtime.files.share import find_config
from muster.scenarios.campaigns.analysis import smallest_teams, team_of
from muster.scenarios.campaigns.campaign_file import METRICS, read_campaign
from muster.scenarios.campaigns.estimates import estimates
from muster.scenarios.campaigns.report import write_report
from muster.scenarios.campaigns.running import OK, Job, Outcome, play, run_job
from muster.scenarios.campaigns.staging import check_plan, idle_docks, stage_run
from muster.scenarios.campaigns.store import open_store
from muster.scenarios.campaigns.study import complete
from muster.scenarios.play.rehearsal import Rehearsal
from muster.simulation.workers.executors import ClusterError, Workers

from .conftest import MUSTER

RATES = {'rates': [{'kind': 'inspect', 'per_hour': 400, 'places': ['shelf'], 'deadline_s': 90}]}
LOOPBACK = ('--host', '127.0.0.1', '--no-dashboard', '--dashboard-address', '127.0.0.1:0')


def written(folder, **fields):
    path = folder / 'study.yaml'
    usual = {'team': 'warehouse', 'workload': RATES, 'duration_s': 20, 'seeds': 2}
    path.write_text(json.dumps(usual | fields))
    return path


def muster(*arguments):
    return CliRunner().invoke(program, list(map(str, arguments)))


def stored(folder):
    with closing(sqlite3.connect(folder / 'results.sqlite')) as database:
        return database.execute('SELECT * FROM runs ORDER BY key, seed').fetchall()


@pytest.mark.parametrize('name', ['warehouse', 'wifi'])
def test_a_shipped_campaign_can_be_set_up(name):
    assert check_plan(read_campaign(find_config(name, 'campaigns'))).scenario.tasks


def test_axes_reach_the_team_the_world_and_the_scenario(tmp_path):
    plan = read_campaign(written(tmp_path))
    axes = {'robots': 6, 'squads': 2, 'docks': 3, 'timing': 'lan', 'loss': 0.19}
    axes |= {'failures.process_kill': 900, 'motion.speed': 0.7, 'robots.*.battery': 0.5}
    stage = stage_run(plan, axes, 0, tmp_path)
    assert [one.squad for one in stage.team.robots] == ['squad_1'] * 3 + ['squad_2'] * 3
    assert len({one.start for one in stage.team.robots}) == 6
    assert {one.battery for one in stage.team.robots} == {0.5}
    assert (len(stage.world.docks()), stage.team.motion.speed) == (3, 0.7)
    assert stage.team.coordination.heartbeat_s == LAN.heartbeat_s
    faults = {(one.failure, one.severity) for one in stage.scenario.faults}
    assert faults == {('message_loss', 0.1), ('process_kill', 0.0)}
    other = stage_run(plan, {'robots': 1, 'docks': 0}, 0, tmp_path)
    assert (other.scenario.tasks, other.world.docks()) == (stage.scenario.tasks, ())


@pytest.mark.parametrize(
    ('fields', 'named'),
    [
        ({'axes': {'motion.sped': [1]}}, 'sped'),
        ({'axes': {'duration_s': [1]}}, 'repair_s'),
        ({'goal': {'at_most': {'undone': 5}}}, 'share'),
        ({'workload': {'rates': [*RATES['rates'], {'kind': 'swim', 'per_hour': 0.01}]}}, 'swim'),
        ({'axes': {'robots': [2, 0]}}, 'robots=0'),
        ({'axes': {'robots': [2, 2]}}, 'twice'),
        ({'axes': {'squads': [9]}}, '9 squads'),
        ({'failures': {'gremlins': 1}}, 'gremlins'),
        ({'goal': {'at_most': {'cost': 1}}}, 'wait_p95_s'),
        ({'workload': {'rates': [{'kind': 'fly', 'per_hour': 1}]}}, 'fly'),
        ({'workload': {'rates': [{'kind': 'hold', 'per_hour': 1, 'places': ['moon']}]}}, 'moon'),
        ({'workload': {'orders': 'missing.csv'}}, 'missing.csv'),
    ],
)
def test_a_mistake_is_named_before_any_run(tmp_path, fields, named):
    with pytest.raises(ConfigurationError, match=named):
        check_plan(read_campaign(written(tmp_path, **fields)))


def test_an_order_list_is_played_at_its_times_and_measured(tmp_path):
    (tmp_path / 'orders.csv').write_text(
        'kind,stops,not_before,soft_deadline\n'
        'inspect,shelf_a_north,2020-01-01T08:00:00,2020-01-01T08:05:00\n'
        'inspect,pick_south,2020-01-01T08:00:10,2020-01-01T08:00:12\n'
    )
    plan = read_campaign(written(tmp_path, workload={'orders': 'orders.csv'}, robots=1))
    assert [(one['at'], one['deadline_s']) for one in plan.orders] == [(0, 300), (10, 2)]
    outcome, _ = play(Job(plan, {}, 0), tmp_path)
    found = outcome.metrics
    assert (outcome.status, found['undone'], found['missed_deadlines']) == (OK, 0, 0.5)
    watts = found['energy_per_task_j'] * found['tasks_per_hour'] / 3600
    assert 145 < watts < 300  # between standing and walking


def test_a_spreadsheet_may_spell_names_in_any_case_and_is_told_its_own_lines(tmp_path):
    orders = tmp_path / 'orders.csv'
    orders.write_text('Week 12;;\nSkill;Place;Robot\nInspect;PICK_south;G1_2\n')
    rates = [{'kind': 'INSPECT', 'per_hour': 900, 'places': ['Shelf']}]
    file = written(tmp_path, workload={'orders': orders.name, 'rates': rates})
    first, *others = check_plan(read_campaign(file)).scenario.tasks
    assert (first.kind, first.stops, first.robot) == ('inspect', ('pick_south',), 'g1_2')
    assert {one.kind for one in others} == {'inspect'}
    orders.write_text(f'{orders.read_text()}inspect;moon;\n')
    with pytest.raises(ConfigurationError, match=r'^orders\.csv: line 4: .*moon') as error:
        check_plan(read_campaign(file))
    assert 'scenario' not in str(error.value)


def test_coordinates_on_an_upper_level_are_not_played_on_the_first(tmp_path):
    (tmp_path / 'orders.csv').write_text('kind,x,y,level\ngo_to,1,1,L2\n')
    with pytest.raises(ConfigurationError, match=r'line 2.*level'):
        read_campaign(written(tmp_path, workload={'orders': 'orders.csv'}))


def test_docks_change_neither_the_starts_nor_the_places_of_work(tmp_path):
    plan = read_campaign(written(tmp_path, team='', site='warehouse', robots=6))
    few, many = (stage_run(plan, {'docks': count}, 0, tmp_path) for count in (0, 8))
    assert (len(many.world.docks()), few.team.robots) == (8, many.team.robots)
    kinds = {few.world.places[one].kind for one in many.world.docks() if one in few.world.places}
    assert kinds <= {'waypoint', 'parking'}


@pytest.mark.parametrize(
    ('fields', 'is_idle'),
    [
        ({}, True),
        ({'duration_s': 20_000, 'load': 0.01}, False),
        ({'axes': {'docks': [1], 'robots.g1_1.battery': [0.2]}}, False),
    ],
)
def test_docks_that_no_robot_needs_are_pointed_out(tmp_path, fields, is_idle):
    plan = read_campaign(written(tmp_path, **{'axes': {'docks': [1, 2]}} | fields))
    assert bool(idle_docks(plan, check_plan(plan))) == is_idle


def test_a_seed_draws_the_same_people_for_every_team(tmp_path):
    plan = read_campaign(written(tmp_path, team='', site='warehouse'))
    none, few, many, other = (
        stage_run(plan, {'pedestrians': count, 'robots': 1 + count}, seed, tmp_path).world.people
        for count, seed in ((0, 0), (1, 0), (3, 0), (1, 1))
    )
    assert not none and few == many[:1] != other
    assert [(len(one.places), one.looks) for one in many] == [(4, True), (4, True), (4, False)]


def test_more_squads_than_robots_are_left_out(tmp_path):
    plan = read_campaign(written(tmp_path, axes={'robots': [1, 2], 'squads': [1, 2]}))
    assert [tuple(one.values()) for one in plan.configurations()] == [(1, 1), (2, 1), (2, 2)]
    assert plan.size == 6


def test_energy_counts_until_the_last_task_has_ended(tmp_path):
    (tmp_path / 'orders.csv').write_text('kind,stops\ngo_to,pick_south\n')
    fields = {'workload': {'orders': 'orders.csv'}, 'robots': 1, 'duration_s': 120}
    plan = read_campaign(written(tmp_path, **fields))
    (calm, _), (hit, trace) = (
        play(Job(plan, {'failures.camera_blackout': rate}, 0), tmp_path) for rate in (0, 600)
    )
    assert sum('fault: camera_blackout' in line for line in trace) > 10
    assert hit.metrics['energy_per_task_j'] == pytest.approx(calm.metrics['energy_per_task_j'])


def test_a_restart_adds_no_waiting_and_misses_no_deadline_by_a_wrong_clock(tmp_path):
    fields = {'team': '', 'site': 'warehouse', 'robots': 2, 'duration_s': 10, 'repair_s': 3}
    rates = {'rates': [{'kind': 'inspect', 'per_hour': 700, 'deadline_s': 90}]}
    file = written(tmp_path, failures={'process_kill': 300}, workload=rates, **fields)
    outcome, trace = play(Job(read_campaign(file), {}, 0), tmp_path)
    assert any('fault: process_kill' in line for line in trace)
    assert outcome.metrics['wait_p95_s'] < float(trace[-1].split()[0]) < 90
    assert outcome.metrics['undone'] == outcome.metrics['missed_deadlines'] == 0


def orders_in(folder, *orders):
    (folder / 'orders.jsonl').write_text('\n'.join(map(json.dumps, orders)))
    return read_campaign(written(folder, workload={'orders': 'orders.jsonl'}, robots=2))


def test_orders_keep_their_settings_and_earlier_results_their_keys(tmp_path):
    order = {'kind': 'inspect', 'stops': ['pick_south']}
    plain = orders_in(tmp_path, order)
    plan = orders_in(tmp_path, order | {'is_interruptible': True, 'energy_j': 500})
    spec = check_plan(plan).scenario.tasks[0].spec(0.0)
    assert (spec.is_interruptible, spec.energy_j) == (True, 500)
    assert plan.key({}) != plain.key({})
    assert replace(plan, release='0.7.0').key({}) == replace(plain, release='0.7.0').key({})


def test_orders_keep_their_steps_their_sequence_and_their_robot(tmp_path):
    steps = [{'kind': 'go_to', 'stops': [one]} for one in ('pick_south', 'shelf_a_north')]
    later = {'kind': 'inspect', 'stops': ['pick_south'], 'predecessors': ['tour'], 'robot': 'g1_2'}
    plan = orders_in(tmp_path, {'id': 'tour', 'steps': steps, 'robot': 'g1_1'}, later)
    rehearsal = Rehearsal(stage_run(plan, {}, 0, tmp_path), 0)
    assert not rehearsal.run().violation
    tour, inspection = rehearsal.team_run.ledger.tasks.values()
    assert [step.stops[0].place for step in tour.spec.steps] == ['pick_south', 'shelf_a_north']
    assert (tour.robot, inspection.robot) == ('g1_1', 'g1_2')
    assert inspection.started_at >= tour.ended_at > 0


@pytest.mark.parametrize(
    'order',
    [
        {'kind': 'inspect', 'stops': ['pick_south'], 'predecessors': ['task_0007']},
        {'kind': 'inspect', 'stops': ['pick_south'], 'robot': 'nobody'},
        {'steps': [{'kind': 'confirm'}]},
        {'steps': [{'kind': 'go_to', 'stops': ['nowhere']}]},
    ],
)
def test_an_order_that_no_run_could_finish_is_refused(tmp_path, order):
    with pytest.raises(ConfigurationError, match=r'running team|nobody|nowhere'):
        check_plan(orders_in(tmp_path, order))


@pytest.mark.slow
@pytest.mark.ros
@pytest.mark.team
@pytest.mark.soak
def test_a_run_in_pybullet_gives_the_same_metrics(tmp_path):
    (tmp_path / 'orders.csv').write_text('kind,stops\ngo_to,pick_south\n')
    fields = {'workload': {'orders': 'orders.csv'}, 'robots': 1, 'duration_s': 1}
    found = {}
    for engine in ('virtual', 'pybullet'):
        plan = read_campaign(written(tmp_path, engine=engine, **fields))
        outcome = run_job(Job(plan, {}, 0))
        assert (outcome.status, outcome.metrics['undone']) == (OK, 0), outcome.detail
        found[engine] = outcome.metrics
    assert found['pybullet'].keys() == found['virtual'].keys()
    rates = [one['tasks_per_hour'] for one in found.values()]
    assert max(rates) < 2 * min(rates)


def test_intervals_are_those_of_students_t():
    _, found = estimates([value] * len(METRICS) for value in (9.0, 10.0, 11.0))
    one = found['tasks_per_hour']
    assert (one.low, one.mean, one.high) == pytest.approx((7.516, 10.0, 12.484), abs=1e-3)


def test_the_smallest_team_meets_the_goal_with_its_whole_interval(tmp_path):
    axes, goal = {'robots': [4, 3, 2], 'loss': [0, 0.5]}, {'at_most': {'wait_p95_s': 30}}
    plan = read_campaign(written(tmp_path, axes=axes, goal=goal))
    waits = {4: (5, 5), 3: (20, 20.1), 2: (20, 29)}
    with open_store(tmp_path, plan) as store:
        for one in plan.configurations():
            for seed, wait_s in enumerate(waits[one['robots']]):
                metrics = {'wait_p95_s': wait_s, 'broken_invariants': float(one['loss'] > 0)}
                store.add(Job(plan, one, seed), Outcome(OK, '', metrics), '')
        good, bad = smallest_teams(plan, store)
    assert (good.given, team_of(good.team)) == ({'loss': 0}, {'robots': 3})
    assert team_of(good.undecided) == {'robots': 2}, 'its mean meets the goal'
    assert (bad.given, bad.team, bad.undecided) == ({'loss': 0.5}, None, None)


def fill(folder, plan):
    with open_store(folder, plan) as store:
        for one, seed in itertools.product(plan.configurations(), range(plan.campaign.seeds)):
            store.add(Job(plan, one, seed), Outcome(OK, '', dict.fromkeys(METRICS, 0.0)), '')


def test_users_text_stays_text_in_the_page_and_the_table(tmp_path):
    values = ['=1+1', '<i>Süd $x^$']
    axes, goal = {'robots': [2, 1], 'note': values}, {'at_most': {'undone': 0}}
    fill(tmp_path, plan := read_campaign(written(tmp_path, axes=axes, goal=goal, title='<i>')))
    with open_store(tmp_path, plan, to_read=True) as store:
        write_report(plan, store, tmp_path, ['<i>'])
    assert '<i>' not in (tmp_path / 'report.html').read_text()
    text = (tmp_path / 'results.csv').read_text()
    assert text.startswith('\ufeff')
    smallest = [
        one for one in csv.DictReader(text[1:].splitlines()) if one['is_smallest'] == 'yes'
    ]
    assert [(one['robots'], one['note']) for one in smallest] == [('1', "'=1+1"), ('1', values[1])]


def test_a_running_campaign_can_be_reported_but_not_joined(tmp_path):
    plan = read_campaign(file := written(tmp_path, axes={'robots': [1]}))
    command = ('campaign', file, '--out', tmp_path, '--json')
    with open_store(tmp_path, plan) as store:
        store.add(Job(plan, {'robots': 1}, 0), Outcome(OK), '')
        assert muster(*command).exit_code == 2
        assert json.loads(muster(*command, '--report-only').stdout)['statuses'] == {'ok': 1}
        store.add(Job(plan, {'robots': 1}, 1), Outcome(OK), '')
    assert json.loads(muster(*command).stdout)['resumed'] == 2


def test_a_torn_write_costs_only_its_own_result(tmp_path):
    plan = read_campaign(written(tmp_path, seeds=3))
    with open_store(tmp_path / 'live', plan) as store:
        for seed in range(3):
            store.add(Job(plan, {}, seed), Outcome(OK), '')
        shutil.copytree(tmp_path / 'live', tmp_path / 'torn')
    log = tmp_path / 'torn' / 'results.sqlite-wal'
    os.truncate(log, log.stat().st_size - 100)
    with open_store(tmp_path / 'torn', plan) as store:
        assert [store.has(plan.key({}), seed) for seed in range(3)] == [True, True, False]


def test_a_full_temporary_folder_stops_the_campaign_and_is_no_result(tmp_path, monkeypatch):
    def full(*_, **__):
        raise OSError(errno.ENOSPC, 'No space left on device')

    plan = read_campaign(file := written(tmp_path))
    monkeypatch.setattr(Path, 'write_text', full)

    def call(what, _):
        run, job = pickle.loads(pickle.loads(what)[1])
        with pytest.raises(ClusterError) as error:
            run(job)
        return pickle.dumps((None, error.value))

    with open_store(tmp_path, plan) as store, ThreadPoolExecutor(1) as executor:
        with pytest.raises(ClusterError, match='TMPDIR'):
            complete(file, plan, store, Workers(executor, call, lambda: 1), print)
        assert store.counts() == {}


def test_the_summary_of_many_configurations_takes_no_more_memory(tmp_path):
    def peak(count):
        axes = {'loss': [n / 100 for n in range(count)], 'load': list(range(1, count + 1))}
        plan = read_campaign(written(tmp_path, axes=axes, goal={}))
        fill(tmp_path, plan)
        with open_store(tmp_path, plan) as store:
            tracemalloc.start()
            try:
                assert sum(bool(one.team) for one in smallest_teams(plan, store)) == count**2
                return tracemalloc.get_traced_memory()[1]
            finally:
                tracemalloc.stop()

    assert peak(50) < 2 * peak(20)


@pytest.mark.slow
def test_hung_runs_are_recorded_repeated_retried_and_the_rest_resumed(tmp_path):
    axes = {'robots': [1], 'loss': [0.1]}
    file = written(tmp_path, axes=axes, timeout_s=0.001, seeds=1, title='<b>')
    command = ('campaign', file, '--out', tmp_path, '--jobs', 1, '--json')
    first = muster(*command)
    told = json.loads(first.stdout)
    assert (first.exit_code, told['statuses']) == (1, {'hung': 1})
    alone = json.loads(muster(*shlex.split(told['problems'][0]['command'])[1:], '--json').stdout)
    written(tmp_path, axes=axes, seeds=1)
    assert json.loads(muster(*command, '--retry').stdout)['statuses'] == {'ok': 1}
    (row,) = csv.DictReader((tmp_path / 'results.csv').read_text().splitlines())
    assert float(row['wait_p95_s']) == pytest.approx(alone['metrics']['wait_p95_s'], rel=1e-5)
    written(tmp_path, axes=axes, seeds=2, title='<b>')
    told = json.loads(muster(*command).stdout)
    assert (told['resumed'], told['statuses']) == (1, {'ok': 2})
    page = (tmp_path / 'report.html').read_text()
    assert page.count('src="') == page.count('src="data:image/png') == len(axes)
    assert '<b>' not in page


@pytest.fixture
def start(tmp_path):
    """Starts a process, in a folder that holds none of the campaign's files."""
    processes = []
    (folder := tmp_path / 'elsewhere').mkdir()
    environment = {**os.environ, 'DASK_TEMPORARY_DIRECTORY': str(folder), 'TMPDIR': str(folder)}

    def begin(*command):
        processes.append(subprocess.Popen(list(map(str, command)), cwd=folder, env=environment))
        return processes[-1]

    yield begin
    for process in processes:
        process.kill()
        process.wait()


@pytest.mark.slow
def test_on_dask_a_killed_worker_and_client_lose_nothing(tmp_path, start):
    from distributed import Client

    with socket.create_server(('127.0.0.1', 0)) as probe:
        port = probe.getsockname()[1]
    address, dask = f'tcp://127.0.0.1:{port}', (sys.executable, '-m', 'dask')
    worker = ('worker', address, '--nthreads', 1, '--no-nanny', *LOOPBACK)
    start(*dask, 'scheduler', '--port', port, *LOOPBACK)
    victim, _ = start(*dask, *worker), start(*dask, *worker)
    file, out = written(tmp_path, axes={'robots': [1, 2]}, seeds=6), tmp_path / 'dask'
    command = ('campaign', file, '--out', out, '--scheduler', address, '--json')
    log = out / 'results.sqlite-wal'

    def one_more_result():
        size = log.stat().st_size
        wait_until(lambda: log.stat().st_size > size, within_s=120)

    with Client(address, timeout=60) as cluster:
        cluster.wait_for_workers(2, timeout=60)
        client = start(*MUSTER, *command)
        wait_until(lambda: all(cluster.processing().values()), within_s=120)
        victim.kill()
        wait_until(lambda: len(cluster.nthreads()) == 1, within_s=120)
        one_more_result()
        one_more_result()
        client.kill()
        assert client.wait() < 0
        told = json.loads(muster(*command).stdout)
        assert 0 < told['resumed'] < 12
        assert told['statuses'] == {'ok': 12}
        assert muster('campaign', file, '--out', tmp_path, '--jobs', 1).exit_code == 0
        assert stored(out) == stored(tmp_path)

        simulate = ('simulate', '--seeds', 0, '--robots', 2, '--seconds', 10)
        for other in (simulate, ('rehearse', '--seeds', 0)):
            assert muster(*other, '--scheduler', address).exit_code == 0

        older = "import muster, dask.__main__ as dask; muster.__version__ = '0.0.1'; dask.main()"
        start(sys.executable, '-c', older, *worker)
        cluster.wait_for_workers(2, timeout=60)
        refused = muster(*simulate, '--scheduler', address)
        assert refused.exit_code == 2
        assert '0.0.1' in refused.output
