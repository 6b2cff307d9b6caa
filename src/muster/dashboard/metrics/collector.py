# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The metrics of one dashboard server.

Counts of tasks and elections are the team's own, so every server reports the same, through changes
of leader and its own restarts. What has not been heard lately is left out, not repeated.
"""

from __future__ import annotations

import math
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from typing import get_args

from prometheus_client import CollectorRegistry, generate_latest
from prometheus_client.core import CounterMetricFamily, GaugeMetricFamily, Metric

from muster.client.team_state import TeamState
from muster.client.transport import Alert
from muster.core.coordinator.base.views import Controls, RobotView, Role, TeamView
from muster.core.coordinator.status.loads import LoadRecord
from muster.core.ledger.missions import awaits_confirmation
from muster.core.ledger.task import Task
from muster.core.types import STOPPED, RobotId, StationState, TaskState
from muster.dashboard.metrics.models import Model, Models
from muster.dashboard.metrics.tasks import TaskHistograms, ready_at

LOCATIONS = ('place', 'station', 'robot', 'vehicle', 'load', 'handed_over', 'gone', 'unknown')
Samples = Iterable[tuple[tuple[str, ...], float]]


@dataclass(frozen=True)
class _Snapshot:
    team: TeamView
    controls: Controls
    is_led: bool
    now: float
    tasks: tuple[Task, ...]
    loads: tuple[LoadRecord, ...] | None
    """None until the present leader's list has been heard."""
    robots: Mapping[RobotId, RobotView]
    ended: Mapping[str, int]
    terms: Mapping[str, int]
    waited_s: Mapping[str, float]
    models: Mapping[tuple[RobotId, str], Model]


class TeamMetrics:
    """One thread feeds it; any thread may call `text`."""

    def __init__(self) -> None:
        self._registry = CollectorRegistry()
        self._histograms = TaskHistograms(self._registry)
        self._is_shut_down = False
        """It outlasts the connection, which ends when the robots are switched off."""
        self.begin()
        self._registry.register(self)

    def begin(self) -> None:
        """With a new connection: its team may be another."""
        self.models = Models()
        self.alerts: tuple[Alert, ...] = ()
        self._histograms.begin()
        self._snapshot: _Snapshot | None = None
        self._ended = dict.fromkeys(('done', 'failed', 'cancelled'), 0)
        self._terms: dict[str, int] = {}

    def update(
        self,
        heard: TeamState,
        waited_s: Mapping[str, float],
        capacities: Mapping[RobotId, float],
    ) -> None:
        """Take the team as it is now.

        Parameters
        ----------
        waited_s : [s] that robots have waited so far, by cause.
        capacities : [J] of the robots' batteries, as far as they are known.
        """
        team, now = heard.team, heard.now
        if team is None:
            return
        self._is_shut_down = heard.controls.is_shut_down
        members = {one.robot for one in team.robots}
        robots = {name: view for name, view in heard.current_robots.items() if name in members}
        # Prometheus takes any decrease for a reset, and a new leader may lag for a moment.
        self._ended = {
            state: max(count, getattr(team, f'tasks_{state}'))
            for state, count in self._ended.items()
        }
        groups = [group for view in robots.values() for group in view.groups]
        terms = {one.group: self._terms[one.group] for one in groups if one.group in self._terms}
        for one in groups:
            if one.role is Role.LEADER:
                terms[one.group] = max(one.term, terms.get(one.group, 0))
        self._terms = terms
        self._histograms.take_tasks(heard.tasks, now)
        self._histograms.take_robots(robots, capacities)
        self._snapshot = _Snapshot(
            team=team,
            controls=heard.controls,
            is_led=heard.is_led,
            now=now,
            tasks=heard.tasks,
            loads=heard.loads if heard.loads_version[0] >= team.term else None,
            robots=robots,
            ended=self._ended,
            terms=terms,
            waited_s=dict(waited_s),
            models=self.models.current(members, heard.clock()),
        )

    def text(self) -> bytes:
        """In Prometheus's text format."""
        return generate_latest(self._registry)

    def collect(self) -> Iterator[Metric]:
        """For the registry."""
        seen = self._snapshot
        is_led = seen is not None and seen.is_led
        yield _gauge('team_up', 'Whether a leader is heard.', '', [((), is_led)])
        is_down = [((), self._is_shut_down)]
        yield _gauge('team_shut_down', 'Whether an operator has shut the team down.', '', is_down)
        raised = {(one.robot, one.code): 1 for one in self.alerts}
        yield _gauge('alert', 'An active alert.', 'robot code', [*raised.items()])
        starts = [((one.subject or one.robot, one.code), one.since) for one in self.alerts]
        yield _gauge(
            'alert_start_time_seconds', 'When an active alert began.', 'subject code', starts
        )
        if seen is None:
            return
        yield _gauge('team_info', 'The name of the team.', 'team', [((seen.team.team,), 1)])
        yield _counter('tasks_ended', 'Tasks that have ever ended.', 'state', _by(seen.ended))
        yield _counter(
            'elections', 'The Raft term of a consensus group.', 'group', _by(seen.terms)
        )
        yield _counter(
            'robot_wait_seconds', 'Time that robots have waited.', 'cause', _by(seen.waited_s)
        )
        if is_led:
            yield from _tasks(seen)
            yield from _controls(seen.controls)
            yield from _loads(seen.loads)
        yield from _consensus(seen)
        yield from _robots(seen)
        yield from _models(seen)


def _tasks(seen: _Snapshot) -> Iterator[Metric]:
    team = seen.team
    counts = {one: getattr(team, f'tasks_{one}') for one in ('pending', 'awarded', 'executing')}
    yield _gauge('tasks', 'Open tasks.', 'state', _by(counts))
    yield _gauge(
        'team_paused', 'Whether an operator has paused the team.', '', [((), bool(team.pause))]
    )
    if not seen.tasks and any(counts.values()):
        return  # The list is not followed yet.
    waits = (
        seen.now - ready_at(task)
        for task in seen.tasks
        if task.state <= TaskState.AWARDED and not task.started_at and not task.is_interrupted
    )
    yield _gauge(
        'task_longest_wait_seconds',
        'Longest wait of a task that has not started.',
        '',
        [((), max([0.0, *waits]))],
    )
    unconfirmed = sum(map(awaits_confirmation, seen.tasks))
    yield _gauge(
        'missions_unconfirmed', 'Missions that wait for a confirmation.', '', [((), unconfirmed)]
    )


def _controls(controls: Controls) -> Iterator[Metric]:
    for name, text, value in (
        ('team_evacuating', 'Whether the site is being evacuated.', controls.is_evacuating),
        ('help_requests', 'Robots that wait for a person.', len(controls.help)),
    ):
        yield _gauge(name, text, '', [((), value)])
    is_stopped = {one.name: one.is_stopped for one in controls.vehicles}
    yield _gauge(
        'vehicle_stopped', 'Whether an emergency stop holds it.', 'vehicle', _by(is_stopped)
    )
    stations = controls.stations
    states = [
        ((x.name, state), x.state == state) for x in stations for state in get_args(StationState)
    ]
    yield _gauge('station_state', 'Whether a station is in this state.', 'station state', states)
    for name, text, field in (
        ('station_loads', 'Loads in a station.', 'count'),
        ('station_capacity', 'Loads for which a station has room.', 'capacity'),
        ('station_waiting_tasks', 'Tasks that wait for a station or its group.', 'waiting'),
    ):
        known = {x.name: value for x in stations if (value := getattr(x, field)) is not None}
        yield _gauge(name, text, 'station', _by(known))


def _loads(loads: Iterable[LoadRecord] | None) -> Iterator[Metric]:
    if loads is not None:
        counts = dict.fromkeys(LOCATIONS, 0) | Counter(x.location for x in loads if x.location)
        yield _gauge('loads', "Loads in the leader's list.", 'location', _by(counts))


def _consensus(seen: _Snapshot) -> Iterator[Metric]:
    leaders = {
        group.group: (name, group)
        for name, view in seen.robots.items()
        for group in view.groups
        if group.role is Role.LEADER and group.term == seen.terms[group.group]
    }
    yield _gauge(
        'leader_info',
        'The leader of a consensus group.',
        'group robot',
        [((group, name), 1) for group, (name, _) in leaders.items()],
    )
    latencies = [
        ((name, percentile), seconds)
        for name, (_, group) in leaders.items()
        for percentile, seconds in (('50', group.commit_p50_s), ('99', group.commit_p99_s))
    ]
    yield _gauge(
        'commit_latency_seconds',
        "Of the leader's last 1024 commits.",
        'group percentile',
        latencies,
    )


def _robots(seen: _Snapshot) -> Iterator[Metric]:
    robots = seen.robots
    is_up = {one.robot: one.robot in robots for one in seen.team.robots if one.robot}
    yield _gauge('robot_up', 'Whether a robot is heard.', 'robot', _by(is_up))
    robots = {name: view for name, view in robots.items() if not view.is_witness}
    is_fit = {name: view.is_fit for name, view in robots.items()}
    yield _gauge('robot_fit', 'Whether a robot can work.', 'robot', _by(is_fit))
    is_stopped = {name: view.unfit_reason == STOPPED for name, view in robots.items()}
    yield _gauge('robot_stopped', 'Whether an emergency stop holds it.', 'robot', _by(is_stopped))
    charge = {name: view.battery for name, view in robots.items()}
    yield _gauge('robot_battery_ratio', 'State of charge.', 'robot', _by(charge))


def _models(seen: _Snapshot) -> Iterator[Metric]:
    models = seen.models.items()
    yield _gauge(
        'model_info',
        'The rung that answers.',
        'robot ladder rung',
        [((*key, one.rung), 1) for key, one in models],
    )
    for name, text, field in (
        ('model_tier', 'Position of that rung: 1 is the best, 0 means none.', 'tier'),
        ('inference_latency_seconds', 'Expected time of one inference.', 'answer_s'),
        ('inference_energy_joules', 'Estimated energy of one inference.', 'answer_j'),
    ):
        yield _gauge(
            name, text, 'robot ladder', [(key, getattr(one, field)) for key, one in models]
        )


def _by(values: Mapping[str, float]) -> Samples:
    return [((label,), value) for label, value in values.items()]


def _gauge(name: str, text: str, labels: str, samples: Samples) -> Metric:
    return _filled(GaugeMetricFamily(f'muster_{name}', text, labels=labels.split()), samples)


def _counter(name: str, text: str, labels: str, samples: Samples) -> Metric:
    return _filled(CounterMetricFamily(f'muster_{name}', text, labels=labels.split()), samples)


def _filled(family: GaugeMetricFamily | CounterMetricFamily, samples: Samples) -> Metric:
    for labels, value in samples:
        if math.isfinite(value):
            family.add_metric(labels, float(value))
    return family
