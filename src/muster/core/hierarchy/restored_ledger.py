# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Turns the ledger of a backup into the ledger with which a restored team begins.

The team went on after the backup. So what was asked for and what had ended is kept, and nothing is
kept about who was where, held what or did what at that moment.
"""

from __future__ import annotations

from collections.abc import Collection

from msgspec.structs import replace

from muster.core.floor.messages import UNKNOWN_LEVEL, Hold, Strip
from muster.core.ledger.features import SUPPORTED
from muster.core.ledger.jobs.review import with_jobs
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.robots import TURNS_APART
from muster.core.ledger.state import Applied
from muster.core.ledger.task import RESTORED
from muster.core.ledger.work import release
from muster.core.time_steps import EARLIEST_DATE
from muster.core.types import TEAM, RobotId, TaskState

ANYWHERE = Hold(0, (Strip(UNKNOWN_LEVEL, (0, 0)),))


def restored_ledger(saved: Ledger, walkers: Collection[RobotId], now: float) -> Ledger:
    """Return the ledger of the whole team, without members.

    Parameters
    ----------
    walkers : the robots of the team file that have a body.
    now : [s] since 1970.
    """
    ledger = Ledger()
    ledger.become(replace(ledger_beneath(saved).contents(), tasks=tuple(saved.tasks.values())))
    ledger.requests, ledger.work_digests = saved.requests, saved.work_digests
    ledger.receipts, ledger.outcomes = saved.receipts, saved.outcomes
    ledger.forgotten, ledger.stated = saved.forgotten, dict(saved.stated)
    ledger.awards_made, ledger.deliveries = saved.awards_made, saved.deliveries
    ledger.jobs, ledger.job_records = saved.jobs, dict(saved.job_records)
    for name, station in saved.stations.items():
        if station.command is not None and station.command.is_open:
            station = replace(station, command=replace(station.command, state='unknown'))
        ledger.stations[name] = replace(station, state='unknown', reason='the team was restored')
    ledger.learned = replace(saved.learned, own={})  # the weights are not in a backup
    for task in ledger.open_tasks():
        if task.spec.requester == TEAM:  # the team asks again if the need is still there
            detail = 'the team was restored from a backup'
            ledger.move(task, TaskState.CANCELLED, detail=detail, ended_at=saved.last_stamp)
        else:
            held = ledger.move(task, task.state, is_interrupted=True, backup='')
            release(ledger, held, RESTORED)
    ledger.changed_jobs.update(dict.fromkeys(saved.stopping))
    with_jobs(ledger, Applied())
    for name, entry in saved.schedules.items():  # occurrences since the backup may have been done
        is_dated = entry.after >= EARLIEST_DATE
        ledger.schedules[name] = replace(entry, after=max(entry.after, now)) if is_dated else entry
    ledger.vehicles = {
        name: replace(one, epoch=int(now * 1000) % 2**32, order=None, work=None)
        for name, one in saved.vehicles.items()
    }
    ledger.floor = {
        name: saved.floor[name] if name in saved.vehicles else ANYWHERE
        for name in (*walkers, *saved.floor)
    }
    return ledger


def ledger_beneath(saved: Ledger) -> Ledger:
    """Return what every ledger of a restored team begins with, that of a squad too."""
    ledger = Ledger()
    ledger.enabled = saved.enabled | SUPPORTED
    ledger.turns_taken = saved.turns_taken + TURNS_APART
    ledger.closed_lanes = saved.closed_lanes
    ledger.duty = replace(
        saved.duty,
        help=(),
        holds={},
        crossings={},
        leaving={},
        left={},
        heirs={},
        shutdown=None,
        number=saved.duty.number + TURNS_APART,
    )
    ledger.time_steps, ledger.last_stamp = saved.time_steps, saved.last_stamp
    return ledger
