# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A team that learns, in virtual time: failovers, a power cut, squads and operators."""

import math
import re
from dataclasses import replace

import msgspec
import pytest

from muster.core.coordinator.base.effects import Report
from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.coordinator.base.wire import encode_message
from muster.core.hierarchy.base.plan import MOST_SEATS
from muster.core.hierarchy.base.summary import guess
from muster.core.services.learning.types.model import Parameter, Update
from muster.core.types import (
    MISSION,
    Cancel,
    Pose2D,
    Step,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
    separation,
)
from muster.extensions.learning.rules.rounds import ROUND_S
from simulation.learning_team import SPEED, LearningTeam

TRUE = pytest.approx(SPEED, rel=0.2)


@pytest.mark.parametrize(
    ('robots', 'squads'), [(3, 1), pytest.param(6, 2, marks=pytest.mark.slow)]
)
def test_the_model_outlives_a_failover_and_a_power_cut(tmp_path, robots, squads):
    team = LearningTeam(tmp_path, robots, squads)
    run = team.run
    assert team.speeds() == [2 * SPEED] * robots
    team.work(40)
    leader, before = run.leader, run.ledger.learned.number
    run.robots[leader].crash()
    team.work(40)
    assert run.leader not in ('', leader)
    assert run.ledger.learned.number > before
    assert run.ledger.learned.version > 0
    for robot in run.robots.values():
        robot.crash()
    assert team.speeds() == []
    for name in run.robots:
        run.robots[name].boot()
    team.wait(4)
    assert team.speeds() == [TRUE] * robots


@pytest.mark.sweep('long runs')
@pytest.mark.slow
@pytest.mark.timeout(900)
def test_traffic_is_bounded_by_the_sizes_of_squads_and_groups(tmp_path, breadth):
    squads, size, most = breadth(16, soak=32), 3, 4
    team = LearningTeam(
        tmp_path, size * squads, squads, columns=squads, between_squads={'most_squads': most}
    )
    team.work(20)
    models = []  # one with a candidate is twice as large
    for second in range(30):
        team.run.agenda.at(
            team.run.agenda.now + second, lambda: models.append(team.run.ledger.learned)
        )
    busiest = max(team.learning_traffic(30))
    # An update from each member and a model back, and the model to each seat of the group.
    messages = 2 * (size + most) + MOST_SEATS
    assert messages < 2 * squads, 'one leader of all squads would exceed it'
    assert busiest * ROUND_S <= messages * max(map(len, map(msgspec.msgpack.encode, models)))


def test_operators_freeze_reset_and_thaw(tmp_path):
    team = LearningTeam(tmp_path)
    team.work(40)
    assert team.steer('freeze').accepted
    team.wait(1)
    frozen, speeds = team.run.ledger.learned, team.speeds()
    team.work(20)
    assert (team.run.ledger.learned, team.speeds()) == (frozen, speeds)
    status = team.run.robots['r0'].coordinator.services.by_name['learning'].own.status
    assert status.is_frozen
    assert (status.values[0].stated, status.values[0].learned) == (2 * SPEED, TRUE)
    assert status.errors[-1].learned <= status.errors[-1].stated
    assert team.steer('reset').accepted
    team.work(10)
    assert team.speeds() == [2 * SPEED] * 3
    assert team.steer('thaw').accepted
    team.work(40)
    assert team.speeds() == [TRUE] * 3


@pytest.mark.parametrize('learning', [True, False])
def test_a_deadline_that_only_the_stated_speed_meets_is_not_promised(tmp_path, learning):
    team = LearningTeam(tmp_path, learning=learning)
    team.work(40)
    team.submit('p0_0', robot='r0')
    team.wait(20)
    asked = team.submit('p4_2', robot='r0', deadline_s=team.run.node_time + 8.5)
    task_id = team.answer(asked).task_id
    team.wait(2)
    state = team.run.ledger.tasks[task_id].state
    assert (state is TaskState.EXECUTING) == (not learning)
    summary = team.run.robots['r0'].coordinator.explain(task_id).summary
    assert ('muster learning status' in summary) == learning
    factors = [float(one) for one in re.findall(r'([\d.]+) times', summary)]
    assert factors == [pytest.approx(2, rel=0.2)] * learning
    assert team.steer('freeze').accepted == learning


def test_the_end_of_a_walk_under_way_is_expected_when_it_comes(tmp_path):
    team = LearningTeam(tmp_path)
    team.work(40)
    team.submit('p0_0', robot='r0')
    team.wait(15)
    task_id = team.answer(team.submit('p4_2', robot='r0')).task_id
    team.wait(5)
    leader = team.run.robots[team.run.leader].coordinator
    expected = team.run.node_time + leader.watch.sighting('r0').outlook.free_in_s
    team.wait(15)
    assert team.run.ledger.tasks[task_id].ended_at == pytest.approx(expected, abs=1.0)


@pytest.mark.parametrize('learning', [True, False])
def test_a_mission_that_no_battery_lasts_at_the_learned_speed_is_refused(tmp_path, learning):
    team = LearningTeam(tmp_path, learning=learning)
    team.work(40)
    for robot in team.run.robots.values():
        robot.crash()
        motion = replace(robot.config.motion, battery_j=12_000.0)
        robot.config = replace(robot.config, motion=motion)
        robot.boot()
    # 40 m take 7 kJ at the stated speed, and twice that at the true one.
    steps = tuple(Step(kind='go_to', stops=(Stop(place=one),)) for one in ('p0_0', 'p4_0') * 3)
    team.run.operators.ask(Submit('far', TaskSpec(kind=MISSION, steps=steps)))
    answer = team.answer('far')
    assert (answer.accepted, 'battery' in answer.reason) == (not learning, learning)


@pytest.mark.slow
def test_squads_are_chosen_by_their_learned_speed(tmp_path):
    team = LearningTeam(tmp_path, 4, squads=2)
    team.work(40)
    hosts = (one.host for one in team.run.robots.values())
    (station,) = next(one for one in hosts if one.leads_team).stations.values()
    config, spec = (
        team.run.robots['r0'].config,
        TaskSpec(kind='go_to', stops=(Stop(pose=Pose2D(8, 4)),)),
    )
    summaries = list(station.directorate.attendance.summaries.values())
    assert len(summaries) == 2
    for one in summaries:
        walk_s = guess(one, spec, config.skills, config.motion, config.roadmap) - one.backlog_s
        assert separation(one.at, Pose2D(8, 4)) / walk_s == TRUE
        assert [config.motion.at(robot.pace).speed for robot in one.schedules] == [TRUE] * 2


def test_a_team_learns_once_its_last_robot_has_learning_switched_on(tmp_path):
    team = LearningTeam(tmp_path, old='r2')
    team.work(20)
    assert team.speeds() == [2 * SPEED] * 3
    assert not team.steer('freeze').accepted
    old = team.run.robots['r2']
    old.crash()
    old.config = replace(old.config, learning=True)
    old.boot()
    team.work(40)
    assert team.speeds() == [TRUE] * 3


def test_a_task_under_way_when_learning_begins_is_measured_from_its_start(tmp_path):
    team = LearningTeam(tmp_path, old='r0', columns=14)
    old = team.run.robots['r0']
    task_id = team.answer(team.submit('p13_2')).task_id
    team.wait(8)
    old.crash()
    old.config = replace(old.config, learning=True)
    old.boot()
    own = team.run.robots['r2'].coordinator
    assert own.services.by_name['learning'].own.status is None
    team.wait(10)
    assert own.services.by_name['learning'].own.status is not None
    assert team.run.ledger.tasks[task_id].state is TaskState.EXECUTING
    team.wait(15)
    (record,) = own.services.by_name['learning'].own.memory.records
    assert record.seconds > 20


def test_cancelled_work_teaches_nothing(tmp_path):
    team = LearningTeam(tmp_path)
    task_id = team.answer(team.submit('p4_2', robot='r0')).task_id
    team.wait(2)
    assert team.run.ledger.tasks[task_id].state is TaskState.EXECUTING
    team.run.operators.ask(Cancel('cancel', task_id))
    team.wait(15)
    assert team.run.ledger.tasks[task_id].state is TaskState.CANCELLED
    assert team.speeds() == [2 * SPEED] * 3


def test_an_update_with_nan_is_dropped_and_reported(tmp_path):
    team = LearningTeam(tmp_path)
    leader = team.run.robots[team.run.leader]
    sender = next(name for name in team.run.robots if name != leader.name)
    bad = Update(number=0, version=0, resets=0, parameters={'g1|walk|': Parameter(math.nan, 1.0)})
    effects = leader.host.step(EnvelopeReceived(sender, 1, 0, *encode_message(bad)), leader.now())
    told = [(one.kind, one.subject) for one in effects if isinstance(one, Report)]
    assert told == [('update_dropped', sender)]
    assert leader.coordinator.leader_services.by_name['learning'].mean_update(leader.now()) is None


def test_learning_can_be_turned_off_again(tmp_path):
    team = LearningTeam(tmp_path)
    team.work(40)
    for robot in team.run.robots.values():
        robot.crash()
        robot.config = replace(robot.config, learning=False)
        robot.boot()
    task_id = team.answer(team.submit()).task_id
    team.wait(20)
    assert team.run.ledger.learned.parameters
    assert team.run.ledger.tasks[task_id].state is TaskState.DONE
    assert team.speeds() == [2 * SPEED] * 3
