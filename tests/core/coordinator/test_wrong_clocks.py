# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Team time follows the plausible majority of wall clocks, and no correction of it loses work."""

from dataclasses import replace

import pytest

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.status.occurrences import next_occurrence
from muster.core.ledger.history import Archive
from muster.core.patches import patch_of
from muster.core.time_steps import DAY_S, YEAR_S
from muster.core.types import (
    Cancel,
    Schedule,
    SetSchedule,
    SetTime,
    Stop,
    Submit,
    TaskSpec,
    TaskState,
)
from muster.runtime.storage.archive import ArchiveFile

from .team import WALL_S, Team

DATE = 1.8e9
NIGHT_S = 12 * 3600.0
NAMES = ('r1', 'r2', 'r3')


def switched_on(*walls):
    team = Team(3, wall_ahead_s=dict(zip(NAMES, walls, strict=True)))
    for name, robot in team.robots.items():
        robot.config = replace(robot.config, archive_s=30 * DAY_S)
        team.boot(name)
    team.run(6.0)
    return team


def restart(team, *walls):
    for name in NAMES:
        team.kill(name)
    team.wall_ahead_s = dict(zip(NAMES, walls, strict=True))
    for name in NAMES:
        team.boot(name)
    team.run(8.0)


def set_clocks(team, **by_s):
    for name, seconds in by_s.items():
        team[name].machine.time.wall_set_by_s = seconds
    team.run(9.0)


def now_of(team, name=''):
    name = name or team.leader
    return team[name].machine.time.of(team.now_of(name)).node


def assert_time(team, wall):
    assert [now_of(team, name) - WALL_S - team.now - wall for name in NAMES] == pytest.approx(
        [0.0] * 3, abs=1.0
    )


def alerted(team):
    def is_active(robot):
        alerts = [one for one in robot.asked_for(Warn) if one.code == 'clock_differs']
        return bool(alerts) and alerts[-1].is_active

    return [name for name, robot in team.robots.items() if is_active(robot)]


def give_work(team):
    """One task that has ended, one for next week, and a daily schedule."""
    now = now_of(team)
    team.submit('old', earliest_start_s=now + 100)
    team.submit('later', earliest_start_s=now + 5 * DAY_S, deadline_s=now + 7 * DAY_S)
    spec = TaskSpec(kind='go_to', stops=(Stop(place='shelf'),))
    team.ask(SetSchedule('daily', Schedule(name='daily', spec=spec, every_s=DAY_S)))
    team.run(0.5)
    team.ask(Cancel('cancel', team.reply('old').task_id))
    team.run(0.5)
    return team.reply('later').task_id


def assert_archives_keep_all(team, folder):
    team.submit('one more')
    team.run(0.5)
    for name, robot in team.robots.items():
        archive = ArchiveFile(folder / f'{name}.sqlite3', 30 * DAY_S)
        for batch in robot.asked_for(Archive):
            archive.add([batch])
        count = 'SELECT (SELECT count(*) FROM tasks), count(*) FROM actions WHERE request_id = ?'
        tasks, actions = archive._db.execute(count, ('old',)).fetchone()
        archive.close()
        assert tasks >= 1 and actions == 1, name


@pytest.mark.parametrize('wrong', range(3))
@pytest.mark.parametrize('wall', [0.0, DATE - DAY_S, DATE + 60 * DAY_S, DATE + 10 * YEAR_S])
def test_one_wrong_clock_in_the_morning_moves_nothing(tmp_path, wrong, wall):
    team = switched_on(DATE, DATE, DATE)
    later = give_work(team)
    before = team.task(later).spec
    restart(team, *(wall if n == wrong else DATE + NIGHT_S for n in range(3)))
    assert_time(team, DATE + NIGHT_S)
    assert alerted(team) == [NAMES[wrong]]
    assert team.task(later).spec == before and not team.task(later).state.is_final
    assert_archives_keep_all(team, tmp_path)
    set_clocks(team, **{NAMES[wrong]: DATE + NIGHT_S - wall})
    assert alerted(team) == []


@pytest.mark.parametrize('right', range(3))
def test_one_clock_with_a_battery_outvotes_two_without(right):
    walls = [DATE if n == right else 0.0 for n in range(3)]
    team = switched_on(*walls)
    team.run(4.0)
    assert_time(team, DATE)
    restart(team, *(wall and wall + NIGHT_S for wall in walls))
    assert_time(team, DATE + NIGHT_S)


def test_a_team_that_began_in_1970_follows_its_clocks_once_they_are_set(tmp_path):
    team = switched_on(0.0, 0.0, 0.0)
    later = give_work(team)
    set_clocks(team, r1=DATE, r2=DATE, r3=DATE)
    assert_time(team, DATE)
    assert not team.task(later).state.is_final
    assert team.task(later).spec.deadline_s - now_of(team) == pytest.approx(7 * DAY_S, abs=30)
    assert_archives_keep_all(team, tmp_path)


def test_clocks_that_all_jump_ten_years_are_not_believed(tmp_path):
    team = switched_on(DATE, DATE, DATE)
    later = give_work(team)
    restart(team, *[DATE + 10 * YEAR_S] * 3)
    assert abs(now_of(team) - DATE - WALL_S) < 60
    assert alerted(team) == list(NAMES)
    assert not team.task(later).state.is_final
    assert_archives_keep_all(team, tmp_path)


def test_a_deadline_that_passes_while_the_team_is_off_fails_its_task(tmp_path):
    team = switched_on(DATE, DATE, DATE)
    later = give_work(team)
    restart(team, *[DATE + 40 * DAY_S] * 3)
    assert_time(team, DATE + 40 * DAY_S)
    assert team.task(later).state is TaskState.FAILED
    assert_archives_keep_all(team, tmp_path)


def test_an_operator_sets_the_time_in_both_directions_across_a_failover(tmp_path):
    team = switched_on(DATE, DATE, DATE)
    later = give_work(team)
    deadline = team.task(later).spec.deadline_s
    team.ask(SetTime('typo', now_of(team) + 10 * YEAR_S))
    team.run(0.1)
    former = team.leader
    team.kill(former)
    team.run(4.0)
    team.boot(former)
    team.run(10.0)
    assert_time(team, DATE + 10 * YEAR_S)
    assert alerted(team) == list(NAMES)
    team.ask(SetTime('mend', DATE + WALL_S + team.now))
    team.run(8.0)
    assert_time(team, DATE)
    assert alerted(team) == []
    assert not team.task(later).state.is_final
    assert team.task(later).spec.deadline_s == pytest.approx(deadline, abs=1.0)
    schedule = team[team.leader].machine.ledger.schedules['daily']
    assert schedule.after <= now_of(team)
    assert_archives_keep_all(team, tmp_path)
    set_clocks(team, r1=3600.0, r2=3600.0)
    assert_time(team, DATE + 3600.0)


def test_work_that_was_given_under_a_wrong_date_is_not_put_off_by_its_correction():
    team = switched_on(*[DATE + 10 * YEAR_S] * 3)
    later = give_work(team)
    restart(team, DATE, DATE, DATE)
    assert_time(team, DATE)
    spec = team.task(later).spec
    assert [spec.earliest_start_s - now_of(team), spec.deadline_s - now_of(team)] == pytest.approx(
        [5 * DAY_S, 7 * DAY_S], abs=30
    )


def test_two_corrections_at_once_do_not_add_up_and_nonsense_is_refused():
    team = switched_on(DATE, DATE, DATE)
    for name in ('a', 'b'):
        team.ask(SetTime(name, now_of(team) + DAY_S), team.leader)
    team.ask(SetTime('nonsense', float('nan')))
    team.run(3.0)
    assert_time(team, DATE + DAY_S)
    assert not team.reply('nonsense').accepted


def submit_for(team, name, wait_s, *, is_date=False):
    start = round(now_of(team) + wait_s)
    spec = TaskSpec(kind='go_to', stops=(Stop(place='shelf'),), earliest_start_s=start)
    team.ask(Submit(name, spec, f'earliest_start_s={start if is_date else f"+{wait_s}"}'))
    team.run(0.5)
    return team.reply(name).task_id


def days_left(team, task_id):
    task = team.task(task_id)
    assert task.state <= TaskState.AWARDED
    return round((task.spec.earliest_start_s - now_of(team)) / DAY_S, 2)


def days_to_daily(team):
    robot = team[team.leader]
    due = next_occurrence(robot.machine.ledger.schedules['daily'], robot.config)
    return round((due - now_of(team)) / DAY_S, 2)


def test_waits_that_were_given_in_1970_outlast_a_restart_with_right_clocks():
    team = switched_on(0.0, 0.0, 0.0)
    unstated, stated = give_work(team), submit_for(team, 'stated', 5 * DAY_S)
    restart(team, DATE, DATE, DATE)
    assert_time(team, DATE)
    assert [days_left(team, unstated), days_left(team, stated), days_to_daily(team)] == [5, 5, 1]
    assert team.task(unstated).spec.deadline_s - now_of(team) == pytest.approx(7 * DAY_S, abs=30)
    assert team[team.leader].machine.ledger.tasks_made == 3


@pytest.mark.parametrize('days', [-20, -0.5, 2.5])
def test_a_correction_keeps_durations_and_dates_as_they_were_last_given(days):
    team = switched_on(DATE, DATE, DATE)
    give_work(team)
    duration = submit_for(team, 'duration', 2 * DAY_S)
    date, amended = (submit_for(team, name, 5 * DAY_S, is_date=True) for name in 'ab')
    values = {'earliest_start_s': now_of(team) + DAY_S}
    team.ask(patch_of('sooner', amended, values, times='earliest_start_s=+86400'))
    team.ask(patch_of('urgent', duration, {'priority': 9}))
    set_clocks(team, **dict.fromkeys(NAMES, days * DAY_S))
    assert_time(team, DATE + days * DAY_S)
    assert [days_left(team, one) for one in (duration, date, amended)] == [2, 5 - days, 1]
    assert days_to_daily(team) == 1


def test_a_night_counts_towards_older_waits_if_the_clocks_are_set_only_after_the_start():
    team = switched_on(DATE, DATE, DATE)
    give_work(team)
    yesterday = submit_for(team, 'yesterday', 5 * DAY_S)
    restart(team, 0.0, 0.0, 0.0)
    today = submit_for(team, 'today', 5 * DAY_S)
    set_clocks(team, **dict.fromkeys(NAMES, DATE + NIGHT_S))
    assert_time(team, DATE + NIGHT_S)
    assert [days_left(team, yesterday), days_left(team, today)] == [4.5, 5]
    assert days_to_daily(team) == 0.5
