# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's own errands state their causes and raise alerts, as its tasks do (I16)."""

import json

import pytest
from tests.simulation.small_shifts import in_the_rooms, order, request
from tests.simulation.test_progress import ROOMS, alerts, send, until_alert
from tests.virtual_hall import write_hall

from muster.core.types import Outcome
from muster.core.waits import WaitKind
from muster.execution.skills import SkillStep
from muster.selftest.shifts.run import ShiftRun
from muster.selftest.shifts.shift import Event, Happening
from muster.testing import VirtualTeam

DOCKED = ROOMS | {'places': ROOMS['places'] | {'c': {'x': 0, 'y': 3, 'kind': 'dock'}}}


def team_in(folder, squads, skills=None, **more):
    file = write_hall(folder, squads, DOCKED)
    team = json.loads(file.read_text())
    team['skills']['charge'] = {}
    file.write_text(json.dumps(team | {'motion': {'charge_w': 500}} | more))
    return VirtualTeam(file, skills=skills)


def go_home(team):
    team.client.send_home('r1')


def run_low(team):
    team.inject('battery_fault', 'r1', severity=0.85)
    team.run(10)  # So long it doubts the sudden loss.


def robot(team):
    return team.client.status().robots['r1']


@pytest.mark.parametrize(('errand', 'squads'), [(go_home, 'ab'), (run_low, 'a')])
def test_an_errand_behind_a_closed_lane_keeps_one_alert_until_that_opens(tmp_path, errand, squads):
    with team_in(tmp_path, squads) as team:
        send(team, 'r1', 'desk')
        team.client.close_lane('a', 'door')
        errand(team)
        (remedy,) = until_alert(team, 'robot_stuck', 40).remedies
        for _ in range(40):
            team.run(1)
            assert robot(team).wait.kind is WaitKind.ROUTE and alerts(team)
        team.client.perform(remedy.operation, **remedy.arguments)
        team.run(60)
        assert robot(team).pose.x < 3 and not alerts(team)


class FailsToDock:
    def __init__(self, spec, world):
        pass

    def step(self, body):
        return SkillStep(outcome=Outcome.TASK_FAILED, detail='the contacts are bent')


def test_an_errand_that_keeps_failing_is_reported_at_the_time_of_the_team_file(tmp_path):
    with team_in(
        tmp_path, 'a', {'charge': FailsToDock}, progress={'other': {'alert_s': 60}}
    ) as team:
        team.inject('battery_fault', 'r1', severity=0.85)
        team.run(55)
        assert not alerts(team)
        assert 'the contacts are bent' in until_alert(team, 'robot_stuck', 30).text


def test_a_robot_sets_out_for_home_as_soon_as_the_area_in_its_way_is_removed():
    spill = Event(25.0, Happening.SPILL, {'place': 'a'})
    events = order(1.0, 'desk', 'r1'), spill, request(27.0, 'send_home', robot='r1')
    run = ShiftRun(in_the_rooms(*events, operator_s=5.0, seconds=95.0))
    result = run.run()
    assert (result.violation, result.bites['visits: robot_stuck']) == ('', 1)
    assert run.team.robots['r1'].body.pose.x < 0
