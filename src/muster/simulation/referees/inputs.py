# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I7 for a body's inputs: one that has failed stops its robot, which says why.

It judges the inputs that a robot needs in order to walk, while they are silent, frozen or late.
The times are those of the guarantees' table of inputs, with the default timeouts. It also checks
that a restriction outlasts the silence of its source.
"""

from __future__ import annotations

from muster.core.types import RobotId
from muster.execution.senses.inputs import (
    BODY_LIMITS,
    IS_HOLDING,
    NEIGHBOURS,
    OBJECTS,
    ODOMETRY,
    PEOPLE,
    SCAN,
)
from muster.simulation.bodies.inputs import InputFault
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import Checker, Report, Run

PERIOD_S = 0.5
STOPS_S, UNFIT_S = 1.5, 3.5
"""[s] after a failure from which the body stands, and is unfit. Both allow for one slow step."""
STAMPED = (ODOMETRY, NEIGHBOURS, PEOPLE, OBJECTS, SCAN)
"""A reading without a stamp may rightly stay the same, so only these can be seen to freeze."""


class InputChecker(Checker):
    """Compares the injected faults with the commands and the fitness of each robot."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self._lost: dict[InputFault, set[str]] = {}
        """For each silence on `limits`, the capabilities that its source had taken away."""
        run.agenda.after(PERIOD_S, self._check)

    def _check(self) -> None:
        self._run.agenda.after(PERIOD_S, self._check)
        for name, body in self._bodies.items():
            for fault, (source, since) in body.input_faults.items():
                if source == BODY_LIMITS and fault.is_silent:
                    self._judge_restriction(body, fault, since)
                if self._must_be_noticed(name, fault, source, since):
                    self._judge(
                        body, source, self._run.agenda.now - since - _delay_s(body, source)
                    )

    def _judge_restriction(self, body: KinematicBody, fault: InputFault, since: float) -> None:
        robot = self._run.robots[body.robot]
        is_starting = self._run.agenda.now < body.started_at + STOPS_S
        if robot.coordinator is None or is_starting or body.limits_lifted_at >= since:
            return
        told = {*robot.coordinator.report.lost_capabilities}
        if regained := self._lost.setdefault(fault, told & {*body.lost_capabilities}) - told:
            text = f'{body.robot} has {min(regained)} again, although its source is only silent'
            self._report(body.robot, text)

    def _must_be_noticed(
        self, name: RobotId, fault: InputFault, source: str, since: float
    ) -> bool:
        robot = self._run.robots[name]
        if not robot.is_up or robot.is_stalled:
            return False
        if fault.is_silent:
            return source in (*STAMPED, IS_HOLDING)
        # A process that has never seen a stamp advance takes the driver for one without stamps.
        has_seen_stamps = self._bodies[name].started_at < since - STOPS_S
        # Late objects only slow a robot, and another clock hides a delay.
        is_late = fault.delay_s > STOPS_S and source != OBJECTS
        is_late &= not any(one.clock_behind_s for one in self._bodies[name].inputs[source].faults)
        return (fault.is_frozen or is_late) and source in STAMPED and has_seen_stamps

    def _judge(self, body: KinematicBody, source: str, failed_s: float) -> None:
        if failed_s > STOPS_S and body.is_commanded_to_walk():
            text = f'{body.robot} walks {failed_s:.1f} s after its input {source} has failed'
            self._report(body.robot, text)
        if failed_s > UNFIT_S and not body.unfit_reason:
            self._report(
                body.robot, f'{body.robot} is fit, although its input {source} has failed'
            )


def _delay_s(body: KinematicBody, source: str) -> float:
    """Readings that were under way still arrive."""
    return sum(one.delay_s for one in body.inputs[source].faults)
