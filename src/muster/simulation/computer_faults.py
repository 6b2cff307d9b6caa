# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The faults of processes, disks and the network, which teams and bare Raft groups share."""

from __future__ import annotations

import math
from collections.abc import Callable, Mapping, Sequence
from functools import partial
from typing import Any, Generic, Protocol, TypeAlias, TypeVar

from muster.core.types import GroupId, RobotId
from muster.runtime.faults.failures import Failure
from muster.simulation import faults
from muster.simulation.agenda import Agenda, Span
from muster.simulation.disk import Disk
from muster.simulation.network import Network

AnyFault: TypeAlias = Span | Failure
Repair: TypeAlias = Callable[[], None]
Item = TypeVar('Item')


class Computer(Protocol):
    """A robot, or a member of a Raft group."""

    @property
    def disks(self) -> Mapping[GroupId, Disk[Any]]: ...
    def boot(self) -> None: ...
    def crash(self) -> None: ...
    def stall(self) -> None: ...
    def resume(self) -> None: ...


Robot = TypeVar('Robot', bound=Computer)


class ComputerFaults(Generic[Robot]):
    """Begins faults, and ends them after their duration or when somebody repairs them.

    A subclass adds rows to `_begin`.
    """

    def __init__(
        self,
        agenda: Agenda,
        network: Network,
        robots: Mapping[RobotId, Robot],
        note: Callable[[str], None],
    ) -> None:
        self._agenda, self._network, self._robots, self._note = agenda, network, robots, note
        self._active: dict[object, tuple[AnyFault, Repair]] = {}

    def end(self, is_repaired: Callable[[AnyFault], bool]) -> int:
        """End some of the active faults early, and return their number."""
        keys = [key for key, (fault, _) in self._active.items() if is_repaired(fault)]
        for key in keys:
            self._end(key)
        return len(keys)

    def _begin(self, fault: AnyFault) -> Repair | None:
        """Have a fault take effect. Return what ends it, unless that needs nothing more."""
        robots, network = self._robots, self._network
        match fault:
            case faults.Crash():
                self._crash(fault, self._agenda.now + (1.0 if fault.in_mid_write else 0.0))
            case faults.Stall(robot=name):
                robots[name].stall()
                return robots[name].resume
            case faults.SlowDisk():
                self._set_disks(fault.robots, fault.sync_s)
                return partial(self._set_disks, fault.robots, 0.0)
            case faults.DiskFailure(robot=name):
                for disk in robots[name].disks.values():
                    disk.is_broken = True
                return partial(_mend_disks, robots[name])
            case faults.Partition():
                return add_until_repaired(network.partitions, fault)
            case faults.DeafLink():
                return add_until_repaired(network.deaf_links, fault)
            case faults.BadWeather():
                return add_until_repaired(network.weather, fault)
            case faults.ThinNetwork():
                return add_until_repaired(network.thin, fault)
            case _:
                raise AssertionError(f'the table of faults has no row for {fault}')
        return None

    def _keep(self, fault: AnyFault, repair: Repair | None) -> None:
        if repair is None:
            return
        self._active[key := object()] = fault, repair
        lasts_s = (fault.duration_s or math.inf) if isinstance(fault, Failure) else fault.lasts_s
        if lasts_s < math.inf:
            self._agenda.after(lasts_s, partial(self._end, key))

    def _end(self, key: object) -> None:
        if key in self._active:
            fault, repair = self._active.pop(key)
            what = f'{fault.failure} of {fault.robot}' if isinstance(fault, Failure) else fault
            self._note(f'over: {what}')
            repair()

    def _crash(self, fault: faults.Crash, at_the_latest: float) -> None:
        doomed = [self._robots[name] for name in fault.robots]
        is_writing = any(disk.is_writing for one in doomed for disk in one.disks.values())
        if self._agenda.now < at_the_latest and not is_writing:
            self._agenda.after(0.001, partial(self._crash, fault, at_the_latest))
            return
        for robot in doomed:
            robot.crash()
            self._keep(fault, robot.boot)

    def _set_disks(self, robots: Sequence[RobotId], sync_s: float) -> None:
        for disk in (one for name in robots for one in self._robots[name].disks.values()):
            disk.sync_s = sync_s


def _mend_disks(robot: Computer) -> None:
    for disk in robot.disks.values():
        disk.is_broken = disk.has_refused = False
    robot.crash()
    robot.boot()


def add_until_repaired(items: list[Item], item: Item) -> Repair:
    items.append(item)
    return partial(items.remove, item)
