# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Tells which closed lanes, areas or robots leave no route for a task.

The team finds blocked lanes by itself. A lane is blocked while a silent or fallen robot on it
cannot be passed, and for two minutes after a robot has been stuck there for 6 s. Routes avoid a
blocked lane however long the detour. Without a detour robots still try it, so an outdated record
cannot hold up a task for ever.
"""

from __future__ import annotations

import itertools
import math
from collections.abc import Collection, Iterator, Sequence

from muster.core.coordinator.base.config import CoordinatorConfig
from muster.core.coordinator.planning.site_rules import body_of
from muster.core.ledger.ledger import Ledger
from muster.core.ledger.missions import steps_done
from muster.core.ledger.task import Task
from muster.core.progress.obstructions import Obstructions, wait_for
from muster.core.site.local_rules import InForce, Rule, in_words
from muster.core.site.roadmap import Roadmap
from muster.core.site.rules import Lane, RouteConditions, lane
from muster.core.types import Pose2D, RobotId, Stop, TaskSpec, TaskState, separation
from muster.core.waits import LANE_MARK, Wait, WaitKind

MOST_STARTS = 16
"""Robots whose positions are tried for one task."""


def wait_for_lane(ends: Lane) -> Wait:
    """The wait of a task for a closed lane."""
    detail = f'the lane between {ends[0]} and {ends[1]} is closed'
    return Wait(WaitKind.ROUTE, LANE_MARK.join(ends), detail)


def wait_for_route(roadmap: Roadmap, here: Pose2D, goals: Sequence[Pose2D]) -> Wait | None:
    """The closed lane or the rule that keeps a robot from all of some goals, if there is one."""
    waits = []
    for goal in goals:
        if rules := roadmap.rules_against((here, goal)):
            waits.append(Wait(WaitKind.AREA, in_words(rules), 'the robot may not'))
        elif closed := closed_between(roadmap, (here, goal)):
            waits.append(wait_for_lane(closed[0]))
        elif math.isfinite(roadmap.distance(here, goal)):
            return None
    return next(iter(waits), None)


def stops_ahead(spec: TaskSpec, task: Task | None) -> tuple[Stop, ...]:
    """The stops that the next attempt must reach. A load that was moved is fetched where it is."""
    steps = spec.steps[steps_done(task) if task is not None else spec.first_step :]
    stops = tuple(stop for step in steps for stop in step.stops) if steps else spec.stops
    cargo = task.cargo if task is not None else None
    if cargo is None or stops[:1] != (cargo.source,):
        return stops
    return stops[1:] if cargo.at is None else (Stop(pose=cargo.at), *stops[1:])


def route_waits(
    task: Task, config: CoordinatorConfig, ledger: Ledger, obstructions: Obstructions
) -> Iterator[Wait]:
    """The waits of a task that no robot has a route for."""
    if not (ledger.closed_lanes or obstructions.all):
        return
    roadmap = config.roadmap.under(RouteConditions(ledger.closed_lanes, ledger.blockers))
    stops = stops_ahead(task.spec, task)
    starts = _starts(task, config, ledger, [one.robot for one in obstructions.all])
    poses = [at for at in map(roadmap.pose_of, stops) if at is not None]
    closed = [closed_between(roadmap, (start, *poses)) for start in starts or poses[:1]]
    yield from map(wait_for_lane, min(closed, key=len, default=()))
    found = [obstructions.blocker(config.floor, roadmap, start, stops) for start in starts]
    if found and all(found) and found[0] is not None:
        yield wait_for(found[0])


def lasting_areas(task: Task, config: CoordinatorConfig, ledger: Ledger) -> list[Rule]:
    """The areas without an end that leave no robot a route for a task, even if all others end."""
    permanent = config.roadmap.rules.local.permanent
    rules = InForce(permanent, body_of(config).apart_m / 2)
    roadmap = config.roadmap.under(RouteConditions(ledger.closed_lanes, rules=rules))
    stops, cargo = stops_ahead(task.spec, task), task.cargo
    if task.state is TaskState.PENDING and cargo is not None and cargo.at is not None:
        stops = (cargo.source, *stops)  # Robots bid by the first stop, wherever the load lies.
    poses = [at for at in map(roadmap.pose_of, stops) if at is not None]
    docks = [roadmap.places[name] for name in config.docks]
    ways = ((start, *poses) for start in _starts(task, config, ledger) or poses[:1])
    onward = ((*poses[-1:], dock) for dock in docks)
    found = (min(map(roadmap.rules_against, x), key=len, default=[]) for x in (ways, onward))
    return next(filter(None, found), []) if permanent else []


def _starts(
    task: Task, config: CoordinatorConfig, ledger: Ledger, but: Collection[RobotId] = ()
) -> list[Pose2D]:
    """Where the ledger has the robots that may get a task, or else where they began."""
    only = task.robot if task.state is TaskState.EXECUTING else task.spec.robot
    but = ledger.former_members().union(but)
    able = (x for x in ledger.floor if only in ('', x) and x not in but)
    strips = [ledger.floor[name].strips[0] for name in itertools.islice(able, MOST_STARTS)]
    known = [Pose2D(one.line[0].real, one.line[0].imag, 0.0, one.level) for one in strips]
    return known or list(config.starts.values())[:MOST_STARTS]


def closed_between(roadmap: Roadmap, poses: tuple[Pose2D, ...]) -> list[Lane]:
    """The closed lanes on the best route through some poses, if closures leave no other."""
    found: list[Lane] = []
    for start, goal in itertools.pairwise(poses) if roadmap.closed else ():
        if math.isinf(roadmap.distance(start, goal)):
            route = (start, *roadmap.under(RouteConditions()).route(start, goal))
            middles = (
                Pose2D((a.x + b.x) / 2, (a.y + b.y) / 2, 0.0, a.level)
                for a, b in itertools.pairwise(route)
            )
            near = (x for at in middles for x, _ in roadmap.lanes_near(at, roadmap.access_m)[:1])
            on_route = [one for one in near if lane(*one) in roadmap.closed]
            legs = (x for x in itertools.pairwise(route) if math.isfinite(separation(*x)))
            on_route += (ends for leg in legs for ends in roadmap.closures_against(*leg))
            found += on_route or (sorted(roadmap.closed) if len(route) > 1 else [])
    return list(dict.fromkeys(found))
