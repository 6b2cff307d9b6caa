# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows whatever team there is to follow, and keeps the page's audience informed.

The document is written on the thread of the client's ROS transport, and shown on the event loop.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from pathlib import Path
from typing import Any

from visualization_msgs.msg import MarkerArray

from muster.client.errors import FailedError, OutcomeUnknownError, RefusedError
from muster.client.ros.injector import Bite, Injector
from muster.client.ros.team_link import Job, TeamLink, until
from muster.client.ros.transport import RosTransport
from muster.client.transport import ANSWER_S
from muster.core.alerts import SHUT_DOWN
from muster.dashboard.markers import MarkerStream
from muster.dashboard.metrics.collector import TeamMetrics
from muster.dashboard.parcels import ParcelObserver
from muster.dashboard.resources import ResourceObserver
from muster.dashboard.server.incident_topic import IncidentTopic
from muster.dashboard.server.past_events import recall_events
from muster.dashboard.server.site_follower import SiteFollower
from muster.dashboard.server.site_watch import SiteWatch
from muster.dashboard.server.traffic_file import TrafficFile
from muster.dashboard.web.audience import Audience
from muster.dashboard.web.document import TeamDocument
from muster.dashboard.web.floor import Floor
from muster.dashboard.web.merge_patch import Document
from muster.invariants.record import Record
from muster.ros.base import qos
from muster.ros.base.names import TEAM_MARKERS, of_team
from muster.runtime.faults.failures import KINDS, Failure, Lasts

TURN_S = 0.2
"""[s] between two pictures of the team."""
BRISK_S = 0.05
"""[s] between them at least, when a robot has told of something that happened."""
DRAWN_S = 0.5
"""[s] between two arrays of markers."""
SCRAPED_S = 300.0
"""[s] after a request for metrics for which even a long task list is followed."""
FAILURES: Document = {
    kind.name: {'what': kind.what, 'needs_duration': kind.lasts is Lasts.AS_TOLD} for kind in KINDS
}
"""What the page offers where there is a simulator."""


class Follower:
    """The page's contact to the team that is there: the first, and the next when that has ended.

    Parameters
    ----------
    floor_of : the floor of a team, by the team's name; None when it is not known.
    on_markers : takes the markers instead of their topic, while nobody else publishes there.
    folder : in which the traffic of the last hour outlasts the server.
    """

    def __init__(
        self,
        audience: Audience,
        floor_of: Callable[[str], Floor | None],
        on_markers: Callable[[MarkerArray], None] | None = None,
        folder: Path | None = None,
    ) -> None:
        self._folder = folder
        self._traffic_file: TrafficFile | None = None
        self._on_markers = on_markers
        self._audience = audience
        self._floor_of = floor_of
        self.transport = RosTransport({}, self)
        self._site = SiteFollower(self.transport)
        self._link: TeamLink | None = None
        self._knows_lanes = False
        """The leader has told which lanes are blocked; events do from then on."""
        self._markers: Any = None
        self._marker_stream = MarkerStream()
        self._metrics = TeamMetrics()
        self._scraped_at = -SCRAPED_S
        self._drawn_at = 0.0
        self._shown_at = 0.0
        self._has_news = False
        """An event or alert is not on the page yet."""
        self._last: Document = {}
        """The newest document with a team in it."""

    async def follow(self) -> None:
        """Until it is cancelled."""
        self._loop = asyncio.get_running_loop()
        fetching = asyncio.create_task(self._site.follow())
        try:
            await self.transport.open()
            await asyncio.wrap_future(self.transport.ended)
        finally:
            fetching.cancel()
            await self.transport.close()
            if self._traffic_file is not None and self._link is not None:
                self._traffic_file.follow(self._link.observer, self._document.meter, is_last=True)

    # On the transport's thread

    def connected(self, link: TeamLink) -> None:
        self._link = link
        self._document = TeamDocument(self._floor_of)
        self._traffic_file = TrafficFile(self._folder, link.domain) if self._folder else None
        link.observer.hear_records(self._document.hear)
        link.observer.hear_records(self._hear)
        link.observer.follow_models()
        link.observer.follow_forecasts()
        node = link.session.node
        self._injector = Injector(node)
        self._was_led = False
        self._metrics.begin()
        models = self._metrics.models
        link.observer.hear_records(models.hear)
        self._survey = ResourceObserver(
            node, lambda told: models.hear_diagnostics(told, time.monotonic())
        )
        self._knows_lanes = False
        self._site_watch = SiteWatch(node)
        self._incidents = IncidentTopic(link) if self._on_markers is None else None
        self._recall = recall_events(link, self._take_past)
        self._parcels = ParcelObserver(node, self._document.hear_objects)
        if self._on_markers is None:
            topic = of_team(node, TEAM_MARKERS)
            self._markers = node.create_publisher(MarkerArray, topic, qos.STATE)

    def _take_past(self, records: list[Record]) -> None:
        assert self._link is not None
        self._link.observer.recall(records)
        self._document.recall_events(records)

    def turn(self, link: TeamLink) -> None:
        next(self._recall, None)
        is_watched = bool(self._audience.size)
        if is_watched or time.monotonic() - self._scraped_at < SCRAPED_S:
            link.want_tasks()
        pause_s = BRISK_S if self._has_news and is_watched else TURN_S
        if time.monotonic() - self._shown_at < pause_s:
            return
        shown = self._write(link)
        if self._incidents is not None:
            self._incidents.publish()
        if shown['sight']['state'] != 'nobody':
            if not shown['team']:  # Only a leader names the site, so keep the last one in view.
                shown['floor'] = self._last.get('floor', {})
            self._last = shown
            self._show(shown)
        else:
            self.not_found(
                f'no robot was heard in ROS domain {link.domain}; is the team running, and in '
                'this domain?'
            )

    def not_found(self, reason: str) -> None:
        """A team that has ended stays on the page as it was last seen, but without its alerts."""
        if self._last:
            sight = {**self._last['sight'], 'state': 'silent', 'advice': reason}
        else:
            sight = {'state': 'nobody', 'advice': reason}
        self._metrics.alerts = ()
        self._show({**self._last, 'sight': sight, 'alerts': {}, 'incidents': []})

    def _show(self, document: Document) -> None:
        self._loop.call_soon_threadsafe(self._audience.show, document)

    def _hear(self, record: Record) -> None:
        self._has_news = True
        is_due = time.monotonic() - self._shown_at >= BRISK_S
        if is_due and self._audience.size and self._link is not None:
            self._link.wake()

    def _write(self, link: TeamLink) -> Document:
        survey = self._survey
        if not self._knows_lanes and survey.closed_lanes is not None:
            self._document.recall_blockers(survey.blockers)
            self._knows_lanes = True
        self._shown_at, self._has_news = time.monotonic(), False
        document, heard, steady = self._document, link.observer, time.monotonic()
        if self._audience.size or steady - self._scraped_at < SCRAPED_S:
            heard.follow_loads()
        if heard.team is not None:
            sites = heard.controls.sites
            version = (link, heard.team.team, sites.current if sites is not None else None)
            if (world := self._site.take(version)) is not None:
                document.hear_world(heard.team.team, world, sites.former_names if sites else {})
        shown = document.write(heard, survey.queues)
        if self._traffic_file is not None:
            self._traffic_file.follow(heard, document.meter)
        is_drawn = self._is_drawn(link)
        self._site_watch.listen(bool(self._audience.size) or is_drawn)
        shown = self._site_watch.add_to(shown, survey.resources)
        # A former leader's latched status would set the counters back.
        self._was_led |= heard.is_current
        self._metrics.alerts = tuple(one for one in heard.active_alerts() if one.code != SHUT_DOWN)
        if self._was_led:
            self._metrics.update(heard, document.meter.waited_s, document.capacities)
        self._parcels.listen_to(document.parcel_watchers() if self._audience.size else [])
        if is_drawn:
            self._draw(shown)
        return {**shown, 'failures': FAILURES if self._injector.is_ready else {}}

    def _is_drawn(self, link: TeamLink) -> bool:
        """Whether anybody wants markers from here."""
        if self._on_markers is None:
            return bool(self._markers.get_subscription_count())
        node = link.session.node
        is_heard = bool(link.observer.heard)
        return is_heard and not node.count_publishers(of_team(node, TEAM_MARKERS))

    def _draw(self, shown: Document) -> None:
        """For RViz and Foxglove."""
        now = time.monotonic()
        if now - self._drawn_at >= DRAWN_S:
            self._drawn_at = now
            (self._on_markers or self._markers.publish)(self._marker_stream.next(shown))

    def _inject(self, failure: Failure) -> Job[str]:
        if not self._injector.is_ready:
            raise RefusedError('no simulator was found: failures are injected in simulation only')
        name = f'{failure.failure} of {failure.robot}'
        answers: list[Bite] = []
        self._injector.inject(failure, answers.append)
        if not (yield from until(lambda: bool(answers), ANSWER_S)):
            raise OutcomeUnknownError(f'{name}: the simulator has not answered')
        if not answers[0].accepted:
            raise RefusedError(answers[0].detail)
        if not answers[0].has_bitten:
            raise FailedError(f'{name} had no effect: {answers[0].detail}')
        return answers[0].detail

    # The page's requests

    def metrics(self) -> bytes:
        self._scraped_at = time.monotonic()
        return self._metrics.text()

    async def inject(self, failure: Failure) -> str:
        return await self.transport.run(lambda link: self._inject(failure))
