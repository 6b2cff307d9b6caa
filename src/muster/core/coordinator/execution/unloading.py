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
from muster.core.ledger.features import Feature
from muster.core.ledger.ledger import Ledger
from muster.core.missions import DROP
from muster.core.types import LEVEL_MARK, Cargo, Pose2D, TaskId, TaskSpec

LET_GO, SET_DOWN = 'let_go_', 'set_down@'
"""What the names of its two errands begin with."""
REPORT_S = 1.0
"""[s] by which the body's report of its load may follow the end of an attempt."""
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
        self._cargo: tuple[TaskId, Cargo] | None = None
        self._name = f'{SET_DOWN}{config.me}.{incarnation}'
        self._walks = 0
        self._awaited_until = self._next_at = -math.inf

    def cargo_of(self, task_id: TaskId) -> Cargo | None:
        """The newest parcel that the body has taken up, if that was for this task."""
        return self._cargo[1] if self._cargo is not None and self._cargo[0] == task_id else None

    def carried(self, task_id: TaskId, cargo: Cargo, repeat: int) -> None:
        """The body has taken up a task's parcel, or has left it."""
        if (task_id, cargo) != self._cargo:
            self._cargo = (task_id, cargo)
            self._note(task_id, cargo, repeat)

    def ended_early(self, task_id: TaskId, now: float) -> None:
        """An attempt is over without success. Call it before its end is claimed."""
        if self.load.is_misplaced:
            self._awaited_until = now + REPORT_S
            self._claims.withheld = task_id
            self.is_busy = True

    def let_go(self, task_id: TaskId, cargo: Cargo, repeat: int, here: Pose2D) -> Running:
        """The errand that opens the hands after a mission, which may end between two steps."""
        if not self.load.is_misplaced:
            where = f'{here.x:.1f},{here.y:.1f}' + (here.level and f'{LEVEL_MARK}{here.level}')
            self._note(task_id, replace(cargo, left_at=where, at=here), repeat)
        spec = TaskSpec(kind=DROP, exclusive=False)
        return Running(f'{LET_GO}{task_id}_{cargo.attempt}', 1, spec, errand=Errand.LET_GO)

    def tick(self, is_fit: bool, now: float) -> None:
        """Update `is_busy`, and let the end of the attempt go to the leader when it is time."""
        is_awaited = self.load.is_misplaced and now < self._awaited_until
        self.is_busy = self.load.is_owed or is_awaited
        if self._claims.withheld and not (self.is_busy and is_fit):
            self._claims.withheld = ''
            self._claims.hurry()

    def set_out(self, now: float) -> Running | None:
        """The walk to a clear spot, if the body has named one."""
        spot = self.load.set_down_at
        if spot is None or now < self._next_at or WALK not in self._config.skills:
            return None
        self._walks, self._next_at = self._walks + 1, now + AGAIN_S
        return walk(self._name, self._walks, spot, self._config.me, Errand.SET_DOWN)

    def reason_to_stop(self, running: Running) -> str:
        """Why one of its errands must end; empty when it goes on."""
        if running.errand is Errand.LET_GO:
            return 'the load would be in the way here' if self.load.is_owed else ''
        is_wanted = running.spec.stops[0].pose == self.load.set_down_at
        return '' if is_wanted else 'the load is set down elsewhere'

    def _note(self, task_id: TaskId, cargo: Cargo, repeat: int) -> None:
        me, at = self._config.me, cargo.at if self._ledger.all_have(Feature.QUEUES) else None
        self._claims.make(NoteCargo(task_id, me, replace(cargo, robot=me, repeat=repeat, at=at)))
