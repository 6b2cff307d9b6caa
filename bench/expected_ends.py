# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""How well robots foresee the ends of their tasks on a busy floor, in virtual time."""

from __future__ import annotations

from harness import percentile
from traffic_floor import starts, warehouse
from traffic_run import TrafficRun

from muster.core.coordinator.base.effects import Report
from muster.core.coordinator.status.expected_ends import ENDS_EXPECTED
from muster.core.types import RobotId, TaskState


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
    forecasts: dict[RobotId, list[tuple[float, dict[str, float]]]] = {}
    report_to_run = run.shared.on_report

    def hear(robot: RobotId, report: Report) -> None:
        report_to_run(robot, report)
        if report.kind == ENDS_EXPECTED:
            forecasts.setdefault(robot, []).append((run.node_time, report.data['ends']))

    run.shared.on_report = hear
    traffic.play(seconds)
    errors = []
    for task in run.ledger.tasks.values():
        if task.state is TaskState.DONE and task.started_at:
            ends = [ends for at, ends in forecasts[task.robot] if at <= task.started_at][-1]
            errors.append(abs(ends[task.id] - task.ended_at) / (task.ended_at - task.started_at))
    return {
        'eta_error': percentile(errors, 50),
        'eta_error_p90': percentile(errors, 90),
        'eta_tasks': len(errors),
        'eta_events_per_task': sum(map(len, forecasts.values())) / len(errors),
    }
