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
