# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Recovers the events from before a server started, so that the server need store none.

Each running robot keeps the events that it has published. Changes of the ledger, and stops, are
also in the archives, which outlast the robots' processes.
"""

from __future__ import annotations

import contextlib
import math
import time
from collections.abc import Callable, Collection, Iterable

from msgspec.structs import asdict
from muster_msgs import msg as ros

from muster.client.errors import EventsLostError, NoTeamError
from muster.client.jobs import queries
from muster.client.jobs.link import FIND_S, Job, Link
from muster.client.ros.readings import record_of_event
from muster.client.ros.team_link import TeamLink
from muster.core.coordinator.leader.leader_term import SEVERITIES
from muster.core.hierarchy.parent.directorate import TOLD
from muster.core.ledger.history import Action, Event, position_of
from muster.core.types import MusterError, Severity
from muster.dashboard.web.event_list import EVENTS
from muster.invariants.record import Record
from muster.ros.base import names, qos
from muster.runtime.brake import stop_records

BATCH_S = 1.0
"""[s] between two batches of the robots' own events."""
FIRST_SPAN = 2000
"""Log entries that are read first. Most entries grant floor, and have no event."""


def recall_events(link: TeamLink, take: Callable[[list[Record]], None]) -> Job[None]:
    """Hand over past events in batches. Some may have been heard already."""
    node, heard, told = link.session.node, list[Record](), list[Record]()
    subscription = node.create_subscription(
        ros.Event,
        names.of_team(node, names.TEAM_EVENTS),
        lambda message: heard.append(record_of_event(message, time.monotonic())),
        qos.EVENTS,
    )
    while not link.observer.heard or link.monotonic() < link.observer.subscribed_at + FIND_S:
        yield from link.until(lambda: False, BATCH_S)
        take(heard)
        told += heard
        heard.clear()
    node.destroy_subscription(subscription)
    with contextlib.suppress(MusterError):  # a recording has no archives
        while True:
            with contextlib.suppress(NoTeamError):
                return take((yield from archived_records(link, told)))
            yield from link.until(lambda: False, BATCH_S)


def archived_records(link: Link, told: Collection[Record]) -> Job[list[Record]]:
    """The newest events and stops of the archives, without what squads have `told` themselves."""
    team = yield from link.found()
    has_squads = len({one.squad for one in team.robots}) > 1
    vehicles = {one.name for one in link.observer.controls.vehicles}
    of_squads = {(one.kind, one.task_id) for one in told if has_squads and one.task_id}
    events = yield from _newest_events(link)
    at, records = next((one.at for one in events if one.at), link.now), []
    for event in events:
        at, kind = event.at or at, event.kind
        if has_squads and kind in TOLD and event.robot not in vehicles:
            kind = TOLD[kind].kind
        if (kind, event.task_id) not in of_squads:
            records.append(_record_of(event, kind, at))
    return [*records, *_stops((yield from queries.actions(link, (), EVENTS)))]


def _newest_events(link: Link) -> Job[list[Event]]:
    """Archives are read forwards, so ever longer stretches of the log are read, newest first."""
    found, end, span = list[Event](), math.inf, FIRST_SPAN
    while len(found) < EVENTS and end > 0:
        start = max(link.commit_index - span, 0)
        found[:0] = yield from _events_between(link, start, end)
        end, span = start, 2 * span
    return found[-EVENTS:]


def _events_between(link: Link, start: int, end: float) -> Job[list[Event]]:
    """Those of the entries after `start`, up to `end`."""
    found, cursor = list[Event](), str(start)
    while position_of(cursor)[0] <= end:
        try:
            page = yield from queries.events(link, cursor, 0.0)
        except EventsLostError as error:
            if position_of(error.cursor) <= position_of(cursor):
                break
            cursor = error.cursor
            continue
        if not page.events:
            break
        found += (one for one in page.events if position_of(one.id)[0] <= end)
        cursor = page.cursor
    return found


def _record_of(event: Event, kind: str, at: float) -> Record:
    return Record(
        at=at,
        steady=0.0,
        kind=kind,
        severity=SEVERITIES.get(event.kind, Severity.INFO),
        task_id=event.task_id,
        attempt=event.attempt,
        subject=event.robot,
        detail=event.detail,
        data={'entry': event.id, **event.data},
    )


def _stops(actions: Iterable[Action]) -> Iterable[Record]:
    for one in (one for one in actions if one.operation in ('estop', 'release')):
        robot, request_id = one.arguments['robot'], one.request_id.rpartition('@')[0]
        is_release, is_verified = one.operation == 'release', one.arguments['is_verified']
        _, report = stop_records(robot, request_id, one.at, is_release, is_verified)
        yield Record(at=one.at, steady=0.0, robot=robot, **asdict(report))
