# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body that does not walk: each attempt takes a random time, and ends at its last stop.

It serves runs that are about consensus, on a site without zones, aisles or lifts.
"""

from __future__ import annotations

import json
import random
from collections.abc import Callable
from dataclasses import dataclass

from muster.core.coordinator.base.effects import StartTask, StopTask
from muster.core.coordinator.base.events import BodySensed, Event, SkillEnded, SkillProgressed
from muster.core.site.roadmap import Roadmap
from muster.core.types import Outcome, Pose2D, RobotId, TaskId
from muster.execution.fencing import Fence
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.base import (
    COMMAND_TIMEOUT_S,
    SENSE_S,
    ProcessLink,
    SimulatedBody,
    is_charge,
    is_errand,
)
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.timed import ANY_S, APPROACH_S, FAILURE_RATE, THRIFT
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.referees.referee import Referee

STOP_S = (0.02, 0.2)
"""A body on its legs does not stand still at once."""


@dataclass
class _Work:
    start: StartTask
    since: float
    lasts_s: float


class Body(SimulatedBody):
    """Performs attempts by letting time pass."""

    def __init__(
        self,
        robot: RobotId,
        pose: Pose2D,
        roadmap: Roadmap,
        agenda: Agenda,
        rng: random.Random,
        referee: Referee,
        energy: EnergyReferee,
        battery: Battery,
    ) -> None:
        super().__init__(robot, pose, agenda, referee, energy, battery)
        self._roadmap = roadmap
        self._rng = rng
        self._work: _Work | None = None
        self._fence = Fence()

    @property
    def doing(self) -> tuple[TaskId, float]:
        work = self._work
        return ('', 0.0) if work is None else (work.start.task_id, self._progress(work))

    def sense(self) -> None:
        if self._work is not None and self.unfit_reason:
            self._end(self._work, Outcome.ROBOT_FAILED, self.unfit_reason)
        self._report()
        if self._work is not None:
            self._tell_progress(self._work)
        self._agenda.after(SENSE_S, self.sense)

    def start(self, effect: StartTask) -> None:
        token = effect.task_id, effect.attempt, effect.spec.first_step
        if self._work is not None or not self._fence.admit(*token):
            self.tell(SkillEnded(effect.task_id, effect.attempt, Outcome.ROBOT_FAILED, 'refused'))
            return
        if self.has_fallen:
            self.tell(SkillEnded(effect.task_id, effect.attempt, Outcome.ROBOT_FAILED, 'fallen'))
            return
        work = _Work(effect, self._agenda.now, self._rng.uniform(*ANY_S))
        self._work = work
        self._agenda.after(0.02, lambda: self._tell_progress(work))
        if is_charge(effect):
            self._approach(work)
            return
        if not is_errand(effect):
            self._energy.work_began(self.robot, effect, self.pose, self.battery.level)
            self._referee.execution_began(self.robot, effect)
        planned_j = self._energy.joules(self.robot, self.pose, effect.spec)
        self.battery.draw(planned_j * self._rng.uniform(*THRIFT) / work.lasts_s)
        self._agenda.after(work.lasts_s, lambda: self._finish(work))

    def stop(self, effect: StopTask) -> None:
        work = self._work
        if work is not None and (work.start.task_id, work.start.attempt) == (
            effect.task_id,
            effect.attempt,
        ):
            self._agenda.after(
                self._rng.uniform(*STOP_S),
                lambda: self._end(work, Outcome.STOPPED, effect.reason),
            )

    def process_died(self) -> None:
        super().process_died()
        work, since = self._work, self._silent_since
        if work is not None and since is not None:
            self._agenda.at(since + COMMAND_TIMEOUT_S, lambda: self._miss_commands(work))

    def _halt(self) -> None:
        if self._work is not None:
            self._miss_commands(self._work)

    def process_started(
        self, tell: Callable[[Event], None], link: ProcessLink = ProcessLink()
    ) -> None:
        self._fence = Fence()
        super().process_started(tell, link)

    def fall(self) -> None:
        self.has_fallen = True
        if self._work is not None:
            self._end(self._work, Outcome.ROBOT_FAILED, 'fallen')
        self._report()

    def _approach(self, work: _Work) -> None:
        """Walk to a dock, and charge there."""
        spec = work.start.spec
        dock, until = spec.stops[0], json.loads(spec.parameters)['until']
        self._energy.charge_began(self.robot, dock.place)
        way_s = self._rng.uniform(*APPROACH_S)
        joules = self._energy.joules(self.robot, self.pose, spec)
        charge_w = self._energy.motion_of(self.robot).charge_w
        missing_s = self.battery.seconds_until(until, charge_w) + joules / charge_w
        work.lasts_s = way_s + missing_s
        has_contact = self._rng.random() >= FAILURE_RATE

        def arrive() -> None:
            if self._work is not work:
                return
            self.pose = self._roadmap.pose_of(dock) or self.pose
            if not has_contact:
                self._report()
                self._end(work, Outcome.ROBOT_FAILED, 'no contact')
                return
            self.battery.draw(-charge_w)
            self._agenda.after(missing_s, lambda: self._end(work, Outcome.SUCCEEDED, ''))

        self.battery.draw(joules / way_s)
        self._agenda.after(way_s, arrive)

    def _finish(self, work: _Work) -> None:
        if self._rng.random() < FAILURE_RATE:
            self._end(work, Outcome.TASK_FAILED, 'could not be done')
            return
        if self._work is work and work.start.spec.stops:
            self.pose = self._roadmap.pose_of(work.start.spec.stops[-1]) or self.pose
        self._report()
        self._end(work, Outcome.SUCCEEDED, '')

    def _end(self, work: _Work, outcome: Outcome, detail: str) -> None:
        if self._work is not work:
            return
        self._work = None
        self.battery.rest()
        self._note_end(work.start)
        self.tell(SkillEnded(work.start.task_id, work.start.attempt, outcome, detail))

    def _miss_commands(self, work: _Work) -> None:
        self._end(work, Outcome.ROBOT_FAILED, 'no commands came')

    def _tell_progress(self, work: _Work) -> None:
        if self._work is work:
            progress = self._progress(work)
            self.tell(SkillProgressed(work.start.task_id, work.start.attempt, progress, 'working'))

    def _progress(self, work: _Work) -> float:
        return min(1.0, (self._agenda.now - work.since) / work.lasts_s)

    def _report(self) -> None:
        self.tell(BodySensed(self._state()))
