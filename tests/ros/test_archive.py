# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The command line finds tasks that have left the ledger of a real robot."""

from __future__ import annotations

import json
import sys
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

import pytest
from lone_body import Body
from tests import forking
from wire import RobotProcesses, Wire

from muster.ros.base import names

pytestmark = [pytest.mark.ros, pytest.mark.slow]
FORGETFUL = (
    'from muster.core.coordinator.leader import oblivion as o; '
    'o.KEPT, o.AGE_S, o.WORTH, o.LOOK_S = 1, 0.0, 1, 0.2'
)
LOSES_FIRST_ANSWERS = """
from rclpy.service import Service
def send(service, response, header, send=Service.send_response):
    if getattr(header, 'request_id', header).sequence_number == 1:
        print('lost an answer of', service.srv_name, flush=True)
    else:
        send(service, response, header)
Service.send_response = send
"""


def test_archived_tasks_are_listed_explained_and_not_done_twice(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body], team_file: Path
) -> None:
    def muster(*arguments: str) -> str:
        """Run a command while the wire keeps the body alive; returns its output."""
        command = [str(Path(sys.executable).with_name('muster')), *arguments]
        with ThreadPoolExecutor(1) as pool:
            run = pool.submit(partial(forking.run, command, capture_output=True, timeout=55))
            wire.until(run.done, f'the end of muster {arguments[0]}')
        result = run.result()
        assert result.returncode == 0, result.stderr
        assert b'warning' not in result.stderr
        return result.stdout.decode()

    robots.only('r1')
    robots.start('r1', prelude=FORGETFUL + LOSES_FIRST_ANSWERS)
    wire.until(lambda: wire.team is not None and wire.team.robots[0].is_fit, 'a fit robot')
    work = team_file.with_name('shift.yaml')
    work.write_text(
        f'title: shift\ntime_limit_s: 60\nteam: {team_file.name}\ntasks:\n'
        '  - {name: one, at: 0, kind: go_to, stops: [west]}\n'
        '  - {name: two, at: 0, kind: go_to, stops: [west]}\n'
    )
    batch = ('submit-all', str(work), '--request-id', 'alice/monday', '--json')
    first = json.loads(muster(*batch))
    muster('submit', 'go_to', 'west', '--after', 'task_0001', '--request-id', 'bob/1', '--wait')
    wire.until(lambda: 'task_0001' not in {one.id for one in wire.tasks.tasks}, 'it is gone')

    assert [task['id'] for task in first] == ['task_0001', 'task_0002']
    assert [task['id'] for task in json.loads(muster(*batch))] == ['task_0001', 'task_0002']
    listed = json.loads(muster('tasks', '--archived', '--json'))
    assert [task['state'] for task in listed] == ['DONE'] * 3
    explained = json.loads(muster('explain', 'task', 'task_0001', '--json'))
    assert explained['summary'].startswith('r1 did task_0001')
    actions = muster('tasks', '--actions')
    assert (actions.count('alice'), actions.count('bob')) == (2, 1)
    assert robots.stop('r1') == 0
    assert f'lost an answer of {names.READ_ARCHIVE}' in robots.log_file('r1').read_text()
