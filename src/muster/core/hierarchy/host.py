# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""All machines of one robot: its coordinator, and its part in the groups above its squad.

A robot is always a member of its squad. Some robots also keep the ledger of a group above
(`Station`), and who leads a group speaks for it to the next (`Agent`). `UpperGroups` runs those. A
host adds what concerns the whole team: the floor, the stops and the alerts.
"""

from __future__ import annotations

import math
import random
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import Any

import msgspec

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import Effect, Warn
from muster.core.coordinator.base.events import (
    BodySensed,
    EnvelopeReceived,
    Event,
    FloorRequested,
    KernelsLoading,
    ProcessEnded,
)
from muster.core.coordinator.base.replica import Replica
from muster.core.coordinator.base.sites import SiteLibrary, is_behind
from muster.core.coordinator.base.team_time import TeamTime
from muster.core.coordinator.base.views import (
    Board,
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
)
from muster.core.coordinator.floor_service import KINDS, FloorService
from muster.core.coordinator.machine import Coordinator
from muster.core.coordinator.requests.rescue import fallen_among
from muster.core.coordinator.status.episodes import Episodes
from muster.core.coordinator.status.explanation import Explanation
from muster.core.coordinator.status.outlook import FloorUse, draw_floor
from muster.core.coordinator.status.portrait import draw_group
from muster.core.coordinator.status.resources import draw_resources
from muster.core.coordinator.status.result_copies import Keepers
from muster.core.coordinator.status.stray_alert import StrayAlert
from muster.core.coordinator.status.team_alerts import TeamAlerts
from muster.core.coordinator.status.webhook_alert import WebhookAlert
from muster.core.coordinator.stop_relay import StopRelay, stoppable
from muster.core.floor.graph import FloorGraph
from muster.core.hierarchy.base.plan import UpperGroup, groups_above
from muster.core.hierarchy.board import draw_board
from muster.core.hierarchy.parent.station import Station
from muster.core.hierarchy.upper_groups import UpperGroups
from muster.core.ledger.floor import recorded_falls
from muster.core.model_versions import ModelFile
from muster.core.services.interface import FloorContext, Service, build_services
from muster.core.stops.keeper import StopKeeper
from muster.core.types import (
    GroupId,
    Instant,
    RobotId,
    StrangerError,
    TaskId,
    TaskState,
)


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
        self.alerts = TeamAlerts(config.me)
        self._episodes = Episodes()
        self._webhook_alert = WebhookAlert()
        self._stray_alert = StrayAlert()
        self.stations: dict[GroupId, Station] = {}
        """This robot's seats in groups above."""
        self.traffic: FloorService | None = None
        """None for a body that takes up no room."""
        if config.floor is not None:
            self.traffic = FloorService(
                config.me,
                config.floor,
                config.starts,
                rng,
                self.top_replica,
                self._top_seats,
                self._top_floor,
                lambda outbox: build_services(
                    FloorContext(config, outbox, rng, self.top_replica, lambda: self.services)
                ),
                self.explain,
                self._groups,
            )
        self._above: UpperGroups | None = None
        if groups_above(config.me, groups):
            self._above = UpperGroups(
                config,
                groups,
                records,
                rng,
                now,
                self.time,
                self.sites,
                self.stations,
                self._note_machines,
            )
        else:
            own = Coordinator(
                config, tuple(records.get('', ())), rng, now, 0, self.time, self.sites
            )
            self._note_machines(own, config.profile.squad)
        self._machines = self._above or self.coordinator

    def _note_machines(self, coordinator: Coordinator, squad: GroupId) -> None:
        self.coordinator = coordinator
        """Of the squad to which the robot belongs."""
        self.squad = squad
        """To which the robot belongs: that of the team file, or one that has taken it in."""
        above = {name: station.replica for name, station in self.stations.items()}
        self.replicas: Mapping[GroupId, Replica] = {self.squad: coordinator.replica, **above}
        """Its copy of each ledger that it keeps, by the name of the squad or group. Replaced
        when that changes."""

    # What drivers call

    def start(self) -> tuple[Effect, ...]:
        """Call once, before anything else."""
        return self._machines.start()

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
            return self._machines.step(event, now)
        if isinstance(event, FloorRequested):
            traffic.sensed(event.floor)
            return self._with_traffic((), now)
        if type(event) in traffic.services.takes:
            traffic.take(event, now)
            return self._with_traffic((), now)
        if isinstance(event, EnvelopeReceived) and event.kind.startswith(KINDS):
            if not (self._above or event.sender in self.coordinator.peers):
                raise StrangerError(f'{event.sender!r} is no other robot of this team')
            traffic.heard(event, self.coordinator, now)
            return self._with_traffic((), now)
        if isinstance(event, BodySensed):
            traffic.sensed(event.floor)
        return self._with_traffic(self._machines.step(event, now), now)

    def tick(self, now: Instant) -> tuple[Effect, ...]:
        """Let time pass. Early and repeated calls do no harm."""
        is_for_traffic = (
            self.traffic is not None
            and self.traffic.due <= now.steady < self._machines.next_tick()
        )
        effects = self._with_traffic(() if is_for_traffic else self._machines.tick(now), now)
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
            effects += self._follow_proposals(now)
        return effects

    def _record_alerts(self, now: Instant) -> tuple[Effect, ...]:
        top = self.top_replica()
        if top is None or not (top.is_awake and top.is_settled):
            self.alerts.forget()
            self._episodes = Episodes()
            return ()
        self.alerts.hear([self._webhook_alert.state, self._stray_alert.state])
        if (traffic := self.traffic) is not None:
            if traffic.progress is not None and traffic.controller is not None:
                self.alerts.hear(traffic.progress.alerts)
            self.alerts.hear(x for one in traffic.services for x in one.alerts(now))
        at = self.time.of(now)
        self._episodes.look(top.ledger, top.ledger.alerts, recorded_falls(top.ledger), at)
        if not self.alerts.tick(top, at):
            return ()
        return self._follow_proposals(now)

    def _follow_proposals(self, now: Instant) -> tuple[Effect, ...]:
        """Let the team's ledger take what has just been proposed to it."""
        if self._above is not None:
            self._above.due = -math.inf
        return self._machines.tick(now)

    def next_tick(self) -> float:
        """Steady time at which `tick` is next needed, if nothing else happens."""
        due = min(self._machines.next_tick(), self._stop_relay.next_tick())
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
        if self.traffic.services or self.traffic.controller is not None:
            self.time.read(now)
            config = self._top_machine.config
        effects += self.traffic.tick(self.coordinator, now, config)
        if config is not None and Warn in map(type, effects):
            effects += self._record_alerts(now)
        if (top := self.top_replica()) is not None and top.has_proposals:
            effects += self._follow_proposals(now)
        return effects

    def top_replica(self) -> Replica | None:
        """This robot's replica of the ledger of the whole team, if it has one."""
        if self._above is None:
            return self.coordinator.replica
        station = self._above.top
        return station.replica if station is not None else None

    @property
    def _top_machine(self) -> Coordinator | Station:
        """The machine that has the highest of this robot's ledgers."""
        return (self._above and self._above.highest) or self.coordinator

    def _groups(self) -> dict[GroupId, Replica | None]:
        """Return the robot's squad and the groups above it, each with its replica if any."""
        above = self._above.names if self._above is not None else ()
        return {name: self.replicas.get(name) for name in (self.squad, *above)}

    def _top_floor(self) -> FloorGraph | None:
        """The floor of the team's site; None while the robot lacks that version."""
        top = self._top_machine
        return None if is_behind(top.config, top.ledger) else top.config.floor

    def needed_sites(self, now: float) -> tuple[ModelFile, ...]:
        """The world files that the driver is to fetch and read, the most urgent first."""
        files = self.sites.needed([one.sites for one in self.replicas.values()], now)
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
        return self._above.top_seats() if self._above is not None else set()

    @property
    def peers(self) -> frozenset[RobotId]:
        """Other robots that it may have something to say to."""
        peers = set(self.coordinator.peers)
        if self.traffic is not None:
            peers |= self.traffic.peers
        if self._above is not None:
            peers |= self._above.peers
        return frozenset(peers - {self.config.me})

    @property
    def services(self) -> tuple[Service, ...]:
        """All optional services that run on this robot at present."""
        above = (one for station in self.stations.values() for one in station.services)
        floor = self.traffic.services if self.traffic is not None else ()
        return (*self.coordinator.leader_services, *self.coordinator.services, *above, *floor)

    def work_due(self) -> list[Any]:
        """The long computations that the driver is to do for those services."""
        return [work for one in self.services for work in one.work_due(self.time.now)]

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
        above = self._above.talk_views() if self._above is not None else ()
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
        if self._above is None:
            return self.coordinator.watch is not None
        station = self._above.top
        return station is not None and station.directorate is not None

    def boards(self, now: Instant) -> tuple[Board, ...]:
        """What there is to show of the groups that this robot leads. A new leader shows nothing
        until it knows all that was committed before it: tasks would seem to be gone."""
        boards = []
        view = self.coordinator.team_view(now)
        if view is not None and self.coordinator.replica.is_settled:
            name = self.squad if self._above else ''
            watch, robots = self.coordinator.watch, (one.robot for one in view.robots)
            fallen = tuple(fallen_among(robots, watch, now)) if watch is not None else None
            boards.append(self._board(name, view, self.coordinator.replica, fallen))
        for name, station in self.stations.items():
            view = station.team_view(now)
            if view is not None and station.replica.is_settled:
                is_top = station.replica is self.top_replica()
                boards.append(self._board('' if is_top else name, view, station.replica))
        return tuple(boards)

    def _board(
        self,
        group: GroupId,
        view: TeamView,
        replica: Replica,
        fallen: tuple[RobotId, ...] | None = None,
    ) -> Board:
        if not group and replica.ledger.floor:
            fallen = tuple(sorted({*(fallen or ()), *recorded_falls(replica.ledger)}))
        board = draw_board(group, view, replica, self.config, fallen)
        if group:
            return board
        alerts, episodes = replica.ledger.alerts, self._episodes.shown
        controls = msgspec.structs.replace(board.controls, alerts=alerts, episodes=episodes)
        for service in self.services:
            controls = service.show(controls)
        return msgspec.structs.replace(board, controls=controls)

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
        if found is not None and found.state is TaskState.CANCELLED and self._above:
            found = None  # the squad also records so a task that it has given back
        below = self.coordinator.ledger.tasks.get(task_id)
        for station in self.stations.values():
            above = station.ledger.tasks.get(task_id)
            is_taken_back = (
                below and above and (above.attempt, not above.is_held) > (below.order, False)
            )
            if found is None or found.state.is_final or is_taken_back:
                found = station.explain(task_id, self.time.now, obstructions) or found
            below = above
        return found
