# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Commands and programs against a server with a certificate of its own."""

import contextlib
import os
import socket
import subprocess

import pytest
from dashboard.certificates import certificate_for
from tests.forking import MUSTER
from tests.virtual_hall import write_hall

from muster.client import Client, NoTeamError
from muster.testing import VirtualTeam

from .api_server import Server


@pytest.fixture
def certificate(tmp_path):
    return certificate_for('localhost', tmp_path)


@pytest.fixture
def server(tmp_path, certificate):
    with (
        VirtualTeam(write_hall(tmp_path, 'a', skills={'go_to': {}})) as team,
        contextlib.closing(Server(team, tmp_path, certificate.context())) as one,
    ):
        yield one


def muster(server, *words, host='localhost', **variables):
    return subprocess.run(
        [*MUSTER, *words, '--url', server.url.replace('127.0.0.1', host)],
        env={**os.environ, 'MUSTER_TOKEN': server.owner_token, **variables},
        capture_output=True,
        text=True,
        timeout=60,
    )


def are_fit(server):
    server.team.run(1)
    return {one.is_fit for one in server.team.client.status().robots.values()}


def test_commands_reach_a_trusted_server_and_use_no_proxy(server, certificate):
    task = server.team.client.submit('go_to', ['a'])
    with socket.socket() as unheard:
        unheard.bind(('127.0.0.1', 0))
        proxy = f'http://127.0.0.1:{unheard.getsockname()[1]}'
        variables = {'SSL_CERT_FILE': str(certificate.chain), 'no_proxy': '', 'https_proxy': proxy}
        assert task.id in muster(server, 'tasks', **variables).stdout
        assert muster(server, 'estop', '--all', **variables).returncode == 0
    assert are_fit(server) == {False}


@pytest.mark.parametrize('has_wrong_name', [False, True])
def test_an_untrusted_server_gets_no_command_and_the_remedy_is_named(
    server, certificate, has_wrong_name
):
    given = {'host': '127.0.0.1', 'SSL_CERT_FILE': str(certificate.chain)}
    result = muster(server, 'estop', '--all', **(given if has_wrong_name else {}))
    assert result.returncode == 3
    assert 'SSL_CERT_FILE' in result.stderr and 'nothing was sent' in result.stderr
    assert ('mismatch' if has_wrong_name else 'self-signed') in result.stderr
    assert are_fit(server) == {True}


def test_a_program_is_told_the_same_remedy(server):
    with (
        Client(server.url, token=server.owner_token, timeout=0.1) as client,
        pytest.raises(NoTeamError, match=r'self-signed.*SSL_CERT_FILE'),
    ):
        client.tasks()
