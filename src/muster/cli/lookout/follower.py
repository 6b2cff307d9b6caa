# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Follows whatever team there is to follow, and keeps the page's audience informed.

Everything that touches ROS happens in one thread, turn by turn, and the event loop waits for the
end of each turn: no lock is needed, and the page is served meanwhile.
"""

from __future__ import annotations

import asyncio
import functools
import os
import time
from collections.abc import Callable, Collection, Sequence
from concurrent.futures import ThreadPoolExecutor
from typing import Any

from visualization_msgs.msg import MarkerArray

from muster.cli.client.brakes import Brakes
from muster.cli.client.requester import Injector
from muster.cli.client.team_link import TeamLink, team_environment
from muster.cli.lookout.errands import Ask, Errands, Explain, Inject, PullBrakes
from muster.cli.terminal.exits import NoTeamError, OutcomeUnknownError, RefusedError
from muster.core.coordinator.status.explanation import Explanation
from muster.core.types import Request, Response, RobotId, TaskId, TaskSpec
from muster.dashboard.markers import markers_of
from muster.dashboard.resources import ResourceObserver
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
LOOK_S = 1.0
"""[s] between two looks for a team."""
LOST_S = 10.0
"""[s] of silence after which a team may have ended, and another one begun in its place."""
FAILURES: Document = {
    kind.name: {'what': kind.what, 'needs_duration': kind.lasts is Lasts.AS_TOLD} for kind in KINDS
}
"""What the page offers where there is a simulator."""
Run = Callable[..., 'asyncio.Future[Any]']
"""Runs a function in the thread of ROS."""


class Follower:
    """The page's contact to the team that is there: the first, and the next when that has ended.

    Parameters
    ----------
    floor_of : the floor of a team, by the team's name; None when it is not known.
    """

    def __init__(self, audience: Audience, floor_of: Callable[[str], Floor | None]) -> None:
        self._audience = audience
        self._floor_of = floor_of
        self._errands = Errands()
        self._link: TeamLink | None = None
        self._injector: Injector | None = None
        self._brakes: Brakes | None = None
        self._survey: ResourceObserver | None = None
        self._knows_lanes = False
        """The leader has told which lanes are closed; events do from then on."""
        self._markers: Any = None
        self._drawn_at = 0.0
        self._looked_at = 0.0
        self._shown_at = 0.0
        self._has_news = False
        """An event or alert is not on the page yet."""
        self._last: Document = {}
        """The newest document with a team in it."""

    async def follow(self) -> None:
        """Until it is cancelled."""
        with ThreadPoolExecutor(1, 'ros') as ros:
            run = functools.partial(asyncio.get_running_loop().run_in_executor, ros)
            while True:
                try:
                    environment = team_environment()
                except NoTeamError as error:
                    self._show_nobody(str(error))
                    await asyncio.sleep(LOOK_S)
                else:
                    await self._follow_one(environment, run)

    async def _follow_one(self, environment: dict[str, str], run: Run) -> None:
        """Follow a team until it has been silent for long, or, while nobody has been heard, until
        there is another place to listen at."""
        document = TeamDocument(self._floor_of)
        link = TeamLink(environment)
        await run(link.__enter__)
        try:
            link.observer.hear_records(document.hear)
            link.observer.hear_records(self._hear)
            node = link.session.node
            self._link, self._injector, self._brakes = link, Injector(node), Brakes(node)
            _ = self._brakes.notices  # listeners must discover it before it is used
            self._errands.wake = link.session.wake
            self._survey, self._knows_lanes = ResourceObserver(node), False
            self._markers = node.create_publisher(
                MarkerArray, of_team(node, TEAM_MARKERS), qos.STATE
            )
            while True:
                shown = await _whole(run(self._turn, link, document))
                sight = shown['sight']
                if sight['state'] != 'nobody':
                    self._last = shown
                    self._audience.show(shown)
                    if sight.get('silent_s', 0) > LOST_S:
                        return
                else:
                    domain = os.environ.get('ROS_DOMAIN_ID', '0')
                    self._show_nobody(
                        f'no robot was heard in ROS domain {domain}; is the team running, and in '
                        'this domain?'
                    )
                    if not _leads_here(environment):
                        return
        finally:
            self._link = self._injector = self._brakes = self._survey = None
            self._errands.wake = lambda: None
            self._errands.abandon(NoTeamError('the team is gone; nobody knows what became of it'))
            await run(link.__exit__, None, None, None)

    def _hear(self, record: Record) -> None:
        self._has_news = True

    def _is_urgent(self) -> bool:
        """Neither whoever wants to stop a robot, nor what has happened, waits for the end of a
        turn."""
        is_due = time.monotonic() - self._shown_at >= BRISK_S
        return self._errands.are_waiting or (self._has_news and is_due)

    def _turn(self, link: TeamLink, document: TeamDocument) -> Document:
        """Listen for a moment, and write down what there is to see."""
        self._errands.begin()
        link.send_due()
        link.session.spin_until(self._is_urgent, TURN_S)
        self._errands.begin()  # a stop does not wait for the document
        self._errands.work()
        if self._brakes is not None and time.monotonic() - self._looked_at > LOOK_S:
            self._looked_at = time.monotonic()
            self._brakes.look()
        survey = self._survey
        assert survey is not None
        if not self._knows_lanes and survey.closed_lanes is not None:
            document.recall_lanes(survey.closed_lanes, survey.blockers)
            self._knows_lanes = True
        self._shown_at, self._has_news = time.monotonic(), False
        is_simulated = self._injector is not None and self._injector.is_ready
        shown = document.write(link.observer, link.now, time.monotonic(), survey.queues)
        self._draw(shown)
        return {**shown, 'failures': FAILURES if is_simulated else {}}

    def _draw(self, shown: Document) -> None:
        """For RViz and Foxglove, where somebody listens."""
        now = time.monotonic()
        if now - self._drawn_at >= DRAWN_S and self._markers.get_subscription_count():
            self._drawn_at = now
            self._markers.publish(markers_of(shown))

    def _show_nobody(self, advice: str) -> None:
        """A team that has ended stays on the page as it was last seen."""
        if self._last:
            sight = {**self._last['sight'], 'state': 'silent', 'advice': advice}
        else:
            sight = {'state': 'nobody', 'advice': advice}
        self._audience.show({**self._last, 'sight': sight})

    # The page's errands

    def spec_of(self, task_id: TaskId) -> TaskSpec:
        tasks = self._reach().observer.tasks
        for task in tasks:
            if task.id == task_id:
                return task.amended or task.spec
        raise RefusedError(f'there is no task {task_id!r}')

    async def explain(self, task_id: TaskId) -> Explanation:
        link = self._reach()
        explanation: Explanation = await self._errands.run(lambda: Explain(link, task_id))
        return explanation

    async def ask(self, request: Request) -> Response | None:
        link = self._reach()
        try:
            response: Response = await self._errands.run(lambda: Ask(link, request))
        except OutcomeUnknownError:
            return None
        return response

    async def stop(
        self, robots: Collection[RobotId], *, is_stopped: bool, by: str
    ) -> Sequence[str]:
        link, brakes = self._reach(), self._brakes
        assert brakes is not None
        troubles: Sequence[str] = await self._errands.run(
            lambda: PullBrakes(
                link,
                brakes,
                robots or brakes.robots | link.observer.robots.keys(),
                is_pulled=is_stopped,
                by=by,
                is_for_all=not robots,
            )
        )
        return troubles

    async def inject(self, failure: Failure) -> str:
        self._reach()
        injector = self._injector
        assert injector is not None
        return str(await self._errands.run(lambda: Inject(injector, failure)))

    def _reach(self) -> TeamLink:
        if self._link is None:
            raise NoTeamError('there is no team to ask')
        return self._link


async def _whole(turn: asyncio.Future[Any]) -> Any:
    """The result of a turn. One that has begun is waited for even when nobody wants it any more:
    ROS must not be closed under it."""
    try:
        return await asyncio.shield(turn)
    except asyncio.CancelledError:
        await asyncio.wait([turn])
        raise


def _leads_here(environment: dict[str, str]) -> bool:
    """Whether the same place would be listened at, were the search to begin now."""
    try:
        return team_environment() == environment
    except NoTeamError:
        return False
