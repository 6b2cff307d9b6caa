# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What the catalogue says about one alert, and about one kind of event."""

from typing import Literal, NamedTuple


class AlertKind(NamedTuple):
    raised_when: str
    remedy: str
    level: Literal['info', 'warning', 'critical'] = 'warning'


class EventKind(NamedTuple):
    publisher: str
    meaning: str
    data: str = ''
    """The keys of the event's `data`."""
    severity: str = 'info'
    reach: Literal['squad', 'team', 'duty'] = 'team'
    """For a change of the team's ledger, with several squads. The team's leader publishes it,
    unless it is the `squad`'s and no person has caused it. Squads hear of `duty` at once."""
