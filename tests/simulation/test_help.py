# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Robots that ask for a person, with the real executor on bodies that have only odometry."""

from __future__ import annotations

import math
import random
from collections import Counter
from dataclasses import replace
from functools import partial
from typing import get_args

import pytest
from tests.simulation.generated_teams import given_team

from muster.core.coordinator.base.config import HelpRules
from muster.core.ledger.ledger import Ledger
from muster.core.types import (
    AnswerHelp,
    Cancel,
    HelpAction,
    Outcome,
    Pause,
    Pose2D,
    SetEvacuation,
    SetPause,
    Step,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
    separation,
)
from muster.execution.safeguards.dead_man import HOLD_S
from muster.execution.skills import SkillStep, Trouble, Twist2D, ask_for_help
from muster.runtime.configure import coordinator_config, upper_groups
from muster.runtime.files.team_file import Team
from muster.runtime.files.world_file import World
from muster.selftest.shifts.cases import draw_case
from muster.selftest.teams.run import REAL_SKILLS
from muster.simulation.faults import BodyFault, Crash, Partition
from muster.simulation.given_team import GivenTeam
from muster.simulation.referees.referee import InvariantViolationError
from muster.simulation.simulated_run import SimulatedRun
from muster.skills.pick_drop import Drop, Pick

from .test_evacuation import STARTS, go, hall

LOCKED = ask_for_help('the door is <locked>')
BLOCKED = SkillStep(outcome=Outcome.TASK_FAILED, detail='blocked', trouble=Trouble.WAY_BLOCKED)
BROKEN = SkillStep(outcome=Outcome.TASK_FAILED, detail='broken')
FIRST = 'task_0001'


class Script:
    """The skill `try`: each run ends with the next of these steps, and later ones succeed."""

    def __init__(self, *ends):
        self.runs = 0
        self._ends = list(ends)

    def __call__(self, spec, world):
        self.runs += 1
        return self

    def step(self, body):
        return self._ends.pop(0) if self._ends else SkillStep(outcome=Outcome.SUCCEEDED)


class Shift:
    """A run, with the events of the team's ledger, and people who answer and drive."""

    def __init__(self, given, seed, seconds, faults=()):
        self.run = run = SimulatedRun(given, seed, seconds, faults)
        self.events = []
        self.commands = 0
        """That a robot has accepted."""
        self._ledger = Ledger(is_of_units=bool(given.groups))
        self._top = given.groups[-1].name if given.groups else None
        self._judge, run.referee.on_committed = run.referee.on_committed, self._committed
        self._asked = 0

    def _committed(self, group, command, ledger):
        self._judge(group, command, ledger)
        if command is not None and self._top in (None, group):
            self.events += self._ledger.apply(command).changes

    @property
    def inbox(self):
        return self._ledger.duty.inbox

    @property
    def task(self):
        return self._ledger.tasks[FIRST]

    def kinds(self):
        return [one.kind for one in self.events if one.kind.startswith('help_')]

    def until(self, condition, within_s=30.0):
        deadline = self.run.agenda.now + within_s
        while not condition():
            assert self.run.agenda.now < deadline, self.events[-5:]
            self.wait(0.1)

    def wait(self, seconds):
        self.run.agenda.run(self.run.agenda.now + seconds)

    def ask(self, request):
        self.run.operators.ask(request)
        self.until(lambda: request.request_id in self.run.operators.answers)
        return self.run.operators.answers[request.request_id]

    def request(self, person, robot, action, help_id=''):
        self._asked += 1
        return AnswerHelp(f'server_{self._asked}/{person}/key', robot, action, help_id)

    def answer(self, person, action, help_id=''):
        return self.ask(self.request(person, self.inbox[0].robot, action, help_id))

    def dead_man(self, robot):
        executor = self.run.robots[robot].body.executor
        return executor.dead_man if executor is not None else None

    def command(self, robot, wish):
        """As the skills node passes one on. The tickets count up."""
        one, dead_man = self.run.robots[robot], self.dead_man(robot)
        if dead_man is not None and not one.is_stalled:
            now = self.run.agenda.now
            tickets = str(round(10 * now) - 1), str(round(10 * now))
            self.commands += dead_man.command(wish, *tickets, one.now().steady)

    def drive(self, robot, wish, seconds):
        for _ in range(round(10 * seconds)):
            self.command(robot, wish)
            self.wait(0.1)

    def pose(self, robot):
        return self.run.robots[robot].body.pose


def shift(script, squads=1, world=None, **rules):
    world, names = world or hall(), list(STARTS)[: 3 * squads]
    starts = {name: STARTS[name] for name in names}
    robots = [
        {'name': name, 'squad': f'squad_{rank // 3}', 'start': (at.x, at.y, 0)}
        for rank, (name, at) in enumerate(starts.items())
    ]
    kinds = {'go_to': {}, 'try': {'stops': (0, 0)}, 'pick': {}, 'drop': {'stops': (0, 1)}}
    fields = {'robots': robots, 'skills': kinds, 'help': rules}
    team = Team.model_validate({'team': 't', 'world': 'hall', **fields})
    configs = {name: coordinator_config(team, world, name) for name in names}
    skills = {**REAL_SKILLS, 'try': script, 'pick': Pick, 'drop': Drop}
    given = GivenTeam(configs, upper_groups(team), starts, world=world, skills=skills)
    made = Shift(replace(given, has_neighbours=False), 1, 1e4)
    made.run.begin()
    made.wait(6.0)
    return made


def asking(script=None, squads=1, spec=None, **more):
    team = shift(script or Script(LOCKED), squads, **more)
    assert team.ask(Submit('job', spec or TaskSpec(kind='try'))).accepted
    team.until(lambda: team.inbox, 90.0)
    return team


def mission(*steps, **fields):
    made = (Step(kind=kind, stops=tuple(Stop(place=one) for one in at)) for kind, *at in steps)
    return TaskSpec(kind='mission', steps=tuple(made), **fields)


@pytest.mark.parametrize('squads', [1, pytest.param(2, marks=pytest.mark.sweep)])
@pytest.mark.parametrize(
    ('action', 'state', 'runs'),
    [('retry', TaskState.DONE, 2), ('done', TaskState.DONE, 1), ('give_up', TaskState.FAILED, 1)],
)
def test_a_person_decides_how_the_task_of_a_skill_that_asks_ends(squads, action, state, runs):
    team = asking(script := Script(LOCKED), squads)
    (asked,) = team.inbox
    assert (asked.task_id, asked.cause, asked.reason) == (FIRST, 'asked', LOCKED.detail)
    team.wait(25.0)
    assert (team.task.state, team.inbox) == (TaskState.EXECUTING, (asked,))
    assert not team.answer('ann', 'skip').accepted
    assert not team.answer('ann', action, 'an older id').accepted
    assert team.answer('ann', action, asked.id).accepted
    team.until(lambda: team.task.state is state and not team.run.ledger.duty.help)
    assert (script.runs, team.task.attempt) == (runs, 1)
    assert team.kinds() == ['help_requested', 'help_answered']
    assert not team.ask(team.request('ann', asked.robot, action)).accepted
    team.ask(go('next', 'p0', robot=asked.robot))
    team.until(lambda: team.run.ledger.tasks['task_0002'].state is TaskState.DONE, 60.0)


@pytest.mark.parametrize(
    ('ends', 'when', 'cause', 'failures'),
    [
        ([BLOCKED], ['stuck'], 'stuck', 0),
        ([BLOCKED] * 3, ['out_of_retries'], 'out_of_retries', 2),
        ([BROKEN] * 3, ['stuck', 'fallen'], '', 3),
        ([BLOCKED] * 3, [], '', 3),
    ],
)
def test_only_the_rules_of_the_team_turn_a_failure_into_a_request(ends, when, cause, failures):
    team = shift(Script(*ends), when=when)
    team.ask(Submit('job', TaskSpec(kind='try')))
    team.until(lambda: team.inbox or team.task.state.is_final, 120.0)
    assert ([one.cause for one in team.inbox], team.task.failures) == (
        [cause] * bool(cause),
        failures,
    )


@pytest.mark.parametrize('squads', [1, 2])
def test_the_other_work_of_a_robot_that_asks_goes_to_teammates(squads):
    team = shift(Script(*[SkillStep()] * 100, LOCKED), squads)
    team.ask(Submit('job', TaskSpec(kind='try', robot='r0', duration_s=1.0)))
    for name in list(STARTS)[1 : 3 * squads]:
        team.ask(Submit(f'busy_{name}', TaskSpec(kind='go_to', stops=(Stop('p20'),), robot=name)))
    queued = team.ask(go('queued', 'p0')).task_id
    team.until(
        lambda: any(
            one.id == queued for one in team.run.robots['r0'].host.coordinator.ledger.held_by('r0')
        )
    )
    team.until(lambda: team.run.ledger.tasks[queued].state is TaskState.DONE, 400.0)
    assert [one.robot for one in team.inbox] == ['r0']
    assert team.task.state is TaskState.EXECUTING


def test_a_robot_that_fell_asks_again_until_it_stands():
    team = shift(Script(), when=['fallen'])
    team.ask(go('job', 'p30', robot='r2'))
    team.wait(5.0)
    team.run.inflict(BodyFault(team.run.agenda.now, 20.0, 'r2'))
    team.until(lambda: team.inbox)
    first = team.inbox[0]
    assert (first.cause, team.answer('ann', 'retry').accepted) == ('fallen', True)
    team.until(lambda: team.inbox and team.inbox[0].id != first.id)
    team.until(lambda: not team.run.robots['r2'].body.has_fallen)
    assert team.answer('ann', 'retry').accepted
    team.until(lambda: team.task.state is TaskState.DONE, 90.0)
    assert team.task.attempt == 1


def test_an_answer_counts_that_arrives_just_before_the_robot_is_fit_again():
    team = asking(script := Script(LOCKED))
    (asked,) = team.inbox
    body = team.run.robots[asked.robot].body
    team.run.inflict(BodyFault(team.run.agenda.now, 4.0, asked.robot))
    team.wait(3.0)
    assert team.answer('ann', 'retry').accepted
    team.wait(0.3)
    assert body.has_fallen
    team.until(lambda: team.task.state is TaskState.DONE)
    assert (team.task.attempt, script.runs) == (1, 2)


@pytest.mark.parametrize(('squads', 'action'), [(1, 'retry'), (1, 'skip'), (2, 'skip')])
def test_a_mission_keeps_its_parcel_while_it_waits(squads, action):
    world = World.model_validate(dict(hall()) | {'parcels': [{'name': 'box', 'place': 'p5'}]})
    spec = mission(('pick', 'p5'), ('try',), ('drop', 'p15'))
    team = asking(script := Script(BLOCKED), squads, spec, world=world, when=['stuck'])
    (asked,) = team.inbox
    team.answer('ann', 'take')
    team.drive(asked.robot, Twist2D(0.2), 3.0)
    assert team.commands > 10
    assert (asked.step, team.run.terrain.parcels.held_by(asked.robot)) == (2, 'box')
    team.answer('ann', action)
    team.until(lambda: team.task.state is TaskState.DONE, 90.0)
    assert separation(team.run.terrain.parcels.poses['box'], Pose2D(15.0, 0.0)) < 1.0
    assert (script.runs, team.task.attempt) == (1 + (action == 'retry'), 1)


def driven_away(last):
    """Return a team whose robot has asked at p15 with a box, and was driven 2 m away."""
    world = World.model_validate(dict(hall()) | {'parcels': [{'name': 'box', 'place': 'p5'}]})
    spec = mission(('pick', 'p5'), ('go_to', 'p15'), ('try',), last)
    team = asking(Script(BLOCKED), 1, spec, world=world, when=['stuck'])
    robot = team.inbox[0].robot
    team.answer('ann', 'take')
    team.drive(robot, Twist2D(0.4), 6.0)
    assert separation(team.pose(robot), Pose2D(15.0, 0.0)) > 1.5
    return team, robot


@pytest.mark.parametrize(
    ('last', 'action'), [('drop', 'retry'), ('drop', 'skip'), ('try', 'retry')]
)
def test_a_driven_robot_walks_back_to_the_place_of_its_work(last, action):
    team, robot = driven_away((last,))
    team.answer('ann', action)
    team.until(lambda: team.task.state is TaskState.DONE, 60.0)
    assert separation(team.pose(robot), Pose2D(15.0, 0.0)) < 0.6
    assert team.task.attempt == 1


@pytest.mark.parametrize('last', ['drop', 'try'])
def test_the_checker_notices_a_driven_robot_that_stays_away(last, monkeypatch):
    monkeypatch.setattr('muster.core.coordinator.execution.help.AWAY_M', math.inf)
    team, _ = driven_away((last,))
    with pytest.raises(InvariantViolationError, match=r'^I(20|17) '):
        team.answer('ann', 'retry')
        team.wait(20.0)
        team.run.check_ledger()


def test_one_person_at_a_time_answers_and_drives():
    team = asking()
    robot = team.inbox[0].robot
    assert team.dead_man(robot) is None
    assert team.answer('ann', 'take').accepted
    for action in set(get_args(HelpAction)) - {'take_over'}:
        assert not team.answer('bob', action).accepted
    assert team.dead_man(robot).person == 'ann'
    assert team.answer('bob', 'take_over').accepted
    team.wait(2.0)
    assert team.dead_man(robot).person == 'bob'
    assert team.answer('bob', 'release').accepted
    team.wait(2.0)
    assert (team.dead_man(robot), team.inbox[0].helper) == (None, '')


def driven(squads=1, **rules):
    team = asking(squads=squads, spec=TaskSpec(kind='try', robot='r1'), **rules)
    team.answer('ann', 'take')
    team.until(lambda: team.dead_man('r1'))
    return team


@pytest.mark.parametrize('squads', [1, 2])
def test_a_driven_robot_keeps_to_its_speed_and_stops_when_commands_do(squads):
    team = driven(squads, drive_speed=0.3)
    body, start = team.run.robots['r1'].body, team.pose('r1')
    team.drive('r1', Twist2D(0.0, -9.0), 6.0)
    assert body.last.command == Twist2D(0.0, pytest.approx(-0.3))
    team.wait(HOLD_S)
    assert math.hypot(body.last.command.vx, body.last.command.vy) == 0.0
    team.wait(3.0)
    metres = separation(start, team.pose('r1'))
    assert 1.0 < metres < 1.9
    assert team.inbox[0].driven_m == pytest.approx(metres, abs=0.7)
    assert {one.data['by'] for one in team.events if one.kind == 'help_driven'} == {'ann'}


def test_nobody_can_drive_a_robot_into_a_teammate():
    team = driven()
    team.ask(Submit('busy', mission(('confirm',), robot='r2')))
    team.drive('r1', Twist2D(0.4), 20.0)
    assert team.commands > 190
    assert separation(team.pose('r1'), team.pose('r2')) > 0.5
    assert team.pose('r1').x < team.pose('r2').x


@pytest.mark.parametrize(('bounds', 'edge'), [((-4, -9, 34, 3), 2.65), ((-4, -9, 34, 9), 3.0)])
def test_a_driven_robot_stops_before_a_wall_and_where_the_roadmap_ends(bounds, edge):
    team = driven(world=World.model_validate(dict(hall()) | {'bounds': bounds}))
    team.drive('r1', Twist2D(0.0, 0.2), 8.0)
    assert edge - 0.5 < team.pose('r1').y < edge
    team.drive('r1', Twist2D(0.0, -0.4), 4.0)
    assert team.pose('r1').y < 2.0


def test_a_driven_robot_keeps_out_of_a_forbidden_area():
    press = {'kind': 'keep_out', 'polygon': [(1.5, 0.6), (2.5, 0.6), (2.5, 0.9), (1.5, 0.9)]}
    team = driven(world=World.model_validate(dict(hall()) | {'areas': {'press': press}}))
    team.drive('r1', Twist2D(0.0, -0.2), 12.0)
    assert 0.9 < team.pose('r1').y < 1.9


def test_a_driven_robot_has_an_automatic_door_open():
    door = {'name': 'gate', 'posts': [(1.0, 0.8), (3.0, 0.8)], 'automatic': True}
    team = driven(world=World.model_validate(dict(hall()) | {'doors': [door]}))
    team.drive('r1', Twist2D(0.0, -0.4), 12.0)
    assert team.pose('r1').y < 0.0


@pytest.mark.parametrize('cause', ['pause', 'no majority'])
def test_driving_needs_what_a_skill_needs_and_the_request_outlasts_the_lack(cause):
    team = driven()
    (asked,) = team.inbox
    if cause == 'pause':
        team.ask(SetPause('hold', Pause.HOLDING))
    else:
        team.run.inflict(Crash(team.run.agenda.now, 12.0, ('r0', 'r2')))
    team.drive('r1', Twist2D(0.0, -0.1), 5.0)
    stood = team.pose('r1')
    team.drive('r1', Twist2D(0.0, -0.4), 5.0)
    assert (team.dead_man('r1'), separation(stood, team.pose('r1')) < 0.1) == (None, True)
    team.ask(SetPause('resume', Pause.NONE))
    team.drive('r1', Twist2D(0.0, -0.4), 8.0)
    assert separation(stood, team.pose('r1')) > 0.5
    assert [(one.id, one.helper) for one in team.inbox] == [(asked.id, 'ann')]


@pytest.mark.parametrize('squads', [1, 2])
def test_a_request_and_its_helper_outlast_the_leader(squads):
    team = shift(Script(LOCKED), squads)
    leader = team.run.leader
    robot = next(name for name in team.run.robots if name != leader)
    team.ask(Submit('job', TaskSpec(kind='try', robot=robot)))
    team.until(lambda: team.inbox)
    team.answer('ann', 'take')
    team.run.inflict(Crash(team.run.agenda.now, 1e3, (leader,)))
    team.until(lambda: team.run.leader not in ('', leader))
    assert not team.answer('bob', 'retry').accepted
    assert team.answer('ann', 'retry').accepted
    team.until(lambda: team.task.state is TaskState.DONE)
    assert team.kinds() == ['help_requested', 'help_taken', 'help_answered']


@pytest.mark.parametrize('squads', [1, pytest.param(2, marks=pytest.mark.sweep)])
@pytest.mark.parametrize('cause', ['crash', 'partition', 'cancel', 'evacuation', 'timeout'])
def test_a_request_ends_with_its_attempt(squads, cause):
    team = asking(squads=squads, timeout_s=10.0 * (cause == 'timeout'))
    now, robot = team.run.agenda.now, team.inbox[0].robot
    if cause in ('crash', 'partition'):
        team.run.inflict((Crash if cause == 'crash' else Partition)(now, 1e3, (robot,)))
    elif cause != 'timeout':
        team.ask(Cancel('no', FIRST) if cause == 'cancel' else SetEvacuation('fire', True))
    team.until(lambda: not team.inbox)
    assert team.kinds() == ['help_requested', 'help_ended']
    if cause != 'evacuation':
        end = TaskState.CANCELLED if cause == 'cancel' else TaskState.DONE
        team.until(lambda: team.task.state is end)


def check_generated_site(seed, robots):
    """Among the nemesis's faults, skills ask, and two people answer and drive at random."""
    case, rng = draw_case(seed, robots, 120.0, False), random.Random(seed)
    given = given_team(case)
    rules = HelpRules(when=('stuck', 'fallen', 'out_of_retries'))
    configs = {name: replace(one, help=rules) for name, one in given.configs.items()}

    def inspect(spec, world):
        return Script(*[SkillStep()] * 20, LOCKED) if rng.random() < 0.7 else Script()

    given = replace(given, configs=configs, skills={**given.skills, 'inspect': inspect})
    team = Shift(given, seed, 1500.0, case.faults)
    run, wishes = team.run, {}
    for at, submit in case.tasks:
        steps = [('inspect', stop.place) for stop in submit.spec.stops] + [
            ('go_to', submit.spec.stops[0].place)
        ]
        spec = rng.choice((submit.spec, mission(*steps)))
        run.agenda.at(at, partial(run.operators.ask, Submit(submit.request_id, spec)))

    def act():
        run.agenda.after(0.1, act)
        for one in team.inbox:
            if rng.random() < 0.03:
                action = rng.choice((*get_args(HelpAction), 'take', 'take', 'retry', 'skip'))
                run.operators.ask(team.request(rng.choice('ab'), one.robot, action, one.id))
            if one.robot not in wishes or rng.random() < 0.03:
                wishes[one.robot] = Twist2D(*(rng.uniform(-1.0, 1.0) for _ in range(3)))
            team.command(one.robot, wishes[one.robot])

    def is_over():
        ended = sum(n for state, n in run.ledger.count_tasks().items() if state.is_final)
        is_helped = not (run.ledger.duty.help or team.inbox)
        return run.agenda.now > 120.0 and ended == len(case.tasks) and is_helped

    run.agenda.after(0.1, act)
    run.is_over = is_over
    assert (violation := run.run().violation) == '', violation
    assert is_over()
    opened = Counter(one.data['id'] for one in team.events if one.kind == 'help_requested')
    ends = ('help_answered', 'help_ended')
    assert Counter(x.data['id'] for x in team.events if x.kind in ends and x.task_id) == opened
    kinds = Counter(one.kind for one in team.events)
    assert kinds['robot_taken'] == kinds['robot_given_back']
    return Counter(requests=len(opened), commands=team.commands) + run.bites


@pytest.mark.sweep('generated sites')
@pytest.mark.slow
def test_no_invariant_breaks_when_people_answer_and_drive_among_faults(breadth):
    seeds = range(breadth(3, soak=200))
    seen = sum((check_generated_site(one, (3, 4, 5, 9)[one % 4]) for one in seeds), Counter())
    assert all(seen[one] for one in ('requests', 'commands', 'crashes', 'falls')), seen
