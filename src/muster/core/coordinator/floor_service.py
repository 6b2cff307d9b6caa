# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Connects a robot's body to the traffic controller, and runs the controller on the team's leader.

Robots report to the team's leader directly, whatever their squad. The leader records every grant
in the team's ledger before it answers.

Reports and the lapse of grants go by steady time. The controller plans and waits in work time.
"""

from __future__ import annotations

import math
import random
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass
from functools import partial

from msgspec.structs import replace

from muster.core.alerts import MOST_NAMED
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, GrantFloor, Warn
from muster.core.coordinator.base.events import EnvelopeReceived
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.wire import PeerMessage, decode_message, unpack
from muster.core.coordinator.machine import Coordinator
from muster.core.coordinator.planning.machine_reach import fences_of, floor_entry
from muster.core.coordinator.planning.team_queues import team_queues
from muster.core.coordinator.progress_service import ALERTS, ProgressService
from muster.core.coordinator.radio.own_crossing import OwnCrossing
from muster.core.coordinator.radio.service import RadioService
from muster.core.coordinator.status.explanation import Explanation
from muster.core.floor.config import LAPSE_S, REFILL_M
from muster.core.floor.controller import TrafficController
from muster.core.floor.graph import FloorGraph
from muster.core.floor.messages import (
    FloorGrant,
    FloorRedirect,
    FloorReport,
    FloorRequest,
    Hold,
    Intent,
    Strip,
)
from muster.core.floor.walker import Walker
from muster.core.floor.work import Work
from muster.core.ledger.features import BASELINE
from muster.core.queues import TeamQueues
from muster.core.services.interface import NO_SERVICES, Services, Source
from muster.core.site.rules import RouteConditions
from muster.core.types import GroupId, Instant, Pose2D, ProtocolError, RobotId, TaskId

KINDS = 'floor.'
"""What the kinds of all its messages begin with."""
MOVING_S, STANDING_S = 0.3, 1.0
"""[s] between two reports of a robot."""
ANSWER_S, ROUTINE_S = 0.7, 0.9
"""[s] after the last answered report from which the next is answered even without news, and at
which a robot sends one that nobody waits for."""
SEEK_S = 1.5
"""[s] without an answer, after which a robot asks another that may lead the team."""
ROUND_S = 0.1
"""[s] between two rounds of the controller, and so between its entries in the ledger."""
IDLE_ROUND_S = 0.5
QUEUES_S = 2.0
"""[s] between two summaries of the queues of all squads."""
PROPOSAL = 'floor'
OF_THE_FLOOR = frozenset(ALERTS)
"""Its alerts. They outlast a change of squad, as the service does."""


@dataclass
class _Client:
    """The controller's exchange with one robot."""

    order: tuple[int, int]
    """Incarnation and sequence of its newest report."""
    report: FloorReport
    fresh_after: int
    """Grants with higher numbers were made for its present process."""
    answer: FloorGrant | None = None
    queues: TeamQueues | None = None
    """To be sent with its next answer."""

    def needs_answer(self, walker: Walker) -> bool:
        """Whether its newest report is answered even if there is no news."""
        if self.answer is None:
            return True
        seconds = self.report.sent_at - self.answer.heard_at
        return seconds >= ANSWER_S or (seconds != 0.0 and not walker.is_acknowledged)


class FloorService:
    """One robot's, for the life of its process.

    Parameters
    ----------
    starts : where the team file has the robots.
    top : the robot's replica of the team's ledger, if it has one.
    seats : the robots that may lead the team.
    current : the floor of the site that `top` names; None while the robot lacks that version.
    services : builds those that speak for guests on the floor, from the outbox.
    explain : tells why a task waits, from the ledgers that the robot has.
    groups : the robot's squad and the groups above it, each with its replica if it has one.
    """

    def __init__(
        self,
        me: RobotId,
        graph: FloorGraph,
        starts: Mapping[RobotId, Pose2D],
        rng: random.Random,
        top: Callable[[], Replica | None],
        seats: Callable[[], Collection[RobotId]],
        current: Callable[[], FloorGraph | None] | None = None,
        services: Callable[[Outbox], Services] = lambda outbox: NO_SERVICES,
        explain: Callable[[TaskId], Explanation | None] = lambda task_id: None,
        groups: Callable[[], Mapping[GroupId, Replica | None]] = dict,
    ) -> None:
        self.controller: TrafficController | None = None
        """While this robot leads the team."""
        self.is_loading = False
        """As in the last `KernelsLoading`."""
        self.work = Work()
        """What its controllers have done."""
        self.outbox = Outbox(me)
        self.services = services(self.outbox)
        guests = {name: at for one in self.services for name, at in one.guests.items()}
        self._guests = frozenset(guests)
        self._starts = {**starts, **{name: at for name, at in guests.items() if at is not None}}
        self.due = math.inf
        """Steady time at which `tick` is next needed."""
        self.intent: Intent | None = None
        """The coordinator's at the last tick. Another one makes a tick due."""
        self._me, self._graph, self._rng, self._top, self._seats = me, graph, rng, top, seats
        self._current = current or (lambda: graph)
        self._life = rng.getrandbits(31)
        self._crossing, self._radio = OwnCrossing(self._life, groups), RadioService()
        self._request: FloorRequest | None = None
        self._sent: FloorReport | None = None
        self._reports_at = -math.inf
        """When the body's report is next looked at. Others' reports are no reason for that."""
        self._wants: tuple[Strip | None, float] = None, 0.0
        """The body's goals, and since when it has had them."""
        self._grant: FloorGrant | None = None
        self._is_enforced = False
        self._contact: RobotId = ''
        self._seeks_at = -math.inf
        self._lag_s = 0.0
        """`Instant.lag_s` of the present call."""
        self._term = -1
        self._proposed: dict[RobotId, Hold] = {}
        """The records of the last round that the ledger may lack."""
        self._clients: dict[RobotId, _Client] = {}
        self._unanswered: set[RobotId] = set()
        """The robots whose answers may have changed: by their own report, or by a round."""
        self._round_at = self._decided_at = self._queues_at = -math.inf
        self.progress: ProgressService | None = None
        self._explain = explain
        self._lost_at: dict[RobotId, float] = {}
        """Work time since which the ledger has had each member as lost, whoever led."""
        self._alerts: dict[str, Warn] = {}
        """Those that are raised."""

    @property
    def peers(self) -> frozenset[RobotId]:
        """The robots that it talks to."""
        return frozenset(filter(None, (self._contact, *self._clients)))

    def sensed(self, request: FloorRequest | None) -> None:
        """Take the body's newest request."""
        if request is not None:
            self._request, self.due, self._reports_at = request, -math.inf, -math.inf

    def take(self, event: object, now: Instant, source: Source = Source()) -> None:
        """Give its services an event or a message."""
        if self.services.step(event, now, source):
            self.due = -math.inf

    def heard(self, event: EnvelopeReceived, coordinator: Coordinator, at: Instant) -> None:
        """Take an envelope of the floor's kinds; ProtocolError if it holds anything else."""
        now, self._lag_s = at.steady, at.lag_s
        letters = unpack(event.kind, event.payload)
        messages = [decode_message(*letter) for letter in letters]
        self.outbox.talk.heard(letters)
        for message in messages:
            order = (event.incarnation, event.sequence)
            self._deliver(event.sender, order, message, coordinator, now)

    def tick(
        self, coordinator: Coordinator, at: Instant, config: CoordinatorConfig | None = None
    ) -> tuple[Effect, ...]:
        """Report, decide and answer as far as that is due. The ledger may then have a proposal.

        Parameters
        ----------
        config : of the machine that keeps the team's ledger, if that is not the coordinator.
        """
        now, self._lag_s = at.steady, at.lag_s
        if now >= self._reports_at or self.intent is not coordinator.departure.intent:
            self._reports_at, self.intent = now + STANDING_S, coordinator.departure.intent
            self._report(coordinator, now)
            self._note_losses(coordinator, at.work)
        self.due = self._reports_at
        for _ in range(2):  # the leader's own report and its answer
            for message in self.outbox.take_own():
                self._deliver(self._me, (0, 0), message, coordinator, now)
            self._control(config or coordinator.config, coordinator.time.now.node, now)
            if not self.outbox.own:
                break
        if self._guests:
            self._serve_guests(coordinator, config or coordinator.config, now)
        self.due = -math.inf if self.outbox.own else self.due
        return self.outbox.drain(now)

    def _note_losses(self, coordinator: Coordinator, now: float) -> None:
        ledger = coordinator.ledger
        lost = (
            x for x, one in ledger.roster.items() if not one.is_present and x in ledger.members
        )
        self._lost_at = {name: self._lost_at.get(name, now) for name in lost}

    def _serve_guests(
        self, coordinator: Coordinator, config: CoordinatorConfig, now: float
    ) -> None:
        at = Instant(now, coordinator.time.now.node, self._lag_s)
        due = min(x.serve(config, self.controller, coordinator.watch, at) for x in self.services)
        for alert in (alert for one in self.services for alert in one.alerts(at)):
            self._warn(alert)
        walkers = self.controller.walkers if self.controller is not None else {}
        asking = (walkers[x] for x in self._guests & walkers.keys())
        if any(one.request.needs_floor and not one.waits_for for one in asking):
            self._round_at = min(self._round_at, self._decided_at + ROUND_S)
            due = min(due, max(self._round_at, now + 0.02))
        self.due = min(self.due, due)

    def _deliver(
        self,
        sender: RobotId,
        order: tuple[int, int],
        message: PeerMessage,
        coordinator: Coordinator,
        now: float,
    ) -> None:
        match message:
            case FloorReport():
                self._reported(sender, order, message, now)
                can_wait = self.controller is not None and not self._unanswered
                self.due = min(self.due, self._round_at) if can_wait else -math.inf
            case FloorGrant():
                self._granted(sender, message, coordinator, now)
            case FloorRedirect(controller=controller):
                if sender == self._contact and controller not in ('', sender):
                    self._contact = controller
            case _ if type(message) in self.services.takes:
                at = Instant(now, coordinator.time.now.node, self._lag_s)
                self.take(message, at, Source(sender, order))
            case _:
                raise ProtocolError(f'{type(message).__name__} is not about the floor')

    # The robot's side

    def _report(self, coordinator: Coordinator, now: float) -> None:
        request, sent = self._request, self._sent
        if request is None or not self._is_enabled(coordinator):
            return
        if coordinator.namesake or coordinator.replica.has_left:
            return
        if coordinator.floor.is_making_room:
            walks = request.goals is not None
            request = replace(request, goals=None, path=None, needs_floor=walks, is_working=False)
        is_answered = self._grant is not None and now < self._grant.heard_at + LAPSE_S
        coordinator.departure.is_controlled = is_answered or not request.senses_others
        if not is_answered:
            coordinator.config.team_queues.newest = TeamQueues()
        work_now = now - self._lag_s
        if request.goals != self._wants[0]:
            self._wants = request.goals, work_now
        if retreat_m := coordinator.config.radio.retreat_m:
            request = replace(request, retreat_m=retreat_m)
        self._crossing.follow(coordinator, self._grant, now)
        report = FloorReport(
            self._life,
            now,
            request,
            coordinator.floor.can_make_room,
            self.intent,
            evacuee=coordinator.floor.evacuee,
            begun=coordinator.departure.begun,
            urgency=coordinator.floor.urgency if request.goals else None,
            waited_s=round(work_now - self._wants[1]) if request.goals else 0,
            radio=self._crossing.report(coordinator, now),
        )
        contact = self._find_controller(now)
        is_busy = request.goals or request.needs_floor or len(request.held.centimetres) > 2
        period_s = MOVING_S if is_busy or request.kept else STANDING_S
        if sent is None or _is_news(report, sent):
            due = now
        elif self._grant is not None and self._is_routine(request, sent.request, self._grant):
            due = max(sent.sent_at + period_s, self._grant.heard_at + ROUTINE_S)
        else:
            due = sent.sent_at + period_s
        if now >= due - 0.01:
            self._sent, due = coordinator.floor.with_progress(report, work_now), now + period_s
            if contact:
                self.outbox.send(contact, self._sent)
        self._reports_at = due

    def _is_routine(self, new: FloorRequest, old: FloorRequest, grant: FloorGrant) -> bool:
        """The body follows a plan, and nobody needs to know at once how far it has got."""
        if not grant.is_led or new.needs_floor or new.crew or new.number < grant.number:
            return False
        if (new.held, new.kept) != (old.held, old.kept) and (
            grant.is_followed
            or new.held.length_m <= REFILL_M + self._graph.config.stopping_m(new.speed)
        ):
            return False
        return replace(new, held=old.held, path=old.path, kept=old.kept) == old

    def _is_enabled(self, coordinator: Coordinator) -> bool:
        """Whether the team controls its floor. Bodies wait for that."""
        if not self._is_enforced:
            self._is_enforced = True
            self.outbox.grant_floor(GrantFloor(None, -math.inf))
        return coordinator.ledger.all_have(BASELINE)

    def _find_controller(self, now: float) -> RobotId:
        top = self._top()
        if top is not None and top.leader and top.leader != self._contact and top.is_awake:
            is_served = self._grant is not None and now < self._seeks_at and top.leader != self._me
            if not is_served or not top.ledger.is_of_units:
                self._contact, self._sent = top.leader, None
        elif now >= self._seeks_at and not (top is not None and top.leader):
            self._seeks_at = now + SEEK_S
            if seats := sorted(set(self._seats()) - {self._contact, self._me}):
                self._contact = self._rng.choice(seats)
        return self._contact

    def _granted(
        self, sender: RobotId, grant: FloorGrant, coordinator: Coordinator, now: float
    ) -> None:
        coordinator.learn_stops(grant.stops, now)
        newest = self._grant
        if grant.life != self._life or not grant.heard_at <= now:
            return
        if newest is not None and (grant.heard_at, grant.number) < (
            newest.heard_at,
            newest.number,
        ):
            return
        self._grant, self._contact, self._seeks_at = grant, sender, now + SEEK_S + STANDING_S
        contact_at, beat_s, top = grant.heard_at, 0.0, self._top()
        if sender == self._me and top is not None:  # A leader answers itself without any radio.
            contact_at = min(contact_at, top.raft.quorum_heard_at(now))
            beat_s = top.raft.config.heartbeat_when(math.inf)
        self._crossing.follow(coordinator, grant, now)
        retreat_m = coordinator.config.radio.retreat_m
        self.outbox.grant_floor(self._crossing.permit(grant, contact_at, beat_s, retreat_m))
        coordinator.heed_traffic(grant)
        self.due = self._reports_at = -math.inf

    # The leader's side

    def _follow_term(self, now: float) -> Replica | None:
        """The replica, if this robot controls the floor; `now` is work time."""
        top = self._top()
        if top is None or not (top.is_awake and top.is_settled):
            self.controller, self._clients = None, {}
            for code in [one for one in ALERTS if one in self._alerts]:
                self._warn(Warn(code, False, ''))
            return None
        graph, is_new = self._current(), self._term != top.raft.term
        if graph is None or (
            (self.controller is None or graph is not self._graph) and top.is_under_way(PROPOSAL)
        ):
            # As after an election, the next controller starts from a ledger that has every grant.
            self.controller, self._clients = None, {}
            return None
        if self.controller is None or is_new or graph is not self._graph:
            self._term, self._clients, self._graph = top.raft.term, {}, graph
            self._proposed = {}
            self.controller = TrafficController(
                self._graph,
                top.ledger.floor,
                now,
                self._guests | top.ledger.vehicles.keys(),
                self._starts,
                self.work,
            )
            walkers = self.controller.walkers
            if self.progress is None or is_new:
                self.progress = ProgressService(graph, walkers, self._explain, now)
                self.progress.monitor.inherit(self._lost_at, now)
            else:
                self.progress.monitor.take_site(graph, walkers, now)
            if not top.ledger.floor:
                self.controller.expect(self._starts, now)
        return top

    def _reported(
        self, sender: RobotId, order: tuple[int, int], report: FloorReport, now: float
    ) -> None:
        top = self._follow_term(now - self._lag_s)
        if top is None or self.controller is None:
            known = self._top()
            leader = known.leader if known is not None else self._contact
            if sender != self._me:
                self.outbox.send(sender, FloorRedirect(leader))
            return
        client = self._clients.get(sender)
        if (client is not None and order < client.order) or not self._belongs(sender, top):
            return
        assert self.progress is not None
        self.controller.heard(sender, report, now - self._lag_s)
        self.progress.monitor.heard(sender, report)
        if client is None or client.report.life != report.life:
            number = self.controller.walkers[sender].number
            client = self._clients[sender] = _Client(order, report, number)
        is_news = _is_news(report, client.report)
        if is_news or report.request.held != client.report.request.held:
            self._round_at = min(self._round_at, self._decided_at + ROUND_S)
        client.order, client.report = order, report
        if is_news or client.needs_answer(self.controller.walkers[sender]):
            self._unanswered.add(sender)

    def _belongs(self, robot: RobotId, top: Replica) -> bool:
        return robot in self._guests or top.ledger.may_hold_floor(robot)

    def _control(self, config: CoordinatorConfig, team_now: float, now: float) -> None:
        top, controller = self._follow_term(now - self._lag_s), self.controller
        if (replica := self._top()) is not None:
            self._radio.watch(config, replica.ledger, now)
        if top is None or controller is None:
            return
        if not top.is_under_way(PROPOSAL):
            self._repeat_refused(top, controller, team_now)
        if top.is_under_way(PROPOSAL):
            self.due = min(self.due, now + 0.02)
            return
        self._answer(controller, top, now)
        if now >= self._round_at:
            ledger, self._decided_at = top.ledger, now
            for robot in [x for x in controller.walkers if self._is_gone(x, top, controller)]:
                controller.forget(robot)
                self._clients.pop(robot, None)
            conditions = RouteConditions(ledger.closed_lanes, ledger.blockers)
            controller.is_loading = self.is_loading
            controller.fences = fences_of(ledger, self._graph, config.roadmap.places)
            at = Instant(now, team_now, self._lag_s)
            reports = {robot: client.report for robot, client in self._clients.items()}
            self._radio.prepare(config, ledger, controller, reports, at)
            holds = controller.decide(ledger.floor, conditions, at.work)
            self._radio.record(config, top, controller, at)
            self._unanswered.update(self._clients)
            if ledger.is_of_units and now >= self._queues_at:
                self._queues_at, queues = now + QUEUES_S, team_queues(config, ledger, team_now)
                for client in self._clients.values():
                    client.queues = queues
            is_busy = any(
                one.goals or one.path or one.makes_room for one in controller.walkers.values()
            )
            self._round_at = now + (2 * ROUND_S if is_busy else IDLE_ROUND_S)
            if controller.dispatcher.is_behind:
                self._round_at = now + ROUND_S
            assert self.progress is not None
            monitor = self.progress.monitor
            monitor.is_loading = controller.is_loading
            monitor.dead_spots = controller.coverage.closed
            of_radio = partial(self._radio.alerts, config, ledger, controller, at.work)
            has_broker = all(one.can_reach_guests(at) for one in self.services)
            for alert in self.progress.tick(config, ledger, at, of_radio, has_broker):
                self._warn(alert)
            controller.note_stalls(monitor.stuck, monitor.deadlocked)
            if entry := floor_entry(holds, controller, ledger, team_now):
                self._proposed = holds
                top.propose(PROPOSAL, entry, concerns_followers=bool(entry.in_reach))
                self.due = min(self.due, now + 0.02)
            else:
                self._answer(controller, top, now)
        self.due = min(self.due, self._round_at)

    def _repeat_refused(self, top: Replica, controller: TrafficController, at: float) -> None:
        """A leader that is handing over appends nothing. Its grants must wait all the same."""
        floor = top.ledger.floor
        self._proposed = {
            robot: hold
            for robot, hold in self._proposed.items()
            if hold.number > 0
            and hold.strips
            and top.ledger.may_hold_floor(robot)
            and (robot not in floor or floor[robot].number < hold.number)
        }
        if self._proposed and (entry := floor_entry(self._proposed, controller, top.ledger, at)):
            top.propose(PROPOSAL, entry, concerns_followers=bool(entry.in_reach))

    def _is_gone(self, robot: RobotId, top: Replica, controller: TrafficController) -> bool:
        walker, hold = controller.walkers[robot], top.ledger.floor.get(robot)
        if walker.is_silent and walker.may_move:
            return False
        is_cleared = walker.is_silent and (hold is None or hold.is_cleared)
        return is_cleared or (top.ledger.knows_members and not self._belongs(robot, top))

    def _answer(self, controller: TrafficController, top: Replica, now: float) -> None:
        """Send news at once, and otherwise a sign of life. No entry is under way."""
        robots, self._unanswered = self._unanswered, set()
        for robot, client in self._clients.items() if robots else ():
            if robot not in robots:
                continue
            report, last, walker = client.report, client.answer, controller.walkers[robot]
            is_fresh = walker.number > client.fresh_after
            grant = controller.grant(robot, report.life, report.sent_at, is_fresh)
            assert self.progress is not None
            grant = self.progress.monitor.complete(robot, grant)
            grant = self._radio.complete(robot, grant, top, now)
            is_same = (
                last and grant.is_followed <= last.is_followed and _gist(grant) == _gist(last)
            )
            if is_same and not client.needs_answer(walker):
                continue
            client.answer = grant
            if (stops := top.ledger.duty.stops) is not None and stops.holds(robot):
                grant = replace(grant, stops=stops)
            self.outbox.send(robot, replace(grant, queues=client.queues))
            client.queues = None

    def _warn(self, alert: Warn) -> None:
        """Raise or clear an alert, if that is news."""
        before = self._alerts.get(alert.code)
        if alert.is_active and (before is None or _claims(before) != _claims(alert)):
            self._alerts[alert.code] = alert
            self.outbox.warn(alert)
        elif before is not None and not alert.is_active:
            self.outbox.warn(replace(alert, text=self._alerts.pop(alert.code).text))


def _claims(alert: Warn) -> tuple[object, ...]:
    """A robot's state may change while the text stays, as when a stopped one is helped up."""
    return alert.text, *(one.facts and one.facts.condition for one in alert.causes[:MOST_NAMED])


def _is_news(report: FloorReport, sent: FloorReport) -> bool:
    new, old = report.request, sent.request
    return (
        (report.can_make_room, report.intent) != (sent.can_make_room, sent.intent)
        or (new.number, new.goals, new.zone, new.waits, new.rules, new.doubt)
        != (old.number, old.goals, old.zone, old.waits, old.rules, old.doubt)
        or (new.is_fallen, new.load, new.is_coupled) != (old.is_fallen, old.load, old.is_coupled)
        or (new.unchecked is None) != (old.unchecked is None)
        or (report.radio, new.dead_spot, new.people) != (sent.radio, old.dead_spot, old.people)
        or bool(report.evacuee) != bool(sent.evacuee)
        or new.needs_floor > old.needs_floor
        or new.held.room_cm != old.held.room_cm
    )


def _gist(grant: FloorGrant) -> tuple[object, ...]:
    return (
        grant.number,
        grant.is_led,
        grant.make_room_at,
        grant.is_beside,
        grant.onward_deg,
        grant.is_barred,
        grant.obstructions,
        grant.lifts_in_use,
        grant.recorded,
        grant.is_recalled,
        grant.carrying,
        grant.refuge,
        grant.ends_crossing,
        grant.contender,
        grant.turn and (grant.turn.task, grant.turn.in_s > 0),
    )
