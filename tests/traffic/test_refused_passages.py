# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0


"""How refusals change the route of one body."""

from muster.core.site.rules import RouteConditions
from muster.core.traffic.guide import Guide, Permit
from muster.core.types import Pose2D
from muster.runtime.files.world_file import World
from muster.runtime.site_traffic import traffic_of

from .floors import shelves


class Refused:
    """A body at the mouth of an aisle whose passage is queued."""

    def __init__(self):
        self.guide = Guide(*traffic_of(World.model_validate(shelves())))
        self.look(Pose2D(4, 1.8), Pose2D(14.5, 1.8), 0.0)

    def look(self, here, goal, now):
        permit = Permit(refused=self.guide.demand.wants)
        self.guide.update(here, [goal], here, permit, RouteConditions(), (), now)
        return sum(one.metres for one in self.guide.delays)

    def detour_m(self, until_s):
        return [self.look(Pose2D(4, 1.8), Pose2D(14.5, 1.8), at) for at in range(until_s)][-1]


def test_a_body_keeps_its_turn_while_an_aisle_drains_and_then_accepts_longer_detours():
    assert 0 < Refused().detour_m(2) == Refused().detour_m(25) < Refused().detour_m(45)


def test_a_refusal_lasts_while_the_body_walks_to_the_next_aisle():
    body = Refused()
    metres = body.detour_m(2)
    assert body.look(Pose2D(2, 4.2), Pose2D(1, 4.2), 25.0) == metres
    assert body.look(Pose2D(2, 4.2), Pose2D(1, 4.2), 60.0) == 0
