# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The time of an HTTP stop, alone and beside the largest requests, with a real team and server."""

from __future__ import annotations

import http.client
import json
import os
import statistics
import subprocess
import sys
import tempfile
import threading
import time
import uuid
from collections.abc import Callable, Iterator
from contextlib import ExitStack, closing, contextmanager
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from muster.api import limits
from muster.client import wire

MUSTER = str(Path(sys.executable).with_name('muster'))
PATIENCE_S = 60.0
SENDERS = 2
GAP_S = 0.15
"""[s] between a release and the next stop, in which the senders get under way again."""
Post = Callable[[str, bytes], tuple[int, bytes]]


def _loads() -> dict[str, tuple[str, Callable[[], Any], int]]:
    """By name: the path, what makes the body, and the status with which it must be answered."""

    def batch(count: int, spec: dict[str, Any]) -> dict[str, Any]:
        ids = (uuid.uuid4().hex for _ in range(count))
        return {'requests': [{'type': 'check', 'request_id': x, 'spec': spec} for x in ids]}

    task = {'kind': 'go_to', 'stops': ['north_mid']}
    mission = {'steps': [task] * 200}
    places = ''.join(f'  p{n}: {{x: {n % 250}, y: {n // 250}}}\n' for n in range(20_000))
    site = {'text': f'places:\n{places}', 'dry_run': True}
    padded = b'{"dry_run": true, "text": "%s"}' % (b'\\n' * (wire.MOST_SITE_BYTES // 2 - 50))
    comment = b'{"dry_run": true, "text": "#%s"}' % (b'a' * (wire.MOST_SITE_BYTES - 100))
    return {
        'too_long': ('/tasks', lambda: task | {'stops': [1] * 300_000}, 400),
        'all_wrong': ('/tasks', lambda: task | {'stops': [1] * limits.MOST_ENTRIES}, 400),
        'missions': ('/requests?timeout_s=30', lambda: batch(100, mission), 200),
        'site': ('/site', lambda: site, 200),
        'longest_body': ('/site', lambda: padded, 200),
        'longest_line': ('/site', lambda: comment, 200),
    }


@contextmanager
def _served_team() -> Iterator[Post]:
    with ExitStack() as stack:
        folder = stack.enter_context(tempfile.TemporaryDirectory())
        environment = {**os.environ, 'XDG_RUNTIME_DIR': folder, 'XDG_CONFIG_HOME': folder}

        def start(*arguments: str) -> Any:
            command = [MUSTER, *arguments, '--json']
            process = subprocess.Popen(command, env=environment, stdout=subprocess.PIPE)
            stack.enter_context(process)
            stack.callback(process.terminate)
            assert process.stdout is not None
            return json.loads(process.stdout.readline())

        start('up', 'trio', '--runs', folder)
        address = urlsplit(start('dashboard', '--port', '0')['address'])
        token = address.fragment or _own_token(environment)
        headers = {'Authorization': f'Bearer {token}', 'Content-Type': 'application/json'}

        def post(path: str, body: bytes) -> tuple[int, bytes]:
            with closing(
                http.client.HTTPConnection('127.0.0.1', address.port, PATIENCE_S)
            ) as link:
                link.request('POST', wire.PREFIX + path, body, headers)
                answer = link.getresponse()
                return answer.status, answer.read()

        deadline = time.monotonic() + PATIENCE_S
        while post('/tasks', b'{"kind": "go_to", "stops": ["north_mid"]}')[0] != 201:
            if time.monotonic() > deadline:
                sys.exit(f'The team has not taken a task within {PATIENCE_S:g} s')
            time.sleep(GAP_S)
        yield post


def _own_token(environment: dict[str, str]) -> str:
    link = subprocess.check_output([MUSTER, 'operators', 'link'], env=environment, text=True)
    return urlsplit(link.strip()).fragment


def _stop_s(post: Post, rounds: int) -> float:
    """The median time until a stop is confirmed by all robots, and committed."""
    times = []
    for _ in range(rounds):
        time.sleep(GAP_S)
        began = time.perf_counter()
        status, answer = post('/estop', b'{}')
        times.append(time.perf_counter() - began)
        assert status == 200, answer
        assert len(json.loads(answer)['done']) == 3, answer
        post('/estop/release', b'{}')
    return statistics.median(times)


def _loaded_stop_s(
    post: Post, rounds: int, path: str, make: Callable[[], Any], status: int
) -> float:
    is_over, statuses = threading.Event(), set()

    def send() -> None:
        while not is_over.is_set():
            body = make()
            statuses.add(
                post(path, body if isinstance(body, bytes) else json.dumps(body).encode())[0]
            )

    senders = [threading.Thread(target=send) for _ in range(SENDERS)]
    for one in senders:
        one.start()
    try:
        seconds = _stop_s(post, rounds)
    finally:
        is_over.set()
        for one in senders:
            one.join()
    assert statuses == {status}, f'{path} was answered with {statuses}'
    return seconds


def stop_loaded_vs_calm(rounds: int = 5) -> dict[str, float]:
    """[s] medians of so many stops. `loaded_s` is that beside the worst kind of request."""
    with _served_team() as post:
        calm_s = _stop_s(post, rounds)
        loaded = {
            f'beside_{name}_s': _loaded_stop_s(post, rounds, *load)
            for name, load in _loads().items()
        }
    worst_s = max(loaded.values())
    return {
        'calm_s': calm_s,
        **loaded,
        'loaded_s': worst_s,
        'stop_loaded_vs_calm': worst_s - calm_s,
    }
