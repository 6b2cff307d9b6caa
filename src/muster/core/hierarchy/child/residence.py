# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's place in one of several squads: its coordinator there, and its way into another squad
when its own is no more, or has let it go.

When another squad has admitted the robot (`Orphan`), its coordinator gives way to a new one. The
log of that begins with the admission and takes the place of the old one in a single write: after a
crash the robot belongs to one squad or the other, and never remembers both. Until the write is
durable it is nobody. Neither squad may write or say anything, and the number of the new life must
not be heard, or peers would not listen to the old one after a crash.
"""

from __future__ import annotations

import dataclasses
import random
from collections.abc import Callable, Iterable, Sequence

import msgspec

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, Persist, Report, Send
from muster.core.coordinator.base.events import (
    BodySensed,
    EnvelopeReceived,
    Event,
    Persisted,
    StorageFailed,
)
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import squad_of
from muster.core.coordinator.base.sites import SiteLibrary
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.base.wire import KINDS
from muster.core.coordinator.machine import Coordinator
from muster.core.hierarchy.base.plan import UpperGroup, origin_of, squads_of
from muster.core.hierarchy.child.orphan import Orphan, config_as_adopted
from muster.core.membership.admission import JoinAsked
from muster.core.types import GroupId, Instant, RobotId, RobotReport, StorageError

LOOK_S = 0.05
"""Between looks at whether the body has stopped, when the robot is about to change squads."""


class Residence:
    """From the start of a robot's process to its end.

    Parameters
    ----------
    config : of the whole team.
    group : above the robot's squad, whichever that is.
    squads : all of the team, in its order.
    records : the log of the squad to which the robot belonged last.
    outbox : for the group above.
    seats : tells which robots may keep that group's ledger.
    has_authority : whether that group lets the squad that this robot leads act.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        group: UpperGroup,
        squads: Sequence[GroupId],
        records: tuple[bytes, ...],
        outbox: Outbox,
        seats: Callable[[], Iterable[RobotId]],
        has_authority: Callable[[float], bool],
        rng: random.Random,
        now: Instant,
        time: TeamTime,
        sites: SiteLibrary | None = None,
    ) -> None:
        self._sites = sites
        self._time = time
        self._config = config
        self._group = group
        self._squads = squads
        self._outbox = outbox
        self._seats = seats
        self._has_authority = has_authority
        self._rng = rng
        self._moves_with = 0
        """Sequence of the write by which the robot changes squads, until it is durable."""
        self.former: GroupId = ''
        """The squad that the robot has left since its process started, which may speak to it for a
        while yet."""
        self._settle(squad_of(records) or config.profile.squad, records, now)

    @property
    def is_moving(self) -> bool:
        """The robot is between two squads."""
        return bool(self._moves_with)

    def start(self) -> list[Effect]:
        """Call once, before anything else."""
        return self._in_its_name(self.coordinator.start())

    def concerns(self, event: EnvelopeReceived) -> bool:
        """Whether an envelope is of the robot's squad, or of the one that is to take it in; so is
        one of the robot's own name, which only a namesake sends, wherever that believes to be."""
        is_namesake = event.sender == self._config.me
        is_newcomer = not event.group and KINDS.get(event.kind) is JoinAsked
        return (
            is_namesake or is_newcomer or self.squad_named(event) in (self.squad, self.orphan.home)
        )

    def step(self, event: Event, now: Instant) -> list[Effect]:
        """Take an event that concerns the squad."""
        if not (self.orphan.home or self._moves_with):
            return self._in_its_name(self.coordinator.step(event, now))
        match event:
            case EnvelopeReceived() if self._is_of_new_squad(event):
                return list(self.orphan.answered(event, now))
            case BodySensed() if self.orphan.beginning:
                return []  # for the next coordinator to hear
            case Persisted(sequence=sequence) if self._moves_with:
                return self._enter_squad(now) if sequence >= self._moves_with else []
            case StorageFailed():
                pass
            case _ if self._moves_with:
                return []
        return self._in_its_name(self.coordinator.step(event, now))

    def tick(self, now: Instant) -> list[Effect]:
        """Let time pass for the squad."""
        return [] if self._moves_with else self._in_its_name(self.coordinator.tick(now))

    def next_tick(self, now: float) -> float:
        """Steady time at which `tick` is next needed."""
        due = self.coordinator.next_tick()
        if not self.orphan.is_seeking:
            return due  # these ticks are frequent enough to notice when it should be
        return min(due, now + LOOK_S if self.orphan.beginning else self.orphan.next_tick())

    def leave_if_due(self, now: Instant) -> list[Effect]:
        """Let go of the squad when another one has admitted this robot, as soon as its body is at
        nothing: to the old squad it is not fit any more."""
        beginning, replica = self.orphan.beginning, self.coordinator.replica
        if not beginning or self._moves_with or replica.has_left:
            return []
        if replica.owed and self.coordinator.has_lease(now.steady):
            return []  # what it has done on its own is about to be recorded
        if self.coordinator.is_at_work:
            leaves = RobotReport(is_fit=False, unfit_reason=f'it goes to {self.orphan.home}')
            return self._in_its_name(self.coordinator.step(BodySensed(leaves), now))
        self._moves_with = replica.written + 1
        return [Persist(self._moves_with, beginning, is_checkpoint=True)]

    def _enter_squad(self, now: Instant) -> list[Effect]:
        """The new squad's log has begun: nothing leads back."""
        self.former, orphan = self.squad, self.orphan
        self._settle(orphan.home, orphan.beginning, now)
        why = '' if orphan.is_free else f'{self.former} is no more: '
        report = Report(
            'robot_moved' if orphan.is_free else 'robot_adopted',
            subject=self._config.me,
            detail=f'{why}{self._config.me} belongs to {self.squad} now',
            data={'from': self.former, 'to': self.squad},
        )
        return [*self.start(), report]

    def _settle(self, squad: GroupId, records: tuple[bytes, ...], now: Instant) -> None:
        """Begin a life in a squad, from its log."""
        if origin_of(squad) not in self._squads:
            raise StorageError(
                f'the log is of squad {squad!r}, to which {self._config.me} was admitted, but the '
                f'squads of the team file are {", ".join(self._squads)}: put that one back'
            )
        if squad == self._config.profile.squad:
            config = config_of_squad(self._config, squad)
        else:
            config = config_as_adopted(self._config, squad)
        self._is_adopted = squad != self._config.profile.squad
        self.squad = squad
        """That of the team file, or the one that has taken the robot in."""
        self.coordinator = Coordinator(
            config, records, self._rng, now, self._moves_with, self._time, self._sites
        )
        self.coordinator.has_authority = self._has_authority
        self.orphan = Orphan(
            self._config,
            squad,
            self._group,
            self._outbox,
            self._seats,
            self._rng,
            now,
        )
        self._moves_with = 0

    def _is_of_new_squad(self, event: EnvelopeReceived) -> bool:
        """Whether the squad is heard that is about to take this robot in."""
        home = self.orphan.home
        if not home:
            return False
        is_stranger = event.sender not in self.coordinator.peers
        return self.squad_named(event) == home or (not event.group and is_stranger)

    def squad_named(self, event: EnvelopeReceived) -> GroupId:
        """Who names no squad speaks as a robot of that in the team file. Robots that the file does
        not know have joined the squad in which they are."""
        sender = self._config.founders.get(event.sender)
        return event.group or (sender.squad if sender is not None else self.squad)

    def _in_its_name(self, effects: Iterable[Effect]) -> list[Effect]:
        """What a squad says to each other bears no name, for it is heard by nobody else. But who
        was taken in by a squad may still be known in another one."""
        if not self._is_adopted:
            return list(effects)
        return [
            msgspec.structs.replace(one, group=self.squad) if isinstance(one, Send) else one
            for one in effects
        ]


def squad_configs(config: CoordinatorConfig) -> tuple[CoordinatorConfig, ...]:
    """The configuration of each squad, as one of its robots has it."""
    return tuple(config_of_squad(config, squad) for squad in squads_of(config.founders))


def config_of_squad(config: CoordinatorConfig, squad: GroupId) -> CoordinatorConfig:
    """What a team's configuration says of one of its squads."""
    squads = squads_of(config.founders)
    robots = squads.pop(squad)
    me = config.me if config.me in robots else robots[0]
    return dataclasses.replace(
        config,
        me=me,
        founders={robot: config.founders[robot] for robot in robots},
        raft=dataclasses.replace(config.raft, me=me, voters=robots),
        elsewhere=squads,
    )
