# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The metrics as Prometheus reads them. test_steering_a_team.py has it scrape a real team."""

from __future__ import annotations

import math
import re
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import pytest
from diagnostic_msgs.msg import DiagnosticArray
from msgspec.structs import replace
from prometheus_client.parser import text_string_to_metric_families

from muster.client.transport import Alert
from muster.core.coordinator.base.views import Controls
from muster.core.coordinator.status.loads import LoadRecord
from muster.core.ledger.task import Task
from muster.core.services.vehicles.types.messages import VehicleView
from muster.core.stations import StationStatus
from muster.core.types import STOPPED, TaskSpec, TaskState
from muster.dashboard.metrics.collector import TeamMetrics
from muster.dashboard.metrics.tasks import MOST_KINDS
from muster.invariants import Record
from muster.models.selection.ladder import Rung
from muster.ros.inference.inference_node import _status
from muster.runtime.files.share import find_config
from muster.runtime.files.team_file import read_team

from . import prometheus
from .invented_team import InventedTeam
from .test_page_server import served

_, WORLD = read_team(find_config('warehouse', 'teams'))


class Watched:
    """An idle team, and its metrics."""

    def __init__(self) -> None:
        self.team = InventedTeam(WORLD, open_tasks=0)
        self.metrics = TeamMetrics()
        self.team.controls = Controls(
            stations=(
                StationStatus(name='press', state='full', count=1),
                StationStatus(name='rack'),
            ),
            vehicles=(VehicleView(name='v1', is_commanded=True, is_stopped=True),),
        )
        self.team.hear_loads((LoadRecord('tote', (), location='robot'),), (self.team.team.term, 0))
        self.update()

    def update(self, seconds: float = 0.0) -> None:
        team = self.team
        team.now += seconds
        team.team_heard_at = team.now
        team.heard_at |= dict.fromkeys(team.robots.keys() - team.silent, team.now)
        self.metrics.update(team, {'zone': 2.5}, {'g1_1': 1e6})

    def values(self, name: str, **labels: str) -> list[float]:
        families = text_string_to_metric_families(self.metrics.text().decode())
        return [
            one.value
            for family in families
            for one in family.samples
            if one.name == f'muster_{name}' and labels.items() <= one.labels.items()
        ]

    def run_model(self, rung: int) -> None:
        """Have an inference node report this rung of two."""
        rungs = (Rung('full', 0.04, 0.8), Rung('tiny', 0.01, 0.2))
        governor = SimpleNamespace(
            name=('full', 'tiny', 'safe')[rung],
            rung=rung,
            is_safe=rung == 2,
            slowness=1.0,
            flaws=(),
            ladder=SimpleNamespace(rungs=rungs),
        )
        in_charge = None
        if rung < len(rungs):
            loaded = SimpleNamespace(provider='')
            in_charge = SimpleNamespace(
                measured_s=rungs[rung].typical_s, entry=rungs[rung], loaded=loaded
            )
        memory = SimpleNamespace(hits=SimpleNamespace(wanted=0))
        respondent: Any = SimpleNamespace(governor=governor, memory=memory, in_charge=in_charge)
        message = DiagnosticArray(status=[_status('g1_1', 'sight', respondent, 1)])
        self.metrics.models.hear_diagnostics(message, self.team.now)
        self.update()


@pytest.fixture
def watched() -> Watched:
    return Watched()


def task(number: int = 1, kind: str = 'inspect', **fields: Any) -> Task:
    return Task(id=f'task_{number}', request_id='r', spec=TaskSpec(kind=kind), **fields)


def test_a_task_is_observed_once_although_a_new_leader_lags(watched: Watched) -> None:
    team = watched.team
    old = task(2, state=TaskState.DONE, started_at=5.0, ended_at=9.0)
    waiting = task(submitted_at=team.now)
    team.tasks = (old, waiting)
    watched.update(7.0)
    assert watched.values('task_longest_wait_seconds') == [7.0]
    running = replace(waiting, state=TaskState.EXECUTING, started_at=team.now)
    done = replace(running, state=TaskState.DONE, ended_at=team.now + 20)
    for listed, count in ((running, 1), (done, 2), (running, 1), (done, 2)):
        team.tasks, team.team = (old, listed), replace(team.team, tasks_done=count)
        watched.update(10.0)
    team.team = replace(team.team, tasks_done=1)
    watched.update()
    assert watched.values('tasks_ended_total', state='done') == [2]
    assert watched.values('task_wait_seconds_sum') == [7.0]
    assert watched.values('task_duration_seconds_sum') == [20.0]


def test_the_energy_of_a_task_is_what_the_battery_lost_during_it(watched: Watched) -> None:
    watched.team.tasks = (task(),)
    for task_id, battery in (
        ('', 0.9),
        ('task_1', 0.8),
        ('task_1', 0.79),
        ('charge@dock', 0.78),
        ('', 0.7),
    ):
        for robot in ('g1_1', 'g1_2'):  # The capacity of the second is not known.
            watched.team.change(robot, task_id=task_id, battery=battery)
        watched.update(1.0)
    assert watched.values('task_energy_joules_sum', kind='inspect') == [pytest.approx(20_000)]
    assert watched.values('task_energy_joules_count') == [1]


def test_what_is_not_known_is_left_out(watched: Watched) -> None:
    watched.team.change('g1_2', battery=math.nan)
    watched.team.silent.add('g1_1')
    watched.update(5.0)
    assert watched.values('robot_up') == [0, 1, 1, 1, 1]
    assert len(watched.values('robot_battery_ratio')) == 3
    assert watched.values('commit_latency_seconds') == [], 'the silent robot led'
    watched.team.now += 5
    watched.metrics.update(watched.team, {}, {})
    assert (watched.values('team_up'), watched.values('tasks')) == ([0], [])
    assert watched.values('tasks_ended_total') == [0, 0, 0]


def test_a_ladder_has_one_series_whichever_rung_answers(watched: Watched) -> None:
    for rung, tier, joules in ((0, 1, [0.8]), (1, 2, [0.2]), (2, 0, [])):
        watched.run_model(rung)
        assert watched.values('model_tier', robot='g1_1', ladder='sight') == [tier]
        assert watched.values('inference_energy_joules') == joules
        assert watched.values('model_info') == [1]
    watched.update(60.0)
    assert watched.values('model_info') == []
    data = {'ladder': 'walk', 'before': 'full', 'after': 'int8'}
    watched.metrics.models.hear(
        Record(at=0, steady=0, kind='model_changed', subject='g1_2', data=data)
    )
    watched.update()
    assert watched.values('model_info', robot='g1_2', rung='int8') == [1]


def test_kinds_of_tasks_make_a_bounded_number_of_series(watched: Watched) -> None:
    watched.team.tasks = tuple(task(n, f'"{n}\n', started_at=watched.team.now) for n in range(200))
    watched.update()
    counts = watched.values('task_wait_seconds_count')
    assert (len(counts), sum(counts)) == (MOST_KINDS + 1, 200)


def test_an_alert_has_a_series_while_it_is_active(watched: Watched) -> None:
    watched.metrics.alerts = (
        Alert(robot='g1_1', code='no_leader', text='', at=9.0, subject='g1_2', since=7.0),
    )
    assert watched.values('alert_start_time_seconds', subject='g1_2') == [7.0]
    assert watched.values('alert', robot='g1_1', code='no_leader') == [1]
    watched.metrics.alerts = ()
    assert watched.values('alert') == []


def test_the_manual_lists_every_metric_and_promtool_finds_no_fault(watched: Watched) -> None:
    watched.team.tasks = (task(started_at=watched.team.now),)
    watched.run_model(1)
    text = watched.metrics.text()
    names = set(re.findall(r'# TYPE (\w+)', text.decode()))
    manual = (Path(__file__).parents[2] / 'docs/reference/metrics.md').read_text()
    listed = set(re.findall(r'^\| `(muster_\w+)`', manual, re.MULTILINE))
    assert {name for name in names if not name.endswith('_created')} == listed
    if not prometheus.IS_INSTALLED:
        pytest.skip(prometheus.ABSENT)
    prometheus.lint(text)


def test_metrics_are_served_to_whoever_may_see_the_page() -> None:
    async def visit(client: Any) -> None:
        client.session.cookie_jar.clear()
        response = await client.get('/metrics')
        assert (response.status, response.content_type) == (200, 'text/plain')
        assert 'muster_team_up 0' in await response.text()
        foreign = await client.get('/metrics', headers={'Origin': 'http://other.invalid'})
        assert foreign.status == 403

    served(visit)


def test_stops_stations_and_loads_are_shown_while_a_leader_is_heard() -> None:
    watched = Watched()
    robots = watched.team.robots
    robots['g1_2'] = replace(robots['g1_2'], is_fit=False, unfit_reason=STOPPED)
    watched.update()
    assert watched.values('robot_stopped')[:3] == [0, 1, 0]
    assert watched.values('vehicle_stopped', vehicle='v1') == [1]
    assert watched.values('station_state', state='full') == [1, 0]
    assert watched.values('station_loads') == [1]
    assert watched.values('loads', location='robot') == [sum(watched.values('loads'))] == [1]

    watched.team.controls = Controls(is_shut_down=True)
    watched.update()
    watched.metrics.begin()
    assert (watched.values('team_shut_down'), watched.values('loads')) == ([1], [])
