# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All machines of one robot: its coordinator, and its part in the groups above its squad.

A robot is always a member of its squad. Some robots also keep the ledger of a group above
(`Station`), and who leads a group speaks for it to the next (`Agent`). A host routes events to
them, and lets each hear at once what another on the same robot has to say. In a team of one squad
it adds nothing to the coordinator.
"""

from __future__ import annotations

import math
import random
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import partial
from itertools import starmap

import msgspec

from muster.core.alerts import Episode, OpenAlert
from muster.core.allocation.messages import Offer, Prices
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, Persist, Warn
from muster.core.coordinator.base.events import (
    BodySensed,
    BrokerLinked,
    EnvelopeReceived,
    Event,
    FloorRequested,
    KernelsLoading,
    ModelTrained,
    Persisted,
    ProcessEnded,
    RequestReceived,
    SearchEnded,
    StorageFailed,
    VehicleHeard,
    VehicleStopAsked,
)
from muster.core.coordinator.base.outbox import Outbox
from muster.core.coordinator.base.replica import Replica, begin_as_admitted
from muster.core.coordinator.base.sites import SiteLibrary, is_behind
from muster.core.coordinator.base.team_time import SQUAD, TeamTime
from muster.core.coordinator.base.views import (
    Board,
    Controls,
    DiskView,
    GroupView,
    ResourceView,
    RobotView,
    SquadView,
    TalkView,
    TeamView,
)
from muster.core.coordinator.base.wire import (
    STOPS,
    HelpReport,
    PeerMessage,
    decode_message,
    unpack,
)
from muster.core.coordinator.floor_service import KINDS, FloorService
from muster.core.coordinator.machine import Coordinator
from muster.core.coordinator.peers.leader_alert import NO_LEADER_S, describe_loss
from muster.core.coordinator.radio.own_crossing import motion_bounds
from muster.core.coordinator.requests.rescue import fallen_among
from muster.core.coordinator.status.episodes import Episodes
from muster.core.coordinator.status.explanation import Explanation
from muster.core.coordinator.status.loads import shown_loads
from muster.core.coordinator.status.occurrences import schedule_statuses
from muster.core.coordinator.status.outlook import FloorUse, draw_floor
from muster.core.coordinator.status.portrait import draw_group
from muster.core.coordinator.status.resources import draw_resources
from muster.core.coordinator.status.result_copies import Keepers
from muster.core.coordinator.status.stations import station_statuses
from muster.core.coordinator.status.stray_alert import StrayAlert
from muster.core.coordinator.status.team_alerts import TeamAlerts
from muster.core.coordinator.status.webhook_alert import WebhookAlert
from muster.core.coordinator.stop_relay import StopRelay, stoppable
from muster.core.coordinator.vehicles.service import VehicleService
from muster.core.demand.history import view_of
from muster.core.floor.graph import FloorGraph
from muster.core.hierarchy.base.plan import UpperGroup, groups_above, origin_of, squads_in
from muster.core.hierarchy.base.unit import Unit
from muster.core.hierarchy.child.agent import Agent
from muster.core.hierarchy.child.residence import Residence, squad_configs
from muster.core.hierarchy.child.squad import Squad
from muster.core.hierarchy.parent.station import Station
from muster.core.learning.own_models import Training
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
from muster.core.model_versions import ModelFile
from muster.core.raft.membership import Membership
from muster.core.raft.messages import Append, AppendReply
from muster.core.stops.keeper import StopKeeper
from muster.core.stops.table import NO_STOPS
from muster.core.types import (
    GroupId,
    Instant,
    ProtocolError,
    RobotId,
    StrangerError,
    TaskId,
    TaskState,
)
from muster.core.vehicles.messages import VehicleView

FROM_UNITS = (UnitReport, Prices, HomeAsked, ClockReport, HelpReport)
"""What leaders of units say, and their robots: any of them, also one that joined later."""
_OF_VEHICLES = (BrokerLinked, VehicleHeard, VehicleStopAsked)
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


class Host:
    """From the start of a robot's process to its end.

    Parameters
    ----------
    config : of the whole team, as this robot has it.
    groups : all groups above the squads, from `plan_groups`; none in a team of one squad.
    records : by group, all that earlier incarnations persisted; the squad's under ''.
    """

    def __init__(
        self,
        config: CoordinatorConfig,
        groups: Sequence[UpperGroup],
        records: Mapping[GroupId, Iterable[bytes]],
        rng: random.Random,
        now: Instant,
    ) -> None:
        self.stops = config.stops or StopKeeper(config.me, stoppable(config), repr(now))
        """The emergency stops that the robot knows. Its module lists a driver's duties."""
        self._stop_relay = StopRelay(self.stops, lambda: self.peers)
        self.config = config = replace(config, ended_processes={}, stops=self.stops)
        self.time = TeamTime()
        """By which all machines here go. Drivers give moments on the robot's own clocks."""
        self.time.read(now)
        self.sites = SiteLibrary()
        self._rng = rng
        self._lives: dict[RobotId, int] = {}
        self.alerts = TeamAlerts(config.me)
        self._episodes = Episodes()
        self._webhook_alert = WebhookAlert()
        self._stray_alert = StrayAlert()
        above = groups_above(config.me, groups)
        self._floors = tuple(_Floor(group, Outbox(config.me, group.name)) for group in above)
        self._floor_named = {floor.group.name: floor for floor in self._floors}
        self._squads = squads_in(groups)
        self.stations: dict[GroupId, Station] = {}
        """This robot's seats in groups above."""
        self.traffic: FloorService | None = None
        """None for a body that takes up no room."""
        if config.floor is not None:
            homes = {
                name: config.roadmap.places.get(x.home) for name, x in config.vehicles.items()
            }
            self.traffic = FloorService(
                config.me,
                config.floor,
                {**config.starts, **{name: at for name, at in homes.items() if at is not None}},
                rng,
                self.top_replica,
                self._top_seats,
                self._top_floor,
                partial(VehicleService, config, rng=rng, watch_above=self._vehicle_watch)
                if config.vehicles
                else None,
                self.explain,
                self._groups,
            )
        own = tuple(records.get('', ()))
        if not above:
            self._note_machines(Coordinator(config, own, rng, now, 0, self.time, self.sites))
            return
        self._floors_due = self._poll_due = -math.inf
        self._led: tuple[Watch, int] | None = None
        """The term and the ledger index of the squad that this robot led when the floors ran."""
        floor = self._floors[0]
        self._residence = Residence(
            config,
            floor.group,
            self._squads,
            own,
            floor.outbox,
            partial(self._seats_of, floor),
            floor.has_authority,
            rng,
            now,
            self.time,
            self.sites,
        )
        self._note_machines(self._residence.coordinator)
        for floor in self._floors:
            log = tuple(records.get(floor.group.name, ()))
            if log or config.me in floor.group.seats:
                self._sit_down(floor, log, now)

    def _note_machines(self, coordinator: Coordinator) -> None:
        self.coordinator = coordinator
        """Of the squad to which the robot belongs."""
        self.squad = self._residence.squad if self._floors else self.config.profile.squad
        """To which the robot belongs: that of the team file, or one that has taken it in."""
        above = {name: station.replica for name, station in self.stations.items()}
        self.replicas: Mapping[GroupId, Replica] = {self.squad: coordinator.replica, **above}
        """Its copy of each ledger that it keeps, by the name of the squad or group. Replaced
        when that changes."""

    # What drivers call

    def start(self) -> tuple[Effect, ...]:
        """Call once, before anything else."""
        if not self._floors:
            return self.coordinator.start()
        effects = self._residence.start()
        for floor in self._floors:
            if floor.station is not None:
                floor.station.replica.boot()
            effects += floor.outbox.drain(self.time.now.steady)
        return tuple(effects)

    def step(self, event: Event, now: Instant) -> tuple[Effect, ...]:
        """Take one event; ProtocolError when it is an envelope that no correct peer sends."""
        traffic, ended = self.traffic, self.config.ended_processes
        if isinstance(event, ProcessEnded):
            ended[event.robot] = event.incarnation
            return ()
        if isinstance(event, EnvelopeReceived) and event.incarnation > ended.get(
            event.sender, math.inf
        ):
            del ended[event.sender]
        if type(event) is EnvelopeReceived and event.kind == STOPS:
            self._stop_relay.heard(event, now.steady)
            return self._relay_stops(now)
        if isinstance(event, KernelsLoading):
            if traffic is not None:
                traffic.is_loading = event.is_loading
            return ()
        if traffic is None:
            return self._step(event, now)
        if isinstance(event, FloorRequested):
            traffic.sensed(event.floor)
            return self._with_traffic((), now)
        if isinstance(event, _OF_VEHICLES):
            if traffic.vehicles is not None:
                traffic.vehicles.take(event, now.steady)
                traffic.due = -math.inf
            return self._with_traffic((), now)
        if isinstance(event, EnvelopeReceived) and event.kind.startswith(KINDS):
            if not (self._floors or event.sender in self.coordinator.peers):
                raise StrangerError(f'{event.sender!r} is no other robot of this team')
            traffic.heard(event, self.coordinator, now)
            return self._with_traffic((), now)
        if isinstance(event, BodySensed):
            traffic.sensed(event.floor)
        return self._with_traffic(self._step(event, now), now)

    def tick(self, now: Instant) -> tuple[Effect, ...]:
        """Let time pass. Early and repeated calls do no harm."""
        is_for_traffic = (
            self.traffic is not None and self.traffic.due <= now.steady < self._next_tick()
        )
        effects = self._with_traffic(() if is_for_traffic else self._tick(now), now)
        if now.steady >= self._webhook_alert.due:
            top = self.top_replica() if self.leads_team else None
            effects += self._webhook_alert.look(top.ledger.deliveries if top else (), now.steady)
            effects += self._stray_alert.look(top.ledger if top else None, now.work)
            effects += self._record_alerts(now)
        if not self._stop_relay.is_resting(now.steady):
            effects += self._relay_stops(now)
        return effects

    def _relay_stops(self, now: Instant) -> tuple[Effect, ...]:
        top = self.top_replica()
        effects = self._stop_relay.tick(self.config, self.coordinator.replica, top, now.steady)
        if top is not None and top.has_proposals:
            self._floors_due = -math.inf
            effects += self._tick(now)
        return effects

    def _record_alerts(self, now: Instant) -> tuple[Effect, ...]:
        top = self.top_replica()
        if top is None or not (top.is_awake and top.is_settled):
            self.alerts.forget()
            self._episodes = Episodes()
            return ()
        self.alerts.hear([self._webhook_alert.state, self._stray_alert.state])
        self.alerts.hear(self._top_machine.leader_alerts)
        fallen: list[RobotId] = []
        if (traffic := self.traffic) is not None:
            if traffic.progress is not None and traffic.controller is not None:
                self.alerts.hear(traffic.progress.alerts)
                fallen = traffic.progress.fallen
            self.alerts.hear(traffic.vehicles.alerts(now) if traffic.vehicles else ())
        at = self.time.of(now)
        self._episodes.look(top.ledger, self.alerts.shown(top), fallen, at)
        if not self.alerts.tick(top, at):
            return ()
        self._floors_due = -math.inf
        return self._tick(now)

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed, if nothing else happens."""
        due = self._next_tick() if self._floors else self.coordinator.next_tick()
        due = min(due, self._stop_relay.next_tick())
        return due if self.traffic is None or due < self.traffic.due else self.traffic.due

    def rests_until(self) -> float:
        """Steady time up to which a driver may skip ticks and sense less often.

        Auctions have no timers of their own and advance with any step, so a leader does not rest
        while one is due. A task that only waits keeps nobody else awake.
        """
        for station in self.stations.values():
            if station.directorate is not None and station.replica.ledger.count_open:
                return -math.inf
        return min(self.coordinator.rests_until(), self.next_tick())

    def _with_traffic(self, effects: tuple[Effect, ...], now: Instant) -> tuple[Effect, ...]:
        """Add what is due about the floor, and what follows from its entry in the ledger."""
        if self.traffic is None:
            return effects
        is_told = self.traffic.intent is self.coordinator.departure.intent
        if is_told and now.steady < self.traffic.due:
            return effects
        config = None
        if self.traffic.vehicles is not None or self.traffic.controller is not None:
            self.time.read(now)
            config = self._top_machine.config
        effects += self.traffic.tick(self.coordinator, now, config)
        if config is not None and Warn in map(type, effects):
            effects += self._record_alerts(now)
        if (top := self.top_replica()) is not None and top.has_proposals:
            self._floors_due = -math.inf
            effects += self._tick(now)
        return effects

    def top_replica(self) -> Replica | None:
        """This robot's replica of the ledger of the whole team, if it has one."""
        if not self._floors:
            return self.coordinator.replica
        station = self._floors[-1].station
        return station.replica if station is not None else None

    @property
    def _top_machine(self) -> Coordinator | Station:
        """The machine that has the highest of this robot's ledgers."""
        above = (floor.station for floor in reversed(self._floors))
        return next(filter(None, above), None) or self.coordinator

    def _groups(self) -> dict[GroupId, Replica | None]:
        """Return the robot's squad and the groups above it, each with its replica if any."""
        return {name: self.replicas.get(name) for name in (self.squad, *self._floor_named)}

    def _vehicle_watch(self) -> Watch | None:
        """Where the leader of several squads looks for the state of vehicles."""
        station = self._floors[-1].station if self._floors else None
        return station.directorate.vehicles.watch if station and station.directorate else None

    def _top_floor(self) -> FloorGraph | None:
        """The floor of the team's site; None while the robot lacks that version."""
        top = self._top_machine
        return None if is_behind(top.config, top.ledger) else top.config.floor

    def needed_sites(self, now: float) -> tuple[ModelFile, ...]:
        """The world files that the driver is to fetch and read, the most urgent first."""
        files = self.sites.needed([one.ledger for one in self.replicas.values()], now)
        return tuple(one for one in files if one.sha256 not in self.sites.prepared)

    def needed_results(self) -> tuple[ModelFile, ...]:
        """The files of tasks' results of which the driver is to keep a copy."""
        machines = (self.coordinator, self._top_machine)
        lists = (one.result_copies.mine(one.replica.raft.membership.voters) for one in machines)
        return tuple(dict.fromkeys(file for files in lists for file in files))

    def result_keepers(self) -> Keepers:
        """Who keeps the files of results, in the top group if this robot votes there."""
        top = self._top_machine
        group = top if self.config.me in top.replica.raft.membership.voters else self.coordinator
        return group.result_copies.keepers(group.replica.raft.membership.voters)

    def _top_seats(self) -> set[RobotId]:
        """The robots to ask who leads the team. In a team of one squad, each knows that."""
        if not self._floors:
            return set()
        return self._seats_of(self._floors[-1]) | {self.coordinator.replica.leader} - {''}

    def _step(self, event: Event, now: Instant) -> tuple[Effect, ...]:
        if not self._floors:
            return self.coordinator.step(event, now)
        residence = self._residence
        effects = residence.leave_if_due(now) if residence.orphan.beginning else []
        if isinstance(event, EnvelopeReceived):
            is_for_squad = residence.concerns(event)
        else:
            is_for_squad = not self._step_above(event, self.time.read(now))
        if is_for_squad:
            effects += residence.step(event, now)
        else:
            self._floors_due = -math.inf
            if isinstance(event, EnvelopeReceived):
                self._on_envelope(event, self.time.read(now))
        return self._finish(effects, now, concerns_orphan=bool(residence.orphan.home))

    def _tick(self, now: Instant) -> tuple[Effect, ...]:
        if not self._floors:
            return self.coordinator.tick(now)
        effects = self._residence.leave_if_due(now)
        is_for_floors = now.steady >= self._floors_due and self.coordinator.replica.is_awake
        if not is_for_floors or now.steady >= self._residence.next_tick(now.steady):
            above = [one.ledger for one in self.stations.values()]
            self.coordinator.file_check.ledgers_above = above
            losses = [self._lack_of_voters(floor, now.steady) for floor in self._floors]
            self.coordinator.leader_alert.above = next(filter(None, losses), '')
            effects += self._residence.tick(now)
        return self._finish(effects, now, concerns_orphan=True)

    def _lack_of_voters(self, floor: _Floor, now: float) -> str:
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
            return ''
        heard = {me, *(k for k, at in floor.heard_at.items() if now - at < NO_LEADER_ABOVE_S)}
        if replica is not None and is_voter:
            group = replica.raft.membership
        else:
            group = Membership(floor.agent.seats if floor.agent else (), ())
            if heard.intersection(group.voters):
                return ''
        return describe_loss(group, heard.__contains__)

    def _next_tick(self) -> float:
        if not self._floors:
            return self.coordinator.next_tick()
        due = self._residence.next_tick(self.time.now.steady)
        return due if due < self._floors_due else self._floors_due

    @property
    def peers(self) -> frozenset[RobotId]:
        """Other robots that it may have something to say to."""
        peers = set(self.coordinator.peers)
        if self.traffic is not None:
            peers |= self.traffic.peers
        if self._floors:
            peers |= self._residence.orphan.contacts
        for floor in self._floors:
            directorate = floor.station.directorate if floor.station is not None else None
            if directorate is not None:
                peers.update(directorate.attendance.contacts.values())
            if floor.station is not None or floor.agent is not None:
                peers.update(self._seats_of(floor))
        return frozenset(peers - {self.config.me})

    def training_due(self) -> list[Training]:
        """The work on users' models to do now, for the squad and for the groups that it leads."""
        due = self.coordinator.training_due()
        for name, station in self.stations.items():
            averagings = station.directorate.averagings if station.directorate is not None else ()
            due += (msgspec.structs.replace(one, group=name) for one in averagings)
        return due

    @property
    def is_about_to_plan(self) -> bool:
        """The robot leads a group that has work to award, or whose members have all joined."""
        for replica in self.replicas.values():
            if replica.is_leader:
                ledger = replica.ledger
                if ledger.tasks or all(map(ledger.is_present, ledger.members or ('',))):
                    return True
        return False

    # What people see

    @property
    def revision(self) -> int:
        """Grows whenever what is worth publishing has changed."""
        stations = self.stations.values()
        return self.coordinator.revision + sum(station.revision for station in stations)

    @property
    def slowdown(self) -> float:
        """By which factor everything regular is said more rarely."""
        return self.coordinator.slowdown

    def talk_views(self) -> tuple[TalkView, ...]:
        """How much it says and hears, by kind; that of groups above the squad apart."""
        above = (
            msgspec.structs.replace(view, kind=f'{floor.group.name}/{view.kind}')
            for floor in self._floors
            for view in floor.outbox.talk.views()
        )
        traffic = self.traffic.outbox.talk.views() if self.traffic is not None else ()
        stops = self._stop_relay.outbox.talk.views()
        return (*self.coordinator.talk_views(), *traffic, *stops, *above)

    def robot_view(self, now: Instant) -> RobotView:
        """This robot's state."""
        return self.coordinator.robot_view(now)

    def squad_view(self) -> SquadView:
        """Where this robot belongs."""
        replica, native = self.coordinator.replica, self.config.profile.squad
        pinned = replica.ledger.homes.pinned
        return SquadView(
            robot=self.config.me,
            squad=self.squad,
            leader=replica.leader,
            voters=replica.raft.membership.voters,
            came_from='' if native == self.squad else native,
            is_pinned=self.config.me in pinned or self.squad in pinned,
        )

    def group_views(
        self, now: Instant, disks: Mapping[GroupId, DiskView]
    ) -> tuple[GroupView, ...]:
        """How this robot fares in its consensus groups. Not for every tick."""
        views = [*self.coordinator.group_views(now, disks[''])]
        for name, station in self.stations.items():
            view = draw_group(self.coordinator.config, station.replica, disks[name], now)
            views.append(msgspec.structs.replace(view, group=name))
        return tuple(views)

    @property
    def leads_team(self) -> bool:
        """Whether this robot speaks for the whole team at the moment."""
        if not self._floors:
            return self.coordinator.watch is not None
        station = self._floors[-1].station
        return station is not None and station.directorate is not None

    def boards(self, now: Instant) -> tuple[Board, ...]:
        """What there is to show of the groups that this robot leads. A new leader shows nothing
        until it knows all that was committed before it: tasks would seem to be gone."""
        boards = []
        view = self.coordinator.team_view(now)
        if view is not None and self.coordinator.replica.is_settled:
            name = self.squad if self._floors else ''
            watch, robots = self.coordinator.watch, (one.robot for one in view.robots)
            fallen = tuple(fallen_among(robots, watch, now)) if watch is not None else None
            boards.append(self._board(name, view, self.coordinator.replica, fallen))
        for name, station in self.stations.items():
            view = station.team_view(now)
            if view is not None and station.replica.is_settled:
                is_top = name == self._floors[-1].group.name
                boards.append(self._board('' if is_top else name, view, station.replica))
        return tuple(boards)

    def _board(
        self,
        group: GroupId,
        view: TeamView,
        replica: Replica,
        fallen: tuple[RobotId, ...] | None = None,
    ) -> Board:
        service = self.traffic.vehicles if self.traffic is not None and not group else None
        vehicles = service.views(replica) if service is not None else ()
        alerts = () if group else self.alerts.shown(replica)
        episodes = {} if group else self._episodes.shown
        return _board(group, view, replica, self.config, vehicles, alerts, fallen, episodes)

    def floor_use(self) -> dict[RobotId, FloorUse] | None:
        """Who holds which floor and walks where; None unless this robot controls the floor."""
        controller = self.traffic.controller if self.traffic is not None else None
        if controller is None or (graph := self._top_floor()) is None:
            return None
        levels = {at.level for at in self._top_machine.config.roadmap.places.values()}
        return draw_floor(controller, graph, sorted(levels))

    def resource_views(self) -> tuple[ResourceView, ...] | None:
        """Who has which dock, zone and tool; None unless this robot leads the team."""
        if not self.leads_team:
            return None
        top = self._top_machine
        return draw_resources(top.config, top.ledger)

    def explain(self, task_id: TaskId) -> Explanation | None:
        """Why a task is with those who have it, or why nobody has it: from the lowest ledger here
        that knows, unless the group above has taken the task back; None when none does."""
        found, obstructions = self.coordinator.explain(task_id), self.coordinator.obstructions
        if found is not None and found.state is TaskState.CANCELLED and self._floors:
            found = None  # the squad also records so a task that it has given back
        below = self.coordinator.ledger.tasks.get(task_id)
        for station in self.stations.values():
            above = station.ledger.tasks.get(task_id)
            is_taken_back = (
                below and above and (above.attempt, not above.is_held) > (below.order, False)
            )
            if found is None or found.state.is_final or is_taken_back:
                found = station.explain(task_id, self.time.now.node, obstructions) or found
            below = above
        return found

    # Within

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
            case ModelTrained(training=training, result=result) if training.group:
                if (directorate := self.stations[training.group].directorate) is not None:
                    directorate.averaged(training, result)
            case RequestReceived(request=request):
                self.coordinator.overhear(request, now)
                station = self._floors[-1].station
                if station is not None:
                    station.requested(request, now)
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
        is_due = own.steady >= self._floors_due or own.steady >= self._poll_due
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
        self._floors_due = due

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
            floor.agent = Agent(unit, floor.group, floor.outbox, self.time, self.config.edition)


def _board(
    group: GroupId,
    view: TeamView,
    replica: Replica,
    config: CoordinatorConfig,
    vehicles: tuple[VehicleView, ...],
    alerts: tuple[OpenAlert, ...],
    fallen: tuple[RobotId, ...] | None,
    episodes: dict[str, Episode],
) -> Board:
    tasks = tuple(replica.ledger.tasks.values())
    return Board(
        group=group,
        view=view,
        tasks=tasks,
        log_index=replica.applied_index,
        schedules=schedule_statuses(replica.ledger, config),
        jobs=replica.ledger.jobs,
        loads=() if group else shown_loads(replica.ledger),
        controls=Controls(
            stations=station_statuses(replica.ledger),
            is_evacuating=replica.ledger.duty.is_evacuating,
            paused=replica.ledger.duty.paused,
            is_shut_down=replica.ledger.duty.is_shut_down,
            is_absence_planned=replica.ledger.duty.shutdown is not None,
            help=replica.ledger.duty.inbox,
            closed_lanes=tuple(sorted(replica.ledger.closed_lanes)),
            acknowledgements=replica.ledger.acknowledgements,
            deliveries=replica.ledger.deliveries,
            sites=replica.ledger.duty.sites,
            vehicles=vehicles,
            alerts=alerts,
            stops=tuple((replica.ledger.duty.stops or NO_STOPS).open.values()),
            fallen=fallen,
            episodes=episodes,
            in_order=tuple(
                name for name, one in replica.ledger.duty.robot_orders.items() if one.is_in_order
            ),
            without_radio=motion_bounds(replica.ledger),
            demand=view_of(replica.ledger.demand) if config.idle == 'forecast' else None,
        ),
    )
