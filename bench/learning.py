# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Federated learning of durations, on tasks walked in PyBullet by G1s and T1s.

Five robots learn from some of their tasks and are judged on the others; a sixth is the
newcomer. The stated speed is twice the true one. The peers are one fit on all records, a robot
that learns alone, the same team without a faulty robot, and Flower's FedAvg if it is installed.
Deadlines and traffic are measured with the real coordinators in virtual time.
"""

from __future__ import annotations

import dataclasses
import importlib.util
import itertools
import os
import random
import statistics
import sys
import tempfile
from collections.abc import Callable, Sequence
from pathlib import Path

os.environ.update(OMP_NUM_THREADS='1', OPENBLAS_NUM_THREADS='1')
sys.path.insert(0, str(Path(__file__).parents[1] / 'tests'))  # the teams are those of the tests

import numpy as np
from core.learning.federation import Federation
from harness import Peer, Report, parser, publish
from simulation.learning_team import SPEED, LearningTeam
from simulation_errands import run_errands

from muster.core.model_versions import ModelFile
from muster.core.services.learning.types.model import Parameter, TeamModel, Update, key, values_of
from muster.core.services.learning.types.own_models import Fit, fed_avg
from muster.core.services.learning.types.records import Job, Record
from muster.core.types import TaskState, separation
from muster.extensions.learning.rules.averaging import average
from muster.extensions.learning.rules.learner import Learner
from muster.extensions.learning.rules.regression import fit

KINDS = ('g1', 't1') * 3
"""As `run_errands` makes them."""
TEAM, FIRST = 5, 5
FULL = {'learned': 20, 'goals': 300, 'splits': 10, 'seeds': 3, 'seconds': 300, 'squads': (2, 4, 8)}
QUICK = {'learned': 2, 'goals': 30, 'splits': 1, 'seeds': 1, 'seconds': 20, 'squads': (2,)}
TEAMS = {
    'with_learning': {'learning': True},
    'without': {'learning': False},
    'true_speed': {'learning': False, 'stated': SPEED},
}
"""The last one states the true speed: the best that learning can reach."""
LOADS = {'light': 2.0, 'heavy': 1.0}
"""[s] between tasks."""
SQUAD, TRAFFIC_S = 4, 60
AIMS = {
    'duration_error': 'at most 0.10',
    'federated_vs_central': 'at most 1.1',
    'federated_vs_local': 'at most 0.7',
    'poisoned_vs_clean': 'at most 1.2',
    'difference_from_flower': 'rounding to six decimals',
}
NONSENSE: dict[str, Callable[[random.Random], float]] = {
    'random': lambda rng: 10 ** rng.uniform(-1, 1),
    'five times as long': lambda rng: 5.0,
}
"""Factors on the durations that a faulty robot measures."""
Records = Sequence[Sequence[Record]]


def walked(goals: int) -> list[list[Record]]:
    """Each robot's finished tasks."""
    trips = run_errands(goals, robots=len(KINDS)).trips
    records: list[list[Record]] = [[] for _ in KINDS]
    for kind in set(KINDS):
        own = [one for one in trips if KINDS[one.robot] == kind]
        metres = [separation(one.start, one.goal) for one in own]
        stated = 2 * sum(metres) / sum(one.seconds for one in own)
        for one, way_m in zip(own, metres, strict=True):
            job = Job('go_to', (one.start, one.goal), (way_m / stated,), speed=stated)
            records[one.robot].append(Record(job, one.seconds))
    return records


def trained(records: Records) -> Federation:
    """One version is tried after each task."""
    team = Federation(KINDS[:TEAM])
    for tasks in zip(*records, strict=False):
        for learner, one in zip(team.learners, tasks, strict=True):
            learner.add(one)
        team.rounds()
    return team


def error(values: Sequence[dict[str, float]], tests: Records, without: int = -1) -> float:
    return statistics.median(
        one.error(KINDS[robot], values[robot])
        for robot, own in enumerate(tests)
        for one in own
        if robot != without
    )


def first_error(learner: Learner, records: Sequence[Record]) -> float:
    """Mean over its first tasks, each predicted before it is learned from."""
    errors = []
    for one in records[:FIRST]:
        errors.append(one.error(learner.kind, learner.values))
        learner.add(one)
    return statistics.fmean(errors)


def accuracy(records: Records, learned: int) -> dict[str, float]:
    lessons = [own[:learned] for own in records[:TEAM]]
    tests = [own[learned:] for own in records[:TEAM]]
    team = trained(lessons)
    values = [one.values for one in team.learners]
    samples = [one.time_sample(KINDS[robot]) for robot, own in enumerate(lessons) for one in own]
    central = values_of(fit(samples, {}, forgetting=1.0)[0])
    kind, new = KINDS[TEAM], records[TEAM]
    ratios = []
    for faulty in range(TEAM):
        for factor in NONSENSE.values():
            rng, told = random.Random(faulty), list(lessons)
            told[faulty] = [
                dataclasses.replace(one, seconds=one.seconds * factor(rng)) for one in told[faulty]
            ]
            poisoned = [one.values for one in trained(told).learners]
            ratios.append(error(poisoned, tests, faulty) / error(values, tests, faulty))
    return {
        'tasks_judged': sum(map(len, tests)),
        'stated_error': error([{}] * TEAM, tests),
        'duration_error': error(values, tests),
        'central_error': error([central] * TEAM, tests),
        'federated_vs_central': error(values, tests) / error([central] * TEAM, tests),
        'federated_vs_local': first_error(team.newcomer(kind), new)
        / first_error(Learner(kind), new),
        'poisoned_vs_clean': statistics.fmean(ratios),
        'poisoned_vs_clean_worst': max(ratios),
    }


def over_splits(records: Records, learned: int, splits: int) -> dict[str, float]:
    """Means over orders of the tasks, the first as walked: one split's ratios scatter by 0.1."""
    rng = random.Random(0)
    orders = [records, *([rng.sample(x, len(x)) for x in records] for _ in range(splits - 1))]
    found = [accuracy(one, learned) for one in orders]
    means = {name: statistics.fmean(one[name] for one in found) for name in found[0]}
    return means | {
        'federated_vs_central_worst': max(one['federated_vs_central'] for one in found),
        'poisoned_vs_clean_worst': max(one['poisoned_vs_clean_worst'] for one in found),
    }


def deadlines(name: str, load: str, seeds: int, seconds: int) -> dict[str, float]:
    """Three robots get tasks with hard deadlines. One that no robot can meet is never begun."""
    asked = done = late = 0
    for seed in range(seeds):
        with tempfile.TemporaryDirectory() as folder:
            team = LearningTeam(Path(folder), seed=seed, **TEAMS[name])
        tasks = {}
        for step in range(round((seconds + 20) / LOADS[load])):
            if step * LOADS[load] < seconds:
                team.submit(deadline_s=team.run.node_time + team.rng.uniform(4.0, 14.0))
            team.wait(LOADS[load])
            tasks |= team.run.ledger.tasks
        ended = [one for one in tasks.values() if one.state is TaskState.DONE]
        asked, done = asked + team.asked, done + len(ended)
        late += sum(one.ended_at > one.spec.deadline_s for one in ended)
    return {
        f'done_late_{load}_{name}': late,
        f'missed_deadlines_{load}_{name}': asked - done + late,
        f'tasks_per_hour_{load}_{name}': 3600 * done / seeds / seconds,
    }


def traffic(squads: int) -> dict[str, float]:
    """[B/s] of learning that a robot sends and receives, while each gets a task every 10 s."""
    with tempfile.TemporaryDirectory() as folder:
        team = LearningTeam(Path(folder), SQUAD * squads, squads, columns=SQUAD * squads // 2 + 1)
    team.work(20)
    rates = team.learning_traffic(TRAFFIC_S)
    return {
        f'learning_bytes_per_robot_s_{len(rates)}': statistics.fmean(rates),
        f'learning_bytes_busiest_s_{len(rates)}': max(rates),
    }


def difference_from_flower() -> float:
    """The largest, over two levels of averaging of updates that need no clipping."""
    from flwr.common import Code, FitRes, Status, ndarrays_to_parameters, parameters_to_ndarrays
    from flwr.server.strategy import FedAvg

    rng = np.random.default_rng(0)
    names = [key('g1', 'skill', f'{number:02}') for number in range(20)]
    clients = [(rng.uniform(0.6, 0.7, len(names)), int(rng.integers(1, 11))) for _ in range(12)]
    results = [
        (None, FitRes(Status(Code.OK, ''), ndarrays_to_parameters([row]), count, {}))
        for row, count in clients
    ]
    (theirs,) = parameters_to_ndarrays(FedAvg().aggregate_fit(1, results, [])[0])
    updates = [
        Update(
            number=0,
            version=0,
            resets=0,
            parameters={k: Parameter(float(x), count) for k, x in zip(names, row, strict=True)},
        )
        for row, count in clients
    ]
    squads = [average(part, TeamModel()) for part in (updates[:5], updates[5:])]
    ours = values_of(average(squads, TeamModel()).parameters)

    def own(fits: Sequence[tuple[np.ndarray, int]]) -> tuple[np.ndarray, int]:
        file, start = ModelFile('', 0, '', ''), [np.zeros(len(names))]
        (mean,), examples = fed_avg(start, 1, [(Fit(1, file, n), [row]) for row, n in fits])
        return mean, examples

    weights, _ = own([own(clients[:5]), own(clients[5:])])
    return float(abs(theirs - [[ours[name] for name in names], weights]).max())


def main() -> None:
    chosen = parser(__doc__).parse_args()
    size = QUICK if chosen.quick else FULL
    peer = Peer('one fit on all records, and learning alone', 'in this run')
    report = Report('learning', 'Federated learning', ('figure', 'measured', 'aim'), peer)
    report.figures.update(over_splits(walked(size['goals']), size['learned'], size['splits']))
    for load, name in itertools.product(LOADS, TEAMS):
        report.figures.update(deadlines(name, load, size['seeds'], size['seconds']))
    for squads in size['squads']:
        report.figures.update(traffic(squads))
    if importlib.util.find_spec('flwr'):
        report.figures['difference_from_flower'] = difference_from_flower()
    else:
        report.notes.append("To compare with Flower's FedAvg, install flwr.")
    for name, value in report.figures.items():
        report.row(name, f'{value:.4g}', AIMS.get(name, ''))
    publish(report, chosen.json)


if __name__ == '__main__':
    main()
