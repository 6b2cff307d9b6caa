# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Webhooks, from servers in front of a team in virtual time to a receiver on loopback."""

import asyncio
import contextlib
import json
import random
import stat

import pytest
from click.testing import CliRunner
from tests.virtual_hall import idle_team
from tests.waiting import wait_until

from muster.api import webhooks
from muster.cli.main import cli
from muster.core.types import ConfigurationError
from muster.runtime.access.webhooks import WebhooksFile

from .receiver import Receiver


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

    async def all_arrive(self):
        await until(lambda: len(self.receiver.taken) >= len(self.submitted))
        assert [one['task_id'] for one in self.receiver.taken] == self.submitted


async def until(is_true):
    await asyncio.to_thread(wait_until, is_true, within_s=30.0)


@pytest.fixture
def site(tmp_path, monkeypatch, hall):
    quick = {'TAKEOVER_S': 0.1, 'NOTE_S': 0.01, 'LOOK_S': 0.02, 'RETRY_S': (0.01, 0.05)}
    for name, value in quick.items():
        monkeypatch.setattr(webhooks, name, value)
    with contextlib.closing(Receiver()) as receiver, idle_team(tmp_path, **hall) as team:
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
