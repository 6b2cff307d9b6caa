# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stores a shift as JSON or as a scenario. Unlike a seed, a file outlasts its generator."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Collection, Iterator
from pathlib import Path
from typing import Any

import msgspec
import yaml

from muster.core.operations.table import OPERATIONS
from muster.core.types import ConfigurationError, TaskSpec
from muster.extensions.vehicles.simulation.faults import FleetFault
from muster.runtime.faults.failures import ALL_FAILURES, DEAD_SPOT, ROAMING, Failure
from muster.runtime.files.scenario_file import Scenario, Stage, site_offences
from muster.runtime.files.team_file import Team
from muster.runtime.files.text_file import decode, read_bytes
from muster.runtime.files.world_file import World
from muster.selftest.shifts.shift import Event, Happening, Shift
from muster.sites.writing import world_text

DRAIN_S = 1200.0
"""[s] after the last event within which all tasks must have ended."""
REMEDY = 'correct it, or write the file again with `muster simulate --group shifts --save`'


def shift_text(shift: Shift) -> str:
    """JSON with one line for each field and event. The long world comes last."""
    fields = {k: msgspec.json.encode(x).decode() for k, x in msgspec.to_builtins(shift).items()}
    events = ','.join(f'\n  {msgspec.json.encode(one).decode()}' for one in shift.events)
    fields['events'] = f'[{events}\n ]'
    names = sorted(fields, key=lambda name: (name == 'world', name == 'team'))
    return '{\n' + ',\n'.join(f' "{name}": {fields[name]}' for name in names) + '\n}\n'


def write_scenario(shift: Shift, folder: Path) -> Path:
    """Write a scenario for `muster rehearse`, with its team and its world. Return its file."""
    stage, team = stage_of(shift, folder), shift.team | {'world': './world.yaml'}
    for file, fields in ((stage.team_file, team), (stage.scenario_file, _scenario(shift))):
        plain = json.loads(json.dumps(fields))  # no tuples, and no aliases
        file.write_text(yaml.safe_dump(plain, sort_keys=False, default_flow_style=None), 'utf-8')
    return stage.scenario_file


def stage_of(shift: Shift, folder: Path) -> Stage:
    """Return the scenario of a shift. Its world file, which robots keep, is put in a folder."""
    team = Team.model_validate(shift.team | {'world': './world.yaml'})
    world, scenario = World.model_validate(shift.world), Scenario(**_scenario(shift))
    (folder / team.world).write_text(world_text(world), encoding='utf-8')
    return Stage(scenario, folder / 'scenario.yaml', team, folder / 'team.yaml', world)


def _scenario(shift: Shift) -> dict[str, Any]:
    shared = {name: getattr(shift, name) for name in ('sensors', 'handling', 'switched_off')}
    elsewhere = {*shared, 'seed', 'world', 'team', 'scenario'}
    own = {k: x for k, x in msgspec.to_builtins(shift).items() if k not in elsewhere}
    head = {
        'title': f'Seed {shift.seed}',
        'team': './team.yaml',
        'time_limit_s': shift.seconds + DRAIN_S,
    }
    return head | shared | shift.scenario | {'shift': own}


def shift_in(stage: Stage, seed: int) -> Shift:
    """Return the section `shift` of a scenario, or raise a `ConfigurationError`."""
    with _reading(f'{stage.scenario_file}: shift'):
        given = stage.scenario.shift | {'seed': seed, 'world': {}, 'team': {}}
        return _checked(msgspec.convert(given, Shift), stage.world, stage.team)


def read_shift(path: Path) -> Shift:
    """Read a stored shift, or raise a `ConfigurationError` that names the mistake."""
    with _reading(str(path)):
        shift = msgspec.json.decode(decode(read_bytes(path), str(path)), type=Shift)
        Scenario(**_scenario(shift))
        return _checked(shift, World.model_validate(shift.world), Team.model_validate(shift.team))


@contextlib.contextmanager
def _reading(where: str) -> Iterator[None]:
    try:
        yield
    except ConfigurationError as error:
        raise ConfigurationError(f'{where}: {error}') from None
    except KeyError as error:
        raise ConfigurationError(f'{where}: lacks the argument {error}; {REMEDY}') from None
    except (msgspec.DecodeError, ValueError, TypeError, RecursionError) as error:
        raise ConfigurationError(f'{where}: {error}; {REMEDY}') from None


def _checked(shift: Shift, world: World, team: Team) -> Shift:
    msgspec.convert(shift.backlog, tuple[TaskSpec, ...])
    struck = [x.robot for x in shift.faults if hasattr(x, 'robot')]
    struck += (name for one in shift.faults for name in getattr(one, 'robots', ()))
    for name in (*shift.switched_off, *struck):
        _require(name, team.member_names)
    for number, event in enumerate(shift.events):
        with _reading(f'events[{number}]'):
            _check(event, world, team)
    return shift


def _check(event: Event, world: World, team: Team) -> None:
    given = event.arguments
    is_about_robot = event.kind in (Happening.CARRIED, Happening.POWER_LOSS, Happening.BAD_GAUGE)
    if 'robot' in given or is_about_robot:
        _require(given['robot'], team.member_names)
    match event.kind:
        case Happening.ORDER:
            msgspec.convert(given['spec'], TaskSpec)
        case Happening.REQUEST:
            _require(event.operation, (*OPERATIONS, 'estop', 'release_estop'))
        case Happening.FAILURE:
            _require(Failure(**given).failure, ALL_FAILURES)
            if given['failure'] in (DEAD_SPOT, ROAMING):
                for field, why in site_offences(Failure(**given), world):
                    raise ConfigurationError(f'{field} {why}')
        case Happening.SPILL | Happening.RENAME:
            _require(given['place'], world.places)
        case Happening.CRATES:
            for place in msgspec.convert(given['lane'], tuple[str, str]):
                _require(place, world.places)
        case Happening.BUILDING_FAULT:
            _require(given['lift'], ('', *world.lifts))
        case Happening.SLOW_LIFT:
            _require(given['lift'], world.lifts)
            msgspec.convert((given['busy_s'], given['early_s']), tuple[float, float])
        case Happening.BAD_GAUGE:
            msgspec.convert((given['reading'], given['seconds']), tuple[float, float])
        case Happening.POWER_CUT:
            msgspec.convert(given['seconds'], float)
        case Happening.VEHICLE_FAULT:
            msgspec.convert(given, FleetFault)


def _require(name: str, known: Collection[str]) -> None:
    if name not in known:
        raise ConfigurationError(f'{name!r} is not known; use one of: {", ".join(sorted(known))}')
