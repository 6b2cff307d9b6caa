# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I19: a stop holds until it is released.

The checker knows what operators have sent, which links work, and how bodies move. It asks neither
a robot nor the ledger whether a stop is in force. A stop binds a robot

1. at once, if the robot has radio and a running process when it is sent;
2. after `PASS_ON_S` in contact with a teammate that has heard it;
3. as soon as it reaches a majority, if that has had `COMMIT_S` to record the stop.

A release of all ends only a stop of all. While a stop binds every robot, no machine may start.
"""

from __future__ import annotations

import math
from collections.abc import Sequence
from dataclasses import dataclass
from functools import partial

from muster.core.coordinator.base.effects import StartTask
from muster.core.ledger.commands import ApplyRequest, Command
from muster.core.ledger.ledger import Ledger
from muster.core.types import ReportCommand, Request, RequestId, RobotId
from muster.execution.skills import SkillStep
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import Checker, Report, Run

LOOK_S = 0.25
BRAKE_S, PASS_ON_S, COMMIT_S = 1.5, 3.0, 6.0
"""[s] in which a body comes to rest, a teammate passes a stop on, and a majority records it."""
SLACK_M = 0.1


@dataclass
class _Stop:
    """The stop of one robot, by its name or with all."""

    sent_at: float
    heard_by: set[RobotId]
    alone_at: float
    """When the robot was last out of contact with all who have heard the stop."""
    is_of_all: bool
    is_committed: bool = False
    stands_from: float = math.inf
    walked_m: float = 0.0


class StopChecker(Checker):
    """Finds bodies that walk or work while a stop binds them, and machines that start then."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self._stops: dict[tuple[RobotId, bool], _Stop] = {}
        """By robot, and whether all were stopped."""
        self._claims: dict[RequestId, bool] = {}
        """For each request to start a machine, whether all robots stood when it was first sent."""

    def stop_sent(self, robots: Sequence[RobotId], is_stopped: bool) -> None:
        run, now = self._run, self._run.agenda.now
        for name in (one for one in robots or self._bodies if one in self._bodies):
            if not is_stopped:
                self._stops.pop((name, True), None)
                if robots:
                    self._stops.pop((name, False), None)
            elif (name, not robots) not in self._stops:
                heard_by = set(filter(self._hears, run.robots))
                stop = self._stops[name, not robots] = _Stop(now, heard_by, now, not robots)
                run.agenda.after(LOOK_S, partial(self._delivered, name, stop))
        of_all = [name for name, is_of_all in self._stops if is_of_all]
        if not is_stopped and all(map(self._has_left, of_all)):
            for name in of_all:  # A stop of all ends with the release of the last member.
                del self._stops[name, True]

    def _has_left(self, name: RobotId) -> bool:
        ledger = self._run.ledger
        is_gone = not ledger.is_of_units and bool(ledger.members) and name not in ledger.members
        return is_gone or name in ledger.duty.left

    def skill_stepped(self, body: KinematicBody, work: StartTask, step: SkillStep) -> None:
        if self._stops and (stop := self._binding(body.robot)) is not None:
            self._offend(body.robot, stop, f'works on {work.task_id}')

    def requested(self, request: Request) -> None:
        if isinstance(request, ReportCommand) and request.outcome == 'sent':
            self._claims.setdefault(request.request_id, self._are_all_bound())

    def decided(self, command: Command | None, ledger: Ledger) -> None:
        request = command.request if isinstance(command, ApplyRequest) else None
        if isinstance(request, ReportCommand) and self._claims.pop(request.request_id, False):
            known = ledger.recall_request(request.request_id)
            if known is not None and known[0].accepted and self._are_all_bound():
                self._report(request.name, f'{request.name} starts while all robots are stopped')

    def _are_all_bound(self) -> bool:
        return all(self._binding(name) is not None for name in self._bodies)

    def _binding(self, name: RobotId) -> _Stop | None:
        stops = filter(None, (self._stops.get((name, False)), self._stops.get((name, True))))
        return next((stop for stop in stops if self._run.agenda.now > stop.stands_from), None)

    def _delivered(self, name: RobotId, stop: _Stop) -> None:
        stop.heard_by = set(filter(self._hears, stop.heard_by))
        if name in stop.heard_by:
            stop.stands_from = stop.sent_at + BRAKE_S
        self._look(name, stop)

    def _look(self, name: RobotId, stop: _Stop) -> None:
        if self._stops.get((name, stop.is_of_all)) is not stop:
            return
        self._run.agenda.after(LOOK_S, partial(self._look, name, stop))
        velocity = self._bodies[name].legs.velocity
        speed = math.hypot(velocity.vx, velocity.vy)
        if stop.stands_from == math.inf:
            self._follow_absent(name, stop, is_walking=bool(speed))
        elif self._run.agenda.now > stop.stands_from:
            stop.walked_m += speed * LOOK_S
            if stop.walked_m > SLACK_M:
                self._offend(name, stop, 'walks')

    def _follow_absent(self, name: RobotId, stop: _Stop, is_walking: bool) -> None:
        run, now = self._run, self._run.agenda.now
        run.links.update()
        settled_s = max(map(run.links.linked_s, stop.heard_by), default=0.0)
        stop.is_committed |= min(settled_s, now - stop.sent_at) > COMMIT_S
        if not any(self._are_in_contact(name, other) for other in stop.heard_by):
            stop.alone_at = now
        # A crossing or a retreat goes on under its old permit until the first answer arrives.
        has_permit = is_walking or run.terrain.marks or run.robots[name].config.radio.retreat_m
        work = self._bodies[name].work
        needs_lease = not has_permit and (work is None or work.spec.exclusive)
        if stop.is_committed and needs_lease and run.links.is_linked(name):
            stop.stands_from = now
        elif now - stop.alone_at > PASS_ON_S:
            stop.stands_from = now + BRAKE_S

    def _hears(self, name: RobotId) -> bool:
        robot = self._run.robots[name]
        return robot.takes_part and robot.has_radio

    def _are_in_contact(self, a: RobotId, b: RobotId) -> bool:
        network = self._run.shared.network
        is_poor = network.weather or network.thin or network.is_cut(a, b) or network.is_cut(b, a)
        return self._hears(a) and self._hears(b) and not is_poor

    def _offend(self, name: RobotId, stop: _Stop, what: str) -> None:
        self._report(
            name, f'{name} {what}, although nobody released the stop of {stop.sent_at:.1f} s'
        )
