# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""What becomes of a load whose attempt has ended early.

The body decides where it may lie. While the body still holds it, the robot walks to that spot,
begins nothing else, and does not give the task back, because no other robot could take the load.
"""

from __future__ import annotations

import math

from msgspec.structs import replace

from muster.core.coordinator.base.claims import Claims
from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.base.events import Load
from muster.core.coordinator.base.running import Errand, Running, walk
from muster.core.ledger.commands import NoteCargo
from muster.core.ledger.ledger import Ledger
from muster.core.loads import FINDINGS, HANDLING, IN_HANDS, LIES_AT_M, PICK, LoadEvent, open_picks
from muster.core.missions import DROP
from muster.core.stations import steps_of
from muster.core.types import (
    LEVEL_MARK,
    STOPPED,
    Cargo,
    Pose2D,
    RobotReport,
    TaskId,
    TaskSpec,
    separation,
)

LET_GO, SET_DOWN = 'let_go_', 'set_down@'
"""What the names of its two errands begin with."""
REPORT_S = 1.0
"""[s] by which the body's report of its load may follow the end of an attempt."""
OPEN_S = 60.0
"""[s] after which hands that have not opened count as broken."""
HELD_M = 0.4
"""[m] from its centre at which a body holds a load."""
AGAIN_S = 1.0
"""[s] between two walks, so that one which fails at once is not repeated without a pause."""


class Unloading:
    """One robot's, for the life of its process."""

    def __init__(
        self, config: CoordinatorConfig, ledger: Ledger, claims: Claims, incarnation: int
    ) -> None:
        self.load = Load()
        """From the body's newest report."""
        self.is_busy = False
        """The load is still to be set down."""
        self._config, self._ledger, self._claims = config, ledger, claims
        self._heard: tuple[tuple[TaskId, Cargo], ...] = ()
        self._reports: tuple[tuple[TaskId, Cargo], ...] = ()
        """Those without the findings."""
        self._name = f'{SET_DOWN}{config.me}.{incarnation}'
        self._walks = 0
        self._awaited_until = self._opening_until = self._next_at = -math.inf
        self.holds_at: Pose2D | None = None
        """Where the body stands with a load."""
        self.refused: Running | None = None
        """The errand that was to open the hands, and that a stopped body has not taken."""

    def kept(self, mission: Running, step: int) -> Cargo | None:
        """Return the newest load that a mission took up before a step, counted from 1, and has
        neither delivered nor left."""
        picks = open_picks(mission.spec.steps, step - 1)
        newest = {one.name: one for task, one in self._reports if task == mission.task_id}
        for one in reversed(newest.values()):
            is_owed = one.event in (*IN_HANDS, LoadEvent.LOST) if one.event else one.step in picks
            is_owed |= one.is_kept
            if (
                is_owed
                and one.attempt == mission.attempt
                and one.step < step - 1
                and not one.left_at
            ):
                return one
        return None

    def lost(self, mission: Running, step: int) -> str:
        """Return a load that a mission owes at a step, counted from 1, and has lost, or has set
        down on its way because a person took the robot."""
        newest = {one.name: one for task, one in self._reports if task == mission.task_id}
        of_step = {one.step: one for task, one in self._reports if task == mission.task_id}
        left = (x for x in of_step.values() if x.event == LoadEvent.LEFT)
        lost = [one for one in newest.values() if one.event == LoadEvent.LOST]
        lost += (x for x in left if x.step in open_picks(mission.spec.steps, step - 1))
        return next((x.name for x in lost if x.attempt == mission.attempt and x.step < step), '')

    def carried(self, reports: tuple[tuple[TaskId, Cargo], ...], repeat: int, now: float) -> None:
        """Pass on those of the body's reports that are new; `now` is team time."""
        if reports == self._heard:
            return
        for task_id, cargo in reports:
            if (task_id, cargo) not in self._heard:
                self._note(task_id, replace(cargo, time=now) if cargo.event else cargo, repeat)
        self._heard = reports
        self._reports = tuple(one for one in reports if one[1].event not in FINDINGS)

    def ended_early(self, running: Running, now: float) -> None:
        """An attempt is over without success. Call it before its end is claimed."""
        task_id = running.task_id
        if self._must_open_first(running.spec):
            self._claims.withheld, self._opening_until = task_id, now + OPEN_S
        if self.load.is_misplaced or self.load.needs_drop:
            self._awaited_until = now + REPORT_S
            self._claims.withheld = task_id
            self.is_busy = True

    def _must_open_first(self, spec: TaskSpec) -> bool:
        """Return whether the attempt ends only when the hands are empty. At a station, opening
        them is work (I21). At the destination, a teammate would take the load for delivered."""
        if self.holds_at is None:
            return False
        roadmap = self._config.roadmap
        goals = (
            stop
            for x in steps_of(spec)
            if x.kind != PICK and x.kind in HANDLING
            for stop in x.stops[-1:]
        )
        places = (*map(roadmap.places.get, self._config.stations), *map(roadmap.pose_of, goals))
        here = roadmap.on_level(self.holds_at)
        return any(separation(at, here) < LIES_AT_M + HELD_M for at in filter(None, places))

    def let_go(self, task_id: TaskId, cargo: Cargo, repeat: int, here: Pose2D) -> Running:
        """The errand that opens the hands after a mission, which may end between two steps."""
        if not (self.load.is_misplaced or cargo.event):
            where = f'{here.x:.1f},{here.y:.1f}' + (here.level and f'{LEVEL_MARK}{here.level}')
            self._note(task_id, replace(cargo, left_at=where, at=here), repeat)
        spec = TaskSpec(kind=DROP, exclusive=False)
        return Running(f'{LET_GO}{task_id}_{cargo.attempt}', 1, spec, errand=Errand.LET_GO)

    def let_go_again(self) -> Running | None:
        """Return the refused errand as a new attempt."""
        errand, self.refused = self.refused, None
        return errand and Running(
            errand.task_id, errand.attempt + 1, errand.spec, errand=Errand.LET_GO
        )

    def tick(self, report: RobotReport, now: float) -> None:
        """Update `is_busy`, and let the end of the attempt go to the leader when it is time."""
        is_awaited = (self.load.is_misplaced or self.load.needs_drop) and now < self._awaited_until
        self.is_busy = self.load.is_owed or is_awaited
        if self.holds_at is None:
            self._opening_until = -math.inf
        elif now < self._opening_until and report.unfit_reason == STOPPED:
            self._opening_until = now + OPEN_S  # Stopped hands open only after the release.
        is_opening = now < self._opening_until
        if self._claims.withheld and not (is_opening or (self.is_busy and report.is_fit)):
            self.report_end()

    def report_end(self) -> None:
        """Let the leader hear of the attempt's end, even if the hands still hold its load."""
        self._claims.withheld = ''
        self._claims.hurry()

    def set_out(self, now: float) -> Running | None:
        """The walk to a clear spot, if the body has named one, or the drop that it needs."""
        spot = self.load.set_down_at
        if self.load == Load(is_owed=True, needs_drop=True) and now >= self._next_at:
            self._walks, self._next_at = self._walks + 1, now + AGAIN_S
            spec = TaskSpec(kind=DROP, exclusive=False)
            return Running(f'{LET_GO}{self._name}', self._walks, spec, errand=Errand.LET_GO)
        if spot is None or now < self._next_at or WALK not in self._config.skills:
            return None
        self._walks, self._next_at = self._walks + 1, now + AGAIN_S
        return walk(self._name, self._walks, spot, self._config.me, Errand.SET_DOWN)

    def barred_goals(self) -> list[Pose2D]:
        """Where the load was to go, while the body finds no spot for it. What bars the way there
        is why the robot stands."""
        task = self._ledger.tasks.get(self._claims.withheld)
        if task is None or self.load.set_down_at is not None:
            return []
        return list(filter(None, map(self._config.roadmap.pose_of, task.spec.stops[-1:])))

    def reason_to_stop(self, running: Running) -> str:
        """Why one of its errands must end; empty when it goes on."""
        if running.errand is Errand.LET_GO:
            is_early = self.load.is_owed and not self.load.needs_drop
            return 'the load would be in the way here' if is_early else ''
        is_wanted = running.spec.stops[0].pose == self.load.set_down_at
        return '' if is_wanted else 'the load is set down elsewhere'

    def _note(self, task_id: TaskId, cargo: Cargo, repeat: int) -> None:
        me = self._config.me
        self._claims.make(NoteCargo(task_id, me, replace(cargo, robot=me, repeat=repeat)))
