# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Changes a generated site again and again while its team works and robots are killed.

Besides the invariants of every run, this checks that each task is done where its place is, and
that no body walks a lane that was removed, barred or closed, whatever its places are called.
"""

from __future__ import annotations

import random
from dataclasses import dataclass, field, replace
from typing import Any

from muster.core.coordinator.base.effects import StartTask
from muster.core.coordinator.base.sites import SitePrepared
from muster.core.model_versions import ModelFile
from muster.core.site.rules import Lane, RouteConditions, lane
from muster.core.transfer.messages import describe_bytes
from muster.core.types import ApplySite, Outcome, RobotId, SetLane, Stop, TaskSpec, separation
from muster.execution.skills import SkillStep
from muster.runtime.files.world_file import DOCK, World
from muster.scenarios.checks.truth import Fact
from muster.selftest.shifts.cases import draw_case, shift_of
from muster.selftest.shifts.run import ShiftRun
from muster.simulation import faults
from muster.simulation.referees.referee import InvariantViolationError
from muster.simulation.referees.route_referee import RouteReferee
from muster.simulation.robot import SimulatedRobot
from muster.sites.versions import prepare_version
from muster.sites.writing import world_text

CHANGE_S, TASK_S, LOOK_S = 8.0, 45.0, 0.1
"""[s] between two changes, between two tasks for each robot, and between two looks at the run."""
BRAKES_S = 2.0
"""[s] after a robot's ledger has a change, from which its body is judged by it."""
MOVED_M, THERE_M = 0.5, 0.35
"""[m] by which a station is moved, and from it within which a task counts as done there."""
EDITS = ('rename', 'rename', 'move', 'lane', 'lane', 'zone', 'area', 'limit', 'dock', 'rollback')


@dataclass(frozen=True)
class _Version:
    """How a version differs from the generated site, whose names it uses for all places."""

    names: dict[str, str] = field(default_factory=dict)
    moved: frozenset[str] = frozenset()
    """Stations that are nearer to their lane's other end."""
    removed: frozenset[Lane] = frozenset()
    barred: frozenset[Lane] = frozenset()
    """Lanes with a keep-out area on their middle."""
    zones: frozenset[Lane] = frozenset()
    slow: frozenset[Lane] = frozenset()
    no_docks: frozenset[str] = frozenset()

    @property
    def unusable(self) -> frozenset[Lane]:
        return self.removed | self.barred

    def name(self, place: str) -> str:
        return self.names.get(place, place)

    def world(self, first: World) -> World:
        def named(lanes: Any) -> list[list[str]]:
            return [[*map(self.name, x)] for x in lanes if lane(*x) not in self.removed]

        fields, places = first.model_dump(), {}
        for name, place in fields['places'].items():
            if name in self.moved:
                to = first.places[next(x[0] for x in first.lanes if x[1] == name)]
                step = complex(to.x - place['x'], to.y - place['y'])
                step *= MOVED_M / abs(step)
                place |= {'x': place['x'] + step.real, 'y': place['y'] + step.imag}
            places[self.name(name)] = place | ({'kind': 'shelf'} if name in self.no_docks else {})
        for lift in fields['lifts'].values():
            lift['places'] = [*map(self.name, lift['places'])]
        slow = named(sorted(self.slow))
        fields |= {
            'places': places,
            'lanes': named(first.lanes),
            'one_way': named(first.one_way),
            'zones': {'_'.join(x): {'lanes': named([x])} for x in sorted(self.zones)},
            'areas': {'_'.join(x): _keep_out(first, x) for x in sorted(self.barred)},
            'speed_limits': [{'speed': 0.4, 'lanes': slow}] if slow else [],
        }
        return World.model_validate(fields)


def _keep_out(world: World, ends: Lane) -> dict[str, Any]:
    a, b = map(world.pose_of, ends)
    x, y = (a.x + b.x) / 2, (a.y + b.y) / 2
    corners = [(x + dx / 3, y + dy / 3) for dx, dy in ((1, 1), (1, -1), (-1, -1), (-1, 1))]
    return {'kind': 'keep_out', 'polygon': corners, 'level': a.level}


class SiteChanges(ShiftRun):
    """A shift that lasts until its team has taken so many versions of its site. Each version is
    drawn from the last one that was accepted."""

    def __init__(self, seed: int, robots: int | None, changes: int = 20) -> None:
        seconds = changes * CHANGE_S
        self._case = case = draw_case(seed, robots, seconds, has_neighbours=False)
        self._rng = rng = random.Random(f'{seed}/changes')
        names = [f'robot_{number + 1}' for number in case.robots]
        kills = (
            faults.Crash(at + rng.uniform(0, 4), rng.uniform(1, 20), (rng.choice(names),))
            for at in range(int(CHANGE_S), int(seconds), 3 * int(CHANGE_S))
        )
        super().__init__(shift_of(replace(case, tasks=(), faults=(*case.faults, *kills))))
        self._first, self._wanted = case.site.world, changes
        self._worlds: dict[str, _Version] = {}
        self._store(_Version())
        self._run.seconds += seconds
        self._run.on_ended = self._ended
        self._versions = [_Version()]
        self._asked: tuple[ApplySite, _Version, str] | None = None
        self._drawn = 0
        self._goals: dict[str, str] = {}
        """The last stop of each request for a task, by its first name."""
        self._closed: frozenset[Lane] = frozenset()
        self._prepared: dict[tuple[RobotId, str], SitePrepared] = {}
        self._fetching: set[tuple[int, str]] = set()
        self._heard: dict[RobotId, tuple[frozenset[Lane], float]] = {}
        two_way = self._first.model_copy(update={'one_way': ()})  # the run's referee has those
        self._routes = RouteReferee(self._run.agenda, two_way.roadmap())
        self._run.agenda.at(1.0, self._look)
        self._run.agenda.at(2.0, self._submit)
        self._run.agenda.at(3.0, self._close_a_lane)
        self._run.agenda.at(CHANGE_S, self._change)

    @property
    def changes(self) -> int:
        """How many the team has accepted."""
        return len(self._versions) - 1

    @property
    def _is_played(self) -> bool:
        return self.changes >= self._wanted

    # The operator

    def _submit(self) -> None:
        if self._is_played:
            return
        rng, version = self._rng, self._versions[-1]
        places = rng.sample(self._case.site.stations, rng.choice((1, 2)))
        stops = tuple(Stop(place=version.name(one)) for one in places)
        self.order(TaskSpec(kind='go_to', stops=stops))
        self._goals[f'order_{self.orders}'] = places[-1]
        self._run.agenda.after(TASK_S / len(self._case.robots), self._submit)

    def _close_a_lane(self) -> None:
        spare = [one for one in self._corridors() if self._is_connected(frozenset([one]))]
        if spare:
            self._closed = frozenset([self._rng.choice(spare)])
            self._run.operators.ask(SetLane('close', *min(self._closed), True))

    def _change(self) -> None:
        run = self._run
        if self._asked is None and not self._is_played and (edit := self._draw()) is not None:
            kind, version = edit
            now, self._drawn = self._versions[-1], self._drawn + 1
            moved = version.moved ^ now.moved  # other renames are found by their position
            renames = {
                now.name(x): version.name(x) for x in moved if now.name(x) != version.name(x)
            }
            request = ApplySite(f'site_{self._drawn}', self._store(version), renames)
            self._asked = request, version, kind
            run.note(f'{request.request_id}: {kind}')
            run.operators.ask(request)
        is_waiting = self._asked is None and not self._is_played
        run.agenda.after(LOOK_S if is_waiting else CHANGE_S, self._change)

    def _draw(self) -> tuple[str, _Version] | None:
        rng, now, first = self._rng, self._versions[-1], self._first
        kind, ends = rng.choice(EDITS), frozenset([rng.choice(self._corridors())])
        stations, suffix = self._case.site.stations, f'_v{self._drawn}'
        version = now
        if kind == 'rename':
            places = {*rng.sample([*first.places], 3), rng.choice(stations)}
            places.update(*(self._closed if rng.random() < 0.5 else ()))
            version = replace(now, names=now.names | {x: x + suffix for x in sorted(places)})
        elif kind == 'move':
            name = rng.choice(stations)
            names = now.names | ({name: name + suffix} if rng.random() < 0.5 else {})
            version = replace(now, moved=now.moved ^ {name}, names=names)
        elif kind == 'lane' and not ends & now.zones:
            version = replace(now, removed=now.removed ^ ends)
        elif kind == 'zone' and not ends & now.removed:
            version = replace(now, zones=frozenset() if now.zones else ends)
        elif kind == 'area':
            version = replace(now, barred=frozenset() if now.barred else ends)
        elif kind == 'limit':
            version = replace(now, slow=now.slow ^ ends)
        elif kind == 'dock':
            docks = [x for x, at in first.places.items() if at.kind == DOCK]
            version = replace(now, no_docks=frozenset(rng.sample(docks, not now.no_docks)))
        elif kind == 'rollback':
            version = rng.choice(self._versions[-3:])
        if version == now or not self._is_connected(version.unusable | self._closed):
            return None
        try:
            version.world(first)
        except ValueError:  # a zone needs room to wait at each end
            return None
        return kind, version

    def _corridors(self) -> list[Lane]:
        first = self._first
        cabins = {place for lift in first.lifts.values() for place in lift.places}
        plain = {x for x, at in first.places.items() if at.kind == 'waypoint'} - cabins
        return [lane(*ends) for ends in first.lanes if plain.issuperset(ends)]

    def _is_connected(self, without: frozenset[Lane]) -> bool:
        roadmap = self._first.roadmap()
        roadmap.set_closed(without)
        return bool(roadmap.matrix([*roadmap.places.values()]).max() < float('inf'))

    def _store(self, version: _Version) -> ModelFile:
        world = version.world(self._first)
        file = describe_bytes('world.yaml', world_text(world).encode())[0]
        self._worlds.setdefault(file.sha256, version)
        self._run.worlds.setdefault(file.sha256, world)
        return file

    # The robots' files, and the checks

    def _look(self) -> None:
        run = self._run
        run.agenda.after(LOOK_S, self._look)
        if self._asked is not None and (answer := run.ledger.answer_to(self._asked[0].request_id)):
            (_, version, kind), self._asked = self._asked, None
            run.bites[f'site changes: {kind if answer.accepted else "refused"}'] += 1
            run.note(answer.reason or f'the site has version {len(self._versions) + 1}')
            self._versions += [version] * answer.accepted
        for robot in run.robots.values():
            if robot.host is not None and not robot.is_stalled:
                for file in robot.host.needed_sites(robot.now().steady):
                    self._fetch(robot, file)
                    self.referee.truth.note(robot.name, Fact.SITE_DELAYED)
                self._note_lanes(robot)
            self._routes.moved(robot.name, robot.body.pose)

    def _fetch(self, robot: SimulatedRobot, file: ModelFile) -> None:
        """Most files arrive within a second, and some only after the change."""
        host, key = robot.host, (id(robot.host), file.sha256)

        def arrive() -> None:
            self._fetching.discard(key)
            if robot.host is not host or host is None:
                return
            history = host.coordinator.ledger.duty.sites
            is_late = history is not None and history.current.file.sha256 == file.sha256
            self._run.bites['sites that a robot had to catch up with'] += is_late
            if (robot.name, file.sha256) not in self._prepared:
                world = self._run.worlds[file.sha256]
                parts = self._stage.team, self._first, robot.name, file, world
                self._prepared[robot.name, file.sha256] = prepare_version(*parts)
            robot.prepared(self._prepared[robot.name, file.sha256])

        if key not in self._fetching:
            self._fetching.add(key)
            longest_s = 14.0 if self._rng.random() < 0.08 else 1.0
            self._run.agenda.after(self._rng.uniform(0.05, longest_s), arrive)

    def _note_lanes(self, robot: SimulatedRobot) -> None:
        """A body is judged by the version that its ledger names, whether it has that or not."""
        assert robot.coordinator is not None
        ledger, now = robot.coordinator.ledger, self._run.agenda.now
        gone = self._closed if ledger.closed_lanes else frozenset()
        if ledger.duty.sites is not None:
            gone |= self._worlds[ledger.duty.sites.current.file.sha256].unusable
        if self._heard.setdefault(robot.name, (gone, now))[0] != gone:
            self._heard[robot.name] = gone, now
        is_due = now - self._heard[robot.name][1] >= BRAKES_S
        self._routes.told(robot.name, RouteConditions(gone if is_due else frozenset()))

    def _ended(self, start: StartTask, last: SkillStep) -> None:
        run = self._run
        run.bites['attempts stopped by a change'] += 'the site has changed' in last.detail
        task = run.ledger.tasks.get(start.task_id)
        if task is None or last.outcome is not Outcome.SUCCEEDED:
            return
        goal = self._goals[task.request_id]
        recent = (*self._versions[-2:], *(self._asked[1:2] if self._asked else ()))
        poses = [one.world(self._first).pose_of(one.name(goal)) for one in recent]
        bodies = [one.body.pose for one in run.robots.values()]
        if min(separation(at, body) for at in poses for body in bodies) > THERE_M:
            text = f'{task.id} is done, but no robot is at {goal}'
            raise InvariantViolationError('site', run.agenda.now, text)
