# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""One run of `radio.py` in virtual time, judged by the true bodies and parcels."""

from __future__ import annotations

import itertools
import json
import random
import tempfile
from collections.abc import Iterator
from dataclasses import dataclass
from functools import partial
from pathlib import Path
from typing import Any

from muster.core.coordinator.base.effects import StartTask
from muster.core.types import Outcome, Stop, Submit, TaskSpec, separation
from muster.execution.skills import SkillStep
from muster.simulation.radios import IN_DEAD_SPOT, IN_GAP, IN_MARK
from muster.simulation.referees.referee import InvariantViolationError
from muster.testing import VirtualTeam

OUTAGES = {'calm': (), 'roaming': (IN_GAP,), 'dead_spots': (IN_MARK, IN_DEAD_SPOT)}
"""What must take effect in each condition."""
CONDITIONS = tuple(OUTAGES)
OPEN_TASKS, JOB_S = 9, 120.0
GAP_S, PERIOD_S = 3.0, 60.0
AISLES_X = (0, 8, 16, 24)
SPOT, SPOT_M = ('s2', 'n2'), 1.0
TRAPPED_S, AT_STOP_M, LOOK_S = 60.0, 1.5, 0.25
REQUESTER = 'bench'


@dataclass
class Result:
    condition: str
    seed: int
    per_hour: float = 0.0
    jobs: int = 0
    restarts: int = 0
    elections: int = 0
    outages: int = 0
    loads_put_down: int = 0
    trapped: int = 0
    contacts: int = 0
    error: str = ''


def world(is_marked: bool) -> dict[str, Any]:
    """Four aisles between two corridors, stations and benches beside those, and a lift."""
    ground, lanes = {'hall': (28, 0), 'cabin': (32, 0)}, [('s3', 'hall'), ('hall', 'cabin')]
    for side, y, outer in (('s', 0, -3), ('n', 10, 13)):
        for n, x in enumerate(AISLES_X):
            ground |= {f'{side}{n}': (x, y), f'station_{side}{n}': (x, outer)}
            lanes.append((f'{side}{n}', f'station_{side}{n}'))
        for n, x in enumerate(AISLES_X[:-1]):
            ground |= {f'by_{side}{n}': (x + 4, y), f'bench_{side}{n}': (x + 4, outer)}
            ends = f'{side}{n}', f'{side}{n + 1}', f'bench_{side}{n}'
            lanes += ((f'by_{side}{n}', end) for end in ends)
    lanes += ((f's{n}', f'n{n}') for n in range(len(AISLES_X)))
    top = {'cabin_top': (32, 0), 'lobby': (28, 0), 'office': (28, 4)}
    aisle = {'kind': 'no_radio', 'polygon': [[6.5, 2.5], [9.5, 2.5], [9.5, 7.5], [6.5, 7.5]]}
    return {
        'name': 'store',
        'bounds': [-3, -5, 35, 15],
        'levels': {'ground': {'elevation': 0}, 'top': {'elevation': 4}},
        'places': {
            name: {'x': x, 'y': y, 'level': level}
            for level, places in (('ground', ground), ('top', top))
            for name, (x, y) in places.items()
        },
        'lanes': [*lanes, *itertools.pairwise(top)],
        'boxes': [
            {'name': f'rack_{x}', 'center': [x + 4, 5], 'size': [5, 6, 2], 'level': 'ground'}
            for x in AISLES_X[:-1]
        ],
        'lifts': {
            'lift': {'places': ['cabin', 'cabin_top'], 'travel_s': 12, 'no_radio': is_marked}
        },
        'areas': {'aisle': aisle | {'level': 'ground'}} if is_marked else {},
    }


def write_scenario(folder: Path, condition: str) -> Path:
    starts = itertools.product(AISLES_X[:-1], (-3, 13))
    team = {
        'team': 'radio',
        'world': 'world.yaml',
        'coordination': {'timing': 'wifi', 'retreat_m': 4 * (condition == 'dead_spots')},
        'motion': {'speed': 0.5},
        'skills': {'go_to': {}, 'hold': {}, 'carry_parcel': {'stops': [2, 2], 'duration_s': 4}},
        'robots': [
            {'name': f'r{n}', 'start': [x + 4, y, 0]} for n, (x, y) in enumerate(starts, 1)
        ],
    }
    scenario = {  # A scenario needs a task. This one is there for its `sensors`.
        'title': condition,
        'team': 'team.yaml',
        'time_limit_s': 90000,
        'sensors': {'only_odometry': True},
        'tasks': [{'name': 'never', 'at': 89000, 'kind': 'go_to', 'stops': ['hall']}],
    }
    files = {'world': world(condition == 'dead_spots'), 'team': team, 'scenario': scenario}
    for name, content in files.items():
        (folder / f'{name}.yaml').write_text(json.dumps(content))
    return folder / 'scenario.yaml'


def orders(rng: random.Random) -> Iterator[TaskSpec]:
    """Of twelve tasks, two are jobs, one carries upstairs, and nine carry through the aisles."""
    benches = [f'bench_{side}{n}' for side in 'sn' for n in range(len(AISLES_X) - 1)]
    rng.shuffle(benches)
    for number in itertools.count():
        kind, seconds = 'carry_parcel', 0.0
        places = [f'station_{x}{rng.randrange(len(AISLES_X))}' for x in rng.sample('sn', 2)]
        if number % 6 == 0:
            kind, seconds, places = 'hold', JOB_S, [benches[number // 6 % len(benches)]]
        elif number % 12 == 1:
            places[1] = 'office'
        stops = tuple(Stop(place=one) for one in places)
        yield TaskSpec(kind=kind, stops=stops, duration_s=seconds, requester=REQUESTER)


class Tally:
    """Counts what the bodies do."""

    def __init__(self, team: VirtualTeam, result: Result) -> None:
        self.done: set[str] = set()
        self._run, self._result = team.simulation, result
        self._goals: dict[str, Stop] = {}
        """Of the robots that hold a parcel."""
        self._trapped: set[tuple[str, float]] = set()
        self._run.on_ended = self._ended
        self._run.traffic.crowd.only_counts = True

    def look(self) -> None:
        run, result = self._run, self._result
        for name, robot in run.robots.items():
            if not run.terrain.parcels.held_by(name):
                goal = self._goals.pop(name, None)
                result.loads_put_down += goal is not None and not self._is_at(name, goal)
            elif name not in self._goals and robot.body.work:
                self._goals[name] = robot.body.work.spec.stops[-1]
        for name, since in run.shared.network.offline.items():
            bounds = (
                x.silence_s for x in run.radios.marks if x.covers(run.robots[name].body.pose)
            )
            if run.agenda.now - since > max(bounds, default=TRAPPED_S):
                self._trapped.add((name, since))
        result.trapped, result.contacts = len(self._trapped), run.traffic.crowd.contacts

    def _is_at(self, robot: str, stop: Stop) -> bool:
        place = self._run.terrain.world.pose_of(stop.place)
        return separation(self._run.robots[robot].body.pose, place) < AT_STOP_M

    def _ended(self, start: StartTask, last: SkillStep) -> None:
        if start.spec.requester != REQUESTER or start.task_id in self.done:
            return
        is_there = any(self._is_at(one, start.spec.stops[-1]) for one in self._run.robots)
        if last.outcome is Outcome.SUCCEEDED and is_there:
            self.done.add(start.task_id)
            self._result.jobs += start.spec.kind == 'hold'
        else:
            self._result.restarts += 1


def run_condition(condition: str, seed: int, seconds: float, traces: Path | None) -> Result:
    result = Result(condition, seed)
    with tempfile.TemporaryDirectory() as folder:
        team = VirtualTeam(
            scenario=write_scenario(Path(folder), condition), seed=seed, start=1.8e9
        )
        tally, bites = Tally(team, result), team.simulation.bites
        try:
            with team:
                _disturb(team, condition, random.Random(f'{seed}/gaps'))
                _keep_busy(team, tally, orders(random.Random(seed)), seconds)
        except InvariantViolationError as error:
            result.error = str(error)
    result.per_hour = 3600 * len(tally.done) / seconds
    result.elections = sum(' leader_elected' in line for line in team.trace) - 1
    result.outages = sum(bites[one] for one in OUTAGES[condition])
    if missing := [one for one in OUTAGES[condition] if not bites[one]]:
        result.error = result.error or f'there were no {" or ".join(missing)}: raise --seconds'
    if traces is not None:
        traces.mkdir(parents=True, exist_ok=True)
        (traces / f'{condition}_{seed}.txt').write_text('\n'.join(team.trace))
    return result


def _disturb(team: VirtualTeam, condition: str, rng: random.Random) -> None:
    if condition == 'dead_spots':
        team.inject('dead_spot', lane=SPOT, severity=SPOT_M)
    for name in team.simulation.robots if condition == 'roaming' else ():
        roam = partial(team.inject, 'roaming', name, severity=GAP_S, period_s=PERIOD_S)
        team.simulation.agenda.after(rng.uniform(0, PERIOD_S), roam)


def _keep_busy(team: VirtualTeam, tally: Tally, specs: Iterator[TaskSpec], seconds: float) -> None:
    asked = 0
    for _ in range(round(seconds / LOOK_S)):
        while asked < len(tally.done) + OPEN_TASKS:
            asked += 1
            team.simulation.operators.ask(Submit(f'order_{asked}', next(specs)))
        team.run(LOOK_S)
        tally.look()
