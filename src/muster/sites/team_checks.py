# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Finds robots that cannot start or have no room to wait, and tasks that no robot can do."""

from __future__ import annotations

import itertools
import math
from collections.abc import Iterator, Mapping, Sequence

import networkx as nx
from msgspec.structs import replace

from muster.core.allocation.mission_profile import missing_skill, skill_of
from muster.core.floor.spots import as_xy
from muster.core.ledger.hand_over.parts import SKILLS as HAND_OVER_SKILLS
from muster.core.site.local_rules import in_words
from muster.core.site.regions import Floats, Points
from muster.core.site.roadmap import Roadmap
from muster.core.site.sizes import LEAST_GAP_M, STEERING_M, WALL_GAP_M
from muster.core.types import HAND_OVER, Pose2D, Step, Stop
from muster.runtime.configure import skill_profile, team_capabilities
from muster.runtime.files.floor import BODY_M, floor_of
from muster.runtime.files.scenario_file import Arrival, Stage
from muster.runtime.files.team_file import RobotEntry, Team
from muster.runtime.files.world_file import WAYPOINT, World
from muster.runtime.narrow_passages import ACROSS_M, openings
from muster.sites.connectivity import under_rules
from muster.sites.radio_checks import radio_problems
from muster.sites.settings.energy import check_energy
from muster.sites.site import listed
from muster.sites.waiting_room import check_waiting_room
from muster.sites.world_checks import Finding, Severity

ROUNDING_M = 0.005
"""[m] by which two starts may be too close without a warning."""
FROM_AND_TO = ('carry_parcel', 'carry_together')
"""The built-in skills that cannot work with the default of one stop."""
LARGEST_TEAM = 128
"""The most robots whose traffic one leader plans in real time, as `bench/planner.py` measures."""


def check_team(team: Team, world: World) -> Iterator[Finding]:
    """Problems with where robots start and wait, and with what skills require."""
    if len(team.robots) > LARGEST_TEAM:
        message = (
            f'robots: the team has {len(team.robots)}, but one leader plans the traffic of at '
            f'most {LARGEST_TEAM} in real time, so robots may wait for routes; split the site '
            'between teams that share no floor'
        )
        yield Finding(Severity.WARNING, 'team_too_large', message)
    yield from (Finding(Severity.WARNING, 'no_radio', one) for one in radio_problems(team, world))
    roadmap, body = world.roadmap(), team.body_of()
    starts = {
        robot.name: roadmap.on_level(team.start_pose(robot.name))
        for robot in team.robots
        if not robot.level or robot.level in world.levels
    }
    radii = {robot.name: team.body_of(robot).radius_m for robot in team.robots}
    usable = {}
    for name, at in starts.items():
        room_m = max(BODY_M, radii[name])
        start = f'robot {name}: it starts at ({at.x:g}, {at.y:g}),'
        if not math.isfinite(at.x * at.x + at.y * at.y):
            yield Finding(Severity.ERROR, 'start_blocked', f'{start} which is no position; fix it')
        elif obstacle := floor_of(world, at.level).obstacle_at(at, room_m):
            message = f'{start} in or within {room_m:g} m of {obstacle}; move its start'
            yield Finding(Severity.ERROR, 'start_blocked', message)
        elif not roadmap.is_reachable(at):
            message = f'{start} with no lane in sight within {world.access_m:g} m; move its start'
            yield Finding(Severity.ERROR, 'start_off_roadmap', message)
        else:
            usable[name] = at
    for (one, here), (other, there) in itertools.combinations(starts.items(), 2):
        if here.level != there.level:
            continue
        metres = math.hypot(here.x - there.x, here.y - there.y)
        spacing_m = body.spacing_m + radii[one] + radii[other] - 2 * body.radius_m
        if metres < BODY_M:
            message = f'robots {one}, {other}: they start within {BODY_M:g} m; move one'
            yield Finding(Severity.ERROR, 'starts_overlap', message)
        elif metres < spacing_m - ROUNDING_M:
            message = (
                f'robots {one}, {other}: they start {metres:.2f} m apart, but routes keep '
                f'{spacing_m:g} m from other robots, so one may block the other; move one'
            )
            yield Finding(Severity.WARNING, 'starts_close', message)
    yield from check_waiting_room(world, body, usable)
    capabilities = team_capabilities(team)
    yield from check_energy(team, world, capabilities)
    yield from _against_rules(team, roadmap, capabilities, usable)
    yield from _against_walls(team, world, roadmap, usable)
    yield from _tight_openings(world, radii, body.pose_error_m)
    for kind, skill in team.skills.items():
        if not _able(team.robots, capabilities, skill.requires, skill.needs):
            yield Finding(
                Severity.WARNING,
                'skill_unusable',
                f'skills.{kind}: no robot has {_demands(skill.requires, skill.needs)}; give that '
                'to one, unless such a robot joins later',
            )
        fewest, most = skill.stops
        if kind in FROM_AND_TO and not skill.is_declared and not fewest <= 2 <= most:
            message = (
                f'skills.{kind}: `stops` is [{fewest}, {most}], but a delivery has two, so each '
                'would be refused; add `stops: [2, 2]`'
            )
            yield Finding(Severity.WARNING, 'skill_unusable', message)


def _against_rules(
    team: Team,
    roadmap: Roadmap,
    capabilities: Mapping[str, tuple[str, ...]],
    starts: Mapping[str, Pose2D],
) -> Iterator[Finding]:
    """Restrictions that admit nobody, and robots that start or live where they may not be."""
    book = roadmap.rules.local
    if not book:
        return
    own = {x.name: _roadmap_of(x, team, roadmap, capabilities) for x in team.robots}
    for rule in book.restrictions:
        if all(rule.name in one.conditions.rules.names for one in own.values()):
            message = f'robots: none is admitted by {rule.words}; check capabilities and width_m'
            yield Finding(Severity.WARNING, 'nobody_admitted', message)
    for robot in team.robots:
        spots = {'start': starts.get(robot.name), 'home': roadmap.places.get(robot.home)}
        for what, at in spots.items():
            if at is not None and (rules := own[robot.name].rules_against((at, at))):
                message = f'robot {robot.name}: {in_words(rules)} forbids its {what}; move that'
                yield Finding(Severity.WARNING, 'start_forbidden', message)


def _roadmap_of(
    robot: RobotEntry, team: Team, roadmap: Roadmap, capabilities: Mapping[str, tuple[str, ...]]
) -> Roadmap:
    """With the rules that always apply to a robot."""
    book = roadmap.rules.local
    barring = book.barring(capabilities[robot.name], robot.amounts, team.body.radius_m)
    return under_rules(roadmap, book.permanent | barring, team.body_of(robot))


def _against_walls(
    team: Team, world: World, roadmap: Roadmap, starts: Mapping[str, Pose2D]
) -> Iterator[Finding]:
    """The places that robots cannot reach from their starts because of their size."""
    book = roadmap.rules.local
    barred: dict[tuple[str, tuple[str, ...], float], list[str]] = {}
    for robot in team.robots:
        names, start = book.too_narrow(robot.amounts, team.body.radius_m), starts.get(robot.name)
        if names and start is not None:
            own = under_rules(roadmap, names, team.body_of(robot))
            if lost := tuple(x for x in world.places if own.rules_against((start, own.places[x]))):
                lost = tuple(x for x in lost if world.places[x].kind != WAYPOINT) or lost
                cause = in_words(book.named(names)), lost, team.body_of(robot).radius_m
                barred.setdefault(cause, []).append(robot.name)
    for (words, lost, radius_m), robots in barred.items():
        message = (
            f'robots: {listed(robots)} cannot reach {listed(lost)}, because of {words}, and will '
            f'get no task there; widen the way to {2 * (radius_m + LEAST_GAP_M):.2f} m, or add '
            'a lane'
        )
        yield Finding(Severity.WARNING, 'body_too_wide', message)


def _tight_openings(world: World, radii: Mapping[str, float], error_m: float) -> Iterator[Finding]:
    """The openings that robots fit, but only slowly or with a better pose than the team states."""

    def clearance(level: str, points: Points) -> Floats:
        return floor_of(world, level).clearance(as_xy(points))

    for radius_m in sorted(set(radii.values())):
        robots = listed([name for name in radii if radii[name] == radius_m])
        least_m = 2 * max(BODY_M, radius_m + LEAST_GAP_M) - ACROSS_M
        roomy_m = 2 * (radius_m + max(WALL_GAP_M, error_m + STEERING_M))
        found = openings(world, clearance, roomy_m) if roomy_m > 2 * BODY_M else ()
        for one in {x.where: x for x in found if x.width_m >= least_m}.values():
            needed_m = round(one.width_m / 2 - radius_m - STEERING_M, 3)
            verdict = (
                f'but body.pose_error_m is {error_m:g}, so a body may touch its sides; localise '
                f'better there, widen it to {roomy_m:.2f} m, or put a restriction on its lane'
                if needed_m < error_m
                else 'which body.pose_error_m meets; expect a slow walk there'
            )
            message = (
                f'robots: for {robots}, the opening at {one.where} is {one.width_m:.2f} m wide '
                f'and needs a pose within {needed_m:g} m, {verdict}'
            )
            yield Finding(Severity.WARNING, 'tight_opening', message)


def check_tasks(stage: Stage) -> Iterator[Finding]:
    """The tasks of a scenario that its team cannot do."""
    roadmap, capabilities = stage.world.roadmap(), team_capabilities(stage.team)
    limit_s = stage.scenario.time_limit_s
    for task in stage.scenario.tasks:
        causes = [
            _unstaffed(task, stage, capabilities, roadmap),
            *_bad_stops(task, stage, roadmap),
        ]
        if task.at >= limit_s:
            causes.append(
                f'it arrives at {task.at:g} s, but time_limit_s is {limit_s:g}; raise it'
            )
        for cause in filter(None, causes):
            yield Finding(Severity.ERROR, 'task_impossible', f'task {task.name}: {cause}')


def _able(
    robots: Sequence[RobotEntry],
    capabilities: Mapping[str, tuple[str, ...]],
    requires: Sequence[str],
    needs: Mapping[str, float],
) -> list[RobotEntry]:
    return [
        robot
        for robot in robots
        if set(requires) <= set(capabilities[robot.name])
        and all(robot.quantities.get(name, 0.0) >= least for name, least in needs.items())
    ]


def _demands(requires: Sequence[str], needs: Mapping[str, float]) -> str:
    amounts = (f'{name} of {least:g}' for name, least in needs.items())
    return ' and '.join([*dict.fromkeys(requires), *amounts])


def _unstaffed(
    task: Arrival, stage: Stage, capabilities: Mapping[str, tuple[str, ...]], roadmap: Roadmap
) -> str:
    """The reason why too few robots can take a task; empty if there are enough."""
    team, spec = stage.team, task.spec(0.0)
    skills = {kind: skill_profile(one) for kind, one in team.skills.items()}
    if spec.kind == HAND_OVER and HAND_OVER not in skills:
        spec = replace(spec, steps=tuple(Step(kind=kind) for kind in HAND_OVER_SKILLS))
    skill = skill_of(spec, skills)
    if skill is None:
        return f'it needs the skill {missing_skill(spec, skills)!r}; add it to the team file'
    requires = (*skill.requires, *spec.capabilities)
    needs = {
        name: max(skill.needs.get(name, 0.0), spec.quantities.get(name, 0.0))
        for name in (*skill.needs, *spec.quantities)
    }
    robots = _able(team.robots, capabilities, requires, needs)
    if len(robots) < spec.robots_needed:
        return (
            f'it needs {spec.robots_needed} with {_demands(requires, needs)}, but the team has '
            f'{len(robots)}; change the task, or the capabilities of a robot'
        )
    if task.roles:
        fits = nx.Graph()
        fits.add_nodes_from(range(len(task.roles)))
        for number, role in enumerate(task.roles):
            able = _able(robots, capabilities, role.capabilities, role.quantities)
            fits.add_edges_from((number, robot.name) for robot in able)
        filled = nx.bipartite.maximum_matching(fits, range(len(task.roles)))
        if open_roles := [role.name for n, role in enumerate(task.roles) if n not in filled]:
            return f'no robot is left for the role {listed(open_roles)}; add one that fits it'
    stops = spec.stops
    first = roadmap.pose_of(stops[0]) if stops else None
    if first is not None and _is_finite(first) and roadmap.is_reachable(first):
        starts = filter(_is_finite, (team.start_pose(robot.name) for robot in robots))
        count = sum(roadmap.is_connected(roadmap.on_level(start), first) for start in starts)
        if count < spec.robots_needed:
            return (
                f'{count} of the capable robots can reach {_named(stops[0])} from their starts, '
                f'but it needs {spec.robots_needed}; add a lane, or move a start'
            )
        way = [at for at in map(roadmap.pose_of, stops) if at is not None and _is_finite(at)]
        barring = [
            _roadmap_of(robot, team, roadmap, capabilities).rules_against(
                (roadmap.on_level(team.start_pose(robot.name)), *way)
            )
            for robot in robots
        ]
        if barring.count([]) < spec.robots_needed:
            rules = in_words(itertools.chain(*barring))
            return f'too few capable robots may pass {rules}; change the task or the rule'
    return ''


def _bad_stops(task: Arrival, stage: Stage, roadmap: Roadmap) -> Iterator[str]:
    usable = []
    for stop in task.spec(0.0).stops:
        at = roadmap.pose_of(stop)
        if at is None or not _is_finite(at):
            yield f'{_named(stop)} is no position; fix it'
        elif not stop.place and (
            obstacle := floor_of(stage.world, at.level).obstacle_at(at, stage.world.room_m)
        ):
            yield f'{obstacle} leaves no room at {_named(stop)}; move the stop'
        elif not roadmap.is_reachable(at):
            yield f'{_named(stop)} is off the roadmap; move the stop, or add a lane'
        else:
            usable.append((stop, at))
    for (stop, here), (following, there) in itertools.pairwise(usable):
        if not roadmap.is_connected(here, there):
            yield f'no route leads from {_named(stop)} to {_named(following)}; add a lane'


def _is_finite(pose: Pose2D) -> bool:
    return math.isfinite(pose.x * pose.x + pose.y * pose.y)


def _named(stop: Stop) -> str:
    return stop.place or f'({stop.pose.x:g}, {stop.pose.y:g})'
