# Copyright 2026 The muster maintainers
# SPDX-License-Identifier: Apache-2.0

"""Gives a campaign the values that a real team has learned (`muster learning status --json`).

Speeds, powers and the times of skills replace those of the team file. What a team file cannot
state is put into the ledger as the team's first learned model. Bodies keep to both.

- Speed and walking power of a robot: Replace its `motion.speed` and `motion.walking_w`. A robot
  that the file lacks, such as a copy, gets the mean over the robots with the same stated values,
  or else over all.
- Time and power of a skill: Replace its `duration_s` and `power_w`.
- Turns, areas, loads, and tasks that state their duration: Become the team's first model. With
  `learning: false`, only the bodies follow them.

A body walks at its learned speed, and stays at a task's last stop until the learned time of the
whole task is over. The time for which it stands and waits on its route is added. The learned
spread is not used. Areas are matched by their coordinates, so remove their rows when you plan
another site. You can also edit the `learned` values to try other ones.
"""

from __future__ import annotations

import math
import re
import statistics
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from pydantic import BaseModel, ConfigDict

from muster.core.ledger.commands import SetModel
from muster.core.services.learning.types import model
from muster.core.services.learning.types.corrections import Corrections
from muster.core.services.learning.types.model import (
    MAX_KEYS,
    MAX_VALUE,
    Parameter,
    TeamModel,
    key,
)
from muster.core.types import ConfigurationError
from muster.runtime.files.team_file import Motion, Team
from muster.runtime.files.yaml_file import file_error, read_yaml
from muster.simulation.bodies.battery import G1_BATTERY
from muster.simulation.bodies.kinematic import KinematicBody
from muster.simulation.bodies.pacing import Pacing
from muster.simulation.bodies.physique import G1
from muster.simulation.simulated_run import SimulatedRun

REMEDY = 'write it with `muster learning status --json`, after the team has done some tasks'
RETRY_S = 0.1
"""[s] between two attempts to put the first model into the ledger."""
OF_ROBOTS = {'speed': 'speed', 'walking power': 'walking_w'}
"""The field of `motion`, by the name of a quantity."""
OF_TEAM = {
    'half turn when setting out, as a walk of()': model.TURN_OUT,
    'half turn when arriving, as a walk of()': model.TURN_IN,
    r'walking time in the area at (.+)': model.AREA,
    r'walking time with \d+ kg()': model.LOAD,
    '(.+) time, where a task states it': model.GIVEN,
    '(.+) time': model.SKILL,
    '(.+) power': model.SKILL_POWER,
}
"""The quantity of the team's model, by a pattern for its name."""
UNUSED = 'spread of durations|version of .+'
RANGES = {
    'speed': (0.01, 10.0, 'm/s'),
    'walking_w': (0.0, 1e5, 'W'),
    model.SKILL: (0.0, 1e6, 's'),
    model.SKILL_POWER: (0.0, 1e5, 'W'),
    **dict.fromkeys(model.TURNS, (0.0, 9.5, 'm')),
    **dict.fromkeys((model.AREA, model.LOAD, model.GIVEN), (4.9, 2010.0, '%')),
}
"""The least, the most and the unit of what a team can learn."""


class _Open(BaseModel):
    """A later release may print more."""

    model_config = ConfigDict(extra='ignore', allow_inf_nan=False, str_strip_whitespace=True)


class _Row(_Open):
    robot: str = ''
    quantity: str
    stated: float
    learned: float


class _Learning(_Open):
    values: tuple[_Row, ...]


class _Status(_Open):
    learning: _Learning | None = None


@dataclass(frozen=True)
class Learned:
    """The content of such a file."""

    robots: dict[str, dict[str, float]] = field(default_factory=dict)
    """Fields of `motion`, by robot."""
    stated: dict[str, dict[str, float]] = field(default_factory=dict)
    """What the real team's file states for those."""
    durations_s: dict[str, float] = field(default_factory=dict)
    watts: dict[str, float] = field(default_factory=dict)
    """All that a robot draws during a skill."""
    parameters: dict[str, float] = field(default_factory=dict)
    """The rest, as a team's model has it."""

    def motion_of(self, robot: str, stated: Mapping[str, float]) -> dict[str, float]:
        """A robot's own values. One that the real team lacks gets the mean over the robots that
        state the same, or else over all."""
        if robot in self.robots:
            return self.robots[robot]
        alike = [name for name, one in self.stated.items() if one.items() <= stated.items()]
        others = [self.robots[name] for name in alike or self.robots]
        names = sorted({name for one in others for name in one})
        return {x: statistics.fmean(one[x] for one in others if x in one) for x in names}


def read_learned(path: Path, axes: Iterable[str] = ()) -> Learned:
    """Raises ConfigurationError, also for an axis of the campaign that the file would overrule."""
    learning = read_yaml(path, _Status).learning
    if learning is None:
        raise file_error(path, [f'learning: is missing or empty; {REMEDY}'])
    found, seen, mistakes = Learned(), set(), []
    for number, row in enumerate(learning.values):
        where = f'learning.values[{number}]'
        if re.fullmatch(UNUSED, row.quantity, re.IGNORECASE):
            continue
        quantity, name = _quantity_of(row)
        least, most, unit = RANGES.get(quantity, (0.0, 0.0, ''))
        if not quantity:
            whose = 'a robot' if row.robot else 'a whole team'
            mistakes.append(f'{where}: {whose} learns no {row.quantity!r}; remove or correct it')
        elif (quantity, name) in seen:
            mistakes.append(f'{where}: gives {row.quantity!r} a second time; remove one')
        elif not least <= row.learned <= most:
            limits = f'from {least:g} to {most:g} {unit}'
            mistakes.append(f'{where}.learned: is {row.learned:g}, but must be {limits}')
        else:
            seen.add((quantity, name))
            _take(found, quantity, name, row)
    if len(found.parameters) > MAX_KEYS:
        mistakes.append(f'learning.values: has more than {MAX_KEYS} areas and skills; {REMEDY}')
    if not mistakes and all(one.learned == one.stated for one in learning.values):
        mistakes.append(f'learning.values: nothing has been learned; {REMEDY}')
    if mistakes:
        raise file_error(path, mistakes[:20])
    for axis in axes:
        if _is_overruled(found, re.findall(r'[^.\[\]]+', axis)):
            raise ConfigurationError(
                f'axes.{axis}: {path.name} decides this value; remove the axis, or `learned`'
            )
    return found


def _quantity_of(row: _Row) -> tuple[str, str]:
    """With the name of its robot, skill or area; empty for a row that no team prints."""
    if row.robot:
        return OF_ROBOTS.get(row.quantity.lower(), ''), row.robot.lower()
    for pattern, quantity in OF_TEAM.items():
        if match := re.fullmatch(pattern, row.quantity, re.IGNORECASE):
            return quantity, match[1]
    return '', ''


def _take(found: Learned, quantity: str, name: str, row: _Row) -> None:
    if row.robot:
        found.robots.setdefault(name, {})[quantity] = row.learned
        found.stated.setdefault(name, {})[quantity] = row.stated
    elif quantity == model.SKILL:
        found.durations_s[name] = row.learned
    elif quantity == model.SKILL_POWER:
        found.watts[name] = row.learned
    else:
        value = row.learned / math.pi if quantity in model.TURNS else math.log(row.learned / 100)
        found.parameters[key('', quantity, name)] = min(max(value, -MAX_VALUE), MAX_VALUE)


def _is_overruled(found: Learned, path: list[str]) -> bool:
    match path[-3:]:
        case [*_, 'motion', name]:
            return any(name in one for one in found.robots.values())
        case ['skills', skill, 'duration_s' | 'power_w' as name]:
            known = found.durations_s if name == 'duration_s' else found.watts
            return skill in known or (skill == '*' and bool(known))
    return False


def with_learned(team: dict[str, Any], learned: Learned | None) -> dict[str, Any]:
    """The fields of a team file, with the learned values as the stated ones. Bad entries are left
    to the team's reader."""
    if learned is None:
        return team
    motion = Motion().model_dump() | _fields(team.get('motion'))
    robots = []
    for robot in team['robots']:
        own = _fields(robot.get('motion'))
        own |= learned.motion_of(robot['name'], motion | own)
        robots.append(robot | {'motion': own} if own else robot)
    skills = {kind: _fields(one) for kind, one in _fields(team.get('skills')).items()}
    for kind, skill in skills.items():
        if kind in learned.durations_s:
            skill['duration_s'] = learned.durations_s[kind]
        if kind in learned.watts and isinstance(motion['idle_w'], int | float):
            skill['power_w'] = max(learned.watts[kind] - motion['idle_w'], 0.0)
    return team | {'robots': robots} | ({'skills': skills} if skills else {})


def _fields(value: object) -> dict[str, Any]:
    return dict(value) if isinstance(value, dict) else {}


def embody(run: SimulatedRun, team: Team, learned: Learned | None) -> None:
    """Give the bodies of a run that has not started a G1's physique, and the learned pace."""
    values = learned.parameters if learned else {}
    parameters = {name: Parameter(value, 1.0) for name, value in values.items()}
    first = TeamModel(number=1, version=1, parameters=parameters)
    kinds = {name for _, quantity, name in map(model.parts, values) if quantity == model.GIVEN}
    kinds.update(learned.durations_s if learned else ())
    for entry in team.robots:
        robot = run.robots[entry.name]
        assert isinstance(robot.body, KinematicBody)
        # Not the configured speed, which `max_speed` lowers: the learned one includes that limit.
        speed = entry.own_motion.get('speed', team.motion.speed)
        pacing = Pacing(robot.config, speed, Corrections(first), kinds) if learned else None
        robot.body.adopt(G1, pacing)
        robot.body.battery.imitate(*G1_BATTERY)

    def tell_the_leader() -> None:
        if not run.ledger.learned.number:
            run.agenda.after(RETRY_S, tell_the_leader)
            host = run.robots[run.leader].host if run.leader else None
            if host is not None and (replica := host.top_replica()) is not None:
                replica.propose('learned', SetModel(first, run.node_time))

    if values and team.learning:
        run.agenda.after(RETRY_S, tell_the_leader)
