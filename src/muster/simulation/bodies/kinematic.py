# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body that runs the real skills: it integrates their commands, and has hands and a battery."""

from __future__ import annotations

import json
import math
import random
from collections.abc import Callable, Mapping
from functools import partial

from msgspec.structs import replace

from muster.core.allocation.config import MotionProfile
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import StartTask
from muster.core.floor.config import FloorConfig
from muster.core.ledger.cargo import NOT_PARCELS
from muster.core.loads import CARRY, DROP, LAST_SEEN, PARCEL, PICK, capacity_of
from muster.core.types import Outcome, Pose2D, TaskSpec, separation
from muster.execution import locating
from muster.execution.controller import BodyController
from muster.execution.pilot import STANDING
from muster.execution.senses.inputs import IS_SITTING, LEVEL, SCAN
from muster.execution.senses.senses import Senses
from muster.execution.skills import Skill, SkillFactory, SkillStep, Twist2D
from muster.runtime.files.world_file import DOCK, SEAT, World
from muster.simulation.bodies.base import is_charge, is_errand
from muster.simulation.bodies.battery import Battery
from muster.simulation.bodies.charger import AT_DOCK_M, Charger
from muster.simulation.bodies.executor_body import PERIOD_S, ExecutorBody, Setting
from muster.simulation.bodies.hands import Hands
from muster.simulation.bodies.inputs import Input, InputFault
from muster.simulation.bodies.legs import KinematicLegs, Legs
from muster.simulation.bodies.odometry import Odometry
from muster.simulation.bodies.pacing import Pacing
from muster.simulation.bodies.physique import Physique
from muster.simulation.bodies.sensors import Sensors, grey_picture
from muster.simulation.bodies.stand_in import VisitStops
from muster.simulation.bodies.true_outline import TrueOutline
from muster.skills.carry_parcel import CarryParcel
from muster.skills.carry_together import CarryTogether
from muster.skills.handling.own_hands import OwnHands
from muster.skills.navigation import Navigator
from muster.skills.pick_drop import Drop, Pick
from muster.skills.routing import Router

AT_SEAT_M = 0.35
WALKING_M_S = 0.05
"""[m/s] from which a body draws its walking power."""
SETS_DOWN_S = 3.0
"""[s] without commands after which a body sets down its load."""
CAMERA = 'camera'
HANDS: Mapping[tuple[str, int], SkillFactory] = {
    (PICK, 1): Pick,
    (DROP, 0): Drop,
    (DROP, 1): Drop,
    (CARRY, 2): CarryParcel,
}
"""The skills that stand in for a user's own hands, by kind and number of stops."""


class KinematicBody(ExecutorBody):
    """Performs tasks with installed skills, and other kinds with a stand-in that walks by the
    real `Navigator`.

    Parameters
    ----------
    skills : by task kind.
    truth : the body's true speed and power; by default those of its configuration.
    odometry : how it senses its pose; by default exactly.
    legs : what moves it; by default `KinematicLegs`.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        pose: Pose2D,
        battery: Battery,
        setting: Setting,
        rng: random.Random,
        skills: Mapping[str, SkillFactory],
        truth: MotionProfile | None = None,
        legs: Legs | None = None,
        odometry: Odometry | None = None,
    ) -> None:
        super().__init__(config, pose, battery, setting)
        self._truth = truth or config.own_motion
        self.charger = Charger(battery, self._truth)
        self._physique = Physique()
        self._pacing: Pacing | None = None
        self._hands = Hands(self.robot, setting.terrain, setting.agenda)
        self._most_loads = capacity_of(config.profile.quantities)
        self.top_speed = self._physique.top_speed(self._truth.speed)
        self.legs = legs or KinematicLegs(setting.terrain, self.top_speed)
        self.period_s = PERIOD_S
        """[s] between two steps of its executor while it moves."""
        self.odometry = odometry
        self.has_scanner = self.may_wait_for_ever = False
        self._rng = rng
        self._installed = skills
        drop = skills.get(DROP)
        self._has_own_hands = isinstance(drop, OwnHands) and drop.drop is not None
        self._moved_at = setting.agenda.now
        self._is_sitting = False
        self._outline = TrueOutline(self.robot, config.body or FloorConfig(), setting)
        if isinstance(self.legs, KinematicLegs):
            self.legs.radius_m = self._outline.radius_m
        radius_m = (config.body or FloorConfig()).radius_m
        self.sensors = Sensors(self.robot, setting.terrain, radius_m, self._most_loads)
        self._sitting = Input[bool]()
        self.inputs |= {**self.sensors.inputs, IS_SITTING: self._sitting}
        self.limits_lifted_at = -math.inf
        """When an operator last ended the restrictions of silent sources."""
        self.input_faults: dict[InputFault, tuple[str, float]] = {}
        """The name of the input that each concerns, and when it began."""
        self._traffic.appears(self.robot, self.pose)

    def _defect(self) -> str:
        return super()._defect() or ('' if self.battery.level else 'its battery is empty')

    @property
    def bumped_at(self) -> float:
        """When something solid last stopped a step."""
        return self._outline.bumped_at

    def adopt(self, physique: Physique, pacing: Pacing | None = None) -> None:
        """Move like another kind of body, and at a learned pace. Call it before the run starts."""
        self._physique, self._pacing = physique, pacing
        self.top_speed = physique.top_speed(self._truth.speed)
        self.legs = KinematicLegs(self._terrain, self.top_speed, physique)
        self.legs.radius_m = self._outline.radius_m

    def locate(self, pose: Pose2D | None = None) -> None:
        """An operator tells the robot where it stands; by default, where it truly does."""
        if self.odometry is not None:
            self.odometry.offset, self.odometry.sigma_m = 0j, 0.0
        self._saved_fix = None
        if self.controller is not None:
            senses = self.controller.senses
            senses.locator.use_localiser()
            if pose is not None:
                self._read_body()
                senses.locator.locate(pose)
        self.trust_pose()

    def trust_pose(self) -> Pose2D:
        """An operator confirms the pose that the robot reports, which is returned."""
        if self.executor is not None:
            locating.trust_pose(self._senses, self.executor)
        pose = self._sensed_pose()
        fix = self._saved_fix if self.executor is None else self._senses.locator.fix
        return pose if fix is None else fix.apply(pose)

    def fail_input(self, name: str, fault: InputFault) -> Callable[[], None] | None:
        """Add a fault to an input, and return what ends it; None if the body lacks the input."""
        optional = {SCAN: self.has_scanner, LEVEL: bool(self._terrain.world.levels)}
        if not optional.get(name, self.sensors.has_input(name)):
            return None
        self.inputs[name].faults.append(fault)
        self.input_faults[fault] = name, self._agenda.now
        self._wake(self.period_s)

        def repair() -> None:
            self.inputs[name].faults.remove(fault)
            del self.input_faults[fault]

        return repair

    def carried_to(self, pose: Pose2D) -> None:
        super().carried_to(pose)
        self.legs.velocity = STANDING  # Nobody sets a body down in the middle of a stride.
        self.legs.command(STANDING)
        self._terrain.parcels.follow(self.robot, pose)

    def fall(self) -> None:
        self._catch_up()
        self.legs.velocity = STANDING
        self.legs.command(STANDING)
        self._hands.let_go()
        super().fall()

    def process_stalled(self) -> None:
        super().process_stalled()
        if not self._terrain.parcels.mishaps.handling.holds_on:
            self._if_still_silent(SETS_DOWN_S, self._hands.let_go)

    def _skills(self) -> Mapping[str, SkillFactory]:
        skills = {**dict.fromkeys(self._config.skills, self._stand_in), **self._installed}
        if self._pacing is None:
            return skills
        return {kind: partial(self._pacing.skill, one) for kind, one in skills.items()}

    def moves_loads(self, spec: TaskSpec) -> bool:
        """Return whether a task's skill is known to work the simulated hands. A stand-in does so
        only among scripted loads, so that older scenarios keep their results."""
        skill = self._installed.get(spec.kind)
        if skill is None:
            return self._terrain.parcels.is_scripted and (spec.kind, len(spec.stops)) in HANDS
        return isinstance(skill, OwnHands) or skill in (*HANDS.values(), CarryTogether)

    def _stand_in(self, spec: TaskSpec, world: World) -> Skill:
        if self.moves_loads(spec):
            given = json.loads(spec.parameters or '{}')
            known = {x: given[x] for x in (PARCEL, NOT_PARCELS, LAST_SEEN) if x in given}
            skill = HANDS[spec.kind, len(spec.stops)]
            return skill(replace(spec, parameters=json.dumps(known)), world)
        router, is_alone = Router(world), spec.robots_needed == 1
        stops = [router.pose_of(stop) for stop in spec.stops]
        work_s = self._energy.work_s(spec)
        return VisitStops(stops, lambda goal: Navigator(router, goal, is_alone), work_s)

    def _prepare(self, start: StartTask) -> TaskSpec:
        spec = self._terrain.parcels.supply(self.robot, start)
        if spec.duration_spread_s:
            work_s = self._rng.gauss(self._energy.work_s(spec), spec.duration_spread_s)
            spec = replace(spec, duration_s=max(0.1, work_s))
        if self._pacing is None:
            return spec
        is_work = not (is_charge(start) or is_errand(start))
        pace = self._pacing.begin(spec, self.pose, bool(start.spec.duration_s), is_work)
        self.top_speed = pace.top_speed
        if isinstance(self.legs, KinematicLegs):
            self.legs.top_speed = pace.top_speed
        return pace.spec

    def _end(self, last: SkillStep) -> None:
        self.watch.on_end(last)
        if last.outcome is Outcome.SUCCEEDED:
            self._terrain.parcels.take_away(self.robot)
        super()._end(last)

    def _watch_zone(self) -> None:
        super()._watch_zone()
        permit = self._authority.floor if self._silent_since is None else None
        answered_s = -math.inf if permit is None else permit.until - self._link.steady()
        self._outline.update(self.pose, self.has_fallen, answered_s, self.is_commanded_to_walk())

    def _catch_up(self) -> None:
        now = self._agenda.now
        seconds, self._moved_at = now - self._moved_at, now
        if seconds and (pose := self.legs.advance(self.pose, seconds)) is not self.pose:
            self.pose = pose
            self._terrain.parcels.follow(self.robot, pose)
            if isinstance(self.legs, KinematicLegs) and self.legs.is_blocked:
                self._outline.note_bump()

    def _sensed_pose(self) -> Pose2D:
        odometry = self.odometry
        return self.pose if odometry is None else odometry.read(self.pose, self._agenda.now)

    def _motion(self) -> tuple[Pose2D, Twist2D]:
        pose = self._sensed_pose()
        self._variance = self.odometry.sigma_m**2 if self.odometry is not None else 0.0
        return pose, self.legs.velocity

    def _hear_sitting(self, is_sitting: bool, stamp_s: float) -> None:
        self._senses.posture.is_sitting = is_sitting

    def _new_senses(self) -> Senses:
        senses = Senses(self._setup(self.sensors.has_source), self.pose.level)
        senses.describe_hands(self._most_loads, self._has_own_hands)
        self.sensors.connect(senses)
        return senses

    def _read_surroundings(self, controller: BodyController) -> None:
        senses, now, can_see = (
            controller.senses,
            self._agenda.now,
            CAMERA not in self.lost_capabilities,
        )
        senses.top_speed = self.top_speed
        self._sitting.send_state(
            self._hear_sitting, self._is_sitting, senses.posture.is_sitting, now
        )
        is_needed = self.work is not None or self.has_scanner or bool(self.input_faults)
        self.sensors.detect(now, is_needed, can_see)
        self.sensors.look(now, can_see)
        if self.has_scanner:
            self.sensors.scan(now)
        if can_see and controller.wants_picture:
            senses.hear_picture(grey_picture(), 0.0)

    def _carry_out(self, step: SkillStep) -> float:
        is_able = not self._defect()
        command = step.command if is_able else STANDING
        self.legs.command(command)
        grip = None if step.grip and not is_able else step.grip
        self._hands.command(grip, step.grip_target, self._physique.lowering_s)
        if step.sit is not None or command != STANDING:
            self._is_sitting = bool(step.sit) and self._is_at(SEAT, AT_SEAT_M)
        self.battery.draw(watts := self._power_w(step))
        self._energy.drains(
            self.robot,
            self.battery.level,
            watts > 0 and self._silent_since is None and self.executor is not None,
        )
        self._tell_crowd(step, is_able)
        # A body at rest is read too seldom for a fault of an input to have its true timing.
        is_at_rest = command == self.legs.velocity == STANDING and not self.input_faults
        return math.inf if is_at_rest else self.period_s

    def _tell_crowd(self, step: SkillStep, is_able: bool) -> None:
        if (crowd := self._traffic.crowd) is not None:
            is_at_work = self._occupying is not None and step.outcome is None
            path = step.path if is_at_work and is_able and self._waits_for_bodies() else ()
            crowd.strives(self.robot, self.pose, path, is_working=is_at_work and not step.path)

    def _waits_for_bodies(self) -> bool:
        """Whether only other robots can be what keeps the body standing: I4 covers waits for a
        zone, a lift or a leader."""
        executor = self.executor
        if (
            self.may_wait_for_ever
            or executor is None
            or executor.is_held
            or not self.is_getting_on
        ):
            return False
        permit = self._authority.floor
        return executor.wait_at is None and (permit is None or self._link.steady() < permit.until)

    def _power_w(self, step: SkillStep) -> float:
        truth, velocity, work = self._truth, self.legs.velocity, self._occupying
        is_walking = math.hypot(velocity.vx, velocity.vy, velocity.wz) > WALKING_M_S
        can_charge = bool(truth.charge_w) and not (is_walking or self.has_fallen)
        is_docked = can_charge and self._is_at(DOCK, AT_DOCK_M)
        if supplied_w := self.charger.supply(self.pose, is_docked, self._agenda.now):
            return -supplied_w
        if is_walking:
            return truth.walking_w
        skill = self._config.skills.get(work.spec.kind) if work and not step.path else None
        return truth.idle_w + (skill.power_w if skill else 0.0)

    def _is_at(self, kind: str, within_m: float) -> bool:
        return any(separation(self.pose, at) <= within_m for at in self._terrain.places_of(kind))
