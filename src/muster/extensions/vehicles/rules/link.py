# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One member's way to the vehicles: through its own connection to the broker, or another's."""

from __future__ import annotations

import itertools
import math
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass

from msgspec.structs import replace

from muster.core.coordinator.base.effects import TellVehicle
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import (
    CANCEL_ORDER,
    START_PAUSE,
    STOP_PAUSE,
    Connection,
    Factsheet,
    InstantAction,
    VehicleCommand,
    VehicleNews,
    VehicleOrder,
    VehicleState,
)
from muster.core.services.vehicles.types.relay import Estop, LinkReport, SpeakFor
from muster.core.stops.table import Stops
from muster.core.types import RobotId
from muster.extensions.vehicles.rules import orders

REPORT_S = 0.5
"""[s] between a member's reports to the leader, and between a leader's requests to speak."""
LASTS_S = 2.0
"""[s] for which such a message counts."""
TURN_S, TURNS = 0.07, 6
"""Members pass a stop on in the order of their names, so many seconds apart. libVDA5050++ never
ends a pause that it was told twice at the same moment."""
INSISTS_S = 10.0
"""[s] for which a member repeats a stop to a vehicle that stands, but does not confirm it."""


@dataclass
class Heard:
    """The newest news of one vehicle."""

    state: VehicleState | None = None
    state_at: float = -math.inf
    factsheet: Factsheet | None = None
    is_offline: bool = False

    def take(self, news: VehicleNews, now: float) -> None:
        if isinstance(news, VehicleState):
            self.state = replace(news, is_inferred=False)
            if not news.is_inferred:  # Some vehicles come back without saying so.
                self.state_at, self.is_offline = now, False
        elif isinstance(news, Factsheet):
            self.factsheet = news
        else:
            self.is_offline = not news.is_online

    def allows(self, kind: str, silent_s: float, now: float) -> bool:
        """Whether its operating mode allows a kind of command (VDA 5050 3.0, section 6.6.6). The
        mode of a silent vehicle is not known, so no stop is kept from it."""
        state = self.state
        if state is None or state.is_automatic or now - self.state_at >= silent_s:
            return True
        return state.is_intervened and kind == CANCEL_ORDER


class Link:
    """For the life of a process. Only the team's leader decides what is published, except that
    any member passes on an emergency stop.

    Parameters
    ----------
    life : drawn at the start of the process.
    """

    def __init__(
        self,
        me: RobotId,
        members: Collection[RobotId],
        vehicles: Mapping[RobotId, VehicleConfig],
        outbox: Outbox,
        life: int,
    ) -> None:
        self.speaker: RobotId = ''
        """On the leader: the member whose connection it uses."""
        self.stops: dict[RobotId, Estop] = {}
        """On the leader: emergency stops and releases that are to be recorded."""
        self.held: frozenset[RobotId] = frozenset()
        """The vehicles that this member's table of stops holds."""
        self._me, self._vehicles, self._outbox = me, vehicles, outbox
        self._ids = (f'{life:x}-{number}' for number in itertools.count(1))
        self._is_up = False
        self._own = {name: Heard() for name in vehicles}
        self._relayed = {name: Heard() for name in vehicles}
        self._own_stops: dict[RobotId, tuple[Estop, float]] = {}
        """With the time at which each was asked for."""
        self._turn_s = TURN_S * min(sum(name < me for name in members), TURNS)
        self._pauses: dict[RobotId, tuple[float, bool]] = {}
        """When this member next passes each stop on, and whether it has done so yet."""
        self._linked: dict[RobotId, float] = {}
        self._newest: dict[tuple[RobotId, type], tuple[int, int]] = {}
        """The order of the newest envelope of each kind from each peer."""
        self._speaks_to: tuple[RobotId, int, float] = ('', 0, -math.inf)
        """A leader, its term, and until when its request counts."""
        self._report_at = self._ask_at = -math.inf
        self._leader: RobotId = ''

    def instant(self, kind: str) -> InstantAction:
        """An instant action with a new id. That of a pause tells every member what it was."""
        suffix = f'-{kind}' if kind in (START_PAUSE, STOP_PAUSE) else ''
        return InstantAction(next(self._ids) + suffix, kind)

    # What the driver tells

    def linked(self, is_up: bool) -> None:
        self._is_up, self._report_at = is_up, -math.inf
        if not is_up:
            self._own = {name: Heard(factsheet=x.factsheet) for name, x in self._own.items()}

    def heard(self, vehicle: RobotId, news: VehicleNews, now: float) -> None:
        if vehicle not in self._own:
            return
        self._own[vehicle].take(news, now)
        leader, _, until = self._speaks_to
        if now < until:
            self._outbox.send(leader, LinkReport(True, news=((vehicle, news),)))

    def stop_asked(self, vehicle: RobotId, is_stopped: bool, now: float) -> None:
        if vehicle in self._vehicles and self._vehicles[vehicle].is_commanded:
            wish = Estop.STOP if is_stopped else Estop.RELEASE
            self._own_stops[vehicle], self._report_at = (wish, now), -math.inf
            if is_stopped:
                self._pauses.setdefault(vehicle, (now + self._turn_s, False))
            else:
                self._pauses.pop(vehicle, None)

    def follow(self, table: Stops) -> None:
        """Take this member's table of stops, and stop repeating those that were released."""
        commanded = (name for name, one in self._vehicles.items() if one.is_commanded)
        before, self.held = self.held, frozenset(filter(table.holds, commanded))
        for name in (before - self.held) & self._own_stops.keys():
            if self._own_stops[name][0] is Estop.STOP:
                del self._own_stops[name]
                self._pauses.pop(name, None)

    # What peers tell

    def reported(
        self, sender: RobotId, order: tuple[int, int], report: LinkReport, now: float
    ) -> None:
        if not self._is_newest(sender, LinkReport, order):
            return
        self._linked[sender] = now if report.is_linked else -math.inf
        self._note_stops(report.stops)
        for vehicle, news in report.news if sender == self.speaker else ():
            if vehicle in self._relayed:
                self._relayed[vehicle].take(news, now)

    def asked(
        self,
        sender: RobotId,
        order: tuple[int, int],
        request: SpeakFor,
        top: Replica | None,
        now: float,
    ) -> None:
        """Speak for the present leader. A message that another has overtaken is dropped."""
        if top is None or (sender, request.term) != (top.leader, top.raft.term):
            return
        if not (self._is_up and self._is_newest(sender, SpeakFor, order)):
            return
        is_new = self._speaks_to[:2] != (sender, request.term) or now >= self._speaks_to[2]
        self._speaks_to = (sender, request.term, now + LASTS_S)
        if is_new:
            self._outbox.send(sender, LinkReport(True, news=tuple(self._known(now, True))))
        for vehicle, command in request.commands:
            self._publish(vehicle, command, top)

    def _note_stops(self, stops: Mapping[RobotId, Estop]) -> None:
        for name in stops.keys() & self._vehicles.keys():
            self.stops[name] = min(stops[name], self.stops.get(name, stops[name]))

    def _is_newest(self, sender: RobotId, kind: type, order: tuple[int, int]) -> bool:
        self._newest[sender, kind] = max(order, self._newest.get((sender, kind), order))
        return order == self._newest[sender, kind]

    def _known(self, now: float, with_states: bool) -> Iterator[tuple[RobotId, VehicleNews]]:
        """What does not come again by itself. A commanded vehicle can be asked for its state."""
        for name, heard in self._own.items():
            vehicle = self._vehicles[name]
            yield name, Connection(not heard.is_offline)
            if with_states and heard.factsheet is not None:
                yield name, heard.factsheet
            is_fresh = now - heard.state_at < vehicle.silent_s
            if with_states and heard.state and is_fresh and not vehicle.is_commanded:
                yield name, heard.state

    # Every member

    def tick(self, top: Replica | None, now: float) -> float:
        """Report to the leader and repeat emergency stops. Returns when that is next due."""
        leader = top.leader if top is not None else ''
        if leader != self._leader or now >= self._report_at:
            self._report(top, leader, now)
        for name in [x for x, (due, _) in self._pauses.items() if now >= due]:
            self._pass_on_stop(name, top, now)
        return min([self._report_at, *(due for due, _ in self._pauses.values())])

    def _pass_on_stop(self, name: RobotId, top: Replica | None, now: float) -> None:
        if name not in self._own_stops and self._pauses[name][1]:
            del self._pauses[name]  # The ledger has it, so the leader repeats it.
            return
        state, since = self._own[name].state, self._own_stops.get(name, (None, now))[1]
        is_due = state is None or state.is_driving or now - since < INSISTS_S
        if not self._own[name].allows(START_PAUSE, self._vehicles[name].silent_s, now):
            if name in self._own_stops:  # It is insisted on once the vehicle is automatic again.
                self._own_stops[name] = (self._own_stops[name][0], now)
        elif is_due and not (state and state.is_paused):
            self._publish(name, self.instant(START_PAUSE), top)
        self._pauses[name] = (now + REPORT_S, True)

    def _report(self, top: Replica | None, leader: RobotId, now: float) -> None:
        self._leader, self._report_at = leader, now + REPORT_S
        for name in list(self._own_stops):
            self._follow_stop(name, top, now)
        stops = {name: wish for name, (wish, _) in self._own_stops.items()}
        if self.held and top is not None:
            # The table carries these, and can tell a late stop from a new one.
            stops = {name: wish for name, wish in stops.items() if name not in self.held}
        if leader == self._me:
            self._note_stops(stops)
        elif leader and (self._is_up or stops):
            news = tuple(self._known(now, False)) if now < self._speaks_to[2] else ()
            self._outbox.send(leader, LinkReport(self._is_up, stops, news))
        if leader != self._me:
            self.speaker, self.stops = '', {}

    def _follow_stop(self, name: RobotId, top: Replica | None, now: float) -> None:
        """Keep a stop until the ledger shows it. A release that waited for long could end a later
        stop, so only one that ends no recorded stop waits for a leader."""
        (wish, since), state = self._own_stops[name], self._own[name].state
        record = top.ledger.vehicles.get(name) if top is not None else None
        is_recorded = record is not None and record.is_stopped
        if top is None or (top.ledger.is_of_units and not top.raft.membership.is_voter(self._me)):
            is_recorded = True  # it might never see the release, so the voters keep the stop
        if wish is Estop.RELEASE and not is_recorded:
            wish = Estop.UNPAUSE
        if wish is Estop.UNPAUSE and not (self._leader and (state or not self._is_up)):
            since = now
        self._own_stops[name] = (wish, since)
        if (is_recorded and now > since) if wish is Estop.STOP else now > since + LASTS_S:
            del self._own_stops[name]

    # The leader

    def choose_speaker(self, term: int, now: float) -> None:
        """Use the own connection if it is up, and otherwise keep to one member that has one."""
        linked = sorted(name for name, at in self._linked.items() if now - at < LASTS_S)
        kept = self.speaker if self.speaker in linked else next(iter(linked), '')
        speaker = self._me if self._is_up else kept
        if speaker != self.speaker:
            self.speaker, self._ask_at = speaker, -math.inf
            self._relayed = {x: Heard(factsheet=one.factsheet) for x, one in self._relayed.items()}
        if speaker not in ('', self._me) and now >= self._ask_at:
            self._ask_at = now + REPORT_S
            self._outbox.send(speaker, SpeakFor(term))

    def passes_on_stop(self, vehicle: RobotId) -> bool:
        """Whether the members are still taking their turns to pass an emergency stop on."""
        return vehicle in self._pauses

    def news_of(self, vehicle: RobotId) -> Heard:
        """What the present speaker has heard."""
        return (self._own if self.speaker == self._me else self._relayed)[vehicle]

    def tell(self, vehicle: RobotId, command: VehicleCommand, top: Replica) -> None:
        """Have the speaker publish a command."""
        if self.speaker == self._me:
            self._publish(vehicle, command, top)
        elif self.speaker:
            self._outbox.send(self.speaker, SpeakFor(top.raft.term, ((vehicle, command),)))

    def _publish(self, vehicle: RobotId, command: VehicleCommand, top: Replica | None) -> None:
        """An order that was delayed on its way here is dropped if the vehicle is beyond it."""
        if not self._is_up or vehicle not in self._own or not self._vehicles[vehicle].is_commanded:
            return
        state = self._own[vehicle].state
        record = top.ledger.vehicles.get(vehicle) if top is not None else None
        if isinstance(command, VehicleOrder) and state is not None and record is not None:
            shown = (record.number_of(state.order_id), state.update)
            is_beyond = shown >= (record.number_of(command.id), command.update)
            if is_beyond or orders.shows(state, command):
                return
        self._outbox.tell_vehicle(TellVehicle(vehicle, command))
