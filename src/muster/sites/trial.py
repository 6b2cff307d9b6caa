# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Makes a team and a scenario for a site, so that a first try needs no YAML.

The result is three ordinary files, which a user can copy and edit. The same site, counts and seed
give the same files.
"""

from __future__ import annotations

import itertools
import math
import random
from collections import Counter
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from pathlib import Path
from typing import Any

import numpy as np
import yaml

from muster.core.types import ConfigurationError, Pose2D, separation
from muster.runtime.files.floor import BODY_M, floor_of
from muster.runtime.files.world_file import DOCK, PARKING, WAYPOINT, Parcel, Place, World
from muster.sites.connectivity import connected_places
from muster.sites.writing import world_text, write_files

SPEED = 0.5
"""[m/s] of a simulated G1, stops and turns included."""
ROOM_M = BODY_M + 0.05
APART_M = 1.2
"""[m] between two robots' starts."""
DOORWAY_M = 1.0
"""[m] from a door within which nobody is to stand."""
PASSING_M = 1.2
"""[m] of clearance with which others can walk around a robot that stands."""
FEWEST_GOALS = 2
BESIDE_M = (2.5, 4.0)
"""[m] from a place at which places are added to a site that has too few."""
SKILLS = {
    'go_to': {'requires': ['walk'], 'stops': [1, 8]},
    'inspect': {'requires': ['walk', 'camera'], 'duration_s': 3.0, 'power_w': 10.0},
    'hold': {'requires': ['walk'], 'duration_s': 10.0},
    'carry_parcel': {'requires': ['walk', 'arms'], 'stops': [2, 2], 'duration_s': 4.0},
    'charge': {'requires': ['walk']},
}


@dataclass(frozen=True)
class Trial:
    """The files that were written."""

    team_file: Path
    scenario_file: Path


def write_trial(world: World, folder: Path, robots: int, tasks: int, seed: int) -> Trial:
    """Write world.yaml, team.yaml and scenario.yaml into a folder.

    Raises
    ------
    ConfigurationError
        if the site has too few places with room for a robot, or the files cannot be written.
    """
    rng = random.Random(seed)
    spots = _spots(world, rng)
    if len(spots) < robots + FEWEST_GOALS:
        world = _with_more_places(world, robots + FEWEST_GOALS - len(spots))
        spots = _spots(world, rng)
    starts = _starts(world, spots, robots)
    goals = _goals(world, [name for name in spots if name not in starts] or spots, 2 * tasks)
    arrivals, parcels = _tasks(world, goals, tasks)
    world = world.model_copy(update={'parcels': (*world.parcels, *parcels)})
    team = {
        'team': 'site',
        'world': './world.yaml',
        'robots': [_robot(world, number, name) for number, name in enumerate(starts, start=1)],
        'skills': SKILLS,
        'motion': _motion(world, starts[0], goals),
        'coordination': {'timing': 'wifi'},
    }
    kill = {'at': 8, 'target': 'random', 'failure': 'process_kill', 'while_working': True}
    scenario = {
        'title': f'{world.name}: {robots} robots, {tasks} tasks',
        'team': './team.yaml',
        'time_limit_s': _time_limit_s(world, starts[0], goals, tasks / robots),
        'tasks': arrivals,
        # Two of three robots are a majority; one of two is not.
        'faults': [{**kill, 'restart_after_s': 12}] if robots >= 3 else [],
    }
    texts = {'world': world_text(world), 'team': _text(team), 'scenario': _text(scenario)}
    write_files({folder / f'{name}.yaml': text.encode() for name, text in texts.items()})
    return Trial(folder / 'team.yaml', folder / 'scenario.yaml')


def standing_places(
    world: World, count: int, taken: Sequence[Pose2D], purpose: str
) -> tuple[World, list[str]]:
    """Places with room for a robot, apart from each other and from `taken`, in a world that has
    gained some if it had too few. Without room, ConfigurationError names the `purpose`."""
    for missing in (0, count):
        world = _with_more_places(world, missing) if missing else world
        found: list[str] = []
        poses = list(taken)
        spots = _spots(world, random.Random(0))
        for name in sorted(spots, key=lambda one: world.places[one].kind != PARKING):
            at = world.pose_of(name)
            if all(separation(at, other) >= APART_M for other in poses):
                found.append(name)
                poses.append(at)
            if len(found) == count:
                return world, found
    raise ConfigurationError(
        f'{world.name} has room for {len(found)} {purpose}, not for {count}: ask for fewer, or '
        'add places to the site'
    )


def _spots(world: World, rng: random.Random) -> list[str]:
    """Connected places where a robot can stand, shuffled; those that block nobody come first."""
    names, zones = connected_places(world), world.one_at_a_time()
    doors = [world.door_pose(door) for door in world.doors]
    neighbours = Counter(name for ends in {frozenset(one) for one in world.lanes} for name in ends)
    in_the_way: dict[str, bool] = {}
    for level in world.levels or ('',):
        poses = {name: at for name in names if (at := world.pose_of(name)).level == level}
        points = np.array([(at.x, at.y) for at in poses.values()]).reshape(-1, 2)
        room = floor_of(world, level).clearance(points) if poses else ()
        for (name, at), metres in zip(poses.items(), room, strict=True):
            is_in_doorway = any(separation(at, door) < DOORWAY_M for door in doors)
            if metres >= ROOM_M and not is_in_doorway and not zones.at(at):
                in_the_way[name] = neighbours[name] > 1 and metres < PASSING_M
    spots = list(in_the_way)
    rng.shuffle(spots)
    return sorted(spots, key=in_the_way.__getitem__)


def _with_more_places(world: World, count: int) -> World:
    """The world with up to so many more places on free floor, each on a lane of its own."""
    places, lanes, zones = dict(world.places), list(world.lanes), world.one_at_a_time()
    taken = [world.pose_of(name) for name in places]
    for metres, eighth, name in itertools.product(BESIDE_M, range(8), connected_places(world)):
        at, angle = world.pose_of(name), eighth * math.tau / 8
        x, y = round(at.x + metres * math.cos(angle), 2), round(at.y + metres * math.sin(angle), 2)
        spot, floor = Pose2D(x, y, 0.0, at.level), floor_of(world, at.level)
        is_apart = all(separation(spot, other) >= APART_M for other in taken)
        has_room = floor.room_at(spot) >= ROOM_M and floor.is_clear(at, spot)
        if (
            len(places) < len(world.places) + count
            and is_apart
            and has_room
            and not zones.at(spot)
        ):
            added = f'trial_place_{len(places) + 1}'
            places[added] = Place(x=x, y=y, level=at.level)
            lanes.append((name, added))
            taken.append(spot)
    return world.model_copy(update={'places': places, 'lanes': tuple(lanes)})


def _starts(world: World, spots: Sequence[str], robots: int) -> list[str]:
    """Parking spots and docks first."""
    starts: list[str] = []
    for name in sorted(spots, key=lambda one: world.places[one].kind not in (PARKING, DOCK)):
        at = world.pose_of(name)
        if all(separation(at, world.pose_of(other)) >= APART_M for other in starts):
            starts.append(name)
        if len(starts) == robots:
            return starts
    raise ConfigurationError(
        f'{world.name} has room for {len(starts)} robots at connected places outside doors and '
        f'zones, not for {robots}: lower --robots, or see what `muster check` says of the site'
    )


def _goals(world: World, spots: Sequence[str], count: int) -> list[str]:
    """Named places before waypoints, from one level after the other."""
    free = [name for name in spots if world.places[name].kind != DOCK] or list(spots)
    by_level: dict[str, list[str]] = {}
    for name in sorted(free, key=lambda one: world.places[one].kind == WAYPOINT):
        by_level.setdefault(world.pose_of(name).level, []).append(name)
    rounds = zip(*(itertools.cycle(by_level[level]) for level in sorted(by_level)), strict=True)
    return list(itertools.islice(itertools.chain.from_iterable(rounds), count))


def _tasks(
    world: World, goals: Sequence[str], count: int
) -> tuple[list[dict[str, Any]], list[Parcel]]:
    """Inspections and visits; every fourth task is a delivery, from a place of its own."""
    arrivals, parcels = [], []
    taken = {parcel.place for parcel in world.parcels}
    sources: Iterator[str] = (name for name in goals[count:] if name not in taken)
    for number, goal in enumerate(goals[:count], start=1):
        task: dict[str, Any] = {'kind': 'inspect' if number % 2 else 'go_to', 'stops': [goal]}
        source = next(sources, goal) if number % 4 == 0 else goal
        if separation(world.pose_of(source), world.pose_of(goal)) > 2 * APART_M:
            taken |= {source, goal}
            parcels.append(Parcel(name=f'trial_parcel_{number}', place=source))
            named = {'parcel': parcels[-1].name}
            task = {'kind': 'carry_parcel', 'stops': [source, goal], 'parameters': named}
        arrivals.append({'name': f'task-{number}', 'at': number, **task})
    return arrivals, parcels


def _robot(world: World, number: int, place: str) -> dict[str, Any]:
    at = world.pose_of(place)
    return {
        'name': f'g1_{number}',
        'start': [at.x, at.y, at.yaw],
        **({'level': at.level} if at.level else {}),
        'capabilities': ['walk', 'camera', 'arms'],
    }


def _farthest_m(world: World, start: str, goals: Sequence[str]) -> float:
    """[m] of the longest round trip from one place to some goals."""
    roadmap, origin = world.roadmap(), world.pose_of(start)
    poses: list[Pose2D] = [world.pose_of(name) for name in list(dict.fromkeys(goals))[:50]]
    return max(roadmap.distance(origin, at) + roadmap.distance(at, origin) for at in poses)


def _motion(world: World, start: str, goals: Sequence[str]) -> dict[str, float]:
    """A G1's; on a site too large for its battery, with one that lasts for four round trips."""
    battery_j = max(1.5e6, 4 * _farthest_m(world, start, goals) / SPEED * 265.0)
    docks = {'charge_w': 1000.0} if world.docks() else {}
    watts = {'idle_w': 145.0, 'walking_w': 265.0}
    return {'speed': SPEED, 'battery_j': float(round(battery_j)), **watts, **docks}


def _time_limit_s(world: World, start: str, goals: Sequence[str], share: float) -> int:
    """Generous: it only ends a run that is stuck."""
    trip_s = _farthest_m(world, start, goals) / SPEED + 30.0
    return round(120.0 + trip_s * (2 * math.ceil(share) + 2))


def _text(document: dict[str, Any]) -> str:
    return yaml.safe_dump(document, sort_keys=False, allow_unicode=True, default_flow_style=None)
