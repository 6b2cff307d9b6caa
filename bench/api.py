# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The HTTP API with three robot processes, each with its own server: the latency of a submission,
a long order list through two kills, and a stream of events through many."""

from __future__ import annotations

import contextlib
import http.client
import itertools
import json
import subprocess
import sys
import tempfile
import threading
import time
from collections import Counter
from pathlib import Path

from harness import Peer, Report, exit_status, parser, percentile, publish

# The team is that of the API's tests.
sys.path.insert(0, str(Path(__file__).parents[1]))

from muster_msgs.msg import TaskRequest, TaskResponse
from tests.api.served_team import MUSTER, ServedTeam, StreamReader, wait_for

from muster import Client
from muster.client import NoTeamError, OutcomeUnknownError
from muster.client.ros.ros_session import RosSession
from muster.core.types import Stop, Submit, TaskSpec
from muster.ros.base import names, qos
from muster.ros.base.requests import request_to_msg

FULL = {'latency': 300, 'orders': 10_000, 'events': 20}
QUICK = {'latency': 50, 'orders': 1500, 'events': 2}
"""Submissions of each kind, rows, and kills."""
AIMS = {
    'submit_http_vs_ros_p50': 'at most 1.5',
    'orders_per_second': 'at least 200',
    'orders_lost': '0',
    'orders_doubled': '0',
    'events_missed': '0',
    'events_repeated': '0',
}
PLACES = ('west', 'middle', 'east', 'far')
GAP_S = 0.02
"""[s] between two timed submissions."""


def main() -> int:
    options = parser(__doc__)
    options.add_argument('--only', nargs='+', choices=tuple(FULL), default=tuple(FULL))
    options.add_argument('--domain', type=int, default=87, help='ROS domain of the team')
    options.add_argument('--folder', type=Path, help='for the logs; by default a temporary one')
    options.add_argument('--timing', choices=('wifi', 'lan'), default='wifi')
    chosen = options.parse_args()
    report = Report(
        benchmark='api',
        title='The HTTP API, three robots with a server each',
        columns=('figure', 'measured', 'aim'),
        peer=Peer('rclpy', 'a request published by a bare node, in the same run'),
    )
    parts = {'latency': latency, 'orders': orders, 'events': events}
    for name in chosen.only:
        with contextlib.ExitStack() as stack:
            folder = Path(stack.enter_context(tempfile.TemporaryDirectory(dir=chosen.folder)))
            team = stack.enter_context(ServedTeam(folder, chosen.domain, timing=chosen.timing))
            report.figures |= parts[name](team, (QUICK if chosen.quick else FULL)[name])
    for name, value in report.figures.items():
        report.row(name, f'{value:.5g}', AIMS.get(name, ''))
    report.notes.append(
        'Submissions alternate between the two ways. The time of the orders is that of the whole '
        '`muster submit-all`, while the robots work. A kill ends a robot and its server.'
    )
    publish(report, chosen.json)
    wrong = [name for name, aim in AIMS.items() if aim == '0' and report.figures.get(name)]
    return exit_status(wrong)


def latency(team: ServedTeam, count: int) -> dict[str, float]:
    """One submission at a time: by a kept HTTP connection, and by a bare ROS node."""
    answers: dict[str, bool] = {}
    by_ros: list[float] = []
    by_http: list[float] = []
    environment = {name: value for name, value in team.environment.items() if 'ROS_' in name}
    connection = http.client.HTTPConnection('127.0.0.1', team.ports['r1'], timeout=30)
    headers = {'Authorization': f'Bearer {team.token}', 'Content-Type': 'application/json'}
    with RosSession('bench', environment) as session, contextlib.closing(connection):
        publisher = session.node.create_publisher(TaskRequest, names.TASK_REQUESTS, qos.REQUESTS)
        heard = session.node.create_subscription(
            TaskResponse,
            names.TASK_RESPONSES,
            lambda answer: answers.update({answer.request_id: answer.accepted}),
            qos.REQUESTS,
        )
        session.spin_until(
            lambda: min(publisher.get_subscription_count(), heard.get_publisher_count()) >= 3, 30
        )
        for number in range(count):
            place, key = PLACES[number % 3], f'ros/{number}'
            session.spin(GAP_S)
            began = time.perf_counter()
            spec = TaskSpec(kind='go_to', stops=(Stop(place=place),))
            publisher.publish(request_to_msg(Submit(key, spec)))
            if session.spin_until(lambda key=key: answers.get(key, False), 5.0):
                by_ros.append(time.perf_counter() - began)
            session.spin(GAP_S)
            began = time.perf_counter()
            body = json.dumps({'kind': 'go_to', 'stops': [place]}).encode()
            connection.request('POST', '/api/v1/tasks', body, headers)
            response = connection.getresponse()
            answer = response.read()
            by_http.append(time.perf_counter() - began)
            if response.status != 201:
                raise RuntimeError(answer)
    ros_s, http_s = percentile(by_ros, 50), percentile(by_http, 50)
    return {
        'submit_ros_ms_p50': 1000 * ros_s,
        'submit_http_ms_p50': 1000 * http_s,
        'submit_http_vs_ros_p50': http_s / ros_s,
    }


def orders(team: ServedTeam, count: int) -> dict[str, float]:
    """Kill the leader after a quarter of the rows, and the serving robot after half."""
    rows = (f'o{n},go_to,{PLACES[n % 4]},100,{n}\n' for n in range(count))
    path = team.folder / 'orders.csv'
    path.write_text('id,kind,stops,priority,label.order\n' + ''.join(rows))
    leader = team.leader()
    serving, spare = (name for name in team.names if name != leader)
    url_of = dict(zip(team.names, team.urls, strict=True))
    urls = [word for name in (serving, spare, leader) for word in ('--url', url_of[name])]
    with (
        Client(url_of[spare], token=team.token) as watcher,
        (team.folder / 'orders.log').open('wb') as log,
    ):
        began = time.monotonic()
        command = subprocess.Popen(
            [*MUSTER, 'submit-all', str(path), *urls],
            env={**team.environment, 'MUSTER_TOKEN': team.token},
            stdout=log,
            stderr=log,
        )
        try:
            wait_for(lambda: command.poll() is not None or _made(watcher), 'the first order')
            checked = time.monotonic()
            for victim, share in ((leader, 0.25), (serving, 0.5)):
                wait_for(
                    lambda share=share: (
                        command.poll() is not None or _made(watcher) >= share * count
                    ),
                    'more orders',
                )
                if command.poll() is not None:
                    said = Path(log.name).read_text()[-2000:]
                    raise RuntimeError(f'submit-all ended before {victim} was killed: {said}')
                team.kill(victim)
                team.start(victim)
            if command.wait(600):
                raise RuntimeError(Path(log.name).read_text()[-2000:])
        finally:
            command.kill()
            command.wait()
        ended = time.monotonic()
        made = Counter(task.spec.labels.get('order') for task in watcher.tasks(limit=None))
        terms, counted = watcher.status().team.term, _made(watcher)
    return {
        'orders': count,
        'orders_per_second': count / (ended - began),
        'orders_per_second_after_check': count / (ended - checked),
        'orders_counted_by_leader': counted,
        'orders_lost': sum(str(number) not in made for number in range(count)),
        'orders_doubled': sum(times - 1 for times in made.values()),
        'orders_last_term': terms,
    }


def _made(team: Client) -> int:
    view = team.status().team
    ended = view.tasks_done + view.tasks_failed + view.tasks_cancelled
    return view.tasks_pending + view.tasks_awarded + view.tasks_executing + ended


def events(team: ServedTeam, kills: int) -> dict[str, float]:
    """Kill the leader and the stream's robot in turn, while tasks are submitted and cancelled.

    The stream must equal a reading of the archives afterwards, and must have the submission of
    every task that was acknowledged.
    """
    acknowledged: list[str] = []
    is_over = threading.Event()
    with Client(team.urls, token=team.token) as client:
        start = client.cursor()
        reader = StreamReader(team, start)
        work = threading.Thread(target=_work, args=(client, acknowledged, is_over))
        work.start()
        try:
            for number in range(kills):
                seen = len(reader.events)
                wait_for(lambda seen=seen: len(reader.events) > seen + 10, 'more events')
                victim = (
                    wait_for(lambda: reader.robot, 'a stream') if number % 2 else team.leader()
                )
                team.kill(victim)
                seen = len(acknowledged)
                wait_for(lambda seen=seen: len(acknowledged) > seen + 3, 'the others go on')
                team.start(victim)
                team.wait_until_whole()
        finally:
            is_over.set()
            work.join()
        last = client.submit('go_to', ['west']).id
        truth = [
            event.id
            for event in itertools.takewhile(lambda one: one.task_id != last, client.events(start))
        ]
        wait_for(lambda: any(one['task_id'] == last for one in reader.events), 'the last event')
        reader.stop()
    streamed = Counter(event['id'] for event in reader.events)
    submitted = {one['task_id'] for one in reader.events if one['kind'] == 'task_submitted'}
    return {
        'events_kills': kills,
        'events_streamed': len(reader.events),
        'events_resumptions': reader.statuses.count(200) - 1,
        'events_missed': len({*truth} - {*streamed}) + len({*acknowledged} - submitted),
        'events_repeated': sum(times - 1 for times in streamed.values()),
    }


def _work(client: Client, acknowledged: list[str], is_over: threading.Event) -> None:
    while not is_over.wait(0.03):
        with contextlib.suppress(NoTeamError, OutcomeUnknownError):
            task = client.submit('go_to', ['far'], earliest_start_in_s=3600)
            acknowledged.append(task.id)
            task.cancel()


if __name__ == '__main__':
    sys.exit(main())
