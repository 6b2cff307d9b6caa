# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Ideal robots that walk exactly along their grants, so that a minute of traffic is cheap."""

import itertools

from tests.plane import point, pose

from muster.core import kernel
from muster.core.floor import geometry
from muster.core.floor.config import FloorConfig
from muster.execution.held_floor import HeldFloor

from .desk import Desk

PERIOD_S, SPEED = 0.5, 0.6


class Rover:
    def __init__(self, at, goals, fields):
        self.at, self.goals, self.fields, self.track = at, list(goals), fields, [at]
        self.held, self.number, self.errand = HeldFloor(FloorConfig(), pose(at)), 0, []
        self.arrived_s, self.works_until = None, 0.0

    @property
    def reach_m(self):
        doubt = self.fields.get('doubt')
        return (
            self.held.room_m
            + (self.fields.get('radius_cm', 25) + 5 + (doubt.margin_cm if doubt else 0)) / 100
        )

    def step(self, grant, seconds):
        held = self.held
        if grant.number > self.number and grant.strip is not None:
            held.take(grant.strip, pose(self.at), self.at)
        self.number, self.errand = (
            grant.number,
            [point(grant.make_room_at)] if grant.make_room_at else [],
        )
        if grant.is_recalled or (grant.is_led and held.is_wide):
            held.shrink(pose(self.at))
        for at in geometry.prefix(held.line, SPEED * PERIOD_S):
            self.at = at
            held.follow(pose(at), None)
            if self.goals and abs(at - self.goals[0]) < 0.15:
                del self.goals[0]
                if not self.goals:
                    self.arrived_s, self.works_until = (
                        seconds,
                        seconds + self.fields.get('stay_s', 0),
                    )
                    held.shrink(pose(at))
                break
        self.track.append(self.at)


class Crowd(Desk):
    """Every round checks that no two robots hold floor on which they could touch."""

    def __init__(self, world, **options):
        super().__init__(world, **options)
        self.rovers, self.seconds = {}, 0.0

    def add(self, name, at, *goals, **fields):
        self.rovers[name] = Rover(at, goals, fields)
        return self.rovers[name]

    def run(self, seconds):
        with kernel.running(compiled=True):
            for _ in range(round(seconds / PERIOD_S)):
                self.now, self.seconds = self.now + PERIOD_S, self.seconds + PERIOD_S
                for name, one in self.rovers.items():
                    self._report(name, one)
                self.decide()
                for name, one in self.rovers.items():
                    one.step(self.answer(name), self.seconds)
                for a, b in itertools.combinations(self.rovers.values(), 2):
                    legs = itertools.product(
                        geometry.segments(a.held.line), geometry.segments(b.held.line)
                    )
                    assert not any(
                        geometry.is_near(*x, *y, a.reach_m + b.reach_m - 0.02) for x, y in legs
                    )

    def finish(self, within_s):
        """Returns the names of the robots that had goals, in the order of their arrival."""
        while left := {name: one.at for name, one in self.rovers.items() if one.goals}:
            assert self.seconds < within_s, left
            self.run(PERIOD_S)
        arrived = {name: one.arrived_s for name, one in self.rovers.items() if one.arrived_s}
        return sorted(arrived, key=arrived.get)

    def _report(self, name, one):
        is_idle = not (one.goals or self.seconds < one.works_until or one.fields.get('is_working'))
        ahead = one.goals or one.errand
        fields = {
            'number': one.number,
            'room_m': one.held.room_m,
            'can_make_room': is_idle,
        } | one.fields
        fields['stay_s'] = 0 if is_idle else fields.get('stay_s', 0)
        self.report(
            name, *one.held.line, goals=one.goals, path=ahead and [one.at, *ahead], **fields
        )
