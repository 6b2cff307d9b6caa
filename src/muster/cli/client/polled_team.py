# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives `muster status` and `muster watch` over HTTP what a ROS observer hears by itself."""

from __future__ import annotations

from typing import Any

from muster.client import Client
from muster.invariants.record import ALERT_RAISED, Record

MOST_TASKS = 200


class PolledTeam:
    """The team as of the last call of `poll`."""

    def __init__(self, client: Client) -> None:
        self._client = client
        self._cursor: str | None = None
        self.poll()

    def poll(self) -> None:
        self.controls = status = self._client.status()
        self.team, self.robots, self.now = status.team, status.robots, status.now
        self.tasks = self._client.tasks(limit=MOST_TASKS, archived=False)
        self.heard_at = dict.fromkeys(self.robots, self._client.monotonic())
        self.alerts = {
            (one.subject or one.robot, one.code): self._record(
                ALERT_RAISED,
                one.at,
                one.text,
                robot=one.robot,
                subject=one.subject,
                data={'code': one.code, 'level': one.level},
            )
            for one in status.alerts
        }

    def follow(self, seconds: float) -> list[Record]:
        """Wait, poll, and return the ledger's new events and the new alerts."""
        client, before, records = self._client, self.alerts, []
        until = client.monotonic() + seconds
        while (left_s := until - client.monotonic()) > 0:
            page = client.event_page(self._cursor or client.cursor(), left_s)
            self._cursor = page.cursor
            records += [
                self._record(
                    one.kind,
                    one.at or self.now,
                    one.detail,
                    task_id=one.task_id,
                    attempt=one.attempt,
                    subject=one.robot,
                    data=one.data,
                )
                for one in page.events
            ]
        self.poll()
        return records + [one for key, one in self.alerts.items() if key not in before]

    def _record(self, kind: str, at: float, detail: str, **fields: Any) -> Record:
        return Record(at=at, steady=self._client.monotonic(), kind=kind, detail=detail, **fields)
