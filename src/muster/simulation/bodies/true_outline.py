# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Shows the referee of I9 what floor one body truly covers. No robot learns any of it."""

from __future__ import annotations

import cmath
import math

import numpy as np

from muster.core.floor.config import LAPSE_S, FloorConfig
from muster.core.floor.spots import as_xy
from muster.core.site.sizes import excess_m
from muster.core.types import Pose2D, RobotId
from muster.runtime.files.floor import floor_of
from muster.simulation.bodies.executor_body import Setting
from muster.simulation.bodies.legs import ROOM_M
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.outlines import LIMB_M, Outline

STOPS_S = LAPSE_S + 2.0
"""[s] from the leader's news of a fall until every robot has heard of it or has stopped."""
HEARD_S = 10.0
"""[s] of sound links within which a team must have a leader that hears a robot."""
FALLS = (1, 1j, -1, -1j)
"""A body may fall forwards, backwards or to either side, so all of these directions count."""
PROBE_M = 0.04
GRAZES_M = 0.01
"""[m] from a wall at which a body touches it. Its legs stop it there."""


class TrueOutline:
    """Of one kinematic body."""

    def __init__(self, robot: RobotId, body: FloorConfig, setting: Setting) -> None:
        self.radius_m = body.radius_m
        self.bumped_at = -math.inf
        self._robot, self._height_m = robot, body.height_m
        self._agenda, self._terrain = setting.agenda, setting.terrain
        self._crowd = setting.traffic.crowd
        self._pose: Pose2D | None = None
        self._room_m = -math.inf
        self._fell_at = self._known_at = math.inf
        if self._crowd is not None:
            self._crowd.measures(robot, body.radius_m)

    def update(self, pose: Pose2D, has_fallen: bool, permit_s: float, is_commanded: bool) -> None:
        """Call after each step.

        Parameters
        ----------
        permit_s : [s] for which the robot claims that it may still use its floor. That claim can
            make the check begin earlier than the true links do, but never later.
        is_commanded : the body has a command to walk.
        """
        if self._crowd is None:
            return
        has_moved, self._pose = pose is not self._pose, pose
        self._note_fall(has_fallen, permit_s, has_moved)
        load = self._load()
        self._crowd.outlines.carries(self._robot, load)
        if not has_moved or has_fallen:
            return
        if permit_s > 0.0 or (is_commanded and self._crowd.linked_s(self._robot) > HEARD_S):
            self._crowd.is_guided(self._robot, self._at_wall(pose, load))
        else:
            self._crowd.exemptions[Exemption.UNGUIDED] += 1

    def note_bump(self) -> None:
        """Something solid has stopped a step."""
        self.bumped_at = self._agenda.now
        if self._crowd is not None and not excess_m(self.radius_m):
            self._crowd.exemptions[Exemption.BRUSHED_WALL] += 1

    def _note_fall(self, has_fallen: bool, permit_s: float, has_moved: bool) -> None:
        """Limbs count once the leader has heard of the fall, or could have."""
        assert self._crowd is not None
        now = self._agenda.now
        if not has_fallen or has_moved:
            if self._fell_at < math.inf:
                self._crowd.outlines.lies(self._robot, (), 0.0)
            self._fell_at = self._known_at = math.inf
            return
        self._crowd.exemptions[Exemption.UNREPORTED_FALL] += self._fell_at == math.inf
        self._fell_at = min(self._fell_at, now)
        is_answered = now + permit_s - LAPSE_S > self._fell_at + 1.5
        could_be_heard = min(now - self._fell_at, self._crowd.linked_s(self._robot)) > HEARD_S
        if self._known_at == math.inf and (is_answered or could_be_heard):
            self._known_at = now
            self._agenda.after(STOPS_S, lambda: self._lie(now))

    def _lie(self, known_at: float) -> None:
        """The body reaches as far as walls let it."""
        if self._known_at != known_at or self._pose is None or self._crowd is None:
            return
        pose, metres = self._pose, np.arange(PROBE_M, self._height_m, PROBE_M)
        floor, feet, heads = floor_of(self._terrain.world, pose.level), complex(pose.x, pose.y), []
        for direction in (one * cmath.rect(1.0, pose.yaw) for one in FALLS):
            is_solid = floor.clearance(as_xy(np.asarray(feet + metres * direction))) <= 0.0
            reach_m = float(metres[is_solid][0]) if is_solid.any() else self._height_m
            heads.append(feet + max(0.0, reach_m - LIMB_M) * direction)
        caught = self._crowd.outlines.lies(self._robot, heads, self._height_m)
        self._crowd.exemptions[Exemption.UNDER_A_FALL] += caught

    def _load(self) -> Outline | None:
        parcels = self._terrain.parcels
        if not (carriers := parcels.carriers_of(self._robot)):
            return None
        name, (one, other) = parcels.held_by(self._robot), carriers.values()
        width_m = next(x.size[1] for x in self._terrain.world.parcels if x.name == name)
        ends = complex(one.x, one.y), complex(other.x, other.y)
        return Outline(f'the carried {name}', tuple(carriers), one.level, *ends, width_m / 2)

    def _at_wall(self, pose: Pose2D, load: Outline | None) -> str:
        """What has just come up against something solid. Usual bodies may brush along walls."""
        if load is None and not excess_m(self.radius_m):
            return ''
        floor = floor_of(self._terrain.world, pose.level)
        if load is not None:
            a, b = (as_xy(np.array([end])) for end in (load.a, load.b))
            if floor.line_clearance(a, b, PROBE_M)[0] < min(load.half_m, ROOM_M - GRAZES_M):
                return load.words
        before_m, self._room_m = self._room_m, floor.room_at(pose)
        is_pressing = self._room_m < min(before_m, self.radius_m + GRAZES_M)
        return self._robot if is_pressing and excess_m(self.radius_m) else ''
