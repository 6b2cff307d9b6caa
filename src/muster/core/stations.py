# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stations, their commands, and the visits that a task pays them."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import lru_cache
from typing import Any, Literal

import msgspec
from msgspec.structs import replace

from muster.core.loads import (
    CARRY,
    DROP,
    PICK,
    TRANSFERS,
    is_needless_drop,
    named_load,
    picks_to_drop,
)
from muster.core.types import RobotId, StationState, Step, Stop, TaskId, TaskSpec

LINK = '_link'
"""The value of a station that names the link which serves its equipment."""
ALIVE = '_alive'
"""The value by which a link says that the controller's life counter runs, or else that its count
is in doubt."""
SENT_AS = 'sent_as'
"""The value of the report `sent` that becomes `StationCommand.sent_as`."""
ANYBODY = ('',)
"""The occupants of a station until the leader has looked where the robots are."""
OCCUPIED_M = 1.0
"""[m] from a station within which a robot occupies it."""
MOST_MISSES = 2
"""So many picks or tasks of a standing order may fail in a row without an alert."""
OUT_OF_SERVICE = ('faulty', 'unknown')
Action = Literal['take', 'put', 'use']


class Reach(msgspec.Struct, frozen=True):
    """The floor around a station that must be free of robots while its machine runs."""

    metres: float = OCCUPIED_M
    machine: str = ''
    """The name that all stations of one machine share, if it has several."""


class StationConfig(msgspec.Struct, frozen=True, kw_only=True):
    """A station as the team file describes it. It has the name of its place."""

    capacity: int = 1
    group: str = ''
    is_reported: bool = False
    """Equipment reports its state, which is unknown until then."""
    count: int = 0
    """The number of loads with which any other station begins."""
    reach: Reach | msgspec.UnsetType = msgspec.UNSET
    """The ledger has it only if the team controls its floor, and has `Feature.REACH`."""


class StationCommand(msgspec.Struct, frozen=True, kw_only=True):
    """A command that a step has issued to a station's equipment."""

    number: int
    """Unique in the team. A later command has a higher one."""
    name: str
    parameters: str = ''
    """A JSON object."""
    task_id: TaskId = ''
    step: int = 0
    """Counted from 1."""
    state: Literal['pending', 'sent', 'done', 'failed', 'unknown'] = 'pending'
    issued_at: float = 0.0
    """[s] team time."""
    timeout_s: float = 0.0
    is_abandoned: bool = False
    """No step waits for it any more. Its link should withdraw it, unless it is running."""
    is_repeat: bool = False
    """It replaces an open command of the same step, which the equipment may still have."""
    clock_shift_s: float = 0.0
    """[s] by which team time was corrected after `issued_at`."""
    duration_s: float = 0.0
    """As its step plans it."""
    sent_as: int = 0
    """The number by which the equipment knows it; 0 until all robots have release 0.6."""

    def age_s(self, at: float) -> float:
        """Return how long ago it was issued, at a team time."""
        return at - self.issued_at - self.clock_shift_s

    @property
    def is_open(self) -> bool:
        """The equipment may still act on it."""
        return self.state not in ('done', 'failed')


class Station(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """The ledger's record of a station."""

    config: StationConfig
    state: StationState = 'unknown'
    available: int = 0
    """The number of loads that may be taken before the next report."""
    room: int = 0
    """The number that may be put down. After a report without a count, both may be the capacity,
    so a report that is never renewed cannot cause more moves than that."""
    loads: tuple[str, ...] = ()
    """The names of its loads, as far as they are known."""
    values: dict[str, Any] = {}
    reason: str = ''
    valid_until: float = 0.0
    """[s] team time at which the state becomes unknown; 0: never."""
    valid_s: float = 0.0
    command: StationCommand | None = None
    misses: int = 0
    """How many robots in a row have found no load here."""
    sensed: int | None = None
    """The newest count of a controller that may have stopped unnoticed."""
    surplus: int = 0
    """The number of loads beyond its capacity."""
    occupants: tuple[str, ...] = ()
    """The robots that remain after work was interrupted here, or `ANYBODY`."""
    emptied_at: float = 0.0
    """[s] team time at which a report last lowered its count to 0, unless it has a sensor."""
    in_reach: tuple[RobotId, ...] | None = None
    """The robots that hold floor within its machine's reach. The traffic controller reports them
    while a command waits for that or is open; None at other times, and until it has looked."""

    @property
    def count(self) -> int | None:
        """The number of its loads, if that is known."""
        return self.available if self.available + self.room == self.config.capacity else None

    @property
    def open_command(self) -> StationCommand | None:
        """The command on which its equipment may still act."""
        return self.command if self.command is not None and self.command.is_open else None

    def with_stock(self, available: int, room: int) -> Station:
        """Return the record after loads were moved. A station stays out of service."""
        available, room = (max(0, min(one, self.config.capacity)) for one in (available, room))
        state: StationState = 'empty' if not available else 'ready' if room else 'full'
        return replace(
            self,
            state=self.state if self.state in OUT_OF_SERVICE else state,
            available=available,
            room=room,
            loads=self.loads[-available:] if available else (),
        )


class StationStatus(msgspec.Struct, frozen=True, kw_only=True):
    """A station as clients see it."""

    name: str
    capacity: int = 1
    group: str = ''
    state: StationState = 'unknown'
    count: int | None = None
    """The number of its loads, if that is known."""
    loads: tuple[str, ...] = ()
    values: dict[str, Any] = {}
    reason: str = ''
    claims: tuple[TaskId, ...] = ()
    """The tasks for which it keeps a load, room or itself."""
    waiting: int = 0
    """The number of tasks that wait for it or for its group."""
    command: StationCommand | None = None
    """The newest one."""
    valid_until: float = 0.0
    """[s] team time at which the state becomes unknown; 0: never."""
    may_start: bool = True
    """False while the team is on hold, all robots are stopped, or a robot has got within reach of
    an open command. A link must then not repeat a command either, because the machine may have
    missed the first copy."""


class Visit(msgspec.Struct, frozen=True, kw_only=True, omit_defaults=True):
    """One use of a station by one step. A task that is no mission counts as step 0."""

    step: int
    action: Action
    wanted: str
    """A station, or a group of stations."""
    stop: int = -1
    """The index of the step's stop that names it, if one does."""
    amount: int = 1
    loads: tuple[str, ...] = ()
    station: str = ''
    """The station that is claimed for it; empty while none is."""
    is_begun: bool = False
    is_counted: bool = False
    """The station's stock includes this move."""
    is_over: bool = False
    turn: int = 0
    """If set, its task began without this claim, and gets it before tasks with a later turn."""
    is_sensed: bool = False
    """The station has reported this move before the robot."""

    @property
    def is_retrieval(self) -> bool:
        """It takes a load from where that lies, whichever stop the step names."""
        return self.action == 'take' and self.stop < 0

    @property
    def key(self) -> tuple[int, int, str, str]:
        return self.step, self.stop, self.action, self.wanted


def members_of(name: str, stations: Mapping[str, StationConfig]) -> list[str]:
    """Return the stations that a name stands for, in the order of the team file."""
    if name in stations:
        return [name]
    return [member for member, one in stations.items() if name and one.group == name]


def reach_of(name: str, stations: Mapping[str, StationConfig]) -> dict[str, float]:
    """Return how far [m] a station's machine reaches from each of its stations."""
    own = stations[name].reach or Reach()
    others = ((k, x.reach) for k, x in stations.items() if own.machine)
    return {name: own.metres} | {k: x.metres for k, x in others if x and x.machine == own.machine}


def may_stay(step: Step) -> bool:
    """Return whether a step's command may run beside the mission's own robot."""
    return step.may_stay or step.transfer in TRANSFERS or step.command in ('dispense', 'ingest')


def may_change_station(step: Step) -> bool:
    """Return whether a step may be stopped and begun again at another station of its group."""
    has_rules = step.once or step.timeout_s or step.when or step.into
    return step.kind == DROP and not has_rules and any(stop.group for stop in step.stops)


def steps_of(spec: TaskSpec) -> tuple[Step, ...]:
    """Return a mission's steps, or any other task as one step."""
    return spec.steps or _as_step(spec.kind, tuple(spec.stops), spec.parameters)


@lru_cache(maxsize=256)
def _as_step(kind: str, stops: tuple[Stop, ...], parameters: str) -> tuple[Step]:
    return (Step(kind=kind, stops=stops, parameters=parameters),)


def visits_of(spec: TaskSpec, stations: Mapping[str, StationConfig]) -> Iterator[Visit]:
    """Yield the visits of a task in their order. Walking to a station or looking at it is none."""
    steps = steps_of(spec)
    for index, step in enumerate(steps if stations else ()):
        if members_of(step.station, stations):
            yield Visit(step=index, action='use', wanted=step.station)
        for position, stop in enumerate(step.stops):
            action, wanted = _action_at(step, position), stop.group or stop.place
            if not members_of(wanted, stations) or (
                action == 'use' and not (stop.group or step.into)
            ):
                continue
            name = named_load(step.parameters)
            amount = (
                max(len(picks_to_drop(steps, index)), 1) if step.kind == DROP and not name else 1
            )
            if step.kind == DROP and is_needless_drop(steps, index):
                amount = 0
            yield Visit(
                step=index,
                action=action,
                wanted=wanted,
                stop=position,
                amount=amount,
                loads=(name,) if name else (),
            )


def _action_at(step: Step, position: int) -> Action:
    if step.kind in (PICK, CARRY) and position == 0:
        return 'take'
    is_drop = step.kind in (DROP, CARRY) and position == len(step.stops) - 1
    return 'put' if is_drop and not step.into else 'use'
