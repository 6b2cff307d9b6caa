# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""muster's side of every benchmark runs for a few seconds, and a failure is a non-zero status.

No figure is compared with an aim here.
"""

import json
import os
import re
import shutil
import subprocess
import sys
from pathlib import Path

import pytest
from tests import forking

ROOT = Path(__file__).parents[2]
REAL_TIME = (pytest.mark.ros, pytest.mark.team)
NO_PEERS = "bench.peer_versions = lambda: ({}, dict.fromkeys(('etcd', 'pysyncobj'), 'left out'))"
NO_SETTLING = 'bench.AwardTeam.settle = lambda team: None'
CONSENSUS = '--quick --domain {domain} --folder {folder} --only'


def short_run(program, arguments, prelude, figures, marks=()):
    """`prelude` is Python that shortens the run; in it, `bench` is the program's module."""
    return pytest.param(program, arguments, prelude, figures, marks=marks, id=program)


SHORT_RUNS = (
    short_run(
        'allocation',
        '--quick --only gap_min_sum ms_repair --folder {folder} --solvers {folder}',
        'from parts.allocation import repair, trials\n'
        'repair.KINDS = trials.KINDS = list(trials.KINDS)[:1]',
        ('ms_repair',),
    ),
    short_run(
        'api',
        '--quick --domain {domain} --only latency',
        "bench.QUICK['latency'] = 10",
        ('submit_http_vs_ros_p50',),
        REAL_TIME,
    ),
    short_run(
        'awards',
        '--quick --against= --domain {domain} --folder {folder}',
        f'{NO_SETTLING}; bench.AwardTeam.calm_down = bench.AwardTeam.settle\n'
        'bench.IDLE_S, bench.BATCHES, bench.LATENCIES, bench.BURST = 0.2, 1, 25, 100',
        ('award_latency_ms_p50', 'tasks_per_second_ros', 'bytes_per_task'),
        REAL_TIME,
    ),
    short_run(
        'breadth',
        '--quick --domain {domain} --only orders site history feed --sizes 100',
        '',
        ('estop_url_vs_version', 'tasks_url_vs_version'),
    ),
    short_run(
        'campaign',
        f'--quick --against {ROOT} --only speed dask',
        'bench.QUICK_SEEDS, bench.QUICK_WORK_S = 2, 5.0',
        ('dask_vs_pool', 'runs_lost', 'runs_that_differ', 'virtual_speed_vs_release'),
    ),
    short_run(
        'consensus',
        f'{CONSENSUS} commit_p50_vs_limit throughput_vs_etcd_3 failover_median_s',
        f'{NO_PEERS}; bench.QUICK = bench.replace(bench.QUICK, kills=1, throughput_s=0.5)',
        ('commit_p50_vs_limit', 'failover_median_s'),
        REAL_TIME,
    ),
    short_run('dispatch', '--quick', '', ('order_time_vs_peer', 'saturated_vs_peer')),
    short_run('hand_over', '--quick', '', ('vehicle_waits_s', 'unloader_waits_s')),
    short_run('inference', '--quick --only neighbours switching sharing', '', ()),
    short_run('interruptions', '--quick', '', ('pairs_missed', 'violations', 'unfinished')),
    short_run('jobs', '--quick', '', ('throughput_vs_calm', 'wrongly_done', 'once_repeated')),
    short_run(
        'learning', '--quick', '', ('duration_error', 'federated_vs_local'), (pytest.mark.physics,)
    ),
    short_run('loads', '--quick', '', ('false_done', 'table_wrong', 'unfinished')),
    short_run('month', '--quick', '', ('loads_wrong', 'memory_late_vs_early')),
    short_run(
        'operators',
        '--quick',
        'bench.QUICK_S = 1.0; bench.ESTOP_ROUNDS = 0; whole = bench.bytes_per_second\n'
        'eta = bench.eta_figures; bench.eta_figures = lambda seconds: eta(seconds, robots=3)\n'
        'bench.bytes_per_second = lambda team, seconds: whole(team, 5.0)',
        ('page_ms_per_frame', 'event_to_screen_ms_p50', 'recorded_messages_s', 'eta_error'),
        (
            *REAL_TIME,
            pytest.mark.browser,
            pytest.mark.skipif(not shutil.which('chromium'), reason='Chromium is not installed'),
        ),
    ),
    short_run(
        'people',
        f'--quick --against {ROOT} --walks {ROOT}/tests/bench/walks.csv',
        '',
        ('throughput_vs_empty', 'tasks_stop', 'separation_broken', 'walked_into_release'),
    ),
    short_run(
        'planner',
        f'--quick --against {ROOT}',
        'from parts.planner import teams; teams.SETTLE_S = 0.0',
        ('longest_step_ms', 'needless_elections', 'leader_cpu_vs_release', 'idle_cpu_vs_release'),
        (*REAL_TIME, pytest.mark.physics),
    ),
    short_run('python_calls', '--quick', '', ('calls_per_idle_second', 'calls_per_single_award')),
    short_run(
        'radio',
        '--quick --only calm roaming dead_spots',
        '',
        ('roaming_vs_calm', 'dead_spots_vs_calm', 'loads_put_down', 'trapped', 'contacts'),
    ),
    short_run(
        'recovery',
        '--kills 1 --domain {domain} --folder {folder}',
        'bench.ANSWERS = 100',
        ('reaward_s', 'reaward_of_leader_s'),
        REAL_TIME,
    ),
    short_run(
        'rollout',
        '--quick --only gates subtle swap',
        '',
        ('bad_rollouts_stopped', 'subtle_bad_stopped', 'swaps'),
        (pytest.mark.physics,),
    ),
    short_run('rounds', '--quick', '', ('search_ms',)),
    short_run(
        'scale',
        '--quick --sizes 8 --work 8 16 --crash 8 --loss 8 2',
        '',
        ('virtual_s_to_allocate', 'detect_s_p50'),
    ),
    short_run(
        'shift',
        '--quick',
        'bench.OPERATOR_S = 10.0',
        ('throughput_vs_calm', 'silent_stalls', 'contacts'),
    ),
    short_run('sight', '--quick', '', ('walked_into', 'blind_in_silence', 'time_vs_all_seeing')),
    short_run(
        'simulation',
        '--quick --only dynamic tracking camera',
        '',
        ('rtf_8_dynamic', 'camera_ms'),
        (*REAL_TIME, pytest.mark.physics),
    ),
    short_run(
        'sites',
        '--quick --domain {domain} --folder {folder}',
        NO_SETTLING,
        ('load_large_s', 'derive_from_map_s', 'award_latency_large_vs_25'),
        REAL_TIME,
    ),
    short_run('startup', '--quick', '', ('ready_vs_bare_nodes', 'rejoin_s'), REAL_TIME),
    short_run('talk', '', 'bench.SEEDS = 1', ('envelopes_wifi_working',)),
    short_run('totes', '--quick', '', ('worst_of_bound', 'failed_tasks', 'violations')),
    short_run('traffic', '--quick', '', ('waiting_share_4', 'contacts'), (pytest.mark.physics,)),
    short_run(
        'trust',
        '--domain {domain} --fuzz-seconds 0',
        f"{NO_SETTLING}; bench.WORK_S = 2.0; bench.WAYS = {{'': 'default', 'ed25519': 'peer'}}",
        ('sign_verify_us', 'auth_cpu_share'),
        REAL_TIME,
    ),
    short_run(
        'vda5050',
        '--quick --domain {domain} --folder {folder}',
        'bench.OPEN_ORDERS, bench.QUICK = 3, bench.Effort(6, 1, 1)',
        ('orders_lost', 'actions_repeated', 'contacts', 'takeover_s'),
        (
            *REAL_TIME,
            pytest.mark.skipif(
                not (shutil.which('mosquitto') and os.environ.get('VDA5050_LIB')),
                reason='Mosquitto or vda-5050-lib is not installed',
            ),
        ),
    ),
)


@pytest.fixture
def run(domain, tmp_path):
    """Runs a benchmark's `main` in a process of its own."""

    def run_program(program, arguments, prelude):
        code = (
            f'import sys\nsys.path.insert(0, {str(ROOT / "bench")!r})\n'
            f'import {program} as bench\n'
            # The logs of a test need no disk.
            'bench.IN_MEMORY = ()\n'
            f'{prelude}\nsys.exit(bench.main())'
        )
        values = {'domain': os.environ['ROS_DOMAIN_ID'], 'folder': tmp_path / 'data'}
        words = [word.format(**values) for word in arguments.split()]
        command = [sys.executable, '-c', code, '--json', *words]
        return subprocess.run(command, capture_output=True, text=True, timeout=170)

    return run_program


@pytest.mark.parametrize(
    'program', [*(one.id for one in SHORT_RUNS), 'perception', 'arrivals', 'store']
)
def test_a_benchmark_starts(program):
    command = [sys.executable, ROOT / 'bench' / f'{program}.py', '--help']
    finished = forking.run(command, capture_output=True, text=True)
    assert finished.returncode == 0, finished.stderr
    assert '--json' in finished.stdout


def test_every_benchmark_of_make_bench_has_a_short_run():
    listed = re.search(r'^BENCHMARKS := (.*)$', (ROOT / 'Makefile').read_text(), re.MULTILINE)
    assert sorted(listed[1].split()) == [one.id for one in SHORT_RUNS]


@pytest.mark.soak
@pytest.mark.parametrize(('program', 'arguments', 'prelude', 'figures'), SHORT_RUNS)
def test_a_benchmark_measures_muster(run, program, arguments, prelude, figures):
    finished = run(program, arguments, prelude)
    assert finished.returncode == 0, finished.stderr
    measured = json.loads(finished.stdout.splitlines()[-1])['figures']
    assert measured
    assert set(figures) <= measured.keys()


@pytest.mark.soak
@pytest.mark.parametrize(
    ('part', 'figure'),
    [
        ('rehearsal', 'slowed_rehearsal_speed_vs_release'),
        ('shift', 'shift_speed_vs_release'),
        ('heartbeats', 'fast_vs_full_error'),
        ('queue', 'queue_theory_error'),
        pytest.param('physics', 'virtual_vs_pybullet_error', marks=pytest.mark.physics),
    ],
)
def test_each_further_part_of_the_campaign_benchmark_gives_its_figure(run, part, figure):
    one_site = 'import campaign_physics as physics; physics.SITES = physics.SITES[:1]'
    finished = run('campaign', f'--quick --against {ROOT} --only {part}', one_site)
    assert finished.returncode == 0, finished.stderr
    assert json.loads(finished.stdout.splitlines()[-1])['figures'][figure] >= 0


def test_consensus_fails_when_a_member_of_muster_does_not_start(run):
    broken = f"{NO_PEERS}\nfrom parts.consensus import muster_group as x; x.MEMBER = 'missing.py'"
    finished = run('consensus', f'{CONSENSUS} idle_cpu_percent', broken)
    assert finished.returncode == 1
    assert "muster's side failed: muster: m0 ended" in finished.stderr


def test_consensus_does_not_fail_for_sides_that_are_left_out(run):
    finished = run('consensus', f'{CONSENSUS} idle_cpu_percent --peers-only', NO_PEERS)
    assert finished.returncode == 0, finished.stderr


def test_allocation_fails_when_muster_has_no_valid_plan(run):
    broken = "bench.repair = lambda effort: bench.Measured('ms_repair', failures=['a: too late'])"
    finished = run('allocation', '--only ms_repair --folder {folder} --solvers {folder}', broken)
    assert finished.returncode == 1
    assert "muster's side failed: a: too late" in finished.stderr
