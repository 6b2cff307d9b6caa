# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Writes the world, team and scenario of one run, so that the usual readers check them.

If no run of a campaign has a failure, loss or delay, and no axis is about timing, its robots send
a heartbeat only every 2 s, and make their routine checks ten times less often. Awards, bids and
grants of floor do not wait for those. A body whose command hardly changes is then stepped every
0.3 s instead of every 0.1 s. The planner, the floor rules, the skills and the invariants are the
same. `heartbeats: full` turns this off. Results of the two modes are stored apart, so adding the
first fault to a campaign repeats its runs. See the measured speed and error.

A campaign's bodies speed up at 0.75 m/s^2, brake at 1 m/s^2, reach 95 % of a commanded turning
rate at 6 rad/s^2, and take 1 s to set a parcel down. Their top speed is 0.6 m/s for a
`motion.speed` from 0.5 to 0.55 m/s, 1.2 times a lower one, and 1.09 times a higher one.
"""

from __future__ import annotations

import copy
import errno
import itertools
import json
import math
import random
import re
import socket
import tempfile
import warnings
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

import yaml

from muster.core.types import ConfigurationError, Pose2D
from muster.runtime.allocators import require_allocator
from muster.runtime.faults.failures import FAILURES, Lasts
from muster.runtime.files.limits import MAX_ITEMS
from muster.runtime.files.scenario_file import Stage, read_scenario
from muster.runtime.files.team_file import Team
from muster.runtime.files.text_file import InputWarning
from muster.runtime.files.world_file import DOCK, PARKING, WAYPOINT, World, read_world
from muster.runtime.files.yaml_file import read_yaml
from muster.scenarios.campaigns.campaign_file import (
    DEFAULT_ROBOTS,
    Conditions,
    Configuration,
    Plan,
    Rate,
    label,
)
from muster.scenarios.campaigns.learned import with_learned
from muster.scenarios.campaigns.pedestrians import draw_people
from muster.simulation.workers.executors import ClusterError
from muster.sites import connected_places
from muster.sites.checking import require_runnable
from muster.sites.trial import standing_places
from muster.sites.writing import world_text

DEFAULT_ROBOT = {'capabilities': ['walk', 'camera', 'arms']}
SHORT_AXES = {'allocator': 'allocation', 'idle': 'coordination'}
"""Fields of a team file that an axis may name without their section."""
PLACEMENT = ('name', 'start', 'level', 'home')
"""Fields that a copy of a robot's entry does not inherit."""


class NoRoomError(ClusterError):
    """A full disk is no result of a run: the campaign stops, and can be resumed."""


def stage_run(plan: Plan, configuration: Configuration, seed: int, folder: Path) -> Stage:
    """Write the files of a run into a folder, and read them; raises ConfigurationError."""
    tasks: list[dict[str, Any]] = []
    with warnings.catch_warnings(), _in_users_terms(plan, folder, tasks):
        warnings.simplefilter('ignore', InputWarning)  # shown when the campaign was read
        conditions = _conditions(plan, configuration, folder)
        (folder / 'world.yaml').write_text(plan.world, encoding='utf-8')
        site = read_world(folder / 'world.yaml')
        # Robots first: where they start must not depend on the docks that are compared.
        robots, world = _robots(plan, conditions, site)
        world = _with_docks(world, conditions.docks)
        if drawn := draw_people(site, conditions.pedestrians, seed):
            world = world.model_copy(update={'people': (*world.people, *drawn)})
        (folder / 'world.yaml').write_text(world_text(world), encoding='utf-8')
        team = _team(plan, conditions, configuration, robots)
        if plan.health:
            (folder / 'health.yaml').write_text(plan.health, encoding='utf-8')
        tasks += _tasks(plan, conditions, site, team.get('skills'), seed)
        span_s = max(plan.campaign.duration_s, *(one['at'] for one in tasks))
        scenario = {
            'title': plan.campaign.title or 'campaign',
            'team': './team.yaml',
            'time_limit_s': span_s + plan.campaign.drain_s,
            'tasks': tasks,
            'stand_ins': plan.campaign.stand_ins,
            'faults': list(_faults(conditions, [one['name'] for one in robots], span_s, seed)),
        }
        _write(folder / 'team.yaml', with_learned(team, plan.learned))
        _write(folder / 'scenario.yaml', scenario)
        stage = read_scenario(folder / 'scenario.yaml')
        require_allocator(stage.team.allocation.allocator)
        return stage


@contextmanager
def _in_users_terms(plan: Plan, folder: Path, tasks: list[dict[str, Any]]) -> Iterator[None]:
    """Errors name the order or the rate, instead of the lines of files that the user never saw."""

    def source(found: re.Match[str]) -> str:
        kind, number = tasks[int(found[1])]['name'].split('-')
        if kind == 'order':
            return f'{Path(plan.campaign.workload.orders).name}: line {number}: '
        return f'workload.rates[{kind.removeprefix("rate")}].'

    try:
        yield
    except ConfigurationError as error:
        text = re.sub(r' \(line \d+\)$', '', str(error).replace(f'{folder}/', ''), flags=re.M)
        text = re.sub(r'^scenario\.yaml: tasks\[(\d+)\][.: ] ?', source, text, flags=re.M)
        text = re.sub(r'^(axes|scenario)\.yaml: |(?<=^team)\.yaml', '', text, flags=re.M)
        raise ConfigurationError('\n'.join(dict.fromkeys(text.splitlines()))) from error


def check_plan(plan: Plan) -> Stage:
    """Refuse a campaign with a value that works neither with the first nor with the last values
    of the other axes. Returns one of its runs."""
    axes = plan.campaign.axes
    ends = [{axis: values[end] for axis, values in axes.items()} for end in (0, -1)]
    tried: dict[str, Stage | ConfigurationError] = {}
    with scratch_folder() as folder:
        for change in [{axis: one} for axis, values in axes.items() for one in values] or [{}]:
            errors = []
            for configuration in (others | change for others in ends):
                key = label(configuration)
                if key not in tried:
                    try:
                        tried = {key: stage_run(plan, configuration, 0, folder)}
                    except ConfigurationError as error:
                        tried = {key: error}
                if isinstance(outcome := tried[key], Stage):
                    stage = outcome
                    break
                errors.append(f'with {described(configuration)}:\n{outcome}' if axes else outcome)
            else:
                raise ConfigurationError(str(errors[0]))
    require_runnable(stage.world, plan.campaign.site or plan.campaign.team)
    return stage


@contextmanager
def scratch_folder() -> Iterator[Path]:
    """For the files of a run."""
    try:
        with tempfile.TemporaryDirectory(prefix='muster_campaign_') as folder:
            yield Path(folder)
    except OSError as error:
        if error.errno not in (errno.ENOSPC, errno.EDQUOT):
            raise
        raise NoRoomError(
            f'{tempfile.gettempdir()} on {socket.gethostname()} cannot hold the files of a run '
            f'({error.strerror}); make room or set TMPDIR, and run this again'
        ) from error


def idle_docks(plan: Plan, stage: Stage) -> list[str]:
    """A note if the docks are varied, but no robot would walk long enough to need one."""
    axes, team = plan.campaign.axes, stage.team
    if 'docks' not in axes or 'battery_fault' in plan.campaign.failures:
        return []
    if any(re.search('battery|motion|charge|skills|load', axis) for axis in axes):
        return []
    work_w = max((one.power_w for one in team.skills.values()), default=0.0)
    for robot in team.robots:
        motion = team.motion_of(robot)
        most_j = stage.scenario.time_limit_s * (max(motion.walking_w, motion.idle_w) + work_w)
        if most_j >= (robot.battery - motion.charge_below) * motion.battery_j:
            return []
    return ['docks (no battery runs low this soon: raise duration_s, or vary robots.*.battery)']


def described(configuration: Configuration) -> str:
    """`robots=4, loss=0.1`"""
    return ', '.join(f'{axis}={label(value)}' for axis, value in configuration.items())


def _is_condition(axis: str) -> bool:
    return axis in Conditions.model_fields or axis.startswith('failures.')


def _conditions(plan: Plan, configuration: Configuration, folder: Path) -> Conditions:
    fields = plan.campaign.model_dump(include=set(Conditions.model_fields), exclude_none=True)
    for axis in filter(_is_condition, configuration):
        _set(fields, axis.split('.', 1), configuration[axis], axis)
    _write(folder / 'axes.yaml', fields)
    conditions = read_yaml(folder / 'axes.yaml', Conditions)
    for name in conditions.failures.keys() - FAILURES.keys():
        raise ConfigurationError(f'failures names {name!r}, but they are {", ".join(FAILURES)}')
    return conditions


def _write(path: Path, document: dict[str, Any]) -> None:
    plain = json.loads(json.dumps(document))  # no tuples, and no aliases
    dumper = getattr(yaml, 'CSafeDumper', yaml.SafeDumper)
    path.write_text(yaml.dump(plain, Dumper=dumper, sort_keys=False), encoding='utf-8')


def _set(node: Any, path: list[str], value: Any, axis: str) -> None:
    """Set a field by its path; `*` stands for every item, and a name for that robot."""
    part, rest = path[0], path[1:]
    keys: list[Any]
    if isinstance(node, dict):
        keys = list(node) if part == '*' else [part]
    elif isinstance(node, list) and part == '*':
        keys = list(range(len(node)))
    elif isinstance(node, list) and part.isdecimal() and int(part) < len(node):
        keys = [int(part)]
    elif isinstance(node, list) and any(_is_named(one, part) for one in node):
        keys = [index for index, one in enumerate(node) if _is_named(one, part)]
    else:
        raise ConfigurationError(f'axes.{axis}: the team file has no {part!r} there; correct it')
    for key in keys:
        if not rest:
            node[key] = copy.deepcopy(value)
            continue
        if isinstance(node, dict) and node.get(key) is None:
            node[key] = {}
        _set(node[key], rest, value, axis)


def _is_named(item: Any, name: str) -> bool:
    return isinstance(item, dict) and item.get('name') == name


def _with_docks(world: World, count: int | None) -> World:
    """The first docks by name; further ones are put where a robot is in nobody's way."""
    docks = world.docks()
    if count is None:
        return world
    kinds = dict.fromkeys(docks[count:], WAYPOINT)
    if count > len(docks):
        free = (WAYPOINT, PARKING)  # not a place of work, which a charging robot would block
        taken = [world.pose_of(name) for name, one in world.places.items() if one.kind not in free]
        world, added = standing_places(world, count - len(docks), taken, 'more docks')
        kinds = dict.fromkeys(added, DOCK)
    changed = {name: world.places[name].model_copy(update={'kind': kinds[name]}) for name in kinds}
    return world.model_copy(update={'places': world.places | changed})


def _robots(plan: Plan, conditions: Conditions, world: World) -> tuple[list[Any], World]:
    """The team's first robots, and then copies of them in turn."""
    given = copy.deepcopy(plan.team.get('robots', []))
    count = conditions.robots or len(given) or DEFAULT_ROBOTS
    robots, used = given[:count], {one['name'] for one in given}
    names = (name for number in itertools.count(1) if (name := f'robot_{number}') not in used)
    for model in itertools.islice(itertools.cycle(given or [DEFAULT_ROBOT]), count - len(robots)):
        inherited = {field: one for field, one in model.items() if field not in PLACEMENT}
        robots.append({'name': next(names), **copy.deepcopy(inherited)})
    if unplaced := [one for one in robots if 'start' not in one]:
        placed = ((one['start'], one.get('level') or '') for one in robots if 'start' in one)
        taken = [Pose2D(x, y, yaw, world.level_of(level)) for (x, y, yaw), level in placed]
        world, places = standing_places(world, len(unplaced), taken, 'more robots')
        for robot, at in zip(unplaced, map(world.pose_of, places), strict=True):
            robot.update(start=[at.x, at.y, at.yaw], level=at.level, home='')
    if (squads := conditions.squads) is not None:
        if squads > count:
            raise ConfigurationError(f'{count} robots do not make {squads} squads')
        for number, robot in enumerate(robots):
            robot['squad'] = f'squad_{number * squads // count + 1}'
    return robots, world


def _team(
    plan: Plan, conditions: Conditions, configuration: Configuration, robots: list[Any]
) -> dict[str, Any]:
    team = {k: copy.deepcopy(v) for k, v in plan.team.items() if k not in ('keys', 'operators')}
    team |= {'world': './world.yaml', 'robots': robots}
    if plan.health:
        team['health'] = './health.yaml'
    if conditions.timing:
        profile = ('heartbeat_s', 'election_min_s', 'election_max_s')
        kept = {k: v for k, v in (team.get('coordination') or {}).items() if k not in profile}
        team['coordination'] = kept | {'timing': conditions.timing}
    for axis in itertools.filterfalse(_is_condition, configuration):
        path = re.findall(r'[^.\[\]]+', axis.removeprefix('team.')) or ['']
        if axis in SHORT_AXES:
            path = [SHORT_AXES[axis], axis]
        if path[0] == 'world':
            raise ConfigurationError(f'axes.{axis}: a campaign has one site; write one for each')
        if path[0] not in Team.model_fields:
            raise ConfigurationError(
                f'axes.{axis}: is no field of a team file, and none of '
                f'{", ".join(Conditions.model_fields)}; correct it'
            )
        _set(team, path, configuration[axis], axis)
    return team


def _stop_count(skills: Any, rate: Rate, index: int) -> int:
    """How many stops a generated task has. Bad entries are the team reader's."""
    if not isinstance(skills, dict):
        return 1
    if rate.kind not in skills:
        raise ConfigurationError(
            f'workload.rates[{index}].kind is {rate.kind!r}, but skills are {", ".join(skills)}'
        )
    match skills[rate.kind]:
        case {'stops': [int(fewest), int(most)]}:
            return min(max(fewest, 1), most)
    return 1


def _tasks(
    plan: Plan, conditions: Conditions, site: World, skills: Any, seed: int
) -> list[dict[str, Any]]:
    """They depend on the seed and the load alone, so that teams are compared on the same work."""
    tasks = [one | {'at': one['at'] / conditions.load} for one in plan.orders]
    rates = plan.campaign.workload.rates
    for index, rate in enumerate(rates):
        rng, count = random.Random(f'{seed}/rate {index}'), _stop_count(skills, rate, index)
        places = _places(site, rate, index, count)
        fields = rate.model_dump(exclude={'per_hour', 'places'})
        times = list(_poisson(rng, rate.per_hour * conditions.load, plan.campaign.duration_s))
        if not (times or tasks) and index == len(rates) - 1:
            times = [0.0]  # a scenario cannot be empty
        for number, at in enumerate(times):
            at_places = rng.sample(places, count)
            tasks.append({'name': f'rate{index}-{number}', 'at': at, 'stops': at_places, **fields})
    return tasks


def _places(site: World, rate: Rate, index: int, count: int) -> list[str]:
    where = f'workload.rates[{index}].places'
    kinds = {name: site.places[name].kind for name in sorted(connected_places(site))}
    for name in rate.places:
        if name not in kinds and name not in kinds.values():
            raise ConfigurationError(
                f'{where} names {name!r}, which is no connected place of {site.name} and no kind '
                f'of place; kinds are {", ".join(sorted(set(kinds.values())))}'
            )
    places = [
        name
        for name, kind in kinds.items()
        if ({name, kind} & set(rate.places) if rate.places else kind != DOCK)
    ]
    if len(places) < count:
        raise ConfigurationError(f'{where} has {len(places)}, but {rate.kind} needs {count}')
    return places


def _poisson(rng: random.Random, per_hour: float, span_s: float) -> Iterator[float]:
    if per_hour * span_s / 3600 > MAX_ITEMS['tasks']:
        raise ConfigurationError(f'{per_hour:g} an hour are too many for one run; lower the rate')
    at = 0.0
    while per_hour and (at := at + rng.expovariate(per_hour / 3600)) < span_s:
        yield round(at, 3)


def _faults(
    conditions: Conditions, robots: list[str], span_s: float, seed: int
) -> Iterator[dict[str, Any]]:
    # A message passes the radios of two robots.
    radio = {
        'message_loss': round(1 - math.sqrt(1 - conditions.loss), 9),
        'message_delay': 1e3 * conditions.delay_s / 2,
    }
    for robot in robots:
        for name, severity in radio.items():
            if severity:
                yield {'at': 0, 'target': robot, 'failure': name, 'severity': severity}
        for name, per_hour in sorted(conditions.failures.items()):
            fault: dict[str, Any] = {'target': robot, 'failure': name}
            if name == 'process_kill':
                fault['restart_after_s'] = conditions.repair_s
            elif FAILURES[name].lasts is not Lasts.AN_INSTANT:
                fault['duration_s'] = conditions.repair_s
            for at in _poisson(random.Random(f'{seed}/{robot}/{name}'), per_hour, span_s):
                yield {'at': at, **fault}
