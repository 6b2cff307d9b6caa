# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real teams with their servers, and a server in front of a team in virtual time."""

import contextlib
from functools import partial

import pytest
import requests
from tests import forking
from tests.virtual_hall import idle_team

from .api_server import Server
from .served_team import ServedTeam


@pytest.fixture
def serve(tmp_path, domain, domain_id):
    """Makes a team in the test's domain, to be entered by the test."""
    return partial(ServedTeam, tmp_path, domain_id, popen=forking.Popen)


@pytest.fixture
def hall():
    """The arguments of `idle_team`. A test may parametrize them."""
    return {}


@pytest.fixture
def server(tmp_path, hall):
    with idle_team(tmp_path, **hall) as team, contextlib.closing(Server(team, tmp_path)) as one:
        yield one


@pytest.fixture
def call(server):
    def send(method, path, body=None, token=server.owner_token, headers=(), **options):
        headers = {'Authorization': f'Bearer {token}', **dict(headers)}
        url = f'{server.url}/api/v1{path}'
        return requests.request(method, url, json=body, headers=headers, timeout=30, **options)

    return send
