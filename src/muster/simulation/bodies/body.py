# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's body: performs attempts, reports itself, falls and stands up.

It obeys a process, but it is not part of it: when the process dies or stalls, the body goes on
until its command time-out, as real ones do.
"""

from __future__ import annotations

import json
import random
from collections.abc import Callable
from dataclasses import dataclass, replace

from muster.core.coordinator.base.effects import ClearZone, Reroute, StartTask, StopTask
from muster.core.coordinator.base.events import (
    BodySensed,
    Event,
    SkillEnded,
    SkillProgressed,
    Whereabouts,
)
from muster.core.coordinator.execution.right_of_way import way_out_of
from muster.core.coordinator.execution.way_ahead import WAY_AHEAD
from muster.core.coordinator.execution.way_home import WAY_HOME
from muster.core.coordinator.planning.planner import CHARGE
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import RouteConditions
from muster.core.site.zones import Zones
from muster.core.types import Outcome, Pose2D, RobotId, RobotReport, TaskId, TaskSpec
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.aisle_feet import AisleFeet
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.feet import Feet, Trip
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.referees.referee import Referee
from muster.simulation.referees.traffic import TrafficReferee

COMMAND_TIMEOUT_S = 0.5
STOP_S = (0.02, 0.2)
"""A body on its legs does not stand still at once."""
SENSE_S = 0.4
FAILURE_RATE = 0.05
"""Share of attempts that fail through the task, and of charges that find no contact."""
APPROACH_S = (0.2, 2.0)
"""To a dock."""
ANY_S = (0.5, 8.0)
"""[s] of an attempt at whatever."""
THRIFT = (0.5, 1.0)
"""Share of the energy planned for it that an attempt really takes."""
AT_STOP_S = 5.0
"""[s] of work at a stop, before a walk of a random run is scaled to its drawn duration."""
OPEN_DOOR = 'open_door'


@dataclass
class _Work:
    start: StartTask
    since: float
    lasts_s: float

    @property
    def is_charge(self) -> bool:
        return self.start.spec.kind == CHARGE

    @property
    def is_errand(self) -> bool:
        """Out of a zone, home or ahead: nobody else's business."""
        return self.start.task_id.startswith((way_out_of(''), WAY_HOME, WAY_AHEAD))


class Body:
    """One robot's body. `tell` brings events to the process that commands it at the moment.

    Parameters
    ----------
    is_lifelike : it walks at its configured speed, works for as long as the task says, draws its
        configured power, and never fails by chance.
    """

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
        is_lifelike: bool = False,
    ) -> None:
        self.robot = robot
        self._pose = pose
        self.battery = battery
        self.has_fallen = False
        self.defects: list[str] = []
        """Reasons for which it stands and cannot work."""
        self.lost_capabilities: list[str] = []
        self._terrain = Terrain()
        self._traffic: TrafficReferee | None = None
        self.feet: Feet | None = None
        """None where the body jumps to its last stop: in random runs without zones."""
        self.tell: Callable[[Event], None] = lambda event: None
        self._roadmap = roadmap
        self._agenda = agenda
        self._rng = rng
        self._referee = referee
        self._energy = energy
        self._failure_rate = 0.0 if is_lifelike else FAILURE_RATE
        self._is_lifelike = is_lifelike
        self._work: _Work | None = None
        self._newest: dict[TaskId, tuple[int, int]] = {}
        self._silent_since: float | None = None

    @property
    def pose(self) -> Pose2D:
        return self._pose if self.feet is None else self.feet.pose

    @property
    def unfit_reason(self) -> str:
        """Why it cannot work; empty when it can."""
        if self.has_fallen:
            return 'it has fallen'
        if self._is_lifelike and self.battery.level <= 0.0:
            return 'its battery is empty'
        return self.defects[0] if self.defects else ''

    @property
    def doing(self) -> tuple[TaskId, float]:
        """The task that it is at, and its progress [0..1]; an empty id for none."""
        work = self._work
        return ('', 0.0) if work is None else (work.start.task_id, self._progress(work))

    def heed(self, zones: Zones, referee: TrafficReferee, terrain: Terrain) -> None:
        """Have the body walk along lanes, and enter zones only when it may."""
        self._traffic, self._terrain = referee, terrain
        self.feet = (Feet if referee.crowd is None else AisleFeet)(
            self.robot,
            self.pose,
            self._roadmap,
            zones,
            terrain,
            self._agenda,
            self.battery,
            referee,
            self._report,
        )
        if isinstance(self.feet, AisleFeet) and referee.crowd is not None:
            self.feet.join(referee.crowd)

    def sense(self) -> None:
        """Report the state of the body, over and over."""
        if self._work is not None and self.unfit_reason:
            self._end(self._work, Outcome.ROBOT_FAILED, self.unfit_reason)
        self._report()
        if self._work is not None:
            self._tell_progress(self._work)
        self._agenda.after(SENSE_S, self.sense)

    def start(self, effect: StartTask) -> None:
        """Begin an attempt; refused if a newer one of the task was seen, or another is under
        way."""
        goal = effect.attempt, effect.spec.first_step
        if goal <= self._newest.get(effect.task_id, (0, 0)) or self._work is not None:
            self.tell(SkillEnded(effect.task_id, effect.attempt, Outcome.ROBOT_FAILED, 'refused'))
            return
        self._newest[effect.task_id] = goal
        if self.has_fallen:
            self.tell(SkillEnded(effect.task_id, effect.attempt, Outcome.ROBOT_FAILED, 'fallen'))
            return
        work = _Work(effect, self._agenda.now, self._draw_duration(effect.spec))
        self._work = work
        self._agenda.after(0.02, lambda: self._tell_progress(work))
        if work.is_charge:
            self._approach(work)
            return
        if not work.is_errand:
            self._energy.work_began(self.robot, effect, self.pose, self.battery.level)
            self._referee.execution_began(self.robot, effect)
            if self._traffic is not None:
                self._traffic.takes(self.robot, effect.spec)
        joules = self._energy.joules(self.robot, self.pose, effect.spec) * self._rng.uniform(
            *THRIFT
        )
        self._go(work, work.lasts_s, joules, lambda: self._finish(work))

    def stop(self, effect: StopTask) -> None:
        """Come to a stop, which takes a moment."""
        work = self._work
        if work is not None and (work.start.task_id, work.start.attempt) == (
            effect.task_id,
            effect.attempt,
        ):
            self._agenda.after(
                self._rng.uniform(*STOP_S),
                lambda: self._end(work, Outcome.STOPPED, effect.reason),
            )

    def clear(self, effect: ClearZone) -> None:
        """Walk on, or stand still, where that depends on the zone."""
        if self.feet is not None:
            self.feet.clear(effect)

    def reroute(self, effect: Reroute) -> None:
        """Plan under other closed and blocked lanes, from where the body is."""
        if self.feet is not None and self._traffic is not None:
            self._traffic.told(self.robot, effect.conditions)
            self.feet.reroute(effect.conditions)

    def process_died(self) -> None:
        """Nobody commands the body any more; no later process will go on with its work."""
        self.tell = lambda event: None
        self.process_stalled()
        work, since = self._work, self._silent_since
        if work is not None and since is not None:
            self._agenda.at(since + COMMAND_TIMEOUT_S, lambda: self._miss_commands(work))

    def process_stalled(self) -> None:
        """No commands come: the body stops after its time-out, unless they come again."""
        if self._silent_since is not None:
            return
        work, since = self._work, self._agenda.now
        self._silent_since = since
        if work is not None:
            self._agenda.after(
                COMMAND_TIMEOUT_S,
                lambda: self._miss_commands(work) if self._silent_since == since else None,
            )

    def process_resumed(self) -> None:
        """Commands come again, perhaps before the body has noticed that there were none."""
        self._silent_since = None

    def process_started(self, tell: Callable[[Event], None]) -> None:
        """A new process commands the body; it has no memory of attempts."""
        self.tell = tell
        self._silent_since = None
        self._newest.clear()
        if self.feet is not None and self._traffic is not None:
            self._traffic.told(self.robot, RouteConditions())
            self.feet.forget()
        self._report()

    def fall(self) -> None:
        self.has_fallen = True
        if self._work is not None:
            self._end(self._work, Outcome.ROBOT_FAILED, 'fallen')
        self._report()

    def stand_up(self) -> None:
        self.has_fallen = False
        self._report()

    def _draw_duration(self, spec: TaskSpec) -> float:
        if not self._is_lifelike:
            return self._rng.uniform(*ANY_S)
        return self._energy.seconds(self.robot, self.pose, spec)

    def _approach(self, work: _Work) -> None:
        """Walk to a dock, and charge there."""
        spec = work.start.spec
        dock, until = spec.stops[0], json.loads(spec.parameters)['until']
        self._energy.charge_began(self.robot, dock.place)
        way_s = work.lasts_s if self._is_lifelike else self._rng.uniform(*APPROACH_S)
        joules = self._energy.joules(self.robot, self.pose, spec)
        charge_w = self._energy.motion_of(self.robot).charge_w
        missing_s = self.battery.seconds_until(until, charge_w) + joules / charge_w
        work.lasts_s = way_s + missing_s
        has_contact = self._rng.random() >= self._failure_rate

        def arrive() -> None:
            if self._work is not work:
                return
            self._pose = self._roadmap.pose_of(dock) or self._pose
            if not has_contact:
                self._report()
                self._end(work, Outcome.ROBOT_FAILED, 'no contact')
                return
            self.battery.draw(-charge_w)
            left_s = self.battery.seconds_until(until, charge_w) if self.feet else missing_s
            self._agenda.after(left_s, lambda: self._end(work, Outcome.SUCCEEDED, ''))

        self._go(work, way_s, joules, arrive)

    def _go(self, work: _Work, lasts_s: float, joules: float, then: Callable[[], None]) -> None:
        """Walk to all stops of the work, and do it."""
        watts = joules / lasts_s
        if self.feet is None:
            self.battery.draw(watts)
            self._agenda.after(lasts_s, then)
            return
        spec, motion = work.start.spec, self._energy.motion_of(self.robot)
        goals = [pose for pose in map(self._roadmap.pose_of, spec.stops) if pose is not None]

        def fail(why: str) -> None:
            self._end(work, Outcome.TASK_FAILED, why)

        if self._is_lifelike:
            work_s = 0.0 if work.is_charge or work.is_errand else self._energy.work_s(spec)
            work_s = max(0.1, self._rng.gauss(work_s, spec.duration_spread_s))
            working_w = self._energy.working_w(self.robot, spec)
            trip = Trip(goals, motion.speed, work_s, motion.walking_w, working_w, then, fail)
        else:
            work_s = AT_STOP_S * max(1, len(goals))
            trip = Trip(goals, motion.speed, work_s, watts, watts, then, fail, lasts_s)
        self.feet.go(replace(trip, may_stop_beside=spec.robots_needed > 1))

    def _finish(self, work: _Work) -> None:
        if self._rng.random() < self._failure_rate:
            self._end(work, Outcome.TASK_FAILED, 'could not be done')
            return
        if self._work is work and work.start.spec.stops:
            last = work.start.spec.stops[-1]
            self._pose = self._roadmap.pose_of(last) or self._pose
            if work.start.spec.kind == OPEN_DOOR:
                self._terrain.open_door_at(last.place)
        self._report()
        self._end(work, Outcome.SUCCEEDED, '')

    def _end(self, work: _Work, outcome: Outcome, detail: str) -> None:
        if self._work is not work:
            return
        self._work = None
        if self.feet is not None and self._traffic is not None:
            self.feet.halt()
            self._traffic.lays_down(self.robot)
        self.battery.rest()
        if work.is_charge:
            self._energy.charge_ended(self.robot, work.start.spec.stops[0].place)
        elif not work.is_errand:
            self._referee.execution_ended(self.robot, work.start)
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
        reason = self.unfit_reason
        report = RobotReport(
            pose=self.pose,
            battery=self.battery.level,
            is_fit=not reason,
            unfit_reason=reason,
            has_fallen=self.has_fallen,
            lost_capabilities=tuple(sorted(set(self.lost_capabilities))),
            obstacles=self.feet.obstacles() if self.feet is not None else (),
        )
        whereabouts = self.feet.whereabouts() if self.feet is not None else Whereabouts()
        self.tell(BodySensed(report, whereabouts))
