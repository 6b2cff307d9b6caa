# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Injects the faults of maintenance: wiped disks, restored backups and mixed releases."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import partial

from muster.core.coordinator.base.replica import decode_records
from muster.core.ledger.commands import RecordLog, encode_command
from muster.core.ledger.features import BASELINE, SUPPORTED, Feature
from muster.core.ledger.ledger import Ledger
from muster.core.raft import Entry, Snapshot
from muster.core.types import GroupId, RobotId
from muster.simulation.faults import Fault, LostLog, OldRelease
from muster.simulation.robot import SimulatedRobot, Surroundings

POLL_S = 0.25


class Maintenance:
    """Inflicts `LostLog` and `OldRelease`, and checks what the team makes of them."""

    def __init__(self, shared: Surroundings, faults: Iterable[Fault]) -> None:
        self._shared = shared
        for fault in faults:
            if isinstance(fault, OldRelease):
                robot = shared.robots[fault.robot]
                robot.config = replace(robot.config, features=BASELINE)

    def lose_log(self, fault: LostLog) -> None:
        """Replace a robot's logs, as soon as its peers have recorded a start that the replacement
        lacks: no protocol can detect the loss before."""
        robot = self._shared.robots[fault.robot]
        backup: dict[GroupId, list[bytes]] = {}
        if fault.is_restored:
            robot.crash()
            backup = {group: list(disk.records) for group, disk in robot.disks.items()}
            robot.boot()
        self._replace_when_recorded(robot, backup, fault)

    def recovering(self) -> list[RobotId]:
        """Robots that have lost their logs, and do not vote and work again yet."""
        return [name for name, robot in self._shared.robots.items() if robot.has_lost_log]

    def check_at_end(self) -> None:
        """I4: a robot recovers from the loss of its log without help."""
        for name in self.recovering():
            self._shared.referee.fail('I4', f'{name} has not recovered from its lost log')

    def upgrade(self, fault: OldRelease) -> None:
        """Stop a robot of the release before, and start it with all features."""
        robot = self._shared.robots[fault.robot]
        self._check_no_feature_is_used(robot.name)
        self._shared.bites['upgrades'] += 1
        robot.crash()
        robot.config = replace(robot.config, features=SUPPORTED)
        self._shared.agenda.after(fault.lasts_s, robot.boot)

    def _check_no_feature_is_used(self, old: RobotId) -> None:
        for name, robot in self._shared.robots.items():
            for replica in robot.host.replicas.values() if robot.host else ():
                ledger = replica.ledger
                is_used = ledger.enabled & ~(BASELINE | int(Feature.LEARNING))
                has_left = old in ledger.roster and old not in ledger.members
                if is_used and not (has_left or self._shared.robots[old].contacts):
                    self._shared.referee.fail(
                        'I5', f'{name} uses ledger features that {old} lacks'
                    )

    def _replace_when_recorded(
        self, robot: SimulatedRobot, backup: dict[GroupId, list[bytes]], fault: LostLog
    ) -> None:
        agenda = self._shared.agenda
        if not self._is_recorded(robot):
            agenda.after(POLL_S, partial(self._replace_when_recorded, robot, backup, fault))
            return
        assert robot.host is not None
        incarnation = robot.host.coordinator.incarnation
        robot.crash()
        for group, disk in robot.disks.items():
            disk.records = list(backup.get(group, ()))
        robot.has_lost_log = True
        self._shared.bites['disks restored' if fault.is_restored else 'disks wiped'] += 1
        agenda.after(fault.lasts_s, robot.boot)
        self._await_recovery(robot, incarnation)

    def _is_recorded(self, robot: SimulatedRobot) -> bool:
        """The present start of a robot is on the disks of all that keep a log with it."""
        if robot.host is None:
            return False
        for name, replica in robot.host.replicas.items():
            record = RecordLog(robot.name, *replica.identities.of(robot.name))
            group = '' if name == robot.squad else name
            peers = (self._shared.robots[one] for one in replica.raft.membership.everyone)
            if record.incarnation != replica.incarnation or not all(
                _holds(peer.disks[group].records, record) for peer in peers
            ):
                return False
        return True

    def _await_recovery(self, robot: SimulatedRobot, former: int) -> None:
        host = robot.host
        if (
            host is not None
            and host.coordinator.incarnation > former
            and host.coordinator.has_lease(robot.now().steady)
            and not any(one.raft.is_forgetful for one in host.replicas.values())
        ):
            robot.has_lost_log = False
            self._shared.bites['lost logs recovered'] += 1
        else:
            self._shared.agenda.after(POLL_S, partial(self._await_recovery, robot, former))


def _holds(disk: list[bytes], record: RecordLog) -> bool:
    data = encode_command(record)
    for one in decode_records(disk):
        if isinstance(one, Entry) and one.data == data:
            return True
        if isinstance(one, Snapshot) and one.data:
            ledger = Ledger()
            ledger.restore(one.data)
            if ledger.logs.get(record.robot) == (record.incarnation, record.mark):
                return True
    return False
