# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot's part in an evacuation: the places that it may go to, its walk, and what hinders it.

The traffic controller chooses among those places, so that robots do not share one.

Some robots do not walk to a place:

- Nearly empty, with `sit_below`: It sits down or leaves the lanes on its own level, and the alert
  names it.
- At a dock: It stays while it charges, and raises no alert. No other robot goes to charge.
- Paused, stopped or unfit, or without a place: It stays where it is, and sets out when that has
  ended.
- Without a leader: It gets no floor, so it stays where it is, even in a doorway. When it hears the
  alarm, it also stops leaderless work. It evacuates once it has a leader.
"""

from __future__ import annotations

import math

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.coordinator.execution.rest import Rest
from muster.core.floor.messages import MOST_POINTS, Evacuee, Refuge, Strip
from muster.core.ledger.ledger import Ledger
from muster.core.progress.checker import ApproachChecker
from muster.core.site.local_rules import in_words
from muster.core.types import Outcome, Pose2D, RobotReport, separation
from muster.core.waits import Wait, WaitKind

EVACUATING = 'the site is being evacuated'
ALARM_S = 5.0
"""[s] within which a request to evacuate reaches the ledger, or a robot's lease runs out."""
ANSWER_S = 2.0
"""[s] for which a robot waits for a place from the controller, before it takes the nearest."""
NONE_MARKED = 'none is marked on its level; give a place there `kind: evacuation`'
LOOK_S = 2.0
"""[s] between two looks at which places can be reached."""
HEADWAY_M = 1.0
"""[m] by which a robot must get nearer to its place for that to count as progress."""
TELLS_S, STUCK_S = 5.0, 20.0
"""[s] without progress after which operators are told: if the robot cannot set out, and if it is
held up on its way. It then also prefers another place."""
AVOIDS_S = 60.0
"""[s] for which it does so."""
THERE_M = 0.6
"""[m] from its place within which a robot stands on it."""


class Evacuation:
    """One robot's, for the life of its process."""

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, outbox: Outbox, incarnation: int
    ) -> None:
        self.must_stand = False
        """The robot has heard a request to evacuate, and has no leader to give it floor."""
        self.evacuee: Evacuee | None = None
        """For the controller; None unless the site is being evacuated."""
        self.refuge: Refuge | None = None
        """The controller's newest answer."""
        self._alarmed_at: float | None = None
        self._config = config
        self._ledger = ledger
        self._outbox = outbox
        self._name = f'evacuate@{config.me}.{incarnation}'
        self._walks = 0
        self.rest = Rest()
        self._avoided: dict[Pose2D, float] = {}
        self.reset()

    @property
    def is_on(self) -> bool:
        return self._ledger.duty.is_evacuating

    @property
    def wait(self) -> Wait:
        """What the robot waits for while it is idle."""
        return (None if self.has_arrived else self._no_place) or Wait(WaitKind.EVACUATION)

    def hear_alarm(self, now: float) -> None:
        """Somebody asks for an evacuation, which no leader may be there to record."""
        self._alarmed_at = now

    def tick(self, has_lease: bool, now: float) -> None:
        """Update `must_stand`. Once there is a leader again, the ledger alone decides."""
        if self._alarmed_at is not None and has_lease and now > self._alarmed_at + ALARM_S:
            self._alarmed_at = None
        self.must_stand = self._alarmed_at is not None and not has_lease

    def reset(self) -> None:
        """Forget the last evacuation."""
        self.evacuee = self.refuge = None
        self._groups: list[list[Pose2D]] = []
        self._goal: Pose2D | None = None
        self._no_place: Wait | None = None
        self.has_arrived = False
        self._looks_at, self._began_at = -math.inf, math.inf
        self._approach, self._headway_at = ApproachChecker(HEADWAY_M), math.inf
        self._hindrance = ('', '')
        self._waits: tuple[Wait | None, Wait | None] = None, None
        """At the last two looks."""
        self._failure = ''
        self._avoided.clear()
        self.rest.forget()

    def follow(self, report: RobotReport, wait: Wait | None, is_docked: bool, now: float) -> None:
        """Choose the place, and renew the report to the controller. Call it in every tick of an
        evacuation, with what the robot waits for."""
        here = self._config.roadmap.on_level(report.pose)
        self._began_at = min(self._began_at, now)
        if now >= self._looks_at:
            self._looks_at = now + LOOK_S
            self._find_places(here, now)
            self._note_headway(here, now)
            self._waits = self._waits[1], wait
        unable = self._why_unable(report, wait)
        groups = [] if unable or is_docked else self._groups
        if (goal := self._choose(groups, now)) != self._goal and not unable:
            self._goal, self.has_arrived, self._approach.best_m = goal, False, math.inf
        wait = wait if wait == self._waits[0] else None  # A brief wait is not why it is late.
        why = '' if is_docked or self.has_arrived else self._why_late(unable, wait, now)
        if why != self._hindrance[0]:
            where = f'({here.x:.1f}, {here.y:.1f})' + (f' on {here.level}' if here.level else '')
            self._hindrance = (why, why and f'at {where} {why}')
        self.evacuee = Evacuee(
            tuple(_strip(*group) for group in groups),
            _strip(self._goal) if self._goal is not None else None,
            self.refuge is not None and self.refuge.is_own,
            self.has_arrived,
            self._hindrance[1],
        )

    def set_out(self, here: Pose2D, now: float) -> Running | None:
        """The walk to the robot's place; None if there is none to make.

        A robot that has made room returns only to a place that no other robot is sent to.
        """
        goal, refuge = self._goal, self.refuge
        if goal is None or now < self.rest.until:
            return None
        is_own = refuge is not None and refuge.is_own and not refuge.is_shared
        if self.has_arrived and not (is_own and separation(here, goal) > THERE_M):
            return None
        self._walks += 1
        return walk(self._name, self._walks, goal, self._config.me, Errand.EVACUATE)

    def reason_to_stop(self, running: Running) -> str:
        """Why a walk of `set_out` must end; empty when it goes on."""
        if not self.is_on:
            return 'the evacuation has ended'
        return '' if running.spec.stops[0].pose == self._goal else 'it takes another place'

    def ended(self, running: Running, outcome: Outcome, detail: str, now: float) -> None:
        """The walk is over. After a failure, the robot prefers another place."""
        goal = running.spec.stops[0].pose
        if outcome in (Outcome.TASK_FAILED, Outcome.ROBOT_FAILED):
            self._avoided[goal], self._failure, self._looks_at = now + AVOIDS_S, detail, -math.inf
            self.rest.ended(Outcome.ROBOT_FAILED, now)
        elif outcome is Outcome.SUCCEEDED and goal == self._goal and not self.has_arrived:
            self.has_arrived, self._failure = True, ''
            names = (name for name, at in self._config.roadmap.places.items() if at == goal)
            self._outbox.report('robot_evacuated', subject=self._config.me, detail=next(names, ''))

    def _find_places(self, here: Pose2D, now: float) -> None:
        """The places that can be reached without a lift, and else the reason."""
        roadmap, marked = self._config.roadmap, self._config.evacuation_places
        covered = (filter(self._config.has_radio_at, group) for group in marked)
        on_level = [[at for at in group if at.level == here.level] for group in covered]
        metres = {at: self._metres(here, at) for group in on_level for at in group}
        usable = {at for at in metres if metres[at] < math.inf}
        preferred = {at for at in usable if now >= self._avoided.get(at, now)} or usable
        groups = (
            sorted(preferred.intersection(x), key=lambda at: (metres[at], at.x, at.y))
            for x in on_level
        )
        self._groups, self._no_place = [group[:MOST_POINTS] for group in groups if group], None
        if usable:
            return
        if rules := [rule for at in metres for rule in roadmap.rules_against((here, at))]:
            self._no_place = Wait(WaitKind.AREA, in_words(rules), 'an evacuating robot may not')
            return
        detail = 'none can be reached without a closed lane or a lift; open a lane, or mark one'
        if not metres:
            detail = NONE_MARKED
            if any(at.level == here.level for group in marked for at in group):
                detail = 'those on its level have no radio; mark one outside the `no_radio` areas'
        self._no_place = Wait(WaitKind.EVACUATION_PLACE, detail=detail)

    def _metres(self, here: Pose2D, place: Pose2D) -> float:
        roadmap = self._config.roadmap
        if any(point.level != here.level for point in roadmap.route(here, place)):
            return math.inf
        return roadmap.distance(here, place)

    def _choose(self, groups: list[list[Pose2D]], now: float) -> Pose2D | None:
        """A robot that has arrived beside its place leaves only for one of its own."""
        places, refuge = [at for group in groups for at in group], self.refuge
        given = next((at for at in places if refuge and _strip(at) == refuge.place), None)
        stays = self.has_arrived and not (refuge is not None and refuge.is_own)
        if self._goal in places and (given is None or stays):
            return self._goal
        is_due = self._config.floor is None or now >= self._began_at + ANSWER_S
        return given or (places[0] if places and is_due else None)

    def _note_headway(self, here: Pose2D, now: float) -> None:
        goal = self._goal
        self._headway_at = min(self._headway_at, now)
        if goal is None:
            return
        metres = self._config.roadmap.distance(here, goal)
        is_new = self._approach.best_m == math.inf and not self.has_arrived
        if self._approach.update(metres, now, is_new or self.has_arrived):
            self._headway_at = self._headway_at if is_new else now
        elif now - self._approach.since > STUCK_S and now >= self._avoided.get(goal, now):
            self._avoided[goal] = now + AVOIDS_S

    def _why_unable(self, report: RobotReport, wait: Wait | None) -> str:
        if not report.is_fit:
            return f'is unfit: {report.unfit_reason}'
        if self._config.me in self._ledger.duty.paused:
            return 'is paused'
        if self._ledger.duty.control_of(self._config.me):
            return f'is taken over: drive it out, or run `muster assist retry {self._config.me}`'
        if wait is not None and wait.kind in (WaitKind.SITE, WaitKind.UPGRADE):
            return f'waits for {wait.words}'
        return '' if WALK in self._config.skills else f'lacks the skill {WALK}'

    def _why_late(self, unable: str, wait: Wait | None, now: float) -> str:
        wait, still_s = self._no_place or wait, now - self._headway_at
        if still_s < (TELLS_S if unable or self._no_place else STUCK_S):
            return ''
        if unable:
            return unable
        if wait is not None and wait.kind is not WaitKind.EVACUATION:
            return f'waits for {wait.words}'
        return f'does not get on: {self._failure}' if self._failure else self._hindrance[0]


def _strip(*places: Pose2D) -> Strip:
    return Strip.of(places[0].level, (complex(at.x, at.y) for at in places))
