# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes robots off the network in virtual time, by where their bodies truly are."""

from __future__ import annotations

from muster.runtime.faults.failures import DEAD_SPOT
from muster.runtime.files.world_file import World
from muster.simulation.coverage import Outage, marks_of
from muster.simulation.robot import SimulatedRobot, Surroundings

LOOK_S = 0.1
IN_MARK, IN_DEAD_SPOT = 'stays in marked areas or lifts', 'stays in dead spots'
IN_GAP = 'roaming gaps'
"""What a run counts each time that a robot loses its radio."""


class Radios:
    """Those of one run. Witnesses, vehicles, doors and lifts always keep their links."""

    def __init__(self, shared: Surroundings, world: World) -> None:
        self.marks = marks_of(world)
        self.outages: list[Outage] = []
        self.unfelt: list[Outage] = []
        """Those that have not taken any robot's radio so far."""
        self._shared = shared
        self._is_looking = False
        self._update()

    def begin(self, outage: Outage) -> None:
        self.outages.append(outage)
        self.unfelt.append(outage)
        self._update()

    def end(self, outage: Outage) -> None:
        self.outages.remove(outage)
        self._update()

    def _look(self) -> None:
        self._is_looking = False
        self._update()

    def _update(self) -> None:
        shared = self._shared
        for robot in shared.robots.values():
            cause = self._cause(robot)
            if cause and robot.has_radio:
                shared.bites[cause] += 1
                robot.lose_radio()
            elif not (cause or robot.has_radio):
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
