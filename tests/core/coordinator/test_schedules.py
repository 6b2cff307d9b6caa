# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Each occurrence of a schedule makes one task."""

import dataclasses
from datetime import datetime, timezone
from zoneinfo import ZoneInfo

import pytest

from muster.core.coordinator.status.occurrences import due_occurrences, schedule_statuses
from muster.core.ledger import commands
from muster.core.ledger.ledger import Ledger
from muster.core.types import RemoveSchedule, Schedule, SetSchedule, Stop, TaskSpec
from muster.runtime.cron import next_cron

from .team import Team, team_at_work

ROUND = TaskSpec(kind='go_to', stops=(Stop(place='shelf'),))
CONFIG = dataclasses.replace(Team(1)['r1'].config, next_cron=next_cron)


def occurrences(ledger):
    return [float(task.spec.labels['occurrence']) for task in ledger.tasks.values()]


def ledger_with(at, **fields):
    ledger = Ledger()
    ledger.apply(
        commands.SetSchedule('s', Schedule(name='rounds', **{'spec': ROUND, **fields}), at)
    )
    return ledger


def lead(ledger, at):
    """What a leader does at a time. Each command counts twice, as after a failover."""
    while due := due_occurrences(ledger, CONFIG, at):
        for command in 2 * due:
            ledger.apply(commands.decode_command(commands.encode_command(command)))


def test_occurrences_come_once_through_a_failover_and_a_power_cut():
    team = team_at_work()
    team.ask(SetSchedule('s', Schedule(name='rounds', spec=ROUND, every_s=2.0)))
    team.run(5.0)
    first = team.leader
    team.kill(first)
    team.run(6.0)
    assert team.leader != first
    for name in team.others(first):
        team.kill(name)
    team.run(5.0)
    for name in team.robots:
        team.boot(name)
    team.run(5.0)
    team.ask(RemoveSchedule('r', 'rounds'))
    team.run(5.0)
    times = occurrences(team[team.leader].machine.ledger)
    assert [round(one - times[0], 2) for one in times] == [2.0 * n for n in range(10)]


@pytest.mark.parametrize(
    ('cron', 'day', 'expected'),
    [
        ('30 2 * * *', (2027, 3, 27), ['27 02:30 CET', '28 03:00 CEST', '29 02:30 CEST']),
        ('30 2 * * *', (2027, 10, 30), ['30 02:30 CEST', '31 02:30 CEST', '01 02:30 CET']),
        ('0 * 31 10 *', (2027, 10, 30), None),
    ],
)
def test_changes_of_daylight_saving_time(cron, day, expected):
    zone = ZoneInfo('Europe/Berlin')
    start = datetime(*day, tzinfo=zone).timestamp()
    ledger = ledger_with(start, cron=cron, time_zone=zone.key)
    for half_hour in range(2 * 24 * 3):
        restored = Ledger()
        restored.restore(ledger.encode())
        lead(ledger := restored, start + 1800.0 * half_hour + 1.0)
    times = occurrences(ledger)
    if expected is None:  # that day has 25 hours
        assert [one - times[0] for one in times] == [3600.0 * n for n in range(25)]
    else:
        assert [f'{datetime.fromtimestamp(one, zone):%d %H:%M %Z}' for one in times] == expected


@pytest.mark.parametrize(('skips', 'made'), [(False, [600.0, 6000.0]), (True, [6000.0])])
def test_missed_occurrences_make_one_task_or_none(skips, made):
    ledger = ledger_with(0.0, every_s=600.0, skips_missed=skips)
    lead(ledger, 6030.0)
    assert occurrences(ledger) == made
    assert schedule_statuses(ledger, CONFIG)[0].next_at == 6600.0


def test_an_interval_does_not_drift_at_todays_dates():
    start = datetime(2027, 1, 1, tzinfo=timezone.utc).timestamp() + 0.123
    ledger = ledger_with(start, every_s=1.1)
    for second in range(0, 551, 5):
        lead(ledger, start + second + 0.01)
    assert len(set(occurrences(ledger))) == len(ledger.tasks) == 500


def test_times_of_the_task_count_from_the_occurrence():
    spec = TaskSpec(kind='go_to', deadline_s=120.0, labels={'site': 'a'})
    ledger = ledger_with(100.0, every_s=50.0, spec=spec)
    lead(ledger, 151.0)
    (task,) = ledger.tasks.values()
    assert (task.spec.earliest_start_s, task.spec.deadline_s) == (0.0, 270.0)
    assert task.spec.labels == {'site': 'a', 'schedule': 'rounds', 'occurrence': '150.000'}


def test_setting_a_schedule_again_keeps_its_rhythm():
    ledger = ledger_with(0.0, every_s=50.0)
    other = Schedule(name='rounds', spec=TaskSpec(kind='inspect'), every_s=50.0)
    ledger.apply(commands.SetSchedule('again', other, 49.0))
    lead(ledger, 50.0)
    assert [task.spec.kind for task in ledger.tasks.values()] == ['inspect']


@pytest.fixture(scope='module')
def team():
    team = Team()
    for name, robot in team.robots.items():
        robot.config = dataclasses.replace(robot.config, next_cron=next_cron)
        team.boot(name)
    team.run(2.5)
    return team


@pytest.mark.parametrize(
    ('fields', 'cause'),
    [
        ({}, 'every_s or cron'),
        ({'every_s': 5.0, 'cron': '* * * * *'}, 'every_s or cron'),
        ({'every_s': 0.01}, 'every_s:'),
        ({'every_s': float('nan')}, 'every_s:'),
        ({'cron': '61 * * * *'}, 'cron:'),
        ({'cron': '* * * * * *'}, 'cron:'),
        ({'cron': '0 0 30 2 *'}, 'cron:'),
        ({'cron': '0 6 * * *', 'time_zone': 'Berlin'}, 'time_zone:'),
        ({'cron': '0 6 * * *', 'time_zone': '../passwd'}, 'time_zone:'),
        ({'every_s': 5.0, 'name': 'a/b'}, 'name:'),
        ({'every_s': 5.0, 'spec': TaskSpec(kind='swim')}, 'kind:'),
    ],
)
def test_a_wrong_schedule_is_refused_with_its_cause(team, request, fields, cause):
    name = request.node.name[-40:]
    team.ask(SetSchedule(name, Schedule(**{'name': 'rounds', 'spec': ROUND, **fields})))
    team.run(0.3)
    assert not team.reply(name).accepted
    assert cause in team.reply(name).reason
