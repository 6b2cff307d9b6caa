# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Alerts that have not ended, for people to read: what they are about, and the remedy."""

from __future__ import annotations

from collections.abc import Iterable

from rich.text import Text

from muster.client.transport import Alert

CRITICAL = 2
"""As in muster_msgs/Alert, which a client over HTTP does not have."""


def alert_lines(alerts: Iterable[Alert]) -> list[Text]:
    """One line each, critical ones first."""
    worst_first = sorted(alerts, key=lambda one: (-one.level, one.subject, one.at))
    return [_line(alert) for alert in worst_first]


def _line(alert: Alert) -> Text:
    is_critical = alert.level >= CRITICAL
    style = 'bold red' if is_critical else 'yellow'
    name = f'{alert.subject or alert.robot} {alert.code}'.lstrip()
    return Text.assemble((name, style), f'  {alert.text}')
