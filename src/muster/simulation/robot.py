# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One robot of a run: a driver around the real machines, in virtual time.

It does what `muster.ros.coordinator.coordinator_node` does on a robot: performs effects, brings
events, ticks when asked to. Its clocks have an offset and a rate of their own.
"""

from __future__ import annotations

import random
from collections import Counter
from collections.abc import Callable, Collection, Iterable
from dataclasses import dataclass, field, replace
from functools import partial

from muster.core import kernel
from muster.core.allocation.search import improve
from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.base.effects import (
    Allocate,
    ClearZone,
    Effect,
    GrantFloor,
    Persist,
    Reply,
    Report,
    Reroute,
    RuleHands,
    Search,
    Send,
    StartTask,
    StopTask,
    SwitchSite,
    TellVehicle,
    Warn,
)
from muster.core.coordinator.base.events import (
    EnvelopeReceived,
    Event,
    Persisted,
    ProcessEnded,
    RequestReceived,
    SearchEnded,
    StorageFailed,
)
from muster.core.coordinator.base.replica import Replica, belongs
from muster.core.coordinator.base.sites import SitePrepared
from muster.core.coordinator.base.wire import VERSION, envelope_bytes
from muster.core.coordinator.machine import Coordinator
from muster.core.coordinator.peers.applicant import Applicant
from muster.core.coordinator.peers.doorkeeper import Doorkeeper
from muster.core.coordinator.stop_relay import stoppable
from muster.core.hierarchy.base.plan import UpperGroup
from muster.core.hierarchy.host import Host
from muster.core.ledger.history import Archive
from muster.core.ledger.ledger import Ledger
from muster.core.membership.config import REPLACED_S
from muster.core.services.rollout.types.orders import LadderStatus, ModelsSensed
from muster.core.services.vehicles.types.events import VehicleStopAsked
from muster.core.stops.keeper import StopKeeper
from muster.core.stops.table import NO_STOPS, Stops
from muster.core.trust.keyring import Cover, Keyring
from muster.core.types import (
    GroupId,
    Instant,
    Leave,
    Request,
    RequestId,
    Response,
    RobotId,
    StrangerError,
    TaskId,
)
from muster.extensions.vehicles.simulation.links import MemberLinks
from muster.extensions.vehicles.vda5050.codec import Codec
from muster.runtime.brake import stop_records
from muster.runtime.files.world_file import World
from muster.runtime.processes.allocator_process import AllocatorProcess
from muster.simulation.agenda import Agenda
from muster.simulation.bodies.base import ProcessLink, SimulatedBody
from muster.simulation.bodies.executor_body import ExecutorBody
from muster.simulation.clock import Clock
from muster.simulation.disk import Disk
from muster.simulation.network import Network
from muster.simulation.referees.referee import Referee

SEARCH_STEPS = 20
"""Of the search for a better plan: enough to find trades in so small a team."""
LEAST_CHARGE_S, LONG_STEP_S = 0.002, 0.04
"""[s] up to which counted work is added up before it takes time, and from which it is noted."""


@dataclass
class Surroundings:
    """What the robots of one run share."""

    agenda: Agenda
    network: Network
    referee: Referee
    robots: dict[RobotId, SimulatedRobot]
    bites: Counter[str]
    on_response: Callable[[RobotId, Response], None]
    on_report: Callable[[RobotId, Report], None]
    note: Callable[[str], None]
    """Adds a line to the trace."""
    newest: Callable[[], Ledger]
    """Returns the newest ledger of the whole team."""
    stream: Callable[[str], random.Random]
    """Returns the random numbers for one purpose."""
    sent: int = 0
    """Envelopes, by all robots."""
    sent_bytes: int = 0
    edited_files: int = 0
    """Edits of robots' files that are not undone yet: tasks may wait for that."""
    broker: MemberLinks | None = None
    """Of a team with vehicles."""
    on_published: Callable[[RobotId, Effect], None] = lambda robot, effect: None
    """Called with the events, alerts and archived records that clients can read."""
    on_request: Callable[[Request], None] = lambda request: None
    dismissed: set[RobotId] = field(default_factory=set)
    """The robots that an operator has asked to leave the team."""
    missing: set[RobotId] = field(default_factory=set)
    """The robots that were given up with a lost majority, and do not work again yet."""
    longer_wait_s: Callable[[str, TaskId], float] = lambda holder, task_id: 0.0
    """See `Absences.wait_s`."""
    answers: dict[RequestId, Response] = field(default_factory=dict)
    """The newest that any robot has given to each request."""

    def ask_all(self, request: Request) -> Response | None:
        """Return the answer to a request. If there is none yet, send it to every robot."""
        if (answer := self.answers.get(request.request_id)) is None:
            for robot in self.robots.values():
                robot.request(request)
        return answer


def replicas_of(group: GroupId, robots: Iterable[SimulatedRobot]) -> list[Replica]:
    """The copies of one group's ledger, on those of some robots that are up."""
    hosts = [robot.host for robot in robots if robot.host is not None]
    return [host.replicas[group] for host in hosts if group in host.replicas]


@dataclass
class SimulatedRobot:
    """Process, disk, clock and body of one robot."""

    config: CoordinatorConfig
    """Of the whole team."""
    seed: str
    clock: Clock
    disks: dict[GroupId, Disk[bytes]]
    """Of each group whose log it keeps, its squad's under ''; what befalls one befalls all."""
    body: SimulatedBody
    shared: Surroundings
    groups: tuple[UpperGroup, ...] = ()
    """Above the squads."""
    host: Host | None = None
    """None while the process is dead, and while the robot belongs to no group."""
    contacts: tuple[RobotId, ...] = ()
    """Whom it asks to be admitted when it belongs to no group."""
    applicant: Applicant | None = None
    is_stalled: bool = False
    is_shut_out: bool = False
    """Its keys were revoked."""
    is_away: bool = False
    """It was taken off the site, and cannot be started."""
    is_known_dead: bool = False
    """Its process has ended, and every process that runs was told so."""
    has_lost_log: bool = False
    """Its disk was wiped or restored, and it does not vote and work again yet."""
    search_steps: int = SEARCH_STEPS
    allocator: AllocatorProcess = field(
        default_factory=lambda: AllocatorProcess(isolates_shipped=False)
    )
    slowness: float = 1.0
    """By which its computer takes longer for traffic planning than the work counts."""
    sent: int = 0
    """Envelopes since the process started."""
    sent_bytes: int = 0
    has_crashed: bool = False
    """Its last process was killed, and its computer stayed on."""
    _crashed_at: float = 0.0
    stored_stops: Stops = NO_STOPS
    """The table of stops on its disk. It is lost with the log."""
    _is_braked: bool = False
    _alarm: float = 0.0
    _due: float = 0.0
    """Steady time for which the machine last asked for a tick."""
    _charged_s: float = 0.0
    """The part of its counted work that has taken time."""
    _busy_until: float = 0.0
    lives: int = 0
    _wall_set_by_s: float = 0.0
    _backlog: list[Event] = field(default_factory=list)
    _unheard: list[Reply | Report | Warn] = field(default_factory=list)
    """What clients get when the radio returns."""
    _codec: Codec | None = None
    _keyring: Keyring | None = None
    _doorkeeper: Doorkeeper | None = None

    def __post_init__(self) -> None:
        self.name: RobotId = self.config.me

    @property
    def coordinator(self) -> Coordinator | None:
        return self.host.coordinator if self.host is not None else None

    @property
    def squad(self) -> GroupId:
        """To which it belongs; that of the team file while its process is dead."""
        return self.host.squad if self.host is not None else self.config.profile.squad

    @property
    def is_up(self) -> bool:
        return self.host is not None

    @property
    def takes_part(self) -> bool:
        """The process runs, its disk keeps what it promises, and the others believe it."""
        if self.host is None or self.host.coordinator.replica.has_left:
            return False
        is_out = self.is_stalled or self.disks[''].is_broken or self.is_shut_out
        return not (is_out or self.has_lost_log)

    @property
    def has_radio(self) -> bool:
        return self.name not in self.shared.network.offline

    def lose_radio(self) -> None:
        """Cut the links to teammates, clients and the broker."""
        self.shared.network.offline[self.name] = self.shared.agenda.now
        self._note_radio('has no radio')

    def regain_radio(self) -> None:
        del self.shared.network.offline[self.name]
        self._note_radio('has radio again')
        while self._unheard:
            self._publish(self._unheard.pop(0))

    def _note_radio(self, words: str) -> None:
        at = self.body.pose
        self.shared.note(f'{self.name} {words} at ({at.x:.1f}, {at.y:.1f})')
        if self.shared.broker is not None:
            self.shared.broker.set_cut(self.name, not self.has_radio)

    def now(self) -> Instant:
        return self.clock.read(self.shared.agenda.now)

    @property
    def wall_s(self) -> float:
        """What its wall clock shows."""
        return self.now().node + self._wall_set_by_s

    def set_wall_clock(self, by_s: float) -> None:
        """A process that runs goes on with the time that it read at its start."""
        self._wall_set_by_s += by_s
        if self.host is not None:
            self.host.time.wall_set_by_s = self._wall_set_by_s

    # Life and death

    def boot(self) -> None:
        """Start the process from what is on the disk."""
        if self.host is not None or self.applicant is not None or self.is_away:
            return
        self.lives += 1
        for one in self.shared.robots.values():
            one.is_known_dead = False
        self.clock = replace(self.clock, skew_s=self.clock.skew_s + self._wall_set_by_s)
        self._wall_set_by_s = 0.0
        self.sent = self.sent_bytes = 0
        self._charged_s = self._busy_until = 0.0
        if self._keyring is not None:
            self._doorkeeper = Doorkeeper(self._keyring)
        rng = random.Random(f'{self.seed}/{self.name}/{self.lives}')
        own = self.disks['']
        if not own.records:
            self.stored_stops = NO_STOPS
        if self.contacts and not belongs(own.records):
            own.records.clear()
            self.applicant = Applicant(self.config, self.contacts, rng, self.now())
            self._tick(self.lives)
            return
        records = {group: tuple(disk.records) for group, disk in self.disks.items()}
        secret = f'{self.name}/{self.lives}'
        stops = StopKeeper(self.name, stoppable(self.config), secret, self.stored_stops)
        is_replaced = self.has_crashed and self.shared.agenda.now < self._crashed_at + REPLACED_S
        config = replace(self.config, stops=stops, follows_crash=is_replaced)
        self.host = Host(config, self.groups, records, rng, self.now())
        self.shared.referee.booted(self.name, self.host)
        self._perform(self.host.start())
        life = self.lives
        link = ProcessLink(
            lambda: self.clock.steady(self.shared.agenda.now),
            self._lease_remaining_s,
            self._publish,
        )
        self.body.process_started(partial(self._in_life, life), link)
        if self.shared.broker is not None:
            self._codec = self.shared.broker.attach(
                self.name, self._step, lambda x: self._perform((x,))
            )
        self._tick(life)

    def crash(self, loses_power: bool = False) -> None:
        """Kill the process; unsynced writes are lost. A computer with power tells the others."""
        self.applicant = None
        if self.host is None:
            return
        self.shared.bites['crashes'] += 1
        ended = ProcessEnded(self.name, self.host.coordinator.incarnation)
        self.is_known_dead = self.has_crashed = not loses_power
        self._crashed_at = self.shared.agenda.now
        for other in () if loses_power else self.shared.robots.values():
            if other.host is not None and self.shared.network.is_cut(self.name, other.name):
                self.is_known_dead = False
            elif other.host is not None:
                other.host.step(ended, other.now())
        self.host = None
        self.is_stalled = False
        self._backlog.clear()
        self._unheard.clear()
        self._alarm = 0.0
        for disk in self.disks.values():
            disk.crash()
        self.body.process_died()
        if self.shared.broker is not None:
            self.shared.broker.detach(self.name)
        self.shared.referee.crashed(self.name)

    def join_again(self) -> None:
        """Start the process with an empty data folder and `--join`."""
        self.crash()
        for disk in self.disks.values():
            disk.records.clear()
        self.groups = tuple(  # It has no seat from the team file.
            replace(group, seats=tuple(one for one in group.seats if one != self.name))
            for group in self.groups
        )
        self.contacts = tuple(name for name in self.shared.robots if name != self.name)
        self.boot()

    def stall(self) -> None:
        """Freeze the process."""
        if self.host is not None and not self.is_stalled:
            self.shared.bites['stalls'] += 1
            self.is_stalled = True
            self.body.process_stalled()

    def resume(self) -> None:
        """Go on; the process looks at its clock before it looks at what has piled up."""
        if self.host is None or not self.is_stalled:
            return
        self.is_stalled = False
        self.body.process_resumed()
        self._tick(self.lives)
        backlog, self._backlog = self._backlog, []
        for event in backlog:
            self._step(event)

    # What reaches the process

    def take_keys(self, keyring: Keyring) -> None:
        """Go by these keys from now on."""
        self._keyring = keyring
        if self._doorkeeper is not None:
            self._doorkeeper.keyring = keyring

    def hear(self, envelope: EnvelopeReceived, cover: Cover, tag: bytes) -> None:
        door, now = self._doorkeeper, self.clock.steady(self.shared.agenda.now)
        if door is None or (refusal := door.judge(cover, envelope.payload, tag, now)) is None:
            self._step(envelope)
            return
        self.shared.bites[f'envelopes refused: {refusal.value}'] += 1
        complaint = door.complaint(envelope.sender, refusal, now)
        if complaint is not None and self.is_up:
            self.shared.on_report(self.name, complaint)

    def request(self, request: Request) -> None:
        self.shared.on_request(request)
        if isinstance(request, Leave):
            self.shared.dismissed.add(request.robot)
        if self.has_radio:
            self._step(RequestReceived(request))

    def hear_estop(
        self, request_id: str, robots: Collection[RobotId], is_stopped: bool, age_s: float = 0.0
    ) -> str | None:
        """An operator's stop or release of these robots, or else of all, is on the air.

        Returns None if it is not heard, and otherwise why this robot refuses it, or nothing.
        """
        if self.host is None or self.is_stalled or not self.has_radio:
            return None
        refusal, now = '', self.now().steady
        if is_stopped:
            self.host.stops.stop(request_id, robots, now)
        else:
            refusal = self.host.stops.release(request_id, robots, now, age_s)
        self._follow_stops(self.host)
        self._set_alarm()
        return refusal

    def _follow_stops(self, host: Host) -> None:
        stops = host.stops
        if not self.disks[''].is_broken:
            self.stored_stops = stops.known
        for request_id, is_release in stops.take_notes():
            at = host.time.of(self.now()).node
            records, report = stop_records(self.name, request_id, at, is_release, False)
            self.shared.on_published(self.name, records)
            self.shared.on_report(self.name, report)
            self._publish(report)
        if stops.is_stopped != self._is_braked and isinstance(self.body, ExecutorBody):
            self._is_braked = stops.is_stopped
            self.body.set_stopped(stops.is_stopped)

    def stop_vehicle(self, vehicle: RobotId, is_stopped: bool) -> None:
        """An operator's emergency stop of a vehicle arrives, or its release."""
        if self.has_radio:
            self._step(VehicleStopAsked(vehicle, is_stopped))

    def prepared(self, site: SitePrepared) -> None:
        """The process has read a world file."""
        self._step(site)

    def sense_models(self, statuses: tuple[LadderStatus, ...]) -> None:
        self._step(ModelsSensed(statuses))

    def _lease_remaining_s(self, now: float) -> float:
        return self.host.coordinator.body_lease_s(now) if self.host is not None else 0.0

    def _in_life(self, life: int, event: Event) -> None:
        if life == self.lives:
            self._step(event)

    def _ask_to_join(self, applicant: Applicant, event: Event | None) -> None:
        """See an applicant through, to its first boot as a member."""
        if isinstance(event, EnvelopeReceived):
            self._perform(applicant.step(event, self.now()))
        elif event is None:
            self._perform(applicant.tick(self.now()))
        if applicant.beginning and self.applicant is applicant:
            self.applicant = None
            self.disks[''].records += applicant.beginning
            self.shared.bites['robots admitted'] += 1
            self.boot()

    def _step(self, event: Event) -> None:
        if self.applicant is not None:
            self._ask_to_join(self.applicant, event)
        if self.host is None:
            return
        if self.is_stalled:
            self._backlog.append(event)
            return
        agenda = self.shared.agenda
        if agenda.now < self._busy_until:
            agenda.at(self._busy_until, partial(self._in_life, self.lives, event))
            return
        try:
            self._perform(self.host.step(event, self.clock.read(agenda.now)))
        except StrangerError:
            self.shared.bites['strangers not believed'] += 1
        self._set_alarm()

    def _tick(self, life: int) -> None:
        if self.applicant is not None and life == self.lives:
            self._alarm = 0.0
            self._ask_to_join(self.applicant, None)
            self._set_alarm()
        if self.host is None or life != self.lives or self.is_stalled:
            return
        self._alarm = 0.0
        self._perform(self.host.tick(self.now()))
        self._set_alarm()

    def _set_alarm(self) -> None:
        """Ask for a tick when the coordinator needs one, unless an earlier one is on its way."""
        machine = self.applicant or self.host
        if machine is None:
            return
        self._due = machine.next_tick()
        now, due = self.shared.agenda.now, self.clock.when(self._due)
        if self.host is not None and (traffic := self.host.traffic) and traffic.controller:
            self._charge(traffic.work.seconds, now)
        if self._alarm <= now or (due < self._alarm - 1e-9 and now + 0.001 < self._alarm - 1e-9):
            self._arm(max(due, now + 0.001))

    def _charge(self, work_s: float, now: float) -> None:
        """The process takes no event and no tick for as long as its planning has taken."""
        if (seconds := self.slowness * (work_s - self._charged_s)) >= LEAST_CHARGE_S:
            self._charged_s, self._busy_until = work_s, now + seconds
            if seconds >= LONG_STEP_S:
                self.shared.bites['long steps of planning'] += 1

    def _arm(self, at: float) -> None:
        self._alarm = at
        self.shared.agenda.at(at, partial(self._ring, self.lives, at))

    def _ring(self, life: int, at: float) -> None:
        """As on a robot, there is no tick for something that has been done meanwhile."""
        if self._alarm != at:
            return
        due = max(self.clock.when(self._due), self._busy_until)
        if due > at + 1e-9:
            self._arm(due)
        else:
            self._tick(life)

    # What it does

    def _perform(self, effects: tuple[Effect, ...]) -> None:
        for effect in effects:
            match effect:
                case Send():
                    self._send(effect)
                case Persist():
                    self._persist(effect)
                case StartTask():
                    self.body.start(effect)
                case StopTask():
                    self.body.stop(effect)
                case ClearZone():
                    self.body.clear(effect)
                case GrantFloor():
                    self.body.grant_floor(effect)
                case TellVehicle() if self.shared.broker is not None:
                    self.shared.broker.command(self.name, effect.vehicle, effect.command)
                case Reroute():
                    self.body.reroute(effect)
                case RuleHands():
                    self.body.rule_hands(effect)
                case SwitchSite():
                    self.body.switch_site(effect)
                    if self._codec is not None and isinstance(effect.site.world, World):
                        self._codec.use_site(effect.site.world, effect.former_names)
                case Reply():
                    self._publish(effect)
                case Report():
                    self.shared.on_report(self.name, effect)
                    self._publish(effect)
                case Search():
                    self._search(effect)
                case Allocate():
                    self.shared.agenda.after(0.0, partial(self._allocate, self.lives, effect))
                case Warn():
                    if effect.is_active and effect.code == 'battery_low':
                        self.body.warned_of_battery()
                    if effect.is_active and effect.code in ('files_differ', 'unknown_work'):
                        self.shared.bites[f'alerts: {effect.code}'] += 1
                    self._publish(effect)
                case Archive():
                    self.shared.on_published(self.name, effect)
        self.shared.referee.observe(self.name)
        if self.host is not None and (self._is_braked or self.host.stops.known is not NO_STOPS):
            self._follow_stops(self.host)  # The body acts on the effects only after this.

    def _persist(self, effect: Persist) -> None:
        self.shared.referee.writes(self.name, effect)
        tell, group = partial(self._in_life, self.lives), effect.group
        refused = partial(tell, StorageFailed('the disk refuses to write', group))
        self.disks[group].write(effect, lambda number: tell(Persisted(number, group)), refused)

    def _publish(self, effect: Reply | Report | Warn) -> None:
        if not self.has_radio:
            self._unheard.append(effect)
        elif isinstance(effect, Reply):
            self.shared.on_response(self.name, effect.response)
        else:
            self.shared.on_published(self.name, effect)

    def _allocate(self, life: int, effect: Allocate) -> None:
        """An allocator takes no virtual time, so that a run repeats on any computer."""
        if life == self.lives:
            self._step(self.allocator.run(effect))

    def _search(self, effect: Search) -> None:
        """Search for a fixed number of steps, and be done when the time for it is over. Compiled
        or not, the answer is the same; compiled, a run takes a fraction of the time."""
        life = self.lives

        def come_back() -> None:
            if life == self.lives:
                with kernel.running(compiled=kernel.can_compile()):
                    plan = improve(
                        effect.problem,
                        effect.plan,
                        seed=effect.number,
                        is_over=lambda: False,
                        movable=effect.movable,
                        iterations=self.search_steps,
                    )
                self._step(SearchEnded(effect.number, plan, effect.group))

        self.shared.agenda.after(effect.budget_s, come_back)

    def _send(self, effect: Send) -> None:
        me = self.config.me
        if effect.recipient == me:
            return  # nobody else has its name
        self.sent += 1
        self.shared.sent += 1
        self.shared.referee.sends(me)
        replica = self.host.coordinator.replica if self.host is not None else None
        incarnation = replica.incarnation if replica else 0
        envelope = EnvelopeReceived(
            me, incarnation, self.sent, effect.kind, effect.payload, effect.group
        )
        cover = Cover(
            VERSION,
            self.config.team,
            me,
            effect.recipient,
            f'{effect.group}/{effect.kind}' if effect.group else effect.kind,
            incarnation,
            self.sent,
        )
        tag = b''
        if self._doorkeeper is not None:
            tag = self._doorkeeper.keyring.sign(cover, effect.payload)
        size = envelope_bytes(
            cover.team, me, effect.recipient, cover.kind, len(effect.payload), len(tag)
        )
        self.sent_bytes += size
        self.shared.sent_bytes += size
        for name in (effect.recipient,) if effect.recipient else self._squad():
            if name != me:
                hear = partial(self.shared.robots[name].hear, envelope, cover, tag)
                self.shared.network.carry(me, name, hear, size)

    def _squad(self) -> list[RobotId]:
        """Who hears what is said to everybody."""
        if not self.groups:
            return list(self.shared.robots)
        return [name for name, robot in self.shared.robots.items() if robot.squad == self.squad]
