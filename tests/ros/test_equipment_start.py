# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The equipment link, started as on a real robot, in a team that requires signed requests.

Neither systemd nor `ros2 launch` runs. The test starts the commands that their files describe.
"""

import os
import subprocess
import sys
from contextlib import contextmanager
from pathlib import Path

import pytest
import yaml
from lone_body import Body
from test_trust import has_keys
from tests.equipment.press import Press
from tests.launch import stand_ins
from tests.service_units import unit_command

from muster.client import Client
from muster.core.types import Pose2D, TaskState
from muster.runtime.access.signers import Role, Signer, write_signers
from muster.runtime.access.signing_key import create_key

pytestmark = [pytest.mark.ros, pytest.mark.slow]
PROGRAMS = Path(sys.executable).parent
PRESS = {
    'server': 'plc',
    'count': 'ns=2;s=Parts',
    'commands': {
        'cycle': {'write': {'ns=2;s=Request': '$number'}, 'done': {'ns=2;s=Done': '$number'}}
    },
}


def by_launch(team_file, monkeypatch):
    # Only the link is started, beside the robot that runs already.
    monkeypatch.setattr('muster.scenarios.runs.name_check.require_not_running', lambda *_: None)
    with stand_ins.installed(monkeypatch):
        _, link = stand_ins.processes('team', team=str(team_file), robot='r1')
    return [PROGRAMS / Path(link.cmd[0]).name, *link.cmd[1:]], link.environment


@contextmanager
def running(command, variables):
    with subprocess.Popen(command, env=os.environ | variables, cwd='/') as link:
        try:
            yield
            link.terminate()
            assert link.wait(30) == 0
        finally:
            link.kill()


def test_the_units_link_sends_a_command_and_the_launch_files_link_ends_it(
    robots, wire, team_file, tmp_path, monkeypatch
):
    press, key_file = Press(tmp_path), tmp_path / 'link.key'
    monkeypatch.setenv('MUSTER_OPERATOR_KEY', str(key_file))
    signer = Signer(Role.DISPATCHER, create_key(key_file, 'link').public_key)
    write_signers(tmp_path / 'operators', {'link': signer})
    mapping = {'servers': {'plc': press.entry}, 'stations': {'east': PRESS}}
    (tmp_path / 'plc.yaml').write_text(yaml.safe_dump(mapping))
    robots.only('r1')
    has_keys(team_file)
    more = 'operators: operators\nequipment: plc.yaml\nstations: {east: {reported: true}}\n'
    team_file.write_text(team_file.read_text() + more)
    Body(wire.node, 'r1', Pose2D(0.0, 0.0))
    robots.start('r1')

    with press, Client() as client:
        with running(*unit_command('muster-equipment', team_file)):
            wire.until(lambda: wire.events, 'a leader')
            step = {'kind': 'command', 'station': 'east', 'command': 'cycle'}
            task = client.submit_mission([{'kind': 'go_to', 'stops': ['west']}, step]).id
            wire.until(lambda: press['Cycles'], 'a cycle')
        press.set(finish='Done')
        with running(*by_launch(team_file, monkeypatch)):
            wire.until(lambda: client.task(task).state.is_final, 'the end of the mission')
        assert (client.task(task).state, press['Cycles']) == (TaskState.DONE, 1)
