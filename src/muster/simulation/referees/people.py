# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Checks I22 by true poses and velocities, and by the simulator's record of who was sensed.

A robot is to blame only if it has sensed the person for as long as it needs to stop, by its stated
reaction and deceleration. Then it must not

- move towards a person whom it touches, if they were in its way or walked steadily meanwhile;
- move towards a person within the field, if they were ahead of it or walked steadily meanwhile,
  unless it creeps and they stand;
- walk, or creep towards a person, within the separation, if they kept to the stated speed.

A steady walk is straight, or strays from its course as slowly as the manual allows.
A robot may creep away from somebody who stands. Its time to stop begins when they set off.
"""

from __future__ import annotations

import cmath
import itertools
import math
from collections import Counter, deque
from collections.abc import Iterable, Mapping, Sequence
from types import MappingProxyType
from typing import NamedTuple

import numpy as np

from muster.core.floor.config import FloorConfig
from muster.core.floor.people import CREEP_SPEED, PERSON_RADIUS_M, PeopleConfig
from muster.core.types import Pose2D, RobotId, separation
from muster.runtime.files.floor import floor_of
from muster.runtime.files.world_file import World
from muster.simulation.bodies.people_sensor import PERIOD_S, Seen
from muster.simulation.referees.checker import Checker, Report, Run
from muster.simulation.referees.exemptions import Exemption
from muster.simulation.referees.geometry import point_of, to_path
from muster.simulation.referees.rules import GRACE_S, JUMP_M, is_in_force, polygon_distance

WALKED_INTO, SEPARATION_BROKEN, FIELD_BROKEN = 'walked_into', 'separation_broken', 'field_broken'
STILL_SPEED = 0.03
"""[m/s] by which a true speed may exceed its limit."""
KEPT_S = 10.0
"""[s] of history, which is longer than any stop."""
ESTIMATES_S = 0.7
"""[s] before a stop begins, in which a robot learns how somebody moves."""
STEADY_M = 0.1
"""[m] by which a steady walk may differ from a straight line at one speed."""
STRAYS_SPEED = 0.2
"""[m/s] at which a steady walk may also leave the course that a robot has sensed."""
SENSED_AFTER_S = 0.2
"""[s] age of a detection from which a robot takes that course."""
STANDS_SPEED = 0.2
"""[m/s] below which a person stands."""
STEP_S = 0.2
"""[s] of walking that somebody who is placed anew may do at once."""
PARTED_M = 0.2
"""[m] beyond a limit at which an encounter has ended."""
HOLDS_UP_M = 2.5
"""[m] beyond the separation, within which a person may stop a robot."""
ON_ROUTE_M = 1.0
"""[m] beyond the separation, within which a person may keep a robot from a route or a stop."""
AISLE_M = 1.6
"""[m] of width below which a robot that works may shut a person in."""


class Motion(NamedTuple):
    """One robot at one moment."""

    pose: Pose2D
    velocity: complex
    """[m/s] in the map frame."""
    sensed: Seen
    """The people of whom it has been told."""
    separation_m: float
    scanned: Seen = MappingProxyType({})
    """The people whom its scanner has shown. It must not touch them, but need not know them."""


class _Moment(NamedTuple):
    at_s: float
    robots: Mapping[RobotId, Motion]
    people: Seen


class Encounters:
    """Judges the robots of one run, in any simulator. Each encounter counts once."""

    def __init__(
        self,
        bodies: Mapping[RobotId, FloorConfig],
        person_speed: float,
        report: Report,
        still_speed: float = STILL_SPEED,
        field_m: float = 0.0,
    ) -> None:
        self.counts = dict.fromkeys((WALKED_INTO, SEPARATION_BROKEN, FIELD_BROKEN), 0)
        self.nearest_m = math.inf
        """Between the centres of a person and a robot that was faster than it may creep."""
        self.exemptions: Counter[Exemption] = Counter()
        self._bodies, self._person_speed, self._report = bodies, person_speed, report
        self._still_speed, self._field_m = still_speed, field_m
        self._history: deque[_Moment] = deque()
        self._open: dict[tuple[RobotId, str], set[str | Exemption]] = {}
        """What has been counted for each encounter that has not ended."""

    def see(self, now_s: float, robots: Mapping[RobotId, Motion], people: Seen) -> None:
        """Take one look. The caller must not change the arguments afterwards."""
        self._history.append(_Moment(now_s, robots, people))
        while self._history[0].at_s < now_s - KEPT_S:
            self._history.popleft()
        before, self._open = self._open, {}
        for (robot, motion), (name, at) in itertools.product(robots.items(), people.items()):
            metres = separation(motion.pose, at)
            walks = abs(motion.velocity) > CREEP_SPEED + self._still_speed
            if walks:
                self.nearest_m = min(self.nearest_m, metres)
            touch_m = self._bodies[robot].radius_m + PERSON_RADIUS_M
            if metres > max(touch_m, motion.separation_m, self._field_m) + PARTED_M:
                continue
            self._open[robot, name] = before.get((robot, name), set())
            offset = point_of(at) - point_of(motion.pose)
            approaches = (motion.velocity * offset.conjugate()).real > self._still_speed * metres
            if metres < touch_m and approaches:
                self._judge(robot, name, WALKED_INTO, f'walks into {name}')
            text = f'moves at {abs(motion.velocity):.2f} m/s {metres:.2f} m from {name}'
            if metres < motion.separation_m and (walks or approaches):
                self._judge(robot, name, SEPARATION_BROKEN, text)
            if metres < self._field_m and approaches and (walks or not self._stood(robot, name)):
                self._judge(robot, name, FIELD_BROKEN, text)

    def _stood(self, robot: RobotId, name: str) -> bool:
        """Whether a person has stood so lately that a robot cannot have stopped since."""
        moments = [one for one in self._last_stop(robot, ESTIMATES_S) if name in one.people]
        return any(
            separation(a.people[name], b.people[name]) < STANDS_SPEED * (a.at_s - b.at_s)
            for a, b in itertools.pairwise(moments)
        )

    def _judge(self, robot: RobotId, name: str, kind: str, text: str) -> None:
        found, counted = self.excuse(robot, name, kind) or kind, self._open[robot, name]
        if found in counted:
            return
        counted.add(found)
        if isinstance(found, Exemption):
            self.exemptions[found] += 1
            return
        self.counts[kind] += 1
        at = self._history[-1].robots[robot].pose
        self._report(robot, f'{robot} {text} at ({at.x:.2f}, {at.y:.2f})')

    def excuse(self, robot: RobotId, name: str, kind: str) -> Exemption | None:
        """Return why a robot would not be to blame for a kind of breach at the last look."""
        stop, watched = self._last_stop(robot, 0.0), self._last_stop(robot, ESTIMATES_S)
        if kind == WALKED_INTO:
            stop, watched = ([_with_scanned(x, robot) for x in some] for some in (stop, watched))
        now, motions = stop[0], [one.robots[robot] for one in stop]
        is_carried = any(
            separation(a.pose, b.pose) > JUMP_M for a, b in itertools.pairwise(motions)
        )
        if is_carried or any(name not in one.people for one in stop):
            return Exemption.PERSON_PLACED
        if any(name not in one.sensed for one in motions):
            return Exemption.PERSON_HIDDEN
        creeps = all(abs(one.velocity) <= CREEP_SPEED + self._still_speed for one in motions)
        before = [one.robots[robot] for one in watched[len(stop) - 1 :]]
        if creeps and _stood_behind(before, motions[0], name):
            return Exemption.PERSON_STEPPED_IN
        decided_s = self._last_chance_s(robot, stop)
        if kind == WALKED_INTO:
            way = [motions[0].pose, motions[-1].pose]
            touch_m = self._bodies[robot].radius_m + PERSON_RADIUS_M
            is_in_way = all(to_path(one.sensed[name], way) < touch_m for one in motions)
            is_foreseen = is_in_way or _is_steady(watched, robot, name, decided_s)
            return None if is_foreseen else Exemption.PERSON_STEPPED_IN
        if kind == FIELD_BROKEN:
            is_foreseen = _was_ahead(motions, name, self._field_m) or _is_steady(
                watched, robot, name, decided_s
            )
            return None if is_foreseen else Exemption.PERSON_STEPPED_IN
        there = now.people[name]
        if any(
            separation(one.people[name], there)
            > self._person_speed * (now.at_s - one.at_s + STEP_S)
            for one in watched
            if name in one.people
        ):
            return Exemption.PERSON_TOO_FAST
        is_new = min(one.separation_m for one in motions) <= separation(motions[0].pose, there)
        return Exemption.SEPARATION_BEGAN if is_new else None

    def _last_chance_s(self, robot: RobotId, stop: Sequence[_Moment]) -> float:
        """Return the last time of a stop at which the robot had to decide on it. That is its
        beginning, unless the robot was slower then and has sped up since."""
        body, now_s = self._bodies[robot], stop[0].at_s
        for one in stop:
            speed = abs(one.robots[robot].velocity)
            if now_s - one.at_s >= body.reaction_s + speed / body.deceleration:
                return one.at_s
        return stop[-1].at_s

    def _last_stop(self, robot: RobotId, more_s: float) -> list[_Moment]:
        """Return the moments back to the last one from which a robot would be standing now, and
        for some time before that."""
        body, moments, speed, first_s = self._bodies[robot], [], 0.0, -math.inf
        for one in reversed(self._history):
            moments.append(one)
            speed = max(speed, abs(one.robots[robot].velocity))
            stop_s = body.reaction_s + speed / body.deceleration
            if moments[0].at_s - one.at_s >= stop_s:
                first_s = max(first_s, one.at_s - more_s)
            if one.at_s <= first_s:
                break
        return moments


class PeopleChecker(Checker):
    """Looks only at a team that has the section `people`."""

    def __init__(self, run: Run, report: Report) -> None:
        super().__init__(run, report)
        configs = {name: run.robots[name].config for name in self._bodies}
        self.config = next((one.people for one in configs.values()), None)
        sizes = {name: one.body or FloorConfig() for name, one in configs.items()}
        rule = self.config or PeopleConfig()
        self.encounters = Encounters(sizes, rule.speed, report, field_m=rule.field_m)
        stated = (self.config, *(area.people for area in run.terrain.world.areas.values()))
        self._widest_m = max((rule.field_m, *(one.separation_m for one in stated if one)))
        if self.config is not None:
            run.agenda.after(PERIOD_S, self._look)

    def separation_m(self, at: Pose2D) -> float:
        """Return the separation that applies at a pose now. That of an area is not checked once
        the site has changed."""
        run, team_m = self._run, self.config.separation_m if self.config else 0.0
        sites = run.ledger.duty.sites if run.terrain.world.areas else None
        if sites and sites.current.number > 1:
            return team_m
        return max(team_m, area_separation_m(run.terrain.world, at, run.node_time))

    def holds_up(self, route: Sequence[Pose2D], people: Iterable[Pose2D]) -> bool:
        """Whether one of some people may keep a robot from a route, which starts at the robot."""
        if self.config is None:
            return False
        near_m, sight_m = self._widest_m + HOLDS_UP_M, self.config.sight_m
        near_m = max(near_m, sight_m * self._run.ledger.duty.is_evacuating)
        return any(
            separation(at, route[0]) < near_m
            or to_path(at, route) < self._widest_m + ON_ROUTE_M
            or (separation(at, route[-1]) < sight_m and self._share_aisle(at, route[-1]))
            for at in people
        )

    def _share_aisle(self, a: Pose2D, b: Pose2D) -> bool:
        """Whether the straight line between two poses is open, and narrow all along."""
        line = np.linspace((a.x, a.y), (b.x, b.y))
        room = floor_of(self._run.terrain.world, a.level).clearance(line)
        return bool(room.min() > 0.0 and room.max() < AISLE_M / 2)

    def _look(self) -> None:
        run, sensor = self._run, self._run.terrain.people_sensor
        assert sensor is not None
        run.agenda.after(PERIOD_S, self._look)
        now, motions = run.agenda.now, {}
        for name, body in self._bodies.items():
            at, twist = body.pose, body.legs.velocity
            velocity = complex(twist.vx, twist.vy) * cmath.rect(1.0, at.yaw)
            sensed = sensor.read(name, now)[1] if run.terrain.shows_neighbours else {}
            scanned = {}
            if (camera := body.sensors.camera) is not None:
                sensed, scanned = camera.sensed, body.sensors.scanned_people(now - PERIOD_S * 2)
            motions[name] = Motion(at, velocity, sensed, self.separation_m(at), scanned)
        self.encounters.see(now, motions, dict(run.terrain.people))


def area_separation_m(world: World, at: Pose2D, now: float | None = None) -> float:
    """Return the separation of the areas around a pose. Without a team time [s], only permanent
    areas count."""
    found = [0.0]
    for area in world.areas.values():
        if area.people is None or at.level != world.level_of(area.level):
            continue
        is_binding = not (area.until or area.cron) or (
            now is not None and all(is_in_force(area, now + x) for x in (-GRACE_S, GRACE_S))
        )
        if is_binding and not polygon_distance(point_of(at), area.polygon):
            found.append(area.people.separation_m)
    return max(found)


def _with_scanned(moment: _Moment, robot: RobotId) -> _Moment:
    motion = moment.robots[robot]
    return moment._replace(
        robots={robot: motion._replace(sensed={**motion.scanned, **motion.sensed})}
    )


def _stood_behind(motions: Sequence[Motion], now: Motion, name: str) -> bool:
    """Whether a robot sensed a person standing on a spot from which it now moves away."""
    if any(name not in one.sensed for one in motions):
        return False
    points = [point_of(one.sensed[name]) for one in motions]
    is_behind = ((points[0] - point_of(now.pose)) * now.velocity.conjugate()).real < 0.0
    return is_behind and all(abs(at - points[0]) < STANDS_SPEED * ESTIMATES_S for at in points)


def _was_ahead(motions: Sequence[Motion], name: str, field_m: float) -> bool:
    """Whether a robot has sensed a person throughout where its present walk breaks the field."""
    here, velocity = point_of(motions[0].pose), motions[0].velocity
    offsets = (point_of(one.sensed[name]) - here for one in motions)
    return all(abs(at) < field_m and (at * velocity.conjugate()).real > 0.0 for at in offsets)


def _is_steady(moments: Sequence[_Moment], robot: RobotId, name: str, stop_at_s: float) -> bool:
    """Whether a robot has sensed a person throughout, who walked straight, or kept near the course
    that the robot knew when it had to begin its stop."""
    if any(name not in one.people or name not in one.robots[robot].sensed for one in moments):
        return False
    way = [(one.at_s, point_of(one.people[name])) for one in moments]
    (first_s, start), (last_s, end) = way[-1], way[0]
    velocity = (end - start) / (last_s - first_s)
    if all(abs(at - start - velocity * (at_s - first_s)) < STEADY_M for at_s, at in way):
        return True
    known_s, known = min(way, key=lambda one: abs(one[0] - stop_at_s + SENSED_AFTER_S))
    if known_s == first_s or abs(known - start) < STANDS_SPEED * (known_s - first_s):
        return False
    velocity = (known - start) / (known_s - first_s)
    return all(
        abs(at - known - velocity * (at_s - known_s)) <= STRAYS_SPEED * abs(at_s - known_s)
        for at_s, at in way
    )
