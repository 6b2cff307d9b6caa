# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The command line finds tasks that have left the ledger of a real robot."""

from __future__ import annotations

import json
import subprocess
import sys
from pathlib import Path

import pytest
from wire import Body, RobotProcesses, Wire

pytestmark = [pytest.mark.ros, pytest.mark.slow]
FORGETFUL = (
    'from muster.core.coordinator.leader import oblivion as o; '
    'o.KEPT, o.AGE_S, o.WORTH, o.LOOK_S = 1, 0.0, 1, 0.2'
)


def muster(*arguments: str) -> subprocess.CompletedProcess[str]:
    command = [str(Path(sys.executable).with_name('muster')), *arguments]
    return subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)


def test_archived_tasks_are_listed_explained_and_not_done_twice(
    robots: RobotProcesses, wire: Wire, bodies: dict[str, Body], team_file: Path
) -> None:
    robots.only('r1')
    robots.start('r1', prelude=FORGETFUL)
    wire.until(lambda: wire.team is not None and wire.team.robots[0].is_fit, 'a fit robot')
    work = team_file.with_name('shift.yaml')
    work.write_text(
        f'title: shift\ntime_limit_s: 60\nteam: {team_file.name}\ntasks:\n'
        '  - {name: one, at: 0, kind: go_to, stops: [west]}\n'
        '  - {name: two, at: 0, kind: go_to, stops: [west]}\n'
    )
    for _ in range(2):
        result = muster('submit-all', str(work), '--request-id', 'alice/monday', '--json')
        assert result.returncode == 0, result.stderr
        assert 'warning' not in result.stderr
        assert [task['id'] for task in json.loads(result.stdout)] == ['task_0001', 'task_0002']
        wire.until(lambda: 'task_0001' not in {one.id for one in wire.tasks.tasks}, 'it is gone')

    assert wire.team.tasks_done == 2
    assert json.loads(muster('tasks', 'task_0001', '--json').stdout)[0]['state'] == 'DONE'
    assert 'r1 did task_0001' in muster('explain', 'task', 'task_0001').stdout
    actions = json.loads(muster('tasks', '--actions', '--json').stdout)
    assert [(one['by'], one['operation']) for one in actions] == [('alice', 'submit')] * 2
    assert robots.stop('r1') == 0
