# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes one list of alerts, with one for each code and subject, from all that a client hears."""

from __future__ import annotations

from collections.abc import Sequence

from muster.client.incidents import Incident, TeamState, incidents_of
from muster.client.jobs.link import Job, Link, Observer
from muster.client.transport import Alert
from muster.core.alerts import OF_THE_LEADER, TEAM, Cause, OpenAlert, Subject
from muster.core.coordinator.base.views import Controls
from muster.core.types import MusterError, RobotId
from muster.runtime.site_listing import PlaceRecord, SiteListing


def active_alerts(observer: Observer) -> tuple[Alert, ...]:
    """Oldest first. The last leader's alerts stay until another leader tells its own."""
    controls, alerts = observer.controls, dict[str, Alert]()
    found = list(controls.alerts or ())
    for robot, code in observer.alerts:
        if controls.alerts is None or code not in OF_THE_LEADER:
            found += observer.by_subject(robot, code) or [_undivided(observer, robot, code)]
    for one in sorted(found, key=lambda one: (one.since, one.robot, one.id)):
        alerts.setdefault(one.id, alert_of(one, controls))  # Several robots may report one door.
    return tuple(alerts.values())


def active_incidents(
    observer: Observer, places: Sequence[PlaceRecord], is_led: bool
) -> tuple[Incident, ...]:
    """Return the incidents, most urgent first. `is_led`: a leader has been heard lately."""
    heard = frozenset(observer.heard)
    state = TeamState(observer.team, observer.robots, observer.controls, places, is_led, heard)
    return incidents_of(active_alerts(observer), state)


class IncidentWatch:
    """Follows the incidents without ever waiting. It fetches the places when it needs them."""

    def __init__(self) -> None:
        self._places: Sequence[PlaceRecord] = ()
        self._version: object = None
        self._fetching: Job[SiteListing] | None = None

    def look(self, link: Link) -> tuple[Incident, ...]:
        """Call it on the link's thread."""
        sites = link.observer.controls.sites
        try:
            if self._fetching is not None:
                next(self._fetching)
        except StopIteration as end:
            self._places, self._fetching = end.value.places, None
        except MusterError:
            self._version = self._fetching = None
        found = active_incidents(link.observer, self._places, link.is_led)
        version = link, sites.current if sites else None
        if found and link.is_led and version != self._version:
            self._version, self._fetching = version, link.site()
        return found


def alert_of(alert: OpenAlert, controls: Controls) -> Alert:
    """An alert with its acknowledgement."""
    cause = alert.cause
    seen = controls.acknowledgement(alert.robot, alert.code, alert.at, alert.id)
    return Alert(
        robot=alert.robot,
        code=alert.code,
        text=cause.text,
        at=alert.at,
        level=alert.level,
        is_acknowledged=seen is not None,
        acknowledged_by=seen.by if seen is not None else '',
        remedies=cause.remedies,
        id=alert.id,
        subject=cause.subject.name,
        subject_kind=cause.subject.kind,
        since=alert.since,
        where=cause.where,
    )


def _undivided(observer: Observer, robot: RobotId, code: str) -> OpenAlert:
    """A message of an older release, or one that the client has raised itself."""
    record, own = observer.alerts[robot, code], Subject('robot', robot) if robot else TEAM
    subject = Subject('', '') if code in OF_THE_LEADER else own
    cause = Cause(subject, record.detail, observer.remedies(robot, code))
    return OpenAlert(code, cause, robot, record.data['level'], record.at, record.at)
