# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Speed limits by kind of load, judged by how fast the bodies truly walk."""

import json
import math

import pytest
from tests.loads.plant import carried_past, done, move, step, write_team

from muster.cli.main import cli
from muster.client import RefusedError
from muster.core.allocation.config import MotionProfile
from muster.core.allocation.outline import Outline
from muster.core.types import TaskState, separation
from muster.testing import VirtualTeam

LIMIT = 0.25
KINDS = {'glass': {'max_speed': LIMIT, 'loads': ['glass_*']}, 'liquid': {'max_speed': 0.4}}
WAY = ['conveyor', 'rack']
AISLE = {'zones': {'aisle': {'lanes': [['s0', 's1']]}}}
"""No load may be left there, so a robot keeps it in its hands."""


def plant(folder, loads, fields=(), **more):
    file = write_team(folder, **more)
    file.write_text(
        json.dumps(json.loads(file.read_text()) | {'load_kinds': KINDS, **dict(fields)})
    )
    return VirtualTeam(file, loads=loads, handling={'sight_m': 3}, start=1.8e9)


def top_speeds(team, is_over, load):
    """Return the highest true speeds of any robot with the load and without it."""
    fastest, robots = {True: 0.0, False: 0.0}, team.simulation.robots
    for _ in range(1500):
        before, was_held = {x: team.pose(x) for x in robots}, team.locate_load(load).carrier
        began = team.now
        team.run(0.2)
        speed = max(separation(team.pose(x), at) for x, at in before.items()) / (team.now - began)
        is_held = bool(was_held and team.locate_load(load).carrier)
        fastest[is_held] = max(fastest[is_held], speed)
        if is_over():
            return fastest[True], fastest[False]
    raise AssertionError('it does not end')


def is_over(team, task_id):
    return lambda: team.simulation.ledger.tasks[task_id].state.is_final


@pytest.mark.parametrize(
    ('load', 'fields', 'limit'),
    [
        ('glass_1', {'parameters': {'parcel': 'glass_1'}, 'load_kind': 'liquid'}, LIMIT),
        ('tote', {'load_kind': 'liquid'}, 0.4),
    ],
)
@pytest.mark.parametrize('is_mission', [False, True])
def test_a_load_is_carried_slowly_and_ends_as_announced(tmp_path, load, fields, limit, is_mission):
    with plant(tmp_path, {load: 'conveyor'}, starts=['s1']) as team:
        if is_mission:
            steps = [step('pick', 'conveyor') | {'parameters': fields.get('parameters', {})}]
            steps += [step('drop', 'rack'), step('go_to', 'n2')]
            task = team.client.submit_mission(steps, load_kind=fields['load_kind'])
        else:
            task = team.client.submit('carry_parcel', WAY, **fields)
        began = team.now
        team.run_until(lambda: task.id in team.client.expected_ends())
        announced = team.client.expected_ends()[task.id]
        loaded, empty = top_speeds(team, is_over(team, task.id), load)
        assert loaded == pytest.approx(limit, rel=0.03)
        assert empty > 0.5
        assert announced - began == pytest.approx(done(team, task).ended_at - began, rel=0.1)


def test_a_load_that_no_task_names_is_known_by_its_name_in_any_squad(tmp_path):
    with plant(tmp_path, {'glass_1': 'conveyor'}, starts=['s0', 'n2'], squads=2) as team:
        task = move(team, 'conveyor', 'press')
        loaded, _ = top_speeds(team, is_over(team, task.id), 'glass_1')
        assert loaded == pytest.approx(LIMIT, rel=0.03)


@pytest.mark.parametrize('restarts', [False, True])
def test_the_limit_outlasts_a_cancellation_and_a_restart(tmp_path, restarts):
    with plant(tmp_path, {'tote': 'conveyor'}, world=AISLE) as team:
        task = team.client.submit('carry_parcel', WAY, load_kind='glass')
        carried_past(team, 'tote', 1.5)
        team.client.cancel(task.id)
        if restarts:
            team.switch_off('r0')
            team.switch_on('r0')
        team.run(1)
        loaded, _ = top_speeds(team, lambda: not team.locate_load('tote').carrier, 'tote')
        assert loaded == pytest.approx(LIMIT, rel=0.03)


def test_a_person_drives_no_faster(tmp_path):
    kinds = {'load_kinds': {'glass': {'max_speed': 0.15}}}
    with plant(tmp_path, {'tote': 'conveyor'}, kinds, world=AISLE) as team:
        team.client.submit('carry_parcel', WAY, load_kind='glass')
        carried_past(team, 'tote', 1.5)
        team.client.perform('take_control', robot='r0')
        team.run(1)
        ticket, track = '', []
        for _ in range(60):
            ticket = team.client.drive('r0', 0.6, 0.0, 0.0, ticket=ticket).ticket
            team.run(0.05)
            track.append((team.now, team.pose('r0')))
        (began, start), (ended, end) = track[20], track[-1]
        assert team.locate_load('tote').carrier
        assert separation(start, end) / (ended - began) == pytest.approx(0.15, rel=0.05)


@pytest.mark.parametrize('restarts', [False, True])
def test_a_load_that_stays_in_the_hands_slows_the_next_task(tmp_path, restarts):
    with plant(tmp_path, {'tote': 'conveyor'}) as team:
        done(team, team.client.submit('pick', ['conveyor'], load_kind='glass'))
        if restarts:
            team.switch_off('r0')
            team.switch_on('r0')
        task = team.client.submit('drop', ['press'])
        loaded, _ = top_speeds(team, is_over(team, task.id), 'tote')
        assert loaded == pytest.approx(LIMIT, rel=0.03)
        task = team.client.submit('go_to', ['n1'])
        assert top_speeds(team, is_over(team, task.id), 'tote')[1] > 0.5


def test_two_robots_carry_slowly(tmp_path):
    beam = {'name': 'beam', 'place': 's0', 'carriers': 2, 'size': [1.6, 0.2, 0.2]}
    with plant(tmp_path, {}, starts=['n0', 's1'], world={'parcels': [beam]}) as team:
        options = {'robots_needed': 2, 'parameters': {'parcel': 'beam'}, 'load_kind': 'glass'}
        task = team.client.submit('carry_together', ['s0', 's1'], **options)
        loaded, _ = top_speeds(team, is_over(team, task.id), 'beam')
        assert loaded == pytest.approx(LIMIT, rel=0.03)
        done(team, task)


@pytest.mark.parametrize('squads', [1, 2])
def test_a_deadline_counts_the_limit(tmp_path, squads):
    with plant(tmp_path, {'tote': 'conveyor'}, starts=['s0', 'n2'], squads=squads) as team:
        slow = team.client.submit('carry_parcel', WAY, load_kind='glass', deadline_in_s=45)
        team.run(4)
        assert team.client.task(slow.id).state in (TaskState.PENDING, TaskState.FAILED)
        usual = team.client.submit('carry_parcel', WAY, deadline_in_s=40)
        team.run_until(lambda: team.client.task(usual.id).state is TaskState.EXECUTING, 5)


def test_traffic_control_is_told_the_limit_and_nothing_is_learned(tmp_path):
    with plant(tmp_path, {'glass_1': 'conveyor'}, {'learning': True}) as team:
        task = team.client.submit('carry_parcel', ['conveyor', 'press'])
        carried_past(team, 'glass_1', 1)
        assert team.simulation.robots['r0'].body.executor.floor_request.speed == LIMIT
        done(team, task)
        team.run(30)
        assert not team.simulation.ledger.learned.parameters
        done(team, team.client.submit('go_to', ['n2']))
        team.run_until(lambda: team.simulation.ledger.learned.parameters, 30)


@pytest.mark.parametrize('speeds', [(0.5,), (0.2, 1.0), (0.4, 0.6, 1.0)])
def test_a_plan_for_unlike_robots_has_the_time_and_energy_of_each(speeds):
    motions = [MotionProfile(speed=one) for one in speeds]
    planned = Outline(None, None, 12.0, 0.0, 0.0, False, loaded=((10.0, 0.25),)).walked_by(motions)
    for one in motions:
        true_s = 2.0 / one.speed + 10.0 / min(one.speed, 0.25)
        walk_s = planned.inner_m / one.speed
        assert math.isclose(walk_s + planned.work_s, true_s)
        joules = walk_s * one.walking_w + planned.work_s * one.idle_w + planned.work_j
        assert math.isclose(joules, true_s * one.walking_w)


def test_the_command_states_a_kind_and_an_unknown_one_is_refused(tmp_path):
    with plant(tmp_path, {'tote': 'conveyor'}) as team:
        words = ['submit', 'carry_parcel', *WAY, '--load-kind', 'glass']
        cli.main(words, obj=team.transport(), standalone_mode=False)
        (task,) = team.client.tasks()
        assert task.spec.load_kind == 'glass'
        with pytest.raises(RefusedError, match='glass, liquid'):
            team.client.amend(task.id, load_kind='glas')
