# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Every operation works with one squad, with two and with a member absent, by every way in."""

import contextlib
import json
from urllib.parse import quote

import pytest
import requests
from click.testing import CliRunner
from tests import forking
from tests.api.api_server import Server
from tests.api.served_team import WORLD, ServedTeam, wait_for

from muster import Client
from muster.cli.main import cli
from muster.client import OutcomeUnknownError, RefusedError
from muster.core.operations.table import OPERATIONS
from muster.execution.skills import ask_for_help
from muster.testing import VirtualTeam

from .subjects import SUBJECTS, Operator

TEAMS = {'one squad': ('aaa', ()), 'two squads': ('aaabbb', ()), 'one absent': ('aaaaa', ('r5',))}
ALWAYS_ASKS = """
from muster.execution.skills import ask_for_help
from muster.skills.inspect import Inspect
Inspect.step = lambda self, body: ask_for_help('the door is locked')
"""


class Asks:
    def step(self, body):
        return ask_for_help('the door is locked')


def by_client(client, server=None):
    return lambda name, arguments: client.perform(name, **arguments).task_id


def by_route(client, server):
    def send(name, arguments):
        row = OPERATIONS[name]
        if row.http is None:
            return by_client(client)(name, arguments)
        path = row.http.path.format(**{key: quote(str(one)) for key, one in arguments.items()})
        body = {
            {'to': 'now', 'help_id': 'id'}.get(key, key): getattr(value, 'name', value)
            for key, value in {**(row.fixed if row.http.body else {}), **arguments}.items()
            if f'{{{key}}}' not in row.http.path
        }
        headers = {'Authorization': f'Bearer {server.owner_token}'}
        answer = requests.request(
            row.http.method, f'{server.url}/api/v1{path}', json=body, headers=headers, timeout=90
        )
        if answer.status_code in (404, 409):
            raise RefusedError(answer.text)
        assert answer.status_code == 200, answer.text
        return answer.json()['task_id']

    return send


def by_command(client, server):
    def send(name, arguments):
        form = OPERATIONS[name].cli
        is_plain = all(isinstance(one, str) for one in arguments.values())
        if not (form and is_plain) or name == 'acknowledge':  # its command needs an active alert
            return by_client(client)(name, arguments)
        words = [*form.words.split(), '--json', '--url', server.url]
        for key, value in arguments.items():
            words += [*form.options.get(key, ())[:1], value]
        result = CliRunner().invoke(cli, words, env={'MUSTER_TOKEN': server.owner_token})
        if result.exit_code == 1 and 'refused: ' in result.output:
            raise RefusedError(result.output)
        assert result.exit_code == 0, result.output
        return json.loads(result.stdout)['task_id']

    return send


def cases():
    """Each subject meets each team and each way in once. The other combinations are a soak."""
    for i, subject in enumerate(SUBJECTS):
        for j, team in enumerate(TEAMS):
            for k, way in enumerate((by_client, by_route, by_command)):
                yield pytest.param(
                    subject, team, way, marks=[pytest.mark.soak] * bool((i + j + k) % 3)
                )


def test_the_subjects_cover_the_table():
    assert set().union(*SUBJECTS.values()) == set(OPERATIONS)


@pytest.mark.parametrize(('subject', 'shape', 'way'), list(cases()))
def test_in_virtual_time(subject, shape, way, tmp_path):
    squads, off = TEAMS[shape]
    robots = [
        {'name': f'r{n + 1}', 'squad': squad, 'start': [2 * n, 0, 0]}
        for n, squad in enumerate(squads)
    ]
    entries = {'world': 'hall.yaml', 'robots': robots, 'skills': {'go_to': {}, 'inspect': {}}}
    (tmp_path / 'hall.yaml').write_text(WORLD.replace('8, 2]', '12, 2]'))
    (tmp_path / 'team.yaml').write_text(
        json.dumps({'team': 'hall', 'stations': {'east': {}}, **entries})
    )
    with (
        VirtualTeam(
            tmp_path / 'team.yaml', off=off, skills={'inspect': lambda *_: Asks()}
        ) as team,
        contextlib.closing(Server(team, tmp_path)) as server,
        Client(server.url, token=server.owner_token) as remote,
    ):

        def carry_away(robot):
            team.switch_off(robot)
            team.move(robot, (11.0, 1.5))

        client = team.client if way is by_client else remote
        team.run_until(
            lambda: (
                sum(one.is_alive for one in client.status().team.robots) == len(squads) - len(off)
            )
        )
        Operator(client, way(client, server), team.run_until, carry_away, 'b' in squads).run(
            subject
        )


@pytest.mark.ros
@pytest.mark.team
@pytest.mark.slow
def test_on_real_processes_with_two_squads(tmp_path, domain, domain_id):
    served = ServedTeam(
        tmp_path, domain_id, 'aaab', 1, ALWAYS_ASKS, popen=forking.Popen, stations={'east': {}}
    )
    with served, Client() as client:
        operator = Operator(client, by_client(client), wait_for, served.kill, has_squads=True)
        for subject in SUBJECTS:
            operator.run(subject)
        # r3 is off and has left, so a stop of all robots does not report it as silent.
        assert {'r1', 'r4'} <= {*wait_for(client.estop, ignoring=[OutcomeUnknownError]).done}
