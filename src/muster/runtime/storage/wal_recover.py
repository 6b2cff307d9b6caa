# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Letting a team go on that has lost the majority of its robots for good.

The survivors cannot decide that by themselves, because the lost ones may have agreed on more than
they know. A person can. The same goes for the robots that keep the ledger above several squads.

A new membership is then the newest entry of one survivor's log, in a term that no election has
reached, so that this robot, and no other, can be elected. Behind it stands who decided so, when
and why: the ledger keeps that for ever.
"""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

import msgspec

from muster.core.coordinator.base.recovery import recovery_records
from muster.core.coordinator.base.replica import decode_records, encode_records
from muster.core.ledger.commands import RecoverTeam, decode_command
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.raft import Entry, EntryKind, HardState, RaftConfig, Snapshot
from muster.core.raft.log import Log
from muster.core.raft.restore import restore
from muster.core.types import ConfigurationError, ProtocolError, RobotId, StorageError
from muster.runtime.storage.system_calls import SystemCalls
from muster.runtime.storage.wal import WriteAheadLog
from muster.runtime.storage.wal_repair import unused_number
from muster.runtime.storage.wal_report import LogReport, verify
from muster.runtime.storage.wal_survey import survey


class Survivor(msgspec.Struct, frozen=True, kw_only=True):
    """What a team would go on from."""

    owner: str
    """Team and robot, and the group of squads, if it is the ledger of one."""
    last_index: int
    last_term: int
    """With the index: of several survivors, the one with the highest knows most."""
    lost: tuple[RobotId, ...]
    """Robots that the ledger knows and that are not to go on; above squads, those that kept it."""
    open_tasks: tuple[Task, ...]
    """They go on; robots that are lost lose theirs to others."""
    ended_tasks: int
    recoveries: tuple[RecoverTeam, ...]
    """This was done before."""

    @property
    def robot(self) -> RobotId:
        return robot_in(self.owner)

    @property
    def is_above_squads(self) -> bool:
        return is_above_squads(self.owner)


def foresee(calls: SystemCalls, folder: Path, voters: tuple[RobotId, ...]) -> Survivor:
    """What `recover` would go on from; changes nothing.

    Raises
    ------
    ConfigurationError, StorageError
        as `recover`.
    """
    report = _usable(calls, folder, voters)
    log = _log_of(survey(calls, folder).readable)
    ledger = Ledger(is_above_squads(report.owner))
    try:
        if log.snapshot.data:
            ledger.restore(log.snapshot.data)
        for entry in log.slice(log.base_index + 1, log.last_index + 1):
            if entry.kind is EntryKind.COMMAND and entry.data:
                ledger.apply(decode_command(entry.data))
    except ProtocolError as error:
        raise StorageError(f'{folder}: is of a later version of muster: {error}') from error
    open_tasks = ledger.open_tasks()
    known = log.membership.everyone if ledger.is_of_units else ledger.roster
    return Survivor(
        owner=report.owner,
        last_index=log.last_index,
        last_term=log.last_term,
        lost=tuple(sorted(set(known) - set(voters))),
        open_tasks=open_tasks,
        ended_tasks=ledger.tasks_made - len(open_tasks),
        recoveries=ledger.recoveries,
    )


def recover(
    calls: SystemCalls,
    folder: Path,
    voters: tuple[RobotId, ...],
    now_s: float,
    decided_by: str = '',
    reason: str = '',
) -> None:
    """Write into the log of a stopped robot who the team consists of from now on.

    Parameters
    ----------
    voters : the survivors, the robot itself among them.
    now_s : the wall clock.
    decided_by, reason : for those who ask later.

    Raises
    ------
    ConfigurationError
        `voters` cannot be right; nothing was changed.
    StorageError
        the log is in use, damaged or not one of this version of muster, or the clock cannot be
        right: nothing was changed. Or the disk refused.
    """
    report = _usable(calls, folder, voters)
    unused_number(calls, folder, report.contents.term, now_s)  # refuses a clock that is behind
    with WriteAheadLog(folder, report.owner, calls=calls) as log:
        last = _log_of(log.read()).last_index
        audit = RecoverTeam(voters, last, decided_by, reason, now_s)
        log.append(encode_records(recovery_records(audit)))


def robot_in(owner: str) -> RobotId:
    """Whose log it is."""
    return owner.split('/')[1] if '/' in owner else owner


def is_above_squads(owner: str) -> bool:
    """A robot has a log for each ledger that it keeps; that of its squad needs no name."""
    return owner.count('/') > 1


def _usable(calls: SystemCalls, folder: Path, voters: tuple[RobotId, ...]) -> LogReport:
    report = verify(calls, folder)
    if not report.is_usable:
        raise StorageError(report.detail)
    robot = robot_in(report.owner)
    if robot not in voters or len(set(voters)) != len(voters) or not all(voters):
        raise ConfigurationError(
            f'--survivors is {",".join(voters)!r}, but must name {robot}, whose log it is, and '
            'the other survivors, each once'
        )
    return report


def _log_of(records: Iterable[bytes]) -> Log:
    stored = decode_records(records)
    raft = [one for one in stored if isinstance(one, Entry | HardState | Snapshot)]
    return restore(raft, RaftConfig(me='reader', voters=('reader',)))[1]
