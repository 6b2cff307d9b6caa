# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A deadline and an earliest start mean the same in every way in, and so does a crontab."""

import json
import time
from datetime import datetime, timezone

import click
import pytest

from muster.cli.arguments.quantities import Moment
from muster.client.errors import InvalidRequestError
from muster.client.models import REMOTE, MissionModel, TaskModel, parse_work
from muster.client.orders.reading import read_orders
from muster.core.types import ConfigurationError
from muster.runtime.cron import next_cron
from muster.runtime.files.moments import parse_time, team_time
from muster.runtime.files.yaml_file import read_yaml

FIVE_UTC = datetime(2040, 3, 13, 17, tzinfo=timezone.utc)
FIVE, END = datetime(2040, 3, 13, 17), datetime(2040, 3, 13, 23, 59, 59)


def by_option(text, now, folder):
    return team_time(Moment(is_deadline=True).convert(text, None, None).when, now)


def by_csv(text, now, folder):
    (folder / 'a.csv').write_text(f'kind,deadline\ngo_to,"{text}"\n')
    return read_orders(folder / 'a.csv')[0].spec(now).deadline_s


def by_json_lines(text, now, folder):
    (folder / 'a.jsonl').write_text(json.dumps({'kind': 'go_to', 'deadline': text}))
    return read_orders(folder / 'a.jsonl')[0].spec(now).deadline_s


def by_mission_file(text, now, folder):
    (folder / 'a.yaml').write_text(f'steps: [{{kind: confirm}}]\ndeadline: {text}\n')
    return read_yaml(folder / 'a.yaml', MissionModel).to_spec(now).deadline_s


def by_client(text, now, folder):
    return parse_work({'kind': 'go_to', 'deadline': text}).to_spec(now).deadline_s


WAYS = (by_option, by_csv, by_json_lines, by_mission_file, by_client)


@pytest.mark.parametrize(
    ('text', 'meaning'),
    [
        *((text, 5400) for text in ('90m', '1H30M', '1.5 hours', 'PT1H30M')),
        *((text, END) for text in ('2040-03-13', '20400313', '13.03.2040', '3/13/2040')),
        *((text, FIVE) for text in ('2040-03-13 17:00', '204003131700', '20400313T170000')),
        *((text, FIVE) for text in ('13.03.40 17:00', '2040/03/13 5:00 PM')),
        *((text, FIVE_UTC) for text in ('2040-03-13T18:00:00.000+0100', '2040-03-13t17:00z')),
        *((text, FIVE_UTC) for text in ('2215270800', '2215270800000')),
        ('2040-03-13+06:00', FIVE_UTC.replace(minute=59, second=59)),
    ],
)
@pytest.mark.parametrize('is_simulated', [False, True])
def test_a_deadline_means_the_same_in_every_way_in(tmp_path, text, meaning, is_simulated):
    for way in WAYS:
        before = time.time()
        now = 100.0 if is_simulated else before
        left_s = way(text, now, tmp_path) - now
        if isinstance(meaning, datetime):
            assert before - 0.01 <= meaning.timestamp() - left_s <= time.time() + 0.01, way
        else:
            assert left_s == pytest.approx(meaning), way


@pytest.mark.parametrize(
    'text',
    [
        '17:00',
        '01/02/2040',
        '20401301',
        '20400231',
        '400313',
        '13032040',
        '2040031',
        'soon',
        'inf',
    ],
)
def test_what_may_be_misread_is_refused_in_every_way_in(tmp_path, text):
    for way in WAYS:
        with pytest.raises((click.BadParameter, ConfigurationError, InvalidRequestError)):
            way(text, time.time(), tmp_path)


def test_a_date_starts_in_the_morning_and_is_due_at_night_also_as_a_number():
    fields = {'kind': 'go_to', 'earliest_start': 20400313, 'deadline': 20400313}
    spec = TaskModel.model_validate(fields, context=REMOTE).to_spec(time.time())
    assert spec.earliest_start_s == datetime(2040, 3, 13).timestamp()
    assert spec.deadline_s == END.timestamp()


def test_a_small_number_is_no_time_of_a_real_team():
    work = parse_work({'kind': 'go_to', 'earliest_start': 600})
    assert work.to_spec(100.0).earliest_start_s == 600
    with pytest.raises(InvalidRequestError, match='"600s"'):
        work.to_spec(time.time())


@pytest.mark.parametrize(
    ('given', 'plain'),
    [
        ('@Daily', '0 0 * * *'),
        ('@weekly', '0 0 * * sun'),
        ('0 8 * * sat-sun', '0 8 * * 6,0'),
        ('0 8 * * mon-sun', '0 8 * * *'),
        ('0 8 ? * Friday-Monday', '0 8 * * 5,6,0,1'),
        ('0 8 * * 7-2', '0 8 * * 0-2'),
        ('0 22-4/2 * * mon, wed', '0 22,0,2,4 * * 1,3'),
        ('0 0 1 nov-february *', '0 0 1 11,12,1,2 *'),
    ],
)
def test_everyday_cron_forms(given, plain):
    at = 1.8e9
    for _ in range(10):
        expected = next_cron(plain, 'Europe/Berlin', at)
        at = next_cron(given, 'Europe/Berlin', at)
        assert at == expected


@pytest.mark.parametrize('given', ['@reboot', '0 25-3 * * *', '0 8 * * monkey', '0 8 * *'])
def test_a_wrong_cron_expression_is_named(given):
    with pytest.raises(ValueError, match=r'^cron: '):
        next_cron(given, 'UTC', 1.8e9)


@pytest.mark.parametrize(
    'text',
    ['13.3.40 17', '3/13/40 5pm', '13/03/2040, 1700', '2040/3/13 17:00', '12.03.2040 24:00'],
)
def test_a_numeric_date_with_one_meaning_is_read(text):
    expected = FIVE.replace(hour=0) if '24:00' in text else FIVE
    assert parse_time(text).timestamp() == expected.timestamp()


@pytest.mark.parametrize(
    'text', ['3/4/2040', '3-4-40 17:00', '27-03-14', '2040-13-01', '31.02.2040', '13/13/2040']
)
def test_the_numbers_of_a_date_are_never_taken_in_another_order(text):
    with pytest.raises(ValueError, match='2027-03-01'):
        parse_time(text)
