# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells the referees which robots can truly reach a majority, whatever the robots believe."""

from __future__ import annotations

from collections.abc import Callable, Sequence

from muster.core.types import RobotId
from muster.simulation.coverage import Mark
from muster.simulation.robot import Surroundings

LOOK_S = 0.5
EDGE_M = 0.2
"""[m] that a body may walk out of a marked area before its radio returns."""


class TrueLinks:
    """Watches the processes, the disks and the network of one run."""

    def __init__(self, shared: Surroundings) -> None:
        self.changed_at = 0.0
        """When a process last started, stopped or froze, or a fault of a link began or ended."""
        self.marks: Sequence[Mark] = ()
        self.crossing: set[RobotId] = set()
        """The robots without radio in those. That is no change if the team can spare them."""
        self.on_look: Callable[[], None] = lambda: None
        self._shared = shared
        self._state: object = None
        self._linked: set[RobotId] = set()
        shared.agenda.after(LOOK_S, self._look)

    def linked_s(self, robot: RobotId) -> float:
        """[s] for which a robot has been in touch with an unchanged majority; 0 if it is not."""
        return self._shared.agenda.now - self.changed_at if robot in self._linked else 0.0

    def is_linked(self, robot: RobotId) -> bool:
        """Whether a robot runs, and has undisturbed links to a majority of each of its groups."""
        return robot in self._linked

    def _look(self) -> None:
        self._shared.agenda.after(LOOK_S, self._look)
        self.update()
        self.on_look()

    def update(self) -> None:
        """Look now, since a fault may have struck after the last look."""
        shared = self._shared
        robots, disturbed = shared.robots, self._disturbed()
        hosts = {name: x.host for name, x in robots.items() if x.host and x.takes_part}
        sound = hosts.keys() - disturbed
        # Who votes is a decision of the ledger, which the referees of Raft check.
        votes = {
            (name, group): replica.raft.membership.has_quorum(sound)
            for name in sound
            for group, replica in hosts[name].replicas.items()
            if not replica.has_left
        }
        lost = {group for (_, group), has_quorum in votes.items() if not has_quorum}
        above = {group.name for name in sound for group in robots[name].groups}
        has_top = above <= {group for _, group in votes} - lost
        self._linked = {name for name in sound if has_top and robots[name].squad not in lost}
        self.crossing = {
            name
            for name in shared.network.offline
            if any(one.covers(robots[name].body.pose, EDGE_M) for one in self.marks)
        }
        state = hosts, disturbed - self.crossing, self._linked | self.crossing
        if state != self._state:
            self._state, self.changed_at = state, shared.agenda.now

    def _disturbed(self) -> set[RobotId]:
        robots, network = self._shared.robots, self._shared.network
        if network.out_of_reach or self._shared.edited_files:
            return set(robots)
        return {
            *network.offline,
            *(name for one in network.partitions for name in one.side),
            *(name for one in network.weather for name in one.robots or robots),
            *(name for one in network.thin for name in one.robots or robots),
            *(name for one in network.deaf_links for name in (one.sender, one.listener)),
            *(name for name, one in robots.items() if any(x.sync_s for x in one.disks.values())),
        }
