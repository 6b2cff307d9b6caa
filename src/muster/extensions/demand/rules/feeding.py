# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Decides when a standing order fetches the next load for a machine that still runs.

The robot is to arrive as the cycle ends. Only a robot that is spare goes, so that one remains to
unload each machine. `muster.core.ledger.jobs.prefetch` has the ledger's part.
"""

from __future__ import annotations

import cmath
import math
from collections.abc import Callable, Collection, Iterator, Sequence

import numpy as np

from muster.core.coordinator.base.config import WALK, CoordinatorConfig
from muster.core.coordinator.planning.needed_tools import tools_for
from muster.core.coordinator.planning.site_rules import body_of
from muster.core.coordinator.planning.workers import Worker
from muster.core.ledger.commands import PrefetchLoad
from muster.core.ledger.features import Feature
from muster.core.ledger.jobs.claims import ClaimTable
from muster.core.ledger.jobs.prefetch import machines_for
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.schedules import SCHEDULE
from muster.core.ledger.task import Task
from muster.core.site.access import BLOCKED_M
from muster.core.stations import OUT_OF_SERVICE, Reach, members_of
from muster.core.traffic.spots import OFF_LANE_M
from muster.core.types import Pose2D, TaskState, separation
from muster.extensions.demand.rules.flows import Flows
from muster.extensions.demand.rules.waiting_places import WaitingPlaces

EARLY_S = 7.0
"""[s] that a fetch takes beyond its walks, with something to spare."""
MOST_TRIED = 40
"""Spots that are checked in one step."""
TENDED_M = 2.0
"""[m] beyond a machine's reach that the robots which tend it need."""
SPARE_M = 0.15
"""[m] by which it waits further out than a reach demands, because it stops only near its spot."""
DETOUR = 0.3
"""The weight of a spot's distance from the source, beside that from the machine."""
IN_THE_WAY_M = 1.5
"""[m] by which a spot may be farther if it is clear of the walks of standing orders."""


class Feeding:
    """Kept by the team's leader for one term. It learns each machine's cycle by watching it."""

    def __init__(self, config: CoordinatorConfig, ledger: Ledger) -> None:
        self._config, self._ledger = config, ledger
        self._running: dict[str, tuple[int, float]] = {}
        """The number of the command that each machine was last seen to run, and since when. A
        command's own age also has the time before it was sent."""
        self._has_watched = False
        self._cycles_s: dict[tuple[str, str], float] = {}
        """How long each command of each machine took last."""

    def due(
        self,
        workers: Sequence[Worker],
        places: WaitingPlaces,
        walks: Callable[[], Collection[tuple[str, str]]],
        now: float,
    ) -> PrefetchLoad | None:
        """Return the prefetch that is due at a team time, if one is."""
        ledger = self._ledger
        self._watch_cycles(now)
        if not (self._running and ledger.all_have(Feature.PREFETCH)) or not self._config.floor:
            return None
        table = ClaimTable(ledger)
        for task in self._waiting_orders():
            left_s = {x: self._left_s(x, now) for x in machines_for(ledger, table, task)}
            idle = self._spare_robots(task, workers) if left_s else []
            for machine in sorted(left_s, key=left_s.__getitem__) if idle else ():
                metres = self._sources(task, table, machine)
                if not metres:
                    continue
                sources = sorted(metres, key=metres.__getitem__)
                source = self._config.roadmap.places[sources[0]]
                walk_m = min(separation(x.pose, source) for x in idle) + metres[sources[0]]
                if left_s[machine] > walk_m / idle[0].motion.speed + EARLY_S:
                    continue
                flows = Flows(self._config.roadmap, walks())
                if spot := self._spot(machine, sources[0], workers, places, flows):
                    return PrefetchLoad(task.id, machine, tuple(sources[:4]), spot)
        return None

    def spots(self) -> list[Pose2D]:
        """Return where robots wait with their loads, or are going to."""
        return [x.waits_at for x in self._ledger.job_records.active().values() if x.waits_at]

    def tended_floor(self) -> list[tuple[Pose2D, float]]:
        """Return the machines that have had a command, each with the radius [m] within which
        robots stand clear of it, or wait to load it."""
        places, stations = self._config.roadmap.places, self._ledger.stations
        return [
            (places[name], metres + TENDED_M)
            for name, metres in _reaches(self._config)
            if name in stations and stations[name].command
        ]

    def _watch_cycles(self, now: float) -> None:
        before, self._running = self._running, {}
        for name, station in self._ledger.stations.items():
            if (command := station.command) is None:
                continue
            number, since = before.get(name, (None, now))
            if number != command.number:
                since = now if self._has_watched else now - command.age_s(now)
            if command.state == 'sent' and not command.is_abandoned:
                self._running[name] = command.number, since
            elif command.state == 'done' and number == command.number:
                self._cycles_s[name, command.name] = now - since
        self._has_watched = True

    def _left_s(self, machine: str, now: float) -> float:
        """Return how long a machine will still run; infinite if nothing says that it will end."""
        station = self._ledger.stations[machine]
        command = station.command
        if command is None or machine not in self._running or station.state in OUT_OF_SERVICE:
            return math.inf
        cycle_s = self._cycles_s.get((machine, command.name), command.duration_s)
        run_s = now - self._running[machine][1]
        return cycle_s - run_s if run_s < cycle_s else math.inf

    def _waiting_orders(self) -> Iterator[Task]:
        ledger = self._ledger
        for task in (ledger.tasks[one] for one in ledger.job_records.heads()):
            entry = ledger.schedules.get(task.spec.labels.get(SCHEDULE, ''))
            if entry is not None and entry.schedule.whenever and not task.spec.robot:
                yield task

    def _spare_robots(self, task: Task, workers: Sequence[Worker]) -> list[Worker]:
        """Return the idle robots for a task, unless tasks that have their stations need all."""
        config, ledger, spec = self._config, self._ledger, task.spec
        if config.tools and tools_for(spec, config.skills):
            return []  # The robot might wait with the tool that unloads the machine.
        kinds = {WALK, *(one.kind for one in spec.steps if one.is_skill)}
        idle = [
            one
            for one in workers
            if not one.is_busy and set(spec.capabilities) <= set(one.capabilities)
            if all(one.can_do(kind, config) for kind in kinds)
        ]
        unattended = sum(
            ledger.tasks[task_id].state is TaskState.PENDING and not job.is_queued
            for task_id, job in ledger.job_records.active().items()
        )
        return idle if len(idle) > unattended else []

    def _sources(self, task: Task, table: ClaimTable, machine: str) -> dict[str, float]:
        """Return the walk [m] to a machine from each source that has a load for a task."""
        ledger, roadmap = self._ledger, self._config.roadmap
        visit = ledger.job_records[task.id].visits[0]
        members = members_of(visit.wanted, ledger.station_configs())
        names = [
            x for x in members if x in roadmap.places and not table.obstacle(task.id, x, visit)
        ]
        if not names or machine not in roadmap.places:
            return {}
        metres = roadmap.via_places([roadmap.places[machine]], [roadmap.places[x] for x in names])
        return {k: float(m) for k, m in zip(names, metres[0], strict=True) if m < BLOCKED_M}

    def _spot(
        self,
        machine: str,
        source: str,
        workers: Sequence[Worker],
        places: WaitingPlaces,
        flows: Flows,
    ) -> Pose2D | None:
        """Return a spot beside the lanes, near a machine and outside the reach of all."""
        config, known = self._config, self._config.roadmap.places
        if config.spots is None:
            return None
        at, spacing_m = config.roadmap.on_level(known[machine]), body_of(config).spacing_m
        rows, off_lane_m = config.spots.around(at)
        points = (rows @ (1, 1j))[off_lane_m >= min(spacing_m, OFF_LANE_M)]
        circles = [(known[k], m + spacing_m / 2 + SPARE_M) for k, m in _reaches(config)]
        circles += ((one, spacing_m + SPARE_M) for one in self._taken(workers))
        for centre, metres in circles:
            if config.roadmap.on_level(centre).level == at.level:
                points = points[abs(points - _point(centre)) >= metres]
        spots = [
            Pose2D(x.real, x.imag, round(cmath.phase(_point(at) - x), 2), at.level)
            for x in points.tolist()
        ]
        costs = abs(points - _point(at)) + DETOUR * abs(points - _point(known[source]))
        costs += IN_THE_WAY_M * flows.pass_by(spots, spacing_m)
        best = (spots[n] for n in np.argsort(costs.round(6), kind='stable')[:MOST_TRIED])
        return next(filter(places.is_fit_to_wait, best), None)

    def _taken(self, workers: Sequence[Worker]) -> Iterator[Pose2D]:
        """Yield the spots of other loads, and the floor of robots that would not make room."""
        yield from self.spots()
        idle = {one.name for one in workers if not one.is_busy}
        for name, hold in self._ledger.floor.items():
            for strip in hold.strips if name not in idle else ():
                yield from (Pose2D(x.real, x.imag, 0.0, strip.level) for x in strip.line)


def _point(at: Pose2D) -> complex:
    return complex(at.x, at.y)


def _reaches(config: CoordinatorConfig) -> Iterator[tuple[str, float]]:
    for name, station in config.stations.items():
        if name in config.roadmap.places:
            yield name, (station.reach or Reach()).metres
