# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Stores a shift as JSON. Unlike a seed, the file means the same after the generator changes."""

from __future__ import annotations

from collections.abc import Collection
from pathlib import Path

import msgspec

from muster.core.operations.table import OPERATIONS
from muster.core.types import ConfigurationError, TaskSpec
from muster.runtime.faults.failures import DEAD_SPOT, FAILURES, ROAMING, Failure
from muster.runtime.files.scenario_file import Sensors, site_offences
from muster.runtime.files.team_file import Team
from muster.runtime.files.text_file import decode, read_bytes
from muster.runtime.files.world_file import World
from muster.scenarios.shifts.shift import Event, Happening, Shift
from muster.simulation.vehicles.faults import FleetFault

REMEDY = 'correct it, or write the file again with `muster simulate --group shifts --save`'


def shift_text(shift: Shift) -> str:
    """JSON with one line for each field and event. The long world comes last."""
    fields = {k: msgspec.json.encode(x).decode() for k, x in msgspec.to_builtins(shift).items()}
    events = ','.join(f'\n  {msgspec.json.encode(one).decode()}' for one in shift.events)
    fields['events'] = f'[{events}\n ]'
    names = sorted(fields, key=lambda name: (name == 'world', name == 'team'))
    return '{\n' + ',\n'.join(f' "{name}": {fields[name]}' for name in names) + '\n}\n'


def read_shift(path: Path) -> Shift:
    """Read a stored shift, or raise a `ConfigurationError` that names the mistake."""
    where = ''
    try:
        shift = msgspec.json.decode(decode(read_bytes(path), str(path)), type=Shift)
        world, team = World.model_validate(shift.world), Team.model_validate(shift.team)
        Sensors.model_validate(shift.sensors)
        msgspec.convert(shift.backlog, tuple[TaskSpec, ...])
        for name in shift.switched_off:
            _require(name, team.member_names)
        for number, event in enumerate(shift.events):
            where = f'events[{number}]: '
            _check(event, world, team)
    except ConfigurationError as error:
        raise ConfigurationError(f'{path}: {where}{error}') from None
    except KeyError as error:
        raise ConfigurationError(f'{path}: {where}lacks the argument {error}; {REMEDY}') from None
    except (msgspec.DecodeError, ValueError, TypeError, RecursionError) as error:
        raise ConfigurationError(f'{path}: {where}{error}; {REMEDY}') from None
    return shift


def _check(event: Event, world: World, team: Team) -> None:
    given = event.arguments
    is_about_robot = event.kind in (Happening.CARRIED, Happening.POWER_LOSS)
    if 'robot' in given or is_about_robot:
        _require(given['robot'], team.member_names)
    match event.kind:
        case Happening.ORDER:
            msgspec.convert(given['spec'], TaskSpec)
        case Happening.REQUEST:
            _require(event.operation, (*OPERATIONS, 'estop', 'release_estop'))
        case Happening.FAILURE:
            _require(Failure(**given).failure, FAILURES)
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
        case Happening.POWER_CUT:
            msgspec.convert(given['seconds'], float)
        case Happening.VEHICLE_FAULT:
            msgspec.convert(given, FleetFault)


def _require(name: str, known: Collection[str]) -> None:
    if name not in known:
        raise ConfigurationError(f'{name!r} is not known; use one of: {", ".join(sorted(known))}')
