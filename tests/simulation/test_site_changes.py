# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A working team takes other versions of its site, in the deterministic simulation."""

from dataclasses import replace
from functools import partial

import pytest

from muster.core.floor.geometry import to_line
from muster.core.transfer.messages import describe_bytes
from muster.core.types import (
    ApplySite,
    Pose2D,
    Schedule,
    SetHome,
    SetLane,
    SetSchedule,
    Step,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
    separation,
)
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.selftest.shifts.site_changes import SiteChanges
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.faults import Crash
from muster.simulation.given_team import GivenTeam
from muster.simulation.simulated_run import SimulatedRun
from muster.sites.versions import prepare_version
from muster.sites.writing import world_text

from .test_evacuation import ask, go, states, watch

PLACES = {'a': (0, 0), 'b': (10, 0), 'c': (20, 0), 'd': (20, 8), 'e': (10, 8), 'home': (0, 8)}
LANES = ('a b', 'b c', 'c d', 'd e', 'e b', 'a home')


def ring(without=(), names=(), moved=(), **more):
    def name(place):
        return dict(names).get(place, place)

    places = {**PLACES, **dict(moved)}.items()
    lanes = [one.split() for one in LANES if one not in without]
    return World.model_validate(
        {
            'name': 'ring',
            'bounds': (-6, -6, 26, 14),
            'places': {name(x): {'x': at[0], 'y': at[1]} for x, at in places if x not in without},
            'lanes': [[*map(name, ends)] for ends in lanes if not {*ends} & {*without}],
            **more,
        }
    )


class Changing:
    """A run whose robots get world files at once, except those that are `cut_off`."""

    def __init__(self, seconds, squads=1, faults=()):
        starts = {f'r{n}': Pose2D(2.0 * n, -2.0) for n in range(3 * squads)}
        robots = [
            {'name': name, 'squad': f'squad_{rank // 3}', 'start': (at.x, at.y, 0), 'home': 'home'}
            for rank, (name, at) in enumerate(starts.items())
        ]
        skills = {'go_to': {}, 'inspect': {}}
        fields = {'team': 't', 'world': 'ring', 'robots': robots, 'skills': skills}
        self.team, self.first = Team.model_validate(fields), ring()
        self.worlds, self.cut_off, own = {}, set(), describe_bytes('ring.yaml', b'first')[0]
        configs = {
            name: replace(coordinator_config(self.team, self.first, name), world_file=own)
            for name in starts
        }
        groups = upper_groups(self.team)
        given = GivenTeam(configs, groups, starts, world=self.first, skills=REAL_SKILLS)
        self.run = SimulatedRun(replace(given, has_neighbours=False), 1, seconds, faults)
        self.lost = set()
        self.run.agenda.at(0.5, self._deliver)

    def apply(self, at, request_id, world, **fields):
        file = describe_bytes('ring.yaml', world_text(world).encode())[0]
        self.worlds[file] = world
        ask(self.run, at, ApplySite(request_id, file, **fields))

    def play(self, tasks):
        done = {(TaskState.DONE, 0)}
        self.run.is_over = lambda: len(self.run.ledger.tasks) == tasks and states(self.run) == done
        assert self.run.run().violation == ''
        return self.run

    def _deliver(self):
        self.run.agenda.after(0.1, self._deliver)
        for name, robot in self.run.robots.items():
            if robot.host is not None and name not in self.cut_off:
                for file in robot.host.needed_sites(robot.now().steady):
                    if file in self.lost:
                        continue
                    parts = self.team, self.first, name, file, self.worlds[file]
                    robot.prepared(prepare_version(*parts))


@pytest.mark.parametrize('squads', [1, 2])
def test_a_rename_stops_no_attempt_and_keeps_a_lane_closed(squads):
    team = Changing(200.0, squads)
    steps = tuple(Step(kind='go_to', stops=(Stop(place=one),)) for one in ('b', 'c'))
    ask(team.run, 4.0, SetLane('close', 'b', 'c', True))
    ask(team.run, 6.0, Submit('tour', TaskSpec(kind='mission', steps=steps, robot='r0')))
    team.apply(15.0, 'rename', ring(names={'b': 'lobby', 'c': 'ward_7'}))
    seen = watch(team.run, *range(16, 200))
    run = team.play(1)
    (task,) = run.ledger.tasks.values()
    assert [step.stops[0].place for step in task.spec.steps] == ['lobby', 'ward_7']
    assert (task.state, task.attempt) == (TaskState.DONE, 1)
    assert run.ledger.closed_lanes == {('lobby', 'ward_7')}
    # The traffic controller leads it by the open lanes, or the two rows of spots beside them.
    rows_m = 2 * (run.robots['r0'].config.floor.config.spacing_m + 0.15)
    detour = [complex(*PLACES[name]) for name in 'abedc']
    walked = [complex(one['r0'][0].x, one['r0'][0].y) for one in seen.values()]
    assert max(to_line(at, detour) for at in walked) < rows_m + 0.2  # It cuts two corners.
    assert min(at.imag for at in walked if 13 < at.real < 17) > PLACES['e'][1] - rows_m - 0.05
    assert min(at.imag for at in walked if 10.5 < at.real < 19.5) > 2.5
    assert run.bites['alerts: unknown_work'] == run.bites['alerts: files_differ'] == 0


@pytest.mark.parametrize(
    ('world', 'goal', 'detours'),
    [
        (ring(without=['b c']), (20, 0), True),
        (ring(moved={'c': (22, -2)}), (22, -2), False),
        (ring(walls=[{'start': (15, -5), 'end': (15, 4)}], without=['b c']), (20, 0), True),
        (
            ring(areas={'spill': {'kind': 'keep_out', 'polygon': [(14, -5), (16, -5), (15, 4)]}}),
            (20, 0),
            True,
        ),
    ],
)
def test_an_attempt_whose_route_has_changed_begins_again_without_a_retry(world, goal, detours):
    team = Changing(200.0)
    ask(team.run, 3.0, go('walk', 'c', robot='r0', retries=0))
    team.apply(10.0, 'change', world)
    seen = watch(team.run, *range(11, 200))
    run = team.play(1)
    assert states(run) == {(TaskState.DONE, 0)}
    assert separation(run.robots['r0'].body.pose, Pose2D(*goal)) < 0.3
    assert (max(one['r0'][0].y for one in seen.values()) > 7) == detours


@pytest.mark.parametrize('squads', [1, 2])
def test_a_change_is_refused_for_each_thing_that_would_not_fit_and_nothing_changes(squads):
    team = Changing(20.0, squads)
    rounds = Schedule(name='rounds', spec=go('', 'd').spec, every_s=1e4)
    ask(team.run, 4.0, go('far', 'd', robot='r2'))
    ask(team.run, 4.0, SetSchedule('rounds', rounds))
    ask(team.run, 4.0, SetLane('close', 'b', 'e', True))
    pallet = {'name': 'pallet', 'center': (2, -2), 'size': (1, 1, 1)}
    refused = {
        'task_0001': (ring(without=['d']), {}),
        'schedule rounds': (ring(without=['d']), {}),
        'b to e': (ring(without=['e b']), {}),
        'r1 ': (ring(boxes=[pallet]), {}),
        'home of r0': (ring(without=['home']), {}),
        'version 7': (ring(access_m=4.0), {'base': 7}),
        'both versions': (ring(names={'c': 'd', 'd': 'c'}), {'renames': {'c': 'd', 'd': 'c'}}),
        'levels': (ring(levels={'ground': {}}), {}),
    }
    for number, (name, (world, fields)) in enumerate(refused.items()):
        team.apply(8.0 + number, name, world, **fields)
    run = team.play(-1)
    answers = {name: run.ledger.answer_to(name) for name in refused}
    assert [name for name, one in answers.items() if one.accepted or name not in one.reason] == []
    assert run.ledger.duty.sites is None


def test_a_robot_that_was_away_stands_until_it_has_the_new_site():
    team = Changing(200.0, faults=[Crash(5.0, 15.0, ('r2',))])
    team.cut_off.add('r2')
    team.apply(10.0, 'change', ring(without=['b c'], names={'home': 'garage'}))
    ask(team.run, 12.0, go('walk', 'c', robot='r2'))
    ask(team.run, 22.0, SetHome('home', 'r0', True))
    team.run.agenda.at(50.0, team.cut_off.clear)
    fitness = []
    team.run.agenda.at(49.0, lambda: fitness.append(team.run.robots['r2'].coordinator.report))
    seen = watch(team.run, *range(21, 200))
    run = team.play(1)
    assert run.bites['crashes'] == 1
    assert [one.is_fit for one in fitness] == [False]
    assert separation(seen[21]['r2'][0], seen[50]['r2'][0]) < 0.05
    assert states(run) == {(TaskState.DONE, 0)}
    assert max(one['r2'][0].y for one in seen.values()) > 7
    assert separation(run.robots['r0'].body.pose, Pose2D(0, 8)) < 0.5


@pytest.mark.parametrize('is_lost', [False, True])
def test_a_leader_that_lacks_the_present_site_loses_no_closed_lane(is_lost):
    team = Changing(45.0, faults=[Crash(10.0, 2.0, ('r0', 'r1', 'r2'))])
    ask(team.run, 4.0, SetLane('close', 'b', 'c', True))
    team.apply(6.0, 'first', ring(names={'b': 'lobby'}))
    team.run.agenda.at(10.0, partial(team.lost.update, [*team.worlds]))
    if not is_lost:
        team.run.agenda.at(20.0, team.lost.clear)
        team.apply(13.0, 'without the lane', ring(names={'b': 'lobby'}, without=['b c']))
    team.apply(14.0, 'second', ring(names={'b': 'foyer'}))
    run = team.play(-1)
    assert run.bites['crashes'] == 3
    assert run.ledger.duty.sites.current.number == 3
    assert run.ledger.closed_lanes == {('c', 'foyer')}


@pytest.mark.parametrize('ms', range(0, 60, 10))
def test_a_task_that_races_with_a_change_is_done_or_refused(ms):
    team = Changing(120.0)
    team.apply(5.0, 'check', ring(without=['d']), is_check=True)
    team.apply(8.02, 'change', ring(without=['d']))
    ask(team.run, 8.0 + ms / 1000, go('walk', 'd'))
    team.run.seconds = 20.0
    run = team.play(-1)
    assert run.ledger.answer_to('change').accepted != run.ledger.answer_to('walk').accepted


@pytest.mark.sweep('generated sites')
@pytest.mark.slow
@pytest.mark.parametrize('seed', [0, 3, 5])
def test_a_generated_site_changes_twenty_times_under_load_and_kills(seed):
    run = SiteChanges(seed, robots=3)
    result = run.run()
    assert (result.violation, run.changes, result.tasks) == ('', 20, {'DONE': run.orders})
    assert not any(task.failures for task in run.team.ledger.tasks.values())
    assert result.bites['crashes'] > 0
    assert result.bites['sites that a robot had to catch up with'] > 0
    assert result.bites['attempts stopped by a change'] > 0
