# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The project of `muster init --job machine`, in PyBullet and against node-opcua.

The test plays the press's part sensor from the simulator's truth, and ends its cycle.
"""

import math
import time

import pytest
import yaml
from click.testing import CliRunner
from tests.equipment.press import PASSWORD, Press

from muster.cli.main import cli
from muster.client import Client
from muster.client.ros.transport import RosTransport
from muster.core.types import TaskState
from muster.runtime.files.team_file import read_team
from muster.runtime.processes.process_specs import RestartPolicy, SimulatorOptions
from muster.runtime.processes.stop_signals import StopSignals
from muster.scenarios.play.loads import SimulatedLoads
from muster.scenarios.runs.team_run import RunPlan, TeamRun, new_folder

pytestmark = [pytest.mark.ros, pytest.mark.team, pytest.mark.physics, pytest.mark.timeout(600)]
AT_PLACE_M = 0.9


def write_project(folder, port):
    command = ['init', str(folder), '--job', 'machine', '--name', 'shop']
    assert CliRunner().invoke(cli, command).exit_code == 0
    for name, old, new in (('team', '# equipment:', 'equipment:'), ('equipment', '4840', port)):
        file = folder / f'{name}.yaml'
        file.write_text(file.read_text().replace(old, str(new)))
    return folder / 'team.yaml'


def test_a_part_is_pressed_once_although_its_robot_and_the_link_die_in_the_cycle(
    tmp_path, monkeypatch
):
    monkeypatch.setenv('PRESS_PASSWORD', PASSWORD)
    monkeypatch.setenv('XDG_RUNTIME_DIR', str(tmp_path))
    press = Press(tmp_path)
    team_file = write_project(tmp_path, press.port)
    team, world = read_team(team_file)
    folder = new_folder(tmp_path)
    plan = RunPlan(team, team_file, folder, SimulatorOptions(rate=2.0), RestartPolicy(limit=0))

    def parts_at(place):
        at = world.pose_of(place)
        return [
            name
            for name, one in loads.truth.items()
            if not one.carriers and math.hypot(one.pose.x - at.x, one.pose.y - at.y) < AT_PLACE_M
        ]

    def until(condition):
        deadline = time.monotonic() + 200
        while not condition():
            assert time.monotonic() < deadline and not run.dead, (
                client.stations(),
                client.tasks(),
            )
            run.work(0.2)
            memory = press.set(Parts=len(parts_at('press')))
            assert memory['State'] != 2 or memory['Parts'] == 1, 'a cycle runs without one part'

    def link():
        return next(one.values['_link'] for one in client.stations() if one.name == 'press')

    with press, StopSignals() as stop, TeamRun(plan, stop) as run:
        loads = SimulatedLoads(run.session.node)
        run.wait_until_ready()
        client = run.keep(Client(transport=RosTransport(run.live.environment)))
        task = client.submit_mission(**yaml.safe_load((tmp_path / 'mission.yaml').read_text())).id
        until(lambda: press['Cycles'])
        part, worker, sender = parts_at('press'), client.task(task).robot, link()
        victims = {worker, f'{worker}_equipment', f'{sender}_equipment'}
        assert all(run.kill(name) for name in victims)
        until(lambda: victims.isdisjoint(run.running) and worker not in run.alive)
        until(lambda: link() not in (sender, ''))
        press.set(finish='Done')
        until(lambda: client.task(task).state.is_final)
        end = client.task(task)
        assert (end.state, end.robot != worker) == (TaskState.DONE, True), end.detail
        until(lambda: loads.time_s > end.ended_at)  # The truth comes five times a second.
        assert (press['Cycles'], press['Program']) == (1, 7)
        assert (parts_at('tray_1') + parts_at('tray_2'), parts_at('press'), len(part)) == (
            part,
            [],
            1,
        )
        assert client.result(task).values['cycle'] == {'force_kn': 41.5}
