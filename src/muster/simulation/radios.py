# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes robots off the network in virtual time, by where their bodies truly are.

A robot without radio hears no teammate, request or stop, but still reaches doors and lifts. With
physics, its ROS services and its link to an MQTT broker also keep working. A run fails if its body
exceeds the bounds of docs/reference/radio.md.
"""

from __future__ import annotations

import math

from muster.core.types import RobotId
from muster.runtime.faults.failures import DEAD_SPOT
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.coverage import APPROACH_M, Outage, marks_of
from muster.simulation.referees.offline_motion import INVARIANT, Stay
from muster.simulation.robot import SimulatedRobot, Surroundings

LOOK_S = 0.1
IN_MARK, IN_DEAD_SPOT = 'stays in marked areas or lifts', 'stays in dead spots'
IN_GAP = 'roaming gaps'
"""What a run counts each time that a robot loses its radio."""


class Radios:
    """Those of one run. Witnesses, vehicles, doors and lifts always keep their links."""

    def __init__(self, shared: Surroundings, terrain: Terrain) -> None:
        self.marks = terrain.marks
        self.outages: list[Outage] = []
        self.unfelt: list[Outage] = []
        """Those that have not taken any robot's radio so far."""
        self.stays: dict[RobotId, Stay] = {}
        """Of the robots that have no radio."""
        self._shared, self._terrain = shared, terrain
        self._is_looking = False
        self._update()

    def begin(self, outage: Outage) -> None:
        self.outages.append(outage)
        self.unfelt.append(outage)
        self._update()

    def end(self, outage: Outage) -> None:
        self.outages = [one for one in self.outages if one is not outage]
        self._update()

    def _look(self) -> None:
        self._is_looking = False
        self._update()
        for name, stay in self.stays.items():
            self._check(self._shared.robots[name], stay)

    def _check(self, robot: SimulatedRobot, stay: Stay) -> None:
        """The marks are those of the robot's version of the site. Without marks and retreats, a
        robot that senses its neighbours may do non-exclusive work alone, and any in its lease."""
        body, now = robot.body, self._shared.agenda.now
        if not isinstance(body, KinematicBody) or body.executor is None:
            return
        world = body.executor.world
        marks = self.marks if world is self._terrain.world else marks_of(world)
        may_be_alone = self._terrain.shows_neighbours and not (
            marks or robot.config.radio.retreat_m
        )
        has_lease = stay.is_within(now, robot.config.membership.lease_s)
        is_free = may_be_alone and (has_lease or not (body.work and body.work.spec.exclusive))
        speed = 0.0 if is_free else math.hypot(body.legs.velocity.vx, body.legs.velocity.vy)
        near = (one for one in marks if speed and one.covers(body.pose, APPROACH_M))
        if offence := stay.offence(now, speed, near):
            self._shared.referee.fail(INVARIANT, f'{robot.name} {offence}')

    def _update(self) -> None:
        shared = self._shared
        for robot in shared.robots.values():
            cause = self._cause(robot)
            if cause and robot.has_radio:
                shared.bites[cause] += 1
                self.stays[robot.name] = Stay(shared.agenda.now, robot.config.radio.retreat_m)
                robot.lose_radio()
            elif not (cause or robot.has_radio):
                del self.stays[robot.name]
                robot.regain_radio()
        if (self.marks or self.outages) and not self._is_looking:
            self._is_looking = True
            shared.agenda.after(LOOK_S, self._look)

    def _cause(self, robot: SimulatedRobot) -> str:
        if robot.config.profile.is_witness:
            return ''
        state = robot.name, robot.body.pose, self._shared.agenda.now
        if causes := [one for one in self.outages if one.silences(*state)]:
            self.unfelt = [one for one in self.unfelt if one not in causes]
            return IN_DEAD_SPOT if causes[0].failure.failure == DEAD_SPOT else IN_GAP
        return IN_MARK if any(one.covers(robot.body.pose) for one in self.marks) else ''
