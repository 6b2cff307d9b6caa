# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The bodies of a campaign, and the values that a real team has learned."""

import json
import math
import pickle
import random
from contextlib import nullcontext
from types import SimpleNamespace

import pytest

from muster.core.types import ConfigurationError
from muster.extensions.learning.rules.status import of_team
from muster.scenarios.campaigns import running
from muster.scenarios.campaigns.campaign_file import read_campaign
from muster.scenarios.campaigns.running import OK, Job, run_job
from muster.scenarios.campaigns.staging import stage_run
from muster.simulation.bodies.physique import G1

from .test_campaign import muster, written

SHELVES = [f'shelf_{letter}_{side}' for letter in 'abcd' for side in ('north', 'south')]
STATIONS = ['station_1', 'station_2', 'pick_north', 'pick_south']
ROWS = [
    ('g1_1', 'speed', 0.5, 0.3),
    ('g1_1', 'walking power', 265, 300),
    ('g1_1', 'spread of durations', 0, 4),
    ('g1_2', 'speed', 0.5, 0.4),
    ('g1_2', 'walking power', 265, 320),
    ('other', 'speed', 1.0, 0.9),
    ('', 'inspect time', 3, 12),
    ('', 'inspect power', 155, 200),
    ('', 'version of grip', 0, 2),
]
SLOW_AREA = ('', 'walking time in the area at -10,0', 100, 200)


def status(folder, rows, name='learned.json'):
    values = [dict(zip(('robot', 'quantity', 'stated', 'learned'), x, strict=True)) for x in rows]
    (folder / name).write_text(json.dumps({'learning': {'values': values}}, indent=1))
    return name


def plan_of(folder, orders, **fields):
    (folder / 'orders.csv').write_text('\n'.join(('kind,stops,duration_s', *orders)))
    usual = {'workload': {'orders': 'orders.csv'}, 'robots': 1, 'duration_s': 1, 'drain_s': 900}
    return read_campaign(written(folder, **usual | fields))


def metrics_of(plan):
    outcome = run_job(Job(plan, {}, 0))
    assert (outcome.status, outcome.metrics['undone']) == (OK, 0), outcome.detail
    return outcome.metrics


def seconds_of(folder, order, **fields):
    return (
        3600 / metrics_of(plan_of(folder, [order], heartbeats='full', **fields))['tasks_per_hour']
    )


@pytest.fixture
def watch(monkeypatch):
    """Has a function called with each run, before that starts."""
    embody = running.embody

    def call(function):
        monkeypatch.setattr(running, 'embody', lambda run, *x: (embody(run, *x), function(run)))

    return call


def test_a_stated_g1_walks_at_the_speed_of_its_skills():
    assert [G1.top_speed(one) for one in (0.25, 0.5, 0.55, 1.1)] == pytest.approx(
        [0.3, 0.6, 0.6, 1.2]
    )


def test_setting_a_parcel_down_takes_a_second(tmp_path, watch):
    lowering = []

    def look(run):
        run.agenda.after(0.1, lambda: look(run))
        lowering.append(run.robots['g1_1'].body.last.grip is False)

    watch(look)
    seconds_of(tmp_path, 'carry_parcel,station_1 station_2,')
    assert 0.1 * sum(lowering) == pytest.approx(1.0, abs=0.15)


def test_deliveries_from_one_spot_take_their_own_parcels(tmp_path, watch):
    runs = []
    watch(runs.append)
    orders = ['carry_parcel,pick_north pick_middle,'] * 2
    metrics_of(plan_of(tmp_path, orders, robots=3))
    world, poses = runs[0].terrain.world, runs[0].terrain.parcels.poses
    assert poses == {one.name: world.pose_of(one.place) for one in world.parcels[:3]}


def test_the_planner_starts_from_the_learned_values_and_copies_get_the_mean(tmp_path):
    plan = read_campaign(written(tmp_path, learned=status(tmp_path, ROWS)))
    team = stage_run(plan, {'robots': 5}, 0, tmp_path).team
    motions = [team.motion_of(one) for one in team.robots]
    assert [one.speed for one in motions] == pytest.approx([0.3, 0.4, 0.35, 0.35, 0.35])
    assert [one.walking_w for one in motions] == [300, 320, 310, 310, 310]
    assert (team.skills['inspect'].duration_s, team.skills['inspect'].power_w) == (12, 55)
    assert team.skills['carry_parcel'].duration_s == 4


@pytest.mark.parametrize('squads', [1, 2])
def test_every_ledger_starts_with_the_learned_areas(tmp_path, watch, squads):
    runs = []
    watch(runs.append)
    fields = {'learned': status(tmp_path, [*ROWS, SLOW_AREA]), 'robots': 2, 'squads': squads}
    metrics_of(plan_of(tmp_path, ['inspect,station_1,'], **fields))
    for robot in runs[0].robots.values():
        found = robot.coordinator.ledger.learned.pooled
        assert found['|area|-10,0'] == pytest.approx(math.log(2))


def test_bodies_walk_and_work_at_the_learned_pace(tmp_path):
    def seconds(order, *rows):
        return seconds_of(tmp_path, order, learned=status(tmp_path, rows))

    walk, look = 'inspect,shelf_a_north,', ('', 'inspect time', 3, 12)
    slow = ('g1_1', 'speed', 0.5, 0.2)
    usual = seconds(walk, slow, look)
    assert seconds(walk, slow, ('', 'inspect time', 3, 42)) - usual == pytest.approx(30, abs=0.5)
    walking = seconds(walk, slow, look, SLOW_AREA) - usual
    assert walking > 2.6 / 0.2 and usual == pytest.approx(walking + 12, abs=1.5)
    given = ('', 'inspect time, where a task states it', 100, 300)
    assert seconds(f'{walk}9', slow, given) - usual == pytest.approx(29 - 12, abs=0.5)


def test_results_are_keyed_by_the_values_which_travel_with_the_plan(tmp_path):
    def plan(**fields):
        return plan_of(tmp_path, ['inspect,station_1,'], **fields)

    first = plan(learned=status(tmp_path, ROWS))
    retyped = [(robot.upper(), f' {name} ', *x) for robot, name, *x in ROWS[::-1]]
    assert plan(learned=status(tmp_path, retyped, 'copy.json')).key({}) == first.key({})
    changed = plan(learned=status(tmp_path, [*ROWS, SLOW_AREA]))
    assert len({first.key({}), changed.key({}), plan().key({})}) == 3
    for file in tmp_path.iterdir():
        file.unlink()
    assert 3600 / metrics_of(pickle.loads(pickle.dumps(first)))['tasks_per_hour'] > 12


@pytest.mark.parametrize(
    ('content', 'fields', 'words'),
    [
        (None, {}, 'learned.json'),
        ('{"learning": ', {}, 'learned.json'),
        ('{"learning": null}', {}, 'muster learning status --json'),
        ('[1]', {}, 'learned.json'),
        ([], {}, 'nothing has been learned'),
        ([('g1_1', 'speed', 0.5, 0.5)], {}, 'nothing has been learned'),
        ([('g1_1', 'speed', 0.5, 0)], {}, r'values\[0\].learned'),
        ([('g1_1', 'speed', 0.5, math.nan)], {}, r'values\[0\].learned'),
        ([('g1_1', 'speed', 0.5, 'slow')], {}, r'values\[0\].learned'),
        ([('g1_1', 'sped', 0.5, 0.3)], {}, 'sped'),
        ([*ROWS, ROWS[0]], {}, r'values\[9\].*second time'),
        (ROWS, {'axes': {'motion.speed': [0.5, 1]}}, 'axes.motion.speed'),
        (ROWS, {'axes': {'skills.inspect.duration_s': [1, 2]}}, 'axes.skills.inspect'),
        (ROWS, {'engine': 'pybullet'}, 'PyBullet'),
    ],
)
def test_bad_files_are_refused(tmp_path, content, fields, words):
    if isinstance(content, str):
        (tmp_path / 'learned.json').write_text(content)
    elif content is not None:
        status(tmp_path, content)
    with pytest.raises(ConfigurationError, match=words):
        read_campaign(written(tmp_path, learned='learned.json', **fields))


@pytest.mark.slow
@pytest.mark.sweep('long runs')
def test_a_campaign_predicts_a_slow_team_from_what_that_has_learned(tmp_path, watch, monkeypatch):
    rng = random.Random(0)
    orders = [f'inspect,{rng.choice(SHELVES + STATIONS)},' for _ in range(14)]
    orders += [f'carry_parcel,{rng.choice(SHELVES)} {rng.choice(STATIONS)},' for _ in range(6)]

    def capacity(**fields):
        return metrics_of(plan_of(tmp_path, orders, robots=2, **fields))['capacity_per_hour']

    def slow_down(run):
        runs.append(run)
        for robot in run.robots.values():
            robot.body.top_speed = robot.body.legs.top_speed = 0.3

    runs = []
    watch(slow_down)
    with monkeypatch.context() as slow:
        slow.setattr('muster.skills.inspect.DEFAULT_S', 9.0)
        true = capacity()
    learning = of_team(
        [
            one.coordinator.services.by_name['learning'].own.status
            for one in runs[0].robots.values()
        ]
    )
    team = SimpleNamespace(models=lambda: SimpleNamespace(learning=learning))
    monkeypatch.setattr('muster.client.Client', lambda **_: nullcontext(team))
    monkeypatch.setattr('muster.cli.client.connection.prepare_at_first_use', lambda: None)
    (tmp_path / 'learned.json').write_text(muster('learning', 'status', '--json').stdout)

    watch(lambda run: None)
    assert capacity(learned='learned.json') == pytest.approx(true, rel=0.15)
    assert capacity() > 1.5 * true
