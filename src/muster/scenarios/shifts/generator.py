# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Draws a shift from a seed: a site, a team, a subset of all features, work and trouble."""

from __future__ import annotations

import json
import math
import random
from collections.abc import Iterator, Sequence
from typing import Any

import msgspec

from muster.core.operations.table import OPERATIONS
from muster.core.types import CONFIRM, MISSION, Pose2D, Step, Stop, TaskSpec, separation
from muster.core.vehicles.config import VEHICLE
from muster.runtime.files.world_file import DOCK, EVACUATION
from muster.scenarios.shifts import dispatch_generator, load_generator, radio_generator
from muster.scenarios.shifts.measuring import MEASURE
from muster.scenarios.shifts.requests import Subjects, draw_arguments
from muster.scenarios.shifts.shift import Event, Happening, Moment, Shift
from muster.simulation.clock import NODE_TIME_S
from muster.simulation.floors.generator import Site
from muster.simulation.floors.rule_generator import equipment, with_rules
from muster.simulation.injector import middle
from muster.simulation.vehicles import faults
from muster.simulation.vehicles.fleet import VehicleSetup
from muster.simulation.vehicles.generator import LEVEL, draw_mixed_site, home_of, with_habits

FEATURES = (
    *('absent member', 'witness', 'neighbours', 'pose error', 'sizes', 'charging', 'learning'),
    *('rules', 'evacuation places', 'vehicles', 'help', 'tools'),
    *('parcels', 'missions', 'coalitions', 'pairs', 'priorities', 'named robots'),
    *('falls', 'kills', 'defects', 'network', 'spill', 'power cut', 'carried', 'drill', 'stops'),
    *('crates', 'door', 'building faults', 'slow lift', 'measuring', 'dismissal', 'wifi', 'fast'),
    *radio_generator.SHARES,
    *load_generator.FEATURES,
    *dispatch_generator.SHARES,
)
SHARE = 0.3
"""Of the runs that have each feature."""
SHARES = {
    **radio_generator.SHARES,
    **dispatch_generator.SHARES,
    'parcels': 0.5,
    'missions': 0.5,
    'falls': 0.5,
    'kills': 0.5,
    'dismissal': 0.1,
    'wifi': 0.8,
    'fast': 0.8,
}
"""Features with another share. The last two also give more tasks for a run's processor time."""
LOW_BATTERY = (0.12, 0.2)
"""Most robots of a shift with charging need a dock at once, while the faults strike."""
FAST_M_S = 1.0
BACKLOG = 200
SLOW_LIFT_S = (30.0, 60.0)
TEAM_SIZES = (2, 2, 3, 3, 3, 3, 4, 4, 4, 5, 5, 6)
SITE_DRAWS = (1, 4, 4)
"""The smallest of so many sites is taken, because long walks make a run costly."""
LEAST_FOR_SQUADS = 4
OPERATOR_S = ((5.0, 15.0), (5.0, 15.0), (5.0, 15.0, 150.0))
MOST_REQUESTS = 4
LONG_LANE_M = 3.0
"""[m] of the shortest lane that has room for crates or a door between its places."""
DOOR_M = 4.0
CART, TOOL, BEAM = 'cart_1', 'lamp', 'beam'
FAILURES = {
    'falls': ('torque_loss',),
    'kills': ('process_kill', 'process_pause'),
    'defects': ('sensor_dropout', 'camera_blackout'),
    'network': ('partition', 'message_loss'),
}
STRIKES = (Happening.FAILURE, Happening.POWER_CUT, Happening.CARRIED)
STOPS = ('estop', 'evacuate')
MOMENTS = {
    'parcels': Moment.CARRIES,
    'missions': Moment.IS_IN_LATER_STEP,
    'pairs': Moment.CARRIES_IN_PAIR,
    'charging': Moment.CHARGES,
    'lift': Moment.IS_IN_LIFT,
}
"""The moments at which faults strike in a shift that has each feature."""


def draw_shift(seed: int, robots: int | None, seconds: float) -> Shift:
    """The shift that a seed stands for."""

    def stream(name: str) -> random.Random:
        return random.Random(f'{seed}/shift/{name}')

    features = tuple(x for x in FEATURES if stream(x).random() < SHARES.get(x, SHARE))
    if 'pairs' in features:  # A pair with a load enters no marked area.
        features = tuple(one for one in features if one != 'marks')
    count = robots or stream('robots').choice(TEAM_SIZES)
    homes, spare = [home_of(CART)] * ('vehicles' in features), 'evacuation places' in features
    draws = range(stream('extent').choice(SITE_DRAWS))
    sites = (draw_mixed_site(stream(f'site {n}'), count + 3 * spare, homes) for n in draws)
    site = min(sites, key=lambda one: len(one.world.places))
    if 'rules' in features:
        site = with_rules(stream('rules'), site, seconds)
    world = site.world.model_dump(mode='json', exclude_defaults=True)
    if 'evacuation places' in features:
        _mark_places(world, site, count)
    if 'pairs' in features:
        beam = {'name': BEAM, 'size': [1.6, 0.12, 0.12], 'carriers': 2}
        world['parcels'] = [{**beam, 'place': _halls(site)[0]}]
    if 'door' in features and (corridors := _corridors(site)):
        door = {'name': 'gate', 'lane': stream('gate').choice(corridors), 'width': DOOR_M}
        world['doors'] = [{**door, 'automatic': True, 'has_controller': True}]
    for lift in world.get('lifts', {}).values() if 'slow lift' in features else ():
        lift['wait_s'] = stream('lift').choice(SLOW_LIFT_S)
    if 'marks' in features:
        radio_generator.mark(stream('marked'), world, site, _long_lanes(site))
    has_squads = count >= LEAST_FOR_SQUADS and stream('squads').random() < SHARE
    team = _team(stream('team'), seed, site, count, features, 1 + has_squads)
    dispatch_generator.configure(stream('dispatch'), features, team)
    work = _Work(stream('work'), site, team, features)
    events = [*work.first_orders(), *_troubles(stream('trouble'), work, seconds)]
    events += radio_generator.radio_troubles(
        stream('radio'), features, work.robots, _long_lanes(site), work.moments, seconds
    )
    events += load_generator.load_troubles(
        stream('loads'), features, work.robots, site.stations, seconds
    )
    vehicles = {}
    if 'vehicles' in features:
        vehicles[CART], dialect = with_habits(stream('habits'), VehicleSetup())
        team['vda5050']['vehicles'][0]['dialect'] = dialect
        events += _vehicle_faults(stream('vehicle faults'), seconds)
    names = [one['name'] for one in team['robots']]
    is_one_off = 'absent member' in features and count > 2 + 3 * has_squads
    return Shift(
        seed=seed,
        seconds=seconds,
        world=world,
        team=team,
        events=tuple(sorted(events, key=lambda one: one.at)),
        features=(*features, *sorted(site.features), *['squads'] * has_squads),
        sensors={
            'only_odometry': 'neighbours' not in features,
            **({'pose_error_m': 0.05, 'pose_lag_s': 0.1} if 'pose error' in features else {}),
        },
        handling=load_generator.draw_handling(stream('handling'), features),
        switched_off=tuple(stream('off').sample(names, int(is_one_off))),
        vehicles=vehicles,
        operator_s=stream('operator').choice(OPERATOR_S),
        backlog=tuple(msgspec.to_builtins(work.task()) for _ in range(BACKLOG)),
        open_tasks=count // 2 if 'light load' in features else 0,
    )


def _halls(site: Site) -> list[str]:
    """The places in the middle of the halls on the ground. Each hall has a dock."""
    world = site.world
    middles = (a for a, b in world.lanes if world.places[b].kind == DOCK)
    return [name for name in middles if world.pose_of(name).level == LEVEL]


def _long_lanes(site: Site) -> list[tuple[str, str]]:
    world = site.world
    return [
        (a, b) for a, b in world.lanes if separation(*map(world.pose_of, (a, b))) >= LONG_LANE_M
    ]


def _corridors(site: Site) -> list[tuple[str, str]]:
    """The long lanes with a wall on each side of their middle, where a door closes the way."""
    world, found = site.world, []
    for a, b in _long_lanes(site):
        at = middle(world.pose_of(a), world.pose_of(b))
        x, y = -DOOR_M / 2 * math.sin(at.yaw), DOOR_M / 2 * math.cos(at.yaw)
        sides = (Pose2D(at.x + sign * x, at.y + sign * y, 0.0, at.level) for sign in (1, -1))
        if not any(world.is_clear(at, side, 0.0) for side in sides):
            found.append((a, b))
    return found


def _mark_places(world: dict[str, Any], site: Site, robots: int) -> None:
    """Turn the spare starts into evacuation places, each with a lane from the nearest place."""
    poses = {name: site.world.pose_of(name) for name in site.world.places}
    for number, at in enumerate(site.starts[robots:]):
        name = f'assembly_{number + 1}'
        near = (x for x in poses if poses[x].level == at.level and poses[x].x != at.x)
        hall = min(near, key=lambda x: abs(complex(poses[x].x - at.x, poses[x].y - at.y)))
        if site.world.is_clear(poses[hall], at, 0.4):
            world['places'][name] = {'x': at.x, 'y': at.y, 'level': at.level, 'kind': EVACUATION}
            world['lanes'].append([hall, name])


def _team(
    rng: random.Random, seed: int, site: Site, count: int, features: Sequence[str], squads: int
) -> dict[str, Any]:
    entries = []
    for number, at in enumerate(site.starts[:count]):
        entry: dict[str, Any] = {'capabilities': ['walk']}
        entry |= equipment(seed, number) if 'rules' in features else {}
        entry['capabilities'] = [*entry['capabilities'], 'camera', *['arms'] * (number % 3 != 1)]
        if 'sizes' in features:
            entry['body'] = {'radius_m': rng.choice((0.2, 0.25, 0.3))}
        if 'charging' in features:
            entry['battery'] = round(rng.uniform(*LOW_BATTERY), 2)
        squad = f'squad_{number * squads // count + 1}'
        start = [round(value, 3) for value in (at.x, at.y, at.yaw)]
        entries.append({'name': f'robot_{number + 1}', 'squad': squad, 'start': start, **entry})
    arms = {'requires': ['walk', 'arms'], 'duration_s': 2.0}
    team: dict[str, Any] = {
        'team': 'simulated',
        'world': 'world.yaml',
        'robots': entries,
        'learning': 'learning' in features,
        'skills': {
            'go_to': {'stops': [1, 2]},
            'inspect': {'requires': ['camera'], 'tools': [TOOL] * ('tools' in features)},
            'hold': {},
            MEASURE: {'stops': [1, 1]},
            'charge': {},
            'carry_parcel': {**arms, 'stops': [2, 2]},
            'carry_together': {'stops': [2, 2]},
            'pick': {**arms, 'stops': [1, 1]},
            'drop': {**arms, 'stops': [0, 1]},
        },
        'tools': [TOOL] * ('tools' in features),
        'motion': {'battery_j': 5e5, 'charge_w': 1.5e4, 'charge_below': 0.25},
    }
    if 'wifi' in features:
        team['coordination'] = {'timing': 'wifi'}
    if 'retreat' in features:
        team.setdefault('coordination', {})['retreat_m'] = radio_generator.RETREAT_M
    if 'fast' in features:
        team['motion']['speed'] = FAST_M_S
    if 'witness' in features:
        team['witnesses'] = [{'name': 'witness_1', 'squad': 'squad_1'}]
    if 'help' in features:
        team['help'] = {'when': ['stuck', 'fallen', 'out_of_retries']}
    if 'vehicles' in features:
        names = {'name': CART, 'manufacturer': 'simulated', 'serial_number': CART}
        cart = {**names, 'control': 'command', 'home': home_of(CART), 'charger': home_of(CART)}
        team['vda5050'] = {'broker': {'host': 'localhost'}, 'vehicles': [cart]}
    return team


class _Work:
    """Draws the tasks that a team's features allow."""

    def __init__(
        self, rng: random.Random, site: Site, team: dict[str, Any], features: Sequence[str]
    ) -> None:
        self.site, self.features = site, features
        self.robots = [one['name'] for one in team['robots']]
        self.squads = sorted({one['squad'] for one in team['robots']})
        special = [x for name, x in MOMENTS.items() if name in (*features, *site.features)]
        self.moments = [Moment.WALKS, Moment.LEADS, *special, *special]
        self._rng = rng

    def first_orders(self) -> Iterator[Event]:
        if 'pairs' in self.features:
            beam = TaskSpec(
                kind='carry_together',
                stops=tuple(Stop(place=one) for one in _halls(self.site)[:2]),
                robots_needed=2,
                parameters=json.dumps({'parcel': BEAM}),
            )
            yield Event(1.0, Happening.ORDER, {'spec': msgspec.to_builtins(beam)})

    def task(self) -> TaskSpec:
        rng, has = self._rng, self.features.__contains__
        a, b = (Stop(place=one) for one in rng.sample(self.site.stations, 2))
        kinds = [
            TaskSpec(
                kind='go_to', stops=(a,), robot=rng.choice(self.robots) * has('named robots')
            ),
            TaskSpec(kind='inspect', stops=(a,), duration_s=rng.choice((3.0, 20.0))),
        ]
        if has('measuring'):
            kinds.append(TaskSpec(kind=MEASURE, stops=(a,), duration_s=rng.choice((10.0, 60.0))))
        if has('parcels'):
            kinds.append(TaskSpec(kind='carry_parcel', stops=(a, b)))
        if has('missions'):
            steps = (
                Step(kind='pick', stops=(a,)),
                Step(kind=CONFIRM),
                Step(kind='drop', stops=(b,)),
            )
            kinds.append(TaskSpec(kind=MISSION, steps=rng.choice((steps, steps[::2]))))
        if has('coalitions'):
            kinds.append(TaskSpec(kind='go_to', stops=(a,), robots_needed=2))
        if has('vehicles') and self.site.world.pose_of(a.place).level == LEVEL:
            kinds.append(TaskSpec(kind='go_to', stops=(a,), capabilities=(VEHICLE,)))
        spec = rng.choice(kinds)
        if has('priorities'):
            deadline_s = rng.choice((0.0, 0.0, 100.0))
            spec = msgspec.structs.replace(
                spec,
                priority=rng.choice((10, 100, 255)),
                earliest_start_s=rng.choice((0.0, 0.0, 40.0)),
                deadline_s=deadline_s,
                deadline_is_soft=bool(deadline_s),
            )
        return spec


def _vehicle_faults(rng: random.Random, seconds: float) -> Iterator[Event]:
    """A trouble without an end lasts until the operator comes."""
    for _ in range(rng.randint(0, 2)):
        at, lasts_s = round(rng.uniform(2.0, seconds), 1), rng.choice((4.0, 25.0))
        kind = rng.choice((*faults.ORDER_TROUBLES, faults.FATAL_ERROR, faults.OWN_ESTOP))
        drawn: tuple[faults.FleetFault, ...] = (
            faults.BrokerOutage(at, lasts_s),
            faults.BrokerCut(at, lasts_s, (CART,)),
            faults.VehicleTrouble(at, lasts_s, CART, kind),
            faults.VehicleTrouble(at, 0.0, CART, kind),
        )
        yield Event(at, Happening.VEHICLE_FAULT, msgspec.to_builtins(rng.choice(drawn)))


def _troubles(rng: random.Random, work: _Work, seconds: float) -> Iterator[Event]:
    def event(kind: Happening, operation: str = '', **arguments: Any) -> Event:
        at, is_fault = round(rng.uniform(2.0, seconds), 1), kind in STRIKES or operation in STOPS
        return Event(at, kind, arguments, operation, rng.choice(moments) if is_fault else None)

    features, robots, moments = work.features, work.robots, work.moments
    for feature in filter(FAILURES.__contains__, features):
        failure = rng.choice(FAILURES[feature])
        heals = feature == 'network' or rng.random() < 0.3
        duration_s = rng.choice((4.0, 25.0)) if heals and failure != 'process_kill' else 0.0
        yield event(
            Happening.FAILURE, robot=rng.choice(robots), failure=failure, duration_s=duration_s
        )
    if 'spill' in features:
        yield event(Happening.SPILL, place=rng.choice(sorted(work.site.world.places)))
    if 'power cut' in features:
        yield event(Happening.POWER_CUT, seconds=rng.choice((2.0, 15.0)))
    if 'carried' in features:
        yield event(Happening.CARRIED, robot=rng.choice(robots))
    if 'drill' in features:
        yield event(Happening.REQUEST, 'evacuate')
    if 'stops' in features:
        yield event(Happening.REQUEST, 'estop', robot=rng.choice(robots))
    if 'dismissal' in features:
        yield event(Happening.REQUEST, 'leave', robot=rng.choice(robots))
    lanes = [(a, b) for a, b in work.site.world.lanes]
    subjects = Subjects(robots, work.squads, lanes, work.task, NODE_TIME_S + seconds)
    # A shutdown stops work without an alert, so the shift's operator would never end it.
    for name in rng.choices(
        sorted(OPERATIONS.keys() - {'shutdown'}), k=rng.randint(0, MOST_REQUESTS)
    ):
        yield event(Happening.REQUEST, name, **draw_arguments(rng, OPERATIONS[name], subjects))
    if 'crates' in features and (long := _long_lanes(work.site)):
        yield event(Happening.CRATES, lane=rng.choice(long))
    if 'building faults' in features:
        yield event(Happening.BUILDING_FAULT, lift=rng.choice(('', *work.site.world.lifts)))
