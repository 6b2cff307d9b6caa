# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Teams of one squad or several keep the right time when a robot boots with a wrong wall clock."""

from datetime import datetime, timezone

import pytest
from tests.virtual_hall import WORLD, write_hall

from muster.core.time_steps import DAY_S, YEAR_S
from muster.core.types import SetTime, Stop, Submit, TaskSpec, TaskState
from muster.selftest.teams.run import TeamRun
from muster.selftest.teams.schedule import CLOCK_ERRORS_S
from muster.simulation.faults import WrongClock
from muster.testing import VirtualTeam


@pytest.mark.parametrize(('robots', 'squads'), [(3, 1), (6, 2), (4, 4)])
def test_team_time_does_not_follow_one_wrong_clock(sweep, robots, squads):
    for seed in (
        *sweep(range(5), soak=range(100)),
        48,
    ):  # in 48, right clocks are behind the ledger
        fault = WrongClock(5.0, 8.0, f'robot_{seed % robots + 1}', CLOCK_ERRORS_S[seed % 5])
        run = TeamRun(seed, robots, 16.0, (fault,), squads, has_zones=False)
        result = run.run()
        assert (result.violation, result.bites['boots with a wrong clock']) == ('', 1), seed
        assert not any('time_stepped' in line for line in result.trace), seed


@pytest.mark.parametrize('by_s', [-DAY_S, 10 * YEAR_S])
def test_a_correction_reaches_every_squad_and_its_ledger(by_s):
    run = TeamRun(0, 6, 60.0, (WrongClock(1e6, 1.0, 'robot_1', 0.0),), 2, has_operators=False)
    run.begin()
    run.agenda.run(8.0)
    to = run.operators.team_now + by_s
    run.operators.ask(SetTime('set', to))
    run.agenda.run(18.0)
    for robot in run.robots.values():
        assert robot.host.time.of(robot.now()).node == pytest.approx(to + 10.0, abs=2.0)
        assert [one.after for one in robot.host.coordinator.ledger.time_steps] == [to]


@pytest.mark.parametrize('squads', [1, 2])
def test_an_operator_gives_a_date_to_a_team_whose_clocks_have_none(squads):
    run = TeamRun(0, 4, 60.0, (), squads, has_operators=False, has_zones=False)
    run.begin()
    run.agenda.run(5.0)
    run.operators.ask(SetTime('set', to := 57 * YEAR_S))
    run.agenda.run(15.0)
    for robot in run.robots.values():
        assert robot.host.time.of(robot.now()).node == pytest.approx(to + 10.0, abs=2.0)


@pytest.mark.parametrize('squads', [1, 2])
@pytest.mark.parametrize('restarts', [False, True])
def test_a_task_that_is_already_awarded_keeps_its_wait(squads, restarts):
    faults = () if restarts else (WrongClock(1e6, 1.0, 'robot_1', 0.0),)
    run = TeamRun(0, 4, 90.0, faults, squads, has_operators=False, has_zones=False)
    run.begin()
    run.agenda.run(8.0)

    def ledger():
        return next(x.host for x in run.robots.values() if x.host.leads_team).top_replica().ledger

    now, place = run.operators.team_now, next(iter(run.robots['robot_1'].config.roadmap.places))
    spec = TaskSpec(kind='go_to', stops=(Stop(place=place),), earliest_start_s=now + 25)
    run.operators.ask(Submit('soon', spec, 'earliest_start_s=+25'))
    run.agenda.run(11.0)
    assert ledger().tasks['task_0001'].state is TaskState.AWARDED
    if restarts:
        for robot in run.robots.values():
            robot.crash()
            robot.set_wall_clock(57 * YEAR_S)
        for robot in run.robots.values():
            robot.boot()
    else:
        run.operators.ask(SetTime('set', now + DAY_S))
    run.agenda.run(28.0)
    assert ledger().time_steps and ledger().tasks['task_0001'].state <= TaskState.AWARDED
    run.agenda.run(45.0)
    assert ledger().tasks['task_0001'].state in (TaskState.EXECUTING, TaskState.DONE)


@pytest.mark.parametrize('is_date', [True, False])
def test_only_a_deadline_that_was_given_as_a_date_passes_with_a_correction(tmp_path, is_date):
    start = 1.8e9
    times = {
        name: datetime.fromtimestamp(start + seconds, timezone.utc) if is_date else f'{seconds}s'
        for name, seconds in (('earliest_start', 3600), ('deadline', 7200))
    }
    with VirtualTeam(write_hall(tmp_path, 'a'), start=start) as team:
        order = team.client.submit('go_to', [next(iter(WORLD['places']))], **times)
        team.client.set_time(start + 14 * 3600)
        team.run(10)
        task = team.client.task(order.id)
        assert (task.state.name, task.attempt) == ('FAILED' if is_date else 'PENDING', 0)
