# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Evacuations and paused robots, with the real executor on bodies that have only odometry."""

from __future__ import annotations

import random
from dataclasses import replace

import pytest
from tests.simulation.generated_teams import given_team

from muster.core.coordinator.base.effects import Warn
from muster.core.types import (
    Pause,
    PauseRobot,
    Pose2D,
    SetEvacuation,
    SetPause,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
    separation,
)
from muster.core.waits import WaitKind
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.selftest.shifts.cases import draw_case
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.faults import Crash
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun

STARTS = {f'r{n}': Pose2D(2.0 * n, 2.0) for n in range(6)}


def hall(kind='evacuation'):
    places = {f'p{x}': {'x': x, 'y': 0} for x in range(0, 31, 5)}
    lanes = [(f'p{x}', f'p{x + 5}') for x in range(0, 30, 5)]
    places['exit'] = {'x': 10, 'y': -5, 'kind': kind}
    fields = {'places': places, 'lanes': [*lanes, ('p10', 'exit')]}
    return World.model_validate({'name': 'hall', 'bounds': (-4, -9, 34, 4), **fields})


def team_run(seconds, squads=1, world=None, faults=(), has_neighbours=False):
    world, names = world or hall(), list(STARTS)[: 3 * squads]
    starts = {name: STARTS[name] for name in names}
    robots = [
        {'name': name, 'squad': f'squad_{rank // 3}', 'start': (at.x, at.y, 0)}
        for rank, (name, at) in enumerate(starts.items())
    ]
    skills = {'go_to': {}, 'inspect': {}}
    team = Team.model_validate({'team': 't', 'world': 'hall', 'robots': robots, 'skills': skills})
    configs = {name: coordinator_config(team, world, name) for name in names}
    given = GivenTeam(configs, upper_groups(team), starts, world=world, skills=REAL_SKILLS)
    return SimulatedRun(replace(given, has_neighbours=has_neighbours), 1, seconds, faults)


def ask(run, at, request):
    run.agenda.at(at, lambda: run.operators.ask(request))


def go(name, place, **fields):
    return Submit(name, TaskSpec(kind='go_to', stops=(Stop(place=place),), **fields))


def watch(run, *times):
    """At each time, the pose and the running task of every robot that is up."""
    seen = {}

    def look(at):
        seen[at] = {
            name: (one.body.pose, one.host.robot_view(one.host.time.now).task_id)
            for name, one in run.robots.items()
            if one.host is not None
        }

    for at in times:
        run.agenda.at(at, lambda at=at: look(at))
    return seen


def works(seen):
    return [task for _, task in seen.values() if task.startswith('task_')]


def states(run):
    return {(task.state, task.failures) for task in run.ledger.tasks.values()}


@pytest.mark.parametrize(
    ('squads', 'kind'), [(1, 'evacuation'), (2, 'evacuation'), (1, 'parking')]
)
def test_robots_leave_their_work_gather_at_the_marked_place_and_resume(squads, kind):
    run = team_run(330.0, squads, hall(kind))
    for number in range(3 * squads):
        ask(run, 3.0, go(f'far_{number}', f'p{30 - 5 * (number % 3)}', robot=f'r{number}'))
    ask(run, 20.0, SetEvacuation('alarm', True))
    ask(run, 130.0, SetEvacuation('over', False))
    seen = watch(run, 19.9, 21.0, 129.0)
    run.is_over = lambda: states(run) == {(TaskState.DONE, 0)}
    assert run.run().violation == ''
    assert len(works(seen[19.9])) == 3 * squads
    assert works(seen[21.0]) == []
    for pose, task in seen[129.0].values():
        assert (task, separation(pose, Pose2D(10.0, -5.0)) < 5.0) == ('', True)
    assert states(run) == {(TaskState.DONE, 0)}


def hall_with(**places):
    """The hall with more places, each as x, y, the place that it is joined to, and its kind."""
    fields = hall().model_dump()
    for name, (x, y, joined, kind) in places.items():
        fields['places'][name] = {'x': x, 'y': y, 'kind': kind}
        fields['lanes'] = [*fields['lanes'], (joined, name)]
    return World.model_validate(fields)


def alerts_of(run, code):
    """Every alert with this code that any robot raises or clears, in turn."""
    seen = []
    for robot in run.robots.values():

        def perform(effects, perform=robot._perform):
            seen.extend(x for x in effects if isinstance(x, Warn) and x.code == code)
            perform(effects)

        robot._perform = perform
    return seen


def waits(run):
    hosts = {name: one.host for name, one in run.robots.items() if one.host is not None}
    return {name: host.robot_view(host.time.now).wait for name, host in hosts.items()}


def places_taken(run, world):
    poses = [one.body.pose for one in run.robots.values()]
    marked = [name for name, one in world.places.items() if one.kind == 'evacuation']
    return {x for x in marked if any(separation(at, world.pose_of(x)) < 0.6 for at in poses)}


@pytest.mark.sweep
@pytest.mark.parametrize('squads', [1, 2])
def test_each_robot_gets_a_place_of_its_own_through_a_change_of_leader(squads):
    more = {f'e{n}': (5 * n, -5, f'p{5 * n}', 'evacuation') for n in (0, 1, 3, 4, 5)}
    world = hall_with(**more)
    run, leaders = team_run(75.0, squads, world), []
    alerts = alerts_of(run, 'evacuation_incomplete')

    def controller():
        return next(n for n, x in run.robots.items() if x.host and x.host.traffic.controller)

    def crash():
        leaders.append(controller())
        run.inflict(Crash(run.agenda.now, 6.0, (controller(),)))

    ask(run, 8.0, SetEvacuation('alarm', True))
    run.agenda.at(13.0, crash)
    assert run.run().violation == ''
    assert controller() != leaders[0]
    assert len(places_taken(run, world)) == 3 * squads
    assert not (alerts and alerts[-1].is_active)


def corridor(**places):
    """The hall, in which nobody can pass a robot between x = 6 and x = 9."""
    walls = [{'center': (7.5, y), 'size': (3, 8, 2), 'name': f'w{y}'} for y in (4.7, -4.7)]
    return World.model_validate(hall_with(**places).model_dump() | {'boxes': walls})


@pytest.mark.parametrize('has_other', [True, False])
def test_a_robot_takes_another_place_or_names_the_paused_one_that_bars_its_way(has_other):
    world = corridor(**({'far': (-2, -8, 'p0', 'evacuation')} if has_other else {}))
    run = team_run(95.0, world=world)
    alerts = alerts_of(run, 'evacuation_incomplete')
    stop = Stop(pose=Pose2D(7.5, 0.0))
    ask(run, 3.0, Submit('in', TaskSpec(kind='go_to', stops=(stop,), robot='r2')))
    ask(run, 22.0, PauseRobot('pause', 'r2', True))
    ask(run, 24.0, SetEvacuation('alarm', True))
    told = []
    run.agenda.at(60.0, lambda: told.extend((alerts[-1], places_taken(run, world))))
    ask(run, 60.0, PauseRobot('resume', 'r2', False))
    assert run.run().violation == ''
    alert, taken = told
    assert alert.is_active
    assert [(x.operation, x.arguments) for x in alert.remedies] == [
        ('resume_robot', {'robot': 'r2'})
    ]
    assert taken == ({'far'} if has_other else set())
    assert ('r0' in alert.text, 'r1' in alert.text) == (not has_other, not has_other)
    assert not alerts[-1].is_active


def test_operators_learn_of_robots_without_a_place_and_of_silent_ones():
    run = team_run(25.0, world=hall('station'), faults=(Crash(7.0, 1e6, ('r2',)),))
    alerts = alerts_of(run, 'evacuation_incomplete')
    ask(run, 12.0, SetEvacuation('alarm', True))
    assert run.run().violation == ''
    assert {one.kind for one in waits(run).values()} == {WaitKind.EVACUATION_PLACE}
    assert all(name in alerts[-1].text for name in run.robots)
    assert [x.operation for x in alerts[-1].remedies] == ['clear_floor']


def test_an_evacuation_outranks_a_pause_and_leaves_it_in_place():
    run = team_run(110.0)
    ask(run, 3.0, SetPause('pause', Pause.HOLDING))
    ask(run, 4.0, go('far', 'p30'))
    ask(run, 6.0, SetEvacuation('alarm', True))
    ask(run, 90.0, SetEvacuation('over', False))
    seen = watch(run, 109.0)
    assert run.run().violation == ''
    assert all(separation(pose, Pose2D(10.0, -5.0)) < 5.0 for pose, _ in seen[109.0].values())
    assert states(run) == {(TaskState.AWARDED, 0)}


def test_a_robot_without_a_leader_stops_its_own_work_when_it_hears_the_alarm():
    run = team_run(40.0, faults=(Crash(8.0, 1e6, ('r1', 'r2')),), has_neighbours=True)
    ask(run, 3.0, go('far', 'p30', robot='r0', exclusive=False))
    ask(run, 25.0, SetEvacuation('alarm', True))
    seen = watch(run, 20.0, 24.9, 26.0, 39.0)
    assert run.run().violation == ''
    assert set(seen[20.0]) == {'r0'}
    assert separation(seen[20.0]['r0'][0], seen[24.9]['r0'][0]) > 1.0
    assert separation(seen[26.0]['r0'][0], seen[39.0]['r0'][0]) < 0.2


def check_generated_site(seed):
    """The alarm comes at a random moment among the nemesis's faults. Two places are marked."""
    case, rng = draw_case(seed, 2 + seed % 4, 60.0, False), random.Random(seed)
    world = case.site.world
    marked = {
        name: world.places[name].model_copy(update={'kind': 'evacuation'})
        for name in rng.sample(sorted(case.site.stations), 2)
    }
    world = World.model_validate(dict(world) | {'places': world.places | marked})
    case = replace(case, site=replace(case.site, world=world))
    run = SimulatedRun(given_team(case), seed, 1200.0, case.faults)
    for at, submit in case.tasks:
        ask(run, at, submit)
    ask(run, rng.uniform(10.0, 60.0), SetEvacuation('alarm', True))
    ask(run, 260.0, SetEvacuation('over', False))
    seen = watch(run, 120.0, 259.0)
    run.is_over = lambda: (
        run.agenda.now > 260.0 and {s for s, _ in states(run)} == {TaskState.DONE}
    )
    assert run.run().violation == ''
    assert run.operators.answers['alarm'].accepted
    assert works(seen[120.0]) == []
    zones = world.one_at_a_time()
    for name, (pose, task) in seen[259.0].items():
        assert (task, zones.at(pose)) == ('', ''), name
        assert pose.level == seen[120.0][name][0].level
    assert {state for state, _ in states(run)} == {TaskState.DONE}


@pytest.mark.sweep('generated sites')
@pytest.mark.slow
@pytest.mark.parametrize('seed', range(4))
def test_generated_sites_are_evacuated_under_faults_and_all_tasks_are_done_afterwards(seed):
    check_generated_site(seed)


@pytest.mark.sweep
@pytest.mark.parametrize('squads', [1, 2])
def test_a_paused_robot_stands_keeps_its_tasks_and_gets_no_more(squads):
    run = team_run(400.0, squads)
    for number in range(1, 3 * squads):
        ask(run, 2.0, PauseRobot(f'hold_{number}', f'r{number}', True))
        ask(run, 14.0, PauseRobot(f'free_{number}', f'r{number}', False))
    ask(run, 5.0, go('first', 'p25'))
    ask(run, 6.0, go('second', 'p30'))
    ask(run, 13.0, PauseRobot('pause', 'r0', True))
    ask(run, 20.0, go('third', 'exit'))
    ask(run, 250.0, PauseRobot('resume', 'r0', False))
    seen = watch(run, 12.0, 15.0, 249.0)
    run.is_over = lambda: run.agenda.now > 250.0 and states(run) == {(TaskState.DONE, 0)}
    assert run.run().violation == ''
    assert separation(seen[12.0]['r0'][0], STARTS['r0']) > 1.0
    assert separation(seen[15.0]['r0'][0], seen[249.0]['r0'][0]) < 0.2
    assert seen[249.0]['r0'][1] == seen[12.0]['r0'][1] == 'task_0001'
    assert states(run) == {(TaskState.DONE, 0)}
    assert separation(run.robots['r0'].body.pose, Pose2D(30.0, 0.0)) < 0.5
    assert [task.attempt for task in run.ledger.tasks.values()] == [1, 1, 1]
    assert run.ledger.tasks['task_0003'].ended_at < run.ledger.tasks['task_0001'].ended_at


@pytest.mark.parametrize('squads', [1, 2])
def test_pausing_an_unknown_robot_and_resuming_a_working_one_are_refused(squads):
    run = team_run(12.0, squads)
    ask(run, 8.0, PauseRobot('ghost', 'nobody', True))
    ask(run, 8.0, PauseRobot('working', 'r0', False))
    run.run()
    assert [run.operators.answers[one].accepted for one in ('ghost', 'working')] == [False, False]
