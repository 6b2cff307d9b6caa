# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One body controller in virtual time, whose senses get the readings that a test makes up."""

import cmath
import math
from contextlib import contextmanager
from dataclasses import dataclass, replace

import numpy as np
from tests.traffic.floors import hall

from muster.core.floor.config import FloorConfig
from muster.core.site.zones import Zones
from muster.core.types import Pose2D, TaskSpec
from muster.execution.authority import Authority
from muster.execution.controller import LEAST_BATTERY, MOTION_TIMEOUT_S, BodyController, Settings
from muster.execution.execution import Limits
from muster.execution.executor import SkillExecutor
from muster.execution.senses.alerts import InputAlerts
from muster.execution.senses.inputs import Setup
from muster.execution.senses.locator import stated_variance
from muster.execution.senses.ranges import RangeInputs, RangeReading, RangeSettings
from muster.execution.senses.senses import Senses
from muster.execution.skills import SkillStep, Twist2D
from muster.ros.base.robot_parameters import CLEARANCE, HIGHEST, LOAD_REACH, LOWEST
from muster.runtime.files.world_file import World

PERIOD_S = 0.1
WORLD = World.model_validate(hall(2, 1))
SETTINGS = Settings(lambda: Limits(1.0, 1.0), lambda: LEAST_BATTERY, lambda: MOTION_TIMEOUT_S)
INVALID = object()
"""The value of a reading with a body that cannot be placed."""


@dataclass(frozen=True)
class Reading:
    """A bare value stands for a reading without a stamp."""

    value: object
    stamp_s: float = 0.0
    sent_s: float = 0.0
    is_relative: bool = False
    sender: str = ''


class LoneRobot:
    """Its skill commands `wish` whenever it is fit. `drivers` make the reading of each input."""

    def __init__(self):
        self.now, self.at, self.yaw, self.wish, self.looks = 100.0, 0j, 0.0, Twist2D(0.5), False
        self.drivers = {'odom': self.odometry}

    def start(self, people=None, levels=(), **sensors):
        """Begin a new process."""
        self.alerts, self._authority = {}, Authority()
        self._connect(levels, **sensors)
        self.body.expect_people(people, WORLD)
        skills = {'walk': lambda spec, world: self}
        self.executor = SkillExecutor(
            WORLD, skills, self._authority, Zones(), floor=FloorConfig(), people=people
        )
        self.controller = BodyController('r1', self.executor, self.body, SETTINGS)
        self.controller.open()
        self.body.levels = levels

    def _connect(self, levels, required=(), mount_m=0.0, own_parts=()):
        setup = Setup(*[lambda: self.now] * 3, topic_of='/r1/{}'.format)
        body = self.body = Senses(setup)
        settings = RangeSettings(
            own_parts=own_parts,
            clearance_m=lambda: CLEARANCE.default,
            heights_m=lambda: (LOWEST.default, HIGHEST.default),
            load_reach_m=lambda: LOAD_REACH.default,
        )
        body.ranges = RangeInputs(setup, body.odometry, body.posture, settings)
        body.ranges.require(required)
        self._mount, self._input_alerts = np.eye(4), InputAlerts('r1', body)
        self._mount[2, 3] = mount_m

    def _check_inputs(self):
        for alert in self._input_alerts.check(self.executor.waits_unseeing):
            self._warn(alert)

    def _warn(self, alert):
        self.alerts[alert.code] = alert.text * alert.is_active

    def step(self, body):
        return SkillStep(self.wish, looks=self.looks)

    def say(self, name, reading):
        reading = reading if isinstance(reading, Reading) else Reading(reading)
        body, value, times = self.body, reading.value, (reading.stamp_s, reading.sent_s)
        match name:
            case _ if callable(value):
                value(body.ranges)
            case 'odom':
                variance = stated_variance([value[1], *[0.0] * 35], body.locator.variance)
                body.hear_odometry(Twist2D(), reading.stamp_s, value[0], variance)
            case 'neighbours' | 'people' if value is INVALID:
                body.detections.hear_invalid(name, (), reading.is_relative)
            case 'neighbours' | 'people':
                is_relative, sender = reading.is_relative, reading.sender
                body.detections.hear_bodies(name, value, *times, is_relative, sender=sender)
            case 'objects':
                body.detections.hear_objects(value, (), *times)
            case 'sightings':
                body.detections.hear_sightings(value, *times)
            case 'camera':
                body.detections.hear_camera(value, *times)
            case 'scan':
                body.ranges.hear_scan(value, lambda: self._mount, reading.stamp_s)
            case 'points':
                seen = RangeReading(value, np.zeros(len(value), bool), self._mount)
                body.ranges.hear(name, seen, reading.stamp_s)
            case _:
                self._say_state(name, value)

    def _say_state(self, name, value):
        body = self.body
        match name:
            case 'battery':
                body.battery.read(value, self.now)
            case 'limits':
                body.hear_limits(*value)
            case 'level':
                body.hear_level(value)
            case 'is_holding':
                body.hear_holding(value)
            case _:
                setattr(body.posture, name, value)

    def stamped(self, reading, behind_s=0.0, **more):
        reading = reading if isinstance(reading, Reading) else Reading(reading)
        return replace(reading, stamp_s=self.now - behind_s, **more)

    def odometry(self, offset=0j, variance=0.0):
        at, yaw = self.at + offset, math.remainder(self.yaw, math.tau)
        pose = Pose2D(at.real, at.imag, yaw) if cmath.isfinite(at) else None
        return self.stamped((pose, variance))

    @property
    def flaw(self):
        return self.controller.flaw()

    def walked(self, seconds):
        """Let time pass. Returns how far the body has gone [m]."""
        start, controller = self.at, self.controller
        for _ in range(round(seconds / PERIOD_S)):
            self.now += PERIOD_S
            for name, make in self.drivers.items():
                self.say(name, make())
            self._authority.renew(self.now, 3.0)
            if self.flaw:  # The coordinator takes the task from a robot that is unfit.
                self.executor.stop(self.flaw)
            elif self.executor.execution is None:
                controller.begin('task', 1, TaskSpec(kind='walk'))
            commands = controller.step(self.now, self.now)
            command = commands.output.step.command
            self.at += complex(command.vx, command.vy) * cmath.rect(PERIOD_S, self.yaw)
            self.yaw += command.wz * PERIOD_S
            self._check_inputs()
        return abs(self.at - start)

    def walks(self):
        return self.walked(2) > 0.8

    def stops(self, within_s=1.2):
        self.walked(within_s)
        return self.walked(13) == 0


@contextmanager
def lone_robot(**options):
    robot = LoneRobot()
    robot.start(**options)
    yield robot
