# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Webhooks, from servers in front of a team in virtual time to a receiver on loopback."""

import asyncio
import contextlib
import json
import random
import re
import stat
import threading
import time
from pathlib import Path
from types import SimpleNamespace

import pytest
from click.testing import CliRunner
from tests.virtual_hall import idle_team
from tests.waiting import wait_until

from muster.api import webhook_pace, webhooks
from muster.cli.main import cli
from muster.core import ledger
from muster.core.coordinator.base.effects import Warn
from muster.core.remedies import Remedy
from muster.core.types import ConfigurationError, Delivery
from muster.runtime.access.webhook_kinds import LEDGER_KINDS
from muster.runtime.access.webhooks import Webhook, WebhooksFile

from .receiver import Receiver

PAGED = ['alert_raised', 'alert_cleared', 'robot_stopped', 'robot_released']


class Site:
    def __init__(self, folder, team, receiver):
        self.team, self.receiver = team, receiver
        self.file = WebhooksFile(folder / 'webhooks.json')
        self.servers = {}
        self.submitted = []

    async def start(self, *names, kinds=()):
        if not self.file.all():
            self.receiver.secret = self.file.add('wms', self.receiver.url, kinds).secret
        for name in names:
            serving = webhooks.serve_webhooks(self.team.transport(rate=20), self.file, name)
            self.servers[name] = asyncio.create_task(serving)
        await until(lambda: self.team.simulation.ledger.deliveries)

    def submit(self, count=1):
        for _ in range(count):
            self.submitted.append(self.team.client.submit('go_to', ['a']).id)

    @property
    def record(self):
        return self.team.simulation.ledger.deliveries[0]

    def notices(self):
        return [(x['kind'], x['robot']) for x in self.receiver.taken if not x['task_id']]

    async def stop(self, name):
        self.servers[name].cancel()
        await asyncio.wait([self.servers.pop(name)])

    async def all_arrive(self):
        def events():  # after a while, the tasks of this idle team also raise an alert
            return [one for one in self.receiver.taken if one['kind'] not in PAGED]

        await until(lambda: len(events()) >= len(self.submitted))
        assert [one['task_id'] for one in events()] == self.submitted


async def until(is_true):
    await asyncio.to_thread(wait_until, is_true, within_s=30.0)


@pytest.fixture
def site(tmp_path, monkeypatch, hall):
    quick = {'TAKEOVER_S': 0.1, 'NOTE_S': 0.01, 'LOOK_S': 0.02, 'RETRY_S': (0.01, 0.05)}
    for name, value in quick.items():
        monkeypatch.setattr(webhooks, name, value)
    with contextlib.closing(Receiver()) as receiver, idle_team(tmp_path, **hall) as team:
        # Its robots are kept idle by a fault, which is an alert after 30 virtual seconds.
        receiver.ignored_codes = {'robot_down'}
        yield Site(tmp_path, team, receiver)


@pytest.mark.parametrize('status', [500, 404, 307])
def test_a_refused_event_is_repeated_under_its_id_and_later_ones_wait(site, status):
    async def story():
        site.receiver.status = lambda payload: status
        await site.start('a')
        site.submit(3)
        await until(lambda: len(site.receiver.attempts) >= 3 and site.record.error)
        assert str(status) in site.record.error
        assert site.receiver.url not in site.record.error
        assert len({key for key, _, _ in site.receiver.attempts}) == 1
        site.receiver.status = lambda payload: 204
        await site.all_arrive()
        await until(lambda: not site.record.error)

    asyncio.run(story())


@pytest.mark.parametrize('seed', range(2))
def test_no_event_is_lost_when_senders_die_and_the_receiver_fails(site, seed):
    rng = random.Random(seed)

    async def story():
        site.receiver.status = lambda payload: rng.choice((204, 204, 204, 503))
        await site.start('a', 'b')
        for life in range(6):
            site.submit(8)
            goal = len(site.receiver.taken) + 2
            await until(lambda goal=goal: len(site.receiver.taken) >= goal)
            await until(lambda: site.record.sender in site.servers)
            assert site.servers.pop(site.record.sender).cancel()
            await site.start(f'c{life}')
            site.submit()
            await site.all_arrive()

    asyncio.run(story())
    assert {action.operation for action in site.team.client.actions()} == {'submit'}
    assert len(site.team.simulation.ledger.requests) == len(site.submitted)


@pytest.mark.parametrize('hall', [{'retention': {'archive_days': 1e-3}}])
def test_a_webhook_gets_only_its_kinds_and_is_told_of_a_gap(site):
    async def story():
        await site.start('a', kinds=['task_cancelled'])
        site.submit(2)
        site.team.client.cancel(site.submitted[1])
        await until(lambda: site.receiver.taken)
        await until(lambda: site.record.cursor == site.receiver.taken[0]['id'])
        site.servers['a'].cancel()
        await asyncio.wait(site.servers.values())
        site.submit()
        site.team.run(90.0)
        site.submit()
        await site.start('a')
        await until(lambda: len(site.receiver.taken) == 2)

    asyncio.run(story())
    cancelled, lost = site.receiver.taken
    assert (cancelled['kind'], cancelled['task_id']) == ('task_cancelled', 'task_0002')
    assert lost['kind'] == 'events_lost'
    assert next(site.team.client.events(lost['id'])).task_id == 'task_0004'


def test_a_damaged_file_keeps_the_running_webhooks(site, caplog):
    async def story():
        await site.start('a')
        site.file.path.write_text('{')
        await until(lambda: caplog.records)
        site.submit()
        await site.all_arrive()

    asyncio.run(story())


def test_the_command_keeps_addresses_and_secrets_in_a_private_file(tmp_path, monkeypatch):
    monkeypatch.setenv('XDG_CONFIG_HOME', str(tmp_path))
    file = WebhooksFile(tmp_path / 'muster' / 'webhooks.json')

    def run(*arguments):
        return CliRunner().invoke(cli, ['webhook', *arguments])

    secret = run('add', 'wms', 'http://127.0.0.1:9/x', '--kind', 'task_done').stdout.strip()
    assert file.all()['wms'].secret == secret
    assert stat.S_IMODE(file.path.stat().st_mode) == 0o600
    listed = {'wms': {'url': 'http://127.0.0.1:9/x', 'kinds': ['task_done']}}
    assert json.loads(run('list', '--json').stdout) == listed
    for name, url in (('wms', 'http://127.0.0.1:8'), ('W M', 'http://127.0.0.1'), ('b', 'wms/x')):
        assert run('add', name, url).exit_code == 2
    assert [run('remove', 'wms').exit_code for _ in range(2)] == [0, 2]
    file.path.write_text('{"format_version": 2}')
    with pytest.raises(ConfigurationError, match='newer release'):
        file.all()


def warn(site, is_active=True, robot='r1'):
    remedy = Remedy('I have carried r2 away', 'clear_floor', {'robot': 'r2'})
    with site.team.transport()._link.lock:
        alert = Warn('stray_data', is_active, 'r2 is in the way', remedies=(remedy,))
        site.team.simulation.shared.on_published(robot, alert)


def test_alerts_and_stops_arrive_once_from_several_servers(site, monkeypatch):
    monkeypatch.setattr(webhooks, 'TAKEOVER_S', 2.0)

    async def story():
        await site.start('a', 'b', kinds=PAGED)
        await until(lambda: site.team.now > 1005.0)
        site.team.client.estop('r1')
        site.team.client.release_estop('r1')
        warn(site)
        await until(lambda: len(site.notices()) == 3)
        warn(site, False)
        await until(lambda: len(site.notices()) == 4)
        last_id = site.receiver.attempts[-1][0].removeprefix('ntc_')
        await until(lambda: last_id in str(site.team.simulation.ledger.deliveries))
        await site.stop(site.record.sender)
        warn(site)
        await until(lambda: len(site.notices()) == 5)

    asyncio.run(story())
    kinds = ['robot_stopped', 'robot_released', 'alert_raised', 'alert_cleared', 'alert_raised']
    assert site.notices() == [(kind, 'r1') for kind in kinds]
    assert len(site.receiver.attempts) == 5
    stop, _, alert, *_ = site.receiver.taken
    assert stop['data']['by']
    assert alert['data']['remedies'][0]['operation'] == 'clear_floor'
    assert site.team.client.event_page(alert['id']).cursor


def test_a_new_server_repeats_nothing_and_tells_what_changed_without_one(site):
    async def story():
        warn(site)
        await site.start('a', kinds=PAGED)
        await until(lambda: len(site.team.simulation.ledger.deliveries) == 2)
        await site.stop('a')
        site.team.client.estop('r1')
        await site.start('b')
        await until(lambda: 'b' in [x.sender for x in site.team.simulation.ledger.deliveries])
        await site.stop('b')
        warn(site, False)
        await site.start('c')
        await until(lambda: len(site.notices()) == 3)

    asyncio.run(story())
    sent = [payload['type'] for _, payload, _ in site.receiver.attempts]
    assert sent == ['alert_raised', 'robot_stopped', 'alert_cleared']


@pytest.mark.parametrize('hall', [{'squads': 'aaa'}])
def test_somebody_is_paged_without_a_leader_and_when_all_robots_fall_silent(site):
    def codes():
        return [(one['kind'], one['data']['code']) for one in site.receiver.taken]

    async def story():
        await site.start('a', 'b', kinds=PAGED)
        site.team.switch_off('r2')
        site.team.switch_off('r3')
        await until(lambda: ('alert_raised', 'no_leader') in codes())
        site.team.switch_off('r1')
        await until(lambda: ('alert_raised', 'team_silent') in codes())
        assert ('alert_cleared', 'no_leader') not in codes()
        for robot in ('r1', 'r2', 'r3'):
            site.team.switch_on(robot)
        await until(
            lambda: {('alert_cleared', x) for x in ('no_leader', 'team_silent')} <= {*codes()}
        )

    asyncio.run(story())
    assert codes().count(('alert_raised', 'team_silent')) == 1


@pytest.mark.parametrize('hall', [{'squads': 'aaabbb'}])
def test_with_several_squads_a_lost_robot_and_a_stall_are_reported(site):
    async def story():
        await site.start('a', kinds=['robot_lost', 'robot_joined', 'task_submitted'])
        lost = next(one for one in ('r5', 'r6') if one != site.team.leader)
        site.receiver.status = lambda payload: 422 if payload['type'] == 'task_submitted' else 204
        site.submit()
        site.team.switch_off(lost)
        await until(lambda: ('robot_lost', lost) in site.notices())
        site.team.switch_on(lost)
        await until(lambda: ('robot_joined', lost) in site.notices())
        await until(lambda: 'webhook_stalled' in [one.code for one in site.team.client.alerts()])

    asyncio.run(story())


@pytest.mark.parametrize('refused', ['task_submitted', 'alert_raised'])
def test_a_stalled_receiver_raises_an_alert_whose_remedy_lets_it_go_on(site, refused):
    def stalls():
        return [one for one in site.team.client.alerts() if one.code == 'webhook_stalled']

    async def story():
        site.receiver.status = lambda payload: 422 if payload['type'] == refused else 204
        await site.start('a')
        site.submit()
        site.team.client.cancel(site.submitted[0])
        warn(site)
        await until(stalls)
        (alert,) = stalls()
        assert '422' in alert.text
        await until(lambda: 'webhook_stalled' in str(site.receiver.attempts))
        site.team.client.apply_remedy(alert.remedies[0])
        await until(lambda: 'task_cancelled' in str(site.receiver.taken) and not stalls())
        later = site.team.now + 20.0
        await until(lambda: site.team.now > later)
        assert not stalls()

    asyncio.run(story())


def test_a_kind_that_is_never_sent_is_reported(tmp_path, monkeypatch):
    monkeypatch.setenv('XDG_CONFIG_HOME', str(tmp_path))
    wrong = ('task_don', 'leader_lost', 'floor_blocked', 'squad_lost', 'tasks_traded')
    kinds = [f'--kind={one}' for one in (*wrong, 'robot_stopped', 'help_requested')]
    for words in (['add', 'wms', 'http://127.0.0.1:9/', *kinds], ['list']):
        result = CliRunner().invoke(cli, ['webhook', *words])
        assert result.exit_code == 0
        assert tuple(re.findall(r"'(\w+)'", result.stderr)) == wrong


def test_every_change_of_the_teams_ledger_is_a_known_kind():
    source = ''.join(path.read_text() for path in Path(ledger.__file__).parent.rglob('*.py'))
    of_squads = (
        'task_ordered task_returned homes_followed robot_let_go lanes_followed duty_followed'
        ' steps_followed'
    )
    assert {*re.findall(r"Change\(\s*'(\w+)'", source)} - LEDGER_KINDS <= {*of_squads.split()}
    assert {kind for kind in LEDGER_KINDS if f"'{kind}'" not in source} == {'team_restored'}


def test_a_receiver_that_is_slower_than_a_takeover_gets_every_event(site):
    arrived = threading.Condition()

    def answer_after_the_next_post(payload):
        with arrived:
            arrived.notify_all()
            arrived.wait(1.0)
        return 204

    async def story():
        site.receiver.status = answer_after_the_next_post
        await site.start('a', 'b', kinds=['task_submitted'])
        site.submit(2)
        await site.all_arrive()

    asyncio.run(story())
    assert 15 <= webhooks.POST_S <= 30


def test_no_server_posts_before_the_time_that_the_receiver_asks_for(site):
    times = []

    async def story():
        site.receiver.headers = {'Retry-After': '1'}
        site.receiver.status = lambda _: (
            times.append(time.monotonic()) or (204, 429)[len(times) < 2]
        )
        await site.start('a', kinds=['task_submitted', 'alert_raised'])
        site.submit()
        await until(lambda: site.record.error)
        await site.start('b')
        warn(site)
        await site.all_arrive()

    asyncio.run(story())
    assert times[1] - times[0] >= 1.0


@pytest.mark.parametrize(
    ('asked', 'wait_s'),
    [
        ('120', 120),
        ('9' * 5000, 86_400),
        ('Sun, 06 Nov 1994 08:50:37 GMT', 60),
        ('Sunday, 06-Nov-94 08:50:37 GMT', 60),
        ('Sun Nov  6 08:50:37 1994', 60),
        *((one, 0) for one in ('Sun, 06 Nov 1994 08:00:00 GMT', '-5', 'soon', 'inf', '')),
    ],
    ids=lambda value: str(value)[:30],
)
def test_retry_after_is_seconds_or_a_date_on_the_receivers_clock(monkeypatch, asked, wait_s):
    clock = SimpleNamespace(monotonic=lambda: now)
    monkeypatch.setattr(webhook_pace, 'time', clock)
    pace, now = webhook_pace.Pace('wms', Webhook('http://127.0.0.1', 'whsec_' + 'A' * 32)), 0
    assert pace.take_answer(503, {'Retry-After': asked, 'Date': 'Sun, 06 Nov 1994 08:49:37 GMT'})
    now = wait_s - 0.1
    assert pace.may_post() == (not wait_s)
    now = wait_s
    assert pace.may_post()


@pytest.mark.parametrize('status', [410, 429])
def test_another_server_learns_the_wish_whatever_the_error_says(status):
    hook = Webhook('http://127.0.0.1', 'whsec_' + 'A' * 32)
    first, second = (webhook_pace.Pace('wms', hook) for _ in range(2))
    first.take_answer(status, {'Retry-After': '60'})
    second.take_records([first.with_wish(Delivery('wms', 1, '0', 'a', 'other words'))])
    assert not second.may_post()


@pytest.mark.parametrize('is_added_again', [True, False])
def test_status_410_ends_all_posts_until_an_operator_acts(site, is_added_again):
    async def story():
        site.receiver.status = lambda payload: 410
        await site.start('a', kinds=['task_submitted'])
        site.submit(2)
        await until(lambda: '410' in site.record.error)
        await site.start('b')
        await asyncio.wait(site.servers.values(), timeout=4 * webhooks.TAKEOVER_S)
        assert len(site.receiver.attempts) == 1
        site.receiver.status = lambda payload: 204
        if is_added_again:
            site.file.remove('wms')
            site.receiver.secret = site.file.add('wms', site.receiver.url).secret
        else:
            site.team.client.perform('skip_delivery', name='wms')
            del site.submitted[0]
        await site.all_arrive()

    asyncio.run(story())
