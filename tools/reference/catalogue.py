# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The tables of alerts and events, from `muster.core.catalogue`."""

from __future__ import annotations

from muster.core.catalogue.alerts import MEMBER_ALERTS, TEAM_ALERTS
from muster.core.catalogue.ledger_events import LEDGER_EVENTS
from muster.core.catalogue.member_events import MEMBER_EVENTS
from reference.tables import reference_table


def describe_alerts() -> str:
    rows = (
        (f'`{code}`', one.level, one.raised_when + note, one.remedy)
        for alerts, note in ((TEAM_ALERTS, ". The team's leader raises it"), (MEMBER_ALERTS, ''))
        for code, one in alerts.items()
    )
    return reference_table(('code', 'level', 'raised when', 'remedy'), sorted(rows))


def describe_events() -> str:
    rows = (
        (f'`{kind}`', one.publisher, one.severity, one.meaning, one.data)
        for kind, one in {**LEDGER_EVENTS, **MEMBER_EVENTS}.items()
    )
    return reference_table(('kind', 'published by', 'severity', 'meaning', '`data`'), sorted(rows))
