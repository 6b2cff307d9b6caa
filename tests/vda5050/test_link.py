# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The connection to a real broker, and what `muster check` and `muster doctor` say about it."""

from __future__ import annotations

import gc
import json
import signal
import sys
from collections import Counter, defaultdict
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack

import psutil
import pytest
from click.testing import CliRunner
from tests.waiting import wait_until

from muster.cli.commands.doctor import doctor
from muster.core.types import ConfigurationError
from muster.extensions.vehicles.rules.sender import IN_FLIGHT_S
from muster.extensions.vehicles.vda5050 import link as links
from muster.extensions.vehicles.vda5050.access import read_access
from muster.extensions.vehicles.vda5050.codec import MOST_BYTES, Publication
from muster.extensions.vehicles.vda5050.link import DEPTH, BrokerLink, require_paho
from muster.runtime.files.vehicles.broker import PASSWORD_VARIABLE, BrokerEntry
from muster.sites.checking import check_file

from .files import CART, WORLD, write_team
from .peer import state

pytestmark = pytest.mark.real_time


def fields_of(broker):
    return {'host': '127.0.0.1', 'port': broker.port, 'ca_file': 'broker.pem'}


@pytest.fixture
def connect(broker, tmp_path):
    with ExitStack() as stack:

        def start(*topics: str, **changes: object) -> BrokerLink:
            entry = BrokerEntry(**fields_of(broker) | changes)
            link = BrokerLink(entry, tmp_path, 'test', topics or ('a', 'b'))
            stack.callback(link.close)
            return link

        yield start


def echoes(link: BrokerLink, payload: bytes) -> list[bytes]:
    """Publish on a topic of the link, and return all that arrives until it comes back."""
    heard = []
    wait_until(lambda: link.take().connection, 'a connection')
    assert link.publish(Publication('a', payload))
    wait_until(
        lambda: heard.extend(x.payload for x in link.take().messages) or payload in heard, 'echo'
    )
    return heard


def test_it_reconnects_and_no_command_outlasts_its_connection(broker, connect):
    link = connect()
    assert echoes(link, b'first') == [b'first']
    first = link.take().connection
    broker.process.send_signal(signal.SIGSTOP)
    accepted = [link.publish(Publication('a', bytes(50_000))) for _ in range(1000)]
    assert accepted[0]
    assert not accepted[-1], 'what waits for a stalled broker is bounded'
    broker.kill()
    wait_until(lambda: not link.take().connection, 'the loss of the broker')
    assert not link.publish(Publication('a', b'late'))
    broker.start()
    assert echoes(link, b'second') == [b'second']
    assert link.take().connection > first


def test_a_closed_link_leaves_no_socket_to_the_garbage_collector(connect):
    def sockets():
        return {(one.laddr, one.raddr) for one in psutil.Process().net_connections('tcp')}

    before = sockets()
    gc.disable()
    try:
        link = connect()
        assert echoes(link, b'first') == [b'first']
        link.close()
        wait_until(lambda: sockets() <= before, 'all sockets to be closed')
    finally:
        gc.enable()


def test_a_flood_is_bounded_and_displaces_no_other_topic(connect):
    listener = connect()
    wait_until(lambda: listener.take().connection, 'a connection')
    listener.publish(Publication('b', bytes(2 * MOST_BYTES)))
    for number in range(10 * DEPTH):
        assert listener.publish(Publication('a', b'%d' % number))
    last = b'%d' % number
    wait_until(
        lambda: listener._inbox['a'] and listener._inbox['a'][-1][1].payload == last, 'the last'
    )
    large, *small = listener.take().messages
    assert len(large.payload) == MOST_BYTES + 1
    assert [int(one.payload) for one in small] == list(range(9 * DEPTH, 10 * DEPTH))


@pytest.mark.parametrize(
    ('changes', 'hint'),
    [
        ({'ca_file': 'stranger.pem'}, 'ca_file'),
        ({'ca_file': ''}, 'ca_file'),
        ({'host': 'localhost'}, 'mismatch'),
        ({'ca_file': 'missing.pem'}, 'ca_file'),
        ({'ca_file': '', 'tls': False}, 'tls'),
        ({'password_file': 'wrong'}, 'password'),
    ],
)
def test_a_connection_that_fails_says_why(connect, tmp_path, password, changes, hint):
    (tmp_path / 'wrong').write_text(f'{password}x\n')
    link = connect(**changes)
    trouble = wait_until(lambda: link.trouble, 'a reason')
    assert hint in trouble
    assert password not in f'{trouble} {vars(link)}'
    assert not link.take().connection


@pytest.mark.parametrize(
    'broker', [('cafile {}/member.pem', 'require_certificate true')], indirect=True
)
def test_certificates_and_passwords_come_from_files(connect, tmp_path, password, monkeypatch):
    monkeypatch.delenv(PASSWORD_VARIABLE)
    (tmp_path / 'secret').write_bytes(f'\ufeff{password}\r\n'.encode())
    own = {'password_file': 'secret', 'certificate_file': 'member.pem', 'key_file': 'member.key'}
    assert echoes(connect(**own), b'x') == [b'x']
    assert password not in repr(read_access(BrokerEntry(host='broker', **own), tmp_path))
    without = connect(password_file='secret')
    wait_until(lambda: without.trouble, 'a refusal')


def test_the_doctor_names_the_vehicles_that_it_cannot_hear(broker, connect, tmp_path):
    vehicles = [CART | {'name': one, 'serial_number': one} for one in ('good', 'bad')]
    arguments = ['--broker', '--json', '--team', write_team(tmp_path, vehicles, fields_of(broker))]
    link = connect()

    def report() -> None:
        good = json.dumps(state(serialNumber='good')).encode()
        link.publish(Publication('uagv/v2/acme/good/state', good))
        link.publish(Publication('uagv/v2/acme/bad/state', b'{}'))

    def checks(*more: str) -> dict[str, bool]:
        result = CliRunner().invoke(doctor, [*map(str, arguments), *more])
        assert result.exit_code == 1
        return {one['name']: one['is_well'] for one in json.loads(result.stdout)['checks']}

    with ThreadPoolExecutor() as pool:
        found = pool.submit(checks, '--timeout', '60')
        wait_until(lambda: report() or found.done(), 'the findings')
    assert found.result() == {'broker': True, 'good': True, 'bad': False}
    broker.kill()
    assert checks('--timeout', '0.5') == {'broker': False}


def test_check_finds_stranded_vehicles_and_missing_files(tmp_path):
    def rules(**arguments) -> set[str]:
        file = write_team(tmp_path, (CART | {'home': 'a', 'charger': 'j'},), **arguments)
        return {one.rule for one in check_file(file).findings} & {
            'vehicle_stranded',
            'broker_access',
        }

    assert not rules()
    doors = [{'name': a, 'lane': [a, 'j']} for a in 'ei']
    assert rules(world=WORLD | {'doors': doors}) == {'vehicle_stranded'}
    assert rules(broker={'host': '127.0.0.1', 'ca_file': 'missing.pem'}) == {'broker_access'}


def test_without_paho_the_error_names_the_extra(monkeypatch):
    monkeypatch.setitem(sys.modules, 'paho', None)
    with pytest.raises(ConfigurationError, match=r'\[vda5050\]'):
        require_paho()


def test_a_process_that_was_frozen_sends_no_old_command(connect, monkeypatch):
    link, asleep_s, clock = connect(), [0.0], links._awake_or_asleep_s
    monkeypatch.setattr(links, '_awake_or_asleep_s', lambda: clock() + asleep_s[0])
    assert echoes(link, b'first') == [b'first']
    first, heard = link.take().connection, []
    asleep_s[0] = links.FROZEN_S + 0.1
    link.publish(Publication('a', b'late'))
    wait_until(
        lambda: heard.extend((got := link.take()).messages) or heard or got.connection > first,
        'another connection',
    )
    assert not heard
    assert echoes(link, b'second') == [b'second']
    assert links.FROZEN_S + links.PATIENCE_S < IN_FLIGHT_S


@pytest.mark.parametrize('vehicles', [3, 20])
def test_subscriptions_fit_the_limits_of_aws(connect, monkeypatch, vehicles):
    client = pytest.importorskip('paho.mqtt.client').Client
    subscribe, counts = client.subscribe, Counter()

    def limited(self, topics):
        counts[self] += len(topics)
        is_taken = len(topics) <= 8 and counts[self] <= 50
        return subscribe(self, topics) if is_taken else self.disconnect()

    monkeypatch.setattr(client, 'subscribe', limited)
    kinds = ('state', 'factsheet', 'connection')
    topics = [f'uagv/v2/acme/{number}/{kind}' for number in range(vehicles) for kind in kinds]
    link, heard = connect(*topics), []
    wait_until(lambda: link.take().connection, 'a connection')
    for topic in ('uagv/v2/acme/stranger/state', *topics):
        assert link.publish(Publication(topic, b''))
    wait_until(lambda: heard.extend(link.take().messages) or len(heard) >= len(topics), 'all')
    assert [one.topic for one in heard] == topics


@pytest.mark.parametrize('vehicles', [20, 70])
def test_retained_factsheets_arrive_although_wildcards_get_none(connect, monkeypatch, vehicles):
    """As on AWS IoT Core, which also allows 50 subscriptions."""
    client = pytest.importorskip('paho.mqtt.client').Client
    subscribe, unsubscribe, handle = (
        client.subscribe,
        client.unsubscribe,
        client._handle_on_message,
    )
    held = defaultdict(set)

    def limited(self, topics):
        held[self].update(topic for topic, _ in topics)
        return subscribe(self, topics) if len(held[self]) <= 50 else self.disconnect()

    def freeing(self, topics):
        held[self].difference_update(topics)
        return unsubscribe(self, topics)

    def by_name_only(self, message):
        if not message.retain or message.topic in held[self]:
            handle(self, message)

    kinds = ('state', 'factsheet', 'connection')
    topics = [f'aws{vehicles}/v2/acme/{n}/{kind}' for n in range(vehicles) for kind in kinds]
    sheets, writer = set(topics[1::3]), connect('a')
    wait_until(lambda: writer.take().connection, 'a connection')
    for topic in sheets:
        writer._client.publish(topic, b'{}', retain=True)
    echoes(writer, b'stored')
    monkeypatch.setattr(client, 'subscribe', limited)
    monkeypatch.setattr(client, 'unsubscribe', freeing)
    monkeypatch.setattr(client, '_handle_on_message', by_name_only)
    link, heard = connect(*topics), set()
    wait_until(
        lambda: heard.update(x.topic for x in link.take().messages) or heard == sheets, 'all'
    )
