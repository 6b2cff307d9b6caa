# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives `muster status` and `muster watch` over HTTP what a ROS observer hears by itself."""

from __future__ import annotations

from typing import Any

from muster.client import Client
from muster.client.team_state import TeamState
from muster.client.transport import Alert
from muster.invariants.record import ALERT_RAISED, Record

MOST_TASKS = 200


class PolledTeam(TeamState):
    """The state of a team as of the last call of `poll`."""

    def __init__(self, client: Client) -> None:
        super().__init__(client.monotonic)
        self._client = client
        self._cursor: str | None = None
        self.poll()

    def poll(self) -> None:
        self.hear_status(status := self._client.status())
        tasks = self._client.tasks(limit=MOST_TASKS, archived=False)
        self.hear_tasks({one.id: one for one in tasks}, status.team.term)
        self._polled_alerts = status.alerts

    def active_alerts(self) -> tuple[Alert, ...]:
        return self._polled_alerts

    def follow(self, seconds: float) -> list[Record]:
        """Wait, poll, and return the ledger's new events and the new alerts."""
        client, records = self._client, []
        before = {(one.subject or one.robot, one.code) for one in self._polled_alerts}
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
        return records + [
            self._record(
                ALERT_RAISED,
                one.at,
                one.text,
                robot=one.robot,
                subject=one.subject,
                data={'code': one.code, 'level': one.level},
            )
            for one in self._polled_alerts
            if (one.subject or one.robot, one.code) not in before
        ]

    def _record(self, kind: str, at: float, detail: str, **fields: Any) -> Record:
        return Record(at=at, steady=self._client.monotonic(), kind=kind, detail=detail, **fields)
