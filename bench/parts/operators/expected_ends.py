# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How well robots foresee the ends of their tasks on a busy floor, in virtual time."""

from __future__ import annotations

import math
from collections import Counter

from harness import percentile
from traffic_floor import starts, warehouse
from traffic_run import TrafficRun

from muster.core.coordinator.base.effects import Report
from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED
from muster.core.types import RobotId, TaskId


def eta_figures(seconds: float, robots: int = 16, seed: int = 1) -> dict[str, float]:
    """The error of the end that was published when a task started, as a share of its duration.

    The team has learned nothing at first, and every task that is done counts.
    """
    floor = warehouse(6, False)
    picks, stations = (
        [name for name in floor['places'] if name.startswith(kind)] for kind in ('pick', 'station')
    )
    traffic = TrafficRun(floor, starts(floor['bounds'][3], robots), (picks, stations), seed)
    run = traffic.run
    forecasts: dict[RobotId, dict[TaskId, float]] = {name: {} for name in run.robots}
    started: dict[TaskId, tuple[float, float]] = {}
    errors: list[float] = []
    kinds: Counter[str] = Counter()
    report_to_run = run.shared.on_report

    def hear(robot: RobotId, report: Report) -> None:
        report_to_run(robot, report)
        kinds[report.kind] += 1
        if report.kind == ENDS_EXPECTED:
            forecasts[robot] = report.data['ends']
        elif report.kind == 'task_started' and report.subject in forecasts:
            expected = forecasts[report.subject].get(report.task_id, math.inf)
            started[report.task_id] = (run.node_time, expected)
        elif report.kind == 'task_done' and report.task_id in started:
            began, expected = started.pop(report.task_id)
            errors.append(abs(expected - run.node_time) / (run.node_time - began))

    run.shared.on_report = hear
    traffic.play(seconds)
    return {
        'eta_error': percentile(errors, 50),
        'eta_error_p90': percentile(errors, 90),
        'eta_tasks': len(errors),
        'eta_events_per_task': kinds[ENDS_EXPECTED] / len(errors),
    }
