# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Takes a majority away, recovers the team, and brings the repaired robots back.

The recovery waits until one survivor has every committed entry, and the repaired robots wait until
they can hear the survivors. Nothing may then be lost, and there may be no second team, so all
invariant checkers stay on.
"""

from __future__ import annotations

from functools import partial

from muster.core.coordinator.base.recovery import recovery_records
from muster.core.coordinator.base.replica import encode_records
from muster.core.ledger.commands import RecoverTeam
from muster.selftest.operators.turnover import is_in_a_path
from muster.simulation.faults import LostMajority
from muster.simulation.robot import SimulatedRobot, Surroundings

POLL_S = 0.25


class RepairShop:
    """Inflicts `LostMajority` on a team of one squad."""

    def __init__(self, shared: Surroundings) -> None:
        self.missing = shared.missing
        self._shared = shared

    def lose_majority(self, fault: LostMajority) -> None:
        """Stop all robots, and start the survivors on a recovered log."""
        shared = self._shared
        chosen = shared.robots[fault.survivors[0]]
        if not (
            chosen.takes_part
            and not chosen.disks[''].is_writing
            and shared.referee.has_all_committed(chosen.name, chosen.squad)
        ):
            shared.agenda.after(POLL_S, partial(self.lose_majority, fault))
            return
        assert chosen.host is not None
        last = chosen.host.coordinator.replica.raft.log.last_index
        audit = RecoverTeam(fault.survivors, last, 'the nemesis', 'a test', chosen.now().node)
        running = [one for one in shared.robots.values() if one.is_up]
        for robot in shared.robots.values():
            robot.crash()
            if robot.name not in fault.survivors:
                robot.is_away = True
                self.missing.add(robot.name)
        chosen.disks[''].records += encode_records(recovery_records(audit))
        for robot in running:
            robot.boot()
        shared.bites['teams recovered'] += 1
        shared.agenda.after(fault.lasts_s, partial(self._switch_on, fault))

    def check_at_end(self) -> None:
        """I4: repaired robots were turned away, and have joined again."""
        for name in sorted(self.missing):
            self._shared.referee.fail('I4', f'{name} does not work again after the recovery')

    def _switch_on(self, fault: LostMajority) -> None:
        shared, network = self._shared, self._shared.network
        robots = [shared.robots[name] for name in sorted(self.missing)]
        is_heard = network.is_calm and not (network.partitions or network.deaf_links)
        if not (is_heard and all(shared.robots[name].takes_part for name in fault.survivors)):
            shared.agenda.after(POLL_S, partial(self._switch_on, fault))
            return
        for robot in robots:
            if fault.are_wiped:
                robot.disks[''].records.clear()
            robot.is_away = False
            robot.boot()
            self._await_farewell(robot, fault)

    def _await_farewell(self, robot: SimulatedRobot, fault: LostMajority) -> None:
        machine = robot.coordinator
        has_parted = machine is not None and machine.replica.has_parted
        if not has_parted or robot.disks[''].is_writing or is_in_a_path(robot):
            self._shared.agenda.after(POLL_S, partial(self._await_farewell, robot, fault))
            return
        self._shared.bites['repaired robots turned away'] += 1
        robot.crash()
        robot.contacts = fault.survivors
        robot.boot()
        self._await_work(robot)

    def _await_work(self, robot: SimulatedRobot) -> None:
        machine = robot.coordinator
        if machine is not None and machine.has_lease(robot.now().steady):
            self.missing.remove(robot.name)
            self._shared.bites['repaired robots admitted'] += 1
        else:
            self._shared.agenda.after(POLL_S, partial(self._await_work, robot))
