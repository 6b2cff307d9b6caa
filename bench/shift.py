# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""A whole shift without anybody watching, beside the same shift without trouble, in virtual time.

Six robots inspect, walk and carry parcels between random places on all levels, and charge. One of
them falls each hour and stays down. There is also a spill, a power cut and a fire drill. An
operator comes five minutes after each alert, and does what it says.
"""

from __future__ import annotations

import argparse
import itertools
import random
import sys
import time
from collections import Counter
from dataclasses import dataclass
from pathlib import Path

from aims import Aim, Bound
from harness import Report, exit_status, parser, publish

from muster.core.types import MusterError, Pose2D, Stop, TaskSpec, TaskState, separation
from muster.runtime.files.world_file import DOCK, EVACUATION, World
from muster.runtime.preparation import prepare_kernels
from muster.runtime.site_traffic import spots_of
from muster.selftest.floors.generator import draw_site
from muster.selftest.shifts.run import ShiftRun
from muster.selftest.shifts.shift import Event, Happening, Shift
from muster.simulation.crew import results_of
from muster.sites.loading import load_site
from muster.sites.trial import connected_places

AIMS = {
    'contacts': Aim(Bound.AT_MOST, 0.0),
    'tasks_lost': Aim(Bound.AT_MOST, 0.0),
    'silent_stalls': Aim(Bound.AT_MOST, 0.0),
    'false_alerts': Aim(Bound.AT_MOST, 0.0),
    'throughput_vs_calm': Aim(Bound.AT_LEAST, 0.85),
    'last_hour_cost_vs_first': Aim(Bound.AT_MOST, 1.2),
}
ROBOTS, HOUR_S = 6, 3600.0
OPERATOR_S = 300.0
BACKLOG = 2 * ROBOTS
"""Tasks that are kept open, not counting those that have waited for `SET_ASIDE_S`."""
SET_ASIDE_S = 240.0
POWER_CUT_S = 60.0
APART_M = 2.0
BITES = {
    'fall': 'falls',
    'spill': 'requests: apply_site',
    'power cut': 'power cuts',
    'fire drill': 'requests: evacuate',
}
"""What the simulation counts when each kind of trouble has taken effect."""


@dataclass(frozen=True)
class Outcome:
    """What one shift came to."""

    done: int
    """Tasks, until the shift's end."""
    lost: int
    """Those that failed, or were not done long after it."""
    contacts: int
    found: Counter[str]
    notes: list[str]
    visits: int
    cost_ratio: float
    violation: str
    bites: dict[str, int]


def site_with_lift(path: Path | None) -> World:
    """An imported site with its manual doors open, or else a generated one."""
    if path is None:
        sites = (draw_site(random.Random(n), 2 * ROBOTS) for n in itertools.count())
        return next(one.world for one in sites if 'lift' in one.features)
    world = load_site(path).world
    return world.model_copy(update={'doors': tuple(x for x in world.doors if x.automatic)})


def open_places(world: World) -> dict[str, Pose2D]:
    """The places that all robots can reach, outside zones and lifts, and away from docks."""
    zones, docks = world.one_at_a_time(), [*map(world.pose_of, world.docks())]
    poses = {name: world.pose_of(name) for name in sorted(connected_places(world))}
    return {
        name: at
        for name, at in poses.items()
        if not zones.at(at) and all(separation(at, dock) > APART_M for dock in docks)
    }


def make_shift(
    world: World, hours: float, seed: int, has_trouble: bool
) -> tuple[Shift, list[str]]:
    """The shift, and the places of its tasks. Marks a site lacks are put on roomy places."""
    rng, spots, places = random.Random(seed), spots_of(world), open_places(world)
    fields = world.model_dump(mode='json', exclude_defaults=True)
    roomy: list[str] = []
    for name in rng.sample(sorted(places), len(places)):
        is_apart = all(separation(places[name], places[one]) > APART_M for one in roomy)
        if is_apart and spots.near(places[name]) and not spots.is_in_aisle(places[name]):
            roomy.append(name)
    starts: list[Pose2D] = []
    for at in (spots.near(places[name])[0] for name in roomy):
        if len(starts) < ROBOTS and all(separation(at, one) > APART_M for one in starts):
            starts.append(at)
    if len(starts) < ROBOTS or len(places) < 2 * ROBOTS:
        raise SystemExit(
            f'{world.name} has too little room for {ROBOTS} robots: give a larger site'
        )
    marks = [DOCK] * (2 - len(world.docks()))
    if not any(one.kind == EVACUATION for one in world.places.values()):
        marks += [EVACUATION] * ROBOTS
    for name, kind in zip(reversed(roomy), marks, strict=False):
        fields['places'][name]['kind'] = kind
        if kind == DOCK:
            del places[name]
    names, seconds = [f'robot_{n + 1}' for n in range(ROBOTS)], hours * HOUR_S
    team = {
        'team': 'shift',
        'world': 'world.yaml',
        'robots': [
            {
                'name': name,
                'squad': 'alpha',
                'start': [at.x, at.y, 0.0],
                'level': at.level,
                'battery': round(rng.uniform(0.4, 1.0), 2),
            }
            for name, at in zip(names, starts, strict=True)
        ],
        'skills': {
            'go_to': {},
            'inspect': {'duration_s': 10.0},
            'carry_parcel': {'stops': [2, 2], 'duration_s': 4.0},
            'charge': {},
        },
        'motion': {'charge_w': 2000.0},
    }
    falls = (
        Event(at, Happening.FAILURE, {'robot': rng.choice(names), 'failure': 'torque_loss'})
        for hour in range(max(1, int(hours)))
        for at in [hour * HOUR_S + rng.uniform(0.05, 0.6) * min(HOUR_S, seconds)]
    )
    trouble = (
        *falls,
        Event(0.3 * seconds, Happening.SPILL, {'place': rng.choice(sorted(places))}),
        Event(0.55 * seconds, Happening.POWER_CUT, {'seconds': min(POWER_CUT_S, 0.1 * seconds)}),
        Event(0.8 * seconds, Happening.REQUEST, {}, 'evacuate'),
    )
    shift = Shift(
        seed=seed,
        seconds=seconds,
        world=fields | {'parcels': []},
        team=team,
        events=tuple(sorted(trouble, key=lambda one: one.at)) if has_trouble else (),
        sensors={'only_odometry': True, 'pose_error_m': 0.05, 'pose_lag_s': 0.1},
        operator_s=(OPERATOR_S,),
    )
    return shift, sorted(places)


def play(job: tuple[Shift, list[str]]) -> Outcome:
    """Keep the team busy for the shift, and let it finish its work."""
    shift, places = job
    run, rng = ShiftRun(shift), random.Random(f'{shift.seed}/work')
    team, crowd = run.team, run.team.traffic.crowd
    assert crowd is not None
    run.referee.only_counts = crowd.only_counts = True
    marks = [(0.0, time.process_time(), 0)]
    """The elapsed time, the processor time and the tasks done, every few seconds."""

    def feed() -> None:
        marks.append((run.elapsed_s, time.process_time(), done() or marks[-1][2]))
        if run.elapsed_s >= shift.seconds:
            return
        team.agenda.after(5.0, feed)
        open_tasks = list(team.ledger.open_tasks())
        fresh = sum(team.node_time - one.submitted_at < SET_ASIDE_S for one in open_tasks)
        is_working = team.leader and not team.ledger.duty.team_pause
        wanted = min(BACKLOG - fresh, 3 * BACKLOG - len(open_tasks)) if is_working else 0
        for _ in range(wanted):
            kind = rng.choice(('go_to', 'inspect', 'carry_parcel'))
            stops = rng.sample(places, 1 + (kind == 'carry_parcel'))
            run.order(TaskSpec(kind=kind, stops=tuple(Stop(place=one) for one in stops)))

    def done() -> int:
        return team.ledger.count_tasks().get(TaskState.DONE, 0)

    def cost(begin_s: float, end_s: float) -> float:
        first, *_, last = (one for one in marks if begin_s <= one[0] <= end_s)
        return (last[1] - first[1]) / max(last[2] - first[2], 1)

    team.agenda.after(5.0, feed)
    result = run.run()
    window_s, end_s = min(HOUR_S, marks[-1][0] / 2), marks[-1][0]
    return Outcome(
        done=marks[-1][2],
        lost=run.orders - done(),
        contacts=crowd.contacts,
        found=run.referee.found,
        notes=run.referee.notes,
        visits=run.operator.visits,
        cost_ratio=cost(end_s - window_s, end_s) / cost(0.0, window_s),
        violation=result.violation,
        bites=result.bites,
    )


def hours_of(text: str) -> float:
    hours = float(text)
    if not 0.05 <= hours <= 1000:
        raise argparse.ArgumentTypeError(f'{text} is not between 0.05 and 1000')
    return hours


def main() -> int:
    options = parser(__doc__.splitlines()[0])
    options.add_argument('--hours', type=hours_of, help='virtual hours; by default 8')
    options.add_argument('--site', type=Path, help='any site map; by default a generated one')
    options.add_argument('--seed', type=int, default=0)
    options.add_argument('--jobs', type=int, default=2, help='1 plays the two shifts in turn')
    arguments = options.parse_args()
    hours = arguments.hours or (0.05 if arguments.quick else 8.0)
    try:
        world = site_with_lift(arguments.site)
    except MusterError as error:
        raise SystemExit(str(error)) from None
    prepare_kernels()
    jobs = [make_shift(world, hours, arguments.seed, has_trouble) for has_trouble in (True, False)]
    troubled, calm = results_of(play, jobs, arguments.jobs)
    both = troubled.found + calm.found
    title = f'{hours:g} hours of {ROBOTS} robots on {world.name}'
    report = Report('shift', title, ('figure', 'value', 'aim'))
    report.figures = {
        'contacts': troubled.contacts + calm.contacts,
        'tasks_lost': troubled.lost + calm.lost,
        'silent_stalls': both['silent stalls'],
        'false_causes': both['false causes'],
        'false_alerts': both['false alerts'] + calm.visits,
        'throughput_vs_calm': troubled.done / max(calm.done, 1),
        'last_hour_cost_vs_first': troubled.cost_ratio,
        'neglected_tasks': both['neglected tasks'],
        'jams': both['jams'],
        'tasks_per_hour': troubled.done / hours,
        'calm_tasks_per_hour': calm.done / hours,
        'operator_visits': troubled.visits,
        'falls': troubled.bites.get('falls', 0),
    }
    for name, value in report.figures.items():
        aim = AIMS.get(name)
        verdict = f'{aim}: {"met" if aim.is_met_by(value) else "MISSED"}' if aim else ''
        report.row(name, f'{value:.3g}', verdict)
    report.notes += [*troubled.notes[:10], *(f'calm: {one}' for one in calm.notes[:10])]
    publish(report, arguments.json)
    failures = [one.violation for one in (troubled, calm) if one.violation]
    failures += [
        f'the shift had no {x}' for x, bite in BITES.items() if bite not in troubled.bites
    ]
    return exit_status(failures)


if __name__ == '__main__':
    sys.exit(main())
