# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells operators about the vehicles that need them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from muster.core.coordinator.base.effects import Warn
from muster.core.coordinator.vehicles.guest import SILENT, Guest
from muster.core.remedies import Remedy
from muster.core.types import RobotId

ALERT_S = 10.0
"""[s] of silence after which operators are alerted."""
FACTSHEET_S = 20.0
"""[s] that a vehicle gets to state its size."""
NOWHERE = ' and holds no floor, so robots do not avoid it'


def vehicle_alerts(guests: Mapping[RobotId, Guest], cut_s: float, now: float) -> Iterator[Warn]:
    """The state of each alert.

    Parameters
    ----------
    cut_s : [s] since a member last reached the broker.
    """
    is_cut = bool(guests) and cut_s >= ALERT_S
    text = 'no member reaches the broker, so vehicles keep their floor; restore the broker'
    yield Warn('broker_unreachable', is_cut, text)
    yield _unfit({} if is_cut else guests, now)
    yield _not_stopped(guests)
    yield _loaded(guests)
    yield _of_unknown_size(guests, now)


def _unfit(guests: Mapping[RobotId, Guest], now: float) -> Warn:
    troubles, remedies = [], []
    for name, guest in guests.items():
        trouble, record = guest.trouble or guest.supervisor.complaint, guest.record
        if not trouble or (trouble == SILENT and now - guest.heard_at < ALERT_S):
            continue
        troubles.append(f'{name} {trouble}{"" if guest.has_floor else NOWHERE}')
        if trouble == SILENT and guest.has_floor:
            label = f'I have taken {name} off the floor'
            remedies.append(Remedy(label, 'clear_floor', {'robot': name}))
        elif record is not None and record.stop_reason:
            remedies.append(Remedy(f'Release {name}', 'release_estop', {'robot': name}))
    text = (
        f'{"; ".join(troubles)}. See to each; if one has been taken off the floor, run '
        '`muster floor clear` with its name'
    )
    return Warn('vehicle_unfit', bool(troubles), text, remedies=tuple(remedies))


def _not_stopped(guests: Mapping[RobotId, Guest]) -> Warn:
    doubts = [f'{k} {x}' for k, one in guests.items() if (x := one.supervisor.unconfirmed_stop)]
    text = f'{"; ".join(doubts)}. It may still move: use its own emergency stop'
    return Warn('vehicle_not_stopped', bool(doubts), text, is_critical=True)


def _loaded(guests: Mapping[RobotId, Guest]) -> Warn:
    lines, remedies = [], []
    for name, guest in guests.items():
        load, state = guest.record and guest.record.load, guest.state
        if not load or state is None or not guest.tasks.is_left_over(load):
            continue
        carries = 'carries' if load.legs or state.loads else 'may carry'
        advice = 'give it a task to drop that, or unload it by hand'
        if state.loads is None:
            advice += f' and run `muster resume --robot {name}`'
            remedies.append(Remedy(f'I have unloaded {name}', 'resume_robot', {'robot': name}))
        lines.append(
            f'{name} {carries} the load of {load.task_id}, which it does no more; {advice}'
        )
    return Warn('vehicle_loaded', bool(lines), '. '.join(lines), remedies=tuple(remedies))


def _of_unknown_size(guests: Mapping[RobotId, Guest], now: float) -> Warn:
    sizes = [
        f'{name} ({record.empty_radius_m or record.radius_m:.2f} m)'
        for name, guest in guests.items()
        if (record := guest.record) is not None
        and record.is_size_guessed
        and now - guest.supervisor.first_heard_at >= FACTSHEET_S
    ]
    text = (
        f'the radius of {", ".join(sizes)} is a guess, because no factsheet gives an outline; '
        'set radius_m in the team file, measured from the point whose position it reports'
    )
    return Warn('vehicle_size_unknown', bool(sizes), text)
