# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Drives the real body controller in virtual time, as the ROS skills node does on a robot.

This module decides nothing about the body. It passes the coordinator's effects and the sensors'
readings to the controller and its commands to the body, and tells the invariant checkers what the
body does. Subclasses say which skills and sensors there are, and how a command moves the body.
"""

from __future__ import annotations

import abc
import math
from collections import deque
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from functools import partial
from typing import Any

import msgspec

from muster.core.coordinator.base.config import (
    AFTER_DRIVING,
    DRIVE,
    STANDING_CLEAR,
    CoordinatorConfig,
)
from muster.core.coordinator.base.effects import (
    ClearZone,
    GrantFloor,
    Reroute,
    RuleHands,
    StartTask,
    StopTask,
    SwitchSite,
    Warn,
)
from muster.core.coordinator.base.events import Event, FloorRequested, SkillEnded, SkillProgressed
from muster.core.coordinator.execution.unloading import LET_GO
from muster.core.health.handicaps import Handicap
from muster.core.site.rules import RouteConditions
from muster.core.types import ConfigurationError, Outcome, Pose2D, TaskId, TaskSpec
from muster.execution.authority import Authority
from muster.execution.controller import LEAST_BATTERY, MOTION_TIMEOUT_S, BodyController, Settings
from muster.execution.execution import Execution, Limits
from muster.execution.executor import IDLE, NotHereError, SkillExecutor, refusal
from muster.execution.results import MOST_FILES
from muster.execution.senses.alerts import InputAlerts
from muster.execution.senses.battery import BatteryReading
from muster.execution.senses.inputs import BATTERY, BODY_LIMITS, IS_FALLEN, LEVEL, ODOMETRY, Setup
from muster.execution.senses.locator import Fix, Locator
from muster.execution.senses.senses import Senses
from muster.execution.skills import SkillFactory, SkillStep, Twist2D
from muster.runtime.brake import STOPPED
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.base import (
    SENSE_S,
    ProcessLink,
    SimulatedBody,
    is_charge,
    is_errand,
)
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.inputs import Input
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.bodies.watched_skill import SkillWatch
from muster.simulation.referees.energy import EnergyReferee
from muster.simulation.referees.referee import Referee
from muster.simulation.referees.traffic import TrafficReferee

LIMITS = Limits(sensing_timeout_s=1.0, coordinator_timeout_s=1.0)
"""The defaults of the skills node."""
SETTINGS = Settings(lambda: LIMITS, lambda: LEAST_BATTERY, lambda: MOTION_TIMEOUT_S)
ALERTS_S = 1.0
"""[s] between two checks for alerts about the inputs."""
PERIOD_S = 0.1
"""[s] between two steps of the executor."""
STEADY_PERIOD_S, SLOW_SENSE_S = 0.3, 1.0
"""[s] between two steps while the command stays the same, and between two reports, on a robot
whose routine checks are slowed."""
STEADY_SPEED, STEADY_TURN = 0.02, 0.05
"""[m/s] and [rad/s] by which a command may change and still count as the same."""
CRUISING_SPEED, CRUISING_SLACK = 0.45, 5.0
"""[m/s] from which a body is not about to arrive, and the factor on those changes then."""
REACTION_S = 0.02
"""[s] from an effect of the coordinator to the next step of an idle executor."""


@dataclass(frozen=True)
class Setting:
    """What the bodies of one run share."""

    agenda: Agenda
    terrain: Terrain
    referee: Referee
    energy: EnergyReferee
    traffic: TrafficReferee
    on_ended: Callable[[StartTask, SkillStep], None] = lambda start, last: None
    """Called with the last step of every attempt."""


class ExecutorBody(SimulatedBody):
    """A body that does what its robot's `BodyController` commands."""

    def __init__(
        self, config: CoordinatorConfig, pose: Pose2D, battery: Battery, setting: Setting
    ) -> None:
        pose = config.roadmap.on_level(pose)
        super().__init__(config.me, pose, setting.agenda, setting.referee, setting.energy, battery)
        self.controller: BodyController | None = None
        self.executor: SkillExecutor | None = None
        """Both are None while the process is dead."""
        self._odometry, self._gauge = Input[tuple[Pose2D, Twist2D]](), Input[float]()
        self._fallen, self._level = Input[bool](), Input[str]()
        self._limits = Input[tuple[str, ...]]()
        self.inputs: dict[str, Input[Any]] = {
            ODOMETRY: self._odometry,
            BATTERY: self._gauge,
            IS_FALLEN: self._fallen,
            LEVEL: self._level,
            BODY_LIMITS: self._limits,
        }
        """By name, for faults to be added to."""
        self.last = IDLE
        """The step that the body is carrying out."""
        """By an operator's emergency stop, which outlives the process."""
        self.stops = 0
        """How often its emergency stop has been pressed."""
        self.result_files: deque[tuple[str, bytes]] = deque(maxlen=4 * MOST_FILES)
        """The names and contents of the newest files that its skills have made."""
        self.started_at = 0.0
        """When its newest process started."""
        self._alerts_due = 0.0
        self._saved_fix: Fix | None = None
        self._variance = 0.0
        """[m^2] that the odometry states."""
        self._last_read = -math.inf, pose
        self._saved_limits: Mapping[str, Handicap] = {}
        self._config = config
        self._is_slowed = config.poll_scale > 1.0
        self._setting = setting
        self._terrain = setting.terrain
        self._traffic = setting.traffic
        self._link = ProcessLink()
        self._authority = Authority()
        self.work: StartTask | None = None
        """The attempt under way."""
        self._occupying: StartTask | None = None
        """The attempt for which the checkers count the body as working."""
        self._ending: tuple[Execution, SkillStep] | None = None
        """An attempt that has ended, while its skill still has something running."""
        self._is_keeping_place = self._is_towed = False
        self.watch = SkillWatch()
        self._due = math.inf
        self._zones = config.zones
        """Those of the version of the site that the body works on."""
        self._zone = (pose, config.zones.at(pose))
        self._traffic.comes_to(self.robot, self._zone[1])
        self._terrain.bodies[self.robot] = self

    @property
    def unfit_reason(self) -> str:
        """As the robot judges it. Without a process, only the truth is left."""
        if self.controller is not None:
            return self.controller.flaw()
        return STOPPED if self.is_stopped else self._defect()

    @property
    def doing(self) -> tuple[TaskId, float]:
        return ('', 0.0) if self.work is None else (self.work.task_id, self.last.progress)

    @property
    def is_getting_on(self) -> bool:
        if self.work is None or self.executor is None:
            return False
        cleared = self._authority.cleared(self._link.steady()).zone
        at = self.executor.whereabouts
        is_waiting = self.executor.wait_at is not None or not self.is_commanded_to_walk()
        return at.zone in ('', cleared) or not is_waiting

    @property
    def path(self) -> tuple[Pose2D, ...]:
        return self.last.path

    def sense(self) -> None:
        self._agenda.after(SLOW_SENSE_S if self._is_slowed else SENSE_S, self.sense)
        if self._due == math.inf:
            self._step()
        self._report()
        self._check_inputs()
        if (work := self.work) is not None:
            last = self.last
            self.tell(SkillProgressed(work.task_id, work.attempt, last.progress, last.activity))

    def start(self, effect: StartTask) -> None:
        self._agenda.after(0.0, partial(self._begin, self.controller, effect))

    def stop(self, effect: StopTask) -> None:
        def stop() -> None:
            work, attempt = self.work, (effect.task_id, effect.attempt)
            if self.executor is not None and work and (work.task_id, work.attempt) == attempt:
                self.executor.stop(effect.reason or 'stopped by the coordinator')

        self._agenda.after(0.0, stop)  # after the start, if that is still on its way

    def clear(self, effect: ClearZone) -> None:
        self._authority.clear(effect)
        if self._due == math.inf:
            self._wake(REACTION_S)

    def grant_floor(self, effect: GrantFloor) -> None:
        self._authority.grant_floor(effect)
        if effect.grant is not None and effect.grant.strip is not None:
            self._traffic.granted(self.robot, effect.grant.number)
            if self._due == math.inf:
                self._wake(REACTION_S)
            elif self._is_slowed and not self.is_commanded_to_walk():
                self._wake(PERIOD_S / 2)  # the mean wait at the usual period

    def reroute(self, effect: Reroute) -> None:
        self._authority.reroute(effect)
        self._traffic.told(self.robot, effect.conditions)

    def rule_hands(self, effect: RuleHands) -> None:
        self._authority.rule_hands(effect)

    def switch_site(self, effect: SwitchSite) -> None:
        self._authority.switch_site(effect)
        self._wake(REACTION_S)

    def set_stopped(self, is_stopped: bool) -> None:
        """Press or release the emergency stop. A stopped body moves neither legs nor hands."""
        self.stops += is_stopped
        self.is_stopped = is_stopped
        self._follow_brake()
        self._step()
        self._report()

    def _follow_brake(self) -> None:
        if self.controller is not None and self.is_stopped:
            self.controller.freeze(STOPPED)
        elif self.controller is not None:
            self.controller.thaw()

    def carried_to(self, pose: Pose2D) -> None:
        """A lift has taken the body to another level."""
        self.pose = pose
        self._watch_zone()

    def process_started(
        self, tell: Callable[[Event], None], link: ProcessLink = ProcessLink()
    ) -> None:
        config = self._config
        self._halt()
        self._link = link
        self._authority.recovery, self._authority.suspends = config.recovery, True
        self._authority.asks_for_help = bool(config.help.when)
        self.executor = SkillExecutor(
            self._terrain.world,
            {kind: partial(self.watch.build, one) for kind, one in self._skills().items()},
            self._authority,
            config.zones,
            spots=config.spots,
            floor=config.body,
            max_speed=config.max_speed,
            people=config.people,
        )
        self._senses, self.started_at = self._new_senses(), self._agenda.now
        self._alerts = InputAlerts(self.robot, self._senses)
        self._senses.locator = Locator(self._senses.setup.time, self._saved_fix)
        self._senses.restore_limits(self._saved_limits)
        self._senses.follow_site(self._terrain.world)
        self.controller = BodyController(self.robot, self.executor, self._senses, SETTINGS)
        self.controller.open()
        self._follow_brake()
        self._silent_since = None
        self._step()
        super().process_started(tell, link)

    def process_died(self) -> None:
        super().process_died()
        if self.controller is not None:
            self._saved_fix = self._senses.locator.fix
            self._saved_limits = self._senses.stated_limits
        self.controller = self.executor = self.work = self._ending = None
        self._authority = Authority()
        self._terrain.building.lose(self.robot)
        self._traffic.told(self.robot, RouteConditions())

    def process_resumed(self) -> None:
        super().process_resumed()
        self._wake(REACTION_S)

    # What a subclass supplies

    @abc.abstractmethod
    def _skills(self) -> Mapping[str, SkillFactory]:
        """The skills of a new process, by task kind."""

    @abc.abstractmethod
    def _motion(self) -> tuple[Pose2D, Twist2D]:
        """The pose and the velocity that the body's odometry measures."""

    def _new_senses(self) -> Senses:
        """Return the senses of a new process."""
        return Senses(self._setup(), self.pose.level)

    def _read_surroundings(self, controller: BodyController) -> None:
        """Send the readings that only a step needs."""

    @abc.abstractmethod
    def _carry_out(self, step: SkillStep) -> float:
        """Obey a step. Returns the time [s] until the next one; infinite for a body at rest."""

    def _catch_up(self) -> None:
        """Bring the pose up to the present, before a step."""

    def _prepare(self, start: StartTask) -> TaskSpec:
        """Get ready for an attempt, and return what its skill is given."""
        return start.spec

    # The readings

    def _setup(self, has_source: Callable[[str], bool] = lambda name: True) -> Setup:
        agenda = self._agenda

        def now() -> float:
            return agenda.now

        return Setup(now, now, now, has_source=has_source)

    def _read_body(self, is_new: bool = True) -> None:
        """Send what the body tells of itself. Most reports follow a step at the same moment, when
        the pose and the charge are not new."""
        senses, now = self._senses, self._agenda.now
        known = not self.has_fallen if senses.posture.is_assumed else senses.posture.is_fallen
        self._fallen.send_state(self._hear_fallen, self.has_fallen, known, now)
        # A driver that fails to report a fall does not name it as a defect either.
        is_untold = self.has_fallen and not senses.posture.is_fallen
        senses.defect = next(iter(self.defects), '') if is_untold else self._defect()
        self._level.send_state(self._hear_level, self.pose.level, senses.odometry.pose.level, now)
        if is_new:
            self._last_read = now, self.pose
            self._odometry.send(self._hear_odometry, self._motion(), now, now)
            self._gauge.send(self._hear_battery, self.battery.reading, now, now)
        if self.lost_capabilities or senses.stated_limits or self._limits.faults:
            self._limits.send(self._hear_limits, tuple(self.lost_capabilities), now, now)

    def _hear_limits(self, lost: tuple[str, ...], stamp_s: float) -> None:
        self._senses.hear_limits('body', 1.0, lost)

    def _hear_odometry(self, motion: tuple[Pose2D, Twist2D], stamp_s: float) -> None:
        self._senses.hear_odometry(motion[1], stamp_s, motion[0], self._variance)

    def _hear_fallen(self, is_fallen: bool, stamp_s: float) -> None:
        self._senses.posture.hear_fallen(is_fallen)

    def _hear_level(self, level: str, stamp_s: float) -> None:
        self._senses.hear_level(level)

    def _hear_battery(self, charge: float, stamp_s: float) -> None:
        """A robot does not read the stamp of this message."""
        self._energy.gauge_read(self.robot, self.battery.level)
        self._senses.battery.read(BatteryReading(charge), self._agenda.now, scale=1.0)

    def _check_inputs(self) -> None:
        executor, now = self.executor, self._agenda.now
        if executor is not None and self._silent_since is None and now >= self._alerts_due:
            self._alerts_due = now + ALERTS_S
            for alert in self._alerts.check(executor.waits_unseeing):
                self._link.warn(alert)

    # The controller's loop

    def _wake(self, after_s: float) -> None:
        def ring(due: float) -> None:
            if self._due == due:
                self._step()

        due = self._agenda.now + after_s
        if due < self._due:
            self._due = due
            self._agenda.at(due, partial(ring, due))

    def _step(self) -> None:
        self._due = math.inf
        self._catch_up()
        if (controller := self.controller) is not None:  # Drivers go on while a process stalls.
            self._read_body()
            self._read_surroundings(controller)
        if controller is None or self._silent_since is not None:
            self._obey(self.last)
            return
        executor = controller.executor
        now, whereabouts = self._link.steady(), executor.whereabouts
        request = executor.floor_request
        self._authority.renew(now, self._link.lease_remaining_s(now))
        if (status := executor.building) is not None:
            self._terrain.building.show(status, now)
        commands = controller.step(now, now)
        output = commands.output
        self._terrain.building.ask(self.robot, output.needs)
        step, self._is_keeping_place = output.step, output.is_keeping_place
        if output.execution is not None:
            self._follow_work(output.execution, step)
        self._obey(step)
        # Its events are not published, because the checkers judge what the body truly does.
        for alert in commands.after:
            if isinstance(alert, Warn):
                self._link.warn(alert)
        if self._ending is not None and not self._ending[0].running:
            self._end(self._ending[1])
        elif executor.whereabouts != whereabouts:
            self._report()
        elif (newest := executor.floor_request) is not None and newest != request:
            if self._is_slowed:
                self.tell(FloorRequested(newest))
            else:
                self._report()

    def _follow_work(self, execution: Execution, step: SkillStep) -> None:
        if self.work is not None and not self._is_at_work(self.work, step):
            self._vacate()
        elif self.work is not None and self._occupying is None:
            self._occupy(self.work)  # the attempt has outlived a stall or a suspension
        if step.outcome is not None:
            execution.cancel()
            self._ending = (execution, step)

    def _obey(self, step: SkillStep) -> None:
        before, self.last = self.last, step
        period_s = self._carry_out(step)
        self._watch_zone()
        if self.work is not None and self._silent_since is None and period_s == math.inf:
            period_s = PERIOD_S
        if self._is_slowed and period_s == PERIOD_S and _is_steady(before, step):
            period_s = STEADY_PERIOD_S
        self._wake(period_s)

    def _halt(self) -> None:
        self._catch_up()
        self._vacate()
        self._obey(SkillStep(progress=self.last.progress))

    def _begin(self, controller: BodyController | None, start: StartTask) -> None:
        if controller is None or controller is not self.controller:
            return  # the process has died meanwhile
        token = start.task_id, start.attempt
        place = start.spec.first_step, start.repeat
        if self.work is not None or not controller.admit(*token, *place):
            self.tell(SkillEnded(*token, Outcome.ROBOT_FAILED, 'refused'))
            return
        self.work, self.last, is_driven = start, IDLE, start.spec.kind == DRIVE
        is_returning = not start.spec.labels.keys().isdisjoint((AFTER_DRIVING, STANDING_CLEAR))
        self.watch.begin()
        try:
            controller.begin(*token, start.spec if is_driven else self._prepare(start))
        except (ConfigurationError, NotHereError) as error:
            self._end(refusal(error))
            return
        if not (is_charge(start) or is_errand(start) or is_driven or is_returning):
            if not start.task_id.startswith(LET_GO):  # It frees the hands, perhaps to charge.
                self._energy.work_began(self.robot, start, self.pose, self.battery.level)
            self._referee.count_execution(self.robot, start)
        self._occupy(start)
        self._wake(REACTION_S)
        self.tell(SkillProgressed(*token, 0.0, 'starting'))

    def _end(self, last: SkillStep) -> None:
        work, self.work, self._ending, self.last = self.work, None, None, IDLE
        assert work is not None and last.outcome is not None
        self._vacate()
        self._setting.on_ended(work, last)
        self._report()
        if files := self._authority.results.files:
            self.result_files += files.pop().contents.items()
        result = self._authority.results.take(work.task_id, work.attempt)
        how = last.outcome, last.detail, last.trouble
        end = SkillEnded.of_skill(work.task_id, work.attempt, *how)
        self.tell(msgspec.structs.replace(end, result=result))

    def _report(self) -> None:
        if self.executor is None:
            self._motion()  # Odometry that lags has to follow the body without a process too.
            return
        self._read_body(is_new=(self._agenda.now, self.pose) != self._last_read)
        self.tell(self.executor.sensed(self._senses.report(self.unfit_reason)))

    # What the checkers are told

    def _is_at_work(self, work: StartTask, step: SkillStep) -> bool:
        """Whether the skill has run, or the body gets a command that no retreat explains."""
        if self.watch.has_worked() or step.grip or step.joints:
            return True
        if work.spec.kind == DRIVE:
            return step.outcome is None
        walks = bool(step.command.vx or step.command.vy) and not self._is_keeping_place
        return walks and not (self._config.radio.retreat_m or self._terrain.marks)

    def _occupy(self, start: StartTask) -> None:
        self._occupying = start
        if is_charge(start):
            self._energy.charge_began(self.robot, start.spec.stops[0].place)
        elif not is_errand(start):
            self._referee.works_on(self.robot, start)
            self._traffic.takes(self.robot, start.spec)

    def _vacate(self) -> None:
        start, self._occupying = self._occupying, None
        if start is not None:
            self._traffic.lays_down(self.robot)
            self._note_end(start)

    def _watch_zone(self) -> None:
        zones = self.executor.zones if self.executor is not None else self._zones
        if self.pose is not self._zone[0] or zones is not self._zones:
            self._zones, self._zone = zones, (self.pose, zones.at(self.pose))
            self._traffic.moved(self.robot, self.pose)
        zone = self._zone[1]
        self._traffic.stands(self.robot)
        guard = self.executor.guard if self.executor is not None else None
        if guard is not None:  # The last command outlasts the process for a moment.
            self._is_towed = guard.load.is_towed  # Its leader has the zone for both.
        if zone and self.is_commanded_to_walk() and not self._is_towed:
            is_retreating = bool(self._config.radio.retreat_m) and self._occupying is None
            self._traffic.walks(self.robot, zone, is_retreating)
        self._traffic.comes_to(self.robot, zone)

    def is_commanded_to_walk(self) -> bool:
        """A correction of its drift is no walk."""
        return bool(self.last.command.vx or self.last.command.vy) and not self._is_keeping_place


def _is_steady(before: SkillStep, after: SkillStep) -> bool:
    a, b = before.command, after.command
    slack = CRUISING_SLACK if min(a.vx, b.vx) >= CRUISING_SPEED else 1.0
    return (
        abs(a.vx - b.vx) + abs(a.vy - b.vy) < slack * STEADY_SPEED
        and abs(a.wz - b.wz) < slack * STEADY_TURN
        and (before.activity, before.grip) == (after.activity, after.grip)
    )
