# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The rows of `breadth.py` for a team with a backlog: by the client, HTTP and the command."""

from __future__ import annotations

import itertools
import random
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing, contextmanager, redirect_stderr, redirect_stdout

from parts.breadth.meter import START, Meter
from tests.api.api_server import Server

from muster import Client
from muster.cli.main import cli
from muster.core.types import Cancel, Response, Stop, Submit, TaskSpec
from muster.testing import VirtualTeam

SHELVES = [f'shelf_{aisle}_{end}' for aisle in 'ab' for end in ('north', 'south')]
PATIENCE_S = 600.0
BARE_REQUEST = """
import os, sys, urllib.request as http
headers = {'Authorization': 'Bearer ' + os.environ['MUSTER_TOKEN']}
request = http.Request(sys.argv[1] + '/api/v1/tasks?limit=100', headers=headers)
http.build_opener(http.ProxyHandler({})).open(request).read()
"""


def measure_orders(meter: Meter, size: int) -> None:
    rng = random.Random(0)
    orders = [(f'order_{n}', rng.choice(SHELVES)) for n in range(size)]
    requests = [
        Submit(key, TaskSpec(kind='inspect', stops=(Stop(at),), labels={'order': key}))
        for key, at in orders
    ]
    with _served(meter) as (team, _, _):
        file = meter.folder / 'orders.csv'
        file.write_text('id,kind,stops\n' + ''.join(f'{x},inspect,{at}\n' for x, at in orders))
        with meter.timed('submit, file', size), redirect_stdout(None), redirect_stderr(None):
            cli.main(['submit-all', str(file)], obj=team.transport(), standalone_mode=False)
    with _served(meter) as (_, _, remote), meter.timed('submit, HTTP', size):
        _task_ids(remote.request_all(requests))
    with _served(meter) as (team, server, remote):
        with meter.timed('submit, client', size):
            task_ids = _task_ids(team.client.request_all(requests))
        team.run(1)
        with meter.timed('a virtual second with that backlog', size, 3):
            team.run(3)
        _questions(meter, size, task_ids, {'client': team.client, 'HTTP': remote})
        _controls(meter, size, team)
        _commands(meter, size, server, task_ids[size // 2])
        _endings(meter, size, team, task_ids)
        for _ in range(meter.repeats):
            meter.command('muster --version', size, 'muster', '--version')
            stop = 'muster', 'estop', '--all', '--url', server.url
            meter.command('muster estop --all --url', size, *stop, MUSTER_TOKEN=server.owner_token)


@contextmanager
def _served(meter: Meter) -> Iterator[tuple[VirtualTeam, Server, Client]]:
    with (
        VirtualTeam('trio', start=START) as team,
        closing(Server(team, meter.folder)) as server,
        Client(server.url, token=server.owner_token, timeout=PATIENCE_S) as remote,
    ):
        team.client.submit('inspect', SHELVES[:1])
        team.run(2)
        remote.tasks(limit=1)
        yield team, server, remote


def _task_ids(answers: Sequence[Response | None]) -> list[str]:
    accepted = [one.task_id for one in answers if one and one.accepted]
    if len(accepted) < len(answers):
        raise RuntimeError(f'the team has accepted {len(accepted)} of {len(answers)} requests')
    return accepted


def _questions(meter: Meter, size: int, task_ids: list[str], clients: dict[str, Client]) -> None:
    middle = task_ids[size // 2]
    questions: dict[str, Callable[[Client], object]] = {
        'all tasks': lambda x: x.tasks(),
        'the newest 50 tasks': lambda x: x.tasks(limit=50),
        'executing tasks': lambda x: x.tasks(['executing']),
        'tasks by a label': lambda x: x.tasks(labels={'order': f'order_{size // 2}'}),
        'one task': lambda x: x.task(middle),
        'explain': lambda x: x.explain(middle),
        'status': lambda x: x.status(),
        'incidents': lambda x: x.incidents(),
        'expected ends': lambda x: x.expected_ends(),
        'amend': lambda x: x.amend(task_ids[-1], priority=3),
        'submit one more': lambda x: x.submit('inspect', SHELVES[:1]),
        'save a job': lambda x: x.save_job('shelves', {'kind': 'go_to', 'stops': SHELVES}),
        'list saved jobs': lambda x: x.jobs(),
    }
    twice = 2 * [*itertools.product(questions.items(), clients.items())]
    for (row, ask), (via, client) in twice:
        with meter.timed(f'{row}, {via}', size):
            ask(client)


def _controls(meter: Meter, size: int, team: VirtualTeam) -> None:
    """Each row includes the virtual second in which the team acts."""
    client, task = team.client, {'kind': 'go_to', 'stops': SHELVES[:1]}
    controls: dict[str, Callable[[], object]] = {
        'set a schedule': lambda: client.set_schedule('hourly', task, every_s=3600),
        'list what is overdue': client.overdue,
        'send a robot home': lambda: client.send_home(team.leader),
        'call it back': lambda: client.call_back(team.leader),
        'hold the team': lambda: client.pause(hold=True),
        'resume': client.resume,
        'evacuate': client.evacuate,
        'end the evacuation': client.end_evacuation,
    }
    for row, act in controls.items():
        with meter.timed(row, size):
            act()
            team.run(1)


def _commands(meter: Meter, size: int, server: Server, task_id: str) -> None:
    token, url = {'MUSTER_TOKEN': server.owner_token}, server.url
    for _ in range(meter.repeats):
        meter.command('muster --version', size, 'muster', '--version')
        bare = 'python', '-c', BARE_REQUEST, url
        meter.command('100 tasks by urllib (peer)', size, *bare, **token)
        meter.command('muster tasks --url', size, 'muster', 'tasks', '--url', url, **token)
    others = 'tasks --csv', 'tasks --state executing', 'tasks TASK', 'status', 'account'
    for line in (*others, 'submit inspect shelf_a_north', 'pause', 'resume'):
        words = line.replace('TASK', task_id).split()
        meter.command(f'muster {line} --url', size, 'muster', *words, '--url', url, **token)


def _endings(meter: Meter, size: int, team: VirtualTeam, task_ids: list[str]) -> None:
    client = team.client
    with meter.timed('cancel all, client', size):
        client.request_all([Cancel(f'cancel_{one}', one) for one in task_ids])
    team.run(1)
    client.actions()  # A virtual robot writes its archive only when that is read.
    with meter.timed('ended tasks by a label, client', size):
        client.tasks(labels={'order': f'order_{size // 2}'})
    with meter.timed('all ended tasks, client', size):
        client.tasks()
    with meter.timed('the newest requests, client', size):
        client.actions()
    with meter.timed("the shift's account, client", size):
        client.account()
