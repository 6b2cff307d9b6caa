# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The team as the checks of the table of operations see it, with one squad or with several.

What robots do together, they do in one squad: a coalition, or tasks that start at one moment. Work
is therefore accepted only if it is within the means of one squad.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.roster import Roster
from muster.core.coordinator.requests.amendment import reason_to_refuse_change
from muster.core.coordinator.requests.intake import reason_to_refuse
from muster.core.coordinator.requests.job_checks import saved_job_flaws, schedule_flaws
from muster.core.coordinator.requests.together import Crews, task_that_needs
from muster.core.ledger.ledger import Ledger
from muster.core.missions import CHARGE
from muster.core.operations.table import operation_of
from muster.core.site.roadmap import Roadmap
from muster.core.types import (
    Amend,
    GroupId,
    Pose2D,
    Request,
    RobotId,
    SaveJob,
    SetSchedule,
    Submit,
    TaskId,
    TaskSpec,
)


@dataclass
class CheckedTeam:
    """Implements `muster.core.operations.row.Team`."""

    configs: Sequence[CoordinatorConfig]
    """One for each squad. If there are several, their founders are their present robots."""
    ledger: Ledger
    now: float
    """[s] team time."""
    poses_for: Callable[[TaskSpec], Collection[Pose2D]] = lambda spec: ()
    """Where the robots stand that could do a task; empty unless that is known of all."""
    holder_of: Callable[[TaskId], RobotId] = lambda task_id: ''

    def reason_to_refuse(self, request: Request) -> str:
        """Run the check of a request's row."""
        check = operation_of(request).check
        return check(request, self) if check else ''

    @property
    def roadmap(self) -> Roadmap:
        return self.configs[0].roadmap

    @property
    def docks(self) -> Collection[str]:
        config = self.configs[0]
        has_power = any(x.own_motion.charge_w for x in self.configs) or any(
            x.motion.get('charge_w') for robots in self.squads.values() for x in robots.values()
        )
        can_charge = CHARGE in config.skills and (has_power or config.motion.charge_w)
        return config.docks if can_charge else ()

    @property
    def squads(self) -> Crews:
        return {one.profile.squad: Roster(one, self.ledger) for one in self.configs}

    @property
    def robots(self) -> Collection[RobotId]:
        return {robot for crew in self.squads.values() for robot in crew}

    def check_work(self, request: Submit | Amend | SetSchedule | SaveJob) -> str:
        first = self.configs[0]
        if isinstance(request, SetSchedule):  # its task's times count from each occurrence
            flaw = next(schedule_flaws(request.schedule, first, self.now), '')
            return flaw or self._check_spec(
                Submit(request.request_id, request.schedule.spec), (), 0.0
            )
        asked = Submit(request.request_id, request.spec)
        if isinstance(request, SaveJob):
            return next(saved_job_flaws(request), '') or self._check_spec(asked, (), 0.0)
        reason = self._check_spec(asked, self.poses_for(request.spec), self.now)
        if reason or not isinstance(request, Amend):
            return reason
        workers = [Roster(one, self.ledger).workers() for one in self.configs]
        return reason_to_refuse_change(request, self.ledger, first.skills, workers)

    def task_that_keeps(self, robot: RobotId, out_of: GroupId) -> TaskId:
        after = {squad: dict(crew) for squad, crew in self.squads.items()}
        after[out_of][robot] = next(crew.pop(robot) for crew in after.values() if robot in crew)
        return task_that_needs(self.squads, after, self.ledger, self.configs[0].skills)

    def _check_spec(self, request: Submit, poses: Collection[Pose2D], now: float) -> str:
        """The squads' reasons differ only in what their robots lack, so the shortest reason is
        that of the squad that comes nearest."""
        reasons = {}
        robot = request.spec.robot
        named = [one for one in self.configs if robot in one.founders] if robot else []
        for config in named or self.configs:
            if not (reason := reason_to_refuse(request, config, self.ledger, poses, now)):
                return ''
            reasons[config.profile.squad] = reason
        squad = min(reasons, key=lambda one: (len(reasons[one]), one))
        if len(set(reasons.values())) == 1:
            return reasons[squad]
        return f'no squad can do it by itself, and squads do not mix; {squad}: {reasons[squad]}'
