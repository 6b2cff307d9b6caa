# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Drives skills through the real executor and the simulation's legs and hands, without a team.

The floor is open, so that a skill that would walk through a shelf is seen to do so.
"""

import math

from muster.core.coordinator.base.effects import ClearZone
from muster.core.site.zones import Zones
from muster.core.types import Pose2D, TaskSpec, separation
from muster.execution.authority import Authority
from muster.execution.execution import Limits
from muster.execution.executor import SkillExecutor
from muster.execution.skills import BodyView, SkillStep
from muster.runtime.files.world_file import World
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.legs import KinematicLegs
from muster.simulation.bodies.terrain import Terrain

PERIOD_S = 0.05
OPEN = World(name='open', bounds=(-50, -50, 50, 50), places={'middle': {'x': 0, 'y': 0}})
PATIENT = Limits(math.inf, math.inf)


class Member:
    def __init__(self, name, pose, terrain, zones):
        self.name, self.pose, self._parcels = name, pose, terrain.parcels
        self.has_fallen, self.sensed_age_s = False, 0.0
        self.legs, self.authority, self.skills = KinematicLegs(terrain), Authority(), {}
        self.executor = SkillExecutor(OPEN, self.skills, self.authority, zones)
        self.step, self.trail = SkillStep(), []
        terrain.bodies[name] = self

    @property
    def end(self):
        """How its skill ended."""
        return self.step if self.step.outcome is not None else None

    @property
    def holds(self):
        return self._parcels.held_by(self.name)

    @holds.setter
    def holds(self, parcel):
        self._parcels.release(self.name)
        if parcel:
            self._parcels.poses[parcel] = self.pose
            self._parcels.take(self.name, self.pose)


class Crew:
    """Several bodies on one floor, and the objects that they can carry."""

    def __init__(self, starts, objects=None, zones=None):
        self._terrain = terrain = Terrain(OPEN, Agenda())
        self.objects = terrain.parcels.poses
        self.objects |= {name: Pose2D(*at) for name, at in (objects or {}).items()}
        self.bodies = {
            name: Member(name, Pose2D(*at), terrain, zones or Zones())
            for name, at in starts.items()
        }
        self.now_s, self.closest_m = 0.0, math.inf

    def __getitem__(self, name):
        return self.bodies[name]

    def perform(self, name, skill):
        body = self.bodies[name]
        body.skills['tested'], body.step = lambda spec, world: skill, SkillStep()
        body.executor.begin('task', 1, TaskSpec(kind='tested'), PATIENT)
        return body

    def run(self, seconds):
        """Let time pass until all skills have ended, or for so long; returns whether they have."""
        bodies = list(self.bodies.values())
        for _ in range(math.ceil(seconds / PERIOD_S)):
            for body in bodies:
                self._step(body)
            for body in bodies:
                body.pose = body.legs.advance(body.pose, PERIOD_S)
                body.trail.append(body.pose)
                self._terrain.parcels.follow(body.name, body.pose)
            self.now_s += PERIOD_S
            gaps = (separation(a.pose, b.pose) for a in bodies for b in bodies if a is not b)
            self.closest_m = min((self.closest_m, *gaps))
            if all(body.executor.execution is None for body in bodies):
                return True
        return False

    def clearance(self, name):
        """What a body's coordinator would tell it."""
        return ClearZone('', 0)

    def view(self, name):
        body = self.bodies[name]
        return BodyView(
            *(self.now_s, body.pose, body.legs.velocity, 1.0, body.has_fallen),
            neighbours=self._terrain.neighbours(name),
            objects=self._terrain.objects(name),
            is_holding=bool(body.holds),
            sensed_age_s=body.sensed_age_s,
        )

    def _step(self, body):
        body.authority.renew(self.now_s, math.inf)
        body.authority.clear(self.clearance(body.name))
        output = body.executor.step(self.view(body.name), self.now_s)
        body.legs.command(output.step.command)
        if output.execution is not None:
            body.step = output.step
        if output.step.grip is False:
            self._terrain.parcels.release(body.name)
        elif output.step.grip:
            self._terrain.grip(body.name)
