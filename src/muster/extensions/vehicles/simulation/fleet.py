# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The vehicles of one run, on its floor and behind its broker."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import partial

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.floor.geometry import between, segments, to_line
from muster.core.missions import DROP, PICK
from muster.core.services.vehicles.types.config import VehicleConfig
from muster.core.services.vehicles.types.messages import (
    START_PAUSE,
    STOP_PAUSE,
    Action,
    VehicleError,
    VehicleNews,
    VehicleOrder,
    VehicleState,
)
from muster.core.types import ConfigurationError, Pose2D, RobotId, separation
from muster.extensions.vehicles.simulation import faults
from muster.extensions.vehicles.simulation.broker import Broker, Client
from muster.extensions.vehicles.simulation.habits import Habits
from muster.extensions.vehicles.simulation.links import EPOCH_S, MemberLinks
from muster.extensions.vehicles.simulation.other_control import OtherControl
from muster.extensions.vehicles.simulation.vehicle import ModelledVehicle, VehicleTraits
from muster.extensions.vehicles.simulation.wire import Identity, Wire
from muster.extensions.vehicles.vda5050.codec import Publication
from muster.extensions.vehicles.vda5050.layout import DEFAULT_MAP, Layout
from muster.runtime.files.vehicles.dialect import Dialect
from muster.runtime.files.vehicles.section import Vda5050Entry, VehicleEntry
from muster.simulation.bodies.terrain import Terrain
from muster.simulation.referees.crowd import WORK_M, Crowd
from muster.simulation.robot import Surroundings

TICK_S = 0.1
CLEAR_M = 1.1
"""[m] from all other bodies and their floor at which another fleet control releases a route."""
FREE_M = 1.5
"""[m] from all other bodies at which a vehicle without a home starts."""
BREAKDOWN = VehicleError('driveFault', 'A drive has failed.', is_fatal=True)


@dataclass(frozen=True)
class VehicleSetup:
    """How a vehicle begins a run. What is None follows from the team file."""

    start: Pose2D | None = None
    traits: VehicleTraits | None = None
    battery: float = 1.0


class _Occupant:
    """A vehicle as the sensors of robots see it."""

    has_fallen = False

    def __init__(self, pose: Pose2D) -> None:
        self.pose = pose

    def carried_to(self, pose: Pose2D) -> None:
        """Vehicles use no lift."""


class Fleet:
    """Moves the vehicles, and shows their true poses to the checkers of traffic."""

    def __init__(
        self,
        shared: Surroundings,
        config: CoordinatorConfig,
        section: Vda5050Entry,
        setups: Mapping[RobotId, VehicleSetup],
        terrain: Terrain,
        crowd: Crowd,
    ) -> None:
        self.broker = Broker(shared.agenda, shared.stream('broker'), shared.bites)
        self.links = shared.broker = MemberLinks(
            self.broker, shared.agenda, section, terrain.world
        )
        self.vehicles: dict[RobotId, ModelledVehicle] = {}
        self.states: dict[RobotId, tuple[float, VehicleState]] = {}
        """The newest true state of each vehicle that has reached the broker, with the time."""
        self.on_order: Callable[[RobotId, VehicleOrder, str], None] = lambda *_: None
        """Called with each order of the team that has arrived, and why it was refused, if so."""
        self.on_action: Callable[[RobotId, Action], None] = lambda *_: None
        """Called with each action that a vehicle has finished."""
        self.may_wait_for_ever = False
        self.has_leader: Callable[[], bool] = lambda: True
        self._shared, self._agenda, self._bites = shared, shared.agenda, shared.bites
        self._terrain = terrain
        self._crowd = crowd
        self._wires: dict[RobotId, tuple[str, Wire]] = {}
        """With the vehicle's topic."""
        self._controls: dict[RobotId, OtherControl] = {}
        self._troubles: Counter[tuple[RobotId, str]] = Counter()
        lanes, layout = _driving_lanes(config), Layout(terrain.world)
        for entry in section.vehicles:
            name = entry.name
            setup = setups.get(name, VehicleSetup())
            start = setup.start or self._start_of(config.vehicles[name], config, lanes)
            traits = setup.traits or traits_of(entry)
            vehicle = self.vehicles[name] = ModelledVehicle(start, traits, setup.battery)
            actions = entry.actions or {}
            vehicle.load_actions = actions.get(PICK, PICK), actions.get(DROP, DROP)
            vehicle.bends_of = layout.bends
            identity = identity_of(section, entry, layout, start)
            self._wires[name] = identity.topic, Wire(vehicle, identity)
            terrain.bodies[name] = _Occupant(start)
            crowd.appears(name, start, traits.radius_m)
            self._switch_on(name)
            if not entry.is_commanded:
                rng, is_clear = shared.stream(f'control {name}'), partial(self._is_clear, name)
                self._controls[name] = OtherControl(config.roadmap, lanes, rng, is_clear)
        shared.agenda.after(TICK_S, self._tick)

    def inflict(self, fault: faults.FleetFault) -> Callable[[], None]:
        """Have a fault begin, and return what ends it."""
        broker = self.broker
        match fault:
            case faults.BrokerOutage():
                broker.stop()
                return broker.start
            case faults.BrokerWeather(loss=loss, delay_s=delay_s):
                broker.weather.append((loss, delay_s))
                return partial(broker.weather.remove, (loss, delay_s))
            case faults.BrokerCut(clients=clients):
                _for_each(broker.cut, clients)
                return partial(_for_each, broker.mend, clients)
            case faults.VehicleTrouble(vehicle=name, kind=kind):
                self._bites[f'vehicle troubles: {kind}'] += 1
                self._count_trouble(name, kind, 1)
                return partial(self._count_trouble, name, kind, -1)

    def _count_trouble(self, name: RobotId, kind: str, change: int) -> None:
        was_on = self._troubles[name, kind] > 0
        self._troubles[name, kind] += change
        is_on, vehicle = self._troubles[name, kind] > 0, self.vehicles[name]
        if kind == faults.FATAL_ERROR:
            vehicle.fault = BREAKDOWN if is_on else None
        elif kind == faults.OWN_ESTOP:
            vehicle.is_estopped = is_on
        elif kind == faults.DEAF:
            vehicle.is_deaf = is_on
        elif kind == faults.BLOCKED:
            vehicle.is_blocked = is_on
        elif kind == faults.MANUAL_MODE:
            vehicle.set_automatic(not is_on)
        elif is_on and not was_on:
            vehicle.restart()
            self.broker.detach(name)
        elif not is_on:
            self._switch_on(name)

    def _switch_on(self, name: RobotId) -> None:
        def linked(is_up: bool) -> None:
            if is_up:
                self._publish(name, self.vehicles[name].connect())

        def take(message: Publication) -> None:
            commands = wire.read(message.topic.rpartition('/')[2], message.payload)
            self._bites['messages that a vehicle could not read'] += not commands
            for command in commands:
                before = len(vehicle.refused)
                self._publish(name, vehicle.take(command))
                if isinstance(command, VehicleOrder):
                    refusal = ''.join(error.description for _, error in vehicle.refused[before:])
                    self.on_order(name, command, refusal)

        vehicle, (topic, wire) = self.vehicles[name], self._wires[name]
        level, payload = wire.will(EPOCH_S + self._agenda.now)
        will = Publication(f'{topic}/{level}', payload, is_retained=True)
        topics = (f'{topic}/order', f'{topic}/instantActions')
        self.broker.attach(Client(name, linked, take, topics, will))

    def _publish(self, name: RobotId, news: Iterable[VehicleNews]) -> None:
        topic, wire = self._wires[name]
        for one in news:
            for level, payload in wire.write([one], EPOCH_S + self._agenda.now):
                message = Publication(f'{topic}/{level}', payload, is_retained=level != 'state')
                arrived = partial(self._note_arrival, name, one)
                self.broker.publish(name, message, level == 'connection', arrived)

    def _note_arrival(self, name: RobotId, news: VehicleNews) -> None:
        if isinstance(news, VehicleState):
            self.states[name] = self._agenda.now, news

    def _tick(self) -> None:
        now = self._agenda.now
        self._agenda.after(TICK_S, self._tick)
        for name, vehicle in self.vehicles.items():
            before = len(vehicle.done)
            self._publish(name, vehicle.advance(now))
            for action in vehicle.done[before:]:
                self.on_action(name, action)
            body, control = self._terrain.bodies[name], self._controls.get(name)
            self._terrain.parcels.drive(name, vehicle.pose)
            if body.pose != vehicle.pose:
                body.pose = vehicle.pose
                self._crowd.moved(name, vehicle.pose)
            if control is not None and (order := control.order_for(vehicle, now)) is not None:
                self._bites['trips of watched vehicles'] += 1
                self._publish(name, vehicle.take(order))
            is_free = self.broker.is_calm and not (vehicle.is_held or vehicle.is_deaf)
            is_free = is_free and self.has_leader() and not self.may_wait_for_ever
            path = vehicle.route if is_free and not self._is_barred(vehicle) else ()
            self._crowd.strives(name, vehicle.pose, path, vehicle.running is not None)

    def _is_barred(self, vehicle: ModelledVehicle) -> bool:
        """Whether a robot that cannot move is on its route. That is no jam, and I16 covers it."""
        if not vehicle.route:
            return False
        line = [complex(at.x, at.y) for at in (vehicle.pose, *vehicle.route)]
        stuck = (at for at in self._blocked_spots() if at.level == vehicle.pose.level)
        return any(to_line(complex(at.x, at.y), line) < WORK_M for at in stuck)

    def _blocked_spots(self) -> Iterator[Pose2D]:
        """Where the robots that cannot move are, and where the team takes them to be."""
        for name, one in self._shared.robots.items():
            is_able = one.coordinator and one.coordinator.report.is_fit and not one.is_stalled
            if not (is_able or one.config.profile.is_witness):
                yield one.body.pose
                hold = self._shared.newest().floor.get(name)
                for strip in hold.strips if hold else ():
                    yield from (Pose2D(at.real, at.imag, 0.0, strip.level) for at in strip.line)

    def _is_clear(self, name: RobotId, route: Sequence[Pose2D]) -> bool:
        """The team can keep off a route only if it hears of it, and is not on it already."""
        if not (self.broker.is_calm and self.broker.is_linked(name)):
            return False
        level, bodies = route[0].level, self._terrain.bodies
        floor = self._shared.newest().floor
        strips = (x for other, hold in floor.items() if other != name for x in hold.strips)
        poses = (body.pose for other, body in bodies.items() if other != name)
        taken = [
            *(strip.line for strip in strips if strip.level == level),
            *([complex(at.x, at.y)] for at in poses if at.level == level),
        ]
        edges = segments([complex(at.x, at.y) for at in route])
        pieces = (piece for line in taken for piece in segments(line))
        return all(between(*piece, *edge) > CLEAR_M for piece in pieces for edge in edges)

    def _start_of(
        self, entry: VehicleConfig, config: CoordinatorConfig, lanes: Sequence[tuple[str, str]]
    ) -> Pose2D:
        places = config.roadmap.places
        if entry.home:
            return places[entry.home]
        homes = (places[one.home] for one in config.vehicles.values() if one.home)
        taken = [*homes, *(body.pose for body in self._terrain.bodies.values())]
        exits = Counter(name for ends in lanes for name in ends)
        for name in sorted(exits, key=exits.__getitem__):
            if all(separation(places[name], at) > FREE_M for at in taken):
                return places[name]
        raise ConfigurationError(f'no place is free for {entry.name} to start at; give it a home')


def _for_each(act: Callable[[RobotId], None], names: Iterable[RobotId]) -> None:
    for name in names:
        act(name)


def _driving_lanes(config: CoordinatorConfig) -> list[tuple[str, str]]:
    places = config.roadmap.places
    return [
        (a, b)
        for a, b in sorted(config.roadmap.lanes)
        if places[a].level == places[b].level
        and not {(a, b), (b, a)} & config.walking_only
        and not (config.zones.at(places[a]) or config.zones.at(places[b]))
    ]


def identity_of(
    section: Vda5050Entry, entry: VehicleEntry, layout: Layout, start: Pose2D
) -> Identity:
    """A vehicle that is set up for its site and its team file."""
    map_id = layout.map_id(entry.home, start, entry.maps) or DEFAULT_MAP
    return Identity(section.topic_of(entry), entry.version, map_id, layout.node_id(entry.home))


def traits_of(entry: VehicleEntry) -> VehicleTraits:
    """A vehicle that is as the team file describes it."""
    usual, dialect = VehicleTraits(), entry.dialect or Dialect()
    habits = Habits(
        instant_key='actions' if dialect.instant_key == 'both' else dialect.instant_key,
        pause_types=(dialect.name_of(START_PAUSE), dialect.name_of(STOP_PAUSE)),
        charges_by_contact=not entry.config().stops_charging,
    )
    return replace(
        usual,
        habits=habits,
        speed=entry.speed or usual.speed,
        radius_m=entry.radius_m or usual.radius_m,
        payload_kg=entry.quantities.get('payload_kg', usual.payload_kg),
        actions=tuple(dict.fromkeys((*usual.actions, *(entry.actions or {}).values()))),
    )
