# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A body controller with a scripted skill, whose drivers and coordinator the test plays."""

from tests.plane import pose
from tests.small_sites import STREET

from muster.core.coordinator.base.effects import Warn
from muster.core.site.zones import Zones
from muster.core.types import TaskSpec
from muster.execution.authority import Authority
from muster.execution.controller import BodyController, Settings
from muster.execution.executor import SkillExecutor
from muster.execution.senses.alerts import InputAlerts
from muster.execution.senses.inputs import Setup
from muster.execution.senses.senses import Senses

from .body import BODY, LIMITS, STANDS, Scripted, velocity, walk

PERIOD_S = 0.125
SETTINGS = Settings(lambda: LIMITS, least_battery=lambda: 0.03, motion_timeout_s=lambda: 5.0)


class Robot:
    """Each of its `drivers` sends a reading before each step. The body follows its commands,
    unless `is_stuck`, and begins an attempt whenever it is fit and `has_work`."""

    def __init__(self, wish=None, levels=(), world=STREET, people=None, **setup):
        self.now, self.at, self.yaw, self.lease_s = 100.0, 0j, 0.0, 1.0
        self.is_stuck, self.has_work, self.attempts = False, True, 0
        self.events, self.alerts, self.steps = [], {}, []
        self.authority, self.skill = Authority(), Scripted(wish or walk())
        self.authority.suspends = True
        clocks = [lambda: self.now] * 3
        self.senses = Senses(Setup(*clocks, topic_of='/r1/{}'.format, **setup), levels=levels)
        self.seen, self._inputs = self.senses.detections, InputAlerts('r1', self.senses)
        skills = {'work': lambda spec, world: self.skill}
        self.executor = SkillExecutor(
            world, skills, self.authority, Zones(), floor=BODY, people=people
        )
        self.controller = BodyController('r1', self.executor, self.senses, SETTINGS)
        self.controller.open()
        self.drivers = {'odom': self.odometry}

    def odometry(self, behind_s=0.0):
        self.senses.odometry.hear(pose(self.at, self.yaw), STANDS, self.now - behind_s)

    @property
    def flaw(self):
        return self.controller.flaw()

    @property
    def view(self):
        return self.senses.view(self.now)

    @property
    def kinds(self):
        return [one.kind for one in self.events]

    def walked(self, seconds=PERIOD_S):
        """Let time pass, and return how far the body has gone [m]."""
        start = self.at
        for _ in range(round(seconds / PERIOD_S)):
            self.now += PERIOD_S
            for send in self.drivers.values():
                send()
            self.authority.renew(self.now, self.lease_s)
            self._coordinate()
            self._step()
        return abs(self.at - start)

    def walks(self):
        return self.walked(2) > 0.9

    def stops(self, within_s=1.125):
        self.walked(within_s)
        return self.walked(13) == 0

    def _coordinate(self):
        if self.flaw and self.executor.execution and not self.controller.frozen_by:
            self.executor.stop(self.flaw)
        elif self.has_work and not self.flaw and self.controller.admit('task', self.attempts + 1):
            self.attempts += 1
            self.events.append(self.controller.begin('task', self.attempts, TaskSpec(kind='work')))

    def _step(self):
        self.commands = commands = self.controller.step(self.now, self.now)
        found = self._inputs.check(self.executor.waits_unseeing)
        for one in (*commands.before, *commands.after, *found):
            if not isinstance(one, Warn):
                self.events.append(one)
            elif one.is_active:
                self.alerts[one.code] = one
            else:
                del self.alerts[one.code]
        self.steps.append(step := commands.output.step)
        if not self.is_stuck:
            self.at += PERIOD_S * velocity(step.command, self.yaw)
            self.yaw += PERIOD_S * step.command.wz
