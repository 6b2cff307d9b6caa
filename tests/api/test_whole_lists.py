# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A list without a limit is whole."""

import json

import pytest
from click.testing import CliRunner

from muster.cli.main import cli
from muster.client import Client
from muster.core.types import Stop, Submit, TaskSpec

COUNT = 1010


@pytest.fixture
def client(server):
    with Client(server.url, token=server.owner_token) as one:
        yield one


def test_no_list_of_tasks_or_actions_is_cut(server, client, call):
    team, spec = server.team, TaskSpec(kind='go_to', stops=(Stop(place='west'),))
    client.pause()
    for number in range(COUNT):
        team.simulation.operators.ask(Submit(f'order_{number}', spec))
    team.run_until(lambda: len(team.simulation.ledger.tasks) == COUNT)
    team.run(2)
    for one in (client, team.client):
        assert (len(one.tasks()), len(one.actions())) == (COUNT, COUNT + 1)
        assert (len(one.tasks(limit=5)), len(one.actions(limit=5))) == (5, 5)
    assert len(call('GET', '/actions').json()['actions']) == COUNT + 1
    listed = CliRunner().invoke(cli, ['tasks', '--actions', '--json'], obj=team.transport())
    assert len(json.loads(listed.stdout)) == COUNT + 1
