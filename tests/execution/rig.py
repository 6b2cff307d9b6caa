# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""An executor with a scripted skill, whose coordinator and traffic controller the test plays."""

from tests.small_sites import STREET

from muster.core.types import TaskSpec
from muster.execution.authority import Authority
from muster.execution.executor import SkillExecutor

from .body import BODY, LIMITS, Scripted, velocity, view

PERIOD_S = 0.125


class Rig:
    """The body follows its commands, unless `is_stuck`. `senses` are fields of its view."""

    def __init__(self, wish, floor=None, at=0j, world=STREET, body=BODY, options=(), **spec):
        self.at, self.yaw, self.now, self.senses, self.is_stuck = at, 0.0, 100.0, {}, False
        self.authority, self.skill = Authority(), Scripted(wish)
        skills, zones = {'work': lambda spec, world: self.skill}, world.one_at_a_time()
        self.executor = SkillExecutor(
            world, skills, self.authority, zones, floor=body, **dict(options)
        )
        if floor is not None:
            self.authority.grant_floor(floor)
        if wish is not None:
            self.executor.begin('task', 1, TaskSpec(**{'kind': 'work'} | spec), LIMITS)

    @property
    def request(self):
        return self.executor.floor_request

    @property
    def seen(self):
        return self.skill.views[-1]

    def run(self, seconds=PERIOD_S):
        """Returns the last step."""
        for _ in range(round(seconds / PERIOD_S)):
            self.now += PERIOD_S
            self.authority.renew(self.now, 1.0)
            body = view(self.at, self.yaw, now_s=self.now, **self.senses)
            self.output = self.executor.step(body, self.now)
            if not self.is_stuck:
                self.at += PERIOD_S * velocity(self.output.step.command, self.yaw)
                self.yaw += PERIOD_S * self.output.step.command.wz
        return self.output.step
