# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Real robots are saved, lose their disks, and are restored, beside one that kept its old disk."""

import hashlib
import json
import os
import shutil
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest
from muster_msgs.msg import Envelope
from sensor_msgs.msg import Image
from test_trust import has_keys
from tests import forking

from muster.cli.backup.restoring import Restoration
from muster.core.coordinator.base.wire import OLDEST_VERSION
from muster.core.types import TaskState
from muster.ros.base import qos
from muster.runtime.access.signers import Role, Signer, write_signers
from muster.runtime.access.signing_key import create_key
from muster.runtime.backup.file import reading

pytestmark = [pytest.mark.ros, pytest.mark.slow]
RED = Image(height=48, width=64, encoding='rgb8', step=192, data=bytes((255, 0, 0)) * 64 * 48)
SMALL_PIECES = 'from muster.runtime.backup import ledger_copies as c; c.PIECE_BYTES = 1000'


@pytest.fixture
def muster(wire, bodies):
    """Runs a command while the wire keeps the bodies alive, and returns its JSON."""

    def run(*arguments, succeeds=True, meanwhile=lambda: None):
        command = [str(Path(sys.executable).with_name('muster')), *map(str, arguments), '--json']
        with ThreadPoolExecutor(1) as pool:
            job = pool.submit(forking.run, command, capture_output=True, text=True, timeout=55)
            wire.until(lambda: meanwhile() or job.done(), f'the end of muster {arguments[0]}')
        result = job.result()
        assert (result.returncode == 0) == succeeds, result.stderr
        return json.loads(result.stdout) if succeeds else result.stderr

    return run


def await_task(wire, task_id, state):
    def has_state():
        return any((one.id, one.state) == (task_id, state) for one in wire.tasks.tasks)

    wire.until(lambda: wire.tasks is not None and has_state(), f'{task_id} {state.name}')


def test_a_restored_robot_waits_and_ends_when_it_hears_of_a_later_restore(
    robots, wire, muster, team_file, tmp_path
):
    robots.only('r1')
    robots.start('r1', prelude=SMALL_PIECES)
    wire.until_told('features_enabled')
    muster('submit', 'go_to', *['east', 'west'] * 4)
    assert muster('backup', tmp_path / 'file')['open_tasks'] == ['task_0001']
    robots.kill('r1')
    robots.data = tmp_path / 'new'
    with reading(tmp_path / 'file') as backup:
        plan = Restoration(backup, team_file, time.time())
        plan.write(robots.data)
    robots.start('r1')
    wire.until(lambda: {'restored_tasks', 'pose_doubted'} <= set(wire.warnings()), 'both alerts')
    await_task(wire, 'task_0001', TaskState.PENDING)

    send, notice = wire.inbox('r1'), Envelope(version=OLDEST_VERSION, team='trio', sender='r2')
    notice.kind, notice.incarnation = 'generation', 1
    wire.until(lambda: send(notice) or 'envelope_dropped' in wire.kinds(), 'its refusal')
    notice.team = f'trio@{plan.generation + 1}'
    wire.until(lambda: send(notice) or robots.has_ended('r1'), 'its end')
    assert robots.wait('r1') == os.EX_IOERR and (robots.data / 'r1' / 'superseded').exists()


@pytest.mark.soak
@pytest.mark.team
@pytest.mark.parametrize('squad', ['alpha', 'beta'])
def test_a_signed_team_is_restored_and_an_old_disk_stays_out(
    robots, wire, muster, team_file, tmp_path, monkeypatch, squad
):
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(tmp_path / 'alice.key'))
    signer = Signer(Role.ADMIN, create_key(tmp_path / 'alice.key', 'alice').public_key)
    write_signers(tmp_path / 'trio.operators', {'alice': signer})
    text = team_file.read_text().replace('r3, squad: alpha', f'r3, squad: {squad}')
    text = text.replace('[walk]}', '[walk, camera]}')
    inspect = '  inspect: {requires: [walk, camera], stops: [1, 1], duration_s: 0.2}'
    team_file.write_text(f'{text}{inspect}\noperators: trio.operators\n')
    has_keys(team_file)
    for robot in ('r1', 'r2', 'r3'):
        robots.start(robot, prelude=SMALL_PIECES)
    wire.until_told('features_enabled')
    camera = wire.node.create_publisher(Image, '/r1/camera/image_raw', qos.SENSORS)
    look = ('submit', 'inspect', 'west', '--robot', 'r1', '--parameters', '{"picture": true}')
    muster(*look, '--wait', meanwhile=lambda: camera.publish(RED))
    (site := tmp_path / 'new.yaml').write_text(
        (tmp_path / 'hall.yaml').read_text().replace('west', 'ward')
    )
    muster('site', 'apply', site)
    muster('pause')
    muster('submit', 'go_to', 'ward', '--robot', 'r1')
    robots.kill('r3')

    file, data = tmp_path / 'trio.backup', tmp_path / 'new'
    saved = muster('backup', file, '--timeout', '40')
    assert (saved['open_tasks'], saved['site_versions'], saved['result_files']) == (
        ['task_0002'],
        2,
        1,
    )
    restore = ('restore', file, '--team', team_file, '--data', data)
    assert 'still runs' in muster(*restore, succeeds=False) and not data.exists()
    for robot in ('r1', 'r2'):
        robots.kill(robot)
    muster(*restore)

    robots.start('r3')  # on its old disk
    robots.data = data
    for robot in ('r1', 'r2'):
        robots.start(robot)
    wire.until(lambda: robots.has_ended('r3'), 'the end of the robot with the old disk')
    assert robots.wait('r3') == os.EX_IOERR
    robots.data = tmp_path
    robots.start('r3')
    wire.until(lambda: robots.has_ended('r3'), 'its refusal to start again')
    assert robots.wait('r3') == os.EX_CONFIG

    robots.data = data
    if squad == 'alpha':
        shutil.rmtree(data / 'r3')  # an empty disk catches up
    robots.start('r3')

    def are_all_doubted():
        texts = (one.text for one in wire.alerts if one.code == 'pose_doubted')
        return any(all(name in text for name in ('r1', 'r2', 'r3')) for text in texts)

    wire.until(are_all_doubted, 'doubt about every position')
    wire.until(lambda: 'restored_tasks' in wire.warnings(), 'the alert about the open task')
    for robot in ('r1', 'r2', 'r3'):
        muster('locate', robot, '--confirm')
    muster('resume')
    muster('interrupt', 'task_0002', '--resume')
    await_task(wire, 'task_0002', TaskState.DONE)
    again = muster('backup', file)
    assert (again['tasks'], again['site_versions'], again['result_files']) == (2, 2, 1)
    with reading(file) as backup:
        kinds = [event.kind for one in backup.history() for event in one.events]
    story = [one for one in kinds if one in ('task_done', 'team_restored', 'task_resumed')]
    assert story == ['task_done', 'team_restored', 'task_resumed', 'task_done']

    first_site = hashlib.sha256((tmp_path / 'hall.yaml').read_bytes()).hexdigest()
    for copy in list(data.glob(f'*/sites/files/{first_site}')):
        copy.unlink()
    partial = muster('backup', file)
    assert (partial['site_versions'], partial['result_files'], len(partial['missing'])) == (
        1,
        1,
        1,
    )

    newcomer = '  - {name: r4, squad: alpha, start: [4, 0, 0], capabilities: [walk]}\nskills:'
    team_file.write_text(team_file.read_text().replace('skills:', newcomer))
    robots.start('r4', join=('r1',))
    wire.until(lambda: ('robot_joined', 'r4') in {(x.kind, x.subject) for x in wire.events}, 'r4')
