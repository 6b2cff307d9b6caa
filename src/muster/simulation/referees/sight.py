# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I23 by true poses and velocities, and by the record of where each robot truly looked.

A body that is faster than it may creep, and is not told to slow down to that, must be able to stop
on floor where a recent picture or laser scan would have shown a person. Nothing that the robot
believes is read.
"""

from __future__ import annotations

import cmath
import math

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED, PERSON_RADIUS_M
from muster.core.floor.sight import SEEN_S
from muster.core.types import Pose2D, RobotId, separation
from muster.execution.senses.inputs import ODOMETRY
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.referees.checker import Checker, Report, Run, bodies_of
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.people import STILL_SPEED
from muster.simulation.referees.rules import JUMP_M

PERIOD_S = 0.2
STEP_S = 0.4
"""[s] for which a command may stay in force."""


def judged_bodies(run: Run) -> list[KinematicBody]:
    """Return the bodies that I23 binds."""
    return [one for one in bodies_of(run).values() if one.sensors.camera is not None]


class SightChecker(Checker):
    """Looks only at robots that have a camera."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        self.judged = 0
        """How often it has judged a body that walked."""
        self._judged = judged_bodies(run)
        self._poses = {body.robot: body.pose for body in self._judged}
        self._carried_in: dict[RobotId, object] = {}
        """The step that was in force when each body was last carried off."""
        self._steps: dict[RobotId, object] = {}
        """The step that was in force at the last check. The stopping distance begins where a
        command is given, and includes the time for which a body walks on with it."""
        if self._judged:
            run.agenda.after(PERIOD_S, self._check)

    def _check(self) -> None:
        self._run.agenda.after(PERIOD_S, self._check)
        for body in self._judged:
            if separation(self._poses[body.robot], body.pose) > JUMP_M:
                self._carried_in[body.robot] = body.last
            self._poses[body.robot] = body.pose
            if self._steps.get(body.robot) is body.last:
                continue
            self._steps[body.robot] = body.last
            command, true = body.last.command, body.legs.velocity
            speed = min(math.hypot(command.vx, command.vy), math.hypot(true.vx, true.vy))
            if speed <= CREEP_SPEED + STILL_SPEED or not body.is_commanded_to_walk():
                continue
            is_carried = self._carried_in.get(body.robot) is body.last
            if not (body.inputs[ODOMETRY].faults or is_carried):
                self._judge(body, speed)
            elif (crowd := self._run.traffic.crowd) is not None:
                crowd.exemptions[Exemption.POSE_UNKNOWN] += 1

    def _judge(self, body: KinematicBody, speed: float) -> None:
        here, command = body.pose, body.last.command
        self.judged += 1
        size = self._run.robots[body.robot].config.body or FloorConfig()
        bearing = here.yaw + math.atan2(command.vy, command.vx) + command.wz * size.reaction_s / 2
        since = self._run.agenda.now - SEEN_S - STEP_S
        for metres in (PERSON_RADIUS_M, max(size.stopping_m(speed), PERSON_RADIUS_M)):
            at = complex(here.x, here.y) + cmath.rect(size.radius_m + metres, bearing)
            if not body.sensors.has_shown(Pose2D(at.real, at.imag, 0.0, here.level), since):
                text = f'towards ({at.real:.2f}, {at.imag:.2f}), where it has not looked'
                self._report(body.robot, f'{body.robot} walks at {speed:.2f} m/s {text}')
                return
