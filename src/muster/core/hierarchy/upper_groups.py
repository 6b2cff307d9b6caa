# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A robot's machines in a team of several squads: its squad's, and those of the groups above.

It routes events to them, and lets each hear at once what another on the same robot has to say.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import partial
from itertools import starmap

import msgspec

from muster.core.allocation.messages import Offer, Prices
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, Persist
from muster.core.coordinator.base.events import (
    EnvelopeReceived,
    Event,
    Persisted,
    RequestReceived,
    SearchEnded,
    StorageFailed,
)
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import begin_as_admitted
from muster.core.coordinator.base.sites import SiteLibrary
from muster.core.coordinator.base.team_time import SQUAD, TeamTime
from muster.core.coordinator.base.views import (
    TalkView,
)
from muster.core.coordinator.base.wire import (
    HelpReport,
    PeerMessage,
    decode_message,
    unpack,
)
from muster.core.coordinator.machine import Coordinator
from muster.core.coordinator.peers.leader_alert import NO_LEADER_S, Loss, describe_loss
from muster.core.hierarchy.base.plan import UpperGroup, groups_above, origin_of, squads_in
from muster.core.hierarchy.base.unit import Unit
from muster.core.hierarchy.child.agent import Agent
from muster.core.hierarchy.child.residence import Residence, squad_configs
from muster.core.hierarchy.child.squad import Squad
from muster.core.hierarchy.parent.station import Station
from muster.core.membership.admission import Admission, Farewell
from muster.core.membership.clocks import ClockReport, TimeTold
from muster.core.membership.units import (
    AskThere,
    HomeAsked,
    HomeGiven,
    SeatGiven,
    UnitGrant,
    UnitReport,
)
from muster.core.membership.watch import Watch
from muster.core.raft.membership import Membership
from muster.core.raft.messages import Append, AppendReply
from muster.core.types import (
    GroupId,
    Instant,
    ProtocolError,
    RobotId,
    StrangerError,
)

FROM_UNITS = (UnitReport, Prices, HomeAsked, ClockReport, HelpReport)
"""What leaders of units say, and their robots: any of them, also one that joined later."""
NO_LEADER_ABOVE_S = 3 * NO_LEADER_S
"""[s] without a leader above the squad, after which operators are alerted."""
POLL_S = 0.05
"""After so long, any event lets the leader of a group above look at its timers."""


@dataclass
class _Floor:
    """This robot's part in one group above its squad."""

    group: UpperGroup
    outbox: Outbox
    station: Station | None = None
    """If it has a seat there."""
    agent: Agent | None = None
    """While it leads the unit beneath."""
    led_at: float = math.inf
    heard_at: dict[RobotId, float] = field(default_factory=dict)
    """[s] steady times at which the group last had a leader, and each robot last spoke in it."""

    def has_authority(self, now: float) -> bool:
        return self.agent is not None and self.agent.remaining(now) > 0


class UpperGroups:
    """From the start of a robot's process to its end. Most parameters are those of `Host`.

    Parameters
    ----------
    stations : is filled with the robot's seats.
    changed : is told the coordinator and the squad whenever those or the seats have changed.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        groups: Sequence[UpperGroup],
        records: Mapping[GroupId, Iterable[bytes]],
        rng: random.Random,
        now: Instant,
        time: TeamTime,
        sites: SiteLibrary,
        stations: dict[GroupId, Station],
        changed: Callable[[Coordinator, GroupId], None],
    ) -> None:
        self.config, self.time, self.sites, self.stations = config, time, sites, stations
        self._rng, self._changed = rng, changed
        self._lives: dict[RobotId, int] = {}
        above = groups_above(config.me, groups)
        self._floors = tuple(_Floor(group, Outbox(config.me, group.name)) for group in above)
        self._floor_named = {floor.group.name: floor for floor in self._floors}
        self.names = tuple(self._floor_named)
        """Of the groups above the squad, lowest first."""
        self._squads = squads_in(groups)
        self.due = self._poll_due = -math.inf
        """Steady time at which the groups above are next run."""
        self._led: tuple[Watch, int] | None = None
        """The term and the ledger index of the squad that this robot led when the floors ran."""
        floor = self._floors[0]
        self._residence = Residence(
            config,
            floor.group,
            self._squads,
            tuple(records.get('', ())),
            floor.outbox,
            partial(self._seats_of, floor),
            floor.has_authority,
            rng,
            now,
            time,
            sites,
        )
        self._note_machines(self._residence.coordinator)
        for floor in self._floors:
            log = tuple(records.get(floor.group.name, ()))
            if log or config.me in floor.group.seats:
                self._sit_down(floor, log, now)

    def _note_machines(self, coordinator: Coordinator) -> None:
        self.coordinator = coordinator
        self._changed(coordinator, self._residence.squad)

    @property
    def top(self) -> Station | None:
        """The robot's seat in the group of the whole team."""
        return self._floors[-1].station

    @property
    def highest(self) -> Station | None:
        """The highest of the robot's seats."""
        return next((floor.station for floor in reversed(self._floors) if floor.station), None)

    @property
    def peers(self) -> set[RobotId]:
        """The robots that it may talk to in the groups above, or while it seeks a squad."""
        peers = set(self._residence.orphan.contacts)
        for floor in self._floors:
            directorate = floor.station.directorate if floor.station is not None else None
            if directorate is not None:
                peers.update(directorate.attendance.contacts.values())
            if floor.station is not None or floor.agent is not None:
                peers.update(self._seats_of(floor))
        return peers

    def top_seats(self) -> set[RobotId]:
        """Return the robots to ask who leads the team."""
        return self._seats_of(self._floors[-1]) | {self.coordinator.replica.leader} - {''}

    def talk_views(self) -> Iterator[TalkView]:
        """Yield how much it says and hears in each group above, by kind."""
        for floor in self._floors:
            for view in floor.outbox.talk.views():
                yield msgspec.structs.replace(view, kind=f'{floor.group.name}/{view.kind}')

    def start(self) -> tuple[Effect, ...]:
        """Call once, before anything else."""
        effects = self._residence.start()
        for floor in self._floors:
            if floor.station is not None:
                floor.station.replica.boot()
            effects += floor.outbox.drain(self.time.now.steady)
        return tuple(effects)

    def step(self, event: Event, now: Instant) -> tuple[Effect, ...]:
        """Take one event, for the squad or for a group above."""
        residence = self._residence
        effects = residence.leave_if_due(now) if residence.orphan.beginning else []
        if isinstance(event, EnvelopeReceived):
            is_for_squad = residence.concerns(event)
        else:
            is_for_squad = not self._step_above(event, self.time.read(now))
        if is_for_squad:
            effects += residence.step(event, now)
        else:
            self.due = -math.inf
            if isinstance(event, EnvelopeReceived):
                self._on_envelope(event, self.time.read(now))
        return self._finish(effects, now, concerns_orphan=bool(residence.orphan.home))

    def tick(self, now: Instant) -> tuple[Effect, ...]:
        """Let time pass."""
        effects = self._residence.leave_if_due(now)
        is_for_floors = now.steady >= self.due and self.coordinator.replica.is_awake
        if not is_for_floors or now.steady >= self._residence.next_tick(now.steady):
            above = [one.ledger for one in self.stations.values()]
            self.coordinator.file_check.ledgers_above = above
            losses = [self._lack_of_voters(floor, now.steady) for floor in self._floors]
            self.coordinator.leader_alert.above = next(filter(None, losses), None)
            effects += self._residence.tick(now)
        return self._finish(effects, now, concerns_orphan=True)

    def _lack_of_voters(self, floor: _Floor, now: float) -> Loss | None:
        """Name the robots without which a group above the squad elects no leader."""
        replica, me = floor.station.replica if floor.station else None, self.config.me
        is_voter = replica is not None and replica.is_awake and replica.raft.state.may_stand
        # A dismissed robot is not told when it has lost its seat.
        is_voter = is_voter and me not in self.coordinator.ledger.duty.leaving
        # Only voters and the leaders of units ask the others, and so know who answers.
        is_asking = is_voter or floor.agent is not None
        if not is_asking or (replica is not None and replica.leader) or floor.has_authority(now):
            floor.led_at = now
        floor.led_at = min(floor.led_at, now)
        if now - floor.led_at <= NO_LEADER_ABOVE_S:
            return None
        heard = {me, *(k for k, at in floor.heard_at.items() if now - at < NO_LEADER_ABOVE_S)}
        if replica is not None and is_voter:
            group = replica.raft.membership
        else:
            group = Membership(floor.agent.seats if floor.agent else (), ())
            if heard.intersection(group.voters):
                return None
        return describe_loss(group, heard.__contains__)

    def next_tick(self) -> float:
        """Return the steady time at which `tick` is next needed."""
        due = self._residence.next_tick(self.time.now.steady)
        return due if due < self.due else self.due

    def _step_above(self, event: Event, now: Instant) -> bool:
        """Take an event that is no envelope; False if it is for the squad."""
        match event:
            case Persisted(sequence=sequence, group=group) if group:
                self.stations[group].replica.persisted(sequence, now.steady)
            case StorageFailed(reason=reason):  # all logs of a robot are on the same disk
                for one in self.stations.values():
                    one.replica.leave('storage_failed', f'{reason}; mend the disk')
                return False
            case SearchEnded(group=group) if group:
                if (directorate := self.stations[group].directorate) is not None:
                    directorate.searched(event, now)
            case RequestReceived(request=request):
                self.coordinator.overhear(request, now)
                station = self._floors[-1].station
                if station is not None:
                    station.requested(request, now)
            case _ if group := getattr(event, 'group', ''):
                self.stations[group].services.step(event, now)
            case _:
                return False
        return True

    def _sit_down(self, floor: _Floor, records: Iterable[bytes], now: Instant) -> Station:
        """Take this robot's seat in a group above."""
        place = self._floors.index(floor)
        is_top = floor is self._floors[-1]
        station = floor.station = Station(
            self.config,
            floor.group,
            squad_configs(self.config) if is_top else (),
            records,
            self._rng,
            now,
            floor.outbox,
            partial(self._may_act, None if is_top else self._floors[place + 1]),
            self.time,
            self.sites,
        )
        self.stations[floor.group.name] = station
        self._note_machines(self.coordinator)
        return station

    def _may_act(self, above: _Floor | None, now: float) -> bool:
        """Whether what this robot grants as a leader above squads counts. Its lease from the group
        above must last, and its constants be those of the others, who wait by them."""
        return self.coordinator.goes_by_the_same and (above is None or above.has_authority(now))

    def _take_seat(self, floor: _Floor, admission: Admission, now: Instant) -> None:
        """Begin to keep the ledger of a group above, in the place of a robot that is lost."""
        beginning = begin_as_admitted(admission)
        # A robot that has joined again may still have the log of its former seat.
        floor.outbox.persist(Persist(0, beginning, is_checkpoint=True, group=floor.group.name))
        self._sit_down(floor, beginning, now).replica.boot()

    def _seats_of(self, floor: _Floor) -> set[RobotId]:
        """Robots that may keep the ledger of a group above, by all that is known here."""
        place = self._floors.index(floor)
        below = self._floors[place - 1].station if place else self.coordinator
        seats = {*floor.group.seats, *(below.ledger.seats_above if below is not None else ())}
        seats = seats - self.coordinator.ledger.duty.left.keys() or seats
        if floor.station is not None:
            seats.update(floor.station.replica.raft.membership.everyone)
        if floor.agent is not None:
            seats.add(floor.agent.contact)
        return seats

    def _on_envelope(self, event: EnvelopeReceived, now: Instant) -> None:
        floor = self._floor_named.get(event.group)
        if floor is None and (not event.group or origin_of(event.group) in self._squads):
            squad = self._residence.squad_named(event)
            if squad == self._residence.former:
                return
            raise StrangerError(f'{event.sender!r} speaks to its squad {squad!r}')
        if floor is None:
            raise ProtocolError(f'{self.config.me} has no part in a group {event.group!r}')
        letters = unpack(event.kind, event.payload)
        messages = list(starmap(decode_message, letters))
        if event.sender == self.config.me:
            raise ProtocolError(f'{event.sender!r} is this robot itself')
        replica = floor.station.replica if floor.station is not None else None
        if replica is not None and replica.turns_away(event.sender, event.incarnation, messages):
            return
        if (
            event.sender not in floor.group.robots
            and not all(isinstance(message, FROM_UNITS) for message in messages)
            and event.sender not in self._seats_of(floor)
        ):
            sender = event.sender, event.incarnation
            messages = [*replica.from_newcomer(*sender, messages)] if replica is not None else []
            if not messages:
                raise StrangerError(f'{event.sender!r} has no seat in {event.group!r}')
        if event.incarnation < self._lives.get(event.sender, 0):
            return
        self._lives[event.sender] = event.incarnation
        floor.outbox.talk.heard(letters)
        floor.heard_at[event.sender] = now.steady
        for message in messages:
            self._deliver(floor, event.sender, message, now)

    def _deliver(self, floor: _Floor, sender: RobotId, message: PeerMessage, now: Instant) -> None:
        agent = floor.agent
        match message:
            case Append() | AppendReply() if floor.station is not None:  # most frequent
                floor.station.deliver(sender, message, now)
            case UnitGrant():
                if agent is not None:
                    agent.granted(sender, message, now)
                    if sender != self.config.me:
                        self.time.told(self._level(floor), message.at, message.heard_at)
            case TimeTold():
                if agent is not None:
                    agent.record_steps(message.steps)
                    if sender != self.config.me:
                        self.time.corrected(self._level(floor), message)
            case Offer():
                if agent is not None:
                    agent.offered(sender, message, now)
            case AskThere():
                if agent is not None:
                    agent.sent_elsewhere(message, now)
                if floor is self._floors[0]:
                    self._residence.orphan.sent_elsewhere(message, self.coordinator, now)
            case Farewell(incarnation=incarnation, reason=reason):
                if floor.station is not None and incarnation == self.coordinator.incarnation:
                    floor.station.replica.part(reason)
            case HomeGiven():
                self._residence.orphan.given(message, self.coordinator, now)
            case HomeAsked() if floor.station is None:
                seats = sorted(self._seats_of(floor))
                floor.outbox.send(sender, AskThere(self._rng.choice(seats)))
            case SeatGiven(admission=admission):
                if floor.station is None:
                    self._take_seat(floor, admission, now)
            case _:
                if floor.station is not None:
                    floor.station.deliver(sender, message, now)

    def _finish(
        self, effects: list[Effect], own: Instant, concerns_orphan: bool
    ) -> tuple[Effect, ...]:
        """Follow up until nobody on this robot has anything to say to another."""
        residence = self._residence
        coordinator, orphan = residence.coordinator, residence.orphan
        if coordinator is not self.coordinator:
            self._note_machines(coordinator)
        if concerns_orphan or orphan.is_seeking or coordinator.ledger.moving:
            effects += orphan.tick(coordinator, own)
        watch = coordinator.watch
        led = (watch, coordinator.replica.applied_index) if watch is not None else None
        is_calm = coordinator.replica.is_awake and not orphan.is_seeking
        is_due = own.steady >= self.due or own.steady >= self._poll_due
        if is_due or led != self._led or not is_calm:
            first = self._floors[0]
            if self.stations or watch is not None or first.agent or first.outbox.own:
                self._run_floors(coordinator, effects, own)
            self._led = led
            self._drain_floors(effects, own.steady)
        return tuple(effects)

    def _drain_floors(self, effects: list[Effect], now: float) -> None:
        """Take the floors' effects, and note when they are to run again if nothing happens."""
        due = self._poll_due = math.inf
        for floor in self._floors:
            effects += floor.outbox.drain(now)
            due = min(due, floor.outbox.next_due())
            if floor.agent is not None:
                due = min(due, floor.agent.next_tick())
            if floor.station is not None and floor.station.replica.is_awake:
                due = min(due, floor.station.next_tick())
                if floor.station.directorate is not None:
                    self._poll_due = now + POLL_S * self.config.poll_scale
        self.due = due

    def _run_floors(self, coordinator: Coordinator, effects: list[Effect], own: Instant) -> None:
        """For a robot that leads its squad, or has a seat above it."""
        if coordinator.namesake:
            for station in self.stations.values():
                station.replica.leave('name_taken', coordinator.namesake)
        is_busy = True
        while is_busy:
            is_busy = False
            now, slowdown = self.time.read(own), coordinator.slowdown
            for place, floor in enumerate(self._floors):
                self._note_unit(place)
                if floor.agent is not None:
                    floor.agent.tick(now, slowdown)
                if floor.station is not None:
                    is_busy |= floor.station.tick(now, slowdown)
                for message in floor.outbox.take_own():
                    is_busy = True
                    self._deliver(floor, self.config.me, message, now)
            if coordinator.replica.has_proposals:
                effects += self._residence.tick(own)
        self._note_office()

    def _level(self, floor: _Floor) -> int:
        return SQUAD + 1 + self._floors.index(floor)

    def _note_office(self) -> None:
        """Who leads a group above takes the time from nobody beneath."""
        self.time.least_level = SQUAD
        for floor in self._floors:
            if floor.station is not None and floor.station.directorate is not None:
                self.time.least_level = self._level(floor) + 1

    def _note_unit(self, place: int) -> None:
        """Speak for the group beneath a floor while this robot leads it."""
        floor = self._floors[place]
        below = self._floors[place - 1].station if place else None
        watch = self.coordinator.watch if not self._residence.is_moving else None
        unit: Unit | None = None
        if place:
            unit = below.directorate if below is not None else None
        elif watch is not None:
            unit = (
                floor.agent.unit
                if floor.agent
                else Squad(self.coordinator, watch, floor.group.sizes)
            )
        if unit is None:
            floor.agent = None
        elif floor.agent is None:
            floor.agent = Agent(unit, floor.group, floor.outbox, self.time)
