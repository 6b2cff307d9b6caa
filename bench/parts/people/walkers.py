# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""The people of the benchmark: moved by ORCA (pyrvo), or replayed from a recording.

They use nothing of muster but the world's geometry, so they are the same for every version.
"""

from __future__ import annotations

import cmath
import math
import random
from bisect import bisect_right
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any, NamedTuple, Protocol

import numpy as np
from parts.people.recordings import GAP_S, read_walks
from scipy.sparse.csgraph import shortest_path

from muster.runtime.files.world_file import World

STEP_S = 0.1
RADIUS_M, ROBOT_M = 0.25, 0.35
"""Of a person, and of a robot with the room that a person leaves it."""
SPEED, TOP_SPEED = 1.2, 1.4
WORKS_S = 15.0
"""[s] for which a person stands at each place."""
PLACES = 4
PATIENCE_S, PROGRESS_M = 5.0, 0.5
"""A person who has not come this much nearer to the goal in this time squeezes past."""
SQUEEZE_M = 1.5
AT_M, TAKEN_M, BESIDE_M = 0.2, 0.6, 1.0
"""A person works at a place, or beside it if somebody else has taken it."""
KEEPS_RIGHT = cmath.rect(1.0, -0.03)
"""Turns the preferred velocity, since ORCA cannot resolve an exactly head-on meeting."""


class Mover(NamedTuple):
    """A robot or a person, in the map."""

    at: complex
    velocity: complex


class Crowd(Protocol):
    def step(self, robots: Sequence[Mover]) -> dict[str, Mover]:
        """Advance by `STEP_S`. Returns everybody who is on the floor, by name."""
        ...


class Ways:
    """The shortest ways along a world's lanes."""

    def __init__(self, world: World) -> None:
        self.names = list(world.places)
        self.points = np.array([complex(at.x, at.y) for at in map(world.pose_of, self.names)])
        lengths = np.zeros((len(self.names), len(self.names)))
        for lane in world.lanes:
            a, b = map(self.names.index, lane[:2])
            lengths[a, b] = abs(self.points[a] - self.points[b])
        self.metres = shortest_path(lengths, directed=False)


class Pedestrian:
    """Walks round a list of places, and works at each. Has an ORCA simulator of its own, in which
    it is agent 0, so that whom it heeds does not change whom the others heed."""

    def __init__(
        self, world: World, ways: Ways, places: Sequence[str], heeds_robots: bool, starts_s: float
    ) -> None:
        self.trips_s: list[float] = []
        """The duration of each finished walk."""
        self.squeezes = 0
        self._ways, self._heeds_robots = ways, heeds_robots
        self._places = [ways.names.index(name) for name in places]
        self._spot = complex(ways.points[self._places[0]])
        self.state = Mover(self._spot, 0j)
        self._orca = _simulator(world)
        self._works_s = starts_s
        self.walked_s = 0.0
        """Of the walk that is under way."""
        self._mark = (math.inf, 0.0)
        """The metres left and the time of the walk, at the last progress."""
        self._squeezes_until_m = math.inf
        self._onward_m = math.inf
        """From the place that the person heads for, to the goal."""

    def step(self, people: Sequence[Mover], robots: Sequence[Mover]) -> None:
        here = self.state.at
        if self._works_s > 0.0:
            self._works_s -= STEP_S
            self._move(self._spot - here, people, ())
            return
        goal = self._places[(len(self.trips_s) + 1) % len(self._places)]
        target, left_m = self._target(goal)
        self.walked_s += STEP_S
        is_taken = any(abs(x.at - self._ways.points[goal]) < TAKEN_M for x in (*people, *robots))
        if left_m < (BESIDE_M if is_taken else AT_M):
            self.trips_s.append(self.walked_s)
            self._works_s, self.walked_s, self._spot = WORKS_S, 0.0, here
            self._mark, self._squeezes_until_m = (math.inf, 0.0), math.inf
            self._onward_m = math.inf
            self._move(0j, people, ())
            return
        if left_m < self._mark[0] - PROGRESS_M:
            self._mark = (left_m, self.walked_s)
        elif self.walked_s - self._mark[1] > PATIENCE_S:
            self._mark, self._squeezes_until_m = (left_m, self.walked_s), left_m - SQUEEZE_M
            self.squeezes += 1
        if left_m <= self._squeezes_until_m:
            self._squeezes_until_m = math.inf
        wanted = cmath.rect(SPEED, cmath.phase(target - here)) * KEEPS_RIGHT
        if left_m > self._squeezes_until_m:
            self._move(wanted, (), ())
        else:
            self._move(wanted, people, robots if self._heeds_robots else ())

    def _target(self, goal: int) -> tuple[complex, float]:
        """The place in sight through which the goal is nearest, and the metres to the goal."""
        here, points = self.state.at, self._ways.points
        direct, onward = np.abs(points - here), self._ways.metres[goal]
        # Of places in a line, the farthest is taken.
        order = np.argsort(0.99 * direct + onward).tolist()
        # A person who grazes a corner does not turn back to an earlier place.
        ahead = [index for index in order if onward[index] <= self._onward_m]
        for room_m, places in ((0.8 * RADIUS_M, ahead), (0.0, ahead), (0.0, order)):
            for index in places:
                is_passed = direct[index] < AT_M and index != goal
                if not is_passed and self._orca.query_visibility(
                    _pair(here), _pair(points[index]), room_m
                ):
                    self._onward_m = onward[index]
                    return complex(points[index]), float(direct[index] + onward[index])
        return complex(points[direct.argmin()]), math.inf

    def _move(self, wanted: complex, people: Sequence[Mover], robots: Sequence[Mover]) -> None:
        orca = self._orca
        agents = [(x, RADIUS_M) for x in (self.state, *people)] + [(x, ROBOT_M) for x in robots]
        _place_agents(orca, agents)
        orca.set_agent_pref_velocity(0, _pair(wanted))
        orca.do_step()
        at = orca.get_agent_position(0)
        here, there = self.state.at, complex(at.x, at.y)
        self.state = Mover(there, (there - here) / STEP_S)


class OrcaCrowd:
    """People who each visit `PLACES` of the given places. Every third ignores robots."""

    def __init__(self, world: World, places: Sequence[str], count: int, seed: int) -> None:
        rng, ways, names = random.Random(f'people {seed}'), Ways(world), sorted(set(places))
        self.people = [
            Pedestrian(
                world,
                ways,
                rng.sample(names, min(PLACES, len(names))),
                heeds_robots=number % 3 != 0,
                starts_s=rng.uniform(0.0, WORKS_S),
            )
            for number in range(count)
        ]

    def step(self, robots: Sequence[Mover]) -> dict[str, Mover]:
        before = [one.state for one in self.people]
        for number, one in enumerate(self.people):
            one.step(before[:number] + before[number + 1 :], robots)
        return {f'person_{number}': one.state for number, one in enumerate(self.people)}


class RecordedCrowd:
    """Replays recorded walks, over and over."""

    def __init__(self, path: Path) -> None:
        tracks = read_walks(path)
        self._tracks = {name: (sorted(one), one) for name, one in tracks.items()}
        self._first_s = min(times[0] for times, _ in self._tracks.values())
        self._length_s = max(times[-1] for times, _ in self._tracks.values()) - self._first_s
        self._steps = 0

    def step(self, robots: Sequence[Mover]) -> dict[str, Mover]:
        self._steps += 1
        turn, into_s = divmod(self._steps * STEP_S, self._length_s)
        now, found = self._first_s + into_s, {}
        for name, (times, points) in self._tracks.items():
            index = bisect_right(times, now)
            if 0 < index < len(times) and times[index] - (then := times[index - 1]) <= GAP_S:
                velocity = (points[times[index]] - points[then]) / (times[index] - then)
                found[f'{name} {turn:.0f}'] = Mover(
                    points[then] + velocity * (now - then), velocity
                )
        return found


def _pair(point: complex) -> tuple[float, float]:
    return float(point.real), float(point.imag)


def _place_agents(orca: Any, agents: Sequence[tuple[Mover, float]]) -> None:
    """Give a simulator these agents and radii, and move its other agents out of range.

    `clear_agents` cannot be used: in pyrvo 0.4.3, the search tree goes on using the freed agents.
    """
    for number in range(max(len(agents), orca.get_num_agents())):
        if number == orca.get_num_agents():
            # Range [m], neighbours, and the horizons [s] for agents and for obstacles.
            orca.add_agent((0.0, 0.0), 5.0, 10, 2.0, 0.3, RADIUS_M, TOP_SPEED, (0.0, 0.0))
        unused = Mover(agents[0][0].at + 100.0 * number, 0j), RADIUS_M
        one, radius_m = agents[number] if number < len(agents) else unused
        orca.set_agent_position(number, _pair(one.at))
        orca.set_agent_velocity(number, _pair(one.velocity))
        orca.set_agent_radius(number, radius_m)


def _simulator(world: World) -> Any:
    import pyrvo

    if world.maps or world.levels:
        raise SystemExit('pyrvo needs one level of boxes and walls; give recorded walks instead')
    orca = pyrvo.RVOSimulator()
    orca.set_time_step(STEP_S)
    for polygon in _polygons(world):
        orca.add_obstacle([_pair(corner) for corner in polygon])
    orca.process_obstacles()
    return orca


def _polygons(world: World) -> Iterator[list[complex]]:
    """Solids run counter-clockwise, and the edge of the floor clockwise, as RVO2 requires."""
    x0, y0, x1, y1 = world.bounds
    yield [complex(x0, y0), complex(x0, y1), complex(x1, y1), complex(x1, y0)]
    solids = [(complex(*box.center), *box.size[:2], box.yaw) for box in world.boxes]
    for wall in world.barriers():
        a, b = complex(*wall.start), complex(*wall.end)
        solids.append(
            ((a + b) / 2, abs(b - a) + wall.thickness, wall.thickness, cmath.phase(b - a))
        )
    for center, length, width, yaw in solids:
        corners = (complex(u * length, v * width) for u, v in ((-1, -1), (1, -1), (1, 1), (-1, 1)))
        yield [center + corner * cmath.rect(0.5, yaw) for corner in corners]
