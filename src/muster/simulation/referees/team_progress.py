# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I4 in a team of several squads: what the team could do, it does within a bounded time.

The promise is that of the squads, where a squad can reach a team that can decide; and that of the
team: what no squad has, one that could do it gets; what a squad has that cannot go on, another
gets. A robot whose squad can decide nothing any more belongs to another one soon.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterator
from operator import attrgetter

from muster.core.coordinator.base.replica import Replica
from muster.core.hierarchy.base.plan import UpperGroup, origin_of
from muster.core.hierarchy.child import agent, orphan
from muster.core.hierarchy.parent import dealer, station
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.task import Task
from muster.core.raft.membership import Membership
from muster.core.types import GroupId, RobotId, TaskState
from muster.simulation.referees.progress import Able, ProgressReferee, could_decide
from muster.simulation.robot import SimulatedRobot, Surroundings, replicas_of


class SquadProgress(ProgressReferee):
    """Judges one squad of a team."""

    def __init__(
        self, shared: Surroundings, groups: tuple[UpperGroup, ...], squad: GroupId
    ) -> None:
        super().__init__(shared, groups)
        self.bound_s += groups[-1].membership.release_wait_s
        self._squad = squad

    def _who_is_able(self) -> Able | None:
        for side in self._groups():
            mine = _deciding(self._squad, side, self._upper)
            if mine and can_decide(side, self._upper):
                return self._talking_and_fit(mine)
        return None


class TeamProgress(ProgressReferee):
    """Judges what is in the ledger at the top."""

    def __init__(self, shared: Surroundings, groups: tuple[UpperGroup, ...]) -> None:
        super().__init__(shared, groups)
        self._able_now: dict[GroupId, Able] = {}
        waits = (group.membership.release_wait_s for group in groups)
        elections = 3 * len(groups) * station.PACE * self.election_max_s
        self.bound_s += elections + sum(waits) + len(groups) * (agent.PATIENCE_S + dealer.REST_S)

    def _who_is_able(self) -> Able | None:
        side = next((one for one in self._groups() if can_decide(one, self._upper)), None)
        return None if side is None else self._talking_and_fit(side)

    def _newest_ledger(self, group: frozenset[RobotId]) -> Ledger:
        return self._newest_of(self._upper[-1].name, group)

    def _newest_of(self, name: GroupId, group: frozenset[RobotId]) -> Ledger:
        replicas = replicas_of(name, (self._shared.robots[robot] for robot in sorted(group)))
        return max(replicas, key=lambda one: one.applied_index).ledger

    def _standstills(
        self, ledger: Ledger, group: frozenset[RobotId], fit: frozenset[RobotId]
    ) -> dict[Hashable, str]:
        self._able_now = dict(self._able_squads(group))
        return super()._standstills(ledger, group, fit)

    def _should_move(
        self, task: Task, ledger: Ledger, group: frozenset[RobotId], fit: frozenset[RobotId]
    ) -> bool:
        mates = ledger.setting_out_with(task)
        if any(
            mate.spec.deadline_s
            or (mate.is_interrupted and not mate.is_held)
            or not all(ledger.tasks[one].state.is_final for one in mate.spec.predecessors)
            for mate in mates
        ):
            return False
        able = self._able_now
        if task.is_held:
            return len(self._upper) == 1 and task.robot not in (*able, *self._vehicles)
        return any(
            self._could_be_taken(mates, self._newest_of(squad, talking), talking, well)
            for squad, (talking, well) in able.items()
            if all(mate.state is TaskState.PENDING for mate in mates)
        )

    def _able_squads(self, group: frozenset[RobotId]) -> list[tuple[GroupId, Able]]:
        robots = [self._shared.robots[robot] for robot in sorted(group)]
        squads = sorted({robot.squad for robot in robots})
        crews = ((squad, _deciding(squad, robots, self._upper)) for squad in squads)
        return [(squad, self._talking_and_fit(mine)) for squad, mine in crews if mine]


class AdoptionProgress(ProgressReferee):
    """Judges whether robots stay for long in squads that can give them nothing to do."""

    def __init__(self, shared: Surroundings, groups: tuple[UpperGroup, ...]) -> None:
        super().__init__(shared, groups)
        times = groups[0].membership
        config = next(iter(shared.robots.values())).config
        elections = 3 * (1 + station.PACE) * self.election_max_s
        self.bound_s = (
            times.release_wait_s
            + config.alone_after_s
            + times.dissolve_after_s
            + elections
            + orphan.ASK_S * (1 + len(groups[0].seats))
            + 3.0
        )
        """Until the squad is lost and dissolved, the robot has found the leader above, and is
        admitted."""

    def _stalls(self) -> Iterator[str]:
        sides = self._groups()
        names = [frozenset(robot.name for robot in side) for side in sides]
        for robot, since in self._time(names, sorted(x for y in sides for x in self._stranded(y))):
            squad = self._shared.robots[robot].squad
            if self._waits.is_overdue(robot, self.bound_s + self._shared.longer_wait_s(squad, '')):
                yield f'{robot} is left alone in {squad} since {since:.2f} s'

    def _stranded(self, side: list[SimulatedRobot]) -> list[RobotId]:
        """Those whose squad is no more, or has no quorum, where others could take them in."""
        if not can_decide(side, self._upper):
            return []
        stranded = []
        for group in self._upper:
            crews: dict[GroupId, list[SimulatedRobot]] = {}
            for robot in side:
                if origin_of(robot.squad) in group.units:
                    crews.setdefault(robot.squad, []).append(robot)
            able = {
                unit
                for unit, crew in crews.items()
                if has_quorum(crew) and not is_dissolved(unit, side, self._upper)
            }
            if able:
                crews = {unit: crew for unit, crew in crews.items() if unit not in able}
                stranded += [robot.name for crew in crews.values() for robot in crew]
        return stranded


def _deciding(
    squad: GroupId, side: list[SimulatedRobot], groups: tuple[UpperGroup, ...]
) -> list[SimulatedRobot]:
    """The robots of a squad among some that can talk, if that squad could decide with them."""
    mine = [robot for robot in side if robot.squad == squad]
    return mine if could_decide(mine) and not is_dissolved(squad, side, groups) else []


def has_quorum(crew: list[SimulatedRobot]) -> bool:
    """Whether a squad can decide with these of its robots, by the newest of their logs."""
    replicas = [one.host.coordinator.replica for one in crew if one.host is not None]
    return _newest_membership(replicas).has_quorum({robot.name for robot in crew})


def _newest_membership(replicas: list[Replica]) -> Membership:
    logs = [one.raft.state.log for one in replicas]
    return max(logs, key=attrgetter('last_term', 'last_index')).membership


def is_dissolved(
    squad: GroupId, side: list[SimulatedRobot], groups: tuple[UpperGroup, ...]
) -> bool:
    """By the newest ledger of the group above it."""
    above = next(group.name for group in groups if origin_of(squad) in group.units)
    newest = max(replicas_of(above, side), key=lambda one: one.applied_index, default=None)
    return newest is not None and newest.ledger.is_dissolved(squad)


def can_decide(side: list[SimulatedRobot], groups: tuple[UpperGroup, ...]) -> bool:
    """Whether every group above the squads has a quorum among these robots, by the newest of their
    logs."""
    names = {robot.name for robot in side}
    copies = (replicas_of(group.name, side) for group in groups)
    return all(one and _newest_membership(one).has_quorum(names) for one in copies)
