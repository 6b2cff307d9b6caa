# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells operators about the vehicles that need them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from muster.core.alerts import TEAM, Cause, Subject, cause_of
from muster.core.coordinator.base.effects import Warn
from muster.core.remedies import Remedy, remedy_for
from muster.core.types import RobotId
from muster.extensions.vehicles.rules.guest import SILENT, Guest

ALERT_S = 10.0
"""[s] of silence after which operators are alerted."""
FACTSHEET_S = 20.0
"""[s] that a vehicle gets to state its size."""
NOWHERE = ' and holds no floor, so robots do not avoid it'
SEE_TO_IT = 'see to it; if it has been taken off the floor, run `muster floor clear` with its name'


def vehicle_alerts(guests: Mapping[RobotId, Guest], cut_s: float, now: float) -> Iterator[Warn]:
    """The state of each alert.

    Parameters
    ----------
    cut_s : [s] since a member last reached the broker.
    """
    is_cut = bool(guests) and cut_s >= ALERT_S
    what = 'no member reaches the broker, so vehicles keep their floor'
    yield Warn.about('broker_unreachable', [cause_of(TEAM, what, 'restore the broker')] * is_cut)
    standing = (_subject(name) for name, x in guests.items() if x.supervisor.may_be_stuck)
    yield Warn.about('vehicle_unfit', _unfit({} if is_cut else guests, now), undecided=standing)
    yield Warn.about('vehicle_not_stopped', _not_stopped(guests), is_critical=True)
    yield Warn.about('vehicle_loaded', _loaded(guests))
    guessed = (_subject(k) for k, x in guests.items() if x.record and x.record.is_size_guessed)
    yield Warn.about('vehicle_size_unknown', _of_unknown_size(guests, now), undecided=guessed)


def _subject(name: RobotId) -> Subject:
    return Subject('vehicle', name)


def _unfit(guests: Mapping[RobotId, Guest], now: float) -> Iterator[Cause]:
    for name, guest in guests.items():
        trouble, record = guest.trouble or guest.supervisor.complaint, guest.record
        if not trouble or (trouble == SILENT and now - guest.heard_at < ALERT_S):
            continue
        remedies = []
        if trouble == SILENT and guest.has_floor:
            label = f'I have taken {name} off the floor'
            remedies.append(Remedy(label, 'clear_floor', {'robot': name}))
        elif record is not None and (record.is_stopped or record.stop_reason):
            remedies.append(remedy_for('release_estop', name))
        what = f'{name} {trouble}{"" if guest.has_floor else NOWHERE}'
        yield cause_of(_subject(name), what, SEE_TO_IT, *remedies)


def _not_stopped(guests: Mapping[RobotId, Guest]) -> Iterator[Cause]:
    for name, guest in guests.items():
        if doubt := guest.supervisor.unconfirmed_stop:
            what = f'{name} {doubt}. It may still move'
            yield cause_of(_subject(name), what, 'use its own emergency stop')


def _loaded(guests: Mapping[RobotId, Guest]) -> Iterator[Cause]:
    for name, guest in guests.items():
        load, state = guest.record and guest.record.load, guest.state
        if not load or state is None or not guest.tasks.is_left_over(load):
            continue
        carries = 'carries' if load.legs or state.loads else 'may carry'
        advice, remedies = 'give it a task to drop that, or unload it by hand', []
        if state.loads is None:
            advice += f' and run `muster resume --robot {name}`'
            remedies.append(Remedy(f'I have unloaded {name}', 'resume_robot', {'robot': name}))
        what = f'{name} {carries} the load of {load.task_id}, which it does no more'
        yield cause_of(_subject(name), what, advice, *remedies)


def _of_unknown_size(guests: Mapping[RobotId, Guest], now: float) -> Iterator[Cause]:
    for name, guest in guests.items():
        record, heard_s = guest.record, now - guest.supervisor.first_heard_at
        if record is not None and record.is_size_guessed and heard_s >= FACTSHEET_S:
            yield cause_of(
                _subject(name),
                f'the radius of {name} ({record.empty_radius_m or record.radius_m:.2f} m) is a '
                'guess, because no factsheet gives an outline',
                'set radius_m in the team file, measured from the point whose position it reports',
            )
