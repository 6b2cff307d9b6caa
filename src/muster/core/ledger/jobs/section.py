# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The section of stations and their claims. No site change can rename a station."""

from __future__ import annotations

from msgspec.structs import replace

from muster.core.ledger.commands import ChooseStations, ConfirmTask, PrefetchLoad, ReviewStations
from muster.core.ledger.correction import Correction
from muster.core.ledger.features import Feature
from muster.core.ledger.jobs import reports
from muster.core.ledger.jobs.choice import choose_stations
from muster.core.ledger.jobs.prefetch import prefetch_load
from muster.core.ledger.jobs.table import JobTable
from muster.core.ledger.section import KEPT, LOST, Backup, Field, Scope, Section, fields
from muster.core.ledger.state import LedgerState
from muster.core.waits import Wait


def _keep_waits(state: LedgerState, correction: Correction) -> None:
    def moved(wait: Wait) -> Wait:
        return replace(wait, since=correction.shift(wait.since))

    step = correction.step
    for name, station in state.stations.items():
        if (command := station.open_command) and state.all_have(Feature.KEPT_CLAIMS):
            shift_s = command.clock_shift_s + step.after - step.before
            station = replace(station, command=replace(command, clock_shift_s=shift_s))
        until = correction.shift(station.valid_until, station.valid_until - station.valid_s)
        emptied_at = station.emptied_at and correction.shift(station.emptied_at)
        state.stations[name] = replace(station, valid_until=until, emptied_at=emptied_at)
    for task_id, job in state.job_records.items():
        state.job_records[task_id] = replace(job, wait=job.wait and moved(job.wait))
    state.adjust_duty(
        holds={k: replace(x, wait=moved(x.wait)) for k, x in state.duty.holds.items()}
    )


def _doubt_stations(state: LedgerState, backup: Backup) -> None:
    for name, station in state.stations.items():
        if command := station.open_command:
            station = replace(station, command=replace(command, state='unknown'))
        reason = 'the team was restored'
        state.stations[name] = replace(station, state='unknown', reason=reason, in_reach=None)
    state.changed_jobs.update(dict.fromkeys(backup.saved.stopping))


SECTION = Section(
    'stations',
    Scope.TEAM,
    fields=(
        *fields(KEPT, 'stations', 'overtakers'),
        Field('job_records', KEPT, JobTable.stored, JobTable),
        *fields(LOST, 'stopping', 'duty.holds', 'duty.occupied'),
    ),
    rules={
        ConfirmTask: reports.confirm,
        ReviewStations: reports.review_stations,
        ChooseStations: choose_stations,
        PrefetchLoad: prefetch_load,
    },
    renamed=None,
    time_stepped=_keep_waits,
    restored=_doubt_stations,
)
