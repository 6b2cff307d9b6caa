# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""I4, progress: what the team could do, it does within a bounded time.

Time counts only while the promise does: a quorum of the voters runs and can talk in good weather,
and nothing about who can talk or work has changed since.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Iterator
from typing import TypeVar

from muster.core.allocation.capabilities import shortfall, slots, unfilled
from muster.core.allocation.config import AUCTION
from muster.core.allocation.mission_profile import skill_of
from muster.core.allocation.outline import UNKNOWN_SKILL
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.standstill import standstill
from muster.core.coordinator.machine import Coordinator
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.missions import awaits_confirmation
from muster.core.ledger.task import Task
from muster.core.types import RobotId, RobotProfile, Role, TaskSpec, TaskState
from muster.invariants.progress import Waits
from muster.simulation.robot import SimulatedRobot, Surroundings

Key = TypeVar('Key', bound=Hashable)
Able = tuple[frozenset[RobotId], frozenset[RobotId]]
"""Robots that can talk to each other, and those of them who can work."""
CHECK_S = 0.25
PROMPT_S = 1.0
"""[s] A confirmation that is planned to take at most this long is checked as overdue at once."""
CHARGED_ENOUGH = 0.3
"""[0..1] above which a robot can do any task, if it may charge on the way."""
ENERGY_MARGIN = 1.5
"""Times the stated energy of some tasks with which a robot surely need not charge for them."""


class ProgressReferee:
    """Checks at regular times whether something that should move has stood still for too long."""

    def __init__(self, shared: Surroundings, groups: tuple[UpperGroup, ...] = ()) -> None:
        config = next(iter(shared.robots.values())).config
        self.election_max_s = config.raft.election_max_s
        self.bound_s = (
            config.membership.release_wait_s
            + 3 * config.raft.election_max_s
            + config.auction.bid_timeout_s
            + config.auction.retry_s
            + 1.0
        )
        """Lease, a few elections and an auction."""
        self.is_suspended = False
        self.worst_s = 0.0
        """Longest that anything stood still while it should have moved."""
        self._shared, self._upper = shared, groups
        self._vehicles = config.vehicles
        """They have no lease, so their tasks stay with them however long they are silent."""
        self._period_s = CHECK_S * config.poll_scale
        self._waits = Waits()
        self._situation: object = None
        self._is_time_lost = False
        """The team's time may have jumped (docs/design/architecture.md): all robots were off, or
        one was elected before it was told the time. Earliest starts may be far off now."""

    def check(self) -> None:
        """Look once, and again a period later."""
        for text in self._stalls():
            self._shared.referee.fail('I4', text)
        self._shared.agenda.after(self._period_s, self.check)

    def _stalls(self) -> Iterator[str]:
        running = [robot for robot in self._shared.robots.values() if robot.is_up]
        self._is_time_lost |= not running or any(map(_has_brought_its_clock, running))
        if self.is_suspended or (able := self._who_is_able()) is None:
            self._situation = None
            return
        ledger = self._newest_ledger(able[0])
        stuck = self._standstills(ledger, *able)
        for key, since in self._time(able, stuck):
            longer_s = self._longer_wait_s(key, ledger)
            self.worst_s = max(self.worst_s, self._waits.lasted_s[key] - longer_s)
            if self._waits.is_overdue(key, self.bound_s + longer_s):
                helpers = ', '.join(sorted(able[1]))
                yield f'{stuck[key]} since {since:.2f} s, though {helpers} could have helped'

    def _time(self, situation: object, stuck: Iterable[Key]) -> list[tuple[Key, float]]:
        """Return when each wait began. All begin anew when the situation changes."""
        self._waits.elapse(self._period_s, self._waits.lasted_s)
        known = self._waits.lasted_s if situation == self._situation else {}
        lasted_s = {key: known.get(key, 0.0) for key in stuck}
        self._situation, self._waits.lasted_s = situation, dict(lasted_s.items())
        return [(key, self._shared.agenda.now - seconds) for key, seconds in lasted_s.items()]

    def _longer_wait_s(self, key: Hashable, ledger: Ledger) -> float:
        """[s] for which a task may stay with a robot that is cut off, beyond the usual bound."""
        task = ledger.tasks.get(key[0]) if isinstance(key, tuple) else None
        if task is None or not task.is_held:
            return 0.0
        return max(self._shared.longer_wait_s(one, task.id) for one in task.crew)

    def _standstills(
        self, ledger: Ledger, group: frozenset[RobotId], fit: frozenset[RobotId]
    ) -> dict[Hashable, str]:
        """What should move at this moment and does not, and how to say it."""
        return {
            (task.id, task.attempt, task.state): f'{task.id} is {task.state.name} '
            f'(attempt {task.attempt}, {task.robot or "nobody"})'
            for task in ledger.open_tasks()
            if self._should_move(task, ledger, group, fit)
            and not (self._is_time_lost and _has_earliest_start(task, ledger))
        }

    def _who_is_able(self) -> Able | None:
        """None unless those who can talk to each other have a quorum."""
        group = max(self._groups(), key=len, default=[])
        return self._talking_and_fit(group) if group and could_decide(group) else None

    def _talking_and_fit(self, group: Iterable[SimulatedRobot]) -> Able:
        fit = frozenset(robot.name for robot in group if not robot.body.unfit_reason)
        return frozenset(robot.name for robot in group), fit

    def _groups(self) -> list[list[SimulatedRobot]]:
        """Robots that can talk to each other; none unless all is well with network and disks."""
        network = self._shared.network
        robots = self._shared.robots.values()
        is_slow = any(disk.sync_s for robot in robots for disk in robot.disks.values())
        if not network.is_calm or network.deaf_links or is_slow or self._shared.edited_files:
            return []
        if any(map(_has_unnoticed_disk_fault, robots)):
            return []
        sides: dict[tuple[bool, ...], list[SimulatedRobot]] = {}
        for robot in robots:
            if robot.takes_part and robot.has_radio:
                side = tuple(robot.name in one.side for one in network.partitions)
                sides.setdefault(side, []).append(robot)
        return list(sides.values())

    def _newest_ledger(self, group: frozenset[RobotId]) -> Ledger:
        machines = filter(None, (self._shared.robots[name].coordinator for name in sorted(group)))
        return max(machines, key=lambda one: one.replica.applied_index).ledger

    def _should_move(
        self, task: Task, ledger: Ledger, group: frozenset[RobotId], fit: frozenset[RobotId]
    ) -> bool:
        spec = task.spec
        mates = ledger.setting_out_with(task)
        if spec.deadline_s or any(
            not ledger.tasks[one].state.is_final
            for mate in mates
            for one in mate.spec.predecessors
        ):
            return False
        if _is_behind_confirmation(task, ledger) and self._could_be_taken(
            mates, ledger, group, fit - {task.robot}
        ):
            return True
        if any(one.task_id == task.id and one.robot in group for one in ledger.duty.inbox):
            return False  # it waits for a person, also on a robot that has fallen
        if task.is_held:
            crew = (robot for robot in task.crew if robot not in self._vehicles)
            return any(robot not in fit for robot in crew if task.is_at_work(robot))
        if task.is_interrupted:
            return False
        if any(mate.state is not TaskState.PENDING or mate.spec.deadline_s for mate in mates):
            return False
        return self._could_be_taken(mates, ledger, group, fit)

    def _could_be_taken(
        self,
        mates: tuple[Task, ...],
        ledger: Ledger,
        group: frozenset[RobotId],
        fit: frozenset[RobotId],
    ) -> bool:
        """There is a robot with room for each part in tasks that set out together.

        Who has promised to do something with others is not counted for another company: that waits
        until they are through, and then has its turn.
        """
        parts = [(mate, role) for mate in mates for role in slots(mate.spec)]
        config = self._shared.robots[next(iter(group))].config
        if config.auction.allocator != AUCTION:
            return False  # A plug-in may hold tasks back. The leader reports neglect.
        at_work = (
            ledger.members.keys() - ledger.leaving - {*ledger.duty.at_home, *ledger.duty.paused}
        )
        free = [
            self._shared.robots[name]
            for name in sorted(fit & at_work)
            if not ledger.duty.control_of(name)
            and sum(task.state is TaskState.AWARDED for task in ledger.held_by(name))
            < config.auction.schedule_capacity
            and _may_begin(self._shared.robots[name])
            and not (len(parts) > 1 and _is_promised(name, ledger))
        ]
        able = [
            [
                is_equipped(robot, ledger.members[robot.name], mate.spec, config, role)
                and has_route(robot, mate)
                for robot in free
            ]
            for mate, role in parts
        ]
        return bool(free) and not unfilled(able)


def is_equipped(
    robot: SimulatedRobot,
    has: RobotProfile,
    spec: TaskSpec,
    config: CoordinatorConfig,
    role: Role | None,
) -> bool:
    """Whether a robot may have a task, and can truly fill one of its roles."""
    skill = skill_of(spec, config.skills) or UNKNOWN_SKILL
    left = tuple(one for one in has.capabilities if one not in robot.body.lost_capabilities)
    return spec.robot in ('', robot.name) and not shortfall(
        spec, skill, role, left, has.quantities
    )


def could_decide(group: list[SimulatedRobot]) -> bool:
    """Whether some robots are a quorum, by all that any of them knows of who votes."""
    names = {robot.name for robot in group}
    hosts = [robot.host for robot in group if robot.host is not None]
    known = {host.coordinator.replica.raft.membership for host in hosts}
    return len(hosts) == len(names) and all(one.has_quorum(names) for one in known)


def has_ample_charge(robot: SimulatedRobot, tasks: Iterable[Task]) -> bool:
    """Whether its true charge surely lasts for some tasks in a row, and the walk to a dock."""
    machine, motion = robot.coordinator, robot.config.own_motion
    config = machine.config if machine else robot.config  # Only this follows edits of the site.
    roadmap = machine.own_roadmap if machine else config.roadmap
    route, work_j = [robot.body.pose], 0.0
    for spec in (task.spec for task in tasks):
        skill = skill_of(spec, config.skills) or UNKNOWN_SKILL
        work_s = spec.duration_s or skill.duration_s
        work_j += spec.energy_j + work_s * (motion.idle_w + skill.power_w)
        if None in (stops := list(map(roadmap.pose_of, spec.stops))):
            return False
        route += filter(None, stops)
    docks = (roadmap.places[name] for name in config.docks)
    to_docks = (roadmap.distance(route[-1], at) for at in docks)
    metres = sum(map(roadmap.distance, route, route[1:])) + min(to_docks, default=0.0)
    needed = metres * motion.charge_per_m + work_j / motion.battery_j
    return robot.body.battery.level > motion.battery_reserve + ENERGY_MARGIN * needed


def _has_unnoticed_disk_fault(robot: SimulatedRobot) -> bool:
    """It has had nothing to write yet, so it rightly keeps its work, but cannot vote."""
    disks = robot.disks.values()
    is_broken = any(disk.is_broken for disk in disks)
    return robot.is_up and is_broken and not any(disk.has_refused for disk in disks)


def _has_brought_its_clock(robot: SimulatedRobot) -> bool:
    """It leads after a restart, and tells the time that its own clock shows."""
    machine = robot.coordinator
    return (
        machine is not None
        and machine.replica.incarnation > 1
        and machine.replica.is_leader
        and machine.time.of(robot.now()) == robot.now()
    )


def has_route(robot: SimulatedRobot, task: Task) -> bool:
    """Whether neither a rule nor a teammate that cannot move keeps it from a task. The check of
    I15 tests that such a teammate is truly there."""
    machine = robot.coordinator
    return machine is None or not (
        _is_barred(robot, machine, task)
        or machine.floor.finds_blocked(task, machine.time.now.work)
    )


def _is_barred(robot: SimulatedRobot, machine: Coordinator, task: Task) -> bool:
    """An area or a restriction leaves it no way from where it is, or will be free, or
    none to a dock afterwards."""
    if not machine.own_roadmap.conditions.rules.names:
        return False
    roadmap, ledger = machine.own_roadmap, machine.ledger
    ends = (stop for one in ledger.held_by(robot.name) for stop in one.spec.stops[-1:])
    stops = list(filter(None, map(roadmap.pose_of, task.spec.stops)))
    starts = filter(None, (robot.body.pose, *map(roadmap.pose_of, ends)))
    docks = [roadmap.places[name] for name in machine.config.docks]
    has_no_dock = docks and all(roadmap.rules_against((*stops[-1:], dock)) for dock in docks)
    return bool(has_no_dock) or any(roadmap.rules_against((at, *stops)) for at in starts)


def _may_begin(robot: SimulatedRobot) -> bool:
    """It has charge, is not held up, and has the team's version of the site."""
    machine = robot.coordinator
    must_wait = machine is not None and (
        machine.is_held_up
        or standstill(machine.config, machine.ledger)
        or machine.file_check.unfit_reason
    )
    return robot.body.battery.level > CHARGED_ENOUGH and not must_wait


def _is_behind_confirmation(task: Task, ledger: Ledger) -> bool:
    """Whether a task is queued on a robot whose mission waits for an overdue confirmation."""
    if task.state is not TaskState.AWARDED or task.sets_out_together:
        return False
    return any(
        other is not task
        and awaits_confirmation(other)
        and all(0 < step.duration_s <= PROMPT_S for step in other.spec.steps)
        for other in ledger.held_by(task.robot)
    )


def _has_earliest_start(task: Task, ledger: Ledger) -> bool:
    return any(mate.spec.earliest_start_s for mate in ledger.setting_out_with(task))


def _is_promised(robot: RobotId, ledger: Ledger) -> bool:
    """It has something to do together with others."""
    return any(task.spec.robots_needed > 1 or task.group for task in ledger.held_by(robot))
