# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The speed of campaigns and rehearsals beside releases, and the error of slowed heartbeats."""

from __future__ import annotations

import json
import random
import statistics
import tempfile
from pathlib import Path
from typing import Any

from campaign_speed import ROOT, median_ratio, source_of, time_in_turns
from traffic_floor import starts, warehouse

from muster.scenarios.campaigns.campaign_file import DEFAULT_TEAM, read_campaign
from muster.scenarios.campaigns.running import OK, Job, run_job
from muster.scenarios.campaigns.staging import DEFAULT_ROBOT

RELEASE, LAST_RELEASE = '66696256', 'e9b8783c'
REHEARSAL_WARMUP_S = 20.0
WARMUP_S = 40.0
"""By then either version has elected its leaders, and all robots walk."""
TASKS_PER_ROBOT_HOUR = 60
"""More than a robot can do in the large warehouse, so that all stay busy."""
TEAMS = ({'robots': 3}, {'robots': 6, 'squads': 2})
"""Whose throughput is compared with full and with slowed heartbeats."""


def shift_speeds(quick: bool, against: str | None = None) -> dict[str, float]:
    """Virtual seconds per processor second of twenty busy robots, and over the release's."""
    robots, seconds, rounds = (2, 10.0, 1) if quick else (20, 100.0, 2)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        scenario = _write_shift(folder, robots, WARMUP_S + seconds)
        other = source_of(against or RELEASE, folder / 'peer')
        players = {'this version': (ROOT, scenario), 'the other version': (other, scenario)}
        own, peer = time_in_turns(players, seconds, rounds, WARMUP_S, slowed=players).values()
    return {
        'shift_virtual_s_per_cpu_s': statistics.median(own),
        'shift_speed_vs_release': median_ratio(own, peer),
    }


def rehearsal_speeds(quick: bool, against: str | None = None) -> dict[str, float]:
    """The speed of four busy robots with full and with slow heartbeats, over that of the last
    release with full ones."""
    robots, seconds, rounds = (2, 10.0, 1) if quick else (4, 60.0, 5)
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        scenario = _write_shift(folder, robots, REHEARSAL_WARMUP_S + seconds)
        other = source_of(against or LAST_RELEASE, folder / 'peer')
        players = {'full': (ROOT, scenario), 'slow': (ROOT, scenario), 'peer': (other, scenario)}
        speeds = time_in_turns(players, seconds, rounds, REHEARSAL_WARMUP_S, slowed=['slow'])
    return {
        'rehearsal_speed_vs_release': median_ratio(speeds['full'], speeds['peer']),
        'slowed_rehearsal_speed_vs_release': median_ratio(speeds['slow'], speeds['peer']),
    }


def _write_shift(folder: Path, robots: int, seconds: float) -> Path:
    """Walks from a shelf to a station, in a warehouse of eight aisles."""
    world, rng = warehouse(aisles=8), random.Random(0)
    entries = [
        {'name': f'robot_{number + 1}', 'start': start, **DEFAULT_ROBOT}
        for number, start in enumerate(starts(world['bounds'][3], robots))
    ]
    stops = [[x for x in world['places'] if x.startswith(kind)] for kind in ('pick', 'station')]
    gap_s = 3600 / (robots * TASKS_PER_ROBOT_HOUR)
    arrivals = [0.0] * robots + [number * gap_s for number in range(round(seconds / gap_s))]
    tasks = [
        {'name': f'task{number}', 'at': at, 'kind': 'go_to', 'stops': [*map(rng.choice, stops)]}
        for number, at in enumerate(arrivals)
    ]
    files = {
        'world': world,
        'team': DEFAULT_TEAM | {'world': './world.yaml', 'robots': entries},
        'scenario': {'title': 'shift', 'team': './team.yaml', 'time_limit_s': 1e3, 'tasks': tasks},
    }
    for name, content in files.items():
        (folder / f'{name}.yaml').write_text(json.dumps(content))
    return folder / 'scenario.yaml'


def fast_vs_full_error(quick: bool) -> float:
    """The relative difference in the tasks an hour of overloaded teams; the larger of two."""
    teams, seconds, seeds = (({'robots': 2},), 60.0, 1) if quick else (TEAMS, 600.0, 4)
    errors = []
    for team in teams:
        fast, full = (_tasks_per_hour(team, mode, seconds, seeds) for mode in ('auto', 'full'))
        errors.append(abs(fast - full) / full)
    return max(errors)


def _tasks_per_hour(team: dict[str, Any], heartbeats: str, seconds: float, seeds: int) -> float:
    per_hour = 300 * team['robots']
    rates = [
        {'kind': 'inspect', 'per_hour': 0.6 * per_hour, 'places': ['shelf']},
        {'kind': 'carry_parcel', 'per_hour': 0.4 * per_hour, 'places': ['shelf', 'station']},
    ]
    fields = {'site': 'warehouse', 'workload': {'rates': rates}, 'heartbeats': heartbeats}
    with tempfile.TemporaryDirectory() as name:
        file = Path(name) / 'campaign.yaml'
        file.write_text(json.dumps(fields | team | {'duration_s': seconds, 'drain_s': 1}))
        plan = read_campaign(file)
    outcomes = [run_job(Job(plan, {}, seed)) for seed in range(seeds)]
    if failed := [one for one in outcomes if one.status != OK]:
        raise SystemExit(f'a run with `heartbeats: {heartbeats}` failed: {failed[0].detail}')
    return statistics.fmean(one.metrics['tasks_per_hour'] for one in outcomes)
